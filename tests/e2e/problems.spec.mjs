// The list of problems above the editor, and the reruns of a spread in workers.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, see, setSpeed } from "./lib/screen.mjs";
import { SKEWED } from "./lib/spread.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const DATABASE = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
        - name: db
          image: mysql:8.4
`;

/**
 * Opens the end of a script.
 * @param {string} script
 * @param {(page: Page) => Promise<void>} body
 */
function visit(script, body) {
  return playground.visit({ size: sizes.laptop, paused: false, hash: link(script) }, async (/** @type {Page} */ page) => {
    await ready(page);
    await body(page);
  });
}

test("a database's missing password is listed above the editor, and its button changes the file and the cluster", () =>
  visit(`cluster kubeadm\nnodes 2\nfile db.yaml <<EOF\n${DATABASE}EOF\n$ kubectl apply -f db.yaml\nwait 60s\n`, async (page) => {
    const list = page.locator(".application--listed");
    await see(list, ".application__problem", "MYSQL_ROOT_PASSWORD");
    await assertAccessible(page);
    await setSpeed(page, 5);
    await button(list, "Add it").click();
    await see(page, ".cm-content", "MYSQL_ROOT_PASSWORD");
    await list.locator(".application__problem").waitFor({ state: "detached" });
  }));

test("reruns of a broken spread can be cancelled, end even with the fix, and open as runs", () =>
  visit(SKEWED, async (page) => {
    await page.locator(".application__spread").click();
    const start = page.locator("#run-again");
    await start.click();
    await see(page, "#run-again", "Cancel");
    await start.click();
    await see(page, "#run-again", "Run it 20 times");
    await start.click();
    await start.waitFor({ state: "hidden" });
    const [plain, fixed] = await page.locator(".spread__reruns").all();
    assert.match(await plain.getByRole("status").innerText(), /^[1-9]\d? of 20 end uneven$/);
    assert.equal(await fixed.getByRole("status").innerText(), "0 of 20 end uneven");
    await assertAccessible(page);
    const uneven = plain.locator(".spread__run--uneven").first();
    const name = await uneven.getAttribute("aria-label");
    await uneven.click();
    await page.getByText(String(name)).first().waitFor();
  }));
