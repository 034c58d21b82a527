// The manual, and the reader that runs the playground's Markdown as a tutorial.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready, TIMEOUT_MS } from "./lib/wait.mjs";

const LAB = `# My lab

<img src="raw.png" onerror="document.title = 'changed'"> ![diagram](diagram.png)
[link](javascript:void(0))

\`\`\`sh
kubectl create namespace lab
\`\`\`

<!-- orrery: skip -->
\`\`\`sh
kubectl delete namespace lab
\`\`\`

<div data-orrery="fails">
\`\`\`sh
kubectl get pod missing
\`\`\`
</div>

!!! note

    \`\`\`yaml title="values.yaml" {.orrery-skip}
    replicas: 2
    \`\`\`
`;

const button = (page, name) => page.getByRole("button", { name, exact: true }).first();

test("on a phone, the search finds Korean words that have a particle", () =>
  playground.visit({ path: "docs/index.ko.html", size: sizes.phone }, async (page) => {
    await page.getByRole("searchbox").fill("노드를 축출");
    await page.getByRole("link", { name: "첫 튜토리얼 › 노드 비우기" }).click();
    await page.locator("h2:target", { hasText: "노드 비우기" }).waitFor();
    await page.locator("orrery-block").first().waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await assertAccessible(page);
  }));

test("a page and its picture have their released addresses, without their folder", () =>
  playground.visit({ path: "docs/guide.html", hash: "terminal" }, async (page) => {
    await page.locator("h2:target", { hasText: "Terminal" }).waitFor();
    assert.match(page.url(), /\/docs\/guide\.html\?lang=.*#terminal$/);
    await page.locator('img[src="files/docs/playground.png"]').evaluate((image) => image.decode());
    await page.goto(new URL("index.html#how-to", page.url()).href);
    await page.locator("#use > :target").waitFor({ state: "attached" });
  }));

test("the first tutorial runs in the manual", () =>
  playground.visit({ path: "docs/getting-started.html", paused: false }, async (page) => {
    await button(page, "Run").click();
    await page.getByText(/node-3 +Ready/).waitFor();
  }));

test("an example script opens in the playground", () =>
  playground.visit({ path: "docs/traffic.html" }, async (page) => {
    const script = await page.locator(".language-case").first().innerText();
    await page.getByRole("link", { name: "Open in the playground" }).first().click();
    await page.waitForURL(/index\.html/);
    await page.getByText(/^\$ (.*)/m.exec(script)[1]).first().waitFor({ state: "attached" });
  }));

test("the reader and the command find the same blocks", () =>
  playground.visit({ path: "docs/reader.html", waitFor: "blockquote" }, async (page) => {
    const table = await readFile(new URL("../tutorials/dialects.json", import.meta.url), "utf8");
    for (const [source] of JSON.parse(table)) {
      await page.evaluate((text) => sessionStorage.setItem("orrery.markdown", text), source);
      await page.reload();
      await button(page, "Run").waitFor();
      const found = await page
        .locator("pre > code")
        .evaluateAll((all) => all.map((code) => [code.className, code.textContent]));
      assert.deepEqual(found, [["language-sh", "ls\n"]], source);
    }
  }));

test("the reader shows HTML as text, loads no image and keeps the marks", () =>
  playground.visit({ path: "docs/reader.html", waitFor: "blockquote" }, async (page) => {
    await page.evaluate((text) => sessionStorage.setItem("orrery.markdown", text), LAB);
    await page.reload();
    await button(page, "Run").waitFor();
    assert.match(await page.getByRole("main").innerText(), /<img src=.*not loaded: diagram/);
    assert.equal(await page.locator("main :is(img, a)").count(), 0);
    const blocks = page.locator("pre:has(> code)");
    assert.deepEqual(await blocks.evaluateAll((all) => all.map((pre) => ({ ...pre.dataset }))), [
      {},
      { orrery: "skip" },
      { orrery: "fails" },
      { orrery: "skip", title: "values.yaml" },
    ]);
    assert.equal(await page.locator("orrery-block").count(), 2);
  }));

test("pasted Markdown runs in a new tab, resumes there, and leaves the editor as it was", () =>
  playground.visit({ paused: false }, async (page) => {
    await ready(page);
    assert.equal(await button(page, "Run as a tutorial").count(), 0);
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+a");
    await page.keyboard.insertText(LAB);
    const opened = page.waitForEvent("popup");
    await button(page, "Run as a tutorial").click();
    const reader = await opened;
    reader.setDefaultTimeout(TIMEOUT_MS);
    await button(reader, "Run").click();
    await reader.getByText("Done", { exact: true }).waitFor();

    await reader.reload();
    await button(reader, "Run again").click();
    await reader.getByText('"lab" already exists').waitFor();

    const closed = reader.waitForEvent("close");
    const back = reader.getByRole("link", { name: "Back to the playground" });
    // Playwright's own click fails if the tab closes before the click returns.
    await back.evaluate((link) => setTimeout(() => link.click(), 100));
    await closed;
    assert.match(await page.locator(".cm-content").innerText(), /replicas: 2/);
  }));
