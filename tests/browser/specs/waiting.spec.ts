// What the user sees while the app is still loading or a worker is busy.
import { expect, type Page, test } from "@playwright/test";
import { Figure, openHost, SCRIPT } from "../host";
import { axeViolations, blockRequests, caption, collectErrors, diagram, open } from "../simulator";

const LONG = "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on";
const LARAVEL = "library=laravel&scenario=crash";
const SIMULATING = "Simulating this run …";

const next = (page: Page) => page.locator("#simulator [data-id=next]");
const alternative = (page: Page) => page.locator(".dock [data-id=alternative]");

/** Returns the diagram's pixels and the text below the diagram. */
const snapshot = (page: Page) =>
  page.evaluate(() => [
    document.querySelector<HTMLCanvasElement>("#simulator canvas")?.toDataURL(),
    ...[
      ".cap",
      ".explanation",
      ".reason",
      "[data-tone=failure] .cap",
      "[data-tone=luck] .cap",
      "[data-tone=safe] .cap",
    ].map((it) => document.querySelector(`#simulator ${it}`)?.textContent),
  ]);

for (const query of [
  "pause=3",
  "storage=fencing&pause=5.2",
  "service=redlock&theme=dark",
  "scenario=check-pause&client-view=on",
  "workload=cron&scenario=late",
  LARAVEL,
]) {
  test(`?${query} shows its diagram and verdict before the controls load, and they do not change afterward`, async ({
    page,
  }) => {
    const unblock = await blockRequests(page, "**/split_*.wasm");
    await page.goto(`./?${query}`);
    await expect(page.locator(".previewed canvas")).toBeVisible();
    const before = await snapshot(page);
    unblock();
    await expect(diagram(page)).toBeVisible();
    await expect.poll(() => snapshot(page)).toEqual(before);
  });
}

test("a quiz's answer is not revealed before the controls load", async ({ page }) => {
  await blockRequests(page, "**/split_*.wasm");
  await Promise.all([page.waitForRequest("**/split_page.wasm"), page.goto("./?quiz=stored&pause=3")]);
  await expect(caption(page)).toHaveText("Loading your run …");
  for (const part of ["#simulator .diagram", "#simulator .step-log", "#services"])
    await expect(page.locator(part)).toBeHidden();
});

test("two taps on Play while a figure loads play it once", async ({ page }) => {
  const figure = page.locator("#simulator");
  await page.addInitScript(() => Object.defineProperty(navigator, "connection", { value: { saveData: true } }));
  await page.goto("v1/");
  await expect(figure.locator(".prerendered:visible")).toBeVisible();
  await figure.locator(".play").evaluate((play: HTMLElement) => [play.click(), play.click()]);
  await expect(figure.locator("canvas").first()).toBeVisible({ timeout: 20_000 });
  await expect(figure.locator(".play")).toHaveAccessibleName(/^(Pause|Stop)/);
});

test("Play can be clicked before the controls load", async ({ page }) => {
  const unblock = await blockRequests(page, "**/split_*.wasm");
  await page.goto("./?pause=3");
  await page.locator(".previewed .play").click();
  unblock();
  await expect(next(page)).toHaveText("Next ›");
});

test("the next button shows that it is computing and defers a click until it is ready", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await open(page, LARAVEL);
  await expect(next(page)).toContainText("computing");
  await next(page).click();
  unblock();
  await expect(page).toHaveURL(/lease=/, { timeout: 20_000 });
});

test("a deferred click on the next button is discarded if the run changes", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await open(page, "pause=9");
  await alternative(page).click();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "ZooKeeper" });
  unblock();
  await expect(alternative(page)).toContainText("Protect B’s write");
  await expect(page).not.toHaveURL(/storage=/);
});

test("clicking the next button retries after a worker failure", async ({ page }) => {
  await page.route("**/worker.js", (route) => route.abort());
  await open(page, "scenario=delay");
  await expect(next(page)).toContainText("click to retry");
  await page.unroute("**/worker.js");
  await next(page).click();
  await expect(page).toHaveURL(/storage=fencing/);
});

test("a long run shows a pending status until it has been simulated", async ({ page }) => {
  const errors = collectErrors(page);
  const unblock = await blockRequests(page, "**/worker.js");
  await open(page, LONG);
  await expect(caption(page)).toHaveText(SIMULATING);
  await expect(page.getByRole("region", { name: "Step log" })).toBeHidden();
  expect(await axeViolations(page, "#simulator")).toEqual([]);
  unblock();
  await expect(page.locator("#simulator .reason")).toContainText("The run is truncated", { timeout: 20_000 });
  await expect(page.getByRole("region", { name: "Step log" })).toBeVisible();
  expect(errors).toEqual([]);
});

test("a pending long run is discarded when the user shortens it", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await open(page, LONG);
  const pause = page.getByRole("textbox", { name: "Fault duration" });
  await pause.fill("1 s");
  await pause.press("Enter");
  await expect(caption(page)).not.toHaveText(SIMULATING);
  const before = await snapshot(page);
  unblock();
  await expect(next(page)).not.toContainText("computing");
  await expect.poll(() => page.workers().length).toBe(1);
  expect(await snapshot(page)).toEqual(before);
});

test("a long run's quiz is based on that run", async ({ page }) => {
  await open(page, `${LONG}&quiz=stored`);
  await expect(page.locator(".answers button").first()).toBeVisible({ timeout: 20_000 });
  await expect(page.locator(".answers button")).toContainText(["E’s data"]);
});

test("Play waits for a long run and then plays it", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await open(page, LONG);
  await page.getByRole("button", { name: "Play", exact: true }).first().click();
  await expect(caption(page)).toHaveText(SIMULATING);
  unblock();
  await expect(caption(page)).toContainText(/The leader keeps|becomes leader/, { timeout: 20_000 });
  await expect(next(page)).toHaveText("Next ›");
});

test("a long run is shown even if the worker fails to start", async ({ page }) => {
  await page.route("**/worker.js", (route) => route.abort());
  await open(page, LONG);
  await expect(page.locator("#simulator .reason")).toContainText("The run is truncated", { timeout: 20_000 });
});

test("an exercise answer with a long run is graded once the run has been simulated", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await page.goto(
    "exercises.html?exercise=13&workload=leader&lease=30&deadline=4&scenario=custom&faults=outage:service:1:48h",
  );
  await expect(caption(page)).toHaveText(SIMULATING);
  unblock();
  await expect(caption(page)).toContainText("Solved.", { timeout: 20_000 });
});

test("a table of long runs fills in incrementally and restarts when the run changes", async ({ page }) => {
  await open(page, LONG);
  await page.locator("#table").scrollIntoViewIfNeeded();
  const pending = page.locator("#table a.pending");
  await expect(pending.first()).toBeVisible();
  const before = await pending.count();
  await expect.poll(() => pending.count(), { timeout: 20_000 }).toBeLessThan(before);

  await page.evaluate(() => {
    history.pushState(null, "", "?pause=4");
    dispatchEvent(new PopStateEvent("popstate"));
  });
  await expect(page.locator("#table")).toContainText("a fault of 4 s");
  await expect(pending).toHaveCount(0);
});

const NO_WORKERS_POLICY =
  "default-src 'none'; script-src https://your.host/locks/ 'unsafe-inline' 'wasm-unsafe-eval'; style-src 'unsafe-inline'; img-src data:";
for (const [host, policy, workers] of [
  ["an unrestricted page", undefined, 1],
  ["a sandbox", "sandbox allow-scripts", 1],
  ["a page that forbids workers", NO_WORKERS_POLICY, 0],
] as const) {
  test(`a figure in ${host} computes its next step`, async ({ page, baseURL }) => {
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="9" controls="next"></lock-simulator>`, policy);
    await expect(new Figure(page).content.locator(".next-btn")).toContainText("Protect B’s write");
    await expect.poll(() => page.workers().length).toBe(workers);
  });
}

test("the first page has its next step without starting a worker", async ({ page }) => {
  await open(page);
  expect(await alternative(page).textContent()).toContain("Protect B’s write");
  expect(page.workers()).toHaveLength(0);
});
