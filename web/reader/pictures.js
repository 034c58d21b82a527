// The images and figures of a text.
//
// Invariant: an image of another host loads only after the reader has asked for it.

import { addChild } from "../embed/panel.js";
import { confirm, isConfirmed } from "./source.js";
import { say } from "./texts.js";
import { addLink } from "./widgets.js";

/**
 * @typedef {object} Images Where the images of a text are.
 * @property {string} owner The repository or the site of the text; empty if it was pasted.
 * @property {boolean} isWebsite Whether it is a page of kubernetes.io.
 * @property {(source: string) => { url: string, isOwn: boolean } | undefined} locate
 */

const FIGURE_LINK = /(?:^|\/)embed\/\?figure=([\w-]+)/;
/** The consent for a text without an owner lasts as long as the tab. */
let isAllowedHere = false;

/**
 * Replaces each picture that links to one of our figures with that figure, from this copy of Orrery.
 * @param {DocumentFragment} text
 */
export function placeFigures(text) {
  for (const link of text.querySelectorAll("a[href]:has(> img)")) {
    const name = FIGURE_LINK.exec(link.getAttribute("href") ?? "")?.[1];
    if (!name) continue;
    const { lang, dataset } = document.documentElement;
    const query = new URLSearchParams({ figure: name, lang, ...(dataset.theme && { theme: dataset.theme }) });
    const title = link.querySelector("img")?.alt || name;
    const src = new URL(`../embed/?${query}`, import.meta.url).href;
    link.replaceWith(Object.assign(document.createElement("iframe"), { title, loading: "lazy", src }));
  }
}

/**
 * Folds the code of each Mermaid diagram. The library that draws them is too large for the site.
 * @param {HTMLElement} article
 * @param {string} address The original page; empty if the text was pasted.
 */
export function foldDiagrams(article, address) {
  for (const pre of article.querySelectorAll("pre:has(> .language-mermaid)")) {
    const fold = document.createElement("details");
    addChild(fold, "summary").textContent = say("diagram");
    if (address) addLink(addChild(fold, "p"), say("seeSource"), address);
    pre.replaceWith(fold);
    fold.append(pre);
  }
}

/**
 * Gives each image its address, or puts a button in its place. One press loads them all.
 * @param {DocumentFragment} text
 * @param {Images} images
 */
export function placeImages(text, { owner, locate }) {
  const consent = { owner: `images:${owner}` };
  /** @type {(() => void)[]} */
  const waiting = [];
  const allow = (/** @type {Event} */ event) => {
    // The image may be within a link.
    event.stopPropagation();
    event.preventDefault();
    if (owner) confirm(consent);
    else isAllowedHere = true;
    waiting.forEach((show) => show());
  };
  for (const image of text.querySelectorAll("img")) {
    const { url, isOwn } = locate(image.getAttribute("src") ?? "") ?? {};
    const name = image.alt || image.getAttribute("src")?.split("/").pop()?.slice(0, 80);
    const label = `[${say("image")}: ${name ?? ""}]`;
    Object.assign(image, { loading: "lazy", referrerPolicy: "no-referrer" });
    image.setAttribute("alt", image.alt);
    image.removeAttribute("src");
    image.onerror = () => image.replaceWith(label);
    if (!url) {
      image.replaceWith(label);
    } else if (isOwn || (owner ? isConfirmed(consent) : isAllowedHere)) {
      image.src = url;
    } else {
      const textContent = `${label} ${say("loadImages", new URL(url).host)}`;
      const button = Object.assign(document.createElement("button"), { className: "reader__image", textContent });
      button.onclick = allow;
      image.replaceWith(button);
      waiting.push(() => button.replaceWith(Object.assign(image, { src: url })));
    }
  }
}
