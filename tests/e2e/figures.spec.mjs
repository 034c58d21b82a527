// Named figures: `embed/?figure=NAME`.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedOf, figures, fileOf, frames, trace } from "./lib/figures.mjs";
import { twins } from "./lib/scope.mjs";
import { run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const size = { width: 700, height: 420 };

test("a figure's poster leads to its close-up, and an unknown name is explained", async () => {
  await playground.visit({ path: "embed/", query: { figure: "scheduler" }, size }, async (page) => {
    await see(page, "h1", "Inside the scheduler");
    await see(page, ".poster__about", "A node is two bins");
    await page.waitForLoadState();
    assert.ok(await page.locator("img").evaluate((image) => image.naturalWidth > 600));
    await assertAccessible(page);
    await page.getByRole("link", { name: "Next (2 of 4) Loads 1." }).click();
    await see(page, "[data-figure] .player__body", "node-1 has too little CPU");
    await see(page, ".film", "Too little CPU");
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

test("a choice answers without the engine, the figure comes to rest, and a command is a detour", () =>
  playground.visit({ ...embedOf("scheduler"), size, paused: false, motion: "no-preference" }, async (page) => {
    const from = playground.server.requests.length;
    await page.locator(".player__next").click();
    await page.getByRole("radio", { name: "1", exact: true }).press("ArrowLeft");
    await see(page, ".film", "Pending");
    await see(page, ".player__place", "2 / 2");
    assert.deepEqual(playground.server.requests.slice(from).filter((path) => path.includes("engine-")), []);
    const isEndless = () => document.getAnimations().some((it) => it.effect.getTiming().iterations === Infinity);
    assert.equal(await page.evaluate(isEndless), false);
    await page.getByRole("button", { name: "Terminal", exact: true }).click();
    await page.locator(".terminal__input").fill("kubectl label node node-2 disk=ssd --overwrite");
    await page.keyboard.press("Enter");
    await see(page, ".caption", /web|node-2/);
    await page.locator("#back-to-figure").click();
    await page.getByRole("radio", { name: "1", exact: true, checked: true }).waitFor();
    await see(page, ".player__body", "A node is two bins");
    await see(page, ".film", "disk=hdd");
  }));

test("the gallery plays its figures in place, and its snippets have the site's address", () =>
  playground.visit({ path: "docs/figures.html", paused: false }, async (page) => {
    await page.locator("pre", { hasText: `src="${playground.server.url}embed/?figure=etcd"` }).waitFor();
    assert.equal(await page.locator("pre", { hasText: "HOST" }).count(), 0);
    const shown = await page.locator("iframe.live").evaluateAll((all) => all.map((it) => new URL(it.src).searchParams.get("figure")));
    assert.deepEqual(new Set(shown), new Set(Object.keys(figures)));
  }));

test("each poster has the texts of its figure's first step", async () => {
  // Lines break where this machine's fonts make them.
  const letters = (svg) => [...[...svg.matchAll(/<text [^>]*>([^<]*)/g)].map((it) => it[1]).join("").replaceAll(" ", "")].sort().join("");
  for (const name of Object.keys(figures)) {
    for (const [lang, ending] of twins([["en", ""], ["ko", ".narrow"]])) {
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
    await see(page, ".film", "403 Forbidden");
    await see(page, ".inside", "stops at the second gate");
    await assertAccessible(page);
    await page.locator("#close-up-back").press("Escape");
    await server.and(page.locator(":focus")).waitFor();
  }));
