// Scheduled jobs and leaders: their stories, remedies, options and questions.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, open, says, scrollsSideways } from "../simulator";

test.use({ contextOptions: { reducedMotion: "reduce" }, viewport: { width: 390, height: 844 } });

const scenarios = (page: Page) => page.locator("#simulator").getByLabel("What happens");
const workloads = (page: Page) => page.getByLabel("What the lock is for");

async function choose(page: Page, entry: string) {
  const [workload, scenario] = entry.split(":");
  await workloads(page).selectOption(workload);
  await scenarios(page).selectOption(scenario);
}

for (const [entry, harm, button, result] of [
  ["cron:late", "The e-mail is sent twice.", "Keep the lock longer", "Each e-mail arrives once."],
  ["cron:crash", /The job did not run for 24\sh/, "Miss fewer jobs", "The job did not run for 10 min."],
  ["leader:hang", "No leader works any more.", "Get the work going", /No leader for/],
  ["leader:outage", "A gave up, though it was healthy.", "Ride out this outage", "A stays the leader."],
] as const) {
  test(`the story ${entry} shows its harm, and the next button helps`, async ({ page }) => {
    const heard = complaints(page);
    await open(page);
    await choose(page, entry);
    await expect(says(page)).toHaveText(harm);
    expect(await scrollsSideways(page)).toBe(false);
    await page.getByRole("button", { name: button }).click();
    await page.getByRole("button", { name: "Skip to the end" }).click();
    await expect(says(page)).toHaveText(result);
    expect(heard).toEqual([]);
  });
}

test("the way back to the first story leaves no settings behind", async ({ page }) => {
  await open(page);
  for (const entry of ["cron:crash", "leader:outage", "update:pause"]) {
    await choose(page, entry);
    await expect(scenarios(page)).toHaveValue(entry.split(":")[1]);
  }
  await expect(page).not.toHaveURL(/=/);
});

test("a library leaves with its settings, and a lease that the reader typed comes back", async ({ page }) => {
  const service = page.getByRole("combobox", { name: "Lock service" });
  await open(page, "library=client-go");
  await expect(page.locator(".intro")).toContainText("One client leads");
  await workloads(page).selectOption("update");
  await service.selectOption("postgres");
  await expect(page.locator(".intro")).toContainText("as long as its connection");
  await service.selectOption("etcd");
  await expect(page).not.toHaveURL(/=/);

  const lease = page.locator("#simulator .tale").getByLabel("How long the lease lasts");
  await lease.fill("none");
  await lease.press("Enter");
  await expect(page.locator("#simulator .tale").getByRole("alert")).toContainText("every lock of this service expires");
  await service.selectOption("redis");
  await lease.fill("none");
  await lease.press("Enter");
  await service.selectOption("etcd");
  await expect(lease).toHaveValue("5");
  await service.selectOption("redis");
  await expect(page).toHaveURL(/\?service=redis&lease=none$/);
});

test("a field takes hours, and a lease of Redis can be none", async ({ page }) => {
  await open(page, "service=redis&scenario=crash");
  const lease = page.locator("#simulator .tale").getByLabel("How long the lease lasts");
  await lease.fill("2 h");
  await lease.press("Enter");
  await expect(page).toHaveURL(/lease=2h/);
  await expect(page.locator("#simulator")).toContainText("B had to wait for 2 h.");
  await lease.fill("none");
  await lease.press("Enter");
  await expect(says(page)).toHaveText("B never gets the lock.");
});

test("a question about a scheduled job asks for its e-mail", async ({ page }) => {
  await open(page, "workload=cron&scenario=late&quiz=stored");
  await page.getByRole("button", { name: "More than once" }).click();
  await expect(page.locator("#simulator")).toContainText("You were right.");
  expect(await axe(page, "#simulator")).toEqual([]);
});

test("no scenario makes the sentence wider than a small phone", { tag: "@layout" }, async ({ page }) => {
  test.slow();
  await page.setViewportSize({ width: 320, height: 640 });
  for (const query of ["etcd", "postgres"].flatMap((service) => ["update", "cron", "leader"].map((it) => `service=${service}&workload=${it}`))) {
    await open(page, query);
    for (let index = 0; index < (await scenarios(page).locator("option").count()); index++) {
      await scenarios(page).selectOption({ index });
      expect(await scrollsSideways(page), page.url()).toBe(false);
    }
  }
});
