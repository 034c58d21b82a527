// Sharing: links, embed snippets, pictures and videos.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { daily } from "./lib/scope.mjs";
import { button, openView, pods, press, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const hash = link("cluster teaching\n$ kubectl create deployment web --image=nginx --replicas=2\nwait 20s\n");

/** Opens the share dialog and returns it. */
async function share(page) {
  await ready(page);
  await page.locator("#share-button").click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "PNG" }).waitFor();
  return dialog;
}

/** Presses a button of the share dialog and returns the file that it saves. */
async function saved(page, name, options = {}) {
  const download = page.waitForEvent("download", options);
  await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  return readFileSync(await (await download).path());
}

/** Returns the text that an SVG draws, without white space. */
const drawnText = (svg) => String(svg).replace(/<title>.*?<\/title>|<[^>]*>|\s/g, "");

test("a copied link has options and opens the same moment, whose views are saved as self-contained pictures", async () => {
  const sent = await playground.visit({ hash }, async (page) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await pods(page, "ready").nth(1).waitFor();
    const dialog = await share(page);
    await page.keyboard.press("Enter");
    await button(dialog, "Copied").waitFor();
    const address = await page.evaluate(() => navigator.clipboard.readText());
    await assertAccessible(page);

    await dialog.getByRole("radio", { name: "한국어" }).click();
    await dialog.getByRole("radio", { name: "Dark" }).click();
    await dialog.getByRole("checkbox", { name: "Cluster", checked: true }).waitFor();
    await dialog.getByRole("checkbox", { name: "Service" }).click();
    await see(dialog, ".share__line", /^<iframe .*lang=ko&amp;theme=dark&amp;view=placement,time,network&/);
    await dialog.getByRole("tab", { name: "Docusaurus" }).click();
    await see(dialog, ".share__line", "style={{border: 0}}");
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error("denied"));
    });
    await press(dialog, /^(Copy link|Copied)$/);
    await dialog.getByText("press Ctrl+C").waitFor();
    assert.match(await page.locator(":focus").inputValue(), /\?lang=ko&theme=dark#s1\./);

    await press(dialog, /Enlarge/);
    assert.ok((await page.locator(".share__large").boundingBox()).width >= sizes.desktop.width);
    await page.keyboard.press("Escape");
    await page.locator(".share__large").waitFor({ state: "detached" });
    await page.keyboard.press("Escape");
    await page.locator("#share-button:focus").waitFor();
    return { address, time: await page.locator(".time-bar__clock").innerText() };
  });
  await playground.visit({ hash: new URL(sent.address).hash, size: sizes.laptop }, async (page) => {
    await see(page, ".time-bar__clock", sent.time);
    await pods(page, "ready").nth(1).waitFor();

    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    const views = { Cluster: ["Scheduler", "ReplicaSet", "node-3"], Objects: ["Deployment"], Raft: ["leader"] };
    for (const [view, words] of Object.entries(views)) {
      await openView(page, view);
      await see(page, ".centre", words[0]);
      const box = await page.locator(".centre").boundingBox();
      await share(page);
      const svg = String(await saved(page, "SVG"));
      assert.deepEqual([`${view}·`, ...words].filter((word) => !drawnText(svg).includes(word)), []);
      assert.doesNotMatch(svg, /var\(|<script|href=|foreignObject|NaN/);
      const png = await saved(page, "PNG");
      assert.equal(png.readUInt32BE(16), 2 * Number(/ width="(\d+)"/.exec(svg)[1]));
      const markdown = await page.getByRole("textbox", { name: "Markdown" }).inputValue();
      assert.match(markdown, RegExp(`^\\[!\\[${view}\\]\\([\\w-]+\\.png\\)\\]\\(http.*#s1\\.`));
      await page.keyboard.press("Escape");
      assert.deepEqual(await page.locator(".centre").boundingBox(), box);
    }
    const dialog = await share(page);
    await press(dialog, "Copy image");
    await dialog.getByText("Copied").waitFor();
    assert.deepEqual(await page.evaluate(async () => (await navigator.clipboard.read())[0].types), ["image/png"]);
  });
});

test("a lesson is saved as steps, an animation and a video, and stays where it was", () =>
  playground.visit({ hash: "example=lost-node", realTime: true }, async (page) => {
    await ready(page);
    await page.locator(".player__foot .button--primary").click();
    await page.locator(".player__progress", { hasText: "2 /" }).waitFor();
    await idle(page);
    const place = () => page.locator(".player__clock, .player__progress").allTextContents();
    const before = await place();
    const dialog = await share(page);

    const snippets = String(await saved(page, "All steps (ZIP)")).match(/\]\(step-\d+\.png\)\]\(http/g);
    assert.equal(`2 / ${snippets.length}`, before[1]);
    assert.deepEqual(await place(), before);

    const video = dialog.getByRole("button", { name: "Video" });
    await dialog.getByLabel("from (s)").fill("0");
    await dialog.getByLabel("to (s)").fill("soon");
    await video.click();
    await dialog.getByText("The span must start before it ends").waitFor();
    await dialog.getByLabel("to (s)").fill("30");
    await video.click();
    await dialog.getByRole("button", { name: "Cancel" }).click();
    await dialog.getByText("You canceled").waitFor();
    assert.deepEqual(await place(), before);

    await dialog.getByLabel("to (s)").fill("1");
    assert.match(String(await saved(page, "Animated SVG")), /^<svg xmlns.*@keyframes.*node-1.*<\/svg>/s);
    assert.match(String((await saved(page, "Video")).subarray(0, 64)), /ftyp|webm/);
    assert.deepEqual(await place(), before);
  }));

test("a figure and a story of one's own are saved as animated GIFs", daily, async () => {
  for (const opened of ["example=across-nodes", link("cluster kubeadm\n$ kubectl create configmap a\nwait 1s\n")]) {
    await playground.visit({ hash: opened, size: sizes.laptop, motion: "no-preference" }, async (page) => {
      await share(page);
      const gif = await saved(page, "Animated GIF", { timeout: 90_000 });
      assert.equal(gif.toString("latin1", 0, 6), "GIF89a");
      // Each frame begins with a graphic control extension.
      const frames = gif.toString("latin1").split("\x00\x21\xf9\x04").length - 1;
      assert.ok(frames >= 15, `${frames} frames`);
    });
  }
});
