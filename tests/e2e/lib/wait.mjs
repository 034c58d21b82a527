// Waits for states of the page. Tests use these instead of sleeping, so that a busy machine makes
// them slower but does not change their result.

import { setTimeout as sleep } from "node:timers/promises";

/** Maximum duration of any single wait. Only a failing test reaches it. */
export const TIMEOUT_MS = 1000 * Number(process.env.ORRERY_WAIT_SECONDS || 90);

/** Waits until the cluster has booted and CodeMirror has replaced the editor's plain text area. */
export async function ready(page) {
  await page.locator(":is(.page, .embed):not([data-booting])").waitFor({ state: "attached" });
  await page.locator(".editor__field:not(:has(.cm-content))").waitFor({ state: "detached" });
}

/**
 * Waits until the simulation has finished the current step, seek or command. Time must be paused.
 *
 * The page spreads such work over animation frames and requests no frame once it is done.
 */
export function idle(page) {
  return page.evaluate(async (timeout) => {
    const deadline = performance.now() + timeout;
    const original = window.requestAnimationFrame;
    let requested;
    window.requestAnimationFrame = (callback) => {
      requested = true;
      return original(callback);
    };
    try {
      do {
        if (performance.now() > deadline) throw new Error("the page never became idle");
        requested = false;
        globalThis.testClock?.hurry();
        await new Promise((resolve) => original(resolve));
      } while (requested);
    } finally {
      window.requestAnimationFrame = original;
    }
  }, TIMEOUT_MS);
}

/** Waits on the page's own timer queue, so every shorter timer that is already set fires first. */
export function elapse(page, milliseconds) {
  return page.evaluate((ms) => new Promise((resolve) => setTimeout(resolve, ms)), milliseconds);
}

/** Repeats `check` until it no longer throws, and returns its result. */
export async function eventually(check, timeoutMs = TIMEOUT_MS) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (error.code !== "ERR_ASSERTION" || Date.now() > deadline) throw error;
    }
    await sleep(100);
  }
}
