// The stress test: from a pasted manifest to its fix, by keyboard, on a phone, in an embed and without a worker.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedSizes } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { assertNoSidewaysScroll, ended, FRAGILE, paste, rows, runWith } from "./lib/stress.mjs";
import { playground, test } from "./lib/test.mjs";
import { press, see } from "./lib/visitor.mjs";
import { eventually, ready } from "./lib/wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The example with one finding: its probe checks only the port. */
const SHALLOW = FRAGILE.replace("        ports:", "        lifecycle: {preStop: {sleep: {seconds: 10}}}\n$&");
const BUDGET = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}
`;
const MANIFEST = SHALLOW + BUDGET;
/** An Ingress that names a missing port, and a workload with more pods than a test takes. */
const FLAWS = `---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec: {defaultBackend: {service: {name: shop, port: {number: 81}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: crowd}
spec:
  replicas: 201
  selector: {matchLabels: {app: crowd}}
  template:
    metadata: {labels: {app: crowd}}
    spec: {containers: [{name: crowd, image: "acme/crowd:1"}]}
`;
const hash = `yaml=${encodeURIComponent(MANIFEST)}`;

test("paste, test, open the worst run, apply the fix, and test again", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await paste(page, MANIFEST);
    await runWith(page, 2);
    await see(page, "#dialog-title", "Stress test: 1 finding");
    await see(page, ".results__row--on", "Down until rolled back in 2 of 2 runs");
    await see(page, ".finding__head", "Warning");
    await see(page, ".finding__before", /Failed requests: [1-9]/);
    await see(page, ".finding__after", "Failed requests: 0");
    assert.equal(await page.locator(".terminal__line, .pod__face").count(), 0, "the cluster is untouched");
    await assertAccessible(page);

    await press(page, "Open the worst run");
    await see(page, ".page__right", "HTTP 500");
    await see(page, ".run-bar", "Broken release · shop · seed");
    await see(page, ".header", "6 workers");

    await press(page, /^Report$/);
    assert.equal(await page.locator(".file-bar__name").innerText(), "deployment.yaml");
    await press(page, "Apply to my file");
    await see(page, ".cm-content", "httpGet");
    await see(page, ".stress__status", "have changed");
    await press(page, "Undo");
    await see(page, ".cm-content", "tcpSocket");
    await press(page, "Apply to my file");
    await press(page, /^Test again$/);
    await see(page, "#dialog-title", "no findings in these runs");

    await page.keyboard.press("Escape");
    await page.goBack();
    await see(page, ".header", "3 workers");
  }));

test("Apply all tests again by itself, says what it changed, and can be undone", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await paste(page, FRAGILE + BUDGET);
    await runWith(page, 1);
    await see(page, "#dialog-title", "2 findings");
    await press(page, "Apply all");
    await page.locator("#stress-run:focus").waitFor();
    await ended(page);
    await see(page, "#dialog-title", "no findings in these runs");
    assert.equal(await page.locator(".stress__edits li").count(), 2);
    await assertAccessible(page);
    await press(page, "Undo");
    await see(page, ".cm-content", "tcpSocket");
    await see(page, ".stress__status", "have changed");
  }));

test("a finding is accepted by keyboard, with a reason that stays text", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await paste(page, MANIFEST);
    await runWith(page, 1);
    await page.locator("#stress-accept").press("Enter");
    await page.locator("#stress-reason:focus").waitFor();
    await page.keyboard.insertText("<b>canary</b>: see #12");
    await page.keyboard.press("Enter");
    await see(page, ".cm-content", "orrery.sim/accept.");
    await ended(page);
    await see(page, ".stress__verdict", "Only findings that you have accepted remain");
    await see(page, ".finding__body", "<b>canary</b>: see #12");
  }));

test("what was not tested comes first, and a finding at rest opens from the list", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await paste(page, MANIFEST + FLAWS);
    await runWith(page, 1);
    await see(page, "#dialog-title", "2 findings, but not everything was tested");
    await see(page, ".stress__untested:first-child", "needs 201 pods");
    assert.deepEqual(await page.locator(".findings .stress__severity").allInnerTexts(), ["Error", "Warning"]);

    await page.locator("#stress-finding-1").click();
    await see(page, ".results__row--on", "Down until rolled back");
    await page.locator("#stress-finding-0").click();
    await see(page, ".finding__head", "Before any disruption");
    assert.equal(await page.locator(".finding .strip").count(), 0, "no run shows it");
    assert.equal(await page.getByRole("button", { name: "Open the worst run" }).count(), 0);
    await assertAccessible(page);

    await page.locator(".assumptions summary").click();
    await page.locator(".assumptions").getByRole("checkbox", { name: "Keep-alive" }).check();
    await see(page, ".stress__status", "have changed");
    await page.locator("#stress-run").click();
    await see(page, ".stress__setup", "Clients keep their connections open");
  }));

test("a refused file shows its line, and a mark opens by keyboard", () =>
  playground.visit({ theme: "dark" }, async (page) => {
    await ready(page);
    await paste(page, MANIFEST.replace("replicas: 3", "replicas: -3"));
    await page.locator("#stress-test").press("Enter");
    await see(page, "[role=alert]", "deployment.yaml:7: The API server refuses Deployment shop");
    await page.keyboard.press("Escape");
    await page.locator("#stress-test:focus").waitFor();

    await paste(page, MANIFEST);
    await page.locator("#stress-test").press("Enter");
    await rows(page, 1);
    await press(page, "Cancel");
    await see(page, "#dialog-title", "Incomplete stress test");
    await see(page, ".results__row", "Not run");
    await assertAccessible(page);
    await page.locator("#stress-row-0").focus();
    for (const key of ["Tab", "End", "ArrowLeft"]) await page.keyboard.press(key);
    await page.locator(".strip:focus").getByRole("option", { name: "Seed 19", selected: true }).waitFor();
    await page.keyboard.press("Enter");
    await see(page, ".header", "6 workers");
    await press(page, "Back to my cluster");
    await see(page, ".header", "3 workers");
  }));

test("on a phone, in Korean and without a worker, a row opens its finding", () =>
  playground.visit(
    {
      lang: "ko",
      size: sizes.phone,
      hash,
      prepare: (/** @type {Page} */ page) => page.addInitScript(() => Reflect.deleteProperty(globalThis, "Worker")),
    },
    async (page) => {
      await page.locator(".pod__face").first().waitFor();
      await page.locator(".panel-bar").getByText("YAML").click();
      await runWith(page, 1);
      await see(page, "#dialog-title", "발견 사항 1건");
      await assertNoSidewaysScroll(page);
      await page.locator("#stress-row-1").click();
      await see(page, "#stress-finding", "결함 있는 앱도 준비성 프로브를 통과함");
      await assertNoSidewaysScroll(page);
      await assertAccessible(page);
      await press(page, "결과 목록으로");
      await page.locator("#stress-row-1:focus").waitFor();
      await page.locator("#stress-finding-0").click();
      await press(page, "결과 목록으로");
      await page.locator("#stress-finding-0:focus").waitFor();
    },
  ));

test("an embed tests its file and shows a run", () =>
  playground.visit({ query: { embed: "1", view: "yaml,placement" }, hash, size: embedSizes[0] }, async (page) => {
    await page.locator(".embed:not([data-booting])").click();
    await runWith(page, 1);
    await assertNoSidewaysScroll(page);
    await page.locator("#stress-row-1").click();
    await press(page, "Open the worst run");
    await eventually(async () => assert.equal(await page.locator(".users__count--failed b:visible").innerText(), "1"));
  }));
