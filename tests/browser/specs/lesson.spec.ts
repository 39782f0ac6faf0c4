// The lesson, questions, and slides.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, holdBack, open, picture, says, scrollsSideways } from "../simulator";

const next = (page: Page) => page.locator("#simulator .act:visible");

const title = (page: Page) => page.locator(".chapter h2");

/** Presses the next button until the summary, and returns the chapters on the way. */
async function follow(page: Page) {
  const titles = new Set<string>();
  while (true) {
    titles.add((await title(page).textContent())!);
    await expect(page.locator(".lesson")).not.toBeEmpty();
    expect(await scrollsSideways(page), page.url()).toBe(false);
    const isLast = (await next(page).textContent()) === "What to remember";
    await next(page).click();
    if (isLast) return [...titles];
    await page.getByRole("button", { name: "Skip to the end" }).click();
  }
}

test("the next button leads through the chapters of the article, in its order", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  const heard = complaints(page);
  await page.setViewportSize({ width: 320, height: 640 });
  await open(page);
  const titles = await follow(page);
  expect(titles).toHaveLength(8);
  await expect(page.getByRole("heading", { name: "Three things to remember" })).toBeFocused();
  await expect(page.locator(".summary li")).toHaveCount(3);
  expect(await axe(page, ".summary")).toEqual([]);
  for (const name of ["Redlock’s clocks", "Scheduled jobs", "Leaders"]) {
    await page.locator(".summary").getByRole("link", { name }).click();
    titles.push(...(await follow(page)));
  }
  await expect(page.getByRole("navigation", { name: "Contents" }).getByRole("link")).toHaveText(titles);
  await page.getByRole("link", { name: "Begin again" }).click();
  await expect(page.getByRole("button", { name: "1 of 8" })).toBeVisible();
  expect(heard).toEqual([]);
});

test("a chapter can be chosen by name, its idea is the largest text, and there is a way back", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "1 of 8" }).click();
  expect(await axe(page, "#chapters")).toEqual([]);
  await page.locator("#chapters").getByRole("link", { name: "Without tokens, check a version" }).click();
  await expect(page.locator("#chapters")).toBeHidden();
  await expect(page).toHaveURL(/\?service=redlock$/);
  const size = (it: Element) => parseFloat(getComputedStyle(it).fontSize);
  expect(await title(page).evaluate(size)).toBeGreaterThan(await says(page).evaluate(size));

  const back = page.getByRole("link", { name: "Back in the lesson" });
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("consul");
  await expect(title(page)).toHaveText("Your own run");
  await back.click();
  await expect(page).toHaveURL(/\?service=redlock$/);
  await back.click();
  await expect(page).toHaveURL(/\?storage=fencing&fence-reads=on&pause=5.2&retry-work=on$/);
});

test("behind the veil, the page of a safe run and that of a fatal one are the same", async ({ page }) => {
  const seen = async (query: string) => {
    await open(page, query);
    await page.getByRole("switch", { name: "See it as A" }).check();
    await expect(says(page)).toHaveText("For A, all went well.");
    return {
      text: await page.locator("body").innerText(),
      spoken: await page.locator("#simulator").ariaSnapshot(),
      picture: await picture(page).evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL()),
    };
  };
  expect(await seen("service=redis&pause=3")).toEqual(await seen("service=redis&pause=9"));
  expect(await axe(page)).toEqual([]);
  await page.getByRole("button", { name: "Lift the veil" }).click();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(says(page)).toHaveText("B’s data is lost.");
  await expect(page.getByRole("switch")).not.toBeChecked();
});

test("on a phone, each panel and the picture are in view together", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const name of ["Compare", "Faults", "Options"]) {
    await open(page);
    await page.getByRole("button", { name, exact: true }).click();
    const controls = page.getByRole("region", { name }).locator(":is(select, input):visible");
    await expect(controls.first()).toBeInViewport();
    await expect(picture(page)).toBeInViewport({ ratio: 0.99 });
    await controls.last().focus();
    await expect(picture(page)).toBeInViewport({ ratio: 0.99 });
  }
});

test("the picture stays in view at the last step, and the tabs fit one row of a phone", { tag: "@layout" }, async ({ page }) => {
  for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }]) {
    await page.setViewportSize(size);
    await open(page);
    const last = page.locator(".log button").last();
    await last.click();
    await expect(last).toBeInViewport();
    await expect(picture(page)).toBeInViewport({ ratio: 0.99 });
  }
  const rows = await page.locator(".quiet .txt:visible").evaluateAll((all: HTMLElement[]) => all.map((it) => it.offsetTop));
  expect([rows.length, new Set(rows).size]).toEqual([5, 1]);
});

test("a question hides what would tell the answer, locks the run, and says right or wrong", async ({ page }) => {
  await open(page, "work=1");
  await page.getByRole("button", { name: "Guess first" }).click();
  await expect(page).toHaveURL(/quiz=stored$/);
  await expect(says(page)).toHaveText("What will be stored?");
  await expect(page.locator(".log")).toBeHidden();
  await expect(page.locator("main :is(select, input, [role=slider]):enabled:visible")).toHaveCount(0);
  for (const media of ["print", "screen"] as const) {
    await page.emulateMedia({ media });
    expect(await page.locator("body").innerText()).not.toMatch(/lost|lose|old copy/);
  }
  expect(await axe(page)).toEqual([]);
  await page.getByRole("button", { name: "Both" }).click();
  await expect(page.locator(".why")).toHaveText("“Both” is wrong. The answer is “A’s data”. A saved last, and had not read B’s data.");
  await open(page, "quiz=stored");
  await page.getByRole("button", { name: "A’s data" }).click();
  await expect(page.locator(".why")).toContainText("You were right.");
  await expect(page.locator(".quiet")).toBeVisible();
});

test("while a question loads, the static run does not answer it", async ({ page }) => {
  await holdBack(page, "**/*_bg.wasm");
  await page.goto("./?quiz=stored", { waitUntil: "domcontentloaded" });
  await expect(says(page)).toContainText("Loading");
  await expect(page.locator(":is(.still, .log, #why):visible")).toHaveCount(0);
});

test("keys turn slides from moment to moment, on to the next run, and back", async ({ page }) => {
  const heard = complaints(page);
  await open(page);
  await page.getByRole("button", { name: "Present" }).click();
  await expect(says(page)).toContainText("Each client reads");
  const keys = ["Space", "PageDown", "ArrowRight", "ArrowDown"];
  for (const key of [...keys, ...keys, "PageDown"]) await page.keyboard.press(key);
  await expect(says(page)).toHaveText("B’s data is lost.");
  expect(await axe(page)).toEqual([]);
  await page.keyboard.press("PageDown");
  await expect(page).toHaveURL(/\?storage=fencing&present=on$/);
  await expect(says(page)).toContainText("token 33");
  await page.keyboard.press("PageUp");
  await expect(says(page)).toHaveText("B’s data is lost.");
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "Present" })).toBeFocused();
  await expect(page.locator(".quiet")).toBeVisible();

  // A key too many can be taken back outside the lesson too.
  await open(page, "scenario=crash&present=on");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await page.keyboard.press("PageDown");
  await expect(page).not.toHaveURL(/crash/);
  await page.keyboard.press("PageUp");
  await expect(page).toHaveURL(/\?scenario=crash&present=on$/);
  await expect(says(page)).toHaveText("Nothing is lost.");
  await open(page, "quiz=stored&present=on");
  for (const key of [...keys, ...keys, ...keys]) await page.keyboard.press(key);
  await expect(says(page)).toHaveText("What will be stored?");
  expect(heard).toEqual([]);
});

test("on every slide at 1920 x 1080 the picture takes half of the screen, and no text is below 24 px", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  await page.setViewportSize({ width: 1920, height: 1080 });
  await page.addInitScript(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.fillText = function (...all) {
      const size = Number(/([\d.]+)px/.exec(this.font)![1]) * this.getTransform().a;
      (this.canvas as any).smallest = Math.min((this.canvas as any).smallest ?? Infinity, size);
      fillText.apply(this, all);
    };
  });
  await open(page, "present=on");
  let slides = 0;
  while (true) {
    await picture(page).evaluate((canvas: any) => delete canvas.smallest);
    await page.keyboard.press("PageDown");
    const { area, smallest, height } = await picture(page).evaluate((canvas: any) => {
      const scale = Math.min(canvas.clientWidth / canvas.width, canvas.clientHeight / canvas.height);
      const hasText = (it: Element) => it.checkVisibility() && [...it.childNodes].some((node) => node instanceof Text && node.data.trim());
      const sizes = [...document.querySelectorAll("body *")].filter(hasText).map((it) => parseFloat(getComputedStyle(it).fontSize));
      const smallest = Math.min(...sizes, scale ? canvas.smallest * scale : Infinity);
      return { area: canvas.width * canvas.height * scale ** 2, smallest, height: document.documentElement.scrollHeight };
    });
    expect(smallest, page.url()).toBeGreaterThanOrEqual(24);
    expect(height, page.url()).toBe(1080);
    if (await page.locator(".summary").isVisible()) break;
    expect(area / 1920 / 1080, page.url()).toBeGreaterThanOrEqual(0.5);
    slides++;
  }
  expect(slides).toBeGreaterThan(60);
});

test("the caption of a slide stays in view below the highest picture", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "present=on&service=redlock&nodes=7&clients=5&scenario=clock-jump");
  await expect(says(page)).toBeInViewport({ ratio: 1 });
});

test("on a slide of 640 x 360, the verdict stands below the picture, and both are in view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page, "present=on");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  const [stage, strip] = await Promise.all([".stage", ".strip"].map((it) => page.locator(it).boundingBox()));
  expect(strip!.y).toBeGreaterThanOrEqual(stage!.y + stage!.height);
  for (const part of [picture(page), says(page)]) await expect(part).toBeInViewport({ ratio: 0.99 });
});

test("in a low window, each button brings its result into view", async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page);
  await page.getByRole("button", { name: "Play the story" }).first().press("Enter");
  await expect(picture(page)).toBeInViewport({ ratio: 0.95 });
  await page.getByRole("button", { name: "Share" }).press("Enter");
  await page.getByRole("button", { name: "Guess first" }).press("Enter");
  await expect(says(page)).toBeInViewport();
});
