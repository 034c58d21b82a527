// Packs the built page into a single HTML file, for course platforms and offline classrooms: `node
// web/single-file/pack.mjs FILE`.
//
// Every asset is embedded in compressed form and served by replacing the loader functions in
// `index.html`, so the file opens from disk without a server.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

const dist = fileURLToPath(new URL("../../dist/", import.meta.url));

/** Returns the files that the page loads at run time, excluding what embeds and the SCORM packer need. */
function loadedFiles() {
  const names = readdirSync(dist, { recursive: true }).map((name) => name.replaceAll("\\", "/"));
  return names.filter((name) => /^(playground-|examples-|preview-|story-|lazy\/(?!scorm|recordings)).*\.(js|wasm|txt|bin)$/.test(name));
}

const pack = (name) => {
  let bytes = readFileSync(join(dist, name));
  // An embedded script has no usable URL of its own.
  if (name.endsWith(".js")) bytes = Buffer.from(bytes.toString().replaceAll("import.meta.url", "document.baseURI"));
  return gzipSync(bytes, { level: 9 }).toString("base64");
};

/** Returns a text file as inert HTML that stays readable in the source. Escaped, it cannot close its element. */
function template(name) {
  const text = readFileSync(join(dist, name), "utf8").replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  return `<template data-file="${name}">\n${text}</template>\n`;
}

/** Runs in the page, replacing the script that would load the wasm module. */
function start(files, name) {
  const types = { js: "text/javascript", wasm: "application/wasm", txt: "text/plain", bin: "application/octet-stream" };
  const open = async (path) => {
    const file = path.replace(/^\.\//, "");
    if (!(file in files)) throw new Error(`${file} is not part of the single file; use the hosted site`);
    const packed = Uint8Array.from(atob(files[file]), (char) => char.charCodeAt(0));
    const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
    return new Response(stream, { headers: { "content-type": types[file.split(".").pop()] } });
  };
  const scriptUrl = async (path) => URL.createObjectURL(await (await open(path)).blob());
  const { orrery } = window;
  orrery.load = async (path) => import(await scriptUrl(path));
  // A worker of a page from disk has an origin of its own, and cannot import the page's blobs.
  const dataUrl = async (path) => `data:text/javascript,${encodeURIComponent(await (await open(path)).text())}`;
  orrery.scriptUrl = (path) => (path.endsWith("worker.js") ? scriptUrl(path) : dataUrl(path));
  orrery.open = open;
  orrery.start(`${name}.js`, `${name}_bg.wasm`);
}

const [file] = process.argv.slice(2);
if (!file || !existsSync(join(dist, "NOTICES.txt"))) {
  console.error("usage: node web/single-file/pack.mjs FILE, once `cargo xtask build --release` has run");
  process.exit(2);
}
let page = readFileSync(join(dist, "index.html"), "utf8");
const names = loadedFiles();
const name = names.find((name) => name.startsWith("playground-") && name.endsWith(".js")).replace(/\.js$/, "");
const files = Object.fromEntries(names.map((name) => [name, pack(name)]));
const replace = (pattern, text) => {
  if (!pattern.test(page)) throw new Error(`index.html has no ${pattern}`);
  page = page.replace(pattern, () => text);
};
replace(/<link rel="modulepreload"[^>]*>/, "");
replace(/<link rel="preload"[^>]*>/, "");
// Without the build's ID, the page registers no service worker.
page = page.replace(/ data-build="\w+"/, "");
const stylesheets = readdirSync(join(dist, "lazy")).filter((name) => name.endsWith(".css"));
const dataUrl = (name) => `data:text/css;base64,${readFileSync(join(dist, "lazy", name)).toString("base64")}`;
const styles = Object.fromEntries(stylesheets.map((name) => [name.replace(".css", ""), dataUrl(name)]));
replace(/<\/head>/, `<script>orrery.sheet=function(name){return ${JSON.stringify(styles)}[name]}</script></head>`);
replace(/<script type="module">.*?<\/script>/s, `<script type="module">(${start})(${JSON.stringify(files)},"${name}")</script>`);
replace(/<\/body>(?=\s*<\/html>\s*$)/, `\n${template("LICENSE")}${template("NOTICES.txt")}</body>`);
mkdirSync(dirname(file), { recursive: true });
writeFileSync(file, page);
console.log(file);
