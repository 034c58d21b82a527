// The manifests in examples/.

import { readFileSync } from "node:fs";

/** @param {string} name */
export const example = (name) =>
  readFileSync(new URL(`../../../examples/${name}.yaml`, import.meta.url), "utf8");
