// A pod's close-up opens by keyboard and by pointer, and gives the focus back.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, firstVisit, see } from "./lib/visitor.mjs";
import { ready } from "./lib/wait.mjs";

test("a pod zooms to its close-up, and Escape returns to its card (en, light)", () =>
  playground.visit({ size: sizes.desktop, lang: "en", theme: "light" }, async (page) => {
    await ready(page);
    const playOrPause = page.locator(".transport__button--main");
    await playOrPause.click();
    await page.locator(".problems").getByRole("button", { name: /^Apply/ }).click();
    const cards = page.locator(".worker .pod__face", { hasText: "Running" });
    await cards.nth(2).waitFor();
    await playOrPause.click();
    const id = await cards.first().getAttribute("id");
    const address = await cards.first().locator(".pod-address").textContent();

    await cards.first().press("z");
    await page.locator("#close-up-back:focus").waitFor();
    const closeUp = page.getByRole("region", { name: /^Inside pod/ });
    assert.equal(await closeUp.locator(".pod-address").textContent(), address);
    await assertAccessible(page);
    await page.keyboard.press("Escape");
    await page.locator(`[id="${id}"]:focus`).waitFor();

    await page.getByRole("button", { name: "Look inside the pod" }).first().click();
    await closeUp.waitFor();
    await page.locator(".header").getByText("Network", { exact: true }).click();
    await page.locator(".header").getByText("Placement", { exact: true }).click();
    await cards.first().waitFor();
  }));

test("an embed opens on the close-up that its URL chooses", () => {
  const query = { embed: "1", play: "1", zoom: "storefront", only: "containers,probes" };
  return playground.visit({ query, hash: "example=deployment", waitFor: ".embed" }, async (page) => {
    const closeUp = page.getByRole("region", { name: /^Inside pod/ });
    await closeUp.getByText("200 OK").waitFor();
    assert.equal(await closeUp.locator(".pod-address, .pod-usage").count(), 0);
  });
});

test("the close-up of a workload moves on to the pod that replaces its pod", () =>
  firstVisit(playground)({ size: sizes.desktop, query: { zoom: "web" } }, async (page) => {
    await enter(page, "kubectl create deployment web --image=nginx:1.28");
    await see(page, ".close-up", "nginx:1.28");
    await enter(page, "kubectl set image deployment/web nginx=nginx:1.29");
    await see(page, ".close-up", "nginx:1.29");
  }));

test("a rewind returns the close-up of a workload to its pod of that time", () => {
  const script = "cluster bare\nnodes 1\n$ kubectl create deployment web --image=nginx:1.28\nwait 60s\n$ kubectl set image deployment/web nginx=nginx:1.29\nwait 15s\n";
  return playground.visit({ size: sizes.desktop, query: { zoom: "web" }, hash: link(script) }, async (page) => {
    await see(page, ".close-up", "nginx:1.29");
    await page.locator(".scrubber").click();
    await see(page, ".close-up", "nginx:1.28");
  });
});
