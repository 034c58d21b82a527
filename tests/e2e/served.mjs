// Checks that a development server gives a page that works: `node tests/e2e/served.mjs URL`.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";

/** The server listens once it has built the page, whose modules are compiled already. */
const SECONDS_MAX = 300;

const [url] = process.argv.slice(2);

/** @param {string} path */
const isServed = (path) => fetch(new URL(path, url)).then(({ ok }) => ok, () => false);

for (let waited = 0; !(await isServed("")); waited += 1) {
  assert.ok(waited < SECONDS_MAX, `nothing is served at ${url}`);
  await sleep(1000);
}
for (const path of ["embed/", "embed/tutorial.js", "docs/", "lazy/editor.js"]) {
  assert.ok(await isServed(path), `${path} is served`);
}
assert.ok(!(await isServed("missing")), "a missing file is an error");

const browser = await chromium.launch({ executablePath: process.env.CHROME });
try {
  const page = await browser.newPage({ locale: "en" });
  await page.goto(url);
  await page.getByRole("button", { name: "Apply" }).first().click();
  await page.locator(".pod-card").first().waitFor({ timeout: SECONDS_MAX * 1000 });
} finally {
  await browser.close();
}
