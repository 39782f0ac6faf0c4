// A browser that runs scripts but has no WebAssembly, such as Safari in Lockdown Mode.

import { expect, test } from "@playwright/test";
import { APP_PACK, eventNames, Figure, openHost, SCRIPT } from "../host";

const REASON = "It needs WebAssembly";

test.beforeEach(({ page }) => page.addInitScript(() => Reflect.deleteProperty(globalThis, "WebAssembly")));

for (const url of [
  "./",
  "./?pause=3",
  "learn.html",
  "exercises.html",
  "check.html",
  "embedding.html",
  "v1/",
  "v1/?pause=2",
  "v1/single.html",
  "lock-exercises.html",
])
  test(`the notice of ${url} gives the reason, and offers no retry`, async ({ page }) => {
    await page.goto(url);
    await expect(page.locator(".failure")).toBeVisible();
    await expect(page.locator(".failure")).toContainText(REASON);
    await expect(page.getByText("Try again")).toHaveCount(0);
  });

test("the element shows its prerendered diagram with the reason, and downloads no app", async ({ page, baseURL }) => {
  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.content.locator(".prerendered:visible svg")).toBeVisible();
  await expect(figure.caption).toHaveText("B’s write is lost.");
  await expect(figure.content.getByText(REASON)).toBeVisible();
  await expect.poll(() => eventNames(page)).toContain("failure");
  expect(requested.filter((url) => APP_PACK.test(url))).toEqual([]);

  await figure.element.evaluate((element) => element.setAttribute("storage", "fencing"));
  await expect(figure.caption).toHaveText("B’s write is safe.");
});

test("an element whose run is not prerendered gives the reason", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="2"></lock-simulator>`);
  await expect(new Figure(page).status).toContainText(REASON);
});
