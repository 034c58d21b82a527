// Makes recordings with a built engine: `node record.mjs DIRECTORY/engine-DIGEST EXAMPLES [NAME FILE]...`.
// EXAMPLES is a file with the bundle of examples. The NAME `:preview` stands for the initial cluster, and
// `:story` for the story of its first Apply.

import { readFileSync, writeFileSync } from "node:fs";

const [engineName, examplesFile, ...pairs] = process.argv.slice(2);
// Node.js would load a `.js` file as CommonJS.
const engine = await import(`data:text/javascript;base64,${readFileSync(`${engineName}.js`, "base64")}`);
await engine.default({ module_or_path: readFileSync(`${engineName}_bg.wasm`) });
engine.describe(readFileSync(new URL("../../crates/api/api/src/schema/descriptions.txt", import.meta.url), "utf8"));
const examples = readFileSync(examplesFile, "utf8");
for (let at = 0; at < pairs.length; at += 2) {
  const [name, file] = pairs.slice(at);
  try {
    if (name === ":preview") writeFileSync(file, engine.preview());
    else if (name === ":story") writeFileSync(file, engine.record_story(examples));
    else writeFileSync(file, engine.record(examples, name));
  } catch (error) {
    // A lesson that is being edited may have errors, which the page shows. Anything else is a panic.
    if (typeof error !== "string") throw error;
    console.error(`${name} is not recorded: ${error}`);
  }
}
// Do not wait for V8 to finish optimising the module.
process.exit(0);
