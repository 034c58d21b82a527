// The panels of a rendered page, and what they exchange with the playground.

import { findBlocks } from "../embed/blocks.js";
import { kindOf } from "../embed/kind.js";
import { Panel } from "../embed/panel.js";

/** @import { Progress, View } from "../embed/storage.js" */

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
   * Gives each runnable block of an article a panel, and returns what the author wrote in all.
   * @param {HTMLElement} article
   */
  attach(article) {
    const blocks = findBlocks(article);
    this.progress = { state: "", views: {}, edits: {} };
    this.current = undefined;
    this.#sizes.disconnect();
    this.#sizes.observe(article);
    this.panels = blocks.flatMap((block, index) => {
      // The playground has one cluster.
      block.source.marks = block.source.marks.replaceAll("separate", "skip");
      if (!/shell|file/.test(kindOf(block.source))) return [];
      const panel = Object.assign(new Panel(block, this), { index, key: `${index}` });
      block.root.after(panel.element);
      return panel;
    });
    this.drawSoon();
    return blocks.map(({ source }) => source);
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
    const next = this.panels[this.panels.findLastIndex((panel) => panel.hasRun) + 1];
    this.panels.forEach((panel, at) => panel.render(at + 1, panel === next));
    for (const fit of this.panels.map((panel) => panel.measure())) fit();
    this.#onDraw();
  }
}
