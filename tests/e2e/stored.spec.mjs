// The inside of etcd on the map: its objects, the last command, the keyboard, and many objects.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { openDetails, play, run, see, setSpeed } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const WEB = "$ kubectl create deployment web --image=nginx --replicas=3\nwait 20s\n";

/** @type {(script: string) => string} */
const cluster = (script) => link(`cluster kubeadm\nnodes 3\n${script}`);

/** @type {(page: Page, kind: string) => import("playwright-core").Locator} */
const sheet = (page, kind) => page.locator(`.stored__sheet[data-kind="${kind}"]`);

/** @param {Page} page */
const places = (page) =>
  page.locator(".stored__figure").evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));

test("etcd shows what each command reads, stores, deletes or is refused", () =>
  playground.visit({ size: sizes.laptop }, async (page) => {
    await see(page, ".stored", "No app of yours is here.");
    await ready(page);
    for (const [command, label, drawn] of [
      ["get nodes", "read 6 Nodes", "node-3"],
      ["create namespace team", "new Namespace", "namespace team"],
      ["create configmap pages --as=jane", "refused: 403", "pages refused"],
      ["create configmap pages", "new ConfigMap", "ConfigMap pages"],
      ["delete configmap pages", "delete pages", "pages deleted"],
    ]) {
      await run(page, `kubectl ${command}`);
      await see(page, ".command-pill, .motion__label", label);
      await see(page, ".stored", drawn);
    }
    assert.equal(await sheet(page, "Node").count(), 0);
  }));

test("the keyboard goes from a Deployment to its pods, and etcd says why further pods have no node or are not created", () =>
  playground.visit({ size: sizes.laptop, hash: cluster(WEB) }, async (page) => {
    await page.locator('.stored__record[data-state="ready"]').nth(2).waitFor();
    await idle(page);
    const before = await places(page);
    await sheet(page, "Deployment").press("ArrowRight");
    await see(page, ".stored :focus", "ReplicaSet");
    await page.keyboard.press("ArrowRight");
    const name = await page.locator(".stored__record:focus").getAttribute("data-name");
    assert.equal(await page.locator('.stored [tabindex="0"]').count(), 1);
    await page.keyboard.press("Enter");
    await see(page, ".inspector", String(name));
    assert.deepEqual(await places(page), before);
    await assertAccessible(page);
    await sheet(page, "Deployment").click({ button: "right" });
    await see(page, ".menu__item", "Scale");

    await page.locator(".menu :focus").press("Escape");
    await setSpeed(page, 5);
    await play(page);
    await run(page, "kubectl cordon node-1 node-2 node-3; kubectl create quota small --hard=pods=6", "small created");
    await run(page, "sleep 5; kubectl scale deployment web --replicas=6; sleep 2; echo settled", /^settled$/);
    await see(page, ".stored", "3 without a node: node(s) were unschedulable");
    await openDetails(page, page.locator('.stored__record[data-state="unscheduled"]'));
    await run(page, "kubectl scale deployment web --replicas=8; sleep 2");
    await see(page, ".stored", /2 not created: .*small/);
  }));

test("on a phone, many objects stay inside etcd, and their count opens Objects", () => {
  const hash = cluster(`${WEB}$ for i in $(seq 30); do kubectl create configmap settings-$i; done\n`);
  return playground.visit({ size: sizes.phone, lang: "ko", hash }, async (page) => {
    await see(page, ".stored__pile", "컨피그맵");
    const overflow = await page
      .locator(".stored")
      .evaluate((it) => [it.scrollWidth - it.clientWidth, it.scrollHeight - it.clientHeight]);
    assert.deepEqual(overflow, [0, 0]);
    await page.locator(".stored__pile").first().click();
    await page.getByRole("treegrid").getByText("settings-1").first().waitFor();
  });
});
