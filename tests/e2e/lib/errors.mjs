// Collects a page's uncaught exceptions, console errors and failed requests.

import assert from "node:assert/strict";

/**
 * Starts watching `page` and returns a function that asserts that nothing went wrong.
 *
 * `failedLoads` lists regular expressions for URLs that must fail to load at least once. Only the
 * browser's own reports of those failures are accepted: an exception or a `console.error` that
 * results from one is still an error.
 */
export function watchErrors(page, failedLoads) {
  const errors = [];
  const unmatched = new Set(failedLoads);
  const isExpected = (url) => {
    const pattern = failedLoads.find((pattern) => pattern.test(url));
    unmatched.delete(pattern);
    return pattern !== undefined;
  };

  // Leaving a document cancels its requests. Documents are numbered to tell those from failures.
  let currentDocument = 0;
  const documentOf = new WeakMap();
  const cancelled = [];
  page.on("domcontentloaded", () => (currentDocument += 1));
  page.on("request", (request) => documentOf.set(request, currentDocument));

  page.on("pageerror", (error) => errors.push(`thrown: ${error.stack ?? error}`));
  page.on("console", (message) => {
    if (message.type() !== "error") return;
    const { url } = message.location();
    if (message.text().startsWith("Failed to load resource") && isExpected(url)) return;
    errors.push(`logged: ${message.text()} (${url})`);
  });
  page.on("requestfailed", (request) => {
    if (isExpected(request.url())) return;
    if (request.failure().errorText === "net::ERR_ABORTED") cancelled.push(request);
    else errors.push(`not loaded: ${request.url()}`);
  });

  return () => {
    const unexplained = cancelled
      // So does removing its frame.
      .filter((request) => !request.frame().isDetached())
      .filter((request) => Math.max(documentOf.get(request), 1) === currentDocument)
      .map((request) => `cancelled: ${request.url()}`);
    assert.deepEqual([...errors, ...unexplained], [], "the page reported errors");
    assert.deepEqual([...unmatched], [], "these loads were expected to fail");
  };
}
