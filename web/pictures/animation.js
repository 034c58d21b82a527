// An SVG that plays its frames with CSS alone. A program that does not animate shows the last one.

import { round, tag } from "./markup.js";

/**
 * @typedef {{ markup: string, first: number, last: number }} Run An element, and the frames that
 *   show it.
 */

/** How long the last frame stays, in seconds. */
export const HOLD = 1;

/**
 * Merges frames, so that an element is written once for as long as it stays. Each frame keeps its
 * order.
 * @param {string[][]} frames
 */
function merge(frames) {
  /** @type {Run[]} */
  let runs = [];
  for (const [frame, elements] of frames.entries()) {
    const shown = new Map(
      runs.flatMap((run, at) => (run.last === frame - 1 ? [[run.markup, at]] : [])),
    );
    /** @type {Run[]} */
    const merged = [];
    let next = 0;
    for (const markup of elements) {
      const at = shown.get(markup) ?? -1;
      if (at < next) merged.push({ markup, first: frame, last: frame });
      else runs[at].last = frame;
      for (; next <= at; next += 1) merged.push(runs[next]);
    }
    runs = merged.concat(runs.slice(next));
  }
  return runs;
}

/** @type {(sheet: import("./sheet.js").Sheet, interval: number) => string} */
export function animate(sheet, interval) {
  const end = sheet.frames.length - 1;
  const seconds = end * interval + HOLD;
  /** @param {number} frame */
  const percent = (frame) => `${round((100 * frame * interval) / seconds)}%`;
  const rules = new Set();
  const elements = merge(sheet.frames).map(({ markup, first, last }) => {
    if (first === 0 && last === end) return markup;
    const name = `f${first}-${last}`;
    const before = first > 0 ? "0%{opacity:0}" : "";
    const after = last < end ? `${percent(last + 1)}{opacity:0}` : "";
    rules.add(`.${name}{animation:${name} ${round(seconds)}s step-end infinite}`);
    rules.add(`@keyframes ${name}{${before}${percent(first)}{opacity:1}${after}}`);
    return tag("g", { class: name, opacity: last < end ? 0 : undefined }, markup);
  });
  const style = `@media (prefers-reduced-motion:no-preference){${[...rules].join("")}}`;
  return sheet.svg([tag("style", {}, style), ...elements]);
}
