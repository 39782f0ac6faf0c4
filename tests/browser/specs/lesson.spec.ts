// The lesson, quizzes and presentation mode.

import { expect, test, type Page } from "@playwright/test";
import { axeViolations, collectErrors, blockRequests, open, diagram, caption, scrollsHorizontally, showTools } from "../simulator";

const next = (page: Page) => page.locator("#simulator .next-btn:visible");

const title = (page: Page) => page.locator(".chapter h2");

/** Skips to the end of the animation, if there is one. A step that introduces a map has none. */
async function skipPlayback(page: Page) {
  if (await page.locator(".lk.playing").count()) await page.getByRole("button", { name: "Skip to the end" }).click();
}

/**
 * Clicks the next button until the summary appears, and returns the titles of the chapters visited.
 */
async function followLesson(page: Page) {
  const titles = new Set<string>();
  while (true) {
    titles.add((await title(page).textContent())!);
    await expect(page.locator(".lesson")).not.toBeEmpty();
    expect(await scrollsHorizontally(page), page.url()).toBe(false);
    if (await page.locator("[data-quiz-open], [data-client-view]").count()) {
      await next(page).click();
      await skipPlayback(page);
    }
    await expect(page.locator(".explanation.teaches")).not.toBeEmpty();
    const isLast = (await next(page).textContent()) === "Key takeaways";
    await next(page).click();
    if (isLast) return [...titles];
    await skipPlayback(page);
  }
}

test("the next button visits the article's chapters in order", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  const errors = collectErrors(page);
  await page.setViewportSize({ width: 320, height: 640 });
  await open(page);
  const titles = await followLesson(page);
  expect(titles).toHaveLength(10);
  await expect(page.getByRole("heading", { name: "Three things to remember" })).toBeFocused();
  await expect(page.locator(".summary li")).toHaveCount(3);
  expect(await axeViolations(page, ".summary")).toEqual([]);
  for (const name of ["Redlock’s clocks", "Leaders"]) {
    await page.locator(".summary").getByRole("link", { name }).click();
    titles.push(...(await followLesson(page)));
  }
  await expect(page.getByRole("navigation", { name: "Contents" }).getByRole("link")).toHaveText(titles);
  await page.getByRole("link", { name: "Restart the lesson" }).click();
  await expect(page.getByRole("button", { name: "1 of 10" })).toBeVisible();
  expect(errors).toEqual([]);
});

test("a chapter can be opened by name, its title is larger than the caption, and the back link returns to it", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "1 of 10" }).click();
  expect(await axeViolations(page, "#chapters")).toEqual([]);
  await page.locator("#chapters").getByRole("link", { name: "What does Redlock depend on?" }).click();
  await expect(page.locator("#chapters")).toBeHidden();
  await expect(page).toHaveURL(/\?service=redlock&scenario=normal$/);
  const size = (it: Element) => parseFloat(getComputedStyle(it).fontSize);
  expect(await title(page).evaluate(size)).toBeGreaterThan(await caption(page).evaluate(size));

  const back = page.getByRole("link", { name: "Previous lesson step" });
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("consul");
  await page.getByRole("button", { name: "Leave the lesson" }).click();
  await expect(title(page)).toHaveText("Custom run");
  await back.click();
  await expect(page).toHaveURL(/\?service=redlock&scenario=normal$/);
  await back.click();
  await expect(page).toHaveURL(/storage=idempotent/);
});

test("an experiment stays in its chapter, also after a reload and Back, until Reset restores the step", async ({ page }) => {
  await open(page, "renew=off&work=2&map=on");
  const reset = page.getByRole("button", { name: "Reset" });
  await expect(reset).toBeHidden();
  await page.getByRole("button", { name: "Longer lease" }).click();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("redis");
  for (const navigate of [() => page.reload(), () => page.goBack()]) {
    await navigate();
    await expect(reset).toBeVisible();
    await expect(title(page)).toHaveText("Can the client protect itself?");
    await expect(next(page)).toContainText("Would a check help?");
  }
  await reset.click();
  await expect(page).toHaveURL(/\?renew=off&work=2&map=on$/);
  await expect(reset).toBeHidden();
});

test("a surprising run asks for a prediction before the lesson explains it", async ({ page }) => {
  await open(page);
  await next(page).click();
  await skipPlayback(page);
  await expect(title(page)).toHaveText("Why do locks expire?");
  await expect(caption(page)).toHaveText("What will be stored?");
  expect(await page.locator("body").innerText()).not.toMatch(/never releases|never acquires/);
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Nothing" }).click();
  await expect(page.locator(".explanation")).toContainText("Correct. A crashed client never releases");
  await expect(title(page)).toHaveText("Why do locks expire?");
});

test("on a phone, the question of a step with a map is in view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "pause-at=write&renew=off&check=on&work=2&map=on");
  await next(page).click();
  await skipPlayback(page);
  for (const part of [title(page), diagram(page), page.getByRole("button", { name: "Yes" })]) await expect(part).toBeInViewport({ ratio: 0.99 });
});

test("leaving the client view continues at the pause instead of replaying the run", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "scenario=check-pause&client-view=on");
  await page.getByRole("button", { name: "Show what really happened" }).click();
  await expect(caption(page)).toContainText("pauses", { timeout: 1_500 });
});

test("the editor's tools are one press away in the lesson, and always shown outside it", async ({ page }) => {
  const faults = page.getByRole("button", { name: "Faults", exact: true });
  await open(page);
  await expect(faults).toBeHidden();
  await page.getByRole("button", { name: "Tools" }).click();
  await expect(faults).toBeVisible();
  await open(page, "pause=3");
  await expect(faults).toBeVisible();
});

test("a safe run and a failing run look identical in the client view", async ({ page }) => {
  const snapshot = async (query: string) => {
    await open(page, query);
    await page.getByRole("switch", { name: "See it as A" }).check();
    await expect(caption(page)).toHaveText("To A, everything looks fine.");
    return {
      text: await page.locator("body").innerText(),
      aria: await page.locator("#simulator").ariaSnapshot(),
      diagram: await diagram(page).evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL()),
    };
  };
  expect(await snapshot("service=redis&pause=3")).toEqual(await snapshot("service=redis&pause=9"));
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Show what really happened" }).click();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect(page.getByRole("switch")).not.toBeChecked();
});

test("a panel never covers the verdict or Play, however far it is scrolled", { tag: "@layout" }, async ({ page }) => {
  for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }]) {
    await page.setViewportSize(size);
    for (const name of ["Compare", "Faults", "Options"]) {
      await open(page, "pause=9");
      await page.getByRole("button", { name, exact: true }).click();
      const last = page.getByRole("region", { name }).locator(":is(select, input, button):enabled:visible").last();
      await last.focus();
      for (const part of [caption(page), page.locator("[data-id=play]"), last]) {
        const isOnTop = await part.evaluate((it) => {
          const { x, y, width, height } = it.getBoundingClientRect();
          return it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        });
        expect(isOnTop, `${name} at ${size.width} px`).toBe(true);
      }
    }
  }
});

test("each panel is visible together with the diagram on a phone", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const name of ["Compare", "Faults", "Options"]) {
    await open(page);
    await showTools(page);
    await page.getByRole("button", { name, exact: true }).click();
    const controls = page.getByRole("region", { name }).locator(":is(select, input):visible");
    await expect(controls.first()).toBeInViewport();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
    await controls.last().focus();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
  }
});

test("the diagram stays in view at the last step, and the tabs fit in one row on a phone", { tag: "@layout" }, async ({ page }) => {
  for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }]) {
    await page.setViewportSize(size);
    await open(page);
    const last = page.locator(".log button").last();
    await last.click();
    await expect(last).toBeInViewport();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
  }
  const rows = await page.locator(".toolbar .txt:visible").evaluateAll((all: HTMLElement[]) => all.map((it) => it.offsetTop));
  expect([rows.length, new Set(rows).size]).toEqual([4, 1]);
});

test("a quiz hides spoilers, locks the controls and grades the answer", async ({ page }) => {
  await open(page, "work=1");
  await page.getByRole("button", { name: "Guess first" }).click();
  await expect(page).toHaveURL(/quiz=stored$/);
  await expect(caption(page)).toHaveText("What will be stored?");
  await expect(page.locator(".log")).toBeHidden();
  await expect(page.locator("main :is(select, input, [role=slider]):enabled:visible")).toHaveCount(0);
  for (const media of ["print", "screen"] as const) {
    await page.emulateMedia({ media });
    expect(await page.locator("body").innerText()).not.toMatch(/lost|lose|stale copy/);
  }
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Both" }).click();
  await expect(page.locator(".explanation")).toHaveText("“Both” is incorrect. The answer is “A’s data”. Client A wrote last, without having read B’s data.");
  await open(page, "quiz=stored");
  await page.getByRole("button", { name: "A’s data" }).click();
  await expect(page.locator(".explanation")).toContainText("Correct.");
  await expect(page.locator(".toolbar")).toBeVisible();
});

test("the prerendered run does not reveal the answer while a quiz loads", async ({ page }) => {
  await blockRequests(page, "**/*_bg.wasm");
  await page.goto("./?quiz=stored", { waitUntil: "domcontentloaded" });
  await expect(caption(page)).toContainText("Loading");
  await expect(page.locator(":is(.prerendered, .log, #why):visible")).toHaveCount(0);
});

test("keys step through the slides, on to the next run, and back", async ({ page }) => {
  const errors = collectErrors(page);
  await open(page);
  await page.getByRole("button", { name: "Present" }).click();
  await expect(caption(page)).toContainText("Each client reads");
  const keys = ["Space", "PageDown", "ArrowRight", "ArrowDown"];
  for (const key of [...keys, ...keys, "PageDown"]) await page.keyboard.press(key);
  await expect(caption(page)).toHaveText("B’s write is lost.");
  expect(await axeViolations(page)).toEqual([]);
  await page.keyboard.press("PageDown");
  await expect(page).toHaveURL(/\?service=redis&scenario=crash&lease=none&quiz=stored~1&present=on$/);
  await expect(caption(page)).toContainText("Client A acquires");
  await page.keyboard.press("PageUp");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "Present" })).toBeFocused();
  await expect(page.locator(".toolbar")).toBeVisible();

  // Stepping back to the previous run also works outside the lesson.
  await open(page, "scenario=crash&present=on");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await page.keyboard.press("PageDown");
  await expect(page).not.toHaveURL(/crash/);
  await page.keyboard.press("PageUp");
  await expect(page).toHaveURL(/\?scenario=crash&present=on$/);
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await open(page, "work=1&quiz=stored&present=on");
  for (const key of [...keys, ...keys, ...keys]) await page.keyboard.press(key);
  await expect(caption(page)).toHaveText("What will be stored?");
  expect(errors).toEqual([]);
});

test("on every slide at 1920 x 1080, the diagram or the map fills half the screen and all text is at least 24 px", { tag: "@layout" }, async ({ page }) => {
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
    await diagram(page).evaluate((canvas: any) => delete canvas.smallest);
    await page.keyboard.press("PageDown");
    if (await page.locator(".map-slot").isVisible()) await expect(page.locator(".map-strip i").first()).toBeVisible();
    const { area, smallest, height } = await diagram(page).evaluate((canvas: any) => {
      const map = document.querySelector(".map")?.getBoundingClientRect() ?? { width: 0, height: 0 };
      const scale = Math.min(canvas.clientWidth / canvas.width, canvas.clientHeight / canvas.height);
      const hasText = (it: Element) => it.checkVisibility() && [...it.childNodes].some((node) => node instanceof Text && node.data.trim());
      const sizes = [...document.querySelectorAll("body *")].filter(hasText).map((it) => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom);
      const smallest = Math.min(...sizes, scale ? canvas.smallest * scale : Infinity);
      return { area: Math.max(canvas.width * canvas.height * scale ** 2, map.width * map.height), smallest, height: document.documentElement.scrollHeight };
    });
    expect(smallest, page.url()).toBeGreaterThanOrEqual(24);
    expect(height, page.url()).toBe(1080);
    if (await page.locator(".summary").isVisible()) break;
    expect(area / 1920 / 1080, page.url()).toBeGreaterThanOrEqual(0.5);
    slides++;
  }
  expect(slides).toBeGreaterThan(60);
});

test("a slide's caption stays in view below the tallest diagram", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "present=on&service=redlock&nodes=7&clients=5&scenario=clock-jump");
  await expect(caption(page)).toBeInViewport({ ratio: 1 });
});

test("on a 640 x 360 slide, the verdict is below the diagram and both are in view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page, "present=on");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  const [stage, strip] = await Promise.all([".diagram", ".strip"].map((it) => page.locator(it).boundingBox()));
  expect(strip!.y).toBeGreaterThanOrEqual(stage!.y + stage!.height);
  for (const part of [diagram(page), caption(page)]) await expect(part).toBeInViewport({ ratio: 0.99 });
});

test("in a short window, each button scrolls its result into view", async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page);
  await page.getByRole("button", { name: "Play", exact: true }).first().press("Enter");
  await expect(diagram(page)).toBeInViewport({ ratio: 0.95 });
  await page.getByRole("button", { name: "Tools" }).press("Enter");
  await page.getByRole("button", { name: "Guess first" }).press("Enter");
  await expect(caption(page)).toBeInViewport();
});
