// Encodes frames with WebCodecs. It is a bundle of its own, loaded when a video is asked for.

import {
  BufferTarget,
  CanvasSource,
  getFirstEncodableVideoCodec,
  Mp4OutputFormat,
  Output,
  WebMOutputFormat,
} from "mediabunny";

const SIZE_MAX = { width: 1920, height: 1080 };
const BITRATE = 4e6;

/** Returns H.264, which office slides play, or else another codec that the browser has. */
export const chooseCodec = () =>
  getFirstEncodableVideoCodec(["avc", "vp9", "vp8"], { ...SIZE_MAX, bitrate: BITRATE });

/**
 * @param {import("./sheet.js").Sheet} sheet
 * @param {{ codec: import("mediabunny").VideoCodec, interval: number, hold: number }} options Times
 *   are in seconds.
 * @param {(fraction: number) => void} report Throws to cancel.
 */
export async function encode(sheet, { codec, interval, hold }, report) {
  const scale = Math.min(2, SIZE_MAX.width / sheet.width, SIZE_MAX.height / sheet.height);
  const canvas = document.createElement("canvas");
  // H.264 needs even sizes.
  canvas.width = 2 * Math.round((sheet.width * scale) / 2);
  canvas.height = 2 * Math.round((sheet.height * scale) / 2);
  const format =
    codec === "avc" ? new Mp4OutputFormat({ fastStart: "in-memory" }) : new WebMOutputFormat();
  const output = new Output({ format, target: new BufferTarget() });
  const source = new CanvasSource(canvas, { codec, bitrate: BITRATE });
  output.addVideoTrack(source);
  await output.start();
  try {
    const count = sheet.frames.length - 1 + Math.ceil(hold / interval);
    for (let at = 0; at < count; at += 1) {
      report(at / count);
      if (at < sheet.frames.length) await sheet.drawOn(canvas, sheet.frames[at]);
      await source.add(at * interval, interval);
    }
  } catch (error) {
    await output.cancel();
    throw error;
  }
  await output.finalize();
  const bytes = /** @type {ArrayBuffer} */ (output.target.buffer);
  return new File([bytes], `cluster${format.fileExtension}`, { type: format.mimeType });
}
