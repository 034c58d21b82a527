// Raft frame by frame: stepping, crashing a member, and fitting a laptop's window and embeds.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedded, hidden, lessons, misfits, resize, walk } from "./lib/fit.mjs";
import { apart, inView, uncut, violations } from "./lib/layout.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const laptop = { width: 1280, height: 720 };

const languages = [
  {
    lang: "en",
    forward: "Step forward",
    back: "Step back",
    heartbeats: /sends heartbeats/,
    response: /gets a heartbeat response/,
    crash: "Crash",
    start: "Start",
    term: "term",
    message: "message",
    dock: "Terminal below the map",
    one: "1 member, quorum 1",
  },
  {
    lang: "ko",
    forward: "한 단계 앞으로",
    back: "한 단계 뒤로",
    heartbeats: /하트비트를 보냅니다/,
    response: /하트비트 응답을 받아/,
    crash: "크래시",
    start: "시작",
    term: "임기",
    message: "메시지",
    dock: "터미널을 아래에 배치",
    one: "멤버 1개, 쿼럼 1",
  },
];

/**
 * Opens the Raft view in a laptop's window.
 * @param {string} lang
 * @param {Record<string, string>} query
 * @param {(page: Page) => Promise<void>} body
 */
function visit(lang, query, body) {
  const options = { lang, size: laptop, query: { view: "raft", ...query }, waitFor: ".member--leader" };
  return playground.visit(options, async (/** @type {Page} */ page) => {
    await ready(page);
    await idle(page);
    await body(page);
  });
}

/**
 * Presses a button and waits for the result.
 * @param {Page} page
 * @param {string} name
 */
async function press(page, name) {
  await page.getByRole("button", { name, exact: true }).click();
  await idle(page);
}

/**
 * Returns the caption, and what the ring and the logs show.
 * @param {Page} page
 */
function frame(page) {
  return page.evaluate(() => {
    const all = (/** @type {string} */ selector) => [...document.querySelectorAll(selector)];
    const picture = [
      all(".member, .ring__message").map((it) => it.textContent),
      all(".member__passed").map((it) => it.getAttribute("stroke-dasharray")),
      all(".entry").map((it) => it.id + it.className),
    ];
    return { caption: all(".caption__text")[0].textContent ?? "", picture: String(picture) };
  });
}

/** No member or log is out of view, cut or covered. */
const legible = [
  // Three members have four boxes and a row each.
  inView(".member, .member__name, .member__role, .member__term, .logs__table tr", 15),
  uncut(".member__name, .member__role, .member__term"),
  apart(".member", ".member, .logs__table"),
];

for (const { lang, forward, back, heartbeats, response, crash, start, term, message, dock, one } of twins(languages)) {
  test(`every press of Step shows what happens next in etcd (${lang})`, () =>
    visit(lang, {}, async (page) => {
      const frames = [await frame(page)];
      for (let count = 0; count < 10; count += 1) {
        await press(page, forward);
        const now = await frame(page);
        assert.match(now.caption, /master-\d/);
        assert.notEqual(now.picture, frames[count].picture, now.caption);
        frames.push(now);
      }
      assert.ok(frames.some(({ caption }) => heartbeats.test(caption)));
      assert.ok(frames.some(({ caption }) => response.test(caption)));
      assert.equal(await page.locator(".member[data-acts]").count(), 1);
      for (const earlier of frames.slice(5, -1).reverse()) {
        await press(page, back);
        assert.deepEqual(await frame(page), earlier);
      }
    }));

  test(`a crashed member stays down until it is started (${lang})`, () =>
    visit(lang, {}, async (page) => {
      const [leader, stopped] = [page.locator(".member--leader"), page.locator(".member--stopped")];
      await leader.click();
      await press(page, crash);
      await page.getByRole("radio", { name: term, exact: true }).click();
      for (let count = 0; count < 12 && (await leader.count()) === 0; count += 1) await press(page, forward);
      assert.deepEqual([await leader.count(), await stopped.count()], [1, 1], "the others elect a leader");
      await press(page, start);
      await stopped.waitFor({ state: "detached" });
      assert.equal(await page.locator(".raft__hands :focus").textContent(), crash);
    }));

  test(`members, their actions and their logs fit 1280x720 (${lang})`, () =>
    visit(lang, {}, async (page) => {
      for (const members of [3, 5, 9]) {
        if (members > 3) await page.getByRole("radio", { name: String(members), exact: true }).click();
        await page.locator(".member").nth(members - 1).waitFor();
        await idle(page);
        await page.locator(".member:not(.member--leader)").first().click();
        await resize(page, laptop);
        assert.deepEqual(await violations(page, [...legible, inView(".raft__hands button", 5)]), []);
      }
      await assertAccessible(page);
      await press(page, dock);
      await resize(page, laptop);
      assert.deepEqual(await violations(page, [...legible, inView(".raft__hands button", 5)]), []);
    }));

  test(`a lesson shows its steps in the folded time bar, and can be stepped by message (${lang})`, () =>
    visit(lang, {}, async (page) => {
      await page.locator("#raft-lessons").click();
      await page.locator('[data-scene="leader-crash"]').click();
      await page.locator(".steps__go--now").waitFor();
      await idle(page);
      assert.deepEqual(await hidden(page, ".time-bar .steps .disc", 4), []);
      await page.getByRole("radio", { name: message, exact: true }).click();
      await press(page, forward);
      assert.match((await frame(page)).caption, /m\d/);
    }));

  test(`one member is counted in the singular (${lang})`, () =>
    visit(lang, { members: "1" }, (page) => page.locator(".raft__head", { hasText: one }).waitFor()));
}

/** @type {(name: string, term: number) => string} */
const leaderOf = (name, term) => `.member--leader:has-text("${name}") .member__term:has-text("${term}")`;

/**
 * How many matches a selector has, by lesson and step. These check that the view draws each state;
 * crates/presenter/src/raft_tests.rs checks the terms, the leaders and etcdctl's output.
 * @type {Record<string, Record<number, Record<string, number>>>}
 */
const drawn = {
  "first-election": {
    1: { ".member--leader": 0, ".member--pre-candidate": 1 },
    2: { [leaderOf("m3", 2)]: 1 },
    3: { '.player .prose__text >> nth=0 >> text=/heartbeat|하트비트/': 1 },
  },
  "leader-crash": {
    1: { '.member--stopped:has-text("m3")': 1 },
    3: { [leaderOf("m1", 3)]: 1 },
    4: { ".member--stopped": 0 },
  },
  "old-leader-returns": { 1: { ".way--cut": 2 }, 2: { ".member--leader": 2 }, 4: { ".way--cut": 0 } },
  "split-vote": { 2: { ".member--candidate": 2 } },
  partition: { 1: { ".member": 5, ".hull": 2 }, 6: { ".hull": 0, ".member--leader": 1 } },
  "figure-7": { 15: { ".player__end": 1 } },
  "figure-8": { 10: { ".player__end": 1 } },
  membership: {
    3: { ".member--learner": 1 },
    7: { ".member": 5, '.member__role:text-matches("removed|제거")': 1 },
  },
  restore: { 2: { ".member--stopped": 2 }, 7: { ".member--stopped": 0, ".member--leader": 1 } },
};

// Korean and English take turns, since every lesson is opened once.
for (const [at, name] of (await lessons("raft")).entries()) {
  const { lang } = languages[at % 2];
  test(`the lesson ${name} is drawn, and fits every embed (${lang})`, () =>
    playground.visit(embedded(name, "raft", lang), async (/** @type {Page} */ page) => {
      const problems = [];
      const count = await walk(page, async (step) => {
        const expected = { ".raft .lamp": 6, ".lamp--broken": 0, ...drawn[name]?.[step] };
        for (const [selector, matches] of Object.entries(expected)) {
          assert.equal(await page.locator(selector).count(), matches, `step ${step}: ${selector}`);
        }
        problems.push(...(await misfits(page, step, ".raft", legible)));
      });
      assert.deepEqual(problems, []);
      assert.deepEqual(Object.keys(drawn[name] ?? {}).filter((step) => Number(step) > count), []);
      assert.equal(await page.locator(".player__end").count(), 1, "this is the last step");
    }));
}
