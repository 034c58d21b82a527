// The stress test's pool of workers, in a browser that loses some of them.

import assert from "node:assert/strict";
import { FRAGILE, paste, runWith } from "./lib/stress.mjs";
import { playground, test } from "./lib/test.mjs";
import { see } from "./lib/visitor.mjs";
import { ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** Gives the page two cores. Every second worker panics at its sixth message. */
function loseWorkers() {
  const counts = { started: 0, panicked: 0 };
  class Mortal extends Worker {
    left = ++counts.started % 2 ? Infinity : 6;

    /**
     * @override
     * @param {unknown} message
     */
    postMessage(message) {
      if (--this.left !== 0) return super.postMessage(message);
      counts.panicked++;
      this.terminate();
      this.dispatchEvent(new MessageEvent("message", { data: { panic: "out of memory" } }));
    }
  }
  Object.defineProperty(navigator, "hardwareConcurrency", { value: 2 });
  Object.assign(globalThis, { Worker: Mortal, counts });
}

test("a test survives a worker's panic, and leaves one worker", () =>
  playground.visit({ prepare: (/** @type {Page} */ page) => page.addInitScript(loseWorkers) }, async (page) => {
    await ready(page);
    await paste(page, FRAGILE);
    await runWith(page, 2);
    await see(page, "#dialog-title", "3 findings");
    const { started, panicked } = await page.evaluate(() => Reflect.get(globalThis, "counts"));
    assert.equal(started, 4, "two for the canceled test, and two for the next");
    assert.ok(panicked > 0);
    assert.equal(page.workers().length, 1);
  }));
