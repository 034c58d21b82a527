// A stand-in for the SCORM 1.2 API of a learning platform, which rejects what the standard rejects.

/**
 * Runs in the platform's page and defines `API` and `platform`. Values reach `platform.stored` only
 * when they are committed, and `platform.errors` lists the rejected calls.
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
      if (!elements[element]) return 401;
      return elements[element].isWriteOnly ? 404 : (values[element] ?? "");
    },
    LMSSetValue(element, value) {
      if (!elements[element]) return 401;
      if (!elements[element].format.test(value)) return 405;
      values[element] = value;
      return "true";
    },
  };
  const api = Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, checked(name, method)]));
  Object.assign(globalThis, { platform, API: { ...api, LMSGetLastError: () => String(lastError) } });
}
