// Packs the built page as an npm package: `node page/npm/pack.mjs FOLDER` writes
// orrery-playground-VERSION.tgz there and prints its path.
//
// The license notices of the bundled crates and npm packages are collected from their sources.
// Invariant: packing fails if a dependency has no known license.

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));
const target = "wasm32-unknown-unknown";
const isNotice = (name) => /^(licen[cs]e|copying|notice)/i.test(name);

/** Returns the texts of the license files in a source directory. */
function notices(dir) {
  const names = readdirSync(dir, { withFileTypes: true });
  const files = names.filter((entry) => entry.isFile() && isNotice(entry.name));
  return files.map((file) => readFileSync(join(dir, file.name), "utf8").trim()).sort();
}

/** Returns the third-party crates that the page and the engine depend on. */
function crates() {
  const flags = ["metadata", "--format-version", "1", "--locked", "--filter-platform", target];
  const options = { cwd: root, encoding: "utf8", maxBuffer: 1 << 28 };
  const { packages, resolve } = JSON.parse(execFileSync(process.env.CARGO ?? "cargo", flags, options));
  const byId = new Map(packages.map((pkg) => [pkg.id, pkg]));
  const nodes = new Map(resolve.nodes.map((node) => [node.id, node]));
  const modules = packages.filter((pkg) => ["playground", "orrery-web"].includes(pkg.name));
  const [seen, queue] = [new Set(), modules.map((pkg) => pkg.id)];
  while (queue.length > 0) {
    const id = queue.pop();
    if (seen.has(id)) continue;
    seen.add(id);
    const isLinked = (dependency) => dependency.dep_kinds.some(({ kind }) => kind === null);
    queue.push(...nodes.get(id).deps.filter(isLinked).map((dependency) => dependency.pkg));
  }
  const thirdParty = [...seen].map((id) => byId.get(id)).filter((pkg) => pkg.source !== null);
  return thirdParty.map(({ name, version, license, manifest_path }) => ({
    name: `${name} ${version}`,
    license,
    texts: notices(dirname(manifest_path)),
  }));
}

/** Returns the npm packages bundled into the code editor, if they are installed. */
function npmPackages() {
  const modules = join(root, "editor/node_modules");
  const lock = join(root, "editor/package-lock.json");
  if (!existsSync(modules)) return [];
  const { packages } = JSON.parse(readFileSync(lock, "utf8"));
  const bundled = Object.entries(packages).filter(([path, pkg]) => path && !pkg.dev && !pkg.optional);
  return bundled.map(([path, { version, license }]) => ({
    name: `${path.replace("node_modules/", "")} ${version}`,
    license,
    texts: notices(join(root, "editor", path)),
  }));
}

/** Builds NOTICES.txt: every dependency with its license, then each distinct notice once. */
function credits() {
  const dependencies = [...crates(), ...npmPackages()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const unlicensed = dependencies.filter((dep) => !dep.license && dep.texts.length === 0);
  if (unlicensed.length > 0) {
    throw new Error(`no known license for ${unlicensed.map((dep) => dep.name).join(", ")}`);
  }
  const lines = dependencies.map((dep) => `${dep.name}: ${dep.license ?? "see below"}`);
  const texts = new Map();
  for (const dep of dependencies) {
    for (const text of dep.texts) texts.set(text, [...(texts.get(text) ?? []), dep.name]);
  }
  const sections = [...texts].map(([text, names]) => `${"=".repeat(80)}\n${names.join(", ")}\n\n${text}`);
  return `The page contains these packages:\n\n${lines.join("\n")}\n\n${sections.join("\n\n")}\n`;
}

const [dir] = process.argv.slice(2);
const dist = join(root, "dist");
if (!dir || !existsSync(join(dist, "index.html"))) {
  console.error("usage: node page/npm/pack.mjs FOLDER, once `cargo xtask build --release` has run");
  process.exit(2);
}
const manifest = JSON.parse(readFileSync(new URL("package.json", import.meta.url), "utf8"));
const staging = mkdtempSync(join(tmpdir(), "orrery-npm-"));
try {
  // Leave out the Brotli copies, since servers do their own compression.
  cpSync(dist, join(staging, "page"), { recursive: true, filter: (path) => !path.endsWith(".br") });
  cpSync(new URL("README.md", import.meta.url), join(staging, "README.md"));
  cpSync(join(root, "LICENSE"), join(staging, "LICENSE"));
  writeFileSync(join(staging, "NOTICES.txt"), credits());
  writeFileSync(join(staging, "package.json"), JSON.stringify(manifest, null, 2));
  mkdirSync(dir, { recursive: true });
  const flags = ["pack", "--silent", "--ignore-scripts", "--pack-destination", dir];
  const packed = execFileSync("npm", flags, { cwd: staging, encoding: "utf8", shell: process.platform === "win32" });
  console.log(join(dir, packed.trim()));
} finally {
  rmSync(staging, { recursive: true });
}
