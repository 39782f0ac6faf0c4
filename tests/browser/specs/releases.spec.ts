import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test as base } from "@playwright/test";
import { another, DIST, Host } from "../release";
import { complaints, open, says } from "../simulator";

const test = base.extend<{ host: Host; baseURL: string }>({
  host: async ({}, use) => {
    const host = new Host();
    await use(host);
    await host.stop();
  },
  baseURL: async ({ host }, use) => use(await host.start()),
});

/** A worker that does what earlier releases did: it keeps every file, and answers from its copy. */
const OLD_WORKER = `
  addEventListener("activate", (event) => event.waitUntil(clients.claim()));
  addEventListener("fetch", (event) => event.respondWith((async () => {
    const cache = await caches.open("lock-simulator " + registration.scope);
    const kept = event.request.mode !== "navigate" && (await cache.match(event.request));
    if (kept) return kept;
    const response = await fetch(event.request);
    await cache.put(event.request, response.clone());
    return response;
  })()));`;

test("a browser with the old service worker gets the new site, and loses worker and copy", async ({ page, host }) => {
  const old = await another("The old release");
  await writeFile(join(old, "sw.js"), OLD_WORKER);
  host.publish(old);
  await open(page);
  await page.evaluate(async () => {
    await navigator.serviceWorker.register("sw.js");
    await navigator.serviceWorker.ready;
  });
  await open(page, "pause=2");
  const left = () =>
    page.evaluate(async () => [(await navigator.serviceWorker.getRegistrations()).length, (await caches.keys()).length]);
  expect(await left()).toEqual([1, 1]);

  host.publish(DIST);
  await open(page, "pause=3");
  await expect(page).not.toHaveTitle("The old release");
  await expect(says(page)).toHaveText("Nothing is lost.");
  // The old service worker stays for as long as it has requests, and those for the advice come last.
  await expect(page.getByRole("button", { name: "How long may A freeze?" })).toBeVisible();
  // A browser looks for a new worker some time after a visit. The test does not wait for that.
  await page.evaluate(async () => void (await (await navigator.serviceWorker.getRegistration())?.update()));
  await expect.poll(left).toEqual([0, 0]);
  await rm(old, { recursive: true });
});

test("the next visit gets a new release, with a program of its own", async ({ page, host }) => {
  await open(page);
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
