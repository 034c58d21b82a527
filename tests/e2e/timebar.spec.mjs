// The time bar, and what the page says about the moment that it shows.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, overlapping, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { chooseFrom, chooseFromMenu, openView, pause, play, playUntil, press, run, see, setSpeed } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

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

test("the scrubber names commands, rewinds and marks failed requests, and a step names its pod", () =>
  visit(["$ kubectl scale deployment web --replicas=2", "wait 20s"], async (page) => {
    await see(page, ".scrubber__label", "scale");
    await page.locator(".scrubber").click({ position: { x: 250, y: 24 } });
    await see(page, ".caption", /The pod web-\S+ is ready on node-\d\./);
    await chooseFromMenu(page, "Step by");
    await page.locator(".menu__item", { hasText: "One action" }).click();
    const decision = page.locator(".caption", { hasText: /The scheduler .*\(pod web-/ });
    for (let step = 0; step < 30 && !(await decision.count()); step += 1) {
      await page.locator("#time-next").click();
      await idle(page);
    }
    await decision.waitFor();
    await press(page, "Back to now");
    await see(page, ".caption", "You scaled the Deployment web from 1 to 2.");
    await see(page, ".scrubber__count", "2 ready");

    await run(page, "kubectl expose deployment web --port=80 --target-port=81; sleep 9; traffic start web");
    await playUntil(page, page.locator(".scrubber__failure"));
    await openView(page, "Cluster");
    await see(page, ".caption", "Requests have just failed.");
    assert.deepEqual(await overlapping(page, ".scrubber__head, .scrubber__label", ".scrubber__failure"), []);
    await assertAccessible(page);
    await page.locator(".scrubber__failure").first().press("Enter");
    await see(page, ".inspector", "81");
    await page.locator("#details-back").click();
    await resize(page, sizes.phone);
    assert.deepEqual(await hidden(page, ".time-bar > *", 6), []);
  }));

test("a pod's age follows the clock at the chosen speed, and Skip leads to the next deadline of its stopped node", () =>
  visit([], async (page) => {
    await openView(page, "Objects");
    const row = page.locator(".centre tr", { hasText: /web-\w+-\w+.*node-\d\s*10\.244\./ });
    await row.locator(".objects__name").click();
    await page.getByRole("tab", { name: "Logs" }).click();
    await see(page, ".inspector", "start worker processes");
    await page.getByRole("tab", { name: "Summary" }).click();
    const age = page.locator("dt:text-is('Age') + dd");
    const before = await age.innerText();
    await setSpeed(page, 10);
    await play(page);
    await see(page, ".time-bar__clock", /^\d:\d\d$/);
    await age.filter({ hasNotText: before }).waitFor();

    await pause(page);
    await setSpeed(page, 1);
    const [node] = (await row.innerText()).match(/node-\d/);
    await page.locator("#details-back").click();
    await openView(page, "Cluster");
    await chooseFrom(page, "#break-menu", `Stop ${node}`);
    await play(page);
    await see(page, ".caption", "NotReady in about");
    await press(page.locator(".caption"), "Skip");
    await see(page, ".caption", "Eviction starts in");
  }));
