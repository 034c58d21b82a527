// Tutorials in the playground: a link to a repository, a page of kubernetes.io, and pasted Markdown.
// A stand-in answers as GitHub documents it. A model wrote the pages.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { toCommonMark } from "../../web/reader/dialects.js";
import { languageOf, parse } from "../../web/manual/markdown.js";
import { assertAccessible } from "./lib/accessibility.mjs";
import { openFiles, savedFile } from "./lib/files.mjs";
import { REPOSITORY, standIn } from "./lib/github.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, paste, press, printed, run as type } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const block = (page, number) => page.locator("orrery-block").nth(number - 1);
const seeOutput = (panel, hasText) => panel.locator("pre", { hasText }).waitFor();
const see = (within, text) => within.getByText(text).first().waitFor();
const heading = (page, name) => page.getByRole("heading", { name }).waitFor();

/** Opens a link, and gives `body` the page and the addresses that it has requested elsewhere. */
function visit(address, options, body) {
  const requests = [];
  const prepare = (page) => standIn(page, requests, options.statuses);
  const visit = { hash: `tutorial=${address}`, paused: false, realTime: true, prepare, ...options };
  return playground.visit(visit, (page) => body(page, requests));
}

test("a repository's link reads its files, repairs a typo, and keeps its cluster on the next page and after a reload", () =>
  visit(REPOSITORY, { size: sizes.laptop, failedLoads: [/(index|structure)\.json/] }, async (page, requests) => {
    await heading(page, "Open this tutorial from github.com/acme/labs?");
    assert.deepEqual(requests, []);
    await page.keyboard.press("Enter");
    await heading(page, "Pods");
    assert.equal(await page.evaluate(() => window.hasRun), undefined);
    assert.equal(await page.getByRole("link", { name: "github.com/acme/labs" }).count(), 1);

    await press(block(page, 1), "Run");
    await seeOutput(block(page, 1), "pod/web created");
    assert.deepEqual(requests.filter((url) => url.endsWith(".yaml")).length, 1);
    assert.deepEqual(requests.filter((url) => url.includes("api.github.com")), []);
    await press(block(page, 2), "Run");
    await press(block(page, 2), "Run with --namespace");
    await seeOutput(block(page, 2), "NAME");
    await see(block(page, 2), "Done");
    await block(page, 3).getByLabel("<node-name>").fill("node-2");
    await page.keyboard.press("Tab");
    await press(block(page, 3), "Run");
    await seeOutput(block(page, 3), "node-2");
    await block(page, 4).getByLabel("Runs on").selectOption("master-2");
    await press(block(page, 4), "Run");
    await seeOutput(block(page, 4), "master-2");
    await type(page, "cat notes.txt");
    await printed(page, "from the repository");
    await assertAccessible(page);

    await page.getByRole("link", { name: "the next page" }).click();
    await heading(page, "Settings");
    await press(page, "Run all");
    await see(page, "4/4 blocks passed");
    await seeOutput(block(page, 1), "pod/db created");
    await see(block(page, 2), "Orrery first ran: kubectl create namespace shop");
    await page.getByRole("link", { name: "localhost:8080" }).click();
    await seeOutput(block(page, 4), "Welcome to nginx");
    await page.goBack();
    await heading(page, "Pods");
    await page.goForward();
    await heading(page, "Settings");

    await page.reload();
    await heading(page, "Settings");
    await seeOutput(block(page, 1), "pod/db created");
    await press(page, "Share");
    await see(page, `#tutorial=${REPOSITORY}/blob/HEAD/two/README.md)`);
  }));

test("a lab of a list waits for a refused file, checks the live cluster, is graded, and resumes without GitHub", () => {
  const statuses = { "check.sh": 429 };
  const failedLoads = [/course\/index\.json/, /course\/tea\//];
  return visit(`${REPOSITORY}/tree/main/course`, { statuses, failedLoads }, async (page) => {
    await press(page, "Open");
    await page.getByRole("link", { name: "Brew tea" }).click();
    await see(page, "github.com/acme/labs refuses further requests");
    delete statuses["check.sh"];
    await press(page, "Try again");
    await page.locator(".reader").getByRole("button", { name: "kubelet" }).focus();
    await page.locator('.map__part--acting[data-part="kubelet"]').first().waitFor();
    await press(page, "Start");
    await press(page, "kubectl get pods");
    await seeOutput(block(page, 1), "tea");
    await press(page, "Check");
    await see(page.locator(".lab__foot"), "pod/tea:");
    assert.equal(await block(page, 2).isVisible(), false);
    await page.getByText("Solution").click();
    await press(block(page, 2), "Run");
    await press(page, "Check again");
    await see(page, "1/1 checks have passed");
    await assertAccessible(page);
    await press(page, "Hand in to your teacher");
    await page.getByLabel("Your name").fill("Ada");
    const handIn = await savedFile(page, () => press(page, "Save as file"));
    await page.keyboard.press("Escape");

    for (const name of ["index.json", "step.md", "check.sh"]) statuses[name] = 429;
    await page.reload();
    await see(page, "The check has passed.");
    await openFiles(page, { "ada.orrery": handIn.text });
    await see(page.getByRole("row", { name: "Ada" }), "Solved");
  });
});

test("a page of kubernetes.io has its samples, and needs no download", () =>
  visit("https://kubernetes.io/ko/docs/tasks/sample/", { lang: "ko", theme: "dark" }, async (page) => {
    await press(page, "열기");
    await heading(page, "시작하기 전에");
    await see(page, "CC BY 4.0");
    await press(page, "모두 실행");
    await seeOutput(block(page, 2), "pod/web created");
    await see(block(page, 1), "저장됨");
  }));

test("a page that cannot be read gets a sentence, and the offer to paste", async () => {
  const statuses = { "gone.md": 404, "busy.md": 429 };
  const failedLoads = [/gone\.md/, /busy\.md/, /closed\.md/];
  await visit("https://blog.example/gone.md", { statuses, failedLoads }, async (page) => {
    await press(page, "Open");
    await see(page, "blog.example has no such page");
    for (const [name, sentence] of [["busy", "refuses further requests"], ["closed", "CORS"]]) {
      await page.evaluate((hash) => (location.hash = hash), `tutorial=https://blog.example/${name}.md`);
      await see(page, sentence);
    }
    await page.getByLabel("Or paste").fill("# Mine\n\n```sh\nkubectl get ns\n```\n");
    await press(page, "Open the pasted text");
    await press(block(page, 1), "Run");
    await seeOutput(block(page, 1), "kube-system");
  });
});

test("pasted Markdown is inert, fixes its manifest, and is kept with its session", () =>
  playground.visit({ paused: false, realTime: true }, async (page) => {
    await ready(page);
    assert.equal(await button(page, "Run as a tutorial").count(), 0);
    const manifest = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lab\n  annotation: {a: b}";
    const markup = '<img src="x" onerror="window.hasRun = true"> ![diagram](https://a.example/b.png)';
    const diagram = "~~~mermaid\ngraph LR; client --> pod\n~~~";
    await paste(page, `# Lab\n\n${markup}\n\n\`\`\`yaml\n${manifest}\n\`\`\`\n\nTry \`kubectl get ns default\`.\n\n${diagram}\n`);
    await press(page, "Run as a tutorial");
    await see(page, "Image not loaded: diagram");
    assert.equal(await page.locator(".reader img").count(), 0);
    await see(page, "This Mermaid diagram is not drawn here.");
    assert.equal(await page.locator(".reader .language-mermaid").isVisible(), false);
    await press(page, "kubectl get ns default");
    await seeOutput(page.locator("orrery-block"), "Active");
    await press(block(page, 1), "Save");
    await see(block(page, 1), "Saved");
    await press(block(page, 1), "Apply");
    await see(block(page, 1), "line 5: The field is called");
    await block(page, 1).getByRole("button", { name: /annotations/ }).click();
    await seeOutput(block(page, 1), "namespace/lab created");

    await page.reload();
    await seeOutput(block(page, 1), "namespace/lab created");
    await press(page, "Close the tutorial and keep the cluster");
    await type(page, "kubectl get ns lab");
    await printed(page, "Active");
  }));

test("the reader finds the same blocks as the command", async () => {
  const table = await readFile(new URL("../tutorials/dialects.json", import.meta.url), "utf8");
  for (const [source] of JSON.parse(table)) {
    const blocks = parse(toCommonMark(source)).filter(({ type }) => type === "fence");
    assert.deepEqual(blocks.map((it) => [languageOf(it), it.content]), [["sh", "ls\n"]], source);
  }
});
