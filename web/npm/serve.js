#!/usr/bin/env node
// `npx orrery-playground [--port N]`: serves the package's page to this machine only.

import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import sirv from "sirv";
import { HOST, PORT } from "../engine/address.js";

const USAGE = "usage: orrery-playground [--port N]";

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`error: ${message}`);
  process.exit(2);
}

function readFlags() {
  try {
    return parseArgs({ options: { port: { type: "string" }, help: { type: "boolean", short: "h" } } }).values;
  } catch (error) {
    fail(`${error instanceof Error ? error.message : error}\n${USAGE}`);
  }
}

const { port = String(PORT), help } = readFlags();
if (help) {
  console.log(USAGE);
  process.exit(0);
}
if (!/^\d+$/.test(port) || Number(port) > 65535) fail("--port needs a number from 0 to 65535");

const page = fileURLToPath(new URL("page", import.meta.url));

/** @param {import("node:http").ServerResponse} response */
function setHeaders(response) {
  response.setHeader("Cache-Control", "no-cache");
  // A site under development has another port, and loads the embed's module or the engine from here.
  response.setHeader("Access-Control-Allow-Origin", "*");
}

const server = createServer(sirv(page, { etag: true, setHeaders }));
server.on("error", (error) => fail(`cannot listen on port ${port}: ${error.message}; choose another with --port`));
server.listen(Number(port), HOST, () => {
  const address = /** @type {import("node:net").AddressInfo} */ (server.address());
  console.log(`The playground is at http://${HOST}:${address.port}/ (Ctrl-C to stop)`);
});
