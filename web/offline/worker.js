// The service worker, which answers from a whole build in its cache. `add.mjs` bundles it.
//
// Invariant: a tab gets the files of one build. Every file is verified by its hash, and a tab that is
// open when a new build is activated keeps its own (`builds.js`).

import { activate, mayBeOlder, olderBuild, removeUnused } from "./builds.js";
import { precacheOf } from "./cache.js";
import { clients, registration, worker } from "./globals.js";
import { install } from "./install.js";

/**
 * @import { PrecacheController } from "workbox-precaching"
 * @import { Client, Fetch, Message } from "./globals.js"
 */

/**
 * @typedef {object} Build
 * @property {string} id Also written into its `index.html`.
 * @property {import("./cache.js").Files} files
 * @property {import("./packs.mjs").Pack[]} packs
 */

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
 * Returns a file of a build. One that the cache has lost is downloaded and verified again.
 * @param {Fetch} event
 * @param {PrecacheController} precache
 * @param {string} file Its URL.
 * @returns {Promise<Response>}
 */
function read(event, precache, file) {
  const cacheKey = precache.getCacheKeyForURL(file);
  if (!cacheKey) return fetch(event.request);
  const params = { cacheKey, integrity: precache.getIntegrityForCacheKey(cacheKey) };
  return precache.strategy.handle({ event, request: new Request(file), params });
}

/**
 * Answers an open tab from its own build.
 * @param {Fetch} event
 * @param {PrecacheController} precache The active build.
 * @param {string} file
 */
async function respondToTab(event, precache, file) {
  // The browser also asks for the Web Workers of a tab that this worker does not control.
  if (event.request.destination === "worker" && (await isUncontrolled(event.clientId))) return fetch(event.request);
  return read(event, (await olderBuild(event)) ?? precache, file);
}

/**
 * Answers a navigation.
 * @param {Fetch} event
 * @param {PrecacheController} precache
 * @param {string} file
 */
async function respondWithPage(event, precache, file) {
  try {
    return await read(event, precache, file);
  } catch {
    // If the host answers, it no longer has this build. The new tab then starts without a worker.
    await fetch(file, { method: "HEAD", cache: "no-store" });
    await registration.unregister();
    return Response.redirect(event.request.url);
  }
}

/**
 * Answers the requests for files of a build, whatever their query, and leaves all others to the host.
 * @param {Fetch} event
 * @param {PrecacheController} precache
 */
function route(event, precache) {
  const url = new URL(event.request.url);
  const address = url.origin + url.pathname;
  if (event.request.method !== "GET" || !address.startsWith(registration.scope)) return;
  /** @param {string} file */
  const isInBuild = (file) => precache.getCacheKeyForURL(file) !== undefined;
  const file = address.endsWith("/") ? `${address}index.html` : address;
  if (event.request.mode !== "navigate") {
    if (isInBuild(file) || mayBeOlder(event.clientId)) event.respondWith(respondToTab(event, precache, file));
    return;
  }
  // Some hosts redirect a page to its address without the extension.
  const page = [file, `${file}.html`].find(isInBuild);
  if (page) {
    event.respondWith(respondWithPage(event, precache, page));
  } else if (isInBuild(`${address}/index.html`)) {
    url.pathname += "/";
    event.respondWith(Promise.resolve(Response.redirect(url)));
  }
}

/**
 * Handles a message of `tab.js`. Tabs of older builds send them too, so their form must stay.
 * @param {Message} event
 * @param {string} id This build's.
 */
function receive(event, id) {
  event.ports[0]?.postMessage(id);
  if (event.data === "activate") event.waitUntil(worker.skipWaiting());
  if (event.data === id) event.waitUntil(Promise.all([claim(event.source), removeUnused()]));
}

/**
 * Starts the worker.
 * @param {Build} build
 */
export function keep({ id, files, packs }) {
  const precache = precacheOf(files);
  worker.addEventListener("install", (event) => event.waitUntil(install(event, precache, packs)));
  worker.addEventListener("activate", (event) => event.waitUntil(activate(id, files)));
  worker.addEventListener("fetch", (event) => route(event, precache));
  worker.addEventListener("message", (event) => receive(event, id));
}
