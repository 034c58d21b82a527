// Stored links open to their state in the shipped page, and any other link leaves a usable page.

import assert from "node:assert/strict";
import { cases } from "./lib/scope.mjs";
import { nodes, run, see, toast } from "./lib/screen.mjs";
import { assertRecordHash, readStored } from "./lib/stored-links.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, idle, ready } from "./lib/wait.mjs";

/** Splits a `.check` file into commands, each with its lines of output. */
function checks(text) {
  return text
    .split(/^\$ /m)
    .slice(1)
    .map((block) => block.trim().split("\n"))
    .map(([command, ...output]) => ({ command, output: output.map((line) => line.slice(2)) }));
}

/** Opens a stored link with prose attached to it, runs its checks, and passes the page to `body`. */
const openStored = (name, body) =>
  playground.visit({ hash: `${readStored(`${name}.link`)})에서` }, async (page) => {
    await ready(page);
    await idle(page);
    for (const { command, output } of checks(readStored(`${name}.check`))) {
      await run(page, command);
      await eventually(async () => {
        const shown = (await page.locator(".terminal__line").allTextContents()).map((line) => line.trim());
        const start = shown.findLastIndex((line) => line.includes(command)) + 1;
        assert.deepEqual(start > 0 && shown.slice(start, start + output.length), output);
      });
    }
    await body?.(page);
  });

// The step `replay` checks every stored link in the shipped engine, without a browser.
test("stored links open to their states, and an old one names its version and replays as natively", async () => {
  await openStored("three-branches");
  await openStored("slider-attempt");
  await openStored("pod-and-node", async (page) => {
    await page.getByText("This was saved with version 0.1.0.").first().waitFor();
    await see(page, ".terminal__line", "# was httpd-frontend-7c8df986bf-8xsvr when this session was saved");
    await assertRecordHash(page, "pod-and-node");
  });
});

test("a broken link leaves a notice and a usable page, a link's HTML stays text, and an idle embed stores nothing", async () => {
  const further = ["s1.", "s1.%F0%9F%92%A5", "s9.rVNNb9swDL3nVxA9", "example=none", "tab.gone", `s1.${"x".repeat(50_000)}`];
  for (const hash of cases(["s1.AAAA", "saved.gone"], further)) {
    await playground.visit({ hash }, async (page) => {
      await toast(page).first().waitFor();
      await run(page, "kubectl get nodes", "node-1");
    });
  }

  const html = "<img src=x onerror=document.title='bad'><script>document.title='bad'</script>\n";
  await playground.visit({ hash: `yaml=${encodeURIComponent(html)}` }, async (page) => {
    await ready(page);
    await page.locator(".toasts__text, .terminal__line--error").first().waitFor({ state: "attached" });
    assert.equal(await page.locator("img").count(), 0);
    assert.notEqual(await page.title(), "bad");
  });

  await playground.visit({ query: { embed: "1" }, paused: false }, async (page) => {
    await ready(page);
    await nodes(page).first().locator(".map__chassis").click();
    await elapse(page, 1500);
    assert.equal(new URL(page.url()).hash, "");
    assert.equal(await page.evaluate(() => history.state), null);
    assert.equal(await page.evaluate(() => sessionStorage.length + localStorage.length), 0);
    assert.deepEqual(await page.evaluate(() => indexedDB.databases()), []);
  });
});
