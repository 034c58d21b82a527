// Takes the README's screenshots of the built page: `cargo xtask picture`.

import { fileURLToPath } from "node:url";
import { Playground } from "./lib/playground.mjs";
import { ended, FRAGILE, paste, rows } from "./lib/stress.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const PICTURES = [
  { lang: "en", file: "use/playground.png", apply: /^Apply/ },
  { lang: "ko", file: "use/playground.ko.png", apply: /^적용/ },
];

/**
 * Applies the first example, waits until its pods run and selects one of them.
 *
 * @param {Page} page
 * @param {(typeof PICTURES)[number]} picture
 */
async function capture(page, { file, apply }) {
  await page.locator(".worker", { hasText: "Ready" }).nth(2).waitFor();
  await ready(page);
  const playOrPause = page.locator(".transport__button--main");
  await page.getByRole("button", { name: apply }).click();
  await page.locator(".terminal__line", { hasText: "created" }).waitFor();
  await playOrPause.click();
  const running = page.locator(".worker .pod__face", { hasText: "Running" });
  await page.locator(".legend__ready", { hasText: "3/3" }).waitFor();
  await playOrPause.click();
  await page.locator("#terminal-input").fill("kubectl get pods");
  await page.keyboard.press("Enter");
  await page.locator(".terminal__line", { hasText: "RESTARTS" }).waitFor();
  await running.first().click();
  await page.mouse.move(0, 0);
  await idle(page);
  await page.screenshot({ path: fileURLToPath(new URL(`../../docs/${file}`, import.meta.url)) });
}

/**
 * Runs the stress test of the example.
 *
 * @param {Page} page
 * @param {string} file
 */
async function captureStress(page, file) {
  await ready(page);
  await paste(page, FRAGILE);
  await page.locator("#stress-test").click();
  await rows(page, 7);
  await ended(page);
  await page.mouse.move(0, 0);
  await page.screenshot({ path: fileURLToPath(new URL(`../../docs/${file}`, import.meta.url)) });
}

const playground = new Playground(undefined);
await playground.start();
try {
  for (const picture of PICTURES) {
    /** @type {any} The untyped `visit` takes any subset of its options. */
    const options = { lang: picture.lang, size: { width: 1440, height: 900 } };
    await playground.visit(options, (/** @type {Page} */ page) => capture(page, picture));
    const stress = picture.file.replace("use/playground", "check/stress-test");
    await playground.visit(options, (/** @type {Page} */ page) => captureStress(page, stress));
    console.log(`docs/${picture.file}\ndocs/${stress}`);
  }
} finally {
  await playground.stop();
}
