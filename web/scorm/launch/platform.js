// A session with a learning platform, through the SCORM 1.2 run-time API.
//
// Invariant: progress is written only after the stored progress was read, so none is overwritten.

import { Objectives } from "./objectives.js";

/**
 * @typedef {"solved" | "shown"} Outcome
 * @typedef {object} Api
 * @property {(empty: "") => string} LMSInitialize
 * @property {(empty: "") => string} LMSCommit
 * @property {(empty: "") => string} LMSFinish
 * @property {(element: string) => string} LMSGetValue
 * @property {(element: string, value: string) => string} LMSSetValue
 * @property {() => string} LMSGetLastError
 */

/**
 * Returns the API of `frame` or of its nearest ancestor that has one.
 * @param {Window | null | undefined} frame
 * @returns {Api | undefined}
 */
function apiAbove(frame) {
  if (!frame) return undefined;
  try {
    const api = Reflect.get(frame, "API");
    if (api?.LMSInitialize) return api;
  } catch {
    // The frame has another origin, but one of its ancestors may have ours.
  }
  return frame.parent === frame ? undefined : apiAbove(frame.parent);
}

/**
 * Formats a duration as a CMITimespan, HHHH:MM:SS.
 * @param {number} milliseconds
 */
function timespan(milliseconds) {
  const seconds = Math.round(milliseconds / 1000);
  const fields = [Math.min(seconds / 3600, 9999), (seconds / 60) % 60, seconds % 60];
  return fields.map((field) => String(Math.floor(field)).padStart(2, "0")).join(":");
}

/** The entry of `cmi.suspend_data` that counts the commits. No lesson has this name. */
const COMMITS = "#";

/** Some platforms return booleans instead of the standard's strings. */
const isTrue = (/** @type {unknown} */ result) => String(result) === "true";

/** The learner's progress in the lessons of a package. */
export class Progress {
  /**
   * The best outcome of each lesson that has one.
   * @type {Map<string, Outcome>}
   */
  outcomes = new Map();
  /** The name of the open lesson. */
  current;
  /** @type {"absent" | "saved" | "failed"} */
  platform = "absent";
  #names;
  /**
   * The API, while its session is open.
   * @type {Api | undefined}
   */
  #api;
  /** @type {Objectives | undefined} */
  #objectives;
  #isRestored = false;
  /** The number of commits in all sessions. */
  #commits = 0;

  /** @param {string[]} names The lessons. */
  constructor(names) {
    this.#names = names;
    this.current = names[0];
    const api = apiAbove(window) ?? apiAbove(window.opener) ?? apiAbove(window.top?.opener);
    if (api) this.#attempt(() => this.#start(api));
  }

  get solved() {
    return [...this.outcomes.values()].filter((outcome) => outcome === "solved").length;
  }

  /** @param {string} name */
  open(name) {
    this.current = name;
    this.#save();
  }

  /**
   * Records an outcome, unless a better one is known.
   * @param {string} name
   * @param {Outcome} outcome
   */
  record(name, outcome) {
    if (this.outcomes.get(name) !== "solved") this.outcomes.set(name, outcome);
    this.#save();
  }

  /** Ends the session. */
  finish() {
    const api = this.#api;
    this.#save();
    this.#api = undefined;
    if (api) this.#attempt(() => isTrue(api.LMSFinish("")));
  }

  /** @param {Api} api */
  #start(api) {
    if (!isTrue(api.LMSInitialize(""))) return false;
    this.#api = api;
    const stored = String(api.LMSGetValue("cmi.suspend_data"));
    if (Number(api.LMSGetLastError()) !== 0) return false;
    for (const [name, outcome] of stored.split(",").map((entry) => entry.split(":"))) {
      if (name === COMMITS) this.#commits = Number(outcome) || 0;
      const isOutcome = outcome === "solved" || outcome === "shown";
      if (isOutcome && this.#names.includes(name)) this.outcomes.set(name, outcome);
    }
    const location = String(api.LMSGetValue("cmi.core.lesson_location"));
    if (this.#names.includes(location)) this.current = location;
    this.#objectives = new Objectives(api);
    this.#isRestored = true;
    return true;
  }

  /** Commits at every change, since browsers drop many requests of a page that is closing. */
  #save() {
    const api = this.#api;
    if (!api || !this.#isRestored) return;
    // Moodle sends only the values that changed since its last request, even if that one was lost.
    const entries = [...this.outcomes, [COMMITS, ++this.#commits]];
    const values = {
      "cmi.suspend_data": entries.map((entry) => entry.join(":")).join(","),
      "cmi.core.lesson_location": this.current,
      "cmi.core.score.min": "0",
      "cmi.core.score.max": "100",
      "cmi.core.score.raw": String(Math.round((100 * this.solved) / this.#names.length)),
      "cmi.core.lesson_status": this.outcomes.size === this.#names.length ? "completed" : "incomplete",
      "cmi.core.session_time": timespan(performance.now()),
      // After any other exit, a platform may start the next session without the stored progress.
      "cmi.core.exit": "suspend",
    };
    this.#attempt(() => {
      const results = Object.entries(values).map(([element, value]) => api.LMSSetValue(element, value));
      for (const name of this.#names) this.#objectives?.report(name, this.outcomes.get(name), name === this.current);
      return [...results, api.LMSCommit("")].every(isTrue);
    });
  }

  /** @param {() => boolean} calls Returns whether the platform accepted every call. */
  #attempt(calls) {
    try {
      this.platform = calls() ? "saved" : "failed";
    } catch {
      // The API is gone, as when the learner has closed the platform's window.
      this.platform = "failed";
    }
  }
}
