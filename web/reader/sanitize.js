// Turns an author's HTML into elements, with the tags and attributes that GitHub keeps.
//
// Invariant: the result runs no script, has none of the playground's classes or IDs, and belongs to a
// document that loads nothing.

import DOMPurify from "dompurify";

export const TAGS = `a abbr b blockquote br caption center code dd del details div dl dt em figcaption figure font
  h1 h2 h3 h4 h5 h6 hr i img ins kbd li mark ol p pre q s samp small span strike strong sub summary sup table
  tbody td tfoot th thead tr tt u ul var`.split(/\s+/);
const ATTRIBUTES = `align alt class colspan data-orrery data-title height href id open rowspan src start
  tabindex title width`.split(/\s+/);
/** The classes that the Markdown renderer gives. */
const OWN_CLASS = /^(language-[\w+-]*|key|comment|table)$/;

/** @param {string} html */
export function sanitize(html) {
  const options = { ALLOWED_TAGS: TAGS, ALLOWED_ATTR: ATTRIBUTES, ALLOW_DATA_ATTR: false, ALLOW_ARIA_ATTR: false };
  // A browser reports a handler as a breach of the content security policy even while it only parses it.
  const quiet = html.replace(/<[a-z][^<>]*>/gi, (tag) => tag.replace(/\son(?=\w+\s*=)/gi, " not-on"));
  const fragment = DOMPurify.sanitize(quiet, { ...options, RETURN_DOM_FRAGMENT: true }) ?? new DocumentFragment();
  for (const element of fragment.querySelectorAll("[class]")) {
    if (!OWN_CLASS.test(element.className)) element.removeAttribute("class");
  }
  for (const element of fragment.querySelectorAll("[id]")) {
    element.setAttribute("data-anchor", element.id);
    element.removeAttribute("id");
  }
  // A tag on a line of its own leaves a paragraph behind.
  for (const paragraph of fragment.querySelectorAll("p")) {
    if (!paragraph.firstElementChild && !paragraph.textContent.trim()) paragraph.remove();
  }
  return fragment;
}
