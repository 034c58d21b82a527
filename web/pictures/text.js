// Draws text line by line, where the browser has laid it out.

import { escape, paint, scratch, tag, union } from "./markup.js";

/** @import { Shape } from "./markup.js" */
/** @typedef {{ text: string, bounds: DOMRect }} Line */

/** @type {Map<string, string>} */
const familyLists = new Map();

/**
 * Drops the fonts that are not installed, because office programs try only the first of a list.
 * @param {string} list
 */
export function installedFonts(list) {
  /** @param {string} families */
  const widthIn = (families) => {
    scratch.font = `40px ${families}`;
    return scratch.measureText("illegal WM 01").width;
  };
  /** @param {string} family */
  const isInstalled = (family) => widthIn(`${family}, serif`) === widthIn(`${family}, monospace`);
  const installed =
    familyLists.get(list) ?? list.split(", ").filter(isInstalled).join(", ").replaceAll('"', "'");
  familyLists.set(list, installed);
  return installed;
}

/**
 * Returns the lines of a text node. One that crosses `limit` ends with an ellipsis.
 * @type {(node: Text, limit: number, em: number) => Line[]}
 */
function linesOf(node, limit, em) {
  const range = new Range();
  range.selectNode(node);
  const boxes = range.getClientRects();
  if (boxes.length === 0) return [];
  const overflows = range.getBoundingClientRect().right > limit + 1;
  if (boxes.length === 1 && !overflows && !/^\s|\s\s|\s$/.test(node.data)) {
    return [{ text: node.data, bounds: boxes[0] }];
  }
  /** @type {Line[]} */
  const lines = [];
  let end = 0;
  for (const { 0: char, index } of node.data.matchAll(/\S/gu)) {
    range.setStart(node, index);
    range.setEnd(node, index + char.length);
    const bounds = [...range.getClientRects()].find((box) => box.width > 0);
    if (!bounds) continue;
    const isCut = overflows && bounds.right > limit - em;
    if (isCut && bounds.x > limit) break;
    if (isCut) bounds.width = Math.min(em, limit - bounds.x);
    const text = isCut ? "…" : char;
    const line = lines.at(-1);
    // SVG collapses a run of spaces, so the text after one gets a position of its own.
    if (line && index - end < 2 && Math.abs(line.bounds.y - bounds.y) < bounds.height / 2) {
      line.text += " ".repeat(index - end) + text;
      line.bounds = union(line.bounds, bounds);
    } else {
      lines.push({ text, bounds });
    }
    if (isCut) break;
    end = index + char.length;
  }
  return lines;
}

/** @type {(node: Text, style: CSSStyleDeclaration, scale: number, limit: number) => Shape[]} */
export function drawText(node, style, scale, limit) {
  const size = parseFloat(style.fontSize) * scale;
  if (!size || !node.data.trim()) return [];
  const family = installedFonts(style.fontFamily);
  scratch.font = `100px ${family}`;
  const metrics = scratch.measureText("…");
  const ascent =
    metrics.fontBoundingBoxAscent /
    (metrics.fontBoundingBoxAscent + metrics.fontBoundingBoxDescent);
  return linesOf(node, limit, (metrics.width * size) / 100).map(({ text, bounds }) => {
    const attributes = {
      x: bounds.x,
      y: bounds.y + bounds.height * ascent,
      // The text keeps its width in another font.
      textLength: bounds.width,
      lengthAdjust: "spacingAndGlyphs",
      "font-family": family,
      "font-size": size,
      "font-weight": Number(style.fontWeight) > 500 ? "bold" : undefined,
      "font-style": style.fontStyle === "normal" ? undefined : "italic",
      "text-decoration": style.textDecorationLine === "line-through" ? "line-through" : undefined,
      ...paint("fill", style.color),
    };
    const shown = style.textTransform === "uppercase" ? text.toUpperCase() : text;
    return { markup: tag("text", attributes, escape(shown)), bounds };
  });
}
