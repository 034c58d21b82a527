// The course: the Learn view, lessons and challenges in the player, the exam, and the teacher's tools.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { TEST_DATE, fixDate } from "./lib/clock.mjs";
import { hidden } from "./lib/fit.mjs";
import { advance, button, foot, solved, stored, type, uiText } from "./lib/player.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const laptop = { width: 1280, height: 720 };

/** Returns the commands of the solution of a lesson's first task, or its `also` if it edits a file. */
async function solution(path) {
  const script = await readFile(new URL(`../../examples/lessons/${path}.case`, import.meta.url), "utf8");
  const task = script.split(/^task$/m)[1].split(/^(?:goal|keep|hold) /m)[0];
  if (/^file /m.test(task)) return [/^also \$ (.*)$/m.exec(script)[1]];
  return [...task.matchAll(/^\$ (.*)$/gm)].map((match) => match[1]);
}

/** Plays a lesson to its task, and types the solution. */
async function solve(page, ui, path) {
  await advance(page, ui);
  await page.locator(".player__check:not(.player__check--met)").first().waitFor();
  await page.locator("#tab-terminal, [data-pane=terminal]").click();
  for (const command of await solution(path)) await type(page, command);
  await solved(page).waitFor();
}

const lessons = [
  ["course/roles", { lang: "en", size: laptop }],
  ["course/rollout", { lang: "ko", theme: "dark", size: sizes.phone }],
  ["course/keys", { lang: "en", theme: "dark", size: sizes.tablet }],
  ["course/cluster-ip", { lang: "ko", size: { width: 688, height: 420 }, query: { embed: "1" } }],
  ["challenges/closed-shop", { lang: "ko", size: laptop }],
  ["challenges/not-ready", { lang: "en", size: laptop }],
  ["challenges/image-pull", { lang: "en", size: sizes.phone }],
];

for (const [path, options] of lessons) {
  const name = path.split("/")[1];
  test(`${name} is solved and played to its end (${options.lang}, ${options.size.width} px)`, () =>
    playground.visit({ ...options, hash: `example=${name}` }, async (page) => {
      const ui = uiText[options.lang];
      await solve(page, ui, path);
      assert.deepEqual(await hidden(page, ".player__foot .button"), []);
      await assertAccessible(page);
      await advance(page, ui);
      assert.equal(await stored(page), options.query ? null : `orrery-progress 1\nsolved ${name}\n`);
      await button(foot(page), ui.keep).click();
      await page.locator(".player").waitFor({ state: "detached" });
    }));
}

test("a prediction stands beside the answer, the task stays in view, and a reload keeps the attempt", () =>
  playground.visit({ size: laptop, query: { view: "raft", learn: "cluster" } }, async (page) => {
    const ui = uiText.en;
    await page.locator(".learn__link").nth(35).waitFor();
    await assertAccessible(page);
    await page.getByRole("link", { name: /dead node/ }).click();
    await button(foot(page), ui.next).click();
    await page.locator(".worker").nth(2).waitFor();
    await page.locator(".player__choice", { hasText: "Unknown" }).click();
    await assertAccessible(page);
    await page.keyboard.press("Enter");
    await page.locator(".player__prediction").waitFor();
    assert.deepEqual(await page.locator(".player__prediction strong").allTextContents(), ["Unknown", "True"]);

    await advance(page, ui);
    await button(foot(page), ui.hint).click();
    assert.equal(await page.locator(".player__hint").count(), 1);
    await page.locator(".player__hint .prose__command").click();
    await page.locator(".terminal__line", { hasText: "Tolerations:" }).first().waitFor();
    await page.locator(".pod__face").first().click();
    await page.locator(".inspector__name").waitFor();
    assert.deepEqual(await hidden(page, ".player__check", 4), []);

    await page.reload();
    await page.locator(".player__hint").waitFor();
    await button(foot(page), ui.show).click();
    await page.locator(".player__outcome", { hasText: "Solution seen" }).waitFor();
    await page.locator("#learn-button").click();
    await page.locator(".learn__link--shown", { hasText: "dead node" }).waitFor();
    assert.equal(await page.locator(".learn__link--solved").count(), 0);
  }));

for (const lang of twins(["en", "ko"])) {
  test(`an exam has twelve challenges without help, asks before it ends, and then grades them (${lang})`, () =>
    playground.visit({ lang, size: laptop, query: { learn: "practice" }, prepare: fixDate }, async (page) => {
      const [ui, exam] = [uiText[lang], page.locator("#exam")];
      await ready(page);
      await button(exam, ui.exam).click();
      await exam.getByRole("link").nth(11).waitFor();
      assert.equal(await exam.getByRole("link").count(), 12);
      // The test goes on with a shorter exam.
      const ends = TEST_DATE + 3_600_000;
      await page.evaluate((text) => localStorage.setItem("orrery.progress", text), `orrery-progress 1\nexam ${ends} image-pull no-names\n`);
      await page.reload();
      await exam.getByRole("link").first().click();
      await page.locator(".player__note").waitFor();
      await page.locator(".terminal__line", { hasText: "ImagePullBackOff" }).first().waitFor();
      assert.equal(await button(foot(page), ui.next).count(), 0);
      assert.equal(await button(foot(page), ui.hint).or(button(foot(page), ui.show)).or(page.locator(".player__check")).count(), 0);
      for (const command of await solution("challenges/image-pull")) await type(page, command);
      await page.locator(".terminal__line", { hasText: /updated|patched|configured/ }).waitFor();
      await button(foot(page), ui.back).click();
      await button(exam, ui.finish).click();
      await assertAccessible(page);
      await button(exam, ui.grade).click();
      await page.locator(".exam .learn__score", { hasText: /^50/ }).waitFor();
      await page.locator(".exam__task:not(.exam__task--solved) summary").click();
      await assertAccessible(page);
      assert.match(await page.locator(".exam__task[open] .exam__solution").textContent(), /kubectl/);
      assert.equal(await page.locator(".exam").getByRole("link").getAttribute("href"), `?lang=${lang}#example=dns`);
      assert.match(await stored(page), /^solved image-pull\nexam \d+ image-pull=solved no-names$/m);
    }));
}

test("damaged progress is set aside, and progress is saved as a file", () =>
  playground.visit({ query: { learn: "practice" }, prepare: fixDate }, async (page) => {
    await ready(page);
    await page.evaluate(() => localStorage.setItem("orrery.progress", "solved ???"));
    await button(page, uiText.en.exam).click();
    await page.locator(".toasts", { hasText: "set aside" }).waitFor();
    assert.ok((await page.evaluate(() => Object.values(localStorage))).includes("solved ???"));
    const download = page.waitForEvent("download");
    await button(page, "Save as file").click();
    assert.equal(await readFile(await (await download).path(), "utf8"), await stored(page));

    const chooser = page.waitForEvent("filechooser");
    await button(page, "Open…").click();
    const buffer = Buffer.from("orrery-progress 1\r\nsolved roles\r\n");
    await (await chooser).setFiles({ name: "progress.txt", mimeType: "text/plain", buffer });
    await page.locator(".learn__other", { hasText: "1 of 37 solved" }).click();
    await page.locator(".learn__link--solved").waitFor();
  }));

test("a teacher makes a lesson from what they did, and its text never becomes HTML", () =>
  playground.visit({ size: laptop }, async (page) => {
    await ready(page);
    await type(page, "kubectl create namespace dev");
    await page.locator(".terminal__line", { hasText: "namespace/dev created" }).waitFor();
    await page.locator("#file-menu").click();
    await page.getByRole("menuitem", { name: "Make a lesson from this" }).click();
    await page.locator(".cm-focused .cm-content", { hasText: "# Title" }).waitFor();
    await page.keyboard.press("End");
    await page.keyboard.insertText(" <img src=x>\n```orrery\nsead 7\n```");
    await page.locator(".problems__one", { hasText: "3:1" }).getByText("did you mean seed?").waitFor();
    for (let line = 0; line < 3; line += 1) await page.keyboard.press("Control+Shift+K").then(() => page.keyboard.press("ArrowUp"));
    await page.getByText("did you mean seed?").waitFor({ state: "detached" });
    await page.locator(".problems__one", { hasText: "1:1" }).getByText("a lesson shows HTML as plain text").waitFor();
    await button(page, "Try it").click();
    await page.locator(".player__head", { hasText: "Title <img src=x>" }).waitFor();
    await advance(page, uiText.en);
    await page.locator(".player__check", { hasText: "Namespace dev exists." }).waitFor();
    await type(page, "kubectl create ns dev");
    await solved(page).waitFor();
  }));

test("a link opens a Raft lesson in the Raft view, where a task can crash a member", () =>
  playground.visit({ size: laptop, hash: "example=election" }, async (page) => {
    await page.locator(".player__progress", { hasText: /^1 \// }).waitFor();
    await page.locator(".raft").waitFor();
    await advance(page, uiText.en);
    await page.locator(".transport__button--main").click();
    await page.locator(".raft .member").first().click();
    await page.locator(".raft__hands").getByRole("button", { name: "Crash" }).waitFor();
  }));

test("the collector of the logs lesson keeps the line that its task asks for", () =>
  playground.visit({ size: sizes.desktop, hash: "example=logs" }, async (page) => {
    await advance(page, uiText.en);
    await page.locator(".header__view", { hasText: "Objects" }).click();
    await page.locator(".dashboard__bar").getByText("Logs").click();
    await page.locator(".dashboard__bar input[type=search]").fill("shutting down");
    await page.locator(".dashboard__sheet").getByText(/shutting down.*\d/).first().waitFor();
  }));

test("the operator's watch, queue, reconciliation and finalizer can be followed in Activity", () =>
  playground.visit({ size: sizes.desktop, hash: "example=operator" }, async (page) => {
    await button(foot(page), uiText.en.next).click();
    await page.locator(".player__control").waitFor();
    await page.getByText("Activity", { exact: true }).first().click();
    for (const line of ["watch: ADDED website default/shop; queues", "reconciles website", "Adding the finalizer"]) {
      await page.getByPlaceholder("Search activity").fill(line);
      await page.getByText(line).first().waitFor();
    }
    const now = await page.locator(".player__clock").textContent();
    await page.getByText("Adding the finalizer").first().click();
    await page.locator(".player__clock", { hasNotText: now }).waitFor();
  }));
