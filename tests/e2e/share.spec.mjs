// Sharing: the share dialog, opening shared links, and embedding in other pages.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { gzipSync } from "node:zlib";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const play = (page) => page.locator(".transport").getByRole("button", { name: "Play" });
const pause = (page) => page.locator(".transport").getByRole("button", { name: "Pause" });

/** Opens the share dialog and returns it. */
async function share(page) {
  await ready(page);
  await page.locator("#share-button").click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "PNG" }).waitFor();
  return dialog;
}

/** Runs a command and waits until it prints `expected`. */
async function run(page, line, expected) {
  await ready(page);
  const field = page.getByRole("textbox", { name: "Command", exact: true });
  await field.fill(line);
  await field.press("Enter");
  await play(page).click();
  await page.locator(".terminal__line", { hasText: expected }).first().waitFor();
  await pause(page).click();
}

for (const variant of twins(variants)) {
  test(`the share dialog is accessible (${variant.name})`, () =>
    playground.visit(variant, async (page) => {
      await share(page);
      await assertAccessible(page);
    }));
}

test("a link opens the same cluster at the same time in a new session", async () => {
  const sent = await playground.visit({}, async (page) => {
    await run(page, "kubectl create deployment web --image=nginx --replicas=2", "deployment.apps/web created");
    const dialog = await share(page);
    const note = dialog.locator(".share__note").first();
    assert.match(await note.innerText(), /\d+ characters.* 1 command/);
    return {
      link: await dialog.getByRole("textbox", { name: "Link" }).inputValue(),
      time: await page.locator(".position__time").innerText(),
    };
  });
  const { hash } = new URL(sent.link);
  assert.match(hash, /^#s1\./);
  await playground.visit({ hash }, async (page) => {
    await ready(page);
    await page.locator(".position__time", { hasText: sent.time }).waitFor();
    await page.locator(".legend__name", { hasText: "web" }).waitFor();
  });
});

test("Enter copies the link as soon as the dialog opens", () =>
  playground.visit({}, async (page) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await ready(page);
    await page.locator("#share-button").focus();
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").waitFor();
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Copied" }).waitFor();
    const copied = await page.evaluate(() => navigator.clipboard.readText());
    assert.match(copied, /#s1\./);
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await page.locator("#share-button:focus").waitFor();
  }));

test("the link stays selected if clipboard access is denied", () =>
  playground.visit({}, async (page) => {
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error("no"));
    });
    const dialog = await share(page);
    await dialog.getByRole("button", { name: "Copy link" }).click();
    await dialog.getByText("press Ctrl+C").waitFor();
    const selected = await page.evaluate(() => document.activeElement.value);
    assert.match(selected, /#s1\./);
  }));

test("the options change the link and every embed snippet", () =>
  playground.visit({}, async (page) => {
    const dialog = await share(page);
    const link = dialog.getByRole("textbox", { name: "Link" });
    await dialog.getByRole("radio", { name: "한국어" }).click();
    await dialog.getByRole("radio", { name: "Dark" }).click();
    await dialog.getByRole("checkbox", { name: "Terminal" }).click();
    assert.match(await link.inputValue(), /\?lang=ko&theme=dark#s1\./);
    const line = dialog.locator(".share__line");
    for (const [name, pattern] of [
      ["HTML", /^<iframe src="[^"]*embed\/\?lang=ko&amp;theme=dark&amp;view=placement,time,terminal&amp;map=[0-9.]+#s1/],
      ["Markdown", /^\[.*\]\(http.*\)$/],
      ["Docusaurus", /style=\{\{border: 0\}\}/],
      ["MkDocs", /^<iframe /],
      ["Jekyll", /^<div><iframe .*<\/div>$/],
      ["Notion", /^http\S+$/],
      ["Slides", /width="960"/],
    ]) {
      await dialog.getByRole("tab", { name }).click();
      assert.match(await line.innerText(), pattern, name);
    }
  }));

/** Presses a button of the share dialog and returns the file that it saves. */
async function saved(page, name) {
  const download = page.waitForEvent("download");
  await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  return readFileSync(await (await download).path());
}

/** Returns the text that an SVG draws, without white space. */
const drawnText = (svg) => String(svg).replace(/<title>.*?<\/title>|<[^>]*>|\s/g, "");

test("a picture shows the view on the screen, and is self-contained", () =>
  playground.visit({ size: { width: 1440, height: 600 } }, async (page) => {
    await run(page, "kubectl create deployment web --image=nginx", "deployment.apps/web created");
    for (const [view, part] of [
      ["Placement", ".legend__name"],
      ["Objects", ".objects__kind"],
      ["Raft", ".lamp__name"],
    ]) {
      await page.locator(".header").getByText(view, { exact: true }).click();
      const shown = await page.locator(`.centre ${part}:visible`).first().innerText();
      const size = await page.locator(".centre").boundingBox();
      await share(page);
      const svg = String(await saved(page, "SVG"));
      assert.ok(drawnText(svg).startsWith(`${view}·`), view);
      assert.ok(drawnText(svg).includes(shown.replace(/\s/g, "")), `${view} shows ${shown}`);
      assert.doesNotMatch(svg, /var\(|<script|href=|foreignObject|NaN/);
      const png = await saved(page, "PNG");
      assert.equal(png.readUInt32BE(16), 2 * Number(/ width="(\d+)"/.exec(svg)[1]));
      await page.keyboard.press("Escape");
      assert.deepEqual(await page.locator(".centre").boundingBox(), size);
    }
  }));

test("a picture can be copied, and its Markdown links to its view and moment", async () => {
  const sent = await playground.visit({ query: { view: "objects" } }, async (page) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await run(page, "kubectl create deployment web --image=nginx", "deployment.apps/web created");
    const dialog = await share(page);
    await dialog.getByRole("button", { name: "Copy image" }).click();
    await dialog.getByText("Copied").waitFor();
    assert.deepEqual(await page.evaluate(async () => (await navigator.clipboard.read())[0].types), ["image/png"]);
    await dialog.getByRole("radio", { name: "Start" }).click();
    await saved(page, "PNG");
    return {
      snippet: await dialog.getByRole("textbox", { name: "Markdown" }).inputValue(),
      time: await page.locator(".position__time").innerText(),
    };
  });
  const link = new URL(/^\[!\[Objects\]\(objects-[\w-]+\.png\)\]\((.*)\)$/.exec(sent.snippet)[1]);
  assert.equal(link.searchParams.get("view"), "objects");
  await playground.visit({ hash: link.hash }, (page) => page.locator(".position__time", { hasText: sent.time }).waitFor());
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
    assert.match(String(await saved(page, "Animated SVG")), /^<svg xmlns.*@keyframes.*master-1.*<\/svg>/s);
    assert.match(String((await saved(page, "Video")).subarray(0, 64)), /ftyp|webm/);
    assert.deepEqual(await place(), before);
  }));

test("the QR code can be enlarged to fill the window", () =>
  playground.visit({}, async (page) => {
    const dialog = await share(page);
    await dialog.getByRole("button", { name: "Enlarge" }).click();
    const large = page.locator(".share__large");
    assert.ok((await large.boundingBox()).width >= sizes.desktop.width);
    await page.keyboard.press("Escape");
    await large.waitFor({ state: "detached" });
    assert.ok(await dialog.isVisible(), "the dialog stays");
  }));

/** A third-party site on another origin, which serves the HTML that a test sets. */
const hostSite = { html: "" };
test.beforeAll(async () => {
  hostSite.server = createServer((_, response) => {
    response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end(hostSite.html);
  });
  await new Promise((ready) => hostSite.server.listen(0, "127.0.0.1", ready));
  hostSite.url = `http://127.0.0.1:${hostSite.server.address().port}/`;
});
test.afterAll(() => {
  hostSite.server.close();
  hostSite.server.closeAllConnections();
});

/** Serves `html` from that site and passes the page to `body`. */
function visitHostSite(html, body) {
  hostSite.html = `<!doctype html><html lang="en"><title>Course</title><body><main>${html}</main></body></html>`;
  return playground.visit({ path: hostSite.url }, body);
}

const frame = (query, attributes = "") =>
  `<iframe title="Cluster" width="600" height="400" ${attributes} src="${playground.server.url}?embed=1&lang=en&${query}"></iframe>`;

test("a sandboxed embed without storage shows its whole map", () =>
  visitHostSite(frame("view=placement,time", 'sandbox="allow-scripts"'), async (page) => {
    const cluster = page.frameLocator("iframe");
    await ready(cluster);
    await cluster.locator(".worker").nth(2).waitFor();
    const { height } = await cluster.locator(".canvas").boundingBox();
    const port = await cluster.locator(".stage__port").boundingBox();
    assert.ok(height <= port.height + 1, `${height} in ${port.height}`);
    await play(cluster).click();
    await pause(cluster).waitFor();
  }));

test("the host page gets keys and wheel until the embed is clicked, and again after Esc", () =>
  visitHostSite(`${frame("view=placement,time")}<p style="height:3000px"></p>`, async (page) => {
    await page.evaluate(() => {
      globalThis.pressed = [];
      addEventListener("keydown", (event) => globalThis.pressed.push(event.key));
    });
    const cluster = page.frameLocator("iframe");
    await ready(cluster);
    await cluster.locator(".worker").nth(2).waitFor();
    const pressed = () => page.evaluate(() => globalThis.pressed);
    await page.keyboard.press("ArrowRight");
    assert.deepEqual(await pressed(), ["ArrowRight"]);
    await page.mouse.move(300, 200);
    await page.mouse.wheel(0, 200);
    await page.waitForFunction(() => scrollY === 200);
    await page.evaluate(() => scrollTo(0, 0));
    await cluster.locator(".master").first().click();
    await page.keyboard.press("ArrowRight");
    assert.deepEqual(await pressed(), ["ArrowRight"], "the embed now receives the keys");
    await page.keyboard.press("Escape");
    await page.keyboard.press("Escape");
    await page.waitForFunction(() => document.activeElement.tagName !== "IFRAME");
    await page.keyboard.press("ArrowLeft");
    assert.deepEqual((await pressed()).at(-1), "ArrowLeft");
  }));

test("three embeds on one page each show their own panes", () =>
  visitHostSite(
    frame("view=raft") + frame("view=yaml,placement,time") + frame("view=terminal,record"),
    async (page) => {
      const cluster = (index) => page.frameLocator("iframe").nth(index);
      for (const index of [0, 1, 2]) await ready(cluster(index));
      await cluster(0).locator(".member--leader").waitFor();
      await cluster(1).locator(".editor").waitFor();
      await cluster(1).getByRole("button", { name: "Placement" }).click();
      await cluster(1).locator(".worker").nth(2).waitFor();
      await cluster(2).locator(".terminal__line, .terminal").first().waitFor();
      assert.equal(await cluster(2).locator(".time-bar").count(), 0);
    },
  ));

for (const variant of twins(variants)) {
  test(`embeds are accessible (${variant.name})`, () =>
    playground.visit(
      { ...variant, size: { width: 600, height: 400 }, query: { embed: "1", view: "placement,yaml,time" } },
      async (page) => {
        await ready(page);
        await assertAccessible(page);
      },
    ));
}

test("the sample page: poster, runnable YAML and the JavaScript API", () =>
  playground.visit({ path: "embed/sample.html" }, async (page) => {
    const poster = page.frameLocator("iframe").first();
    await poster.getByRole("link", { name: /Run this cluster/ }).click();
    await ready(poster);
    await poster.locator(".worker").nth(2).waitFor();
    await page.getByRole("button", { name: /Run it in a cluster/ }).click();
    const live = page.frameLocator("kube-orrery:last-of-type iframe").last();
    await ready(live);
    await live.locator(".worker").nth(2).waitFor();
    await page.getByRole("button", { name: "Scale to 5" }).click();
    await page.getByText("5 web pods are running.").waitFor();
  }));

test("an embed survives malformed messages", () =>
  playground.visit({ path: "embed/sample.html" }, async (page) => {
    const results = await page.evaluate(async () => {
      const { embed } = await import("./orrery.js");
      const cluster = embed("#place", { load: "eager", view: "placement" });
      await cluster.ready;
      for (const message of [null, 7, "x", {}, { orrery: 1 }, { id: {}, type: [] }, [[[]]]]) {
        cluster.frame.contentWindow.postMessage(message, "*");
      }
      const calls = [
        cluster.apply(12),
        cluster.exec({ toString: 1 }),
        cluster.seek(-1),
        cluster.seek(NaN),
        cluster.step(1e9),
        cluster.show("<b>"),
      ];
      const settled = await Promise.allSettled(calls);
      return [...settled.map(({ status }) => status), await cluster.getState()];
    });
    assert.deepEqual(results.slice(0, -1), Array(6).fill("rejected"));
    assert.match(results.at(-1), /^s1\./);
  }));

test("the shipped orrery.js is at most 6.1 kB gzipped", () => {
  const script = readFileSync(new URL("../../dist/embed/orrery.js", import.meta.url));
  assert.ok(gzipSync(script).length <= 6100);
});
