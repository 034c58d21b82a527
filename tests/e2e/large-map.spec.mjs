// The large map: zooming, the keyboard, the search, the table, and creating a large cluster.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { lengthenBatches } from "./lib/clock.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { daily, twins } from "./lib/scope.mjs";
import { chooseFromMenu, nodes } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const script = `cluster bare qps=1000
nodes 150 zones=3
$ kubectl create deployment web --image=nginx --replicas=300
$ kubectl run picky --image=nginx --overrides='{"spec":{"nodeSelector":{"gpu":"yes"}}}'
wait 3s
power off node-2
wait 1m
`;

const uiText = {
  en: { theme: "light", size: "150 nodes · 300 pods", lost: "1 NotReady", table: "Table", stop: "Stop zone-c", off: "50 off" },
  ko: { theme: "dark", size: "노드 150대 · 파드 300개", lost: "NotReady 1대", table: "표로", stop: "zone-c 중지", off: "꺼짐 50대" },
};

const zone = (page, name) => page.locator(".zone", { has: page.locator(`#cells-${name}`) });

/** Returns whether a zone's canvas has a pixel in the color of this variable. */
const hasColor = (page, name, variable) =>
  page.locator(`#cells-${name}`).evaluate((canvas, variable) => {
    const color = parseInt(getComputedStyle(canvas).getPropertyValue(variable).slice(1), 16);
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    return data.some((_, at) => at % 4 === 0 && ((data[at] << 16) | (data[at + 1] << 8) | data[at + 2]) === color);
  }, variable);

for (const [lang, ui] of twins(Object.entries(uiText))) {
  test(`the large map zooms, searches and lists by keyboard (${lang})`, () =>
    playground.visit({ lang, theme: ui.theme, hash: link(script) }, async (page) => {
      await page.locator(".large__size", { hasText: ui.size }).waitFor();
      await zone(page, "zone-b").getByText(ui.lost).waitFor();
      await page.locator(".tray--stuck").getByText("node affinity/selector").waitFor();
      await eventually(async () => assert.ok(await hasColor(page, "zone-b", "--lost")));
      assert.ok(!(await hasColor(page, "zone-a", "--lost")) && (await hasColor(page, "zone-a", "--owner-0")));
      await assertAccessible(page);

      await page.locator("#cells-zone-b").press("Enter");
      await zone(page, "zone-a").waitFor({ state: "detached" });
      for (const key of ["ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
      await page.locator(".zone__tip").getByText(/^node-5 · Ready/).waitFor();
      await page.keyboard.press("Enter");
      await page.getByRole("region", { name: "node-5" }).locator(".node-card__pods button").first().waitFor();
      await assertAccessible(page);
      for (const key of ["Escape", "Escape"]) await page.keyboard.press(key);
      await zone(page, "zone-a").waitFor();

      await page.locator("#map-search").fill("node-149");
      await page.locator("#map-search").press("Enter");
      await page.getByRole("region", { name: "node-149" }).waitFor();
      await chooseFromMenu(page, ui.table);
      assert.match(await page.locator(".large__table tbody tr").first().innerText(), /^node-2\s+NotReady/);
      await page.locator("#all-zones").press("Enter");
      await page.getByRole("row", { name: /zone-b/ }).getByText(ui.lost).waitFor();
      await assertAccessible(page);

      await page.locator("#break-menu").press("Enter");
      await page.getByRole("menuitem", { name: ui.stop }).press("Enter");
      await page.getByRole("row", { name: /zone-c/ }).getByText(ui.off).waitFor();
      await page.setViewportSize(sizes.phone);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    }));
}

test("10,000 replicas spread evenly over five zones, and rewind", daily, () =>
  playground.visit({ hash: "example=large-spread" }, async (page) => {
    const press = (name) => page.locator(".player__foot").getByRole("button", { name }).press("Enter");
    await page.locator(".large").getByText("1,000 nodes · 0 pods", { exact: true }).waitFor();
    await page.workers()[0].evaluate(lengthenBatches);
    for (const name of ["Next", "No idea", "Skip"]) await press(name);
    await page.locator(".large__legend").getByText("10,000 pods ready").waitFor({ timeout: 180_000 });
    assert.equal(await page.locator(".zone__load", { hasText: "2,000 pods" }).count(), 5);
    await idle(page);
    await page.locator(".player__steps button").first().click();
    await page.locator(".large").getByText("1,000 nodes · 0 pods", { exact: true }).waitFor();
  }));

test("a large cluster is refused if memory is short, and can be canceled", () => {
  const prepare = (page) => page.addInitScript(() => Object.defineProperty(navigator, "deviceMemory", { value: 2 }));
  return playground.visit({ prepare, realTime: true }, async (page) => {
    await ready(page);
    await chooseFromMenu(page, /^New cluster/);
    const workers = page.getByRole("textbox", { name: "Workers" });
    await workers.fill("5000");
    await page.getByRole("alert").getByText(/Choose at most [\d,]+ workers/).waitFor();
    await page.getByText("The kubelets are stand-ins").waitFor();
    // The button appears after a delay, by which a fast machine has finished.
    await page.addStyleTag({ content: ".loading { animation: none }" });
    await workers.fill("3000");
    await workers.press("Enter");
    await page.locator(".loading").getByRole("button", { name: "Cancel" }).dispatchEvent("click");
    await page.locator(".loading").waitFor({ state: "detached" });
    assert.equal(await nodes(page).count(), 3);
    assert.equal(await page.locator(".large").count(), 0);
  });
});
