// Checks by the boxes of the elements that an embedded lesson fits its frame.
//
//   for (const name of await lessons("lessons")) {
//     test(name, () =>
//       playground.visit(embedded(name, "placement"), (page) =>
//         assertLessonFits(page, ".stage", () => hidden(page, ".worker"))));
//   }
//
// Each check returns a list of problems, so that one run reports every step and size that fails.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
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
 * Goes through the open lesson and calls `visit` with the number of each step, from 1.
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
}

/**
 * Fails if, in any step at any size, the text overlaps `picture` or `check` returns problems.
 * @param {Page} page
 * @param {string} picture
 * @param {(step: number) => Promise<string[]>} check
 */
export async function assertLessonFits(page, picture, check) {
  /** @type {string[]} */
  const problems = [];
  await walk(page, async (step) => {
    for (const size of embedSizes) {
      await resize(page, size);
      const found = [...(await overlapping(page, TEXT, picture)), ...(await check(step))];
      problems.push(...found.map((it) => `step ${step} at ${size.width}x${size.height}: ${it}`));
    }
  });
  assert.deepEqual(problems, []);
}

/**
 * Returns the box of each element that matches, the part of it that the window and its ancestors
 * do not clip, and whether the user had to scroll to it.
 * @param {Page} page
 * @param {string} selector
 */
export function boxes(page, selector) {
  return page.locator(selector).evaluateAll((elements) =>
    elements.map((element) => {
      const { left, top, right, bottom } = element.getBoundingClientRect();
      const seen = {
        left: Math.max(left, 0),
        top: Math.max(top, 0),
        right: Math.min(right, innerWidth),
        bottom: Math.min(bottom, innerHeight),
      };
      let isScrolled = false;
      for (let parent = element.parentElement; parent; parent = parent.parentElement) {
        const { overflow, display } = getComputedStyle(parent);
        if (overflow === "visible" || display === "contents" || parent === document.body) continue;
        const clip = parent.getBoundingClientRect();
        seen.left = Math.max(seen.left, clip.left);
        seen.top = Math.max(seen.top, clip.top);
        seen.right = Math.min(seen.right, clip.right);
        seen.bottom = Math.min(seen.bottom, clip.bottom);
        isScrolled ||= parent.scrollTop > 0 || parent.scrollLeft > 0;
      }
      const name = `${element.classList[0]} "${element.textContent?.slice(0, 24)}"`;
      const isRendered = element.checkVisibility({ visibilityProperty: true });
      const isCut = element.scrollWidth > element.clientWidth;
      return { name, box: { left, top, right, bottom }, seen, isRendered, isScrolled, isCut };
    }),
  );
}

/**
 * Returns a problem for each match that is not wholly in view without scrolling, and one if there
 * are fewer than `least`.
 * @param {Page} page
 * @param {string} selector
 */
export async function hidden(page, selector, least = 1) {
  const all = await boxes(page, selector);
  const problems = all.flatMap(({ name, box, seen, isRendered, isScrolled }) => {
    const lost = Math.max(
      seen.left - box.left,
      seen.top - box.top,
      box.right - seen.right,
      box.bottom - seen.bottom,
    );
    if (!isRendered) return [`${name} is not shown`];
    if (lost > 1) return [`${name} is ${Math.round(lost)} px out of view`];
    return isScrolled ? [`${name} is scrolled to`] : [];
  });
  return all.length < least ? [...problems, `only ${all.length} of ${selector}`] : problems;
}

/**
 * Returns a problem for each pair of matches whose visible parts overlap.
 * @param {Page} page
 * @param {string} over
 * @param {string} under
 */
export async function overlapping(page, over, under) {
  const [upper, lower] = await Promise.all([boxes(page, over), boxes(page, under)]);
  return upper.flatMap((a) =>
    lower.flatMap((b) => {
      const width = Math.min(a.seen.right, b.seen.right) - Math.max(a.seen.left, b.seen.left);
      const height = Math.min(a.seen.bottom, b.seen.bottom) - Math.max(a.seen.top, b.seen.top);
      const overlaps = a.isRendered && b.isRendered && width > 1 && height > 1;
      return overlaps ? [`${a.name} covers ${b.name}`] : [];
    }),
  );
}

/**
 * Returns a problem for each visible match whose text is clipped or has an ellipsis.
 * @param {Page} page
 * @param {string} selector
 */
export async function truncated(page, selector) {
  const all = await boxes(page, selector);
  const cut = all.filter(({ name, isRendered, isCut }) => isRendered && (isCut || name.includes("…")));
  return cut.map(({ name }) => `${name} is truncated`);
}
