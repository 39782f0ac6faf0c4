// Measures the frame rate and the redraw time during playback and while dragging a handle, both at
// full speed and with 4x CPU throttling. This is not a test, because the results depend on machine
// load:
//
//   cargo xtask build
//   node tests/browser/frames.mjs [query]
//
// Prints the medians of several rounds. Set CHROMIUM to use a different Chromium binary.

import { launch, median } from "./measure.mjs";
import { serve } from "./server.mjs";

const QUERY = process.argv[2] ?? "";
const ROUNDS = 7;
const ROUND_MS = 2_500;

/** Plays the run or drags a handle for one round. Returns the frame count and the elapsed time. */
function round(page, isDragging) {
  return page.evaluate(
    async ([millis, isDragging]) => {
      const frame = () => new Promise(requestAnimationFrame);
      const handle = document.querySelector("[aria-label='Duration of the fault']");
      const { left, top, width, height } = handle.getBoundingClientRect();
      const send = (type, offset) => {
        const position = { clientX: left + width / 2 + offset, clientY: top + height / 2 };
        // The page ignores a pointer that is not the primary one.
        const pointer = { isPrimary: true, pointerType: "mouse", buttons: 1 };
        handle.dispatchEvent(new PointerEvent(type, { bubbles: true, cancelable: true, ...pointer, ...position }));
      };
      // The events are synthetic, so there is no pointer to capture.
      handle.setPointerCapture = () => {};
      if (isDragging) send("pointerdown", 0);
      else document.querySelector(".play").click();
      const start = await frame();
      let [frames, now] = [0, start];
      while (now - start < millis) {
        if (isDragging) send("pointermove", -200 + 150 * Math.sin((now - start) / 300));
        now = await frame();
        frames++;
      }
      if (isDragging) send("pointerup", 0);
      else document.querySelector(".alternative").click();
      await frame();
      return { frames, millis: now - start };
    },
    [ROUND_MS, isDragging],
  );
}

const server = serve();
await new Promise((resolve) => server.on("listening", resolve));
const browser = await launch();
try {
  const page = await browser.newPage();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable");
  /** Returns the page's total script execution time so far, in milliseconds. */
  const scriptTime = async () => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "ScriptDuration").value * 1_000;
  };
  for (const isDragging of [false, true]) {
    // Playback opens the cards, and the drag's distances are meant for the full width.
    await page.goto(`http://127.0.0.1:${server.address().port}/locks/${QUERY}`);
    await page.waitForSelector("#simulator:not(.waiting) .diagram canvas");
    for (const rate of [1, 4]) {
      await devtools.send("Emulation.setCPUThrottlingRate", { rate });
      const rounds = [];
      for (let index = 0; index < ROUNDS; index++) {
        const before = await scriptTime();
        const { frames, millis } = await round(page, isDragging);
        rounds.push({ fps: (frames * 1_000) / millis, redraw: ((await scriptTime()) - before) / frames });
      }
      const [frames, redraw] = ["fps", "redraw"].map((metric) => median(rounds.map((round) => round[metric])));
      const activity = isDragging ? "dragging a handle" : "playback";
      const result = `${frames.toFixed(0)} fps, ${redraw.toFixed(1)} ms per frame`;
      console.log(`${activity}, ${rate}x CPU throttling: ${result}`);
    }
  }
} finally {
  await browser.close();
  server.close();
}
