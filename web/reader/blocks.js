// The panels of a rendered page, and what they exchange with the playground.

import { kindOf } from "../embed/kind.js";
import { Panel } from "../embed/panel.js";
import { storeEdit, storedEdits } from "./store.js";

/** @import { Progress, View } from "../embed/storage.js" */
/** @import { ReaderBlock } from "./inline.js" */

export class Blocks {
  isLive = true;
  isLoading = false;
  /** @type {Panel | undefined} */
  current;
  /** @type {Progress} */
  progress = { state: "", views: {}, edits: {} };
  /** @type {Panel[]} */
  panels = [];
  #sizes = new ResizeObserver(() => this.drawSoon());
  #frame = 0;
  #page = "";
  #send;
  #onDraw;

  /**
   * @param {(request: object) => void} send
   * @param {() => void} onDraw
   */
  constructor(send, onDraw) {
    this.#send = send;
    this.#onDraw = onDraw;
  }

  /**
   * Gives each runnable block of an article a panel.
   * @param {HTMLElement} article
   * @param {ReaderBlock[]} blocks
   * @param {string} page Identifies the page among all others.
   */
  attach(article, blocks, page) {
    const edits = storedEdits();
    this.#page = page;
    this.progress.edits = {};
    this.current = undefined;
    this.#sizes.disconnect();
    this.#sizes.observe(article);
    this.panels = blocks.flatMap((block, index) => {
      // The playground has one cluster.
      block.source.marks = block.source.marks.replaceAll("separate", "skip");
      if (!/shell|file/.test(kindOf(block.source))) return [];
      const panel = Object.assign(new Panel(block, this), { index, key: `${index}` });
      this.progress.edits[panel.key] = edits.get(this.#nameOf(panel));
      block.root.after(panel.element);
      if (block.button) block.button.onclick = () => this.act(panel, { action: "run" });
      return panel;
    });
    this.drawSoon();
  }

  /** @param {Panel} panel */
  #nameOf(panel) {
    return `${this.#page}\n${panel.block.source.text}`;
  }

  /**
   * @param {Panel} panel
   * @param {object} [action]
   */
  act(panel, action) {
    for (const other of this.panels) other.error = "";
    this.current = panel;
    this.#send({ ...action, block: panel.index });
    this.drawSoon();
  }

  /**
   * @param {Panel} panel
   * @param {string} [text]
   */
  edit(panel, text) {
    this.progress.edits[panel.key] = text;
    storeEdit(this.#nameOf(panel), text);
    this.#draw();
  }

  /** @param {View & { block: number }} view */
  update(view) {
    this.progress.views[view.block] = view;
    this.drawSoon();
  }

  drawSoon() {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => this.#draw());
  }

  #draw() {
    // The block of a command in a sentence appears when it runs.
    const isAside = (/** @type {Panel} */ panel) => "button" in panel.block;
    for (const panel of this.panels.filter(isAside)) panel.block.root.hidden = !panel.hasRun && panel !== this.current;
    const own = this.panels.filter((panel) => !isAside(panel));
    const next = own[own.findLastIndex((panel) => panel.hasRun) + 1];
    this.panels.forEach((panel, at) => panel.render(at + 1, panel === next));
    for (const fit of this.panels.map((panel) => panel.measure())) fit();
    this.#onDraw();
  }
}
