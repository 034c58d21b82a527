// A visitor's own manifest: no dead end, operations at the object, and a map that holds still.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { assertAccessible } from "./lib/accessibility.mjs";
import { DEFAULT_DEPLOYMENT } from "./lib/examples.mjs";
import { boxes, hidden } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, firstVisit, laptop, press, see, snippetAddress } from "./lib/visitor.mjs";

const visit = firstVisit(playground);
const operate = (page, name) => page.locator(".operations").getByRole("button", { name }).click();
const shop = readFileSync(new URL("shop.yaml", import.meta.url), "utf8");

async function paste(page, text) {
  await press(page, "Run your YAML");
  await page.locator(".editor__field[data-placeholder] .cm-focused").waitFor();
  assert.deepEqual(await hidden(page, ".file-bar__file--on .file-bar__close"), []);
  await page.keyboard.insertText(text);
  await press(page, "Apply");
}

async function runExample(page) {
  await press(page, "Apply");
  await see(page, ".legend__ready", "3/3");
}

test("all that a manifest lacks is named, and one click away", () =>
  visit({}, async (page) => {
    await paste(page, shop);
    for (const need of ["Secret database", "Secret registry", "Zone labels", "ingress-nginx", "MetalLB", "metrics-server"]) {
      await see(page, ".application__problem li", need);
    }
    assert.equal(await page.locator(".application__problem").count(), 1);
    await assertAccessible(page);
    await press(page, "Provide what is missing");
    await see(page, ".legend__ready", "4/4");
    for (const zone of ["zone-a", "zone-b", "zone-c"]) await see(page, `.worker:has-text("${zone}") .pod`, "checkout");
    await page.locator(".application__problem").waitFor({ state: "detached" });
    assert.deepEqual(await page.locator(".legend__name").allInnerTexts(), ["checkout-api"], "add-ons are system pods");
    await assertAccessible(page);

    await page.locator(".legend__entry", { hasText: "checkout-api" }).click();
    await operate(page, "Scale");
    await see(page, ".dialog", "keeps it within 4–10");
    await page.keyboard.type("12\n");
    await see(page, ".terminal__line", "--replicas=12 ");
    await see(page, ".caption", "set the replicas to 10");
    await press(page, "Network");
    await see(page, ".net__ingress", "Ingress checkout-api");
  }));

test("a stand-in image is also written to the file", () =>
  visit({}, async (page) => {
    const spec = 'spec: {containers: [{name: a, image: "registry.example/a:1"}]} # mine';
    await paste(page, `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n${spec}`);
    await press(page, "stand-in image");
    await see(page, ".cm-content", '"registry.internal/a:1"}]} # mine');
  }));

test("a workload and a node have their operations, each with its command", () =>
  visit({}, async (page) => {
    await runExample(page);
    await page.locator(".legend__entry").first().click();
    await operate(page, "Set image");
    await page.locator(".dialog input:invalid").press("Enter");
    await page.locator(".dialog input").fill("httpd:nope");
    await page.keyboard.press("Enter");
    await see(page, ".pod__word", /^(ErrImagePull|ImagePullBackOff)$/);
    await see(page, ".walkthrough", "kubectl set image");
    await page.locator('.legend use[href="#look-waiting"]').waitFor({ state: "attached" });
    await operate(page, "Undo rollout");
    await see(page, ".terminal__line", "rolled back");
    await page.locator(".legend__more").click();
    await page.getByRole("menuitem", { name: "kubectl rollout restart" }).click();
    await see(page, ".terminal__line", "restarted");
    await page.locator("#more-node-3").click();
    await page.getByRole("menuitem", { name: "kubectl drain node-3" }).click();
    await see(page, ".worker__cordon", "SchedulingDisabled");
    await see(page, ".terminal__line:not(.terminal__line--error)", "evicting pod");
    await page.locator(".worker .card__head").last().click();
    await operate(page, "Uncordon");
    await page.locator(".worker__cordon").waitFor({ state: "detached" });
  }));

test("a stopped node counts down to NotReady and to eviction", () =>
  visit({}, async (page) => {
    await runExample(page);
    await enter(page, `kubectl expose deployment ${DEFAULT_DEPLOYMENT} --port=80`);
    await page.locator(".worker .card__head").nth(1).click();
    await see(page, ".answer", /1 pod of yours and \d system pod/);
    await press(page, "Stop node-2");
    await see(page, ".walkthrough", "You stopped node-2");
    await see(page, ".caption", /NotReady in about 0:\d\d/);
    await press(page, "Skip ahead");
    await see(page, ".caption", /Eviction starts in [45]:\d\d/);
    await assertAccessible(page);
    await press(page, "Skip ahead");
    await see(page, ".card--off .pod__word", "Terminating");
    await page.locator(".legend__entry").first().click();
    for (const cause of ["You stopped node-2", "NotReady", "NoExecute", "evicted Pod"]) await see(page, ".walkthrough", cause);
    await press(page, "Network");
    await see(page, ".net__head:has(.badge--off)", "node-2");
  }));

for (const size of [laptop, sizes.desktop]) {
  test(`no card moves on Apply, for a pending pod or for the details (${size.width})`, () =>
    visit({ size }, async (page) => {
      const places = async () => (await boxes(page, ".card")).map(({ box }) => [box.left, box.top, box.right]);
      const before = await places();
      await runExample(page);
      assert.deepEqual(await places(), before);
      await enter(page, `kubectl run a --image=nginx --overrides='{"spec":{"nodeSelector":{"a":"b"}}}'`);
      await page.locator(".lane .pod__face").click();
      await page.locator(".inspector__head").waitFor();
      assert.deepEqual(await places(), before);
    }));
}

test("a branch is named after its change, and its notice offers the comparison", () =>
  visit({}, async (page) => {
    await runExample(page);
    await page.locator(".transport__button--main").click();
    await see(page, ".caption__text", /Ready pods: 3 of 3|started container/);
    await press(page, "Step back");
    await enter(page, `kubectl scale deployment/${DEFAULT_DEPLOYMENT} --replicas=5 -n default`);
    await see(page, "#branch-menu", `1: scale ${DEFAULT_DEPLOYMENT} → 5`);
    await page.locator(".toasts").getByRole("button", { name: "Compare" }).click();
    await page.locator("[data-comparing]").waitFor();
    await page.keyboard.press("Escape");
    await page.locator("[data-comparing]").waitFor({ state: "detached" });
  }));

test("a remedy that is pressed while paused offers to play", () =>
  visit({}, async (page) => {
    await runExample(page);
    await page.locator(".worker .card__head").nth(1).click();
    await press(page, "Stop node-2");
    await page.locator(".transport__button--main").click();
    await page.locator(".application-line--back", { hasText: "problem" }).click();
    await page.locator(".application").getByRole("button", { name: "Start node-2" }).click();
    await page.locator(".toasts").getByRole("button", { name: "Play" }).click();
    await page.locator(".application__problem", { hasText: "node-2" }).waitFor({ state: "detached" });
    await see(page, ".caption__state", "Playing");
  }));

for (const width of [600, 390]) {
  test(`a shared embed opens on its map, and has room for a countdown and for details (${width})`, () =>
    visit({}, async (page) => {
      await runExample(page);
      await page.locator(".worker .card__head").nth(1).click();
      await press(page, "Stop node-2");
      await page.locator("#share-button").click();
      const snippet = await snippetAddress(page);
      await page.setViewportSize({ width, height: 400 });
      await page.goto(snippet);
      await page.locator("#run").click();
      await see(page, ".caption", "NotReady in about");
      assert.equal(await page.locator(".inspector").count(), 0);
      assert.deepEqual(await hidden(page, ".centre__bar button, .legend__ready, .worker .pod", 7), []);
      await page.locator(".worker .pod__face").first().click();
      await page.locator(".answer").waitFor();
      assert.deepEqual(await hidden(page, ".answer, .inspector__head button", 2), []);
      if (width === 600) assert.deepEqual(await hidden(page, ".centre__bar button, .master .card__head", 6), []);
    }));
}

test("in a narrow embed, a pane's tab closes the details that cover it", () =>
  visit({ size: { width: 390, height: 420 }, query: { embed: "1", view: "placement,terminal" } }, async (page) => {
    await page.locator(".worker .card__head").first().click();
    await page.locator(".embed__panel > .inspector").waitFor();
    await press(page, "Terminal");
    await page.locator("#terminal-input:focus").waitFor();
  }));

test("a pod leaves the map also after its workload has changed", () =>
  visit({}, async (page) => {
    await enter(page, "kubectl create deployment web --image=nginx");
    await see(page, ".worker .pod__face", "Running");
    await enter(page, "kubectl delete deployment web --cascade=orphan");
    await see(page, ".terminal__line", '"web" deleted');
    await enter(page, "kubectl delete replicasets --all");
    await page.locator(".worker .pod__face").waitFor({ state: "detached" });
  }));
