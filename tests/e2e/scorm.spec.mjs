// A SCORM package, unpacked and launched by a stand-in for a learning platform.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { installApi } from "./lib/scorm.mjs";
import { test, usePlayground } from "./lib/test.mjs";
import { eventually } from "./lib/wait.mjs";

const pack = fileURLToPath(new URL("../../page/scorm/pack.mjs", import.meta.url));
const site = join(tmpdir(), `orrery-scorm-${randomUUID()}`);
const zip = join(site, "package.zip");
/** The contents of the package, by path. */
let files;

test.beforeAll(() => {
  mkdirSync(site);
  execFileSync(process.execPath, [pack, zip, "closed-shop", "silent-node"]);
  files = createRequire(pack)("fflate").unzipSync(readFileSync(zip));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(site, path)), { recursive: true });
    writeFileSync(join(site, path), content);
  }
  writeFileSync(join(site, "platform.html"), '<!doctype html><link rel="icon" href="data:,"><main>Platform</main>');
});

const playground = usePlayground({ files: join(site, "/") });
test.afterAll(() => rmSync(site, { recursive: true }));

/** Opens the platform's page with the data of earlier sessions, and passes it to `body`. */
const onPlatform = (options, stored, body) =>
  playground.visit({ ...options, path: "platform.html" }, async (page) => {
    await page.evaluate(installApi, stored);
    await body(page);
  });

/** Launches the package two frames below the platform's page. */
async function launch(page) {
  const style = "position:fixed;inset:0;width:100%;height:100%;border:0";
  const frame = (attributes) => `<iframe style='${style}' ${attributes}></iframe>`;
  const html = frame(`srcdoc="${frame("src='index.html'")}"`);
  await page.locator("main").evaluate((main, html) => (main.innerHTML = html), html);
  return page.frameLocator("iframe").frameLocator("iframe");
}

const platform = (page) => page.evaluate(() => globalThis.platform);

/** Waits until the platform has stored this status, score and suspend data. */
const assertStored = (page, expected) =>
  eventually(async () => {
    const { stored } = await platform(page);
    const elements = ["cmi.core.lesson_status", "cmi.core.score.raw", "cmi.suspend_data"];
    assert.deepEqual(elements.map((element) => stored[element]?.replace(/,?#:\d+$/, "")), expected);
  });

test("the manifest names the launch page and every file, and an unknown lesson is refused", async () => {
  const found = await playground.visit({ path: "platform.html" }, (page) =>
    page.evaluate((text) => {
      const xml = new DOMParser().parseFromString(text, "application/xml");
      const resource = xml.querySelector("resource");
      return {
        version: xml.querySelector("schemaversion").textContent,
        type: resource.getAttributeNS("http://www.adlnet.org/xsd/adlcp_rootv1p2", "scormtype"),
        launch: resource.getAttribute("href"),
        paths: ["imsmanifest.xml", ...[...resource.children].map((file) => file.getAttribute("href"))],
      };
    }, readFileSync(join(site, "imsmanifest.xml"), "utf8")),
  );
  assert.deepEqual(found, { version: "1.2", type: "sco", launch: "index.html", paths: Object.keys(files) });
  assert.deepEqual(found.paths.filter((path) => path.endsWith(".br")), []);
  for (const name of ["LICENSE", "NOTICES.txt"]) {
    const built = readFileSync(new URL(`../../dist/${name}`, import.meta.url));
    assert.ok(found.paths.includes(name) && built.equals(files[name]), `the package has the site's ${name}`);
  }

  const refused = spawnSync(process.execPath, [pack, zip, "nonesuch"], { encoding: "utf8" });
  assert.deepEqual([refused.status, refused.stderr], [2, "the built page has no lesson `nonesuch`\n"]);
});

test("a solved lesson raises the score, and leaving finishes the session", () =>
  onPlatform({}, {}, async (page) => {
    const launcher = await launch(page);
    const lesson = launcher.frameLocator("iframe");
    await assertStored(page, ["incomplete", "0", ""]);
    await reachTask(lesson, "Next", "Show me");
    const line = lesson.getByRole("textbox", { name: "Command", exact: true });
    await line.fill(
      `kubectl patch service shop -p '{"spec":{"ports":[{"port":80,"targetPort":80}]}}'; ` +
        "kubectl label pod front role=frontend --overwrite",
    );
    await line.press("Enter");
    await assertStored(page, ["incomplete", "50", "closed-shop:solved"]);
    await launcher.getByText("1 of 2 solved").waitFor();

    await page.locator("iframe").evaluate((frame) => (frame.srcdoc = "Closed"));
    await page.waitForFunction(() => globalThis.platform.state === "finished");
    const { stored, errors } = await platform(page);
    const rest = ["score.min", "score.max", "exit"].map((name) => stored[`cmi.core.${name}`]);
    assert.deepEqual([errors, rest], [[], ["0", "100", "suspend"]]);
    assert.deepEqual(playground.server.requests.filter((path) => path.endsWith("/")), [], "platforms serve only files");
  }));

test("progress is restored, and a shown solution completes a lesson without scoring", () => {
  const stored = { "cmi.suspend_data": "silent-node:solved,gone:solved,?", "cmi.core.lesson_location": "silent-node" };
  return onPlatform({ lang: "ko", size: sizes.phone }, stored, async (page) => {
    const launcher = await launch(page);
    const lessons = launcher.getByRole("listitem").getByRole("button");
    await launcher.getByText("2개 중 1개 해결").waitFor();
    assert.equal(await lessons.last().getAttribute("aria-current"), "true");
    await lessons.first().press("Enter");
    await reachTask(launcher.frameLocator("iframe"), "다음", "풀이 보기");

    // The lesson stays at its step when the language changes.
    await launcher.getByRole("button", { name: "English" }).click();
    await launcher.frameLocator("iframe").getByRole("button", { name: "Show me" }).click();
    await assertStored(page, ["completed", "50", "silent-node:solved,closed-shop:shown"]);
    assert.match(await lessons.first().innerText(), /Solution seen/);
    assert.deepEqual((await platform(page)).errors, []);
  });
});

test("another lesson opens while the first still downloads", () =>
  onPlatform({}, {}, async (page) => {
    const held = new Promise((resolve) => page.route(/playground-[^/]+\.wasm/, resolve, { times: 1 }));
    const launcher = await launch(page);
    await held;
    await launcher.getByRole("listitem").getByRole("button").last().click();
    await launcher.frameLocator("iframe").getByRole("button", { name: "Next" }).waitFor();
    await eventually(async () => {
      assert.equal((await platform(page)).stored["cmi.core.lesson_location"], "silent-node");
    });
  }));

test("a platform that sends only changed values gets an outcome whose request was lost", () =>
  onPlatform({}, {}, async (page) => {
    await page.evaluate(() => {
      const { API, platform } = globalThis;
      const [commit, server] = [API.LMSCommit, {}];
      Object.assign(platform, { server, isOffline: false });
      API.LMSCommit = (empty) => {
        const [sent, result] = [platform.stored, commit(empty)];
        const changed = Object.entries(platform.stored).filter(([element, value]) => sent[element] !== value);
        if (!platform.isOffline) Object.assign(server, Object.fromEntries(changed));
        return result;
      };
    });
    const launcher = await launch(page);
    await reachTask(launcher.frameLocator("iframe"), "Next", "Show me");
    await page.evaluate(() => (globalThis.platform.isOffline = true));
    await launcher.frameLocator("iframe").getByRole("button", { name: "Show me" }).click();
    await assertStored(page, ["incomplete", "0", "closed-shop:shown"]);
    assert.doesNotMatch((await platform(page)).server["cmi.suspend_data"], /closed-shop/);

    await page.evaluate(() => (globalThis.platform.isOffline = false));
    await page.locator("iframe").evaluate((frame) => (frame.srcdoc = "Closed"));
    await page.waitForFunction(() => globalThis.platform.state === "finished");
    assert.match((await platform(page)).server["cmi.suspend_data"], /closed-shop:shown/);
  }));

for (const failing of ["LMSGetValue", "LMSCommit"]) {
  test(`a popup finds its opener's API, and tells the learner when ${failing} fails`, () => {
    const stored = { "cmi.suspend_data": "silent-node:solved" };
    return onPlatform({}, stored, async (page) => {
      await page.evaluate((failing) => (globalThis.platform.failing = failing), failing);
      const [popup] = await Promise.all([page.waitForEvent("popup"), page.evaluate(() => void open("index.html"))]);
      await popup.getByRole("alert").getByText("did not save your progress").waitFor();
      assert.deepEqual((await platform(page)).stored, stored);
    });
  });
}

test("without a platform the lessons run, and the launch page is accessible", () =>
  playground.visit({ path: "index.html", lang: "ko", theme: "dark" }, async (page) => {
    await page.getByRole("alert").getByText("진도가 저장되지 않습니다").waitFor();
    await page.frameLocator("iframe").getByRole("button", { name: "다음", exact: true }).waitFor();
    await assertAccessible(page);
  }));

/** Goes from a challenge's first step to its task. */
async function reachTask(lesson, next, showSolution) {
  await lesson.locator(".player").getByRole("button", { name: next, exact: true }).click();
  await lesson.getByRole("button", { name: showSolution }).waitFor();
}
