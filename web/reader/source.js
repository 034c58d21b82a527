// Downloads a page, and the listing of its repository.
//
// Invariant: nothing is requested from an owner whom the reader has not confirmed.

import { fetchText, fileUrl } from "../embed/files.js";
import { expandShortcodes } from "./shortcodes.js";

/** @import { Place } from "./address.js" */

const CONFIRMED_KEY = "orrery.sources";
const CONFIRMED_MAX = 100;
const TREE_BYTES_MAX = 16 << 20;
/** The mode of a symbolic link in a Git tree. */
const LINK_MODE = "120000";

/** @type {string[]} The owners that were confirmed in this tab, in case storage is blocked. */
const confirmedHere = [];
/** @type {Map<string, string[]>} The files of each tree, since GitHub allows 60 listings an hour. */
const listings = new Map();

function storedOwners() {
  try {
    return localStorage.getItem(CONFIRMED_KEY)?.split(" ") ?? [];
  } catch {
    return [];
  }
}

/** @param {Place} place */
export function isConfirmed({ owner }) {
  return confirmedHere.includes(owner) || storedOwners().includes(owner);
}

/** @param {Place} place */
export function confirm({ owner }) {
  confirmedHere.push(owner);
  try {
    localStorage.setItem(CONFIRMED_KEY, [...storedOwners(), owner].slice(-CONFIRMED_MAX).join(" "));
  } catch {
    // The reader is asked again after a reload.
  }
}

/**
 * @param {string} tree
 * @returns {Promise<string[] | undefined>}
 */
async function list(tree) {
  if (listings.has(tree)) return listings.get(tree);
  const { text = "" } = await fetchText(tree, TREE_BYTES_MAX);
  try {
    /** @type {{ tree: { path: string, type: string, mode: string }[], truncated: boolean }} */
    const answer = JSON.parse(text);
    const files = answer.tree.filter(({ type, mode }) => type === "blob" && mode !== LINK_MODE);
    if (!answer.truncated) listings.set(tree, files.map(({ path }) => path));
  } catch {
    // The page opens without a listing, and says so.
  }
  return listings.get(tree);
}

/**
 * @typedef {object} Page
 * @property {string} text
 * @property {string} path The path of its file, from the top.
 * @property {string[]} [listing]
 */

/**
 * Resolves with a page, or with the error of `fetchText`.
 * @param {Place} place
 * @returns {Promise<Page | { error: string | number }>}
 */
export async function loadPage(place) {
  const listing = place.tree ? await list(place.tree) : undefined;
  const wanted = place.paths.map((path) => path.toLowerCase());
  const listed = listing?.find((path) => path.toLowerCase() === wanted[0]);
  for (const path of listed ? [listed] : place.paths) {
    const { text, error = 404 } = await fetchText(fileUrl(path, place.top));
    if (text === undefined && error !== 404) return { error };
    if (text === undefined) continue;
    const { top, language } = place;
    return { text: language ? await expandShortcodes(text, top, language) : text, path, listing };
  }
  return { error: 404 };
}
