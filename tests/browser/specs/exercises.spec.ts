// The exercises, solved through the UI as a student would solve them.

import { expect, type Locator, type Page, test } from "@playwright/test";
import { axeViolations, caption, collectErrors, open, scrollsHorizontally, WINDOWS } from "../simulator";

/** A control's role and name, and the value to enter. If several match, the last is used. */
type Action = ["button" | "checkbox" | "textbox" | "combobox", string, string?];

const ADD: Action = ["button", "Add a fault"];
const duration = (seconds: string): Action => ["textbox", "Duration in seconds", seconds];
const startTime = (seconds: string): Action => ["textbox", "Start time in seconds", seconds];
const faultType = (label: string): Action => ["combobox", "Fault type", label];
const FAILOVER: Action[] = [
  ADD,
  ["combobox", "Fault target", "The lock service"],
  ["combobox", "Fault start", "as soon as A holds the lock"],
];

const SOLUTIONS: Action[][] = [
  [duration("8")],
  [["combobox", "Fault start", "just before A writes"], duration("8")],
  [ADD, faultType("has its write delayed")],
  [["textbox", "Lease", "19"]],
  [duration("5.2")],
  [["checkbox", "Clients also send their token with reads"]],
  FAILOVER,
  [
    ADD,
    faultType("is partitioned from server 1"),
    startTime("0"),
    ADD,
    ["combobox", "Fault target", "Server 2"],
    faultType("crashes and loses its locks"),
    startTime("0.1"),
    duration("0.1"),
  ],
  [...FAILOVER, ["button", "This is impossible"]],
  FAILOVER,
  [["combobox", "Fault target", "Client B"], startTime("0"), duration("12")],
  [faultType("hangs during its work permanently")],
  [["button", "Remove this fault"], ADD, startTime("9")],
];

async function byTouch(control: Locator, [role, , value]: Action) {
  // Phones open a native picker, which the test cannot tap.
  await control.tap({ trial: role === "combobox" });
  if (role === "combobox") await control.selectOption({ label: value });
  if (role === "textbox") {
    await control.fill(value!);
    await control.page().locator("#title").tap();
  }
}

async function byKeyboard(control: Locator, [role, , value]: Action) {
  const { keyboard } = control.page();
  await expect(control).toBeVisible();
  while (!(await control.evaluate((it) => it === document.activeElement))) await keyboard.press("Tab");
  if (role === "textbox") await keyboard.type(`${value}\n`);
  else if (role !== "combobox") await keyboard.press("Space");
  else while ((await control.locator(":checked").textContent()) !== value) await keyboard.press("ArrowDown");
}

async function solveAll(page: Page, perform: typeof byTouch) {
  // Grading some answers requires searching a million runs.
  test.setTimeout(600_000);
  const slowExpect = expect.configure({ timeout: 200_000 });
  const errors = collectErrors(page);
  const act = (action: Action) => perform(page.getByRole(action[0], { name: action[1] }).last(), action);
  await page.goto("exercises.html");
  await expect(page.locator(".exercise nav button")).toHaveCount(SOLUTIONS.length);
  for (const [index, actions] of SOLUTIONS.entries()) {
    if (index > 0) {
      await act(["button", "Next exercise"]);
      await expect(page.locator("#title")).toBeFocused();
      // Hint takes the place of that button, so an immediate tap would be the second of a double tap.
      if (perform === byTouch) await page.waitForTimeout(500);
    }
    await slowExpect(caption(page)).toContainText("Not yet.");
    await expect(page.locator(".notice:not(.saving):visible")).toHaveCount(0);
    await act(["button", "Hint"]);
    await expect(page.locator(".hints li")).toHaveCount(1);
    for (const action of actions) await act(action);
    await slowExpect(caption(page)).toHaveText(/^(Solved|Not yet)/);
    await expect(caption(page), page.url()).toContainText("Solved.");
    if (page.url().includes("impossible")) await expect(page.getByText("At most two faults are added")).toBeVisible();
    expect(await axeViolations(page), page.url()).toEqual([]);
    expect(await scrollsHorizontally(page), page.url()).toBe(false);
  }
  const links = await page.getByRole("textbox", { name: "Each solution is a link" }).inputValue();
  expect(links.trim().split(" ")).toHaveLength(SOLUTIONS.length);
  expect(links).toContain(page.url());
  expect(errors).toEqual([]);
}

test.describe("on a phone", () => {
  test.use({ viewport: WINDOWS.phone, hasTouch: true });

  test("every exercise can be solved by touch, and progress is saved @wide", async ({ page }) => {
    await solveAll(page, byTouch);
    await page.goto("exercises.html");
    await expect(page.locator("nav .solved")).toHaveCount(SOLUTIONS.length);
  });
});

test("every exercise can be solved by keyboard, in the dark theme and without localStorage", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.addInitScript(() =>
    Object.defineProperty(window, "localStorage", {
      get() {
        throw new DOMException("denied", "SecurityError");
      },
    }),
  );
  await solveAll(page, byKeyboard);
});

test("a submitted link shows its grade or why it is invalid", async ({ page }) => {
  await page.goto("exercises.html?exercise=5&storage=fencing&pause=5.2");
  await expect(caption(page)).toHaveText("Solved. A’s write is lost.");
  await expect(page.locator("nav .solved")).toHaveCount(0);
  await page.goto("exercises.html?exercise=5&pause=5.2");
  await expect(page.locator(".grade-reason")).toHaveText(
    "storage=any: this exercise requires storage to be “fencing”.",
  );
  await page.getByRole("button", { name: "Start over" }).click();
  await expect(caption(page)).toHaveText("Not yet. B’s write is safe.");
  await expect(page.getByRole("slider")).toHaveCount(2);
  await page.goto("exercises.html?exercise=77");
  await expect(page.getByText("Invalid value for exercise: 77.")).toBeVisible();
});

test("the exercises are not part of the initial download", async ({ page, request }) => {
  await open(page);
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  expect(loaded.join()).toContain(".wasm");
  for (const url of ["./", ...loaded])
    expect((await (await request.get(url)).body()).includes("Break the fence"), url).toBe(false);
});

test("Escape does not close the fault editor of an exercise", async ({ page }) => {
  await page.goto("exercises.html?exercise=3");
  const add = page.getByRole("button", { name: "Add a fault" });
  await expect(add).toBeVisible();
  await page.keyboard.press("Escape");
  await add.click();
  await expect(page.getByRole("combobox", { name: "Fault type" })).toHaveCount(1);
});

test("the first exercise offers only the duration, and no claim once it is solved", async ({ page }) => {
  await page.goto("exercises.html?exercise=1");
  await expect(page.getByRole("slider")).toHaveAccessibleName("Duration: Client A pauses");
  await page.locator(".controls :is(input, select, button):visible").fill("8");
  await page.keyboard.press("Enter");
  await expect(caption(page)).toContainText("Solved.");
  await expect(page.getByRole("button", { name: "This is impossible" })).toBeHidden();
});
