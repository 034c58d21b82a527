// Collects the license notices of the crates and npm packages in the page from their sources: `node
// web/build/notices.mjs FILE`. A release build writes them to `dist/`, and every package copies them
// from there. `node web/build/notices.mjs FILE command` collects those of the command, for this system.
// Both begin with `NOTICE`, which credits the data that no package brings.
//
// Invariant: it fails if a dependency has no known license.

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * @typedef {object} Dependency
 * @property {string} name The name and the version.
 * @property {string | null | undefined} license An SPDX expression.
 * @property {string[]} texts The contents of its license files.
 */

/**
 * A package in the output of `cargo metadata`.
 * @typedef {object} Crate
 * @property {string} id
 * @property {string} name
 * @property {string} version
 * @property {string | null} license
 * @property {string | null} source Null for a member of the workspace.
 * @property {string} manifest_path
 * @property {{ crate_types: string[] }[]} targets
 */

/** @typedef {{ id: string, deps: { pkg: string, dep_kinds: { kind: string | null }[] }[] }} ResolvedCrate */

const root = fileURLToPath(new URL("../../", import.meta.url));
const [file, product = "page"] = process.argv.slice(2);
const isPage = product === "page";
const TARGET = isPage ? "wasm32-unknown-unknown" : "host-tuple";
const RULE = "=".repeat(80);

/**
 * Returns the texts of the license files in a source directory.
 * @param {string} dir
 */
function licenseTexts(dir) {
  const entries = readdirSync(dir, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && /^(licen[cs]e|copying|notice)/i.test(entry.name));
  return files.map((file) => readFileSync(join(dir, file.name), "utf8").replaceAll("\r\n", "\n").trim()).sort();
}

/**
 * Returns the crates of the two wasm modules: the page, and the engine, which is a `cdylib`.
 * @param {Crate[]} packages
 */
function wasmModules(packages) {
  const members = packages.filter((pkg) => pkg.source === null);
  const page = members.find((pkg) => pkg.name === "playground");
  const engine = members.find((pkg) => pkg.targets.some((target) => target.crate_types.includes("cdylib")));
  if (!page || !engine) throw new Error(`the workspace has no crate for the ${page ? "engine" : "page"}`);
  return [page, engine];
}

/**
 * Returns the third-party crates that the product depends on.
 * @returns {Dependency[]}
 */
function crates() {
  const flags = ["metadata", "--format-version", "1", "--locked", "--filter-platform", TARGET];
  const json = execFileSync(process.env.CARGO ?? "cargo", flags, { cwd: root, encoding: "utf8", maxBuffer: 1 << 28 });
  /** @type {{ packages: Crate[], resolve: { nodes: ResolvedCrate[] } }} */
  const { packages, resolve } = JSON.parse(json);
  const depsById = new Map(resolve.nodes.map((node) => [node.id, node.deps]));
  const roots = isPage ? wasmModules(packages) : packages.filter((pkg) => pkg.name === "orrery");
  const linked = new Set(roots.map((pkg) => pkg.id));
  // The loop also visits the entries that it adds.
  for (const id of linked) {
    for (const dep of depsById.get(id) ?? []) {
      // Build and dev dependencies have a kind, and are not in the modules.
      if (dep.dep_kinds.some(({ kind }) => kind === null)) linked.add(dep.pkg);
    }
  }
  const thirdParty = packages.filter((pkg) => linked.has(pkg.id) && pkg.source !== null);
  return thirdParty.map(({ name, version, license, manifest_path }) => ({
    name: `${name} ${version}`,
    license,
    texts: licenseTexts(dirname(manifest_path)),
  }));
}

/**
 * Returns the npm packages that the build bundles.
 * @returns {Dependency[]}
 */
function npmPackages() {
  const dir = "web";
  /** @type {{ packages: Record<string, { version: string, license?: string, dev?: true, optional?: true }> }} */
  const { packages } = JSON.parse(readFileSync(join(root, dir, "package-lock.json"), "utf8"));
  const bundled = Object.entries(packages).filter(([path, pkg]) => path && !pkg.dev && !pkg.optional);
  return bundled.map(([path, { version, license }]) => ({
    name: `${path.replace("node_modules/", "")} ${version}`,
    license,
    texts: licenseTexts(join(root, dir, path)),
  }));
}

/** Lists every dependency with its license, then each distinct license text once. */
function notices() {
  const bundled = isPage ? npmPackages() : [];
  const dependencies = [...crates(), ...bundled].sort((a, b) => (a.name < b.name ? -1 : 1));
  const unlicensed = dependencies.filter((dep) => !dep.license && dep.texts.length === 0);
  if (unlicensed.length > 0) {
    throw new Error(`no known license for ${unlicensed.map((dep) => dep.name).join(", ")}`);
  }
  const lines = dependencies.map((dep) => `${dep.name}: ${dep.license ?? "see below"}`);
  /** @type {Map<string, string[]>} */
  const namesByText = new Map();
  for (const dep of dependencies) {
    for (const text of dep.texts) namesByText.set(text, [...(namesByText.get(text) ?? []), dep.name]);
  }
  const sections = [...namesByText].map(([text, names]) => `${RULE}\n${names.join(", ")}\n\n${text}`);
  const subject = isPage ? "The page, or the server in its npm package," : `The ${product}`;
  return `${subject} contains these packages:\n\n${lines.join("\n")}\n\n${sections.join("\n\n")}\n`;
}

if (!file) {
  console.error("usage: node web/build/notices.mjs FILE [command], once the packages of web/ are installed");
  process.exit(2);
}
const dataNotice = readFileSync(join(root, "NOTICE"), "utf8");
writeFileSync(file, `${dataNotice}\n${RULE}\n${notices()}`);
