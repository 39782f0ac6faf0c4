// What a student has done survives reloads, other tabs and later visits.

import { expect, type Page, test } from "@playwright/test";
import { caption } from "../simulator";

// Grading exercises 6 and 9 takes a search.
const slowExpect = expect.configure({ timeout: 200_000 });

const summary = (page: Page) => page.locator(".submission summary");
const warning = (page: Page) => page.locator(".notice.saving");
const foreign = (page: Page) => page.locator(".strip .explanation", { hasText: "does not count" }).first();
const duration = (page: Page) => page.getByRole("textbox", { name: "Duration in seconds", exact: true });

async function solveWithPause(page: Page, seconds: string) {
  await duration(page).fill(seconds);
  await duration(page).press("Enter");
  await expect(caption(page)).toContainText("Solved.");
}

test("an answer counts if the page is reloaded during its search", async ({ page }) => {
  test.setTimeout(400_000);
  await page.goto("exercises.html?exercise=6");
  await page.getByRole("checkbox", { name: "Clients also send their token with reads" }).check();
  await expect(summary(page)).toHaveText("Submit: 0 of 13 solved, 1 still being graded");
  await page.reload();
  await slowExpect(caption(page)).toContainText("Solved.");
  await expect(summary(page)).toHaveText("Submit: 1 of 13 solved");
  await expect(foreign(page)).toHaveCount(0);
});

test("an answer counts if the student moves on during its search", async ({ page }) => {
  test.setTimeout(400_000);
  await page.goto("exercises.html?exercise=9&scenario=custom&faults=failover:service:acquired");
  await page.getByRole("button", { name: "This is impossible" }).click();
  await page.getByRole("button", { name: "Next exercise" }).click();
  await expect(page.locator("#title")).toHaveText("A counter as the token");
  await slowExpect(summary(page)).toHaveText("Submit: 1 of 13 solved");
  await expect(page.locator(".submission textarea")).toHaveValue(/exercise=9.*impossible=on/);
});

test("a solution that came with the link says that it does not count, until it is solved again", async ({ page }) => {
  await page.goto("exercises.html?exercise=1&scenario=custom&faults=pause:A:work~0.25:8");
  await expect(foreign(page)).toBeInViewport();
  await expect(summary(page)).toHaveText("Submit: 0 of 13 solved");
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(caption(page)).toContainText("Not yet.");
  await page.goBack();
  await expect(foreign(page)).toBeVisible();
  await expect(summary(page)).toHaveText("Submit: 0 of 13 solved");
  await page.getByRole("button", { name: "Start over" }).click();
  await solveWithPause(page, "8");
  await expect(summary(page)).toHaveText("Submit: 1 of 13 solved");
  await page.reload();
  await expect(caption(page)).toContainText("Solved.");
  await expect(foreign(page)).toHaveCount(0);
});

test("two tabs list each other's solutions", async ({ page, context }) => {
  const other = await context.newPage();
  await page.goto("exercises.html?exercise=1");
  await other.goto("exercises.html?exercise=5");
  await solveWithPause(page, "8");
  await solveWithPause(other, "5.2");
  for (const tab of [page, other])
    await expect(tab.locator(".submission textarea")).toHaveValue(/exercise=1&.* .*exercise=5&/);
});

test("a solved exercise opens with its solution, which Start over does not delete", async ({ page }) => {
  await page.goto("exercises.html?exercise=1");
  await solveWithPause(page, "9");
  await page.goto("exercises.html?exercise=1");
  await expect(caption(page)).toContainText("Solved.");
  await expect(duration(page)).toHaveValue("9");
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(caption(page)).toContainText("Not yet.");
  await expect(summary(page)).toHaveText("Submit: 1 of 13 solved");
});

test("storage that is full gets a notice, and the solution is still listed", async ({ page }) => {
  await page.addInitScript(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await page.goto("exercises.html?exercise=1");
  await solveWithPause(page, "8");
  await expect(warning(page)).toContainText("does not let this page save");
  await expect(summary(page)).toHaveText("Submit: 1 of 13 solved");
});

test("the first step of the lesson offers to continue where the reader left", async ({ page }) => {
  const offer = page.getByRole("link", { name: /^Continue at step/ });
  await page.goto("learn.html");
  const step = await page.locator("#contents li[value='10'] a").first().getAttribute("href");
  await expect(offer).toHaveCount(0);
  await page.goto(`learn.html${step}`);
  await expect(page.getByText("10 of 22").first()).toBeVisible();
  await page.goto("learn.html");
  await expect(offer).toContainText("Continue at step 10");
  await offer.click();
  await expect(page.getByText("10 of 22").first()).toBeVisible();
  await expect(offer).toHaveCount(0);
});
