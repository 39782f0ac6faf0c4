// Measures how long a reader on a slow phone waits, for two built sites in turns:
//
//   node tests/browser/waits.mjs OLD_DIST NEW_DIST [ROUNDS]
//
// "link" is from opening a shared link to its picture and verdict, and "controls" until its controls
// work. "tap" is from the first tap on Play, after some seconds of reading, until the story plays.
// Then come the longest tasks for two heavy links, at full speed. For a Chromium elsewhere, set
// CHROMIUM.

import { once } from "node:events";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import sirv from "sirv";
import { launch, median } from "./measure.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true };
const NETWORK = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };
const READING = 5_000;

/** Serves a copy of a site as GitHub Pages does: with gzip, and cached for ten minutes. */
async function host(site) {
  const copy = mkdtempSync(join(tmpdir(), "waits-"));
  process.on("exit", () => rmSync(copy, { recursive: true }));
  cpSync(site, copy, { recursive: true });
  for (const name of readdirSync(copy, { recursive: true }).filter((name) => /\.(html|css|js|wasm|svg)$/.test(name)))
    writeFileSync(join(copy, `${name}.gz`), gzipSync(readFileSync(join(copy, name))));
  const server = createServer(sirv(copy, { gzip: true, maxAge: 600 })).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}/`;
}

/** Runs in the page. `waited` resolves after the first frame in which an element has a text. */
function stopwatch([selector, text]) {
  let start = 0;
  addEventListener("pointerdown", ({ timeStamp }) => (start = timeStamp), true);
  self.waited = new Promise((resolve) => {
    const isShown = () => document.querySelector(selector)?.textContent.includes(text);
    const look = () => (isShown() ? setTimeout(() => resolve(performance.now() - start)) : requestAnimationFrame(look));
    look();
  });
}

/** Runs in the page. `waited` resolves to the longest task of the first seconds. */
function longestTask(seconds) {
  let longest = 0;
  const note = (list) => (longest = Math.max(longest, ...list.getEntries().map((it) => it.duration)));
  new PerformanceObserver(note).observe({ type: "longtask" });
  self.waited = new Promise((resolve) => setTimeout(() => resolve(longest), seconds * 1_000));
}

async function openSlowly(page, address, shown) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", NETWORK);
  await devtools.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  await page.addInitScript(stopwatch, shown);
  await page.goto(address, { waitUntil: "commit" });
}

const heavy = (link) => async (page, address) => {
  await page.addInitScript(longestTask, 4);
  await page.goto(`${address}?${link}`);
};

const WAITS = {
  link: (page, address) => openSlowly(page, `${address}?pause=3`, ["#simulator:has(canvas) .strip", "Nothing is lost."]),
  controls: (page, address) => openSlowly(page, `${address}?pause=3`, ["#simulator:not(.waiting) .strip", "Nothing is lost."]),
  async tap(page, address) {
    await openSlowly(page, address, ["#simulator .strip", "Skip to the end"]);
    await page.waitForTimeout(READING);
    await page.tap("#simulator .play");
  },
  "task, a day of jobs": heavy("library=laravel&scenario=crash"),
  "task, two days of outage": heavy("workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on"),
};

const [before, after, rounds = 7] = process.argv.slice(2);
if (!after) throw new Error("usage: node waits.mjs OLD_DIST NEW_DIST [ROUNDS]");
const addresses = [await host(before), await host(after)];
const browser = await launch();
for (const [name, act] of Object.entries(WAITS)) {
  const times = [[], []];
  for (let turn = 0; turn < 2 * rounds; turn++) {
    const page = await browser.newPage(PHONE);
    await act(page, addresses[turn % 2]);
    times[turn % 2].push(Math.round(await page.evaluate(() => self.waited)));
    await page.close();
  }
  const [old, now] = times.map(median);
  console.log(`${name}: old ${old} ms (${times[0]}), new ${now} ms (${times[1]}), ratio ${(now / old).toFixed(2)}`);
}
await browser.close();
