// Boots the initial cluster in a built engine and saves a preview, which the page shows while the
// engine downloads: `node preview.mjs DIRECTORY/engine-DIGEST OUTPUT`.

import { readFileSync, writeFileSync } from "node:fs";

const [name, output] = process.argv.slice(2);
// Node.js would load a `.js` file as CommonJS.
const engine = await import(`data:text/javascript;base64,${readFileSync(`${name}.js`, "base64")}`);
await engine.default({ module_or_path: readFileSync(`${name}_bg.wasm`) });
writeFileSync(output, engine.preview());
// Do not wait for V8 to finish optimising the module.
process.exit(0);
