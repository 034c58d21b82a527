// Puts the built page into an npm package that any site can install: `node page/npm/pack.mjs FOLDER`
// writes orrery-playground-VERSION.tgz there and prints its path.
//
// The page is made of crates and of npm packages whose licences ask for their notices: they are
// gathered from where cargo and npm have put the sources. Invariant: a part without a known licence
// stops the packing.

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));
const target = "wasm32-unknown-unknown";
const isNotice = (name) => /^(licen[cs]e|copying|notice)/i.test(name);

/** The texts of the licences that lie in a folder of sources. */
function notices(folder) {
  const names = readdirSync(folder, { withFileTypes: true });
  const files = names.filter((entry) => entry.isFile() && isNotice(entry.name));
  return files.map((file) => readFileSync(join(folder, file.name), "utf8").trim()).sort();
}

/** What cargo says of the packages that the page is compiled from. */
function crates() {
  const flags = ["metadata", "--format-version", "1", "--locked", "--filter-platform", target];
  const options = { cwd: root, encoding: "utf8", maxBuffer: 1 << 28 };
  const { packages, resolve } = JSON.parse(execFileSync(process.env.CARGO ?? "cargo", flags, options));
  const byId = new Map(packages.map((one) => [one.id, one]));
  const nodes = new Map(resolve.nodes.map((node) => [node.id, node]));
  const modules = packages.filter((one) => ["playground", "orrery-web"].includes(one.name));
  const [seen, waiting] = [new Set(), modules.map((one) => one.id)];
  while (waiting.length > 0) {
    const id = waiting.pop();
    if (seen.has(id)) continue;
    seen.add(id);
    const isLinked = (dependency) => dependency.dep_kinds.some(({ kind }) => kind === null);
    waiting.push(...nodes.get(id).deps.filter(isLinked).map((dependency) => dependency.pkg));
  }
  const foreign = [...seen].map((id) => byId.get(id)).filter((one) => one.source !== null);
  return foreign.map(({ name, version, license, manifest_path }) => ({
    name: `${name} ${version}`,
    license,
    texts: notices(dirname(manifest_path)),
  }));
}

/** The npm packages that are bundled into the code editor, if there is one. */
function scripts() {
  const modules = join(root, "editor/node_modules");
  const lock = join(root, "editor/package-lock.json");
  if (!existsSync(modules)) return [];
  const { packages } = JSON.parse(readFileSync(lock, "utf8"));
  const bundled = Object.entries(packages).filter(([path, one]) => path && !one.dev && !one.optional);
  return bundled.map(([path, { version, license }]) => ({
    name: `${path.replace("node_modules/", "")} ${version}`,
    license,
    texts: notices(join(root, "editor", path)),
  }));
}

/** One text with every part, its licence and each notice once. */
function credits() {
  const parts = [...crates(), ...scripts()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const nameless = parts.filter((part) => !part.license && part.texts.length === 0);
  if (nameless.length > 0) {
    throw new Error(`no licence is known of ${nameless.map((part) => part.name).join(", ")}`);
  }
  const lines = parts.map((part) => `${part.name}: ${part.license ?? "see below"}`);
  const texts = new Map();
  for (const part of parts) {
    for (const text of part.texts) texts.set(text, [...(texts.get(text) ?? []), part.name]);
  }
  const told = [...texts].map(([text, names]) => `${"=".repeat(80)}\n${names.join(", ")}\n\n${text}`);
  return `The page contains these packages:\n\n${lines.join("\n")}\n\n${told.join("\n\n")}\n`;
}

const [folder] = process.argv.slice(2);
const dist = join(root, "dist");
if (!folder || !existsSync(join(dist, "index.html"))) {
  console.error("usage: node page/npm/pack.mjs FOLDER, once `cargo xtask build --release` has run");
  process.exit(2);
}
const manifest = JSON.parse(readFileSync(new URL("package.json", import.meta.url), "utf8"));
const staging = mkdtempSync(join(tmpdir(), "orrery-npm-"));
try {
  // Servers compress for themselves, or have tools for it.
  cpSync(dist, join(staging, "page"), { recursive: true, filter: (path) => !path.endsWith(".br") });
  cpSync(new URL("README.md", import.meta.url), join(staging, "README.md"));
  cpSync(join(root, "LICENSE"), join(staging, "LICENSE"));
  writeFileSync(join(staging, "NOTICES.txt"), credits());
  writeFileSync(join(staging, "package.json"), JSON.stringify(manifest, null, 2));
  mkdirSync(folder, { recursive: true });
  const flags = ["pack", "--silent", "--ignore-scripts", "--pack-destination", folder];
  const packed = execFileSync("npm", flags, { cwd: staging, encoding: "utf8", shell: process.platform === "win32" });
  console.log(join(folder, packed.trim()));
} finally {
  rmSync(staging, { recursive: true });
}
