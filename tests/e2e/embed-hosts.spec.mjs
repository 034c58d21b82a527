// An embed as a guest: reloads, the host's history and theme, a presenter's remote, and print.

import assert from "node:assert/strict";
import { expect } from "@playwright/test";
import { playground, test } from "./lib/test.mjs";
import { eventually, ready } from "./lib/wait.mjs";

const size = { width: 960, height: 540 };

test("the poster adds no history entry, and a reload brings back the reader's work", () =>
  playground.visit({ path: "embed/index.html", query: { view: "terminal" }, size }, async (page) => {
    const poster = page.url();
    const entries = await page.evaluate(() => history.length);
    await page.getByRole("link", { name: "Run this cluster" }).click();
    await page.locator("#terminal-input").fill("kubectl create namespace mine");
    await ready(page);
    expect(page.url()).toContain("/index.html?");
    expect(await page.evaluate(() => history.length)).toBe(entries);
    await page.keyboard.press("Enter");
    const created = page.locator(".terminal__line", { hasText: "namespace/mine created" });
    await created.waitFor();

    await page.goto(poster);
    await page.getByRole("link", { name: "Continue" }).click();
    await created.waitFor();
    const reloaded = page.waitForEvent("load");
    await page.getByRole("button", { name: "Start over" }).click();
    await reloaded;
    await ready(page);
    await expect(created).toHaveCount(0);
  }));

test("a lesson follows the color scheme, and PageDown and PageUp turn its steps", () =>
  playground.visit({ query: { embed: "1", theme: "" }, hash: "example=figure-8", size }, async (page) => {
    const step = (number) => page.locator(".player__progress", { hasText: RegExp(`^${number} /`) }).waitFor();
    await step(1);
    await ready(page);
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      await expect(page.locator("html")).toHaveAttribute("data-theme", colorScheme);
    }
    await page.locator(".player__next").press("PageDown");
    await step(2);
    await page.locator(".player__next").press("PageUp");
    await step(1);
    await page.locator(".player__next").press("PageUp");
    await expect(page.locator(".embed :focus")).toHaveCount(0);
  }));

test("a printed poster has the address of its own cluster", () =>
  playground.visit({ path: "embed/", hash: "example=deployment", size }, async (page) => {
    await page.emulateMedia({ media: "print" });
    await expect(page.getByRole("link")).toHaveText(/#example=deployment$/);
    await expect(page.locator(".pod").first()).toHaveCSS("print-color-adjust", "exact");
  }));

test("a running embed is laid out for the paper, and then for the screen again", () =>
  playground.visit({ path: "embed/", size }, async (page) => {
    await page.evaluate(async () => {
      const { embed } = await import("./orrery.js");
      const target = document.createElement("div");
      target.style.cssText = "position: fixed; top: 0; width: 100%; height: 420px";
      document.body.replaceChildren(target);
      embed(target, { load: "eager", view: "placement" });
    });
    const frame = page.frameLocator("iframe");
    const canvas = frame.locator(".canvas");
    await ready(frame);
    const fillsScreen = () =>
      eventually(async () => assert.ok((await canvas.boundingBox()).width > 900));
    await fillsScreen();
    await canvas.evaluate((element) => {
      matchMedia("print").addEventListener("change", ({ matches }) => {
        if (matches) globalThis.printed = { map: element.offsetWidth, frame: innerWidth };
      });
    });
    await page.pdf({ width: 600, height: 800 });
    const printed = await canvas.evaluate(() => globalThis.printed);
    expect(printed.frame).toBeLessThan(900);
    expect(printed.map).toBeLessThanOrEqual(printed.frame);
    await fillsScreen();
  }));

test("Open full gives its link as text where new tabs are blocked", () =>
  playground.visit({ query: { embed: "1" }, hash: "example=deployment", size }, async (page) => {
    await page.evaluate(() => (window.open = () => null));
    await page.locator(".embed__open").click();
    await expect(page.getByLabel("blocks new tabs")).toHaveValue(/^http.*#/);
  }));

test("exec answers in a frame that gets no animation frames", () => {
  const prepare = (page) =>
    page.addInitScript(() => {
      if (window !== parent) window.requestAnimationFrame = () => 1;
    });
  return playground.visit({ path: "embed/", prepare, realTime: true }, async (page) => {
    const output = await page.evaluate(async () => {
      const { embed } = await import("./orrery.js");
      const cluster = embed(document.body, { load: "eager", play: 1 });
      return cluster.exec("kubectl get namespace default -o name");
    });
    expect(output).toBe("namespace/default");
  });
});
