// The static pages of the lessons.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";

const overflow = (page) => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);

// These pages follow the system's theme, which `assertAccessible` does not switch.
const variants = ["ko", "en"].flatMap((lang) => ["light", "dark"].map((theme) => ({ lang, theme })));

for (const { lang, theme } of twins(variants)) {
  test(`the index leads to a lesson that is accessible on a phone and has no scripts (${lang}, ${theme})`, () =>
    playground.visit({ path: `lessons/index.${lang}.html`, lang, theme, size: sizes.phone }, async (page) => {
      assert.equal(await overflow(page), 0);
      const link = page.locator(`a[href="silent-node.${lang}.html"]`);
      const title = await link.innerText();
      await link.click();
      await page.getByRole("heading", { level: 1, name: title }).waitFor();
      await page.waitForLoadState();
      await page.getByRole("img").waitFor();
      assert.equal(await page.locator("script").count(), 0);
      assert.equal(await page.locator("html").evaluate((root) => getComputedStyle(root).colorScheme), theme);
      assert.equal(await overflow(page), 0);
      await assertAccessible(page);
    }));
}

test("a challenge hides its cause until the reader asks, and its link starts it", () =>
  playground.visit({ path: "lessons/closed-shop.ko.html" }, async (page) => {
    const text = () => page.getByRole("main").innerText();
    assert.doesNotMatch(await text(), /role=frontend/);
    await page.locator("summary").last().press("Enter");
    assert.match(await text(), /role=frontend/);

    const title = await page.getByRole("heading", { level: 1 }).innerText();
    await page.getByRole("link", { name: "챌린지 시작하기" }).first().click();
    await page.locator(".player").getByRole("heading", { name: title }).waitFor();
  }));
