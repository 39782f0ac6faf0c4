// The page below the simulator: the search, the table, the article.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints,  open, says, scrollsSideways } from "../simulator";

const question = (page: Page, name: string) => page.locator("details.ask").filter({ hasText: name });
const answer = (page: Page, name: string) => question(page, name).locator("summary strong");

const SEARCH = "Does a search of common faults find lost data?";

test("the answer is there before anything is opened, and it follows the run", async ({ page }) => {
  await page.goto("./");
  await expect(answer(page, SEARCH)).toHaveText("Yes");
  await open(page, "storage=conditional");
  await expect(answer(page, SEARCH)).toBeHidden();
  await page.locator("#answers").scrollIntoViewIfNeeded();
  await expect(answer(page, SEARCH)).toHaveText("No", { timeout: 20_000 });
});

test("pressing a question opens it at once, and the address follows", async ({ page }) => {
  // It is pressed before the program has loaded.
  await page.goto("./");
  await question(page, SEARCH).locator("summary").first().click();
  await expect(page).toHaveURL(/ask=search/);
  await expect(question(page, SEARCH)).toHaveAttribute("open", "");
  await question(page, SEARCH).locator("summary").first().click();
  await expect(page).not.toHaveURL(/ask=/);
});

test("a number that is ambiguous or too large is explained beside its field", async ({ page }) => {
  await open(page);
  const lease = page.locator("#simulator .tale input").last();
  const error = page.locator("#simulator .tale").getByRole("alert");
  for (const [typed, why] of [["12,000", "is ambiguous"], ["49h", "It can be 0.5 to 48h"]]) {
    await lease.fill(typed);
    await lease.press("Enter");
    await expect(error).toContainText(why);
    await expect(lease).toHaveValue("5");
  }
  await lease.fill("2,5");
  await lease.press("Enter");
  await expect(page).toHaveURL(/lease=2\.5/);
  await expect(error).toHaveCount(0);
});

test("an old link to the map opens its run, with a notice", async ({ page }) => {
  await open(page, "pause=3&ask=map:lease.work");
  await expect(page.locator("#simulator .cap")).toHaveText("Nothing is lost.");
  await expect(page.locator("#simulator .notice")).toContainText("the map was removed");
});

test("a search finds a bad run, which can be opened, and the address keeps the search", async ({ page }) => {
  test.slow();
  await open(page);
  await question(page, SEARCH).locator("summary").first().click();
  await page.getByText("Look for something else").click();
  await page.getByRole("combobox", { name: "What to look for" }).selectOption("overlap");
  await page.getByRole("button", { name: "Search", exact: true }).click();
  const link = page.getByRole("link", { name: "Show this run" });
  await expect(link).toBeVisible({ timeout: 60_000 });
  await expect(page).toHaveURL(/ask=search/);
  await link.click();
  await expect(page).toHaveURL(/scenario=custom/);
});

test("a link can open a question, and a mistake in it is explained", async ({ page }) => {
  await open(page, "ask=search:nonsense");
  await expect(question(page, SEARCH)).toHaveAttribute("open", "");
  await expect(question(page, SEARCH).getByRole("alert").first()).toContainText("nonsense");
});

test("the table follows the run's lengths, and each of its cells opens its run", async ({ page }) => {
  await open(page, "pause=3");
  const table = page.locator("#services table").first();
  await table.scrollIntoViewIfNeeded();
  await expect(page.locator("#services")).toContainText("and 3 s of trouble");
  await page.getByRole("combobox", { name: "What the storage checks in the second column" }).selectOption("versions");
  await table.getByRole("row", { name: /clock/ }).getByRole("link", { name: /^Redlock, no check: / }).click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=clock-jump/);
  await expect(says(page)).toBeInViewport();
});

test("a link of the article changes the figure beside it, and another link shows that run above", async ({ page }) => {
  await open(page);
  const part = page.locator("#why .pair").first();
  await part.scrollIntoViewIfNeeded();
  await part.getByRole("link", { name: /A crashes/ }).click();
  await expect(part.locator(".live canvas")).toBeVisible();
  await expect(page).toHaveURL(/\/locks\/$/);
  await part.getByRole("link", { name: "Show above" }).click();
  await expect(page).toHaveURL(/\?scenario=crash$/);
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`axe finds nothing on the whole page with everything open, in ${colorScheme} colours`, async ({ page }) => {
    test.slow();
    const heard = complaints(page);
    await page.emulateMedia({ colorScheme });
    await open(page);
    await question(page, SEARCH).locator("summary").first().click();
    await question(page, SEARCH).locator("details.fine").evaluateAll((all) => all.forEach((it) => ((it as HTMLDetailsElement).open = true)));
    expect(await axe(page)).toEqual([]);
    expect(heard).toEqual([]);
  });
}

test("with everything open, nothing sticks out at any width", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  for (const width of [320, 768, 1280, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await open(page, "ask=search&service=redlock");
    await expect(page.locator("#ask-search > :nth-child(2)")).toBeVisible();
    expect(await scrollsSideways(page), `${width} px`).toBe(false);
  }
});
