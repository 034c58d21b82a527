// Writes a line for each test to the file that ORRERY_REPORT names, for xtask's summary. A line has
// the seconds, the name and the reason for a skip, separated by tabs.

import { writeFileSync } from "node:fs";

/** @import { TestCase, TestResult } from "@playwright/test/reporter" */

export default class SummaryReporter {
  #text = "";

  /**
   * @param {TestCase} test
   * @param {TestResult} result
   */
  onTestEnd(test, { annotations, duration, status }) {
    const name = test.titlePath().filter(Boolean).join(" › ");
    const reason = annotations.find(({ type }) => type === "skip")?.description || "it did not run";
    const fields = [(duration / 1000).toFixed(1), name, status === "skipped" ? reason : ""];
    this.#text += `${fields.map((field) => field.replace(/\s+/g, " ")).join("\t")}\n`;
  }

  onEnd() {
    if (process.env.ORRERY_REPORT) writeFileSync(process.env.ORRERY_REPORT, this.#text);
  }
}
