// Encodes frames as an animated GIF. It is a bundle of its own, loaded when one is asked for.

import { Encoder } from "modern-gif";

/** The encoder keeps every frame's pixels until the end. */
const PIXELS_MAX = 480_000;

/**
 * @param {import("./sheet.js").Sheet} sheet
 * @param {number[]} delays The milliseconds of each frame.
 * @param {(fraction: number) => void} report Throws to cancel.
 */
export async function encode(sheet, delays, report) {
  const scale = Math.min(1, Math.sqrt(PIXELS_MAX / (sheet.width * sheet.height)));
  const canvas = document.createElement("canvas");
  canvas.width = Math.round(sheet.width * scale);
  canvas.height = Math.round(sheet.height * scale);
  const { width, height } = canvas;
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (!context) throw new Error("no canvas");
  const encoder = new Encoder({ width, height, looped: true });
  for (const [at, delay] of delays.entries()) {
    report(at / delays.length);
    await sheet.drawOn(canvas, sheet.frames[at]);
    await encoder.encode({ data: context.getImageData(0, 0, width, height).data, delay });
  }
  return new File([await encoder.flush("blob")], "cluster.gif", { type: "image/gif" });
}
