// A pod's close-up opens by keyboard and by pointer, and gives the focus back.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { nodes, openView, pods, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle } from "./lib/wait.mjs";

test("a workload's close-up follows its pod in time, and a pod zooms in and out by keyboard and pointer", () => {
  const script = "cluster teaching\n$ kubectl create deployment web --image=nginx:1.28\nwait 60s\n$ kubectl set image deployment/web nginx=nginx:1.29\nwait 15s\n";
  return playground.visit({ size: sizes.laptop, query: { zoom: "web" }, hash: link(script) }, async (page) => {
    await see(page, ".close-up", "nginx:1.29");
    await page.locator(".scrubber").click();
    await see(page, ".close-up", "nginx:1.28");
    await page.locator(".scrubber").press("End");
    await see(page, ".close-up", "nginx:1.29");
    await idle(page);
    await page.locator("#close-up-back").click();

    const pod = pods(nodes(page), "ready");
    const closeUp = page.getByRole("region", { name: `Inside pod ${await pod.getAttribute("data-pod")}` });
    await pod.locator(".pod__face").press("z");
    await page.locator("#close-up-back:focus").waitFor();
    await see(closeUp, ".pod-address", /^10\.244\./);
    await assertAccessible(page);
    await page.keyboard.press("Escape");
    await pod.locator(".pod__face:focus").waitFor();

    await pod.dblclick();
    await closeUp.waitFor();
    await openView(page, "Objects");
    await openView(page, "Cluster");
    await pod.waitFor();
  });
});

test("an embed opens on the close-up that its URL chooses", () => {
  const query = { embed: "1", play: "1", zoom: "storefront", only: "containers,probes" };
  return playground.visit({ query, hash: "example=deployment", waitFor: ".embed" }, async (page) => {
    const closeUp = page.getByRole("region", { name: /^Inside pod/ });
    await closeUp.getByText("200 OK").waitFor();
    assert.equal(await closeUp.locator(".pod-address, .pod-usage").count(), 0);
  });
});

test("a link opens a diagram, whose list leads to another and whose objects open by keyboard", () => {
  const query = { zoom: "diagram:timeline" };
  return playground.visit({ query, hash: "example=deployment" }, async (page) => {
    await page.getByRole("button", { name: "Play", exact: true }).click();
    await see(page, ".inside", "Ready pods");
    await page.getByRole("combobox", { name: "Diagrams" }).selectOption("diagram:objects");
    await see(page, ".inside", "via ReplicaSet");
    await assertAccessible(page);
    await page.getByRole("button", { name: "deployment/storefront" }).press("Enter");
    await page.locator("#inspect-zoom").waitFor();
  });
});
