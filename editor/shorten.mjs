// Minifies a built page in place, including inline scripts and styles: `node editor/shorten.mjs
// DIRECTORY`. The script is here because esbuild is installed here.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transform } from "esbuild";
import { tighten } from "./tighten.mjs";

const target = "es2022";

async function minify(text, loader, format) {
  const { code } = await transform(text, { loader, format, minify: true, target });
  return code.trim();
}

/** Merges the styles of an HTML page, minifies its scripts, and strips comments and indentation. */
async function minifyPage(html) {
  const styles = [];
  html = html.replace(/<style>(.*?)<\/style>/gs, (_, style) => (styles.push(style), styles.length > 1 ? "" : "<style></style>"));
  const parts = html.split(/(<script(?: type="module")?>.*?<\/script>)/s);
  for (const [at, part] of parts.entries()) {
    const script = /^<script( type="module")?>(.*)<\/script>$/s.exec(part);
    parts[at] = script
      ? `<script${script[1] ?? ""}>${await minify(script[2], "js", script[1] && "esm")}</script>`
      : part.replace(/<!--.*?-->/gs, "").replace(/\s*\n\s*/g, "\n");
  }
  const style = await minify(styles.join("\n"), "css");
  return parts.join("").replace("<style></style>", () => `<style>${style}</style>`);
}

const [dir] = process.argv.slice(2);
for (const name of readdirSync(dir, { recursive: true })) {
  const file = join(dir, name);
  const kind = /\.(html|js|css)$/.exec(name)?.[1];
  // The editor is already minified. The other HTML pages contain YAML and must stay readable.
  if (!kind || name.endsWith("editor.js") || (kind === "html" && name !== "index.html")) continue;
  const text = readFileSync(file, "utf8");
  if (/^embed.(tutorial|orrery(\.classic)?)\.js$/.test(name)) {
    writeFileSync(file, await tighten(text));
    continue;
  }
  writeFileSync(file, kind === "html" ? await minifyPage(text) : await minify(text, kind, kind === "js" ? "esm" : undefined));
}
