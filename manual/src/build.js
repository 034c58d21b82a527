// Deprecated: the released name of `node web/manual/build.js DIRECTORY`.
//
// The links beside this folder let `npm ci --prefix manual` succeed, which that command began with.

import { execSync } from "node:child_process";
import { existsSync } from "node:fs";

const web = new URL("../../web/", import.meta.url);
if (!existsSync(new URL("node_modules", web))) execSync("npm ci --ignore-scripts", { cwd: web, stdio: "inherit" });
await import("../../web/manual/build.js");
