// The bundle `lazy/scorm.js`, which packs lessons with the files of the site that serves it.

import { strFromU8 } from "fflate";
import { buildPackage } from "./package.js";

/** @import { Lesson, OnProgress } from "./package.js" */

/**
 * Downloads a file of the site. An error names it.
 * @param {string} path
 */
async function download(path) {
  try {
    // A cached file without a hash in its name may be from another build than the list.
    const response = await fetch(new URL(`../${path}`, import.meta.url), { cache: "no-cache" });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    const content = new Uint8Array(await response.arrayBuffer());
    // Some hosts answer with a page of their own and status 200 for a file that they lack.
    const isHtml = /^\s*<(!doctype|html)/i.test(strFromU8(content.subarray(0, 256)));
    if (isHtml && !path.endsWith(".html")) throw new Error("the server sent an HTML page");
    return content;
  } catch (error) {
    throw new Error(`${path}: ${error instanceof Error ? error.message : error}`, { cause: error });
  }
}

/**
 * Returns a SCORM 1.2 package of the lessons, as a zip file.
 * @param {Lesson[]} lessons
 * @param {OnProgress} [onProgress] Called with the number of files that have been downloaded.
 */
export async function pack(lessons, onProgress) {
  const lang = document.documentElement.lang === "ko" ? "ko" : "en";
  return new Blob([await buildPackage(lessons, download, onProgress, lang)], { type: "application/zip" });
}
