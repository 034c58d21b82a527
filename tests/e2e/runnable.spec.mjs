// Runnable YAML: orrery.js finds the manifests in a site generator's HTML and runs them.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { isAscii } from "node:buffer";
import { pods } from "./lib/screen.mjs";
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
    await pods(cluster, "ready").waitFor();
    assert.equal(await cluster.locator("html").getAttribute("lang"), "ko");
    await buttons.first().click();
    await buttons.first().click();
    assert.deepEqual(await manifests(page), ["highlighted", "fenced", "numbered"].map(pod));
  }));

/** Indentation and line break elements are removed, and a block can opt out. */
async function checkWhitespace(page) {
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
}

/** Each highlighter's markup gives one button, outside its table, and the plain manifest. */
async function checkHighlighters(page) {
  const text = pod("web");
  const lines = (wrap) => text.split("\n").map(wrap).join("");
  const table = `<table><tr><td><pre>1\n2</pre><td><pre>${text}</pre></table>`;
  const numbered = (line, at) => `<span style="user-select:none">${at + 1}</span>${line}\n`;
  const rows = lines((line) => `<tr><td class="hljs-ln-numbers"><div></div><td>${line}`);
  const blocks = [
    `<marp-pre><code class="language-yaml">${text}</code></marp-pre>`,
    `<pre><code class="language-yml">${text}</code></pre>`,
    `<pre><code class="language-pod.yaml">${text}</code></pre>`,
    `<pre>${lines(numbered)}</pre>`,
    `<pre>${`<code><table>${rows}</table></code>`.repeat(2)}</pre>`,
    `<div class="highlight">${table}</div>`,
    `<figure class="highlight"><pre><code class="language-yaml" data-lang="yaml">${table}</code>
      </pre></figure>`,
  ];
  const others = `<pre class="language-yaml">kind: Cluster\napiVersion: kind.x-k8s.io/v1</pre>
    <!-- orrery: skip --><pre>${text}</pre>`;
  await page.route("**/index.html?*", (route) => route.fulfill({ contentType: "text/html" }));
  await navigate(page, blocks.join("") + others);
  const buttons = page.getByRole("button");
  await page.emulateMedia({ media: "print" });
  assert.equal(await buttons.count(), 0);
  await page.emulateMedia({ media: "screen" });
  assert.equal(await page.locator("main > button").count(), blocks.length);
  await buttons.evaluateAll((all) => all.forEach((button) => button.click()));
  assert.deepEqual(await manifests(page), Array(blocks.length).fill(text));
  assert.equal(await page.locator("iframe[src*='lang=en']").count(), blocks.length);
}

/** On a scaled slide, the cluster replaces its block and ends with the slide. */
async function checkSlide(page) {
  await navigate(
    page,
    `<div class="reveal"><div class="slides" style="height:360px;scale:.8">
    <h1>A pod</h1><pre data-load="click">${pod("slide")}</pre></div></div>`,
  );
  await page.getByRole("button", { name: "Run it in a cluster" }).click();
  await page.frameLocator("iframe").getByText("Pod slide").waitFor();
  assert.equal(await page.locator("pre").isVisible(), false);
  const slide = await page.locator(".slides").boundingBox();
  const frame = await page.locator("iframe").boundingBox();
  const gap = slide.y + slide.height - (frame.y + frame.height);
  assert.ok(gap >= 0 && gap < 8, `the cluster ends ${gap} pixels above the slide's end`);
}

/** Only the open tab of a code group shows its button. */
async function checkTabs(page) {
  const tabs = `<pre>${pod("one")}</pre><pre hidden>${pod("two")}</pre>`;
  await navigate(page, `<div class="vp-code-group"><div class="blocks">${tabs}</div></div>`);
  await page.locator("button").nth(1).waitFor({ state: "hidden" });
  await page.locator(".blocks").evaluate(({ children }) => {
    children[0].hidden = true;
    children[1].hidden = false;
  });
  await page.locator("button").nth(1).waitFor();
  assert.equal(await page.getByRole("button").count(), 1);
}

/** A lesson's directives get no button, and a manifest in an `orrery` block gets one. */
async function checkDirectives(page) {
  const directives = ["cluster bare", "# Solution\ntask\n$ kubectl get pods\nwrong $ true", `file a.yaml &lt;&lt;EOF\n${pod("a")}\nEOF`];
  const manifest = `# A pod\n---\n${pod("web")}`;
  const both = (text) => `<pre class="orrery">${text}</pre><pre><code class="language-orrery">${text}</code></pre>`;
  await navigate(page, [...directives, manifest].map(both).join(""));
  await page.getByRole("button").first().waitFor();
  assert.deepEqual(await page.locator("main > pre:has(+ :not(pre))").allTextContents(), [manifest, manifest]);
}

test("the scripts are ASCII, and read the markup of site generators and decks", async () => {
  // A browser may decode a classic script in the encoding of the page that loads it.
  for (const name of ["orrery.classic.js", "tutorial.js"]) {
    assert.ok(isAscii(await readFile(new URL(`../../dist/embed/${name}`, import.meta.url))), name);
  }
  for (const check of [checkWhitespace, checkHighlighters, checkSlide, checkTabs, checkDirectives]) {
    await test.step(check.name, () => visit("en", check, 'defer src="orrery.classic.js"'));
  }
  await visit("en", checkDirectives, 'defer src="tutorial.js"');
});
