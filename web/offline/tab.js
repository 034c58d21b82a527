// The page's side of the service worker: registers it, keeps `orrery.offline` up to date, and offers
// a new build. `add.mjs` writes it into `index.html`, so it runs even if every download fails.

/**
 * @typedef {object} Loader The parts of `index.html`'s `orrery` that this file uses.
 * @property {"unavailable" | "saving" | "ready" | "failed"} offline
 * @property {() => boolean} isDownloading
 */

const POLL_MS = 1000;
/** How often an open tab looks for a new build, or repeats a failed installation. */
const CHECK_MS = 60 * 60_000;
/** A worker that takes longer to name its build has none, like the one that turns offline use off. */
const ANSWER_MS = 20_000;

const { orrery } = /** @type {{ orrery: Loader }} */ (/** @type {unknown} */ (window));
const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const { build } = element("downloads").dataset;

const pause = (/** @type {number} */ ms) => new Promise((resolve) => setTimeout(resolve, ms));
const isUp = () => document.querySelector(".page:not([data-booting])") !== null;

function isWanted() {
  const isEmbed = window.top !== window || new URLSearchParams(location.search).get("embed") === "1";
  const { connection } = /** @type {{ connection?: { saveData: boolean } }} */ (navigator);
  if (!build || isEmbed || !navigator.serviceWorker) return false;
  // A reader who has the copy already must still learn of a new build.
  return !connection?.saveData || navigator.serviceWorker.controller !== null;
}

/**
 * Sends a message to a worker, and returns the ID of its build.
 * @param {ServiceWorker} worker
 * @param {string} [message]
 * @returns {Promise<string | undefined>}
 */
function ask(worker, message) {
  const { port1, port2 } = new MessageChannel();
  worker.postMessage(message, [port2]);
  return Promise.race([new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data))), pause(ANSWER_MS)]);
}

/** Activates the build that waits, if another tab has not done so, and reloads. The page saves as it unloads. */
async function switchBuild() {
  const worker = (await navigator.serviceWorker.getRegistration())?.waiting;
  worker?.postMessage("activate");
  while (worker?.state === "installed") await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
  location.reload();
}

async function offerNewBuild() {
  // The page saves nothing before its cluster is up. After a failed download, it says to copy the text.
  while (!isUp() && element("download-error").hidden) await pause(POLL_MS);
  element("update").hidden = false;
}

/** @param {ServiceWorker} worker One that waits. */
async function offerIfNew(worker) {
  const id = await ask(worker);
  if (id && id !== build) offerNewBuild();
}

/** Asks the browser not to evict the site's storage. Firefox, which names no vendor, would ask the user. */
function persist() {
  if (navigator.vendor) navigator.storage?.persist?.().catch(() => {});
}

/**
 * Acts on the state of a worker, now and whenever it changes.
 * @param {ServiceWorkerRegistration} registration
 * @param {ServiceWorker | null} worker
 */
function follow(registration, worker) {
  if (!worker) return;
  worker.onstatechange = () => follow(registration, worker);
  if (worker.state === "activated") greet(worker);
  else if (!registration.active) orrery.offline = worker.state === "redundant" ? "failed" : "saving";
  else if (worker.state === "installed") offerIfNew(worker);
}

/**
 * Names this tab's build to the active worker, which takes over the tab if it has the same.
 * @param {ServiceWorker} worker
 */
async function greet(worker) {
  const id = await ask(worker, build);
  if (worker.state === "redundant") return;
  orrery.offline = id ? "ready" : "unavailable";
  if (id) persist();
  // Another tab has switched.
  if (id && id !== build && worker === navigator.serviceWorker.controller) offerNewBuild();
}

/** Registers the worker, or looks for a new one. */
async function check() {
  try {
    const registration = await navigator.serviceWorker.register("service-worker.js");
    // Tools that block workers replace `register`.
    if (!registration) throw new DOMException("blocked", "NotSupportedError");
    registration.onupdatefound = () => follow(registration, registration.installing);
    for (const worker of [registration.active, registration.waiting, registration.installing]) follow(registration, worker);
    // Without a network, the stored build stays.
    if (registration.active) registration.update().catch(() => {});
  } catch (error) {
    // A download fails with a TypeError. Anything else is the browser's refusal.
    if (orrery.offline !== "ready") orrery.offline = error instanceof TypeError ? "failed" : "unavailable";
  }
}

async function start() {
  orrery.offline = "saving";
  element("update-now").onclick = switchBuild;
  element("update-later").onclick = () => (element("update").hidden = true);
  // The visit's own downloads come first. The second round leaves time for the code editor.
  for (let rounds = 0; rounds < 2 && !navigator.serviceWorker.controller; ) {
    await pause(POLL_MS);
    rounds = isUp() && !orrery.isDownloading() ? rounds + 1 : 0;
  }
  check();
  setInterval(check, CHECK_MS);
  addEventListener("online", check);
}

if (isWanted()) start();
