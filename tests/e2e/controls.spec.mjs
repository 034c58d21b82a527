// The page around the cluster: phones, projectors, the keyboard, the clipboard and the address.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { boxes, hidden } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, firstVisit, press, see } from "./lib/visitor.mjs";

const visit = firstVisit(playground);

for (const lang of twins(["en", "ko"])) {
  test(`a phone's header has at most six controls of 44 px (${lang})`, () =>
    visit({ lang, size: sizes.phone }, async (page) => {
      const controls = await boxes(page, ".header button");
      assert.ok(controls.length <= 6);
      for (const { name, box } of controls) assert.ok(Math.min(box.right - box.left, box.bottom - box.top) >= 44, name);
      assert.deepEqual(await hidden(page, ".header button, .header__name", 5), []);
      await page.locator("#view-menu").click();
      await page.getByRole("menuitemradio", { name: "Raft" }).click();
      await page.locator(".ring").waitFor();
      await page.locator("#more-menu").click();
      await assertAccessible(page);
    }));

  test(`large text keeps every control on a projector's screen (${lang})`, () =>
    visit({ lang }, async (page) => {
      await page.locator("#share-button").press("?");
      await page.locator("#large-text").click();
      await page.locator('[data-text="large"]').waitFor();
      assert.deepEqual(await hidden(page, ".dialog"), []);
      await page.keyboard.press("Escape");
      const controls = ":is(.header, .transport, .centre__bar, .problems, .raft__head) button:visible";
      assert.deepEqual(await hidden(page, controls, 16), []);
      await page.locator("#welcome-crown").click();
      await see(page, ".member--leader", "m3");
      assert.deepEqual(await hidden(page, controls, 20), []);
    }));
}

test("the ways to start are two tab stops away", () =>
  visit({}, async (page) => {
    for (const key of ["Tab", "Tab", "Enter"]) await page.keyboard.press(key);
    await page.locator("#welcome-file:focus").waitFor();
  }));

test("Examples begins with manifests, and can be searched", () =>
  visit({}, async (page) => {
    await press(page, "Examples");
    await page.locator("#menu-search:focus").waitFor();
    assert.match(await page.getByRole("menuitem").first().innerText(), /Deployment/);
    await page.keyboard.type("ingress two");
    assert.equal(await page.getByRole("menuitem").count(), 1);
    await assertAccessible(page);
    await page.keyboard.press("Enter");
    await see(page, ".file-bar__file--on", "ingress.yaml");
  }));

test("a grouped number is read, and the dialog holds still", () =>
  visit({}, async (page) => {
    await page.locator("#file-menu").click();
    await page.getByRole("menuitem", { name: "New cluster" }).click();
    const before = await page.locator(".dialog").boundingBox();
    await page.locator("#workers").fill("1,000");
    await page.locator(".keys__note[aria-hidden=false]").waitFor();
    assert.deepEqual(await page.locator(".dialog").boundingBox(), before);
    await page.locator("#workers").press("ArrowUp");
    assert.equal(await page.locator("#workers").inputValue(), "1001");
  }));

test("a number that cannot be read stays in its field, and runs nothing", () =>
  visit({}, async (page) => {
    await press(page, "Apply");
    await page.locator(".legend .legend__entry").click();
    await press(page, "Scale");
    const field = page.locator("#replicas");
    for (const text of ["1.5", "-3", "1001", ""]) {
      await field.fill(text);
      await page.locator(".dialog .button--primary").click();
      assert.equal(await field.inputValue(), text);
      const message = await field.evaluate((/** @type {HTMLInputElement} */ it) => it.validationMessage);
      assert.equal(message, "Enter a whole number from 0 to 1000.");
    }
    await field.fill("2");
    await field.press("Enter");
    await see(page, ".legend__ready", "2/2");
  }));

test("the address follows every command during playback, however slow saving is", () =>
  visit({}, async (page) => {
    await page.evaluate(() => {
      const replace = history.replaceState.bind(history);
      history.replaceState = (...args) => {
        for (const end = performance.now() + 20; performance.now() < end; );
        replace(...args);
      };
    });
    for (const name of ["a", "b", "c"]) {
      const before = page.url();
      await enter(page, `kubectl create namespace ${name}`);
      await page.waitForFunction((old) => location.href !== old, before);
    }
    await see(page, ".caption__state", "Playing");
    await visit({ hash: new URL(page.url()).hash }, (other) => see(other, ".terminal__line", "namespace c"));
  }));

test("Ctrl+C keeps a selected line, and a refused copy says so", () =>
  visit({}, async (page) => {
    const input = page.locator("#terminal-input");
    await input.fill("kubectl get pods");
    await input.selectText();
    await input.press("Control+c");
    assert.equal(await input.inputValue(), "kubectl get pods");
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error("denied"));
    });
    await page.locator(".worker .card__head").first().click();
    await page.getByRole("tab", { name: "YAML" }).click();
    await press(page, "Copy YAML");
    await see(page, ".toasts", "blocked copying");
    await page.locator("#share-button").click();
    await page.locator(".share__bar > .button").click();
    await see(page, ".share__part", "blocked copying");
  }));

test("a phone that does not report its memory is not offered 5,000 workers", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.evaluate(() => delete Navigator.prototype.deviceMemory);
    const session = await page.context().newCDPSession(page);
    await session.send("Emulation.setTouchEmulationEnabled", { enabled: true });
    await page.locator("#more-menu").click();
    await page.getByRole("menuitem", { name: "New cluster" }).click();
    await page.locator("#workers").fill("5000");
    await see(page, ".dialog", "Choose at most");
  }));

test("a tooltip closes when the keyboard activates its element", () =>
  visit({}, async (page) => {
    await page.keyboard.press("Tab");
    await page.locator("#system-pods").focus();
    await page.locator(".tooltip").waitFor();
    await page.keyboard.press("Enter");
    await page.locator(".tooltip").waitFor({ state: "detached" });
  }));

test("Learn says that the browser may delete the progress", () =>
  visit({}, async (page) => {
    await press(page, "Learn");
    await page.getByText("Safari may delete it").waitFor();
  }));

test("on a phone, an applied manifest leads to its pods", () =>
  visit({ size: sizes.phone }, async (page) => {
    await page.locator("#tab-editor").click();
    await press(page, /^Apply/);
    await see(page, ".legend__ready", "3/3");
  }));
