// The run buttons of `orrery.js`. Each gives its manifest a cluster of its own.

import { TUTORIAL, placeAfter, styleSheet } from "./additions.js";
import { findBlocks, textOf, watchBlocks } from "./blocks.js";
import { pageLanguage, roomOnSlide } from "./host.js";
import { hasMark, isManifest, kindOf } from "./kind.js";

/** @import { Block } from "./blocks.js" */

/**
 * The button or the cluster of each block, by the block's root.
 * @type {Map<Element, HTMLElement>}
 */
const additions = new Map();

/** Hides an addition with its block, as in a tab that is not selected. */
const visibility = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    const isHidden = getComputedStyle(target).display === "none";
    additions.get(target)?.classList.toggle("orrery-hidden", isHidden);
  }
});

/**
 * Whether `text` begins with a lesson's directive, as no manifest does. Some highlighters drop the
 * language `orrery`, so the text must decide.
 * @param {string} text
 */
function beginsWithDirective(text) {
  return /^([$>] |[a-z][a-z-]*( +[^\s:]|\n|$))/.test(text.replace(/^(#.*\n|\n)+/, ""));
}

/** @param {Block} block */
function getsButton({ pre, source }) {
  if (TUTORIAL in document || hasMark(source, "skip") || beginsWithDirective(source.text)) return false;
  // In a cluster of its own, an exported object can be applied, and `...` may end the document.
  const text = source.text.replace(/\n {2}uid:.*|\n\.{3}$/g, "");
  return pre.closest(".orrery") || (kindOf({ ...source, text }) === "file" && isManifest(text));
}

/**
 * Replaces a block's button with a cluster. On a slide, the cluster replaces the block too.
 * @param {Block} block
 */
function runBlock({ pre, root }) {
  const cluster = document.createElement("kube-orrery");
  /** @type {HTMLElement | null} */
  const marked = pre.closest(".orrery") ?? pre.closest(".language-yaml");
  /** @type {DOMStringMap} */
  const options = { load: "eager", play: "1", ...root.dataset, ...(marked ?? pre).dataset };
  // Highlighters use `data-lang` for the language of the code.
  if (!/^(en|ko)\b/.test(options.lang ?? "")) delete options.lang;
  const room = roomOnSlide(root);
  if (room > 0) {
    options.height ??= String(Math.min(room, 540));
    visibility.unobserve(root);
    root.style.display = "none";
  }
  for (const [name, value] of Object.entries(options)) cluster.setAttribute(name, value ?? "");
  cluster.textContent = textOf(pre);
  additions.get(root)?.remove();
  additions.set(root, cluster);
  placeAfter(root, cluster);
  if (room > 0) {
    // The deck centers its slide again, and keeps the focus for the presenter's remote.
    dispatchEvent(new Event("resize"));
  } else {
    cluster.querySelector("iframe")?.focus();
    cluster.scrollIntoView({ block: "nearest" });
  }
}

function createButton() {
  const button = document.createElement("button");
  button.type = "button";
  button.className = "orrery-run";
  button.textContent = pageLanguage() === "ko" ? "▶ 클러스터에서 실행하기" : "▶ Run it in a cluster";
  button.style.cssText =
    "font:inherit;color:inherit;background:none;border:1px solid;border-radius:6px;" +
    "padding:.3em .8em;margin-bottom:1em;cursor:pointer";
  return button;
}

function updateButtons() {
  const blocks = findBlocks().filter(getsButton);
  for (const [root, addition] of additions) {
    if (blocks.some((block) => block.root === root)) continue;
    addition.remove();
    additions.delete(root);
    visibility.unobserve(root);
  }
  for (const block of blocks) {
    let addition = additions.get(block.root);
    if (!addition) {
      addition = createButton();
      additions.set(block.root, addition);
      visibility.observe(block.root);
      placeAfter(block.root, addition);
    }
    if (addition.matches("button")) addition.onclick = () => runBlock(block);
  }
}

/** Keeps a run button below each marked block and each whole manifest. */
export function addButtons() {
  const css = ".orrery-hidden{display:none!important}@media print{.orrery-run{display:none}}";
  document.adoptedStyleSheets?.push(styleSheet(css));
  watchBlocks(updateButtons);
}
