// The close-up of a Service: the ways in and out, requests and their hops, and a node's rules.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { example } from "./lib/examples.mjs";
import { inView, violations } from "./lib/layout.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, pause, press, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

/**
 * Returns the link to a cluster in which an example runs.
 * @param {string} name
 */
const running = (name) =>
  link(`cluster kubeadm\nnodes 3\nfile app.yaml <<EOF\n${example(name)}EOF\n$ kubectl apply -f app.yaml\nwait 20s\n`);

test("a Service opens from the map, and a request is followed hop by hop, also to where a wrong selector stops it", () =>
  playground.visit({ size: sizes.laptop, hash: running("caller") }, async (/** @type {Page} */ page) => {
    await ready(page);
    await page.locator('.stored [data-kind="Service"][data-name="web"]').dblclick();
    await see(page, ".net__sheet", "3 of 3 ready");
    assert.deepEqual(await violations(page, [inView(".net__sheet, .drawing__part", 7)]), []);
    await button(page, "Send 20 requests").press("Enter");
    await see(page, ".ask", "20 requests, all succeeded");
    await pause(page);
    const labels = await page.locator(".drawing__part").evaluateAll((all) => all.map((it) => it.ariaLabel));
    assert.equal(labels.reduce((sum, label) => sum + Number(/, \D*(\d+)/.exec(label)?.[1] ?? 0), 0), 20);

    await page.locator(".ask").press("Enter");
    await see(page, ".film", /10\.244\.\d+\.\d+:80/);
    await assertAccessible(page);
    for (const hop of ["The packet reaches web-", "The rules on node-", "CoreDNS resolves web.default"]) {
      await page.locator("#time-back").click();
      await see(page, ".caption__text", hop);
    }

    await run(page, "kubectl set selector service web app=wbe; sleep 2; echo changed", /^changed$/);
    await press(page, "한국어");
    await see(page, ".net__deserted", "셀렉터(app=wbe)와 일치하는 파드가 없습니다.");
    await press(page, "요청 20개 보내기");
    await see(page, ".ask", "요청 20개: 서비스 web의 셀렉터(app=wbe)");
    await pause(page);
    await page.locator(".ask", { hasText: "app=wbe" }).click();
    await page.locator(".film .motion__stop").waitFor({ state: "attached" });
    await assertAccessible(page);
    await run(page, "kubectl set selector service web app=web; sleep 2");
    await page.locator('.drawing__part[aria-label^="web-"]').nth(2).waitFor();
    await page.locator("#network-back").press("Escape");
    await page.locator(".map").waitFor();
  }));

test("without a Service, a phone shows a node's rules, the cluster's DNS and an example", () =>
  playground.visit({ size: sizes.phone, query: { view: "network" } }, async (/** @type {Page} */ page) => {
    await ready(page);
    await idle(page);
    await page.locator("#rules-of-node-1").press("Enter");
    await see(page, ".net__reader .ipt__rule", "kube-dns");
    await page.keyboard.press("Escape");
    await press(page, "Run an example");
    await see(page, ".net__sheet", "app=web");
    await pause(page);
    await page.getByRole("combobox", { name: "Service" }).selectOption("kube-dns.kube-system");
    await see(page, ".net__sheet", "10.96.0.10");
    assert.deepEqual(await violations(page, [inView(".net__sheet, .drawing__part", 3)]), []);
    await assertAccessible(page);
  }));
