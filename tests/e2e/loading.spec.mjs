// How the page loads, and what it keeps when a download stalls or fails, or the engine crashes.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { constants, gunzipSync } from "node:zlib";
import { assertAccessible } from "./lib/accessibility.mjs";
import { apart, inView, uncut, violations } from "./lib/layout.mjs";
import { failures, files, hold, outage } from "./lib/network.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { cases, daily, isExhaustive, twins } from "./lib/scope.mjs";
import { chooseFrom, nodes, output, paste, printed, run, see } from "./lib/screen.mjs";
import { dist } from "./lib/server.mjs";
import { playground, test, usePlayground } from "./lib/test.mjs";
import { elapse, eventually, idle, ready } from "./lib/wait.mjs";

const MANIFEST = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: early\n";
const EDITOR_SCRIPT = /\/editor\.js$/;

const downloadError = (page) => page.locator("#download-error");
const retry = (page) => page.locator("#download-retry");
const editorLines = (page) => page.locator(".cm-line").allTextContents();

/** Returns a function that counts the server's requests from now on that match a pattern. */
function requestCounter() {
  const { requests } = playground.server;
  const start = requests.length;
  return (pattern) => requests.slice(start).filter((path) => pattern.test(path)).length;
}

/** Applies a manifest and types commands, each of which depends on the one before. */
async function queueWork(page) {
  await page.locator(".editor__area").click();
  await paste(page, MANIFEST);
  await page.locator("#apply").click();
  await run(page, "kubectl create configmap first -n early --from-literal=color=blue");
  await run(page, "kubectl label configmap first -n early step=second");
  await run(page, "kubectl get configmap -n early -l step=second -o name");
  assert.equal(await output(page, /created|labeled/).count(), 0, "nothing ran");
}

/** Asserts that the work of `queueWork` ran once and in order, and that the editor kept its text. */
async function assertWorkDone(page) {
  await printed(page, /^configmap\/first$/);
  await idle(page);
  assert.deepEqual(await output(page, /early|first/).allTextContents(), [
    "namespace/early created",
    "configmap/first created",
    "configmap/first labeled",
    "configmap/first",
  ]);
  assert.equal(await page.locator(".terminal__line--error, .terminal__queued").count(), 0);
  assert.deepEqual(await editorLines(page), MANIFEST.split("\n"));
}

async function assertFirstCluster(page) {
  await nodes(page).nth(2).waitFor();
  const names = await nodes(page).evaluateAll((all) => all.map((node) => node.dataset.node));
  assert.deepEqual(names, ["node-1", "node-2", "node-3"]);
  assert.match(await page.locator("#map-masters").textContent(), /3/);
}

/** Asserts that the download error is an alert in the language `lang`, and not a crash. */
async function assertDownloadError(page, lang) {
  await retry(page).waitFor();
  assert.equal(await downloadError(page).getAttribute("role"), "alert");
  const label = await retry(page).innerText();
  const message = (await downloadError(page).innerText()).replace(label, "").trim();
  assert.notEqual(message, "");
  for (const text of [message, label]) assert.equal(/[가-힣]/.test(text), lang === "ko", text);
  assert.doesNotMatch(await page.locator("body").innerText(), /WebAssembly/i);
  assert.ok(await page.locator("#rescue").isHidden());
}

/** Ends the outage, presses Retry and waits for the cluster. The page may reload meanwhile. */
async function recover(page, download) {
  download.repair();
  await retry(page).click();
  await downloadError(page).waitFor({ state: "hidden" });
  await ready(page);
  await assertFirstCluster(page);
  assert.ok(await downloadError(page).isHidden());
}

/** Runs in the page: collects every text that the map shows. */
function recordMap() {
  globalThis.shown = new Set();
  const read = () => globalThis.shown.add(document.querySelector(".map")?.innerText ?? "");
  new MutationObserver(read).observe(document, { subtree: true, childList: true, characterData: true });
}

test("the map comes before the engine, work waits for it, and a crash keeps the editor's text", async () => {
  const engine = hold(files.engineWasm);
  const requested = requestCounter();
  const extras = /\/(editor\.js|descriptions\.txt)$/;
  await playground.visit({ prepare: engine.prepare }, async (page) => {
    await assertFirstCluster(page);
    await idle(page);
    assert.equal(requested(extras), 0, "nothing competes with the engine's download");
    await queueWork(page);
    assert.equal(await page.locator(".page[data-booting]").count(), 1);
    assert.ok(await downloadError(page).isHidden(), "a slow download is no error");
    await see(page, ".terminal__queued", /^kubectl /);
    await see(page, ".problems__none", "Not checked yet");
    engine.release();
    await assertWorkDone(page);
    await assertFirstCluster(page);
    assert.equal(requested(extras), 1, "only the editor follows");

    await page.evaluate(() => dispatchEvent(new ErrorEvent("error", { error: new WebAssembly.RuntimeError("unreachable") })));
    await page.locator("#rescue").waitFor();
    assert.ok((await page.locator("#rescue-yaml").inputValue()).includes(MANIFEST));
    assert.match(await page.locator("#rescue-report").inputValue(), /unreachable/);
    assert.ok(await downloadError(page).isHidden());
  });
});

test("a starting cluster shows no failure, and CodeMirror takes over the caret and the selection", async () => {
  const visit = (hash, before, after) => {
    const editor = hold(EDITOR_SCRIPT);
    const prepare = (page) => Promise.all([editor.prepare(page), page.addInitScript(recordMap)]);
    return playground.visit({ prepare, hash, realTime: true }, async (page) => {
      await page.locator(".page:not([data-booting])").waitFor();
      await before(page.locator(".editor__area"));
      editor.release();
      await ready(page);
      await after(page.keyboard);
      const shown = await page.evaluate(() => [...globalThis.shown].join(" "));
      assert.match(shown, /node-1/);
      assert.doesNotMatch(shown, /NotReady|no pod|down/);
      return editorLines(page);
    });
  };
  const untouched = await visit("", (area) => area.focus(), (keyboard) => keyboard.insertText("# "));
  assert.equal(untouched[0], "# apiVersion: apps/v1");

  const selectTwoLetters = async (area) => {
    await area.fill("# 한글 🙂\nkind: Pod");
    await area.press("Shift+ArrowLeft");
    await area.press("Shift+ArrowLeft");
  };
  const replaceThreeLetters = (keyboard) => keyboard.press("Shift+ArrowLeft").then(() => keyboard.insertText("Job"));
  assert.deepEqual(await visit("example=deployment", selectTwoLetters, replaceThreeLetters), ["# 한글 🙂", "kind: Job"]);
});

for (const [index, variant] of twins(variants).entries()) {
  const fail = Object.values(failures)[index];
  test(`a failed download is retried only on request, and the text and commands are kept (${variant.name})`, async () => {
    const engine = outage(files.engineWasm, fail);
    await playground.visit({ ...variant, ...engine.options }, async (page) => {
      await assertDownloadError(page, variant.lang);
      await assertAccessible(page);
      await queueWork(page);
      await elapse(page, 6000);
      assert.equal(engine.requests(), 1);
      await Promise.all([page.waitForRequest(files.engineWasm), retry(page).click()]);
      await assertDownloadError(page, variant.lang);
      await recover(page, engine);
      assert.equal(engine.requests(), 3);
      await assertWorkDone(page);
    });

    const ui = outage(files.pageWasm, fail);
    await playground.visit({ ...variant, ...ui.options, waitFor: "#download-error" }, async (page) => {
      // The static shell shows its hint about a slow start after eight seconds.
      await elapse(page, 8500);
      await assertDownloadError(page, variant.lang);
      await assertAccessible(page);
      assert.equal(ui.requests(), 1);
      await recover(page, ui);
    });
  });
}

test("Retry recovers from the loss of any other file, also in an embed", async () => {
  const failAndRecover = (file, fail, options, body) => {
    const download = outage(files[file], fail);
    return playground.visit({ ...options, ...download.options, waitFor: "#download-error" }, async (page) => {
      await assertDownloadError(page, "en");
      if (isExhaustive) await assertAccessible(page);
      await recover(page, download);
      await body?.(page);
    });
  };
  for (const file of cases(["pageScript", "engineScript", "lessons"], ["examples"])) {
    for (const fail of cases([failures.aborted], [failures["not found"]])) {
      await test.step(file, () => failAndRecover(file, fail, {}, (page) => run(page, "kubectl get nodes", "control-plane")));
    }
  }
  const embed = { query: { embed: "1" }, size: { width: 600, height: 400 } };
  for (const file of cases(["examples"], ["engineWasm", "pageWasm", "pageScript"])) {
    await test.step(`${file} in an embed`, () => failAndRecover(file, failures["not found"], embed));
  }
});

/** A connection on which the next response for a file stops halfway. */
const stalling = {
  /** Returns what the server sees of that download: its `requests`, the bytes `sent`, and whether it `isClosed`. `trickle` sends more. */
  next(pattern) {
    return (this.stall = { pattern, requests: 0, isClosed: false });
  },
  send(response, body) {
    const { stall } = this;
    if (!stall?.pattern.test(response.req.url) || ++stall.requests > 1) return response.end(body);
    stall.sent = body.subarray(0, body.length / 2);
    stall.trickle = (at) => response.write(body.subarray(stall.sent.length + at * 1000, stall.sent.length + (at + 1) * 1000));
    response.on("close", () => (stall.isClosed = true)).write(stall.sent);
  },
};
const stallingSite = usePlayground({ connection: stalling, gzip: true, cacheable: true });

test("a slow download shows its progress, and a stalled one starts again without losing the work", daily, async () => {
  const engine = stalling.next(files.engineWasm);
  const [variant] = variants;
  await stallingSite.visit({ ...variant, size: sizes.laptop, cold: true, failedLoads: [files.engineWasm] }, async (page) => {
    const bar = page.getByRole("progressbar", { name: "다운로드 진행률" });
    await bar.waitFor();
    const [pageSize, engineSize] = [files.pageWasm, files.engineWasm].map((pattern) => {
      const path = stallingSite.server.requests.find((path) => pattern.test(path));
      return readFileSync(join(dist, path.slice(new URL(stallingSite.server.url).pathname.length))).length;
    });
    const arrived = gunzipSync(engine.sent, { finishFlush: constants.Z_SYNC_FLUSH }).length;
    const percent = (100 * (pageSize + arrived)) / (pageSize + engineSize);
    await eventually(async () => assert.ok(Math.abs((await bar.getAttribute("value")) - percent) < 2, "it counts uncompressed bytes"));
    await queueWork(page);

    for (let second = 0; second < 11; second += 1) {
      engine.trickle(second);
      await elapse(page, 1000);
    }
    assert.match(await page.locator("#notices").innerText(), /^다운로드 중…\s+\d+%$/, "a trickle is no stall");

    await see(page, "#download-stalled", "다운로드가 멈췄습니다");
    await assertAccessible(page);
    for (const size of [sizes.phone, sizes.laptop]) {
      await page.setViewportSize(size);
      const rules = [inView("#download-restart"), uncut("#download-stalled"), apart("#notices", ".page")];
      await eventually(async () => assert.deepEqual(await violations(page, rules), []));
    }
    assert.equal(engine.requests, 1, "it starts again only on request");
    await page.locator("#download-restart").click();
    await assertWorkDone(page);
    assert.deepEqual([engine.requests, engine.isClosed], [2, true]);
    await bar.waitFor({ state: "hidden" });
    assert.equal(await page.locator("#notices").innerText(), "");
  });
});

for (const file of cases(["pageWasm"], ["engineScript", "examples"])) {
  test(`an embed recovers from a stalled download (${file})`, async () => {
    const download = stalling.next(files[file]);
    // The page cannot abort an import or a preload.
    const failedLoads = file === "examples" ? [files[file]] : [];
    const embed = { query: { embed: "1" }, size: { width: 700, height: 420 }, cold: true, waitFor: "#download-stalled", failedLoads };
    await stallingSite.visit(embed, async (page) => {
      assert.match(await page.locator("#notices").innerText(), /^The download has stalled\s+Try again$/);
      await page.locator("#download-restart").click();
      await ready(page);
      await assertFirstCluster(page);
      assert.equal(download.requests, 2);
      await page.locator("#download-progress").waitFor({ state: "hidden" });
    });
  });
}

/** Runs in the page. Chromium does this to concurrent downloads that are too large for its cache. */
function breakCachedEngine() {
  const original = fetch;
  globalThis.fetch = async (url, options) => {
    if (!/engine-.*wasm$/.test(url) || options?.cache === "no-store") return original(url, options);
    globalThis.wasBrokenOff = true;
    const body = new ReadableStream({ pull: (stream) => stream.error(new TypeError("Failed to fetch")) });
    return new Response(body, { headers: { "content-type": "application/wasm" } });
  };
}

/** Runs in the page: makes the engine panic, and returns what it logs and throws. */
async function sendInvalidMessage() {
  const logged = [];
  console.error = (message) => logged.push(message);
  const engine = await globalThis.orrery.files.engine();
  try {
    engine.handle(new Uint8Array([255]));
  } catch (error) {
    logged.push(error.name);
  }
  return logged.join("\n");
}

test("the page copes with a broken cache, a missing preview and edited lessons, and reports a panic", () => {
  const edited = "A lesson with an edited title";
  const prepare = async (page) => {
    await page.addInitScript(breakCachedEngine);
    const html = { contentType: "text/html", body: "<!doctype html><title>Not found</title>" };
    await page.route(/\/preview-[^/]+\.bin/, (route) => route.fulfill(html));
    await page.route(files.lessons, async (route) => {
      const response = await route.fetch();
      const body = (await response.text()).replaceAll("Spreading a Deployment’s pods", edited);
      await route.fulfill({ response, body });
    });
  };
  return playground.visit({ prepare }, async (page) => {
    await run(page, "kubectl get namespaces", "kube-system");
    assert.ok(await page.evaluate(() => globalThis.wasBrokenOff));
    assert.ok(await downloadError(page).isHidden());
    await chooseFrom(page, "#library", edited);
    await page.locator(".player__steps [aria-current]").waitFor();

    await idle(page);
    assert.match(await page.evaluate(sendInvalidMessage), /panicked at[^]*RuntimeError/);
    await page.locator("#rescue").waitFor();
    assert.match(await page.locator("#rescue-report").inputValue(), /page and engine come from one build/);
  });
});
