// The App view: sending users, following a failure to its cause, changing a call, and the layout.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { overlapping, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, chooseFrom, openView, pause, play, playUntil, pods, press, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

/**
 * @param {string} name
 * @param {number} port
 */
const tier = (name, port, env = "") => `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:
      containers:
      - name: main
        image: acme/${name}:1
        ports: [{containerPort: ${port}}]
        env: [${env}]
---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [{port: ${port}}]}
`;
const THREE_TIERS = tier("api", 8080, "{name: DB_HOST, value: db}") + tier("db", 5432) + tier("search", 8080);
const PROBED = tier("shop", 8080)
  .replace("env: []", "readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}")
  .replace("spec:\n", "spec:\n  replicas: 3\n");
const OUTAGE = "$ traffic start api\nwait 2s\n$ kubectl scale deployment db --replicas=0\nwait 5s";

/**
 * Returns the link of a session that applies a manifest and then runs a script.
 * @param {string} manifest
 * @param {string} script
 */
const session = (manifest, script, cluster = "cluster teaching") =>
  link(`# shop\n${cluster}\nfile shop.yaml <<EOF\n${manifest}EOF\n$ kubectl apply -f shop.yaml\nwait 20s\n${script}\n`);

/**
 * @param {Page} page
 * @param {"answered" | "failed"} kind
 */
const counted = async (page, kind) => Number(await page.locator(`.users__count--${kind} b`).innerText());

/** @param {Page} page */
const places = (page) =>
  page.locator(".app-card, .app-node").evaluateAll((all) => all.map((it) => JSON.stringify(it.getBoundingClientRect())));

/**
 * Returns the texts of the elements that are not wholly within the App view.
 * @param {Page} page
 * @param {string} selector
 */
const cutOff = (page, selector) =>
  page.locator(".app").evaluate((app, wanted) => {
    const frame = app.getBoundingClientRect();
    const isCut = (/** @type {DOMRect} */ box) =>
      box.left < frame.left || box.right > frame.right || box.top < frame.top || box.bottom > frame.bottom;
    return [...app.querySelectorAll(wanted)].filter((it) => isCut(it.getBoundingClientRect())).map((it) => it.textContent);
  }, selector);

/**
 * Plays until more requests are answered. The pods' counts must follow without being drawn anew.
 * @param {Page} page
 */
async function assertOnlyCountsChange(page) {
  const changed = await page.locator(".pod-card__service").first().evaluateHandle((counts) => {
    const names = [];
    const observer = new MutationObserver((all) => names.push(...all.map((it) => it.attributeName)));
    observer.observe(counts, { attributes: true });
    return names;
  });
  const before = await counted(page, "answered");
  await play(page);
  await eventually(async () => assert.ok((await counted(page, "answered")) > before + 20));
  await pause(page);
  assert.deepEqual(await changed.jsonValue(), []);
}

test("Send users gives a ReplicaSet a Service, and a node port lets them in from outside", () => {
  const manifest = PROBED.slice(0, PROBED.lastIndexOf("---")).replace("Deployment", "ReplicaSet");
  return playground.visit({ query: { view: "app" }, hash: session(manifest, "") }, async (page) => {
    await see(page, ".users", "replicaset/shop gets a Service first");
    await press(page.locator(".app"), "Send users");
    await playUntil(page, page.locator(".app-node__rate"));
    await see(page, ".app-card--users", "inside");
    await see(page, ".app-card", "3 ready endpoints");
    assert.equal((await page.locator(".app-wires__endpoints").getAttribute("d"))?.match(/M/g)?.length, 3);
    await assertOnlyCountsChange(page);
    await chooseFrom(page, "#users-rate", /^5 requests/);
    await see(page, "#users-rate", /^5 requests/);
    await page.locator(".app").getByRole("button", { name: "Send users", pressed: true }).click();
    await run(page, `kubectl patch service shop -p '{"spec":{"type":"NodePort"}}'`);
    await see(page, ".app-card--users", "outside");
    await see(page, ".app-node", /node port 3\d{4}/);

    await run(page, "kubectl cordon node-1 node-2 node-3; kubectl scale replicaset shop --replicas=4");
    await playUntil(page, page.locator("button.app-pill"));
    await resize(page, sizes.phone);
    await page.locator("#tab-centre").click();
    await page.locator(".app-card__calls").first().waitFor();
    await idle(page);
    assert.deepEqual(await overlapping(page, ".app-pill", ".app-card__calls"), []);
  });
});

test("a link with users opens App, where a rollout's failures are fixed, and one shared from Cluster opens Cluster", () => {
  const script = "$ traffic start shop\nwait 2s\n$ kubectl rollout restart deployment shop\nwait 12s";
  return playground.visit({ size: sizes.laptop, hash: session(PROBED, script) }, async (page) => {
    await see(page, ".app-node .pod-probe", "Readiness");
    await idle(page);
    const failed = await counted(page, "failed");
    const before = await places(page);
    await page.locator(".users__count--failed").click();
    await see(page, ".failure__cause", "was still sending");
    assert.deepEqual(await places(page), before);
    await press(page, "Add the sleep and replay");
    await see(page, ".toasts", `Failed requests: 0, and ${failed} without it`);
    await eventually(async () => assert.equal(await counted(page, "failed"), 0));
    await openView(page, "Cluster");
    await page.locator(".map").waitFor();
    assert.equal(await page.locator(".users").count(), 0);

    await page.locator("#share-button").click();
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await press(page, "Copy link");
    await button(page, "Copied").waitFor();
    const address = await page.evaluate(() => navigator.clipboard.readText());
    await page.goto("about:blank");
    await page.goto(address);
    await pods(page, "ready").nth(2).waitFor();
    await idle(page);
    assert.equal(await page.locator(".header__view[aria-current]").innerText(), "Cluster");
  });
});

test("an embed of Placement shows the requests to a node that is off, and the loss of quorum", () => {
  const script = "$ traffic start shop --from node-2\npower off node-1\npower off master-1\npower off master-2\nwait 8s";
  const options = { query: { embed: "1", view: "placement" }, size: { width: 700, height: 420 } };
  return playground.visit({ ...options, hash: session(PROBED, script) }, async (page) => {
    await see(page, '[data-node="node-1"] .app-node__case', "off");
    await see(page, '[data-node="node-1"] .app-node__head', "time out");
    await see(page, ".app__note", "etcd has no leader");
    await eventually(async () => assert.deepEqual(await cutOff(page, ".app-node, .app-card, .users__count"), []));
    await assertAccessible(page);
  });
});

test("a teacher's lesson that shows Placement has App in the steps with users", () => {
  const lesson = `# Users
cluster teaching
$ kubectl create deployment web --image=nginx --replicas=2
$ kubectl expose deployment web --port=80
wait 20s
beat Quiet
show placement
wait 1s
beat Busy
show only containers labels endpoints
show highlight labels
$ traffic start web
wait 2s
`;
  return playground.visit({ hash: `lesson=${encodeURIComponent(lesson)}` }, async (page) => {
    const player = page.locator(".player");
    await press(player, "Next");
    await see(page, ".app-card__part.cited", "app=web");
    await see(page, ".app-node .pod-label", "app=web");
    await page.locator('.app .pod__face[tabindex="0"]').press("ArrowRight");
    await pods(page).nth(1).locator(":focus").waitFor();
    await press(player, "Back");
    await page.locator(".map").waitFor();
  });
});

test("three tiers lose their database without moving a card, and their calls are changed by keyboard", () =>
  playground.visit({ size: sizes.laptop, hash: session(THREE_TIERS, "$ traffic start api\nwait 2s") }, async (page) => {
    await see(page, ".caption", "Requests are being answered");
    await see(page, ".app-tile", /node-\d/);
    await run(page, "kubectl get deployment db", "1/1");
    await idle(page);
    const before = await places(page);
    await run(page, "kubectl scale deployment db --replicas=0");
    await playUntil(page, page.locator(".app-card--cause", { hasText: "Scaled to 0" }));
    await press(page.locator(".app-card--cause"), "Why");
    await see(page, ".failure__cause", "db");
    assert.deepEqual(await places(page), before);

    await page.locator("#details-back").click();
    await playUntil(page, page.locator(".caption", { hasText: "Every request fails" }));
    await page.locator(".app-card__name", { hasText: "api" }).press("ArrowRight");
    await see(page, ".app-card__name:focus", "db");
    await page.getByRole("button", { name: "Call from api to db" }).press("Enter");
    await see(page, ".app-calls:focus .quoted-line", "shop.yaml · Deployment api 15");
    await button(page, "Optional").press("Enter");
    await see(page, ".caption", "some of their calls fail");
    await see(page, ".cm-content", "db:5432 optional");
    await page.keyboard.press("Escape");
    await page.locator(".app-edge__label:focus").waitFor();
    await button(page, "Calls of api").press("Enter");
    await page.locator(".app-calls:focus").waitFor();
    await button(page, "Add a call").press("Enter");
    await see(page, ".app-edge--active .app-edge__label", "Call from api to search");
    await page.keyboard.press("Escape");
    await chooseFrom(page, "#main-menu", /table/i);
    await see(page, ".app__table td", /db · Declared · Optional · \d+\/s · all fail/);
    await press(page, "Show as a picture");
    await pods(page).first().dblclick();
    await page.locator(".close-up").waitFor();
  }));

test("a phone scrolls to the cause of a failure, with the engine in a worker (ko, dark)", () => {
  const fronts = tier("web", 80, "{name: CART_URL, value: 'http://cart'}") + tier("cart", 80, "{name: API_URL, value: 'http://api:8080'}");
  const hash = session(THREE_TIERS + fronts, OUTAGE.replace("api", "web"), "cluster teaching\nnodes 21");
  return playground.visit({ lang: "ko", theme: "dark", size: { width: 390, height: 700 }, query: { view: "app" }, hash }, async (page) => {
    await see(page, "[data-form=phone] .app-card--cause", "원인 보기");
    assert.equal(page.workers().length, 1);
    await eventually(async () => assert.deepEqual(await cutOff(page, ".app-card--cause, .users__count"), []));
    await assertAccessible(page);
  });
});
