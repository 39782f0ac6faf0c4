// The numbered markers, which show the sentences of their steps.

import { expect, type FrameLocator, type Page, test } from "@playwright/test";
import { Figure, openHost, SCRIPT } from "../host";
import {
  COMMON_WINDOWS,
  caption,
  diagram,
  expectToFit,
  open,
  pixels,
  scrollsHorizontally,
  WINDOWS,
} from "../simulator";

const markers = (root: Page | FrameLocator) => root.locator(".marker-button:visible");
const shownStep = (root: Page | FrameLocator) => root.locator(".marker-step");

/** Returns the position of everything that a marker might move. */
const layout = (page: Page) =>
  page
    .locator(".diagram, .strip, .strip button, .reason")
    .evaluateAll((parts) => [scrollY, ...parts.map((part) => JSON.stringify(part.getBoundingClientRect()))]);

for (const size of COMMON_WINDOWS) {
  test(`at ${size.width} px, pointing at a marker shows its step and moves nothing @layout`, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    await expect(markers(page)).toHaveCount(4);
    await expect(page.locator(".log")).toBeAttached();
    const [before, picture] = [await layout(page), await pixels(page)];
    for (const [index, sentence] of (await page.locator(".reason li").allTextContents()).entries()) {
      const marker = markers(page).nth(index);
      await expect(marker).toHaveAccessibleName(`Step ${index + 1}: ${sentence}`);
      const box = (await marker.boundingBox())!;
      expect(Math.min(box.width, box.height)).toBeGreaterThanOrEqual(24);
      await page.mouse.move(box.x + box.width / 2, box.y + 6);
      await expect(shownStep(page)).toHaveText(sentence);
      await expectToFit(shownStep(page));
      await expect.poll(() => pixels(page)).not.toBe(picture);
      expect(await layout(page)).toEqual(before);
    }
    await page.mouse.move(0, 0);
    await expect(shownStep(page)).toHaveCount(0);
    await expect(page.locator("html")).not.toHaveAttribute("data-playback");
    for (const marker of await markers(page).all()) await marker.focus();
    expect(await layout(page)).toEqual(before);
  });
}

/** Five leaders in turn pause beyond their lease. */
const EIGHT_STEPS =
  "workload=leader&retry-work=on&work=3&storage=fencing&fence-reads=on&scenario=custom" +
  "&faults=pause:A:1:8,pause:B:11:8,pause:A:21:8,pause:B:31:8,pause:A:41:8";

for (const size of [{ width: 320, height: 568 }, ...COMMON_WINDOWS]) {
  test(`at ${size.width} px, eight markers fit, with the verdict and the main button @layout`, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page, EIGHT_STEPS);
    await expect(markers(page)).toHaveCount(8);
    await expectToFit(caption(page));
    await expectToFit(page.locator(".dock .strip"));
    expect(await scrollsHorizontally(page)).toBe(false);
    for (const [index, sentence] of (await page.locator(".reason li").allTextContents()).entries()) {
      await markers(page).nth(index).hover();
      await expect(shownStep(page)).toHaveText(sentence);
      // A long step grows over the diagram.
      await expect(shownStep(page)).toBeInViewport({ ratio: 1 });
    }
  });
}

test("the keyboard goes from marker to marker, and Escape brings the headline back", async ({ page }) => {
  await open(page);
  await markers(page).first().focus();
  await page.keyboard.press("Tab");
  await expect(shownStep(page)).toHaveAttribute("data-step", "2");
  await markers(page).last().hover();
  await expect(shownStep(page)).toHaveAttribute("data-step", "4");
  await page.mouse.move(0, 0);
  await expect(shownStep(page)).toHaveAttribute("data-step", "2");
  await page.keyboard.press("Escape");
  await expect(shownStep(page)).toHaveCount(0);
  await page.keyboard.press("Enter");
  await expect(shownStep(page)).toHaveAttribute("data-step", "2");
});

test.describe("on a phone", () => {
  test.use({ viewport: WINDOWS.phone, hasTouch: true });

  test("a tap shows the step until the next tap, on the first page and in the lesson", async ({ page }) => {
    for (const [address, elsewhere] of [
      ["./", "h1"],
      ["learn.html?step=strip", "#title"],
    ]) {
      await page.goto(address);
      await markers(page).first().tap();
      await expect(shownStep(page)).toContainText("Client A reads");
      await page.locator(elsewhere).first().tap();
      await expect(shownStep(page)).toHaveCount(0);
    }
  });

  test("a finger reaches every marker, also where the hit area of a handle covers it", async ({ page }) => {
    await open(page);
    await expect(markers(page)).toHaveCount(4);
    for (const [index, marker] of (await markers(page).all()).entries()) {
      const box = (await marker.boundingBox())!;
      await page.touchscreen.tap(box.x + 12, box.y + 12);
      await expect(shownStep(page)).toHaveAttribute("data-step", String(index + 1));
    }
    expect(new URL(page.url()).search).toBe("");
  });
});

test("a handle takes precedence over a marker", async ({ page }) => {
  await open(page);
  const handle = page.getByRole("slider", { name: "Lease duration" });
  const style = await handle.getAttribute("style");
  await markers(page)
    .first()
    .evaluate((marker, style) => marker.setAttribute("style", style!), style);
  await handle.click({ trial: true });
});

test("a quiz, the client view and a live pause have no marker that gives them away", async ({ page }) => {
  for (const query of ["quiz=loss", "client-view=on"]) {
    await open(page, query);
    await expect(page.locator(".marker-button[aria-label]")).toHaveCount(0);
  }
  await open(page);
  await page.getByRole("button", { name: "Pause A yourself" }).click();
  await expect(page.locator("html")).toHaveAttribute("data-live");
  await expect(diagram(page)).toBeAttached();
  await expect(page.locator(".marker-button[aria-label]")).toHaveCount(0);
});

test("a marker in a figure shows its step, and the figure keeps its height", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="9"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(markers(figure.content)).toHaveCount(4);
  const height = () => figure.content.locator("body").evaluate((body) => body.scrollHeight);
  const before = await height();
  await markers(figure.content).last().hover();
  await expect(shownStep(figure.content)).toContainText("Client A resumes");
  expect(await height()).toBe(before);
});
