// The first visit: the page before its engine has loaded, and the story of the first Apply.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { files, hold } from "./lib/network.mjs";
import { sizes } from "./lib/playground.mjs";
import { nodes, paste, pause, pods, press, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const fresh = { size: sizes.laptop, paused: false };

/**
 * Presses Apply, and holds the story at the step with this index.
 * @param {Page} page
 * @param {number} step
 */
async function applyUntil(page, step) {
  await ready(page);
  await page.locator("#apply").click();
  await page.locator(".steps__go").nth(step).click();
}

test("the page works before its engine has loaded, which it downloads once, and the story can be skipped then", () => {
  const { prepare, release } = hold(files.engineWasm);
  const { requests } = playground.server;
  const requestsBefore = requests.length;
  return playground.visit({ ...fresh, prepare, cold: true, realTime: true }, async (/** @type {Page} */ page) => {
    await see(page, ".caption", "press Apply to watch it work");
    assert.deepEqual(await page.locator("h1:not(#rescue-title)").allTextContents(), ["Orrery"]);
    assert.match(String(await page.locator("link[rel=icon]").getAttribute("href")), /^data:image\/svg\+xml,/);
    await assertAccessible(page);
    await run(page, "kubectl get nodes");
    await page.locator("#apply").click();
    await page.locator("#story-skip").click();
    release();
    await printed(page, "control-plane");
    await see(page, ".caption", "All 3 pods of storefront are ready.");

    await pods(page, "ready").nth(2).waitFor();
    await page.locator(".cm-line", { hasText: "kind: Deployment" }).waitFor({ state: "attached" });
    assert.equal(requests.slice(requestsBefore).filter((path) => files.engineWasm.test(path)).length, 1);
  });
});

test("the first Apply follows one pod by keyboard and leads to the slider, and Trace tells it again", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await ready(page);
    await idle(page);
    assert.equal((await page.locator(".time-bar__age").innerText()).trim(), "");
    await page.locator("#apply").press("Enter");
    await see(page, ".caption__step", "2 of 8");
    const labels = await page.locator(".steps__word").allTextContents();
    assert.equal(labels.join(), "Send,Store,ReplicaSet,Pods,Schedule,Pull image,Start,Ready");
    await page.locator("#step-3").press("ArrowRight");
    await see(page, ".caption__step", "5 of 8");
    const sentence = await page.locator(".caption__text").innerText();
    const [, node, pod] = sentence.match(/^The scheduler chose (\S+) for the pod \S+-(\w+)\.$/) ?? [];
    await nodes(page, node).getByText(pod).first().waitFor();
    await see(page, ".cm-marked", "cpu: 50m");
    await assertAccessible(page);
    for (let step = 5; step < 8; step += 1) await page.locator("#time-next").press("Enter");
    await see(page, ".caption", `${pod} is ready`);
    await pods(nodes(page, node), "ready").waitFor();
    await page.keyboard.press("Enter");
    await see(page, ".caption", "All 3 pods of storefront are ready.");
    await page.locator(".inspector").getByRole("slider").waitFor();
    await see(page, ".time-bar__age", "Cluster age");

    await press(page.locator(".inspector"), /^Trace/);
    await see(page, ".caption", /1 of 8\s*kubectl sends the Deployment storefront/);
    await pods(page).first().waitFor({ state: "detached" });
    await page.locator("#main-menu").click();
    await page.locator(".menu__item", { hasText: "All steps" }).click();
    await see(page, ".walkthrough", "The ReplicaSet controller creates 3 Pods");
    await page.locator("#story-skip").click();
    await see(page, ".caption", "All 3 pods of storefront are ready.");
  }));

test("a command ends the story without a branch, the next Apply has none, and the page unmounts", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await applyUntil(page, 7);
    await page.locator("#step-0").click();
    await run(page, "kubectl get pods", "Running");
    await page.locator("#apply").click();
    await printed(page, "unchanged");
    assert.equal(await page.locator("#story-skip, #branch-menu").count(), 0);
    await page.locator(".time-bar[data-playing]").waitFor();

    await pause(page);
    await page.evaluate(() => {
      // The page's timers expect it to be there.
      for (let id = Number(setTimeout(() => {})); id > 0; id -= 1) clearTimeout(id);
      Reflect.get(globalThis, "orrery").unmount();
    });
    assert.equal(await page.locator(".page").count(), 0);
  }));

test("a story that fails ends at the cause, which Why explains", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    const container = "{name: web, image: nginx, envFrom: [{secretRef: {name: keys}}]}";
    await paste(page, `apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [${container}]}`);
    await applyUntil(page, -1);
    await see(page, ".caption", /The pod web is not ready\..*keys/);
    await press(page.locator(".caption"), "Why");
    await see(page, ".inspector", /Secret keys/);
  }));

test("on a phone, the story plays on the map and leads to the slider", () =>
  playground.visit({ ...fresh, size: sizes.phone, lang: "ko", theme: "dark" }, async (/** @type {Page} */ page) => {
    await page.locator("#tab-editor").click();
    await applyUntil(page, 7);
    await see(page, ".caption", "준비되었다고 보고했습니다");
    assert.deepEqual(await hidden(page, ".caption__sentence, .time-bar > button", 5), []);
    await page.locator("#story-skip").click();
    await page.locator("#replicas").waitFor();
    await page.locator("#details-back").click();
    await see(page, ".caption", "파드 3개가 모두 준비되었습니다");
    await nodes(page).first().waitFor();
    await assertAccessible(page);
  }));
