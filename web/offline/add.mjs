// Adds the service worker to a built page: `node web/offline/add.mjs DIRECTORY`.
//
// The worker holds the hash of every file, so this must run again after any change to the directory.
// It also writes the build's ID into `index.html`, which registers no worker without one.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const WORKER = "service-worker.js";
const PAGE = "index.html";
/** The page never requests the license files. */
const OMITTED = [WORKER, "LICENSE", "NOTICES.txt"];
const DOWNLOADS = /id="downloads"( data-build="\w+")?/;

const [dir] = process.argv.slice(2);
if (!dir) {
  console.error("usage: node web/offline/add.mjs DIRECTORY");
  process.exit(2);
}

/** @param {string} path */
const hashOf = (path) => createHash("sha256").update(readFileSync(join(dir, path))).digest("base64");

/**
 * Replaces the build's ID in `index.html`.
 * @param {string} attribute
 */
function markPage(attribute) {
  const page = readFileSync(join(dir, PAGE), "utf8");
  if (!DOWNLOADS.test(page)) throw new Error(`${PAGE} has no ${DOWNLOADS}`);
  writeFileSync(join(dir, PAGE), page.replace(DOWNLOADS, `id="downloads"${attribute}`));
}

const paths = readdirSync(dir, { recursive: true, encoding: "utf8" })
  .map((path) => path.replaceAll("\\", "/"))
  .filter((path) => !OMITTED.includes(path) && !path.endsWith(".br") && statSync(join(dir, path)).isFile())
  .sort();

markPage("");
// The page comes first: on a host that rewrites HTML, the installation fails before it costs much.
const files = Object.fromEntries([PAGE, ...paths].map((path) => [path, hashOf(path)]));
const id = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 16);
markPage(` data-build="${id}"`);
files[PAGE] = hashOf(PAGE);

await build({
  stdin: {
    contents: `import { keep } from "./worker.js"; keep(${JSON.stringify({ id, files })});`,
    resolveDir: fileURLToPath(new URL(".", import.meta.url)),
  },
  outfile: join(dir, WORKER),
  bundle: true,
  minify: true,
  target: "es2022",
  define: { "process.env.NODE_ENV": '"production"' },
  logLevel: "warning",
  // The license requires this notice in every copy.
  banner: { js: "/*! Contains Workbox, MIT licence, (c) Google LLC */" },
});
