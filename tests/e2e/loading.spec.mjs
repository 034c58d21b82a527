// How the page loads: the preview shown before the engine, failed downloads, and the examples file.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { failures, files, hold, outage } from "./lib/network.mjs";
import { variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, idle, ready } from "./lib/wait.mjs";

const manifest = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: early\n";

const editor = (page) => page.locator(".cm-content");
const output = (page) => page.locator(".terminal__line:not(.terminal__line--prompt)");
const downloadError = (page) => page.locator("#download-error");
const retry = (page) => page.locator("#download-retry");

async function write(page, text) {
  await editor(page).click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

async function run(page, line) {
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
}

/** Applies a manifest and types commands, each of which depends on the one before. */
async function queueWork(page) {
  await page.locator(".editor__area").click();
  await write(page, manifest);
  await page.getByRole("button", { name: /^(Apply|적용)/ }).click();
  await run(page, "kubectl create configmap first -n early --from-literal=color=blue");
  await run(page, "kubectl label configmap first -n early step=second");
  await run(page, "kubectl get configmap -n early -l step=second -o name");
  assert.equal(await output(page).filter({ hasText: /created|labeled/ }).count(), 0, "nothing ran");
}

/** Asserts that the work of `queueWork` ran once and in order, and that the editor kept its text. */
async function assertWorkDone(page) {
  await output(page).filter({ hasText: /^configmap\/first$/ }).waitFor();
  await idle(page);
  const lines = (await output(page).allInnerTexts()).map((line) => line.trim());
  assert.deepEqual(lines.filter((line) => /early|first/.test(line)), [
    "namespace/early created",
    "configmap/first created",
    "configmap/first labeled",
    "configmap/first",
  ]);
  assert.equal(await page.locator(".terminal__line--error").count(), 0);
  assert.equal((await editor(page).innerText()).trim(), manifest.trim());
}

/** Asserts that the map shows each machine of the first cluster exactly once. */
async function assertFirstCluster(page) {
  for (const [card, prefix] of [[".master", "master"], [".worker", "node"]]) {
    await page.locator(card).nth(2).waitFor();
    const names = await page.locator(`${card} .card__name`).allInnerTexts();
    assert.deepEqual(names.sort(), [1, 2, 3].map((number) => `${prefix}-${number}`));
  }
}

/** Waits for the download error and asserts that it is accessible and in the language `lang`. */
async function assertDownloadError(page, lang = "en") {
  await downloadError(page).waitFor();
  await retry(page).waitFor();
  assert.equal(await downloadError(page).getAttribute("role"), "alert");
  const message = await downloadError(page).innerText();
  const label = await retry(page).innerText();
  assert.notEqual(message.replace(label, "").trim(), "", "there is a message besides the button");
  for (const text of [message.replace(label, ""), label]) {
    assert.equal(/[가-힣]/.test(text), lang === "ko", `"${text}" is in the page's language`);
  }
  assert.doesNotMatch(message, /WebAssembly/i);
  assert.equal(await page.locator("#rescue").isVisible(), false, "it is not reported as a crash");
  await assertAccessible(page);
}

/** Ends the outage, clicks Retry and waits for the cluster. The page may reload meanwhile. */
async function recover(page, download) {
  download.repair();
  await retry(page).click();
  await downloadError(page).waitFor({ state: "hidden" });
  await ready(page);
  await assertFirstCluster(page);
  assert.equal(await downloadError(page).isVisible(), false);
}

async function assertRunsCommands(page) {
  await run(page, "kubectl get nodes");
  await output(page).filter({ hasText: "control-plane" }).first().waitFor();
}

test("the first cluster is shown before the engine loads, and commands wait for it", () => {
  const { prepare, release } = hold(files.engineWasm);
  return playground.visit({ prepare }, async (page) => {
    await assertFirstCluster(page);
    await queueWork(page);
    assert.equal(await page.locator(".page[data-booting]").count(), 1, "still booting");
    assert.equal(await downloadError(page).isVisible(), false, "a slow download is no error");
    assert.match(await page.locator(".terminal__queued").first().innerText(), /^kubectl /);
    assert.equal(await page.locator(".problems__none").innerText(), "Not checked yet");
    release();
    await ready(page);
    await page.locator(".terminal__queued").first().waitFor({ state: "detached" });
    await assertWorkDone(page);
    await assertFirstCluster(page);
  });
});

for (const [failure, fail] of Object.entries(failures)) {
  test(`Retry loads the engine and keeps text and queued commands (${failure})`, () => {
    const download = outage(files.engineWasm, fail);
    return playground.visit(download.options, async (page) => {
      await assertDownloadError(page);
      await queueWork(page);
      await recover(page, download);
      await assertWorkDone(page);
    });
  });
}

test("the page starts if the server answers a request for the preview with HTML", () => {
  const html = { contentType: "text/html", body: "<!doctype html><title>Not found</title>" };
  const prepare = (page) => page.route(/\/preview-[^/]+\.bin/, (route) => route.fulfill(html));
  return playground.visit({ prepare }, async (page) => {
    await run(page, "kubectl get namespaces");
    await output(page).filter({ hasText: "kube-system" }).waitFor();
  });
});

test("a failed engine download is retried only on request, and can fail again", () => {
  const download = outage(files.engineWasm, failures["not found"]);
  return playground.visit(download.options, async (page) => {
    await downloadError(page).waitFor();
    await run(page, "kubectl get namespaces");
    await elapse(page, 6000);
    assert.equal(download.requests(), 1, "no automatic retry");
    const failedAgain = page.waitForResponse(files.engineWasm);
    await retry(page).click();
    await failedAgain;
    await assertDownloadError(page);
    assert.equal(download.requests(), 2);
    await recover(page, download);
    assert.equal(download.requests(), 3);
    await output(page).filter({ hasText: "kube-system" }).waitFor();
  });
});

// The error appears over the page when the engine fails, and over the static shell otherwise.
for (const file of ["engineWasm", "pageWasm"]) {
  for (const variant of twins(variants)) {
    test(`the download error is translated and accessible (${file}, ${variant.name})`, () => {
      const { options } = outage(files[file], failures["not found"]);
      const waitFor = file === "engineWasm" ? ".editor__area" : "#download-error";
      return playground.visit({ ...variant, ...options, waitFor }, (page) =>
        assertDownloadError(page, variant.lang),
      );
    });
  }
}

for (const file of ["pageWasm", "pageScript", "engineScript", "examples", "lessons"]) {
  for (const [failure, fail] of Object.entries(failures)) {
    test(`Retry recovers from a failed download (${file}, ${failure})`, () => {
      const download = outage(files[file], fail);
      const options = { ...download.options, waitFor: "#download-error" };
      return playground.visit(options, async (page) => {
        await assertDownloadError(page);
        await recover(page, download);
        await assertRunsCommands(page);
      });
    });
  }
}

for (const file of ["engineWasm", "pageWasm", "pageScript", "examples"]) {
  test(`Retry recovers from a failed download in an embed (${file})`, () => {
    const download = outage(files[file], failures["not found"]);
    const embed = { query: { embed: "1" }, size: { width: 600, height: 400 } };
    const options = { ...download.options, ...embed, waitFor: "#download-error" };
    return playground.visit(options, async (page) => {
      await assertDownloadError(page);
      await recover(page, download);
    });
  });
}

test("a failed download of the page is not retried, nor later blamed on WebAssembly", () => {
  const download = outage(files.pageWasm, failures.aborted);
  return playground.visit({ ...download.options, waitFor: "#download-error" }, async (page) => {
    // The shell shows its hint about a slow start after eight seconds.
    await elapse(page, 8500);
    assert.doesNotMatch(await page.locator("body").innerText(), /WebAssembly/i);
    assert.equal(download.requests(), 1, "no automatic retry");
  });
});

test("the editor and the API reference are requested only once the engine has arrived", () => {
  const { prepare, release } = hold(files.engineWasm);
  const { requests } = playground.server;
  const start = requests.length;
  const asked = () => requests.slice(start).filter((path) => /\/(editor\.js|descriptions\.txt)$/.test(path));
  return playground.visit({ prepare }, async (page) => {
    await assertFirstCluster(page);
    await idle(page);
    assert.deepEqual(asked(), []);
    release();
    await ready(page);
    assert.equal(asked().length, 2);
  });
});

test("the editor also arrives if the cluster plays from the start", () => {
  const { prepare, release } = hold(files.engineWasm);
  return playground.visit({ prepare }, async (page) => {
    await page.getByRole("button", { name: /^Apply/ }).click();
    await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
    release();
    await page.locator(".pod__face", { hasText: "Running" }).first().waitFor();
    await editor(page).waitFor();
    assert.match(await editor(page).innerText(), /kind: Deployment/);
  });
});

test("the caret of an untouched file is at its start, also in CodeMirror", () => {
  const { prepare, release } = hold(/\/editor\.js$/);
  return playground.visit({ prepare }, async (page) => {
    await page.locator(".editor__area").focus();
    release();
    await ready(page);
    await page.keyboard.insertText("# ");
    assert.equal(await page.locator(".cm-line").first().innerText(), "# apiVersion: apps/v1");
  });
});

test("the selection survives when CodeMirror replaces the text area", () => {
  const { prepare, release } = hold(/\/editor\.js$/);
  return playground.visit({ prepare }, async (page) => {
    await page.locator(".editor__area").fill("# 한글 🙂\nkind: Pod");
    for (let letter = 0; letter < 2; letter += 1) await page.keyboard.press("Shift+ArrowLeft");
    release();
    await ready(page);
    await page.keyboard.press("Shift+ArrowLeft");
    await page.keyboard.insertText("Job");
    assert.deepEqual(await page.locator(".cm-line").allInnerTexts(), ["# 한글 🙂", "kind: Job"]);
  });
});

test("a download that the browser's cache breaks off is repeated without the cache", () => {
  // Chromium does this to concurrent downloads of a file that is too large for its cache.
  const breakCachedEngine = () => {
    const original = fetch;
    globalThis.fetch = async (url, options) => {
      if (!/engine-.*wasm$/.test(url) || options?.cache === "no-store") return original(url, options);
      globalThis.wasBrokenOff = true;
      const body = new ReadableStream({ pull: (stream) => stream.error(new TypeError("Failed to fetch")) });
      return new Response(body, { headers: { "content-type": "application/wasm" } });
    };
  };
  return playground.visit({ prepare: (page) => page.addInitScript(breakCachedEngine) }, async (page) => {
    await ready(page);
    assert.ok(await page.evaluate(() => globalThis.wasBrokenOff));
    assert.ok(await page.locator("#download-error").isHidden());
  });
});

test("the engine is downloaded once from a host that sends no cache headers", () => {
  const { requests } = playground.server;
  const start = requests.length;
  return playground.visit({ cold: true }, async (page) => {
    await ready(page);
    await page.getByRole("button", { name: "Run an example" }).click();
    await page.locator(".pod__face", { hasText: "Running" }).nth(2).waitFor();
    await assertRunsCommands(page);
    assert.equal(requests.slice(start).filter((path) => files.engineWasm.test(path)).length, 1);
  });
});

test("a lesson edited in the lessons file appears in the library", () => {
  const [title, edited] = ["Spreading a Deployment’s pods", "A lesson with an edited title"];
  let wasFound = false;
  const prepare = (page) =>
    page.route(files.lessons, async (route) => {
      const response = await route.fetch();
      const text = await response.text();
      wasFound = text.includes(title);
      await route.fulfill({ response, body: text.replaceAll(title, edited) });
    });
  return playground.visit({ prepare }, async (page) => {
    await ready(page);
    assert.ok(wasFound, `the lessons file contains "${title}"`);
    await page.locator("#library").click();
    const lesson = page.getByRole("menuitem", { name: edited });
    await lesson.waitFor();
    assert.equal(await page.getByRole("menuitem", { name: title }).count(), 0);
    await lesson.click();
    await page.locator(".player__steps [aria-current]").waitFor();
  });
});

test("a wasm trap shows the rescue panel with the editor's text, not the download error", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await write(page, manifest);
    await idle(page);
    await page.evaluate(() => {
      const error = new WebAssembly.RuntimeError("unreachable");
      dispatchEvent(new ErrorEvent("error", { error }));
    });
    await page.locator("#rescue").waitFor();
    assert.ok((await page.locator("#rescue-yaml").inputValue()).includes(manifest));
    assert.match(await page.locator("#rescue-report").inputValue(), /unreachable/);
    assert.equal(await downloadError(page).isVisible(), false);
  }));

test("a panic in the engine's module shows the rescue panel with its message", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await idle(page);
    const logged = await page.evaluate(async () => {
      const logged = [];
      console.error = (message) => logged.push(message);
      const engine = await orrery.files.engine();
      try {
        engine.handle(new Uint8Array([255]));
      } catch (error) {
        logged.push(error.name);
      }
      return logged;
    });
    assert.match(logged.join("\n"), /panicked at[^]*RuntimeError/);
    await page.locator("#rescue").waitFor();
    assert.match(await page.locator("#rescue-report").inputValue(), /page and engine come from one build/);
  }));

test("a cluster that is starting shows no failure", async () => {
  const prepare = (page) =>
    page.addInitScript(() => {
      window.shown = new Set();
      const read = () => window.shown.add(document.querySelector(".canvas")?.innerText ?? "");
      new MutationObserver(read).observe(document, { subtree: true, childList: true, characterData: true });
    });
  for (const hash of ["", "example=deployment"]) {
    await playground.visit({ prepare, hash, realTime: true }, async (page) => {
      await ready(page);
      const shown = await page.evaluate(() => [...window.shown].join(" "));
      assert.match(shown, /node-1/);
      assert.doesNotMatch(shown, /NotReady|no pod|down/);
    });
  }
});
