// Finds the code blocks in the HTML of site generators and slide decks, and reads them.

import { ADDED } from "./additions.js";

/**
 * @typedef {object} Source What the author wrote: the fields of `Block` in Rust.
 * @property {string} language
 * @property {string} title
 * @property {string} lead The end of the paragraph before the block.
 * @property {string} marks
 * @property {string} text
 *
 * @typedef {object} Block
 * @property {HTMLElement} pre
 * @property {HTMLElement} root The outermost element that the highlighter made.
 * @property {Source} source
 */

export const PRE = "pre,marp-pre";
const WATCHED = `${PRE},kube-orrery`;
const WRAPPER = /highlight|language-|code-?(block|toolbar)|sourceCode|expressive-code|\borrery\b/i;
const NOT_CODE = "button,.linenos,.lineno,.ln,.gutter,.hljs-ln-numbers,.md-annotation";
const TITLE = ".filename,figcaption,[class*=title i]:not(pre,pre *)";

/**
 * @param {Node} node
 * @returns {string}
 */
function codeIn(node) {
  if (node instanceof Text) return node.data;
  if (!(node instanceof Element) || node.matches(NOT_CODE)) return "";
  const text = [...node.childNodes].map(codeIn).join("");
  // Hugo's line numbers have no class.
  if (node.matches("[style*=user-select]") && Number(text)) return "";
  return node.matches("br,div,tr") && !text.endsWith("\n") ? `${text}\n` : text;
}

/**
 * Returns the text of a code block without its line numbers and its common indentation.
 * @param {Element} element
 */
export function textOf(element) {
  // reveal.js repeats the `<code>` for each step of its highlights.
  const text = codeIn(element.querySelector("code") ?? element);
  const indents = [...(text.match(/^[ \t]*(?=\S)/gm) ?? [""])];
  const common = indents.reduce((least, { length }) => Math.min(least, length), Infinity);
  return text.replace(RegExp(`^[ \\t]{0,${common}}`, "gm"), "").replace(/^\s*\n/, "").trimEnd();
}

/**
 * Whether `pre` holds code, as opposed to line numbers or a table of both.
 * @param {Element} pre
 */
function holdsCode(pre) {
  const isGutter = pre.closest("td,.linenos,.gutter") && !/[^\d\s]/.test(pre.textContent);
  return !isGutter && !pre.querySelector(PRE) && !pre.closest("kube-orrery");
}

/**
 * Returns `element` and the elements around it, from the inside out.
 * @param {HTMLElement | null} element
 * @returns {HTMLElement[]}
 */
function ancestry(element) {
  return element ? [element, ...ancestry(element.parentElement)] : [];
}

/**
 * Returns the marks on `element` and in the comments right before it.
 * @param {HTMLElement} element
 */
function marksOn(element) {
  const marks = [element.dataset.orrery];
  for (const name of element.classList) {
    marks.push(name === "no-orrery" ? "skip" : /^orrery-(.+)/.exec(name)?.[1]);
  }
  for (let node = element.previousSibling; node; node = node.previousSibling) {
    if (node instanceof Comment) marks.push(/^\s*orrery:(.*)/s.exec(node.data)?.[1].trim());
    else if (!(node instanceof Text) || node.data.trim()) break;
  }
  return marks.filter(Boolean);
}

/** @param {HTMLElement} element */
function languageOn({ className, dataset }) {
  const named = /(?:^| )(?:lang(?:uage)?-|highlight[- ]|sourceCode )(\S+)/.exec(className)?.[1];
  return named ?? dataset.language ?? dataset.keLanguage;
}

/**
 * Returns the label of a block's tab in VitePress or MkDocs.
 * @param {HTMLElement} root
 */
function tabOf(root) {
  const panel = root.closest(".vp-code-group>*>*,.tabbed-block");
  const panels = panel?.parentElement;
  if (!panels) return;
  const index = [...panels.children].indexOf(panel);
  return panels.parentElement?.querySelectorAll("label")[index];
}

/**
 * @param {HTMLElement} pre
 * @param {number} index
 * @param {HTMLElement[]} all
 * @returns {Block}
 */
function readBlock(pre, index, all) {
  const elements = ancestry(pre.querySelector("code") ?? pre);
  let root = pre;
  for (const parent of ancestry(pre.parentElement)) {
    const isShared = parent.contains(all[index - 1]) || parent.contains(all[index + 1]);
    const hasProse = parent.matches("body,section,li") || parent.querySelector("p:not(pre *)");
    if (isShared || hasProse) break;
    if (WRAPPER.test(parent.className)) root = parent;
  }
  const own = elements.filter((element) => root.contains(element));
  // kubernetes.io names a sample in the link that downloads it.
  const sample = pre.closest(".code-sample")?.querySelector("a[download]");
  const caption = sample ?? root.querySelector(TITLE) ?? tabOf(root);
  const title = own.map((element) => element.title || element.dataset.title).find(Boolean);
  const before = root.previousElementSibling ?? root.parentElement?.previousElementSibling;
  const prose = before?.matches("p,ul,ol,h1,h2,h3,h4,h5,h6,summary") ? before.textContent : "";
  const lead = root.previousSibling instanceof Text ? root.previousSibling.data.trim() : "";
  const source = {
    language: own.map(languageOn).find(Boolean) ?? "",
    title: title ?? caption?.textContent.trim() ?? "",
    lead: (lead || prose).trim().slice(-300),
    marks: elements.flatMap(marksOn).join(" "),
    text: textOf(pre),
  };
  return { pre, root, source };
}

/**
 * Returns every code block of the page, in order.
 * @param {ParentNode} [root]
 */
export function findBlocks(root = document) {
  const all = /** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll(PRE));
  return [...all].filter(holdsCode).map(readBlock);
}

/** @param {MutationRecord} mutation */
function affectsBlocks({ target, addedNodes, removedNodes }) {
  const parent = target instanceof Element ? target : target.parentElement;
  const elements = [...addedNodes, ...removedNodes].filter((node) => node instanceof Element);
  return (
    parent?.closest(PRE) ||
    elements.some((it) => ADDED in it || it.matches(WATCHED) || it.querySelector(WATCHED))
  );
}

/**
 * Calls `update` once the page is parsed, and whenever its blocks may have changed: sites with
 * instant navigation replace their content without loading a script again.
 * @param {() => void} update
 */
export function watchBlocks(update) {
  const observer = new MutationObserver((mutations) => mutations.some(affectsBlocks) && update());
  const start = () => {
    update();
    observer.observe(document, { childList: true, characterData: true, subtree: true });
  };
  if (document.readyState === "loading") addEventListener("DOMContentLoaded", start);
  else start();
}
