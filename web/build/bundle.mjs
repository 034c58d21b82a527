// Bundles the code editor, the picture export and the SCORM packer into `editor/dist`, from where the
// page loads them.
//
// Each is a single file because the build does not rewrite import URLs. The bundles are not committed;
// every page build recreates them from the packages in package-lock.json.

import { build } from "esbuild";
import { fileURLToPath } from "node:url";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

const bundle = (entry, file, notice) =>
  build({
    entryPoints: [here(`src/${entry}`)],
    outfile: here(`dist/${file}`),
    bundle: true,
    format: "esm",
    minify: true,
    target: "es2022",
    logLevel: "warning",
    // The licenses require this notice in every copy.
    banner: { js: `/*! Contains ${notice} */` },
  });

await Promise.all([
  bundle("editor.js", "editor.js", "CodeMirror 6, MIT licence, (c) Marijn Haverbeke and others"),
  bundle("pictures/index.js", "pictures.js", "fflate, MIT licence, (c) Arjun Barrett"),
  bundle("pictures/video.js", "pictures-video.js", "Mediabunny, MPL-2.0, source at https://github.com/Vanilagy/mediabunny"),
  bundle("scorm/index.js", "scorm.js", "fflate, MIT licence, (c) Arjun Barrett; noble-hashes, MIT licence, (c) Paul Miller"),
]);
