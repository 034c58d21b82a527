// Input that is not a key press: the clipboard, an input method and the file picker.

import { chooseFromFile } from "./screen.mjs";

/** @import { Page } from "playwright-core" */

/**
 * Sends a `paste` event to the focused element.
 * @param {Page} page
 * @param {string} text
 */
export const pasteFromClipboard = (page, text) =>
  page.locator(":focus").evaluate((element, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, text);

/**
 * Types 파드 as a Korean input method does.
 * @param {Page} page
 */
export async function composeHangul(page) {
  const browser = await page.context().newCDPSession(page);
  for (const text of ["ㅍ", "파", "팓"]) {
    await browser.send("Input.imeSetComposition", { text, selectionStart: 1, selectionEnd: 1 });
  }
  await browser.send("Input.insertText", { text: "파드" });
}

/**
 * Opens files, given as bytes by name, with the file picker.
 * @param {Page} page
 * @param {Record<string, Buffer>} files
 */
export async function openFiles(page, files) {
  const chooser = page.waitForEvent("filechooser");
  await chooseFromFile(page, "Open…");
  const entries = Object.entries(files).map(([name, buffer]) => ({ name, buffer, mimeType: "text/plain" }));
  await (await chooser).setFiles(entries);
}
