// Settings of the browser tests, which `cargo xtask test e2e` runs.

import { defineConfig } from "@playwright/test";
import { launchOptions } from "./lib/browser.mjs";
import { daily, isExhaustive } from "./lib/scope.mjs";

export default defineConfig({
  testMatch: "*.spec.mjs",
  testIgnore: isExhaustive ? [] : ["firefox", "module", "monkey", "package", "sites", "webkit"].map((name) => `${name}.spec.mjs`),
  grepInvert: isExhaustive ? [] : new RegExp(daily.tag),
  outputDir: "../../target/e2e",
  reporter: [["list"], ["./lib/reporter.mjs"]],
  forbidOnly: Boolean(process.env.CI),
  // On two cores, a third worker uses the time in which the others wait for playback.
  workers: 3,
  // Each wait has a shorter limit of its own, in lib/wait.mjs.
  timeout: 15 * 60_000,
  reportSlowTests: null,
  // The tests are plain JavaScript, so Babel need not read them.
  build: { external: ["**/*"] },
  captureGitInfo: { commit: false, diff: false },
  use: { launchOptions: launchOptions({ testing: true }) },
});
