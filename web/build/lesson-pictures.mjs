// Prints the name, the description and the HTML of each lesson's picture, separated by tabs, for the
// lessons' static pages: `node web/build/lesson-pictures.mjs LANGUAGE`.

import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";

for (const script of ["posters.js", "picture.js"]) {
  runInThisContext(readFileSync(new URL(`../poster/${script}`, import.meta.url), "utf8"));
}
/** @type {Record<string, { map?: string, view?: string }>} */
const posters = Reflect.get(globalThis, "posters");
/** @type {(map: string, view: string, isKorean: boolean) => { html: string, label: string }} */
const drawPoster = Reflect.get(globalThis, "drawPoster");

for (const [name, { map, view = "" }] of Object.entries(posters)) {
  if (!map) continue;
  const { html, label } = drawPoster(map, view, process.argv[2] === "ko");
  console.log([name, label, html].join("\t"));
}
