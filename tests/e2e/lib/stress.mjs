// Helpers for the stress test's dialog.

import assert from "node:assert/strict";
import { example } from "./examples.mjs";
import { chooseFromMenu, paste } from "./screen.mjs";
import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The library's example, whose shop has findings. */
export const FRAGILE = example("fragile");
/** The longest wait for a whole test. Only a failing one reaches it. */
const TEST_MS_MAX = 400_000;

/**
 * Starts the stress test of the editor's file.
 * @param {Page} page
 */
export const startTest = (page) => chooseFromMenu(page, /^(Stress test|스트레스 테스트)/);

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
 * Cancels the test that has just started, and runs it again with few seeds.
 * @param {Page} page
 * @param {number} seeds
 */
export async function rerunWith(page, seeds) {
  await page.locator(".results__row").first().waitFor();
  await page.locator("#stress-run").click();
  await ended(page);
  await page.locator(".assumptions summary").click();
  await page.getByRole("spinbutton", { name: /^(Seeds|시드 수)$/ }).fill(String(seeds));
  await page.locator(".assumptions summary").click();
  await page.locator("#stress-run").click();
  await rows(page, 1);
  await ended(page);
}

/**
 * Checks the one part of the dialog that a narrow screen shows.
 * @param {Page} page
 */
export async function assertNoSidewaysScroll(page) {
  const widths = await page
    .locator(".stress__main:visible, .finding__body:visible")
    .evaluateAll((all) => all.map((it) => it.scrollWidth - it.clientWidth));
  assert.deepEqual(widths, [0]);
}

/**
 * Tests the example, and prints the seconds until its first row, its last, and its proposals.
 * @param {Page} page
 */
export async function measureStress(page) {
  await ready(page);
  await paste(page, FRAGILE);
  await page.locator("#main-menu").click();
  const start = Date.now();
  const print = (/** @type {string} */ name) =>
    console.log(`stress-${name}-browser ${((Date.now() - start) / 1000).toFixed(1)} s`);
  await page.getByRole("menuitem", { name: "Stress test" }).click();
  await rows(page, 1);
  print("first-row");
  await rows(page, 7);
  print("all-rows");
  await ended(page);
  print("proposals");
}
