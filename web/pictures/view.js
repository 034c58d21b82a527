// Reads the view on the screen and its caption. Only this module knows the page's class names.

import { trace } from "./trace.js";

/**
 * @typedef {object} Frame
 * @property {import("./markup.js").Shape[]} shapes
 * @property {string} title
 * @property {string} time
 * @property {string[]} caption Its paragraphs.
 */

/**
 * Controls, which are of no use in a picture. The caption is set again, because the page may cut it
 * short.
 */
const OMITTED = `.centre__top, .button, .icon-button, .segmented, .tabs,
  .invitation, input[type="range"],
  .raft__tools, .app__hint,
  .large__search, .large__button, .dashboard__bar, .pod__zoom,
  .app-card__calls, .pod__more, .inside__head, .inside__sentence,
  details:not([open], .large__stand-ins)`;

/** A failure that has a message for the user. `message` is the name of that text. */
export class Refusal extends Error {}

/** @type {(node: Node) => string} */
function textOf(node) {
  if (node instanceof Text) return node.data;
  if (!(node instanceof HTMLElement) || node.matches(".button, .unseen")) return "";
  const { display } = getComputedStyle(node);
  if (display === "none") return "";
  const text = [...node.childNodes].map(textOf).join("");
  return display.startsWith("inline") ? text : ` ${text} `;
}

/** Returns the animations of the view that come to an end. */
export function motions() {
  const all = document.querySelector(".centre")?.getAnimations({ subtree: true }) ?? [];
  return all.filter((it) => it.effect?.getComputedTiming().endTime !== Infinity);
}

/** @param {string} selector */
function paragraphs(selector) {
  const texts = [...document.querySelectorAll(selector)].map(textOf);
  return texts.map((text) => text.replace(/\s+/g, " ").trim()).filter(Boolean);
}

/**
 * @type {(session: import("./index.js").Session, definitions: import("./markup.js").Definitions) =>
 *   Frame}
 */
export function capture(session, definitions) {
  const root = document.querySelector(".centre");
  if (!(root instanceof HTMLElement) || !root.offsetHeight || root.closest("[data-learn]"))
    throw new Refusal("noView");
  // A picture shows where things are going, not a fade that is half over.
  for (const animation of root.getAnimations({ subtree: true })) {
    const isDecoration = animation instanceof CSSTransition || animation instanceof CSSAnimation;
    const ends = animation.effect?.getComputedTiming().endTime !== Infinity;
    if (isDecoration && ends && animation.playState === "running") animation.finish();
  }
  const shapes = trace(root, OMITTED, definitions);
  if (shapes.length === 0) throw new Refusal("noView");
  const caption = paragraphs(".player--narrated .player__body > p");
  const own = root.matches(".centre--inside") ? ".inside__sentence" : ".caption__text";
  // A figure's step says what its close-up's sentence would.
  if (caption.length === 0 || own === ".caption__text") caption.push(...paragraphs(own));
  caption.push(...paragraphs(".centre__top .centre__note"));
  return { shapes, caption, ...session.describe() };
}
