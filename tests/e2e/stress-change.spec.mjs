// Test this change: from an edit of an applied file to a release that loses no request.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { assertNoSidewaysScroll, FRAGILE, paste, runWith } from "./lib/stress.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, press, see } from "./lib/visitor.mjs";
import { ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** A shop whose rolling update loses no request. */
const SHOP = FRAGILE.replace("        ports:", "        lifecycle: {preStop: {sleep: {seconds: 5}}}\n$&");

/** @param {string} text */
const withMovedPort = (text) => text.replaceAll("8080", "9090");

/** @param {Page} page */
const apply = (page) => press(page, /^Apply$/);

test("apply, move the port, test the change, watch it fail, and take the advice", () =>
  playground.visit({ paused: false }, async (page) => {
    await ready(page);
    await paste(page, SHOP);
    await apply(page);
    await enter(page, "kubectl rollout status deployment shop && sleep 3 && traffic start shop --rate 4");
    await page.locator(".users__count--failed").waitFor();
    assert.equal(await page.locator("#test-change").count(), 0, "nothing has been edited");

    await paste(page, withMovedPort(SHOP));
    await runWith(page, 1, "#test-change");
    await see(page, "#dialog-title", "This change: 1 finding");
    await see(page, ".stress__verdict", "The change: Down in 1 of 1 run");
    await see(page, ".finding__body", "changes from 8080 to 9090");
    await assertAccessible(page);

    await press(page, "Open the worst run");
    await see(page, ".run-bar", "The change · shop · seed 1");
    await see(page, ".app .users__count--failed b", /^[1-9]/);
    await see(page, ".page__right", "9090");

    await press(page, /^Report$/);
    await press(page, "Start with step 1");
    await see(page, ".header", "3 workers");
    await see(page, "#step-guide:focus", "Step 1 of 2");
    await see(page, ".page__right", "Your application");
    await apply(page);
    await see(page, ".step-guide", "Wait for the rollout");
    await see(page, ".step-guide", "Go on once all pods are ready");
    await press(page, "Load the next step");
    await see(page, "#step-guide:focus", "Step 2 of 2");
    await apply(page);
    await see(page, ".step-guide", "Wait for the rollout");
    await see(page, ".step-guide", "You have applied every step");

    await enter(page, "kubectl get endpointslices");
    await see(page, ".terminal__output", /IPv4\s+9090/);
    assert.equal(await page.locator(".users__count--failed b").innerText(), "0");
  }));

test("a Service in another applied file counts", () =>
  playground.visit({ paused: false }, async (page) => {
    const [deployment, service] = SHOP.split("---\n");
    await ready(page);
    await paste(page, deployment);
    await apply(page);
    await press(page, "New file");
    await paste(page, service);
    await apply(page);
    await see(page, ".terminal__output", "service/shop created");
    await press(page, /^deployment.yaml$/);
    await paste(page, withMovedPort(deployment));
    await runWith(page, 1, "#test-change");
    await see(page, ".stress__setup", "Both versions run with untitled.yaml");
    await see(page, ".stress__verdict", "The change: Down");
    await page.setViewportSize(sizes.phone);
    await assertNoSidewaysScroll(page);
  }));
