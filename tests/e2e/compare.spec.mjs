// Two branches side by side: from where they part, at one instant that the time bar moves for both.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground, variants } from "./lib/playground.mjs";
import { idle, ready } from "./lib/wait.mjs";

const playground = usePlayground();

const words = {
  en: { compare: "Compare with", end: "End comparison", same: /No differences/ },
  ko: { compare: "비교 대상", end: "비교 종료", same: /두 브랜치가 같습니다/ },
};

/** Types a line and waits for what it prints. */
async function run(page, line, printed) {
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
  await page.locator(".terminal__line", { hasText: printed }).last().waitFor();
  await idle(page);
}

/** Lets time run until so many pods run. */
async function playUntil(page, pods) {
  const play = page.locator(".transport__button--main");
  await play.click();
  await page.locator(".pod__face", { hasText: "Running" }).nth(pods - 1).waitFor();
  await play.click();
}

/** Makes a second branch, on which there is one pod more, and compares it with the first. */
async function compare(page, word) {
  await ready(page);
  await run(page, "kubectl create deployment web --image=nginx", "created");
  await playUntil(page, 1);
  await page.locator(".scrubber").focus();
  await page.keyboard.press("ArrowLeft");
  await page.locator(".rewound").waitFor();
  await idle(page);
  await run(page, "kubectl scale deployment web --replicas=2", "scaled");
  await playUntil(page, 2);
  await page.locator("#branch-menu").click();
  await page.getByRole("group", { name: word.compare }).getByRole("menuitem").first().click();
  await page.locator(".compare__map svg").nth(1).waitFor();
  await idle(page);
}

const marks = (page, side) => page.locator(".compare__map").nth(side).locator("path[stroke-linecap]");

for (const variant of variants) {
  test(`what differs between two branches is marked and listed (${variant.name})`, () =>
    playground.visit(variant, async (page) => {
      const word = words[variant.lang];
      await compare(page, word);
      const row = page.locator(".compare__table tr", { hasText: "deployment/web" });
      assert.match(await row.innerText(), /2\/2\s+1\/1/);
      assert.ok((await marks(page, 0).count()) > 0, "what is only here is marked");
      await assertAccessible(page);
      // Until they part they are one.
      await page.locator(".compare__head .button").click();
      await page.locator(".compare__count", { hasText: word.same }).waitFor();
      await idle(page);
      assert.equal(await marks(page, 0).count(), 0);
      await page.getByRole("button", { name: word.end }).click();
      await page.locator(".stage__port").waitFor();
      await page.locator("#branch-menu:focus").waitFor();
    }));
}

test("both branches follow the time bar, and Escape ends the comparison", () =>
  playground.visit({}, async (page) => {
    await compare(page, words.en);
    const count = page.locator(".compare__count");
    const before = await count.innerText();
    const play = page.locator(".transport__button--main");
    await play.click();
    await page.waitForFunction(
      (text) => document.querySelector(".compare__count").innerText !== text,
      before,
    );
    await play.click();
    await page.locator(".compare").focus();
    await page.keyboard.press("Escape");
    await page.locator(".stage__port").waitFor();
  }));

test("on a phone one map stands above the other", () =>
  playground.visit({}, async (page) => {
    await compare(page, words.en);
    await page.setViewportSize(sizes.phone);
    await page.waitForFunction(() => {
      const [first, second] = document.querySelectorAll(".compare__side");
      return second.offsetTop >= first.offsetTop + first.offsetHeight;
    });
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.equal(width, sizes.phone.width, "nothing sticks out");
    await assertAccessible(page);
  }));
