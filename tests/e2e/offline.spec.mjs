// The service worker: what it downloads, a visit without a network, a new build under open tabs, and who gets none.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { assertAccessible } from "./lib/accessibility.mjs";
import { Profile } from "./lib/browser.mjs";
import { installClock } from "./lib/clock.mjs";
import { watchErrors } from "./lib/errors.mjs";
import { apart, inView, violations } from "./lib/layout.mjs";
import { daily } from "./lib/scope.mjs";
import { apply, paste, playUntil, pods, press, run, see } from "./lib/screen.mjs";
import { dist, startServer } from "./lib/server.mjs";
import { test } from "./lib/test.mjs";
import { elapse, eventually, ready } from "./lib/wait.mjs";

const addWorker = fileURLToPath(new URL("../../web/offline/add.mjs", import.meta.url));
/** A page of the build that is quick to open. */
const MANUAL = "docs/";
/** A file whose name is the same in every build. */
const SHEET = "lazy/map-view.css";
/** Longer than the page waits, after its cluster is up, before it registers the worker. */
const REGISTRATION_MS = 2500;
/** The most requests that the offline copy may cost. */
const REQUESTS_MAX = 150;

/** Serves `files` with their worker to a new browser context. `body` gets the server and a function that opens a tab. */
async function withSite(browser, files, body, connection) {
  const server = await startServer({ files, serviceWorker: true, connection });
  const profile = await Profile.open(browser, { serviceWorkers: "allow" });
  const checks = [];
  async function open(path, prepare, failedLoads = []) {
    const page = await profile.context.newPage();
    checks.push(watchErrors(page, failedLoads));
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
const offlineState = (page) => page.evaluate(() => globalThis.orrery.offline);
const becomes = (page, state) => eventually(async () => assert.equal(await offlineState(page), state), INSTALL_MS);
const updateNotice = (page) => page.locator("#update");

/** Returns the cache's keys of the file at `url`, one for each stored version. */
const versions = (page, url) =>
  page.evaluate(async (url) => {
    const keys = await (await caches.open((await caches.keys())[0])).keys();
    return keys.map((key) => key.url).filter((key) => key.startsWith(`${url}?`));
  }, url);

/** Publishes a new build of `files`, which differs in `SHEET`, and returns that file's text. */
function publish(server, files) {
  appendFileSync(join(files, SHEET), "/* new */");
  execFileSync(process.execPath, [addWorker, files]);
  server.refresh();
  return readFileSync(join(files, SHEET), "utf8");
}

/** Runs in the page: counts the requests for persistent storage. */
function countPersists() {
  globalThis.persists = 0;
  navigator.storage.persist = async () => (globalThis.persists += 1);
}

/** Looks for a new build, and returns the state in which its installation ends. */
const update = (page) =>
  page.evaluate(async () => {
    const registration = await navigator.serviceWorker.getRegistration();
    await registration.update();
    const worker = registration.installing ?? registration.waiting;
    while (worker?.state === "installing") await new Promise((resolve) => worker.addEventListener("statechange", resolve));
    return worker?.state ?? "redundant";
  });

test("after one visit, the playground, its lessons and the manual work without a network", ({ browser }) =>
  withSite(browser, dist, async (server, open) => {
    const first = await open("", (page) => page.addInitScript(countPersists));
    assert.equal(await offlineState(first), "saving");
    await controlled(first);
    await becomes(first, "ready");
    assert.ok((await first.evaluate(() => globalThis.persists)) > 0);
    assert.ok(await updateNotice(first).isHidden());
    const position = (pattern) => server.requests.findIndex((path) => pattern.test(path));
    assert.ok(position(/\/editor\.js$/) < position(/\/service-worker\.js$/), "the visit's own files come first");
    const requests = server.requests.length - position(/\/service-worker\.js$/);
    assert.ok(requests <= REQUESTS_MAX, `the copy took ${requests} requests`);
    server.close();

    const paths = readdirSync(dist, { recursive: true }).filter((path) => /^(docs|embed|lazy|lessons)\/.*\.(html|png|svg|txt|bin|css)$/.test(path));
    const hashes = paths.map((path) => createHash("sha256").update(readFileSync(join(dist, path))).digest("base64"));
    // A request with `integrity` fails unless the answer has that hash.
    const answers = await first.evaluate(
      async ([paths, hashes]) => {
        const answers = {};
        for (const [at, path] of paths.entries()) {
          const response = await fetch(path, { integrity: `sha256-${hashes[at]}` });
          await response.arrayBuffer();
          answers[path] = ["content-type", "access-control-allow-origin"].map((name) => response.headers.get(name));
        }
        return answers;
      },
      [paths, hashes],
    );
    assert.deepEqual(answers["embed/badge.svg"], ["image/svg+xml", "*"], "a packed file has its type, and the host's headers");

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

test("a new build installs whole or not at all, and waits until the old one's tabs are closed", daily, ({ browser }) => {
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
    assert.equal((await versions(next, sheet)).length, 1, "the old build is removed");

    // Another app clears the origin's caches, and the host has moved on.
    await next.evaluate((name) => caches.delete(name), `orrery ${server.url}`);
    appendFileSync(join(files, MANUAL, "index.html"), "<p id=newer>newer</p>");
    server.refresh();
    await next.reload();
    await next.locator("#newer").waitFor({ state: "attached" });
    assert.equal(await isControlled(next), false);
  });
});

test("a returning reader is offered a new build, keeps the work, and other tabs keep their build", daily, ({ browser }) => {
  const files = copyBuild();
  return withSite(browser, files, async (server, open) => {
    const [sheet, oldText] = [server.url + SHEET, readFileSync(join(files, SHEET), "utf8")];
    const other = await open("?lang=ko");
    await controlled(other);
    const manual = await open(MANUAL);
    const [folder] = readdirSync(join(files, "lazy/recordings"));
    const [oldFile, newFile] = [folder, "moved"].map((name) => `${server.url}lazy/recordings/${name}/figure-8.bin`);
    const recording = await read(other, oldFile);
    renameSync(join(files, "lazy/recordings", folder), join(files, "lazy/recordings/moved"));
    const newText = publish(server, files);

    server.requests.length = 0;
    const tab = await open("");
    await see(tab, "#update", "A new version is ready");
    const downloaded = new Set(server.requests.map((path) => path.slice(new URL(server.url).pathname.length)));
    assert.deepEqual([...downloaded].sort(), ["index.html", SHEET, "service-worker.js"], "only what changed is downloaded");
    await ready(tab);
    await assertAccessible(tab);
    assert.deepEqual(await violations(tab, [inView("#update button", 2), apart("#notices", ".page")]), []);
    await run(tab, "kubectl create configmap kept", "created");
    await tab.locator(".cm-content").click();
    await paste(tab, "# not applied");
    await Promise.all([tab.waitForEvent("load"), press(tab, "Update")]);
    await ready(tab);
    await see(tab, ".cm-line", "# not applied");
    await run(tab, "kubectl get configmap kept -o name", /^configmap\/kept$/);
    assert.deepEqual([await read(tab, sheet), await read(tab, newFile)], [newText, recording]);
    assert.equal(await offlineState(tab), "ready");
    assert.ok(await updateNotice(tab).isHidden());

    // The browser stops an idle worker, which then forgets its variables.
    const devtools = await tab.context().newCDPSession(tab);
    await devtools.send("ServiceWorker.enable");
    await devtools.send("ServiceWorker.stopAllWorkers");
    for (const page of [other, manual]) assert.deepEqual([await read(page, oldFile), await read(page, sheet)], [recording, oldText]);
    await manual.close();
    await see(other, "#update", "새 버전이 준비되었습니다");
    await Promise.all([other.waitForEvent("load"), press(other, "업데이트")]);
    assert.equal(await read(other, sheet), newText);
    await eventually(async () => assert.equal((await versions(other, sheet)).length, 1, "the old build is removed"));
  });
});

test("if a stored build has lost a file that the host no longer has, the error points to the update", daily, ({ browser }) => {
  const files = copyBuild();
  return withSite(browser, files, async (server, open) => {
    const first = await open("");
    await controlled(first);
    const [key] = await versions(first, server.url + SHEET);
    await first.evaluate(async (key) => (await caches.open((await caches.keys())[0])).delete(key), key);
    publish(server, files);

    const tab = await open("", undefined, [/\/map-view\.css$/]);
    await updateNotice(tab).waitFor();
    const advice = await tab.locator("#download-error").innerText();
    assert.match(advice, /press Update/);
    assert.doesNotMatch(advice, /reload/);
    await Promise.all([tab.waitForEvent("load"), press(tab, "Update")]);
    await ready(tab);
    assert.ok(await tab.locator("#download-error").isHidden());
  });
});

test("a refused request is repeated, a lasting failure is reported, and the next attempt goes on from there", daily, ({ browser }) => {
  const files = copyBuild();
  // The worker names the packs in the order in which it asks for them.
  const [refusedOnce, broken] = readFileSync(join(files, "service-worker.js"), "utf8").match(/pack-\w+\.bin/g);
  const refusals = { [refusedOnce]: 1, [broken]: Infinity };
  const connection = { send: (response, file) => response.end(refusals[response.req.url.split("/").pop()]-- > 0 ? "Too many requests" : file) };
  const body = async (server, open) => {
    const count = (name) => server.requests.filter((path) => path.endsWith(name)).length;
    const tab = await open("");
    await becomes(tab, "failed");
    assert.deepEqual([count(refusedOnce), count(broken)], [2, 3]);
    assert.equal(await isControlled(tab), false);

    refusals[broken] = 0;
    await tab.evaluate(() => dispatchEvent(new Event("online")));
    await becomes(tab, "ready");
    assert.deepEqual([count(refusedOnce), count(broken)], [2, 4]);
  };
  return withSite(browser, files, body, connection);
});

test("adding the worker again gives the same files", () => {
  const files = copyBuild();
  const contents = () => ["index.html", "service-worker.js", ...readdirSync(join(files, "offline")).map((name) => `offline/${name}`)].map((path) => readFileSync(join(files, path)));
  const before = contents();
  rmSync(join(files, "service-worker.js"));
  writeFileSync(join(files, "offline/pack-of-an-earlier-run.bin"), "");
  execFileSync(process.execPath, [addWorker, files]);
  assert.deepEqual(contents(), before);
});

test("a tab of another build is not taken over", daily, ({ browser }) => {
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

test("embeds, frames and readers who save data request no worker", daily, ({ browser }) =>
  withSite(browser, dist, async (server, open) => {
    const poster = await open("embed/");
    const embed = await open("?embed=1");
    const saver = await open("", (page) => page.addInitScript(() => Object.defineProperty(navigator.connection, "saveData", { value: true })));
    const body = '<!doctype html><link rel="icon" href="data:,"><iframe src="./" width="1400" height="800"></iframe>';
    const host = await open("host.html", (page) => page.route("**/host.html", (route) => route.fulfill({ contentType: "text/html", body })));
    for (const page of [embed, saver, host.frames()[1]]) await ready(page);
    await elapse(host, REGISTRATION_MS);
    for (const page of [embed, saver, host.frames()[1]]) assert.equal(await offlineState(page), "unavailable");
    assert.deepEqual(server.requests.filter((path) => path.includes("service-worker")), []);
    assert.deepEqual(await cacheNames(poster), []);
  }));
