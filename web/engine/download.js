// Loads the engine's files for the npm package, once for all clusters.

/**
 * @typedef {object} EngineFile
 * @property {string} path Its path in the page.
 * @property {() => URL} url Where the package, or a bundler, has put it.
 *
 * @typedef {object} EngineFiles
 * @property {EngineFile} wasm
 * @property {EngineFile} descriptions The texts of `kubectl explain`.
 * @property {(url: URL) => Promise<Response>} fetch
 *
 * @typedef {{ module: WebAssembly.Module, descriptions: string }} Engine
 */

/** @type {Map<string | undefined, Promise<Engine>>} */
const downloads = new Map();

/**
 * @param {EngineFiles} files
 * @param {URL | undefined} page A copy of the page to load them from.
 */
export function downloadEngine(files, page) {
  const download = downloads.get(page?.href) ?? downloadBoth(files, page);
  downloads.set(page?.href, download);
  // The next cluster tries again.
  download.catch(() => downloads.delete(page?.href));
  return download;
}

/**
 * @param {EngineFiles} files
 * @param {URL | undefined} page
 * @returns {Promise<Engine>}
 */
async function downloadBoth(files, page) {
  /**
   * @template T
   * @param {EngineFile} file
   * @param {(response: Response) => Promise<T>} read
   */
  async function load(file, read) {
    let url;
    try {
      url = page ? new URL(file.path, page) : file.url();
      const response = await files.fetch(url);
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
      // Many servers answer with a page of their own for a file that they lack.
      if (response.headers.get("content-type")?.includes("html")) throw new Error("the server sent an HTML page");
      return await read(response);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : cause;
      const advice = "If the file is elsewhere, set baseUrl to a copy of this package's page folder.";
      throw new Error(`cannot load the engine from ${url ?? file.path}: ${reason}. ${advice}`, { cause });
    }
  }
  const [module, descriptions] = await Promise.all([
    load(files.wasm, async (response) => WebAssembly.compile(await response.arrayBuffer())),
    load(files.descriptions, (response) => response.text()),
  ]);
  return { module, descriptions };
}
