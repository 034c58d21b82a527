// A teacher's class: a lesson from a session, its check, an embed of it, hand-ins and their table.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { openFiles, savedFile } from "./lib/files.mjs";
import { advance, solved, stored, uiText } from "./lib/player.mjs";
import { sizes } from "./lib/playground.mjs";
import { daily } from "./lib/scope.mjs";
import { button, chooseFromMenu, press, run, see, setSpeed } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const SOLUTION = "kubectl expose deploy web --port=80; kubectl scale deploy web --replicas=4";

/** Presses a button that saves a file, and returns the file's text. */
const saved = async (page, name) => (await savedFile(page, () => press(page, name))).text;

/**
 * Takes a lesson in a small embed as far as its task, types a command, and starts to hand in.
 * @param {string} lesson
 * @param {{ name: string, command: string, met: number }} attempt
 * @param {(page: Page) => Promise<string>} finish
 * @returns {Promise<string>}
 */
function attempt(lesson, { name, command, met }, finish) {
  const options = { size: { width: 600, height: 400 }, query: { embed: "1" }, hash: `lesson=${encodeURIComponent(lesson)}` };
  return playground.visit(options, async (page) => {
    await advance(page, uiText.en);
    await run(page, command);
    await page.locator(".player__check--met").nth(met - 1).waitFor();
    // Another tab has none of this one's sessionStorage.
    await page.addInitScript(() => sessionStorage.clear());
    await page.reload();
    await page.locator(".player__check--met").nth(met - 1).waitFor();
    await page.locator("#hand-in").click();
    await page.keyboard.insertText(name);
    return finish(page);
  });
}

test("a teacher unticks a goal, edits the saved lesson, and grades a right and a nearly right attempt", daily, async () => {
  const create = "kubectl create deployment web --image=httpd:2.4 --replicas=2 --port=80";
  const draft = await playground.visit({ size: sizes.laptop, paused: false }, async (page) => {
    await ready(page);
    await run(page, create, "deployment.apps/web created");
    await chooseFromMenu(page, "Make a lesson from this");
    await page.getByRole("checkbox", { name: "containerPort" }).press("Space");
    await assertAccessible(page);
    await press(page, "Write the lesson");
    return saved(page, "Download");
  });
  assert.ok(draft.includes("image is httpd:2.4") && !draft.includes("containerPort"), draft);

  const lesson = await playground.visit({ size: sizes.laptop }, async (page) => {
    await ready(page);
    await openFiles(page, { "lesson.md": draft });
    await see(page, ".player__head", "Title");
    await chooseFromMenu(page, "Edit this lesson");
    await page.locator(".cm-line", { hasText: "# Title" }).click();
    await page.keyboard.press("End");
    await page.keyboard.insertText(" of my own");
    await page.locator("#check-lesson").click();
    await see(page, "#check-verdict", "The lesson plays to its end");
    await see(page, ".teaching__warning", "placeholder");
    await see(page, ".teaching__warning", 'also solved with "81"');
    await page.keyboard.press("Escape");
    return saved(page, "Download");
  });
  assert.ok(lesson.startsWith("# Title of my own\n"), lesson);

  const save = (/** @type {Page} */ page) => saved(page, "Save as file");
  const right = await attempt(lesson, { name: "Ada", command: create.replace(" --port=80", ""), met: 2 }, save);
  const nearly = await attempt(lesson, { name: "Bo", command: create.replace("httpd:2.4", "nginx"), met: 1 }, save);
  await playground.visit({ size: sizes.laptop }, async (page) => {
    await ready(page);
    await openFiles(page, { "lesson.md": lesson, "a.orrery": right, "b.orrery": nearly });
    await see(page, "#grades-status", "2 of 2 done");
    const csv = (await saved(page, "Save as CSV")).split("\r\n");
    assert.deepEqual(csv.slice(1, 3), ["Ada,100,100,,a.orrery", "Bo,50,50,,b.orrery"]);
  });
});

test("a merged lesson's address opens the one that remains, and its hand-in is graded", async () => {
  const handIn = await readFile(new URL("../recordings/hand-ins/namespaces.orrery", import.meta.url), "utf8");
  await playground.visit({ size: sizes.laptop, hash: "example=namespaces" }, async (page) => {
    await page.locator(".player__steps button").first().waitFor();
    await see(page, ".player__head", "Where does a test shop go?");
    await openFiles(page, { "a.orrery": handIn, "b.orrery": handIn });
    await see(page, "#grades-status", "2 of 2 done");
    await button(page, "Solved").first().waitFor();
  });
});

test("a teacher writes, tries and embeds a lesson, and reads a right and a wrong hand-in in one table", async () => {
  const lesson = await playground.visit({ size: sizes.laptop, paused: false }, async (page) => {
    await ready(page);
    await setSpeed(page, 5);
    await run(page, "kubectl create deployment web --image=nginx --replicas=2; kubectl rollout status deployment web");
    await see(page, ".terminal__line", "successfully rolled out");
    await run(page, "clear");
    await run(page, "kubectl scale deployment web --replicas=4; kubectl expose deployment web --port=80");
    await see(page, ".terminal__line", "service/web exposed");
    await chooseFromMenu(page, "Make a lesson from this");
    await press(page, "Write the lesson");
    await see(page, ".cm-focused .cm-content", "# Title");
    await page.locator("#check-lesson").click();
    await see(page, "#check-verdict", "The lesson plays to its end");
    await page.keyboard.press("Escape");
    const text = await saved(page, "Download");

    await page.locator(".cm-line", { hasText: "# Title" }).click();
    await page.keyboard.press("End");
    await page.keyboard.insertText(" <img src=x>");
    await see(page, ".problems__one", "a lesson shows HTML as plain text");
    await press(page, "Try it");
    await see(page, ".player__head", "Title <img src=x>");
    await advance(page, uiText.en);
    await run(page, SOLUTION);
    await solved(page).waitFor();
    return text;
  });
  assert.ok(!lesson.includes("deployment.yaml"), lesson);

  const right = { name: "김민준", command: SOLUTION, met: 3 };
  const file = await attempt(lesson, right, (page) => saved(page, "Save as file"));
  const wrong = { name: "=Lee <b>", command: "kubectl scale deploy web --replicas=4; kubectl create service clusterip web --tcp=9:9", met: 1 };
  const link = await attempt(lesson, wrong, async (page) => {
    await button(page, "Copy link").click();
    await assertAccessible(page);
    return page.getByLabel("Link to your work").inputValue();
  });

  await playground.visit({ size: sizes.laptop }, async (page) => {
    await ready(page);
    await openFiles(page, { "lesson.md": lesson, "a.orrery": file, "b.orrery": file.slice(0, 200), "c.txt": link });
    await see(page, "#grades-status", "3 of 3 done");
    await assertAccessible(page);
    const csv = (await saved(page, "Save as CSV")).split("\r\n");
    assert.deepEqual(csv.slice(0, 2), ["\ufeffLearner,Task 1: Your turn,Total,Notes,File", "김민준,100,100,,a.orrery"]);
    assert.match(csv[2], /^,,,.+,b\.orrery$/);
    assert.equal(csv[3], "'=Lee <b>,33,33,,c.txt");
    await button(page, "Partly, 33%").click();
    await see(page, ".player__learner", "Hand-in of =Lee <b>");
    await see(page, ".player__count", "1 of 3");
    await button(page, "Back to the table").click();
    await button(page, "Solved").waitFor();

    // The form's first heading is 학번 in CP949.
    const form = `\xc7\xd0\xb9\xf8;Link;Note\r\n01;${link.replace("#", "%23")};=1\r\n02;;${"late ".repeat(20)}\r\n03;https://example.org/#tab.19b;\r\n`;
    const more = { "form.csv": Buffer.from(form, "latin1"), "mailed.orrery": `\n${file}`.replaceAll("\n", " \r\n") };
    await openFiles(page, more, () => press(page, "Add files…"));
    await see(page, "#grades-status", "7 of 7 done");
    const wide = (await saved(page, "Save as CSV")).split("\r\n");
    assert.equal(wide[0], `${csv[0]},학번,Note`);
    assert.equal(wide[4], "'=Lee <b>,33,33,,form.csv:2,01,'=1");
    assert.match(wide[5], /^,,,This row has no link.+,02,late /);
    assert.match(wide[6], /stored on the learner's device.+,03,$/);
    assert.equal(wide[7], "김민준,100,100,,mailed.orrery,,");

    await page.setViewportSize(sizes.phone);
    const note = page.getByRole("cell", { name: "late late" });
    await note.scrollIntoViewIfNeeded();
    for (const cell of [note, page.getByRole("rowheader", { name: "form.csv:3" })]) {
      const box = await cell.boundingBox();
      assert.ok(box && box.x >= 0 && box.x + box.width <= sizes.phone.width, JSON.stringify(box));
    }
  });
});

test("a hand-in of a lesson of the course finds that lesson, and leaves the teacher's progress alone", () =>
  playground.visit({ size: sizes.laptop }, async (page) => {
    await ready(page);
    const file = await readFile(new URL("../recordings/hand-ins/first-pod.orrery", import.meta.url), "utf8");
    await openFiles(page, { "first-pod.orrery": file });
    await button(page, "Solved").click();
    await solved(page).waitFor();
    await run(page, "kubectl get pods -o name");
    await see(page, ".terminal__line", "pod/shop-new");
    assert.equal(await stored(page), null);
  }));

test("on a phone, a term opens its definition and an action's command keeps the map in view", () =>
  playground.visit({ lang: "ko", theme: "dark", size: sizes.phone, hash: "example=first-pod" }, async (page) => {
    await button(page, uiText.ko.next).click();
    const term = page.locator(".prose__term", { hasText: "컨테이너" }).first();
    await term.press("Enter");
    await see(page, ".prose__definition", "컨테이너: ");
    await assertAccessible(page);
    await page.locator(".player__body .prose__command").first().click();
    await solved(page).waitFor();
    assert.ok(await page.locator(".centre").isVisible());
  }));
