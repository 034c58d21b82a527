// The code editor in isolation: its API, key bindings, Korean input and accessibility.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, ready } from "./lib/wait.mjs";

const manifest = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: 웹\n";

/** Opens the page, adds a standalone editor, and calls `body` with the page and its text box. */
function withEditor(variant, body) {
  return playground.visit(variant, async (page) => {
    // The editor has timeouts of its own, which must not expire while the cluster boots.
    await ready(page);
    await page.evaluate(async (doc) => {
      const editor = await import("./lazy/editor.js");
      const parent = document.createElement("div");
      // Overlay the page, which has its own editor.
      parent.style.cssText = "position: fixed; inset: 60px 0 auto; height: 300px; z-index: 99";
      document.querySelector("main").append(parent);
      const events = { changes: [], applied: 0 };
      const view = editor.create(parent, {
        doc,
        label: "Test editor",
        phrases: { Find: "찾기" },
        onChange: (text) => events.changes.push(text),
        onApply: () => (events.applied += 1),
      });
      globalThis.fixture = { editor, view, events };
    }, manifest);
    const area = page.getByRole("textbox", { name: "Test editor" });
    await area.click();
    await body(page, area);
  });
}

const text = (page) => page.evaluate(() => fixture.editor.getDoc(fixture.view));
const call = (page, name, ...args) =>
  page.evaluate(([name, args]) => fixture.editor[name](fixture.view, ...args), [name, args]);

test("onChange fires for user edits but not for setDoc", () =>
  withEditor({}, async (page) => {
    await page.keyboard.press("Control+End");
    await page.keyboard.type("spec:");
    await call(page, "setDoc", "kind: Node\n");
    const { changes } = await page.evaluate(() => fixture.events);
    assert.equal(changes.at(-1), `${manifest}spec:`);
    assert.equal(await text(page), "kind: Node\n");
    await page.keyboard.press("Control+z");
    assert.equal(await text(page), `${manifest}spec:`);
  }));

test("Mod-Enter calls onApply without editing the text", () =>
  withEditor({}, async (page) => {
    await page.keyboard.press("Control+Enter");
    assert.equal((await page.evaluate(() => fixture.events)).applied, 1);
    assert.equal(await text(page), manifest);
  }));

test("Tab indents with spaces and shows the hint for leaving the editor", () =>
  withEditor({}, async (page, area) => {
    const hint = page.locator("[data-hint='Esc, then Tab leaves the editor']");
    const hasFocus = () => area.evaluate((node) => node.contains(document.activeElement));
    await call(page, "reveal", 2, 1);
    await page.keyboard.press("Tab");
    assert.equal(await text(page), manifest.replace("kind", "  kind"));
    await hint.waitFor();
    await page.keyboard.press("Shift+Tab");
    assert.equal(await text(page), manifest);
    await hint.waitFor({ state: "detached" });
    await page.keyboard.press("Escape");
    await page.keyboard.press("Tab");
    assert.equal(await hasFocus(), false);
    assert.equal(await text(page), manifest);
  }));

test("Tab and Shift+Tab move focus when the cursor is on the first line", () =>
  withEditor({}, async (page, area) => {
    const hasFocus = () => area.evaluate((node) => node.contains(document.activeElement));
    for (const key of ["Tab", "Shift+Tab"]) {
      await call(page, "reveal", 1, 1);
      await page.keyboard.press(key);
      assert.equal(await hasFocus(), false, key);
      assert.equal(await text(page), manifest, key);
    }
  }));

test("Hangul is composed at the cursor", () =>
  withEditor({ lang: "ko" }, async (page) => {
    const browser = await page.context().newCDPSession(page);
    await call(page, "reveal", 4, 10);
    const at = { selectionStart: 1, selectionEnd: 1 };
    for (const text of ["ㅍ", "파", "팓"]) {
      await browser.send("Input.imeSetComposition", { text, ...at });
    }
    await browser.send("Input.insertText", { text: "파드" });
    assert.equal(await text(page), manifest.replace("웹", "웹파드"));
  }));

test("diagnostic columns count characters", () =>
  withEditor({}, async (page) => {
    await call(page, "setDoc", "name: 😀 nope\n");
    await call(page, "setDiagnostics", [
      { line: 1, column: 9, severity: "error", message: "not a name" },
      { line: 7, column: 1, severity: "warning", message: "beyond the end" },
    ]);
    assert.equal(await page.locator(".cm-lintRange-error").innerText(), "nope");
    await page.keyboard.press("F8");
    await page.getByText("not a name").first().waitFor();
    await call(page, "setDiagnostics", []);
    assert.equal(await page.locator(".cm-lintRange").count(), 0);
  }));

test("completions come from the page and replace the word", () =>
  withEditor({}, async (page) => {
    await page.evaluate(() =>
      fixture.editor.setCompletions(fixture.view, (text, line, column) => ({
        column: 1,
        options: [{ label: "metadata", detail: `${line}:${column} of ${text.length}` }],
      })),
    );
    await page.keyboard.press("Control+End");
    // One input event: after a pause between two keys, CodeMirror keeps the list for the first.
    await page.keyboard.insertText("me");
    const option = page.getByRole("option", { name: "metadata" });
    await option.waitFor();
    const detail = new RegExp(`5:3 of ${manifest.length + 2}`);
    await eventually(async () => assert.match(await option.innerText(), detail));
    // CodeMirror ignores a selection made right after the list opens.
    await elapse(page, 150);
    await page.keyboard.press("Tab");
    assert.equal(await text(page), `${manifest}metadata`);
  }));

test("a read-only editor refuses changes", () =>
  withEditor({}, async (page) => {
    await call(page, "setReadOnly", true);
    await page.keyboard.type("x");
    await page.keyboard.press("Tab");
    assert.equal(await text(page), manifest);
  }));

for (const variant of twins(variants)) {
  test(`the editor is accessible and uses the page's translations (${variant.name})`, () =>
    withEditor(variant, async (page) => {
      await page.keyboard.press("Control+f");
      await page.getByRole("textbox", { name: "찾기" }).waitFor();
      await call(page, "setDiagnostics", [
        { line: 2, column: 7, severity: "info", message: "stored, not simulated" },
      ]);
      await assertAccessible(page);
      await call(page, "setLanguage", "시험대", {});
      await page.getByRole("textbox", { name: "시험대" }).waitFor();
    }));
}
