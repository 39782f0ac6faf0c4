// Measures the time from a click on a defense until the frame that shows the new failure map:
//
//   node tests/browser/toggles.mjs DIST

import { once } from "node:events";
import { createServer } from "node:http";
import sirv from "sirv";
import { launch, median } from "./measure.mjs";

const CLICKS = 15;

/** Runs in the page. Clicks the toggle, and resolves to the milliseconds until the map is painted. */
async function timeToggle(button) {
  const start = performance.now();
  button.click();
  do await new Promise(requestAnimationFrame);
  while (document.querySelector(".map[aria-busy]"));
  await new Promise((resolve) => setTimeout(resolve));
  return Math.round(performance.now() - start);
}

const server = createServer(sirv(process.argv[2] ?? "dist"))
  .listen(0, "127.0.0.1")
  .unref();
await once(server, "listening");
const browser = await launch();
for (const service of ["etcd", "redis", "redlock"]) {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${server.address().port}/?service=${service}&work=2&map=on`);
  await page.locator(".map-strip i").first().waitFor();
  const times = [];
  for (let click = 0; click < CLICKS; click++) {
    times.push(await page.getByRole("button", { name: "Check before writing" }).evaluate(timeToggle));
    await page.waitForTimeout(300);
  }
  console.log(`${service}: ${median(times)} ms (${times})`);
  await page.close();
}
await browser.close();
