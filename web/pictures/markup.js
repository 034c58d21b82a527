// SVG markup in the subset that office programs and librsvg read.

/**
 * @typedef {{ markup: string, bounds: DOMRect }} Shape A part of a picture, in the window's
 *   coordinates.
 */
/** @typedef {Record<string, string | number | undefined>} Attributes */

/**
 * Escapes text, and drops the characters that XML forbids.
 * @param {string} text
 */
export function escape(text) {
  const allowed = text.replace(/[^\t\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "");
  return allowed.replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);
}

/** @param {number} value */
export const round = (value) => Math.round(value * 100) / 100;

/** @type {(name: string, attributes: Attributes, children?: string) => string} */
export function tag(name, attributes, children = "") {
  let start = `<${name}`;
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined)
      start += ` ${key}="${typeof value === "number" ? round(value) : escape(value)}"`;
  }
  return children ? `${start}>${children}</${name}>` : `${start}/>`;
}

/** The gradients, clip paths and markers of a picture, each stored once. */
export class Definitions {
  /** @type {Map<string, string>} */
  #ids = new Map();

  /**
   * Stores an element and returns the reference to it.
   * @param {string} markup
   */
  url(markup) {
    if (!this.#ids.has(markup)) this.#ids.set(markup, `d${this.#ids.size}`);
    return `url(#${this.#ids.get(markup)})`;
  }

  /** @type {(markup: string, outline: string) => string} */
  clip(markup, outline) {
    return tag("g", { "clip-path": this.url(tag("clipPath", {}, outline)) }, markup);
  }

  markup() {
    const elements = [...this.#ids].map(([markup, id]) => markup.replace(/^<\w+/, `$& id="${id}"`));
    return tag("defs", {}, elements.join(""));
  }
}

/** A canvas for measuring text and converting colors. */
export const scratch = /** @type {CanvasRenderingContext2D} */ (
  document.createElement("canvas").getContext("2d", { willReadFrequently: true })
);

/** @type {Map<string, { rgb: string, alpha: number }>} */
const colors = new Map();

/**
 * Converts any CSS color to sRGB.
 * @param {string} css
 */
export function color(css) {
  const known = colors.get(css);
  if (known) return known;
  scratch.clearRect(0, 0, 1, 1);
  // The canvas ignores a value that is no color, such as `none`.
  scratch.fillStyle = "transparent";
  scratch.fillStyle = css;
  scratch.fillRect(0, 0, 1, 1);
  const [red, green, blue, alpha] = scratch.getImageData(0, 0, 1, 1).data;
  const converted = { rgb: `rgb(${red},${green},${blue})`, alpha: alpha / 255 };
  colors.set(css, converted);
  return converted;
}

/** @type {(property: "fill" | "stroke", css: string, opacity?: number) => Attributes} */
export function paint(property, css, opacity = 1) {
  const { rgb, alpha } = color(css);
  if (alpha === 0) return { [property]: "none" };
  return {
    [property]: rgb,
    [`${property}-opacity`]: alpha * opacity < 1 ? alpha * opacity : undefined,
  };
}

/**
 * Splits a CSS value at the separators outside parentheses.
 * @type {(value: string, separator: string) => string[]}
 */
export function split(value, separator) {
  const parts = [""];
  let depth = 0;
  for (const char of value) {
    if (char === "(") depth += 1;
    if (char === ")") depth -= 1;
    if (char === separator && depth === 0) parts.push("");
    else parts[parts.length - 1] += char;
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}

/**
 * Resolves a computed length, such as `calc(100% - 2px)`, where 100% is `whole`.
 * @type {(value: string, whole: number) => number}
 */
export function pixels(value, whole) {
  let sum = 0;
  for (const [, number, unit] of value
    .replaceAll(" ", "")
    .matchAll(/(-?[\d.]+(?:e[+-]\d+)?)(px|%)/g)) {
    sum += Number(number) * (unit === "%" ? whole / 100 : 1);
  }
  return sum;
}

/** @type {(one: DOMRect, other: DOMRect) => DOMRect} */
export function union(one, other) {
  const x = Math.min(one.x, other.x);
  const y = Math.min(one.y, other.y);
  return new DOMRect(
    x,
    y,
    Math.max(one.right, other.right) - x,
    Math.max(one.bottom, other.bottom) - y,
  );
}

/** @type {(one: DOMRect, other: DOMRect) => DOMRect | undefined} */
export function intersection(one, other) {
  const x = Math.max(one.x, other.x);
  const y = Math.max(one.y, other.y);
  const width = Math.min(one.right, other.right) - x;
  const height = Math.min(one.bottom, other.bottom) - y;
  return width >= 0 && height >= 0 ? new DOMRect(x, y, width, height) : undefined;
}
