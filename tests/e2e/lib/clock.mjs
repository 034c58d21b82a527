// The page's clock in tests, which lets the page simulate as much as ever in far fewer frames.
//
// Chromium draws in software here, so a frame costs more than what the page simulates in it.
// Playback is never faster than in real time, because a test could then miss a passing state.

/**
 * @typedef {object} TestClock
 * @property {() => void} hurry Runs the next frame without its delay.
 * @property {() => void} stop Holds back the frames of playback until `start`.
 * @property {() => void} start
 */

/** Runs in the page before its own scripts, and defines `testClock`. */
export function installClock() {
  /** The most time that a frame makes up for: `OWED_MAX` in crates/ui/protocol/src/pace.rs. */
  const FRAME_MS = 100;
  /** Time passes this many times slower within a frame, which multiplies the engine's budget. */
  const SLOWDOWN = 25;

  const realNow = performance.now.bind(performance);
  const realRequest = requestAnimationFrame;
  const realCancel = cancelAnimationFrame;
  /** @type {Map<number, FrameRequestCallback>} The delayed callbacks, by their negative IDs. */
  const delayed = new Map();
  /** @type {number | undefined} The time at which the running callback started. */
  let frameStart;
  let lastId = 0;
  let timer = 0;
  let isStopped = false;

  /** @type {(callback: FrameRequestCallback, time: number) => void} */
  const run = (callback, time) => {
    frameStart = realNow();
    try {
      callback(time);
    } finally {
      frameStart = undefined;
    }
  };

  const hurry = () => {
    clearTimeout(timer);
    timer = 0;
    for (const [id, callback] of delayed) {
      realRequest((time) => {
        if (!isStopped && delayed.delete(id)) run(callback, time);
      });
    }
  };

  performance.now = () =>
    frameStart === undefined ? realNow() : frameStart + (realNow() - frameStart) / SLOWDOWN;

  window.requestAnimationFrame = (callback) => {
    // Only loops are delayed. A single frame, such as one that moves the focus, comes at once.
    if (frameStart === undefined) return realRequest((time) => run(callback, time));
    lastId -= 1;
    delayed.set(lastId, callback);
    timer ||= window.setTimeout(hurry, frameStart + FRAME_MS - realNow());
    return lastId;
  };

  window.cancelAnimationFrame = (id) => {
    if (!delayed.delete(id)) realCancel(id);
  };

  // The page responds to the user in the next frame, as it does in real time.
  for (const type of ["click", "keydown", "input"]) addEventListener(type, hurry, true);

  /** @type {TestClock} */
  const testClock = {
    hurry,
    stop() {
      isStopped = true;
    },
    start() {
      isStopped = false;
      hurry();
    },
  };
  Object.assign(globalThis, { testClock });
}

/** Runs in the engine's Web Worker: slows its clock, so that it does more work for each frame. */
export function lengthenBatches() {
  const realNow = performance.now.bind(performance);
  const start = realNow();
  performance.now = () => start + (realNow() - start) / 20;
}

/** The Unix time of the tests that depend on the date, as the draw of an exam does. */
export const TEST_DATE = 1_800_000_000_000;

/**
 * Stops a tab's calendar. Timers and frames go on.
 * @param {import("playwright-core").Page} page
 * @param {number} time
 */
export const fixDate = (page, time = TEST_DATE) => page.addInitScript((time) => (Date.now = () => time), time);
