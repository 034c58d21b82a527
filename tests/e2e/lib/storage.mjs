// Reads and fills the storage of a tab's origin.

/** @import { Page } from "playwright-core" */

/**
 * Returns the entry of each session in the page's database, which must exist.
 * @param {Page} page
 * @returns {Promise<string[]>}
 */
export function storedEntries(page) {
  return page.evaluate(async () => {
    /** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await result(indexedDB.open("orrery"));
    const entries = await result(database.transaction("entries").objectStore("entries").getAll());
    database.close();
    return entries;
  });
}

/**
 * Sets the quota of an origin's IndexedDB, for as long as `page` is open.
 * @param {Page} page
 * @param {string} url
 * @returns {Promise<(bytes: number) => Promise<unknown>>}
 */
export async function quotaSetter(page, url) {
  const devtools = await page.context().newCDPSession(page);
  const { origin } = new URL(url);
  return (quotaSize) => devtools.send("Storage.overrideQuotaForOrigin", { origin, quotaSize });
}

/**
 * Writes to `localStorage` and IndexedDB until both refuse. The quota must have been small from the
 * start, because Chromium caches the free space.
 * @param {Page} page
 */
export function fillStorage(page) {
  return page.evaluate(async () => {
    const request = indexedDB.open("filler");
    request.onupgradeneeded = () => request.result.createObjectStore("bytes", { autoIncrement: true });
    await new Promise((resolve) => (request.onsuccess = resolve));
    /** @param {number} size */
    const add = (size) =>
      new Promise((resolve) => {
        const transaction = request.result.transaction("bytes", "readwrite");
        transaction.objectStore("bytes").add(crypto.getRandomValues(new Uint8Array(size)));
        transaction.oncomplete = () => resolve(true);
        transaction.onabort = () => resolve(false);
      });
    for (let size = 2 ** 15; size >= 64; size /= 8) {
      while (await add(size));
    }
    request.result.close();
    for (let size = 2 ** 22; size >= 1; size /= 2) {
      try {
        localStorage.filler = (localStorage.filler ?? "") + "x".repeat(size);
      } catch {
        // A smaller piece may still fit.
      }
    }
  });
}

/**
 * Creates version 1 of the page's database from a sample.
 * @param {Page} page
 * @param {Record<string, Record<string, string>>} tables
 */
export function restoreTables(page, tables) {
  return page.evaluate(async (tables) => {
    const request = indexedDB.open("orrery", 1);
    request.onupgradeneeded = () => {
      for (const [name, rows] of Object.entries(tables)) {
        const table = request.result.createObjectStore(name);
        for (const [key, value] of Object.entries(rows)) table.put(value, key);
      }
    };
    await new Promise((resolve) => (request.onsuccess = resolve));
    request.result.close();
  }, tables);
}
