// Stored links open to their state in the shipped page, also with prose attached to them.

import assert from "node:assert/strict";
import { assertRecordHash, readStored } from "./lib/stored-links.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

/** Splits a `.check` file into commands, each with its lines of output. */
function checks(text) {
  return text
    .split(/^\$ /m)
    .slice(1)
    .map((block) => block.trim().split("\n"))
    .map(([command, ...output]) => ({ command, output: output.map((line) => line.slice(2)) }));
}

// `cargo xtask test` checks every stored link in the shipped engine, without a browser.
for (const file of ["pod-and-node.link", "three-branches.link", "slider-attempt.link"]) {
  test(`${file} opens to its state`, () =>
    playground.visit({ hash: `${readStored(file)})에서` }, async (page) => {
      await ready(page);
      await idle(page);
      const lines = page.locator(".terminal__line");
      for (const { command, output } of checks(readStored(file.replace(".link", ".check")))) {
        await page.locator("#terminal-input").fill(command);
        await page.keyboard.press("Enter");
        await eventually(async () => {
          const shown = (await lines.allTextContents()).map((line) => line.trim());
          const start = shown.findLastIndex((line) => line.includes(command)) + 1;
          assert.deepEqual(start > 0 && shown.slice(start, start + output.length), output);
        });
      }
    }));
}

test("a link of an older version names that version and shows a replaced pod name", () =>
  playground.visit({ hash: readStored("pod-and-node.link") }, async (page) => {
    await page.getByText("This was saved with version 0.1.0.").first().waitFor();
    const note = "# was httpd-frontend-7c8df986bf-8xsvr when this session was saved";
    await page.locator(".terminal__line", { hasText: note }).waitFor({ state: "attached" });
  }));

test("a stored link replays to the same record hash as natively", () =>
  playground.visit({}, async (page) => {
    await ready(page);
    await assertRecordHash(page, "pod-and-node");
  }));
