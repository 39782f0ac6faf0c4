// The page below the simulator: the questions about the reader's own lock, the table, the article.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, holdBack, open, says, scrollsSideways } from "../simulator";

const question = (page: Page, name: string) => page.locator("details.ask").filter({ hasText: name });
const answer = (page: Page, name: string) => question(page, name).locator("summary strong");

const SEARCH = "Does a search of common faults find lost data?";

const limits = (page: Page) => page.locator(".limits table a");

test("the answers are there before anything is opened, and they follow the run", async ({ page }) => {
  await page.goto("./");
  await expect(limits(page)).toHaveText(["9 s", "4.3 s", "8.3 s", "any", "any", "5.6 s", "9.6 s", "Yes", "Yes"]);
  await expect(answer(page, SEARCH)).toHaveText("Yes");
  await open(page, "storage=conditional");
  await expect(limits(page).last()).toBeHidden();
  await page.locator("#answers").scrollIntoViewIfNeeded();
  await expect(limits(page).last()).toHaveText("No", { timeout: 20_000 });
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

test("the lease that fits follows from the reader's numbers, and using it changes nothing else", async ({ page }) => {
  await open(page, "ask=lease");
  await page.getByRole("combobox", { name: "My service" }).selectOption("redis");
  for (const [name, value] of [["My lease", "60"], ["Length of my job", "40"], ["My longest freeze", "12"]]) {
    await page.getByRole("textbox", { name }).fill(value);
    await page.keyboard.press("Enter");
  }
  await page.getByRole("button", { name: "Use a lease of 53 s" }).click({ timeout: 20_000 });
  await expect(page).toHaveURL(/\?service=redis&lease=53&pause=12&work=40&ask=lease$/);
  await expect(page.locator("#limits-summary")).toBeFocused();
  await expect(page.locator("#limits-summary")).toBeInViewport();
  await expect(says(page)).toHaveText("Nothing is lost.");
});

test("an answer opens the run at that limit, and the focus follows", async ({ page }) => {
  await open(page, "lease=10&pause=12&work=40&ask=lease");
  await page.getByRole("link", { name: "6.6 s" }).click();
  await expect(page.locator("#witness")).toContainText("Nothing is lost.");
  await expect(page).toHaveURL(/\?lease=10&pause=12&work=40&ask=lease$/);
  await page.locator("#witness").getByRole("link", { name: "Show above" }).click();
  await expect(page).toHaveURL(/faults=pause:A:[\d.]+:6\.666/);
  await expect(says(page)).toHaveText("Nothing is lost.");
  await expect(page.locator("#simulator .play")).toBeFocused();
  await expect(page.locator("#simulator .play")).toBeInViewport();
});

test("a button that is pressed before its chunk has loaded still does its job", async ({ page }) => {
  const letGo = await holdBack(page, "**/split_answers.wasm");
  await open(page);
  await page.getByRole("button", { name: "Use a lease of 9 s" }).click();
  letGo();
  await expect(page).toHaveURL(/\?lease=9$/);
});

test("a number that is ambiguous or too large is explained beside its field", async ({ page }) => {
  await open(page, "ask=lease");
  const work = page.getByRole("textbox", { name: "Length of my job" });
  const error = page.locator("#own-lock").getByRole("alert");
  for (const [typed, why] of [["12,000", "is ambiguous"], ["49h", "It can be 0 to 48h"]]) {
    await work.fill(typed);
    await work.press("Enter");
    await expect(error).toContainText(why);
    await expect(error).toBeInViewport();
    await expect(work).toHaveValue("0.5");
  }
  await work.fill("2,5");
  await work.press("Enter");
  await expect(page).toHaveURL(/work=2\.5/);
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

test("three choices lead to a recommended lock, with its code", async ({ page }) => {
  await open(page);
  const section = page.locator("#which");
  await section.scrollIntoViewIfNeeded();
  const before = await section.locator(".say-it").textContent();
  await section.getByRole("combobox", { name: "What I run" }).selectOption("redis");
  await expect(section.locator(".say-it")).not.toHaveText(before!);
  await section.getByRole("combobox", { name: "Where I write" }).selectOption("dynamo");
  await expect(section.locator("pre")).toContainText("lock:report");
  await expect(section.locator("pre")).toContainText("ConditionExpression");
  await expect(section.locator("pre .keyword").first()).toHaveText("import");
  await section.getByRole("combobox", { name: "What happens if two work at once" }).selectOption("time");
  await expect(section.getByRole("combobox", { name: "Where I write" })).toBeHidden();
  await expect(section.locator(".live canvas")).toBeVisible();
});

test("the recommendation begins with the lock service and the numbers of the run above", async ({ page }) => {
  await open(page, "service=redis&lease=7.5&pause=9&work=12");
  const section = page.locator("#which");
  await section.scrollIntoViewIfNeeded();
  await expect(section.locator(".say-it")).toHaveText("Keep Redis, and let the database check the version.");
  await expect(section.locator("pre")).toContainText("px=7500");
  await section.getByRole("link", { name: "How long should its lease be?" }).click();
  for (const part of [/ask=lease/, /service=redis/, /lease=7\.5/, /pause=9/, /work=12/]) await expect(page).toHaveURL(part);
  await section.getByRole("combobox", { name: "What I run" }).selectOption("none");
  await expect(section.getByRole("link", { name: "How long should its lease be?" })).toBeHidden();
  await expect(section.locator(".live")).toHaveCount(0);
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
