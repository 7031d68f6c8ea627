// SPDX-License-Identifier: Apache-2.0
// tests/lab/consolekit.py runs these tests against a lab. The time limits only end a test that hangs.
const { execSync } = require("node:child_process");

module.exports = {
  workers: 1,
  reporter: "list",
  outputDir: `${process.env.BUILD}/browser/${process.env.LAB_NAME}/${process.env.SPEC}`,
  timeout: 600_000,
  expect: { timeout: 1000 * (process.env.WAIT_S ?? 90) },
  use: {
    baseURL: process.env.LAB_URL,
    actionTimeout: 1000 * (process.env.WAIT_S ?? 90),
    viewport: { width: 1280, height: 800 },
    contextOptions: { reducedMotion: "reduce" },
    screenshot: "only-on-failure",
    launchOptions: {
      executablePath: execSync("command -v chromium").toString().trim(),
      args: ["--ignore-certificate-errors", "--no-proxy-server", "--disable-gpu"],
    },
  },
};
