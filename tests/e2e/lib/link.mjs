// Builds the link of a script, so that a test can start from the state that it needs.

import { deflateRawSync } from "node:zlib";

/**
 * Returns the URL fragment that opens `script`.
 * @param {string} script
 */
export const link = (script) => `s1.${deflateRawSync(script).toString("base64url")}`;
