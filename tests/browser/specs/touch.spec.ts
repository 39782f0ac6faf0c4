// The pages under a finger, with touch events that pass through the browser's gesture detection.

import { expect, type Locator, type Page, test } from "@playwright/test";
import { caption, diagram, expectStageToFit, open, scrollsHorizontally, useTool, WINDOWS } from "../simulator";

test.use({ viewport: WINDOWS.phone, isMobile: true, hasTouch: true });

type Point = { x: number; y: number };
const TARGET_SIZE = 44;

/** Moves each finger by its `dx` and `dy`, and rests before lifting them, so that nothing glides on. */
async function touch(page: Page, ...fingers: (Point & { dx: number; dy: number })[]) {
  const devtools = await page.context().newCDPSession(page);
  const at = (part: number) => fingers.map(({ x, y, dx, dy }, id) => ({ id, x: x + dx * part, y: y + dy * part }));
  await devtools.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: at(0) });
  for (const part of [0.05, 0.1, 0.2, 0.4, 0.7, 1])
    await devtools.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: at(part) });
  await page.waitForTimeout(100);
  await devtools.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await devtools.detach();
}

async function center(target: Locator): Promise<Point> {
  const { x, y, width, height } = (await target.boundingBox())!;
  return { x: x + width / 2, y: y + height / 2 };
}

async function visit(page: Page, url: string) {
  await page.goto(url);
  await expect(diagram(page).or(page.locator("#paste"))).toBeVisible();
  if (url.includes("map=on")) await expect(page.locator(".map-strip i").first()).toBeAttached();
}

/** Swipes up with a sideways drift, and expects that to do nothing but scroll. */
async function expectSwipeToScroll(page: Page, from: Point) {
  const state = async () => [page.url(), await caption(page).textContent(), await page.locator(".run").innerText()];
  const [before, top] = [await state(), await page.evaluate(() => scrollY)];
  await touch(page, { ...from, dx: from.x < 200 ? 25 : -25, dy: -60 });
  const where = `from ${from.x}, ${from.y} of ${page.url()}`;
  await expect.poll(() => page.evaluate(() => scrollY), where).toBeGreaterThan(top);
  expect(await state(), where).toEqual(before);
  await expect(page.locator(":focus"), where).toHaveCount(0);
  await page.evaluate((top) => scrollTo(0, top), top);
}

test("a swipe from any part of the first screen scrolls, and changes nothing", async ({ page }) => {
  test.slow();
  await open(page);
  const controls = await page.locator(".run :is(button, select, input):visible").all();
  for (const control of controls) await expectSwipeToScroll(page, await center(control));
  for (let y = 70; y < WINDOWS.phone.height; y += 65)
    for (const x of [40, 200, 350]) await expectSwipeToScroll(page, { x, y });
});

for (const [name, url, selector] of [
  ["the scrubber", "./?t=3", ".scrubber"],
  ["the lesson’s slider", "learn.html?step=missed-renewal", "#pause-slider"],
  ["a fault’s edge", "exercises.html?exercise=2", ".resize-handle"],
  ["a fault", "exercises.html?exercise=2", ".move-handle"],
  ["a strip of the map", "./?map=on", ".map-strip"],
])
  test(`a swipe from ${name} scrolls, and changes nothing`, async ({ page }) => {
    await visit(page, url);
    const target = page.locator(`${selector}:visible`).first();
    if (name.includes("map")) await target.evaluate((strip) => strip.scrollIntoView({ block: "end" }));
    await expectSwipeToScroll(page, await center(target));
  });

for (const start of ["canvas", "[data-handle=lease]", "[data-handle=pause]"])
  test(`a pinch from ${start} zooms, and changes nothing`, async ({ page }) => {
    await open(page, "lease=5");
    const { x, y } = await center(page.locator(`.diagram ${start}`));
    await touch(page, { x, y, dx: 50, dy: 0 }, { x: x - 70, y, dx: -90, dy: 0 });
    await expect.poll(() => page.evaluate(() => visualViewport!.scale)).toBeGreaterThan(1.2);
    await expect(page).toHaveURL(/\?lease=5$/);
  });

test("a pinch with one finger on the lesson’s slider leaves its value", async ({ page }) => {
  await visit(page, "learn.html?step=missed-renewal");
  const before = await page.locator(".reading").textContent();
  const onSlider = { ...(await center(page.locator("#pause-slider"))), dx: 50, dy: 0 };
  const beside = { x: 100, y: onSlider.y + 120, dx: -60, dy: 40 };
  for (const fingers of [
    [onSlider, beside],
    [beside, onSlider],
  ]) {
    await touch(page, ...fingers);
    await expect(page.locator(".reading")).toHaveText(before!);
  }
});

test("a drag that the browser turns into scrolling restores its value", async ({ page }) => {
  await open(page, "lease=5");
  const { x, y } = await center(page.locator(".diagram [data-handle=lease]"));
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }] });
  const moveUp = (dy: number) =>
    devtools.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x: x + 12, y: y - dy }] });
  for (const dy of [0, 0.5]) await moveUp(dy);
  await expect(page.getByLabel("Lease duration in seconds")).not.toHaveValue("5");
  for (const dy of [25, 50, 75]) await moveUp(dy);
  await devtools.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await expect.poll(() => page.evaluate(() => scrollY)).toBeGreaterThan(0);
  await expect(page.getByLabel("Lease duration in seconds")).toHaveValue("5");
  await expect(page).toHaveURL(/\/(\?lease=5)?$/);
});

test("a sideways drag moves a handle, also from the edge of its hit area", async ({ page }) => {
  await open(page);
  const { x, y } = await center(page.getByRole("slider", { name: "Duration of the fault" }));
  await touch(page, { x: x + 20, y: y + 20, dx: -160, dy: 25 });
  await expect(caption(page)).toHaveText("Nothing is lost.");
  expect(await page.evaluate(() => scrollY)).toBe(0);
  await useTool(page, "Faults");
  const edge = page.locator(".resize-handle").last();
  await touch(page, { ...(await center(edge)), dx: 120, dy: 0 });
  await expect(caption(page)).toHaveText("B’s write is lost.");
});

test("a tap and a sideways drag move the lesson’s slider", async ({ page }) => {
  await page.setViewportSize(WINDOWS.smallPhone);
  await visit(page, "learn.html?step=missed-renewal");
  const slider = page.locator("#pause-slider");
  await slider.tap();
  await expect(page.locator(".reading")).toHaveText("6.5 s");
  await expectStageToFit(page);
  await touch(page, { ...(await center(slider)), dx: -170, dy: 10 });
  await expect(page.locator(".reading")).toHaveText(`${await slider.getAttribute("min")} s`);
});

test("the hit area of a fault’s edge does not cover the next fault", async ({ page }) => {
  await open(page, "scenario=custom&faults=pause:A:0.2:3,pause:A:3.3:3");
  await useTool(page, "Faults");
  const { x, y } = await center(page.locator(".move-handle").first());
  const reach = (await page.locator(".move-handle").first().boundingBox())!.width / 2 - 15;
  for (const dx of [-reach, 0, reach])
    expect(await page.evaluate(([x, y]) => document.elementFromPoint(x, y)!.className, [x + dx, y])).toBe(
      "move-handle",
    );
});

test("a tap beside a number selects it, and a tap above a menu opens it", async ({ page }) => {
  await open(page, "pause=8");
  const field = page.getByLabel("Lease duration in seconds");
  const { x, y } = await center(field);
  await page.touchscreen.tap(x + 22, y);
  await page.keyboard.type("9");
  await expect(page).toHaveURL(/\?lease=9$/);
  const menu = await center(page.getByLabel("Scenario"));
  await page.touchscreen.tap(menu.x, menu.y - 17);
  await expect(page.locator("select:open")).toHaveAccessibleName("Scenario");
});

/** Returns the height and the width of the area around a control's center in which a press reaches it. */
const hitArea = (control: Locator) =>
  control.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    // Two handles can be closer than a finger is wide, and then share the room between them.
    const targets = element.matches(".drag-handle")
      ? [...document.querySelectorAll(".drag-handle")]
      : [element.closest("label") ?? element];
    const offsets = Array.from({ length: 121 }, (_, index) => index - 60.5);
    const hits = (dx: number, dy: number) =>
      targets.some((target) => target.contains(document.elementFromPoint(x + width / 2 + dx, y + height / 2 + dy)));
    return { width: offsets.filter((dx) => hits(dx, 0)).length, height: offsets.filter((dy) => hits(0, dy)).length };
  });

/** Returns each control of which some visible point belongs to another control's hit area. */
function coveredControls() {
  const CONTROLS = "a, button, input, select, textarea, summary, label, [role=slider]";
  const covered = new Set<string>();
  const describe = (control: Element) => control.outerHTML.slice(0, 90);
  for (const control of document.querySelectorAll(CONTROLS)) {
    if (control.matches(".scrubber, :disabled") || !control.checkVisibility({ visibilityProperty: true })) continue;
    control.scrollIntoView({ block: "center" });
    let boxes = [...control.getClientRects()];
    if (control.matches(".drag-handle, .resize-handle")) {
      const grip = getComputedStyle(control, "::before");
      const [left, top, width, height] = [grip.left, grip.top, grip.width, grip.height].map(Number.parseFloat);
      boxes = [new DOMRect(boxes[0].x + left - width / 2, boxes[0].y + top - height / 2, width, height)];
    } else if (control.matches(".start, .cards-toggle, label")) {
      // These have room around their text, or a control that is checked by itself.
      const range = new Range();
      range.selectNodeContents(control.matches("label") ? control.lastChild! : control);
      boxes = [...range.getClientRects()];
    }
    for (const { left, right, top, bottom } of boxes.filter((box) => box.width > 4 && box.height > 4))
      for (const x of [left + 2, (left + right) / 2, right - 2])
        for (const y of [top + 2, (top + bottom) / 2, bottom - 2]) {
          const other = document.elementFromPoint(x, y)?.closest(CONTROLS);
          // A pinned bar hides what scrolls below it.
          const bar = other?.closest(".dock .strip, .views, .live, .sticky-headline");
          const isHidden = bar && !bar.contains(control) && bar.getBoundingClientRect().top <= y;
          // A handle takes precedence over a marker, and passes a tap on to it.
          const isPassedOn = control.matches(".marker-button") && other?.matches(".drag-handle");
          if (other && !isHidden && !isPassedOn && !other.contains(control) && !control.contains(other))
            covered.add(`${describe(other)} covers ${describe(control)}`);
        }
  }
  return [...covered];
}

const PAGES = [
  "./",
  "./?pause=3",
  "./?lease=8&t=9",
  "./?scenario=outage&pause=5",
  "./?service=redlock&scenario=partition&pause=5",
  "./?quiz=stored",
  "./?map=on",
  "learn.html",
  "learn.html?step=fencing",
  "exercises.html?exercise=2",
  "check.html?library=redisson",
  "v1/?pause=3&controls=service,scenario,storage,lease,pause,next,steps,tools",
  "v1/?state=on",
];

for (const size of [{ width: 320, height: 553 }, WINDOWS.phone, WINDOWS.landscape, { width: 820, height: 1106 }])
  test(`at ${size.width} px, hit areas are large and cover no control, and fields do not zoom @layout`, async ({
    page,
  }) => {
    test.slow();
    await page.setViewportSize(size);
    for (const url of PAGES) {
      await visit(page, url);
      expect.soft(await scrollsHorizontally(page), url).toBe(false);
      for (const target of await page.locator(":is(.dock button, .drag-handle):visible").all()) {
        await target.evaluate((element) => element.scrollIntoView({ block: "center" }));
        const { width, height } = await hitArea(target);
        expect.soft(Math.min(width, height), `${target} in ${url}`).toBeGreaterThanOrEqual(TARGET_SIZE);
      }
      expect.soft(await page.evaluate(coveredControls), url).toEqual([]);
      expect.soft(await smallFields(page), url).toEqual([]);
    }
  });

/** Returns the fields on which iOS would zoom in. */
const smallFields = (page: Page) =>
  page
    .locator(":is([type=text], select, textarea):visible")
    .evaluateAll((fields) =>
      fields.filter((field) => Number.parseFloat(getComputedStyle(field).fontSize) < 16).map((it) => it.outerHTML),
    );

test("small targets grow, and the fields of Share do not zoom", async ({ page }) => {
  await open(page);
  for (const [target, least] of [
    [page.getByRole("link", { name: "Start the lesson" }), 32],
    [page.getByLabel("Fault duration in seconds"), 36],
    [page.getByRole("link", { name: "Learn", exact: true }), 40],
  ] as const)
    expect.soft((await hitArea(target)).height, `${target}`).toBeGreaterThanOrEqual(least);
  await page.getByRole("button", { name: "Share" }).tap();
  await expect(page.locator("dialog textarea")).toBeVisible();
  expect(await smallFields(page)).toEqual([]);
});
