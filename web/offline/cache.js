// The service worker's cache. Builds share it, with the hash in each key, so an update downloads only
// what changed.

import { PrecacheController } from "workbox-precaching";
import { registration } from "./globals.js";

/** @typedef {Record<string, string>} Files The SHA-256 in base64 of each path of a build. */

const cacheName = `orrery ${registration.scope}`;

export const openCache = () => caches.open(cacheName);

export const storedKeys = async () => (await (await openCache()).keys()).map(({ url }) => url);

/**
 * Returns a build's view of the cache.
 * @param {Files} files
 */
export function precacheOf(files) {
  const precache = new PrecacheController({ cacheName });
  precache.addToCacheList(Object.entries(files).map(([url, hash]) => ({ url, revision: hash, integrity: `sha256-${hash}` })));
  return precache;
}
