// The lesson, questions, and slides.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, holdBack, open, picture, says } from "../simulator";

const next = (page: Page) => page.locator("#simulator .act:visible");

test("the next button does what it says, and leads on from run to run", async ({ page }) => {
  test.slow();
  await open(page);
  let part = 1;
  for (const [button, ending] of [
    ["Save B’s data", "B’s data is safe."],
    ["What if A wakes up in time?", "Nothing is lost."],
    ["And just after its lease?", "A’s data is lost."],
    ["Close this gap", "B’s data is safe."],
    ["What if a lock has no tokens?", "B’s data is lost."],
    ["Save B’s data", "B’s data is safe."],
    ["What if one server’s clock jumps?", "A’s data is lost."],
    ["Save A’s data", "A’s data is safe. B has to try again."],
  ]) {
    await expect(next(page)).toContainText(button);
    await next(page).click();
    await page.getByRole("button", { name: "Skip to the end" }).click();
    await expect(says(page)).toHaveText(ending);
    await expect(page.locator(".lesson")).toContainText(`part ${++part} of 9`);
  }
  await page.getByRole("button", { name: "What to remember" }).click();
  await expect(page.getByRole("heading", { name: "Three things to remember" })).toBeFocused();
  await expect(page.locator(".summary li")).toHaveCount(3);
  expect(await axe(page, ".summary")).toEqual([]);
  await page.getByRole("link", { name: "Begin again" }).click();
  await expect(page.getByText("part 1 of 9")).toBeVisible();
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
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.locator(".quiet [aria-expanded=true]")).toHaveText("Share");
  const rows = await page.locator(".quiet > button").evaluateAll((all: HTMLElement[]) => all.map((it) => it.offsetTop));
  expect(new Set(rows).size).toBe(1);
});

test("a question hides what would tell the answer, locks the run, and says right or wrong", async ({ page }) => {
  await open(page, "work=1");
  await page.getByRole("button", { name: "Guess first" }).click();
  await expect(page).toHaveURL(/quiz=stored$/);
  await expect(says(page)).toHaveText("What will be stored?");
  await expect(page.locator(".log")).toBeHidden();
  await expect(page.locator(":is(select, input, [role=slider], .also button):enabled:visible")).toHaveCount(0);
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

test("the end of the slider is the verdict", async ({ page }) => {
  await open(page, "storage=fencing");
  for (const key of ["Home", "End"]) await page.getByRole("slider", { name: "Moment" }).press(key);
  await expect(says(page)).toHaveText("B’s data is safe.");
});

test("in a low window, each button brings its result into view", async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page);
  await page.getByRole("button", { name: "Play the story" }).first().press("Enter");
  await expect(picture(page)).toBeInViewport({ ratio: 0.95 });
  await page.getByRole("button", { name: "Guess first" }).press("Enter");
  await expect(says(page)).toBeInViewport();
});
