// Shortens a built page in place, `node editor/shorten.mjs FOLDER`: the scripts and styles that lie
// in it, and those that stand in its HTML. It lives here because esbuild does.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transform } from "esbuild";

const target = "es2022";

async function shorten(text, loader, format) {
  const { code } = await transform(text, { loader, format, minify: true, target });
  return code.trim();
}

/** HTML with its styles as one, its scripts short, and no comments or indentation. */
async function shortenPage(html) {
  const styles = [];
  html = html.replace(/<style>(.*?)<\/style>/gs, (_, style) => (styles.push(style), styles.length > 1 ? "" : "<style></style>"));
  const parts = html.split(/(<script(?: type="module")?>.*?<\/script>)/s);
  for (const [at, part] of parts.entries()) {
    const script = /^<script( type="module")?>(.*)<\/script>$/s.exec(part);
    parts[at] = script
      ? `<script${script[1] ?? ""}>${await shorten(script[2], "js", script[1] && "esm")}</script>`
      : part.replace(/<!--.*?-->/gs, "").replace(/\s*\n\s*/g, "\n");
  }
  const style = await shorten(styles.join("\n"), "css");
  return parts.join("").replace("<style></style>", () => `<style>${style}</style>`);
}

const [folder] = process.argv.slice(2);
for (const name of readdirSync(folder, { recursive: true })) {
  const file = join(folder, name);
  const kind = /\.(html|js|css)$/.exec(name)?.[1];
  // The editor was bundled short, and the pages beside it hold YAML and are there to be read.
  if (!kind || name.endsWith("editor.js") || (kind === "html" && name !== "index.html")) continue;
  const text = readFileSync(file, "utf8");
  writeFileSync(file, kind === "html" ? await shortenPage(text) : await shorten(text, kind, kind === "js" ? "esm" : undefined));
}
