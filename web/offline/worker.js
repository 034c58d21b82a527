// The service worker, which keeps one whole build in Workbox's precache. `web/offline/add.mjs` bundles it.
//
// Invariant: a tab gets the files of one build. Every file is verified by its hash, and without
// `skipWaiting` the browser activates a new build only once no tab uses the old one.

import { PrecacheController } from "workbox-precaching";

/**
 * @typedef {object} Build
 * @property {string} id Also written into its `index.html`.
 * @property {Record<string, string>} files The SHA-256 in base64 of each path.
 */

/**
 * The parts of a worker's globals that this file uses. TypeScript cannot load them beside the DOM's.
 * @typedef {{ id: string, url: string }} Client
 * @typedef {{ waitUntil(work: Promise<unknown>): void }} Extendable
 * @typedef {Extendable & { request: Request, clientId: string, respondWith(response: Promise<Response>): void }} Fetch
 * @typedef {Extendable & { data: unknown, source: Client }} Message
 * @typedef {{ install: Extendable, activate: Extendable, fetch: Fetch, message: Message }} Events
 *
 * @typedef {object} Globals
 * @property {ServiceWorkerRegistration} registration
 * @property {{ matchAll(options?: { includeUncontrolled: boolean }): Promise<Client[]>, claim(): Promise<void> }} clients
 * @property {<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void) => void} addEventListener
 */

const worker = /** @type {Globals} */ (/** @type {unknown} */ (self));
const { registration, clients } = worker;

/** The number of files that are downloaded at once. */
const DOWNLOADS = 6;

// Builds share the cache, with the hash in each key, so an update downloads only what changed.
const cacheName = `orrery ${registration.scope}`;
const precache = new PrecacheController({ cacheName });

/** Returns the URL and the cache key of each file of this build that is not stored. */
async function missingFiles() {
  const stored = new Set((await (await caches.open(cacheName)).keys()).map(({ url }) => url));
  return [...precache.getURLsToCacheKeys()].filter(([, cacheKey]) => !stored.has(cacheKey));
}

/**
 * Stores the build. Workbox's own `install` would take a round trip for each of a thousand files in
 * turn, and bypass the HTTP cache, which already has the engine.
 * @param {Extendable} event
 */
async function install(event) {
  const waiting = await missingFiles();
  async function storeWaiting() {
    for (let file; (file = waiting.shift()); ) {
      const [url, cacheKey] = file;
      const request = new Request(url, { integrity: precache.getIntegrityForCacheKey(cacheKey), cache: "no-cache" });
      await Promise.all(precache.strategy.handleAll({ event, request, params: { cacheKey } }));
    }
  }
  try {
    await Promise.all(Array.from({ length: DOWNLOADS }, storeWaiting));
  } finally {
    waiting.length = 0;
  }
  // An older build may have been activated meanwhile, and removed the files that it does not know.
  if ((await missingFiles()).length > 0) throw new Error("files were removed during the installation");
}

/**
 * Removes the files of other builds, unless a newer one is on its way and will do that.
 * @param {Extendable} event
 */
function activate(event) {
  if (!registration.installing && !registration.waiting) precache.activate(event);
}

/**
 * Takes over the tab that installed this build, so that it works offline without a reload.
 * `claim` takes every tab of the folder, so no other may be open: its build is unknown.
 * @param {Client} sender
 */
async function claim(sender) {
  const tabs = await clients.matchAll({ includeUncontrolled: true });
  if (tabs.every(({ id, url }) => id === sender.id || !url.startsWith(registration.scope))) await clients.claim();
}

/**
 * Returns whether a client is a tab that gets its files from the network, as after a forced reload.
 * @param {string} clientId
 */
async function isUncontrolled(clientId) {
  /** @param {boolean} includeUncontrolled */
  const isListed = async (includeUncontrolled) => (await clients.matchAll({ includeUncontrolled })).some(({ id }) => id === clientId);
  return !(await isListed(false)) && isListed(true);
}

/**
 * Answers with a file of the build. One that the cache has lost is downloaded and verified again.
 * @param {Fetch} event
 * @param {string} file Its URL.
 * @param {string} cacheKey
 * @returns {Promise<Response>}
 */
async function respond(event, file, cacheKey) {
  const { request } = event;
  // The browser also asks for the Web Workers of a tab that this build does not control.
  if (request.destination === "worker" && (await isUncontrolled(event.clientId))) return fetch(request);
  const params = { cacheKey, integrity: precache.getIntegrityForCacheKey(cacheKey) };
  try {
    return await precache.strategy.handle({ event, request: new Request(file), params });
  } catch (error) {
    if (request.mode !== "navigate") throw error;
    // If the host answers, it no longer has this build. The new tab then starts without a worker.
    await fetch(file, { method: "HEAD", cache: "no-store" });
    await registration.unregister();
    return Response.redirect(request.url);
  }
}

/**
 * Answers the requests for files of the build, whatever their query, and leaves all others alone.
 * @param {Fetch} event
 */
function route(event) {
  if (event.request.method !== "GET") return;
  const url = new URL(event.request.url);
  const address = url.origin + url.pathname;
  const isPage = event.request.mode === "navigate";
  // Some hosts redirect a page to its address without the extension.
  const files = address.endsWith("/") ? [`${address}index.html`] : isPage ? [address, `${address}.html`] : [address];
  for (const file of files) {
    const cacheKey = precache.getCacheKeyForURL(file);
    if (cacheKey) return event.respondWith(respond(event, file, cacheKey));
  }
  if (isPage && precache.getCacheKeyForURL(`${address}/index.html`)) {
    url.pathname += "/";
    event.respondWith(Promise.resolve(Response.redirect(url)));
  }
}

/**
 * Starts the worker.
 * @param {Build} build
 */
export function keep({ id, files }) {
  precache.addToCacheList(Object.entries(files).map(([url, hash]) => ({ url, revision: hash, integrity: `sha256-${hash}` })));
  worker.addEventListener("install", (event) => event.waitUntil(install(event)));
  worker.addEventListener("activate", activate);
  worker.addEventListener("fetch", route);
  worker.addEventListener("message", (event) => {
    if (event.data === id) event.waitUntil(claim(event.source));
  });
}
