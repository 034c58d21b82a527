// Which build each open tab has. When one tab switches to a new build, the browser hands all tabs to
// the new worker, which must go on serving the others their own build.

import { openCache, precacheOf, storedKeys } from "./cache.js";
import { clients, registration } from "./globals.js";

/**
 * @import { PrecacheController } from "workbox-precaching"
 * @import { Files } from "./cache.js"
 * @import { Fetch } from "./globals.js"
 */

/**
 * Workers of later builds read this, so its form must stay.
 * @typedef {object} Usage
 * @property {string} active The ID of the build that new tabs get.
 * @property {Record<string, string>} older The build of each client that was open before that one.
 * @property {Record<string, Files>} builds The files of all these builds.
 */

/** The usage is in the cache, because the browser stops an idle worker. */
const USAGE_KEY = `${registration.scope}offline/usage`;

/** @type {Usage | undefined} */
let known;
/** @type {Map<string, PrecacheController>} */
const precaches = new Map();

/** @returns {Promise<Usage>} */
async function load() {
  if (known) return known;
  const stored = await (await (await openCache()).match(USAGE_KEY))?.json();
  return (known ??= stored ?? { active: "", older: {}, builds: {} });
}

/**
 * Stores the usage, and removes the files that none of its builds has.
 * @param {Usage} usage
 */
async function store({ active, older, builds }) {
  const used = [active, ...Object.values(older)];
  known = { active, older, builds: Object.fromEntries(Object.entries(builds).filter(([id]) => used.includes(id))) };
  const kept = new Set(Object.values(known.builds).flatMap((files) => [...precacheOf(files).getURLsToCacheKeys().values()]));
  const cache = await openCache();
  await cache.put(USAGE_KEY, new Response(JSON.stringify(known)));
  const unused = (await storedKeys()).filter((key) => key !== USAGE_KEY && !kept.has(key));
  // A newer build that is on its way needs its files, and will remove the others.
  if (!registration.installing && !registration.waiting) await Promise.all(unused.map((key) => cache.delete(key)));
}

const openClients = async () => (await clients.matchAll({ type: "all" })).map(({ id }) => id);

/**
 * Makes a build that of new tabs. The open ones keep theirs.
 * @param {string} id
 * @param {Files} files
 */
export async function activate(id, files) {
  const { active, older, builds } = await load();
  const entries = (await openClients()).map((client) => [client, older[client] ?? active]);
  await store({ active: id, older: Object.fromEntries(entries), builds: { ...builds, [id]: files } });
}

/** Removes the older builds whose tabs have been closed or reloaded. */
export async function removeUnused() {
  const open = await openClients();
  const usage = await load();
  const entries = Object.entries(usage.older).filter(([client]) => open.includes(client));
  if (entries.length < Object.keys(usage.older).length) await store({ ...usage, older: Object.fromEntries(entries) });
}

/**
 * Returns false if a client is known to have the active build.
 * @param {string} clientId
 */
export const mayBeOlder = (clientId) => !known || clientId in known.older;

/**
 * Returns the build of a request's client, unless that is the active one.
 * @param {Fetch} event
 */
export async function olderBuild({ clientId, resultingClientId }) {
  const { older, builds } = await load();
  const id = older[clientId];
  if (id === undefined) return undefined;
  // A Web Worker has the build of its tab.
  if (resultingClientId) older[resultingClientId] = id;
  if (!builds[id]) throw new Error("the tab's build is unknown");
  if (!precaches.has(id)) precaches.set(id, precacheOf(builds[id]));
  return precaches.get(id);
}
