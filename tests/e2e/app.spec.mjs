// The App view: following a failure to its root cause, changing a call, and the layout.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, press, see } from "./lib/visitor.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const conformance = process.env.ORRERY_CONFORMANCE;
const read = (path) => readFileSync(join(conformance, path), "utf8");
const needs = (path) => test.skip(!conformance || !existsSync(join(conformance, path)), "set ORRERY_CONFORMANCE");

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
const SHOP = tier("api", 8080, "{name: DB_HOST, value: db}") + tier("db", 5432) + tier("search", 8080);

const outage = (cluster = "cluster teaching") =>
  link(`# shop
${cluster}
file shop.yaml <<EOF
${SHOP}EOF
$ kubectl apply -f shop.yaml
wait 30s
$ traffic start api
wait 2s
$ kubectl scale deployment db --replicas=0
wait 8s
`);

const query = { view: "app" };
const places = (page) => page.locator(".app-card").evaluateAll((all) => all.map((it) => it.style.cssText));
const movingDots = (page) =>
  page.evaluate(() => document.getAnimations().filter((it) => it.animationName === "app-trip").length);

/** Runs in the page. Returns the cards that overlap or overflow, or that an edge or a label crosses. */
function findCollisions() {
  const found = new Set();
  const overlap = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
  const points = [];
  for (const path of document.querySelectorAll(".app-edge__lines path")) {
    const length = path.getTotalLength();
    const matrix = path.ownerSVGElement.getScreenCTM();
    if (length === 0) found.add("an edge has no line");
    for (let at = 0; at < length; at += 12) {
      const { x, y } = path.getPointAtLength(at).matrixTransform(matrix);
      points.push({ left: x, right: x, top: y, bottom: y });
    }
  }
  for (const card of document.querySelectorAll(".app-card")) {
    const box = card.getBoundingClientRect();
    const name = card.ariaLabel;
    if (points.some((point) => overlap(point, box))) found.add(`an edge crosses ${name}`);
    for (const other of document.querySelectorAll(".app-card, .app-edge__label")) {
      if (other !== card && overlap(box, other.getBoundingClientRect())) found.add(`${other.textContent} covers ${name}`);
    }
    for (const part of card.querySelectorAll(".app-card__head > *, .app-card__kind, .app-card__tiles > *, .app-chip")) {
      const { width, right, bottom } = part.getBoundingClientRect();
      if (width > 0 && (right > box.right || bottom > box.bottom)) found.add(`${part.textContent} overflows ${name}`);
    }
  }
  return [...found];
}

test("a pasted shop loses its database, shows the root cause, and recovers", () => {
  needs("pastes/4-three-tier.yaml");
  return playground.visit({ paused: false, motion: "no-preference" }, async (page) => {
    await ready(page);
    await press(page, "Run your YAML");
    await page.locator(".editor__field[data-placeholder] .cm-focused").waitFor();
    await page.keyboard.insertText(read("pastes/4-three-tier.yaml"));
    await press(page, "Apply");
    await press(page, "Open the App view");
    await page.locator("#problem-line").click();
    await press(page, "Provide what is missing");
    await page.locator(".application__close button").click();
    await see(page, ".caption", "3 of 3");
    await page.locator(".app-card--entry .app-tile[data-state=ready]").waitFor();
    const before = await places(page);

    await page.getByRole("switch", { name: "Users" }).click();
    await page.getByRole("menu").getByText("ingress/shop", { exact: true }).click();
    await see(page, ".caption", "Requests are being answered");
    await see(page, ".app-edge--active .app-edge__label", "/api");
    await eventually(async () => assert.equal(await movingDots(page), 5));

    await enter(page, "kubectl scale deployment postgres -n shop --replicas=0");
    await see(page, ".caption", /% of requests fail. postgres has no ready pod/);
    await see(page, ".app-card--cause", "Scaled to 0");
    assert.deepEqual(await places(page), before);
    await press(page, "Root cause");
    await see(page, ".failure__cause", "postgres");
    await idle(page);
    assert.equal(await movingDots(page), 0);
    await assertAccessible(page);

    await page.locator(".failure").getByRole("button", { name: "Close" }).click();
    await enter(page, "kubectl scale deployment postgres -n shop --replicas=1");
    await page.getByRole("button", { name: "Play", exact: true }).first().click();
    await see(page, ".caption", "Requests are being answered");
    assert.equal(await page.locator(".app-card--cause, .app-edge--failing").count(), 0);
    assert.deepEqual(await places(page), before);
  });
});

test("by keyboard, a call becomes optional and another is added", () =>
  playground.visit({ query, hash: outage() }, async (page) => {
    await ready(page);
    await see(page, ".caption", "Every request fails");
    await page.locator(".app-card__name", { hasText: "api" }).press("ArrowRight");
    await see(page, ".app-card__name:focus", "db");

    await page.getByRole("button", { name: "Call from api to db" }).press("Enter");
    await see(page, ".app-calls:focus", "shop.yaml, line 15");
    await assertAccessible(page);
    await page.getByRole("button", { name: "Optional", exact: true }).press("Enter");
    await see(page, ".app-calls [aria-pressed=true]:focus", "Optional");
    await see(page, ".caption", "some of their calls fail");
    await see(page, ".cm-content", "db:5432 optional");
    await page.keyboard.press("Escape");
    await page.locator(".app-edge__label:focus").waitFor();

    await page.getByRole("button", { name: "Calls of api" }).press("Enter");
    await page.locator(".app-calls:focus").waitFor();
    await page.getByRole("button", { name: "Add a call" }).press("Enter");
    await see(page, ".app-edge--active .app-edge__label", "Call from api to search");
    await page.keyboard.press("Escape");
    await page.getByRole("radio", { name: "Table" }).press("Enter");
    await see(page, ".app__table td", /db · Declared · Optional · \d+\/s · all fail/);
    await assertAccessible(page);
  }));

test("an embed is compact and folds the cards that no request reaches", () =>
  playground.visit({ query: { ...query, embed: 1 }, size: { width: 600, height: 400 }, hash: outage() }, async (page) => {
    await see(page, "[data-form=compact] .app-card--cause", "db");
    assert.equal(await page.locator(".app-card").count(), 3);
    await press(page, "1 more");
    await see(page, ".app-card", "search");
    assert.deepEqual(await page.evaluate(findCollisions), []);
  }));

test("a phone shows the root cause, with the engine in a worker (ko, dark)", () => {
  const hash = outage("cluster teaching\nnodes 21");
  return playground.visit({ lang: "ko", theme: "dark", size: sizes.phone, query, hash }, async (page) => {
    await see(page, "[data-form=phone] .app-card--cause", "근본 원인");
    assert.equal(page.workers().length, 1);
    await press(page, "api에서 db로 가는 호출");
    await see(page, ".app-calls", "15행");
    await assertAccessible(page);
  });
});

test("in real applications, no card overlaps or overflows and no edge crosses a card", async () => {
  needs("calls/apps.tsv");
  test.slow();
  const rows = read("calls/apps.tsv").split("\n").map((line) => line.split("\t"));
  const apps = rows.filter(([name]) => existsSync(join(conformance, `calls/manifests/${name}.yaml`)));
  assert.ok(apps.length > 0);
  for (const { 0: name, 5: namespace } of apps) {
    const hash = link(`# ${name}
cluster teaching
file app.yaml <<EOF
${read(`calls/manifests/${name}.yaml`)}
EOF
$ kubectl create namespace ${namespace}
$ kubectl apply -f app.yaml -n ${namespace}
wait 20s
`);
    await playground.visit({ query, hash }, async (page) => {
      await page.locator(".app-card--workload").first().waitFor();
      await page.setViewportSize(sizes.desktop);
      const findOverflow = (port) => [port.scrollWidth - port.clientWidth, port.scrollHeight - port.clientHeight];
      await eventually(async () => assert.deepEqual(await page.locator(".app__port").evaluate(findOverflow), [0, 0], name));
      for (const [form, size] of Object.entries({ full: { width: 2560, height: 1440 }, compact: sizes.tablet, phone: sizes.phone })) {
        await page.setViewportSize(size);
        await page.locator(`.app__frame[data-form=${form}]`).waitFor();
        await idle(page);
        assert.deepEqual(await page.evaluate(findCollisions), [], `${name}, ${form}`);
      }
    });
  }
});
