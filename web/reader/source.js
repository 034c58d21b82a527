// Finds out what is at an address: a page, a lab, a list of labs, a file or a folder.
//
// Invariant: nothing is requested from an owner whom the reader has not confirmed.

import { fileUrl } from "../embed/files.js";
import { filePage, folderPage, labsPage } from "./lists.js";
import { LISTING_AGE, isFinal, readText, storedText } from "./store.js";
import { websitePage } from "./website.js";

/** @import { Place } from "./address.js" */

const CONFIRMED_KEY = "orrery.sources";
const CONFIRMED_MAX = 100;
const TREE_BYTES_MAX = 16 << 20;
/** Other projects have an index.json too. */
const LAB_FIELD = /"(details|backend)"/;
/** The mode of a symbolic link in a Git tree. */
const LINK_MODE = "120000";

/** @type {string[]} The owners that were confirmed in this tab, in case storage is blocked. */
const confirmedHere = [];

function storedOwners() {
  try {
    return localStorage.getItem(CONFIRMED_KEY)?.split(" ") ?? [];
  } catch {
    return [];
  }
}

/** @param {{ owner: string }} place */
export function isConfirmed({ owner }) {
  return confirmedHere.includes(owner) || storedOwners().includes(owner);
}

/** @param {{ owner: string }} place */
export function confirm({ owner }) {
  confirmedHere.push(owner);
  try {
    localStorage.setItem(CONFIRMED_KEY, [...storedOwners(), owner].slice(-CONFIRMED_MAX).join(" "));
  } catch {
    // The reader is asked again after a reload.
  }
}

/**
 * Returns the paths in an answer of GitHub, unless it has only some of them.
 * @param {string} [text]
 */
function pathsIn(text = "") {
  try {
    /** @type {{ tree: { path: string, type: string, mode: string }[], truncated: boolean }} */
    const answer = JSON.parse(text);
    const files = answer.tree.filter(({ type, mode }) => type === "blob" && mode !== LINK_MODE);
    return answer.truncated ? undefined : files.map(({ path }) => path);
  } catch {
    return undefined;
  }
}

/**
 * Resolves with the paths of a repository's files, if they were listed lately.
 * @param {Place} place
 */
export async function storedListing({ tree }) {
  return tree ? pathsIn(await storedText(tree, LISTING_AGE)) : undefined;
}

/**
 * @param {Place} place
 * @returns {Promise<{ paths?: string[], error?: string | number }>}
 */
export async function list(place) {
  const stored = await storedListing(place);
  if (stored || !place.tree) return stored ? { paths: stored } : { error: 404 };
  const { text, error = "too-large" } = await readText(place.tree, TREE_BYTES_MAX);
  const paths = pathsIn(text);
  return paths ? { paths } : { error };
}

/**
 * @typedef {object} Page
 * @property {"text" | "list" | "manifest" | "lab"} kind
 * @property {string} text Markdown, except for a lab.
 * @property {string} path The path of its file, from the top.
 * @property {string} [file] The text of a manifest.
 * @property {boolean} [isStored] Whether its server gave no answer, so that this is an earlier copy.
 */

/**
 * Resolves with the list of a folder's labs and files.
 * @param {Place} place
 * @param {string} folder
 * @returns {Promise<Page | { error: string | number }>}
 */
export async function loadFolder(place, folder) {
  const { paths = [], error } = await list(place);
  const text = folderPage(folder, paths, place.owner);
  return text ? { kind: "list", text, path: folder ? `${folder}/` : "" } : { error: error ?? 404 };
}

/**
 * @param {Place} place
 * @param {string} path
 * @param {string} text
 * @returns {Promise<Page | undefined>}
 */
async function pageOf({ top, language }, path, text) {
  if (/(^|\/)index\.json$/.test(path)) return LAB_FIELD.test(text) ? { kind: "lab", text, path } : undefined;
  if (/(structure|pathway)\.json$/.test(path)) {
    const labs = labsPage(text);
    return labs ? { kind: "list", text: labs, path } : undefined;
  }
  if (/\.ya?ml$/.test(path)) return { kind: "manifest", text: filePage(path, text), path, file: text };
  return language ? websitePage(path, text, top, language) : { kind: "text", text, path };
}

/**
 * Resolves with the first of a place's paths that has something to show, or else with its folder.
 * @param {Place} place
 * @returns {Promise<Page | { error: string | number }>}
 */
export async function loadPage(place) {
  /** @type {string | number | undefined} The first error after which a file may still exist. */
  let refusal;
  /** @type {string | number} */
  let absence = 404;
  for (const path of place.paths) {
    const { text, error = 404, isStored } = await readText(fileUrl(path, place.top));
    const page = text === undefined ? undefined : await pageOf(place, path, text);
    if (page && (!refusal || isStored)) return { ...page, isStored };
    if (text === undefined && !isFinal(error)) refusal ??= error;
    else if (text === undefined && error !== 404) absence = error;
  }
  if (refusal || place.folder === undefined) return { error: refusal ?? absence };
  return loadFolder(place, place.folder);
}
