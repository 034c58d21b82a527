// Downloads what the cache lacks of a build, and verifies it by its hash.
//
// Workbox's own `install` would take a round trip for each of a thousand files in turn, and bypass
// the HTTP cache, which already has the engine.

import { openCache, storedKeys } from "./cache.js";
import { registration } from "./globals.js";

/**
 * @import { PrecacheController } from "workbox-precaching"
 * @import { Extendable } from "./globals.js"
 * @import { Pack } from "./packs.mjs"
 */

/** The number of requests at once. */
const DOWNLOADS = 6;
/** The pauses before a failed download is repeated. */
const PAUSES_MS = [1000, 5000];
/** If no more files of a pack are missing, as in most updates, they are downloaded without it. */
const SINGLES_MAX = 4;
/** The headers of a pack that do not apply to its files. The others, such as a security policy, do. */
const PACK_HEADERS = ["content-disposition", "content-encoding", "content-length", "etag"];

/** @param {string} path */
const urlOf = (path) => new URL(path, registration.scope).href;

/**
 * Returns the cache key of each file of a build that is not stored, by its URL.
 * @param {PrecacheController} precache
 */
async function missingFiles(precache) {
  const stored = new Set(await storedKeys());
  return new Map([...precache.getURLsToCacheKeys()].filter(([, cacheKey]) => !stored.has(cacheKey)));
}

/**
 * Copies the files that another build has in another folder. A changed lesson moves all lessons.
 * @param {PrecacheController} precache
 */
async function copyMovedFiles(precache) {
  /** @param {string} cacheKey */
  const nameAndHash = (cacheKey) => cacheKey.slice(cacheKey.lastIndexOf("/"));
  const stored = new Map((await storedKeys()).map((cacheKey) => [nameAndHash(cacheKey), cacheKey]));
  const cache = await openCache();
  for (const cacheKey of (await missingFiles(precache)).values()) {
    const source = stored.get(nameAndHash(cacheKey));
    const response = source && (await cache.match(source));
    // A copy must not keep the old URL, against which a script or a stylesheet would resolve others.
    if (response) await cache.put(cacheKey, new Response(response.body, response));
  }
}

/**
 * Downloads a pack, and stores those of its files that are missing.
 * @param {Pack} pack
 * @param {Map<string, string>} missing
 * @param {RequestCache} cacheMode
 */
async function storePack({ path, hash, files }, missing, cacheMode) {
  const response = await fetch(urlOf(path), { integrity: `sha256-${hash}`, cache: cacheMode });
  const content = await new Response(response.body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
  const headers = new Headers(response.headers);
  for (const name of PACK_HEADERS) headers.delete(name);
  const cache = await openCache();
  let end = 0;
  const writes = files.map(([file, type, size]) => {
    end += size;
    headers.set("content-type", type);
    const cacheKey = missing.get(urlOf(file));
    return cacheKey && cache.put(cacheKey, new Response(content.slice(end - size, end), { headers }));
  });
  await Promise.all(writes);
}

/** @typedef {(cacheMode: RequestCache) => Promise<unknown>} Download */

/** @param {Download} download */
async function withRetries(download) {
  let attempt = download("no-cache");
  for (const pause of PAUSES_MS) {
    // The HTTP cache may hold the wrong answer.
    attempt = attempt.catch(() => new Promise((resolve) => setTimeout(resolve, pause)).then(() => download("reload")));
  }
  await attempt;
}

/**
 * Runs the downloads, and starts no more after one has failed for good.
 * @param {Download[]} waiting
 */
async function runAll(waiting) {
  async function runWaiting() {
    for (let download; (download = waiting.shift()); ) await withRetries(download);
  }
  try {
    await Promise.all(Array.from({ length: DOWNLOADS }, runWaiting));
  } finally {
    waiting.length = 0;
  }
}

/**
 * Stores a build. What a failed attempt has stored is kept for the next.
 * @param {Extendable} event
 * @param {PrecacheController} precache
 * @param {Pack[]} packs
 */
export async function install(event, precache, packs) {
  await copyMovedFiles(precache);
  const missing = await missingFiles(precache);
  const needed = packs.filter(({ files }) => files.filter(([path]) => missing.has(urlOf(path))).length > SINGLES_MAX);
  const packed = new Set(needed.flatMap(({ files }) => files.map(([path]) => urlOf(path))));
  /** @type {Download[]} */
  const downloads = [];
  for (const [url, cacheKey] of missing) {
    if (packed.has(url)) continue;
    const integrity = precache.getIntegrityForCacheKey(cacheKey);
    downloads.push((cache) => Promise.all(precache.strategy.handleAll({ event, request: new Request(url, { integrity, cache }), params: { cacheKey } })));
  }
  for (const pack of needed) downloads.push((cacheMode) => storePack(pack, missing, cacheMode));
  // The page comes first: on a host that rewrites HTML, the installation fails before it costs much.
  await runAll(downloads.splice(0, 1));
  await runAll(downloads);
  // An older build may have been activated meanwhile, and removed the files that it does not know.
  if ((await missingFiles(precache)).size > 0) throw new Error("files were removed during the installation");
}
