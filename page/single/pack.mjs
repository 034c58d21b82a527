// Puts the built page into one HTML file, for course platforms and rooms without a network:
// `node page/single/pack.mjs FILE`.
//
// Everything that the page would load is in it, compressed, and handed out by the functions through
// which the page loads things (`index.html`). It needs no server: a double click opens it.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

const dist = fileURLToPath(new URL("../../dist/", import.meta.url));

/** What the page loads by itself; what is for other pages stays out. */
function loadedFiles() {
  const names = readdirSync(dist, { recursive: true }).map((name) => name.replaceAll("\\", "/"));
  return names.filter((name) => /^(playground-|examples-|preview-|lazy\/).*\.(js|wasm|txt|bin)$/.test(name));
}

const pack = (name) => {
  let bytes = readFileSync(join(dist, name));
  // A script that is no file of its own has no address.
  if (name.endsWith(".js")) bytes = Buffer.from(bytes.toString().replaceAll("import.meta.url", "document.baseURI"));
  return gzipSync(bytes, { level: 9 }).toString("base64");
};

/** Runs in the page, in the place of the script that would load its module. */
function start(files, name) {
  const types = { js: "text/javascript", wasm: "application/wasm", txt: "text/plain", bin: "application/octet-stream" };
  const open = async (path) => {
    const file = path.replace(/^\.\//, "");
    const packed = Uint8Array.from(atob(files[file]), (letter) => letter.charCodeAt(0));
    const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
    return new Response(stream, { headers: { "content-type": types[file.split(".").pop()] } });
  };
  const load = async (path) => import(URL.createObjectURL(await (await open(path)).blob()));
  const { orrery } = window;
  orrery.load = load;
  orrery.open = open;
  orrery.start(`${name}.js`, `${name}_bg.wasm`);
}

const [file] = process.argv.slice(2);
if (!file || !existsSync(join(dist, "index.html"))) {
  console.error("usage: node page/single/pack.mjs FILE, once `cargo xtask build --release` has run");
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
const sheets = readdirSync(join(dist, "lazy")).filter((name) => name.endsWith(".css"));
const address = (name) => `data:text/css;base64,${readFileSync(join(dist, "lazy", name)).toString("base64")}`;
const styles = Object.fromEntries(sheets.map((name) => [name.replace(".css", ""), address(name)]));
replace(/<\/head>/, `<script>orrery.sheet=function(name){return ${JSON.stringify(styles)}[name]}</script></head>`);
replace(/<script type="module">.*?<\/script>/s, `<script type="module">(${start})(${JSON.stringify(files)},"${name}")</script>`);
mkdirSync(dirname(file), { recursive: true });
writeFileSync(file, page);
console.log(file);
