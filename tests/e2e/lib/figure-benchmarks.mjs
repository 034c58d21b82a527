// What a figure costs its reader, and what a visit without a network costs.

import { statSync } from "node:fs";
import { Profile } from "./browser.mjs";
import { embedOf, figures, frames } from "./figures.mjs";
import { dist } from "./server.mjs";

/** @import { Page } from "playwright-core" */
/** @typedef {Required<import("./playground.mjs").Playground> & { server: { url: string, requests: string[], close: () => void } }} Playground */

const RUNS = 5;
const SIX_FIGURES = ["components", "command-to-pod", "api-server", "scheduler", "etcd", "one-heartbeat"];

/** @param {number[]} values */
const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/**
 * Returns the Brotli bytes of the requests since the first `from`.
 * @param {Playground} playground
 * @param {number} from
 */
function bytesSince({ server }, from) {
  const base = new URL(server.url).pathname;
  /** @param {string} path */
  const sizeOf = (path) => statSync(`${dist}${path.slice(base.length).replace(/(^|\/)$/, "$1index.html")}.br`).size;
  return server.requests.slice(from).reduce((/** @type {number} */ sum, /** @type {string} */ path) => sum + sizeOf(path), 0);
}

/**
 * Runs in the page: presses Next as soon as there is such a button, and resolves at the second step.
 * @returns {Promise<void>}
 */
function stepOnce() {
  return new Promise((resolve) => {
    const timer = setInterval(() => {
      const step = document.querySelector('.player__steps [aria-current="step"]')?.textContent;
      if (step === "1") document.querySelector(".player__next")?.dispatchEvent(new Event("click", { bubbles: true }));
      if (!step || step === "1") return;
      clearInterval(timer);
      resolve();
    }, 20);
  });
}

/**
 * Prints the time and the bytes until the embed of Figure 8 has taken a step, on a first visit.
 * @param {Playground} playground
 */
export async function measureFigure(playground) {
  /** @type {number[]} */
  const seconds = [];
  let bytes = 0;
  for (let run = 0; run < RUNS; run += 1) {
    const from = playground.server.requests.length;
    let start = 0;
    const prepare = () => (start = Date.now());
    /** @type {any} The untyped `visit` takes any subset of its options. */
    const options = { query: { embed: "1", view: "raft" }, hash: "example=figure-8", size: { width: 700, height: 420 }, waitFor: "body", prepare };
    await playground.visit(options, (/** @type {Page} */ page) => page.evaluate(stepOnce).then(() => seconds.push((Date.now() - start) / 1000)));
    bytes = bytesSince(playground, from);
  }
  console.log(`first-figure-browser ${median(seconds).toFixed(2)} s`);
  console.log(`first-figure-download-browser ${(bytes / 1e6).toFixed(2)} MB`);
}

/**
 * Prints the bytes of six posters, none of which shares a file with another through the cache.
 * @param {Playground} playground
 */
export async function measurePosters(playground) {
  const from = playground.server.requests.length;
  for (const figure of SIX_FIGURES) {
    /** @type {any} */
    const options = { path: "embed/", query: { figure }, waitFor: "img" };
    await playground.visit(options, (/** @type {Page} */ page) => page.waitForLoadState("networkidle"));
  }
  console.log(`first-posters-browser ${Math.round(bytesSince(playground, from) / 1000)} kB`);
}

/**
 * Runs in the page: presses each other value of the control, and returns the milliseconds from each
 * press to the end of the first frame that has its step.
 * @returns {Promise<number[]>}
 */
async function timeChoices() {
  /** @type {number[]} */
  const spent = [];
  const shown = () => document.querySelector(".page__centre")?.innerHTML;
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  for (const option of [...document.querySelectorAll(".player__choice-control [role=radio]")].slice(1)) {
    const before = shown();
    const start = performance.now();
    option.dispatchEvent(new Event("click", { bubbles: true }));
    do await painted();
    while (shown() === before);
    spent.push(performance.now() - start);
  }
  return spent;
}

/**
 * Prints the time that the slowest choice of any figure takes to answer.
 * @param {Playground} playground
 */
export async function measureChoices(playground) {
  /** @type {number[]} */
  const spent = [];
  for (const name of Object.keys(figures)) {
    /** @type {any} */
    const options = { ...embedOf(name), size: frames[""], paused: false, motion: "no-preference" };
    await playground.visit(options, async (/** @type {Page} */ page) => {
      await page.waitForLoadState("networkidle");
      spent.push(...(await page.evaluate(timeChoices)));
    });
  }
  console.log(`figure-choice-browser ${Math.max(...spent).toFixed(0)} ms`);
}

/**
 * Prints the time until a pod runs on later visits, once the service worker has the build and the
 * server is gone.
 * @param {Playground} playground
 * @param {(page: Page) => Promise<void>} runPod
 */
export async function measureOffline({ browser, server }, runPod) {
  const profile = await Profile.open(browser, { serviceWorkers: "allow" });
  const first = await profile.context.newPage();
  await first.goto(server.url);
  await first.waitForFunction(() => navigator.serviceWorker.controller, null, { timeout: 300_000 });
  await first.close();
  server.close();
  const seconds = [];
  for (let run = 0; run < RUNS; run += 1) {
    const page = await profile.context.newPage();
    // A saved session would already have the pod.
    const devtools = await profile.context.newCDPSession(page);
    await devtools.send("Storage.clearDataForOrigin", { origin: new URL(server.url).origin, storageTypes: "local_storage,indexeddb" });
    const start = Date.now();
    await page.goto(server.url);
    await runPod(page);
    seconds.push((Date.now() - start) / 1000);
    await page.close();
  }
  await profile.close();
  console.log(`offline-pod-browser ${median(seconds).toFixed(2)} s`);
}
