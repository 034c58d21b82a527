// Named figures: `embed/?figure=NAME`.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedOf, figures, fileOf, frames, trace } from "./lib/figures.mjs";
import { run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const size = { width: 700, height: 420 };

test("a figure's poster leads to its close-up, and an unknown name is explained", async () => {
  await playground.visit({ path: "embed/", query: { figure: "scheduler" }, size }, async (page) => {
    await see(page, "h1", "Inside the scheduler");
    await see(page, ".poster__about", "node-1 is too small");
    await page.waitForLoadState();
    assert.ok(await page.locator("img").evaluate((image) => image.naturalWidth > 600));
    await assertAccessible(page);
    await page.getByRole("link", { name: "Next (2 of 4) Loads 1." }).click();
    await see(page, "[data-figure] .player__body", "Requests change the score");
    await see(page, ".inside", "node-3");
  });
  for (const [lang, reason] of [
    ["en", "There is no figure with this name."],
    ["ko", "이런 이름의 그림은 없습니다."],
  ]) {
    await playground.visit({ lang, path: "embed/", query: { figure: "schedular" }, size }, async (page) => {
      await see(page, "[role=alert]", reason);
      await see(page, ".poster__file", "schedular");
      assert.equal(await page.getByRole("link").count(), 0);
    });
  }
});

test("each poster has the texts of its figure's first step", async () => {
  // Lines break where this machine's fonts make them.
  const letters = (svg) => [...[...svg.matchAll(/<text [^>]*>([^<]*)/g)].map((it) => it[1]).join("").replaceAll(" ", "")].sort().join("");
  for (const name of Object.keys(figures)) {
    for (const [lang, ending] of [["en", ""], ["ko", ".narrow"]]) {
      const traced = await playground.visit({ ...embedOf(name), lang, size: frames[ending] }, trace);
      const stored = readFileSync(fileOf(name, lang, ending), "utf8");
      assert.equal(letters(stored), letters(traced), `${name} has changed: run \`cargo xtask picture figures\``);
    }
  }
});

test("a component opens from the map by keyboard, shows a refusal, and returns the focus", () =>
  playground.visit({ paused: false }, async (page) => {
    await ready(page);
    const server = page.locator('.map__part[data-part="apiserver"]').first();
    await server.press("z");
    await page.getByText("Inside the API server").waitFor();
    await run(page, "kubectl get pods --as=jane");
    await page.locator(".gate.inside--failed", { hasText: "Authorization" }).waitFor();
    await assertAccessible(page);
    await page.locator("#close-up-back").press("Escape");
    await server.and(page.locator(":focus")).waitFor();
  }));
