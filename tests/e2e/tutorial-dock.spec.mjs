// The dock of a tutorial. The tests take the place of embed/tutorial.js, and use the frame's port.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { button } from "./lib/player.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, see } from "./lib/visitor.mjs";
import { eventually } from "./lib/wait.mjs";

const CREATE = "kubectl create deployment web --image=nginx:1.27 --replicas=3";
const SCALE = "kubectl scale deployment web --replicas=5";

/** Runs in the page, which is its own parent: keeps the port and its messages. */
function listen() {
  globalThis.received = [];
  addEventListener("message", ({ data, ports: [port] }) => {
    if (data.type !== "ready") return;
    port.onmessage = (event) => globalThis.received.push(event.data);
    globalThis.port = port;
  });
}

const send = (page, value) => page.evaluate((it) => globalThis.port.postMessage({ id: 1, type: "tutorial", value: it }), value);
const received = (page) => page.evaluate(() => globalThis.received);
const events = async (page, type) => (await received(page)).filter((it) => it.type === type).map((it) => it.value);
const assertLast = (page, type, value) => eventually(async () => assert.equal((await events(page, type)).at(-1), value));

/** Waits until a block has a state, and returns its event. */
function reach(page, block, state) {
  return eventually(async () => {
    const view = (await events(page, "block")).findLast((it) => it.block === block);
    assert.equal(view?.state, state);
    return view;
  });
}

async function run(page, block, state = "done") {
  await send(page, { action: "run", block });
  return reach(page, block, state);
}

/** Opens the dock of a page that has one block for each of `commands`. */
function withDock(commands, options, body) {
  const query = { embed: "1", tutorial: "1" };
  const prepare = (page) => page.addInitScript(listen);
  return playground.visit({ query, size: { width: 500, height: 900 }, prepare, ...options }, async (page) => {
    await page.waitForFunction(() => "port" in globalThis);
    await send(page, { action: "page", id: "lab", blocks: commands.map((text) => ({ language: "bash", text })) });
    await reach(page, commands.length - 1, "idle");
    return body(page);
  });
}

test("the dock numbers what a block made, rewinds to a block and resets", () =>
  withDock([CREATE, SCALE], {}, async (page) => {
    const entries = await page.evaluate(() => history.length);
    assert.match((await run(page, 0)).output, /deployment.apps\/web created/);
    await see(page, ".tutorial__ready", "3/3 ready");
    await run(page, 1);
    await see(page, ".tutorial__caption", "You scaled web from 3 to 5 pods");
    await see(page, ".tutorial__ready", "5/5 ready");
    assert.deepEqual(await page.locator(".pod > .tutorial__number").allTextContents(), ["Block 2", "Block 2"]);
    await see(page, ".pod-box", "nginx:1.27");
    assert.equal(await page.locator(":focus").count(), 0);
    await assertAccessible(page);

    await button(page, "Rewind to here").click();
    await see(page, ".tutorial__ready", "3/3 ready");
    await see(page, ".tutorial__caption", "You created deployment/web");
    await page.locator(".embed__open").focus();
    const address = await page.locator(".embed__open").getAttribute("href");
    assert.match(address, /#s1\./);
    assert.doesNotMatch(address, /tutorial=/);

    await button(page, "Reset").click();
    await reach(page, 0, "idle");
    await see(page, ".tutorial__caption", "Run a block");
    await assertLast(page, "state", "");
    assert.equal(await page.evaluate(() => history.length), entries);
  }));

test("a sheet shows thirty pods of another namespace, and folds to its caption", () => {
  const block = "kubectl create ns shop\nkubectl -n shop create deployment web --image=nginx --replicas=30";
  return withDock([block], { lang: "ko", theme: "dark", size: { width: 390, height: 290 } }, async (page) => {
    await send(page, { action: "layout", layout: "sheet" });
    await run(page, 0);
    await see(page, ".tutorial__ready", "30/30");
    assert.deepEqual(await hidden(page, ".pod-card", 30), []);
    await assertAccessible(page);

    await button(page, "클러스터 접기").click();
    await assertLast(page, "fold", true);
    await send(page, { action: "layout", layout: "folded" });
    await page.setViewportSize({ width: 390, height: 52 });
    await button(page, "클러스터 펼치기").click();
    await assertLast(page, "fold", false);
    assert.deepEqual(await hidden(page, ".tutorial__ready"), []);
  });
});

test("the reader types beside a block that streams, and the page's files stay as they are", () =>
  withDock(["echo of-the-page > deployment.yaml", "kubectl get nodes -w"], {}, async (page) => {
    await run(page, 0);
    await run(page, 1, "running");
    await button(page, /command of your own/).click();
    await see(page, ".shells__tab", "Shell 2");
    await enter(page, "cat deployment.yaml");
    await see(page, ".terminal__line", /^of-the-page$/);
  }));

test("an edit and a download unfold the dock and wait for the reader", () =>
  withDock(["kubectl edit namespace default", "kubectl apply -f https://k8s.io/examples/pod.yaml"], {}, async (page) => {
    await run(page, 0, "running");
    await see(page, ".cm-content", "kind: Namespace");
    await button(page, "Discard").click();
    await reach(page, 0, "done");
    await run(page, 1, "running");
    await button(page.getByRole("dialog"), "Cancel").click();
    await reach(page, 1, "failed");
    assert.deepEqual(await events(page, "fold"), [false, false]);
  }));

test("a hundred blocks are one tab stop, and a bad request gets an error", () => {
  const commands = Array.from({ length: 100 }, (_, at) => `echo ${at}`);
  return withDock(commands, {}, async (page) => {
    await page.locator('.tutorial__reveal[tabindex="0"]').press("End");
    await page.keyboard.press("Enter");
    await assertLast(page, "reveal", 99);
    await send(page, { action: "run", block: -1 });
    await eventually(async () => assert.ok((await received(page)).some((it) => it.error === "block: expected an index")));
  });
});
