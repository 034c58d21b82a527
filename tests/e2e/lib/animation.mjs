// Films the story of the first Apply, for the README.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ready } from "./wait.mjs";

/** @import { Page } from "playwright-core" */

/** The least time between two frames, and the longest that one is shown, in seconds. */
const FRAME_MIN = 0.09;
const FRAME_MAX = 1.8;

/**
 * Presses Apply, and writes the story as a GIF.
 * @param {Page} page
 * @param {string} file
 */
export async function filmStory(page, file) {
  await ready(page);
  const screen = await page.context().newCDPSession(page);
  /** @type {{ data: string, time: number }[]} */
  const frames = [];
  screen.on("Page.screencastFrame", ({ data, metadata, sessionId }) => {
    const time = metadata.timestamp ?? 0;
    const last = frames.at(-1);
    // A frame that follows too soon takes its predecessor's place, so each rest shows a last frame.
    if (last && time - last.time < FRAME_MIN) last.data = data;
    else if (data !== last?.data) frames.push({ data, time });
    screen.send("Page.screencastFrameAck", { sessionId }).catch(() => {});
  });
  await page.locator("#apply").click();
  await page.mouse.move(0, 0);
  await page.locator(".caption__step").waitFor();
  await screen.send("Page.startScreencast", { format: "png" });
  await page.locator(".steps__step:last-child .steps__go--now").waitFor();
  await page.locator(".motion__trail--watch").nth(2).waitFor();
  await page.waitForTimeout(1000);
  await screen.send("Page.stopScreencast");

  const folder = mkdtempSync(join(tmpdir(), "orrery-film-"));
  const entries = frames.map(({ data, time }, index) => {
    writeFileSync(join(folder, `${index}.png`), data, "base64");
    const next = frames[index + 1];
    const seconds = next ? Math.min(next.time - time, FRAME_MAX) : 2 * FRAME_MAX;
    return `file ${index}.png\nduration ${seconds.toFixed(2)}\n`;
  });
  // FFmpeg ignores the duration of the last entry.
  const list = join(folder, "frames.txt");
  writeFileSync(list, `${entries.join("")}file ${frames.length - 1}.png\n`);
  const filter = "split[a][b];[a]palettegen[palette];[b][palette]paletteuse=dither=none:diff_mode=rectangle";
  execFileSync("ffmpeg", ["-y", "-loglevel", "error", "-f", "concat", "-i", list, "-filter_complex", filter, "-vsync", "vfr", file]);
  rmSync(folder, { recursive: true });
}
