// Saves a tutorial's progress. When it cannot, it tells the reader and offers what they can do.

import { baseUrl } from "./host.js";
import { Notice } from "./notice.js";
import { ProgressStore } from "./storage.js";

/** @import { Choice } from "./notice.js" */
/** @import { Problem } from "./storage.js" */

/** The delay that gathers a burst of events into one write to the storage, in milliseconds. */
const SAVE_DELAY = 300;

export class Autosave {
  #store;
  #restart;
  #timer = 0;
  #hasUnsavedWork = false;
  /** @type {Problem | "damaged"} */
  #problem = "";
  #isDismissed = false;

  /**
   * @param {string} name
   * @param {() => void} restart Replaces the session with the stored one.
   * @param {() => void} refocus Takes the focus back from the notice.
   */
  constructor(name, restart, refocus) {
    this.#store = new ProgressStore(name);
    this.#restart = restart;
    this.notice = new Notice(refocus);
    this.progress = this.#store.load();
  }

  /** Saves before an action, which stops the writes of other tabs, and repeats a closed warning. */
  claim() {
    if (this.#problem !== "blocked") this.#isDismissed = false;
    this.save();
  }

  saveSoon() {
    this.#timer ||= window.setTimeout(() => this.save(), SAVE_DELAY);
  }

  flush() {
    if (this.#timer) this.save();
  }

  /**
   * Takes over what another tab has saved, or asks if this tab would lose something.
   * @param {boolean} hasCluster
   */
  follow(hasCluster) {
    if (hasCluster || this.#timer || this.#hasUnsavedWork) {
      if (this.#store.isBehind()) this.#report("conflict");
    } else {
      this.progress = this.#store.load();
    }
  }

  /** After Back, replaces the cluster that the browser kept if the reader has moved on since. */
  catchUp() {
    if (!this.#store.isBehind()) return;
    if (this.#hasUnsavedWork) this.#report("conflict");
    else this.#restart();
  }

  save() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    const problem = this.#store.save(this.progress);
    this.#hasUnsavedWork = problem !== "";
    this.#report(problem || (this.#store.hasSetAside ? "damaged" : ""));
  }

  /** @param {Problem | "damaged"} problem */
  #report(problem) {
    if (problem !== this.#problem) this.#isDismissed = false;
    this.#problem = problem;
    if (problem && !this.#isDismissed) this.notice.show(problem, this.#choices());
    else this.notice.remove();
  }

  #choices() {
    /** @type {Choice[]} */
    const choices = [];
    if (this.#problem === "conflict") {
      choices.push(["useOther", this.#restart], ["useOwn", () => this.#overwrite()]);
    }
    if (this.#problem === "full" && this.#store.others().length > 0) {
      choices.push(["deleteOthers", () => this.#makeRoom()]);
    }
    // This button appears late, and must not push one that deletes under the pointer.
    if (this.progress.state) choices.push(["download", () => this.#download()]);
    choices.push(["close", () => this.#dismiss()]);
    return choices;
  }

  #overwrite() {
    this.#store.load();
    this.save();
  }

  #makeRoom() {
    this.#store.deleteOthers();
    this.save();
  }

  #dismiss() {
    if (this.#problem === "damaged") this.#store.hasSetAside = false;
    this.#isDismissed = true;
    this.notice.remove();
  }

  /** Saves the cluster's link as a file, which the playground opens. */
  #download() {
    const url = new URL("index.html", baseUrl);
    url.hash = this.progress.state;
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([url.href], { type: "application/octet-stream" }));
    link.download = "tutorial.orrery";
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  }
}
