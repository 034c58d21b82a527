// The network: from "why does my Service not answer?" to its repair, in both languages; how
// requests spread, which rules led them there, by keyboard, and on a phone.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground, variants } from "./lib/playground.mjs";
import { idle, ready } from "./lib/wait.mjs";

const playground = usePlayground();

const words = {
  en: {
    manifest: "Manifest",
    apply: "Apply",
    play: "Play",
    pause: "Pause",
    run: "Run an example",
    send: "Send 20 requests",
    deserted: "No pod matches the selector app=wbe.",
    why: "Service web selects app=wbe, and no pod has that label",
    answered: "20 requests, all succeeded",
    next: "Next",
    back: "Back",
  },
  ko: {
    manifest: "매니페스트",
    apply: "적용",
    play: "재생",
    pause: "일시 중지",
    run: "예제 실행",
    send: "요청 20개 보내기",
    deserted: "셀렉터(app=wbe)와 일치하는 파드가 없습니다.",
    why: "서비스 web의 셀렉터(app=wbe)와 일치하는 파드가 없습니다",
    answered: "요청 20개, 모두 성공",
    next: "다음",
    back: "이전",
  },
};

const example = (name) => readFile(new URL(`../../examples/${name}.yaml`, import.meta.url), "utf8");

/** Opens the network of a cluster that has come up. */
const look = (variant, body) =>
  playground.visit({ ...variant, query: { view: "network" } }, async (page) => {
    await page.locator(".network .empty").waitFor();
    await ready(page);
    await body(page, words[variant.lang ?? "en"]);
  });

/** Puts a text into the editor in place of what is there, and applies it. */
async function apply(page, word, name) {
  const editor = page.getByRole("textbox", { name: word.manifest });
  await editor.click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(await example(name));
  await page.getByRole("button", { name: word.apply, exact: true }).click();
}

const timeButton = (page, name) =>
  page.locator(".transport").getByRole("button", { name, exact: true });
const cards = (page) => page.locator(".net__row--service .net__card");
const requests = (page) => page.locator(".ask");
const stepNow = (page) => page.locator(".telling__step--now .telling__title");
const walk = (page, name) => page.locator(".telling__foot").getByRole("button", { name });

/** Lets time run until `locator` is there. */
async function playUntil(page, word, locator) {
  await timeButton(page, word.play).click();
  await locator.waitFor();
  await timeButton(page, word.pause).click();
}

for (const variant of variants) {
  test(`why does my Service not answer? (${variant.name})`, () =>
    look(variant, async (page, word) => {
      await assertAccessible(page);
      await apply(page, word, "service-selector");
      const deserted = page.locator(".net__deserted", { hasText: word.deserted });
      await playUntil(page, word, page.locator(".net__row--callers .net__card"));
      await deserted.waitFor();

      // Whoever asks it learns why nobody answers, and sees how far the request came.
      await page.getByRole("button", { name: word.send }).click();
      await requests(page).filter({ hasText: word.why }).click();
      await page.locator(".telling__step", { hasText: word.why }).waitFor();
      await page.locator(".net__rules--bad").waitFor();
      await assertAccessible(page);

      // The repair: the label that the pods have.
      await apply(page, word, "caller");
      await playUntil(page, word, cards(page).nth(2));
      await page.getByRole("button", { name: word.send }).click();
      await requests(page).filter({ hasText: word.answered }).click();
      await idle(page);
      const got = await page.locator(".net__got b").allInnerTexts();
      assert.equal(got.reduce((sum, count) => sum + Number(count), 0), 20, String(got));
      await assertAccessible(page);
    }));
}

test("an empty network brings a Service and a caller, and a request is walked hop by hop", () =>
  look({}, async (page, word) => {
    await page.getByRole("button", { name: word.run }).click();
    await cards(page).nth(2).waitFor();
    await page.locator(".net__row--callers .net__card").waitFor();
    await timeButton(page, word.pause).click();
    await page.getByRole("button", { name: word.send }).click();
    await requests(page).first().click();
    await idle(page);
    assert.match(await stepNow(page).innerText(), /responds with 200 OK/);
    const told = [];
    for (let step = 0; step < 3; step += 1) {
      const before = await stepNow(page).innerText();
      await walk(page, word.back).click();
      await page.waitForFunction((text) => {
        const title = document.querySelector(".telling__step--now .telling__title");
        return title && title.innerText !== text;
      }, before);
      await idle(page);
      told.unshift(await stepNow(page).innerText());
    }
    assert.match(told[0], /^CoreDNS resolves web\.default/);
    assert.match(told[1], /^The rules on node-\d send the packet to 10\./);
    assert.match(told[2], /^The packet reaches web-/);
    // The rule that was hit is marked where the rules are told.
    await walk(page, word.next).click();
    const hit = page.locator(".met .ipt__rule--hit .ipt__to");
    await hit.nth(1).waitFor();
    await idle(page);
    assert.match(await page.locator(".net__rules--on").innerText(), /picks 10\./);
    await assertAccessible(page);
    // All of it is in the link.
    await page.waitForFunction(() => location.hash.startsWith("#s1."));
    const hash = new URL(page.url()).hash.slice(1);
    await playground.visit({ hash, query: { view: "network" } }, async (other) => {
      await other.locator(".ask--on").waitFor();
      await other.locator(".net__card--on").first().waitFor();
    });
  }));

test("the keyboard alone is enough", () =>
  look({}, async (page, word) => {
    await page.getByRole("button", { name: word.run }).focus();
    await page.keyboard.press("Enter");
    await cards(page).nth(2).waitFor();
    await timeButton(page, word.pause).click();
    await page.getByRole("button", { name: word.send }).focus();
    await page.keyboard.press("Enter");
    await requests(page).first().focus();
    await page.keyboard.press("Enter");
    await page.locator('.ask[aria-current="true"]').waitFor();
    // Over the pods with the arrow keys, from the one that Tab comes to.
    const stop = page.locator('.net__card[tabindex="0"]');
    assert.equal(await stop.count(), 1);
    await stop.focus();
    const focused = () => page.evaluate(() => document.activeElement.id);
    const before = await focused();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowRight");
    assert.notEqual(await focused(), before);
    // The rules of a node can be read without any request.
    await page.locator(".net__rules").last().focus();
    await page.keyboard.press("Enter");
    await page.locator(".net__reader .ipt__rule").nth(2).waitFor();
    await assertAccessible(page);
  }));

test("a phone is enough", () =>
  look({ size: sizes.phone }, async (page, word) => {
    await page.getByRole("button", { name: word.run }).click();
    await cards(page).nth(2).waitFor();
    await page.getByRole("button", { name: word.send }).click();
    await requests(page).first().click();
    await page.locator(".telling__step--now").waitFor();
    const wide = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(wide <= sizes.phone.width, `${wide}`);
    await assertAccessible(page);
  }));
