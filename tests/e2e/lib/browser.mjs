// Chromium's flags, and the browser context that tests share.

import { TIMEOUT_MS } from "./wait.mjs";

const flags = [
  "--headless=new",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

const disabledFeatures = [
  // The address bar's popups are web pages, which cost a CPU second for every new context.
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  // Hardening of the allocator and a spare process cost CPU time, and change nothing in a page.
  "PartitionAllocBackupRefPtr",
  "PartitionAllocMemoryReclaimer",
  "PartitionAllocSchedulerLoopQuarantine",
  "SpareRendererForSitePerProcess",
  // Chromium reads only the last --disable-features, so Playwright's own list is repeated here.
  "AimEnabled",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable",
  "HttpsUpgrades",
  "LensOverlay",
  "MediaRouter",
  "NetworkTimeServiceQuerying",
  "OptimizationHints",
  "PaintHolding",
  "PreconnectToSearch",
  "TcpPortRandomizationWin",
  "ThirdPartyStoragePartitioning",
];

const v8Flags = [
  // Optimize only hot wasm functions, whose code the later tests of a worker reuse.
  "--wasm-tiering-budget=50000000",
  // Optimized JavaScript is lost with its tab, before it has repaid its compilation.
  "--no-opt",
  "--no-flush-bytecode",
  // axe-core makes many short-lived objects. The size is in megabytes.
  "--min-semi-space-size=32",
];

const testingFlags = [
  `--disable-features=${disabledFeatures.join(",")}`,
  // V8 shares compiled wasm within a process. See `Profile`.
  "--process-per-site",
  // Downloads and frames pass through fewer processes.
  "--enable-features=NetworkServiceInProcess2",
  "--in-process-gpu",
  `--js-flags=${v8Flags.join(" ")}`,
];

/** Returns the options that start the Chromium that the environment variable CHROME names. */
export function launchOptions({ testing }) {
  const args = testing ? [...flags, ...testingFlags] : flags;
  return { executablePath: process.env.CHROME, args };
}

/**
 * A browser context whose tabs reuse compiled wasm.
 *
 * Compiling is most of the cost of opening the page. V8 reuses the code of a module with the same
 * bytes while any tab of the process references it, so one blank tab stays open and holds every
 * module. Each test still gets its own tab, which resets history, session storage, routes,
 * listeners, emulation and input state.
 */
export class Profile {
  #holder;

  /** A service worker would answer in place of the server and of routes, so it is blocked by default. */
  static async open(browser, { serviceWorkers = "block" } = {}) {
    const context = await browser.newContext({ locale: "en-US", viewport: { width: 1440, height: 900 }, serviceWorkers });
    context.setDefaultTimeout(TIMEOUT_MS);
    return new Profile(context);
  }

  constructor(context) {
    this.context = context;
  }

  close() {
    return this.context.close();
  }

  /** Calls `body` with a new tab for the site at `url`, then closes every tab opened meanwhile. */
  async withTab(url, body) {
    this.#holder ??= await this.#openHolder(url);
    await this.#reset(url);
    const openBefore = this.context.pages();
    const page = await this.context.newPage();
    const held = [];
    page.on("response", (response) => {
      if (!response.ok() || !response.url().endsWith(".wasm")) return;
      // Failing to hold a module only costs time, and happens when a failed test closes the context.
      held.push(this.#holder.evaluate(holdModule, response.url()).catch(() => {}));
    });
    const result = await body(page);
    await Promise.all(held);
    for (const tab of this.context.pages()) {
      if (!openBefore.includes(tab)) await tab.close();
    }
    return result;
  }

  async #openHolder(url) {
    const holder = await this.context.newPage();
    const blank = String(new URL("blank.html", url));
    const body = '<!doctype html><link rel="icon" href="data:,">';
    await holder.route(blank, (route) => route.fulfill({ contentType: "text/html", body }));
    await holder.goto(blank);
    return holder;
  }

  /** Clears the state that belongs to the context rather than to a tab. */
  async #reset(url) {
    await this.context.clearPermissions();
    await this.context.clearCookies();
    const devtools = await this.context.newCDPSession(this.#holder);
    await devtools.send("Storage.clearDataForOrigin", {
      origin: new URL(url).origin,
      storageTypes: "local_storage,indexeddb,cache_storage,service_workers",
    });
    await devtools.detach();
  }
}

/** Runs in the blank tab: keeps a reference to the wasm module at `url`. */
async function holdModule(url) {
  globalThis.modules ??= new Map();
  if (!globalThis.modules.has(url)) {
    globalThis.modules.set(url, WebAssembly.compileStreaming(fetch(url)));
  }
  await globalThis.modules.get(url);
}
