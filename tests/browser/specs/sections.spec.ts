// The rest of the page: the fault search, the service table, the article and the header.

import { expect, type Page, test } from "@playwright/test";
import { axeViolations, caption, collectErrors, diagram, open, scrollsHorizontally, useTool } from "../simulator";

const FIND = { name: "Find a fault that breaks this" };
const faults = (page: Page) => page.getByRole("region", { name: "Faults" });

test("an ambiguous or out-of-range number shows an error next to its field", async ({ page }) => {
  await open(page);
  const lease = page.locator("#simulator .sentence input").last();
  const error = page.locator("#simulator .sentence").getByRole("alert");
  for (const [typed, message] of [
    ["12,000", "is ambiguous"],
    ["49h", "Expected 0.5 s to 48 h"],
  ]) {
    await lease.fill(typed);
    await lease.press("Enter");
    await expect(error).toContainText(message);
    await expect(lease).toHaveValue("5");
  }
  await lease.fill("2,5");
  await lease.press("Enter");
  await expect(page).toHaveURL(/lease=2\.5/);
  await expect(error).toHaveCount(0);
});

test("the search finds a fault that breaks the lock, is stored in the URL, and shows the run where the user is looking", async ({
  page,
}) => {
  test.slow();
  await open(page, "storage=fencing");
  await useTool(page, "Faults");
  await faults(page).getByRole("button", FIND).click();
  const back = faults(page).getByRole("button", { name: "Back to your run" });
  await expect(back).toBeInViewport({ timeout: 60_000 });
  await expect(caption(page)).toContainText(/writes? (is|are) lost\./);
  await expect(caption(page)).toBeInViewport();
  await expect(page).toHaveURL(/scenario=custom/);
  await back.click();
  await expect(page).toHaveURL(/\?storage=fencing&ask=search$/);
  await faults(page).getByRole("button", { name: "Show this run" }).click();
  await expect(page).toHaveURL(/scenario=custom/);
});

test("the search can look for another violation, and its result is cleared when the run changes", async ({ page }) => {
  test.slow();
  await open(page, "storage=conditional&ask=search");
  const result = faults(page).getByRole("status");
  await expect(result).toContainText("No: the search explored", { timeout: 60_000 });
  await page.getByText("Search bounds").click();
  await page.getByRole("combobox", { name: "Violation to search for" }).selectOption("overlap");
  await faults(page).getByRole("button", FIND).click();
  await expect(result).toContainText("Yes: ", { timeout: 60_000 });
  await expect(page).toHaveURL(/ask=search:overlap/);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("redis");
  await expect(result).toBeEmpty();
});

test("invalid search options in the URL show a notice", async ({ page }) => {
  await open(page, "ask=search:nonsense");
  await expect(faults(page).locator(".notice")).toContainText("nonsense");
});

test("the table uses the run's durations, and a cell shows its run inline", async ({ page }) => {
  await open(page, "pause=3");
  const table = page.locator("#services table");
  await table.scrollIntoViewIfNeeded();
  await expect(page.locator("#services")).toContainText("a fault of 3 s");
  await page.getByRole("radio", { name: "Fencing", exact: true }).check();
  await expect(table.getByRole("columnheader", { name: "Redlock" })).toHaveText("Redlock no token");
  await expect(page.getByRole("link", { name: "the gap in fencing" })).toHaveAttribute("href", "learn.html?step=gap");
  await expect(page.locator(".footnotes")).toContainText("bare majority");
  await table
    .getByRole("row", { name: /clock/ })
    .getByRole("link", { name: /^Redlock: lost, note \d$/ })
    .click();
  await expect(table.locator(".live .cap")).toHaveText("A’s write is lost.");
  await expect(page).toHaveURL(/\?pause=3$/);
  await table.getByRole("link", { name: "Open in the simulator" }).click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=clock-jump/);
  await expect(caption(page)).toBeInViewport();
});

test("the first click on the prerendered table also shows the cell's run", async ({ page }) => {
  const errors = collectErrors(page);
  await open(page);
  await page.getByRole("link", { name: "etcd: lost" }).first().click();
  await expect(page.locator("#services .live .cap")).toHaveText("B’s write is lost.");
  expect(await axeViolations(page, "#services")).toEqual([]);
  expect(errors).toEqual([]);
});

test("a storage check that is chosen on the prerendered table applies to all of its 81 cells", async ({ page }) => {
  await open(page);
  await page.getByRole("radio", { name: "Each service’s best check" }).check();
  await expect(page.locator("#services td > a.lost")).toHaveCount(0);
  await expect(page.locator("#services td > a")).toHaveCount(81);
  await expect(page.getByRole("radio", { name: "Each service’s best check" })).toBeFocused();
});

test("an article link updates its section's figure, which links to the same run in the simulator", async ({ page }) => {
  await page.goto("learn.html");
  await expect(diagram(page)).toBeVisible();
  const section = page.locator("#expiry");
  await section.scrollIntoViewIfNeeded();
  await section.getByRole("link", { name: /without expiry/ }).click();
  await expect(section.locator(".live canvas")).toBeVisible();
  await expect(page).toHaveURL(/learn\.html$/);
  await section.getByRole("link", { name: "Open in the simulator" }).click();
  await expect(page).toHaveURL(/\?service=redis&scenario=crash&lease=none$/);
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`no axe violations with all sections expanded, ${colorScheme} theme`, async ({ page }) => {
    test.slow();
    const errors = collectErrors(page);
    await page.emulateMedia({ colorScheme });
    await open(page, "ask=search");
    await expect(faults(page).getByRole("status")).toContainText("Yes");
    await page.locator("details").evaluateAll((all) => {
      for (const details of all) details.setAttribute("open", "");
    });
    expect(await axeViolations(page)).toEqual([]);
    expect(errors).toEqual([]);
  });
}

test("no horizontal overflow at any width with the search open", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  for (const width of [320, 768, 1366, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await open(page, "ask=search&service=redlock");
    await expect(faults(page).getByRole("button", { name: "Add a fault" })).toBeVisible();
    expect(await scrollsHorizontally(page), `${width} px`).toBe(false);
  }
});

test("every page has the same header and footer on a small phone", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 640 });
  const layouts = new Set<string>();
  for (const name of [
    "./",
    "learn.html",
    "exercises.html",
    "check.html",
    "embedding.html",
    "incidents.html",
    "conformance.html",
    "404.html",
  ]) {
    await page.goto(name);
    const links = page.getByRole("banner").locator("a");
    await expect(links).toHaveText(["Lock simulator", "Learn", "Exercises", "Check", "Embed"], { useInnerText: true });
    await expect(page.getByRole("contentinfo").getByRole("link")).toHaveText([
      "Errors and symptoms",
      "Tested against real servers",
      "Licenses",
    ]);
    const boxes = await links.evaluateAll((all) =>
      all.map((it) => it.getBoundingClientRect()).map(({ x, y }) => ({ x, y })),
    );
    expect(new Set(boxes.map(({ y }) => y)).size, name).toBe(1);
    layouts.add(JSON.stringify(boxes));
  }
  expect(layouts.size).toBe(1);
});

test("after Back, the table's choice of check matches its cells", async ({ page }) => {
  await open(page);
  await page.getByRole("radio", { name: "Fencing", exact: true }).check();
  await expect(page.locator("#table a.protected").first()).toBeVisible();
  await page.getByRole("link", { name: "See every run." }).click();
  await page.goBack();
  await expect(page.getByRole("radio", { name: "No check" })).toBeChecked();
  await expect(page.locator("#table a.protected")).toHaveCount(0);
});
