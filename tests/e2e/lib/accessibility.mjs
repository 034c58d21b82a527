// Checks a page with axe-core, in both themes.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** @import { TestClock } from "./clock.mjs" */

const source = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * Fails with one line per violation that axe-core finds on the page in its current state. If the
 * page has a `data-theme`, the rules about color also run in the other theme.
 * @param {import("playwright-core").Page} page
 */
export async function assertAccessible(page) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(source);
  assert.deepEqual(await page.evaluate(findViolations), [], "axe-core found violations");
}

/** Runs in the page. */
async function findViolations() {
  /** @type {{ axe: typeof import("axe-core"), testClock?: TestClock }} */
  const { axe, testClock } = /** @type {any} */ (globalThis);
  const { dataset } = document.documentElement;
  const { theme } = dataset;

  /** @param {import("axe-core").RunOptions} options */
  const check = async (options) => {
    // `resultTypes` only skips describing the elements that pass, which is slow.
    const { violations } = await axe.run({ ...options, resultTypes: ["violations"] });
    const where = dataset.theme ? ` in the ${dataset.theme} theme` : "";
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map((node) => `${id} (${help}) at ${node.target}${where}: ${node.failureSummary}`),
    );
  };

  /** @param {string} name */
  const setTheme = (name) => {
    dataset.theme = name;
    // A color in transition belongs to neither theme. Finishing one can start those of children.
    const transitions = () => document.getAnimations().filter((it) => it instanceof CSSTransition);
    for (let running = transitions(); running.length > 0; running = transitions()) {
      for (const transition of running) transition.finish();
    }
  };

  testClock?.stop();
  const found = await check({});
  if (theme) {
    setTheme(theme === "dark" ? "light" : "dark");
    found.push(...(await check({ runOnly: ["color-contrast", "link-in-text-block"] })));
    setTheme(theme);
  }
  testClock?.start();
  return found;
}
