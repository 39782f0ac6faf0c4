import { fileURLToPath } from "node:url";
import { defineConfig } from "@playwright/test";
import { HAS_PINNED_FONTS, WINDOWS } from "./simulator";

const port = Number(process.env.LOCK_SIMULATOR_PORT ?? 41897);

/** The site is tested under a subpath, because that is how GitHub Pages publishes a project. */
const site = `http://127.0.0.1:${port}/locks/`;

const DISABLED_FEATURES = [
  // Every new window would load the popups of its address bar, which takes longer than our page.
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  // Every test has a new context, and so would start a spare process that it never uses.
  "SpareRendererForSitePerProcess",
  // These harden the allocator or return its memory early, which slows down every page.
  "PartitionAllocBackupRefPtr",
  "PartitionAllocDanglingPtr",
  "PartitionAllocEventuallyZeroFreedMemory",
  "PartitionAllocMemoryReclaimer",
  "PartitionAllocSchedulerLoopQuarantine",
  "PartitionAllocWithAdvancedChecks",
  // This list replaces Playwright's own, of which these affect navigation, input or frames.
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "PaintHolding",
  "ThirdPartyStoragePartitioning",
  // These are also Playwright's, and would make background requests or open a dialog in Edge.
  "AimEnabled",
  "MediaRouter",
  "NetworkTimeServiceQuerying",
  "OptimizationHints",
  "PreconnectToSearch",
  "msForceBrowserSignIn",
];

/** Returns launch options that use the bundled fonts. Outside Linux, system fonts are used. */
const withFont = (font: "wide" | "narrow") => ({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  env: { ...process.env, FONTCONFIG_FILE: fileURLToPath(new URL(`fonts/${font}.conf`, import.meta.url)) },
  // The sandbox does not work as root. Most of the other flags disable Chromium's background
  // requests.
  args: [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    `--disable-features=${DISABLED_FEATURES.join(",")}`,
  ],
});

export default defineConfig({
  testDir: "specs",
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  retries: 0,
  workers: 2,
  reporter: [["list"], ["./totals.ts"], ["./variants.ts"]],
  use: {
    baseURL: site,
    // Fail fast on an unusable control instead of waiting for the test timeout.
    actionTimeout: 5_000,
    browserName: "chromium",
    viewport: WINDOWS.laptop,
    launchOptions: withFont("narrow"),
  },
  // The wide font checks that nothing is clipped. Without pinned fonts, the only layout tests that run
  // are the smoke tests, which then assert no fit.
  projects: HAS_PINNED_FONTS
    ? [
        { name: "narrow font", grepInvert: /@wide/ },
        { name: "wide font", grep: /@layout|@wide/, use: { launchOptions: withFont("wide") } },
      ]
    : [{ name: "narrow font", grepInvert: /@layout(?!.*@smoke)/ }],
  webServer: {
    command: `node server.mjs ${port}`,
    url: site,
    reuseExistingServer: false,
  },
});
