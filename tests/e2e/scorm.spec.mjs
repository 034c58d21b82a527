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
import { playground as hosted, test, usePlayground } from "./lib/test.mjs";
import { eventually } from "./lib/wait.mjs";

const pack = fileURLToPath(new URL("../../web/scorm/pack.mjs", import.meta.url));
const { unzipSync } = createRequire(new URL("../../web/", import.meta.url))("fflate");
const site = join(tmpdir(), `orrery-scorm-${randomUUID()}`);
const zip = join(site, "package.zip");
/** The contents of the package, by path. */
let files;

/** Unpacks a package into `directory`, and returns its contents. */
function unpack(bytes, directory) {
  const contents = unzipSync(bytes);
  for (const [path, content] of Object.entries(contents)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  }
  return contents;
}

test.beforeAll(() => {
  mkdirSync(site);
  execFileSync(process.execPath, [pack, zip, "closed-shop", "silent-node"]);
  files = unpack(readFileSync(zip), site);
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
async function launch(page, path = "index.html") {
  const style = "position:fixed;inset:0;width:100%;height:100%;border:0";
  const frame = (attributes) => `<iframe style='${style}' ${attributes}></iframe>`;
  const html = frame(`srcdoc="${frame(`src='${path}'`)}"`);
  await page.locator("main").evaluate((main, html) => (main.innerHTML = html), html);
  return page.frameLocator("iframe").frameLocator("iframe");
}

const platform = (page) => page.evaluate(() => globalThis.platform);

/** Returns the ID, status and score of each stored objective. */
function objectives(stored) {
  const fields = (index) => ["id", "status", "score.raw"].map((name) => stored[`cmi.objectives.${index}.${name}`]);
  return Array.from({ length: stored["cmi.objectives._count"] }, (_, index) => fields(index).join(" ").trim());
}

/** Waits until the platform has stored this status, score and suspend data. */
const assertStored = (page, expected) =>
  eventually(async () => {
    const { stored } = await platform(page);
    const elements = ["cmi.core.lesson_status", "cmi.core.score.raw", "cmi.suspend_data"];
    assert.deepEqual(elements.map((element) => stored[element]?.replace(/,?#:\d+$/, "")), expected);
  });

async function assertSafeNames() {
  const { FILE_LIST, buildPackage } = await import("../../web/scorm/package.js");
  const site = { [FILE_LIST]: "index.html\nlazy/scorm/index.html\n", "index.html": "", "lazy/scorm/index.html": "[]</script>" };
  const build = async (lessons) => unzipSync(await buildPackage(lessons, async (path) => Buffer.from(site[path])));
  const own = (name) => ({ name, title: { en: name, ko: name }, fragment: "lesson=" });
  const text = (bytes) => String(Buffer.from(bytes));

  const lessons = [...["a", "a", "a-2", "#", "", "파드", "노드", "x".repeat(300)].map(own), { ...own("a"), fragment: "example=a" }];
  const names = JSON.parse(text((await build(lessons))["index.html"]).replace("</script>", "")).map(({ name }) => name);
  assert.equal(new Set(names).size, lessons.length);
  assert.deepEqual([names.filter((name) => !/^[\w-]{1,70}$/.test(name)), names.at(-1)], [[], "a"]);
  assert.match(text((await build([own("<\0&")]))["imsmanifest.xml"]), /<title>&#60; &#38;<\/title>/);
  await assert.rejects(build(Array(400).fill(own("lesson"))), /no room/);
}

test("the manifest names every file and keeps its released identifier, and lessons get safe names", async () => {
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
  assert.deepEqual(found.paths.filter((path) => /\.br$|^page\/(docs|lessons|lazy\/scorm)/.test(path)), []);
  for (const name of ["LICENSE", "NOTICES.txt"]) {
    const built = readFileSync(new URL(`../../dist/${name}`, import.meta.url));
    assert.ok(found.paths.includes(name) && built.equals(files[name]), `the package has the site's ${name}`);
  }

  const refused = spawnSync(process.execPath, [pack, zip, "nonesuch"], { encoding: "utf8" });
  assert.deepEqual([refused.status, refused.stderr], [2, "the built page has no lesson `nonesuch`\n"]);
  assert.match(readFileSync(join(site, "imsmanifest.xml"), "utf8"), /identifier="orrery-204bcf0603e9"/);
  await assertSafeNames();
});

/** Runs in the platform's page: only changed values reach its server, and none while it is offline. */
function sendOnlyChanges() {
  const { API, platform } = globalThis;
  const commit = API.LMSCommit;
  platform.server = {};
  API.LMSCommit = (empty) => {
    const sent = platform.stored;
    const result = commit(empty);
    const changed = Object.entries(platform.stored).filter(([element, value]) => sent[element] !== value);
    if (!platform.isOffline) Object.assign(platform.server, Object.fromEntries(changed));
    return result;
  };
}

test("a solved lesson raises the score, and leaving sends it again if its request was lost", () =>
  onPlatform({}, { "cmi.objectives._count": "0" }, async (page) => {
    await page.evaluate(sendOnlyChanges);
    const launcher = await launch(page);
    const lesson = launcher.frameLocator("iframe");
    await assertStored(page, ["incomplete", "0", ""]);
    await lesson.getByRole("button", { name: "Show me" }).waitFor();
    await page.evaluate(() => (globalThis.platform.isOffline = true));
    const line = lesson.getByRole("textbox", { name: "Command", exact: true });
    await line.fill(
      `kubectl patch service shop -p '{"spec":{"ports":[{"port":80,"targetPort":80}]}}'; ` +
        "kubectl label pod front role=frontend --overwrite",
    );
    await line.press("Enter");
    await assertStored(page, ["incomplete", "50", "closed-shop:solved"]);
    await launcher.getByText("1 of 2 solved").waitFor();
    assert.doesNotMatch((await platform(page)).server["cmi.suspend_data"], /closed-shop/);

    await page.evaluate(() => (globalThis.platform.isOffline = false));
    await page.locator("iframe").evaluate((frame) => (frame.srcdoc = "Closed"));
    await page.waitForFunction(() => globalThis.platform.state === "finished");
    const { stored, errors, server } = await platform(page);
    assert.match(server["cmi.suspend_data"], /closed-shop:solved/);
    const rest = ["score.min", "score.max", "exit"].map((name) => stored[`cmi.core.${name}`]);
    assert.deepEqual([errors, rest], [[], ["0", "100", "suspend"]]);
    assert.deepEqual(objectives(stored), ["closed-shop passed 100", "silent-node not attempted"]);
    assert.deepEqual(playground.server.requests.filter((path) => path.endsWith("/")), [], "platforms serve only files");
  }));

test("progress is restored, also that of 0.9.2, and a shown solution completes a lesson without scoring", async () => {
  const stored = { "cmi.suspend_data": "silent-node:solved,gone:solved,?", "cmi.core.lesson_location": "silent-node" };
  await onPlatform({ lang: "ko", size: sizes.phone }, stored, async (page) => {
    // The learner chooses another lesson while the first still downloads.
    const held = new Promise((resolve) => page.route(/playground-[^/]+\.wasm/, resolve, { times: 1 }));
    const launcher = await launch(page);
    await held;
    const lessons = launcher.getByRole("listitem").getByRole("button");
    await launcher.getByText("2개 중 1개 완료").waitFor();
    assert.equal(await lessons.last().getAttribute("aria-current"), "true");
    await lessons.first().press("Enter");
    await launcher.frameLocator("iframe").getByRole("button", { name: "풀이 보기" }).waitFor();

    // The lesson stays at its step when the language changes.
    await launcher.getByRole("button", { name: "English" }).click();
    await launcher.frameLocator("iframe").getByRole("button", { name: "Show me" }).click();
    await assertStored(page, ["completed", "50", "silent-node:solved,closed-shop:shown"]);
    assert.match(await lessons.first().innerText(), /Solution seen/);
    assert.equal((await platform(page)).stored["cmi.core.lesson_location"], "closed-shop");
    // This platform has no objectives.
    assert.deepEqual((await platform(page)).errors, ["LMSGetValue(cmi.objectives._count): 401"]);
    assert.equal(await launcher.locator("#warning").textContent(), "");
  });

  const sample = new URL("../recordings/stored/0.9.2/scorm.json", import.meta.url);
  await onPlatform({}, JSON.parse(readFileSync(sample, "utf8")), async (page) => {
    const launcher = await launch(page);
    await launcher.getByText("1 of 2 solved").waitFor();
    await launcher.locator("[aria-current=true]", { hasText: "Solution seen" }).waitFor();
    await assertStored(page, ["completed", "50", "closed-shop:solved,silent-node:shown"]);
  });
});

test("the page packs a teacher's lesson, which plays from another path and keeps the stored objectives", async () => {
  const markdown =
    "# Dev\n\n```orrery\ncluster bare\n```\n\n## Create it\n\nCreate `dev`.\n\n" +
    "```orrery\ntask\n$ kubectl create namespace dev\ngoal namespace/dev\n```\n\n### Goals\n\n- `dev` exists.\n";
  const title = { en: "</script> & <b>", ko: "네임스페이스" };
  const lessons = [
    { name: "1주차: a,b", title, fragment: `lesson=${encodeURIComponent(markdown)}` },
    { name: "silent-node", title, fragment: "example=silent-node" },
  ];
  const missing = "lazy/descriptions.txt";
  await hosted.visit({ path: "embed/index.html" }, async (page) => {
    const packInPage = () =>
      page.evaluate(async (lessons) => {
        const { pack } = await import(String(new URL("../lazy/scorm.js", location.href)));
        let progress;
        const href = URL.createObjectURL(await pack(lessons, (...counts) => (progress = counts)));
        Object.assign(document.createElement("a"), { href, download: "own.zip" }).click();
        return progress;
      }, lessons);
    const [download, [done, total]] = await Promise.all([page.waitForEvent("download"), packInPage()]);
    const paths = Object.keys(unpack(readFileSync(await download.path()), join(site, "own/course")));
    assert.deepEqual([paths, done, total], [Object.keys(files), paths.length - 1, paths.length - 1]);

    await page.route("**/files.txt", (route) => route.fulfill({ body: missing }));
    await page.route(`**/${missing}`, (route) => route.fulfill({ contentType: "text/html", body: "<!doctype html>" }));
    await assert.rejects(packInPage(), /lazy\/descriptions.txt: the server sent an HTML page/);
  });

  const earlier = { _count: "2", "0.id": "gone", "0.status": "passed", "1.id": "silent-node", "1.status": "incomplete" };
  const stored = Object.fromEntries(Object.entries(earlier).map(([name, value]) => [`cmi.objectives.${name}`, value]));
  await onPlatform({}, stored, async (page) => {
    const launcher = await launch(page, "own/course/index.html");
    await launcher.getByRole("button", { name: title.en }).first().waitFor();
    await launcher.frameLocator("iframe").getByRole("button", { name: "Show me" }).click();
    await assertStored(page, ["incomplete", "0", "1-a-b-164a05d7:shown"]);
    const { stored, errors } = await platform(page);
    assert.deepEqual([objectives(stored), errors], [["gone passed", "silent-node incomplete", "1-a-b-164a05d7 completed 0"], []]);
  });
});

test("the learner is told when the platform fails or is absent, and the lessons still run", async () => {
  const stored = { "cmi.suspend_data": "silent-node:solved" };
  for (const failing of ["LMSGetValue", "LMSCommit"]) {
    await onPlatform({}, stored, async (page) => {
      await page.evaluate((failing) => (globalThis.platform.failing = failing), failing);
      // A popup finds the API in its opener.
      const [popup] = await Promise.all([page.waitForEvent("popup"), page.evaluate(() => void open("index.html"))]);
      await popup.getByRole("alert").getByText("did not save your progress").waitFor();
      assert.deepEqual((await platform(page)).stored, stored);
    });
  }
  await playground.visit({ path: "index.html", lang: "ko", theme: "dark" }, async (page) => {
    await page.getByRole("alert").getByText("진도가 저장되지 않습니다").waitFor();
    await page.frameLocator("iframe").getByRole("button", { name: "풀이 보기", exact: true }).waitFor();
    await assertAccessible(page);
  });
});
