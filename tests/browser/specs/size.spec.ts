import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, type Page, test } from "@playwright/test";
import { DIST } from "../release";
import { allSteps, holdBack, picture, says } from "../simulator";

// In kB after gzip. docs/benchmarks.md has the measured sizes.
const FIRST_PICTURE = 30;
const LINK = 329;
const CONTROLS = 604;

/** Notes the requests of a page. `size` adds up the files whose addresses match, and prints them. */
function watch(page: Page, baseURL: string) {
  const requested = new Set<string>();
  page.on("request", (request) => requested.add(request.url().split("?")[0]));
  async function size(what: string, pattern: RegExp) {
    const names = [...requested].filter((url) => url.startsWith(baseURL) && pattern.test(url)).map((url) => url.slice(baseURL.length) || "index.html");
    const files = await Promise.all(names.map((name) => readFile(join(DIST, name))));
    const sizes = files.map((file) => gzipSync(file, { level: 9 }).length / 1_000);
    const total = sizes.reduce((sum, size) => sum + size);
    console.log([...names.map((name, at) => `${sizes[at].toFixed(1).padStart(8)} kB  ${name}`), `${what}: ${total.toFixed(1)} kB`].join("\n"));
    return total;
  }
  return { requested, size };
}

test(`the first picture takes at most ${FIRST_PICTURE} kB, and its controls ${CONTROLS} kB in nine files`, async ({ page, baseURL }) => {
  const { requested, size } = watch(page, baseURL!);
  await page.goto("./", { waitUntil: "networkidle" });
  await expect(picture(page)).toBeVisible();
  expect(await size("the first picture", /(\/|\.css)$/)).toBeLessThanOrEqual(FIRST_PICTURE);
  expect(await size("all but the program", /(?<!lock-simulator.*|\.wasm)$/)).toBeLessThanOrEqual(40);
  expect(await size("the controls", /./)).toBeLessThanOrEqual(CONTROLS);
  expect([...requested].filter((url) => !url.endsWith(".svg")).length).toBeLessThanOrEqual(9);
});

test(`picture and verdict of a link take at most ${LINK} kB`, async ({ page, baseURL }) => {
  const { size } = watch(page, baseURL!);
  await holdBack(page, "**/split_*.wasm");
  await page.goto("./?pause=3");
  await expect(says(page)).toHaveText("Nothing is lost.");
  expect(await size("a link", /(?<!split_.*)$/)).toBeLessThanOrEqual(LINK);
});

test("all steps take at most three more files of the program", async ({ page, baseURL }) => {
  await page.goto("./", { waitUntil: "networkidle" });
  const { requested } = watch(page, baseURL!);
  await expect((await allSteps(page)).locator("li").first()).toBeVisible();
  expect([...requested].filter((url) => url.endsWith(".wasm")).length).toBeLessThanOrEqual(3);
});
