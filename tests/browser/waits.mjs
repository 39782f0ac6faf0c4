// Measures the load times on a slow phone. Given several builds, it alternates between them:
//
//   node tests/browser/waits.mjs DIST...
//
// "link" is the time from opening a shared link until its diagram and verdict appear, and
// "controls" is the time until its controls work. "tap" is the time from the first tap on Play,
// after a few seconds of reading, until playback starts. The "figure" rows measure "link" and "tap"
// for an embedded figure. The "task" rows are the longest tasks for
// two expensive runs, without throttling. Set CHROMIUM to use a different Chromium binary.

import { once } from "node:events";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import sirv from "sirv";
import { launch, median } from "./measure.mjs";

const PHONE = { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true };
const NETWORK = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };
const READING_MS = 5_000;
const ROUNDS = 5;

/** Serves a copy of a site like GitHub Pages does: gzipped and cached for ten minutes. */
async function host(site) {
  const copy = mkdtempSync(join(tmpdir(), "waits-"));
  process.on("exit", () => rmSync(copy, { recursive: true }));
  cpSync(site, copy, { recursive: true });
  for (const name of readdirSync(copy, { recursive: true }).filter((name) => /\.(html|css|js|wasm|svg)$/.test(name)))
    writeFileSync(join(copy, `${name}.gz`), gzipSync(readFileSync(join(copy, name))));
  const server = createServer(sirv(copy, { gzip: true, maxAge: 600 }))
    .listen(0, "127.0.0.1")
    .unref();
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}/`;
}

/**
 * Runs in the page. `waited` resolves after the first frame in which the element contains the text.
 */
function stopwatch([selector, text]) {
  let start = 0;
  addEventListener("pointerdown", ({ timeStamp }) => (start = timeStamp), true);
  self.waited = new Promise((resolve) => {
    const isShown = () => document.querySelector(selector)?.textContent.includes(text);
    const poll = () => (isShown() ? setTimeout(() => resolve(performance.now() - start)) : requestAnimationFrame(poll));
    poll();
  });
}

/**
 * Runs in the page. `waited` resolves to the duration of the longest task in the first `seconds`.
 */
function longestTask(seconds) {
  let longest = 0;
  const record = (list) => (longest = Math.max(longest, ...list.getEntries().map((it) => it.duration)));
  new PerformanceObserver(record).observe({ type: "longtask" });
  self.waited = new Promise((resolve) => setTimeout(() => resolve(longest), seconds * 1_000));
}

async function openThrottled(page, url, shown) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", NETWORK);
  await devtools.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  await page.addInitScript(stopwatch, shown);
  await page.goto(url, { waitUntil: "commit" });
}

const measureLongestTask = (query) => async (page, url) => {
  await page.addInitScript(longestTask, 4);
  await page.goto(`${url}?${query}`);
};

const BENCHMARKS = {
  link: (page, url) => openThrottled(page, `${url}?pause=3`, ["#simulator:has(canvas) .strip", "Nothing is lost."]),
  controls: (page, url) =>
    openThrottled(page, `${url}?pause=3`, ["#simulator:not(.waiting) .strip", "Nothing is lost."]),
  async "controls of the first page, without throttling"(page, url) {
    await page.addInitScript(stopwatch, ["#simulator:has(canvas) .strip", "B’s write is lost."]);
    await page.goto(url, { waitUntil: "commit" });
  },
  async tap(page, url) {
    await openThrottled(page, url, ["#simulator .strip", "Next ›"]);
    await page.waitForTimeout(READING_MS);
    await page.tap("#simulator .play");
  },
  figure: (page, url) =>
    openThrottled(page, `${url}v1/?pause=2`, ["#simulator:has(canvas) .strip", "Nothing is lost."]),
  async "tap on a figure"(page, url) {
    await openThrottled(page, `${url}v1/`, [".strip:has(.play[aria-label=Pause])", ""]);
    await page.waitForSelector("#simulator .play");
    await page.waitForTimeout(READING_MS);
    await page.tap("#simulator .play");
  },
  "task, a day of jobs": measureLongestTask("library=laravel&scenario=crash"),
  "task, two days of outage": measureLongestTask(
    "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on",
  ),
};

const sites = process.argv.slice(2);
if (sites.length === 0) throw new Error("usage: node waits.mjs DIST...");
const urls = await Promise.all(sites.map(host));
const browser = await launch();
for (const [name, act] of Object.entries(BENCHMARKS)) {
  const times = sites.map(() => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, url] of urls.entries()) {
      const page = await browser.newPage(PHONE);
      await act(page, url);
      times[index].push(Math.round(await page.evaluate(() => self.waited)));
      await page.close();
    }
  }
  const results = sites.map((site, index) => `${site} ${median(times[index])} ms (${times[index]})`);
  console.log(`${name}: ${results.join(", ")}`);
}
await browser.close();
