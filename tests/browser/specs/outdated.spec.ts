// A result or an error message disappears when any part of its input changes.

import { expect, type Page, test } from "@playwright/test";
import { blockRequests, caption, collectErrors, open, useTool } from "../simulator";

/** A search that takes much longer than any test. */
const LONG_SEARCH = "service=redis&storage=conditional&clients=5&ask=search:lost-update:3";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const select = (page: Page, name: string) => page.getByRole("combobox", { name, exact: true });
const findButton = (page: Page) => button(page, "Find a fault that breaks this");
const searchResult = (page: Page) => page.locator(".search-result");
const shareStatus = (page: Page) => page.getByRole("dialog").getByRole("status");
const failovers = (page: Page) => page.getByRole("checkbox", { name: /failover/i });

/** Opens the default run with a second history entry, so that Back changes the run. */
async function openEdited(page: Page) {
  await open(page);
  await select(page, "Lock service").selectOption("postgres");
  await expect(page).toHaveURL(/service=postgres/);
}

const BOUNDS_EDITS: Record<string, (page: Page) => Promise<unknown>> = {
  "the kinds of fault": (page) => failovers(page).click(),
  "the number of faults": (page) => select(page, "Maximum number of faults").selectOption("0"),
  "the violation": (page) => select(page, "Violation to search for").selectOption("overlap"),
};

for (const [name, edit] of Object.entries(BOUNDS_EDITS)) {
  test(`a search result disappears after a change of ${name}`, async ({ page }) => {
    await open(page, "service=postgres");
    await useTool(page, "Faults");
    await page.getByText("Search bounds").click();
    for (const kind of await page.locator(".kinds input").all()) await kind.uncheck();
    await page.getByRole("checkbox", { name: /pause/i }).check();
    await findButton(page).click();
    await expect(searchResult(page)).toContainText("No: ");
    await edit(page);
    await expect(searchResult(page)).toBeEmpty();
  });

  test(`a search stops after a change of ${name}`, async ({ page }) => {
    await open(page, LONG_SEARCH);
    await page.getByText("Search bounds").click();
    await expect(button(page, "Stop")).toBeVisible();
    await edit(page);
    await expect(findButton(page)).toBeVisible();
    await expect(searchResult(page)).toBeEmpty();
  });
}

test("a search stops when the run changes, and the next search is about the new run", async ({ page }) => {
  const errors = collectErrors(page);
  await open(page, LONG_SEARCH);
  await expect(button(page, "Stop")).toBeVisible();
  await select(page, "Lock service").selectOption("zookeeper");
  await expect(findButton(page)).toBeVisible();
  await expect(page.getByRole("progressbar")).toHaveCount(0);

  await page.getByText("Search bounds").click();
  await select(page, "Violation to search for").selectOption("overlap");
  await findButton(page).click();
  await expect(searchResult(page)).toContainText("Yes: ");
  await expect(page).toHaveURL(/service=zookeeper&/);
  expect(errors).toEqual([]);
});

test("a stopped search resumes, until its run changes", async ({ page }) => {
  const stop = async () => {
    await button(page, "Stop").click();
    await expect(searchResult(page)).toContainText("Stopped after");
    const [, runs] = /Stopped after ([\d,]+)/.exec(await searchResult(page).innerText())!;
    return Number(runs.replaceAll(",", ""));
  };
  await page.clock.install();
  await open(page, LONG_SEARCH);
  const first = await stop();
  // Without timers, the search cannot advance, so only a resumed one has explored any runs.
  await page.clock.pauseAt(Date.now() + 60_000);
  await findButton(page).click();
  expect(await stop()).toBe(first);
  expect(first).toBeGreaterThan(0);

  await select(page, "Lock service").selectOption("zookeeper");
  await expect(searchResult(page)).toBeEmpty();
  await findButton(page).click();
  expect(await stop()).toBe(0);
});

test("the notice about invalid search options disappears when the bounds are no longer the defaults", async ({
  page,
}) => {
  await open(page, "ask=search:nonsense");
  const notice = page.getByRole("alert").filter({ hasText: "nonsense" });
  await expect(notice).toBeVisible();
  await page.getByText("Search bounds").click();
  await select(page, "Maximum number of faults").selectOption("0");
  await expect(notice).toHaveCount(0);
});

for (const name of ["Comma-separated list of faults", "Duration in seconds"]) {
  test(`the error of "${name}" disappears after Back, and when the text is edited`, async ({ page }) => {
    await openEdited(page);
    await useTool(page, "Faults");
    await page.getByText("Edit as text").click();
    const field = page.getByRole("textbox", { name, exact: true });
    const errors = page.locator(".errors");
    const enterInvalid = async () => {
      await field.fill("sleep:B:2");
      await field.blur();
      await expect(errors).toBeVisible();
    };

    await enterInvalid();
    await page.goBack();
    await expect(errors).toBeHidden();
    await expect(field).not.toHaveValue("sleep:B:2");
    await page.goForward();
    await expect(select(page, "Lock service")).toHaveValue("postgres");
    await expect(errors).toBeHidden();

    await enterInvalid();
    await field.fill("3");
    await expect(errors).toBeHidden();
  });
}

test("the error of a number in the sentence disappears after Back", async ({ page }) => {
  await openEdited(page);
  const field = page.locator(".sentence").getByRole("textbox").first();
  await field.fill("soon");
  await field.press("Enter");
  await expect(page.locator(".field-error")).toBeVisible();
  await page.goBack();
  await expect(page.locator(".field-error")).toHaveCount(0);
});

test("the confirmation of an import disappears after Back", async ({ page }) => {
  await open(page);
  await button(page, "Share").click();
  await page.getByText("Open a saved run", { exact: true }).click();
  await page.getByLabel("Or paste the JSON").fill('{"query": "pause=3&t=2", "outcome": {}, "events": []}');
  await expect(page).toHaveURL(/pause=3/);
  await expect(shareStatus(page)).toHaveText("Loaded the saved run.");
  await page.goBack();
  await expect(shareStatus(page)).toBeEmpty();
});

test("the confirmation of a download disappears after Back", async ({ page }) => {
  await openEdited(page);
  await button(page, "Share").click();
  await button(page, "Diagram (SVG)").click();
  await expect(shareStatus(page)).toContainText("postgres");
  await page.goBack();
  await expect(shareStatus(page)).toBeEmpty();
});

test("an export that ends after the run has changed is saved, but not confirmed for the new run", async ({ page }) => {
  await openEdited(page);
  await button(page, "Share").click();
  const unblock = await blockRequests(page, "**/v1/single.html");
  await button(page, "Standalone figure (HTML)").click();
  await expect(shareStatus(page)).toContainText("Loading");
  await page.goBack();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  const download = page.waitForEvent("download");
  unblock();
  expect((await download).suggestedFilename()).toContain("postgres");
  await expect(shareStatus(page)).toBeEmpty();
});

test("the figure's options follow the run after Back", async ({ page }) => {
  await openEdited(page);
  await button(page, "Share").click();
  const onlyLease = page.locator(".embedding option", { hasText: "only the lease" }).filter({ hasNotText: "check" });
  await expect(button(page, "Copy code")).toBeVisible();
  await expect(onlyLease).toHaveCount(0);
  await page.goBack();
  await expect(onlyLease).toHaveCount(1);
});

test("a copy button confirms only the text that it has copied", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.clock.install();
  await open(page);
  await button(page, "Share").click();
  await expect(button(page, "Copy code")).toBeVisible();
  // The confirmation would otherwise end by itself.
  await page.clock.pauseAt(Date.now() + 60_000);
  await button(page, "Copy code").click();
  await expect(button(page, "✓ Copied")).toBeVisible();
  await select(page, "Embed in").selectOption("Hugo");
  await expect(button(page, "Copy code")).toBeVisible();
});
