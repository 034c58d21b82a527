// Reads the manual's pages, and turns their links to files into links within the site.
//
// The site has no folders: `docs/use/pod.md` is `pod.html`, so a page that moves keeps its address.
//
// Invariant: a link to a missing file or heading is an error.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { inlineTokens, parse, plainText } from "./markdown.js";

/**
 * @typedef {import("markdown-it").Token} Token
 * @typedef {{ id: string, tag: string, title: string, text: string }} Section
 *
 * @typedef {object} Page
 * @property {string} source The path in the checkout.
 * @property {string} url The file name in the site.
 * @property {"en" | "ko"} lang
 * @property {Token[]} tokens
 * @property {Section[]} sections The first one has the page's title.
 *
 * @typedef {{ title: string, links: { url: string, title: string }[] }} Group
 */

export const root = fileURLToPath(new URL("../../", import.meta.url));

/** @param {string} path */
export const read = (path) => readFileSync(join(root, path), "utf8");

/** @param {Token[]} tokens */
function sectionsOf(tokens) {
  /** @type {Section[]} */
  const sections = [];
  for (const [at, token] of tokens.entries()) {
    const previous = tokens[at - 1];
    const text = plainText(token);
    if (previous?.type === "heading_open") {
      const id = String(previous.attrGet("id"));
      sections.push({ id, tag: previous.tag, title: text, text: "" });
    } else if (text && sections.length > 0) {
      sections[sections.length - 1].text += `${text} `;
    }
  }
  return sections;
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function filesBelow(folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

/**
 * Returns the address of a linked file. Like a page, a file of the manual loses its folder.
 * @param {string} source
 */
export function fileUrl(source) {
  if (source.startsWith("docs/")) return `files/docs/${posix.basename(source)}`;
  // Released addresses have no group of crates, and call the poster's folder as the site does.
  return `files/${source.replace(/^crates\/[^/]+\//, "crates/").replace("web/poster/", "embed/")}`;
}

/** The READMEs of the code's folders. They are named after their folders, and only Architecture lists them. */
export const folderPages = [...readdirSync(join(root, "crates")).map((group) => `crates/${group}`), "web"]
  .map((folder) => `${folder}/README.md`)
  .filter((path) => existsSync(join(root, path)));

/** @returns {Page[]} */
export function readPages() {
  const manual = filesBelow("docs").filter((path) => path.endsWith(".md"));
  const sources = [...manual, "ARCHITECTURE.md", "CONTRIBUTING.md", ...folderPages];
  return sources.sort().map((source) => {
    const tokens = parse(read(source));
    const name = folderPages.includes(source)
      ? posix.dirname(source).replace("/", "-")
      : posix.basename(source, ".md").replace("README", "index").toLowerCase();
    const lang = name.endsWith(".ko") ? "ko" : "en";
    return { source, url: `${name}.html`, lang, tokens, sections: sectionsOf(tokens) };
  });
}

/**
 * Rewrites the links of the pages. Returns the broken ones, and the other files that they link to.
 * @param {Page[]} pages
 */
export function resolveLinks(pages) {
  const errors = [];
  /** @type {Set<string>} */
  const files = new Set();
  for (const page of pages) {
    for (const token of inlineTokens(page.tokens)) {
      const attribute = token.type === "image" ? "src" : "href";
      const link = String(token.attrGet(attribute) ?? "");
      if (!link || URL.canParse(link)) continue;
      const [path, anchor] = decodeURI(link).split("#");
      const source = path ? posix.join(posix.dirname(page.source), path) : page.source;
      const target = pages.find((other) => other.source === source);
      if (target && (!anchor || target.sections.some(({ id }) => id === anchor))) {
        token.attrSet(attribute, (path ? target.url : "") + (anchor ? `#${anchor}` : ""));
      } else if (!target && existsSync(join(root, source))) {
        files.add(source);
        token.attrSet(attribute, fileUrl(source));
      } else {
        errors.push(`${page.source}: the link to ${link} is broken`);
      }
    }
  }
  return { errors, files };
}

/**
 * Reads the navigation from the contents page: its headings, and the link that starts each item.
 * @param {Page} contents
 */
export function groupsOf({ tokens }) {
  /** @type {Group[]} */
  const groups = [];
  for (const [at, token] of tokens.entries()) {
    if (token.type === "heading_open" && token.tag === "h2") {
      groups.push({ title: plainText(tokens[at + 1]), links: [] });
    } else if (token.type === "list_item_open") {
      const [link, text] = tokens[at + 2].children ?? [];
      groups.at(-1)?.links.push({ url: String(link.attrGet("href")), title: text.content });
    }
  }
  return groups;
}
