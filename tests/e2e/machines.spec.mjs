// The panels of a machine and a drill, and the tabs of Objects.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { playUntil, press, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const DRILL = link("cluster drill\ndrill apiserver-flag\nwait 80s\ndrill reveal\n");

test("a revealed drill leads to the broken line of a machine's file", () =>
  playground.visit({ size: sizes.laptop, hash: DRILL }, async (/** @type {Page} */ page) => {
    const drill = page.locator(".machine__drill");
    await drill.getByText("unknown flag: --etcd-server").waitFor();
    await run(page, "ssh master-1");
    await see(page, ".machine__details", "master-1");
    await press(drill, /kube-apiserver\.yaml/);
    await see(page, ".cm-focused .cm-activeLine", "--etcd-server=");
    for (let column = 0; column < "    - --etcd-server".length; column++) await page.keyboard.press("ArrowRight");
    await page.keyboard.type("s");
    await page.keyboard.press("Control+Enter");
    for (const key of "llll") await page.locator(".scrubber").press(key);
    await playUntil(page, drill.getByText("Fixed:"));
  }));

test("Objects prices a cloud, and its tabs fit a phone", () =>
  playground.visit({ size: sizes.laptop, query: { view: "objects", tab: "cloud" } }, async (/** @type {Page} */ page) => {
    await ready(page);
    const sheet = page.locator(".dashboard__sheet");
    await press(sheet, "New cloud cluster");
    await see(sheet, "h2", "$0.4800");
    await run(page, "kubectl run web --image=nginx", "pod/web created");
    await page.setViewportSize(sizes.phone);
    await page.locator("#tab-centre").click();
    for (const { tab, search, text } of [
      { tab: "Tables", search: "web", text: "Running" },
      { tab: "Usage", search: "node-2", text: "2000m" },
      { tab: "Logs", search: "web worker", text: "start worker" },
    ]) {
      await page.getByRole("radio", { name: tab }).click();
      await page.locator(".dashboard").getByRole("searchbox").fill(search);
      await sheet.getByText(text).first().waitFor();
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    }
    await assertAccessible(page);
  }));
