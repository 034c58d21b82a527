// Bundles the code editor into `editor/dist/editor.js`, which the page loads.
//
// It is a single file because the build does not rewrite import URLs. The bundle is not committed;
// every page build recreates it from the packages in package-lock.json.

import { build } from "esbuild";
import { fileURLToPath } from "node:url";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

await build({
  entryPoints: [here("src/editor.js")],
  outfile: here("dist/editor.js"),
  bundle: true,
  format: "esm",
  minify: true,
  target: "es2022",
  logLevel: "warning",
  // The license requires this notice in every copy.
  banner: { js: "/* Contains CodeMirror 6, MIT licence, (c) Marijn Haverbeke and others */" },
});
