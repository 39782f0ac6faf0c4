// The static pages, which work without the app.

import { expect, type Page, test } from "@playwright/test";
import { axeViolations, caption, scrollsHorizontally } from "../simulator";

test("the conformance page links to runs that have the stated outcome", async ({ page }) => {
  await page.goto("./");
  await page.getByRole("link", { name: "Tested against real servers" }).click();
  await page.getByRole("heading", { name: "Real storage" }).click();
  // A search by role in the whole page, with its hundreds of cases, takes seconds.
  const part = page.locator("details.part[open]");
  const row = part.getByRole("table", { name: "Redlock" }).getByRole("row", { name: /Clock jump/ });
  await row.getByRole("link", { name: "A’s write is lost" }).click();
  await expect(page).toHaveURL(/\?library=redsync&.*jump:redis3/);
  await expect(caption(page)).toHaveText("A’s write is lost.");
});

test("the conformance page's summary and folded parts fit on one screen", { tag: "@layout" }, async ({ page }) => {
  await page.goto("conformance.html");
  await expect(page.locator("main")).toBeInViewport({ ratio: 1 });
});

for (const anchor of ["omissions", "omissions-redsync"]) {
  test(`a link to conformance.html#${anchor} opens the list of omissions`, async ({ page }) => {
    await page.goto(`conformance.html#${anchor}`);
    await expect(page.locator(`#${anchor}`)).toBeInViewport();
    await expect(page.locator("#omissions-redsync")).toBeVisible();
  });
}

const unfold = (page: Page, selector = "details.part") =>
  page.locator(selector).evaluateAll((parts) => parts.map((part) => part.toggleAttribute("open", true)));

for (const name of ["conformance.html", "incidents.html", "embedding.html", "404.html"]) {
  for (const colorScheme of ["light", "dark"] as const) {
    test(`${name} has no axe violations in the ${colorScheme} theme`, async ({ page }) => {
      await page.emulateMedia({ colorScheme });
      await page.goto(name);
      await unfold(page);
      // The groups of cases share one structure, so keep only the first and expand it.
      await page.locator("details.group").evaluateAll(([first, ...others]) => {
        first?.setAttribute("open", "");
        for (const group of others) group.remove();
      });
      // axe would wait forever for a frame that has not loaded.
      for (const frame of await page.locator("iframe[loading=lazy]").all()) {
        await frame.scrollIntoViewIfNeeded();
        await expect(frame.contentFrame().locator("canvas")).toBeVisible();
      }
      expect(await axeViolations(page)).toEqual([]);
    });
  }

  test(`${name} has no horizontal overflow @wide`, async ({ page }) => {
    await page.goto(name);
    await unfold(page, "details");
    for (const width of [320, 768, 1366]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await scrollsHorizontally(page), `${width} px`).toBe(false);
    }
  });
}
