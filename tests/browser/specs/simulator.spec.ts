// The first page as a whole: the four experiments, its panels, quizzes and presentation mode.

import { expect, type Locator, type Page, test } from "@playwright/test";
import { seededRandom } from "../seeded-random";
import {
  axeViolations,
  blockRequests,
  COMMON_WINDOWS,
  caption,
  collectErrors,
  diagram,
  expectStageToFit,
  expectToFit,
  open,
  pixels,
  scrollsHorizontally,
  toolsButton,
  useTool,
  WINDOWS,
} from "../simulator";

const controls = (page: Page) => ({
  service: page.getByRole("combobox", { name: "Lock service" }),
  scenario: page.getByRole("combobox", { name: "Scenario" }),
  fencing: page.getByRole("switch", { name: "Fencing" }),
  lease: page.getByRole("textbox", { name: "Lease duration" }),
  pause: page.getByRole("textbox", { name: "Fault duration" }),
});

/** Returns whether the center of an element is in the viewport, and nothing covers it. */
const isOnTop = (part: Locator) =>
  part.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

for (const size of COMMON_WINDOWS) {
  test(`the four experiments work in order through the controls, which stay in view at ${size.width} px`, {
    tag: "@smoke",
  }, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    const { service, scenario, fencing, lease, pause } = controls(page);
    async function expectScreen(verdict: string) {
      await expect(caption(page)).toHaveText(verdict);
      for (const part of [service, scenario, fencing, lease, pause]) await expectToFit(part);
      await expectStageToFit(page);
    }
    await fencing.click();
    await expectScreen("B’s write is safe.");
    await pause.click();
    await page.keyboard.type("3");
    await expectScreen("Nothing is lost.");
    await expect(page.getByRole("slider", { name: "Lease duration" })).toBeVisible();
    await service.focus();
    await service.selectOption("redlock");
    await expectScreen("Nothing is lost.");
    await expect(fencing).toBeDisabled();
    await expect(fencing).not.toBeChecked();
    await expect(fencing).toHaveAccessibleDescription(/Redlock has no fencing token/);
    await scenario.focus();
    await scenario.selectOption("clock-jump");
    await expect(caption(page)).toHaveText("A’s write is lost.");
    for (const part of [service, scenario, fencing, lease]) await expectToFit(part);
    await expectStageToFit(page);
  });

  test(`each tab brings its run into view at ${size.width} px`, { tag: "@layout" }, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    for (const tab of await page.locator(".experiments a:visible").all()) {
      await tab.click();
      await expect(tab).toHaveAttribute("aria-current", "true");
      await expectStageToFit(page);
    }
  });

  test(`every panel closes with its button and with Escape at ${size.width} px`, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    for (const name of ["Options", "Faults", "Compare", "Failure map"]) {
      const panel = page.getByRole("region", { name });
      for (const close of [
        () => panel.getByRole("button", { name: "Close" }).click(),
        () => page.keyboard.press("Escape"),
      ]) {
        await useTool(page, name);
        await expect(panel.getByRole("heading", { name, exact: true })).toBeFocused();
        await expect(panel.getByRole("heading", { name, exact: true })).toBeInViewport();
        await close();
        await expect(panel).toBeHidden();
        await expect(toolsButton(page)).toBeFocused();
        await expect(page).toHaveURL(/\/locks\/$/);
      }
    }
  });

  test(`every tool has a description and keeps Tools and Share in view, and all panels open in one place at ${size.width} px`, {
    tag: "@layout",
  }, async ({ page }) => {
    await page.setViewportSize(size);
    await open(page);
    const edges = new Set<number>();
    for (const name of ["Quiz", "Client view", "Options", "Faults", "Failure map", "Compare"]) {
      await toolsButton(page).click();
      const item = page.locator("#tools-menu").getByRole("button", { name });
      await expect(item).toHaveAccessibleDescription(/\w+ \w+/);
      await item.click();
      if (name !== "Quiz" && name !== "Client view") {
        const title = page.getByRole("heading", { name, exact: true });
        await expect(title).toBeFocused();
        await expect(page.getByRole("region", { name }).locator(".lazy > div")).toBeVisible();
        edges.add((await title.boundingBox())!.x);
      } else if (size === WINDOWS.phone) {
        // These take place on the stage, which fills a phone's window.
        await expectStageToFit(page);
        continue;
      }
      for (const button of [toolsButton(page), page.getByRole("button", { name: "Share" })])
        await expect.poll(() => isOnTop(button), name).toBe(true);
    }
    expect(edges.size).toBe(1);
  });

  test(`Share shows the link and the embed code without scrolling at ${size.width} px`, { tag: "@layout" }, async ({
    page,
    context,
  }) => {
    await context.grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.setViewportSize(size);
    await open(page, "service=redlock&scenario=clock-jump");
    const [share, dialog] = [page.getByRole("button", { name: "Share" }), page.getByRole("dialog")];
    await share.press("Enter");
    for (const [name, text] of [
      ["Copy link", "?service=redlock"],
      ["Copy code", '<lock-simulator service="redlock"'],
    ]) {
      const button = (await dialog.getByRole("button", { name }).elementHandle())!;
      await button.click();
      await expect.poll(() => button.textContent()).toBe("✓ Copied");
      expect(await page.evaluate(() => navigator.clipboard.readText())).toContain(text);
    }
    expect(
      await dialog.evaluate((box) => [box.scrollHeight - box.clientHeight, box.scrollWidth - box.clientWidth]),
    ).toEqual([0, 0]);
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await expect(share).toBeFocused();
  });
}

test("a tool that is on without a panel says so, and can be switched off there", async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 640 });
  await open(page);
  await toolsButton(page).click();
  expect(await axeViolations(page)).toEqual([]);
  await expect(page.locator("#tools-menu")).toBeInViewport({ ratio: 1 });
  await page.keyboard.press("Escape");
  for (const switchOn of [
    () => useTool(page, "Client view"),
    () => useTool(page, "Quiz"),

    async () => {
      await useTool(page, "Compare");
      await expect(page).toHaveURL(/compare/);
      await useTool(page, "Options");
    },
  ]) {
    await switchOn();
    const chip = page.getByRole("button", { name: /: switch off$/ });
    await expect(chip).toBeVisible();
    expect(await scrollsHorizontally(page)).toBe(false);
    await chip.press("Enter");
    await expect(page).toHaveURL(/\/locks\/$/);
    await expect(toolsButton(page)).toBeFocused();
  }
});

test("each of the four links, and Back, draws what its URL draws", async ({ page, context }) => {
  const fresh = await context.newPage();
  const expectPictureOfUrl = async () => {
    await fresh.goto(page.url());
    // A tall diagram takes its scale from its height, and is then laid out once more.
    await expect.poll(async () => (await pixels(page)) === (await pixels(fresh)), page.url()).toBe(true);
  };
  await open(page, "pause=20");
  for (const [name, verdict] of [
    ["Long pause", "B’s write is lost."],
    ["With fencing", "B’s write is safe."],
    ["Redlock’s clock jump", "A’s write is lost."],
    ["Short pause", "Nothing is lost."],
  ]) {
    await page.getByRole("link", { name }).click();
    await expect(caption(page)).toHaveText(verdict);
    await expect(page.locator(".experiments:visible [aria-current]")).toHaveText(name);
    await expectPictureOfUrl();
  }
  await controls(page).pause.fill("12");
  await page.goBack();
  await expect(controls(page).pause).toHaveValue("3");
  await expectPictureOfUrl();
});

test("after random changes of service and scenario, the diagram equals that of a reload", async ({ page, context }) => {
  test.slow();
  const [random, fresh, { service, scenario, pause }] = [seededRandom(1), await context.newPage(), controls(page)];
  await open(page);
  for (let change = 0; change < 24; change++) {
    if (change % 4 === 0 && (await pause.isVisible())) await pause.fill(`${2 + random(12)}`);
    const menu = random(2) ? service : scenario;
    await menu.selectOption({ index: random(await menu.locator("option").count()) });
    await fresh.goto(page.url());
    for (const tab of [page, fresh]) await expect(caption(tab)).not.toContainText("…");
    await expect.poll(async () => (await pixels(page)) === (await pixels(fresh)), page.url()).toBe(true);
  }
});

test("compare-and-set is an option that the sentence names, and Fencing replaces it", async ({ page }) => {
  await open(page);
  await useTool(page, "Options");
  await page.getByRole("combobox", { name: "Storage check", exact: true }).selectOption("compare-and-set");
  await expect(page.locator(".run .sentence")).toContainText("The storage uses compare-and-set.");
  await controls(page).fencing.press("Space");
  await expect(page).toHaveURL(/\?storage=fencing$/);
});

test("typing takes effect without rewriting the field, and an invalid end restores the earlier value", async ({
  page,
}) => {
  await open(page);
  const { pause } = controls(page);
  await pause.click();
  await page.keyboard.type("2.05");
  await expect(page).toHaveURL(/\?pause=2\.05$/);
  await page.keyboard.type("x\n");
  await expect(page.getByRole("alert")).toContainText("Using 8 s.");
  await expect(page).toHaveURL(/\/locks\/$/);
});

test("a field accepts local spellings of a number", async ({ page }) => {
  await open(page);
  const { pause } = controls(page);
  for (const [typed, seconds] of [
    ["2,5 s", "2.5"],
    ["１２", "12"],
    ["3。5", "3.5"],
    ["4，5", "4.5"],
  ]) {
    await pause.fill(typed);
    await pause.press("Enter");
    await expect(pause).toHaveValue(seconds);
    expect(new URL(page.url()).search).toBe(`?pause=${seconds}`);
  }
});

test("a field in Options keeps the focus when its value makes another option relevant", async ({ page }) => {
  await open(page);
  await useTool(page, "Options");
  await page.getByRole("textbox", { name: "Jitter" }).click();
  await page.keyboard.type("125", { delay: 50 });
  await expect(page).toHaveURL(/\?jitter=125$/);
  await page.keyboard.press("Escape");
  await expect(toolsButton(page)).toBeFocused();
});

test("Embed in the navigation carries the run to the guide's menu of sites", async ({ page }) => {
  await open(page);
  await controls(page).fencing.click();
  await page.getByRole("link", { name: "Embed", exact: true }).click();
  await expect(page.frameLocator("#your-figure iframe").locator(".cap")).toHaveText("B’s write is safe.");
  await expect(page.locator("#your-figure")).toBeInViewport({ ratio: 0.8 });
  await page.getByRole("combobox", { name: "Embed in" }).selectOption("an iframe");
  await expect(page.getByRole("textbox", { name: "Embed code" })).toHaveValue(/^<iframe src=".*v1\/\?storage=fencing"/);
});

test("a panel is beside the diagram on a laptop, and a phone pins at most half of its screen", {
  tag: "@layout",
}, async ({ page }) => {
  await open(page, "service=redlock&scenario=clock-jump&clients=5");
  await useTool(page, "Options");
  const panel = page.getByRole("region", { name: "Options" });
  const [left, right] = [(await diagram(page).boundingBox())!, (await panel.boundingBox())!];
  expect(right.x).toBeGreaterThan(left.x + left.width);
  expect(right.height).toBeGreaterThan(500);
  await page.setViewportSize(WINDOWS.phone);
  await panel.getByRole("textbox").last().focus();
  await expect
    .poll(() => page.locator(".views").evaluate((views) => Math.floor(views.getBoundingClientRect().bottom)))
    .toBeLessThanOrEqual(WINDOWS.phone.height / 2);
});

test("leaving the client view continues at the pause instead of replaying the run", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "scenario=check-pause&client-view=on");
  await page.getByRole("button", { name: "Show what really happened" }).click();
  await expect(caption(page)).toContainText("pauses", { timeout: 1_500 });
});

test("a safe run and a failing run look identical in the client view", async ({ page }) => {
  const snapshot = async (query: string) => {
    await open(page, query);
    await useTool(page, "Client view");
    await expect(caption(page)).toHaveText("To A, everything looks fine.");
    return {
      text: await page.locator("body").innerText(),
      aria: await page.locator("#simulator").ariaSnapshot(),
      diagram: await pixels(page),
    };
  };
  expect(await snapshot("service=redis&pause=3")).toEqual(await snapshot("service=redis&pause=9"));
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Show what really happened" }).click();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect(page.getByRole("button", { name: "Client view: switch off" })).toBeHidden();
});

test("a panel never covers the result, however far it is scrolled", { tag: "@layout" }, async ({ page }) => {
  for (const size of COMMON_WINDOWS) {
    await page.setViewportSize(size);
    for (const name of ["Compare", "Faults", "Options"]) {
      await open(page, "pause=9");
      await useTool(page, name);
      await expect(page.getByRole("region", { name }).getByRole("combobox").first()).toBeVisible();
      const last = page.getByRole("region", { name }).locator(":is(select, input, button):enabled:visible").last();
      await last.focus();
      // A phone has room to pin only the diagram.
      const verdict =
        size === WINDOWS.phone ? [page.locator(".views")] : [caption(page), page.locator("[data-id=play]")];
      for (const part of [...verdict, last]) {
        expect(await isOnTop(part), `${name} at ${size.width} px`).toBe(true);
      }
    }
  }
});

test("each panel is visible together with the diagram on a phone", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  for (const name of ["Compare", "Faults", "Options"]) {
    await open(page);
    await useTool(page, name);
    const controls = page.getByRole("region", { name }).locator(":is(select, input):visible");
    await expect(controls.first()).toBeInViewport();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
    await controls.last().focus();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
  }
});

test("the diagram stays in view at the last step", { tag: "@layout" }, async ({ page }) => {
  for (const size of COMMON_WINDOWS) {
    await page.setViewportSize(size);
    await open(page);
    const last = page.locator(".log button").last();
    await last.click();
    await expect(last).toBeInViewport();
    await expect(diagram(page)).toBeInViewport({ ratio: 0.99 });
  }
});

test("a quiz hides spoilers, locks the controls and grades the answer", async ({ page }) => {
  await open(page, "work=1");
  await useTool(page, "Quiz");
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
  await expect(page.locator(".explanation")).toHaveText(
    "“Both” is incorrect. The answer is “A’s data”. Client A wrote last, without having read B’s data.",
  );
  await open(page, "quiz=stored");
  await page.getByRole("button", { name: "A’s data" }).click();
  await expect(page.locator(".explanation")).toContainText("Correct.");
  await expect(toolsButton(page)).toBeVisible();
});

test("the prerendered run does not reveal the answer while a quiz loads", async ({ page }) => {
  await blockRequests(page, "**/*_bg.wasm");
  await page.goto("./?quiz=stored", { waitUntil: "domcontentloaded" });
  await expect(caption(page)).toContainText("Loading");
  await expect(page.locator(":is(.prerendered, .log, #services):visible")).toHaveCount(0);
});

test("keys step through the slides of the page's own run", async ({ page }) => {
  const errors = collectErrors(page);
  await open(page);
  await useTool(page, "Present");
  await expect(caption(page)).toContainText("Each client reads");
  const keys = ["Space", "PageDown", "ArrowRight", "ArrowDown"];
  for (const key of [...keys, ...keys, "PageDown"]) await page.keyboard.press(key);
  await expect(caption(page)).toHaveText("B’s write is lost.");
  expect(await axeViolations(page)).toEqual([]);
  await page.keyboard.press("PageDown");
  await expect(page).toHaveURL(/\?present=on$/);
  await page.keyboard.press("PageUp");
  await expect(caption(page)).toContainText("Client A writes back");
  await page.keyboard.press("Escape");
  await expect(toolsButton(page)).toBeFocused();
  await expect(page.locator(".toolbar")).toBeVisible();

  await open(page, "work=1&quiz=stored&present=on");
  for (const key of [...keys, ...keys, ...keys]) await page.keyboard.press(key);
  await expect(caption(page)).toHaveText("What will be stored?");
  expect(errors).toEqual([]);
});

test("a slide's caption stays in view below the tallest diagram", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "present=on&service=redlock&nodes=7&clients=5&scenario=clock-jump");
  await expect(diagram(page)).toBeInViewport({ ratio: 1 });
  await expect(caption(page)).toBeInViewport({ ratio: 1 });
});

test("on a 640 x 360 slide, the verdict is beside the diagram and both are in view", { tag: "@layout" }, async ({
  page,
}) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page, "present=on");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  const [stage, strip] = await Promise.all([".diagram", ".strip"].map((it) => page.locator(it).boundingBox()));
  expect(strip!.x).toBeGreaterThanOrEqual(stage!.x + stage!.width);
  for (const part of [diagram(page), caption(page)]) await expect(part).toBeInViewport({ ratio: 0.99 });
});

test("in a low window, Quiz brings its question into view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize(WINDOWS.landscape);
  await open(page);
  await useTool(page, "Quiz");
  await expectStageToFit(page);
});

test("the arrow keys reach every workload without closing the Tools menu", async ({ page }) => {
  await open(page);
  await toolsButton(page).click();
  await page.getByLabel("Workload", { exact: true }).focus();
  for (const workload of ["cron", "leader"]) {
    await page.keyboard.press("ArrowDown");
    await expect(page).toHaveURL(new RegExp(`workload=${workload}`));
  }
  await expect(page.locator("#tools-menu")).toBeVisible();
});

test("at 200 % zoom, Play and its caption stay in view", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await open(page);
  await page.locator("[data-id=play]").press("Enter");
  await expect(caption(page)).toContainText("Client A acquires");
  await expect(caption(page)).toBeInViewport({ ratio: 0.9 });
  await expect(page.locator("[data-id=play]")).toBeInViewport();
});
