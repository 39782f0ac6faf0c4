// The exercises, solved as a student would.

import { expect, test, type Locator, type Page } from "@playwright/test";
import { axe, complaints, open, says, scrollsSideways } from "../simulator";

/** The role and the name of a control, and the value to give it. Of several controls, the last counts. */
type Action = ["button" | "checkbox" | "textbox" | "combobox", string, string?];

const ADD: Action = ["button", "Add a fault"];
const lasts = (seconds: string): Action => ["textbox", "How long, in seconds", seconds];
const at = (seconds: string): Action => ["textbox", "When, in seconds", seconds];
const what = (words: string): Action => ["combobox", "What happens", words];
const FAILOVER: Action[] = [ADD, ["combobox", "Who", "The lock service"], ["combobox", "When it begins", "as soon as A has the lock"]];

const SOLUTIONS: Action[][] = [
  [lasts("8")],
  [["combobox", "When it begins", "just before A writes"], lasts("8")],
  [ADD, what("has its data held up")],
  [["textbox", "Lease", "19"]],
  [lasts("5.2")],
  [["checkbox", "Clients send their token with reads too"]],
  FAILOVER,
  [ADD, what("cannot reach server 1"), at("0"), ADD, ["combobox", "Who", "Server 2"], what("dies, and forgets its locks"), at("0.1"), lasts("0.1")],
  [...FAILOVER, ["button", "It cannot be done"]],
  FAILOVER,
  [["combobox", "Who", "B"], at("0"), lasts("12")],
  [what("hangs in its work for good")],
  [["button", "Remove this fault"], ADD, at("9")],
];

async function byTouch(control: Locator, [role, , value]: Action) {
  // A phone opens a list of its own, which a test cannot touch.
  await control.tap({ trial: role === "combobox" });
  if (role === "combobox") await control.selectOption({ label: value });
  if (role === "textbox") {
    await control.fill(value!);
    await control.page().locator("#task").tap();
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

async function solveAll(page: Page, use: typeof byTouch) {
  // Some answers take a search of a million runs.
  test.setTimeout(600_000);
  const patiently = expect.configure({ timeout: 200_000 });
  const heard = complaints(page);
  const act = (action: Action) => use(page.getByRole(action[0], { name: action[1] }).last(), action);
  await page.goto("exercises.html");
  await expect(page.locator(".exercise nav button")).toHaveCount(SOLUTIONS.length);
  for (const [index, actions] of SOLUTIONS.entries()) {
    if (index > 0) {
      await act(["button", "Next exercise"]);
      await expect(page.locator("#task")).toBeFocused();
    }
    await patiently(says(page)).toContainText("Not yet.");
    await expect(page.locator(".notice:visible")).toHaveCount(0);
    await act(["button", "Hint"]);
    await expect(page.locator(".hints li")).toHaveCount(1);
    for (const action of actions) await act(action);
    await patiently(says(page)).toHaveText(/^(Solved|Not yet)/);
    await expect(says(page), page.url()).toContainText("Solved.");
    if (page.url().includes("impossible")) await expect(page.getByText("At most two faults are added")).toBeVisible();
    expect(await axe(page), page.url()).toEqual([]);
    expect(await scrollsSideways(page), page.url()).toBe(false);
  }
  const links = await page.getByRole("textbox", { name: "Each solution is a link" }).inputValue();
  expect(links.trim().split("\n")).toHaveLength(SOLUTIONS.length);
  expect(links).toContain(page.url());
  expect(heard).toEqual([]);
}

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test("every exercise can be solved by touch, and the browser remembers it", async ({ page }) => {
    await solveAll(page, byTouch);
    await page.goto("exercises.html");
    await expect(page.locator("nav .solved")).toHaveCount(SOLUTIONS.length);
  });
});

test("every exercise can be solved by keyboard, in the dark and without storage", async ({ page }) => {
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

test("a teacher opens a link and sees its grade, or what is wrong with it", { tag: "@smoke" }, async ({ page }) => {
  await page.goto("exercises.html?exercise=5&storage=fencing&pause=5.2");
  await expect(says(page)).toHaveText("Solved. A’s data is lost.");
  await expect(page.locator("nav .solved")).toHaveCount(0);
  await page.goto("exercises.html?exercise=5&pause=5.2");
  await expect(page.locator(".why")).toHaveText("storage=any: this exercise locks storage at fencing.");
  await page.getByRole("button", { name: "Start again" }).click();
  await expect(says(page)).toHaveText("Not yet. B’s data is safe.");
  await expect(page.getByRole("slider")).toHaveCount(2);
  await page.goto("exercises.html?exercise=77");
  await expect(page.getByText("exercise=77 is not possible")).toBeVisible();
});

test("the exercises are not in the first download", async ({ page, request }) => {
  await open(page);
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  expect(loaded.join()).toContain(".wasm");
  for (const url of ["./", ...loaded]) expect((await (await request.get(url)).body()).includes("Break the fence"), url).toBe(false);
});
