import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { expect, type Page, test } from "@playwright/test";
import { DIST } from "../release";
import { blockRequests, caption, diagram, useTool } from "../simulator";

// Size budgets in kB, gzipped. docs/benchmarks.md lists the measured sizes.
const FIRST_DIAGRAM = 30;
const LINK = 420;
const CONTROLS = 750;
const CARDS = 52.5;
const ACTIONS = 45;

const CARDS_FILE = "split_cards.wasm";

/**
 * Records a page's requests. `size` prints and sums the sizes of the files that match a pattern.
 */
function trackRequests(page: Page, baseURL: string) {
  const requested = new Set<string>();
  page.on("request", (request) => requested.add(request.url().split("?")[0]));
  async function size(label: string, pattern: RegExp) {
    const names = [...requested]
      .filter((url) => url.startsWith(baseURL) && pattern.test(url))
      .map((url) => url.slice(baseURL.length) || "index.html");
    const files = await Promise.all(names.map((name) => readFile(join(DIST, name))));
    const sizes = files.map((file) => gzipSync(file, { level: 9 }).length / 1_000);
    const total = sizes.reduce((sum, size) => sum + size);
    console.log(
      [
        ...names.map((name, index) => `${sizes[index].toFixed(1).padStart(8)} kB  ${name}`),
        `${label}: ${total.toFixed(1)} kB`,
      ].join("\n"),
    );
    return total;
  }
  return { requested, size };
}

test(`the first diagram needs at most ${FIRST_DIAGRAM} kB, and the controls at most ${CONTROLS} kB in nine files`, async ({
  page,
  baseURL,
}) => {
  const { requested, size } = trackRequests(page, baseURL!);
  await page.route(`**/${CARDS_FILE}`, (route) => route.abort());
  await page.goto("./", { waitUntil: "networkidle" });
  await expect(diagram(page)).toBeVisible();
  // Anything else that the cards ask for counts toward the controls.
  await expect(page.locator(".state-view [role=alert]")).toBeAttached();
  for (const url of requested) if (url.endsWith(CARDS_FILE)) requested.delete(url);
  expect(await size("the first diagram", /(\/|\.css)$/)).toBeLessThanOrEqual(FIRST_DIAGRAM);
  expect(await size("everything but the app", /(?<!lock-simulator.*|\.wasm)$/)).toBeLessThanOrEqual(40);
  expect(await size("the controls", /./)).toBeLessThanOrEqual(CONTROLS);
  expect([...requested].filter((url) => url.includes("lesson"))).toEqual([]);
  expect([...requested].filter((url) => !url.endsWith(".svg")).length).toBeLessThanOrEqual(9);
});

test(`a shared link's diagram and verdict need at most ${LINK} kB`, async ({ page, baseURL }) => {
  const { size } = trackRequests(page, baseURL!);
  await blockRequests(page, "**/split_*.wasm");
  await page.goto("./?pause=3");
  await expect(caption(page)).toHaveText("Nothing is lost.");
  expect(await size("a link", /(?<!split_.*)$/)).toBeLessThanOrEqual(LINK);
});

test("a link to a custom run shows its diagram first, and its verdict with the controls", async ({ page }) => {
  const unblock = await blockRequests(page, "**/split_*.wasm");
  await page.goto("./?scenario=custom&work=3&faults=crash:A:1:2,pause:B:6:1");
  await expect(caption(page)).toHaveText("Simulating this run …");
  await expect(page.locator(".diagram canvas")).toBeVisible();
  unblock();
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

test(`the cards and the actions load without a press, and need at most ${CARDS} and ${ACTIONS} kB`, async ({
  page,
  baseURL,
}) => {
  const { size } = trackRequests(page, baseURL!);
  await page.goto("./");
  await expect(page.locator(".actions-slot style")).toBeAttached();
  expect(await size("the cards", new RegExp(CARDS_FILE))).toBeLessThanOrEqual(CARDS);
  expect(await size("the actions", /split_(actions|shared)/)).toBeLessThanOrEqual(ACTIONS);
});

test("a panel loads at most three more WebAssembly files", async ({ page, baseURL }) => {
  await page.goto("./", { waitUntil: "networkidle" });
  // On a busy machine, the network can be idle before the page has asked for its own files.
  await expect(page.locator(".actions-slot style")).toBeAttached();
  const { requested } = trackRequests(page, baseURL!);
  await useTool(page, "Options");
  await expect(page.locator(".opts")).toBeVisible();
  expect([...requested].filter((url) => url.endsWith(".wasm")).length).toBeLessThanOrEqual(3);
});

test("only the lesson's own files contain its text", async () => {
  const containing = [];
  for (const name of (await readdir(DIST, { recursive: true })).filter((name) => /\.(html|js|wasm)$/.test(name))) {
    const file = await readFile(join(DIST, name));
    const packs = [...file.toString("latin1").matchAll(/"gzip":"([^"]+)"/g)].map(([, data]) =>
      gunzipSync(Buffer.from(data, "base64")),
    );
    const content = Buffer.concat([file, ...packs]);
    if (
      ["They share no memory", "This is the gap in fencing", "the simplest lock will do"].some((text) =>
        content.includes(text),
      )
    )
      containing.push(name.split(/[\\/]/).at(-1));
  }
  expect(containing.sort()).toEqual(["learn.html", "split_lesson.wasm"]);
});

// Another machine may have built the site, so this looks for any path to Cargo's or rustup's sources
// that does not start with the `~` of `--remap-path-prefix`.
test("the WebAssembly contains no path of the builder's home folder", async () => {
  const leak = /(?<!~|~[\\/]\.cargo)[\\/]registry[\\/]src|(?<!~)[\\/]\.rustup|[\\/](home|Users)[\\/]/;
  const names = (await readdir(DIST, { recursive: true })).filter((name) => name.endsWith(".wasm"));
  const contents = await Promise.all(names.map((name) => readFile(join(DIST, name), "latin1")));
  expect(contents.some((content) => /registry[\\/]src/.test(content))).toBe(true);
  expect(names.filter((_, index) => leak.test(contents[index]))).toEqual([]);
});
