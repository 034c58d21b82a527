// `fetch` for Node.js, whose own does not read files.

import { readFile } from "node:fs/promises";

/** @param {URL} url */
export async function fetch(url) {
  return url.protocol === "file:" ? new Response(await readFile(url)) : globalThis.fetch(url);
}
