// The terminal: Tab completion, Hangul composition, interactive container shells, `kubectl edit`,
// and cluster export and import.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const uiText = {
  en: {
    input: "Command",
    output: "Terminal output",
    save: "Save and close",
    manifest: "Manifest",
    exportImport: /^Export or import/,
    importField: "Import a real cluster",
    import: "Import",
    imported: /2 objects and 1 node\. Skipped: 1 that controllers will recreate/,
  },
  ko: {
    input: "명령",
    output: "터미널 출력",
    save: "저장하고 닫기",
    manifest: "매니페스트",
    exportImport: /^내보내기와 가져오기/,
    importField: "실제 클러스터 가져오기",
    import: "가져오기",
    imported: /오브젝트 2개와 노드 1개를 가져왔습니다. 컨트롤러가 다시 만들 1개/,
  },
};

/** Opens the page, waits for the cluster, and passes `body` the terminal input and the UI text. */
function visit(variant, body) {
  return playground.visit(variant, async (page) => {
    await ready(page);
    const ui = uiText[variant.lang ?? "en"];
    await body(page, page.getByRole("textbox", { name: ui.input, exact: true }), ui);
  });
}

async function run(page, line, text) {
  await line.fill(text);
  await line.press("Enter");
}

test("a hint's button repeats the command so that it works on this cluster", () =>
  visit({ paused: false }, async (page, line) => {
    for (const [command, name, hasText] of [
      ["kubectl cordon node01", "Use node-1 instead", "node/node-1 cordoned"],
      ["curl -k https://10.96.0.1/version", "Run on a node", "gitVersion"],
    ]) {
      await run(page, line, command);
      await page.getByRole("button", { name }).click();
      await page.locator(".terminal__line", { hasText }).waitFor();
    }
  }));

test("Tab completes input, and moves focus when the line is empty", () =>
  visit({}, async (page, line) => {
    await line.click();
    await line.pressSequentially("kubectl desc");
    await line.press("Tab");
    await page.waitForFunction(() => document.activeElement.value === "kubectl describe ");
    await line.pressSequentially("node node-");
    await line.press("Tab");
    await page.locator(".terminal__options", { hasText: "node-2" }).waitFor();
    await line.press("2");
    await line.press("Tab");
    await page.waitForFunction(() => document.activeElement.value === "kubectl describe node node-2 ");
    // Escape, then Tab moves focus out, as in the editor.
    await line.press("Escape");
    await line.press("Tab");
    assert.equal(await line.evaluate((node) => node === document.activeElement), false);
    await line.fill("");
    await line.press("Tab");
    assert.equal(await line.evaluate((node) => node === document.activeElement), false);
  }));

test("a container shell accepts input and exits on Ctrl+D", () =>
  visit({}, async (page, line, ui) => {
    const output = page.getByRole("log", { name: ui.output });
    const prompt = page.locator(".terminal__sign");
    const waitForOutput = (text) => output.getByText(text, { exact: true }).first().waitFor();
    await run(page, line, "kubectl run box -it --rm --restart=Never --image=busybox -- sh");
    await prompt.getByText("#").waitFor();
    await run(page, line, "cd /etc; NAME=$(cat hostname)");
    await run(page, line, "echo $NAME in $PWD");
    await waitForOutput("box in /etc");
    // Ctrl+C interrupts the running command but not the shell.
    await run(page, line, "sleep 10000");
    await page.locator(".terminal__prompt--busy").waitFor();
    await line.press("Control+c");
    await page.locator(".terminal__prompt--busy").waitFor({ state: "detached" });
    await run(page, line, "echo still $NAME");
    await waitForOutput("still box");
    // A command can read input after its own prompt.
    await run(page, line, "printf 'name? '; read who; echo hello $who");
    await prompt.getByText("name?").waitFor();
    await run(page, line, "Ada");
    await waitForOutput("hello Ada");
    await prompt.getByText("#").waitFor();
    await line.press("Control+d");
    await waitForOutput('pod "box" deleted from default namespace');
    await prompt.getByText("$").waitFor();
  }));

test("output stays scrolled to the end, and a new command scrolls back there", () =>
  visit({}, async (page, line, ui) => {
    const output = page.getByRole("log", { name: ui.output });
    const fromEnd = () =>
      output.evaluate((log) => {
        const last = [...log.querySelectorAll(".terminal__line")].at(-1);
        return Math.abs(last.getBoundingClientRect().bottom - log.getBoundingClientRect().bottom);
      });
    await run(page, line, "kubectl api-resources");
    await output.getByText("volumeattributesclasses").first().waitFor();
    await idle(page);
    assert.ok((await fromEnd()) < 4, "the end of a long output is shown");
    await output.evaluate((log) => log.scrollBy(0, -400));
    await page.waitForFunction(() => document.querySelector(".terminal__output").scrollTop < -300);
    // The page learns of the scroll position in the next frame.
    await idle(page);
    assert.ok((await fromEnd()) > 300, "it can be scrolled");
    await run(page, line, "kubectl get nodes");
    await output.getByText("Ready").last().waitFor();
    await idle(page);
    assert.ok((await fromEnd()) < 4, "a new command scrolls back to the end");
  }));

test("Hangul composition is not interrupted", () =>
  visit({ lang: "ko" }, async (page, line) => {
    const browser = await page.context().newCDPSession(page);
    await line.click();
    await page.keyboard.insertText("echo ");
    const at = { selectionStart: 1, selectionEnd: 1 };
    for (const text of ["ㅍ", "파", "팓"]) {
      await browser.send("Input.imeSetComposition", { text, ...at });
    }
    await browser.send("Input.insertText", { text: "파드" });
    assert.equal(await line.inputValue(), "echo 파드");
  }));

test("kubectl edit opens the editor, and its button finishes it", () =>
  visit({}, async (page, line, ui) => {
    await run(page, line, "kubectl create configmap mine --from-literal=color=blue");
    const output = page.getByRole("log", { name: ui.output });
    await output.getByText("configmap/mine created").waitFor();
    await run(page, line, "kubectl edit configmap mine");
    const editor = page.getByRole("textbox", { name: ui.manifest });
    await editor.filter({ hasText: "Please edit the object below" }).waitFor();
    await editor.click();
    await page.keyboard.press("Control+a");
    await page.keyboard.insertText(
      "apiVersion: v1\ndata:\n  color: red\nkind: ConfigMap\nmetadata:\n  name: mine\n  namespace: default\n",
    );
    await page.getByRole("button", { name: ui.save }).click();
    await output.getByText("configmap/mine edited").waitFor();
  }));

for (const variant of twins(variants)) {
  test(`a cluster is exported and a real one is imported (${variant.name})`, () =>
    visit(variant, async (page, line, ui) => {
      await page.locator("#file-menu").click();
      await page.getByRole("menuitem", { name: ui.exportImport }).click();
      const dialog = page.getByRole("dialog");
      await dialog.getByText("kind create cluster --config kind.yaml").waitFor();
      await assertAccessible(page);
      const list = {
        apiVersion: "v1",
        kind: "List",
        items: [
          { apiVersion: "v1", kind: "Node", metadata: { name: "worker-a" } },
          { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { x: "y" } },
          { apiVersion: "v1", kind: "Namespace", metadata: { name: "dev" } },
          {
            apiVersion: "v1",
            kind: "Pod",
            metadata: {
              name: "p",
              namespace: "kube-system",
              ownerReferences: [
                { apiVersion: "apps/v1", kind: "ReplicaSet", name: "r", uid: "u", controller: true },
              ],
            },
          },
        ],
      };
      await dialog.getByRole("textbox", { name: ui.importField }).fill(JSON.stringify(list));
      await dialog.getByRole("button", { name: ui.import, exact: true }).click();
      await page.getByText(ui.imported).waitFor();
      await page.locator(".worker", { hasText: "worker-a" }).waitFor();
      await page.getByRole("log", { name: ui.output }).getByText("configmap/a created").waitFor();
    }));
}

test("the dialog fits a phone", () =>
  visit({ lang: "ko", size: sizes.phone }, async (page, line, ui) => {
    await page.locator("#more-menu").click();
    await page.getByRole("menuitem", { name: ui.exportImport }).click();
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(width <= 390, `${width} px wide`);
    await assertAccessible(page);
  }));

/** Pastes `text` into the focused input, as the browser would. */
const paste = (line, text) =>
  line.evaluate((input, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    input.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, text);

for (const lang of twins(["en", "ko"])) {
  test(`a pasted block runs line by line, and its history survives a reload (${lang})`, () =>
    visit({ lang }, async (page, line) => {
      const block = [
        "kubectl create namespace \\",
        "  shop",
        "cat <<EOF | kubectl apply -n shop -f -",
        "apiVersion: v1",
        "kind: ConfigMap",
        "",
        "metadata:",
        "  name: settings",
        "EOF",
        "echo 끝",
      ];
      await line.focus();
      await paste(line, block.join("\r\n"));
      await page.getByRole("log").getByText(/settings created/).waitFor();
      assert.equal(await line.inputValue(), "echo 끝", "the unfinished line waits for Enter");

      await page.reload();
      await ready(page);
      await line.fill("namespace");
      await line.press("Control+r");
      assert.equal(await line.inputValue(), block[0]);
    }));
}

test("readline keys edit the line, also in Hangul mode", () =>
  visit({ lang: "ko" }, async (page, line) => {
    await line.fill("get 파드 --all");
    await line.press("Alt+Backspace");
    await line.press("Control+a");
    await page.keyboard.insertText("kubectl ");
    assert.equal(await line.inputValue(), "kubectl get 파드 --");
    await line.dispatchEvent("keydown", { key: "ㅏ", code: "KeyK", ctrlKey: true });
    assert.equal(await line.inputValue(), "kubectl ");
    await line.press("Control+e");
    await line.press("Control+u");
    assert.equal(await line.inputValue(), "");

    const play = page.locator(".transport").getByRole("button", { name: "재생", exact: true });
    await page.locator(".scrubber").dispatchEvent("keydown", { key: "ㅏ", code: "KeyK" });
    await play.waitFor({ state: "detached" });
  }));
