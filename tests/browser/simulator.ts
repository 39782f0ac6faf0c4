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

/** The phone and the laptop for which the first screen is designed. */
export const SCREENS = [
  { width: 390, height: 844 },
  { width: 1280, height: 720 },
];

/** Whether Chromium uses the fonts in `fonts`. Elsewhere it uses the system's, so text has other sizes. */
export const HAS_PINNED_FONTS = process.platform === "linux";

/** Expects an element to be entirely within the viewport, or only to be visible if the fonts are not pinned. */
export async function expectToFit(part: Locator) {
  if (HAS_PINNED_FONTS) await expect(part).toBeInViewport({ ratio: 1 });
  else await expect(part).toBeVisible();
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
