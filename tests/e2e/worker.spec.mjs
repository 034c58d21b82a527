// The engine in a Web Worker: when it starts, what it responds to, saving, and doing without it.

import assert from "node:assert/strict";
import { link } from "./lib/link.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const script = `cluster kubeadm
nodes 21
$ kubectl run web --image=nginx:1.28
wait 20s
select pod/default/web
`;

const shows = (page, pods) => page.locator(".large__size", { hasText: `21 nodes · ${pods} pod` }).waitFor();

async function run(page, line) {
  await page.locator("#terminal-input").fill(line);
  await page.locator("#terminal-input").press("Enter");
}

async function chooseFromFileMenu(page, name) {
  await page.locator("#file-menu").click();
  await page.getByRole("menuitem", { name }).click();
}

test("a large cluster moves to a worker, which serves logs, exports and drafts", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await run(page, "kubectl run old --image=nginx");
    await page.getByRole("log").getByText("pod/old created").waitFor();
    assert.equal(page.workers().length, 0);

    await page.evaluate((hash) => (location.hash = hash), link(script));
    await shows(page, 1);
    assert.equal(page.workers().length, 1);
    await page.getByRole("log").getByText("pod/web created").waitFor();
    assert.equal(await page.getByRole("log").getByText("pod/old created").count(), 0);
    await page.getByRole("tab", { name: "Logs" }).click();
    await page.locator(".logs").getByText("start worker process").waitFor();

    await chooseFromFileMenu(page, /^Export/);
    await page.locator(".portable__text").getByText("nginx:1.28").waitFor();
    await page.keyboard.press("Escape");
    await chooseFromFileMenu(page, /^Make a lesson/);
    await page.locator(".editor__field", { hasText: "$ kubectl run web" }).waitFor();

    await page.goBack();
    await page.getByRole("log").getByText("pod/old created").waitFor();
    assert.equal(await page.locator(".large").count(), 0);
  }));

test("a reload loses nothing, even if the worker has not received it", () =>
  playground.visit({ hash: link(script) }, async (page) => {
    await shows(page, 1);
    await run(page, "kubectl run confirmed --image=nginx");
    await page.getByRole("log").getByText("pod/confirmed created").waitFor();
    await idle(page);
    // From here on, the worker is as silent as a busy one.
    await page.evaluate(() => (Worker.prototype.postMessage = () => {}));
    await run(page, "kubectl run unconfirmed --image=nginx");
    await page.locator("#terminal-input").fill("kubectl get po");
    await page.reload();

    await page.getByRole("log").getByText("pod/confirmed created").waitFor();
    await eventually(async () => assert.equal(await page.locator("#terminal-input").inputValue(), "kubectl get po"));
    await page.getByRole("button", { name: "Play", exact: true }).click();
    await page.getByRole("log").getByText("pod/unconfirmed created").waitFor();
    await shows(page, 3);
  }));

const obstacles = {
  "is forbidden": (page) => page.addInitScript(() => Reflect.deleteProperty(globalThis, "Worker")),
  "fails to start": (page) =>
    page.addInitScript(() => {
      const { postMessage } = Worker.prototype;
      Worker.prototype.postMessage = function (message) {
        postMessage.call(this, message.module ? { ...message, module: new Uint8Array(1) } : message);
      };
    }),
};

for (const [obstacle, prepare] of Object.entries(obstacles)) {
  test(`a large cluster runs in the page if the worker ${obstacle}`, () =>
    playground.visit({ hash: link(script), prepare }, async (page) => {
      await shows(page, 1);
      await run(page, "kubectl get pod web");
      await page.getByRole("log").getByText(/web +1\/1 +Running/).waitFor();
      await eventually(() => assert.equal(page.workers().length, 0));
    }));
}
