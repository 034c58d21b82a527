// The architecture on the map: each worker's components, system pods, the crown, and full nodes.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const uiText = {
  en: {
    theme: "light",
    states: { running: "running", down: "down", failed: "failed", leader: "leader" },
    stop: (name) => `Stop ${name}`,
    start: (name) => `Start ${name}`,
    outage: /nothing starts, restarts or reports them/,
    components: "Show all components",
    system: "System pods",
    table: "Table",
    columns: ["IP", "Node"],
  },
  ko: {
    theme: "dark",
    states: { running: "실행 중", down: "중지됨", failed: "실패", leader: "리더" },
    stop: (name) => `${name} 중지`,
    start: (name) => `${name} 시작`,
    outage: /시작, 재시작, 상태 보고는 멈춥니다/,
    components: "모든 컴포넌트 표시",
    system: "시스템 파드",
    table: "표",
    columns: ["IP", "노드"],
  },
};

const COMPONENTS = ["#map-kubelet-node-1", "#map-runtime-node-2", "#map-kube-proxy-node-3"];

/** Waits until each of `COMPONENTS` has `state`. */
const waitForStates = (page, state) =>
  eventually(async () => {
    const states = COMPONENTS.map((id) => page.locator(`${id} .part__state`).textContent());
    assert.deepEqual(await Promise.all(states), [state, state, state]);
  });

const button = (page, name) => page.locator(".inspector").getByRole("button", { name });

/** Opens the trace of the command that contains `text`, and goes to the step titled `title`. */
async function goToStep(page, text, title) {
  await page.locator(".terminal__line", { hasText: text }).locator(".terminal__follow").click();
  await idle(page);
  await page.locator(".walkthrough__go", { hasText: title }).first().click();
  await idle(page);
  return page.locator(".walkthrough__step--now .disc").innerText();
}

for (const [lang, ui] of twins(Object.entries(uiText))) {
  /** Opens the default cluster after `actions`, which are lines of a script. */
  const visit = (actions, body) => {
    const hash = actions && link(`cluster teaching\nseed 7\n${actions}\n`);
    return playground.visit({ lang, theme: ui.theme, hash }, async (page) => {
      await ready(page);
      await page.locator("#map-kubelet-node-3").waitFor();
      await idle(page);
      await body(page);
    });
  };

  test(`a worker's components stop, stay stopped after a reload, and start (${lang})`, () =>
    visit("", async (page) => {
      const showAll = async () => {
        await page.locator("#more-node-1").click();
        await page.getByRole("menuitem", { name: ui.components }).click();
      };
      assert.equal(await page.locator(".worker .part").count(), 3, "only the kubelets");
      await showAll();
      await waitForStates(page, ui.states.running);
      await page.locator("#map-host-node-1").focus();
      await page.keyboard.press("ArrowRight");
      await page.keyboard.press("Enter");
      await button(page, ui.stop("kubelet")).press("Enter");
      await page.locator(".inspector").getByText(ui.outage).waitFor();
      await assertAccessible(page);
      await page.locator(COMPONENTS[1]).click({ button: "right" });
      await page.getByRole("menuitem", { name: ui.stop("containerd") }).click();
      await page.locator("#more-node-3").click();
      await page.getByRole("menuitem", { name: ui.stop("kube-proxy") }).click();
      await waitForStates(page, ui.states.down);
      assert.equal(await page.locator(".card--off, .badge").count(), 0, "every machine is on");

      await page.reload();
      await ready(page);
      await waitForStates(page, ui.states.down);
      await showAll();
      for (const [index, name] of ["kubelet", "containerd", "kube-proxy"].entries()) {
        await page.locator(COMPONENTS[index]).click();
        await button(page, ui.start(name)).click();
      }
      // kube-proxy needs some simulated time to sync its rules.
      await page.locator(".transport__button--main").click();
      await waitForStates(page, ui.states.running);
    }));

  const breakKubelet = "$ ssh node-1 'rm /var/lib/kubelet/config.yaml; systemctl restart kubelet'";
  test(`a node whose kubelet fails is NotReady, not off (${lang})`, () =>
    visit(`${breakKubelet}\nwait 60s`, async (page) => {
      await page.locator("#map-host-node-1", { hasText: "NotReady" }).waitFor();
      assert.equal(await page.locator(".card--off, .badge").count(), 0);
      const states = await page.locator(".worker").first().locator(".part__state").allInnerTexts();
      assert.deepEqual(states, [ui.states.failed]);
    }));

  const deploy = "$ kubectl create deployment web --image=nginx\nwait 10s";
  test(`components light up and are numbered in a trace (${lang})`, () =>
    visit(`${deploy}\n$ kubectl expose deployment web --port=80\nwait 5s`, async (page) => {
      const lit = async (step) => {
        const parts = page.locator(".worker .part--acting");
        const numbers = await parts.locator(".disc").allInnerTexts();
        assert.deepEqual([...new Set(numbers)], [step]);
        return parts.locator(".part__name").allInnerTexts();
      };
      const synced = await goToStep(page, "expose", "kube-proxy");
      assert.deepEqual(await lit(synced), ["kube-proxy", "kube-proxy", "kube-proxy"]);
      await page.keyboard.press("Escape");
      const started = await goToStep(page, "create deployment", "kubelet");
      assert.deepEqual(await lit(started), ["kubelet", "containerd"]);
    }));

  test(`the crown is on etcd, system pods are optional, the table has IPs (${lang})`, () =>
    visit(deploy, async (page) => {
      const crowns = page.locator('.canvas use[href="#i-crown"]');
      const leader = page.locator('.part[id^="map-etcd"]', { hasText: ui.states.leader });
      assert.deepEqual([await crowns.count(), await leader.locator(".icon").count()], [1, 1]);

      const pods = page.locator(".card .pod .pod__name");
      await pods.first().waitFor();
      assert.equal(await pods.count(), 1);
      const toggle = page.getByRole("button", { name: ui.system });
      await toggle.press("Enter");
      await pods.filter({ hasText: "core" }).nth(1).waitFor();
      assert.equal(await pods.count(), 1 + 2 + 6, "web, CoreDNS, and kube-proxy on every node");
      await assertAccessible(page);
      await toggle.press("Enter");
      await pods.nth(1).waitFor({ state: "detached" });

      await page.getByText(ui.table, { exact: true }).click();
      await page.locator(".stage__table").waitFor();
      const headers = await page.locator(".stage__table th").allInnerTexts();
      const cells = await page.locator("tr", { hasText: "web-" }).locator("td").allInnerTexts();
      const [ip, node] = ui.columns.map((name) => cells[headers.indexOf(name)]);
      assert.match(`${ip} ${node}`, /^10\.244\.\d+\.\d+ node-\d$/);
    }));

  const fill = `$ kubectl cordon node-2 node-3
$ kubectl create deployment web --image=nginx --replicas=100
wait 20s`;
  test(`a node with 100 pods shows a dot for each (${lang})`, () =>
    visit(fill, async (page) => {
      await page.locator(".worker .pod").nth(99).waitFor();
      for (const size of [sizes.desktop, { width: 1280, height: 720 }, sizes.phone]) {
        await resize(page, size);
        assert.deepEqual(await hidden(page, ".worker .pod .look", 100), [], String(size.width));
      }
    }));
}
