// The pages in reader mode and on paper.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, type Page, test } from "@playwright/test";
import { diagram } from "../simulator";

const READABILITY = readFileSync(createRequire(import.meta.url).resolve("@mozilla/readability/Readability.js"), "utf8");

/** Returns the text that Firefox's reader mode shows. */
const readerText = (page: Page): Promise<string> =>
  page.evaluate(`{ ${READABILITY}; new Readability(document.cloneNode(true)).parse().textContent }`);

async function startPrinting(page: Page) {
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
}

test("reader mode has the whole article", async ({ page }) => {
  await page.goto("learn.html");
  await expect(diagram(page)).toBeVisible();
  const parts = await page.locator(":is(#why, #sources) :is(h2, h3, h4, p, li):not(figure *)").allTextContents();
  expect(parts).toContain("7. A lock for a scheduled job");
  const text = await readerText(page);
  expect(parts.filter((part) => !text.includes(part))).toEqual([]);
  expect(text.trim()).toMatch(/^The lesson as an article/);
});

for (const url of ["./", "learn.html", "exercises.html", "check.html", "embedding.html"])
  test(`reader mode shows no hidden error of ${url}`, async ({ page }) => {
    await page.goto(url);
    expect(await readerText(page)).not.toMatch(/did not (start|load)\./);
  });

for (const url of ["learn.html", "embedding.html"])
  test(`the folded sections of ${url} are open on paper, and only there`, async ({ page }) => {
    await page.goto(url);
    const folded = page.locator(":is(.more-info, .part):not([open])");
    const count = await folded.count();
    expect(count).toBeGreaterThanOrEqual(7);
    await startPrinting(page);
    await expect(folded).toHaveCount(0);
    await page.evaluate(() => dispatchEvent(new Event("afterprint")));
    await expect(folded).toHaveCount(count);
  });

test("the checker prints its report and its values, with light diagrams", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto("check.html?library=shedlock&lease=30&every=60&work=90");
  const canvas = page.locator(".figures canvas").first();
  const corner = () =>
    canvas.evaluate((element: HTMLCanvasElement) => [...element.getContext("2d")!.getImageData(0, 0, 1, 1).data]);
  await expect.poll(corner).toEqual([20, 22, 26, 255]);
  await startPrinting(page);
  for (const part of ["#answer h2", ".fix pre", ".requirements", "#field-lease"])
    await expect(page.locator(part).first()).toBeVisible();
  await expect(canvas).toBeVisible();
  await expect.poll(corner).toEqual([255, 255, 255, 255]);
  await expect(page.locator("#simulator :is(button, textarea):visible")).toHaveCount(0);
});
