import usual from "../playwright.config";

// One site is built at a time, and a build takes as long as it takes.
export default {
  ...usual,
  testDir: ".",
  projects: undefined,
  workers: 1,
  timeout: 0,
  expect: { timeout: 20_000 },
  use: { ...usual.use, actionTimeout: 20_000, navigationTimeout: 60_000 },
  reporter: "list",
  webServer: { ...usual.webServer, cwd: ".." },
};
