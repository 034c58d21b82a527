// Benchmarks of large clusters in the page, driven as a user would: New cluster, then the terminal.

import { chooseFromMenu } from "./screen.mjs";
import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The workers, and the Deployments with their replicas, of each benchmark. */
export const largeBenchmarks = {
  "large-10000": { workers: 1000, deployments: 1, replicas: 10_000 },
  "large-150000": { workers: 5000, deployments: 50, replicas: 3000 },
};

const timeout = 20 * 60_000;

/**
 * Prints the seconds until the cluster is up and until all pods are ready, then the memory, and the
 * frame time during a rolling update at real speed.
 *
 * @param {{ visit: (options: object, body: (page: Page) => Promise<void>) => Promise<void> }} playground
 * @param {keyof typeof largeBenchmarks} name
 */
export function measureLarge(playground, name) {
  const { workers, deployments, replicas } = largeBenchmarks[name];
  return playground.visit({ motion: "no-preference" }, async (page) => {
    await ready(page);
    await chooseFromMenu(page, /^New cluster/);
    await page.locator("#zones-5").click();
    await page.locator("#workers").fill(String(workers));
    let start = Date.now();
    /** @type {(figure: string, value: number, unit: string) => void} */
    const print = (figure, value, unit) => console.log(`${name}-${figure}-browser ${value.toFixed(1)} ${unit}`);
    await page.locator("#workers").press("Enter");
    await page.locator(".zone").first().waitFor({ timeout });
    print("start", (Date.now() - start) / 1000, "s");

    const create = `kubectl create deployment web-$n --image=nginx --replicas=${replicas}`;
    await page.locator("#terminal-input").fill(`for n in $(seq ${deployments}); do ${create}; done`);
    await page.locator("#terminal-input").press("Enter");
    start = Date.now();
    // The first command has started time, and these keys choose the highest speed.
    for (const key of "llllll") await page.locator(".scrubber").press(key);
    await page.waitForFunction(hasReadyPods, deployments * replicas, { polling: 200, timeout });
    print("pods", (Date.now() - start) / 1000, "s");
    const script = new URL(`${await page.locator("#downloads").getAttribute("data-engine")}.js`, page.url());
    print("memory", (await page.workers()[0].evaluate(memoryBytes, script.href)) / 1e6, "MB");

    for (const key of "jjjjjj") await page.locator(".scrubber").press(key);
    await page.locator("#terminal-input").fill("kubectl rollout restart deployment web-1");
    await page.locator("#terminal-input").press("Enter");
    print("frame-p95", await page.evaluate(frameP95), "ms");
  });
}

/**
 * Runs in the worker: returns the size of its engine's memory.
 *
 * @param {string} script the URL of the engine's script
 */
async function memoryBytes(script) {
  const engine = await import(script);
  return (await engine.default()).memory.buffer.byteLength;
}

/**
 * Runs in the page: returns whether the map shows this many pods, and none that waits.
 *
 * @param {number} pods
 */
function hasReadyPods(pods) {
  const text = document.querySelector(".large")?.textContent ?? "";
  return text.includes(` ${pods.toLocaleString("en")} pods`) && !/Pending|not ready/.test(text);
}

// Runs in the page: returns the 95th percentile of the main thread's time in 600 frames, with paint.
async function frameP95() {
  const spent = [];
  while (spent.length < 600) {
    const start = await new Promise(requestAnimationFrame);
    await new Promise((resolve) => setTimeout(resolve));
    spent.push(performance.now() - start);
  }
  return spent.sort((a, b) => a - b)[570];
}
