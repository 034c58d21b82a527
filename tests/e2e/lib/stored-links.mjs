// The links in tests/recordings/links, and their record hashes.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

/** @param {string} path A path within the checkout. */
const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8").trim();

/** @param {string} file The name of a `.link` or `.check` file. */
export const readStored = (file) => read(`tests/recordings/links/${file}`);

/**
 * Fails unless the page's engine replays a stored link to the hash that the native tests recorded.
 * @param {{ evaluate: (script: typeof replay, link: string) => Promise<string> }} page
 * @param {string} name
 */
export async function assertRecordHash(page, name) {
  const version = /^version = "(.+)"/m.exec(read("Cargo.toml"))?.[1];
  const file = `tests/recordings/hashes/${version}/links.txt`;
  const expected = new RegExp(`^${name} (\\w+)`, "m").exec(read(file))?.[1];
  assert.ok(expected, `${file} has no row for ${name}`);
  const lines = (await page.evaluate(replay, readStored(`${name}.link`))).split("\n");
  assert.equal(BigInt(lines[1]).toString(16).padStart(16, "0"), expected);
}

/**
 * Runs in the page.
 * @param {string} link
 * @returns {Promise<string>}
 */
async function replay(link) {
  const engine = await Reflect.get(globalThis, "orrery").files.engine();
  return engine.replay(link);
}
