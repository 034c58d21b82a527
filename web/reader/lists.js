// Writes the Markdown of the pages that no author has written: a list of labs, a folder and a file.

import { say } from "./texts.js";

/** The most entries of one list. */
const ENTRIES_MAX = 500;
const INDEX = "/index.json";

/** @param {unknown} text */
const escaped = (text) => `${text ?? ""}`.replace(/\s+/g, " ").replace(/[!-/:-@[-`{-~]/g, "\\$&");

/**
 * @param {unknown} title
 * @param {string} path
 */
export const link = (title, path) => `[${escaped(title)}](<./${path.split("/").map(encodeURIComponent).join("/")}>)`;

/**
 * Returns the lines of a list, and a sentence if it is cut.
 * @template T
 * @param {T[]} entries
 * @param {(entry: T) => string} lineOf
 */
export function listOf(entries, lineOf) {
  const cut = entries.length > ENTRIES_MAX ? `\n\n> ${say("listCut", `${ENTRIES_MAX}/${entries.length}`)}` : "";
  return entries.slice(0, ENTRIES_MAX).map(lineOf).join("\n") + cut;
}

/**
 * Returns the page of Killercoda's structure.json or of a pathway of Katacoda, if it lists anything.
 * @param {string} json
 */
export function labsPage(json) {
  try {
    const { title, description, items, courses } = JSON.parse(json);
    /** @type {{ path?: string, course_id?: string, title?: string, description?: string }[]} */
    const entries = items ?? courses;
    const list = listOf(entries, (entry) => {
      const path = `${entry.path ?? entry.course_id}`.replace(/\/$/, "");
      return `1. ${link(entry.title ?? path, `${path}/`)}  \n   ${escaped(entry.description)}`;
    });
    return [`# ${escaped(title ?? say("labs"))}`, escaped(description), list].join("\n\n");
  } catch {
    return undefined;
  }
}

/**
 * Returns the page of a folder, unless it is empty. The labs anywhere below it come first.
 * @param {string} folder
 * @param {string[]} listing
 * @param {string} owner
 */
export function folderPage(folder, listing, owner) {
  const start = folder ? `${folder}/` : "";
  const below = listing.filter((path) => path.startsWith(start)).map((path) => path.slice(start.length));
  if (below.length === 0) return undefined;
  const labs = below.filter((path) => path.endsWith(INDEX)).map((path) => path.slice(0, 1 - INDEX.length));
  const names = new Set(below.map((path) => path.replace(/\/.*/, "/"))).difference(new Set(labs));
  const section = (/** @type {string} */ title, /** @type {string[]} */ paths) => {
    const list = listOf(paths, (path) => `- ${link(path, path)}`);
    return list && `## ${title}\n\n${list}\n\n`;
  };
  const files = folder ? ["../", ...names] : [...names];
  return `# ${escaped(folder || owner)}\n\n${section(say("labs"), labs)}${section(say("files"), files)}`;
}

/**
 * @param {string} path
 * @param {string} text
 */
export function filePage(path, text) {
  const name = path.split("/").pop() ?? "";
  const longest = (text.match(/~{3,}/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2);
  const fence = "~".repeat(longest + 1);
  return `# ${escaped(name)}\n\n${fence}yaml title="${name}"\n${text.trimEnd()}\n${fence}\n`;
}
