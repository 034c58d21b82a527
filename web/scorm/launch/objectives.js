// Reports each lesson as an objective of SCORM 1.2, which platforms show to the teacher.
//
// Invariant: objectives are optional, so no failure here counts as a failure to save.

/** @import { Api, Outcome } from "./platform.js" */

/** The elements of an objective whose lesson has an outcome. */
const RESULTS = {
  solved: { status: "passed", "score.min": "0", "score.max": "100", "score.raw": "100" },
  shown: { status: "completed", "score.min": "0", "score.max": "100", "score.raw": "0" },
};

/**
 * Returns an element's value, or throws if the platform refuses.
 * @param {Api} api
 * @param {string} element
 */
function read(api, element) {
  const value = String(api.LMSGetValue(element));
  if (Number(api.LMSGetLastError()) !== 0) throw new Error(`cannot read ${element}`);
  return value;
}

/**
 * Returns the IDs of the stored objectives in order, or `undefined` if the platform has none to offer.
 * @param {Api} api
 */
function storedIds(api) {
  try {
    const count = read(api, "cmi.objectives._count");
    if (!/^\d+$/.test(count)) return undefined;
    return Array.from({ length: Number(count) }, (_, index) => read(api, `cmi.objectives.${index}.id`));
  } catch {
    return undefined;
  }
}

export class Objectives {
  #api;
  /** The ID at each index. An earlier version of the package may have had other lessons. */
  #ids;
  /**
   * The values that the platform has accepted in this session.
   * @type {Map<string, string>}
   */
  #accepted = new Map();

  /** @param {Api} api An API whose session is open. */
  constructor(api) {
    this.#api = api;
    this.#ids = storedIds(api);
  }

  /**
   * Sets the values of a lesson's objective that have changed. The caller commits them.
   * @param {string} name
   * @param {Outcome | undefined} outcome
   * @param {boolean} isOpen
   */
  report(name, outcome, isOpen) {
    const ids = this.#ids;
    if (!ids) return;
    const isNew = !ids.includes(name);
    if (isNew) {
      // A platform takes a new objective only at the next free index.
      if (!this.#set(ids.length, "id", name)) return;
      ids.push(name);
    }
    const index = ids.indexOf(name);
    if (outcome) {
      for (const [element, value] of Object.entries(RESULTS[outcome])) this.#set(index, element, value);
    } else if (isOpen || isNew) {
      this.#set(index, "status", isOpen ? "incomplete" : "not attempted");
    }
  }

  /**
   * Returns whether the platform has the value.
   * @param {number} index
   * @param {string} name
   * @param {string} value
   */
  #set(index, name, value) {
    const element = `cmi.objectives.${index}.${name}`;
    if (this.#accepted.get(element) === value) return true;
    try {
      if (String(this.#api.LMSSetValue(element, value)) !== "true") return false;
    } catch {
      return false;
    }
    this.#accepted.set(element, value);
    return true;
  }
}
