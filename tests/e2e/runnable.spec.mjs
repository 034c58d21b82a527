// Runnable YAML: orrery.js finds the manifests in a site generator's HTML and runs them.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { playground, test } from "./lib/test.mjs";

const article = await readFile(new URL("mkdocs.html", import.meta.url), "utf8");
const pod = (name) =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\n\nspec:\n  containers:\n    - name: web\n      image: nginx`;

/** Opens a page in `lang` that loads orrery.js, and passes it to `body`. */
function visit(lang, body, script = 'type="module" src="orrery.js"') {
  const html = `<!doctype html><html lang="${lang}"><meta charset="utf-8"><title>Course</title>
    <link rel="icon" href="../icon.svg"><script ${script}></script><main>Course</main>`;
  const prepare = (page) =>
    page.route("**/course.html*", (route) => route.fulfill({ contentType: "text/html", body: html }));
  return playground.visit({ path: "embed/course.html", prepare }, body);
}

/** Replaces the page's content, as instant navigation does. */
const navigate = (page, html) => page.locator("main").evaluate((main, html) => (main.innerHTML = html), html);

/** Returns the manifest in the address of each embed. */
const manifests = (page) =>
  page
    .locator("iframe")
    .evaluateAll((frames) => frames.map(({ src }) => decodeURIComponent(src.split("#yaml=")[1])));

test("the manifests of an MkDocs page get a button, and one click runs a pod in its language", () =>
  visit("ko", async (page) => {
    await navigate(page, article);
    const buttons = page.getByRole("button", { name: "클러스터에서 실행하기" });
    await buttons.nth(2).waitFor();
    assert.equal(await buttons.count(), 3, "other YAML has no button");
    const styled = page.locator("pre[style], code[style], .highlight[style]");
    assert.equal(await styled.count(), 0);

    await buttons.last().press("Enter");
    const cluster = page.frameLocator("iframe");
    await cluster.locator(".pod__face", { hasText: "Running" }).waitFor({ timeout: 90_000 });
    assert.equal(await cluster.locator("html").getAttribute("lang"), "ko");
    await buttons.first().click();
    await buttons.first().click();
    assert.deepEqual(await manifests(page), ["highlighted", "fenced", "numbered"].map(pod));
  }));

test("indentation and line break elements are removed, and a block can opt out", () =>
  visit("en", async (page) => {
    const indented = pod("indented").replace(/^(?=.)/gm, "      ");
    const broken = pod("broken").replaceAll("\n", "<br>");
    await navigate(
      page,
      `<kube-orrery>\n\n${indented}\n    </kube-orrery>
      <div class="orrery" data-load="click"><pre>${broken}</pre></div>
      <div class="no-orrery"><pre><code class="language-yaml">${pod("hidden")}</code></pre></div>`,
    );
    await page.getByRole("button", { name: "Run it in a cluster" }).click();
    assert.deepEqual(await manifests(page), ["indented", "broken"].map(pod));
    assert.equal(await page.getByRole("button").count(), 0);
  }));

test("the classic script runs a block too, and brings its frame into view", () =>
  visit(
    "en",
    async (page) => {
      await navigate(page, `<pre class="orrery" data-load="click" style="margin-top:700px">${pod("low")}</pre>`);
      await page.getByRole("button", { name: "Run it in a cluster" }).click();
      await page.frameLocator("iframe").getByText("Pod low").waitFor();
      const { y, height } = await page.locator("iframe").boundingBox();
      assert.ok(y + height <= page.viewportSize().height + 1);
    },
    'defer src="orrery.classic.js"',
  ));
