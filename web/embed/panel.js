// The panel below a block: its number, buttons, status, output and notes.
// Invariant: all of it is in a shadow tree, so the host's text and styles stay as they are.

import { styleSheet } from "./additions.js";
import { renderChanges } from "./changes.js";
import { SLIDE, roomOnSlide, themeAround } from "./host.js";
import { kindOf } from "./kind.js";
import { PANEL_CSS } from "./panel-style.js";
import { translate } from "./texts.js";

/** @import { Block } from "./blocks.js" */
/** @import { Progress, View } from "./storage.js" */

/**
 * @typedef {object} Session What a panel needs of the cluster in which its block runs.
 * @property {boolean} isLive
 * @property {boolean} isLoading
 * @property {Panel} [current]
 * @property {Progress} progress
 * @property {(panel: Panel, action?: object) => void} act
 * @property {(panel: Panel, text?: string) => void} edit
 */

/** Output with columns scrolls sideways. Any other wraps. */
const COLUMNS = /\S( {2}|\t)/;

export const panelSheet = styleSheet(PANEL_CSS);

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {ParentNode} parent
 * @param {Tag} tag
 */
export function addChild(parent, tag, className = "") {
  return parent.appendChild(Object.assign(document.createElement(tag), { className }));
}

/**
 * Sets a text only if it differs, so that a screen reader does not repeat it.
 * @param {Node} node
 */
export function setText(node, text = "") {
  if (node.textContent !== text) node.textContent = text;
}

export class Panel {
  element = document.createElement("orrery-block");
  #shadow = this.element.attachShadow({ mode: "open" });
  #card = addChild(this.#shadow, "div", "card");
  #code = addChild(this.#card, "div", "code");
  #editor = addChild(this.#card, "textarea");
  #blanks = addChild(this.#card, "p", "blanks");
  #bar = addChild(this.#card, "p", "bar");
  #number = addChild(this.#bar, "b");
  #place = addChild(this.#bar, "select");
  #name = addChild(this.#bar, "span", "name");
  #status = addChild(this.#bar, "span");
  #resume = addChild(this.#bar, "button", "quiet");
  #trace = addChild(this.#bar, "button", "quiet");
  #edit = addChild(this.#bar, "button", "quiet");
  #other = addChild(this.#bar, "button");
  #run = addChild(this.#bar, "button");
  #output = addChild(this.#card, "pre");
  #inputRow = addChild(this.#card, "p", "input");
  #label = addChild(this.#inputRow, "label");
  #prompt = addChild(this.#label, "span");
  #input = addChild(this.#label, "input");
  #announcements = addChild(this.#card, "div");
  #notes = addChild(this.#announcements, "p", "notes");
  #changes = addChild(this.#card, "table");
  #choices = addChild(this.#card, "p");
  #shownOutput = "";
  #hadOutput = false;
  #session;
  /** The block's position among all that the frame knows. */
  index = 0;
  /** Identifies the block in the stored progress. */
  key = "";
  /** Why the last action on this block was not carried out. */
  error = "";

  /**
   * @param {Block} block
   * @param {Session} session
   */
  constructor(block, session) {
    this.block = block;
    this.#session = session;
    this.#shadow.adoptedStyleSheets = [panelSheet];
    addChild(this.#shadow, "slot");
    this.#card.role = "group";
    this.#status.role = "status";
    this.#announcements.ariaLive = "polite";
    this.#output.role = "group";
    this.#output.tabIndex = 0;
    for (const field of [this.#editor, this.#input]) {
      field.spellcheck = false;
      field.autocapitalize = "off";
    }
    this.#resume.onclick = () => session.act(this);
    this.#trace.onclick = () => session.act(this, { action: "trace" });
    this.#run.onclick = () => this.#runOrStop();
    this.#other.onclick = () => {
      const text = session.progress.edits[this.key];
      session.act(this, { action: this.view?.applies ? "save" : "apply", text });
    };
    this.#place.onchange = () => session.act(this, { action: "place", host: this.#place.value });
    this.#edit.onclick = () => {
      session.edit(this, this.#editor.hidden ? this.block.source.text : undefined);
      this.#editor.focus();
    };
    this.#editor.oninput = () => session.edit(this, this.#editor.value);
    this.#card.onkeydown = (event) => this.#onKey(event);
    this.#card.onclick = ({ target, detail }) => {
      // After a click in a deck, Space must turn the slide and not press the button again.
      if (detail && this.element.closest(SLIDE) && target instanceof HTMLButtonElement) {
        target.blur();
      }
    };
  }

  get view() {
    return this.#session.progress.views[this.key];
  }

  get hasRun() {
    return !/idle|asking/.test(this.view?.state ?? "idle");
  }

  get #isBusy() {
    return this.#session.isLive && /running|waiting/.test(this.view?.state ?? "");
  }

  #runOrStop() {
    const text = this.#session.progress.edits[this.key];
    this.#session.act(this, this.#isBusy ? { action: "stop" } : { action: "run", text });
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const { key, target } = event;
    const isTyping = target instanceof HTMLElement && target.matches("textarea,input,select");
    // The host cannot see the fields of a shadow tree, and would take typing for its shortcuts.
    if (isTyping ? !key.startsWith("Page") : /^( |Enter)$/.test(key)) event.stopPropagation();
    if (key !== "Enter" || event.isComposing) return;
    if (target === this.#input) {
      if (!this.view?.prompt) return;
      this.#session.act(this, { action: "input", line: this.#input.value });
      this.#input.value = "";
    } else if (isTyping && (event.ctrlKey || event.metaKey)) {
      this.#runOrStop();
    }
  }

  /**
   * @param {number} number
   * @param {boolean} isNext Whether this is the block that the reader should run now.
   */
  render(number, isNext) {
    const { isLive, isLoading, current, progress } = this.#session;
    const { view } = this;
    const { title, language } = this.block.source;
    const focused = this.#shadow.activeElement;
    const isCurrent = current === this;
    this.#card.ariaLabel = `${translate("block")} ${number}`;
    this.#card.classList.toggle("current", isCurrent);
    setText(this.#number, `${number}`);
    const hasPlace = isLive && Boolean(view?.place);
    setText(this.#name, view?.label || (hasPlace ? "" : title || language));
    this.#renderPlace(hasPlace ? view : undefined);
    this.#renderBlanks((isLive && view?.blanks) || []);

    // Nothing runs or asks while the cluster is only stored.
    const shown = isLive || !/running|waiting|asking/.test(view?.state ?? "") ? view : undefined;
    const isWaiting = isCurrent && isLoading;
    setText(this.#status, isWaiting ? translate("loading") : shown?.status);
    this.#status.className = isWaiting ? "" : (shown?.state ?? "");
    setText(this.#resume, translate("resume"));
    this.#resume.hidden = !isCurrent || isLive || isLoading || !progress.state;
    setText(this.#trace, translate("trace"));
    this.#trace.hidden = !isLive || !view?.hasTrace;
    const start = this.hasRun ? "again" : "run";
    const action = this.#isBusy ? "stop" : start;
    const isFile = view && kindOf(this.block.source) === "file" && !this.#isBusy;
    const fileAction = view?.applies ? "apply" : "save";
    setText(this.#run, translate(isFile ? fileAction : action));
    setText(this.#other, translate(view?.applies ? "save" : "apply"));
    this.#other.hidden = !isFile || view?.applies === undefined;
    this.#run.className = isNext ? `${action} next` : action;

    this.#renderEditor(progress.edits[this.key]);
    this.#renderOutput(view);
    this.#renderInput(shown?.prompt);
    setText(this.#notes, this.error || shown?.notes.join("\n"));
    renderChanges(this.#changes, shown?.changes ?? []);
    this.#renderChoices((isLive && view?.choices) || []);
    this.#choices.className = shown?.state === "asking" ? "question" : "";
    if (focused && !this.#shadow.activeElement?.clientHeight) this.focus();
  }

  focus() {
    this.#run.focus({ preventScroll: true });
  }

  /**
   * Lists the machines. The first entry is where the block would run, if that is none of them.
   * @param {View} [view]
   */
  #renderPlace(view) {
    const select = this.#place;
    select.hidden = !view;
    select.ariaLabel = translate("place");
    select.title = translate("place");
    const labels = [...new Set([view?.place ?? "", translate("workstation"), ...(view?.hosts ?? [])])];
    if (select.textContent === labels.join("")) return;
    const options = labels.map((label) => new Option(label, view?.hosts?.includes(label) ? label : ""));
    select.replaceChildren(...options);
  }

  /** @param {NonNullable<View["blanks"]>} blanks */
  #renderBlanks(blanks) {
    const row = this.#blanks;
    const names = blanks.map(({ name }) => name).join("");
    if (row.dataset.names !== names) row.replaceChildren();
    row.dataset.names = names;
    blanks.forEach(({ name, value, candidates }, at) => {
      const label = row.children[at] ?? this.#addBlank(name, `blank-${at}`);
      const [input, list] = label.children;
      if (input instanceof HTMLInputElement && input !== this.#shadow.activeElement) input.value = value;
      if (list.textContent === candidates.join("")) return;
      list.replaceChildren(...candidates.map((candidate) => new Option(candidate)));
    });
  }

  /**
   * @param {string} blank
   * @param {string} id
   */
  #addBlank(blank, id) {
    const label = addChild(this.#blanks, "label");
    label.append(blank);
    const input = addChild(label, "input");
    addChild(label, "datalist").id = id;
    input.ariaLabel = blank;
    input.setAttribute("list", id);
    input.spellcheck = false;
    input.autocapitalize = "off";
    // A browser suggests only the candidates that match the field's text.
    input.onfocus = () => Object.assign(input, { placeholder: input.value, value: "" });
    input.onblur = () => (input.value ||= input.placeholder);
    input.onchange = () => this.#session.act(this, { action: "fill", blank, value: input.value });
    return label;
  }

  /** @param {string} [prompt] */
  #renderInput(prompt) {
    const focused = this.#shadow.activeElement;
    // The prompt is away while a typed command runs, and the reader types on.
    if (focused === this.#input && this.#isBusy && !prompt) return;
    const wasHidden = this.#inputRow.hidden;
    setText(this.#prompt, prompt);
    this.#inputRow.hidden = !prompt;
    if (prompt && wasHidden && focused instanceof HTMLButtonElement) {
      this.#input.focus({ preventScroll: true });
    }
  }

  /** @param {string} [text] */
  #renderEditor(text) {
    const isEdited = text !== undefined;
    this.#code.hidden = isEdited;
    this.#editor.hidden = !isEdited;
    this.#editor.ariaLabel = translate("edit");
    if (isEdited && this.#editor.value !== text) this.#editor.value = text;
    setText(this.#edit, translate(isEdited ? "undo" : "edit"));
  }

  /** @param {Partial<View>} view */
  #renderOutput({ output = "", pods = [] } = {}) {
    if (this.#shownOutput === output + pods) return;
    this.#shownOutput = output + pods;
    const pre = this.#output;
    const isAtEnd = pre.scrollHeight - pre.scrollTop - pre.clientHeight < 8;
    pre.ariaLabel = translate("output");
    pre.className = COLUMNS.test(output) ? "" : "prose";
    pre.textContent = "";
    for (const part of output.split(/^(\S+)/m)) {
      (pods.includes(part) ? addChild(pre, "mark") : pre).append(part);
    }
    pre.normalize();
    // Only a stream follows its end. A finished table begins with its header.
    const isStream = this.#isBusy && this.#hadOutput;
    this.#hadOutput = this.#isBusy && output !== "";
    if (isAtEnd && (isStream || pre.scrollTop)) pre.scrollTop = pre.scrollHeight;
  }

  /** @param {string[]} labels */
  #renderChoices(labels) {
    if (this.#choices.textContent === labels.join("")) return;
    this.#choices.textContent = "";
    labels.forEach((label, choice) => {
      const button = addChild(this.#choices, "button");
      button.textContent = label;
      button.onclick = () => this.#session.act(this, { action: "choose", choice });
    });
  }

  /**
   * Returns a function that fits the card to the block. Measuring all panels before changing any
   * lays the page out only once.
   */
  measure() {
    const { root } = this.block;
    const block = root.getBoundingClientRect();
    const own = this.element.getBoundingClientRect();
    const room = roomOnSlide(root);
    // A deck scales its slides.
    const scale = (room && own.width / this.element.offsetWidth) || 1;
    const isDark = themeAround(root) === "dark";
    const isHidden = getComputedStyle(root).display === "none";
    const isBelow = own.width && own.top > block.bottom - 2;
    const css = `--height: ${block.height / scale}px; width: ${block.width / scale}px;
      margin: ${(block.top - own.top) / scale}px 0 0 ${(block.left - own.left) / scale}px;
      max-height: ${room > 0 ? `${room}px` : "none"}`;
    return () => {
      this.element.style.display = isHidden ? "none" : "";
      this.#card.style.cssText = isBelow ? css : "";
      this.#card.classList.toggle("dark", isDark);
      this.#card.classList.toggle("slide", room !== 0);
    };
  }
}
