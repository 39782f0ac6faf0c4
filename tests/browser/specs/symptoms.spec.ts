// Looking up a log line, on the symptoms page and in the checker.

import { readFileSync } from "node:fs";
import { expect, type Page, test } from "@playwright/test";
import { axeViolations } from "../simulator";

const ROWS = readFileSync(new URL("../../log-lines.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((row) => row.includes(" | "))
  .map((row) => {
    const [expected, line] = row.split(" | ");
    const [library, symptom] = expected.split(" ");
    return { library, symptom, line };
  });
const KNOWN = ROWS.filter(({ library }) => library !== "unknown");
const UNKNOWN = ROWS.filter(({ library }) => library === "unknown");

const INVALID_SETTINGS = "panic: leaseDuration must be greater than renewDeadline";
const RULE = "LeaseDuration must exceed RenewDeadline";

const entries = (page: Page) => page.locator("main li:visible");

test("the symptoms page shows only the symptom of a known message", async ({ page }) => {
  await page.goto("incidents.html");
  for (const { symptom, line } of KNOWN) {
    await page.getByRole("textbox").fill(line);
    await expect(entries(page), line).toHaveId(symptom);
    await expect(page.getByRole("status"), line).toHaveText("We recognize this message.");
  }
});

test("the symptoms page says that it does not recognize a message that only shares words", async ({ page }) => {
  await page.goto("incidents.html");
  for (const { line } of UNKNOWN) {
    await page.getByRole("textbox").fill(line);
    await expect(page.getByRole("status"), line).toContainText("We do not recognize this message.");
  }
});

test("the symptoms page answers a validation error with its rule and no symptom", async ({ page }) => {
  await page.goto("incidents.html");
  const count = await entries(page).count();
  await page.getByRole("textbox").fill(INVALID_SETTINGS);
  await expect(entries(page)).toHaveText([new RegExp(RULE)]);
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("textbox").clear();
  await expect(entries(page)).toHaveCount(count);
  await expect(page.getByRole("status")).toBeEmpty();
});

test("the checker gives the same rule and the same symptoms", async ({ page }) => {
  test.slow();
  const paste = async (line: string) => {
    await page.goto("check.html");
    await page.getByRole("textbox", { name: /^Paste your code/ }).fill(line);
  };
  await paste(INVALID_SETTINGS);
  await expect(page.locator("#paste-status")).toContainText(RULE);
  for (const { library, symptom, line } of KNOWN) {
    await paste(line);
    await expect(page, line).toHaveURL(new RegExp(`library=${library}&.*symptom=${symptom}`));
  }
});
