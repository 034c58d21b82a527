// Minifies the scripts and styles that the build has copied into a page, and those inside its
// `index.html`: `node web/build/minify.mjs DIRECTORY`.
//
// The other HTML files hold examples, and stay readable.

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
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

/**
 * Joins the stylesheets that every visit loads into the first, which takes a third less to
 * download. Returns the page with only that one listed.
 * @param {string} html
 */
function joinStylesheets(html) {
  const list = /(?<=<meta id="styles" content=")[^"]*/;
  const names = list.exec(html)?.[0].split(" ") ?? [];
  const files = names.map((name) => join(dir, "lazy", `${name}.css`));
  writeFileSync(files[0], files.map((file) => readFileSync(file, "utf8")).join("\n"));
  for (const file of files.slice(1)) rmSync(file);
  return html.replace(list, names[0]);
}

const index = join(dir, "index.html");
const page = parse(joinStylesheets(readFileSync(index, "utf8")));

for (const name of readdirSync(dir, { recursive: true, encoding: "utf8" })) {
  const file = join(dir, name);
  if (extname(name) === ".js") writeFileSync(file, minify(readFileSync(file, "utf8"), { loader: "js", format: "esm" }));
  if (extname(name) === ".css") writeFileSync(file, minify(readFileSync(file, "utf8"), { loader: "css" }));
}

minifyChildren(page);
writeFileSync(index, serialize(page));
