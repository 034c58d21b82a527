// The store of sessions: work survives closed tabs, second tabs and full storage, or the page says
// that it does not.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { TEST_DATE, fixDate, installClock } from "./lib/clock.mjs";
import { openFiles, savedFile } from "./lib/files.mjs";
import { advance, uiText } from "./lib/player.mjs";
import { daily, isExhaustive } from "./lib/scope.mjs";
import { button, chooseFromMenu, nodes, output, press, printed, run, see, toast } from "./lib/screen.mjs";
import { fillStorage, quotaSetter, restoreTables, storedEntries } from "./lib/storage.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, ready } from "./lib/wait.mjs";

const SMALL_QUOTA = 1e6;
const EXAM = `orrery-progress 1\nexam ${TEST_DATE + 3_600_000} image-pull no-names\n`;

const created = (name) => `configmap/${name} created`;
const rows = (page) => page.locator(".recent__row");
const digest = (text) => createHash("sha256").update(text).digest("hex");
const sample = async (name) => JSON.parse(await readFile(new URL(`../recordings/stored/${name}`, import.meta.url)));
const create = (page, name) => run(page, `kubectl create configmap ${name}`, created(name));
const showRecent = (page) => chooseFromMenu(page, "Recent…");

async function finishExam(page) {
  await page.locator("#learn-button").click();
  await button(page, uiText.en.finish).click();
  await button(page, uiText.en.grade).click();
  return page.locator(".exam .learn__score").textContent();
}

/** Calls `body` with a device that has a small quota, `stored` in `localStorage`, and these `tables`. */
function onDevice({ stored = {}, tables, time }, body) {
  return playground.visit({ path: "docs/" }, async (anchor) => {
    const { url } = playground.server;
    const setQuota = await quotaSetter(anchor, url);
    await setQuota(SMALL_QUOTA);
    await anchor.evaluate((stored) => Object.assign(localStorage, stored), stored);
    if (tables) await restoreTables(anchor, tables);
    const errors = [];
    await body({
      async open(address = "", prepare) {
        const tab = await anchor.context().newPage();
        tab.on("pageerror", (error) => errors.push(error));
        await tab.emulateMedia({ reducedMotion: "reduce" });
        await tab.addInitScript(installClock);
        await fixDate(tab, time);
        await prepare?.(tab);
        await tab.goto(`${url}?lang=en${address}`);
        await ready(tab);
        return tab;
      },
      async fill() {
        await fillStorage(anchor);
        // The database may shrink when Chromium compacts it.
        await setQuota(1);
      },
      async makeRoom() {
        await setQuota(100 * SMALL_QUOTA);
        await anchor.evaluate(() => localStorage.removeItem("filler"));
      },
    });
    assert.deepEqual(errors, []);
  });
}

async function openTask(device) {
  const tab = await device.open("&learn=practice");
  await tab.locator("#exam").getByRole("link").first().click();
  await tab.getByText("Graded when you finish the exam").waitFor();
  return tab;
}

/** How a person starts work in each place, and finds it again in a new tab. */
const places = {
  "the playground": {
    start: (device) => device.open(),
    async resume(device) {
      const tab = await device.open();
      await showRecent(tab);
      await rows(tab).filter({ hasNotText: "Copy" }).locator(".recent__open").click();
      return tab;
    },
  },
  "a lesson": {
    async start(device) {
      const tab = await device.open("#example=first-pod");
      await advance(tab, uiText.en);
      return tab;
    },
    async resume(device) {
      const tab = await device.open();
      await tab.locator("#learn-button").click();
      await button(tab, "Continue").click();
      return tab;
    },
  },
  "the exam": { stored: { "orrery.progress": EXAM }, start: openTask, resume: openTask },
};

/** A person at work, and the commands that they expect to find again. */
class Journey {
  /** The ConfigMaps whose commands were answered without a warning. */
  kept = [];
  /** Those that the page said it has moved to a copy. */
  copied = [];
  count = 0;
  isFull = false;

  constructor(device, place, tab) {
    Object.assign(this, { device, place, tab });
  }

  async type(tab = this.tab) {
    this.count += 1;
    const name = `work-${this.count}`;
    await create(tab, name);
    // With room, nothing waits for the write: the next action may close the tab at once.
    if (this.isFull) await toast(tab, "could not be saved").waitFor();
    else this.kept.push(name);
  }

  async assertKept(tab = this.tab) {
    for (const name of this.kept) await printed(tab, created(name));
  }

  async reload() {
    await this.tab.reload();
    await ready(this.tab);
  }

  async close() {
    await this.tab.close();
    this.tab = await this.place.resume(this.device);
  }

  /** Works in a second tab, then in the first. Every tab has the focus here, so none catches up early. */
  async secondTab() {
    const second = await this.place.resume(this.device);
    await this.assertKept(second);
    await this.type(second);
    await second.close();
    if (this.isFull) return;
    const name = `late-${this.count}`;
    await run(this.tab, `kubectl create configmap ${name}`);
    await this.assertKept();
    const conflict = toast(this.tab, "in Recent as a copy");
    await conflict.or(output(this.tab, created(name))).waitFor({ state: "attached" });
    const list = (await conflict.count()) ? this.copied : this.kept;
    list.push(name);
  }

  async fill() {
    await this.device.fill();
    this.isFull = true;
  }

  async assertCopied() {
    for (const name of this.copied) {
      await showRecent(this.tab);
      await rows(this.tab).filter({ hasText: name }).locator(".recent__open").click();
      await this.tab.locator(".terminal__line", { hasText: `kubectl create configmap ${name}` }).waitFor({ state: "attached" });
    }
  }
}

const firstSeed = Number(process.env.ORRERY_FIRST_SEED ?? 0);
const seeds = Array.from({ length: isExhaustive ? 4 : 1 }, (_, index) => firstSeed + index);

const INTERRUPTIONS = ["reload", "close", "secondTab"];

for (const [index, [name, place]] of Object.entries(places).entries()) {
  for (const seed of seeds) {
    const shuffled = (round) => {
      const rank = (action) => digest(`${name} ${seed} ${round} ${action}`);
      return INTERRUPTIONS.toSorted((a, b) => rank(a).localeCompare(rank(b)));
    };
    const whenFull = isExhaustive ? shuffled(2) : [INTERRUPTIONS[index]];
    const details = name === "the exam" ? {} : daily;
    test(`each answered command in ${name} is kept, or the page warns (seed ${seed})`, details, () =>
      onDevice(place, async (device) => {
        const journey = new Journey(device, place, await place.start(device));
        for (const action of [...shuffled(1), "fill", ...whenFull]) {
          await test.step(action, async () => {
            await journey.type();
            await journey[action]();
            await journey.assertKept();
          });
        }
        await journey.assertCopied();
      }));
  }
}

test("only the oldest unedited sessions are evicted, and a failed write offers a file and is made up for", () => {
  const entries = {};
  for (const [kind, field] of Object.entries({ viewed: "", task: "exam", edited: "version 1:1" })) {
    for (let time = 1; time <= 21; time += 1) {
      entries[`${kind}-${time}`] = `orrery-session 1\nid ${kind}-${time}\nsaved ${time}\n${field}`;
    }
  }
  return onDevice({ tables: { entries, documents: {} } }, async (device) => {
    const tab = await device.open();
    await eventually(async () => {
      const kept = await storedEntries(tab);
      const evicted = Object.keys(entries).filter((id) => !kept.includes(entries[id]));
      assert.deepEqual(evicted, ["viewed-1", "task-1"]);
    });

    await create(tab, "early");
    await device.fill();
    await create(tab, "late");
    const warning = toast(tab, "could not be saved");
    await warning.waitFor();
    await assertAccessible(tab);
    assert.match((await storedEntries(tab)).join(), /configmap early/);

    const question = tab.waitForEvent("dialog");
    await tab.close({ runBeforeUnload: true });
    await (await question).dismiss();
    const file = await savedFile(tab, () => button(warning, "Save as file").click());
    assert.match(file.text, /configmap early[^]*configmap late/);

    await tab.locator("#learn-button").click();
    await tab.locator('.learn__other[href$="practice"]').click();
    await press(tab, uiText.en.exam);
    await toast(tab, "exam could not be saved").waitFor();

    await device.makeRoom();
    await showRecent(tab);
    await eventually(async () => assert.match((await storedEntries(tab)).join(), /configmap late/));
  });
});

test("an older tab catches up, and after a conflict the candidate chooses what is graded", () =>
  onDevice(places["the exam"], async (device) => {
    const first = await openTask(device);
    const second = await openTask(device);
    await create(second, "newer");
    await eventually(async () => assert.match((await storedEntries(first)).join(), /configmap newer/));
    await first.evaluate(() => dispatchEvent(new Event("focus")));
    await printed(first, created("newer"));
    await toast(first, "latest saved work").waitFor();

    // A file is the one kind of conflict that cannot be prevented by catching up first.
    await run(first, "kubectl set image deployment/shop nginx=nginx:1.28-alpine");
    await printed(first, "image updated");
    const file = await savedFile(first);
    await run(first, "kubectl delete deployment shop");
    await printed(first, '"shop" deleted');
    await openFiles(first, { [file.name]: file.text });
    await button(first, "Use my version").waitFor();
    await printed(first, '"shop" deleted');
    await button(first, "Use my version").click();
    await output(first, '"shop" deleted').waitFor({ state: "detached" });
    assert.match(await finishExam(first), /^50%/);
    await showRecent(first);
    await rows(first).filter({ hasText: /delete deployment shop.*Copy/ }).waitFor();
  }));

test("without a database the exam works, a look at the past costs no credit, and Recent says what it could not do", daily, () =>
  onDevice(places["the exam"], async (device) => {
    const block = (tab) => tab.addInitScript(() => Object.defineProperty(globalThis, "indexedDB", { value: undefined }));
    const tab = await device.open("#example=image-pull", block);
    await run(tab, "kubectl set image deployment/shop nginx=nginx:1.28-alpine; kubectl rollout status deployment/shop");
    await printed(tab, "successfully rolled out");
    await toast(tab, "will not remember").waitFor();
    await tab.locator(".time-bar").getByRole("slider").first().press("Home");
    await output(tab, "image updated").waitFor({ state: "detached" });
    assert.match(await finishExam(tab), /^50%/);

    await showRecent(tab);
    await press(rows(tab), "Rename");
    await tab.locator("#recent-answer:focus").press("Enter");
    await see(tab, ".dialog__error", "did not store");
    await press(tab, "Clear all…");
    await press(tab, "Clear all");
    await toast(tab, "may remain").waitFor();
  }));

test("Recent opens, renames and deletes sessions by keyboard, and clears the device", daily, () =>
  onDevice({ stored: { "orrery.progress": "orrery-progress 1\nsolved roles\n", "other.site": "stays" } }, async (device) => {
    const large = await device.open();
    await large.getByRole("textbox", { name: "Manifest" }).click();
    await large.keyboard.insertText(`\n# ${Array.from({ length: 300 }, (_, index) => digest(`${index}`)).join("")}`);
    await create(large, "large");
    await large.waitForURL(/#saved\./);
    const { hash } = new URL(large.url());
    await large.close();
    const other = await device.open(hash);
    await printed(other, created("large"));
    await nodes(other).first().locator(".map__chassis").click();

    const tab = await device.open();
    await create(tab, "small");
    await showRecent(tab);
    const row = rows(tab).filter({ hasText: "configmap large" });
    await button(row, "Rename").press("Enter");
    await tab.locator("#recent-answer:focus").fill("<b>Week 3");
    await assertAccessible(tab);
    // Whichever session was saved last, no row moves while the dialog is open.
    const order = () => rows(tab).evaluateAll((all) => all.map((row) => row.matches(":focus-within")));
    const before = await order();
    for (const [index, saver] of [other, tab].entries()) {
      const time = TEST_DATE + (index + 1) * 60_000;
      await saver.evaluate((time) => {
        Date.now = () => time;
        for (const type of ["input", "visibilitychange"]) dispatchEvent(new Event(type));
      }, time);
      await eventually(async () => assert.match((await storedEntries(tab)).join(), new RegExp(`saved ${time / 1000}`)));
      await tab.evaluate(() => dispatchEvent(new Event("focus")));
      await elapse(tab, 200);
      assert.deepEqual(await order(), before);
    }
    await tab.keyboard.press("Enter");
    await row.locator(":focus", { hasText: "<b>Week 3" }).press("Enter");
    await printed(tab, created("large"));

    await showRecent(tab);
    await button(rows(tab).filter({ hasText: "configmap small" }), "Delete").press("Enter");
    await tab.locator("#recent-answer:focus").press("Tab");
    await tab.keyboard.press("Enter");
    await eventually(async () => assert.deepEqual(await rows(tab).locator("strong").allTextContents(), ["<b>Week 3"]));

    await button(tab, "Clear all…").press("Enter");
    await assertAccessible(tab);
    await Promise.all([tab.waitForEvent("load"), button(tab, "Clear all").press("Enter")]);
    // A tab that was left open must not bring its session back.
    await other.close();
    await ready(tab);
    await showRecent(tab);
    await tab.getByText("No session is saved").waitFor();
    await eventually(async () => assert.deepEqual(await tab.evaluate(() => Object.keys(localStorage)), ["other.site"]));
    assert.deepEqual(await storedEntries(tab), []);
    assert.equal(await output(tab, "configmap").count(), 0);
  }));

/** The Unix time at which 0.9.2 stored its samples. */
const SAMPLED = 1_798_879_076_700;

test("the lesson and the running exam of 0.9.2 migrate whole, also if storage is full at first", async () => {
  const stored = await sample("0.9.2/local-storage.json");
  await onDevice({ stored, time: SAMPLED }, async (device) => {
    const oldPlaces = (tab) => tab.evaluate((keys) => keys.map((key) => localStorage[key]), Object.keys(stored));
    await device.fill();
    const full = await places["a lesson"].resume(device);
    await printed(full, created("one"));
    assert.deepEqual(await oldPlaces(full), Object.values(stored));
    await full.close();

    await device.makeRoom();
    const lesson = await places["a lesson"].resume(device);
    await printed(lesson, created("one"));
    await eventually(async () => assert.doesNotMatch((await oldPlaces(lesson)).join(), /s1\./));

    const tab = await device.open("&learn=practice");
    await tab.getByText("3 of 12 opened").waitFor();
    await tab.locator('#exam a[href$="build-cronjob"]').click();
    await printed(tab, created("first-screen"));
    assert.match(await finishExam(tab), /^7%/);
    assert.match(await tab.evaluate(() => localStorage["orrery.progress"]), /solved closed-shop\nsolved image-pull/);
  });
});

test("the graded exam and the large session of 0.9.2 migrate whole", async () =>
  onDevice({ stored: await sample("0.9.2/local-storage-graded.json") }, async (device) => {
    const exam = await device.open("&learn=practice");
    await button(exam, "Show the result").click();
    await exam.locator(".exam .learn__score", { hasText: /^7%/ }).waitFor();
    await exam.locator(".exam__task--solved summary").click();
    await exam.locator(".exam__task--solved").getByRole("button").last().click();
    await printed(exam, "image updated");

    const old = await sample("0.9.2/session-storage.json");
    const restore = (tab) => tab.addInitScript((values) => Object.assign(sessionStorage, values), old.sessionStorage);
    const first = await device.open(old.address, restore);
    await printed(first, created("two"));
    const { hash } = new URL(first.url());
    await first.close();
    const second = await device.open(hash);
    for (const name of ["one", "large", "two"]) await printed(second, created(name));
  }));

test("the database and the journal of 0.9.3 open whole", async () => {
  const { localStorage: stored, tables } = await sample("0.9.3/device.json");
  await onDevice({ stored, tables }, async (device) => {
    await printed(await places["a lesson"].resume(device), created("in-lesson"));
    const tab = await openTask(device);
    await printed(tab, created("in-exam"));
    await showRecent(tab);
    await rows(tab).getByText("3주차 실습").click();
    await printed(tab, created("in-playground"));
    await eventually(async () => assert.equal(await tab.locator("#terminal-input").inputValue(), "kubectl ge"));
  });
});
