// Measures how many frames a second the page shows while the story plays and while a handle is
// dragged, and how long a redraw takes. It does so at full speed, and with the processor slowed
// down four-fold. It is no test, because the results depend on what else the machine does:
//
//   cargo xtask build
//   node tests/browser/frames.mjs [query]
//
// Prints medians of some rounds. For a Chromium elsewhere, set CHROMIUM.

import { launch, median } from "./measure.mjs";
import { serve } from "./server.mjs";

const QUERY = process.argv[2] ?? "";
const ROUNDS = 7;
const MILLIS = 2_500;

/**
 * Plays the story or drags a handle for a while. Returns how many frames there were, and the time.
 */
function round(page, isPulled) {
  return page.evaluate(
    async ([millis, isPulled]) => {
      const frame = () => new Promise(requestAnimationFrame);
      const handle = document.querySelector("[aria-label='How long A is away']");
      const { left, top, width, height } = handle.getBoundingClientRect();
      const send = (type, by) => {
        const place = { clientX: left + width / 2 + by, clientY: top + height / 2 };
        handle.dispatchEvent(new PointerEvent(type, { bubbles: true, cancelable: true, buttons: 1, ...place }));
      };
      // The events are made up, so there is no pointer to capture.
      handle.setPointerCapture = () => {};
      if (isPulled) send("pointerdown", 0);
      else document.querySelector(".play").click();
      const begin = await frame();
      let [frames, now] = [0, begin];
      while (now - begin < millis) {
        if (isPulled) send("pointermove", -200 + 150 * Math.sin((now - begin) / 300));
        now = await frame();
        frames++;
      }
      if (isPulled) send("pointerup", 0);
      else document.querySelector(".skip").click();
      await frame();
      return { frames, millis: now - begin };
    },
    [MILLIS, isPulled],
  );
}

const server = serve();
await new Promise((listens) => server.on("listening", listens));
const browser = await launch();
try {
  const page = await browser.newPage();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable");
  /** How long the page's scripts and its program have worked so far, in milliseconds. */
  const worked = async () => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "ScriptDuration").value * 1_000;
  };
  await page.goto(`http://127.0.0.1:${server.address().port}/locks/${QUERY}`);
  await page.waitForSelector("#simulator:not(.waiting) .stage canvas");
  for (const isPulled of [false, true]) {
    for (const rate of [1, 4]) {
      await devtools.send("Emulation.setCPUThrottlingRate", { rate });
      const rounds = [];
      for (let index = 0; index < ROUNDS; index++) {
        const before = await worked();
        const { frames, millis } = await round(page, isPulled);
        rounds.push({ second: (frames * 1_000) / millis, redraw: ((await worked()) - before) / frames });
      }
      const [frames, redraw] = ["second", "redraw"].map((what) => median(rounds.map((round) => round[what])));
      const what = isPulled ? "a handle pulled" : "the story told";
      const said = `${frames.toFixed(0)} frames a second, ${redraw.toFixed(1)} ms for each`;
      console.log(`${what}, processor slowed down ${rate}-fold: ${said}`);
    }
  }
} finally {
  await browser.close();
  server.close();
}
