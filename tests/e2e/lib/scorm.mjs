// A stand-in for the SCORM 1.2 API of a learning platform, which rejects what the standard rejects.

/**
 * Runs in the platform's page and defines `API` and `platform`. Values reach `platform.stored` only
 * when they are committed, and `platform.errors` lists the rejected calls.
 * It lacks the optional objectives unless `stored` has `cmi.objectives._count`.
 * @param {Record<string, string>} stored The data of earlier sessions.
 */
export function installApi(stored) {
  const score = /^(100|\d{1,2}(\.\d+)?|)$/;
  /** @type {Record<string, { format: RegExp, isWriteOnly?: boolean }>} */
  const elements = {
    "cmi.core.lesson_status": { format: /^(passed|completed|failed|incomplete|browsed)$/ },
    "cmi.core.lesson_location": { format: /^.{0,255}$/s },
    "cmi.core.score.raw": { format: score },
    "cmi.core.score.min": { format: score },
    "cmi.core.score.max": { format: score },
    "cmi.core.exit": { format: /^(time-out|suspend|logout|)$/, isWriteOnly: true },
    "cmi.core.session_time": { format: /^\d{2,4}:[0-5]\d:[0-5]\d(\.\d{1,2})?$/, isWriteOnly: true },
    "cmi.suspend_data": { format: /^.{0,4096}$/s },
  };
  const COUNT = "cmi.objectives._count";
  if (COUNT in stored) {
    Object.assign(elements, {
      [COUNT]: { format: /(?!)/ },
      "cmi.objectives.n.id": { format: /^[!-~]{1,255}$/ },
      "cmi.objectives.n.status": { format: /^(passed|completed|failed|incomplete|browsed|not attempted)$/ },
      "cmi.objectives.n.score.raw": { format: score },
      "cmi.objectives.n.score.min": { format: score },
      "cmi.objectives.n.score.max": { format: score },
    });
  }
  const ruleOf = (/** @type {string} */ element) => elements[element.replace(/\.\d+\./, ".n.")];
  const indexOf = (/** @type {string} */ element) => Number(/\.(\d+)\./.exec(element)?.[1]);
  const platform = { stored, state: "new", errors: /** @type {string[]} */ ([]), failing: "" };
  const values = { ...stored };
  let lastError = 0;

  /**
   * Wraps a method that returns its result, or an error code as a number.
   * @param {string} name
   * @param {(...args: string[]) => string | number} method
   */
  const checked = (name, method) => (/** @type {unknown[]} */ ...args) => {
    const isInOrder = platform.state === (name === "LMSInitialize" ? "new" : "running");
    const isWellFormed = args.length === method.length && args.every((arg) => typeof arg === "string");
    const refusal = (!isInOrder && 301) || (!isWellFormed && 201) || (platform.failing === name && 101);
    const result = refusal || method(...args.map(String));
    lastError = typeof result === "number" ? result : 0;
    if (lastError === 0) return result;
    platform.errors.push(`${name}(${args}): ${lastError}`);
    return name === "LMSGetValue" ? "" : "false";
  };
  /** @type {(change: object) => (empty: string) => string | number} */
  const update = (change) => (empty) => (empty === "" ? (Object.assign(platform, change), "true") : 201);

  /** @type {Record<string, (...args: string[]) => string | number>} */
  const methods = {
    LMSInitialize: update({ state: "running" }),
    LMSFinish: update({ state: "finished" }),
    LMSCommit: (empty) => update({ stored: { ...values } })(empty),
    LMSGetValue(element) {
      if (!ruleOf(element)) return 401;
      if (indexOf(element) >= Number(values[COUNT])) return 201;
      return ruleOf(element).isWriteOnly ? 404 : (values[element] ?? "");
    },
    LMSSetValue(element, value) {
      if (!ruleOf(element)) return 401;
      if (!ruleOf(element).format.test(value)) return 405;
      if (indexOf(element) > Number(values[COUNT])) return 201;
      if (indexOf(element) === Number(values[COUNT])) values[COUNT] = String(indexOf(element) + 1);
      values[element] = value;
      return "true";
    },
  };
  const api = Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, checked(name, method)]));
  Object.assign(globalThis, { platform, API: { ...api, LMSGetLastError: () => String(lastError) } });
}
