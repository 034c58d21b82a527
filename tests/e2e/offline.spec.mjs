// The service worker: a visit without a network, a new build under an open tab, and who gets none.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { Profile } from "./lib/browser.mjs";
import { installClock } from "./lib/clock.mjs";
import { watchErrors } from "./lib/errors.mjs";
import { apply, playUntil, pods } from "./lib/screen.mjs";
import { dist, startServer } from "./lib/server.mjs";
import { test } from "./lib/test.mjs";
import { elapse, eventually, ready } from "./lib/wait.mjs";

const addWorker = fileURLToPath(new URL("../../web/offline/add.mjs", import.meta.url));
/** A page of the build that is quick to open. */
const MANUAL = "docs/";
/** A file whose name is the same in every build. */
const SHEET = "lazy/map.css";
/** Longer than the page waits, after its cluster is up, before it registers the worker. */
const REGISTRATION_MS = 2500;

/** Serves `files` with their worker to a new browser context. `body` gets the server and a function that opens a tab. */
async function withSite(browser, files, body) {
  const server = await startServer({ files, serviceWorker: true });
  const profile = await Profile.open(browser, { serviceWorkers: "allow" });
  const checks = [];
  async function open(path, prepare) {
    const page = await profile.context.newPage();
    checks.push(watchErrors(page, []));
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.addInitScript(installClock);
    await prepare?.(page);
    await page.goto(String(new URL(path, server.url)));
    return page;
  }
  try {
    await body(server, open);
    for (const assertNoErrors of checks) assertNoErrors();
  } finally {
    await profile.close();
    server.close();
  }
}

/** Returns a copy of the build that a test may change. It lacks most pages and lessons, to install quickly. */
function copyBuild() {
  const files = test.info().outputPath("site/");
  const omitted = /\.br$|^(lessons|lazy\/lessons|docs\/(?!index).*\.html|docs\/files)$/;
  cpSync(dist, files, { recursive: true, filter: (path) => !omitted.test(relative(dist, path)) });
  execFileSync(process.execPath, [addWorker, files]);
  return files;
}

const isControlled = (page) => page.evaluate(() => navigator.serviceWorker.controller !== null);
/** The worker first stores more than a thousand files, while other tests share the cores. */
const INSTALL_MS = 240_000;
const controlled = (page) => eventually(async () => assert.ok(await isControlled(page)), INSTALL_MS);
const read = (page, url) => page.evaluate(async (url) => (await fetch(url)).text(), url);
const cacheNames = (page) => page.evaluate(() => caches.keys());

/** Looks for a new build, and returns the state in which its installation ends. */
const update = (page) =>
  page.evaluate(async () => {
    const registration = await navigator.serviceWorker.getRegistration();
    await registration.update();
    const worker = registration.installing ?? registration.waiting;
    while (worker?.state === "installing") await new Promise((resolve) => (worker.onstatechange = resolve));
    return worker?.state ?? "redundant";
  });

test("after one visit, the playground, its lessons and the manual work without a network", ({ browser }) =>
  withSite(browser, dist, async (server, open) => {
    const first = await open("");
    await controlled(first);
    const position = (pattern) => server.requests.findIndex((path) => pattern.test(path));
    assert.ok(position(/\/editor\.js$/) < position(/\/service-worker\.js$/), "the visit's own files come first");
    server.close();

    await first.goto(`${server.url}#example=figure-8`);
    await first.locator("#player-heading").waitFor();
    assert.equal(await read(first, `${SHEET}?retry=1`), readFileSync(join(dist, SHEET), "utf8"));
    const answer = await first.evaluate(async () => {
      const worker = new Worker("lazy/engine-worker.js");
      worker.postMessage({ script: "data:," });
      return new Promise((resolve) => (worker.onmessage = worker.onerror = (event) => resolve(event.type)));
    });
    assert.equal(answer, "message", "a Web Worker starts");
    await first.close();

    const page = await open("?lang=ko&resume=0");
    await ready(page);
    await apply(page);
    await playUntil(page, pods(page, "ready"));
    for (const path of [MANUAL, "docs", "docs/site.html?from=test"]) {
      await page.goto(server.url + path);
      await page.locator("h1").first().waitFor();
    }
  }));

test("a new build installs whole or not at all, and waits until the old one's tabs are closed", ({ browser }) => {
  const files = copyBuild();
  return withSite(browser, files, async (server, open) => {
    const [sheet, oldText] = [server.url + SHEET, readFileSync(join(files, SHEET), "utf8")];
    const tab = await open("");
    await controlled(tab);
    await tab.evaluate(async () => {
      globalThis.work = "unsaved";
      await caches.open("another app");
    });

    const newText = `${oldText}/* new */`;
    writeFileSync(join(files, SHEET), newText);
    execFileSync(process.execPath, [addWorker, files]);
    writeFileSync(join(files, "mine.case"), "one");
    writeFileSync(join(files, SHEET), oldText);
    server.refresh();
    assert.equal(await update(tab), "redundant", "a stale file fails the installation");
    assert.equal(await read(tab, "mine.case"), "one");

    writeFileSync(join(files, SHEET), newText);
    appendFileSync(join(files, "mine.case"), " two");
    server.refresh();
    server.requests.length = 0;
    assert.equal(await update(tab), "installed");
    assert.deepEqual(server.requests.filter((path) => path.endsWith(".wasm")), [], "unchanged files are kept");
    assert.equal(await read(tab, "mine.case"), "one two", "other files come from the host");
    assert.equal(await read(tab, sheet), oldText);
    const second = await open(MANUAL);
    assert.equal(await tab.evaluate(() => globalThis.work), "unsaved");
    await tab.close();
    assert.equal(await read(second, sheet), oldText);
    await second.close();

    // A tab that opens before the browser has noticed the last one's end still gets the old build.
    const next = await eventually(async () => {
      const page = await open(MANUAL, (page) => elapse(page, 300));
      const text = await read(page, sheet);
      if (text !== newText) await page.close();
      assert.equal(text, newText);
      return page;
    });
    assert.deepEqual(await cacheNames(next), [`orrery ${server.url}`, "another app"]);
    const keys = await next.evaluate(async (name) => (await (await caches.open(name)).keys()).map(({ url }) => url), `orrery ${server.url}`);
    assert.equal(keys.filter((key) => key.startsWith(`${sheet}?`)).length, 1, "the old build is removed");

    // Another app clears the origin's caches, and the host has moved on.
    await next.evaluate((name) => caches.delete(name), `orrery ${server.url}`);
    appendFileSync(join(files, MANUAL, "index.html"), "<p id=newer>newer</p>");
    server.refresh();
    await next.reload();
    await next.locator("#newer").waitFor({ state: "attached" });
    assert.equal(await isControlled(next), false);
  });
});

test("a tab of another build is not taken over", ({ browser }) => {
  const files = copyBuild();
  return withSite(browser, files, async (server, open) => {
    const body = readFileSync(join(dist, "index.html"));
    const tab = await open("", (page) => page.route(server.url, (route) => route.fulfill({ contentType: "text/html", body })));
    const state = () => tab.evaluate(async () => (await navigator.serviceWorker.getRegistration())?.active?.state);
    await eventually(async () => assert.equal(await state(), "activated"));
    await elapse(tab, 500);
    assert.equal(await isControlled(tab), false);
  });
});

test("embeds, frames and readers who save data request no worker", ({ browser }) =>
  withSite(browser, dist, async (server, open) => {
    const poster = await open("embed/");
    const embed = await open("?embed=1");
    const saver = await open("", (page) => page.addInitScript(() => Object.defineProperty(navigator.connection, "saveData", { value: true })));
    const body = '<!doctype html><link rel="icon" href="data:,"><iframe src="./" width="1400" height="800"></iframe>';
    const host = await open("host.html", (page) => page.route("**/host.html", (route) => route.fulfill({ contentType: "text/html", body })));
    for (const page of [embed, saver, host.frames()[1]]) await ready(page);
    await elapse(host, REGISTRATION_MS);
    assert.deepEqual(server.requests.filter((path) => path.includes("service-worker")), []);
    assert.deepEqual(await cacheNames(poster), []);
  }));
