// The main use cases, as a new user performs them: paste a Deployment, press Play, see where its
// pods are scheduled and why, step through a Raft heartbeat, step back, stop a node, and see its
// pods replaced. They run with the mouse in both languages, and once by keyboard alone.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { DEFAULT_DEPLOYMENT, example } from "./lib/examples.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** The UI text that these tests rely on, by language. */
const uiText = {
  en: {
    apply: /^Apply/,
    manifest: "Manifest",
    play: "Play",
    pause: "Pause",
    forward: "Step forward",
    back: "Step back",
    toNow: "Back to now",
    terminal: "Command",
    events: "Events",
    breakMenu: "Break something",
    stop: (node) => `Stop ${node}`,
    placed: /^Scheduled on node-\d: of \d feasible nodes, it .*\.$/,
    applied: "You applied deployment.yaml",
    off: "is powered off",
    error: /unknown field "metadata.namspace"/,
  },
  ko: {
    apply: /^적용/,
    manifest: "매니페스트",
    play: "재생",
    pause: "일시 중지",
    forward: "한 단계 앞으로",
    back: "한 단계 뒤로",
    toNow: "현재로 돌아가기",
    terminal: "명령",
    events: "이벤트",
    breakMenu: "장애 주입",
    stop: (node) => `${node} 중지`,
    placed: /노드.*node-\d에 배치했습니다\.$/,
    applied: "deployment.yaml을 적용했습니다",
    off: "전원이 꺼져 있습니다",
    error: /unknown field "metadata.namspace"/,
  },
};

/** Visits the page and waits until its cluster is up. */
function visit(variant, body) {
  return playground.visit(variant, async (page) => {
    await page.locator(".worker", { hasText: "Ready" }).nth(2).waitFor();
    await ready(page);
    await body(page, uiText[variant.lang ?? "en"]);
  });
}

/** Replaces the editor's text. */
async function paste(page, ui, text) {
  const editor = page.getByRole("textbox", { name: ui.manifest });
  await editor.click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/** Returns a time bar button. An empty map has its own Play button, so the scope matters. */
const timeButton = (page, name) =>
  page.locator(".transport").getByRole("button", { name, exact: true });
const button = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" });
const runningPods = (page) => page.locator(".pod__face", { hasText: "Running" });
const caption = (page) => page.locator(".caption__text");

/** Plays the simulation until `locator` is visible. */
async function playUntil(page, ui, locator) {
  await page.getByRole("slider").first().waitFor();
  await timeButton(page, ui.play).click();
  await locator.waitFor();
  await timeButton(page, ui.pause).click();
}

for (const variant of twins(variants)) {
  test(`a new user applies a Deployment and inspects its scheduling (${variant.name})`, () =>
    visit({ ...variant, paused: false }, async (page, ui) => {
      await paste(page, ui, example("deployment"));
      await button(page, ui.apply).click();
      await page.locator(".terminal__line", { hasText: `${DEFAULT_DEPLOYMENT} created` }).waitFor();
      await runningPods(page).nth(2).waitFor();
      await timeButton(page, ui.pause).click();
      await assertAccessible(page);

      // Check where the pods were scheduled, and why.
      await runningPods(page).first().click();
      const explanation = page.locator(".answer");
      await explanation.waitFor();
      await idle(page);
      assert.match(await explanation.innerText(), ui.placed);
      assert.ok(await page.locator(".scores__row--chosen").count(), "the scores are shown");
      const causes = page.locator(".walkthrough__title");
      assert.equal(await causes.first().innerText(), ui.applied);
      await page.getByRole("tab", { name: ui.events }).click();
      await page.getByText("Successfully assigned default/").first().waitFor();
      await assertAccessible(page);
    }));

  test(`Raft steps forward and back one message at a time (${variant.name})`, () =>
    visit(variant, async (page, ui) => {
      const captionText = caption(page);
      let heartbeats = 0;
      for (let step = 0; step < 60 && heartbeats < 3; step += 1) {
        await button(page, ui.forward).click();
        await idle(page);
        if (/heartbeat|하트비트/.test(await captionText.innerText())) heartbeats += 1;
      }
      assert.equal(heartbeats, 3, "heartbeats were seen arriving");
      const position = page.locator(".position");
      const before = await position.innerText();
      await button(page, ui.forward).click();
      await idle(page);
      assert.notEqual(await position.innerText(), before);
      await button(page, ui.back).click();
      await idle(page);
      assert.equal((await position.innerText()).split("/")[0], before.split("/")[0]);
      await button(page, ui.toNow).click();
      await idle(page);
      await assertAccessible(page);
    }));

  test(`a node is drained from the menu, which then offers the repair (${variant.name})`, () =>
    visit(variant, async (page, ui) => {
      await page.getByRole("textbox", { name: ui.manifest }).waitFor();
      await button(page, ui.apply).click();
      await playUntil(page, ui, runningPods(page).nth(2));
      await button(page, ui.breakMenu).click();
      await page.getByRole("menuitem", { name: /Drain a node…|노드 드레인…/ }).click();
      await page.getByRole("menuitem", { name: "kubectl drain node-2" }).click();
      await page.getByText("node/node-2 cordoned").first().waitFor({ state: "attached" });
      await button(page, ui.breakMenu).click();
      await page.getByRole("menuitem", { name: "kubectl uncordon node-2" }).waitFor();
    }));

  test(`pods on a stopped node are replaced on other nodes (${variant.name})`, () =>
    visit(variant, async (page, ui) => {
      await page.getByRole("textbox", { name: ui.manifest }).waitFor();
      await button(page, ui.apply).click();
      await playUntil(page, ui, runningPods(page).nth(2));
      await button(page, ui.breakMenu).click();
      await page.getByRole("menuitem", { name: ui.stop("node-2") }).click();
      // The five-minute toleration passes quickly at 100x speed.
      const speed = page.getByRole("slider", { name: /^(Speed|속도)$/ });
      await speed.focus();
      for (let stop = 0; stop < 5; stop += 1) await page.keyboard.press("ArrowRight");
      await timeButton(page, ui.play).click();
      const surviving = page.locator(".worker:not(.card--off) .pod__face", { hasText: "Running" });
      await surviving.nth(2).waitFor();
      await timeButton(page, ui.pause).click();
      await page.locator(".card--off .card__name").first().click();
      await page.getByText(ui.off).first().waitFor();
      await assertAccessible(page);
    }));
}

test("a misspelled field is flagged in the editor and rejected by the API server", () =>
  visit({ lang: "en" }, async (page, ui) => {
    await paste(page, ui, example("pod-namespace"));
    await page.locator(".problems__original summary").first().click();
    await page.locator(".problems").getByText(ui.error).first().waitFor();
    await button(page, ui.apply).click();
    await page.locator(".terminal__line--error", { hasText: "strict decoding error" }).waitFor();
  }));

test("the main flow works by keyboard alone", () =>
  visit({ lang: "en" }, async (page, ui) => {
    await page.getByRole("textbox", { name: ui.manifest }).focus();
    await page.keyboard.press("Control+Enter");
    await page.locator(".terminal__line", { hasText: "created" }).waitFor();
    // Use the skip link to jump to the cluster.
    await page.locator(".skip").focus();
    await page.keyboard.press("Enter");
    await page.keyboard.press("k");
    await runningPods(page).nth(2).waitFor();
    await page.keyboard.press("k");
    await idle(page);
    const position = page.locator(".position");
    const before = await position.innerText();
    await page.keyboard.press(",");
    await idle(page);
    assert.notEqual(await position.innerText(), before);
    await page.keyboard.press(".");
    await page.getByRole("textbox", { name: ui.terminal }).focus();
    await page.keyboard.type("kubectl get pods -o wide");
    await page.keyboard.press("Enter");
    await page.locator(".terminal__line", { hasText: "NOMINATED NODE" }).waitFor();
  }));

test("the main flow works on a phone", () =>
  visit({ lang: "ko", size: sizes.phone }, async (page, ui) => {
    const panel = (name) => page.locator(".panel-bar__item", { hasText: name });
    await panel("YAML").click();
    await button(page, ui.apply).click();
    await panel("클러스터").click();
    await playUntil(page, ui, runningPods(page).nth(2));
    await assertAccessible(page);
  }));

test("the view can be switched while a message is animating", () =>
  visit({ motion: "no-preference", realTime: true }, async (page) => {
    for (let times = 0; times < 3; times += 1) {
      await page.evaluate(async () => {
        const frame = () => new Promise(requestAnimationFrame);
        const [, , placement, , raft] = document.querySelectorAll(".header__view");
        document.querySelectorAll(".transport__button")[3].click();
        await frame();
        await frame();
        raft.click();
        for (let left = 10; left > 0; left -= 1) await frame();
        placement.click();
        await frame();
      });
    }
    // An error on the page fails the visit.
    await page.locator(".canvas").waitFor();
  }));
