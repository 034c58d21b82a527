// Renders Markdown, for the manual at build time and for the reader in the browser.
//
// Invariant: unless the caller asks for it, no HTML of the source reaches the output, except a few tags
// without attributes.

import Slugger from "github-slugger";
import MarkdownIt from "markdown-it";
import { markCodeBlocks, markupRule, preRule } from "./marks.js";

/** @typedef {import("markdown-it").Token} Token */

const HARMLESS_TAG = /&lt;(\/?(?:kbd|sub|sup|b)|br ?\/?)&gt;/g;

const markdown = new MarkdownIt().disable("html_block");
export const { escapeHtml } = markdown.utils;

markdown.block.ruler.before("fence", "markup", markupRule, { alt: ["paragraph"] });
markdown.block.ruler.before("fence", "pre", preRule, { alt: ["paragraph"] });
/** @type {Record<string, import("markdown-it").RendererRule>} */
const rules = markdown.renderer.rules;
rules.markup = () => "";
rules.text = (tokens, at) => escapeHtml(tokens[at].content).replace(HARMLESS_TAG, "<$1>");
rules.fence = (tokens, at) => codeBlock(tokens[at]);
rules.code_block = rules.fence;
rules.table_open = () => '<div class="table" tabindex="0"><table>';
rules.table_close = () => "</table></div>";

/** @param {Token} block */
export const languageOf = (block) => /^[\s{.]*([\w+-]*)/.exec(block.info)?.[1].toLowerCase() ?? "";

/**
 * Colors comments, the keys of YAML and the changes of a diff.
 * @param {string} html
 * @param {string} language
 */
export function highlight(html, language) {
  if (language === "diff") {
    return html.replace(/^\+.*/gm, "<ins>$&</ins>").replace(/^-.*/gm, "<del>$&</del>");
  }
  if (!["yaml", "yml", "case"].includes(language)) return html;
  return html
    .replace(/^([ -]*)(\w[\w./-]*)(?=:\s)/gm, '$1<span class="key">$2</span>')
    .replace(/^ *#.*/gm, '<span class="comment">$&</span>');
}

/** @param {Token} block */
function codeBlock(block) {
  const language = languageOf(block);
  const code = highlight(escapeHtml(block.content), language);
  const attributes = markdown.renderer.renderAttrs(block);
  return `<pre tabindex="0"${attributes}><code class="language-${language}">${code}</code></pre>\n`;
}

/**
 * Returns a token's text without its formatting.
 * @param {Token} token
 * @returns {string}
 */
export function plainText(token) {
  if (token.children) return token.children.map(plainText).join("");
  if (token.type === "markup" || token.type === "html_inline") return "";
  return token.type === "softbreak" ? " " : token.content.replace(/<\/?kbd>/g, "");
}

/**
 * Parses a document. Its headings get GitHub's anchors, and its code blocks their marks.
 * @param {string} text
 * @param {boolean} [html] Whether tags stay tags. The output must then be sanitized.
 */
export function parse(text, html = false) {
  const tokens = markdown.set({ html }).parse(text, {});
  const slugger = new Slugger();
  for (const [at, token] of tokens.entries()) {
    if (token.type === "heading_open") token.attrSet("id", slugger.slug(plainText(tokens[at + 1])));
  }
  markCodeBlocks(tokens);
  return tokens;
}

/** @param {Token[]} tokens */
export const inlineTokens = (tokens) => tokens.flatMap((token) => token.children ?? []);

/**
 * Returns a token that renders as this trusted HTML.
 * @param {string} html
 */
export function htmlToken(html) {
  const token = new MarkdownIt.Token("html_block", "", 0);
  token.content = html;
  return token;
}

/** @param {Token[]} tokens */
export const render = (tokens) => markdown.renderer.render(tokens, markdown.options, {});
