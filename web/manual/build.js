// Writes the manual and the Markdown reader: `node web/manual/build.js dist/docs`.
//
// docs/README.md gives the order of the pages. Invariant: every URL is relative.

import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { addressErrors, moveErrors } from "./addresses.js";
import { manualPage, readerPage, urlIn } from "./layout.js";
import { fileUrl, folderPages, groupsOf, read, readPages, resolveLinks, root } from "./pages.js";

const [dir] = process.argv.slice(2);
if (!dir) {
  console.error("usage: node web/manual/build.js DIRECTORY");
  process.exit(2);
}
mkdirSync(dir, { recursive: true });

const pages = readPages();
const { errors, files } = resolveLinks(pages);
const runnable = read("web/manual/runnable.txt").split("\n");
/** @type {import("./search.js").Entry[]} */
const entries = [];

for (const contents of pages.filter(({ url }) => url.startsWith("index."))) {
  const groups = groupsOf(contents);
  for (const page of pages.filter(({ lang }) => lang === contents.lang)) {
    const listedUrl = folderPages.includes(page.source) ? "architecture.html" : page.url;
    const group = groups.find(({ links }) => links.some(({ url }) => url === listedUrl));
    if (!group && page !== contents) errors.push(`${contents.source} does not list ${page.source}`);
    const isRunnable = runnable.includes(page.source);
    writeFileSync(join(dir, page.url), manualPage(page, { pages, groups, isRunnable }));
    // The search leaves out the maintainers' pages.
    if (group === groups.at(-1)) continue;
    for (const { id, title, text } of page.sections) {
      const url = `${page.url}#${id}`;
      entries.push({ id: url, lang: page.lang, page: page.sections[0].title, title, text });
    }
  }
  writeFileSync(join(dir, urlIn("reader", contents.lang)), readerPage(contents.lang));
}
writeFileSync(join(dir, "search.json"), JSON.stringify(entries));
const copies = [...files].map((source) => ({ source, url: fileUrl(source) }));
for (const { source, url } of copies) {
  cpSync(join(root, source), join(dir, url), { recursive: true });
}
errors.push(...addressErrors([...pages, ...copies]), ...moveErrors(pages));

const scripts = ["search", "search-box", "host"].map((name) => `web/manual/${name}.js`);
const options = { absWorkingDir: root, outdir: resolve(dir), bundle: true, minify: true };
await build({ ...options, entryPoints: scripts, format: "esm", external: ["./search.js"] });
await build({ ...options, entryPoints: { reader: "web/reader/index.js" }, format: "esm" });
await build({ ...options, entryPoints: ["web/manual/theme.js", "web/manual/redirect.js"] });
await build({ ...options, entryPoints: ["style/manual.css"] });

for (const error of errors) console.error(error);
process.exitCode = errors.length > 0 ? 1 : 0;
