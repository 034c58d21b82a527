// The masters as machines: their switches, a failover's story, a write inside etcd, and the figures.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { playUntil, printed, see } from "./lib/screen.mjs";
import { after, textFaults, walkStory } from "./lib/stories.mjs";
import { cases } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle } from "./lib/wait.mjs";

const WEB = "$ kubectl create deployment web --image=nginx:1.27 --replicas=3";
const EMBED = { width: 700, height: 420 };
const PHONE = { width: 390, height: 844 };

/**
 * Asserts that no text of any last frame of the open story is covered or cut.
 * @param {import("playwright-core").Page} page
 */
async function assertLegible(page) {
  /** @type {string[]} */
  const problems = [];
  await walkStory(page, async (step) => {
    problems.push(...(await textFaults(page)).map((problem) => `step ${step}: ${problem}`));
  });
  assert.deepEqual(problems, []);
}

test("a power switch runs its command, and the failover is told with its gaps", () =>
  playground.visit({ hash: after(WEB, 20) }, async (page) => {
    // The header has its button before the link's cluster has loaded, whose duties it is to open.
    await page.locator("#step-through").waitFor();
    await idle(page);
    await page.locator("#map-masters").press("Enter");
    await see(page, ".duties", "no gap");
    await page.locator("#map-etcd-master-1").focus();
    await page.keyboard.press("ArrowDown");
    assert.equal(await page.evaluate(() => document.activeElement?.id), "map-apiserver-master-1");
    await page.locator("#power-master-3").press("Enter");
    await playUntil(page, page.locator(".drawing__text", { hasText: "dropped" }));
    await printed(page, "Domain 'master-3' destroyed");
    await see(page, ".duties__lane--leader", /\d s without/);
    assert.equal(await page.locator(".drawing__crown").count(), 1);
    await assertAccessible(page);
    await page.locator("#step-through").click();
    await see(page, ".caption", "The cluster has lost etcd’s leader");
    await assertLegible(page);
  }));

for (const [lang, size] of cases([["ko", PHONE]], [["en", PHONE], ["ko", undefined], ["en", EMBED]])) {
  test(`five masters lose their majority legibly (${lang}, ${size?.width ?? "laptop"})`, () => {
    const faults = "power off master-1\nisolate master-2\nwait 30s\npower off master-3";
    const hash = link(`cluster kubeadm\nmasters 5\nnodes 8\nwait 20s\n${WEB}\nwait 15s\n${faults}\nwait 8s\n`);
    return playground.visit({ hash, lang, size }, async (page) => {
      await page.locator("#step-through").click();
      await assertLegible(page);
    });
  });
}

test("a stored step leads inside etcd, to single messages, and to the Raft view", () =>
  playground.visit({ hash: after(WEB, 8) }, async (page) => {
    await page.locator("#step-through").click();
    await page.locator("#inside-etcd").click();
    await see(page, ".caption", "asks the etcd member beside it");
    await assertLegible(page);
    await see(page, ".drawing__text", "ReplicaSet");
    await page.locator("#single-messages").click();
    await see(page, ".caption", "The request of kubectl reaches");
    for (let step = 0; step < 4; step += 1) await page.locator("#time-next").click();
    await page.locator("#open-raft").click();
    await see(page, ".entry--named", /deploy\s+web/);
    await page.locator(".entry--routine").first().waitFor();
  }));

test("a figure's switch loads the engine, time runs, and a button leads back", () =>
  playground.visit({ path: "embed/", query: { figure: "losing-a-master" }, size: EMBED, paused: false }, async (page) => {
    await page.getByRole("link", { name: /^Next/ }).click();
    await see(page, ".player__body", "The power fails");
    await page.locator("#power-master-1").click();
    await see(page, ".caption", "lost its majority");
    await see(page, ".drawing__text", "no leader");
    await page.locator("#back-to-figure").click();
    await see(page, ".player__body", "Three copies, one leader");
    await idle(page);
    assert.deepEqual(await textFaults(page), []);
  }));
