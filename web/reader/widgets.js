// The reader's own buttons and boxes.

import { addChild } from "../embed/panel.js";
import { say } from "./texts.js";

/** @import { TextKey } from "./texts.js" */

/**
 * @param {ParentNode} parent
 * @param {string} label
 * @param {() => void} action
 */
export function addButton(parent, label, action, className = "button") {
  return Object.assign(addChild(parent, "button", className), { textContent: label, onclick: action });
}

/**
 * Adds a link that opens in another tab.
 * @param {ParentNode} parent
 * @param {string} label
 * @param {string} href
 */
export function addLink(parent, label, href) {
  return Object.assign(addChild(parent, "a"), { textContent: label, href, target: "_blank", rel: "noreferrer" });
}

/**
 * Returns the sentence for an error of `fetchText`.
 * @param {string | number} error
 * @param {string} owner
 */
export function problemOf(error, owner) {
  /** @type {TextKey} */
  let key = error === 404 ? "missing" : "failed";
  if (error === 403 || error === 429) key = "limited";
  if (error === "network" || error === "not-text" || error === "too-large") key = error;
  return say(key, owner);
}
