// Packs the built page as an npm package: `node web/npm/pack.mjs FOLDER` writes
// orrery-playground-VERSION.tgz there and prints its path.

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { manifest } from "./manifest.js";
import { addScripts } from "./scripts.js";

const root = fileURLToPath(new URL("../../", import.meta.url));

const [dir] = process.argv.slice(2);
const dist = join(root, "dist");
if (!dir || !existsSync(join(dist, "NOTICES.txt"))) {
  console.error("usage: node web/npm/pack.mjs FOLDER, once `cargo xtask build --release` has run");
  process.exit(2);
}
const staging = mkdtempSync(join(tmpdir(), "orrery-npm-"));
try {
  // Leave out the Brotli copies, since servers do their own compression.
  cpSync(dist, join(staging, "page"), { recursive: true, filter: (path) => !path.endsWith(".br") });
  cpSync(new URL("README.md", import.meta.url), join(staging, "README.md"));
  cpSync(new URL("../client/types.d.ts", import.meta.url), join(staging, "types.d.ts"));
  await addScripts(staging);
  // License scanners look in the package's root. `page` keeps its copies, since sites deploy only it.
  for (const name of ["LICENSE", "NOTICES.txt"]) cpSync(join(dist, name), join(staging, name));
  writeFileSync(join(staging, "package.json"), JSON.stringify(manifest, null, 2));
  mkdirSync(dir, { recursive: true });
  const flags = ["pack", "--silent", "--ignore-scripts", "--pack-destination", dir];
  const packed = execFileSync("npm", flags, { cwd: staging, encoding: "utf8", shell: process.platform === "win32" });
  console.log(join(dir, packed.trim()));
} finally {
  rmSync(staging, { recursive: true });
}
