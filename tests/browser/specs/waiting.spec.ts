// What a reader sees before the whole program is there, and while a worker is at it.
import { expect, type Page, test } from "@playwright/test";
import { Figure, openHost, SCRIPT } from "../host";
import { axe, complaints, holdBack, open, picture, says } from "../simulator";

const LONG = "workload=leader&scenario=outage&pause=48h&clients=5&service=kubernetes&retry-work=on";
const LARAVEL = "library=laravel&scenario=crash";
const AT_WORK = "Working out this run …";

const next = (page: Page) => page.locator("#simulator [data-id=next]");

/** The pixels of the picture, and the words below it. */
const sight = (page: Page) =>
  page.evaluate(() => [
    document.querySelector<HTMLCanvasElement>("#simulator canvas")?.toDataURL(),
    ...[".cap", ".why", ".bad .cap"].map((it) => document.querySelector(`#simulator ${it}`)?.textContent),
  ]);

for (const link of ["pause=3", "storage=fencing&pause=5.2", "service=redlock&theme=dark", "scenario=check-pause&client-view=on", "workload=cron&scenario=late", LARAVEL]) {
  test(`?${link} has its picture and its verdict before its controls, and they stay as they are`, async ({ page }) => {
    const letGo = await holdBack(page, "**/split_*.wasm");
    await page.goto(`./?${link}`);
    await expect(page.locator(".previewed canvas")).toBeVisible();
    await expect(page.locator("#simulator .tale select")).toHaveCount(0);
    const before = await sight(page);
    letGo();
    await expect(picture(page)).toBeVisible();
    await expect.poll(() => sight(page)).toEqual(before);
  });
}

test("a question is not answered before its controls are there", async ({ page }) => {
  await holdBack(page, "**/split_*.wasm");
  await Promise.all([page.waitForRequest("**/split_page.wasm"), page.goto("./?quiz=stored&pause=3")]);
  await expect(says(page)).toHaveText("Loading your run …");
});

test("Play can be pressed before the controls are there", async ({ page }) => {
  const letGo = await holdBack(page, "**/split_*.wasm");
  await page.goto("./?pause=3");
  await page.locator(".previewed .play").click();
  letGo();
  await expect(next(page)).toHaveText("Skip to the end");
});

test("the next button says that it is at work, and a press waits for it", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await open(page, LARAVEL);
  await expect(next(page)).toContainText("working it out");
  await next(page).click();
  letGo();
  await expect(page).toHaveURL(/lease=/, { timeout: 20_000 });
});

test("such a press is forgotten if the run changes", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await open(page, "pause=9");
  await next(page).click();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "ZooKeeper" });
  letGo();
  await expect(next(page)).toContainText("Save B’s data");
  await expect(page).not.toHaveURL(/storage=/);
});

test("if the worker fails, a press tries again", async ({ page }) => {
  await page.route("**/worker.js", (route) => route.abort());
  await open(page, "pause=9");
  await expect(next(page)).toContainText("press to try again");
  await page.unroute("**/worker.js");
  await next(page).click();
  await expect(page).toHaveURL(/storage=fencing/);
});

test("a long run says that it is being worked out, and is shown when it is", async ({ page }) => {
  const heard = complaints(page);
  const letGo = await holdBack(page, "**/worker.js");
  await open(page, LONG);
  await expect(says(page)).toHaveText(AT_WORK);
  await expect(page.getByRole("region", { name: "Steps" })).toBeHidden();
  expect(await axe(page, "#simulator")).toEqual([]);
  letGo();
  await expect(page.locator("#simulator .why")).toContainText("The run is cut short", { timeout: 20_000 });
  await expect(page.getByRole("region", { name: "Steps" })).toBeVisible();
  expect(heard).toEqual([]);
});

test("a long run is dropped when the reader shortens it", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await open(page, LONG);
  const pause = page.getByRole("textbox", { name: "For how long" });
  await pause.fill("1 s");
  await pause.press("Enter");
  await expect(says(page)).not.toHaveText(AT_WORK);
  const before = await sight(page);
  letGo();
  await expect(next(page)).not.toContainText("working it out");
  await expect.poll(() => page.workers().length).toBe(1);
  expect(await sight(page)).toEqual(before);
});

test("the question of a long run is about that run", async ({ page }) => {
  await open(page, `${LONG}&quiz=stored`);
  await expect(page.locator(".answers button").first()).toBeVisible({ timeout: 20_000 });
  await expect(page.locator(".answers button")).toContainText(["E’s data"]);
});

test("Play waits for a long run, and then plays that run", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await open(page, LONG);
  await page.getByRole("button", { name: "Play the story" }).first().click();
  await expect(says(page)).toHaveText(AT_WORK);
  letGo();
  await expect(says(page)).toContainText("leads", { timeout: 20_000 });
  await expect(next(page)).toHaveText("Skip to the end");
});

test("a long run is shown even if no worker starts", async ({ page }) => {
  await page.route("**/worker.js", (route) => route.abort());
  await open(page, LONG);
  await expect(page.locator("#simulator .why")).toContainText("The run is cut short", { timeout: 20_000 });
});

test("an answer with a long run is graded when that run is there", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await page.goto("exercises.html?exercise=13&workload=leader&lease=30&deadline=4&scenario=custom&faults=outage:service:1:48h");
  await expect(says(page)).toHaveText(AT_WORK);
  letGo();
  await expect(says(page)).toContainText("Solved.", { timeout: 20_000 });
});

test("a table of long runs fills its cells one by one, and starts anew when the run changes", async ({ page }) => {
  await open(page, LONG);
  await page.locator("#table").scrollIntoViewIfNeeded();
  const pending = page.locator("#table a.pending");
  await expect(pending.first()).toBeVisible();
  const before = await pending.count();
  await expect.poll(() => pending.count(), { timeout: 20_000 }).toBeLessThan(before);

  await page.evaluate(() => (history.pushState(null, "", "?pause=4"), dispatchEvent(new PopStateEvent("popstate"))));
  await expect(page.locator("#table")).toContainText("4 s of trouble");
  await expect(pending).toHaveCount(0);
});

const INLINE = "default-src 'none'; script-src https://your.host/locks/ 'unsafe-inline' 'wasm-unsafe-eval'; style-src 'unsafe-inline'; img-src data:";
for (const [where, policy, workers] of [["an open page", undefined, 1], ["a sandbox", "sandbox allow-scripts", 1], ["a page that forbids workers", INLINE, 0]] as const) {
  test(`a figure in ${where} works out its next step`, async ({ page, baseURL }) => {
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="9"></lock-simulator>`, policy);
    await expect(new Figure(page).inside.locator(".act")).toContainText("Save B’s data");
    await expect.poll(() => page.workers().length).toBe(workers);
  });
}

test("a static figure keeps its button when it is touched, without a worker", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.touch();
  expect(await figure.inside.locator(".act").textContent()).toContain("Save B’s data");
  await expect.poll(() => page.workers().length).toBe(0);
});
