// The npm package, installed by another site and served under its own path.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { test, usePlayground } from "./lib/test.mjs";

const pack = fileURLToPath(new URL("../../web/npm/pack.mjs", import.meta.url));
const site = join(tmpdir(), `orrery-site-${randomUUID()}`);
const installed = join(site, "node_modules/orrery-playground");
const licenseFiles = ["LICENSE", "NOTICES.txt"];
const built = (name) => readFileSync(new URL(`../../dist/${name}`, import.meta.url), "utf8");

test.beforeAll(() => {
  mkdirSync(site);
  const tarball = execFileSync(process.execPath, [pack, site], { encoding: "utf8" }).trim();
  execFileSync("npm", ["install", "--offline", "--no-audit", "--no-fund", "--prefix", site, tarball]);
});

const playground = usePlayground({ files: join(installed, "page/"), basePath: "/docs/k8s/" });
test.afterAll(() => rmSync(site, { recursive: true }));

test("the installed page runs a cluster under any base path", () =>
  playground.visit({}, async (page) => {
    const line = page.getByRole("textbox", { name: "Command", exact: true });
    await line.fill("kubectl get nodes");
    await line.press("Enter");
    await page.getByRole("log").getByText("control-plane").first().waitFor();
    assert.deepEqual(playground.server.requests.filter((path) => /LICENSE|NOTICES|scorm/.test(path)), []);
  }));

test("the package includes the site's licenses", () => {
  assert.match(readFileSync(join(installed, "LICENSE"), "utf8"), /Apache License/);
  for (const name of licenseFiles) {
    for (const dir of [installed, join(installed, "page")]) {
      assert.ok(readFileSync(join(dir, name), "utf8") === built(name), `${dir} has the site's ${name}`);
    }
  }
});
