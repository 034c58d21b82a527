// Smoke tests: the page loads without errors and is accessible in every language, theme and
// viewport size. It is usable before the cluster has booted.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { files, hold } from "./lib/network.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

async function assertLaidOut(page, size) {
  assert.match(await page.title(), /Orrery/);
  assert.equal(await page.locator("h1:visible").count(), 1, "one main heading");
  const last = await page.locator("#share-button").boundingBox();
  assert.ok(last.x + last.width <= size.width, "the header fits");
  await assertAccessible(page);
}

for (const variant of twins(variants)) {
  for (const [sizeName, size] of Object.entries(sizes)) {
    test(`the page loads (${variant.name}, ${sizeName})`, () => {
      const { prepare, release } = hold(files.engineWasm);
      // Compilation does not depend on the size, so one size per variant starts as a first visit does.
      const cold = size === sizes.desktop;
      return playground.visit({ ...variant, size, prepare, cold, realTime: cold }, async (page) => {
        await page.locator(".editor__area").waitFor({ state: "attached" });
        await assertLaidOut(page, size);
        release();
        await ready(page);
        await assertLaidOut(page, size);
      });
    });
  }
}

test("a command entered during boot runs once the cluster is up", async () => {
  const { prepare, release } = hold(files.engineWasm);
  await playground.visit({ prepare }, async (page) => {
    const line = page.getByRole("textbox", { name: "Command", exact: true });
    await line.fill("kubectl get nodes");
    await line.press("Enter");
    await page.getByRole("button", { name: "한국어" }).click();
    await page.locator("html[lang=ko]").waitFor();
    assert.equal(await page.locator(".page[data-booting]").count(), 1, "still booting");
    await assertAccessible(page);
    release();
    await page.getByRole("log").getByText("control-plane").first().waitFor();
  });
});

test("the favicon is inlined, so URL changes cause no requests", () =>
  playground.visit({}, async (page) => {
    const icon = await page.evaluate(async () => {
      const image = new Image();
      image.src = document.querySelector("link[rel=icon]").href;
      await image.decode();
      return image.src;
    });
    assert.match(icon, /^data:image\/svg\+xml,/);
  }));

test("the page has one main heading", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    // The hidden dialog for a crash has a heading of its own.
    assert.deepEqual(await page.locator("h1:not(#rescue-title)").allTextContents(), ["Orrery"]);
  }));

test("unmounting removes the page", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await idle(page);
    assert.equal(await page.locator(".page").count(), 1);
    await page.evaluate(() => {
      // The page's timers expect it to be there.
      for (let id = setTimeout(() => {}); id > 0; id -= 1) clearTimeout(id);
      globalThis.orrery.unmount();
    });
    assert.equal(await page.locator(".page").count(), 0);
  }));
