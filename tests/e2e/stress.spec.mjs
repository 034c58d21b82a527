// The stress test: from a manifest or a change to its fix, by keyboard, on a phone and in an embed.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { daily } from "./lib/scope.mjs";
import { apply, button, chooseFromFile, openView, paste, pause, playUntil, pods, press, printed, run, see, setSpeed } from "./lib/screen.mjs";
import { assertNoSidewaysScroll, ended, FRAGILE, rerunWith, rows, startTest } from "./lib/stress.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, ready } from "./lib/wait.mjs";

const withPreStop = (seconds) =>
  FRAGILE.replace("        ports:", `        lifecycle: {preStop: {sleep: {seconds: ${seconds}}}}\n$&`);
const BUDGET = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}
`;
/** The example with one finding: its probe checks only the port. */
const MANIFEST = withPreStop(10) + BUDGET;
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

/** Waits until the editor, which a dialog or Details may cover, has this text. */
const edited = (page, hasText) => page.locator(".cm-content", { hasText }).waitFor({ state: "attached" });

/** Asserts the number of workers, which tells a test's cluster from the user's. */
async function assertWorkers(page, count) {
  await ready(page);
  await page.locator("#main-menu").click();
  await see(page, ".menu__title", `${count} workers`);
  await page.locator(".menu :focus").press("Escape");
}

/** Gives the page two cores. Every second worker panics at its sixth message. */
function loseWorkers() {
  const counts = { started: 0, panicked: 0 };
  class Mortal extends Worker {
    left = ++counts.started % 2 ? Infinity : 6;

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

test("a test outlives a worker, shows its worst run, and its fixes can be applied and undone", () =>
  playground.visit({ prepare: (page) => page.addInitScript(loseWorkers) }, async (page) => {
    await ready(page);
    await paste(page, FRAGILE + BUDGET);
    await startTest(page);
    await rerunWith(page, 2);
    await see(page, "#dialog-title", "Stress test: 2 findings");
    const { started, panicked } = await page.evaluate(() => globalThis.counts);
    assert.equal(started, 4, "two for the canceled test, and two for the next");
    assert.ok(panicked > 0);
    await eventually(() => assert.equal(page.workers().length, 1));

    await page.locator("#stress-row-1").click();
    await see(page, ".results__row--on", "Down until rolled back in 2 of 2 runs");
    await see(page, ".finding__head", "Warning");
    await see(page, ".finding__before", /Failed requests: [1-9]/);
    await see(page, ".finding__after", "Failed requests: 0");
    assert.equal(await page.locator(".terminal__line, .pod-card").count(), 0, "the cluster is untouched");
    await assertAccessible(page);

    await press(page, "Open the worst run");
    await see(page, ".run-bar", "Broken release · shop · seed");
    await see(page, ".page__details", "HTTP 500");
    await assertWorkers(page, 6);

    await press(page, "Report");
    assert.equal(await page.locator(".file-bar__name").textContent(), "deployment.yaml");
    await press(page, "Apply to my file");
    await edited(page, "httpGet");
    await see(page, ".stress__status", "have changed");
    await press(page, "Undo");
    await edited(page, "tcpSocket");

    await press(page, /^Apply all/);
    await page.locator("#stress-run:focus").waitFor();
    await ended(page);
    await see(page, "#dialog-title", "no findings in these runs");
    assert.equal(await page.locator(".stress__edits li").count(), 2);
    await assertAccessible(page);
    await press(page, "Undo");
    await edited(page, "tcpSocket");
    await see(page, ".stress__status", "have changed");

    await page.keyboard.press("Escape");
    await page.goBack();
    await page.locator(".run-bar").waitFor({ state: "detached" });
    await assertWorkers(page, 3);
  }));

test("a report says what was refused, untested or canceled, and a run opens by keyboard", daily, () =>
  playground.visit({ theme: "dark" }, async (page) => {
    await ready(page);
    await paste(page, MANIFEST.replace("replicas: 3", "replicas: -3"));
    await startTest(page);
    await see(page, "[role=alert]", "deployment.yaml:7: The API server refuses Deployment shop");
    await page.keyboard.press("Escape");
    await page.locator("#main-menu:focus").waitFor();

    await paste(page, MANIFEST + FLAWS);
    await startTest(page);
    await rerunWith(page, 1);
    await see(page, "#dialog-title", "2 findings, but not everything was tested");
    await see(page, ".stress__untested:first-child", "needs 201 pods");
    assert.deepEqual(await page.locator(".findings .stress__severity").allInnerTexts(), ["Error", "Warning"]);
    await see(page, "#stress-finding-0", "Broken · Before any disruption");
    await see(page, "#stress-finding-1", "Fragile · In 1 run");
    await page.locator("#stress-finding-1").click();
    await see(page, ".results__row--on", "Down until rolled back");
    await page.locator("#stress-finding-0").click();
    await see(page, ".finding__head", "Before any disruption");
    assert.equal(await page.locator(".finding .strip").count(), 0, "no run shows it");
    assert.equal(await button(page, "Open the worst run").count(), 0);
    await assertAccessible(page);

    await page.locator(".assumptions summary").click();
    await page.locator(".assumptions").getByRole("checkbox", { name: "Keep-alive" }).check();
    await see(page, ".stress__status", "have changed");
    await page.getByRole("spinbutton", { name: "Seeds" }).fill("8");
    await page.locator("#stress-run").click();
    await see(page, ".stress__setup", "Clients keep their connections open");
    await rows(page, 1);
    await press(page, "Cancel");
    await see(page, "#dialog-title", "Incomplete stress test");
    await see(page, ".results__row", "Not run");
    await assertAccessible(page);
    await page.locator("#stress-row-0").focus();
    for (const key of ["Tab", "End", "ArrowLeft"]) await page.keyboard.press(key);
    await page.locator(".strip:focus").getByRole("option", { name: "Seed 7", selected: true }).waitFor();
    await page.keyboard.press("Enter");
    await see(page, ".run-bar", "seed 7");
    await press(page, "Back to my cluster");
    await page.locator(".run-bar").waitFor({ state: "detached" });
    await assertWorkers(page, 3);
  }));

test("on a phone, in Korean and without a worker, a finding opens and is accepted with a reason", daily, () => {
  const prepare = (page) => page.addInitScript(() => Reflect.deleteProperty(globalThis, "Worker"));
  return playground.visit({ lang: "ko", size: sizes.phone, hash, prepare }, async (page) => {
    await pods(page).first().waitFor();
    await page.locator("#tab-editor").click();
    await startTest(page);
    await rerunWith(page, 1);
    await see(page, "#dialog-title", "발견 사항 1건");
    for (const opener of ["#stress-row-1", "#stress-finding-0"]) {
      await assertNoSidewaysScroll(page);
      await page.locator(opener).click();
      await see(page, "#stress-finding", "결함 있는 앱도 readiness 프로브를 통과함");
      await assertNoSidewaysScroll(page);
      await press(page, "결과 목록으로");
      await page.locator(`${opener}:focus`).waitFor();
    }

    await page.keyboard.press("Enter");
    await page.locator("#stress-accept").press("Enter");
    await page.locator("#stress-reason:focus").fill("<b>canary</b>: see #12");
    await assertAccessible(page);
    await page.keyboard.press("Enter");
    await edited(page, "orrery.sim/accept.");
    await ended(page);
    await page.setViewportSize(sizes.desktop);
    await see(page, ".stress__verdict", "허용");
    await see(page, ".finding__body", "<b>canary</b>: see #12");
  });
});

test("an embed tests its file and shows a run", () =>
  playground.visit({ query: { embed: "1", view: "yaml,placement" }, hash, size: { width: 600, height: 400 } }, async (page) => {
    await page.locator(".embed:not([data-booting])").click();
    await page.locator("#stress-test").click();
    await rerunWith(page, 1);
    await assertNoSidewaysScroll(page);
    await page.locator("#stress-row-1").click();
    await press(page, "Open the worst run");
    await see(page, ".users__count--failed b:visible", /^1$/);
  }));

const SHOP = withPreStop(5);
const withMovedPort = (text) => text.replaceAll("8080", "9090");

test("a change of port fails its test, and the advice releases it without a failed request", daily, () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await apply(page, SHOP);
    await setSpeed(page, 5);
    await run(page, "kubectl rollout status deployment shop && sleep 3 && traffic start shop --rate 4");
    await openView(page, "App");
    await playUntil(page, page.locator(".users__count--failed"));
    assert.equal(await page.locator("#test-change").count(), 0, "nothing has been edited");

    await paste(page, withMovedPort(SHOP));
    await page.locator("#test-change").click();
    await rerunWith(page, 1);
    await see(page, "#dialog-title", "This change: 1 finding");
    await see(page, ".stress__verdict", "The change: Down in 1 of 1 run");
    await see(page, ".finding__body", "changes from 8080 to 9090");
    await assertAccessible(page);

    await press(page, "Open the worst run");
    await see(page, ".run-bar", "The change · shop · seed 1");
    await see(page, ".users__count--failed b", /^[1-9]/);
    await see(page, ".page__details", "9090");

    await press(page, "Report");
    await press(page, "Start with step 1");
    await see(page, "#step-guide:focus", "Step 1 of 2");
    await assertWorkers(page, 3);
    await pause(page);
    await setSpeed(page, 10);
    await apply(page);
    await see(page, ".step-guide", "Wait for the rollout");
    await playUntil(page, page.locator(".step-guide", { hasText: "Go on once all pods are ready" }));
    await press(page, "Load the next step");
    await see(page, "#step-guide:focus", "Step 2 of 2");
    await apply(page);
    await see(page, ".step-guide", "Wait for the rollout");
    await playUntil(page, page.locator(".step-guide", { hasText: "You have applied every step" }));
    await run(page, "kubectl get endpointslices", /IPv4\s+9090/);
    assert.equal(await page.locator(".users__count--failed b").innerText(), "0");
  }));

test("the test of a change includes a Service from another applied file", daily, () =>
  playground.visit({}, async (page) => {
    const [deployment, service] = SHOP.split("---\n");
    await ready(page);
    await apply(page, deployment);
    await chooseFromFile(page, "New file");
    await apply(page, service);
    await printed(page, "service/shop created");
    await chooseFromFile(page, /^deployment.yaml$/);
    // With the same image, the program would stay on its old port.
    await paste(page, withMovedPort(deployment).replace("shop:v1", "shop:v2"));
    await page.locator("#test-change").click();
    await rerunWith(page, 1);
    await see(page, ".stress__setup", "Both versions run with untitled.yaml");
    await see(page, ".stress__verdict", "The change: Down");
    await page.setViewportSize(sizes.phone);
    await assertNoSidewaysScroll(page);
  }));
