// What the stage has in view in each window, and what may not move. lesson.spec.ts covers the lesson's steps.

import { expect, type Page, test } from "@playwright/test";
import {
  blockRequests,
  caption,
  diagram,
  expectStageToFit,
  expectToFit,
  open,
  scrollsHorizontally,
  useTool,
  WINDOWS,
} from "../simulator";

const { phone, smallPhone, landscape, laptop, monitor } = WINDOWS;
const main = (page: Page) => page.locator("[data-id=next]");
const REDLOCK = "service=redlock&scenario=clock-jump";

/** The first page, and the links to the four experiments. */
const RUNS = ["", "pause=8", "storage=fencing", "pause=3", REDLOCK];

/** The height of the time axis, in pixels. */
const AXIS = 22;

for (const [name, size] of Object.entries(WINDOWS)) {
  test.describe(name, () => {
    test.use({ viewport: size });

    test("each experiment opens with what the window has room for, and a press shows the whole stage", async ({
      page,
    }) => {
      test.slow();
      for (const query of RUNS) {
        await open(page, query);
        await expect(page.getByRole("heading", { level: 1 })).toHaveCount(1);
        await expect(page.locator(".intro")).toBeVisible({ visible: !query || size === monitor });
        if (size !== landscape) await expectToFit(page.locator(".dock .strip"));
        if (size !== landscape && size !== smallPhone) {
          await expectToFit(page.locator(".settings"));
          await expectToFit(diagram(page), AXIS);
        }
        if (size === monitor) await expectToFit(page.locator(".reason ol"));
        await page.locator("[data-id=play]").click();
        await expect(page.locator(".cards")).toBeVisible();
        await expectStageToFit(page);
        await page.getByRole("button", { name: /^(Timeline|Hide the state)$/ }).click();
        await expectStageToFit(page);
      }
    });

    test("the first three exercises show their result", async ({ page }) => {
      const enterDuration = async () => {
        await page.getByRole("textbox", { name: "Duration in seconds" }).fill("8");
        await page.keyboard.press("Enter");
      };
      await page.goto("exercises.html");
      for (const solve of [
        enterDuration,
        () => page.getByLabel("Fault start").selectOption("just before A writes").then(enterDuration),
        async () => {
          await page.getByRole("button", { name: "Add a fault" }).click();
          await expect(page.getByLabel("Fault target")).toBeFocused();
          await page.keyboard.press("Tab");
          await page.getByLabel("Fault type").selectOption("has its write delayed");
        },
      ]) {
        await solve();
        await expect(caption(page)).toContainText("Solved.");
        await expectStageToFit(page);
        await page.getByRole("button", { name: "Next exercise" }).click();
        await expect(page.locator("#title")).toBeFocused();
        await expectToFit(page.locator("#title"));
      }
    });

    test("the start of the app moves nothing on the first page, and no link's diagram @layout", async ({ page }) => {
      test.slow();
      for (const query of [
        "",
        REDLOCK,
        "service=postgres",
        "library=shedlock",
        "compare=storage:fencing",
        "client-view=on",
      ]) {
        const unblock = await blockRequests(page, "**/split_*.wasm");
        await page.goto(`./?${query}`);
        if (query) await expect(page.locator(".previewed canvas")).toBeVisible();
        const parts = page.locator(query ? ".diagram" : ".settings, .diagram, .dock .strip > :visible, .reason");
        const boxes = () =>
          parts.evaluateAll((all) =>
            all.flatMap((part) => Object.values<number>(part.getBoundingClientRect().toJSON())),
          );
        const before = await boxes();
        unblock();
        await expect(diagram(page)).toBeVisible();
        const shifts = (await boxes()).map((edge, index) => Math.abs(edge - before[index]));
        expect.soft(Math.max(...shifts), `?${query}: ${shifts}`).toBeLessThan(1);
      }
    });
  });
}

// The last window is the laptop's at 200 % zoom.
for (const size of [{ width: 320, height: 553 }, laptop, { width: 683, height: 325 }])
  test(`no bar hides the focus in either direction at ${size.width} px @wide`, async ({ page }) => {
    test.slow();
    await page.setViewportSize(size);
    for (const url of ["./", "learn.html?step=balance", "exercises.html?exercise=2"]) {
      await page.goto(url);
      await expect(diagram(page)).toBeVisible();
      expect(await scrollsHorizontally(page), url).toBe(false);
      const stops = url === "./" ? 28 : 12;
      for (const key of [...Array(stops).fill("Tab"), ...Array(stops - 1).fill("Shift+Tab")]) {
        await page.keyboard.press(key);
        await expectToFit(page.locator(":focus"));
      }
    }
  });

test("an unsolved exercise has Hint in its dock, and shows the hint", async ({ page }) => {
  await page.setViewportSize(phone);
  await page.goto("exercises.html");
  const button = page.locator(".dock .next-btn");
  await expect(button).toHaveText("Hint");
  await expectToFit(button);
  await button.click();
  await expectToFit(page.locator(".hints li"));
  await page.getByRole("button", { name: "Next exercise" }).click();
  await expect(page).toHaveURL(/exercise=2/);
});

test("a double click is one press", async ({ page }) => {
  await open(page);
  for (const label of ["Resume A", "Next"]) {
    await main(page).dblclick();
    await expect(main(page)).toContainText(label);
  }
});

test("on a phone, Fencing does not move the buttons, and an edit in a tool does not scroll", async ({ page }) => {
  await page.setViewportSize(phone);
  await open(page, "pause=8");
  const box = await main(page).boundingBox();
  await page.getByRole("switch").click();
  await expect(caption(page)).toHaveText("B’s write is safe.");
  expect(await main(page).boundingBox()).toEqual(box);
  await useTool(page, "Options");
  const option = page.getByRole("region", { name: "Options" }).getByRole("checkbox").first();
  await option.check();
  for (const part of [diagram(page), option]) await expectToFit(part);
});

test("on a monitor, the enlarged diagram's handle follows the pointer", async ({ page }) => {
  await page.setViewportSize(monitor);
  await open(page);
  const handle = page.getByRole("slider", { name: "Duration of the fault" });
  await handle.hover();
  await page.mouse.down();
  await page.mouse.move(1000, 400, { steps: 4 });
  const { x, width } = (await handle.boundingBox())!;
  expect(Math.abs(x + width / 2 - 1000)).toBeLessThan(width / 2);
});

for (const size of [
  { width: 641, height: 950 },
  { width: 768, height: 950 },
  { width: 820, height: 1106 },
  { width: 900, height: 1106 },
])
  test(`at ${size.width} px, the dock has one row, and the main button stays in a live pause`, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    const box = (await main(page).boundingBox())!;
    expect((await page.locator("[data-id=play]").boundingBox())!.y).toBe(box.y);
    expect((await caption(page).boundingBox())!.y).toBeGreaterThanOrEqual(box.y);
    await expect(page.getByRole("button", { name: "Protect B’s write" })).toBeVisible();
    await main(page).click();
    await expect(caption(page)).toContainText("The lease expires", { timeout: 15_000 });
    expect(await main(page).boundingBox()).toEqual(box);
    expect(await page.evaluate(() => scrollY)).toBe(0);
  });

test("the dock has an edge only while it covers the figure", async ({ page }) => {
  await page.setViewportSize(smallPhone);
  await open(page);
  const strip = page.locator(".dock .strip");
  await expect(strip).not.toHaveCSS("box-shadow", "none");
  await page.mouse.wheel(0, 200);
  await expect(strip).toHaveCSS("box-shadow", "none");
  await page.mouse.wheel(0, -200);
  await expect(strip).not.toHaveCSS("box-shadow", "none");
  await page.setViewportSize(monitor);
  await expect(strip).toHaveCSS("box-shadow", "none");
  await page.setViewportSize(smallPhone);
  await page.goto("learn.html?step=summary");
  await expect(strip).not.toHaveCSS("box-shadow", "none");
});

test("on a laptop, Compare shows the results of both runs", async ({ page }) => {
  await open(page);
  await useTool(page, "Compare");
  await expect(caption(page)).toHaveText("The runs end differently.");
  await expectStageToFit(page);
  await expectToFit(page.getByRole("button", { name: "Swap runs" }));
});

test("on a laptop, an open panel and its toolbar are not drawn through the log", async ({ page }) => {
  await open(page);
  await useTool(page, "Options");
  await expect(page.locator(".opts")).toBeVisible();
  const log = page.locator(".log");
  await log.evaluate((log) => log.scrollIntoView());
  const picture = await log.screenshot();
  const style = ".side, .toolbar { visibility: hidden }";
  expect(picture.equals(await log.screenshot({ style }))).toBe(true);
});

test("on a phone, the log does not show through the scrubber of the cards", async ({ page }) => {
  await page.setViewportSize(phone);
  await open(page, "t=3");
  await page.getByRole("button", { name: "State", exact: true }).click();
  const pictures = [];
  for (const top of [800, 811]) {
    await page.evaluate((top) => scrollTo(0, top), top);
    pictures.push(await page.screenshot({ clip: (await page.locator(".scrubber").boundingBox())! }));
  }
  expect(pictures[0].equals(pictures[1])).toBe(true);
});

test("on a phone, the scrubber of the cards covers no caption", async ({ page }) => {
  await page.setViewportSize(smallPhone);
  await open(page, "quiz=stored");
  await page.getByRole("button", { name: "Both" }).click();
  await expect(page.locator(".cards")).toBeVisible();
  await page.locator("[data-id=play]").click();
  await expectStageToFit(page);
  const [scrubber, text] = [await page.locator(".scrubber").boundingBox(), await caption(page).boundingBox()];
  expect(scrubber!.y + scrubber!.height).toBeLessThanOrEqual(text!.y + 0.5);
});

test("the diagram grows with the browser's default font size, as far as its layout still fits", async ({ page }) => {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Page.setFontSizes", { fontSizes: { standard: 24 } });
  for (const [size, url, fontSize] of [
    [laptop, "./", 24],
    [laptop, "v1/", 24],
    [phone, "./", 19],
  ] as const) {
    await page.setViewportSize(size);
    await page.goto(url);
    await expect(diagram(page)).toBeVisible();
    await expect(page.locator(".diagram")).toHaveCSS("font-size", `${fontSize}px`);
    expect(await scrollsHorizontally(page)).toBe(false);
  }
});

test("with forced colors, only the selected tab is underlined", async ({ page }) => {
  await page.emulateMedia({ forcedColors: "active" });
  await open(page);
  const background = await page.locator("body").evaluate((body) => getComputedStyle(body).backgroundColor);
  const tabs = page.locator(".experiments:visible a");
  await expect(tabs.first()).not.toHaveCSS("border-bottom-color", background);
  for (const tab of (await tabs.all()).slice(1)) await expect(tab).toHaveCSS("border-bottom-color", background);
});

test("a handle ignores the other mouse button", async ({ page }) => {
  await open(page);
  await page.getByRole("slider", { name: "Duration of the fault" }).hover();
  await page.mouse.down({ button: "right" });
  await page.mouse.move(600, 300, { steps: 3 });
  await expect(page.getByLabel("Fault duration in seconds")).toHaveValue("8");
});

test("an invalid number leaves no history entry of its valid beginning", async ({ page }) => {
  await open(page);
  await page.getByLabel("Lease duration in seconds").click();
  await page.keyboard.type("12x\n");
  await expect(page.locator(".field-error")).toBeVisible();
  await page.goBack();
  await expect(page).toHaveURL(/\/$/);
});

test("on a laptop, the dock leaves the axis of Redlock's tall diagram visible", async ({ page }) => {
  await page.setViewportSize(laptop);
  await open(page, REDLOCK);
  await expectToFit(diagram(page), 1);
});
