// The page around the run: the search, the table, the article, the header.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, open, says, scrollsSideways } from "../simulator";

const FIND = { name: "Find a fault that breaks this" };
const faults = (page: Page) => page.getByRole("region", { name: "Faults" });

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

test("a search finds a fault that breaks the lock, whose run can be shown, and the address keeps the search", async ({ page }) => {
  test.slow();
  await open(page, "storage=fencing");
  await page.getByRole("button", { name: "Faults" }).click();
  await faults(page).getByRole("button", FIND).click();
  await expect(page).toHaveURL(/ask=search$/);
  await faults(page).getByRole("button", { name: "Show this run" }).click({ timeout: 60_000 });
  await expect(says(page)).toContainText("data is lost.");
  await expect(page).toHaveURL(/scenario=custom/);
});

test("a search can look for something else, and its result leaves with its run", async ({ page }) => {
  test.slow();
  await open(page, "storage=conditional&ask=search");
  const result = faults(page).getByRole("status");
  await expect(result).toContainText("No: we tried", { timeout: 60_000 });
  await page.getByText("What is searched").click();
  await page.getByRole("combobox", { name: "What to look for" }).selectOption("overlap");
  await faults(page).getByRole("button", FIND).click();
  await expect(result).toContainText("Yes: ", { timeout: 60_000 });
  await expect(page).toHaveURL(/ask=search:overlap/);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("redis");
  await expect(result).toBeEmpty();
});

test("a mistake in the search of a link is explained", async ({ page }) => {
  await open(page, "ask=search:nonsense");
  await expect(faults(page).locator(".notice")).toContainText("nonsense");
});

test("the table follows the run's lengths, and a cell shows its run in place", async ({ page }) => {
  await open(page, "pause=3");
  const table = page.locator("#services table").first();
  await table.scrollIntoViewIfNeeded();
  await expect(page.locator("#services")).toContainText("and 3 s of trouble");
  await page.getByRole("combobox", { name: "What the storage checks in the second column" }).selectOption("versions");
  await table.getByRole("row", { name: /clock/ }).getByRole("link", { name: /^Redlock, no check: / }).click();
  await expect(table.locator(".live .cap")).toHaveText("A’s data is lost.");
  await expect(page).toHaveURL(/\?pause=3$/);
  await table.getByRole("link", { name: "Show above" }).click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=clock-jump/);
  await expect(says(page)).toBeInViewport();
});

test("the first press on the static table shows its run too", async ({ page }) => {
  const heard = complaints(page);
  await open(page);
  await page.getByRole("link", { name: "etcd, with token: guarded" }).first().click();
  await expect(page.locator("#services .live .cap")).toHaveText("B’s data is safe.");
  expect(await axe(page, "#services")).toEqual([]);
  expect(heard).toEqual([]);
});

test("a link of the article changes the figure beside it, and another link shows that run above", async ({ page }) => {
  await open(page);
  const part = page.locator("#expiry");
  await part.scrollIntoViewIfNeeded();
  await part.getByRole("link", { name: /without expiry/ }).click();
  await expect(part.locator(".live canvas")).toBeVisible();
  await expect(page).toHaveURL(/\/locks\/$/);
  await part.getByRole("link", { name: "Show above" }).click();
  await expect(page).toHaveURL(/\?service=redis&scenario=crash&lease=none$/);
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`axe finds nothing on the whole page with everything open, in ${colorScheme} colours`, async ({ page }) => {
    test.slow();
    const heard = complaints(page);
    await page.emulateMedia({ colorScheme });
    await open(page, "ask=search");
    await expect(faults(page).getByRole("status")).toContainText("Yes");
    await page.locator("details").evaluateAll((all) => all.forEach((it) => ((it as HTMLDetailsElement).open = true)));
    expect(await axe(page)).toEqual([]);
    expect(heard).toEqual([]);
  });
}

test("with everything open, nothing sticks out at any width", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  for (const width of [320, 768, 1280, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await open(page, "ask=search&service=redlock");
    await expect(faults(page).getByRole("button", { name: "Add a fault" })).toBeVisible();
    expect(await scrollsSideways(page), `${width} px`).toBe(false);
  }
});

test("every page has the same header and footer, also on a small phone", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 640 });
  const places = new Set<string>();
  for (const name of ["./", "exercises.html", "check.html", "embedding.html", "incidents.html", "conformance.html", "404.html"]) {
    await page.goto(name);
    const links = page.getByRole("banner").locator("a");
    await expect(links).toHaveText(["Learn", "Exercises", "Check my lock", "Embed"]);
    await expect(page.getByRole("contentinfo").getByRole("link")).toHaveText(["Errors and symptoms", "Tested against real servers"]);
    const boxes = await links.evaluateAll((all) => all.map((it) => it.getBoundingClientRect()).map(({ x, y }) => ({ x, y })));
    expect(new Set(boxes.map(({ y }) => y)).size, name).toBe(1);
    // The page for a wrong address has styles of its own, since it can load none.
    if (name !== "404.html") places.add(JSON.stringify(boxes));
  }
  expect(places.size).toBe(1);
});
