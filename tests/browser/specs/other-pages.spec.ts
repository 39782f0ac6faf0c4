// The static pages, which work without the app.

import { expect, test } from "@playwright/test";
import { axeViolations, caption, scrollsHorizontally } from "../simulator";

test("the conformance page links to runs that have the stated outcome", async ({ page }) => {
  await page.goto("./");
  await page.getByRole("link", { name: "Tested against real servers" }).click();
  const row = page.getByRole("table", { name: /^Redlock/ }).getByRole("row", { name: /clock jumps/ });
  await row.getByRole("link").first().click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=clock-jump&latency=5$/);
  await expect(caption(page)).toHaveText("A’s write is lost.");
});

for (const name of ["conformance.html", "incidents.html", "embedding.html", "404.html"]) {
  test(`${name} has no axe violations in either theme and no horizontal overflow`, async ({ page }) => {
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.goto(name);
      // The per-service sections share one structure, and axe would be slow to check all their
      // cells.
      await page.locator("main > section:nth-of-type(n + 4):not(:has(#clients))").evaluateAll((all) => all.forEach((it) => it.remove()));
      // The groups of cases also share one structure, so keep only the first and expand it.
      await page.locator("details.group").evaluateAll((all) => all.forEach((it, index) => (index > 0 ? it.remove() : it.setAttribute("open", ""))));
      // axe would wait forever for a frame that has not loaded.
      for (const frame of await page.locator("iframe[loading=lazy]").all()) {
        await frame.scrollIntoViewIfNeeded();
        await expect(frame.contentFrame().locator("canvas")).toBeVisible();
      }
      expect(await axeViolations(page), colorScheme).toEqual([]);
    }
    await page.reload();
    for (const width of [320, 768, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await scrollsHorizontally(page), `${width} px`).toBe(false);
    }
  });
}
