// The shipped page works in Firefox, and its engine computes there what it computes natively.
//
// Playwright needs its own patched Firefox, so Puppeteer drives the stock one over WebDriver BiDi.

import assert from "node:assert/strict";
import { launch } from "puppeteer-core";
import { sizes } from "./lib/playground.mjs";
import { startServer } from "./lib/server.mjs";
import { storedEntries } from "./lib/storage.mjs";
import { assertRecordHash } from "./lib/stored-links.mjs";
import { test } from "./lib/test.mjs";
import { eventually, idle, TIMEOUT_MS } from "./lib/wait.mjs";

const executablePath = process.env.FIREFOX;

const READY = ".page:not([data-booting]) .cm-content";

/** Returns the position in the history and the pods, once the simulation is idle. */
async function settledState(page) {
  await idle(page);
  return page.evaluate(() => ({
    position: Number(document.querySelector(".scrubber").getAttribute("aria-valuenow")),
    time: document.querySelector(".time-bar__clock").textContent,
    pods: [...document.querySelectorAll(".pod__face")].map((pod) => pod.textContent).sort(),
  }));
}

/** Waits until `check` accepts the settled state, and returns that state. */
function waitForState(page, check) {
  return eventually(async () => {
    const state = await settledState(page);
    check(state);
    return state;
  });
}

test.describe("Firefox", () => {
  test.skip(!executablePath, "install firefox-esr, or set FIREFOX");

  let server;
  let browser;

  test.beforeAll(async () => {
    server = await startServer();
    browser = await launch({
      browser: "firefox",
      executablePath,
      defaultViewport: sizes.desktop,
      extraPrefsFirefox: { "ui.prefersReducedMotion": 1 },
      timeout: TIMEOUT_MS,
    });
  });

  test.afterAll(async () => {
    await browser?.close();
    server?.close();
  });

  /** Opens the page in a new tab, passes it to `body`, and fails if it logs an error or throws. */
  async function visit(body) {
    const page = await browser.newPage();
    const errors = [];
    page.setDefaultTimeout(TIMEOUT_MS);
    page.on("pageerror", (error) => errors.push(`thrown: ${error}`));
    page.on("console", (message) => {
      if (message.type() === "error") errors.push(`logged: ${message.text()}`);
    });
    await page.goto(`${server.url}?lang=en`);
    await page.waitForSelector(READY);
    await body(page);
    assert.deepEqual(errors, [], "the page reported errors");
    await page.close();
  }

  test("applying, stepping and reloading work", () =>
    visit(async (page) => {
      const click = (selector) => page.locator(selector).click();
      await click("#apply");
      await click("#story-skip");
      await page.waitForFunction(() => document.querySelectorAll('.pod-card[data-state="ready"]').length === 3);
      await click("#time-play");
      await page.waitForSelector(".time-bar:not([data-playing])");
      const paused = await settledState(page);

      await click("#time-next");
      const ahead = await waitForState(page, (now) => assert.ok(now.position > paused.position));
      await click("#time-back");
      const back = await waitForState(page, (now) => assert.ok(now.position < ahead.position));
      assert.equal(back.pods.length, 3);

      await page.reload();
      await page.waitForSelector(READY);
      await waitForState(page, (now) => assert.deepEqual(now, back));
      assert.match((await storedEntries(page)).join(), /^command kubectl apply/m);
    }));

  test("a stored link replays to the same record hash as natively", () =>
    visit((page) => assertRecordHash(page, "pod-and-node")));
});
