// The shipped engine, with its own allocator and rewritten bytecode, does what the native one does.
// It replays every scenario and stored link to the committed record hash and the expected output.
// `cargo xtask test replay` builds it and runs this file.

import assert from "node:assert/strict";
import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { inflateRawSync } from "node:zlib";
import { manifest } from "../../web/npm/manifest.js";
import { link } from "../e2e/lib/link.mjs";

const RANDOM_SESSIONS = 24;

const url = (path) => new URL(`../../${path}`, import.meta.url);
const read = (path) => readFileSync(url(path), "utf8");

/** Returns the sorted names of a directory's files that end in `suffix`, without it. */
function names(directory, suffix) {
  const files = readdirSync(url(directory)).filter((file) => file.endsWith(suffix));
  return files.map((file) => file.slice(0, -suffix.length)).sort();
}

/** Returns the content of the one file of `dist/lazy` that matches. */
function shipped(pattern) {
  const files = readdirSync(url("dist/lazy")).filter((file) => pattern.test(file));
  assert.equal(files.length, 1, `${pattern} in dist/lazy`);
  return readFileSync(url(`dist/lazy/${files[0]}`));
}

/** Returns the committed record hashes of this version, by name. */
function recordHashes(kind) {
  const rows = read(`tests/recordings/hashes/${manifest.version}/${kind}.txt`).trim().split("\n");
  return new Map(rows.map((row) => row.split(" ")));
}

/** Defines a test whose time goes into the summary of `cargo xtask test`. */
function timedTest(name, body) {
  test(name, () => {
    const start = performance.now();
    body();
    const seconds = (performance.now() - start) / 1000;
    if (process.env.ORRERY_REPORT) appendFileSync(process.env.ORRERY_REPORT, `${seconds}\t${name}\t\n`);
  });
}

// Node.js would load a `.js` file as CommonJS.
const engine = await import(`data:text/javascript;base64,${shipped(/^engine-[0-9a-f]+\.js$/).toString("base64")}`);
await engine.default({ module_or_path: shipped(/^engine-.*\.wasm$/) });
engine.describe(shipped(/^descriptions.*\.txt$/).toString());

/** Asserts that each step of a replay met its expectation, and returns its record hash. */
function checked(replayed) {
  const [, hash, , , ...differences] = replayed.trimEnd().split("\n");
  assert.deepEqual(differences, []);
  return BigInt(hash).toString(16).padStart(16, "0");
}

const dictionary = readFileSync(url("crates/engine/scenario/src/link/dictionary.txt"));
const scenarios = recordHashes("scenarios");
const links = recordHashes("links");
const sessions = ["constant", "fork", ...Array.from({ length: RANDOM_SESSIONS }, (_, at) => `session-${at}`)];

/** Returns a link, and the moment, hashes and new link that its native replay gives. */
function nativeReplay(name) {
  const [input, ...result] = read(`tests/recordings/replays/${name}.txt`).split("\n");
  return { input, result: result.join("\n") };
}

timedTest("no scenario, link or session is left out", () => {
  assert.deepEqual([...scenarios.keys()].sort(), names("tests/scenarios", ".case"));
  assert.deepEqual([...links.keys()].sort(), names("tests/recordings/links", ".link"));
  const cases = [...sessions, ...[...links.keys()].map((name) => `link-${name}`)];
  assert.deepEqual(cases.sort(), names("tests/recordings/replays", ".txt"));
});

timedTest("a replay reports output that differs", () => {
  assert.match(engine.replay(link("cluster teaching\n$ echo a\n| b\n")), /^line 2 differs/m);
});

for (const [name, hash] of scenarios) {
  timedTest(`scenario ${name}`, () => {
    assert.equal(checked(engine.replay(link(read(`tests/scenarios/${name}.case`)))), hash);
  });
}

for (const [name, hash] of links) {
  timedTest(`link ${name}`, () => {
    const stored = read(`tests/recordings/links/${name}.link`).trim();
    // A link in a sentence has prose attached to it.
    const replayed = engine.replay(`${stored})에서`);
    assert.equal(checked(replayed), hash);
    assert.equal(replayed, nativeReplay(`link-${name}`).result);
    const script = inflateRawSync(Buffer.from(stored.split("s1.")[1], "base64url"), { dictionary });
    checked(engine.replay(link(script + read(`tests/recordings/links/${name}.check`))));
  });
}

for (const name of sessions) {
  timedTest(name, () => {
    const { input, result } = nativeReplay(name);
    assert.equal(engine.replay(input), result);
  });
}
