// Runs the engine in a Web Worker. The first message holds the URL of the engine's script and its
// compiled module. Every later message is an encoded request, and gets one response.

/** @type {Promise<{ handle: (request: Uint8Array) => Uint8Array } | void> | undefined} */
let started;

/** @param {unknown} error */
const fail = (error) => postMessage({ panic: String(error) });

// The engine's panic hook calls this, as it does in the page.
Object.assign(globalThis, { orrery: { fail } });

/** @param {{ script: string, module: WebAssembly.Module }} files */
async function start({ script, module }) {
  const engine = await import(script);
  await engine.default({ module_or_path: module });
  return engine;
}

addEventListener("message", ({ data }) => {
  if (!started) {
    started = start(data).catch(() => postMessage({ failed: true }));
    return;
  }
  started.then((engine) => engine && postMessage(engine.handle(data))).catch(fail);
});
addEventListener("messageerror", () => {
  started = Promise.resolve();
  postMessage({ failed: true });
});
