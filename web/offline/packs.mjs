// Packs the small files of a build, so that the service worker needs few requests for them.
//
// A pack is the content of its files, one after another, with gzip: many hosts compress only text.

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { gzipSync } from "fflate";

/**
 * @typedef {object} Pack
 * @property {string} path
 * @property {string} hash Its SHA-256 in base64.
 * @property {[path: string, type: string, size: number][]} files
 */

const DIRECTORY = "offline";
/** A larger file is worth a request of its own. */
const FILE_BYTES_MAX = 128_000;
/** The most that a pack holds, before compression. */
const PACK_BYTES_MAX = 512_000;

/** @type {Record<string, string>} A file of another type is not packed, and gets its type from the host. */
const TYPES = {
  ".bin": "application/octet-stream",
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
};

/**
 * Returns whether a path of the site is a pack, or its Brotli copy.
 * @param {string} path
 */
export const isPack = (path) => path.startsWith(`${DIRECTORY}/pack-`);

/**
 * @param {string} dir
 * @param {Pack["files"]} files
 * @returns {Pack}
 */
function writePack(dir, files) {
  // Unlike zlib, fflate gives the same bytes on every machine.
  const content = gzipSync(Buffer.concat(files.map(([path]) => readFileSync(join(dir, path)))), { level: 9, mtime: 0 });
  const hash = createHash("sha256").update(content).digest();
  const path = `${DIRECTORY}/pack-${hash.toString("hex", 0, 8)}.bin`;
  mkdirSync(join(dir, DIRECTORY), { recursive: true });
  writeFileSync(join(dir, path), content);
  return { path, hash: hash.toString("base64"), files };
}

/**
 * Writes the packs into the site in `dir`.
 * @param {string} dir
 * @param {string[]} paths The files that may be packed. Neighbors share a pack, and compress well.
 */
export function writePacks(dir, paths) {
  /** @type {Pack["files"][]} */
  const groups = [];
  let room = -1;
  for (const path of paths) {
    const type = TYPES[extname(path)];
    const { size } = statSync(join(dir, path));
    if (!type || size > FILE_BYTES_MAX) continue;
    if (size > room) {
      groups.push([]);
      room = PACK_BYTES_MAX;
    }
    groups[groups.length - 1].push([path, type, size]);
    room -= size;
  }
  return groups.map((files) => writePack(dir, files));
}
