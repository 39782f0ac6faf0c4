// From a symptom to settings in the words of a library.

import { expect, test } from "@playwright/test";
import { axe, complaints, open, scrollsSideways } from "../simulator";

test("a pasted log line or a complaint finds its symptom", async ({ page }) => {
  await page.goto("incidents.html");
  const field = page.getByRole("textbox");
  for (const [text, id] of [
    ['2026-01-02T03:04:05Z ERROR setup problem running manager {"error": "leader election lost"}', "leader-election-lost"],
    ["redis.exceptions.LockNotOwnedError: Cannot release a lock that's no longer owned", "lock-not-owned"],
    ["WARNING:  you don't own a lock of type ExclusiveLock", "pgbouncer"],
    ["shedlock sent invoices twice", "job-ran-twice"],
  ]) {
    await field.fill(text);
    await expect(page.locator(".incidents > li:visible")).toHaveId(id);
  }
  await field.fill("xyzzy <b>");
  await expect(page.getByRole("status")).toContainText("Nothing matches");
  await expect(page.locator(".incidents > li[hidden]")).toHaveCount(0);
});

test("a symptom leads to settings that can be copied and applied, also on a phone", async ({ page }) => {
  test.slow();
  const heard = complaints(page);
  await page.setViewportSize({ width: 360, height: 800 });
  await page.goto("incidents.html");
  await page.getByRole("link", { name: "Enter your own values" }).first().click();
  await expect(page.getByRole("textbox", { name: "RenewDeadline" })).toBeInViewport();
  await expect(page.locator(".limits .code")).toContainText("renewDeadline = 120 * time.Second");
  await page.getByRole("button", { name: /^Use a lease of .* and a deadline/ }).click();
  await expect(page.locator("#limits-summary")).toContainText("never costs you the lock");
  await expect(page.getByRole("textbox", { name: "RenewDeadline" })).toHaveValue("120");
  expect(await axe(page, "#own")).toEqual([]);
  expect(await scrollsSideways(page)).toBe(false);
  expect(heard).toEqual([]);
});

test("values are entered in the units of a library, and one that it refuses stays with its rule", async ({ page }) => {
  await open(page);
  const enter = async (name: string, value: string) => {
    await page.getByRole("textbox", { name }).fill(value);
    await page.keyboard.press("Enter");
  };
  await page.getByRole("combobox", { name: "My service" }).selectOption("library=shedlock");
  await enter("lockAtMostFor", "PT2H");
  await expect(page).toHaveURL(/\?library=shedlock&lease=2h$/);
  await page.getByRole("combobox", { name: "My service" }).selectOption("library=client-go");
  await enter("RenewDeadline", "20");
  await expect(page.locator("#own .notice")).toContainText("RenewDeadline must be below LeaseDuration");
  await expect(page.getByRole("textbox", { name: "RenewDeadline" })).toHaveValue("20");
  await enter("LeaseDuration", "30");
  await expect(page.locator(".notice:visible")).toHaveCount(0);
});

test("the code for a scheduled job has an idempotency key", async ({ page }) => {
  await open(page, "library=shedlock&ask=lease");
  await page.getByRole("link", { name: "Choose a check, with code" }).click();
  await expect(page.locator("#which pre")).toContainText(/idempotency/i);
});

test("the length of my work stays when I choose a library, whichever scenario it came from", async ({ page }) => {
  await open(page, "scenario=overrun&pause=25&ask=lease");
  await page.getByRole("combobox", { name: "My service or library" }).selectOption("library=redsync");
  await expect(page.getByRole("textbox", { name: "Length of my job" })).toHaveValue("25");
  await expect(page.locator("#limits-summary")).toContainText("even without a freeze");
});

test("the run names its library, and only a combination that was run gets code", async ({ page }) => {
  await open(page, "library=redsync&work=7&ask=lease");
  await expect(page.getByText("The clients use redsync.")).toBeVisible();
  await expect(page.locator(".limits .code")).toContainText("redsync.WithTries(");
  await page.getByRole("combobox", { name: "Redis servers" }).selectOption("3");
  await expect(page.locator(".limits")).toContainText("We did not run this combination");
  await expect(page.locator(".limits .code")).toContainText("Redis servers: 3");
});
