// A slow connection between the test server and the browser.
//
// Chromium's own throttling delivers a quarter less than its setting on a busy machine, and
// sometimes stalls.

import { setTimeout as sleep } from "node:timers/promises";

/** The bytes that a response sends before the next one gets its turn. */
const CHUNK_BYTES = 8192;

export class Connection {
  /** The time at which all chunks so far have been transmitted, in milliseconds. */
  #busyUntil = 0;

  /** @param {{ bitsPerSecond: number, roundTripMs: number }} options */
  constructor({ bitsPerSecond, roundTripMs }) {
    this.msPerByte = 8000 / bitsPerSecond;
    this.roundTripMs = roundTripMs;
  }

  /**
   * Sends `body` after a round trip. Concurrent responses share the bandwidth equally.
   *
   * @param {import("node:stream").Writable} response
   * @param {Uint8Array} body
   */
  async send(response, body) {
    await sleep(this.roundTripMs);
    // A chunk is ready when the one before it is due, so a late timer costs no bandwidth.
    let due = performance.now();
    for (let at = 0; at < body.length && !response.destroyed; at += CHUNK_BYTES) {
      const chunk = body.subarray(at, at + CHUNK_BYTES);
      due = this.#busyUntil = Math.max(due, this.#busyUntil) + chunk.length * this.msPerByte;
      if (due > performance.now()) await sleep(Math.ceil(due - performance.now()));
      response.write(chunk);
    }
    response.end();
  }
}
