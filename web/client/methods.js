// The methods that an embed and the npm package share. The engine checks their arguments.

/** @import { Connection } from "./connection.js" */
/** @import { Cluster } from "./types.js" */

/**
 * Returns an argument as JSON. What JSON would drop or turn into `null` becomes a text, so that the
 * engine refuses it instead of using a default.
 * @param {unknown} argument
 */
export function toJson(argument) {
  return JSON.stringify(argument ?? null, (_, value) => {
    const isLost = ["bigint", "function", "symbol"].includes(typeof value);
    return isLost || (typeof value === "number" && !Number.isFinite(value)) ? String(value) : value;
  });
}

/**
 * @param {Connection} connection
 * @param {string | URL} playground The page that a link opens by default.
 * @returns {Cluster}
 */
export function clusterMethods(connection, playground) {
  /** @param {unknown} value */
  const plain = (value) => JSON.parse(toJson(value));
  return {
    run: async (line, options) => connection.request("run", plain({ line, options })),
    advance: async (seconds) => connection.request("advance", plain(seconds)),
    apply: async (yaml) => connection.request("apply", plain(yaml)),
    seek: async (seconds) => connection.request("seek", plain(seconds)),
    list: async (resource, options) => connection.request("list", plain({ resource, options })),
    async watch(resource, listener, options) {
      if (typeof listener !== "function") throw new TypeError("the listener must be a function");
      return connection.watch(plain({ resource, options }), listener);
    },
    async link(page = playground) {
      const url = absoluteUrl(page, "the page");
      url.hash = await connection.request("getState");
      return url.href;
    },
  };
}

/**
 * Resolves an address against the document's, if there is a document.
 * @param {string | URL} address
 * @param {string} name What an error calls it.
 */
export function absoluteUrl(address, name) {
  const error = new TypeError(`${name} must be an absolute URL, not ${toJson(address)}`);
  if (typeof address !== "string" && !(address instanceof URL)) throw error;
  try {
    return new URL(address, globalThis.document?.baseURI ?? globalThis.location?.href);
  } catch {
    throw error;
  }
}
