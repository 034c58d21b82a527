// Reads an author's marks and titles from Markdown, and puts them on the code blocks as the
// attributes that embed/tutorial.js reads.

/** @typedef {import("markdown-it").Token} Token */

/** Maximum depth of the wrappers whose marks count. */
const WRAPPERS_MAX = 32;
/** A line that has only a wrapper's tag, or kramdown's attributes. */
const MARKUP_LINE = /^(<\/?(div|details)\b[^>]*>|\{:[^}]*\})\s*$/;
const MARK =
  /^<!--\s*orrery:([^]*?)-->|data-orrery=("[^"]*"|'[^']*'|[^\s>}]+)|[\s."']orrery-(\w+)/g;
const TITLE =
  /\b(?:title|file|filename)=("[^"]*"|'[^']*'|[^\s}]+)| \[([^[\]]+)\]|^\w+:(\S+\.\w+)|^([\w/-]+\.(?:ya?ml|json))\b/;
const HTML_TAG = /<\/?[a-z][^<>]*>/g;

/** @type {(state: import("markdown-it").StateBlock, at: number) => string} */
const lineAt = (state, at) =>
  state.src.slice(state.bMarks[at] + state.tShift[at], state.eMarks[at]);

/**
 * A block rule that turns a comment or a `MARKUP_LINE` into a `markup` token.
 * @param {import("markdown-it").StateBlock} state
 * @param {number} first
 * @param {number} end
 * @param {boolean} silent
 */
export function markupRule(state, first, end, silent) {
  /** @param {number} at */
  const line = (at) => lineAt(state, at);
  const isComment = line(first).startsWith("<!--");
  if (!isComment && !MARKUP_LINE.test(line(first))) return false;
  if (silent) return true;
  let last = first;
  while (isComment && last + 1 < end && !line(last).includes("-->")) last++;
  state.line = last + 1;
  const token = state.push("markup", "", 0);
  token.content = state.getLines(first, state.line, 0, false).trim();
  token.map = [first, state.line];
  const rest = isComment && /-->(.+)/.exec(token.content);
  if (rest) state.push("text", "", 0).content = rest[1];
  return true;
}

/**
 * A block rule that turns a `<pre>` element into a code block of its text.
 * @type {typeof markupRule}
 */
export function preRule(state, first, end, silent) {
  if (!/^<pre[ >]/.test(lineAt(state, first))) return false;
  if (silent) return true;
  let last = first;
  while (last + 1 < end && !lineAt(state, last).includes("</pre>")) last++;
  state.line = last + 1;
  const [html, ...rest] = state.getLines(first, state.line, state.blkIndent, false).split("</pre>");
  const token = state.push("fence", "code", 0);
  const tags = html.match(HTML_TAG)?.join(" ") ?? "";
  token.info = `${/language-([\w+-]+)/.exec(tags)?.[1] ?? ""} ${tags}`;
  token.content = html.replace(/<br *\/?>/g, "\n").replace(HTML_TAG, "").replace(/&#?\w+;/g, state.md.utils.unescapeAll);
  token.map = [first, state.line];
  if (rest.join("")) state.push("text", "", 0).content = rest.join("</pre>");
  return true;
}

/**
 * Returns the group of a match that took part, without its quotes.
 * @param {RegExpMatchArray} match
 */
const valueOf = (match) => match.slice(1).join("").replace(/^["']|["']$/g, "").trim();

/** @param {string} markup */
function marksIn(markup) {
  const marks = [...markup.matchAll(MARK)].map(valueOf);
  if (/\bno-orrery\b/.test(markup)) marks.push("skip");
  return marks.join(" ");
}

/** @param {Token | undefined} token */
const isCode = (token) => token?.type === "fence" || token?.type === "code_block";

/**
 * Returns the markup that belongs to a code block: its info string, the comments before it, and a
 * kramdown line that touches it.
 * @param {Token[]} tokens
 * @param {number} at
 */
function markupOf(tokens, at) {
  /** @param {number} index @param {string} start */
  const is = (index, start) =>
    tokens[index]?.type === "markup" && tokens[index].content.startsWith(start);
  /** @param {number} index */
  const touchesNext = (index) => tokens[index].map?.[1] === tokens[index + 1].map?.[0];
  const found = [tokens[at].info];
  for (let index = at - 1; is(index, "<!--"); index--) found.push(tokens[index].content);
  if (is(at - 1, "{:") && touchesNext(at - 1)) found.push(tokens[at - 1].content);
  if (is(at + 1, "{:") && touchesNext(at)) found.push(tokens[at + 1].content);
  return found;
}

/** @param {Token[]} tokens */
export function markCodeBlocks(tokens) {
  /** @type {string[]} The marks of each open `<div>`. */
  const wrappers = [];
  for (const [at, token] of tokens.entries()) {
    if (token.type === "markup") {
      if (token.content.startsWith("<div")) wrappers.push(marksIn(token.content));
      if (token.content.startsWith("</div")) wrappers.pop();
    }
    if (!isCode(token)) continue;
    const markup = markupOf(tokens, at);
    const marks = [...wrappers.slice(0, WRAPPERS_MAX), ...markup.map(marksIn)].filter(Boolean);
    if (marks.length > 0) token.attrSet("data-orrery", marks.join(" "));
    const title = TITLE.exec(markup.join(" "));
    if (title) token.attrSet("data-title", valueOf(title));
  }
}
