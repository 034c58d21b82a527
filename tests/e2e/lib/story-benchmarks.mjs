// What the frames of a story cost.

import { link } from "./link.mjs";
import { after, stories } from "./stories.mjs";

/** @import { Page } from "playwright-core" */
/** @import { Playground } from "./playground.mjs" */

const CPU_SLOWDOWN = 4;
const WEB = "$ kubectl create deployment web --image=nginx:1.27 --replicas=30";
const FAILOVER = `wait 20s\n${WEB}\nwait 20s\n$ etcdctl move-leader 1\nwait 5s\npower off master-1\nwait 30s`;

/** The link of each benchmark's story: scaling to 30 pods, and five masters that lose their leader. */
export const beatBenchmarks = {
  "beat-frame-p95": after(stories.scale, 20),
  "masters-beat-frame-p95": link(`cluster kubeadm\nmasters 5\nnodes 3\nseed 7\n${FAILOVER}\n`),
};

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
 * Prints the 95th percentile of the frames in a story, on a slow CPU.
 * @param {Playground} playground
 * @param {keyof typeof beatBenchmarks} name
 */
export function measureBeats(playground, name) {
  /** @type {any} The untyped `visit` takes any subset of its options. */
  const options = { hash: beatBenchmarks[name], motion: "no-preference", waitFor: "#step-through" };
  return playground.visit(options, async (/** @type {Page} */ page) => {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: CPU_SLOWDOWN });
    const spent = (await page.evaluate(timeBeats)).toSorted((a, b) => a - b);
    console.log(`${name}-browser ${spent[Math.floor(spent.length * 0.95)].toFixed(1)} ms`);
  });
}
