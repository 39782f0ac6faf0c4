import AxeBuilder from "@axe-core/playwright";
import { expect, type Page } from "@playwright/test";

/** Opens the simulator with a query, and waits for the program. */
export async function open(page: Page, query = "") {
  await page.goto(`./${query && "?"}${query}`);
  await expect(picture(page)).toBeVisible();
}

/** The picture of the run, once the controls around it work. */
export const picture = (page: Page) => page.locator("#simulator:not(.waiting) .stage canvas");

/** The caption: how the run ends, or what happens at the moment that is shown. */
export const says = (page: Page) => page.locator("#simulator .cap");

/** Shows all steps in the place of the story's moments, and returns their list. */
export async function allSteps(page: Page) {
  await page.getByRole("button", { name: "Show all steps" }).click();
  return page.locator(".log:not(.story)");
}

/** Holds back requests that match a pattern, until the returned function is called. */
export async function holdBack(page: Page, pattern: string | RegExp): Promise<() => void> {
  let letGo = () => {};
  const held = new Promise<void>((resolve) => (letGo = resolve));
  await page.route(pattern, async (route) => {
    await held;
    await route.continue();
  });
  return letGo;
}

/** Whether the page can be scrolled sideways, measured by trying. */
export async function scrollsSideways(page: Page): Promise<boolean> {
  return page.evaluate(() => {
    const root = document.documentElement;
    scrollTo({ left: 10_000, behavior: "instant" });
    const scrolled = scrollX;
    scrollTo({ left: 0, behavior: "instant" });
    return scrolled > 0 || root.scrollWidth > root.clientWidth;
  });
}

/** Collects the errors of a page, both uncaught ones and those in its console. */
export function complaints(page: Page): string[] {
  const heard: string[] = [];
  page.on("pageerror", (error) => heard.push(`error: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error") heard.push(`console: ${message.text()}`);
  });
  return heard;
}

/** The rules that axe checks. */
const TAGS = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

/**
 * The mistakes that axe finds on the page or in a part of it: for each rule the first place, and
 * how many more there are.
 */
export async function axe(page: Page, within = "html"): Promise<string[]> {
  const { violations } = await new AxeBuilder({ page }).withTags(TAGS).include(within).analyze();
  return violations.map(({ id, nodes: [first, ...more] }) => {
    const what = first.failureSummary?.replace(/\s+/g, " ");
    return `${id}: ${first.target.join(" ")} and ${more.length} more: ${what}`;
  });
}
