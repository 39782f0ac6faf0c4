import { rm } from "node:fs/promises";
import { expect, test as base, type Page } from "@playwright/test";
import { another, Host } from "../release";
import { complaints, open, saveData, says } from "../simulator";

const test = base.extend<{ host: Host; baseURL: string }>({
  host: async ({}, use) => {
    const host = new Host();
    await use(host);
    await host.stop();
  },
  baseURL: async ({ host }, use) => use(await host.start()),
});

test.use({ serviceWorkers: "allow" });

/** Waits until the program is stored for visits without a network. */
async function waitUntilStored(page: Page) {
  const names = () =>
    page.evaluate(async () => {
      const caches = await Promise.all((await self.caches.keys()).map((name) => self.caches.open(name)));
      const kept = await Promise.all(caches.map((cache) => cache.keys()));
      return kept.flat().map(({ url }) => url).join(" ");
    });
  await expect.poll(names, { timeout: 20_000 }).toContain("lock-simulator_bg.wasm");
}

test("after a visit, any run opens without a network", async ({ page, host }) => {
  const heard = complaints(page);
  await page.goto("./");
  await waitUntilStored(page);
  // The list of steps is a separate part of the program, which is stored when it is first used.
  await open(page, "pause=2");
  await expect(page.locator(".log li")).toHaveCount(21);
  host.isOff = true;
  await open(page, "pause=3");
  await expect(says(page)).toHaveText("Nothing is lost.");
  expect(heard).toEqual([]);
});

test("without a network, a page that was never opened says so", async ({ page, host }) => {
  await page.goto("./");
  await waitUntilStored(page);
  host.isOff = true;
  await page.goto("incidents.html");
  await page.getByRole("link", { name: "Open the simulator" }).click();
  await expect(says(page)).toHaveText("B’s data is lost.");
});

test("the next visit gets a new release, with a program of its own", async ({ page, host }) => {
  await page.goto("./");
  await waitUntilStored(page);
  const second = await another("The second release");
  host.publish(second);
  const fetched: string[] = [];
  page.on("requestfinished", (request) => fetched.push(request.url()));
  await open(page, "pause=3");
  await expect(page).toHaveTitle("The second release");
  const programs = fetched.filter((url) => url.endsWith("lock-simulator_bg.wasm"));
  expect(programs.length).toBeGreaterThan(0);
  for (const url of programs) expect(url).toContain("/app-0123456789abcdef/");
  await rm(second, { recursive: true });
});

test("nothing is stored for a figure in a frame, or if the reader saves data", async ({ page, baseURL }) => {
  // When the network is idle, the page has either asked for a worker or never will.
  await page.addInitScript(() => {
    navigator.serviceWorker.register = async () => {
      document.documentElement.dataset.asked = "";
      throw new Error("There is no worker.");
    };
  });
  const isAsked = () => page.locator("[data-asked]").count();
  await page.goto("./", { waitUntil: "networkidle" });
  await expect.poll(isAsked).toBe(1);
  await page.goto("v1/", { waitUntil: "networkidle" });
  expect(await isAsked()).toBe(0);
  await saveData(page);
  await page.goto(baseURL, { waitUntil: "networkidle" });
  expect(await isAsked()).toBe(0);
});

test("the page also works if the browser forbids all storage", async ({ page }) => {
  const heard = complaints(page);
  await page.addInitScript(() => {
    const forbidden = () => {
      throw new DOMException("Access is denied for this document.", "SecurityError");
    };
    for (const name of ["serviceWorker", "storage"]) Object.defineProperty(navigator, name, { get: forbidden });
    for (const name of ["localStorage", "sessionStorage", "caches", "indexedDB"]) {
      Object.defineProperty(window, name, { get: forbidden });
    }
  });
  await open(page, "pause=3");
  await expect(says(page)).toHaveText("Nothing is lost.");
  expect(heard).toEqual([]);
});
