// Draws a CSS box at the origin: its backgrounds, its borders, and shadows without blur.

import { color, paint, pixels, round, split, tag } from "./markup.js";

/** @import { Attributes, Definitions } from "./markup.js" */
/** @typedef {{ style: CSSStyleDeclaration, width: number, height: number }} Box */

const SIDES = ["top", "right", "bottom", "left"];
const CORNERS = ["top-left", "top-right", "bottom-right", "bottom-left"];

/**
 * Returns the path of the box's rounded edge, moved inwards by `inset`.
 * @param {Box} box
 */
export function edge({ style, width, height }, inset = 0, x = 0, y = 0) {
  const wanted = CORNERS.map((corner) => {
    const [across, down = across] = split(style.getPropertyValue(`border-${corner}-radius`), " ");
    return [pixels(across, width), pixels(down, height)];
  });
  const radii = wanted.map(([across, down]) => {
    // A corner that does not fit shrinks in both directions.
    const scale = Math.min(1, width / 2 / across, height / 2 / down) || 0;
    return [across, down].map((radius) => round(Math.max(0, radius && radius * scale - inset)));
  });
  const left = x + inset;
  const top = y + inset;
  const right = x + width - inset;
  const bottom = y + height - inset;
  /** @type {(radius: number[], dx: number, dy: number) => string} */
  const arc = ([across, down], dx, dy) =>
    across || down ? `a${across} ${down} 0 0 1 ${dx * across} ${dy * down}` : "";
  return [
    `M${round(left)} ${round(top + radii[0][1])}${arc(radii[0], 1, -1)}`,
    `H${round(right - radii[1][0])}${arc(radii[1], 1, 1)}`,
    `V${round(bottom - radii[2][1])}${arc(radii[2], -1, 1)}`,
    `H${round(left + radii[3][0])}${arc(radii[3], -1, -1)}z`,
  ].join("");
}

/** @type {(box: Box, definitions: Definitions) => string} */
export function drawBox(box, definitions) {
  const { backgroundColor } = box.style;
  const fill = color(backgroundColor).alpha
    ? tag("path", { d: edge(box), ...paint("fill", backgroundColor) })
    : "";
  const markup =
    fill + gradients(box, definitions) + shadows(box, definitions) + borders(box, definitions);
  const outline = markup && clipPath(box);
  return outline ? definitions.clip(markup, outline) : markup;
}

/** @param {Box} box */
function clipPath({ style, width, height }) {
  const [, kind, values] = /^(circle|polygon)\((.*)\)$/.exec(style.clipPath) ?? [];
  if (!kind) return "";
  if (kind === "circle")
    return tag("circle", { cx: width / 2, cy: height / 2, r: pixels(values, width) });
  const pairs = split(values.replace("evenodd", ""), ",").map((pair) => split(pair, " "));
  const points = pairs.map(([x, y]) => `${pixels(x, width)},${pixels(y, height)}`);
  return tag("polygon", { points: points.join(" "), "clip-rule": "evenodd" });
}

/** @type {(box: Box, definitions: Definitions) => string} */
function gradients(box, definitions) {
  const { style } = box;
  const layers = split(style.backgroundImage, ",").map((image, at) => {
    if (!image.includes("linear-gradient(")) return "";
    /** @param {string} list */
    const ofLayer = (list) => split(list, ",")[at] ?? list;
    const size = split(ofLayer(style.backgroundSize).replaceAll("auto", "100%"), " ");
    const width = pixels(size[0], box.width);
    const height = pixels(size[1] ?? "100%", box.height);
    if (width <= 0 || height <= 0) return "";
    const x = pixels(ofLayer(style.backgroundPositionX), box.width - width);
    const y = pixels(ofLayer(style.backgroundPositionY), box.height - height);
    return tag("rect", {
      x,
      y,
      width,
      height,
      ...gradient(image, new DOMRect(x, y, width, height), definitions),
    });
  });
  const markup = layers.reverse().join("");
  return markup && definitions.clip(markup, tag("path", { d: edge(box) }));
}

/** @type {(image: string, area: DOMRect, definitions: Definitions) => Attributes} */
function gradient(image, area, definitions) {
  const parts = split(image.slice(image.indexOf("(") + 1, -1), ",");
  const direction = (/^to |deg$/.test(parts[0]) && parts.shift()) || "180deg";
  const degrees = direction.startsWith("to ")
    ? SIDES.indexOf(direction.slice(3)) * 90
    : parseFloat(direction);
  const dx = Math.sin((degrees * Math.PI) / 180);
  const dy = -Math.cos((degrees * Math.PI) / 180);
  const length = Math.abs(area.width * dx) + Math.abs(area.height * dy);
  let reached = 0;
  const stops = parts.flatMap((part, at) => {
    const [css, ...positions] = split(part, " ");
    if (positions.length === 0) positions.push(`${(100 * at) / (parts.length - 1)}%`);
    return positions.map((position) => {
      reached = Math.max(reached, pixels(position, length));
      return { css, distance: reached };
    });
  });
  if (stops.every(({ css }) => css === stops[0].css)) return paint("fill", stops[0].css);
  const repeats = image.startsWith("repeating");
  const period = repeats ? reached : length;
  const x1 = area.x + (area.width - dx * length) / 2;
  const y1 = area.y + (area.height - dy * length) / 2;
  // LibreOffice needs a stop at each end.
  stops.unshift({ ...stops[0], distance: 0 });
  stops.push({ ...stops[stops.length - 1], distance: period });
  const children = stops.map(({ css, distance }) =>
    tag("stop", {
      offset: distance / period,
      "stop-color": color(css).rgb,
      "stop-opacity": color(css).alpha,
    }),
  );
  const line = { x1, y1, x2: x1 + dx * period, y2: y1 + dy * period };
  const attributes = {
    ...line,
    gradientUnits: "userSpaceOnUse",
    spreadMethod: repeats ? "repeat" : undefined,
  };
  return { fill: definitions.url(tag("linearGradient", attributes, children.join(""))) };
}

/** @type {(box: Box, definitions: Definitions) => string} */
function shadows(box, definitions) {
  const rings = split(box.style.boxShadow, ",").map((shadow) => {
    const [css, ...lengths] = split(shadow, " ");
    const [x, y, blur, spread] = lengths.map(parseFloat);
    if (blur !== 0) return "";
    const isInset = shadow.endsWith("inset");
    const cast = edge(box, isInset ? spread : -spread, x, y);
    const ring = tag("path", {
      d: edge(box) + cast,
      "fill-rule": "evenodd",
      ...paint("fill", css),
    });
    return x || y ? definitions.clip(ring, tag("path", { d: isInset ? edge(box) : cast })) : ring;
  });
  return rings.reverse().join("");
}

/**
 * Returns the stroke of a visible border or outline.
 * @param {CSSStyleDeclaration} style
 * @param {string} property
 */
function stroke(style, property) {
  const kind = style.getPropertyValue(`${property}-style`);
  if (kind === "none") return undefined;
  const width = parseFloat(style.getPropertyValue(`${property}-width`));
  const css = style.getPropertyValue(`${property}-color`);
  if (!width || !color(css).alpha) return undefined;
  const dashes = { dashed: `${width * 3} ${width * 2}`, dotted: `${width} ${width}` }[kind];
  return {
    fill: "none",
    ...paint("stroke", css),
    "stroke-width": width,
    "stroke-dasharray": dashes,
  };
}

/**
 * Draws a ring whose sides without a border lie outside the box, where they are cut off.
 * @type {(box: Box, line: Attributes, definitions: Definitions) => string}
 */
function openBorder({ style, width, height }, line, definitions) {
  const thickness = Number(line["stroke-width"]);
  const [top, right, bottom, left] = SIDES.map((side) =>
    stroke(style, `border-${side}`) ? 0 : thickness + 1,
  );
  const larger = { style, width: width + left + right, height: height + top + bottom };
  const ring = tag("path", { d: edge(larger, thickness / 2, -left, -top), ...line });
  return definitions.clip(ring, tag("rect", { width, height }));
}

/** @type {(box: Box, definitions: Definitions) => string} */
function borders(box, definitions) {
  const { style, width, height } = box;
  /** @type {(line: ReturnType<typeof stroke>, inset?: number) => string} */
  const ring = (line, inset = 0) =>
    line ? tag("path", { d: edge(box, inset + line["stroke-width"] / 2), ...line }) : "";
  const outer = stroke(style, "outline");
  const outline = outer
    ? ring(outer, -parseFloat(style.outlineOffset) - outer["stroke-width"])
    : "";
  const rings = SIDES.map((side) => ring(stroke(style, `border-${side}`)));
  if (new Set(rings).size === 1) return rings[0] + outline;
  // Each side is a trapezoid, which also gives the triangles that are made of borders.
  const [top, right, bottom, left] = SIDES.map((side) =>
    parseFloat(style.getPropertyValue(`border-${side}-width`)),
  );
  const lines = SIDES.flatMap((side) => stroke(style, `border-${side}`) ?? []);
  const isOneLine = new Set(lines.map((line) => JSON.stringify(line))).size === 1;
  // A wire is two or three borders of a box, and keeps its width around their corners.
  if (isOneLine && style.borderRadius !== "0px" && [top, right, bottom, left].includes(0))
    return openBorder(box, lines[0], definitions) + outline;
  const outside = [
    [0, 0],
    [width, 0],
    [width, height],
    [0, height],
  ];
  const inside = [
    [left, top],
    [width - right, top],
    [width - right, height - bottom],
    [left, height - bottom],
  ];
  const sides = SIDES.map((side, at) => {
    const line = stroke(style, `border-${side}`);
    if (!line) return "";
    const next = (at + 1) % 4;
    const isRound = style.borderRadius.startsWith("50%");
    const inner = isRound ? [[width / 2, height / 2]] : [inside[next], inside[at]];
    const points = [outside[at], outside[next], ...inner].flat().map(round).join(" ");
    if (isRound || line["stroke-dasharray"])
      return definitions.clip(rings[at], tag("polygon", { points }));
    return tag("polygon", {
      points,
      ...paint("fill", style.getPropertyValue(`border-${side}-color`)),
    });
  });
  const markup = sides.join("");
  return (
    (style.borderRadius === "0px"
      ? markup
      : definitions.clip(markup, tag("path", { d: edge(box) }))) + outline
  );
}
