// Keeps what the reader has downloaded and edited, so that a reload needs no network and loses nothing.

import { fetchText } from "../embed/files.js";

const CACHE = "orrery-tutorials";
const TEXTS_MAX = 1000;
/** GitHub allows each address 60 listings an hour, which a whole class may share. */
export const LISTING_AGE = 3_600_000;
const EDITS_KEY = "orrery.edits";
const EDITS_CHARACTERS_MAX = 200_000;

/** @typedef {{ text?: string, error?: string | number, isStored?: boolean }} Answer */

/** Listing the cache is slow, so only the first download of a visit trims it. */
let isTrimmed = false;

/**
 * Returns whether asking again would get the same error.
 * @param {Answer["error"]} error
 */
export function isFinal(error) {
  return error === 404 || error === "not-text" || error === "too-large";
}

/** Resolves with nothing where the browser has no cache, or refuses it. */
async function openCache() {
  try {
    return await caches.open(CACHE);
  } catch {
    return undefined;
  }
}

/**
 * Resolves with the stored text of an address, unless it is older than `age` milliseconds.
 * @param {URL | string} url
 */
export async function storedText(url, age = Infinity) {
  const stored = await (await openCache())?.match(url);
  return stored && Date.now() - Number(stored.headers.get("stored-at")) < age ? stored.text() : undefined;
}

/**
 * @param {URL | string} url
 * @param {string} text
 */
async function keep(url, text) {
  const cache = await openCache();
  await cache?.put(url, new Response(text, { headers: { "stored-at": `${Date.now()}` } }));
  if (isTrimmed) return;
  isTrimmed = true;
  for (const old of (await cache?.keys())?.slice(0, -TEXTS_MAX) ?? []) await cache?.delete(old);
}

/**
 * Downloads a text. If its server cannot answer now, the stored copy stands in.
 * @param {URL | string} url
 * @param {number} [bytesMax]
 * @returns {Promise<Answer>}
 */
export async function readText(url, bytesMax) {
  const answer = await fetchText(url, bytesMax);
  // A full disk only costs the copy.
  if (answer.text !== undefined) keep(url, answer.text).catch(() => {});
  if (answer.text !== undefined || isFinal(answer.error)) return answer;
  const text = await storedText(url);
  return text === undefined ? answer : { text, isStored: true };
}

/**
 * Downloads a text, unless its stored copy is as recent as a listing must be.
 * @param {URL | string} url
 * @returns {Promise<Answer>}
 */
export async function readRecent(url) {
  const text = await storedText(url, LISTING_AGE);
  return text === undefined ? readText(url) : { text };
}

/** @returns {Map<string, string>} The reader's text of each edited block, the latest last. */
export function storedEdits() {
  try {
    return new Map(JSON.parse(localStorage.getItem(EDITS_KEY) ?? "[]"));
  } catch {
    return new Map();
  }
}

/**
 * @param {string} block Identifies the block among those of all pages.
 * @param {string} [text] Without one, the edit is forgotten.
 */
export function storeEdit(block, text) {
  const edits = storedEdits();
  edits.delete(block);
  if (text !== undefined) edits.set(block, text);
  const entries = [...edits];
  while (entries.length > 1 && JSON.stringify(entries).length > EDITS_CHARACTERS_MAX) entries.shift();
  try {
    localStorage.setItem(EDITS_KEY, JSON.stringify(entries));
  } catch {
    // The playground says so itself when the browser keeps nothing.
  }
}
