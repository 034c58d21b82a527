// Manifests at an address. Every request to another site is intercepted, so none leaves the test.

import assert from "node:assert/strict";
import { openFiles } from "./lib/input.mjs";
import { output, press, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const ADDRESS = "https://files.example/dev.yaml";
const APPLY = `kubectl apply -f ${ADDRESS}`;
const headers = { "access-control-allow-origin": "*" };

/** @param {Page} page */
const confirm = (page) => page.locator(".dialog .button--primary").click();

/**
 * Answers for every other site, and returns the requests so far. A file's name chooses the answer.
 * @param {Page} page
 */
async function intercept(page) {
  /** @type {import("playwright-core").Request[]} */
  const requests = [];
  await page.route(
    (url) => url.origin !== new URL(playground.server.url).origin,
    async (route) => {
      requests.push(route.request());
      const name = /(\w+)\.yaml/.exec(route.request().url())?.[1];
      if (name === "stalled") return;
      if (name === "offline") return route.abort("internetdisconnected");
      if (name === "missing") return route.fulfill({ status: 404, headers });
      if (name === "moved") return route.fulfill({ status: 302, headers: { ...headers, location: "/a.yaml" } });
      if (name === "binary") return route.fulfill({ headers, body: Buffer.from([0x7f, 0x45, 0, 0xff]) });
      if (name === "large") return route.fulfill({ headers, body: "#".repeat(4e6) });
      return route.fulfill({ headers, body: `{apiVersion: v1, kind: Namespace, metadata: {name: ${name}}}` });
    },
  );
  return requests;
}

test("a host is confirmed once and gets no credentials, failures are named, and no reload or lesson asks it", () =>
  playground.visit({ failedLoads: [/files\.example/] }, async (page) => {
    const requests = await intercept(page);
    await page.context().addCookies([{ name: "login", value: "1", url: ADDRESS, sameSite: "None", secure: true }]);
    await ready(page);
    await run(page, APPLY);
    await see(page, ".download__host", "files.example");
    assert.equal(requests.length, 0);
    await confirm(page);
    await printed(page, "namespace/dev created");
    const sent = await requests[0].allHeaders();
    assert.deepEqual([sent.cookie, sent.referer], [undefined, undefined]);
    await run(page, "curl -sL https://files.example/b.yaml | kubectl apply -f -", "namespace/b created");
    await run(page, "kubectl apply -f https://other.example/c.yaml");
    await see(page, ".download__host", "other.example");
    await page.keyboard.press("Escape");
    await printed(page, /You canceled.*paste its text into the editor/);

    const reasons = { missing: /responded with 404/, offline: /offline.*CORS/, moved: /redirects/, binary: /not text/, large: /limit of 3 MiB/ };
    for (const [name, reason] of Object.entries(reasons)) {
      const address = `https://files.example/${name}.yaml`;
      await run(page, `kubectl apply -f ${address}`, `unable to read URL "${address}"`);
      await see(page, ".terminal__line--hint:last-child", reason);
    }
    await run(page, "kubectl apply -f https://files.example/stalled.yaml");
    await eventually(() => assert.equal(requests.length, 8));
    await press(page, "Cancel");
    await output(page, "You canceled").nth(1).waitFor({ state: "attached" });

    await page.reload();
    await printed(page, "namespace/b created");
    await openFiles(page, { "lesson.case": Buffer.from(`cluster bare\nbeat Apply\n$ ${APPLY}\n`) });
    await printed(page, "only for a command that you type");
    assert.equal(requests.length, 8);
  }));

test("the API of an embed requests nothing, even from a host that its reader confirmed", () =>
  playground.visit({ path: "embed/sample.html" }, async (page) => {
    const requests = await intercept(page);
    await page.evaluate(async () => {
      const { embed } = await import("./orrery.js");
      const target = document.body.appendChild(document.createElement("div"));
      Object.assign(target, { id: "target", style: "height: 400px" });
      window.cluster = embed(target, { load: "eager", view: "terminal", lang: "en" });
      await window.cluster.play();
    });
    const frame = page.frameLocator("#target iframe");
    await frame.locator(".embed").click();
    await run(frame, APPLY);
    await confirm(frame);
    await printed(frame, "namespace/dev created");
    const output = await page.evaluate(() => window.cluster.exec("kubectl apply -f https://files.example/b.yaml"));
    assert.match(output, /^error: unable to read URL.*\nhint: .*paste/);
    assert.equal(requests.length, 1);
  }));
