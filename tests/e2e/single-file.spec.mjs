// The single-file HTML, which runs from disk without a server, and the notices that it carries.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { link } from "./lib/link.mjs";
import { run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";

const licenseFiles = ["LICENSE", "NOTICES.txt"];
const built = (name) => readFileSync(new URL(`../../dist/${name}`, import.meta.url), "utf8");

function assertCredits(notices) {
  for (const part of [/^leptos [\d.]+: MIT/m, /^serde [\d.]+: MIT OR Apache-2.0/m]) {
    assert.match(notices, part);
  }
  // Only the engine depends on the first, and only the editor on the second.
  assert.match(notices, /^regex-lite [\d.]+: MIT/m);
  assert.match(notices, /^@codemirror\/view [\d.]+: MIT/m);
  assert.match(notices, /contains these packages:.*Permission is hereby granted/s);
  for (const source of ["Kubernetes", "etcd", "flannel"]) {
    assert.match(notices, new RegExp(`^${source}: Apache-2.0$`, "m"));
  }
}

test("the single file credits its sources, and runs a lesson and commands without a request", () => {
  assertCredits(built("NOTICES.txt"));
  const file = test.info().outputPath("orrery.html");
  execFileSync(process.execPath, [fileURLToPath(new URL("../../web/single-file/pack.mjs", import.meta.url)), file]);
  const requests = [];
  const prepare = (page) => page.on("request", (request) => requests.push(request.url()));
  return playground.visit({ path: pathToFileURL(file), hash: "example=spread", prepare, cold: true }, async (page) => {
    await page.locator(".player__steps button").first().waitFor();
    await run(page, "kubectl explain pod.spec.nodeName", "NodeName indicates in which node");
    await page.locator(".cm-editor").waitFor({ state: "attached" });
    await page.evaluate((hash) => (location.hash = hash), link("cluster bare\nnodes 30\nwait 1s\n"));
    await see(page, ".large__size", "30 nodes · 0 pods");
    assert.equal(page.workers().length, 1);
    await assert.rejects(page.evaluate(() => globalThis.orrery.load("./lazy/scorm.js")), /not part of the single file/);
    const external = requests.filter((url) => !/^(data|blob):/.test(url) && !url.includes("/orrery.html"));
    assert.deepEqual(external, []);
    for (const name of licenseFiles) {
      const text = await page.locator(`template[data-file="${name}"]`).evaluate(({ content }) => content.textContent);
      assert.ok(text.trim() === built(name).trim(), `the file has the site's ${name}`);
    }
  });
});
