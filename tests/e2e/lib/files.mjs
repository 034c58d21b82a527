// Files that a user gives to the page, or saves from it.

import { mkdir, mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { chooseFromMenu } from "./screen.mjs";
import { test } from "./test.mjs";

/** @import { Page } from "playwright-core" */
/** @typedef {Record<string, string | Buffer>} Files The contents of each path. */

/**
 * Drops files and their top-level directories on the page.
 * @param {Page} page
 * @param {Files} tree
 */
export async function drop(page, tree) {
  const dir = await mkdtemp(test.info().outputPath("dropped-"));
  for (const [name, content] of Object.entries(tree)) {
    await mkdir(join(dir, name, ".."), { recursive: true });
    await writeFile(join(dir, name), content);
  }
  const files = [...new Set(Object.keys(tree).map((name) => join(dir, name.split("/")[0])))];
  const devtools = await page.context().newCDPSession(page);
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of /** @type {const} */ (["dragEnter", "dragOver", "drop"])) {
    await devtools.send("Input.dispatchDragEvent", { type, x: 200, y: 200, data });
  }
}

/**
 * Picks files in the chooser that `act` opens.
 * @param {Page} page
 * @param {Files} files
 */
export async function openFiles(page, files, act = () => chooseFromMenu(page, "Open…")) {
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), act()]);
  await chooser.setFiles(
    Object.entries(files).map(([name, content]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(content) })),
  );
}

/**
 * Returns the file that `act` downloads.
 * @param {Page} page
 */
export async function savedFile(page, act = () => chooseFromMenu(page, "Save as file")) {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  return { name: download.suggestedFilename(), text: await readFile(await download.path(), "utf8") };
}
