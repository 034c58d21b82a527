// `createCluster` of the npm package: the client's methods, over calls into an engine of its own.
//
// Each cluster has an instance of the WebAssembly module. So clusters share no state, and the
// garbage collector frees one that is no longer used.

import { Connection } from "../client/connection.js";
import { absoluteUrl, clusterMethods, toJson } from "../client/methods.js";
import { downloadEngine } from "./download.js";
import { PLAYGROUND } from "./address.js";

/** @import { Cluster, ClusterOptions } from "../client/types.js" */
/** @import { EngineFiles } from "./download.js" */

/**
 * @typedef {object} HeadlessCluster The class of that name in `crates/host/wasm`.
 * @property {(id: number, method: string, value: string) => void} request
 * @property {() => boolean} isBusy
 * @property {() => string} runSlice
 *
 * @typedef {object} Bindings The script that wasm-bindgen writes.
 * @property {(options: { module_or_path: WebAssembly.Module }) => Promise<unknown>} default
 * @property {(descriptions: string) => void} describe
 * @property {new (options: string) => HeadlessCluster} HeadlessCluster
 */

/** The real time after which the engine lets other tasks run, in milliseconds. */
const TURN = 25;

/**
 * @param {() => Bindings} newBindings
 * @param {EngineFiles} files
 * @param {ClusterOptions} options
 * @returns {Promise<Cluster>}
 */
export async function startCluster(newBindings, files, options = {}) {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new TypeError("the options must be an object");
  }
  const { baseUrl, ...settings } = options;
  const page = baseUrl === undefined ? undefined : folderUrl(baseUrl);
  const { module, descriptions } = await downloadEngine(files, page);
  const bindings = newBindings();
  await bindings.default({ module_or_path: module });
  bindings.describe(descriptions);
  const cluster = clusterMethods(connect(newEngine(bindings, settings)), page ?? PLAYGROUND);
  // The engine boots before it answers.
  await cluster.advance(0);
  return cluster;
}

/** @param {string | URL} address */
function folderUrl(address) {
  const url = absoluteUrl(address, "baseUrl");
  if (!url.pathname.endsWith("/")) url.pathname += "/";
  return url;
}

/**
 * @param {Bindings} bindings
 * @param {object} settings
 */
function newEngine(bindings, settings) {
  try {
    return new bindings.HeadlessCluster(toJson(settings));
  } catch (error) {
    // Rust throws its message as a string.
    throw typeof error === "string" ? new Error(error) : error;
  }
}

/** @param {HeadlessCluster} engine */
function connect(engine) {
  let isWorking = false;
  /** @type {Error | undefined} */
  let crash;

  const connection = new Connection(({ id, type, value }) => {
    if (crash) throw crash;
    engine.request(id, type, toJson(value));
    if (!isWorking) work();
  });

  async function work() {
    isWorking = true;
    try {
      let end = performance.now() + TURN;
      do {
        for (const reply of JSON.parse(engine.runSlice())) connection.receive(reply);
        if (performance.now() < end) continue;
        await new Promise((resolve) => setTimeout(resolve));
        end = performance.now() + TURN;
      } while (engine.isBusy());
    } catch (cause) {
      crash = new Error("the simulation stopped because of a bug in Orrery; the console has the details", { cause });
      connection.fail(crash);
    }
    isWorking = false;
  }

  return connection;
}
