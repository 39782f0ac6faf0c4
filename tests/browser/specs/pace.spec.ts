// How long captions stay, and the buttons with which the reader sets the pace.
import { expect, type Page, test } from "@playwright/test";
import {
  axeViolations,
  caption,
  diagram,
  HAS_PINNED_FONTS,
  open,
  openWithClock,
  playUntil,
  WINDOWS,
} from "../simulator";

const main = (page: Page) => page.locator("[data-id=next]");
const previous = (page: Page) => page.getByRole("button", { name: "Previous" });
const play = (page: Page) => page.locator("[data-id=play]");
const playToInvitation = (page: Page) => playUntil(page, () => page.locator(".next-btn.primary").isVisible());

test.describe.configure({ timeout: 120_000 });

/** Starts to record the captions. Returns a function that lists those that have left too early. */
async function watchCaptions(page: Page) {
  const log = await caption(page).evaluateHandle((element) => {
    const log: { text: string; at: number }[] = [];
    new MutationObserver(() => {
      if (log.at(-1)?.text !== element.textContent) log.push({ text: element.textContent!, at: performance.now() });
    }).observe(element, { subtree: true, childList: true, characterData: true });
    return log;
  });
  return async () => {
    const shown = await log.evaluate((log) => log.splice(0));
    expect(shown.length).toBeGreaterThan(1);
    return shown
      .slice(0, -1)
      .filter(({ text, at }, index) => shown[index + 1].at - at < Math.max(1_500, 60 * text.length));
  };
}

for (const reducedMotion of ["no-preference", "reduce"] as const) {
  test(`each caption on the way to the lesson stays for its reading time (motion: ${reducedMotion})`, async ({
    page,
  }) => {
    await page.emulateMedia({ reducedMotion });
    await openWithClock(page);
    const hurried = await watchCaptions(page);
    for (const label of ["Pause A", "Resume A", "Protect B’s", "try again", "clock jumps", "Protect A’s"]) {
      await main(page).filter({ hasText: label }).click();
      await expect(page.locator(".next-btn.primary")).toBeHidden();
      await playToInvitation(page);
      expect(await hurried(), label).toEqual([]);
    }
  });

  test(`so do the caption of a jump and the last before a question (motion: ${reducedMotion})`, async ({ page }) => {
    await page.emulateMedia({ reducedMotion });
    await openWithClock(page, "./?quiz=stored");
    const hurried = await watchCaptions(page);
    await play(page).press("ArrowLeft");
    await play(page).click();
    await playUntil(page, () => page.locator(".answers").isVisible());
    expect(await hurried()).toEqual([]);
  });
}

test("along the path, a phone scrolls to whole lines, and only when the stage needs the room", async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openWithClock(page);
  const place = async () => Math.round((await main(page).boundingBox())!.y);
  const before = await place();
  const positions = new Set<number>();
  const gaps = new Set<number>();
  for (const label of ["Pause A", "Resume A", "Protect B’s", "try again", "clock jumps"]) {
    await main(page).filter({ hasText: label }).click();
    await expect(page.locator(".next-btn.primary")).toBeHidden();
    await playToInvitation(page);
    await expect.poll(place, label).toBe(before);
    positions.add(await page.evaluate(() => scrollY));
    const controls = (await page.locator(".stage-controls").boundingBox())!;
    gaps.add(Math.round((await page.locator(".views").boundingBox())!.y - controls.y - controls.height));
  }
  if (HAS_PINNED_FONTS) {
    expect(positions.size).toBe(1);
    expect([...gaps]).toEqual([8]);
    expect(Math.abs((await page.locator(".stage-controls").boundingBox())!.y)).toBeLessThan(1);
  }

  await page.getByLabel("Lease duration in seconds").fill("6");
  await page.keyboard.press("Enter");
  await page.clock.runFor(100);
  await expect(page.locator(".run")).toHaveCSS("--spare-room", "0px");
});

const CAPTIONS = [
  /^Each client reads/,
  /^Client A can reach only three/,
  /^Redlock needs a majority of five Redis servers/,
  /clock jumps forward, so A’s key on it expires/,
  /^Client B locks three/,
  /^Client B reads/,
  /^Storage accepts A’s write/,
  /^Client B writes back/,
];

for (const size of [
  { width: 320, height: 553 },
  { width: 641, height: 950 },
  { width: 1000, height: 650 },
  ...Object.values(WINDOWS),
])
  test(`Next shows each caption and then the verdict, and nothing moves at ${size.width} px @layout`, async ({
    page,
  }) => {
    await page.setViewportSize(size);
    await openWithClock(page, "./?service=redlock&scenario=clock-jump");
    const geometry = () =>
      main(page).evaluate(
        (button, container) => {
          const [own, dock] = [button, button.closest(".dock")!].map((part) => part.getBoundingClientRect());
          return [own.right, dock.bottom - own.bottom, button.closest(container)!.clientHeight].map(Math.round);
        },
        // Beside the figure, the caption grows into empty space.
        size === WINDOWS.landscape ? ".stage" : ".dock",
      );
    const before = await geometry();
    await play(page).click();
    await expect(main(page)).not.toHaveClass(/primary/);
    await previous(page).click();
    for (const text of CAPTIONS) {
      await playToInvitation(page);
      await expect(caption(page)).toHaveText(text);
      await expect(play(page)).toHaveText("Play");
      expect(await geometry(), `${text}`).toEqual(before);
      await main(page).click();
      await expect(main(page)).toBeFocused();
    }
    await expect(caption(page)).toHaveText("A’s write is lost.");
    await expect(previous(page)).toBeHidden();
  });

test("after Next or Previous, only Play makes playback run again", async ({ page }) => {
  await openWithClock(page);
  await play(page).click();
  for (const [button, text] of [
    [main(page), /^Client A acquires/],
    [previous(page), /^Each client/],
  ] as const) {
    await button.click();
    await page.clock.runFor(6_000);
    await expect(caption(page)).toHaveText(text);
    await play(page).click();
    await expect(play(page)).toHaveText("Pause");
  }
  await playToInvitation(page);
  await expect(caption(page)).toHaveText("B’s write is lost.");
});

test("a press during the movement completes it, and skips no caption", async ({ page }) => {
  await openWithClock(page, "./?t=1");
  await main(page).click();
  await expect(caption(page)).toHaveText(/^Client A pauses/);
  await main(page).click();
  await expect(caption(page)).toHaveText(/^The lease expires/);
});

for (const [query, result] of [
  ["", "B’s write is lost."],
  ["quiz=stored", "What will be stored?"],
])
  test(`a double click on the last Next leads no further than “${result}”`, async ({ page }) => {
    await page.setViewportSize(WINDOWS.phone);
    await open(page, query);
    await play(page).click();
    await page.getByRole("button", { name: "Skip to the end" }).click();
    await play(page).press("ArrowLeft");
    await main(page).dblclick();
    await expect(caption(page)).toHaveText(result);
    expect(new URL(page.url()).search.slice(1)).toBe(query);
  });

test("the arrow keys work on both buttons, and the focus outlasts playback", async ({ page }) => {
  await open(page);
  await page.keyboard.press("ArrowLeft");
  expect(await axeViolations(page)).toEqual([]);
  await main(page).press("ArrowLeft");
  await expect(caption(page)).toHaveText(/^Client A resumes/);
  await previous(page).press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect(main(page)).toBeFocused();
});

test("a figure with a live pause has Next, and the lesson keeps its own buttons", async ({ page }) => {
  await page.goto("v1/?state=on");
  await play(page).click();
  await main(page).filter({ hasText: "Next" }).click();
  await expect(caption(page)).toHaveText(/^Client A acquires/);
  await expect(page.getByRole("button", { name: "Skip to the end" })).toBeVisible();
  await page.goto("learn.html?step=pause");
  await play(page).click();
  await expect(main(page)).toHaveText("Skip to the end");
});

test("a question leaves the focus on Play", async ({ page }) => {
  await open(page, "quiz=stored");
  for (const [button, key] of [
    [main(page), "Enter"],
    [previous(page), "ArrowRight"],
  ] as const) {
    await page.keyboard.press("ArrowLeft");
    await button.press(key);
    await expect(play(page)).toBeFocused();
  }
});

for (const query of ["state=on&controls=none", "state=on&quiz=stored"])
  test(`the figure ?${query} keeps its height when playback starts`, async ({ page }) => {
    await page.setViewportSize({ width: 360, height: 900 });
    await page.goto(`v1/?${query}`);
    await expect(diagram(page)).toBeVisible();
    const box = await page.locator("#simulator").boundingBox();
    await play(page).click();
    await expect(caption(page)).toContainText("Each client");
    expect(await page.locator("#simulator").boundingBox()).toEqual(box);
  });

test("a follow-up introduces its storage check, and Next then shows its first caption", async ({ page }) => {
  await openWithClock(page, "./?service=redlock&scenario=clock-jump");
  await play(page).click();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await page.clock.runFor(1_000);
  await main(page).filter({ hasText: "Protect A’s" }).click();
  await playUntil(page, async () => (await play(page).textContent()) === "Pause");
  await expect(caption(page)).toHaveText(/^With compare-and-set/);
  const cards = await page.locator(".cards").textContent();

  await play(page).click();
  await page.clock.runFor(8_000);
  await expect(caption(page)).toHaveText(/^With compare-and-set/);
  expect(await page.locator(".cards").textContent()).toBe(cards);
  await main(page).click();
  await expect(caption(page)).toHaveText(/^Storage accepts A’s write/);
});
