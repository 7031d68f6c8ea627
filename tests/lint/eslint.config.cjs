// SPDX-License-Identifier: Apache-2.0
const globals = require("globals");
const typescript = require("typescript-eslint");

module.exports = typescript.config(
  require("@eslint/js").configs.recommended,
  { rules: { eqeqeq: "error" } },
  { files: ["**/*.js"], languageOptions: { sourceType: "commonjs", globals: { ...globals.node, ...globals.browser } } },
  {
    files: ["**/*.ts", "**/*.tsx"],
    extends: [typescript.configs.strict, require("eslint-plugin-react-hooks").configs["recommended-latest"]],
    rules: {
      "@typescript-eslint/explicit-module-boundary-types": "error",
      "no-restricted-syntax": ["error", { selector: "[name=/^(dangerouslySetInnerHTML|innerHTML|outerHTML)$/]", message: "Text stays text." }],
    },
  },
);
