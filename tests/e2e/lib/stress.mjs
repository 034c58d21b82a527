// Helpers for the stress test's dialog.

import { example } from "./examples.mjs";
import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The library's example, whose shop has findings. */
export const FRAGILE = example("fragile");
/** The longest wait for a whole test. Only a failing one reaches it. */
export const TEST_MS_MAX = 400_000;

/**
 * Replaces the editor's text.
 * @param {Page} page
 * @param {string} text
 */
export async function paste(page, text) {
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/**
 * Waits until a number of rows have their marks.
 * @param {Page} page
 * @param {number} count
 */
export const rows = (page, count) =>
  page.waitForFunction((least) => document.querySelectorAll(".results .strip").length >= least, count, {
    // A locator looks only twice a second, which is too coarse for the benchmark.
    polling: 50,
    timeout: TEST_MS_MAX,
  });

/**
 * Waits until the test has ended or has been canceled.
 * @param {Page} page
 */
export const ended = (page) => page.locator(".stress progress").waitFor({ state: "detached", timeout: TEST_MS_MAX });

/**
 * Tests the example, and prints the seconds until its first row, its last, and its proposals.
 * @param {Page} page
 */
export async function measureStress(page) {
  await ready(page);
  await paste(page, FRAGILE);
  const start = Date.now();
  const print = (/** @type {string} */ name) =>
    console.log(`stress-${name}-browser ${((Date.now() - start) / 1000).toFixed(1)} s`);
  await page.locator("#stress-test").click();
  await rows(page, 1);
  print("first-row");
  await rows(page, 7);
  print("all-rows");
  await ended(page);
  print("proposals");
}
