// Machines and what is beneath them: three drills by keyboard in both languages, the cloud, and the
// dashboard.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, sizes, usePlayground } from "./lib/playground.mjs";
import { ready } from "./lib/wait.mjs";

const playground = usePlayground();

const words = {
  en: {
    begin: "Inject a hidden machine fault",
    broken: "One machine is broken",
    reveal: "Show the answer",
    undo: "Undo the fault",
    mended: "Fixed:",
    cloud: "New cloud cluster",
    rent: "Add instance",
    parts: ["Tables", "Usage", "Logs"],
  },
  ko: {
    begin: "원인을 숨긴 채",
    broken: "머신 한 대가 고장 났습니다",
    reveal: "정답 보기",
    undo: "원래대로 복구",
    mended: "복구 완료",
    cloud: "클라우드에 새 클러스터 만들기",
    rent: "인스턴스 추가",
    parts: ["목록", "사용량", "로그"],
  },
};

const drill = (page) => page.locator(".dock__drill");
const press = (within, name) => within.getByRole("button", { name }).first().press("Enter");

/** Types a line into the terminal, and waits until it has printed a text. */
async function run(page, line, printed) {
  await page.locator(".terminal__input").focus();
  await page.keyboard.insertText(line);
  await page.keyboard.press("Enter");
  if (printed) await page.getByRole("log").getByText(printed).first().waitFor();
}

/** Opens a script as a file that was dropped on the page. */
async function open(page, script) {
  const dataTransfer = await page.evaluateHandle((text) => {
    const data = new DataTransfer();
    data.items.add(new File([text], "drill.case"));
    return data;
  }, script);
  await page.locator("main").first().dispatchEvent("drop", { dataTransfer });
}

/** Lets time run, fast, until `locator` is there. */
async function playUntil(page, locator) {
  const time = page.locator(".scrubber");
  for (const key of "llllk") await time.press(key);
  await locator.waitFor();
  await time.press("k");
}

const visit = (options, body) =>
  playground.visit(options, async (page) => {
    await page.locator(".dock").waitFor({ state: "attached" });
    await ready(page);
    await body(page, words[options.lang]);
  });

/** How each drill is mended. */
const repairs = {
  async "kubelet-stopped"(page) {
    await run(page, "kubectl get nodes", "NotReady");
    await run(page, "ssh worker-1");
    await page.locator(".dock__machine").getByText("inactive").waitFor();
    await page.locator(".terminal__sign", { hasText: "root@worker-1:~#" }).waitFor();
    await run(page, "systemctl start kubelet");
  },
  async "scheduler-moved"(page) {
    await run(page, "ssh master-1 ls", "kube-scheduler.yaml");
    await run(page, "ssh master-1 mv kube-scheduler.yaml /etc/kubernetes/manifests/");
  },
  async "apiserver-flag"(page, word) {
    await run(page, "ssh master-1");
    await page.locator(".dock__machine").getByText("Exited").first().waitFor();
    await press(drill(page), word.reveal);
    await drill(page).getByText("unknown flag: --etcd-server").waitFor();
    await assertAccessible(page);
    await press(drill(page), "kube-apiserver.yaml");
    await page.locator(".cm-focused .cm-activeLine", { hasText: "--etcd-server=" }).waitFor();
    for (const _ of "    - --etcd-server") await page.keyboard.press("ArrowRight");
    await page.keyboard.type("s");
    await page.keyboard.press("Control+Enter");
  },
};

for (const [lang, theme] of [["en", "light"], ["ko", "dark"]]) {
  test(`three drills are mended by keyboard (${lang})`, () =>
    visit({ lang, theme }, async (page, word) => {
      await page.locator("#break-menu").press("Enter");
      await page.getByRole("menuitem", { name: word.begin }).press("Enter");
      await press(drill(page), word.undo);
      await drill(page).getByText(word.broken).waitFor({ state: "detached" });
      for (const [name, repair] of Object.entries(repairs)) {
        await open(page, `cluster drill\ndrill ${name}\nwait 80s\n`);
        await drill(page).getByText(word.broken).waitFor();
        await repair(page, word);
        await playUntil(page, drill(page).getByText(word.mended));
      }
    }));

  test(`a cloud rents out what the dashboard then shows (${lang})`, () =>
    visit({ lang, theme, query: { view: "objects", tab: "cloud" } }, async (page, word) => {
      const sheet = page.locator(".dashboard__sheet");
      await press(sheet, word.cloud);
      await sheet.getByRole("heading", { name: "$0.4800" }).waitFor();
      await run(page, "kubectl run web --image=nginx", "pod/web created");
      await run(page, "kubectl expose pod web --port=80 --type=LoadBalancer", "exposed");
      await press(sheet, word.rent);
      await playUntil(page, sheet.getByRole("row", { name: /203\.0\.113\.10 4\/4/ }));
      await sheet.getByRole("heading", { name: "$0.5800" }).waitFor();
      await run(page, "curl -s 203.0.113.10/lost", "404 Not Found");
      await assertAccessible(page);
      await page.setViewportSize(sizes.phone);
      const found = [["web", "Running"], ["node-4", "2000m"], ["web /lost", "GET /lost"]];
      for (const [at, [typed, text]] of found.entries()) {
        await page.getByRole("radio", { name: word.parts[at] }).click();
        await page.locator(".dashboard").getByRole("searchbox").fill(typed);
        await sheet.getByText(text).first().waitFor();
        await assertAccessible(page);
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      }
    }));
}
