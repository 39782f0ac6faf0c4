import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test as base, expect } from "@playwright/test";
import { DIST, Host } from "../release";
import { caption, collectErrors, diagram, open } from "../simulator";

const test = base.extend<{ host: Host; baseURL: string }>({
  host: async ({}, use) => {
    const host = new Host();
    await use(host);
    await host.stop();
  },
  baseURL: async ({ host }, use) => use(await host.start()),
});

/** A service worker like that of earlier releases, which serves every file cache-first. */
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

test("a browser with the old service worker gets the new site and drops the worker and its cache", async ({
  page,
  host,
}) => {
  const old = await host.createRelease("The old release");
  await writeFile(join(old, "sw.js"), OLD_WORKER);
  host.publish(old);
  await open(page);
  await page.evaluate(async () => {
    await navigator.serviceWorker.register("sw.js");
    await navigator.serviceWorker.ready;
  });
  await open(page, "pause=2");
  const remaining = () =>
    page.evaluate(async () => [
      (await navigator.serviceWorker.getRegistrations()).length,
      (await caches.keys()).length,
    ]);
  expect(await remaining()).toEqual([1, 1]);

  host.publish(DIST);
  await open(page, "pause=3");
  await expect(page).not.toHaveTitle("The old release");
  await expect(caption(page)).toHaveText("Nothing is lost.");
  // The old service worker stays active while it has requests, and the next button's are last.
  await expect(page.getByRole("button", { name: "How long can A pause?" })).toBeVisible();
  // Browsers check for a new service worker some time after a visit, so trigger the check now.
  await page.evaluate(async () => void (await (await navigator.serviceWorker.getRegistration())?.update()));
  await expect.poll(remaining).toEqual([0, 0]);
});

test("the next visit loads a new release with its own WebAssembly", async ({ page, host }) => {
  await open(page);
  const second = await host.createRelease("The second release");
  host.publish(second);
  const fetched: string[] = [];
  page.on("requestfinished", (request) => fetched.push(request.url()));
  await open(page, "pause=3");
  await expect(page).toHaveTitle("The second release");
  const wasmUrls = fetched.filter((url) => url.endsWith("lock-simulator_bg.wasm"));
  expect(wasmUrls.length).toBeGreaterThan(0);
  for (const url of wasmUrls) expect(url).toContain("/app-0123456789abcdef/");
});

test("a tab that outlives its release offers a reload, which keeps the run", async ({ page, host }) => {
  await open(page);
  await page.getByRole("switch").click();
  host.publish(await host.createRelease("The second release"));
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "reload the page" }).click();
  await expect(page).toHaveTitle("The second release");
  await expect(diagram(page)).toBeVisible();
  await expect(caption(page)).toHaveText("B’s write is safe.");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByLabel("Link to this run")).toHaveValue(/\?storage=fencing$/);
});

test("the page works if the browser blocks all storage", async ({ page }) => {
  const errors = collectErrors(page);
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
  await expect(caption(page)).toHaveText("Nothing is lost.");
  expect(errors).toEqual([]);
});
