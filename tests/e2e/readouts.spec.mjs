// What the page reads out about a running cluster: logs, ages, charts, tables and the time bar.

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { assertAccessible } from "./lib/accessibility.mjs";
import { boxes, hidden, resize } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const laptop = { width: 1280, height: 720 };

const languages = [
  {
    lang: "en",
    logs: "Logs",
    silent: "has written nothing",
    summary: "Summary",
    tables: "Tables",
    node: "Node",
    play: "Play",
    expand: "Expand the time bar",
    collapse: "Collapse the time bar",
  },
  {
    lang: "ko",
    logs: "로그",
    silent: "아무것도 출력하지 않았습니다",
    summary: "요약",
    tables: "목록",
    node: "노드",
    play: "재생",
    expand: "타임라인 펼치기",
    collapse: "타임라인 접기",
  },
];

/** Two pods, then markers in clusters of every size. */
const script = [
  "cluster kubeadm\nnodes 2\nwait 30s",
  "$ kubectl run quiet --image=busybox -- sleep 9999",
  "$ kubectl run web --image=nginx",
  "wait 30s",
  ...Array(120).fill("$ true"),
  ...Array(24).fill("wait 700ms\n$ true"),
].join("\n");

/**
 * Opens the script's cluster in the Objects view.
 * @param {string} lang
 * @param {(page: Page) => Promise<void>} body
 */
function visit(lang, body) {
  const hash = `s1.${deflateRawSync(script).toString("base64url")}`;
  const options = { lang, hash, size: laptop, query: { view: "objects" }, waitFor: ".objects__name" };
  return playground.visit(options, async (/** @type {Page} */ page) => {
    await ready(page);
    await row(page, "quiet").getByText("Running").waitFor();
    await idle(page);
    await body(page);
  });
}

/**
 * @param {Page} page
 * @param {string} pod
 */
const row = (page, pod) => page.locator(".centre tr", { has: page.getByText(pod, { exact: true }) });

/**
 * Selects a pod and opens one of the inspector's tabs.
 * @param {Page} page
 * @param {string} pod
 * @param {string} name
 */
async function inspect(page, pod, name) {
  await row(page, pod).getByText(pod, { exact: true }).click();
  await page.locator(".inspector").getByRole("tab", { name }).click();
}

for (const { lang, logs, silent, summary, tables, node, play, expand, collapse } of twins(languages)) {
  test(`a pod's logs, chart and age are true (${lang})`, () =>
    visit(lang, async (page) => {
      const panel = page.locator(".inspector__panel");
      await inspect(page, "quiet", logs);
      await panel.getByText(silent).waitFor();
      await inspect(page, "web", logs);
      await panel.getByText("start worker processes").waitFor();

      await inspect(page, "web", summary);
      const memory = panel.locator(".info-panel__gauge").last();
      assert.match(await memory.innerText(), /\d{4}Mi.* [1-9]Mi/s, "a few Mi of the node's thousands");
      const points = await memory.locator("polyline").getAttribute("points");
      const heights = String(points).trim().split(" ").map((point) => 100 - Number(point.split(",")[1]));
      assert.ok(heights.length > 1 && Math.max(...heights) < 5, `the chart stays low: ${heights}`);

      const age = panel.locator("dt:text-is('Age') + dd");
      const before = await age.innerText();
      await page.getByRole("button", { name: play, exact: true }).click();
      await age.filter({ hasNotText: before }).waitFor();
      assert.ok(parseInt(await age.innerText()) > parseInt(before));
    }));

  test(`tables of pods show the node and the IP (${lang})`, () =>
    visit(lang, async (page) => {
      const headers = () => page.locator(".centre thead th:visible").allInnerTexts();
      assert.deepEqual((await headers()).slice(3, 5), [node, "IP"]);
      assert.match(await row(page, "web").innerText(), /node-\d\s+10\.244\.\d+\.\d+/);
      await page.getByRole("radio", { name: tables }).click();
      await page.locator(".info-panel__table").waitFor();
      assert.deepEqual((await headers()).slice(5, 7), ["IP", "NODE"]);
      assert.match(await row(page, "web").innerText(), /10\.244\.\d+\.\d+\s+node-\d/);
    }));

  test(`the time bar folds into one row, and its markers stay apart (${lang})`, () =>
    visit(lang, async (page) => {
      const bar = page.locator(".time-bar");
      const height = async () => Number((await bar.boundingBox())?.height);
      for (const width of [390, 768, 1280]) {
        await resize(page, { ...laptop, width });
        assert.ok((await height()) <= 48, `one row at ${width}`);
        assert.deepEqual(await hidden(page, ".transport__button:visible, .position__time, .scrubber", 5), []);
        const markers = await boxes(page, ".lanes__lane--markers > *");
        assert.ok(markers.length > 2 && markers.some(({ name }) => /"\d\d/.test(name)));
        for (const [at, { name, box, isCut }] of markers.entries()) {
          assert.ok(!isCut && (at === 0 || box.left >= markers[at - 1].box.right), `${name} at ${width}`);
        }
        await bar.getByRole("button", { name: expand }).click();
        assert.deepEqual(await hidden(page, ".speed, .step-size, .lanes__axis", 3), []);
        await bar.getByRole("button", { name: collapse }).click();
      }
      await assertAccessible(page);
      await resize(page, sizes.desktop);
      assert.ok((await height()) > 100, "a tall window shows the lanes");
      assert.equal(await bar.getByRole("button", { name: expand }).count(), 0);
    }));
}
