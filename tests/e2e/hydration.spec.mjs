// Hydration: orrery.js leaves a server-rendered Vue page whole, whichever of the two runs first.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { createSSRApp } from "vue";
import { renderToString } from "vue/server-renderer";
import { playground, test } from "./lib/test.mjs";

const VUE = createRequire(import.meta.url).resolve("vue/dist/vue.global.prod.js");
const RUN = "▶ Run it in a cluster";
const pod = (name) => `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}`;

const template = `<article>
  <h1>Pods</h1>
  <div class="language-yaml" data-load="click"><pre><code>${pod("first")}</code></pre></div>
  <p>A paragraph with <a href="#more">a link</a>.</p>
  <ul><li><pre class="orrery" data-load="click">${pod("listed")}</pre>Text after a block.</li></ul>
  <component is="kube-orrery" height="200">{{ manifest }}</component>
  <template v-if="isOpen">
    <pre class="orrery" data-load="click">${pod("optional")}</pre>
    <p>An optional exercise.</p>
  </template>
  <button @click="isOpen = !isOpen">Toggle</button>
  <p>The last paragraph.</p>
</article>`;
const state = { isOpen: true, manifest: pod("element") };

/** Opens the server-rendered page, which has no script yet, and passes it to `body`. */
async function visit(body) {
  const markup = await renderToString(createSSRApp({ template, data: () => state }));
  const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>Course</title>
    <link rel="icon" href="../icon.svg"><main>${markup}</main>`;
  const prepare = (page) =>
    page.route("**/course.html*", (route) =>
      route.fulfill({ contentType: "text/html", body: html }),
    );
  return playground.visit({ path: "embed/course.html", prepare }, body);
}

/** Hydrates the page. Vue logs a mismatch as an error, which fails the visit. */
async function hydrate(page) {
  await page.addScriptTag({ path: VUE });
  await page.evaluate(
    ({ template, state }) => {
      globalThis.Vue.createSSRApp({ template, data: () => state }).mount("main");
    },
    { template, state },
  );
}

const loadScript = (page) => page.addScriptTag({ type: "module", url: "orrery.js" });
const runButtons = (page) => page.getByRole("button", { name: RUN });

/** Returns the page's text without the labels of the run buttons. */
async function authorText(page) {
  const text = await page.locator("main").textContent();
  return text.replaceAll(RUN, "");
}

/** Waits until an embed shows the poster of the pod `name`. */
async function seePoster(page, name) {
  const frame = page.locator(`iframe[src$="${name}"]`);
  await frame.scrollIntoViewIfNeeded();
  await frame.contentFrame().getByText(`Pod ${name}`).waitFor();
}

/** The page keeps its text, and its blocks run. */
async function checkOrder(page, steps) {
  const withoutScript = await authorText(page);
  for (const step of steps) await step(page);
  assert.equal(await authorText(page), withoutScript);
  assert.equal(await runButtons(page).count(), 3);
  await seePoster(page, "element");

  // A button comes between its block and the next link in the tab order.
  await page.getByRole("link", { name: "a link" }).press("Shift+Tab");
  await page.keyboard.press("Enter");
  await seePoster(page, "first");
  await runButtons(page).first().click();
  await seePoster(page, "listed");
}

/** A cluster that starts before hydration stays until Vue removes its block. */
async function checkEarlyCluster(page) {
  await loadScript(page);
  await runButtons(page).last().click();
  await seePoster(page, "optional");
  const beforeHydration = await authorText(page);
  await hydrate(page);
  assert.equal(await authorText(page), beforeHydration);
  await seePoster(page, "optional");

  const toggle = page.getByRole("button", { name: "Toggle" });
  for (const buttons of [2, 3, 2]) {
    await toggle.press("Enter");
    assert.equal(await runButtons(page).count(), buttons);
    assert.equal(await page.locator("iframe").count(), 1, "only the author's element is left");
  }
}

/** tutorial.js keeps the text too, and takes over the blocks from orrery.js. */
async function checkTutorial(page) {
  const withoutScript = await page.locator("main").textContent();
  await loadScript(page);
  await page.addScriptTag({ url: "tutorial.js" });
  await hydrate(page);
  assert.equal(await page.locator("main").textContent(), withoutScript);
  await seePoster(page, "element");
  for (const buttons of [2, 3]) {
    await page.getByRole("button", { name: "Toggle" }).press("Enter");
    assert.equal(await page.getByRole("button", { name: "Run" }).count(), buttons);
  }
}

test("a server-rendered page stays whole, whether it hydrates before or after the scripts", async () => {
  await visit((page) => checkOrder(page, [hydrate, loadScript]));
  await visit((page) => checkOrder(page, [loadScript, hydrate]));
  await visit(checkEarlyCluster);
  await visit(checkTutorial);
});
