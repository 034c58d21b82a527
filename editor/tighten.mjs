// Minifies a script that other sites load on every page, so that it stays within its budget.

import { buildSync } from "esbuild";
import { minify } from "terser";

/** A template that holds rules of CSS. */
const STYLESHEET = /`\n?(?::host|\.md-|html |body::|orrery-dock )[^`]*`/g;
/** The white space that those stylesheets do not need. */
const SPACES = /;?\s*([{}])\s*|([;:,])\s+/g;
/** Members of the classes in embed/src. No message, stored value or string has such a name. */
const OWN_MEMBERS =
  /^(autosave|saveSoon|claim|catchUp|matchTheme|notice|isBehind|hasSetAside|isFolded|isLoading|isLive|arrange|uncover|draw|follow|others)$/;

/**
 * Terser makes these scripts a few percent smaller than esbuild does alone.
 * @param {string} script
 */
export async function tighten(script) {
  const contents = script.replace(STYLESHEET, (css) => css.replace(SPACES, "$1$2"));
  const options = { bundle: true, minify: true, target: "es2022", write: false };
  const { outputFiles = [] } = buildSync({ ...options, format: "esm", stdin: { contents } });
  const compress = { passes: 3, inline: 1, unsafe: true, hoist_funs: true, unsafe_arrows: true };
  const mangle = { properties: { regex: OWN_MEMBERS } };
  const format = { ascii_only: true };
  const { code = "" } = await minify(outputFiles[0].text, { ecma: 2020, compress, mangle, format });
  return code;
}
