// The Raft view and sandbox: log entries, message stepping and fault injection. The safety
// invariants must hold at the end of each test. raft-frames.spec.mjs goes through the lessons.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const speedLabel = /^(Speed|속도)$/;
const playLabel = /^(Play|재생)$/;
const pauseLabel = /^(Pause|일시 중지)$/;

/** Opens the Raft view, waits for a leader, and checks the invariants after `body`. */
function visit({ query, ...variant }, body) {
  return playground.visit({ ...variant, query: { view: "raft", ...query } }, async (page) => {
    await ready(page);
    await leader(page).waitFor();
    await idle(page);
    await body(page);
    assert.equal(await page.locator(".raft .lamp").count(), 6);
    assert.equal(await page.locator(".lamp--broken").count(), 0, "the invariants hold");
  });
}

const leader = (page) => page.locator(".member--leader");
const text = (element) => element.innerText();

/** Opens a lesson and waits for its first step. */
async function openLesson(page, lesson) {
  await page.locator("#raft-lessons").click();
  await page.locator(`[data-scene="${lesson}"]`).click();
  return waitForStep(page, 1);
}

/** Waits until step `number` is the current step, and returns its text. */
async function waitForStep(page, number) {
  await page.locator(".player__progress", { hasText: new RegExp(`^${number} /`) }).waitFor();
  await idle(page);
  return text(page.locator(".player .prose__text").first());
}

const stepButton = (page, name) => page.locator(".player__foot").getByRole("button", { name });

/** Returns the number of the current step. */
const currentStep = async (page) => parseInt(await text(page.locator(".player__progress")));

/** Advances to the next step and returns its text. */
async function next(page) {
  const now = await currentStep(page);
  await stepButton(page, "Next").click();
  return waitForStep(page, now + 1);
}

/** Goes straight to step `number` and returns its text. */
async function goToStep(page, number) {
  await page.locator(".player__steps button").nth(number - 1).click();
  return waitForStep(page, number);
}

/** Waits until `read` returns a truthy value, and returns that value. */
function until(what, read) {
  return eventually(async () => {
    const value = await read();
    assert.ok(value, `timed out waiting until ${what}`);
    return value;
  });
}

for (const variant of twins(variants)) {
  test(`the Raft view is accessible (${variant.name})`, () =>
    visit(variant, async (page) => {
      await page.locator(".entry--edge").first().waitFor();
      assert.equal(await page.locator(".entry--edge").count(), 3, "each log marks its commit index");
      await assertAccessible(page);
    }));
}

/** Returns each log as a string of its entries' term color classes. */
async function logs(page) {
  const rows = await page.locator(".logs__table tbody tr").all();
  const termClasses = (row) =>
    row.locator(".entry").evaluateAll((all) =>
      all.map((entry) => /entry--term-(\d)/.exec(entry.className)[1]).join(""),
    );
  return Promise.all(rows.map(termClasses));
}

test("figure 7: six divergent logs are repaired", () =>
  visit({}, async (page) => {
    await openLesson(page, "figure-7");
    await page.getByRole("button", { name: "Start-up entries" }).click();
    await goToStep(page, 9);
    await until("the logs are as in the paper", async () => {
      const lengths = (await logs(page)).map((log) => log.length);
      return String(lengths) === "10,9,4,11,12,7,11";
    });
    await goToStep(page, 15);
    await until("all logs match", async () => new Set(await logs(page)).size === 1);
  }));

test("arrow keys move between log entries and show their tooltips", () =>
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
      // The first cell of a row holds the member's name.
      return [cell.parentElement.sectionRowIndex, cell.cellIndex - 1];
    };
    assert.deepEqual(await page.evaluate(focused), [1, 1], "second log, second entry");
    const second = await page.locator(".entry:focus").getAttribute("data-tip");
    await tip.filter({ hasText: second }).waitFor();
    await assertAccessible(page);
  }));

test("arrow keys reach the entries visible on a phone", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.locator(".logs__port").focus();
    await page.keyboard.press("ArrowRight");
    await page.locator(".entry:focus").waitFor();
  }));

test("figure 8: both outcomes, and stepping back to the first", () =>
  visit({}, async (page) => {
    await openLesson(page, "figure-8");
    assert.match(await goToStep(page, 7), /overwritten/);
    const overwritten = String(await logs(page));
    await goToStep(page, 10);
    await page.locator("#branch-menu").waitFor();
    for (let step = 9; step >= 7; step -= 1) {
      await stepButton(page, "Back").click();
      await waitForStep(page, step);
    }
    await until("the first outcome is restored", async () => String(await logs(page)) === overwritten);
  }));

test("a slow follower gets a snapshot", () =>
  visit({}, async (page) => {
    await openLesson(page, "snapshot");
    await goToStep(page, 3);
    const snapshot = page.locator(".ring__message", { hasText: "snapshot" });
    await snapshot.click();
    await page.locator("#tab-inspector").click();
    await page.locator(".message__value", { hasText: "MsgSnap" }).waitFor();
    await page.locator(".inspector__head").getByRole("button", { name: "Close" }).click();
    await waitForStep(page, 3);
    await next(page);
  }));

test("a lesson continues across views, and Back returns to the user's cluster", () =>
  visit({}, async (page) => {
    const time = await text(page.locator(".position__time"));
    await openLesson(page, "leader-crash");
    await page.getByRole("button", { name: "Placement" }).click();
    await next(page);
    assert.equal(await page.locator(".player__steps button").count(), 4);
    await page.goBack();
    await page.goBack();
    await page.locator(".position__time", { hasText: time }).waitFor();
    assert.equal(await page.locator(".player__steps button").count(), 0);
  }));

test("the sandbox and the cluster are both kept across views", () =>
  visit({}, async (page) => {
    const time = await text(page.locator(".position__time"));
    await page.getByRole("radio", { name: "9", exact: true }).click();
    await until("there are nine members", async () => (await page.locator(".member").count()) === 9);
    await page.getByRole("button", { name: "Placement" }).click();
    await page.locator(".position__time", { hasText: time }).waitFor();
    await page.getByRole("button", { name: "Raft", exact: true }).click();
    await page.locator("#raft-member-8").waitFor();
    await page.locator("#raft-split").click();
    await page.locator("#raft-write").click();
    const write = page.locator(".raft__writes li", { hasText: "x=1 pending" });
    await write.waitFor();
    await page.getByRole("button", { name: "Placement" }).click();
    await page.locator(".position__time", { hasText: time }).waitFor();
    await page.goBack();
    await write.waitFor();
    assert.equal(await page.locator(".member__side", { hasText: "minority" }).count(), 4);
    await assertAccessible(page);
    await page.getByRole("radio", { name: "This cluster" }).click();
    await until("three are back", async () => (await page.locator(".member").count()) === 3);
  }));

test("members are partitioned by dragging and reconnected by keyboard", () =>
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

test("timeouts can be changed, and invalid ones show etcd's error", () =>
  visit({ query: { members: 3 } }, async (page) => {
    await page.getByRole("button", { name: "Settings" }).click();
    const heartbeat = page.getByRole("slider", { name: "Heartbeat" });
    await heartbeat.focus();
    await page.keyboard.press("ArrowRight");
    assert.equal(await heartbeat.getAttribute("aria-valuetext"), "200 ms");
    await page.keyboard.press("ArrowRight");
    const refusal = "--election-timeout[1000ms] should be at least as 5 times as";
    await page.locator(".dials__warning", { hasText: refusal }).waitFor();
    assert.equal(await heartbeat.getAttribute("aria-valuetext"), "200 ms");
  }));

test("heartbeats can be skipped", () =>
  visit({ query: { members: 3 } }, async (page) => {
    const forward = page.getByRole("button", { name: "Step forward" });
    await page.getByRole("checkbox", { name: "Skip heartbeats" }).click();
    await forward.click();
    await page.getByText("Only heartbeats follow").waitFor();
    await leader(page).click();
    await page.getByRole("button", { name: "Crash", exact: true }).click();
    await forward.click();
    await page.locator(".caption__text", { hasText: "asks in a PreVote" }).waitFor();
  }));

test("a legacy scene link opens the lesson", () =>
  playground.visit({ query: { view: "raft", scene: "figure-7" } }, async (page) => {
    await waitForStep(page, 1);
    assert.equal(await page.locator(".player__steps button").count(), 15);
  }));

test("the Raft view can be embedded on its own", () =>
  playground.visit(
    { query: { view: "raft", embed: "1", members: "5", scene: "figure-8" } },
    async (page) => {
      await waitForStep(page, 1);
      assert.equal(await page.locator(".header:visible, .page__left:visible").count(), 0);
      const link = page.getByRole("link", { name: /Open full/ });
      assert.doesNotMatch(await link.getAttribute("href"), /embed/);
      await next(page);
      await assertAccessible(page);
    },
  ));

test("faults can be injected into a message, a member and the network", () =>
  visit({}, async (page) => {
    const forward = page.getByRole("button", { name: "Step forward" });
    const message = page.locator(".ring__message").first();
    for (let step = 0; step < 80 && (await message.count()) === 0; step += 1) {
      await forward.click();
      await idle(page);
    }
    await message.click();
    await page.locator(".message__name", { hasText: "term" }).first().waitFor();
    const actions = page.getByRole("group", { name: "Actions", exact: true });
    await actions.getByRole("button", { name: "Hold" }).click();
    await page.locator(".pill--held").waitFor();

    const follower = page.locator(".member:not(.member--leader)").first();
    await follower.click();
    await actions.getByRole("button", { name: "Crash" }).click();
    await page.locator(".member--stopped").waitFor();

    await page.getByRole("button", { name: "Settings" }).click();
    const loss = page.getByRole("slider", { name: "Loss" });
    await loss.focus();
    for (let stop = 0; stop < 6; stop += 1) await page.keyboard.press("ArrowRight");
    await page.locator(".dials__warning", { hasText: "may be unstable" }).waitFor();
    await page.getByRole("button", { name: "Repair everything" }).click();
    await until("the warning is cleared", async () => !(await text(page.locator(".dials__warning"))));
  }));

test("the Raft view works on a phone", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.getByRole("button", { name: playLabel }).click();
    await page.locator(".member__timer").first().waitFor({ state: "attached" });
    await page.getByRole("button", { name: pauseLabel }).click();
    const overflows = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    assert.equal(overflows, false, "no horizontal overflow");
    await page.getByRole("button", { name: "Expand the time bar" }).click();
    assert.ok(await page.getByRole("slider", { name: speedLabel }).count());
    await assertAccessible(page);
  }));
