// Opens the page in a real browser and watches it for errors.
//
// A visit fails when the page logs an error, throws, or cannot load a file.

import { chromium } from "playwright-core";
import { launchOptions, Profile } from "./browser.mjs";
import { installClock } from "./clock.mjs";
import { watchErrors } from "./errors.mjs";
import { startServer } from "./server.mjs";

/** Both languages. Each starts in another theme, and `assertAccessible` checks both themes. */
export const variants = [
  { name: "ko", lang: "ko", theme: "dark" },
  { name: "en", lang: "en", theme: "light" },
];

/** Viewport sizes of a phone, a tablet, a laptop and a desktop. */
export const sizes = {
  phone: { width: 390, height: 844 },
  tablet: { width: 768, height: 1024 },
  laptop: { width: 1366, height: 650 },
  desktop: { width: 1440, height: 900 },
};

export class Playground {
  #shared;

  /** `site` holds the options of `startServer`. */
  constructor(site) {
    this.site = site;
  }

  /**
   * Starts the server. Tests pass the profile that their visits share. Without one, as in a
   * benchmark, each visit is cold and in real time, in a browser without the tests' flags.
   *
   * @param {Profile} [shared]
   */
  async start(shared) {
    this.#shared = shared;
    this.server = await startServer(this.site);
    this.browser = shared?.context.browser() ?? (await chromium.launch(launchOptions({ testing: false })));
  }

  async stop() {
    if (!this.#shared) await this.browser?.close();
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
   * - `cold`: use a new browser context, in which nothing is compiled yet.
   * - `realTime`: do without the clock of clock.mjs, for a test of pacing or animation.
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
      cold = !this.#shared,
      realTime = !this.#shared,
      waitFor = "main",
      failedLoads = [],
    },
    body,
  ) {
    const visit = async (page) => {
      const assertNoErrors = watchErrors(page, failedLoads);
      await page.setViewportSize(size);
      await page.emulateMedia({ colorScheme: theme, reducedMotion: motion });
      if (lang === "ko") await page.addInitScript(preferKorean);
      if (!realTime) await page.addInitScript(installClock);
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
    if (!cold) return this.#shared.withTab(this.server.url, visit);
    const profile = await Profile.open(this.browser);
    try {
      return await visit(await profile.context.newPage());
    } finally {
      await profile.close();
    }
  }
}

/** Runs in the page. Playwright can set a locale only for a whole browser context. */
function preferKorean() {
  Object.defineProperties(navigator, { language: { value: "ko-KR" }, languages: { value: ["ko-KR"] } });
}

/** Runs in the page: stores what a press of Pause stores. */
function rememberPause() {
  try {
    sessionStorage.setItem("orrery.paused", "");
  } catch {
    // Blank and sandboxed frames have no storage.
  }
}
