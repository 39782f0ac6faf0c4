// The lesson's page: its steps, its URL and its slides.

import { expect, type Page, test } from "@playwright/test";
import {
  axeViolations,
  COMMON_WINDOWS,
  caption,
  collectErrors,
  diagram,
  expectStageToFit,
  expectToFit,
  scrollsHorizontally,
  speedUpPlayback,
  WINDOWS,
} from "../simulator";

const next = (page: Page) => page.getByRole("button", { name: "Next", exact: true });
const showMe = (page: Page) => page.getByRole("button", { name: "Show me", exact: true });
const title = (page: Page) => page.getByRole("heading", { level: 1 });
const takeaway = (page: Page) => page.locator("#simulator .explanation");

async function openLesson(page: Page, query = "") {
  await page.goto(`learn.html?${query}`);
  await expect(diagram(page)).toBeVisible();
}

/**
 * Does what the premise of the current step says, by keyboard, or answers its question. A choice
 * calls `check` after each of its protections.
 */
async function followInstruction(page: Page, check: () => Promise<void>) {
  const [premise, answers] = [await page.locator(".premise").innerText(), page.locator(".answers button")];
  if (premise.includes("fewest defenses")) await page.getByRole("button", { name: "Compare-and-set" }).press("Enter");
  else if (premise.includes("Turn on")) await page.getByRole("switch").press("Space");
  else if (premise.includes("longest pause"))
    for (let step = 0; step < 6; step++) await page.getByRole("slider").press("ArrowLeft");
  else if (premise.includes("Pause A yourself")) {
    await page.getByRole("button", { name: "Pause A yourself" }).press("Enter");
    await expect(caption(page)).toContainText("Now resume A", { timeout: 40_000 });
    await check();
    await page.keyboard.press("Enter");
  } else if (premise.includes("red band")) await page.getByRole("slider").press("PageDown");
  else if (premise.includes("what really happened"))
    await page.getByRole("button", { name: "Show what really happened" }).press("Enter");
  else if (premise.includes("Choose the"))
    for (const answer of await answers.all()) {
      await answer.press("Enter");
      await expect(answer).toHaveAttribute("aria-pressed", "true");
      await check();
    }
  else if (await answers.count()) await answers.first().press("Enter");
  while (await page.locator("[data-playback=in-progress]").count())
    await page.locator("#simulator .play").press("ArrowRight");
  await expect(next(page), "the instruction reaches the step's goal").toHaveClass(/primary/);
}

/** Visits every step with Next, and calls `check` before and after following its instruction. */
async function walk(page: Page, check: () => Promise<void>) {
  test.setTimeout(180_000);
  const errors = collectErrors(page);
  async function visit(progress: string) {
    await expect(page.locator(".page-title button")).toHaveText(progress);
    await check();
    await followInstruction(page, check);
    await check();
    await next(page).press("Enter");
  }
  await speedUpPlayback(page);
  await openLesson(page);
  for (let step = 1; step < 22; step++) await visit(`${step} of 22`);
  await expect(title(page)).toBeFocused();
  await expect(page.locator(".summary li")).toHaveCount(3);
  expect(await scrollsHorizontally(page)).toBe(false);
  expect(await axeViolations(page, "#simulator")).toEqual([]);
  for (const [chapter, steps] of [
    ["Every pause on one map", ["Extra 1 of 1"]],
    ["Leader election", ["Extra 1 of 2", "Extra 2 of 2"]],
  ] as const) {
    await page.getByRole("link", { name: `Extra: ${chapter}` }).press("Enter");
    await expect(title(page)).toBeFocused();
    for (const progress of steps) await visit(progress);
    await expect(page).toHaveURL(/step=summary$/);
  }
  expect(errors).toEqual([]);
}

for (const size of [WINDOWS.smallPhone, WINDOWS.laptop]) {
  test(`every step opens with its premise and buttons, and brings its result into view at ${size.width} px`, {
    tag: "@smoke",
  }, async ({ page }) => {
    await page.setViewportSize(size);
    let openingText = "";
    let step = "";
    await walk(page, async () => {
      const [dock, premise] = [page.locator(".dock .strip"), page.locator(".premise")];
      await expectToFit(dock);
      if (step !== (await premise.innerText())) {
        [step, openingText] = [await premise.innerText(), await dock.innerText()];
        await expectToFit(premise);
      } else if (page.url().endsWith("step=map")) {
        for (const part of [".puzzle-status", ".map-strip"]) await expectToFit(page.locator(part).first());
      } else if (openingText !== (await dock.innerText())) await expectStageToFit(page);
    });
  });
}

for (const [name, viewport, colorScheme] of [
  ["320 px", { width: 320, height: 640 }, "dark"],
  ["200 % zoom", { width: 640, height: 360 }, "light"],
] as const) {
  test(`every step works at ${name} without horizontal overflow or axe violations @wide`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await walk(page, async () => {
      expect(await scrollsHorizontally(page), page.url()).toBe(false);
      expect.soft(await axeViolations(page, "#simulator"), page.url()).toEqual([]);
    });
  });
}

test("the URL names the step through the list of chapters, a reload and Back", { tag: "@smoke" }, async ({ page }) => {
  await page.goto("./");
  await page.getByRole("link", { name: "Start the lesson" }).click();
  await expect(diagram(page)).toBeVisible();
  await page.getByRole("button", { name: "1 of 22" }).click();
  const chapters = page.locator("#contents small span");
  await expect(page.locator("#contents [aria-current]")).toHaveText(await title(page).innerText());
  await expect(page.getByRole("navigation", { name: "Contents" }).getByRole("link")).toHaveText(
    await chapters.allTextContents(),
  );
  expect(await axeViolations(page)).toEqual([]);
  await page.locator("#contents li[value='9']").getByText("Fencing tokens").click();
  await expect(page.locator(".page-title button")).toHaveText("9 of 22");
  await page.getByRole("switch", { name: "Fencing" }).click();
  await expect(page).toHaveURL(/learn\.html\?step=fencing$/);
  await expect(page.locator(".step-links").getByRole("link", { name: "Open in the simulator" })).toHaveAttribute(
    "href",
    /^\.\/\?storage=fencing&/,
  );
  await page.getByRole("button", { name: "Skip", exact: true }).click();
  await next(page).click();
  await page.goBack();
  await expect(title(page)).toHaveText("Fencing tokens");
  await page.reload();
  await expect(title(page)).toHaveText("Fencing tokens");
  await openLesson(page, "step=nine");
  await expect(page.locator("#simulator .notice")).toContainText("Invalid value for step: nine.");
});

test("a question hides the outcome, and marks the chosen answer on its button", async ({ page }) => {
  await openLesson(page, "step=crash");
  await expect(caption(page)).toHaveText("What will be stored?");
  await expect(takeaway(page)).toBeEmpty();
  await page.getByRole("button", { name: "Both" }).click();
  await expect(page.getByRole("button", { name: "Wrong: Both" })).toBeFocused();
  await expect(page.getByRole("button", { name: "Right: Nothing" })).toBeVisible();
  await expect(caption(page)).toHaveText("Client B never acquires the lock.");
  await expect(takeaway(page)).toContainText("Your answer “Both” is incorrect. A mutex disappears");
});

test("Show me does every step that the reader skips, and the last step leads on", async ({ page }) => {
  test.slow();
  await openLesson(page);
  const withoutTask = [];
  const withCards = [];
  for (let step = 1; step < 22; step++) {
    await expect(page.locator(".page-title button")).toHaveText(`${step} of 22`);
    if (await showMe(page).isVisible()) {
      const before = await takeaway(page).textContent();
      await showMe(page).press("Enter");
      const skip = page.getByRole("button", { name: "Skip", exact: true });
      if (await skip.isVisible()) {
        await expect(page.locator(".cards")).toBeVisible();
        withCards.push(new URL(page.url()).searchParams.get("step"));
        await page.keyboard.press("Enter");
      }
      await expect(next(page)).toBeFocused();
      await expect(takeaway(page)).not.toHaveText(before!);
      await expect(page.locator(".page-title button")).toHaveText(`${step} of 22`);
    } else withoutTask.push(await title(page).textContent());
    await next(page).press("Enter");
  }
  expect(withCards).toEqual(["pause", "fencing", "gap", "redlock"]);
  expect(withoutTask).toEqual(["A mutex between machines", "Redis fails over"]);
  await expect(page.locator(".summary").getByRole("link", { name: "the simulator" })).toHaveAttribute("href", "./");
  await page.getByRole("navigation", { name: "Steps" }).getByRole("link", { name: "Exercises" }).press("Enter");
  await expect(page).toHaveURL(/exercises\.html/);
});

test("a step stays finished while the reader goes on trying its control", async ({ page }) => {
  await openLesson(page, "step=fencing");
  await showMe(page).click();
  await expect(page.getByRole("switch")).toBeChecked();
  await page.getByRole("switch").click();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect(next(page)).toBeVisible();
});

test("a choice is answered by its run, and can be changed", async ({ page }) => {
  await openLesson(page, "step=balance");
  await page.getByRole("button", { name: "Token on writes" }).click();
  await expect(page.getByRole("button", { name: "Wrong: Token on writes" })).toBeFocused();
  await expect(caption(page)).toHaveText("A’s write is lost.");
  await showMe(page).click();
  await expect(page.getByRole("button", { name: "Right: Compare-and-set" })).toBeVisible();
  await expect(caption(page)).toHaveText("A’s and B’s writes are safe.");
});

test("a right choice that accepts a duplicate says so, and its headline is not red", async ({ page }) => {
  await openLesson(page, "step=report");
  await page.getByRole("button", { name: "Redis with a lease" }).click();
  await expect(takeaway(page)).toContainText("This duplicate is acceptable");
  await expect(page.locator("#simulator [data-tone]")).toHaveCount(0);
});

test("the puzzle shows all of storage's code, whichever defenses are on", { tag: "@layout" }, async ({ page }) => {
  for (const size of COMMON_WINDOWS) {
    await page.setViewportSize(size);
    await openLesson(page, "step=map");
    await expect(page.locator(".defenses button")).toHaveCount(6);
    for (const defense of await page.locator(".defenses button").all()) {
      await defense.click();
      await expectToFit(page.locator(".storage-code"));
    }
  }
});

test("the article's figures keep their proportions, and a link reveals its figure on a low screen", async ({
  page,
}) => {
  await openLesson(page);
  for (const image of await page.locator(".pair img").all()) {
    await image.scrollIntoViewIfNeeded();
    await expect(image).toHaveJSProperty("complete", true);
    const { shown, natural } = await image.evaluate((image: HTMLImageElement) => ({
      shown: image.height / image.width,
      natural: image.naturalHeight / image.naturalWidth,
    }));
    expect(shown).toBeCloseTo(natural, 2);
  }
  await page.setViewportSize({ width: 640, height: 360 });
  await page.getByRole("link", { name: "A never pauses" }).click();
  await expect(page.locator("#renewal canvas")).toBeInViewport();
});

test("the slides carry out an experiment, show the map with its text, and go back", async ({ page }) => {
  await openLesson(page, "step=strip");
  await page.getByRole("button", { name: "Present" }).click();
  await page.keyboard.press("PageDown");
  await expect(takeaway(page)).toContainText("The red band is the gap");
  await page.keyboard.press("PageDown");
  await expect(page).toHaveURL(/step=read-tokens&present=on$/);
  await page.keyboard.press("PageUp");
  await expect(takeaway(page)).toContainText("The red band is the gap");
  await page.keyboard.press("Escape");
  await expect(page).toHaveURL(/step=strip$/);
  await page.goto("learn.html?step=map&present=on");
  await expect(page.locator(".map")).toBeVisible();
  await page.keyboard.press("PageDown");
  await expect(page.locator(".puzzle-status")).toContainText("Solved with one defense");
});

test("on every slide at 1920 x 1080, the diagram or the map fills half the screen and all text is at least 24 px", {
  tag: "@layout",
}, async ({ page }) => {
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
  await openLesson(page, "present=on");
  let slides = 0;
  let hasOpenedMap = false;
  while (true) {
    await diagram(page).evaluateAll((all: any[]) => all.map((canvas) => delete canvas.smallest));
    if (await page.locator(".summary").isVisible()) {
      if (hasOpenedMap) break;
      await page.getByRole("link", { name: "Extra: Every pause on one map" }).click();
      hasOpenedMap = true;
    } else await page.keyboard.press("PageDown");
    if (await page.locator(".map-panel").isVisible()) await expect(page.locator(".map-strip i").first()).toBeVisible();
    const { area, smallest, height } = await diagram(page).evaluateAll(([canvas = {}]: any[]) => {
      const map = document.querySelector(".map")?.getBoundingClientRect() ?? { width: 0, height: 0 };
      const scale = Math.min(canvas.clientWidth / canvas.width, canvas.clientHeight / canvas.height);
      const hasText = (it: Element) =>
        it.checkVisibility() && [...it.childNodes].some((node) => node instanceof Text && node.data.trim());
      const sizes = [...document.querySelectorAll("body *")]
        .filter(hasText)
        .map((it) => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom);
      const smallest = Math.min(...sizes, scale ? canvas.smallest * scale : Infinity);
      return {
        area: Math.max(canvas.width * canvas.height * scale ** 2, map.width * map.height),
        smallest,
        height: document.documentElement.scrollHeight,
      };
    });
    expect(smallest, page.url()).toBeGreaterThanOrEqual(24);
    expect(height, page.url()).toBe(1080);
    if (await page.locator(".summary").isVisible()) continue;
    expect(area / 1920 / 1080, page.url()).toBeGreaterThanOrEqual(0.5);
    slides++;
  }
  expect(slides).toBeGreaterThan(60);
});

test("at 200 % zoom, Next never leaves the focus out of view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await openLesson(page, "");
  await page.locator("[data-id=forward]").evaluate((button) => button.focus({ preventScroll: true }));
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/step=/);
  await expect(page.locator(":focus")).toBeInViewport();
});

test("on a slide, Space advances after a choice or a switch", async ({ page }) => {
  for (const [step, control] of [
    ["balance", page.getByRole("button", { name: "Compare-and-set" })],
    ["redlock", page.getByRole("switch")],
  ] as const) {
    await openLesson(page, `step=${step}&present=on`);
    await control.click();
    await expect(page.getByRole("button", { name: "Next slide" })).toBeFocused();
    // A step with a playback has a slide for each of its captions.
    await expect(async () => {
      await page.keyboard.press("Space");
      expect(page.url()).not.toContain(`step=${step}`);
    }).toPass({ intervals: [50], timeout: 10_000 });
  }
});

test("Present asks a question again that has been answered", async ({ page }) => {
  await openLesson(page, "step=delay");
  await page.locator(".strip .answers button").first().click();
  await expect(page.locator("html")).toHaveAttribute("data-disclosure", "answer");
  await page.getByRole("button", { name: "Present" }).click();
  await expect(page.locator("html")).toHaveAttribute("data-disclosure", "question");
});

test("on a slide, each label of the map stays within its band @layout", async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await page.goto("learn.html?step=map&present=on");
  const labels = page.locator(".map-strip > span");
  await expect(labels.first()).toBeVisible();
  const overflowing = () => labels.evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth).length);
  await expect.poll(overflowing).toBe(0);
});

test("on a phone, the dock leaves the lanes visible that a caption names", async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  // Redlock's caption names no lane below that of client B. The last 10 px of a canvas are blank.
  for (const [step, covered] of Object.entries({ pause: 1, strip: 1, redlock: 90, balance: 10 })) {
    await openLesson(page, `step=${step}`);
    await expectToFit(page.locator(".stage canvas"), covered);
  }
});
