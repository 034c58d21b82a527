// Shows the Markdown that the playground left in this tab's storage, and makes it runnable.
//
// Invariant: the text runs no script and causes no request.

import { toCommonMark } from "./dialects.js";
import { inlineTokens, parse, plainText, render } from "./markdown.js";
import { textsIn } from "./texts.js";

const texts = textsIn(document.documentElement.lang);
const main = /** @type {HTMLElement} */ (document.querySelector("main"));

function storedText() {
  try {
    return sessionStorage.getItem("orrery.markdown");
  } catch {
    return null;
  }
}

/** @param {string} text */
function show(text) {
  const tokens = parse(toCommonMark(text));
  for (const image of inlineTokens(tokens).filter(({ type }) => type === "image")) {
    image.type = "text";
    image.content = `[${texts.image}: ${plainText(image)}]`;
  }
  main.innerHTML = render(tokens);
  for (const link of main.querySelectorAll("a")) {
    const target = link.getAttribute("href") ?? "";
    if (/^https?:\/\//i.test(target)) {
      link.target = "_blank";
      link.rel = "noreferrer";
    } else if (!target.startsWith("#")) {
      // The files beside the text are not here.
      link.replaceWith(...link.childNodes);
    }
  }
  document.title = main.querySelector("h1")?.textContent ?? document.title;
}

/**
 * Returns the FNV-1a hash of a text.
 * @param {string} text
 */
function hashOf(text) {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0).toString(36);
}

/** @param {string} text */
function makeRunnable(text) {
  const script = document.createElement("script");
  script.src = "../embed/tutorial.js";
  // All texts share this page's address, but each must resume its own cluster.
  script.dataset.course = `reader-${hashOf(text)}`;
  document.head.append(script);
}

/** @param {string} message */
function notify(message) {
  const note = document.createElement("blockquote");
  note.textContent = message;
  main.prepend(note);
}

const text = storedText();
if (text === null) {
  notify(texts.noText);
} else {
  show(text);
  if (main.querySelector("pre")) makeRunnable(text);
  else notify(texts.noBlocks);
}

document.querySelector(".top__back")?.addEventListener("click", (event) => {
  if (!window.opener || window.opener.closed) return;
  event.preventDefault();
  window.close();
});
