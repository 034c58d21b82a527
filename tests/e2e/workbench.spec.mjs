// The workbench: the first screen, the layouts, the editor as `vi`, and a whole lab by keyboard.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, overlapping, resize } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const laptop = { width: 1280, height: 720 };
const languages = [
  { lang: "en", theme: "light", name: /Kubernetes/, save: "Save and close", trace: "Trace" },
  { lang: "ko", theme: "dark", name: /쿠버네티스/, save: "저장하고 닫기", trace: "추적" },
];
const fileMenu = { en: [/^New cluster/, /^Open/, /^Save as file/], ko: [/^새 클러스터/, /^열기/, /^파일로 저장/] };

const input = (page) => page.locator("#terminal-input");
const line = (page, text) => page.locator(".terminal__line", { hasText: text }).last();
const layout = (page) => page.locator(".page").getAttribute("data-layout");
const focused = (page, selector) => page.locator(selector).and(page.locator(":focus")).waitFor();
const playing = (page) => page.locator(".caption__state--playing");

function visit(options, body) {
  return playground.visit({ size: laptop, paused: false, ...options }, async (page) => {
    await ready(page);
    await body(page);
  });
}

/** Types a command with the keyboard alone, and waits for its output and for the prompt. */
async function type(page, command, output) {
  await page.keyboard.insertText(command);
  await page.keyboard.press("Enter");
  if (output === undefined) return;
  await line(page, output).waitFor();
  await page.locator(".terminal__prompt:not(.terminal__prompt--busy)").waitFor();
}

/** Pastes text into the focused element. */
const paste = (page, text) =>
  page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    const options = { clipboardData, bubbles: true, cancelable: true };
    document.activeElement.dispatchEvent(new ClipboardEvent("paste", options));
  }, text);

/** Returns how many characters and lines of output the terminal has room for. */
const terminalSize = (page) =>
  page.locator(".terminal").evaluate((terminal) => {
    const context = document.createElement("canvas").getContext("2d");
    const { font, lineHeight } = getComputedStyle(terminal);
    context.font = font;
    const height = terminal.clientHeight - terminal.querySelector(".terminal__prompt").offsetHeight - 8;
    const width = terminal.querySelector(".terminal__lines").clientWidth;
    return [width / context.measureText("0").width, height / parseFloat(lineHeight)].map(Math.floor);
  });

const DEPLOYMENT = `kubectl apply -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}

spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: nginx, image: nginx}]
END
kubectl expose deployment web \\
  --port=80
`;

/** The commands of a lab after its Deployment exists. */
async function lab(page, save) {
  await type(page, "kubectl rollout status deployment/web", "successfully rolled out");
  await type(page, "kubectl get pods -o wide", "READINESS GATES");
  assert.deepEqual(await hidden(page, ".terminal__line--columns:nth-last-child(-n + 3)", 3), []);
  await type(page, "kubectl create configmap app --from-literal=color=red", "configmap/app created");
  await type(page, "kubectl edit configmap app");
  await focused(page, ".cm-content");
  await page.getByRole("button", { name: save }).waitFor();
  await page.keyboard.press("Control+End");
  await page.keyboard.type("immutable: true");
  await page.keyboard.press("Control+s");
  await line(page, "configmap/app edited").waitFor();
  await focused(page, "#terminal-input");
  await type(page, "kubectl get configmap app -o jsonpath='{.immutable}'; echo '!'", "!");
  await type(page, "vi dev.yaml");
  await focused(page, ".cm-content");
  await page.keyboard.press("i");
  await paste(page, "apiVersion: v1\nkind: Namespace\nmetadata: {name: dev}\n");
  await page.keyboard.press("Escape");
  await page.keyboard.type(":wq\n");
  await focused(page, "#terminal-input");
  await type(page, "kubectl apply -f dev.yaml", "namespace/dev created");
  await type(page, "kubectl -n dev run box --image=busybox -- sleep 3600", "pod/box created");
  await type(page, "kubectl scale deployment web --replicas=3", "scaled");
  await type(page, "kubectl get endpointslices", "ADDRESSTYPE");
  await type(page, "kubectl cordon node-2", "node/node-2 cordoned");
  await type(page, "kubectl get nodes -o wide", "SchedulingDisabled");
  await type(page, "ssh node-2");
  await page.locator(".terminal__sign", { hasText: "root@node-2" }).waitFor();
  await type(page, "systemctl is-active kubelet", /^active$/);
  await type(page, "vi /var/lib/kubelet/config.yaml");
  await focused(page, ".cm-content");
  await page.keyboard.type("broken");
  await page.keyboard.press("Escape");
  await page.keyboard.type(":q!\n");
  await focused(page, "#terminal-input");
  await type(page, "head -1 /var/lib/kubelet/config.yaml", /^apiVersion: kubelet/);
  await type(page, "crictl ps", "CONTAINER");
  await type(page, "exit");
  await page.locator(".terminal__sign", { hasText: "$" }).waitFor();
  await type(page, "kubectl uncordon node-2", "node/node-2 uncordoned");
}

for (const { lang, theme, name, save, trace } of twins(languages)) {
  test(`the first screen names Kubernetes, three ways in and the File menu at every width (${lang})`, () =>
    visit({ lang, theme }, async (page) => {
      for (const size of [sizes.desktop, laptop, sizes.tablet, sizes.phone]) {
        await resize(page, size);
        await page.locator(".welcome__title:visible", { hasText: name }).waitFor();
        assert.deepEqual(await hidden(page, ".welcome__start:visible", 3), []);
        const [buttons, menu] = size === sizes.phone ? [4, "#more-menu"] : [8, "#file-menu"];
        assert.deepEqual(await hidden(page, ".header button:visible", buttons), []);
        await page.locator(menu).click();
        for (const name of fileMenu[lang]) await page.getByRole("menuitem", { name }).waitFor();
        await focused(page, ".menu__item");
        await page.keyboard.press("Escape");
      }
      await assertAccessible(page);
      await page.locator("#greeting-file").click();
      await focused(page, ".cm-content");
      await page.locator("#library").click();
      await page.getByRole("menuitem", { name: /pod\.yaml$/ }).first().click();
      await page.locator(".cm-content", { hasText: "kind: Pod" }).waitFor();

      await resize(page, laptop);
      await page.locator("#welcome-book").click();
      await page.locator(".learn__link").first().click();
      await page.locator(".player__steps button").waitFor();
    }));

  test(`a lab of twenty commands is done by keyboard at 1280 × 720 (${lang})`, () =>
    visit({ lang, theme }, async (page) => {
      await page.locator("#panel-bottom").press("Enter");
      await page.keyboard.press("Control+Backquote");
      await focused(page, "#terminal-input");
      const [columns, lines] = await terminalSize(page);
      assert.ok(columns >= 100 && lines >= 12, `${columns} × ${lines}`);
      await paste(page, DEPLOYMENT);
      await line(page, "service/web exposed").waitFor();
      await lab(page, save);
      assert.deepEqual(await hidden(page, ".worker", 3), []);
      assert.equal(await page.locator(".file-bar__file").count(), 1, "every edit closed its file");
      await assertAccessible(page);
    }));

  test(`a trace opens at its first step, and the next command returns to the present (${lang})`, () =>
    visit({ lang, theme }, async (page) => {
      await input(page).focus();
      await type(page, "kubectl run a --image=nginx", "pod/a created");
      await playing(page).waitFor();
      await page.locator(".worker .pod").waitFor();
      await page.getByRole("button", { name: trace, exact: true }).click();
      await page.locator(".walkthrough__step--now:first-child").waitFor();
      await input(page).focus();
      await type(page, "kubectl get pod a -o name", /^pod\/a$/);
      await playing(page).waitFor();
      assert.equal(await page.locator(".branches").count(), 0);
    }));
}

test("ssh changes to the dock, and the layout, its sizes and an open vi survive a reload", () =>
  visit({}, async (page) => {
    await input(page).focus();
    await type(page, "ssh node-1");
    await page.locator('.page[data-layout="dock"] .machine__details').waitFor();
    await focused(page, "#terminal-input");
    const splitter = page.locator(".panel-bar > .split");
    await splitter.press("ArrowUp");
    await input(page).focus();
    await type(page, "vi /etc/hosts");
    await focused(page, ".cm-content");
    await page.keyboard.type("# mine ");

    await page.reload();
    await ready(page);
    await focused(page, ".cm-content");
    assert.equal(await page.locator(".terminal__sign").textContent(), "root@node-1:~#");
    await page.keyboard.type(":q\n");
    await page.locator(".vi__hint", { hasText: "E37" }).waitFor();
    await page.keyboard.type(":%s/a/b/\n");
    await page.locator(".vi__hint", { hasText: "Not simulated" }).waitFor();
    await page.keyboard.type(":x\n");
    await focused(page, "#terminal-input");
    await type(page, "head -1 /etc/hosts", /^# mine /);
    assert.equal(await splitter.getAttribute("aria-valuenow"), "272");

    await page.locator("#maximize").click();
    assert.ok((await terminalSize(page))[1] >= 35);
    await page.locator("#maximize").click();
    await page.locator("#panel-bottom").click();
    await page.reload();
    await page.locator(".machine__details").waitFor();
    assert.equal(await layout(page), "columns");
  }));

test("a drill changes to the dock", () =>
  visit({}, async (page) => {
    await page.locator("#break-menu").click();
    await page.getByRole("menuitem", { name: /hidden machine fault/ }).click();
    await page.locator('.page[data-layout="dock"][data-panel="terminal"]').waitFor();
    assert.deepEqual(await hidden(page, ".player__checks, .worker", 4), []);
  }));

test("time stays paused once the user has paused it, and a toast covers nothing", () =>
  visit({}, async (page) => {
    const apply = page.getByRole("button", { name: "Apply", exact: true });
    await apply.click();
    await page.locator(".worker .pod").nth(2).waitFor();
    assert.ok(await page.locator(".page__right").isVisible(), "the map keeps its width");
    await page.locator(".transport__button--main").click();
    for (const count of [1, 2]) {
      await apply.click();
      await page.locator(".terminal__line", { hasText: "unchanged" }).nth(count - 1).waitFor();
    }
    await idle(page);
    assert.equal(await playing(page).count(), 0);
    assert.equal(await page.locator(".toasts__toast").count(), 1);
    assert.deepEqual(await overlapping(page, ".toasts__toast", ".stage, .time-bar"), []);
  }));

test("log lines wrap, tables and YAML scroll, and a name can be selected", () =>
  visit({}, async (page) => {
    const height = async (locator) => (await locator.boundingBox()).height;
    await input(page).focus();
    assert.equal(await input(page).getAttribute("autocorrect"), "off");
    await type(page, "kubectl -n kube-system logs deployment/coredns; seq -s ' ' 100 150", "149 150");
    assert.ok((await height(line(page, "149 150"))) > 18);
    await type(page, "kubectl get nodes -o wide", "containerd");
    assert.equal(await height(line(page, "containerd")), 18);
    await page.locator(".terminal__link", { hasText: "node-3" }).dblclick();
    assert.equal(await page.evaluate(() => String(getSelection())), "node-3");

    await page.locator(".cm-content").fill(`a: ${"long ".repeat(60)}\nb: 1`);
    const lines = page.locator(".cm-line");
    assert.equal(await height(lines.first()), await height(lines.last()));
  }));

test("the editor shows kubectl's error where the terminal is hidden", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.locator("#tab-editor").click();
    await page.locator(".cm-content").fill("apiVersion: v1\nkind: Pot\nmetadata: {name: a}");
    await page.keyboard.press("Control+Enter");
    await page.locator(".apply-report", { hasText: 'no matches for kind "Pot"' }).waitFor();
  }));

test("Run an example keeps the focus on the map, and a link from Objects keeps its tab", () =>
  visit({}, async (page) => {
    await page.getByRole("button", { name: "Run an example" }).press("Enter");
    await page.locator(".worker .pod").first().waitFor();
    await focused(page, "#stage");
    await page.locator(".header__view", { hasText: "Objects" }).click();
    await page.locator(".dashboard__bar").getByText("Usage").click();
    await page.locator("#share-button").click();
    await eventually(async () =>
      assert.match(await page.locator(".share__address").inputValue(), /\?view=objects&tab=usage#/),
    );
  }));

test("the editor's tooltip covers the map", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    const manifest = `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n${"unknown".repeat(5)}: 1\n`;
    await page.locator(".cm-content").fill(manifest);
    await page.locator(".cm-lintRange").first().waitFor();
    await page.keyboard.press("F8");
    const map = await page.locator(".canvas").boundingBox();
    const coversAt = (tooltip, x) =>
      tooltip.contains(document.elementFromPoint(x, tooltip.getBoundingClientRect().top + 8));
    await eventually(async () => assert.ok(await page.locator(".cm-tooltip").evaluate(coversAt, map.x + 8)));
  }));
