// Copies the page's inline SVG, with its styles as attributes and its symbols in place.

import { color, escape, paint, pixels, round, tag } from "./markup.js";

/** @import { Attributes, Definitions, Shape } from "./markup.js" */

const LENGTHS = ["x", "y", "width", "height", "cx", "cy", "r", "rx", "ry", "x1", "y1", "x2", "y2"];

/** @param {DOMMatrix} matrix */
export function transform({ a, b, c, d, e, f }) {
  const linear = [a, b, c, d].map((value) => Number(value.toFixed(4))).join(" ");
  const offset = `${round(e)} ${round(f)}`;
  return linear === "1 0 0 1" ? `translate(${offset})` : `matrix(${linear} ${offset})`;
}

/**
 * Returns the shapes of an `svg` element whose box `placement` maps to the window.
 * @type {(svg: SVGSVGElement, box: import("./box.js").Box, placement: DOMMatrix, definitions:
 *   Definitions) => Shape[]}
 */
export function drawVector(svg, box, placement, definitions) {
  // Not every browser includes the CSS transforms of HTML ancestors in `getScreenCTM`.
  const toLocal = DOMMatrix.fromMatrix(svg.getScreenCTM() ?? undefined).inverse();
  const toWindow = placement.multiply(fit(svg, box)).multiply(toLocal);
  /** @type {(element: Element, inherited: number) => Shape[]} */
  const visit = (element, inherited) => {
    if (!(element instanceof SVGGraphicsElement) || element.matches("defs, symbol")) return [];
    const style = getComputedStyle(element);
    const opacity = inherited * Number(style.opacity);
    if (style.display === "none" || opacity === 0) return [];
    if (element.matches("g, svg"))
      return [...element.children].flatMap((child) => visit(child, opacity));
    if (style.visibility !== "visible" || element.matches('path:not([d]), path[d=""], text:empty'))
      return [];
    const matrix = toWindow.multiply(element.getScreenCTM() ?? undefined);
    const attributes = {
      ...presentation(element, style, definitions),
      opacity: opacity < 1 ? opacity : undefined,
    };
    // A path without length still shows the caps of its stroke.
    const scale = style.vectorEffect === "none" ? Math.hypot(matrix.a, matrix.b) : 1;
    const stroke = style.stroke === "none" ? 0 : pixels(style.strokeWidth, 0) * scale;
    const { x, y, width, height } = element.getBoundingClientRect();
    if (width + height === 0 && style.strokeLinecap === "butt") return [];
    const bounds = new DOMRect(x - stroke / 2, y - stroke / 2, width + stroke, height + stroke);
    return [{ markup: leaf(element, style, matrix, attributes), bounds }];
  };
  return [...svg.children].flatMap((child) => visit(child, 1));
}

/**
 * Returns the matrix that fits an element's `viewBox` into a size.
 * @type {(element: SVGSVGElement, size: { width: number, height: number }) => DOMMatrix}
 */
function fit(element, { width, height }) {
  const view = element.viewBox.baseVal;
  if (!view?.width || !view.height) return new DOMMatrix();
  const scales = [width / view.width, height / view.height];
  if (element.getAttribute("preserveAspectRatio") !== "none") scales.fill(Math.min(...scales));
  const centered = new DOMMatrix().translate(width / 2, height / 2).scale(scales[0], scales[1]);
  return centered.translate(-view.x - view.width / 2, -view.y - view.height / 2);
}

/**
 * @type {(element: Element, style: CSSStyleDeclaration, matrix: DOMMatrix, attributes: Attributes)
 *   => string}
 */
function leaf(element, style, matrix, attributes) {
  const placed = { ...attributes, transform: transform(matrix) };
  if (element instanceof SVGUseElement) {
    const symbol = document.getElementById(element.href.baseVal.slice(1));
    const markup = (symbol?.innerHTML ?? "")
      .replace(/var\((--[\w-]+)\)/g, (_, name) => color(style.getPropertyValue(name)).rgb)
      .replace(/currentcolor/gi, color(style.color).rgb);
    return tag("g", placed, markup);
  }
  if (element instanceof SVGTextElement) {
    const { x, y } = element.getStartPositionOfChar(0);
    const font = {
      "font-family": style.fontFamily,
      "font-size": style.fontSize,
      "font-weight": style.fontWeight,
    };
    return tag("text", { x, y, ...font, ...placed }, escape(element.textContent ?? ""));
  }
  const path = element.getAttribute("d") ?? element.getAttribute("points")?.replace(/^/, "M");
  if (style.vectorEffect === "non-scaling-stroke" && path && !/[acqst]/i.test(path)) {
    const offset = `translate(${round(matrix.e)} ${round(matrix.f)})`;
    return tag("path", { d: stretch(path, matrix), ...attributes, transform: offset });
  }
  return tag(element.localName, { ...geometry(element, style), ...placed });
}

/**
 * Scales a path of straight lines, which leaves the width of its stroke alone.
 * @type {(path: string, matrix: DOMMatrix) => string}
 */
function stretch(path, matrix) {
  return path.replace(/([mlhv])([^a-z]*)/gi, (_, command, values) => {
    const numbers = String(values).match(/-?\d*\.?\d+/g) ?? [];
    const scaled = numbers.map(
      (value, at) => Number(value) * (/v/i.test(command) || at % 2 ? matrix.d : matrix.a),
    );
    return command + scaled.map(round).join(" ");
  });
}

/** @type {(element: Element, style: CSSStyleDeclaration) => Attributes} */
function geometry(element, style) {
  // A request is a dot without length, which librsvg and LibreOffice would drop.
  const path = element.getAttribute("d")?.replace(/h0(?![.\d])/g, "h.1");
  /** @type {Attributes} */
  const attributes = { d: path, points: element.getAttribute("points") ?? undefined };
  for (const name of LENGTHS.filter((name) => name in element)) {
    const computed = style.getPropertyValue(name);
    if (computed.endsWith("px")) attributes[name] = parseFloat(computed);
    else if (element.hasAttribute(name))
      attributes[name] = Reflect.get(element, name).baseVal.value;
  }
  // CSS may give a size in percent.
  if (element instanceof SVGRectElement) {
    const { x, y, width, height } = element.getBBox();
    return { ...attributes, x, y, width, height };
  }
  if (element instanceof SVGCircleElement) attributes.r = element.getBBox().width / 2;
  return attributes;
}

/**
 * @type {(element: Element, style: CSSStyleDeclaration, definitions: Definitions) => Attributes}
 */
function presentation(element, style, definitions) {
  /** @type {Attributes} */
  const attributes = {
    ...paint("fill", style.fill, Number(style.fillOpacity)),
    ...paint("stroke", style.stroke, Number(style.strokeOpacity)),
    "stroke-width": pixels(style.strokeWidth, 0),
    "stroke-linecap": style.strokeLinecap,
    "stroke-linejoin": style.strokeLinejoin,
  };
  if (style.strokeDasharray !== "none") {
    const declared = Number(element.getAttribute("pathLength"));
    const unit =
      declared && element instanceof SVGGeometryElement ? element.getTotalLength() / declared : 1;
    attributes["stroke-dasharray"] = style.strokeDasharray
      .split(",")
      .map((dash) => round(pixels(dash, 0) * unit))
      .join(" ");
    attributes["stroke-dashoffset"] = pixels(style.strokeDashoffset, 0) * unit;
  }
  for (const property of ["marker-start", "marker-end"]) {
    const id = /#([\w-]+)/.exec(style.getPropertyValue(property))?.[1];
    const marker = id && document.getElementById(id);
    if (!marker) continue;
    const children = [...marker.children].map((child) => {
      const own = getComputedStyle(child);
      return leaf(child, own, new DOMMatrix(), presentation(child, own, definitions));
    });
    const copied = Object.fromEntries(
      [...marker.attributes].map(({ name, value }) => [name, value]),
    );
    attributes[property] = definitions.url(
      tag("marker", { ...copied, id: undefined }, children.join("")),
    );
  }
  return attributes;
}
