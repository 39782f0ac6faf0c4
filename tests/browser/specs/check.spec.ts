// The Check my lock page and its entry points.

import { expect, type Page, test } from "@playwright/test";
import {
  axeViolations,
  blockRequests,
  caption,
  collectErrors,
  expectToFit,
  open,
  scrollsHorizontally,
  useTool,
  WINDOWS,
} from "../simulator";

const REDISSON = "library=redisson&lease=10&renew=off&work=25&protects=effect";

const headline = (page: Page) => page.locator("#answer [aria-busy=false] h2");
const field = (page: Page, name: string | RegExp) => page.getByRole("textbox", { name });
const paste = (page: Page) => field(page, /^Paste your code/);
const select = (page: Page, name: string) => page.getByRole("combobox", { name });

async function openChecker(page: Page, query: string) {
  await page.goto(`check.html?${query}`);
  await expect(headline(page)).toBeVisible({ timeout: 20_000 });
}

test("a pasted log line or problem description finds its symptom", async ({ page }) => {
  await page.goto("incidents.html");
  const field = page.getByRole("textbox");
  for (const [text, id] of [
    [
      '2026-01-02T03:04:05Z ERROR setup problem running manager {"error": "leader election lost"}',
      "leader-election-lost",
    ],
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

test("an error message leads from the home page to a longer lease and an idempotency key", async ({
  page,
  context,
}) => {
  const errors = collectErrors(page);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  await page.getByRole("banner").getByRole("link", { name: "Check my lock" }).click();
  await paste(page).fill(
    "IllegalMonitorStateException: attempt to unlock lock, not locked by current thread by node id: 7",
  );
  await expect(page).toHaveURL(/lease=unknown&renew=unknown/);
  await select(page, "lock()").selectOption("with a lease time");
  await field(page, "leaseTime").click();
  await page.keyboard.type("10s");
  await select(page, "It protects").selectOption("effect");
  await field(page, "Longest work").fill("25");
  await expect(headline(page)).toHaveText("Your lock expires 15 s before your work is done.");
  await expect(page).toHaveURL(new RegExp(`\\?${REDISSON}&symptom=lock-not-owned$`));
  await expect(page.locator(".causes .likely")).toHaveText(/The work took longer/);
  await expect(page.locator(".advice b").last()).toContainText("idempotency key");
  await page.locator(".fix").getByRole("button", { name: "Copy" }).click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(".lock(40000, TimeUnit.MILLISECONDS)");
  await page.getByRole("link", { name: "Check the new settings" }).click();
  await expect(headline(page)).toHaveText(/^Two holders can overlap if work and pauses exceed 39.8/);
  await expect(page.locator("#answer")).toBeFocused();
  await page.goBack();
  await expect(field(page, "leaseTime")).toHaveValue("10000");
  expect(errors).toEqual([]);
});

for (const name of ["A Redis lock", "A ShedLock job", "A Kubernetes leader"]) {
  test(`the example “${name}” is drawn at once, beside the field for the next value`, async ({ page }) => {
    await page.goto("check.html");
    await page.getByRole("button", { name }).click();
    await expect(paste(page)).not.toHaveValue("");
    await expect(page.getByRole("img", { name: /^Timeline: How it fails/ })).toBeVisible();
    await expect(page.locator("#answer").getByRole("textbox")).toBeInViewport();
  });
}

test("pasted text is in no request and in no storage", async ({ page }) => {
  const sent: string[] = [];
  page.on("request", (request) => sent.push(request.url() + request.postData()));
  await page.goto("check.html");
  await paste(page).fill(`// locksim: work=45s\n${JOBS}`);
  await expect(page.locator(".fix ins")).toContainText("secret");
  sent.push(page.url(), await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, history.state])));
  expect(sent.join()).not.toContain("secret");
});

const JOBS = `@Scheduled(fixedDelay = 60_000)
@SchedulerLock(name = "secret", lockAtMostFor = "PT30S", lockAtLeastFor = "PT10S")
void sync() {}

@Scheduled(cron = "0 0 * * * *")
@SchedulerLock(name = "report", lockAtMostFor = "\${report.lock:PT20M}")
void report() {}`;

test("a pasted configuration gets its fix as an edit, on the first screen of the answer on a phone", {
  tag: ["@layout", "@smoke"],
}, async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  await page.goto("check.html");
  await expect(page.getByRole("heading", { level: 1 })).toBeInViewport();
  await paste(page).fill(JOBS);
  await expect(page.locator(".excerpt mark")).toHaveText([
    "fixedDelay = 60_000",
    'lockAtMostFor = "PT30S"',
    'lockAtLeastFor = "PT10S"',
  ]);
  await expect(field(page, "lockAtMostFor read from line 2")).toHaveValue("PT30S");
  await expect(headline(page)).toHaveText("Two runs can overlap if work and pauses exceed 29.9 s.");
  await field(page, "Longest work").fill("45");
  await page.getByRole("button", { name: /Your lock expires 15.s before/ }).click();
  await expect(page.locator(".fix ins")).toHaveText(
    '@SchedulerLock(name = "secret", lockAtMostFor = "PT1M10S", lockAtLeastFor = "PT10S")',
  );
  await expectToFit(page.locator(".fix ins"));
  await expect(page.getByText("For about one run every")).toBeVisible();
  expect(page.url()).not.toContain("secret");
  expect(await axeViolations(page)).toEqual([]);
  expect(await scrollsHorizontally(page)).toBe(false);
});

test("a fixed job leads with the requirement that it meets, and keeps its advice", async ({ page }) => {
  await page.goto("check.html?work=45");
  await paste(page).fill(JOBS);
  await page.getByRole("link", { name: "Check the new settings" }).click();
  await expect(headline(page)).toHaveText("The lock outlasts 45 s of work.");
  await expect(page.getByRole("img", { name: /^Timeline: Where it reaches its limit/ })).toBeVisible();
  await expect(page.getByText("For about one run every")).toBeVisible();
});

test("each lock in a text can be chosen, and a fallback is offered but not assumed", async ({ page }) => {
  await page.goto("check.html?work=45");
  await paste(page).fill(JOBS);
  await page.getByRole("button", { name: "ShedLock, line 6" }).click();
  await expect(headline(page)).toHaveText("This lock was not checked.");
  await expect(field(page, "lockAtMostFor unknown")).toHaveValue("");
  await page
    .locator("#answer")
    .getByRole("button", { name: /Use the fallback, 20.min/ })
    .click();
  await expect(field(page, "lockAtMostFor stated")).toHaveValue("PT20M");
  await expect(headline(page)).toHaveText("The lock outlasts 45 s of work.");
  await expect(page.locator("#answer")).toContainText("Two runs can overlap");
});

test("hostile or oversized text is shown as text or rejected with a message", async ({ page }) => {
  const errors = collectErrors(page);
  await page.goto("check.html?work=45");
  await paste(page).fill(`redis.lock('<img src=x onerror=alert(1)>${"y".repeat(5_000)}', timeout=5)`);
  await expect(page.locator(".fix ins")).toContainText("<img src=x");
  await expect(page.locator("main img")).toHaveCount(0);
  expect(await scrollsHorizontally(page)).toBe(false);
  await paste(page).fill("x".repeat(2 ** 20 + 1));
  await expect(page.getByText("The text is longer than 1 MB.")).toBeVisible();
  expect(errors).toEqual([]);
});

test("a symptom shows its figure and opens the checker with its values on a phone", async ({ page }) => {
  await page.setViewportSize({ width: 360, height: 800 });
  await page.goto("incidents.html");
  const entry = page.locator("#leader-election-lost");
  await expect(entry).toContainText("client-go");
  await expect(entry.getByRole("img")).not.toHaveJSProperty("naturalWidth", 0);
  const fix = (await entry.getByText(/^Trade-off:/).textContent())!;
  await entry.getByRole("link", { name: "Check it with your own values" }).click();
  await expect(headline(page)).toHaveText(/can make your leader step down/, { timeout: 20_000 });
  await expect(field(page, "Longest outage")).toBeInViewport();
  await expect(page.locator("#answer")).toBeInViewport();
  await expect(page.locator(".fix h3")).toHaveText(fix);
});

test("a library can be found by keyboard, and switching to it keeps the requirements", async ({ page }) => {
  await openChecker(page, "library=shedlock&every=300&work=40&pause=9&protects=work");
  await paste(page).focus();
  await page.keyboard.type("larav");
  await expect(page.getByRole("button", { name: "Laravel" })).toBeVisible();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expect(select(page, "Library")).toBeFocused();
  await expect(page).toHaveURL(/\?library=laravel&lease=unknown&every=300&work=40&pause=9&protects=work$/);
  await page
    .locator("#answer")
    .getByRole("button", { name: /Use the default/ })
    .click();
  await expect(page.locator("#answer")).toContainText("outlasts 40 s of work");
});

test("an invalid value shows an error at its field, keeps other values and blocks the result", async ({ page }) => {
  await page.goto("check.html?library=redisson&lease=45&outage=soon&protects=money");
  await expect(select(page, "It protects")).toHaveAccessibleDescription(/data, effect or work/);
  await select(page, "It protects").selectOption("data");
  await expect(field(page, "Longest outage")).toHaveAccessibleDescription(
    /Invalid value for outage: soon\. Expected 0 to 48h/,
  );
  await field(page, "Longest outage").fill("3");
  for (const [typed, message] of [
    ["12,000", /is ambiguous/],
    ["49h", /Expected 0 s to 48 h/],
  ] as const) {
    await field(page, "Longest work").fill(typed);
    await expect(field(page, "Longest work")).toHaveAccessibleDescription(message);
    await expect(field(page, "Longest work")).toHaveValue(typed);
    await expect(page.locator("#answer h2")).toHaveText("A value is invalid.");
  }
  await field(page, "Longest work").fill("2,5");
  await expect(headline(page)).toBeVisible();
  await expect(page).toHaveURL(/\?library=redisson&lease=45&work=2\.5&outage=3&protects=data$/);
});

test("typing is not blocked by a slow check, and a stale result is never shown as current", async ({ page }) => {
  await openChecker(page, "library=client-go&protects=work");
  // Hold worker requests until the test dispatches a `go` event.
  await page.evaluate(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (request) {
      addEventListener("go", () => post.call(this, request));
      document.body.dataset.asked = request;
    };
  });
  for (const outage of ["1", "60"]) {
    await field(page, "Longest outage").fill(outage);
    await expect(page.locator("body")).toHaveAttribute("data-asked", new RegExp(`outage=${outage}&`));
    await expect(page.getByText("Checking …").first()).toBeVisible();
    await expect(page.locator("#answer [inert] h2")).toHaveText(/^The leader can lose/);
  }
  await page.evaluate(() => dispatchEvent(new Event("go")));
  await expect(headline(page)).toHaveText("An outage of 60 s can make your leader step down.", { timeout: 20_000 });
});

test("the form works before the worker loads, and a worker failure is reported", async ({ page }) => {
  const unblock = await blockRequests(page, "**/worker.js");
  await page.goto(`check.html?${REDISSON}`);
  await field(page, "Longest work").fill("30");
  unblock();
  await expect(headline(page)).toHaveText("Your lock expires 20 s before your work is done.");
  await page.route("**/worker.js", (route) => route.abort());
  await page.reload();
  await expect(page.getByText("The computation failed.")).toBeVisible();
  await page.unroute("**/worker.js");
  await field(page, "Longest work").fill("25");
  await expect(headline(page)).toHaveText("Your lock expires 15 s before your work is done.");
});

test("conflicting requirements get the best achievable value, and a limit links to its run", async ({ page }) => {
  test.slow();
  await openChecker(page, "library=redisson&work=40&pause=30&wait=20&protects=work");
  await expect(page.getByText(/The fastest failover takes/)).toBeVisible();
  await field(page, "Max failover time").fill("2m");
  await expect(page.locator(".fix")).toContainText("setLockWatchdogTimeout");
  await page.getByText("All limits").click();
  await page.getByRole("row", { name: "Pause tolerance" }).getByRole("link").first().click();
  await expect(page).toHaveURL(/\/\?library=redisson.*faults=pause:A:[\d.]+:18\.7/);
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

test("the link in the Options panel opens the checker with the run's values", async ({ page }) => {
  await open(page, "service=redis&lease=60&pause=12&work=40");
  await useTool(page, "Options");
  await page.getByRole("link", { name: "Check these settings" }).click();
  await expect(page).toHaveURL(/check\.html\?service=redis&lease=60&work=40&pause=12$/);
  await open(page, "library=client-go&scenario=outage&pause=60");
  await useTool(page, "Options");
  await expect(page.getByRole("link", { name: "Check these settings" })).toHaveAttribute(
    "href",
    "check.html?library=client-go&outage=60",
  );
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`no axe violations or horizontal overflow with all sections expanded, ${colorScheme} theme`, {
    tag: "@layout",
  }, async ({ page }) => {
    test.slow();
    const errors = collectErrors(page);
    await page.emulateMedia({ colorScheme });
    await openChecker(
      page,
      colorScheme === "light"
        ? `${REDISSON}&symptom=lock-not-owned`
        : "library=shedlock&lease=10m&every=24h&work=20m&outage=5",
    );
    await page.locator("details").evaluateAll((all) => {
      for (const details of all) details.setAttribute("open", "");
    });
    await expect(page.getByRole("img", { name: /^Failover time/ })).toBeVisible();
    expect(await axeViolations(page)).toEqual([]);
    for (const width of [320, 768, 900, 1366]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await scrollsHorizontally(page), `${width} px`).toBe(false);
    }
    expect(errors).toEqual([]);
  });
}

test("the answer states, once, the condition on which a lock outlasts its work", async ({ page }) => {
  await page.goto("check.html?library=redis-py&lease=35&work=15");
  await expect(headline(page)).toContainText("outlasts 15 s of work", { timeout: 20_000 });
  await expect(page.getByText("assumes that Redis does not evict")).toHaveCount(1);
  await expect(page.getByText("assumes that Redis does not evict")).toBeInViewport();
  await paste(page).fill("panic: leaseDuration must be greater than renewDeadline");
  await expect(page.getByText("LeaseDuration must exceed RenewDeadline, so that")).toBeVisible();
});

test("the page says when its result is no longer that of the pasted text", async ({ page }) => {
  await page.goto("check.html");
  await paste(page).fill("# locksim: work=45\nr.lock('a', timeout=30)", { timeout: 20_000 });
  await page.getByRole("link", { name: "Check the new settings" }).click({ timeout: 20_000 });
  await expect(page.locator("#answer")).toContainText("differ from your text");
  await paste(page).fill("x = 1;");
  await expect(page).toHaveURL(/check\.html$/);
});

const status = (page: Page) => page.locator("#answer [aria-busy=false] #status");

/** Opens the section for CI in the current report, and returns its snippets. */
async function ciSnippets(page: Page) {
  const section = page.locator("#answer [aria-busy=false] details", { hasText: "Run this check in CI" });
  await section.locator("summary").click();
  return section.locator("pre");
}

const FLAGS = `- --leader-elect-lease-duration=15s
- --leader-elect-renew-deadline=10s
- --leader-elect-retry-period=2s`;

const WATCHDOG = "RLock lock = redisson.getLock(name);\nlock.lock();";

const HAZELCAST = 'FencedLock lock = hazelcast.getCPSubsystem().getLock("a");\nlock.lock();';

test("the command for CI carries a setting that was changed in the form", async ({ page }) => {
  await page.goto("check.html");
  await paste(page).fill(FLAGS);
  await field(page, "Longest pause").fill("3");
  await select(page, "ReleaseOnCancel").selectOption("true");
  await expect(headline(page)).toHaveText("Two leaders can be active at the same time.");
  await expect(status(page)).toHaveText("Failed.");
  await expect(await ciSnippets(page)).toHaveText(["locksim check FILE shutdown=release pause=3"]);
});

test("the forms of an outage can be narrowed in the form", async ({ page }) => {
  await openChecker(page, "library=etcd&lease=35&work=1h&outage=5");
  await expect(status(page)).toHaveText("Failed.");
  await expect(page.locator("#answer")).toContainText("none if connections go silent");
  await select(page, "Servers may").selectOption("hang,refuse");
  await expect(status(page)).toHaveText("Passed.");
});

test("one of several locks gets a comment for CI", async ({ page }) => {
  await page.goto("check.html");
  await paste(page).fill(JOBS);
  await field(page, "Longest work").fill("10m");
  await expect(status(page)).toHaveText("Failed.");
  await expect(await ciSnippets(page)).toHaveText(["// locksim: work=10m", "locksim check FILE"]);
});

test("a pass that depends on a guess has to be confirmed, and the command then states the value", async ({ page }) => {
  await page.goto("check.html?work=10m&pause=5");
  await paste(page).fill(WATCHDOG);
  await expect(status(page)).toHaveText("Not confirmed.");
  await expect(headline(page)).toHaveText(/^If the unconfirmed values are right/);
  await expect(page.locator("#answer")).toContainText(/may change lockWatchdogTimeout \(30.s\)/);
  await page.getByRole("button", { name: "Confirm this value" }).click();
  await expect(status(page)).toHaveText("Passed.");
  await expect(page.locator("#answer")).toBeFocused();
  await expect(await ciSnippets(page)).toHaveText(["locksim check FILE lease=30 work=10m pause=5"]);
});

test("a report does not stay beside a text whose lock is not modeled", async ({ page }) => {
  await page.goto("check.html?work=10m");
  await paste(page).fill(WATCHDOG);
  await expect(status(page)).toHaveText("Passed.");
  await paste(page).fill("");
  await expect(page.locator("#answer h2")).toHaveText("How the check works");
  await paste(page).fill(HAZELCAST);
  await expect(page.locator("#paste-status")).toContainText("A Hazelcast lock. Not checked");
  await expect(page.locator("#answer h2")).toHaveText("How the check works");
});

test("pasting a lock that is not modeled removes a shared report, and Back restores that", async ({ page }) => {
  await openChecker(page, "library=redisson&work=10m");
  await paste(page).fill(HAZELCAST);
  await expect(page.locator("#answer h2")).toHaveText("How the check works");
  await page.goBack();
  await expect(headline(page)).toHaveText(/^The lock outlasts/);
  await expect(page.locator("#answer")).toContainText("differ from your text");
});

test("a job's requirements do not carry over to a leader", async ({ page }) => {
  await openChecker(page, "library=shedlock&lease=10m&every=1h&work=5m&skew=2&pause=3");
  await paste(page).fill(FLAGS);
  await expect(page).toHaveURL(/\?library=client-go&pause=3$/);
  await expect(status(page)).toHaveText("Passed.");
});

test("a text whose comment the command would reject gets no report until it is corrected", async ({ page }) => {
  await page.goto("check.html");
  for (const [comment, message] of [
    ["# locksim: wrok=45", "Did you mean work?"],
    ['"""locksim: work=45"""', "Line 1: This line seems to be meant for the checker"],
  ]) {
    await paste(page).fill(`${comment}\nr.lock('a', timeout=30)`);
    await expect(page.getByRole("alert")).toContainText(message);
    await expect(page.locator("#answer h2")).toHaveText("Your text has a mistake.");
  }
  await paste(page).fill("# locksim: work=45\nr.lock('a', timeout=30)");
  await expect(status(page)).toHaveText("Failed.");
  await expect(page.getByRole("alert")).toBeEmpty();
});
