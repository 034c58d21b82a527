// Keeps a reader's progress in the host's storage, which may be blocked or full.
// Invariant: only the reader's choice replaces the work of another tab or another tutorial.

/**
 * @typedef {object} View The frame's last `block` event for a block.
 * @property {string} state
 * @property {string} label
 * @property {string} status
 * @property {string} output
 * @property {string[]} notes
 * @property {string[]} choices
 * @property {string} prompt
 * @property {string[]} pods
 * @property {import("./changes.js").ChangedLine[]} [changes]
 * @property {boolean} [hasTrace]
 * @property {string} [place] Where the block would run.
 * @property {string[]} [hosts]
 * @property {string} [host] The machine that was chosen.
 * @property {boolean} [passes] Whether the check would pass its run.
 * @property {boolean} [applies] Whether a manifest's first button applies it.
 * @property {{ name: string, value: string, candidates: string[] }[]} [blanks]
 *
 * @typedef {object} Progress
 * @property {string} state The cluster, as the frame's URL fragment.
 * @property {Record<string, View | undefined>} views By the key of each block.
 * @property {Record<string, string | undefined>} edits By the key of each block.
 * @property {number} [writer] Identifies the tab that stored it.
 *
 * @typedef {"" | "blocked" | "full" | "conflict"} Problem Why progress is not being saved.
 */

export const STORAGE_KEY = "orrery.tutorials";
/** The most characters to store for all of a site's tutorials. The site needs its storage too. */
const STORED_MAX = 1e6;

/**
 * Returns the stored entries, damaged ones too.
 * @returns {unknown[]}
 */
function readEntries() {
  try {
    const parsed = JSON.parse(localStorage[STORAGE_KEY]);
    return Array.isArray(parsed) ? parsed : [];
  } catch {
    return [];
  }
}

/**
 * @param {unknown} entry
 * @returns {entry is [string, Progress | undefined]}
 */
function isTutorial(entry) {
  return Array.isArray(entry) && typeof entry[0] === "string";
}

/** Returns each tutorial's name and progress, the most recent first. */
function readStored() {
  return readEntries().filter(isTutorial);
}

/**
 * Returns the stored text, if it holds more than these tutorials.
 * @param {unknown[]} readable
 */
function damagedText(readable) {
  let text;
  try {
    text = localStorage.getItem(STORAGE_KEY);
    const parsed = JSON.parse(text || "[]");
    return Array.isArray(parsed) && parsed.length === readable.length ? undefined : text;
  } catch {
    return text;
  }
}

/**
 * @param {unknown[]} tutorials
 * @returns {Problem}
 */
function writeStored(tutorials) {
  const text = JSON.stringify(tutorials);
  return text.length > STORED_MAX ? "full" : writeItem(STORAGE_KEY, text);
}

/**
 * @param {string} key
 * @param {string} text
 * @returns {Problem}
 */
function writeItem(key, text) {
  try {
    localStorage.setItem(key, text);
    return "";
  } catch (error) {
    return /** @type {Error} */ (error).name === "QuotaExceededError" ? "full" : "blocked";
  }
}

/** @param {Progress} [progress] */
function isProgress(progress) {
  return Boolean(progress?.views && progress.edits);
}

/** @param {Progress} [progress] */
function revisionOf(progress) {
  return JSON.stringify([progress?.writer, progress?.state, progress?.edits]);
}

/** The stored progress of one tutorial, as one tab knows it. */
export class ProgressStore {
  #name;
  #writer = Math.random();
  /** The revision that this tab last loaded or saved. */
  #revision = "";
  /** Whether a damaged value was set aside, until the reader acknowledges it. */
  hasSetAside = false;

  /** @param {string} name */
  constructor(name) {
    this.#name = name;
  }

  #read() {
    const progress = new Map(readStored()).get(this.#name);
    return isProgress(progress) ? progress : undefined;
  }

  /**
   * Copies a damaged value to another key, and leaves its readable part.
   * @returns {Problem}
   */
  #setDamagedAside() {
    const readable = readStored().filter(([name, it]) => name !== this.#name || isProgress(it));
    const text = damagedText(readable);
    if (!text) return "";
    const problem = writeItem(`${STORAGE_KEY}.damaged.${Date.now()}`, text);
    if (problem) return problem;
    this.hasSetAside = true;
    return writeItem(STORAGE_KEY, JSON.stringify(readable));
  }

  others() {
    return readStored().filter(([name]) => name !== this.#name);
  }

  /** Deletes only the `others`. What is damaged stays until `save` has room to set it aside. */
  deleteOthers() {
    const entries = readEntries();
    const kept = entries.filter((entry) => !isTutorial(entry) || entry[0] === this.#name);
    if (kept.length < entries.length) writeStored(kept);
  }

  /** Whether another tab has saved since this one last loaded or saved. */
  isBehind() {
    const stored = this.#read();
    return stored !== undefined && revisionOf(stored) !== this.#revision;
  }

  /**
   * Returns the stored progress, which `save` may then replace.
   * @returns {Progress}
   */
  load() {
    const stored = this.#read();
    this.#revision = revisionOf(stored);
    return stored ?? { state: "", views: {}, edits: {} };
  }

  /**
   * Stores `progress`, or loses nothing and returns why.
   * @param {Progress} progress
   * @returns {Problem}
   */
  save(progress) {
    if (this.isBehind()) return "conflict";
    const own = { ...progress, writer: this.#writer };
    const problem = this.#setDamagedAside() || writeStored([[this.#name, own], ...this.others()]);
    if (!problem) this.#revision = revisionOf(own);
    return problem;
  }
}
