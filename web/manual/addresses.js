// Checks the addresses of the manual's pages and files.
//
// Invariant: each address has one source, and no address of a release is lost.

import { read } from "./pages.js";

const RELEASED = "web/manual/released.txt";
const MOVED = "web/manual/moved.txt";

/** @param {string} path */
const entriesOf = (path) => read(path).split("\n").filter((line) => line && !line.startsWith("#"));

const moves = entriesOf(MOVED).map((line) => line.split(" "));

/**
 * Returns the former anchors of a page, each with the address that it leads to.
 * @param {string} url
 */
export function movedFrom(url) {
  const own = moves.filter(([from]) => from.startsWith(`${url}#`));
  return own.map(([from, to]) => [from.split("#")[1], to]);
}

/** @param {import("./pages.js").Page[]} pages */
export function moveErrors(pages) {
  const addresses = new Set(
    pages.flatMap(({ url, sections }) => [url, ...sections.map(({ id }) => `${url}#${id}`)]),
  );
  return moves.flatMap(([from, to]) => {
    if (addresses.has(from)) return [`${MOVED} lists ${from}, which the manual still has`];
    return addresses.has(to) ? [] : [`${MOVED} leads to ${to}, which the manual does not have`];
  });
}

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
  for (const url of entriesOf(RELEASED)) {
    if (!sources.has(url)) errors.push(`${RELEASED} lists ${url}, which the manual no longer has`);
  }
  return errors;
}
