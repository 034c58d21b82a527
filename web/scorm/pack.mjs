// Packs lessons of the library with the built page as a SCORM 1.2 package: `node
// web/scorm/pack.mjs FILE NAME…` writes the zip file and prints its path.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildPackage } from "./package.js";

const dist = fileURLToPath(new URL("../../dist/", import.meta.url));

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(message);
  process.exit(2);
}

/**
 * Returns a lesson of the library with its title in each language.
 * @param {string} bundle The built page's lessons, in the format of `orrery_bundle::pack`.
 * @param {string} name
 */
function lessonOf(bundle, name) {
  const [en, ko] = ["en", "ko"].map((lang) => {
    const file = bundle.split("\x1e\n").find((file) => file.split("\n", 1)[0].endsWith(`/${name}.${lang}.md`));
    const title = /^# (.*)/m.exec(file ?? "")?.[1] ?? fail(`the built page has no lesson \`${name}\``);
    return title.replaceAll("`", "");
  });
  return { name, title: { en, ko }, fragment: `example=${name}` };
}

const [file, ...names] = process.argv.slice(2);
if (names.length === 0 || !existsSync(join(dist, "NOTICES.txt"))) {
  fail("usage: node web/scorm/pack.mjs FILE NAME…, once `cargo xtask build --release` has run");
}
const bundles = readdirSync(join(dist, "lazy")).filter((name) => /^lessons-.*\.txt$/.test(name));
const bundle = bundles.map((name) => readFileSync(join(dist, "lazy", name), "utf8")).join("");
const lessons = names.map((name) => lessonOf(bundle, name));
const zip = await buildPackage(lessons, (path) => readFile(join(dist, path))).catch((error) => fail(error.message));
mkdirSync(dirname(file), { recursive: true });
writeFileSync(file, zip);
console.log(file);
