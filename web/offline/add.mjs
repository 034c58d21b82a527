// Adds the service worker to a built page: `node web/offline/add.mjs DIRECTORY`.
//
// The worker holds the hash of every file, so this must run again after any change to the directory.
// It also writes the packs, and completes `index.html` with `tab.js`, the build's ID and the engine's size.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { isPack, writePacks } from "./packs.mjs";

const WORKER = "service-worker.js";
const PAGE = "index.html";
/** The page never requests the license files. */
const OMITTED = [WORKER, "LICENSE", "NOTICES.txt"];
const DOWNLOADS = /id="downloads"( data-build="\w+")?( data-engine-size="\d+")?/;
const TAB_SCRIPT = /<script id="offline">.*?<\/script>/s;

const [dir] = process.argv.slice(2);
if (!dir) {
  console.error("usage: node web/offline/add.mjs DIRECTORY");
  process.exit(2);
}

const here = fileURLToPath(new URL(".", import.meta.url));
/** @type {import("esbuild").BuildOptions} */
const BUNDLE = { bundle: true, minify: true, target: "es2022", logLevel: "warning" };

/** @param {string} path */
const hashOf = (path) => createHash("sha256").update(readFileSync(join(dir, path))).digest("base64");

/**
 * @param {RegExp} pattern
 * @param {string} text
 */
function replaceInPage(pattern, text) {
  const page = readFileSync(join(dir, PAGE), "utf8");
  if (!pattern.test(page)) throw new Error(`${PAGE} has no ${pattern}`);
  writeFileSync(join(dir, PAGE), page.replace(pattern, () => text));
}

const found = readdirSync(dir, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll("\\", "/"));
for (const path of found.filter(isPack)) rmSync(join(dir, path));
const paths = found
  .filter((path) => ![PAGE, ...OMITTED].includes(path) && !isPack(path) && !path.endsWith(".br") && statSync(join(dir, path)).isFile())
  .sort();

const tab = await build({ ...BUNDLE, entryPoints: [join(here, "tab.js")], write: false });
replaceInPage(TAB_SCRIPT, `<script id="offline">${tab.outputFiles[0].text.trim()}</script>`);
// The page measures its progress against this size. Content-Length is that after compression.
const engine = paths.find((path) => /^lazy\/engine-\w+\.wasm$/.test(path));
const engineSize = engine ? ` data-engine-size="${statSync(join(dir, engine)).size}"` : "";
replaceInPage(DOWNLOADS, `id="downloads"${engineSize}`);
// The worker downloads in this order.
const files = Object.fromEntries([PAGE, ...paths].map((path) => [path, hashOf(path)]));
const id = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 16);
replaceInPage(DOWNLOADS, `id="downloads" data-build="${id}"${engineSize}`);
files[PAGE] = hashOf(PAGE);

await build({
  ...BUNDLE,
  stdin: {
    contents: `import { keep } from "./worker.js"; keep(${JSON.stringify({ id, files, packs: writePacks(dir, paths) })});`,
    resolveDir: here,
  },
  outfile: join(dir, WORKER),
  define: { "process.env.NODE_ENV": '"production"' },
  // The license requires this notice in every copy.
  banner: { js: "/*! Contains Workbox, MIT licence, (c) Google LLC */" },
});
