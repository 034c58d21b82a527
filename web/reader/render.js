// Renders a tutorial's Markdown.
//
// Invariant: the text runs no script, and requests only images of its own confirmed source.

import { inlineTokens, parse, plainText, render } from "../manual/markdown.js";
import { toCommonMark } from "./dialects.js";
import { say } from "./texts.js";

const FRONT_TITLE = /^---\r?\n(?:.*\r?\n)*?title: *["']?(.*?)["']?\r?\n/;
/** Tags that only lay out a README. Their text is shown without them. */
const LAYOUT_TAG = /<\/?(?:p|div|span|center|a|h[1-6]|details|summary|strong|em|font)\b[^<>]*>/gi;

/**
 * @param {HTMLElement} article
 * @param {string} source
 * @param {(path: string) => string | undefined} imageUrl The address of an image that may load.
 * @returns {string} The page's title.
 */
export function renderInto(article, source, imageUrl) {
  const tokens = parse(toCommonMark(source));
  for (const token of inlineTokens(tokens)) {
    if (token.type === "text") token.content = token.content.replace(LAYOUT_TAG, "");
    if (token.type !== "image") continue;
    const url = imageUrl(String(token.attrGet("src")));
    if (url) {
      token.attrSet("src", url);
      token.attrSet("loading", "lazy");
      token.attrSet("referrerpolicy", "no-referrer");
    } else {
      token.type = "text";
      token.content = `[${say("image")}: ${plainText(token)}]`;
    }
  }
  article.innerHTML = render(tokens);
  // The playground's own elements have IDs too.
  for (const heading of article.querySelectorAll("[id]")) {
    heading.setAttribute("data-anchor", heading.id);
    heading.removeAttribute("id");
    if (heading.lastChild instanceof Text) heading.lastChild.data = heading.lastChild.data.replace(/ *\{#([\w-]+)\}$/, "");
  }
  const stated = FRONT_TITLE.exec(source.slice(0, 2000))?.[1];
  if (stated && !article.querySelector("h1")) {
    article.prepend(Object.assign(document.createElement("h1"), { textContent: stated }));
  }
  return article.querySelector("h1,h2")?.textContent ?? say("tutorial");
}
