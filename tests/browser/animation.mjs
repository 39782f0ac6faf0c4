// Records the README's animation, in which a reader breaks a leader election. It needs ffmpeg:
//
//   cargo xtask build
//   node tests/browser/animation.mjs
//
// Set CHROMIUM to use a different Chromium binary.

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { launch } from "./measure.mjs";
import { serve } from "./server.mjs";

const OUTPUT = fileURLToPath(new URL("../../docs/actions.gif", import.meta.url));
const QUERY = "workload=leader&scenario=custom&work=3&clients=3&retry-work=on";

/** The playback time of one frame, in steps of the longest frame that the player accepts. */
const STEP_MS = 60;
const STEPS_PER_FRAME = 4;
const FRAMES_PER_SECOND = 5;

const server = serve();
await once(server, "listening");
const browser = await launch();
try {
  const page = await browser.newPage({ viewport: { width: 1_120, height: 760 } });
  await page.clock.install();
  await page.goto(`http://127.0.0.1:${server.address().port}/locks/?${QUERY}`);
  await page.waitForSelector(".cards .machine");
  await page.clock.pauseAt(Date.now() + 60_000);

  const [top, bottom] = await Promise.all([".views", ".dock"].map((part) => page.locator(part).boundingBox()));
  const clip = { x: top.x - 12, y: top.y - 8, width: top.width + 24, height: bottom.y + bottom.height - top.y + 12 };
  const frames = [];
  const record = async (count) => {
    for (let frame = 0; frame < count; frame++) {
      for (let step = 0; step < STEPS_PER_FRAME; step++) await page.clock.fastForward(STEP_MS);
      frames.push(await page.screenshot({ clip }));
    }
  };
  const recordUntil = async (text) => {
    while (!(await page.locator(".cap").innerText()).includes(text)) await record(1);
  };
  const press = async (name, count) => {
    await page.getByRole("button", { name }).filter({ visible: true }).click();
    await record(count);
  };

  await record(10);
  await press("Client A: actions", 8);
  await press(/^Pause A/, 1);
  await recordUntil("Client B acquires");
  await record(8);
  await press("Client B: actions", 8);
  await press(/^Crash B/, 1);
  await recordUntil("Client C acquires");
  await record(10);
  await press("Skip to the end", 15);

  const filter = "split[one][other];[one]palettegen=max_colors=64[colors];[other][colors]paletteuse=dither=none";
  const options = ["-y", "-loglevel", "error", "-f", "image2pipe", "-framerate", `${FRAMES_PER_SECOND}`, "-i", "-"];
  const { status } = spawnSync("ffmpeg", [...options, "-filter_complex", filter, OUTPUT], {
    input: Buffer.concat(frames),
    stdio: ["pipe", "inherit", "inherit"],
  });
  if (status !== 0) throw new Error("ffmpeg has failed, or is not installed.");
} finally {
  await browser.close();
  server.close();
}
