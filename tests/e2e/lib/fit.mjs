// Checks by the boxes of the elements that an embedded lesson fits its frame.
//
// Each check returns a list of problems, so that one run reports every step and size that fails.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { apart, inView, violations } from "./layout.mjs";
import { idle } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The sizes of embeds in which every lesson must fit. */
export const embedSizes = [
  { width: 600, height: 400 },
  { width: 688, height: 420 },
  { width: 960, height: 540 },
  { width: 390, height: 420 },
];

/** The text of the current step. */
const TEXT = ".player__body:has(.player__steps [aria-current])";
const NEXT = ".player__foot .button--primary";

/**
 * Returns the names of the lessons in a group of examples/index.txt.
 * @param {"lessons" | "raft"} group
 */
export async function lessons(group) {
  const index = await readFile(new URL("../../../examples/index.txt", import.meta.url), "utf8");
  const entries = index.split(/^\[/m).find((part) => part.startsWith(`${group}]`)) ?? "";
  const names = [...entries.matchAll(/^lessons\/(.+)\.case$/gm)].map((match) => match[1]);
  assert.ok(names.length > 0, `the group ${group} has lessons`);
  return names;
}

/**
 * Returns the options of `Playground.visit` that open a lesson in an embed.
 * @param {string} name
 * @param {string} view
 * @param {string} lang
 */
export function embedded(name, view, lang = "en") {
  const query = { embed: "1", view };
  return { lang, query, hash: `example=${name}`, size: embedSizes[0], waitFor: TEXT };
}

/**
 * Resizes the viewport and waits until the page has reacted.
 * @param {Page} page
 * @param {{ width: number, height: number }} size
 */
export async function resize(page, size) {
  await page.setViewportSize(size);
  // Resize observers run after the callbacks of the first frame.
  await idle(page);
  await idle(page);
}

/**
 * Goes through the open lesson and calls `visit` with the number of each step, from 1. Returns the
 * number of steps.
 * @param {Page} page
 * @param {(step: number) => Promise<void>} visit
 */
export async function walk(page, visit) {
  const steps = page.locator(".player__steps button");
  const count = await steps.count();
  for (let step = 1; step <= count; step += 1) {
    if (step > 1) await page.locator(NEXT).click();
    await steps.nth(step - 1).and(page.locator("[aria-current]")).waitFor({ state: "attached" });
    await idle(page);
    await visit(step);
  }
  return count;
}

/**
 * Returns the problems of the current step at every size: its text overlaps `picture`, or one of
 * the rules is broken.
 * @param {Page} page
 * @param {number} step
 * @param {string} picture
 * @param {import("./layout.mjs").Rule[]} rules
 */
export async function misfits(page, step, picture, rules) {
  const problems = [];
  // Each step starts at the size at which the one before it ended, which saves a resize.
  for (const size of step % 2 ? embedSizes : embedSizes.toReversed()) {
    await resize(page, size);
    const found = await violations(page, [apart(TEXT, picture), ...rules]);
    problems.push(...found.map((it) => `step ${step} at ${size.width}x${size.height}: ${it}`));
  }
  return problems;
}

/**
 * Returns the problems of one `inView` rule.
 * @param {Page} page
 * @param {string} selector
 */
export const hidden = (page, selector, least = 1) => violations(page, [inView(selector, least)]);

/**
 * Returns the problems of one `apart` rule.
 * @param {Page} page
 * @param {string} over
 * @param {string} under
 */
export const overlapping = (page, over, under) => violations(page, [apart(over, under)]);
