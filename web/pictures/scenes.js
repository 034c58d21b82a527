// Samples what the page's one player draws in each scene of a story, a lesson or a close-up.

import { Definitions } from "./markup.js";
import { Sheet } from "./sheet.js";
import { capture, motions, Refusal } from "./view.js";

/** @import { Scene, Session } from "./index.js" */

/** The shortest time between two frames, and the rest after a step, in milliseconds. */
const INTERVAL_MIN = 80;
const REST = 2500;
/** A longer animation gets fewer frames in each second. */
const FRAMES_MAX = 260;
/** The time for which a scene moves, on average. */
const SCENE_MS = { beat: 1100, last: 2500 };

/**
 * Returns a sheet with the frames of all scenes, and the time for which each stays.
 * @param {Session} session
 * @param {Scene[]} scenes
 * @param {(fraction: number) => void} report Throws to cancel.
 */
export async function sample(session, scenes, report) {
  if (scenes.length === 0) throw new Refusal("noView");
  const total = scenes.reduce((sum, it) => sum + (it.isLast ? SCENE_MS.last : SCENE_MS.beat), 0);
  // A GIF counts time in hundredths of a second.
  const interval = 10 * Math.ceil(Math.max(INTERVAL_MIN, total / FRAMES_MAX) / 10);
  const definitions = new Definitions();
  const frames = [];
  const delays = [];
  for (const [at, scene] of scenes.entries()) {
    await scene.show();
    const moving = motions();
    for (const motion of moving) motion.pause();
    const end = Math.max(0, ...moving.map((it) => Number(it.effect?.getComputedTiming().endTime)));
    try {
      for (let time = 0; time < end; time += interval) {
        for (const motion of moving) motion.currentTime = time;
        frames.push(capture(session, definitions));
        delays.push(interval);
        // The dialog must be able to show its progress, and to cancel.
        await new Promise((resolve) => setTimeout(resolve));
        report((at + time / end) / scenes.length);
      }
    } finally {
      for (const motion of moving) motion.finish();
    }
    frames.push(capture(session, definitions));
    delays.push(scene.isLast ? REST : interval);
  }
  return { sheet: new Sheet(frames, definitions), delays };
}
