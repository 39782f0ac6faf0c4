// Breaking machines while the clock runs. What each action does is tested natively.
import { expect, type Page, test } from "@playwright/test";
import {
  axeViolations,
  COMMON_WINDOWS,
  caption,
  collectErrors,
  diagram,
  expectStageToFit,
  expectToFit,
  open,
  scrollsHorizontally,
  stepLog,
  useTool,
  WINDOWS,
} from "../simulator";
import { installTranslator, unmarkedText } from "../translator";

const PLAYED = "scenario=custom&work=3";

const button = (page: Page, name: string | RegExp) =>
  page.locator("#simulator").getByRole("button", { name, exact: true }).filter({ visible: true });
const machine = (page: Page, name: string) => button(page, `${name}: actions`);
const faults = (page: Page) => new URL(page.url()).searchParams.get("faults") ?? "";

/** Opens a page whose clock does not advance, because the tests step from caption to caption. */
async function openStill(page: Page, url: string) {
  await page.addInitScript(() => {
    // The first playback frame and all later ones then take no time.
    const now = performance.now.bind(performance);
    performance.now = () => now() / 1e6;
  });
  await page.goto(url);
  await expect(page.locator(".actions-slot style")).toBeAttached();
}

/** Selects a machine, presses an action, and waits for its link. */
async function act(page: Page, name: string, action: RegExp) {
  const before = await page.evaluate(() => history.state ?? 0);
  await machine(page, name).click();
  await page.locator(".selection").getByRole("button", { name: action }).click();
  await expect.poll(() => page.evaluate(() => history.state)).toBe(before + 1);
}

async function stepTo(page: Page, text: string) {
  for (let steps = 0; !(await caption(page).innerText()).includes(text); steps++) {
    expect(steps, await caption(page).innerText()).toBeLessThan(20);
    await button(page, "Next").click();
  }
}

const layout = (page: Page) =>
  page.evaluate(() =>
    [".stage-controls", ".views", ".play"].map((selector) => {
      const { top, height } = document.querySelector(selector)!.getBoundingClientRect();
      return [top, height].map(Math.round);
    }),
  );

for (const size of COMMON_WINDOWS) {
  test(`two taps break a machine and one ends the fault, and nothing moves at ${size.width} px`, {
    tag: "@layout",
  }, async ({ page }) => {
    const errors = collectErrors(page);
    await page.setViewportSize(size);
    await openStill(page, `./?service=redlock&${PLAYED}`);
    await expect(caption(page)).toHaveText(/Tap a machine to break it\.$/);
    await machine(page, "Lock service").click({ position: { x: 8, y: 8 } });
    await button(page, "redis 3").click();
    await expect(page.locator(".selection")).toContainText("Redis 3, at 0.");
    for (const offered of await page.locator(".selection button").all()) {
      await expectToFit(offered);
      const { width, height } = (await offered.boundingBox())!;
      expect(Math.min(width, height)).toBeGreaterThanOrEqual(24);
    }
    const before = await layout(page);

    await button(page, /^Crash/).click();
    await expect(caption(page)).toContainText("still has four of five keys");
    await act(page, "Client B", /^Disconnect/);
    await act(page, "Client A", /^Pause A/);
    await expectStageToFit(page);
    await expect(stepLog(page)).toBeHidden();
    await expect(page.locator(".sentence")).not.toContainText(/A pauses for \d/);
    expect(await layout(page)).toEqual(before);

    await button(page, /^Resume A/).press("Enter");
    await expect(caption(page)).toContainText("Client A resumes");
    await expect(button(page, /^Reconnect B/)).toBeVisible();
    expect(faults(page)).toMatch(/^crash:redis3:[\d.]+,partition:B-service:[\d.]+,pause:A:[\d.]+:0\.\d+$/);
    expect(errors).toEqual([]);
  });
}

test("two leaders crash, Undo and Back take that back, and the link is the run that was played", async ({ page }) => {
  await openStill(page, "./?workload=leader&scenario=crash");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("you break things");
  await act(page, "Client A", /^Crash A/);
  await stepTo(page, "Client B goes on leading");
  await act(page, "Client B", /^Crash B/);
  await button(page, "Undo").click();
  await expect(caption(page)).toHaveText("Client B goes on leading.");
  expect(faults(page)).toMatch(/^crash:A:[\d.]+$/);

  await act(page, "Client B", /^Crash B/);
  await button(page, "Skip to the end").click();
  await expect(caption(page)).toHaveText(/^No leader twice/);
  const [link, log] = [page.url(), await stepLog(page).textContent()];
  await page.goBack();
  await expect(caption(page)).toHaveText("Client B goes on leading.");
  await page.goto(link);
  await expect(stepLog(page)).toHaveText(log!);
  await expect(page.locator(".notice:visible")).toHaveCount(0);
});

test("Share has the finished run and then returns, and a link without faults that is not the preset has its verdict", async ({
  page,
}) => {
  await openStill(page, `./?${PLAYED}`);
  await act(page, "Client A", /^Pause A/);
  await button(page, "Share").click();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await page.keyboard.press("Escape");
  await expect(button(page, /^Resume A/)).toBeVisible();
  await expect(caption(page)).toContainText("Client A is paused");
  await page.goto("./?scenario=custom&work=8&renew=off");
  await expect(page.locator(".actions-slot style")).toBeAttached();
  await expect(caption(page)).toHaveText(/is lost\.$/);
});

test("the tab keeps the settings, a double click acts once, and a run that is over offers its outcome", async ({
  page,
}) => {
  await openStill(page, "./?service=zookeeper&storage=fencing");
  const tab = page.getByRole("link", { name: "You break things" }).filter({ visible: true });
  await tab.click();
  await machine(page, "Client A").click();
  expect(page.url()).toMatch(/service=zookeeper.*storage=fencing/);
  await button(page, /^Crash A/).dblclick({ delay: 50 });
  await stepTo(page, "No client has anything left to do");
  await expect(tab).toHaveAttribute("aria-current", "true");
  await button(page, "Show the outcome").click();
  await expect(caption(page)).toHaveText(/^A’s update never happens/);
});

test("a second row of actions can be pressed at 320 px", async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 568 });
  await openStill(page, `./?service=redlock&clients=3&${PLAYED}`);
  await machine(page, "Lock service").click({ position: { x: 8, y: 8 } });
  await button(page, "redis 5").click();
  await button(page, "Cancel").click();
  await expect(caption(page)).toContainText("Tap a machine");
});

test("Play lets a job go on after the clock has stopped", async ({ page }) => {
  await openStill(page, `./?workload=cron&${PLAYED}`);
  await expect(caption(page)).toContainText("Tap a machine");
  await stepTo(page, "is running job 2");
  await button(page, "Play").click();
  await expect(caption(page)).toHaveText("The clock runs on.");
  await stepTo(page, "is running job 3");
});

test("a click on a lane of a finished run puts the playhead there, and More opens the editor", async ({ page }) => {
  await page.setViewportSize(WINDOWS.laptop);
  await openStill(page, "./");
  const { width, height } = (await diagram(page).boundingBox())!;
  await diagram(page).click({ position: { x: width * 0.3, y: height * 0.46 } });
  await expect(page.locator(".selection")).toContainText(/Client B, at [12]/);
  await button(page, "More").click();
  await expect(page.locator(".faults li:visible")).toHaveCount(2);
  expect(faults(page)).toMatch(/^pause:A:work~0\.25:8,pause:B:[12]/);
});

test("an action during Pause A yourself keeps the pause open, and Undo returns to it", async ({ page }) => {
  await openStill(page, "./");
  await button(page, /^Pause A yourself/).click();
  await machine(page, "Client B").click();
  await button(page, /^Crash B/).click();
  await expect.poll(() => faults(page)).toMatch(/^pause:A:work~0\.25:[\d.]+,crash:B:0\.4$/);
  await button(page, "Undo").click();
  await expect(page.locator("[data-id=next]")).toContainText("Resume A");
  await expect(page.locator(".cards")).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect.poll(() => page.evaluate(() => [history.state ?? 0, location.search])).toEqual([0, ""]);
});

test("the keyboard reaches the actions of a run without cards, and a 17th fault is refused", async ({ page }) => {
  const many = Array.from({ length: 16 }, () => "jump:service:0:1").join(",");
  await openStill(page, `./?${PLAYED}&clients=4&faults=${many}&t=1`);
  await machine(page, "Client D").press("Enter");
  await expect(button(page, /^Pause D/)).toBeFocused();
  expect(await axeViolations(page)).toEqual([]);
  await page.keyboard.press("Enter");
  await expect(page.getByRole("alert")).toHaveText("A run can have at most 16 faults.");
  await page.keyboard.press("Escape");
  await expect(machine(page, "Client D")).toBeFocused();
});

test("a played run has no accessibility violations, and is offered once both writes are safe", async ({ page }) => {
  await open(page, "storage=fencing&retry-work=on");
  for (const name of ["Play", "Skip to the end", "Break things yourself"]) await button(page, name).click();
  await expect(caption(page)).toContainText("Tap a machine");
  await expect(page.locator(".cards")).toBeVisible();
  expect(await axeViolations(page)).toEqual([]);
});

test("the actions work at 320 px, with reduced motion and on a translated page", async ({ page }) => {
  const errors = collectErrors(page);
  await page.setViewportSize({ width: 320, height: 568 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  await installTranslator(page, "fonts");
  await openStill(page, `./?${PLAYED}`);
  await page.locator(".cards .machine[data-id='Client A']").click();
  for (const offered of await page.locator(".selection button").all()) await expectToFit(offered);
  expect(await scrollsHorizontally(page)).toBe(false);

  await page.locator(".selection .action").first().click();
  await expect.poll(() => faults(page)).toMatch(/^pause:A:/);
  await expect.poll(() => unmarkedText(page)).toContain("Resume A");
  await page.locator("[data-id=opposite]").click();
  await expect.poll(() => unmarkedText(page)).toContain("Client A resumes");
  expect(errors).toEqual([]);
});

test("a figure has the actions only with act, and keeps its height", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 360, height: 900 });
  await openStill(page, `v1/?${PLAYED}&controls=act`);
  await expect(caption(page)).toContainText("Tap a machine");
  const box = await page.locator("#simulator").boundingBox();
  await machine(page, "Client A").click();
  await button(page, /^Disconnect/).click();
  await expect(caption(page)).toContainText("is partitioned from etcd");
  expect(await page.locator("#simulator").boundingBox()).toEqual(box);
  await button(page, "Undo").click();
  await expect(caption(page)).toContainText("Tap a machine");

  await page.goto(`v1/?${PLAYED}&t=1`);
  await expect(diagram(page)).toBeVisible();
  await expect(page.locator(".actions-slot, .machine")).toHaveCount(0);
});

test("on a phone, a fault's row, the verdict and a pinned marker's step stay in view", async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  await open(page, "scenario=custom&faults=pause:A:0.3:8");
  await page.evaluate(() => scrollTo(0, 900));
  await page.locator(".marker-button").first().dispatchEvent("click");
  await expectToFit(page.locator(".marker-step"));

  await useTool(page, "Faults");
  await page.getByRole("combobox", { name: "Fault target" }).selectOption("The lock service");
  await expect(page.locator(".repeated-verdict")).toHaveText("Nothing is lost.");
  for (const part of [".faults > li:first-child", ".repeated-verdict"]) await expectToFit(page.locator(part));
});
