// Draws a lab: its steps above the text of one, and its check below.

import { addChild, setText } from "../embed/panel.js";
import { codeBlock, inlineBlock } from "./inline.js";
import { textsIn } from "./names.js";
import { inLanguage, say } from "./texts.js";
import { addButton } from "./widgets.js";

/** @import { Source } from "../embed/blocks.js" */
/** @import { ReaderBlock } from "./inline.js" */

/**
 * @typedef {[string, string]} Bilingual A text in English and in Korean.
 * @typedef {{ sentence: Bilingual, diagnosis: Bilingual | null, output: string }} Notice
 *
 * @typedef {object} Part
 * @property {"intro" | "step" | "finish"} kind
 * @property {string} title
 * @property {"none" | "open" | "running" | "passed" | "failed" | "undecided"} state That of its check.
 *
 * @typedef {object} Lab What `crates/host/presenter/src/tutorial/lab.rs` sends.
 * @property {string} title
 * @property {Bilingual[]} notes
 * @property {Part[]} parts
 * @property {number} shown The index of the part whose text follows.
 * @property {string} path
 * @property {string} markdown In place of each block stands its index, between U+E000 and U+E001.
 * @property {(Source & { isInline: boolean })[]} blocks
 * @property {Bilingual | null} activity What its scripts are doing.
 * @property {Notice | null} setup
 * @property {boolean} maySkip
 * @property {Notice | null} check
 * @property {Bilingual} handIn The label of the button that hands it in, or whose hand-in it is.
 * @property {string | null} grader Its checks, for the table of grades. A hand-in has none.
 */

const PLACEHOLDER = /\ue000(\d+)\ue001/;
const SIGNS = { none: "", open: "", running: "", passed: "✓", failed: "✕", undecided: "?" };

/**
 * Puts the blocks of a part into its rendered text, and returns them by index.
 * @param {HTMLElement} article
 * @param {Lab["blocks"]} sources
 */
export function placeBlocks(article, sources) {
  /** @type {ReaderBlock[]} */
  const blocks = [];
  // An indented block has been rendered as code.
  for (const pre of article.querySelectorAll("pre")) {
    if (PLACEHOLDER.test(pre.textContent)) pre.replaceWith(pre.textContent);
  }
  for (const text of textsIn(article).filter(({ data }) => PLACEHOLDER.test(data))) {
    const pieces = text.data.split(PLACEHOLDER).map((piece) => new Text(piece));
    text.replaceWith(...pieces);
    for (const node of pieces.filter((_, at) => at % 2 === 1)) {
      const index = Number(node.data);
      const source = sources[index];
      // An entity can spell a placeholder.
      if (!source || blocks[index]) continue;
      if (source.isInline) {
        blocks[index] = inlineBlock(node, source);
      } else {
        const pre = codeBlock(source);
        node.replaceWith(pre);
        blocks[index] = { pre, root: pre, source };
      }
    }
  }
  return blocks;
}

/**
 * @param {HTMLElement} box
 * @param {Notice} notice
 * @param {boolean} [isFolded] The output of a set-up may give the lab's puzzle away.
 */
function addNotice(box, { sentence, diagnosis, output }, isFolded) {
  addChild(box, "strong").textContent = inLanguage(sentence);
  if (output.trim()) {
    const parent = isFolded ? addChild(box, "details") : box;
    if (isFolded) addChild(parent, "summary").textContent = say("output");
    const pre = Object.assign(addChild(parent, "pre"), { textContent: output.trim(), tabIndex: 0 });
    pre.scrollTop = pre.scrollHeight;
  }
  if (diagnosis) addChild(box, "p").textContent = inLanguage(diagnosis);
}

export class LabFrame {
  head = Object.assign(document.createElement("div"), { className: "lab__head" });
  #title = addChild(this.head, "b");
  credit = addChild(this.head, "span", "lab__credit");
  #steps = addChild(this.head, "nav", "lab__steps");
  /** What stands above the text. */
  top = Object.assign(document.createElement("div"), { className: "lab__top" });
  #heading = addChild(this.top, "h1");
  #notes = addChild(this.top, "p", "lab__notes");
  #setup = addChild(this.top, "div", "reader__notice");
  foot = Object.assign(document.createElement("div"), { className: "lab__foot" });
  #sign = addChild(this.foot, "span", "lab__sign");
  #status = addChild(this.foot, "div", "lab__status");
  #handIn = addChild(this.foot, "button", "button");
  #next = addChild(this.foot, "button");
  #check = addChild(this.foot, "button");
  #send;

  /** @param {(request: object) => void} send */
  constructor(send) {
    this.#send = send;
    this.#status.role = "status";
    this.#setup.role = "alert";
    this.#sign.ariaHidden = "true";
    this.#heading.tabIndex = -1;
    this.#check.onclick = () => send({ action: "check" });
    this.#handIn.onclick = () => send({ action: "handIn" });
  }

  focus() {
    this.#heading.focus({ preventScroll: true });
  }

  /** @param {Lab} lab */
  draw(lab) {
    const { parts, shown } = lab;
    const part = parts[shown];
    const steps = parts.filter(({ kind }) => kind === "step");
    setText(this.#title, lab.title);
    this.#title.title = lab.title;
    this.#drawSteps(lab);
    this.#heading.replaceChildren();
    addChild(this.#heading, "span", "lab__badge").textContent =
      part.kind === "step" ? say("step", `${shown}/${steps.length}`) : say(part.kind);
    this.#heading.append(" ", part.title || (part.kind === "intro" ? lab.title : ""));
    const notes = [...(lab.grader ? [] : [lab.handIn]), ...(shown === 0 ? lab.notes : [])];
    setText(this.#notes, notes.map(inLanguage).join("\n"));
    this.#setup.replaceChildren();
    if (lab.setup) addNotice(this.#setup, lab.setup, true);
    if (lab.maySkip) addButton(this.#setup, say("skipSetup"), () => this.#send({ action: "skip" }));
    this.#drawFoot(lab);
  }

  /** @param {Lab} lab */
  #drawSteps({ parts, shown }) {
    this.#steps.ariaLabel = say("steps");
    while (this.#steps.children.length > parts.length) this.#steps.lastChild?.remove();
    parts.forEach(({ kind, title, state }, part) => {
      const button = this.#steps.querySelectorAll("button")[part] ?? addChild(this.#steps, "button");
      const name = kind === "step" ? say("step", `${part}`) : say(kind);
      const own = { intro: "i", step: `${part}`, finish: "⚑" }[kind];
      setText(button, state === "passed" ? SIGNS.passed : own);
      button.title = [name, title, state === "passed" ? say("passed") : ""].filter(Boolean).join(" · ");
      button.ariaLabel = button.title;
      button.ariaCurrent = part === shown ? "step" : null;
      button.dataset.state = state;
      button.onclick = () => this.#send({ action: "part", part });
    });
    const current = this.#steps.querySelectorAll("button")[shown];
    this.#steps.scrollLeft = current.offsetLeft - this.#steps.offsetLeft - this.#steps.clientWidth / 2;
  }

  /** @param {Lab} lab */
  #drawFoot({ parts, shown, activity, check, handIn, grader }) {
    const { state } = parts[shown];
    const isLast = shown === parts.length - 1;
    const checked = parts.filter((part) => part.state !== "none");
    const passed = checked.filter((part) => part.state === "passed");
    this.foot.dataset.state = activity ? "running" : state;
    setText(this.#sign, activity ? "" : SIGNS[state]);
    this.#status.replaceChildren();
    if (activity) this.#status.append(inLanguage(activity));
    else if (check) addNotice(this.#status, state === "passed" ? { ...check, output: "" } : check);
    if (isLast && !activity && checked.length > 0) {
      addChild(this.#status, "p").textContent = say("checks", `${passed.length}/${checked.length}`);
    }
    setText(this.#handIn, inLanguage(handIn));
    this.#handIn.hidden = !isLast || checked.length === 0 || !grader;
    const isDue = state !== "none" && state !== "passed";
    setText(this.#check, say(check ? "checkAgain" : "check"));
    this.#check.className = isDue ? "button button--primary" : "button";
    this.#check.hidden = state === "none";
    setText(this.#next, say(shown === 0 ? "start" : "next"));
    this.#next.className = isDue ? "button button--quiet" : "button button--primary";
    this.#next.hidden = isLast;
    this.#next.onclick = () => this.#send({ action: "part", part: shown + 1 });
  }
}
