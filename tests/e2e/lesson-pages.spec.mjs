// The static pages of the lessons.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";

const overflow = (page) => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);

test("the index leads to a challenge that needs no script, hides its cause, and starts", () =>
  playground.visit({ path: "lessons/index.ko.html", theme: "dark", size: sizes.phone }, async (page) => {
    assert.equal(await overflow(page), 0);
    await page.locator('a[href="closed-shop.ko.html"]').click();
    await page.getByRole("img").waitFor();
    await page.waitForLoadState();
    assert.equal(await page.locator("script").count(), 0);
    assert.equal(await page.locator("html").evaluate((root) => getComputedStyle(root).colorScheme), "dark");
    assert.equal(await overflow(page), 0);
    await assertAccessible(page);

    const text = () => page.getByRole("main").innerText();
    assert.doesNotMatch(await text(), /role=frontend/);
    await page.locator("summary").last().press("Enter");
    assert.match(await text(), /role=frontend/);

    const title = await page.getByRole("heading", { level: 1 }).innerText();
    await page.getByRole("link", { name: "챌린지 시작하기" }).first().click();
    await page.locator(".player").getByRole("heading", { name: title }).waitFor();
  }));
