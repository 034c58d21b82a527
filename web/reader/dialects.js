// Rewrites the syntax of site generators as CommonMark, so that the reader finds the blocks that
// `orrery tutorial check` finds. tests/tutorials/dialects.json tests both.

const FRONT_MATTER = /^(---|\+\+\+) *\n(?:(?!```|~~~).*\n)*?\1 *\n/;
/** The header of an admonition or a tab of MkDocs, whose content is indented. */
const HEADER = /^(?:!!!|\?\?\?\+?|===[+!]?) (.+)/;
/** Jekyll's and Hugo's highlight tags, and the fence that replaces them. */
const HIGHLIGHT = /^\{(?:%-?|\{[<%]) *highlight "?([\w-]+)/;
const END_HIGHLIGHT = /^\{(?:%-?|\{[<%]) *(?:end|\/ ?)highlight/;
const LIQUID_COMMENT = /\{%-? *comment *-?%\}[^]*?\{%-? *endcomment *-?%\}/g;
const TAG_FENCE = "~~~~~~~~";

class Rewriter {
  /** @type {number[]} The indentation of each open `HEADER`. */
  #headers = [];
  #openFence = "";

  /** @param {string} line */
  rewrite(line) {
    const content = line.trimStart();
    const margin = line.slice(0, line.length - content.length);
    const indent = margin.replaceAll("\t", "    ").length;
    if (content && !this.#openFence) this.#headers = this.#headers.filter((it) => indent >= it + 4);
    const kept = margin.replace(RegExp(`^( {4}|\t){0,${this.#headers.length}}`), "");
    return kept + (this.#openFence ? this.#code(content) : this.#text(content, indent));
  }

  /** @param {string} line */
  #code(line) {
    const fence = this.#openFence;
    // Killercoda puts an action, such as `{{exec}}`, after the fence.
    const isFence = line.startsWith(fence) && /^(`+|~+)(\{\{|\s*$)/.test(line);
    const isTag = fence === TAG_FENCE && END_HIGHLIGHT.test(line);
    if (!isFence && !isTag) return line;
    this.#openFence = "";
    return fence;
  }

  /**
   * @param {string} line
   * @param {number} indent
   */
  #text(line, indent) {
    const language = HIGHLIGHT.exec(line)?.[1];
    if (language) {
      this.#openFence = TAG_FENCE;
      return TAG_FENCE + language;
    }
    const header = HEADER.exec(line)?.[1];
    if (header) this.#headers.push(indent);
    if (header) return `#### ${/"(.+)"/.exec(header)?.[1] ?? header}`;
    // Without the empty line, the text after a summary would join its paragraph.
    if (/<\/summary>\s*$/.test(line)) return `${line}\n`;
    if (line.startsWith(":::")) return line.replace(/^:+ *[\w-]*/, "");
    this.#openFence = /^[\d*+.) -]*(`{3,}(?=[^`]*$)|~{3,})/.exec(line)?.[1] ?? "";
    return line;
  }
}

/** @param {string} source */
export function toCommonMark(source) {
  const text = source.replace(/\r|\{% (end)?raw %\}/g, "").replace(FRONT_MATTER, "").replace(LIQUID_COMMENT, "");
  const rewriter = new Rewriter();
  return text.split("\n").map((line) => rewriter.rewrite(line)).join("\n");
}
