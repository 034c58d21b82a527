// Adds the bundles to a built page: `node web/build/bundle.mjs DIRECTORY`.
//
// Each is a single file, so it costs one request, and the one-file page can embed it.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const [dir] = process.argv.slice(2);
if (!dir) {
  console.error("usage: node web/build/bundle.mjs DIRECTORY");
  process.exit(2);
}

/**
 * @param {string} entry The path in `web/`.
 * @param {string} file The path in the page.
 * @param {import("esbuild").BuildOptions} options
 */
function bundle(entry, file, options = {}) {
  return build({
    entryPoints: [fileURLToPath(new URL(`../${entry}`, import.meta.url))],
    outfile: join(dir, file),
    bundle: true,
    format: "esm",
    minify: true,
    target: "es2022",
    logLevel: "warning",
    ...options,
  });
}

/**
 * Returns the option for a notice that a license requires in every copy.
 * @param {string} notice
 */
const contains = (notice) => ({ banner: { js: `/*! Contains ${notice} */` } });

const FFLATE = "fflate, MIT licence, (c) Arjun Barrett";

/**
 * Bundles a classic script, which another origin loads without CORS.
 * @param {string} entry
 * @param {string} file
 */
async function bundleClassic(entry, file) {
  const define = { "import.meta.url": "document.currentScript.src" };
  await bundle(entry, file, { format: "iife", banner: { js: '"use strict";' }, define });
  // A browser may decode it in the encoding of the page that loads it. esbuild escapes strings, but
  // not regular expressions.
  const escape = (/** @type {string} */ unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const path = join(dir, file);
  writeFileSync(path, readFileSync(path, "utf8").replace(/[\u0080-\uffff]/g, escape));
}

await Promise.all([
  bundle("editor/editor.js", "lazy/editor.js", contains("CodeMirror 6, MIT licence, (c) Marijn Haverbeke and others")),
  bundle("pictures/index.js", "lazy/pictures.js", contains(FFLATE)),
  bundle("pictures/video.js", "lazy/pictures-video.js", contains("Mediabunny, MPL-2.0, source at https://github.com/Vanilagy/mediabunny")),
  bundle("pictures/gif.js", "lazy/pictures-gif.js", contains("modern-gif and modern-palette, MIT licence, (c) wxm")),
  bundle("scorm/index.js", "lazy/scorm.js", contains(`${FFLATE}; noble-hashes, MIT licence, (c) Paul Miller`)),
  bundle("embed/orrery.js", "embed/orrery.js"),
  bundleClassic("embed/orrery.js", "embed/orrery.classic.js"),
  bundleClassic("embed/tutorial.js", "embed/tutorial.js"),
]);
