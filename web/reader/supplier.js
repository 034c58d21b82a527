// Downloads the files that a command or a lab waits for.
//
// Invariant: a file counts as absent only if its server says so, or if the reader goes on without it.

import { fileUrl } from "../embed/files.js";
import { addChild } from "../embed/panel.js";
import { list } from "./source.js";
import { isFinal, readText } from "./store.js";
import { say } from "./texts.js";
import { addButton, problemOf } from "./widgets.js";

/** @import { Place } from "./address.js" */

/** The path that stands for the listing of all files. */
const LISTING = "*";

export class Supplier {
  /** Says why files have not come. */
  notice = Object.assign(document.createElement("div"), { className: "reader__notice reader__notice--sticky" });
  /** @type {Place | undefined} */
  #place;
  /** @type {Map<string, string>} The sentence for each path that was refused. */
  #refused = new Map();
  #send;

  /** @param {(request: object) => void} send */
  constructor(send) {
    this.#send = send;
    this.notice.role = "alert";
  }

  /** @param {Place} [place] */
  moveTo(place) {
    this.#place = place;
    this.#take();
  }

  /** @param {string} path */
  async supply(path) {
    const place = this.#place;
    if (!place) return this.#send({ action: "supply", path });
    const { text, error = 404 } = await this.#read(place, path);
    if (place !== this.#place) return;
    if (text !== undefined || isFinal(error)) return this.#send({ action: "supply", path, text });
    const name = path === LISTING ? say("listing") : path;
    this.#refused.set(path, `${say("notLoaded", name)} ${problemOf(error, place.owner)}`);
    this.notice.replaceChildren();
    addChild(this.notice, "p").textContent = [...this.#refused.values()][0];
    addButton(this.notice, say("retry"), () => this.#take().forEach((path) => this.supply(path)));
    const giveUp = () => this.#take().forEach((path) => this.#send({ action: "supply", path }));
    addButton(this.notice, say("without"), giveUp);
  }

  /**
   * @param {Place} place
   * @param {string} path
   */
  async #read(place, path) {
    if (path !== LISTING) return readText(fileUrl(path, place.top));
    const { paths, error } = await list(place);
    return { text: paths?.join("\n"), error };
  }

  /** Removes the notice, and returns the paths that it was about. */
  #take() {
    const paths = [...this.#refused.keys()];
    this.#refused.clear();
    this.notice.replaceChildren();
    return paths;
  }
}
