import AxeBuilder from "@axe-core/playwright";
import { expect, type Locator, type Page } from "@playwright/test";

/** Opens the simulator with a query string and waits for the app to start. */
export async function open(page: Page, query = "") {
  await page.goto(`./${query && "?"}${query}`);
  await expect(diagram(page)).toBeVisible();
}

/** Locates the run's diagram. It matches only once the controls are interactive. */
export const diagram = (page: Page) => page.locator("#simulator:not(.waiting) .diagram canvas");

/** Locates the caption, which shows the verdict or describes the current event. */
export const caption = (page: Page) => page.locator("#simulator .cap");

/** Locates the step log. */
export const stepLog = (page: Page) => page.locator(".log");

/** Locates the button of the Tools menu. */
export const toolsButton = (page: Page) => page.getByRole("button", { name: "Tools", exact: true });

/** Presses a button in the Tools menu. */
export async function useTool(page: Page, name: string) {
  await toolsButton(page).click();
  await page.locator("#tools-menu").getByRole("button", { name, exact: true }).click();
}

/** What browsers leave of the screens for which the pages are designed. */
export const WINDOWS = {
  phone: { width: 390, height: 664 },
  smallPhone: { width: 375, height: 553 },
  landscape: { width: 750, height: 342 },
  laptop: { width: 1366, height: 650 },
  monitor: { width: 1920, height: 950 },
};

/** The windows of tests that need only one of each layout. */
export const COMMON_WINDOWS = [WINDOWS.phone, WINDOWS.laptop];

/** Whether Chromium uses the fonts in `fonts`. Elsewhere it uses the system's, so text has other sizes. */
export const HAS_PINNED_FONTS = process.platform === "linux";

/** Returns how many pixels of an element's height are outside the window, or behind the dock or a pinned figure. */
export const hiddenHeight = (part: Locator) =>
  part.evaluate((element) => {
    const box = element.getBoundingClientRect();
    let shown = Math.min(box.bottom, innerHeight) - Math.max(box.top, 0);
    for (const bar of document.querySelectorAll(".dock .strip, .views")) {
      const other = bar.getBoundingClientRect();
      const [top, bottom] = [Math.max(box.top, other.top, 0), Math.min(box.bottom, other.bottom, innerHeight)];
      const onTop = document.elementFromPoint(box.x + box.width / 2, (top + bottom) / 2);
      if (bottom > top && bar.contains(onTop) && !bar.contains(element)) shown -= bottom - top;
    }
    return Math.floor(box.height - shown);
  });

/** Expects all but `slack` pixels of an element in view, or only that it is visible if the fonts are not pinned. */
export async function expectToFit(part: Locator, slack = 0) {
  await expect(part).toBeVisible();
  if (HAS_PINNED_FONTS)
    await expect.poll(() => hiddenHeight(part), `${part} in ${part.page().url()}`).toBeLessThanOrEqual(slack);
}

/** Expects the diagram or the cards, whichever is shown, in view with the caption and the buttons. */
export async function expectStageToFit(page: Page) {
  const figures = page.locator(".stage :is(canvas, .cards):visible");
  for (const part of [figures.first(), figures.last(), page.locator(".dock .strip")]) await expectToFit(part);
}

/** Returns the diagram's pixels. */
export const pixels = (page: Page) => diagram(page).evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());

/** Blocks requests that match a pattern until the returned function is called. */
export async function blockRequests(page: Page, pattern: string | RegExp): Promise<() => void> {
  let unblock = () => {};
  const unblocked = new Promise<void>((resolve) => (unblock = resolve));
  await page.route(pattern, async (route) => {
    await unblocked;
    await route.continue();
  });
  return unblock;
}

/** Makes playback up to four times as fast, in the pages that are opened from now on. */
export const speedUpPlayback = (page: Page) =>
  page.addInitScript(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() * 4;
  });

/** Opens a page that has the cards, with a clock that only the test advances. */
export async function openWithClock(page: Page, url = "./") {
  await page.clock.install();
  await page.goto(url);
  await expect(page.locator(".state-view style")).toBeAttached();
  await page.clock.pauseAt(Date.now() + 60_000);
}

/** Plays in frames of 60 ms, the longest that the player accepts, until `isDone` holds. */
export async function playUntil(page: Page, isDone: () => Promise<boolean>) {
  for (let frame = 0; !(await isDone()); frame += 4) {
    expect(frame, await caption(page).innerText()).toBeLessThan(600);
    for (let step = 0; step < 4; step++) await page.clock.fastForward(60);
  }
}

/** Returns whether the page can be scrolled horizontally. */
export async function scrollsHorizontally(page: Page): Promise<boolean> {
  return page.evaluate(() => {
    const root = document.documentElement;
    scrollTo({ left: 10_000, behavior: "instant" });
    const scrolled = scrollX;
    scrollTo({ left: 0, behavior: "instant" });
    return scrolled > 0 || root.scrollWidth > root.clientWidth;
  });
}

/** Collects a page's uncaught exceptions and console errors. */
export function collectErrors(page: Page): string[] {
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(`error: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error") errors.push(`console: ${message.text()}`);
  });
  return errors;
}

/** The rules that axe checks. */
const TAGS = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

/**
 * Returns the accessibility violations that axe finds in the page or in part of it. Each entry
 * gives the rule, its first occurrence, and the number of further occurrences.
 */
export async function axeViolations(page: Page, within = "html"): Promise<string[]> {
  // A button that is still fading in has less contrast than it will have.
  await page.evaluate(() => Promise.allSettled(document.getAnimations().map((it) => it.finished)));
  const { violations } = await new AxeBuilder({ page })
    // Otherwise, axe also builds a selector for each element that passes.
    .options({ resultTypes: ["violations"] })
    // The usual mode opens another page to merge the results of frames.
    .setLegacyMode(page.frames().length === 1)
    .withTags(TAGS)
    .include(within)
    .analyze();
  return violations.map(({ id, nodes: [first, ...more] }) => {
    const summary = first.failureSummary?.replace(/\s+/g, " ");
    return `${id}: ${first.target.join(" ")} and ${more.length} more: ${summary}`;
  });
}
