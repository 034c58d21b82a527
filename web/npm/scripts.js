// Bundles the npm package's own scripts: the module, for browsers and for Node.js, and the command.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, transform } from "esbuild";

/** @param {string} path */
const inWeb = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));

/**
 * Returns the source of an `EngineFile`. Bundlers copy a file that is named in this form.
 * @param {string} path
 */
const engineFile = (path) => `{ path: "${path}", url: () => new URL("./page/${path}", import.meta.url) }`;

/**
 * Returns the source of the module's entry point for the engine in `page`.
 * @param {string} page
 */
async function entryPoint(page) {
  const wasm = readdirSync(join(page, "lazy")).find((name) => name.endsWith("_bg.wasm"));
  if (!wasm) throw new Error(`${page} has no engine`);
  const bindings = readFileSync(join(page, "lazy", wasm.replace("_bg.wasm", ".js")), "utf8");
  // wasm-bindgen's module holds one instance. As a function's body, it gives each cluster its own.
  const { code } = await transform(bindings, { format: "iife", globalName: "bindings" });
  return `
    import { startCluster } from "./cluster.js";

    function newBindings() {
      ${code}
      return bindings;
    }

    const files = {
      wasm: ${engineFile(`lazy/${wasm}`)},
      descriptions: ${engineFile("lazy/descriptions.txt")},
      fetch: (url) => fetch(url),
    };

    export const createCluster = (options) => startCluster(newBindings, files, options);
  `;
}

/**
 * Writes the scripts into the package's folder, which already holds the page.
 * @param {string} dir
 */
export async function addScripts(dir) {
  const stdin = { contents: await entryPoint(join(dir, "page")), resolveDir: inWeb("engine") };
  /** @type {import("esbuild").BuildOptions} */
  const options = { absWorkingDir: inWeb(""), bundle: true, format: "esm", target: "es2022", logLevel: "warning" };
  await Promise.all([
    build({ ...options, stdin, outfile: join(dir, "browser.js") }),
    build({ ...options, stdin, outfile: join(dir, "node.js"), platform: "node", inject: [inWeb("engine/node-fetch.js")] }),
    build({ ...options, entryPoints: [inWeb("npm/serve.js")], outfile: join(dir, "serve.js"), platform: "node" }),
  ]);
}
