// Checks the addresses of the manual's pages and files.
//
// Invariant: each address has one source, and no address of a release is lost.

import { read } from "./pages.js";

const RELEASED = "manual/src/released.txt";

/** @param {{ source: string, url: string }[]} outputs */
export function addressErrors(outputs) {
  const errors = [];
  /** @type {Map<string, string>} */
  const sources = new Map();
  for (const { source, url } of outputs) {
    const other = sources.get(url);
    if (other) errors.push(`${other} and ${source} both have the address ${url}; rename one`);
    sources.set(url, source);
  }
  const lines = read(RELEASED).split("\n");
  for (const url of lines.filter((line) => line && !line.startsWith("#"))) {
    if (!sources.has(url)) errors.push(`${RELEASED} lists ${url}, which the manual no longer has`);
  }
  return errors;
}
