// Completes a page of kubernetes.io with what its source lacks, such as the list of a section's pages.

import { fileUrl } from "../embed/files.js";
import { link, listOf } from "./lists.js";
import { expandShortcodes } from "./shortcodes.js";
import { readRecent } from "./store.js";
import { say } from "./texts.js";

/** @import { Page } from "./source.js" */

/** @typedef {{ name: string, title: string, weight: number }} Entry A page of a section. */

/** Lists one folder. The whole repository is too large for one listing. */
const TREES = "https://api.github.com/repos/kubernetes/website/git/trees/main:";
/** The most pages of a section that are downloaded for their titles. The others show their names. */
const TITLES_MAX = 60;
const INDEX_FILES = ["_index.md", "index.md", "_index.html"];
const PAGE_FILE = /^(?!_?index\.)(.+)\.(?:md|html)$/;
/** The older translations of "Learn Kubernetes Basics" left their commands to Katacoda, which has closed. */
const OLD_MODULE = /^content\/(?!en\/)[\w-]+(\/docs\/tutorials\/kubernetes-basics\/.+)-(?:intro|interactive)\.html$/;

/**
 * Returns a field of a page's front matter.
 * @param {string} text
 * @param {string} name
 */
function field(text, name) {
  const front = /^\s*---[^]*?\n---/.exec(text)?.[0] ?? "";
  return RegExp(`^${name}: *(["']?)(.*?)\\1(?: +#.*)?\\s*$`, "m").exec(front)?.[2] ?? "";
}

/**
 * Resolves with the entry of a page, unless it is hidden or none of its files exists.
 * @param {string} name
 * @param {URL[]} files
 * @returns {Promise<Entry | undefined>}
 */
async function entryOf(name, files) {
  for (const file of files) {
    const { text = "", error } = await readRecent(file);
    if (error === 404) continue;
    if ([field(text, "toc_hide"), field(text, "headless")].includes("true")) return;
    return { name, title: field(text, "title") || name, weight: Number(field(text, "weight")) || Infinity };
  }
}

/**
 * Resolves with the list of a section's pages in the site's order, or with a sentence if GitHub gives none.
 * @param {string} folder
 * @param {string} top
 */
async function sectionList(folder, top) {
  const { text = "" } = await readRecent(TREES + encodeURIComponent(folder));
  /** @type {{ name: string, files: string[] }[]} */
  let pages;
  try {
    /** @type {{ path: string, type: string }[]} */
    const tree = JSON.parse(text).tree;
    pages = tree.flatMap(({ path, type }) => {
      if (type === "tree") return { name: path, files: INDEX_FILES.map((file) => `${path}/${file}`) };
      const name = PAGE_FILE.exec(path)?.[1];
      return name ? { name, files: [path] } : [];
    });
  } catch {
    return `> ${say("noSection")}`;
  }
  const reads = pages.map(async ({ name, files }, at) => {
    if (at >= TITLES_MAX) return { name, title: name, weight: Infinity };
    return entryOf(name, files.map((file) => fileUrl(`${folder}/${file}`, top)));
  });
  const entries = (await Promise.all(reads)).filter((entry) => entry !== undefined);
  entries.sort((a, b) => a.weight - b.weight || a.title.localeCompare(b.title));
  return listOf(entries, ({ name, title }) => `- ${link(title, `${name}/`)}`);
}

/**
 * @param {string} path
 * @param {string} source
 * @param {string} top The address of the site's repository.
 * @param {string} language
 * @returns {Promise<Page>}
 */
export async function websitePage(path, source, top, language) {
  const text = await expandShortcodes(source, top, language);
  if (path.endsWith("/_index.md") && field(source, "no_list") !== "true") {
    // The comment ends a list at the end of the text.
    return { kind: "list", text: `${text}\n\n<!-- -->\n\n${await sectionList(path.replace("/_index.md", ""), top)}`, path };
  }
  const english = !text.includes("<code>kubectl ") && OLD_MODULE.exec(path)?.[1];
  if (!english) return { kind: "text", text, path };
  const notice = `<blockquote><a href="${english}-intro/">${say("inEnglish")}</a></blockquote>`;
  return { kind: "text", text: text.replace("<body>", () => `<body>${notice}`), path };
}
