// The manual, and the reader that runs the playground's Markdown as a tutorial.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, paste, press } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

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

test("on a phone, the manual is searched in Korean, runs its examples, and keeps its released addresses", () =>
  playground.visit({ path: "docs/index.ko.html", size: sizes.phone, paused: false }, async (page) => {
    await page.getByRole("searchbox").fill("노드를 축출");
    await page.getByRole("link", { name: "첫 튜토리얼 › 노드 비우기" }).click();
    await page.locator("h2:target", { hasText: "노드 비우기" }).waitFor();
    await page.locator("orrery-block").first().waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await assertAccessible(page);
    await press(page, "실행");
    await page.getByText(/node-3 +Ready/).waitFor();

    const go = (address) => page.goto(new URL(address, page.url()).href);
    await go("guide.html#control-time");
    await page.locator("h2:target", { hasText: "Control time" }).waitFor();
    await go("guide.html#several-shells");
    await page.locator("h2:target", { hasText: "Several shells" }).waitFor();
    await go("index.html#how-to");
    await page.locator("#use:target").waitFor();
    await go("first-apply.html");
    await page.locator('img[src="files/docs/playground.png"]').evaluate((image) => image.decode());

    await go("traffic.html");
    const script = await page.locator(".language-case").first().innerText();
    await page.getByRole("link", { name: "Open in the playground" }).first().click();
    await page.waitForURL(/index\.html/);
    await page.getByText(/^\$ (.*)/m.exec(script)[1]).first().waitFor({ state: "attached" });
  }));

/** Asserts that the reader shows the lab's HTML as text, loads no image and keeps the marks. */
async function assertLabIsInert(reader) {
  await button(reader, "Run").first().waitFor();
  assert.match(await reader.getByRole("main").innerText(), /<img src=.*not loaded: diagram/);
  assert.equal(await reader.locator("main :is(img, a)").count(), 0);
  const marks = await reader.locator("pre:has(> code)").evaluateAll((all) => all.map((pre) => ({ ...pre.dataset })));
  assert.deepEqual(marks, [{}, { orrery: "skip" }, { orrery: "fails" }, { orrery: "skip", title: "values.yaml" }]);
  assert.equal(await reader.locator("orrery-block").count(), 2);
}

/** Asserts that the reader finds the same blocks as the command. */
async function assertDialects(reader) {
  const table = await readFile(new URL("../tutorials/dialects.json", import.meta.url), "utf8");
  for (const [source] of JSON.parse(table)) {
    await reader.evaluate((text) => sessionStorage.setItem("orrery.markdown", text), source);
    await reader.reload();
    await button(reader, "Run").waitFor();
    const found = await reader.locator("pre > code").evaluateAll((all) => all.map((it) => [it.className, it.textContent]));
    assert.deepEqual(found, [["language-sh", "ls\n"]], source);
  }
}

test("pasted Markdown runs in a new tab, resumes there, and leaves the editor as it was", async () => {
  await playground.visit({ paused: false }, async (page) => {
    await ready(page);
    assert.equal(await button(page, "Run as a tutorial").count(), 0);
    await paste(page, LAB);
    const [reader] = await Promise.all([page.waitForEvent("popup"), press(page, "Run as a tutorial")]);
    await assertLabIsInert(reader);
    await press(reader, "Run");
    await reader.getByText("Done", { exact: true }).waitFor();

    await reader.reload();
    await press(reader, "Run again");
    await reader.getByText('"lab" already exists').waitFor();

    const closed = reader.waitForEvent("close");
    const back = reader.getByRole("link", { name: "Back to the playground" });
    // Playwright's own click fails if the tab closes before the click returns.
    await back.evaluate((link) => setTimeout(() => link.click(), 100));
    await closed;
    assert.match(await page.locator(".cm-content").innerText(), /replicas: 2/);
  });
  await playground.visit({ path: "docs/reader.html", waitFor: "blockquote" }, assertDialects);
});
