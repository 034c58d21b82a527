// Turns rendered elements into SVG shapes, back to front. It covers the CSS that the views use.

import { drawBox, edge } from "./box.js";
import { scrolls, whileUnfolded } from "./layout.js";
import { escape, intersection, paint, tag, union } from "./markup.js";
import { drawText, installedFonts } from "./text.js";
import { drawVector, transform } from "./vector.js";

/** @import { Definitions, Shape } from "./markup.js" */
/** @import { Box } from "./box.js" */
/** @typedef {Shape & { layer?: number }} Layered A shape with its place in a stacking context. */
/**
 * @typedef {object} Context
 * @property {HTMLElement} root
 * @property {string} omitted
 * @property {Definitions} definitions
 * @property {DOMMatrix} linear The rotation and scale of the ancestors.
 * @property {number} limit The position at which text ends with an ellipsis.
 */

/** Positioned elements without a `z-index` are above the flow and below `z-index: 1`. */
const POSITIONED = 0.5;
const GRAYSCALE =
  '<filter color-interpolation-filters="sRGB"><feColorMatrix type="saturate" values="0"/></filter>';

/**
 * Returns the shapes of everything in `root`, except what the selector `omitted` matches.
 * @type {(root: HTMLElement, omitted: string, definitions: Definitions) => Shape[]}
 */
export function trace(root, omitted, definitions) {
  return whileUnfolded(root, omitted, () => {
    const linear = new DOMMatrix().scale(root.currentCSSZoom ?? 1);
    const context = { root, omitted, definitions, linear, limit: Infinity };
    return sorted([...root.children].flatMap((child) => visit(child, context)));
  });
}

/** @param {Layered[]} shapes */
const sorted = (shapes) => shapes.sort((one, other) => (one.layer ?? 0) - (other.layer ?? 0));

/** @type {(element: Element, outer: Context) => Layered[]} */
function visit(element, outer) {
  const style = getComputedStyle(element);
  const isHidden =
    style.display === "none" || style.opacity === "0" || style.clipPath === "inset(50%)";
  if (isHidden || element.matches(outer.omitted)) return [];
  const { definitions } = outer;
  const bounds = element.getBoundingClientRect();
  const linear = outer.linear.multiply(ownTransform(style));
  const scale = Math.hypot(linear.a, linear.b);
  if (scale === 0) return [];
  const isVisible = style.visibility === "visible";
  const clips =
    style.overflow !== "visible" &&
    !scrolls(style) &&
    !["inline", "contents"].includes(style.display);
  const hasEllipsis = clips && style.textOverflow === "ellipsis";
  const context = { ...outer, linear, limit: hasEllipsis ? bounds.right : outer.limit };
  const { box, placement } = place(style, bounds, linear);

  /** @type {Layered[]} */
  let inner = [];
  if (element instanceof SVGSVGElement) {
    inner = drawVector(element, box, placement, definitions);
  } else if (!element.matches("select, textarea, canvas")) {
    const isFolded = element.matches("details:not([open])");
    const children = isFolded ? element.querySelectorAll(":scope > summary") : element.childNodes;
    inner = [...children].flatMap((child) => {
      if (child instanceof Element) return visit(child, context);
      return child instanceof Text && isVisible ? drawText(child, style, scale, context.limit) : [];
    });
  }
  // The view's own background would leave nothing to crop.
  const isBackdrop =
    element.parentElement === outer.root ||
    (scrolls(style) && bounds.width >= outer.root.clientWidth);
  if (clips && !isBackdrop)
    inner = inner.flatMap((shape) => clip(shape, bounds, style, definitions));
  const fragments = isVisible && !isBackdrop ? [...element.getClientRects()] : [];
  const own = fragments.flatMap((fragment) => {
    if (!fragment.width || !fragment.height) return [];
    const part = place(style, fragment, linear);
    const markup = drawBox(part.box, definitions) + replacedContent(element, part.box);
    return markup
      ? [{ markup: tag("g", { transform: transform(part.placement) }, markup), bounds: fragment }]
      : [];
  });
  return stack(own, inner, style, definitions);
}

/**
 * Returns an element's own rotation and scale. Its position is measured.
 * @param {CSSStyleDeclaration} style
 */
function ownTransform(style) {
  const [x, y = x] = style.scale === "none" ? [1] : style.scale.split(" ").map(Number);
  const { a, b, c, d } = new DOMMatrix(style.transform);
  const zoomed = new DOMMatrix().scale(Number(style.zoom) || 1);
  return zoomed
    .rotate(parseFloat(style.rotate) || 0)
    .scale(x, y)
    .multiply({ a, b, c, d });
}

/**
 * @type {(style: CSSStyleDeclaration, bounds: DOMRect, linear: DOMMatrix) => { box: Box, placement:
 *   DOMMatrix }}
 */
function place(style, bounds, linear) {
  const isRotated = Math.abs(linear.b) > 0.001;
  const width = (isRotated ? parseFloat(style.width) : bounds.width / Math.abs(linear.a)) || 0;
  const height = (isRotated ? parseFloat(style.height) : bounds.height / Math.abs(linear.d)) || 0;
  const center = new DOMMatrix().translate(
    bounds.x + bounds.width / 2,
    bounds.y + bounds.height / 2,
  );
  return {
    box: { style, width, height },
    placement: center.multiply(linear).translate(-width / 2, -height / 2),
  };
}

/**
 * Draws a canvas, or the value of a form control.
 * @type {(element: Element, box: Box) => string}
 */
function replacedContent(element, { style, width, height }) {
  if (element instanceof HTMLCanvasElement)
    return tag("image", { width, height, "xlink:href": element.toDataURL() });
  let value = "";
  if (element instanceof HTMLSelectElement) value = element.selectedOptions[0]?.text ?? "";
  if (element instanceof HTMLInputElement) {
    const mark = element.checked ? "☑" : "☐";
    value = ["checkbox", "radio"].includes(element.type) ? mark : element.value;
  }
  if (!value) return "";
  const size = parseFloat(style.fontSize);
  const font = {
    "font-family": installedFonts(style.fontFamily),
    "font-size": size,
    ...paint("fill", style.color),
  };
  return tag(
    "text",
    { x: parseFloat(style.paddingLeft) + 1, y: height / 2 + size * 0.35, ...font },
    escape(value),
  );
}

/**
 * @type {(shape: Layered, area: DOMRect, style: CSSStyleDeclaration, definitions: Definitions) =>
 *   Layered[]}
 */
function clip(shape, area, style, definitions) {
  const bounds = intersection(shape.bounds, area);
  if (!bounds) return [];
  // The box of a line of text is taller than its letters.
  const tolerance = shape.markup.startsWith("<text") ? 4 : 0.5;
  const isCut =
    shape.bounds.width - bounds.width > 1 || shape.bounds.height - bounds.height > tolerance;
  const touchesCorner =
    style.borderRadius !== "0px" && (bounds.x - area.x < 2 || area.right - bounds.right < 2);
  if (!isCut && !touchesCorner) return [shape];
  const outline = tag("path", {
    d: edge({ style, width: area.width, height: area.height }, 0, area.x, area.y),
  });
  return [{ ...shape, bounds, markup: definitions.clip(shape.markup, outline) }];
}

/**
 * Gives an element's shapes their layer, and applies its opacity and filter.
 * @type {(own: Layered[], inner: Layered[], style: CSSStyleDeclaration, definitions: Definitions)
 *   => Layered[]}
 */
function stack(own, inner, style, definitions) {
  const isGray = style.filter === "grayscale(1)";
  const hasEffect = isGray || style.opacity !== "1";
  const isTransformed = style.transform !== "none" || style.translate !== "none";
  const isIsolated =
    style.zIndex !== "auto" ||
    style.isolation === "isolate" ||
    /layout|paint|strict/.test(style.contain);
  if (!hasEffect && !isTransformed && !isIsolated) {
    const shapes = own.concat(inner);
    return style.position === "static"
      ? shapes
      : shapes.map((shape) => ({ layer: POSITIONED, ...shape }));
  }
  const layer = Number(style.zIndex) || POSITIONED;
  const shapes = own.concat(sorted(inner));
  if (!hasEffect || shapes.length === 0) return shapes.map((shape) => ({ ...shape, layer }));
  const effects = {
    opacity: style.opacity,
    filter: isGray ? definitions.url(GRAYSCALE) : undefined,
  };
  const markup = tag("g", effects, shapes.map((shape) => shape.markup).join(""));
  return [{ markup, bounds: shapes.map((shape) => shape.bounds).reduce(union), layer }];
}
