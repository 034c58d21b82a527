// The editor: its keys, its files, and the repair of a pasted manifest.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { composeHangul, openFiles, pasteFromClipboard } from "./lib/input.mjs";
import { sizes } from "./lib/playground.mjs";
import { chooseFromFile, chooseFromMenu, paste, press, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, idle } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const laptop = { size: sizes.laptop, waitFor: ".page:not([data-booting]) .cm-content" };
const PASTED = "# “kept”\napiVersion: v1\nkind: Namespace\nmetadata:\n\u00a0\u00a0name: “blog”\n";
const CORRECTED = '# “kept”\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: "blog"\n';

/** @param {string} name */
const namespace = (name) => `apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ${name}\n`;
/** @param {Page} page */
const text = async (page) => (await page.locator(".cm-line").allTextContents()).join("\n");

test("the editor fixes a paste, indents, completes, composes Hangul and applies, and never traps the keyboard", () =>
  playground.visit(laptop, async (page) => {
    await page.locator(".cm-content").press("Control+a");
    await pasteFromClipboard(page, PASTED + "# more\n".repeat(60));
    await see(page, ".problems__one", "no-break space");
    await eventually(async () => assert.deepEqual(await hidden(page, ".cm-lintRange"), []));
    assert.deepEqual(await page.locator(".button--primary:visible").allInnerTexts(), ["Fix all"]);
    await page.locator("#fix-all").press("Enter");
    await see(page, '.fix [data-sign="+"]', 'name: "blog"');
    await assertAccessible(page);
    await page.keyboard.press("Enter");
    await page.locator(".cm-focused").waitFor();
    assert.ok((await text(page)).startsWith(CORRECTED));
    await page.locator("#apply.button--primary").waitFor();

    await paste(page, namespace("{{ .Values.team }}"));
    await press(page, "Fix line 4");
    await page.locator(".fix__field input").fill("blue");
    await see(page, '.fix [data-sign="+"]', "name: blue");
    await page.keyboard.press("Enter");
    await see(page, ".problems__head", "The YAML is valid");

    await paste(page, [..."ABCDEF"].map(namespace).join("---\n"));
    await see(page, ".problems__head", "6 problems");
    assert.ok(await page.locator(".editor__field").evaluate((it) => it.clientHeight >= 15 * 19));
    await press(page, "Apply");
    await see(page, ".terminal__line--error", "is invalid");

    await paste(page, namespace("dev"));
    await page.keyboard.press("Tab");
    await page.keyboard.insertText("lab");
    await page.getByRole("option", { name: "labels" }).waitFor();
    // CodeMirror ignores a choice that is made right after the list opens.
    await elapse(page, 150);
    await page.keyboard.press("Tab");
    await page.keyboard.insertText(" # ");
    await composeHangul(page);
    const typed = await text(page);
    assert.match(typed, /\n {2}labels:\s+# 파드$/);
    await page.keyboard.press("Control+Enter");
    await printed(page, "namespace/dev created");
    for (const key of ["Escape", "Control+Home"]) {
      await page.locator(".cm-content").press(key);
      // A slow typist gets out too.
      await page.evaluate(() => (Date.now = ((now) => () => now() + 5000)(Date.now)));
      await page.keyboard.press("Tab");
      assert.equal(await page.locator(".cm-content:focus").count(), 0, key);
    }
    assert.equal(await text(page), typed);

    await paste(page, 'apiVersion: v1\nkind: Namespace\nmetadata: {name: a, annotations: {a: "😀"}, nope: 1}\n');
    await see(page, ".cm-lintRange", /^nope$/);
    await press(page, "한국어");
    await page.getByRole("textbox", { name: "매니페스트" }).press("Control+f");
    await page.getByRole("textbox", { name: "찾기" }).waitFor();
  }));

test("the plain text area offers the same fix, and both ways to undo it", () => {
  /** @param {Page} page */
  const prepare = (page) => page.route(/\/lazy\/editor\.js/, (route) => route.abort());
  return playground.visit({ prepare, failedLoads: [/editor\.js/] }, async (page) => {
    await page.locator(".editor__area").fill(PASTED);
    const undoButton = page.getByRole("button", { name: "Undo", exact: true });
    for (const undo of [() => page.keyboard.press("Control+z"), () => undoButton.click()]) {
      await page.locator("#fix-all").click();
      await page.getByRole("button", { name: "Change the file" }).click();
      await page.locator(".editor__area:focus").waitFor();
      assert.equal(await page.locator(".editor__area").inputValue(), CORRECTED);
      await undo();
      await idle(page);
      assert.equal(await page.locator(".editor__area").inputValue(), PASTED);
    }
  });
});

test("files in Windows encodings are opened, switched and closed, and a real cluster's export is imported", () =>
  playground.visit(laptop, async (page) => {
    await openFiles(page, {
      "a.yaml": Buffer.from(`\ufeff${namespace("a").replaceAll("\n", "\r\n")}`, "utf16le"),
      "b.yaml": Buffer.from(`\ufeff${namespace("b")}`, "utf16le").swap16(),
      "c.yaml": Buffer.from(`\ufeff${namespace("c")}`),
      "d.yaml": Buffer.from(`# \xc7\xd1\xb1\xdb\n${namespace("d")}`, "latin1"),
    });
    await see(page, ".cm-line", "# 한글");
    await run(page, "kubectl apply -f a.yaml,b.yaml,c.yaml,d.yaml");
    for (const name of "abcd") await printed(page, `namespace/${name} created`);
    await chooseFromFile(page, "b.yaml");
    await see(page, ".cm-line", "name: b");
    await chooseFromFile(page, "Close b.yaml");
    await see(page, "#file-menu", "d.yaml+3");
    await chooseFromFile(page, "New file");
    await page.locator(".cm-content:focus").waitFor();
    await press(page, "Examples");
    await page.locator("#menu-search").fill("ingress two");
    await page.keyboard.press("Enter");
    await see(page, "#file-menu", "ingress.yaml");

    await chooseFromMenu(page, "Export or import");
    await see(page, ".dialog", "kind create cluster --config kind.yaml");
    const items = [
      { apiVersion: "v1", kind: "Node", metadata: { name: "worker-a" } },
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } },
    ];
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await page.getByRole("textbox", { name: "Import a real cluster" }).fill(list);
    await press(page, "Import");
    await see(page, ".map__node", "worker-a");
    await printed(page, "configmap/a created");
  }));
