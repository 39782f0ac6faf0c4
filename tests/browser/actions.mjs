// Measures the time from a press on an action to the next frame, and the frame rate afterward, with 4x CPU
// throttling. This is not a test, because the results depend on machine load:
//
//   cargo xtask build
//   node tests/browser/actions.mjs
//
// Prints the medians of several rounds. Set CHROMIUM to use a different Chromium binary.

import { once } from "node:events";
import { launch, median } from "./measure.mjs";
import { serve } from "./server.mjs";

const ROUNDS = 7;
const PLAYBACK_MS = 2_500;

/** Seven faults that have begun after 2 s, so that the action adds the eighth. */
const REDLOCK_FAULTS = [
  "crash:redis1:0.3:1",
  "jump:redis2:0.5:6",
  "partition:B-redis3:0.7",
  "pause:C:0.9:4",
  "partition:A-redis4:1.1:3",
  "crash:redis5:1.3:2",
  "delay:B-storage:1.5:6",
];
const RUNS = {
  "etcd, the first fault": "scenario=custom&work=3&t=1",
  "a leader, the first fault": "workload=leader&scenario=custom&work=3&clients=3&retry-work=on&t=1",
  "Redlock, three clients, the eighth fault": `service=redlock&scenario=custom&work=3&clients=3&faults=${REDLOCK_FAULTS}&t=2`,
};

/** Pauses A. Returns the milliseconds until the next frame is done, and the frame rate of what follows. */
async function round(millis) {
  const frame = () => new Promise(requestAnimationFrame);
  const pressed = performance.now();
  document.querySelector(".selection .action").click();
  await frame();
  await new Promise((resolve) => setTimeout(resolve));
  const response = performance.now() - pressed;

  const start = await frame();
  let frames = 0;
  let now = start;
  for (; now - start < millis; frames++) now = await frame();
  return { response, fps: (frames * 1_000) / (now - start) };
}

const server = serve();
await once(server, "listening");
const browser = await launch();
try {
  const page = await browser.newPage({ viewport: { width: 390, height: 664 } });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  for (const [name, query] of Object.entries(RUNS)) {
    const rounds = [];
    for (let index = 0; index < ROUNDS; index++) {
      await page.goto(`http://127.0.0.1:${server.address().port}/locks/?${query}`);
      await page.waitForSelector(".diagram .machine");
      await page.locator("[data-id=State]").click();
      await page.locator(".cards [data-id='Client A']").click();
      await page.waitForSelector(".selection .action:focus");
      rounds.push(await page.evaluate(round, PLAYBACK_MS));
    }
    const [response, fps] = ["response", "fps"].map((metric) => median(rounds.map((round) => round[metric])));
    console.log(`${name}: ${response.toFixed(0)} ms to the next frame, then ${fps.toFixed(0)} fps`);
  }
} finally {
  await browser.close();
  server.close();
}
