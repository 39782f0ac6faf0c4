// Check my lock, and the ways that lead there.

import { expect, test, type Page } from "@playwright/test";
import { axe, complaints, holdBack, open, says, scrollsSideways } from "../simulator";

const REDISSON = "library=redisson&lease=10&renew=off&work=25&protects=effect";

const headline = (page: Page) => page.locator("#answer [aria-busy=false] h2");
const field = (page: Page, name: string) => page.getByRole("textbox", { name });
const list = (page: Page, name: string) => page.getByRole("combobox", { name });

async function check(page: Page, query: string) {
  await page.goto(`check.html?${query}`);
  await expect(headline(page)).toBeVisible({ timeout: 20_000 });
}

test("a pasted log line or a complaint finds its symptom", async ({ page }) => {
  await page.goto("incidents.html");
  const field = page.getByRole("textbox");
  for (const [text, id] of [
    ['2026-01-02T03:04:05Z ERROR setup problem running manager {"error": "leader election lost"}', "leader-election-lost"],
    ["redis.exceptions.LockNotOwnedError: Cannot release a lock that's no longer owned", "lock-not-owned"],
    ["WARNING:  you don't own a lock of type ExclusiveLock", "pgbouncer"],
    ["shedlock sent invoices twice", "job-ran-twice"],
  ]) {
    await field.fill(text);
    await expect(page.locator(".incidents > li:visible")).toHaveId(id);
  }
  await field.fill("xyzzy <b>");
  await expect(page.getByRole("status")).toContainText("Nothing matches");
  await expect(page.locator(".incidents > li[hidden]")).toHaveCount(0);
});

test("from the first page, an error message leads to an idempotency key and the watchdog", async ({ page, context }) => {
  const heard = complaints(page);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await page.getByRole("banner").getByRole("link", { name: "Check my lock" }).click();
  await field(page, "Paste an error").fill("IllegalMonitorStateException: attempt to unlock lock, not locked by current thread by node id: 7");
  await expect(list(page, "lock()")).toHaveValue("with a lease time");
  await field(page, "leaseTime").click();
  await page.keyboard.type("10s");
  await list(page, "It guards").selectOption("effect");
  await field(page, "Longest work").fill("25");
  await expect(headline(page)).toHaveText("Your lock ends 15 s before your work does.");
  await expect(page).toHaveURL(new RegExp(`\\?${REDISSON}&symptom=lock-not-owned$`));
  await expect(page.locator(".causes .fits")).toHaveText(/The work took longer/);
  await expect(page.locator(".changes > li b").first()).toContainText("idempotency key");
  await page.locator(".changes > li").last().getByRole("button", { name: "Copy" }).click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe("config.setLockWatchdogTimeout(30000);\nlock.lock();");
  await page.getByRole("link", { name: "Check the proposed settings" }).click();
  await expect(headline(page)).toHaveText("Your settings hold.");
  await expect(page.locator("#answer")).toBeFocused();
  await page.goBack();
  await expect(field(page, "leaseTime")).toHaveValue("10000");
  expect(heard).toEqual([]);
});

test("a symptom has its figure, and opens the check with its values, also on a phone", async ({ page }) => {
  await page.setViewportSize({ width: 360, height: 800 });
  await page.goto("incidents.html");
  const entry = page.locator("#leader-election-lost");
  await expect(entry).toContainText("client-go");
  await expect(entry.getByRole("img")).not.toHaveJSProperty("naturalWidth", 0);
  const fix = (await entry.getByText(/^Fix\./).textContent())!.replace("Fix. ", "");
  await entry.getByRole("link", { name: "Check it with your own values" }).click();
  await expect(field(page, "RenewDeadline")).toBeInViewport();
  await page.getByRole("button", { name: /stops your leader/ }).click({ timeout: 20_000 });
  await expect(page.locator("#answer")).toBeInViewport();
  await expect(page.locator(".changes b").first()).toHaveText(fix);
});

test("a name is found by keyboard, and another library keeps the reader's own needs", async ({ page }) => {
  await check(page, "library=shedlock&every=300&work=40&pause=9&protects=work");
  await field(page, "Paste an error").focus();
  await page.keyboard.type("larav");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expect(list(page, "I use")).toBeFocused();
  await expect(page).toHaveURL(/\?library=laravel&every=300&work=40&pause=9&protects=work$/);
  await expect(headline(page)).toContainText("does not run for 24 h");
  await expect(page.locator(".changes")).toContainText("schedule:clear-cache");
});

test("a bad or missing value has its message at its field, the others stay, and there is no answer", async ({ page }) => {
  await page.goto("check.html?library=redisson&lease=45&outage=soon&protects=money");
  await expect(list(page, "It guards")).toHaveAccessibleDescription(/data, effect or work/);
  await list(page, "It guards").selectOption("data");
  await expect(field(page, "Longest work")).toHaveAccessibleDescription(/Enter your longest work: 0 to 48h/);
  await expect(field(page, "is away for")).toHaveAccessibleDescription(/outage=soon is not possible: it takes 0 to 48h/);
  await field(page, "is away for").fill("3");
  for (const [typed, why] of [["12,000", /is ambiguous/], ["49h", /It can be 0 to 48h/]] as const) {
    await field(page, "Longest work").fill(typed);
    await expect(field(page, "Longest work")).toHaveAccessibleDescription(why);
    await expect(field(page, "Longest work")).toHaveValue(typed);
    await expect(page.locator("#answer h2")).toHaveText("One value is not possible.");
  }
  await field(page, "Longest work").fill("2,5");
  await expect(headline(page)).toBeVisible();
  await expect(page).toHaveURL(/\?library=redisson&lease=45&work=2\.5&outage=3&protects=data$/);
});

test("typing does not wait for a slow answer, and an earlier answer is never the current one", async ({ page }) => {
  await check(page, "library=client-go&protects=work");
  // The page sees no reply until it is let go.
  await page.evaluate(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (request) {
      addEventListener("go", () => post.call(this, request));
      document.body.dataset.asked = request;
    };
  });
  for (const outage of ["1", "60"]) {
    await field(page, "is away for").fill(outage);
    await expect(page.locator("body")).toHaveAttribute("data-asked", new RegExp(`outage=${outage}&`));
    await expect(page.getByText("Checking …").first()).toBeVisible();
    await expect(page.locator("#answer [inert] h2")).toHaveText("Your settings hold.");
  }
  await page.evaluate(() => dispatchEvent(new Event("go")));
  await expect(headline(page)).toHaveText("An outage of 60 s stops your leader.", { timeout: 20_000 });
});

test("the form works before the worker has loaded, and a worker that fails is reported", async ({ page }) => {
  const letGo = await holdBack(page, "**/worker.js");
  await page.goto(`check.html?${REDISSON}`);
  await field(page, "Longest work").fill("30");
  letGo();
  await expect(headline(page)).toHaveText("Your lock ends 20 s before your work does.");
  await page.route("**/worker.js", (route) => route.abort());
  await page.reload();
  await expect(page.getByText("This could not be worked out.")).toBeVisible();
  await page.unroute("**/worker.js");
  await field(page, "Longest work").fill("25");
  await expect(headline(page)).toHaveText("Your lock ends 15 s before your work does.");
});

test("a conflict has two ways out, and a number opens its run", async ({ page }) => {
  test.slow();
  await check(page, "library=redisson&work=40&pause=30&wait=20&protects=work");
  await expect(page.locator(".ways a")).toHaveCount(2);
  await page.locator(".ways a").first().click();
  await expect(page.locator(".changes")).toContainText("setLockWatchdogTimeout");
  await page.getByRole("row", { name: "Longest freeze" }).getByRole("link").first().click();
  await expect(page).toHaveURL(/\/\?library=redisson.*faults=pause:A:[\d.]+:18\.7/);
  await expect(says(page)).toHaveText("Nothing is lost.");
});

test("the old addresses of the reader's own lock, and the link among the options, open the check with that run's values", async ({ page }) => {
  for (const end of ["&ask=lease", "#own", "#which"]) {
    await page.goto(`./?service=redis&lease=60&pause=12&work=40${end}`);
    await expect(page).toHaveURL(/check\.html\?service=redis&lease=60&work=40&pause=12$/);
  }
  await open(page, "library=client-go&scenario=outage&pause=60");
  await page.getByRole("button", { name: "Options" }).click();
  await expect(page.getByRole("link", { name: "Check these settings" })).toHaveAttribute("href", "check.html?library=client-go&outage=60");
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`with everything open, axe finds nothing and nothing sticks out, in ${colorScheme} colours`, { tag: "@layout" }, async ({ page }) => {
    test.slow();
    const heard = complaints(page);
    await page.emulateMedia({ colorScheme });
    await check(page, colorScheme === "light" ? `${REDISSON}&symptom=lock-not-owned` : "library=shedlock&every=24h&work=20m&outage=5");
    await page.locator("details").evaluateAll((all) => all.forEach((it) => it.setAttribute("open", "")));
    await expect(page.getByRole("img", { name: /^Wait after a crash/ })).toBeVisible();
    expect(await axe(page)).toEqual([]);
    for (const width of [320, 768, 900, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await scrollsSideways(page), `${width} px`).toBe(false);
    }
    expect(heard).toEqual([]);
  });
}
