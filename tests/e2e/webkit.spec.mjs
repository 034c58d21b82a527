// The shipped page and a tutorial work in WebKit, which is Safari's engine.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { startServer } from "./lib/server.mjs";
import { storedEntries } from "./lib/storage.mjs";
import { assertRecordHash } from "./lib/stored-links.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually } from "./lib/wait.mjs";
import { withWebKit } from "./lib/webkit.mjs";

const { WEBKIT_DRIVER } = process.env;

test.skip(!WEBKIT_DRIVER, "install webkit2gtk-driver and xvfb");

/** Runs the blocks of a dark page on another site. */
async function followTutorial(tab) {
  const html = `<!doctype html><html lang="en"><title>Course</title>
    <body style="background: black; color: white">
    <script defer src="${playground.server.url}embed/tutorial.js"></script>
    <pre class="language-sh">kubectl create deployment web --image=nginx</pre>
    <pre class="language-sh">kubectl rollout status deployment/web</pre>`;
  await writeFile(test.info().outputPath("index.html"), html);
  const site = await startServer({ files: test.info().outputPath(), plain: true });
  try {
    await tab.goto(site.url.replace("127.0.0.1", "localhost"));
  } finally {
    site.close();
  }
  for (const [index, output] of [/web created/, /successfully rolled out/].entries()) {
    const panel = await tab.waitFor((at) => document.querySelectorAll("orrery-block")[at], index);
    await tab.evaluate(({ shadowRoot }) => shadowRoot.querySelector("button.run").click(), panel);
    await tab.waitFor(({ shadowRoot }) => shadowRoot.querySelector(".done") !== null, panel);
    const readOutput = ({ shadowRoot }) => shadowRoot.querySelector("pre").textContent;
    assert.match(await tab.evaluate(readOutput, panel), output);
  }
  await tab.enterFrame();
  await tab.waitFor(() => document.documentElement.dataset.theme === "dark");
}

const find = (tab, selector) => tab.waitFor((css) => document.querySelector(css), selector);
const click = async (tab, selector) => tab.evaluate((it) => it.click(), await find(tab, selector));

/** Returns the box of an element within large text, in the pointer's coordinates. */
async function zoomedBox(tab, selector) {
  const measure = (element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    // The header spans the window, so its box tells whether boxes include the zoom.
    const header = document.querySelector(".header").getBoundingClientRect();
    const scale = innerWidth / header.width;
    return { x: x * scale, y: y * scale, width: width * scale, height: height * scale };
  };
  return tab.evaluate(measure, await find(tab, selector));
}

async function assertPlayheadFollowsClick(tab) {
  const track = await zoomedBox(tab, ".scrubber");
  const head = await zoomedBox(tab, ".scrubber__head");
  assert.ok(head.x - track.x > 50, "there is a past to go back to");
  const x = (track.x + head.x) / 2;
  await tab.clickAt({ x, y: track.y + track.height / 2 });
  await eventually(async () => {
    const moved = await zoomedBox(tab, ".scrubber__head");
    const middle = moved.x + moved.width / 2;
    assert.ok(Math.abs(middle - x) < 8, `the playhead is at ${middle}, and the pointer at ${x}`);
  });
}

async function assertMenuOpensAtButton(tab) {
  await click(tab, "#break-menu");
  const menu = await find(tab, ".menu");
  await eventually(async () => {
    const button = await zoomedBox(tab, "#break-menu");
    const { left, right } = await tab.evaluate((it) => it.getBoundingClientRect().toJSON(), menu);
    const offset = Math.min(Math.abs(left - button.x), Math.abs(right - button.x - button.width));
    assert.ok(offset < 2, `the menu is ${offset} pixels from its button`);
  });
}

test("a tutorial runs, a link replays as natively, large text follows the pointer, and work is stored", () =>
  withWebKit(WEBKIT_DRIVER, test.info().outputPath(), async (tab) => {
    await followTutorial(tab);
    await tab.goto(`${playground.server.url}?lang=en&text=large`);
    await find(tab, ".page:not([data-booting]) .cm-content");
    await assertRecordHash(tab, "pod-and-node");
    await click(tab, "#apply");
    await click(tab, "#story-skip");
    await find(tab, '.pod-card[data-state="ready"]');
    await click(tab, ".time-bar[data-playing] #time-play");
    await find(tab, ".time-bar:not([data-playing])");
    await assertPlayheadFollowsClick(tab);
    await assertMenuOpensAtButton(tab);
    await eventually(async () => assert.match((await storedEntries(tab)).join(), /^command kubectl apply/m));
  }));
