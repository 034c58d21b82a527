// The npm package's module and command, as a project outside the checkout uses them.

import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { pods } from "./lib/screen.mjs";
import { test } from "./lib/test.mjs";

const inCheckout = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const { buildSync } = createRequire(inCheckout("web/"))("esbuild");

/** The first example of the package's README. */
const EXAMPLE = /```js\n(.*?)```/s.exec(readFileSync(inCheckout("web/npm/README.md"), "utf8"))[1];
const CREATED = "deployment.apps/web created\n";

let project;
let server;
/** The address at which `npx` serves the page. */
let address;

test.beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), "orrery-project-"));
  const tarball = execFileSync(process.execPath, [inCheckout("web/npm/pack.mjs"), project], { encoding: "utf8" }).trim();
  execFileSync("npm", ["install", "--offline", "--no-audit", "--no-fund", "--prefix", project, tarball]);
  // In a group of its own, the server ends together with npx.
  server = spawn("npx", ["--offline", "orrery-playground", "--port", "0"], { cwd: project, detached: true });
  const [line] = await once(server.stdout, "data");
  [address] = /http\S+/.exec(line);
});

test.afterAll(() => {
  process.kill(-server.pid);
  rmSync(project, { recursive: true });
});

const installed = () => import(pathToFileURL(createRequire(join(project, "index.js")).resolve("orrery-playground")));

function inProject(file, text, ...args) {
  writeFileSync(join(project, file), text);
  return spawnSync(process.execPath, [...args, file], { cwd: project, encoding: "utf8" });
}

test("the README's example runs in Node.js, and its types check", () => {
  const { stdout, stderr, status } = inProject("example.mjs", `${EXAMPLE}process.stdout.write(stdout);`);
  assert.deepEqual({ stdout, stderr, status }, { stdout: CREATED, stderr: "", status: 0 });

  const tsc = [inCheckout("web/node_modules/typescript/bin/tsc"), "--noEmit", "--strict", "--target", "es2022", "--module", "nodenext"];
  const mistake = "// @ts-expect-error\nawait cluster.advance(stdout);\n";
  assert.equal(inProject("example.mts", EXAMPLE + mistake, ...tsc).stdout, "");
});

test("clusters of one seed agree, and share nothing", async () => {
  const { createCluster } = await installed();
  const [one, twin, other] = await Promise.all([1, 1, 2].map((seed) => createCluster({ workers: 2, masters: 1, seed })));
  assert.deepEqual(Object.keys(one).sort(), ["advance", "apply", "link", "list", "run", "seek", "watch"]);
  const manifest = readFileSync(inCheckout("examples/deployment.yaml"), "utf8");
  const deploy = async (cluster) => {
    // Requests that are not awaited keep their order.
    const [, , listed] = await Promise.all([cluster.apply(manifest), cluster.advance(30), cluster.list("pods")]);
    return listed;
  };
  const first = await deploy(one);
  assert.deepEqual(first.map(({ status }) => status.phase), ["Running", "Running", "Running"]);
  assert.deepEqual(await twin.list("pods"), []);
  assert.deepEqual(await deploy(twin), first);
  assert.notDeepEqual(await deploy(other), first);
  assert.match((await one.run("kubectl explain pod.spec.nodeName")).stdout, /NodeName indicates/);
});

test("bad arguments and a failed download reject with a reason", async () => {
  const { createCluster } = await installed();
  await assert.rejects(createCluster(3), /the options must be an object/);
  await assert.rejects(createCluster({ workers: NaN }), /workers cannot be "NaN"/);
  await assert.rejects(createCluster({ nodes: 3 }), /unknown option "nodes"/);
  await assert.rejects(createCluster({ baseUrl: "k8s" }), /baseUrl must be an absolute URL/);
  await assert.rejects(createCluster({ baseUrl: `${address}missing` }), /cannot load the engine from http.*missing\/lazy\/.*: HTTP 404/);
  const cluster = await createCluster({ masters: 1, workers: 1 });
  await assert.rejects(cluster.run(), /the command must be a string/);
  await assert.rejects(cluster.advance(Infinity), /seconds must be a number/);
  await assert.rejects(cluster.watch("pods"), /the listener must be a function/);
  await assert.rejects(cluster.apply("kind: Pod"), /apiVersion not set/);
  assert.equal((await cluster.run("false")).exitCode, 1);
});

test("a bundled page runs the example, and npx serves the page that its link opens", async ({ browser }) => {
  const contents = `${EXAMPLE}window.result = { stdout, link: await cluster.link(location.origin) };`;
  const { outputFiles } = buildSync({ stdin: { contents, resolveDir: project }, bundle: true, format: "esm", write: false });
  const context = await browser.newContext({ locale: "en", serviceWorkers: "block" });
  const page = await context.newPage();
  await page.route("**/app/", (route) => route.fulfill({ contentType: "text/html", body: '<script type="module" src="main.js"></script>' }));
  await page.route("**/app/main.js", (route) => route.fulfill({ contentType: "text/javascript", body: outputFiles[0].text }));
  // esbuild copies no assets, so a site puts the package's `page` beside the bundle.
  await page.route("**/app/page/**", (route) => route.continue({ url: route.request().url().replace("app/page/", "") }));
  await page.goto(`${address}app/`);
  const { stdout, link } = await (await page.waitForFunction("window.result")).jsonValue();
  assert.equal(stdout, CREATED);
  assert.equal(page.frames().length, 1);
  assert.equal((await fetch(`${address}embed/orrery.js`)).headers.get("access-control-allow-origin"), "*");

  await page.goto(link);
  await pods(page, "ready").first().waitFor();
  await context.close();
});
