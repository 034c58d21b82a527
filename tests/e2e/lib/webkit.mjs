// Drives WebKitGTK over WebDriver, on a display of its own. Playwright needs a patched WebKit.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { eventually, TIMEOUT_MS } from "./wait.mjs";

/**
 * @param {string} url
 * @param {object} parameters
 */
async function post(url, parameters) {
  const signal = AbortSignal.timeout(2 * TIMEOUT_MS);
  const response = await fetch(url, { method: "POST", body: JSON.stringify(parameters), signal });
  const { value } = await response.json();
  if (!response.ok) throw new Error(`${value.error}: ${value.message}`);
  return value;
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  assert.ok(address && typeof address === "object");
  await once(server.close(), "close");
  return address.port;
}

class Tab {
  /** @param {string} session The URL of a WebDriver session. */
  constructor(session) {
    this.session = session;
  }

  /** @param {string} url */
  goto(url) {
    return post(`${this.session}/url`, { url });
  }

  /** Sends scripts to the page's first frame, until the next `goto`. */
  enterFrame() {
    return post(`${this.session}/frame`, { id: 0 });
  }

  /**
   * @param {Function} script
   * @param {unknown[]} args
   */
  evaluate(script, ...args) {
    const call = { script: `return (${script})(...arguments)`, args };
    return post(`${this.session}/execute/sync`, call);
  }

  /**
   * Repeats `script` until its result is truthy, and returns that result.
   * @param {Function} script
   * @param {unknown[]} args
   */
  waitFor(script, ...args) {
    return eventually(async () => {
      const result = await this.evaluate(script, ...args);
      assert.ok(result, `never true: ${script} ${args}`);
      return result;
    });
  }

  /** @param {{ x: number, y: number }} point */
  clickAt({ x, y }) {
    const actions = [
      { type: "pointerMove", x: Math.round(x), y: Math.round(y) },
      { type: "pointerDown", button: 0 },
      { type: "pointerUp", button: 0 },
    ];
    const mouse = { type: "pointer", id: "mouse", actions };
    return post(`${this.session}/actions`, { actions: [mouse] });
  }
}

/** @param {string} url The URL of a WebDriver server that is starting. */
async function openTab(url) {
  await eventually(() => assert.doesNotReject(fetch(`${url}/status`)));
  const alwaysMatch = { timeouts: { script: TIMEOUT_MS } };
  const { sessionId } = await post(`${url}/session`, { capabilities: { alwaysMatch } });
  const tab = new Tab(`${url}/session/${sessionId}`);
  // The toolbar takes 38 pixels.
  await post(`${tab.session}/window/rect`, { width: 1440, height: 938 });
  return tab;
}

/**
 * Starts the browser, and passes its tab to `body`.
 * @param {string} program The path of WebKitWebDriver.
 * @param {string} home A directory for the browser's files.
 * @param {(tab: Tab) => Promise<void>} body
 */
export async function withWebKit(program, home, body) {
  // This is GTK's reduced motion. Animations are slow without a graphics card.
  await mkdir(`${home}/.config/gtk-3.0`, { recursive: true });
  await writeFile(`${home}/.config/gtk-3.0/settings.ini`, "[Settings]\ngtk-enable-animations=0\n");
  const screen = ["-displayfd", "1", "-noreset", "-screen", "0", "1440x938x24"];
  const display = spawn("Xvfb", screen, { stdio: ["ignore", "pipe", "inherit"] });
  let driver;
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const [number] = await once(display.stdout, "data", { signal });
    const env = {
      PATH: process.env.PATH,
      HOME: home,
      DISPLAY: `:${parseInt(number)}`,
      DBUS_SESSION_BUS_ADDRESS: "disabled:",
      GSETTINGS_BACKEND: "memory",
      // The optimizing compilers cost more time than they save in a short visit.
      JSC_useOMGJIT: "0",
      JSC_useFTLJIT: "0",
      NO_AT_BRIDGE: "1",
      WEBKIT_DISABLE_COMPOSITING_MODE: "1",
    };
    const port = await freePort();
    const address = [`--port=${port}`, "--host=127.0.0.1"];
    driver = spawn(program, address, { env, stdio: "ignore", detached: true });
    await body(await openTab(`http://127.0.0.1:${port}`));
  } finally {
    display.kill();
    // The driver's process group includes the browser.
    if (driver?.pid && driver.exitCode === null) process.kill(-driver.pid);
  }
}
