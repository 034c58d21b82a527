// What the frames of a story cost.

import { after, stories } from "./stories.mjs";

/** @import { Page } from "playwright-core" */
/** @import { Playground } from "./playground.mjs" */

const CPU_SLOWDOWN = 4;

/**
 * Runs in the page: plays the story, and returns the milliseconds that the main thread spent on each
 * frame in which a beat ran.
 * @returns {Promise<number[]>}
 */
function timeBeats() {
  return new Promise((resolve) => {
    /** @type {number[]} */
    const spent = [];
    const onFrame = () => {
      if (spent.length > 0 && !document.querySelector(".caption__step")) return resolve(spent);
      // Asking first keeps this callback ahead of the page's own.
      requestAnimationFrame(onFrame);
      if (!document.querySelector(".motion__trail--running")) return;
      const start = performance.now();
      setTimeout(() => spent.push(performance.now() - start));
    };
    requestAnimationFrame(onFrame);
    document.querySelector("#step-through")?.dispatchEvent(new Event("click", { bubbles: true }));
  });
}

/**
 * Prints the 95th percentile of the frames in the story of scaling to 30 pods, on a slow CPU.
 * @param {Playground} playground
 */
export function measureBeats(playground) {
  /** @type {any} The untyped `visit` takes any subset of its options. */
  const options = { hash: after(stories.scale, 20), motion: "no-preference", waitFor: "#step-through" };
  return playground.visit(options, async (/** @type {Page} */ page) => {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: CPU_SLOWDOWN });
    const spent = (await page.evaluate(timeBeats)).toSorted((a, b) => a - b);
    console.log(`beat-frame-p95-browser ${spent[Math.floor(spent.length * 0.95)].toFixed(1)} ms`);
  });
}
