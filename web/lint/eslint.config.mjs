// ESLint's recommended rules. `cargo xtask test lint` passes the files to check.

import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {
    // Scripts that drive a browser also contain functions that run in it.
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
    rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" },
  },
];
