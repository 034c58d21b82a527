// Makes the files: a picture, an animation or a video of a span, and a lesson's steps.

import { strToU8, zipSync } from "fflate";
import { animate, HOLD } from "./animation.js";
import { Definitions } from "./markup.js";
import { sample } from "./scenes.js";
import { Sheet } from "./sheet.js";
import { capture, Refusal } from "./view.js";

/** @import { Session } from "./index.js" */
/** @typedef {{ from: number, to: number }} Span In simulated seconds. */
/**
 * @typedef {(fraction: number) => void} Report Shows the progress, and throws if the user has
 *   canceled.
 */

const FRAMES_PER_SECOND = 10;
/** A longer span plays faster, and a shorter one slower. */
const SECONDS = { min: 1, max: 20 };
const ANIMATION_INTERVALS_MAX = 48;
/** The most markup that the frames of a span may hold. */
const CHARACTERS_MAX = 100e6;

/** @param {Session} session */
export function still(session) {
  const definitions = new Definitions();
  return new Sheet([capture(session, definitions)], definitions);
}

/** @type {(title: string, file: string, link: string) => string} */
export function markdown(title, file, link) {
  const text = title.replace(/[\\[\]`*_<>&{}]/g, "\\$&");
  const target = link.replace(/[() ]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
  return `[![${text}](${file})](${target})`;
}

/**
 * Runs `work`, and then puts the session back, even if it fails.
 * @type {(session: Session, work: () => Promise<void>) => Promise<void>}
 */
async function travel(session, work) {
  const restore = await session.hold();
  try {
    await work();
  } finally {
    await restore();
  }
}

/**
 * @type {(session: Session, span: Span, intervalsMax: number, report: Report) => Promise<{ sheet:
 *   Sheet, interval: number }>}
 */
async function record(session, { from, to }, intervalsMax, report) {
  const seconds = Math.min(Math.max(to - from, SECONDS.min), SECONDS.max);
  const intervals = Math.min(Math.round(seconds * FRAMES_PER_SECOND), intervalsMax);
  const definitions = new Definitions();
  /** @type {import("./view.js").Frame[]} */
  const frames = [];
  let characters = 0;
  await travel(session, async () => {
    for (let at = 0; at <= intervals; at += 1) {
      report(at / intervals);
      await session.seek(from + ((to - from) * at) / intervals);
      const frame = capture(session, definitions);
      for (const shape of frame.shapes) characters += shape.markup.length;
      if (characters > CHARACTERS_MAX) throw new Refusal("tooLarge");
      frames.push(frame);
    }
  });
  return { sheet: new Sheet(frames, definitions), interval: seconds / intervals };
}

/** @type {(session: Session, span: Span, report: Report) => Promise<File>} */
export async function animation(session, span, report) {
  const { sheet, interval } = await record(session, span, ANIMATION_INTERVALS_MAX, report);
  return new File([animate(sheet, interval)], "cluster-animation.svg", { type: "image/svg+xml" });
}

/** @type {(session: Session, span: Span, report: Report) => Promise<File>} */
export async function video(session, span, report) {
  /** @type {typeof import("./video.js")} */
  const encoder = await Reflect.get(window, "orrery").load("./lazy/pictures-video.js");
  const codec = await encoder.chooseCodec();
  if (!codec) throw new Refusal("noVideo");
  const { sheet, interval } = await record(session, span, Infinity, (done) => report(done / 2));
  return encoder.encode(sheet, { codec, interval, hold: HOLD }, (done) => report((1 + done) / 2));
}

/** @type {(session: Session, report: Report) => Promise<File>} */
export async function gif(session, report) {
  /** @type {typeof import("./gif.js")} */
  const encoder = await Reflect.get(window, "orrery").load("./lazy/pictures-gif.js");
  const restore = await session.hold();
  const sampling = session.scenes().then((all) => sample(session, all, (done) => report(done / 2)));
  const { sheet, delays } = await sampling.finally(restore);
  return encoder.encode(sheet, delays, (done) => report((1 + done) / 2));
}

/** @type {(session: Session, report: Report) => Promise<File>} */
export async function steps(session, report) {
  /** @type {Record<string, Uint8Array>} */
  const files = {};
  /** @type {string[]} */
  const snippets = [];
  await travel(session, async () => {
    for (let step = 0; step < session.steps; step += 1) {
      report(step / session.steps);
      await session.showStep(step);
      const sheet = still(session);
      const name = `step-${String(step + 1).padStart(2, "0")}.png`;
      snippets.push(`${markdown(sheet.title, name, session.link())}\n`);
      files[name] = new Uint8Array(await (await sheet.png()).arrayBuffer());
    }
  });
  files["steps.md"] = strToU8(snippets.join("\n"));
  return new File([new Uint8Array(zipSync(files, { level: 0 }))], "steps.zip", {
    type: "application/zip",
  });
}
