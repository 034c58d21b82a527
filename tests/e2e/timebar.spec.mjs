// The time bar, and what the page says about the moment that it shows.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, overlapping, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { chooseFrom, chooseFromMenu, openView, play, press, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const start = ["cluster kubeadm", "nodes 2", "wait 30s", "$ kubectl create deployment web --image=nginx", "wait 20s"];

/**
 * Opens a cluster with one pod, after these further lines of its script.
 * @param {string[]} lines
 * @param {(page: Page) => Promise<void>} body
 */
function visit(lines, body) {
  const hash = link([...start, ...lines].join("\n"));
  return playground.visit({ hash, size: sizes.laptop }, async (/** @type {Page} */ page) => {
    await ready(page);
    await see(page, ".scrubber__label", "create");
    await body(page);
  });
}

test("the scrubber names commands and rewinds, and a step names its pod", () =>
  visit(["$ kubectl scale deployment web --replicas=2", "wait 20s"], async (page) => {
    await see(page, ".scrubber__label", "scale");
    await page.locator(".scrubber").click({ position: { x: 250, y: 24 } });
    await see(page, ".caption", /The pod web-\S+ is ready on node-\d\./);
    await chooseFromMenu(page, "Step by");
    await page.locator(".menu__item", { hasText: "One action" }).click();
    const decision = page.locator(".caption", { hasText: /The scheduler .*\(pod web-/ });
    for (let step = 0; step < 30 && !(await decision.count()); step += 1) await page.locator("#time-next").click();
    await decision.waitFor();
    await press(page, "Back to now");
    await see(page, ".caption", "All 2 pods of web are ready.");
    await resize(page, sizes.phone);
    assert.deepEqual(await hidden(page, ".time-bar > *", 6), []);
  }));

test("failed requests have a mark, and the caption does not only count ready pods", () => {
  const lines = ["$ kubectl expose deployment web --port=80 --target-port=81", "wait 9s", "$ traffic start web", "wait 1s"];
  return visit(lines, async (page) => {
    await openView(page, "Cluster");
    await see(page, ".caption", "Requests have just failed.");
    assert.deepEqual(await overlapping(page, ".scrubber__head, .scrubber__label", ".scrubber__failure"), []);
    await assertAccessible(page);
    await page.locator(".scrubber__failure").first().press("Enter");
    await see(page, ".inspector", "81");
  });
});

test("a pod's row, logs and age follow the clock at the chosen speed", () =>
  visit([], async (page) => {
    await openView(page, "Objects");
    const row = page.locator(".centre tr", { hasText: /web-\w+-\w+.*node-\d\s*10\.244\./ });
    await row.locator(".objects__name").click();
    await page.getByRole("tab", { name: "Logs" }).click();
    await see(page, ".inspector", "start worker processes");
    await page.getByRole("tab", { name: "Summary" }).click();
    const age = page.locator("dt:text-is('Age') + dd");
    const before = await age.innerText();
    await chooseFrom(page, "#time-speed", /^\s*10×/);
    await play(page);
    await see(page, ".time-bar__clock", /^\d:\d\d$/);
    await age.filter({ hasNotText: before }).waitFor();
  }));

test("the caption counts down for a stopped node, and Skip leads to the next deadline", () => {
  const script = "cluster teaching\n$ kubectl create deployment web --image=nginx --replicas=3\nwait 20s\n";
  return playground.visit({ hash: link(script) }, async (page) => {
    await ready(page);
    await chooseFrom(page, "#break-menu", "Stop node-2");
    await play(page);
    await see(page, ".caption", "NotReady in about");
    await press(page.locator(".caption"), "Skip");
    await see(page, ".caption", "Eviction starts in");
  });
});
