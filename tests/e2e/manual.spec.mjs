// The manual.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { press } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";

test("on a phone, the manual is searched in Korean, runs its examples, and keeps its released addresses", () =>
  playground.visit({ path: "docs/index.ko.html", size: sizes.phone, paused: false }, async (page) => {
    await page.getByRole("searchbox").fill("노드를 축출");
    await page.getByRole("link", { name: "첫 튜토리얼 › 노드 비우기" }).click();
    await page.locator("h2:target", { hasText: "노드 비우기" }).waitFor();
    await page.locator("orrery-block").first().waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await assertAccessible(page);
    await press(page, "실행");
    await page.getByText(/node-3 +Ready/).waitFor();

    const go = (address) => page.goto(new URL(address, page.url()).href);
    await go("guide.html#control-time");
    await page.locator("h2:target", { hasText: "Control time" }).waitFor();
    await go("guide.html#several-shells");
    await page.locator("h2:target", { hasText: "Several shells" }).waitFor();
    await go("index.html#how-to");
    await page.locator("#use:target").waitFor();
    await go("first-apply.html");
    await page.locator('img[src="files/docs/playground.png"]').evaluate((image) => image.decode());

    await go("traffic.html");
    const script = await page.locator(".language-case").first().innerText();
    await page.getByRole("link", { name: "Open in the playground" }).first().click();
    await page.waitForURL(/index\.html/);
    await page.getByText(/^\$ (.*)/m.exec(script)[1]).first().waitFor({ state: "attached" });
  }));
