// The shipped engine is deterministic across targets: in Chromium, each link that the native tests
// stored (`tests/engine/wasm_cases.rs`) replays to the same moment, record hash, state hash and link.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { usePlayground } from "./lib/playground.mjs";

const playground = usePlayground();
const directory = process.env.ORRERY_WASM_CASES;

test("links replay in the shipped engine exactly as they do natively", () =>
  playground.visit({}, async (page) => {
    assert.ok(directory, "run this test with `cargo xtask test e2e -- engine`");
    const names = readdirSync(directory);
    assert.ok(names.includes("constant") && names.length > 8, `too few cases: ${names}`);
    for (const name of names) {
      const [link, ...expected] = readFileSync(join(directory, name), "utf8").split("\n");
      const replayed = await page.evaluate(async (link) => (await orrery.files.engine()).replay(link), link);
      assert.equal(replayed, expected.join("\n"), name);
    }
  }));
