// The pages beside the simulator, which need no program.

import { expect, test } from "@playwright/test";
import { axe, says, scrollsSideways } from "../simulator";

test("the page about real servers links to its runs, and they end as it says", async ({ page }) => {
  await page.goto("./");
  await page.getByRole("link", { name: "Tested against real servers" }).click();
  const row = page.getByRole("table", { name: /^Redlock/ }).getByRole("row", { name: /clock jumps/ });
  await row.getByRole("link").first().click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=clock-jump&latency=5$/);
  await expect(says(page)).toHaveText("A’s data is lost.");
});

for (const name of ["conformance.html", "incidents.html", "embedding.html", "404.html"]) {
  test(`${name} has nothing that axe finds or that sticks out, in both colours`, async ({ page }) => {
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.goto(name);
      // The sections about each service are alike, and axe would take long for all their cells.
      await page.locator("main > section:nth-of-type(n + 4):not(:has(#clients))").evaluateAll((all) => all.forEach((it) => it.remove()));
      // So are the groups of cases. The first one stays, and is opened.
      await page.locator("details.group").evaluateAll((all) => all.forEach((it, index) => (index > 0 ? it.remove() : it.setAttribute("open", ""))));
      // axe would wait for ever for a frame that has not loaded.
      for (const frame of await page.locator("iframe[loading=lazy]").all()) {
        await frame.scrollIntoViewIfNeeded();
        await expect(frame.contentFrame().locator("canvas")).toBeVisible();
      }
      expect(await axe(page), colorScheme).toEqual([]);
    }
    await page.reload();
    for (const width of [320, 768, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await scrollsSideways(page), `${width} px`).toBe(false);
    }
  });
}
