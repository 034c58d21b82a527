// Renders a tutorial's Markdown as GitHub does.

// @ts-expect-error The package has no types.
import EMOJI from "markdown-it-emoji/lib/data/full.mjs";
import { escapeHtml, inlineTokens, parse, render } from "../manual/markdown.js";
import { toCommonMark } from "./dialects.js";
import { codeBlock } from "./inline.js";
import { placeFigures, placeImages } from "./pictures.js";
import { TAGS, sanitize } from "./sanitize.js";
import { say } from "./texts.js";

/** @import { Images } from "./pictures.js" */

const FRONT_TITLE = /^---\r?\n(?:.*\r?\n)*?title: *["']?(.*?)["']?\r?\n/;
/** Some pages of kubernetes.io are HTML below their front matter. */
const DOCTYPE = /^<!DOCTYPE html>/im;
const FIGURE_TAG = /^<(?:iframe|kube-orrery)\b[^>]*\bfigure="?([\w-]+)/;
const ALERT = /^\s*\[!(NOTE|TIP|IMPORTANT|WARNING|CAUTION)\]\s*/;

/**
 * Returns the HTML for a tag in a paragraph. One that is not allowed stays text, as `<pod-name>` must.
 * @param {string} tag
 */
function htmlOf(tag) {
  const figure = FIGURE_TAG.exec(tag)?.[1];
  if (figure) return `<a href="embed/?figure=${figure}"><img alt=""></a>`;
  if (/^<(!--|\/iframe|\/kube-orrery)/.test(tag)) return "";
  return TAGS.includes(/^<\/?([\w-]+)/.exec(tag)?.[1].toLowerCase() ?? "") ? tag : escapeHtml(tag);
}

/** @param {string} source */
function markdownToHtml(source) {
  const tokens = parse(toCommonMark(source), true);
  for (const token of tokens) {
    if (token.type === "markup" && /^<\/?details/.test(token.content)) token.type = "html_block";
  }
  for (const token of inlineTokens(tokens)) {
    if (token.type === "html_inline") token.content = htmlOf(token.content);
    if (token.type !== "text") continue;
    const emoji = (/** @type {string} */ all, /** @type {string} */ name) => (Object.hasOwn(EMOJI, name) ? EMOJI[name] : all);
    token.content = token.content.replace(/(?<!\w):([\w+-]+):(?!\w)/g, emoji);
  }
  return render(tokens);
}

/**
 * Applies what GitHub adds to Markdown: alerts, check boxes and a summary for each fold.
 * @param {DocumentFragment} text
 */
function addGitHubSyntax(text) {
  for (const { firstChild, parentElement } of text.querySelectorAll("blockquote > p:first-child")) {
    const kind = firstChild instanceof Text && ALERT.exec(firstChild.data)?.[1].toLowerCase();
    if (!kind || !parentElement || !(firstChild instanceof Text)) continue;
    firstChild.data = firstChild.data.replace(ALERT, "");
    parentElement.dataset.alert = kind;
    const title = say(/** @type {"note"} */ (kind));
    parentElement.prepend(Object.assign(document.createElement("strong"), { textContent: title }));
  }
  for (const { firstChild } of text.querySelectorAll("li, li > p:first-child")) {
    if (firstChild instanceof Text) firstChild.data = firstChild.data.replace(/^\[ \]/, "☐").replace(/^\[x\]/i, "☑");
  }
  for (const fold of text.querySelectorAll("details:not(:has(> summary))")) {
    fold.prepend(Object.assign(document.createElement("summary"), { textContent: say("solution") }));
  }
}

/**
 * Turns each paragraph that has only code into a block. The HTML pages of kubernetes.io write commands so.
 * @param {DocumentFragment} text
 */
function addCommandBlocks(text) {
  const squeezed = (/** @type {string} */ it) => it.replace(/\s/g, "");
  for (const paragraph of text.querySelectorAll("p:has(code)")) {
    const code = [...paragraph.querySelectorAll("code")].map((it) => it.textContent.trim()).join("\n");
    if (squeezed(code) === squeezed(paragraph.textContent)) paragraph.replaceWith(codeBlock({ text: code, language: "sh" }));
  }
}

/**
 * @param {HTMLElement} article
 * @param {string} source
 * @param {Images} images
 * @returns {string} The page's title.
 */
export function renderInto(article, source, images) {
  const start = images.isWebsite ? source.search(DOCTYPE) : -1;
  const text = sanitize(start < 0 ? markdownToHtml(source) : source.slice(start));
  if (start >= 0) addCommandBlocks(text);
  addGitHubSyntax(text);
  placeFigures(text);
  placeImages(text, images);
  for (const { lastChild } of text.querySelectorAll("[data-anchor]")) {
    if (lastChild instanceof Text) lastChild.data = lastChild.data.replace(/ *\{#([\w-]+)\}$/, "");
  }
  article.replaceChildren(text);
  const stated = FRONT_TITLE.exec(source.slice(0, 2000))?.[1];
  if (stated && !article.querySelector("h1")) {
    article.prepend(Object.assign(document.createElement("h1"), { textContent: stated }));
  }
  return article.querySelector("h1,h2")?.textContent ?? say("tutorial");
}
