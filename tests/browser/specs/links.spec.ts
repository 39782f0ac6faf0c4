// Links to which another site has added keys.

import { expect, type Page, test } from "@playwright/test";
import { blockRequests, caption, diagram, open, useTool, WINDOWS } from "../simulator";

const FOREIGN = "utm_source=a&utm_medium=b&fbclid=1&ref=a&zq7=lease&wombat&feed=rss&t=1700000000&t=7Zq-x&t=1.2.3&t=2n";
const notices = (page: Page) => page.locator(".notice:visible");

test.use({ viewport: WINDOWS.phone });

/** Returns the text and the position of everything that the page shows. */
const appearance = (page: Page) =>
  page.evaluate(() => ({
    text: document.body.innerText,
    boxes: [...document.querySelectorAll("body :is(h1, p, button, select, .diagram)")]
      .filter((part) => part.checkVisibility({ visibilityProperty: true }))
      .map((part) => part.getBoundingClientRect().toJSON()),
  }));

for (const [url, sign] of [
  ["./?", "canvas"],
  ["./?theme=dark", "canvas"],
  ["./?pause=3", "canvas"],
  ["learn.html?", "canvas"],
  ["learn.html?step=crash", "canvas"],
  ["exercises.html?", "canvas"],
  ["check.html?", "#paste"],
  ["check.html?library=redisson", "#answer h2"],
  ["embedding.html?", "textarea"],
])
  test(`${url} looks the same with foreign keys, before and after the app starts`, async ({ page }) => {
    const visit = async (link: string) => {
      const unblock = await blockRequests(page, "**/*.wasm");
      await page.goto(link);
      const before = await appearance(page);
      unblock();
      await expect(page.locator(`#simulator:not(.waiting) :is(${sign})`).first()).toBeVisible();
      await page.waitForLoadState("networkidle");
      await expect(page.getByText("What next?")).toHaveCount(0);
      return [before, await appearance(page)];
    };
    const bare = await visit(url);
    const [before, after] = await visit(`${url}&${FOREIGN}`);
    expect(before).toEqual(bare[0]);
    expect(after).toEqual(bare[1]);
    await expect(notices(page)).toHaveCount(0);
  });

test("a figure ends up the same with foreign keys", async ({ page }) => {
  const visit = async (link: string) => {
    await page.goto(link);
    await expect(diagram(page)).toBeVisible();
    return appearance(page);
  };
  expect(await visit(`v1/?pause=3&${FOREIGN}`)).toEqual(await visit("v1/?pause=3"));
});

test("a key of the simulator is foreign to the checker and the lesson", async ({ page }) => {
  await page.goto("check.html?present=1&map=1&t=x");
  await expect(page.locator("#answer h2")).toHaveText("How the check works");
  await page.goto("learn.html?map=1&t=x");
  await expect(diagram(page)).toBeVisible();
  await expect(page).toHaveURL(/learn\.html/);
  await expect(notices(page)).toHaveCount(0);
});

test("a typo and an invalid value still get their notices", async ({ page }) => {
  for (const [url, text] of [
    ["./?leese=4", "Unknown key: leese. Did you mean lease? Ignoring leese."],
    ["./?lease=0", "Invalid value for lease: 0."],
    ["v1/?pause=3&amp;lease=4", "Did you mean lease?"],
    ["learn.html?setp=crash", "Did you mean step?"],
    ["exercises.html?excercise=2", "Did you mean exercise?"],
    ["check.html?libary=redisson", "Did you mean library?"],
  ]) {
    await page.goto(`${url}&${FOREIGN}`);
    await expect(notices(page)).toContainText([text]);
    await expect(notices(page)).toHaveCount(1);
  }
});

test("the element reports every unknown attribute", async ({ page }) => {
  await page.goto("embedding.html");
  const figure = page.locator("#your-figure");
  await figure.evaluate((element) => element.setAttribute("wombat", "1"));
  await expect(figure.frameLocator("iframe").locator(".notice:visible")).toContainText("Unknown key: wombat.");
});

test("Share, the printed page, and the address after an edit have no foreign keys", async ({ page }) => {
  await open(page, `pause=3&${FOREIGN}`);
  await expect(page.locator(".printed")).toHaveText(/\/\?pause=3$/);
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByLabel("Link to this run")).toHaveValue(/\/\?pause=3$/);
  await expect(page.locator("dialog textarea")).not.toHaveValue(/utm|wombat/);
  await page.keyboard.press("Escape");
  await page.getByRole("switch").click();
  await expect(page).toHaveURL(/\/\?storage=fencing&pause=3$/);
  await page.goBack();
  await expect(page.getByRole("switch")).not.toBeChecked();
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await expect(notices(page)).toHaveCount(0);
});

test("the link to a quiz has the quiz", async ({ page }) => {
  await open(page);
  await useTool(page, "Quiz");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByLabel("Link to this run")).toHaveValue(/quiz=/);
});

test("a link starts a search only while its sender sees that", async ({ page }) => {
  await open(page, "ask=search");
  await expect(page.getByRole("button", { name: /^(Stop|Find a fault)/ })).toBeVisible();
  await expect(page).toHaveURL(/ask=search/);
  await page.keyboard.press("Escape");
  await expect(page).not.toHaveURL(/ask=/);

  await open(page, "ask=search");
  await expect(page.getByRole("button", { name: /^(Stop|Find a fault)/ })).toBeVisible();
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("crash");
  await expect(page).toHaveURL(/scenario=crash$/);
  await page.keyboard.press("Escape");
  await page.goBack();
  await expect(page).toHaveURL(/\/locks\/$/);
});
