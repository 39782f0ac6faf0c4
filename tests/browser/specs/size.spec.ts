import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "@playwright/test";
import { DIST } from "../release";
import { picture } from "../simulator";

// What the first picture needs, in kB after gzip. The program has no limit: `waits.mjs` measures
// what its size costs a reader.
const FIRST_PICTURE = 30;

test(`the first picture takes at most ${FIRST_PICTURE} kB, and the size of the program is recorded`, async ({ page, baseURL }) => {
  const requested = new Set<string>();
  page.on("request", (request) => requested.add(request.url().split("?")[0]));
  const transferred = async (what: string, pattern: RegExp) => {
    const names = [...requested].filter((url) => url.startsWith(baseURL!) && pattern.test(url)).map((url) => url.slice(baseURL!.length) || "index.html");
    const files = await Promise.all(names.map((name) => readFile(join(DIST, name))));
    const sizes = files.map((file) => gzipSync(file, { level: 9 }).length / 1_000);
    const total = sizes.reduce((sum, size) => sum + size);
    console.log([...names.map((name, at) => `${sizes[at].toFixed(1).padStart(8)} kB  ${name}`), `${what}: ${total.toFixed(1)} kB`].join("\n"));
    return total;
  };
  await page.goto("./", { waitUntil: "networkidle" });
  await expect(picture(page)).toBeVisible();
  expect(await transferred("the first picture", /(\/|\.css)$/)).toBeLessThanOrEqual(FIRST_PICTURE);
  expect(await transferred("all but the program", /(?<!lock-simulator.*)$/)).toBeLessThanOrEqual(40);
  await transferred("the program", /lock-simulator/);
});
