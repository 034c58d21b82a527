// Sharing: the share dialog, opening shared links, and embedding in other pages.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { gzipSync } from "node:zlib";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const play = (page) => page.locator(".transport").getByRole("button", { name: "Play" });
const pause = (page) => page.locator(".transport").getByRole("button", { name: "Pause" });

/** Opens the share dialog and returns it. */
async function share(page) {
  await ready(page);
  await page.locator("#share-button").click();
  const dialog = page.getByRole("dialog");
  await dialog.waitFor();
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

for (const variant of variants) {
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
    assert.match(await dialog.locator(".share__note").innerText(), /\d+ characters.* 1 command/);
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

test("exported images are self-contained", () =>
  playground.visit({}, async (page) => {
    const dialog = await share(page);
    const saved = async (name) => {
      const download = page.waitForEvent("download");
      await dialog.getByRole("button", { name }).click();
      return readFileSync(await (await download).path());
    };
    const svg = String(await saved("SVG"));
    assert.match(svg, /^<svg xmlns.*master-1.*<\/svg>/s);
    assert.doesNotMatch(svg, /var\(|<script|href=/);
    assert.equal((await saved("PNG")).subarray(1, 4).toString(), "PNG");
    assert.match(String(await saved("Animation")), /^<svg xmlns.*<\/svg>/s);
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

for (const variant of variants) {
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

test("the shipped orrery.js is at most 6 kB gzipped", () => {
  const script = readFileSync(new URL("../../dist/embed/orrery.js", import.meta.url));
  assert.ok(gzipSync(script).length <= 6000);
});
