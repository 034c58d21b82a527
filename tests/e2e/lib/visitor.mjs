// What a visitor does on the page, for tests that read like a visit.

import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

export const laptop = { width: 1280, height: 720 };

/**
 * Returns a function that opens the page in a laptop's window, as on a first visit.
 * @param {import("./playground.mjs").Playground} playground
 * @returns {(options: object, body: (page: Page) => Promise<void>) => Promise<void>}
 */
export function firstVisit(playground) {
  return (options, body) =>
    playground.visit({ size: laptop, paused: false, prepare: undefined, ...options }, async (/** @type {Page} */ page) => {
      await ready(page);
      await body(page);
    });
}

/**
 * Presses the first button with this name.
 * @param {Page} page
 * @param {string | RegExp} name
 */
export const press = (page, name) => page.getByRole("button", { name }).first().click();

/**
 * Waits until a match of `selector` shows this text.
 * @param {Page} page
 * @param {string} selector
 * @param {string | RegExp} hasText
 */
export const see = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

/**
 * Enters a line in the terminal.
 * @param {Page} page
 * @param {string} line
 */
export async function enter(page, line) {
  await page.locator("#terminal-input").fill(line);
  await page.locator("#terminal-input").press("Enter");
}

/**
 * Returns the address in the open Share dialog's embed snippet.
 * @param {Page} page
 */
export async function snippetAddress(page) {
  const snippet = await page.locator(".dialog").getByRole("tabpanel").innerText();
  return snippet.split('"')[1].replaceAll("&amp;", "&");
}
