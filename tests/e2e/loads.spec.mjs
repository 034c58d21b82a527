// The page loads without a single error and is accessible, in every variant and at every size. It
// can be used before the cluster has come.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground, variants } from "./lib/playground.mjs";

const playground = usePlayground();

for (const variant of variants) {
  for (const [sizeName, size] of Object.entries(sizes)) {
    test(`the page loads (${variant.name}, ${sizeName})`, () =>
      playground.visit({ ...variant, size }, async (page) => {
        assert.match(await page.title(), /Orrery/);
        assert.equal(await page.locator("h1:visible").count(), 1, "one main heading");
        const last = await page.locator("#share-button").boundingBox();
        assert.ok(last.x + last.width <= size.width, "the head of the page fits");
        await assertAccessible(page);
      }));
  }
}

test("what is typed before the cluster has come is run when it is up", async () => {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  const prepare = (page) =>
    page.route("**/lazy/engine-*.wasm", async (route) => {
      await held;
      await route.continue();
    });
  await playground.visit({ prepare }, async (page) => {
    const line = page.getByRole("textbox", { name: "Command", exact: true });
    await line.fill("kubectl get nodes");
    await line.press("Enter");
    await page.getByRole("button", { name: "한국어" }).click();
    await page.locator("html[lang=ko]").waitFor();
    assert.equal(await page.locator(".page[data-booting]").count(), 1, "the cluster has not come");
    await assertAccessible(page);
    release();
    await page.getByText("control-plane").first().waitFor();
  });
});

test("a cluster is there before the rest of the engine, which can be had at once", async () => {
  // What comes is no part of an engine.
  const spoil = (route) => route.fulfill({ contentType: "application/wasm", body: "" });
  const prepare = (page) => page.route(/\/lazy\/rest-[^/?]*\.wasm$/, spoil);
  await playground.visit({ prepare }, async (page) => {
    await page.locator(".page[data-booting]").waitFor({ state: "detached" });
    const line = page.getByRole("textbox", { name: "Command", exact: true });
    await line.fill("kubectl get nodes");
    await line.press("Enter");
    assert.equal(await page.getByText("control-plane").count(), 0, "nobody can answer yet");
    await page.evaluate(() => window.orrery.completeNow());
    await page.getByText("control-plane").first().waitFor();
  });
});

test("the icon comes with the page, so a new address asks the server for nothing", () =>
  playground.visit({}, async (page) => {
    const icon = await page.evaluate(async () => {
      const image = new Image();
      image.src = document.querySelector("link[rel=icon]").href;
      await image.decode();
      return image.src;
    });
    assert.match(icon, /^data:image\/svg\+xml,/);
  }));
