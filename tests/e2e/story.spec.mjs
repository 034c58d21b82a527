// What came of a command is told step by step, and so is what a script shows: in both languages, by
// keyboard, on a phone, and within another page.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground, variants } from "./lib/playground.mjs";
import { idle, ready } from "./lib/wait.mjs";

const playground = usePlayground();

const words = {
  en: ["kubectl sends a request to the API server", "Next", "Back"],
  ko: ["kubectl이 API 서버에 요청했습니다", "다음", "이전"],
};

/** Waits for the cluster, types a line, and follows it. */
async function follow(page, line) {
  await ready(page);
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
  await page.locator(".terminal__line", { hasText: "created" }).waitFor();
  await idle(page);
  await page.locator(".terminal__follow").last().click();
}

const steps = (page) => page.locator(".telling__step");
const now = (page) => page.locator(".telling__step--now .telling__title");
const button = (page, name) => page.locator(".telling__foot").getByRole("button", { name });

for (const variant of variants) {
  test(`a command is followed to its running pods (${variant.name})`, () =>
    playground.visit(variant, async (page) => {
      const [first, next, back] = words[variant.lang];
      await follow(page, "kubectl create deployment web --image=nginx --replicas=2");
      await steps(page).first().click();
      await idle(page);
      assert.equal(await now(page).innerText(), first);
      await assertAccessible(page);
      // What has not happened yet is waited for.
      for (let step = 2; step <= 8; step += 1) {
        await button(page, next).click();
        await page.locator(".telling__step--now .disc", { hasText: String(step) }).waitFor();
        await idle(page);
      }
      assert.equal(await page.locator(".pod__face").count(), 2);
      assert.equal(await page.locator(".made__item").count(), 3, "Deployment, ReplicaSet, Pods");
      await assertAccessible(page);
      await button(page, back).click();
      await page.locator(".telling__step--now .disc", { hasText: "7" }).waitFor();
      await idle(page);
      assert.ok(await page.locator(".disc-spot .disc").count(), "numbers stand on the map");
    }));

  test(`a script tells what it shows (${variant.name})`, () =>
    playground.visit({ ...variant, hash: "example=spread" }, async (page) => {
      const [, next] = words[variant.lang];
      await steps(page).nth(4).waitFor();
      for (let step = 0; step < 2; step += 1) {
        await idle(page);
        await button(page, next).click();
      }
      await page.locator(".pod__face", { hasText: "Running" }).nth(2).waitFor();
      await assertAccessible(page);
    }));
}

const lane = (page) => page.locator(".steps__go");
const bandNow = (page) => page.locator('.steps__go[aria-current="step"]');

/** Waits until one stands at the step of this number. */
const stand = (page, number) =>
  page.locator('.steps__go[aria-current="step"] .disc', { hasText: String(number) }).waitFor();

test("in a story every step is equally wide over time, and the true scale is a click away", () =>
  playground.visit({ hash: "example=spread" }, async (page) => {
    await lane(page).nth(4).waitFor();
    await idle(page);
    const widths = await lane(page).evaluateAll((all) => all.map((it) => it.clientWidth));
    assert.ok(Math.max(...widths) - Math.min(...widths) <= 1, String(widths));
    await lane(page).nth(2).click();
    await stand(page, 3);
    // With the arrow keys, forwards and back, and the focus goes along.
    await page.keyboard.press("ArrowRight");
    await stand(page, 4);
    await page.keyboard.press("ArrowLeft");
    await stand(page, 3);
    await page.keyboard.press("ArrowLeft");
    await stand(page, 2);
    assert.ok(await bandNow(page).evaluate((band) => band === document.activeElement));
    await page.keyboard.press("End");
    await stand(page, 5);
    await assertAccessible(page);
    await page.getByRole("button", { name: "Scale by time" }).click();
    await lane(page).first().waitFor({ state: "detached" });
    await page.locator(".lanes__band").first().waitFor();
    await page.getByRole("button", { name: "Space steps evenly" }).click();
    await lane(page).first().waitFor();
  }));

test("a story that plays tells each step for as long as the others, and ends with the last", () =>
  playground.visit({ hash: "example=spread" }, async (page) => {
    await lane(page).nth(4).waitFor();
    await idle(page);
    const speed = page.getByRole("slider", { name: "Speed" });
    await speed.focus();
    for (let stop = 0; stop < 2; stop += 1) await page.keyboard.press("ArrowRight");
    // The page itself notes when it comes to a step: who asks from outside learns it late.
    await page.evaluate(() => {
      window.stood = [];
      const look = () => {
        const step = document.querySelector('.steps__go[aria-current="step"] .disc')?.textContent;
        if (step && window.stood.at(-1)?.step !== step) {
          window.stood.push({ step, at: performance.now() });
        }
        requestAnimationFrame(look);
      };
      look();
    });
    const play = page.locator(".transport__button--main");
    await play.click();
    await stand(page, 5);
    await page.waitForFunction(() => window.stood.at(-1).step === "5");
    const stood = await page.evaluate(() => window.stood.filter(({ step }) => Number(step) > 1));
    assert.deepEqual(stood.map(({ step }) => step), ["2", "3", "4", "5"]);
    const spans = stood.slice(1).map(({ at }, index) => at - stood[index].at);
    // 0.8 s at five times the speed. A busy machine adds to that, and takes nothing away.
    assert.ok(spans.every((span) => span > 500), String(spans));
    await page.locator('.transport__button--main[aria-label="Play"]').waitFor();
    await stand(page, 5);
  }));

test("what is refused ends the story with a cross", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    const input = page.locator("#terminal-input");
    await input.fill("kubectl run web --image=nginx -n nowhere");
    await input.press("Enter");
    await page.locator(".terminal__line", { hasText: "not found" }).waitFor();
    await idle(page);
    await page.locator(".terminal__follow").last().click();
    await page.locator(".steps__go--trouble .disc--trouble svg").waitFor();
    assert.equal(await lane(page).count(), 3);
    await assertAccessible(page);
  }));

test("a story is walked through with the keyboard alone", () =>
  playground.visit({}, async (page) => {
    await follow(page, "kubectl run web --image=nginx");
    await steps(page).first().locator("button").focus();
    await page.keyboard.press("Enter");
    await idle(page);
    const first = await now(page).innerText();
    await button(page, "Next").focus();
    await page.keyboard.press("Enter");
    await page.waitForFunction((text) => {
      const title = document.querySelector(".telling__step--now .telling__title");
      return title && title.innerText !== text;
    }, first);
    assert.ok(await button(page, "Next").evaluate((node) => node === document.activeElement));
  }));

test("on a phone the map stays above the words, and the steps replace the time bar", () =>
  playground.visit({ size: sizes.phone, hash: "example=pending" }, async (page) => {
    await steps(page).nth(2).waitFor();
    await idle(page);
    await lane(page).nth(1).click();
    await stand(page, 2);
    assert.equal(await page.locator(".transport").isVisible(), false);
    await page.locator(".telling__play").click();
    await stand(page, 3);
    await page.locator(".telling__play").click();
    const [map, told] = await Promise.all(
      [".stage__port", ".telling"].map((part) => page.locator(part).boundingBox()),
    );
    assert.ok(map.height > 120 && told.y > map.y, JSON.stringify([map, told]));
    await assertAccessible(page);
  }));

test("a story is part of a link, and can stand in another page", () =>
  playground.visit({ hash: "example=pending" }, async (page) => {
    await steps(page).nth(2).waitFor();
    await idle(page);
    await button(page, "Next").click();
    await stand(page, 2);
    const title = await now(page).innerText();
    await page.waitForFunction(() => location.hash.startsWith("#s1."));
    const hash = new URL(page.url()).hash.slice(1);
    for (const query of [{}, { embed: "1" }]) {
      await playground.visit({ hash, query }, async (other) => {
        await steps(other).nth(2).waitFor();
        await idle(other);
        assert.equal(await now(other).innerText(), title);
        // Over time they are there as well, forwards and backwards.
        await lane(other).first().click();
        await stand(other, 1);
        await lane(other).nth(2).click();
        await stand(other, 3);
      });
    }
  }));

test("the causes of a pod stay while one walks along them", () =>
  playground.visit({}, async (page) => {
    await follow(page, "kubectl run web --image=nginx");
    await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
    await page.locator(".pod__face", { hasText: "Running" }).click();
    await page.locator(".transport").getByRole("button", { name: "Pause", exact: true }).click();
    await idle(page);
    const causes = await steps(page).count();
    await steps(page).first().locator("button").click();
    await page.locator(".telling__step--now").waitFor();
    await idle(page);
    assert.equal(await steps(page).count(), causes);
  }));
