// Takes the README's screenshots of the built page: `cargo xtask picture`.

import { fileURLToPath } from "node:url";
import { Playground } from "./lib/playground.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const PICTURES = [
  { lang: "en", file: "playground.png", apply: /^Apply/, pause: "Pause" },
  { lang: "ko", file: "playground.ko.png", apply: /^적용/, pause: "일시 중지" },
];

/**
 * Applies the first example, waits until its pods run and selects one of them.
 *
 * @param {Page} page
 * @param {(typeof PICTURES)[number]} picture
 */
async function capture(page, { file, apply, pause }) {
  await page.locator(".worker", { hasText: "Ready" }).nth(2).waitFor();
  await ready(page);
  await page.getByRole("button", { name: apply }).click();
  const running = page.locator(".worker .pod__face", { hasText: /httpd.*Running/s });
  await running.nth(2).waitFor();
  await page.getByRole("button", { name: pause, exact: true }).click();
  await running.first().click();
  await page.mouse.move(0, 0);
  await idle(page);
  await page.screenshot({ path: fileURLToPath(new URL(`../../docs/${file}`, import.meta.url)) });
}

const playground = new Playground(undefined);
await playground.start();
try {
  for (const picture of PICTURES) {
    /** @type {any} The untyped `visit` takes any subset of its options. */
    const options = { lang: picture.lang, size: { width: 1440, height: 900 } };
    await playground.visit(options, (/** @type {Page} */ page) => capture(page, picture));
    console.log(`docs/${picture.file}`);
  }
} finally {
  await playground.stop();
}
