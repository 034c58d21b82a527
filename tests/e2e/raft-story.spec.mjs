// "Step through Raft", as a visitor without a manual follows it.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { boxes, hidden } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { firstVisit, laptop, press, see } from "./lib/visitor.mjs";
import { idle, ready } from "./lib/wait.mjs";

const visit = firstVisit(playground);

/** Presses the period key until the caption matches, and returns all captions on the way. */
async function stepUntil(page, end) {
  const captions = [];
  for (;;) {
    await idle(page);
    captions.push(await page.locator(".caption__text").innerText());
    if (end.test(captions.at(-1))) return captions;
    assert.ok(captions.length < 25, captions.join("\n"));
    await page.keyboard.press(".");
  }
}

const languages = [
  { lang: "en", theme: "light", label: "heartbeat", wins: /m1 wins term 3 with 2 of 3 votes/ },
  { lang: "ko", theme: "dark", label: "하트비트", wins: /m1이 3표 중 2표를 얻어 임기 3의 리더/ },
];

for (const { label, wins, ...variant } of twins(languages)) {
  test(`a heartbeat, a write and an election (${variant.lang})`, () =>
    visit(variant, async (page) => {
      await page.locator("#welcome-crown").click();
      await see(page, ".member--leader", "m3");
      await ready(page);
      assert.equal((await page.locator(".raft").boundingBox()).width, laptop.width);
      assert.equal(await page.locator(".entry").count(), 0, "the start-up entries are folded");

      await stepUntil(page, /resets|되돌립니다/);
      await see(page, ".ring__message.pill--response:has(.pill__arrow)", label);
      await see(page, ".ring__message:not(.pill--response):has(.pill__arrow)", label);

      await page.locator("#raft-write").click();
      await page.locator(".raft__waiting").waitFor();
      const captions = await stepUntil(page, /^(Response|응답):/);
      const stages = await page.locator(".raft__stages li").allInnerTexts();
      const reached = captions.map((it) => it.split(":")[0]).filter((it) => stages.includes(it));
      assert.deepEqual([...new Set(reached)], stages);
      await see(page, ".raft__command samp", "OK");
      await assertAccessible(page);

      await page.locator("#raft-crash").click();
      await page.locator(".member--down .member__cross").waitFor();
      assert.ok((await stepUntil(page, wins)).some((it) => it.includes("PreVote")));
      await assertAccessible(page);
      await page.locator("#raft-repair").click();
      await page.locator(".member--down").waitFor({ state: "detached" });
      assert.equal(await page.locator(".member").count(), 3);

      await page.locator(".raft__command .terminal__follow").click();
      for (const stage of stages) await see(page, ".walkthrough__title", `${stage}:`);
    }));
}

for (const size of [laptop, sizes.phone]) {
  test(`five members split 2 against 3, and keep their shape (${size.width})`, () =>
    visit({ size, query: { view: "raft", members: 5 } }, async (page) => {
      await idle(page);
      assert.deepEqual(await hidden(page, ".raft__experiments button, .raft__skip, #raft-next", 6), []);
      const shapes = async () => (await boxes(page, ".member")).map(({ box }) => box.bottom - box.top);
      const before = await shapes();
      await page.locator("#raft-back").click();
      await press(page, "Split the network");
      await see(page, ".toasts", "split the network: m3, m4 | m5, m1, m2");
      await page.locator("#raft-settings").click();
      await idle(page);
      assert.deepEqual(await shapes(), before);
      assert.equal(await page.locator(".ring--compact").count(), size === laptop ? 0 : 1);
      await page.keyboard.press("Escape");
      await page.locator("#raft-settings[aria-expanded=false]").waitFor();
    }));
}

test("stepping through Raft does not leave the next manifest paused", () =>
  visit({}, async (page) => {
    await page.locator("#welcome-crown").click();
    await see(page, ".member--leader", "m3");
    await page.locator("#raft-next").click();
    await press(page, "Placement");
    await press(page, /^Apply/);
    await see(page, ".legend__ready", "3/3");
  }));
