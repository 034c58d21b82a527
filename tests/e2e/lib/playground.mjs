// Opens the page in a real browser and watches it for errors.
//
//   const playground = usePlayground();
//   for (const variant of variants) {
//     test(`the behavior under test (${variant.name})`, () =>
//       playground.visit(variant, async (page) => { ... playwright-core's Page ... }));
//   }
//
// A visit fails when the page logs an error, throws, or cannot load a file.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before } from "node:test";
import { launch, Profile } from "./browser.mjs";
import { watchErrors } from "./errors.mjs";
import { startServer } from "./server.mjs";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Both languages in both themes. Every view is tested in all four. */
export const variants = ["ko", "en"].flatMap((lang) =>
  ["light", "dark"].map((theme) => ({ name: `${lang}, ${theme}`, lang, theme })),
);

/** Viewport sizes of a phone, a tablet and a desktop. */
export const sizes = {
  phone: { width: 390, height: 844 },
  tablet: { width: 768, height: 1024 },
  desktop: { width: 1440, height: 900 },
};

/**
 * Starts the browser and the server before the tests of a file and stops them afterwards. `site`
 * holds the options of `startServer`, and `options` those of `Playground`.
 */
export function usePlayground(site, options = { testing: true }) {
  const playground = new Playground(site, options);
  before(() => playground.start());
  after(() => playground.stop());
  return playground;
}

export class Playground {
  /** Profiles that visits share, by locale. */
  #profiles = new Map();

  /** `testing` trades realistic timing for less CPU time, so benchmarks must leave it off. */
  constructor(site, { testing = false } = {}) {
    this.site = site;
    this.testing = testing;
  }

  async start() {
    this.server = await startServer(this.site);
    this.browser = await launch({ testing: this.testing });
  }

  async stop() {
    await this.browser?.close();
    this.server?.close();
  }

  /**
   * Opens the page in a new tab with empty storage and history, and passes it to `body`.
   *
   * - `path`: another file of the build, or the URL of another site.
   * - `query`, `hash`: added to the URL.
   * - `size`: the viewport, usually one of `sizes`.
   * - `motion`: the value of `prefers-reduced-motion`.
   * - `paused`: start as a user who has paused time, so that commands do not start it.
   * - `prepare`: called with the tab before it navigates.
   * - `cold`: use a new browser context, in which nothing is compiled yet. On by default with
   *   `prepare`.
   * - `waitFor`: selector of the element to wait for before `body` is called.
   * - `failedLoads`: patterns of URLs that must fail to load. See `watchErrors`.
   */
  async visit(
    {
      lang = "en",
      theme = "light",
      size = sizes.desktop,
      motion = "reduce",
      path = "",
      query = {},
      hash = "",
      paused = true,
      prepare,
      cold = Boolean(prepare),
      waitFor = "main",
      failedLoads = [],
    },
    body,
  ) {
    const locale = lang === "ko" ? "ko-KR" : "en-US";
    const visit = async (page) => {
      const assertNoErrors = watchErrors(page, failedLoads);
      await page.setViewportSize(size);
      await page.emulateMedia({ colorScheme: theme, reducedMotion: motion });
      if (paused) await page.addInitScript(rememberPause);
      await prepare?.(page);
      const url = new URL(path, this.server.url);
      url.search = new URLSearchParams({ lang, theme, ...query });
      url.hash = hash;
      await page.goto(String(url));
      await page.locator(waitFor).first().waitFor();
      const result = await body(page);
      assertNoErrors();
      return result;
    };
    return cold || !this.testing ? this.#inNewProfile(locale, visit) : this.#inShared(locale, visit);
  }

  async #inNewProfile(locale, visit) {
    const profile = await Profile.open(this.browser, { locale, viewport: sizes.desktop });
    try {
      return await visit(await profile.context.newPage());
    } finally {
      await profile.close();
    }
  }

  async #inShared(locale, visit) {
    if (!this.#profiles.has(locale)) {
      this.#profiles.set(locale, await Profile.open(this.browser, { locale, viewport: sizes.desktop }));
    }
    const profile = this.#profiles.get(locale);
    try {
      return await profile.withTab(this.server.url, visit);
    } catch (error) {
      // The renderer may hang or have crashed, which must not fail the next test too.
      this.#profiles.delete(locale);
      await profile.close();
      throw error;
    }
  }
}

/** Runs in the page: stores what a press of Pause stores. */
function rememberPause() {
  try {
    sessionStorage.setItem("orrery.paused", "");
  } catch {
    // Blank and sandboxed frames have no storage.
  }
}

/** Fails with one line per violation that axe-core finds on the page in its current state. */
export async function assertAccessible(page) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axe);
  const findings = await page.evaluate(async () => {
    // All rules still run. This only skips describing the elements that pass, which is slow.
    const { violations } = await globalThis.axe.run({ resultTypes: ["violations"] });
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id} (${help}) at ${target}: ${failureSummary}`),
    );
  });
  assert.deepEqual(findings, [], "axe-core found violations");
}
