// The Raft bench, as a student uses it: each lesson is told beat by beat and shows what it says, the
// logs tell entries from entries, messages are stepped, and what must always hold holds all the while.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground, variants } from "./lib/playground.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const playground = usePlayground();
const speedWord = /^(Speed|속도)$/;
const playWord = /^(Play|재생)$/;
const pauseWord = /^(Pause|일시 중지)$/;

/** Visits the bench and waits until its cluster is up. */
function visit({ query, ...variant }, body) {
  return playground.visit({ ...variant, query: { view: "raft", ...query } }, async (page) => {
    await ready(page);
    await leader(page).waitFor();
    await idle(page);
    await body(page);
    assert.equal(await page.locator(".raft .lamp").count(), 6);
    assert.equal(await page.locator(".lamp--broken").count(), 0, "what must hold holds");
  });
}

const leader = (page) => page.locator(".member--leader");
const text = (element) => element.innerText();

/** Opens a lesson and waits for its first beat. */
async function play(page, lesson) {
  await page.locator(`[data-scene="${lesson}"]`).click();
  return told(page, 1);
}

/** Waits until one stands at beat `number`, and gives what is said of it. */
async function told(page, number) {
  const now = page.locator(".telling__step--now");
  await now.locator(".disc", { hasText: new RegExp(`^${number}$`) }).waitFor();
  await idle(page);
  return text(now.locator(".telling__note"));
}

const foot = (page, name) => page.locator(".telling__foot").getByRole("button", { name });

/** The number of the beat at which one stands. */
const beat = async (page) => Number(await text(page.locator(".telling__step--now .disc")));

/** Goes on to the next beat. */
async function next(page) {
  const now = await beat(page);
  await foot(page, "Next").click();
  return told(page, now + 1);
}

/** Goes on to the last beat and gives how many there are. */
async function toEnd(page) {
  const count = await page.locator(".telling__step").count();
  for (let now = await beat(page); now < count; now += 1) await next(page);
  assert.ok(await foot(page, "Next").isDisabled(), "this is the end");
  return count;
}

/** The words in the last row of the terminal. */
const printed = (page, words) => page.locator(".terminal__line", { hasText: words }).first();

async function term(member) {
  const words = await text(member.locator(".member__term"));
  return Number(words.match(/\d+/)[0]);
}

/** Waits until `read` gives something true, and gives it. */
function until(what, read) {
  return eventually(async () => {
    const value = await read();
    assert.ok(value, `timed out waiting until ${what}`);
    return value;
  });
}

/** The leader's name and term once there is one whose term is at least `least`. */
function elected(page, least) {
  return until(`a leader of term ${least}`, async () => {
    if ((await leader(page).count()) !== 1) return null;
    const member = leader(page).first();
    const name = await text(member.locator(".member__name"));
    const now = await term(member);
    return now >= least ? { name, term: now } : null;
  });
}

for (const variant of variants) {
  test(`the bench is readable by everyone (${variant.name})`, () =>
    visit(variant, async (page) => {
      await page.locator(".entry--edge").first().waitFor();
      assert.equal(await page.locator(".entry--edge").count(), 3, "each log has its edge");
      await assertAccessible(page);
    }));
}

test("the first election", () =>
  visit({}, async (page) => {
    await play(page, "first-election");
    assert.equal(await leader(page).count(), 0, "nobody leads yet");
    await page.locator(".member--pre-candidate").waitFor();
    await next(page);
    assert.deepEqual(await elected(page, 2), { name: "m3", term: 2 });
    assert.match(await next(page), /heartbeat/);
  }));

test("a leader crashes and returns as a follower", () =>
  visit({}, async (page) => {
    await play(page, "leader-crash");
    await page.locator(".member--stopped", { hasText: "m3" }).waitFor();
    await next(page);
    await page.locator(".member--pre-candidate", { hasText: "m1" }).waitFor();
    await next(page);
    assert.deepEqual(await elected(page, 3), { name: "m1", term: 3 });
    await next(page);
    const back = page.locator(".member", { hasText: "m3" });
    await until("it learns the term", async () => (await term(back)) === 3);
    assert.equal(await page.locator(".member--stopped").count(), 0);
  }));

test("an old leader returns, compares terms, and follows", () =>
  visit({}, async (page) => {
    await play(page, "old-leader-returns");
    await page.locator(".way--cut").first().waitFor({ state: "attached" });
    await next(page);
    await until("two lead", async () => (await leader(page).count()) === 2);
    await next(page);
    assert.deepEqual(await elected(page, 3), { name: "m1", term: 3 });
    await next(page);
    await page.locator(".way--cut").first().waitFor({ state: "detached" });
    assert.equal(await term(page.locator(".member", { hasText: "m3" })), 3);
  }));

test("pre-vote keeps the term of a member that was cut off", () =>
  visit({}, async (page) => {
    await play(page, "pre-vote");
    await next(page);
    assert.equal(await term(page.locator(".member--pre-candidate")), 2);
    await next(page);
    await page.locator(".member--pre-candidate").waitFor({ state: "detached" });
    assert.deepEqual(await elected(page, 2), { name: "m3", term: 2 });
  }));

test("without a quorum nobody leads, and with one somebody does", () =>
  visit({}, async (page) => {
    await play(page, "quorum-lost");
    await until("two have stopped", async () => {
      return (await page.locator(".member--stopped").count()) === 2;
    });
    await next(page);
    await leader(page).waitFor({ state: "detached" });
    await next(page);
    await next(page);
    await elected(page, 3);
  }));

test("a split vote is decided in a later round", () =>
  visit({}, async (page) => {
    await play(page, "split-vote");
    await next(page);
    const standing = page.locator(".member--candidate");
    await until("both others stand", async () => (await standing.count()) === 2);
    await next(page);
    assert.deepEqual(await elected(page, 4), { name: "m1", term: 4 });
    await next(page);
    await page.locator(".member--stopped").waitFor({ state: "detached" });
  }));

test("a leader hands over", () =>
  visit({}, async (page) => {
    await play(page, "transfer");
    await toEnd(page);
    assert.deepEqual(await elected(page, 3), { name: "m1", term: 3 });
    await printed(page, "Leadership transferred").waitFor();
  }));

test("of two sides the majority goes on", () =>
  visit({}, async (page) => {
    await play(page, "partition");
    await until("five are there", async () => (await page.locator(".member").count()) === 5);
    assert.equal(await page.locator(".hull").count(), 2, "two groups");
    for (let beat = 2; beat <= 5; beat += 1) await next(page);
    await printed(page, "OK").waitFor();
    await toEnd(page);
    await page.locator(".hull").first().waitFor({ state: "detached" });
    assert.equal(await leader(page).count(), 1);
  }));

/** The terms of the entries in each log, as classes of colour. */
async function logs(page) {
  const rows = await page.locator(".logs__table tbody tr").all();
  const colours = (row) =>
    row.locator(".entry").evaluateAll((all) =>
      all.map((entry) => /entry--term-(\d)/.exec(entry.className)[1]).join(""),
    );
  return Promise.all(rows.map(colours));
}

test("figure 7: six ways to differ, all repaired", () =>
  visit({}, async (page) => {
    await play(page, "figure-7");
    for (let beat = 1; beat < 9; beat += 1) await next(page);
    await until("the logs are as in the paper", async () => {
      const lengths = (await logs(page)).map((log) => log.length);
      return String(lengths) === "10,9,4,11,12,7,11";
    });
    assert.equal(await toEnd(page), 15);
    await until("all logs are alike", async () => new Set(await logs(page)).size === 1);
  }));

test("arrow keys go from entry to entry, and each tells what it is", () =>
  visit({}, async (page) => {
    await page.locator(".logs__port").focus();
    await page.keyboard.press("ArrowRight");
    const tip = page.locator(".tooltip");
    const first = await page.locator(".entry").first().getAttribute("data-tip");
    await tip.filter({ hasText: first }).waitFor();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowRight");
    const focused = () => {
      const cell = document.activeElement.closest("td");
      // The name of the member comes first in its row.
      return [cell.parentElement.sectionRowIndex, cell.cellIndex - 1];
    };
    assert.deepEqual(await page.evaluate(focused), [1, 1], "of the second log the second entry");
    const second = await page.locator(".entry:focus").getAttribute("data-tip");
    await tip.filter({ hasText: second }).waitFor();
    await assertAccessible(page);
  }));

test("arrow keys reach the entries that a phone shows", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.locator(".logs__port").focus();
    await page.keyboard.press("ArrowRight");
    await page.locator(".entry:focus").waitFor();
  }));

test("figure 8: both ways it can go, and back", () =>
  visit({}, async (page) => {
    await play(page, "figure-8");
    for (let beat = 1; beat < 7; beat += 1) await next(page);
    assert.match(await told(page, 7), /overwritten/);
    const overwritten = String(await logs(page));
    assert.equal(await toEnd(page), 10);
    await page.locator("#branch-menu").waitFor();
    for (let beat = 9; beat >= 7; beat -= 1) {
      await foot(page, "Back").click();
      await told(page, beat);
    }
    await until("the other future is there", async () => String(await logs(page)) === overwritten);
  }));

test("members are added, promoted and replaced", () =>
  visit({}, async (page) => {
    await play(page, "membership");
    await next(page);
    await printed(page, "can only promote a learner member which is in sync").waitFor();
    await next(page);
    await page.locator(".member--learner").waitFor();
    await toEnd(page);
    await page.locator(".member__role", { hasText: "removed" }).waitFor();
    assert.equal(await page.locator(".member").count(), 5);
  }));

test("a slow follower gets a snapshot", () =>
  visit({}, async (page) => {
    await play(page, "snapshot");
    await next(page);
    await next(page);
    const snapshot = page.locator(".ring__message", { hasText: "snapshot" });
    await snapshot.click();
    await page.locator(".message__value", { hasText: "MsgSnap" }).waitFor();
    await page.locator(".inspector__head").getByRole("button", { name: "Close" }).click();
    await told(page, 3);
    await toEnd(page);
  }));

test("a backup is restored", () =>
  visit({}, async (page) => {
    await play(page, "restore");
    await next(page);
    await page.locator(".member--stopped").nth(1).waitFor();
    await toEnd(page);
    await page.locator(".member--stopped").first().waitFor({ state: "detached" });
    assert.equal(await leader(page).count(), 1);
  }));

test("a lesson goes on in every view, and Back leads to the own cluster", () =>
  visit({}, async (page) => {
    const time = await text(page.locator(".position__time"));
    await play(page, "leader-crash");
    await page.getByRole("button", { name: "Placement" }).click();
    await next(page);
    assert.equal(await page.locator(".telling__step").count(), 4);
    await page.goBack();
    await page.goBack();
    await page.locator(".position__time", { hasText: time }).waitFor();
    assert.equal(await page.locator(".telling__step").count(), 0);
  }));

test("the cluster is as it was when the bench is left", () =>
  visit({}, async (page) => {
    const time = await text(page.locator(".position__time"));
    await page.getByRole("radio", { name: "9", exact: true }).click();
    await until("nine are on the bench", async () => (await page.locator(".member").count()) === 9);
    await page.getByRole("button", { name: "Placement" }).click();
    await page.locator(".position__time", { hasText: time }).waitFor();
    await page.getByRole("button", { name: "Raft", exact: true }).click();
    await until("three are back", async () => (await page.locator(".member").count()) === 3);
  }));

test("members are dragged apart, and put together by keyboard", () =>
  visit({ query: { members: 5 } }, async (page) => {
    const member = page.locator("#raft-member-1");
    const box = await member.boundingBox();
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width / 2 + 90, box.y + box.height / 2 + 90, { steps: 5 });
    await page.mouse.up();
    await until("two groups", async () => (await page.locator(".hull").count()) === 2);
    await member.focus();
    await page.keyboard.press("Enter");
    await page.locator("#raft-cables").focus();
    await page.keyboard.press("Enter");
    await page.getByRole("menuitem", { name: "m1, m3, m4, m5" }).press("Enter");
    await until("one group", async () => (await page.locator(".hull").count()) === 0);
  }));

test("timeouts are turned, and refused in the words of etcd", () =>
  visit({ query: { members: 3 } }, async (page) => {
    const beat = page.getByRole("slider", { name: "Heartbeat" });
    await beat.focus();
    await page.keyboard.press("ArrowRight");
    assert.equal(await beat.getAttribute("aria-valuetext"), "200 ms");
    await page.keyboard.press("ArrowRight");
    const refusal = "--election-timeout[1000ms] should be at least as 5 times as";
    await page.locator(".dials__warning", { hasText: refusal }).waitFor();
    assert.equal(await beat.getAttribute("aria-valuetext"), "200 ms");
  }));

test("heartbeats are folded", () =>
  visit({ query: { members: 3 } }, async (page) => {
    await page.getByRole("button", { name: "Skip heartbeats" }).click();
    const before = Number(await text(page.locator(".position__now")));
    await page.getByRole("button", { name: "Step forward" }).click();
    await until("it moves over many", async () => {
      const now = Number(await text(page.locator(".position__now")));
      return now > before + 20;
    });
  }));

test("a link to a scene of an earlier version opens the lesson", () =>
  playground.visit({ query: { view: "raft", scene: "figure-7" } }, async (page) => {
    await told(page, 1);
    assert.equal(await page.locator(".telling__step").count(), 15);
  }));

test("the bench alone, within another page", () =>
  playground.visit(
    { query: { view: "raft", embed: "1", members: "5", scene: "figure-8" } },
    async (page) => {
      await told(page, 1);
      assert.equal(await page.locator(".header:visible, .page__left:visible").count(), 0);
      const link = page.getByRole("link", { name: /open full/ });
      assert.doesNotMatch(await link.getAttribute("href"), /embed/);
      await next(page);
      await assertAccessible(page);
    },
  ));

test("hands on a message, on a member, on the cables", () =>
  visit({}, async (page) => {
    const forward = page.getByRole("button", { name: "Step forward" });
    const message = page.locator(".ring__message").first();
    for (let step = 0; step < 80 && (await message.count()) === 0; step += 1) {
      await forward.click();
      await idle(page);
    }
    await message.click();
    await page.locator(".message__name", { hasText: "term" }).first().waitFor();
    const hands = page.getByRole("group", { name: "Actions", exact: true });
    await hands.getByRole("button", { name: "Hold" }).click();
    await page.locator(".pill--held").waitFor();

    const follower = page.locator(".member:not(.member--leader)").first();
    await follower.click();
    await hands.getByRole("button", { name: "Crash" }).click();
    await page.locator(".member--stopped").waitFor();

    const loss = page.getByRole("slider", { name: "Loss" });
    await loss.focus();
    for (let stop = 0; stop < 6; stop += 1) await page.keyboard.press("ArrowRight");
    await page.locator(".dials__warning", { hasText: "may be unstable" }).waitFor();
    await page.getByRole("button", { name: "Clear all faults" }).click();
    await until("the cables are well", async () => !(await text(page.locator(".dials__warning"))));
  }));

test("messages travel, step by step", () =>
  visit({}, async (page) => {
    const forward = page.getByRole("button", { name: "Step forward" });
    const seen = new Set();
    for (let step = 0; step < 80 && !seen.has("heartbeat"); step += 1) {
      await forward.click();
      await idle(page);
      for (const label of await page.locator(".ring__message").allInnerTexts()) seen.add(label);
    }
    assert.ok(seen.has("heartbeat"), `only these were seen: ${[...seen].join(", ")}`);
  }));

test("a phone shows the bench as well", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.getByRole("button", { name: playWord }).click();
    await page.locator(".member__timer").first().waitFor({ state: "attached" });
    await page.getByRole("button", { name: pauseWord }).click();
    const wide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    assert.equal(wide, false, "nothing sticks out");
    assert.ok(await page.getByRole("slider", { name: speedWord }).count());
    await assertAccessible(page);
  }));
