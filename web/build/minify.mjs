// Minifies the scripts and styles that the build has copied into a page, and those inside its
// `index.html`: `node web/build/minify.mjs DIRECTORY`.
//
// The other HTML files hold examples, and stay readable.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { transformSync } from "esbuild";
import { defaultTreeAdapter as tree, parse, serialize } from "parse5";

/** @import { DefaultTreeAdapterTypes as Html } from "parse5" */

const [dir] = process.argv.slice(2);
if (!dir) {
  console.error("usage: node web/build/minify.mjs DIRECTORY");
  process.exit(2);
}

/**
 * @param {string} text
 * @param {import("esbuild").TransformOptions} options
 */
const minify = (text, options) => transformSync(text, { minify: true, target: "es2022", ...options }).code.trim();

/**
 * Minifies an element's content. The page's text has no significant white space.
 * @param {Html.ParentNode} parent
 */
function minifyChildren(parent) {
  for (const node of [...parent.childNodes]) {
    if (tree.isElementNode(node)) minifyChildren(node);
    if (tree.isCommentNode(node)) tree.detachNode(node);
    if (!tree.isTextNode(node)) continue;
    if (parent.nodeName === "script") node.value = minify(node.value, { loader: "js" });
    else if (parent.nodeName === "style") node.value = minify(node.value, { loader: "css" });
    else if (parent.nodeName === "head") tree.detachNode(node);
    else if (node.value.trim() === "") node.value = "\n";
  }
}

for (const name of readdirSync(dir, { recursive: true, encoding: "utf8" })) {
  const file = join(dir, name);
  if (extname(name) === ".js") writeFileSync(file, minify(readFileSync(file, "utf8"), { loader: "js", format: "esm" }));
  if (extname(name) === ".css") writeFileSync(file, minify(readFileSync(file, "utf8"), { loader: "css" }));
}

const index = join(dir, "index.html");
const page = parse(readFileSync(index, "utf8"));
minifyChildren(page);
writeFileSync(index, serialize(page));
