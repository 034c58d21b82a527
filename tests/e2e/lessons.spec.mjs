// Command traces and lessons, shown step by step: in both languages, by keyboard, on a phone, and
// embedded in another page.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const uiText = {
  en: ["kubectl sends a request to the API server", "Next", "Back"],
  ko: ["kubectl이 API 서버에 요청했습니다", "다음", "이전"],
};

/** Waits for the cluster, runs a command, and opens its trace. */
async function trace(page, line) {
  await ready(page);
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
  await page.locator(".terminal__line", { hasText: "created" }).waitFor();
  await idle(page);
  await page.locator(".terminal__follow").last().click();
}

const steps = (page) => page.locator(".walkthrough__step");
const currentTitle = (page) => page.locator(".walkthrough__step--now .walkthrough__title");
const lessonSteps = (page) => page.locator(".player__steps button");
const button = (page, name) => page.locator(".walkthrough__foot, .player__foot").getByRole("button", { name });

for (const variant of twins(variants)) {
  test(`a command is traced to its running pods (${variant.name})`, () =>
    playground.visit(variant, async (page) => {
      const [first, next, back] = uiText[variant.lang];
      await trace(page, "kubectl create deployment web --image=nginx --replicas=2");
      await steps(page).first().click();
      await idle(page);
      assert.equal(await currentTitle(page).innerText(), first);
      await assertAccessible(page);
      // Next runs the simulation until the step has happened.
      for (let step = 2; step <= 8; step += 1) {
        await button(page, next).click();
        await page.locator(".walkthrough__step--now .disc", { hasText: String(step) }).waitFor();
        await idle(page);
      }
      assert.equal(await page.locator(".pod__face").count(), 2);
      assert.equal(await page.locator(".made__item").count(), 3, "Deployment, ReplicaSet, Pods");
      await assertAccessible(page);
      await button(page, back).click();
      await page.locator(".walkthrough__step--now .disc", { hasText: "7" }).waitFor();
      await idle(page);
      assert.ok(await page.locator(".disc-spot .disc").count(), "step numbers are shown on the map");
    }));

  test(`a lesson runs step by step (${variant.name})`, () =>
    playground.visit({ ...variant, hash: "example=spread" }, async (page) => {
      const [, next] = uiText[variant.lang];
      await lessonSteps(page).nth(4).waitFor();
      for (let step = 0; step < 2; step += 1) {
        await idle(page);
        await button(page, next).click();
      }
      await page.locator(".pod__face", { hasText: "Running" }).nth(2).waitFor();
      await assertAccessible(page);
    }));
}

const stepButtons = (page) => page.locator(".steps__go");
const currentStepButton = (page) => page.locator('.steps__go[aria-current="step"]');

/** Waits until step `number` is the current step. */
const waitForStep = (page, number) =>
  page.locator('.steps__go[aria-current="step"] .disc', { hasText: String(number) }).waitFor();

test("lesson steps are evenly spaced in the time bar, and can be scaled by time", () =>
  playground.visit({ hash: "example=spread" }, async (page) => {
    await stepButtons(page).nth(4).waitFor();
    await idle(page);
    const widths = await stepButtons(page).evaluateAll((all) => all.map((it) => it.clientWidth));
    assert.ok(Math.max(...widths) - Math.min(...widths) <= 1, String(widths));
    await stepButtons(page).nth(2).click();
    await waitForStep(page, 3);
    // Arrow keys move between steps, and focus follows.
    await page.keyboard.press("ArrowRight");
    await waitForStep(page, 4);
    await page.keyboard.press("ArrowLeft");
    await waitForStep(page, 3);
    await page.keyboard.press("ArrowLeft");
    await waitForStep(page, 2);
    assert.ok(await currentStepButton(page).evaluate((band) => band === document.activeElement));
    await page.keyboard.press("End");
    await waitForStep(page, 5);
    await assertAccessible(page);
    await page.getByRole("button", { name: "Expand the time bar" }).click();
    await page.getByRole("button", { name: "Scale by time" }).click();
    await stepButtons(page).first().waitFor({ state: "detached" });
    await page.locator(".lanes__band").first().waitFor();
    await page.getByRole("button", { name: "Space steps evenly" }).click();
    await stepButtons(page).first().waitFor();
  }));

test("playback gives each step the same time and stops at the last", () =>
  playground.visit({ hash: "example=spread", realTime: true }, async (page) => {
    await stepButtons(page).nth(4).waitFor();
    await idle(page);
    await page.getByRole("button", { name: "Expand the time bar" }).click();
    const speed = page.getByRole("slider", { name: "Speed" });
    await speed.focus();
    for (let stop = 0; stop < 2; stop += 1) await page.keyboard.press("ArrowRight");
    // Record step changes inside the page, since polling from outside would see them late.
    await page.evaluate(() => {
      window.visited = [];
      const record = () => {
        const step = document.querySelector('.steps__go[aria-current="step"] .disc')?.textContent;
        if (step && window.visited.at(-1)?.step !== step) {
          window.visited.push({ step, at: performance.now() });
        }
        requestAnimationFrame(record);
      };
      record();
    });
    const play = page.locator(".transport__button--main");
    await play.click();
    await waitForStep(page, 5);
    await page.waitForFunction(() => window.visited.at(-1).step === "5");
    const visited = await page.evaluate(() => window.visited.filter(({ step }) => Number(step) > 1));
    assert.deepEqual(visited.map(({ step }) => step), ["2", "3", "4", "5"]);
    const durations = visited.slice(1).map(({ at }, index) => at - visited[index].at);
    // A step lasts 0.8 s at 5x speed. A busy machine can only make it longer.
    assert.ok(durations.every((duration) => duration > 500), String(durations));
    await page.locator('.transport__button--main[aria-label="Play"]').waitFor();
    await waitForStep(page, 5);
  }));

test("the trace of a rejected command ends with an error marker", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    const input = page.locator("#terminal-input");
    await input.fill("kubectl run web --image=nginx -n nowhere");
    await input.press("Enter");
    await page.locator(".terminal__line", { hasText: "not found" }).waitFor();
    await idle(page);
    await page.locator(".terminal__follow").last().click();
    await page.locator(".steps__go--trouble .disc--trouble svg").waitFor();
    assert.equal(await stepButtons(page).count(), 3);
    await assertAccessible(page);
  }));

test("a trace can be navigated by keyboard alone", () =>
  playground.visit({}, async (page) => {
    await trace(page, "kubectl run web --image=nginx");
    await steps(page).first().locator(".walkthrough__go").focus();
    await page.keyboard.press("Enter");
    await idle(page);
    const first = await currentTitle(page).innerText();
    await button(page, "Next").focus();
    await page.keyboard.press("Enter");
    await page.waitForFunction((text) => {
      const title = document.querySelector(".walkthrough__step--now .walkthrough__title");
      return title && title.innerText !== text;
    }, first);
    assert.ok(await button(page, "Next").evaluate((node) => node === document.activeElement));
  }));

test("on a phone the map stays above the text, and the steps replace the time bar", () =>
  playground.visit({ size: sizes.phone, hash: "example=pending" }, async (page) => {
    await lessonSteps(page).nth(2).waitFor();
    await idle(page);
    await lessonSteps(page).nth(1).click();
    await page.locator(".player__progress", { hasText: "2 /" }).waitFor();
    assert.equal(await page.locator(".transport").isVisible(), false);
    await page.locator(".walkthrough__play").click();
    await page.locator(".player__progress", { hasText: "3 /" }).waitFor();
    const [map, text] = await Promise.all(
      [".stage__port", ".player"].map((part) => page.locator(part).boundingBox()),
    );
    assert.ok(map.height > 120 && text.y > map.y, JSON.stringify([map, text]));
    await assertAccessible(page);
  }));

test("a link restores the lesson step, also in an embed", () =>
  playground.visit({ hash: "example=pending" }, async (page) => {
    await lessonSteps(page).nth(2).waitFor();
    await idle(page);
    await button(page, "Next").click();
    await waitForStep(page, 2);
    const title = await page.locator("#player-heading").innerText();
    await page.waitForFunction(() => location.hash.startsWith("#s1."));
    const hash = new URL(page.url()).hash.slice(1);
    for (const query of [{}, { embed: "1" }]) {
      await playground.visit({ hash, query }, async (other) => {
        await lessonSteps(other).nth(2).waitFor();
        await idle(other);
        assert.equal(await other.locator("#player-heading").innerText(), title);
        // The time bar also shows the steps and navigates in both directions.
        await stepButtons(other).first().click();
        await waitForStep(other, 1);
        await stepButtons(other).nth(2).click();
        await waitForStep(other, 3);
      });
    }
  }));

test("a pod's list of causes stays the same while stepping through it", () =>
  playground.visit({}, async (page) => {
    await trace(page, "kubectl run web --image=nginx");
    await page.locator(".inspector__head").getByRole("button", { name: "Close" }).click();
    await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
    await page.locator(".pod__face", { hasText: "Running" }).click();
    await page.locator(".transport").getByRole("button", { name: "Pause", exact: true }).click();
    await idle(page);
    const causes = await steps(page).count();
    await steps(page).first().locator("button").click();
    await page.locator(".walkthrough__step--now").waitFor();
    await idle(page);
    assert.equal(await steps(page).count(), causes);
  }));
