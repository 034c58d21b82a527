// The manifests in examples/.

import { readFileSync } from "node:fs";

/** @param {string} name */
export const example = (name) =>
  readFileSync(new URL(`../../../examples/${name}.yaml`, import.meta.url), "utf8");

/** The name of the Deployment that the editor holds on a first visit. */
export const DEFAULT_DEPLOYMENT = /^ {2}name: (\S+)/m.exec(example("deployment"))?.[1];
