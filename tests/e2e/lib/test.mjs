// Playwright's `test`, with one browser, one browser context and one server for each worker.
//
//   test("the behavior under test", () =>
//     playground.visit({ lang: "ko" }, async (page) => { ... Playwright's Page ... }));

import { test as base } from "@playwright/test";
import { Profile } from "./browser.mjs";
import { Playground } from "./playground.mjs";

// Playwright records a stack trace for each call. No test has a source map to look it up in.
Reflect.deleteProperty(Error, "prepareStackTrace");

/**
 * The built page. Its host allows no caching: the context's cache is too small for the engine, and
 * Chromium then fails concurrent downloads of it with ERR_CACHE_WRITE_FAILURE.
 */
export const playground = new Playground({ cacheable: false });

/** @type {typeof base.extend<{}, { profile: Profile }>} */
const extend = base.extend;

export const test = extend({
  // Playwright replaces the worker after a failure, so a broken renderer fails no other test.
  profile: [
    async ({ browser }, use) => {
      const profile = await Profile.open(browser);
      await playground.start(profile);
      await use(profile);
      await playground.stop();
      await profile.close();
    },
    { scope: "worker", auto: true },
  ],
});

/**
 * Serves another site during the tests of one file.
 * @param {{ files: string, basePath?: string }} site The options of `startServer`.
 */
export function usePlayground(site) {
  const other = new Playground(site);
  test.beforeAll(({ profile }) => other.start(profile));
  test.afterAll(() => other.stop());
  return other;
}
