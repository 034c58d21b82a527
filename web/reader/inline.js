// Commands within a sentence. Each is a button, whose block appears below the paragraph once it runs.

import { escapeHtml, highlight } from "../manual/markdown.js";
import { say } from "./texts.js";

/** @import { Block, Source } from "../embed/blocks.js" */

/** @typedef {Block & { button?: HTMLButtonElement }} ReaderBlock */

/** A command of kubectl that has more than its verb, and leaves nothing out. */
const COMMAND = /^(?:\$ )?kubectl +[a-z-]+ +(?!.*(?:\.\.\.|…))\S/;
const INLINE_MAX = 300;

/** @param {Pick<Source, "text" | "language">} source */
export function codeBlock({ text, language }) {
  const pre = Object.assign(document.createElement("pre"), { tabIndex: 0 });
  const innerHTML = highlight(escapeHtml(text), language);
  pre.append(Object.assign(document.createElement("code"), { className: `language-${language}`, innerHTML }));
  return pre;
}

/**
 * Puts a command's button in place of `node`, and its hidden block after the paragraph.
 * @param {ChildNode} node
 * @param {Source} source
 * @returns {ReaderBlock}
 */
export function inlineBlock(node, source) {
  const button = Object.assign(document.createElement("button"), { className: "reader__command" });
  button.append(Object.assign(document.createElement("code"), { textContent: source.text }));
  node.replaceWith(button);
  const pre = Object.assign(codeBlock(source), { hidden: true });
  const paragraph = button.closest("table") ?? button.closest("p, li, summary, h1, h2, h3, h4, h5, h6") ?? button;
  /** @type {Element} */
  let last = paragraph;
  while (last.nextElementSibling?.matches("pre[hidden]")) last = last.nextElementSibling;
  if (paragraph.matches("li")) paragraph.append(pre);
  else last.after(pre);
  return { pre, root: pre, source, button };
}

/**
 * Gives a button to each command of kubectl in a sentence or a quotation.
 * @param {HTMLElement} article
 */
export function findCommands(article) {
  const spans = [...article.querySelectorAll("code:not(pre *, a *), blockquote > p:not(:has(*))")];
  const commands = spans.filter(({ textContent }) => COMMAND.test(textContent) && !textContent.includes("\n"));
  if (commands.length > INLINE_MAX) {
    const textContent = say("commandsCut", `${INLINE_MAX}/${commands.length}`);
    article.prepend(Object.assign(document.createElement("p"), { className: "reader__notice", textContent }));
  }
  return commands.slice(0, INLINE_MAX).map((span) => {
    const text = span.textContent.replace(/^\$ /, "").trim();
    const source = { language: "sh", title: "", lead: "", marks: "exec optional", text };
    return inlineBlock(span.matches("p") && span.firstChild ? span.firstChild : span, source);
  });
}
