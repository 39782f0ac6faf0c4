// The fixed samples in tests/stored, which must always open whole and without an error.

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, type Page, test } from "@playwright/test";
import { Figure, openHost } from "../host";
import { caption, collectErrors, diagram, open } from "../simulator";

/** The site that the samples link to. */
const SITE = "https://example.org/";

const path = (name: string) => fileURLToPath(new URL(`../../stored/format-1/${name}`, import.meta.url));
const sample = (name: string) => readFileSync(path(name), "utf8");
const linksIn = (name: string) => sample(name).match(/https:\S+/g)!;
const valuesOf = (query: string) => Object.fromEntries(new URLSearchParams(query));

async function openLink(page: Page, link: string) {
  await page.goto(link.replace(SITE, "./"));
}

async function expectWhole(page: Page, link: string) {
  await expect(page.locator("#simulator .notice:visible"), link).toHaveCount(0);
  expect(valuesOf(new URL(page.url()).search), link).toMatchObject(valuesOf(new URL(link).search));
}

// The native tests parse every link to a run, so these are only those that also ask for a view.
const LINKS = {
  "a view of a run": linksIn("runs.txt").filter((link) =>
    /[?&](compare|t|client-view|map|ask|quiz|present)=/.test(link),
  ),
  "the lesson": linksIn("lesson.txt"),
};

for (const [name, links] of Object.entries(LINKS)) {
  test(`every link to ${name} opens without a notice`, async ({ page }) => {
    test.slow();
    const errors = collectErrors(page);
    for (const link of links) {
      await openLink(page, link);
      await expect(page.locator("#simulator:not(.waiting) button").first(), link).toBeAttached();
      await expectWhole(page, link);
    }
    expect(errors).toEqual([]);
  });
}

test("every link to a report opens with an answer", async ({ page }) => {
  test.slow();
  const errors = collectErrors(page);
  for (const link of linksIn("reports.txt")) {
    await openLink(page, link);
    await expect(page.locator("#answer [aria-busy=false] h2"), link).toBeVisible({ timeout: 20_000 });
    await expectWhole(page, link);
  }
  expect(errors).toEqual([]);
});

test("the exported run can be imported", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Open a saved run", { exact: true }).click();
  await page.getByLabel("To open a saved run").setInputFiles(path("run.json"));
  await expect(page.getByText("Loaded the saved run.")).toBeVisible();
  await page.keyboard.press("Escape");
  await expectWhole(page, `${SITE}?${JSON.parse(sample("run.json")).query}`);
});

test("the saved solutions are listed, and each belongs to its exercise", async ({ page }) => {
  const storage: Record<string, string> = JSON.parse(sample("local-storage.json"));
  await page.addInitScript((items) => Object.assign(localStorage, items), storage);
  await page.goto("exercises.html");
  await expect(page.locator("nav .solved")).toHaveCount(13);
  const submitted = await page.getByRole("textbox", { name: "Each solution is a link" }).inputValue();
  const links = submitted.trim().split(" ");
  expect(links.map((link) => valuesOf(new URL(link).search))).toMatchObject(Object.values(storage).map(valuesOf));
});

test("a link from the hand-in opens its exercise as solved", async ({ page }) => {
  const link = linksIn("hand-in.txt")[4];
  await openLink(page, link);
  await expect(diagram(page)).toBeVisible();
  await expect(page.getByText(/Exercise 5 of/)).toBeVisible();
  await expect(caption(page)).toContainText("Solved.");
  await expectWhole(page, link);
});

for (const [index, snippet] of sample("figures.html")
  .match(/<div>.*?<\/div>/gs)!
  .entries()) {
  test(`figure ${index + 1} shows the run of its attributes`, async ({ page, baseURL }) => {
    const errors = collectErrors(page);
    await openHost(page, baseURL!, snippet.replaceAll(SITE, baseURL!));
    const figure = new Figure(page);
    await figure.waitUntilReady();

    const {
      style: _style,
      title: _title,
      ...attributes
    } = await figure.element.evaluate((element) =>
      Object.fromEntries([...element.attributes].map(({ name, value }) => [name, value])),
    );
    const shown = await figure.content.locator("[data-shown]").getAttribute("data-shown");
    expect(Object.keys(attributes)).not.toEqual([]);
    expect(valuesOf(shown!)).toMatchObject(attributes);
    await expect(figure.content.locator(".notice:visible")).toHaveCount(0);
    await expect(figure.element.locator("[role=alert]")).toBeEmpty();
    expect(errors).toEqual([]);
  });
}
