import base from "../playwright.config";

// Sites are built one at a time, and there is no time limit because build times vary widely.
export default {
  ...base,
  testDir: ".",
  projects: undefined,
  workers: 1,
  timeout: 0,
  expect: { timeout: 20_000 },
  use: { ...base.use, actionTimeout: 20_000, navigationTimeout: 60_000 },
  reporter: "list",
  webServer: { ...base.webServer, cwd: ".." },
};
