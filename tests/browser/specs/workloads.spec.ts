// The scheduled job and leader workloads: their scenarios, remedies, options and quizzes.

import { expect, type Page, test } from "@playwright/test";
import { axeViolations, caption, collectErrors, open, scrollsHorizontally, toolsButton, WINDOWS } from "../simulator";

test.use({ contextOptions: { reducedMotion: "reduce" }, viewport: WINDOWS.phone });

const scenarios = (page: Page) => page.locator("#simulator").getByLabel("Scenario", { exact: true });

async function chooseWorkload(page: Page, workload: string) {
  await toolsButton(page).click();
  await page.getByLabel("Workload", { exact: true }).selectOption(workload);
}

async function choose(page: Page, entry: string) {
  const [workload, scenario] = entry.split(":");
  await chooseWorkload(page, workload);
  await scenarios(page).selectOption(scenario);
}

for (const [entry, failure, button, result] of [
  ["cron:late", "The email is sent twice.", "Send it once", "Each email arrives once."],
  ["cron:crash", /none arrives for 24\sh/, "Miss fewer jobs", "Job 1’s email is never sent."],
  ["leader:hang", "No leader can make progress.", "Unblock the work", /No leader for/],
  ["leader:outage", "Client A steps down while healthy.", "Ride out this outage", "Client A remains leader."],
] as const) {
  test(`${entry} shows its failure, and the next button applies a remedy`, async ({ page }) => {
    const errors = collectErrors(page);
    await open(page);
    await choose(page, entry);
    await expect(caption(page)).toHaveText(failure);
    expect(await scrollsHorizontally(page)).toBe(false);
    await page.getByRole("button", { name: button }).click();
    await page.getByRole("button", { name: "Skip to the end" }).click();
    await expect(caption(page)).toHaveText(result);
    expect(errors).toEqual([]);
  });
}

test("returning to the default scenario leaves no settings in the URL", async ({ page }) => {
  await open(page);
  for (const entry of ["cron:crash", "leader:outage", "update:pause"]) {
    await choose(page, entry);
    await expect(scenarios(page)).toHaveValue(entry.split(":")[1]);
  }
  await expect(page).not.toHaveURL(/=/);
});

test("leaving a library drops its settings, and a lease that the user entered is restored", async ({ page }) => {
  const service = page.getByRole("combobox", { name: "Lock service" });
  await open(page, "library=client-go");
  await expect(page.locator(".intro")).toContainText("One client leads");
  await chooseWorkload(page, "update");
  await service.selectOption("postgres");
  await expect(page.locator(".intro")).toContainText("a lock tied to its connection");
  await service.selectOption("etcd");
  await expect(page).not.toHaveURL(/=/);

  const lease = page.locator("#simulator .sentence").getByLabel("Lease duration");
  await lease.fill("none");
  await lease.press("Enter");
  await expect(page.locator("#simulator .sentence").getByRole("alert")).toContainText(
    "this service’s locks always expire",
  );
  await service.selectOption("redis");
  await lease.fill("none");
  await lease.press("Enter");
  await service.selectOption("etcd");
  await expect(lease).toHaveValue("5");
  await service.selectOption("redis");
  await expect(page).toHaveURL(/\?service=redis&lease=none$/);
});

test("the lease field accepts hours, and none for Redis", async ({ page }) => {
  await open(page, "service=redis&scenario=crash");
  const lease = page.locator("#simulator .sentence").getByLabel("Lease duration");
  await lease.fill("2 h");
  await lease.press("Enter");
  await expect(page).toHaveURL(/lease=2h/);
  await expect(page.locator("#simulator")).toContainText("After waiting 2 h, B acquires the lock");
  await lease.fill("none");
  await lease.press("Enter");
  await expect(caption(page)).toHaveText("Client B never acquires the lock.");
});

test("a scheduled job's quiz asks about its email", async ({ page }) => {
  await open(page, "workload=cron&scenario=late&quiz=stored");
  await page.getByRole("button", { name: "More than once" }).click();
  await expect(page.locator("#simulator")).toContainText("Correct.");
  expect(await axeViolations(page, "#simulator")).toEqual([]);
});

test("no scenario makes the sentence overflow on a small phone", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  await page.setViewportSize({ width: 320, height: 640 });
  for (const query of ["etcd", "postgres"].flatMap((service) =>
    ["update", "cron", "leader"].map((it) => `service=${service}&workload=${it}`),
  )) {
    await open(page, query);
    for (let index = 0; index < (await scenarios(page).locator("option").count()); index++) {
      await scenarios(page).selectOption({ index });
      expect(await scrollsHorizontally(page), page.url()).toBe(false);
    }
  }
});

test("the headline has a color for each tone, and none in a question or the client view", async ({ page }) => {
  const strip = page.locator("#simulator .strip");
  const colors = new Set<string>();
  for (const [query, tone] of [
    ["scenario=delay", "failure"],
    ["pause=4.7", "luck"],
    ["pause=3", "safe"],
    ["scenario=delay&quiz=loss", null],
    ["scenario=delay&client-view=on", null],
  ] as const) {
    await open(page, query);
    await expect.poll(() => strip.getAttribute("data-tone")).toBe(tone);
    await expect(page.locator(".reason").getByText("This assumes")).toHaveCount(tone === "failure" ? 1 : 0);
    colors.add(await caption(page).evaluate((element) => getComputedStyle(element).color));
  }
  expect(colors.size).toBe(4);
});

test("a service that changes the workload says so, and offers the way back", async ({ page }) => {
  for (const service of ["Kubernetes", "ShedLock"]) {
    await open(page);
    await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: service });
    await expect(page.locator(".workload-note")).toContainText(service);
    await page.getByRole("button", { name: "Back to a single update" }).press("Enter");
    await expect(page.locator(".intro")).toContainText("editing a file");
    await expect(scenarios(page)).toBeFocused();
  }
});
