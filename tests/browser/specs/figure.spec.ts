// The figure that other pages embed, opened by itself.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, scrollsSideways } from "../simulator";

const says = (page: Page) => page.locator(".cap");
const picture = (page: Page) => page.locator(".stage canvas");

/** The names of the files that a page requests. */
function fetched(page: Page): string[] {
  const names: string[] = [];
  page.on("request", (request) => names.push(new URL(request.url()).pathname.split("/").at(-1)!));
  return names;
}

test("a usual run is a picture until somebody touches it, and then stays where it is", async ({ page }) => {
  const heard = complaints(page);
  const files = fetched(page);
  await page.setViewportSize({ width: 700, height: 600 });
  await page.goto("v1/");
  await expect(says(page)).toHaveText("B’s data is lost.");
  await page.mouse.move(100, 100);
  await page.mouse.wheel(0, 10);
  await page.waitForLoadState("networkidle");
  expect(files).not.toContain("program.js");
  const place = async () => (await page.locator(".strip").boundingBox())!.y;
  const before = await place();
  await page.getByRole("button", { name: "Save B’s data" }).click();
  await expect(says(page)).toHaveText("B’s data is safe.", { timeout: 20_000 });
  await expect(picture(page)).toBeVisible();
  expect(await place()).toBe(before);
  expect(heard).toEqual([]);
});

for (const width of [320, 360, 480, 620, 630, 700, 1080]) {
  test(`usual runs are at most 420 px high in ${width} px (or 440 where it is very narrow), as a picture and after it`, { tag: "@layout" }, async ({ page }) => {
    await page.setViewportSize({ width, height: 700 });
    const height = () => page.evaluate(() => Math.ceil(document.documentElement.getBoundingClientRect().height));
    for (const run of ["", "storage=fencing", "service=redlock&scenario=clock-jump", "quiz=stored", "service=redis&quiz=holder"]) {
      await page.goto(`v1/?${run}`);
      await expect(says(page)).not.toBeEmpty();
      const serverLanes = run.includes("redlock") ? 60 : 0;
      expect(await height(), run).toBeLessThanOrEqual((width < 360 ? 440 : 420) + serverLanes);
      expect(await scrollsSideways(page), run).toBe(false);
    }
    await says(page).click();
    await expect(picture(page)).toBeVisible();
    expect(await height()).toBeLessThanOrEqual(width < 360 ? 440 : 420);
    expect(await scrollsSideways(page)).toBe(false);
  });
}

test("a figure has its reason in a narrow column, its premise with a question, and fills a slide", async ({ page }) => {
  await page.setViewportSize({ width: 660, height: 500 });
  await page.goto("v1/");
  await expect(page.getByText("A had read the file before B saved.")).toBeVisible();
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.goto("v1/?quiz=stored");
  await expect(page.locator(".why")).toContainText("Each client reads the file");
  const { x, width } = (await page.locator(".still:visible text").last().boundingBox())!;
  expect(x + width, "the last word of the picture").toBeGreaterThan(1_000);
});

test("a run that is not a usual one is shown by the program at once", async ({ page }) => {
  await page.goto("v1/?pause=3");
  await expect(picture(page)).toBeVisible();
  await expect(says(page)).toHaveText("Nothing is lost.");
});

test("readers change the numbers, and more if the author lets them", async ({ page }) => {
  const controls = page.locator(".tale :is(select, input)");
  await page.goto("v1/");
  await expect(controls).toHaveCount(2);
  await page.getByRole("textbox", { name: "For how long, in seconds" }).fill("3");
  await page.keyboard.press("Enter");
  await expect(says(page)).toHaveText("Nothing is lost.");
  await expect(page).toHaveURL(/\?pause=3$/);
  await page.goto("v1/?controls=none");
  await expect(page.locator(".tale")).toHaveText(/A has a lease of 5 s, and freezes for 8 s\./);
  await expect(controls).toHaveCount(0);
  await page.goto("v1/?controls=service,storage:locked,pause");
  await expect(page.getByRole("combobox")).toHaveCount(1);
  await expect(page.locator(".tale")).toContainText("The storage checks nothing.");
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(page).toHaveURL(/service=redis/);
});

test("a figure can have the steps and tools of the simulator", async ({ page }) => {
  const heard = complaints(page);
  await page.goto("v1/?controls=pause,steps,tools");
  await page.getByRole("button", { name: "Steps" }).click();
  await expect(page.locator(".log li").first()).toBeVisible();
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByRole("textbox", { name: "Link to this run" })).toBeVisible();
  expect(heard).toEqual([]);
});

for (const { query, asks, wrong, right, ends } of [
  { query: "quiz=stored", asks: "What will be stored?", wrong: "B’s data", right: "A’s data", ends: "B’s data is lost." },
  { query: "quiz=holder", asks: "Who has the lock now?", wrong: "A", right: "Nobody", ends: "B’s data is lost." },
]) {
  test(`“${asks}” stops the picture, and the answer lets it go on`, async ({ page }) => {
    await page.goto(`v1/?${query}`);
    await expect(says(page)).toHaveText(asks);
    expect(await page.locator("body").innerText()).not.toContain("lost.");
    const answer = (name: string) => page.getByRole("button", { name, exact: true });
    await answer(wrong).click();
    await expect(says(page)).toHaveText(ends, { timeout: 20_000 });
    await expect(page.locator(".why")).not.toContainText("You were right");
    await page.goto(`v1/?${query}`);
    await answer(right).click();
    await expect(page.locator(".why")).toContainText("You were right. ", { timeout: 20_000 });
    await expect(page).toHaveURL(/\/v1\/$/);
  });
}

test("the story can be played up to a question, and no further", async ({ page }) => {
  await page.goto("v1/?quiz=stored");
  await page.getByRole("button", { name: "Play the story" }).click();
  await expect(page.getByRole("button", { name: "Skip to the end" })).toBeVisible();
  await expect(says(page)).toHaveText("What will be stored?", { timeout: 20_000 });
  await page.keyboard.press("ArrowRight");
  await expect(says(page)).toHaveText("What will be stored?");
});

test("the arrow leads to the same run in the simulator, with its question", async ({ page, context }) => {
  for (const query of ["service=redis", "quiz=holder"]) {
    await page.goto(`v1/?${query}`);
    const opening = context.waitForEvent("page");
    await page.getByRole("link", { name: "Open this run in the full simulator" }).click();
    const whole = await opening;
    await expect(whole).toHaveURL(new RegExp(`/locks/\\?${query}$`));
    await whole.close();
  }
});

test("if the program cannot be loaded, the picture stays, and a button tries again", async ({ page }) => {
  await page.route("**/program.js", (route) => route.abort());
  await page.goto("v1/");
  await says(page).click();
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await expect(page.locator(".still:visible svg")).toBeVisible();
  await page.goto("v1/?pause=3");
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await page.unroute("**/program.js");
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(says(page)).toHaveText("Nothing is lost.");
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`axe finds nothing in a figure, as a picture, with a question, and after it, in ${colorScheme} colours`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    for (const query of ["", "quiz=stored"]) {
      await page.goto(`v1/?${query}`);
      await expect(says(page)).not.toBeEmpty();
      expect(await axe(page)).toEqual([]);
    }
    await says(page).click();
    await expect(picture(page)).toBeVisible();
    expect(await axe(page)).toEqual([]);
  });
}
