// The embeddable figure page, opened directly.

import { expect, type Page, test } from "@playwright/test";
import { axeViolations, collectErrors, scrollsHorizontally } from "../simulator";

const caption = (page: Page) => page.locator(".cap");
const diagram = (page: Page) => page.locator(".diagram canvas");

/** Collects the names of the files that a page requests. */
function collectRequestedFiles(page: Page): string[] {
  const names: string[] = [];
  page.on("request", (request) => names.push(new URL(request.url()).pathname.split("/").at(-1)!));
  return names;
}

test("a prerendered figure stays static until clicked, then starts without layout shift", async ({ page }) => {
  const errors = collectErrors(page);
  const files = collectRequestedFiles(page);
  await page.setViewportSize({ width: 700, height: 600 });
  await page.goto("v1/");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await page.mouse.move(100, 100);
  await page.mouse.wheel(0, 10);
  await page.waitForLoadState("networkidle");
  expect(files).not.toContain("program.js");
  const captionTop = async () => (await page.locator(".strip").boundingBox())!.y;
  const before = await captionTop();
  await page.getByRole("button", { name: "Play" }).click();
  await expect(caption(page)).toContainText("Client A acquires", { timeout: 20_000 });
  await expect(diagram(page)).toBeVisible();
  expect(await captionTop()).toBe(before);
  expect(errors).toEqual([]);
});

for (const width of [320, 360, 480, 620, 630, 700, 1080]) {
  test(`prerendered runs are at most 420 px tall (440 px if very narrow) at a width of ${width} px, before and after the app starts`, {
    tag: "@layout",
  }, async ({ page }) => {
    await page.setViewportSize({ width, height: 700 });
    const height = () => page.evaluate(() => Math.ceil(document.documentElement.getBoundingClientRect().height));
    for (const run of [
      "",
      "storage=fencing",
      "service=redlock&scenario=clock-jump",
      "quiz=stored",
      "service=redis&quiz=holder",
    ]) {
      await page.goto(`v1/?${run}`);
      await expect(caption(page)).not.toBeEmpty();
      const serverLanes = run.includes("redlock") ? 60 : 0;
      expect(await height(), run).toBeLessThanOrEqual((width < 360 ? 440 : 420) + serverLanes);
      expect(await scrollsHorizontally(page), run).toBe(false);
    }
    await caption(page).click();
    await expect(diagram(page)).toBeVisible();
    expect(await height()).toBeLessThanOrEqual(width < 360 ? 440 : 420);
    expect(await scrollsHorizontally(page)).toBe(false);
  });
}

test("a figure shows its explanation on a phone, shows the premise with a quiz, and fills a slide", async ({
  page,
}) => {
  await page.setViewportSize({ width: 390, height: 500 });
  await page.goto("v1/");
  await expect(page.getByText("Client A read the file before B wrote.")).toBeVisible();
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.goto("v1/?quiz=stored");
  await expect(page.locator(".explanation")).toContainText("Each client reads the file");
  const { x, width } = (await page.locator(".prerendered:visible text").last().boundingBox())!;
  expect(x + width, "right edge of the diagram's last label").toBeGreaterThan(1_000);
});

test("a run that is not prerendered starts the app immediately", async ({ page }) => {
  await page.goto("v1/?pause=3");
  await expect(diagram(page)).toBeVisible();
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

test("durations are editable by default, and the controls key changes what is editable", async ({ page }) => {
  const controls = page.locator(".sentence :is(select, input)");
  await page.goto("v1/");
  await expect(controls).toHaveCount(2);
  await page.getByRole("textbox", { name: "Fault duration in seconds" }).fill("3");
  await page.keyboard.press("Enter");
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await expect(page).toHaveURL(/\?pause=3$/);
  await page.goto("v1/?controls=none");
  await expect(page.locator(".sentence")).toHaveText(/A has a lease of 5 s and pauses for 8 s\./);
  await expect(controls).toHaveCount(0);
  await page.goto("v1/?controls=service,storage:locked,pause");
  await expect(page.getByRole("combobox")).toHaveCount(1);
  await expect(page.locator(".sentence")).toContainText("The storage checks nothing.");
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(page).toHaveURL(/service=redis/);
});

test("only an offered duration has a handle, and Reset restores the author's run", { tag: "@smoke" }, async ({
  page,
}) => {
  await page.goto("v1/?pause=3&renew=off&controls=pause");
  const reset = page.getByRole("button", { name: "Reset" });
  await expect(page.getByRole("slider")).toHaveAccessibleName("Duration of the fault");
  await expect(page.getByRole("button")).toHaveAccessibleName("Play");
  for (let presses = 0; presses < 4; presses++) await page.getByRole("slider").press("PageUp");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await reset.click();
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await expect(page).toHaveURL(/\?pause=3&renew=off&controls=pause$/);
  await expect(reset).toBeHidden();
});

for (const pointer of ["mouse", "touch"]) {
  test(`the first drag by ${pointer} on a prerendered figure starts the app and continues in it`, async ({
    page,
    context,
  }) => {
    await page.setViewportSize({ width: 390, height: 600 });
    await page.goto("v1/");
    const { x, y } = (await page.locator("rect[data-handle=pause]:visible").boundingBox())!;
    const devtools = await context.newCDPSession(page);
    const touch = (type: "touchStart" | "touchMove", left: number) =>
      devtools.send("Input.dispatchTouchEvent", { type, touchPoints: [{ x: left, y: y + 14 }] });
    const move = (left: number) => (pointer === "mouse" ? page.mouse.move(left, y + 14) : touch("touchMove", left));
    await (pointer === "mouse" ? move(x + 14).then(() => page.mouse.down()) : touch("touchStart", x + 14));
    await move(x - 20);
    await expect(page).toHaveURL(/pause=/);
    await move(x - 190);
    await expect(caption(page)).toHaveText("Nothing is lost.");
  });
}

test("a figure shows exactly the settings that its author offers, and can always leave the client view", async ({
  page,
}) => {
  const controls = page.locator(":is(input, select, button):not(.play):visible");
  for (const [query, name] of [
    ["controls=storage", "Fencing"],
    ["controls=check", /check their lease/],
    ["client-view=on&controls=none", /^Show what really happened/],
  ] as const) {
    await page.goto(`v1/?${query}`);
    await expect(controls).toHaveAccessibleName(name);
  }
  await page.goto("v1/?service=redis&controls=storage");
  await page.getByRole("combobox", { name: "Storage check" }).selectOption("compare-and-set");
  await expect(caption(page)).toHaveText("B’s write is safe.");
});

test("a figure names the granted lease if it differs, and does not repeat a setting that has a control", async ({
  page,
}) => {
  await page.goto("v1/?lease=2.5&check=on&controls=check");
  await expect(page.locator(".sentence")).toHaveText(
    "Client A has a lease of 2.5 s (etcd grants 3 s) and pauses for 8 s.",
  );
});

test("the next button is opt-in, and neither starts over nor changes a locked key", async ({ page }) => {
  await page.goto("v1/?controls=next");
  await page.getByRole("button", { name: "Protect B’s write" }).click();
  await expect(page).toHaveURL(/storage=fencing/);
  for (const query of ["storage=conditional&controls=next", "controls=storage:locked,next"]) {
    await page.goto(`v1/?${query}`);
    await expect(diagram(page)).toBeVisible();
    await expect(page.locator(".next-btn")).toBeHidden();
  }
});

test("a figure can include the simulator's steps and tools", async ({ page }) => {
  const errors = collectErrors(page);
  await page.goto("v1/?controls=pause,steps,tools");
  await page.getByRole("button", { name: "Steps" }).click();
  await expect(page.locator(".log li").first()).toBeVisible();
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByRole("textbox", { name: "Link to this run" })).toBeVisible();
  expect(errors).toEqual([]);
});

for (const { query, question, wrong, correct, verdict } of [
  {
    query: "quiz=stored",
    question: "What will be stored?",
    wrong: "B’s data",
    correct: "A’s data",
    verdict: "B’s write is lost.",
  },
  {
    query: "quiz=holder",
    question: "Who holds the lock now?",
    wrong: "A",
    correct: "Nobody",
    verdict: "B’s write is lost.",
  },
]) {
  test(`the quiz “${question}” hides the outcome until it is answered`, async ({ page }) => {
    await page.goto(`v1/?${query}`);
    await expect(caption(page)).toHaveText(question);
    expect(await page.locator("body").innerText()).not.toContain("lost.");
    const answer = (name: string) => page.getByRole("button", { name, exact: true });
    await answer(wrong).click();
    await expect(caption(page)).toHaveText(verdict, { timeout: 20_000 });
    await expect(page.locator(".explanation")).not.toContainText("Correct");
    await page.goto(`v1/?${query}`);
    await answer(correct).click();
    await expect(page.locator(".explanation")).toContainText("Correct. ", { timeout: 20_000 });
    await expect(page).toHaveURL(/\/v1\/$/);
  });
}

test("playback stops at a quiz question", async ({ page }) => {
  await page.goto("v1/?quiz=stored");
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await expect(page.getByRole("button", { name: "Skip to the end" })).toBeVisible();
  await expect(caption(page)).toHaveText("What will be stored?", { timeout: 20_000 });
  await page.keyboard.press("ArrowRight");
  await expect(caption(page)).toHaveText("What will be stored?");
});

test("the arrow link opens the same run and quiz in the full simulator", async ({ page, context }) => {
  for (const query of ["service=redis", "quiz=holder"]) {
    await page.goto(`v1/?${query}`);
    const newPage = context.waitForEvent("page");
    await page.getByRole("link", { name: "Open this run in the full simulator" }).click();
    const simulator = await newPage;
    await expect(simulator).toHaveURL(new RegExp(`/locks/\\?${query}$`));
    await simulator.close();
  }
});

test("if the app fails to load, the prerendered figure remains and a button retries", async ({ page }) => {
  await page.route("**/program.js", (route) => route.abort());
  await page.goto("v1/");
  await caption(page).click();
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await expect(page.locator(".prerendered:visible svg")).toBeVisible();
  await page.goto("v1/?pause=3");
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await page.unroute("**/program.js");
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`no axe violations in a figure when prerendered, with a quiz, or running, ${colorScheme} theme`, async ({
    page,
  }) => {
    await page.emulateMedia({ colorScheme });
    for (const query of ["", "quiz=stored"]) {
      await page.goto(`v1/?${query}`);
      await expect(caption(page)).not.toBeEmpty();
      expect(await axeViolations(page)).toEqual([]);
    }
    await caption(page).click();
    await expect(diagram(page)).toBeVisible();
    expect(await axeViolations(page)).toEqual([]);
  });
}
