// Crops frames to one size, puts their captions above them, and writes them as SVG documents.

import { escape, paint, scratch, tag, union } from "./markup.js";
import { installedFonts } from "./text.js";

/** @import { Definitions } from "./markup.js" */
/** @import { Frame } from "./view.js" */

const MARGIN = 16;
/** An empty band across the picture shrinks to this height. */
const GAP_MAX = 24;
const WIDTH_MIN = 360;
const FONT_SIZE = 15;
const LINE_HEIGHT = 22;

export class Sheet {
  #style = getComputedStyle(document.body);
  #family = installedFonts(this.#style.fontFamily);
  #definitions;

  /**
   * @param {Frame[]} frames
   * @param {Definitions} definitions
   */
  constructor(frames, definitions) {
    const boxes = frames.flatMap((frame) => frame.shapes.map((shape) => shape.bounds));
    const area = boxes.reduce(union);
    const width = Math.max(area.width, WIDTH_MIN);
    const captions = frames.map((frame) => this.#caption(frame, width));
    const top = 2 * MARGIN + LINE_HEIGHT * Math.max(...captions.map((lines) => lines.length));
    const gaps = emptyBands(boxes);
    /** @param {number} y */
    const shiftAt = (y) =>
      gaps.reduce((sum, gap) => sum - (gap.end <= y ? gap.excess : 0), Math.round(top - area.y));
    this.#definitions = definitions.markup();
    this.title = frames[0].title;
    this.width = Math.ceil(width) + 2 * MARGIN;
    this.height = Math.ceil(area.bottom + shiftAt(area.bottom)) + MARGIN;
    /** The elements of each frame, back to front. */
    this.frames = frames.map((frame, at) => {
      const moved = frame.shapes.map(({ markup, bounds }) =>
        tag(
          "g",
          { transform: `translate(${Math.round(MARGIN - area.x)} ${shiftAt(bounds.y)})` },
          markup,
        ),
      );
      return captions[at].concat(moved);
    });
  }

  /** @type {(frame: Frame, width: number) => string[]} */
  #caption({ title, time, caption }, width) {
    const lines = [`${title} · ${time}`, ...caption].flatMap((paragraph, at) => {
      const weight = at === 0 ? "bold" : "normal";
      scratch.font = `${weight} ${FONT_SIZE}px ${this.#family}`;
      // Another program may choose a wider font.
      return wrap(paragraph, width * 0.95).map((text) => ({ text, weight }));
    });
    const font = {
      "font-family": this.#family,
      "font-size": FONT_SIZE,
      ...paint("fill", this.#style.color),
    };
    return lines.map(({ text, weight }, at) =>
      tag(
        "text",
        { x: MARGIN, y: MARGIN + FONT_SIZE + at * LINE_HEIGHT, ...font, "font-weight": weight },
        escape(text),
      ),
    );
  }

  /** Returns a document with these elements. */
  svg(elements = this.frames[0]) {
    const size = { width: this.width, height: this.height };
    const namespaces = {
      xmlns: "http://www.w3.org/2000/svg",
      "xmlns:xlink": "http://www.w3.org/1999/xlink",
    };
    const background = tag("rect", {
      ...size,
      ...paint("fill", this.#style.getPropertyValue("--surface")),
    });
    const children =
      tag("title", {}, escape(this.title)) + this.#definitions + background + elements.join("\n");
    return tag(
      "svg",
      { ...namespaces, viewBox: `0 0 ${this.width} ${this.height}`, ...size, role: "img" },
      children,
    );
  }

  /** @type {(canvas: HTMLCanvasElement, elements?: string[]) => Promise<void>} */
  async drawOn(canvas, elements) {
    const image = new Image();
    // The documented content security policy allows `data:` images, but not `blob:`.
    image.src = `data:image/svg+xml,${encodeURIComponent(this.svg(elements))}`;
    await image.decode();
    const context = canvas.getContext("2d");
    if (!context) throw new Error("no canvas");
    context.fillStyle = this.#style.getPropertyValue("--surface");
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
  }

  /** @returns {Promise<Blob>} */
  async png() {
    // Twice the size, within what every browser allows a canvas.
    const byArea = Math.sqrt(16e6 / (this.width * this.height));
    const scale = Math.min(2, byArea, 16e3 / Math.max(this.width, this.height));
    const canvas = document.createElement("canvas");
    canvas.width = this.width * scale;
    canvas.height = this.height * scale;
    await this.drawOn(canvas);
    return new Promise((resolve, reject) =>
      canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error("no PNG")))),
    );
  }
}

/** @param {DOMRect[]} boxes */
function emptyBands(boxes) {
  const sorted = boxes.toSorted((one, other) => one.y - other.y);
  const bands = [];
  let reached = sorted[0].y;
  for (const box of sorted) {
    if (box.y - reached > GAP_MAX)
      bands.push({ end: box.y, excess: Math.round(box.y - reached - GAP_MAX) });
    reached = Math.max(reached, box.bottom);
  }
  return bands;
}

/**
 * Breaks a paragraph into lines, in the font of `scratch`.
 * @type {(paragraph: string, width: number) => string[]}
 */
function wrap(paragraph, width) {
  /** @param {string} text */
  const fits = (text) => scratch.measureText(text).width <= width;
  const pieces = paragraph.split(/(?= )/).flatMap((word) => (fits(word) ? [word] : [...word]));
  const lines = [""];
  for (const piece of pieces) {
    if (fits(lines.at(-1) + piece)) lines[lines.length - 1] += piece;
    else lines.push(piece.trimStart());
  }
  return lines;
}
