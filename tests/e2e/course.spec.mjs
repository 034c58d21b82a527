// The course: Learn, the progress and the exam.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { TEST_DATE, fixDate } from "./lib/clock.mjs";
import { openFiles, savedFile } from "./lib/files.mjs";
import { advance, foot, solved, stored, uiText } from "./lib/player.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, paste, press, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

test("a click asks before it overwrites the learner's file, and a replaced text is offered", () =>
  playground.visit({ size: sizes.laptop, hash: "example=first-shop" }, async (page) => {
    await advance(page, uiText.en);
    await ready(page);
    await paste(page, "# mine\n");
    const command = page.locator(".prose__command", { hasText: "> shop.yaml" });
    while (!(await command.count())) await press(foot(page), "Hint");
    await command.first().click();
    await see(page, ".cm-content", "# mine");
    await press(page, "Replace it");
    await see(page, ".cm-content", "kind: Deployment");
    await paste(page, "# mine again\n");
    await press(foot(page), "Reset");
    await see(page, ".cm-content", "# mine again");
    await press(page, "Go on");
    await page.locator(".cm-content", { hasText: "# mine again" }).waitFor({ state: "detached" });
    await paste(page, "# mine once more\n");
    await run(page, "echo 'kind: Pod' > shop.yaml");
    await press(page, "Open my version");
    await see(page, ".cm-content", "# mine once more");
  }));

test("a step plays its beats in turn, from the learner in the scheduler's place", () => {
  const binding = '{"apiVersion":"v1","kind":"Binding","metadata":{"name":"web"},"target":{"name":"node-1"}}';
  const command = `echo '${binding}' | kubectl create -f -`;
  const setup = "cluster kubelets\nnodes 1\nimage nginx\nstop kube-scheduler master\n$ kubectl run web --image=nginx\n";
  const task = `task Bind\nshow you scheduler\n$ ${command}\ngoal pod/default/web status.phase is Running\n`;
  const hash = `lesson=${encodeURIComponent(setup + task)}`;
  return playground.visit({ size: sizes.laptop, hash, motion: "no-preference", paused: false }, async (page) => {
    await see(page, '[data-part="scheduler"]', "as the scheduler");
    await run(page, command);
    await page.locator(".motion__trail--write.motion__trail--running").waitFor({ state: "attached" });
    await page.locator(".motion__trail--watch.motion__trail--running").waitFor({ state: "attached" });
    await page.locator(".motion__label i").first().waitFor();
    await solved(page).waitFor();
  });
});

test("the learner answers a member's request by keyboard", () => {
  const setup =
    "cluster etcd\nmasters 3\n$ etcdctl move-leader 3\nuntil 3 etcd leader is m3\n" +
    "etcd-flags election=2s spread=50s pre-vote=false check-quorum=false\netcd m3 crash-stop\nwait 100ms\n" +
    "etcd m2 manual\netcd m1 timeout\nuntil etcd/m2 unanswered is m1\n";
  const hash = `lesson=${encodeURIComponent(`${setup}task Vote\netcd m2 grant\ngoal etcd/m1 role is leader\n`)}`;
  return playground.visit({ size: sizes.laptop, hash, paused: false }, async (page) => {
    await see(page, "#raft-request", "m1 asks for your vote");
    await see(page, "#raft-member-1", "You");
    await assertAccessible(page);
    await button(page, "Grant the vote").press("Enter");
    await solved(page).waitFor();
  });
});

test("Next asks before the solution's file replaces the learner's", () => {
  const file = (/** @type {string} */ text) => `file a.txt <<EOF\n${text}\nEOF\n`;
  const task = `task Write\nshow files a.txt\n${file("solution")}$ kubectl create ns a\ngoal namespace/a\n`;
  const hash = `lesson=${encodeURIComponent(`cluster bare\n${file("start")}${task}beat Later\nshow files a.txt\nwait 1s\n`)}`;
  return playground.visit({ size: sizes.laptop, hash }, async (page) => {
    await see(page, ".cm-content", "start");
    await paste(page, "mine\n");
    await run(page, "kubectl create ns a");
    await solved(page).waitFor();
    await press(foot(page), "Next");
    await button(page, "Go on").waitFor();
    await see(page, "#player-heading", "Write");
    await press(page, "Go on");
    await see(page, ".cm-content", "solution");
  });
});

test("on a phone, a step shows fields, and its buttons can be tapped below the terminal", () => {
  const task = "task Label it\nshow fields node metadata.labels.disk\n$ kubectl label node node-1 disk=ssd\ngoal node/node-1 metadata.labels.disk is ssd\n";
  const hash = `lesson=${encodeURIComponent(`cluster bare\nnodes 1\n${task}`)}`;
  return playground.visit({ size: sizes.phone, hash }, async (page) => {
    await page.locator("#terminal-input").waitFor();
    await button(foot(page), "Show me").click();
    await see(page, ".sheet__value--changed", "ssd");
    await assertAccessible(page);
  });
});

test("Learn downloads only the lesson that is opened, which hints solve, and a reload keeps", () =>
  playground.visit({ size: sizes.laptop }, async (page) => {
    /** @type {string[]} */
    const downloads = [];
    page.on("request", (request) => {
      const file = /lazy\/lessons\/[\da-f]{16}\/(?!glossary)(.*)/.exec(request.url());
      if (file) downloads.push(file[1]);
    });
    await ready(page);
    await press(page, "Learn");
    await see(page, "#learn-title", "First steps");
    await assertAccessible(page);
    const script = /first-pod\.case\.txt$/;
    await page.route(script, (route) => route.fulfill({ contentType: "text/html", body: "<!doctype html>" }));
    await press(page, "Start");
    await see(page, "#download-detail", "the server sent an HTML page");
    await page.unroute(script);
    await press(page, "Try again");
    await advance(page, uiText.en);
    assert.deepEqual(new Set(downloads), new Set(["first-pod.case.txt", "first-pod.en.md.txt"]));
    while (await button(foot(page), "Hint").isEnabled()) await press(foot(page), "Hint");
    await page.locator(".player__hint .prose__command").last().click();
    await solved(page).waitFor();
    assert.equal(await stored(page), "orrery-progress 1\nsolved first-pod\n");
    await page.reload();
    await solved(page).waitFor();
    await press(page, "한국어");
    await see(page, ".player__head", "파드란");
  }));

test("an exam sets damaged progress aside, has twelve challenges without help, and is graded", () =>
  playground.visit({ size: sizes.laptop, query: { learn: "practice" }, prepare: fixDate }, async (page) => {
    const ui = uiText.en;
    const exam = page.locator("#exam");
    await ready(page);
    const address = page.url();
    await page.evaluate(() => localStorage.setItem("orrery.progress", "solved ???"));
    await press(exam, ui.exam);
    await see(page, ".toasts", "set aside");
    assert.ok((await page.evaluate(() => Object.values(localStorage))).includes("solved ???"));
    await exam.getByRole("link").nth(11).waitFor();
    assert.equal(await exam.getByRole("link").count(), 12);

    const file = await savedFile(page, () => press(page, "Save as file"));
    assert.equal(file.text, await stored(page));
    await openFiles(page, { "progress.txt": "orrery-progress 1\r\nsolved roles\r\n" }, () => press(page, "Open…"));
    await page.locator(".learn__other", { hasText: "1 of 33 solved" }).click();
    await page.locator(".learn__link--solved").waitFor();

    const shorterExam = `orrery-progress 1\nexam ${TEST_DATE + 3_600_000} image-pull no-names\n`;
    await page.evaluate((text) => localStorage.setItem("orrery.progress", text), shorterExam);
    await page.goto(address);
    await exam.getByRole("link").first().click();
    await page.locator(".player__note").waitFor();
    await see(page, ".terminal__line", "ImagePullBackOff");
    assert.equal(await button(foot(page), /^(Next|Hint|Show me)$/).or(page.locator(".player__check")).count(), 0);
    const script = await readFile(new URL("../../examples/lessons/challenges/image-pull.case", import.meta.url), "utf8");
    const solution = script.split(/^task$/m)[1].split(/^goal /m)[0];
    for (const [, command] of solution.matchAll(/^\$ (.*)$/gm)) await run(page, command);
    await printed(page, /updated|patched|configured/);
    await press(foot(page), ui.back);
    await press(exam, ui.finish);
    await press(exam, ui.grade);
    await see(page, ".exam .learn__score", /^50/);
    await page.locator(".exam__task:not(.exam__task--solved) summary").click();
    await see(page, ".exam__task[open] .exam__solution", "kubectl");
    assert.match(String(await stored(page)), /^solved image-pull\nexam \d+ image-pull=solved no-names$/m);
  }));
