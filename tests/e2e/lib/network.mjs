// Delays or breaks the page's downloads.

/** URL patterns of the files that the page needs to start. */
export const files = {
  pageScript: /\/playground-[^/]+\.js(\?|$)/,
  pageWasm: /\/playground-[^/]+_bg\.wasm(\?|$)/,
  engineScript: /\/lazy\/engine-[^/]+\.js(\?|$)/,
  engineWasm: /\/lazy\/engine-[^/]+\.wasm(\?|$)/,
  examples: /\/examples-[^/]+\.txt(\?|$)/,
  lessons: /\/lazy\/lessons-[^/]+\.txt(\?|$)/,
};

/** Holds back requests for `pattern` until `release()`. Pass `prepare` to `visit`. */
export function hold(pattern) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  const prepare = (page) =>
    page.route(pattern, async (route) => {
      await released;
      await route.continue();
    });
  return { prepare, release };
}

/** The ways in which a download fails. */
export const failures = {
  "not found": (route) => route.fulfill({ status: 404, body: "not found" }),
  aborted: (route) => route.abort("connectionreset"),
};

/**
 * Fails requests for `pattern` with one of `failures` until `repair()`. Spread `options` into
 * those of `visit`. `requests()` counts all requests for it, failed or not.
 */
export function outage(pattern, fail) {
  let broken = true;
  let requests = 0;
  const prepare = (page) =>
    page.route(pattern, (route) => {
      requests += 1;
      return broken ? fail(route) : route.continue();
    });
  return {
    options: { prepare, failedLoads: [pattern] },
    requests: () => requests,
    repair: () => (broken = false),
  };
}
