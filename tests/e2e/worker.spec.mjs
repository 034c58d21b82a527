// The engine in a Web Worker: when it starts, what it responds to, saving, and doing without it.

import assert from "node:assert/strict";
import { link } from "./lib/link.mjs";
import { cases } from "./lib/scope.mjs";
import { chooseFromMenu, output, play, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const script = `cluster kubeadm
nodes 21
$ kubectl run web --image=nginx:1.28
wait 20s
select pod/default/web
`;

const shows = (page, pods) => see(page, ".large__size", `21 nodes · ${pods} pod`);

test("a large cluster moves to a worker, and a reload loses nothing that the worker has not received", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await run(page, "kubectl run old --image=nginx", "pod/old created");
    assert.equal(page.workers().length, 0);

    await page.evaluate((hash) => (location.hash = hash), link(script));
    await shows(page, 1);
    assert.equal(page.workers().length, 1);
    await printed(page, "pod/web created");
    assert.equal(await output(page, "pod/old created").count(), 0);
    await page.getByRole("tab", { name: "Logs" }).click();
    await see(page, ".logs", "start worker process");
    await chooseFromMenu(page, /^Export/);
    await see(page, ".portable__text", "nginx:1.28");
    await page.keyboard.press("Escape");
    await chooseFromMenu(page, /^Make a lesson/);
    await page.getByRole("button", { name: "Write the lesson" }).click();
    await see(page, ".editor__field", "$ kubectl run web");

    await run(page, "kubectl run confirmed --image=nginx", "pod/confirmed created");
    await idle(page);
    // From here on, the worker is as silent as a busy one.
    await page.evaluate(() => (Worker.prototype.postMessage = () => {}));
    await run(page, "kubectl run unconfirmed --image=nginx");
    await page.locator("#terminal-input").fill("kubectl get po");
    await page.reload();
    await printed(page, "pod/confirmed created");
    await eventually(async () => assert.equal(await page.locator("#terminal-input").inputValue(), "kubectl get po"));
    await play(page);
    await printed(page, "pod/unconfirmed created");
    await shows(page, 3);

    await page.goBack();
    await printed(page, "pod/old created");
    assert.equal(await page.locator(".large").count(), 0);
  }));

/** Runs in the page. */
function breakWorkers() {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message) {
    postMessage.call(this, message.module ? { ...message, module: new Uint8Array(1) } : message);
  };
}

const forbidWorkers = () => Reflect.deleteProperty(globalThis, "Worker");

test("a large cluster runs in the page if no worker starts", async () => {
  for (const obstacle of cases([breakWorkers], [forbidWorkers])) {
    await playground.visit({ hash: link(script), prepare: (page) => page.addInitScript(obstacle) }, async (page) => {
      await shows(page, 1);
      await run(page, "kubectl get pod web", /web +1\/1 +Running/);
      await eventually(() => assert.equal(page.workers().length, 0));
    });
  }
});
