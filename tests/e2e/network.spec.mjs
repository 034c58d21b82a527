// The Network view: debugging and fixing a Service without endpoints in both languages, request
// distribution, the matching rules, keyboard use, and phones.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { example } from "./lib/examples.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const uiText = {
  en: {
    manifest: "Manifest",
    apply: "Apply",
    play: "Play",
    pause: "Pause",
    run: "Run an example",
    send: "Send 20 requests",
    noEndpoints: "No pod matches the selector app=wbe.",
    reason: "Service web selects app=wbe, and no pod has that label",
    succeeded: "20 requests, all succeeded",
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
    noEndpoints: "셀렉터(app=wbe)와 일치하는 파드가 없습니다.",
    reason: "서비스 web의 셀렉터(app=wbe)와 일치하는 파드가 없습니다",
    succeeded: "요청 20개, 모두 성공",
    next: "다음",
    back: "이전",
  },
};

/** Opens the Network view and waits until the cluster is up. */
const visit = (variant, body) =>
  playground.visit({ ...variant, query: { view: "network" } }, async (page) => {
    await page.locator(".network .empty").waitFor();
    await ready(page);
    await body(page, uiText[variant.lang ?? "en"]);
  });

/** Replaces the editor's text with the example `name` and applies it. */
async function apply(page, ui, name) {
  const editor = page.getByRole("textbox", { name: ui.manifest });
  await editor.click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(example(name));
  await page.getByRole("button", { name: ui.apply, exact: true }).click();
}

const timeButton = (page, name) =>
  page.locator(".transport").getByRole("button", { name, exact: true });
const cards = (page) => page.locator(".net__row--service .net__card");
const requests = (page) => page.locator(".ask");
const currentStep = (page) => page.locator(".walkthrough__step--now .walkthrough__title");
const stepButton = (page, name) => page.locator(".walkthrough__foot").getByRole("button", { name });

/** Plays the simulation until `locator` is visible. */
async function playUntil(page, ui, locator) {
  await timeButton(page, ui.play).click();
  await locator.waitFor();
  await timeButton(page, ui.pause).click();
}

for (const variant of twins(variants)) {
  test(`a Service with a wrong selector is diagnosed and fixed (${variant.name})`, () =>
    visit(variant, async (page, ui) => {
      await assertAccessible(page);
      await apply(page, ui, "service-selector");
      const noEndpoints = page.locator(".net__deserted", { hasText: ui.noEndpoints });
      await playUntil(page, ui, page.locator(".net__row--callers .net__card"));
      await noEndpoints.waitFor();

      // A failed request shows the reason and how far it got.
      await page.getByRole("button", { name: ui.send }).click();
      await requests(page).filter({ hasText: ui.reason }).click();
      await page.locator(".walkthrough__step", { hasText: ui.reason }).waitFor();
      await page.locator(".net__rules--bad").waitFor();
      await assertAccessible(page);

      // Fix the selector to match the pods' label.
      await apply(page, ui, "caller");
      // The rules follow the endpoints by up to a second.
      const synced = page.locator(".network:not(:has(.net__rules--old))");
      await playUntil(page, ui, synced.locator(cards(page)).nth(2));
      await page.getByRole("button", { name: ui.send }).click();
      await requests(page).filter({ hasText: ui.succeeded }).click();
      await idle(page);
      const counts = await page.locator(".net__got b").allInnerTexts();
      assert.equal(counts.reduce((sum, count) => sum + Number(count), 0), 20, String(counts));
      await assertAccessible(page);
    }));
}

test("the example creates a Service and a client, and a request is traced hop by hop", () =>
  visit({}, async (page, ui) => {
    await page.getByRole("button", { name: ui.run }).click();
    await cards(page).nth(2).waitFor();
    await page.locator(".net__row--callers .net__card").waitFor();
    await timeButton(page, ui.pause).click();
    await page.getByRole("button", { name: ui.send }).click();
    await requests(page).first().click();
    await idle(page);
    assert.match(await currentStep(page).innerText(), /responds with 200 OK/);
    const titles = [];
    for (let step = 0; step < 3; step += 1) {
      const before = await currentStep(page).innerText();
      await stepButton(page, ui.back).click();
      await page.waitForFunction((text) => {
        const title = document.querySelector(".walkthrough__step--now .walkthrough__title");
        return title && title.innerText !== text;
      }, before);
      await idle(page);
      titles.unshift(await currentStep(page).innerText());
    }
    assert.match(titles[0], /^CoreDNS resolves web\.default/);
    assert.match(titles[1], /^The rules on node-\d send the packet to 10\./);
    assert.match(titles[2], /^The packet reaches web-/);
    // The matching rule is highlighted in the rule list.
    await stepButton(page, ui.next).click();
    const hit = page.locator(".met .ipt__rule--hit .ipt__to");
    await hit.nth(1).waitFor();
    await idle(page);
    assert.match(await page.locator(".net__rules--on").innerText(), /picks 10\./);
    await assertAccessible(page);
    // The link restores the selected request.
    await page.waitForFunction(() => location.hash.startsWith("#s1."));
    const hash = new URL(page.url()).hash.slice(1);
    await playground.visit({ hash, query: { view: "network" } }, async (other) => {
      await other.locator(".ask--on").waitFor();
      await other.locator(".net__card--on").first().waitFor();
    });
  }));

test("the Network view works by keyboard alone", () =>
  visit({}, async (page, ui) => {
    await page.getByRole("button", { name: ui.run }).focus();
    await page.keyboard.press("Enter");
    await cards(page).nth(2).waitFor();
    await timeButton(page, ui.pause).click();
    await page.getByRole("button", { name: ui.send }).focus();
    await page.keyboard.press("Enter");
    await requests(page).first().focus();
    await page.keyboard.press("Enter");
    await page.locator('.ask[aria-current="true"]').waitFor();
    // The pod cards are one tab stop, and arrow keys move between them.
    const tabStop = page.locator('.net__card[tabindex="0"]');
    assert.equal(await tabStop.count(), 1);
    await tabStop.focus();
    const focused = () => page.evaluate(() => document.activeElement.id);
    const before = await focused();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowRight");
    assert.notEqual(await focused(), before);
    // A node's rules can be opened without selecting a request.
    await page.locator(".net__rules").last().focus();
    await page.keyboard.press("Enter");
    await page.locator(".net__reader .ipt__rule").nth(2).waitFor();
    await assertAccessible(page);
  }));

test("the Network view works on a phone", () =>
  visit({ size: sizes.phone }, async (page, ui) => {
    await page.getByRole("button", { name: ui.run }).click();
    await cards(page).nth(2).waitFor();
    await page.getByRole("button", { name: ui.send }).click();
    await requests(page).first().click();
    await page.locator(".walkthrough__step--now").waitFor();
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(width <= sizes.phone.width, `${width}`);
    await assertAccessible(page);
  }));
