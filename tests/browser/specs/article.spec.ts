// An article with figures from Share, read on a slow connection: each pack arrives only when a test lets it.

import { gzipSync } from "node:zlib";
import { expect, type Page, type Response, test } from "@playwright/test";
import { APP_PACK, Figure, openHost, openShare, PACK, SCRIPT } from "../host";
import { blockRequests, collectErrors } from "../simulator";

test.use({ viewport: { width: 390, height: 1200 }, hasTouch: true });

const COMPONENTS = "**/components.js";
const indicator = (figure: Figure) => figure.content.getByText("Loading the simulator …");
const app = (figure: Figure) => figure.content.locator("[data-shown] canvas");
const playButton = (figure: Figure) => figure.content.locator(".play");

async function openArticle(page: Page, site: string, snippet: string) {
  await openHost(page, site, `<style>body { margin: 0 }</style>${snippet}`);
  return new Figure(page);
}

/** Returns a figure that reserves no space, so that every change of its height shows. */
const bare = (query: string) => `${SCRIPT}<lock-simulator height="0" query="${query}"></lock-simulator>`;

/** Starts to record the element's heights, and returns a function that lists them. */
async function recordHeights(figure: Figure) {
  const heights = await figure.element.evaluateHandle((element) => {
    const heights = [element.clientHeight];
    new ResizeObserver(() => heights.at(-1) === element.clientHeight || heights.push(element.clientHeight)).observe(
      element,
    );
    return heights;
  });
  return () => heights.jsonValue();
}

async function waitForLazyParts(figure: Figure) {
  await expect(figure.content.locator("[aria-busy=true]").or(figure.content.getByText("computing"))).toHaveCount(0);
}

/** Steps through the rest of a playback that has started. */
async function stepToEnd(figure: Figure) {
  const playback = figure.content.locator("[data-playback=in-progress]");
  await expect(playback).toBeVisible();
  while (await playback.count()) {
    await playButton(figure).press("ArrowRight");
    await figure.waitUntilSized();
  }
}

for (const query of [
  "pause=9&controls=none",
  "service=consul&lease=10&storage=fencing&check=on&controls=storage",
  "service=postgres&scenario=partition&pause=9&controls=none&explanation=off",
]) {
  test(`“${query}” shows its run within 405 kB while the components are blocked, and keeps a tap`, async ({
    page,
    baseURL,
  }) => {
    const errors = collectErrors(page);
    const responses: Response[] = [];
    page.on("response", (response) => response.url().includes("/v1/") && responses.push(response));
    const unblock = await blockRequests(page, COMPONENTS);
    const figure = await openArticle(page, baseURL!, bare(query));
    await expect(figure.frame).toBeVisible();
    await expect(figure.content.locator("canvas")).toBeVisible();
    const texts = async () =>
      (await figure.content.locator(".sentence, .cap, .reason").allInnerTexts()).map((text) =>
        text.replace(/\s+/g, " ").trim(),
      );
    const previewed = await texts();
    const bodies = await Promise.all(responses.map((response) => response.body()));
    const size = bodies.reduce((sum, body) => sum + gzipSync(body).length, 0);
    console.log(`a figure's diagram: ${size} bytes`);
    expect(size).toBeLessThanOrEqual(405_000);
    await expect(indicator(figure)).toBeHidden();
    await playButton(figure).tap();
    await expect(indicator(figure)).toBeVisible();
    unblock();
    await expect(playButton(figure)).toHaveAccessibleName("Pause");
    await expect(indicator(figure)).toBeHidden();
    await figure.content.getByRole("button", { name: "Skip to the end" }).press("Enter");
    await expect(playButton(figure)).toBeFocused();
    await expect.poll(texts).toEqual(previewed);
    expect(errors).toEqual([]);
  });
}

for (const host of ["plain HTML", "an iframe"]) {
  test(`a figure without a preview shows its title and that it is loading, in ${host}`, async ({ page, baseURL }) => {
    const snippet = await openShare(page, "pause=9", { "Embed in": host, "Quiz question": "who holds the lock" });
    await blockRequests(page, COMPONENTS);
    await openArticle(page, baseURL!, snippet);
    const placeholder = host === "an iframe" ? page.frameLocator("iframe") : page.getByRole("figure");
    await expect(placeholder.getByText("etcd: A pauses for 9 s (guess who holds the lock)")).toBeVisible();
    await expect(placeholder.getByText("Loading the simulator …")).toBeVisible();
  });
}

test("each experiment is prerendered with each quiz, with one control and without its explanation", async ({
  page,
}) => {
  await page.route(APP_PACK, (route) => route.abort());
  for (const run of ["", "storage=fencing", "pause=3", "service=redlock&scenario=clock-jump"])
    for (const variant of [
      "",
      "quiz=stored",
      "quiz=holder&controls=lease",
      "quiz=loss",
      "controls=storage",
      "controls=pause&explanation=off",
    ]) {
      await page.goto(`v1/?${run}&${variant}`);
      await expect(page.locator(".prerendered:visible svg"), `${run}&${variant}`).toBeVisible();
    }
});

test("a prerendered figure starts the app once it is in view", async ({ page, baseURL }) => {
  const figure = await openArticle(page, baseURL!, `<div style="height: 3000px"></div>${bare("")}`);
  await figure.waitUntilReady();
  await figure.element.scrollIntoViewIfNeeded();
  await expect(app(figure)).toBeVisible();
});

for (const { query, role, name, result } of [
  { query: "storage=fencing&controls=storage", role: "switch", name: "Fencing", result: "B’s write is lost." },
  { query: "pause=9&controls=storage", role: "switch", name: "Fencing", result: "B’s write is safe." },
  { query: "pause=9", role: "button", name: /Client B acquires/, result: "accepts B’s write" },
  { query: "pause=3&quiz=loss", role: "button", name: "No", result: "Correct." },
] as const) {
  test(`a tap on “${name}” in “${query}” shows that it waits for the download, and then takes effect`, async ({
    page,
    baseURL,
  }) => {
    const unblock = await blockRequests(page, COMPONENTS);
    const figure = await openArticle(page, baseURL!, bare(query));
    await expect(figure.frame).toBeVisible();
    await figure.waitUntilSized();
    const heights = await recordHeights(figure);
    await figure.content.getByRole(role, { name, exact: true }).tap();
    await expect(indicator(figure)).toBeVisible();
    unblock();
    await expect(figure.content.locator(".caption-text")).toContainText(result);
    await figure.waitUntilSized();
    expect((await heights()).length).toBeLessThanOrEqual(2);
  });
}

for (const width of [320, 390, 700]) {
  test(`playback never changes the height at ${width} px, and an answer at most once`, { tag: "@layout" }, async ({
    page,
    baseURL,
  }) => {
    test.slow();
    await page.setViewportSize({ width, height: 1200 });
    for (const query of [
      "",
      "service=redlock&scenario=clock-jump&explanation=off",
      "storage=fencing&pause=5&explanation=off&controls=next",
      "client-view=on",
      "exercise=1",
      "quiz=stored",
      "service=redis&pause=9&quiz=holder&controls=storage,next",
    ]) {
      const figure = await openArticle(page, baseURL!, bare(query));
      await expect(app(figure)).toBeVisible();
      await waitForLazyParts(figure);
      await figure.waitUntilSized();
      const heights = await recordHeights(figure);
      await playButton(figure).tap();
      await stepToEnd(figure);
      expect(await heights(), query).toHaveLength(1);
      if (!query.includes("quiz")) continue;
      await figure.content.locator(".answers button").nth(1).tap();
      await stepToEnd(figure);
      expect((await heights()).length, `${query}: ${await heights()}`).toBeLessThanOrEqual(2);
    }
  });
}

const can = (scope: string) => ({ "Readers can change": scope });
for (const [run, choices] of [
  ["", can("everything")],
  ["", can("only the Fencing switch")],
  ["pause=3", { ...can("only the pause"), Explanation: "only the headline" }],
  ["service=zookeeper&scenario=check-pause&storage=fencing", can("the whole sentence")],
  ["clients=4&check=on", can("the numbers")],
  ["service=redlock&scenario=clock-jump", can("only the storage check")],
  ["library=client-go&scenario=outage", can("nothing")],
  ["compare=storage:fencing", can("only the lease check")],
  ["", { "State view": "on, with “Pause A yourself”" }],
  ["service=redlock&scenario=clock-jump", { ...can("everything"), "State view": "on" }],
  ["map=on", can("the numbers")],
  ["pause=9", { "Quiz question": "what will be stored" }],
] as const) {
  test(`the article stays in place while “${run}” loads with ${Object.values(choices).join(" and ")}`, {
    tag: "@layout",
  }, async ({ page, baseURL }) => {
    const snippet = await openShare(page, run, choices);
    await page.setViewportSize({ width: 320, height: 1200 });
    const unblock = await blockRequests(page, PACK);
    const figure = await openArticle(page, baseURL!, snippet);
    const heights = await recordHeights(figure);
    unblock();
    await expect(app(figure).first()).toBeVisible();
    await waitForLazyParts(figure);
    for (const width of [320, 360, 624, 665, 904, 1100]) {
      await page.setViewportSize({ width, height: 1200 });
      await figure.waitUntilSized();
      if (width === 320) expect(await heights()).toHaveLength(1);
      await expect
        .poll(
          () => figure.element.evaluate((element) => element.clientHeight - parseInt(element.style.minHeight, 10)),
          `${width} px`,
        )
        .toBe(0);
    }
  });
}

test("Share warns of the gap in fencing, and offers tokens on reads", async ({ page }) => {
  await openShare(page, "storage=fencing&pause=5", { Explanation: "only the headline" });
  const preview = page.frameLocator(".preview iframe");
  await expect(page.getByText("Even with fencing, this figure says “A’s write is lost.”")).toBeVisible();
  await expect(preview.locator(".explanation")).toHaveText("No update would be lost if reads carried the token too.");
  await page.getByRole("checkbox", { name: "send the token with reads too" }).check();
  await expect(page.getByRole("textbox", { name: "Embed code" })).toHaveValue(/fence-reads="on".*explanation="off"/);
  await expect(preview.locator(".cap")).toHaveText("B’s write is safe.");
});

test("a figure without the Fencing switch says why another service turns fencing off", async ({ page }) => {
  await page.goto("v1/?storage=fencing&controls=service");
  await page.getByRole("combobox").selectOption({ label: "Redis" });
  await expect(page.locator("#simulator .notice")).toContainText("Redis has no fencing token");
});
