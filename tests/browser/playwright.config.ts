import { fileURLToPath } from "node:url";
import { defineConfig } from "@playwright/test";

const port = Number(process.env.LOCK_SIMULATOR_PORT ?? 41897);

/** The site is tested below a sub-path, because that is where a project's pages are published. */
const site = `http://127.0.0.1:${port}/locks/`;

/** Starts Chromium with the tests' own fonts. Outside Linux, it keeps those of the system. */
const withFont = (font: "wide" | "narrow") => ({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  env: { ...process.env, FONTCONFIG_FILE: fileURLToPath(new URL(`fonts/${font}.conf`, import.meta.url)) },
  // The sandbox does not work as root. Most other options stop requests that Chromium makes itself.
  args: [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
});

export default defineConfig({
  testDir: "specs",
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  retries: 0,
  workers: 2,
  reporter: [["list"], ["./totals.ts"]],
  use: {
    baseURL: site,
    // A control that cannot be used should fail a test at once, not after all of its time.
    actionTimeout: 5_000,
    browserName: "chromium",
    launchOptions: withFont("wide"),
  },
  // Every test runs with a wide font. Those about the layout run again with a narrow one.
  projects: [
    { name: "wide font" },
    { name: "narrow font", grep: /@layout/, use: { launchOptions: withFont("narrow") } },
  ],
  webServer: {
    command: `node server.mjs ${port}`,
    url: site,
    reuseExistingServer: false,
  },
});
