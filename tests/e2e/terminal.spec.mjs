// The terminal: its input line, its shells, and the programs that take over the keyboard.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { composeHangul, pasteFromClipboard } from "./lib/input.mjs";
import { sizes } from "./lib/playground.mjs";
import { apply, press, printed, run, see, setSpeed } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const laptop = { size: sizes.laptop, waitFor: ".page:not([data-booting]) .cm-content" };

/** @param {number} number */
const shell = (number) => `.shells__pane[aria-label="Shell ${number}"]`;

test("the input line edits like readline, and a shell, kubectl edit and vi work by keyboard, also across a reload", () =>
  playground.visit({ ...laptop, lang: "ko" }, async (page) => {
    const input = page.locator("#terminal-input");
    await input.fill("kubectl describe node node-");
    await input.press("Tab");
    await see(page, ".terminal__options", "node-2");
    await input.press("2");
    await input.press("Tab");
    await eventually(async () => assert.equal(await input.inputValue(), "kubectl describe node node-2 "));
    await input.press("Escape");
    await input.press("Tab");
    assert.equal(await page.locator("#terminal-input:focus").count(), 0);

    await input.fill("echo all");
    await input.press("Alt+Backspace");
    await composeHangul(page);
    await input.selectText();
    await input.press("Control+c");
    assert.equal(await input.inputValue(), "echo 파드");
    await input.press("Control+a");
    await input.dispatchEvent("keydown", { key: "ㅏ", code: "KeyK", ctrlKey: true });
    assert.equal(await input.inputValue(), "");

    await pasteFromClipboard(page, "kubectl create namespace \\\r\n  shop\r\ncat <<EOF\r\nhere\r\nEOF\r\necho 끝");
    await printed(page, "namespace/shop created");
    await printed(page, /^here$/);
    assert.equal(await input.inputValue(), "echo 끝");

    await input.blur();
    const editor = page.locator(".cm-content:focus");
    const focused = page.locator("#terminal-input:focus");
    await page.keyboard.press("Control+Backquote");
    await focused.waitFor();
    await run(page, "kubectl run box -it --restart=Never --image=busybox -- sh");
    await see(page, ".terminal__sign", "#");
    await run(page, "hostname", /^box$/);
    await focused.press("Control+d");
    await see(page, ".terminal__prompt:not(.terminal__prompt--busy)", "$");

    await run(page, "kubectl create configmap app && kubectl edit configmap app");
    await editor.press("Control+End");
    await page.keyboard.insertText("immutable: true");
    await editor.press("Control+s");
    await printed(page, "configmap/app edited");
    await focused.waitFor();

    await run(page, "ssh node-1");
    await page.locator(".machine__details").waitFor();
    await run(page, "vi /etc/hosts");
    await editor.pressSequentially("# mine ");
    await page.reload();
    await ready(page);
    await editor.waitFor();
    await page.keyboard.type(":q\n");
    await see(page, ".vi__hint", "E37");
    await page.keyboard.type(":x\n");
    await focused.waitFor();
    await run(page, "head -1 /etc/hosts", /^# mine /);
    await input.fill("namespace");
    await input.press("Control+r");
    assert.equal(await input.inputValue(), "kubectl create namespace \\");
  }));

test("Apply runs beside a watch, output can be scrolled and selected, and Activity takes its place", () =>
  playground.visit({ ...laptop, paused: false }, async (page) => {
    await setSpeed(page, 5);
    await run(page, "kubectl get pods -w");
    await apply(page);
    await see(page, shell(2), "created");
    await see(page, shell(1), "ContainerCreating");
    await press(page, "Pause");
    await page.locator("#terminal-input").press("Control+c");
    await press(page, "Close shell 2");
    await run(page, "kubectl cordon node01");
    await press(page, "Use node-1 instead");
    await printed(page, "cordoned");

    await run(page, `true ${"word ".repeat(40)}last`);
    await press(page, "Whole command");
    await see(page, ".terminal__line--prompt", "last");
    await page.getByRole("log").evaluate((log) => log.scrollBy(0, -400));
    await idle(page);
    await run(page, "kubectl get nodes", "SchedulingDisabled");
    await eventually(async () => assert.deepEqual(await hidden(page, ".terminal__line:last-child"), []));
    await page.locator(".terminal__link", { hasText: "node-3" }).last().dblclick();
    assert.equal(await page.evaluate(() => String(getSelection())), "node-3");
    await press(page, "New shell");
    await page.locator(`${shell(2)} #terminal-input:focus`).waitFor();
    await assertAccessible(page);

    await press(page, "Activity");
    await page.getByPlaceholder("Search activity").fill("cordon");
    await see(page, ".record__row", "cordon");
    await page.locator("#terminal-toggle").click();
    await page.locator('[data-terminal="closed"] #terminal-input').waitFor();
  }));
