// Node machines: three troubleshooting drills by keyboard in both languages, the cloud provider,
// and the dashboard.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const uiText = {
  en: {
    inject: "Inject a hidden machine fault",
    broken: "One machine is broken",
    hint: "Hint",
    solution: "Show me",
    leave: "Keep playing",
    fixed: "Fixed:",
    cloud: "New cloud cluster",
    addInstance: "Add instance",
    tabs: ["Tables", "Usage", "Logs"],
  },
  ko: {
    inject: "원인을 숨긴 채",
    broken: "머신 한 대가 고장 났습니다",
    hint: "힌트",
    solution: "풀이 보기",
    leave: "계속 실험",
    fixed: "복구 완료",
    cloud: "클라우드에 새 클러스터 만들기",
    addInstance: "인스턴스 추가",
    tabs: ["목록", "사용량", "로그"],
  },
};

const drill = (page) => page.locator(".machine__drill");
const press = (within, name) => within.getByRole("button", { name }).first().press("Enter");

/** Runs a command and, if `printed` is given, waits for that output. */
async function run(page, line, printed) {
  await page.locator(".terminal__input").focus();
  await page.keyboard.insertText(line);
  await page.keyboard.press("Enter");
  if (printed) await page.getByRole("log").getByText(printed).first().waitFor();
}

/** Opens a script by dropping it on the page as a file. */
async function open(page, script) {
  const dataTransfer = await page.evaluateHandle((text) => {
    const data = new DataTransfer();
    data.items.add(new File([text], "drill.case"));
    return data;
  }, script);
  await page.locator("main").first().dispatchEvent("drop", { dataTransfer });
}

/** Plays the simulation at high speed until `locator` is visible. */
async function playUntil(page, locator) {
  const time = page.locator(".scrubber");
  for (const key of "llll") await time.press(key);
  // In a new cluster, the first command has already started time.
  if (!(await page.locator(".caption__state--playing").count())) await time.press("k");
  await locator.waitFor();
  await time.press("k");
}

const visit = (options, body) =>
  playground.visit(options, async (page) => {
    await page.locator(".machine").waitFor({ state: "attached" });
    await ready(page);
    await body(page, uiText[options.lang]);
  });

/** The fix for each drill. */
const fixes = {
  async "kubelet-stopped"(page) {
    await run(page, "kubectl get nodes", "NotReady");
    await run(page, "ssh worker-1");
    await page.locator(".terminal__sign", { hasText: "root@worker-1:~#" }).waitFor();
    await run(page, "systemctl is-active kubelet", "inactive");
    await run(page, "systemctl start kubelet");
  },
  async "scheduler-moved"(page) {
    await run(page, "ssh master-1 ls", "kube-scheduler.yaml");
    await run(page, "ssh master-1 mv kube-scheduler.yaml /etc/kubernetes/manifests/");
  },
  async "apiserver-flag"(page) {
    await drill(page).getByText("unknown flag: --etcd-server").waitFor();
    await run(page, "ssh master-1");
    await page.locator(".machine__details").getByText("Exited").first().waitFor();
    await assertAccessible(page);
    await press(drill(page), "kube-apiserver.yaml");
    await page.locator(".cm-focused .cm-activeLine", { hasText: "--etcd-server=" }).waitFor();
    for (const _ of "    - --etcd-server") await page.keyboard.press("ArrowRight");
    await page.keyboard.type("s");
    await page.keyboard.press("Control+Enter");
  },
};

for (const [lang, theme] of twins([["en", "light"], ["ko", "dark"]])) {
  test(`three drills are fixed by keyboard (${lang})`, () =>
    visit({ lang, theme }, async (page, ui) => {
      await page.locator("#break-menu").press("Enter");
      await page.getByRole("menuitem", { name: ui.inject }).press("Enter");
      const player = page.locator(".player");
      const solved = player.locator(".player__outcome--solved");
      await player.getByText(ui.broken).waitFor();
      await press(player, ui.hint);
      await press(player, ui.solution);
      await player.locator(".player__result .prose__text").nth(1).waitFor();
      await press(player, ui.leave);
      await player.waitFor({ state: "detached" });
      for (const [name, fix] of Object.entries(fixes)) {
        // A drill is a task in the player, and a panel once its answer is revealed.
        const isRevealed = name === "apiserver-flag";
        await open(page, `cluster drill\ndrill ${name}\nwait 80s\n${isRevealed ? "drill reveal\n" : ""}`);
        await solved.waitFor({ state: "detached" });
        if (!isRevealed) await player.getByText(ui.broken).waitFor();
        await fix(page);
        await playUntil(page, isRevealed ? drill(page).getByText(ui.fixed) : solved);
      }
    }));

  test(`the dashboard shows provisioned cloud resources (${lang})`, () =>
    visit({ lang, theme, query: { view: "objects", tab: "cloud" } }, async (page, ui) => {
      const panel = page.locator(".dashboard__sheet");
      await press(panel, ui.cloud);
      await panel.getByRole("heading", { name: "$0.4800" }).waitFor();
      await run(page, "kubectl run web --image=nginx", "pod/web created");
      await run(page, "kubectl expose pod web --port=80 --type=LoadBalancer", "exposed");
      await press(panel, ui.addInstance);
      await playUntil(page, panel.getByRole("row", { name: /203\.0\.113\.10 4\/4/ }));
      await panel.getByRole("heading", { name: "$0.5800" }).waitFor();
      await run(page, "curl -s 203.0.113.10/lost", "404 Not Found");
      await assertAccessible(page);
      await page.setViewportSize(sizes.phone);
      const searches = [["web", "Running"], ["node-4", "2000m"], ["web /lost", "GET /lost"]];
      for (const [at, [search, text]] of searches.entries()) {
        await page.getByRole("radio", { name: ui.tabs[at] }).click();
        await page.locator(".dashboard").getByRole("searchbox").fill(search);
        await panel.getByText(text).first().waitFor();
        await assertAccessible(page);
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      }
    }));
}
