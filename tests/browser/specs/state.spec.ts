import { expect, type Page, test } from "@playwright/test";
import { cardDefects } from "../cards.mjs";
import {
  axeViolations,
  blockRequests,
  COMMON_WINDOWS,
  caption,
  diagram,
  open,
  scrollsHorizontally,
  stepLog,
  useTool,
  WINDOWS,
} from "../simulator";

const CHUNK = "**/split_cards.wasm";

const cards = (page: Page) => page.locator(".cards");
const toggle = (page: Page) => page.getByRole("button", { name: /^((Show|Hide) the state|State)$/ });
const meter = (page: Page) => page.locator(".meter p").first();
const file = (page: Page) => page.locator(".storage-card li");
const play = (page: Page) => page.locator(".play");

async function openWithCards(page: Page, query = "") {
  await open(page, query);
  await toggle(page).click();
  await expect(cards(page)).toBeVisible();
}

test("the toggle shows the final state by keyboard, and hides it again @smoke", async ({ page }) => {
  await open(page);
  await expect(cards(page)).toHaveCount(0);
  await toggle(page).press("Enter");
  await expect(file(page)).toHaveText(["A apples", "B bread lost"]);
  await expect(page.locator(".client-card")).toContainText(["wrote too late", "its line is lost"]);
  await page.keyboard.press("Space");
  await expect(cards(page)).toHaveCount(0);
  await expect(toggle(page)).toBeFocused();
});

test("the cards follow the URL's time, the steps, the log and the scrubber", async ({ page }) => {
  await openWithCards(page, "t=5.2");
  await expect(meter(page)).toHaveText("A’s lease has expired not yet noticed");
  await page.locator("[data-id=step-1]").click();
  await expect(meter(page)).toHaveText(/A holds the lock 4\.7\ss left/);
  await stepLog(page).getByText("Storage accepts B").click();
  await expect(file(page)).toHaveText(["B bread"]);
  await expect(page.locator("[data-belief=wrong]")).toContainText("Client A");
  await page.locator(".scrubber").fill("0");
  await expect(meter(page)).toHaveText("Nobody holds the lock");
});

test("a step shows its own state, although it shares its instant with the grant", async ({ page }) => {
  await openWithCards(page, "service=redlock&scenario=clock-jump&t=0.04");
  await expect(meter(page)).toContainText("A holds the lock, 3 of 5");
  await page.locator(".reason").getByText("jumps").click();
  await expect(meter(page)).toHaveText("No holder: A has only 2 of 5");
});

test("playback opens the cards until the service, scenario or tab changes, and a choice lasts", async ({ page }) => {
  await open(page);
  const service = page.getByRole("combobox", { name: "Lock service" });
  for (const change of [
    () => service.selectOption("chubby"),
    () => page.getByRole("combobox", { name: "Scenario" }).selectOption("crash"),
    () => page.getByRole("link", { name: "Long pause" }).click(),
    () => page.getByRole("link", { name: "Short pause" }).click(),
  ]) {
    await play(page).click();
    await page.getByRole("switch", { name: "Fencing" }).click();
    await expect(cards(page)).toBeVisible();
    await change();
    await expect(cards(page)).toHaveCount(0);
  }
  await toggle(page).click();
  await service.selectOption("redlock");
  await expect(page.locator(".tiles li")).toHaveCount(5);
  await toggle(page).click();
  await play(page).click();
  await expect(play(page)).toHaveAccessibleName("Pause");
  await expect(cards(page)).toHaveCount(0);
});

test("a panel, the map, the client view and an open question take the cards away", async ({ page }) => {
  await openWithCards(page);
  for (const tool of ["Options", "Compare", "Failure map", "Client view", "Quiz"]) {
    await useTool(page, tool);
    await play(page).click();
    await expect(cards(page)).toHaveCount(0);
    await expect(toggle(page)).toHaveCount(0);
    await useTool(page, tool);
    await expect(cards(page)).toBeVisible();
  }
});

test("leaders and jobs have cards, and four clients do not", async ({ page }) => {
  await openWithCards(page, "workload=leader&scenario=custom&faults=pause:A:1:8&t=8");
  await expect(page.locator(".client-card")).toContainText(["I am the leader.", "I am the leader."]);
  await openWithCards(page, "service=redis&workload=cron&scenario=late&pause=2&t=3");
  await expect(file(page)).toHaveText(["job 1: twice"]);
  await open(page, "clients=4");
  await expect(toggle(page)).toHaveCount(0);
});

test("playback keeps the timeline on a phone until the cards have loaded", async ({ page }) => {
  await page.setViewportSize(WINDOWS.phone);
  const unblock = await blockRequests(page, CHUNK);
  await open(page);
  await play(page).click();
  await expect(play(page)).toHaveAccessibleName("Pause");
  await expect(diagram(page)).toBeVisible();
  unblock();
  await expect(cards(page)).toBeVisible();
  await expect(diagram(page)).toBeHidden();
  await page.locator(".scrubber").fill("0");
  await expect(meter(page)).toHaveText("Nobody holds the lock");
});

test("cards that fail to load can be tried again", async ({ page }) => {
  await page.route(CHUNK, (route) => route.abort());
  await open(page);
  await toggle(page).click();
  await expect(page.locator(".state-view [role=alert]")).toBeVisible();
  await page.unroute(CHUNK);
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(cards(page)).toBeVisible();
});

for (const reducedMotion of ["no-preference", "reduce"] as const)
  test(`a write flies only if motion is allowed: ${reducedMotion}`, async ({ page }) => {
    await page.emulateMedia({ reducedMotion });
    await page.clock.install();
    await openWithCards(page);
    await stepLog(page).getByText("Client A sends").click();
    await page.clock.pauseAt(Date.now() + 60_000);
    await play(page).dispatchEvent("click");
    await page.clock.runFor(300);
    await expect(page.locator(".flying")).toHaveText(reducedMotion === "reduce" ? [] : [/old copy/]);
  });

test("a screen reader can read the cards, but hears only the caption", async ({ page }) => {
  await openWithCards(page, "t=6");
  const region = page.getByRole("region", { name: "State" });
  await expect(region.getByRole("heading")).toHaveText(["Lock service", "Client A", "Client B", "Storage"]);
  const live = ":is([aria-live], [role=status], [role=alert])";
  await expect(page.locator(`${live} .cards, .cards ${live}`)).toHaveCount(0);
  await page.locator("[data-id=play]").press("ArrowRight");
  await expect(page.locator(live).filter({ hasText: /\S/ })).toHaveText([(await caption(page).textContent())!]);
});

for (const theme of ["light", "dark"])
  test(`axe finds nothing in the cards in the ${theme} theme`, async ({ page }) => {
    await page.setViewportSize(COMMON_WINDOWS[theme === "light" ? 1 : 0]);
    for (const query of ["clients=3&storage=fencing&t=6.5", "service=redlock&scenario=clock-jump"]) {
      await openWithCards(page, `${query}&theme=${theme}`);
      expect(await axeViolations(page, ".run")).toEqual([]);
    }
  });

const AWKWARD_RUNS = [
  "storage=fencing&scenario=delay",
  "clients=3&storage=fencing",
  "service=redlock&scenario=clock-jump&nodes=7",
  "service=postgres&scenario=failover",
  "service=shedlock&scenario=clock-jump&lease=10m",
  "workload=leader&scenario=partition&clients=3",
  "service=redis&workload=cron&scenario=late&storage=idempotent",
];

// The second size is a laptop at 200 % zoom.
for (const size of [{ width: 320, height: 640 }, { width: 640, height: 360 }, WINDOWS.laptop])
  test(`at ${size.width} px, no text is clipped, and neither a card nor the caption moves @layout`, async ({
    page,
  }) => {
    await page.setViewportSize(size);
    const stageEnd = () => page.locator("#stage-end").evaluate((end) => end.getBoundingClientRect().top + scrollY);
    for (const query of AWKWARD_RUNS) {
      await open(page, query);
      const before = await stageEnd();
      await toggle(page).click();
      await expect(cards(page)).toBeVisible();
      await expect(diagram(page)).toBeVisible({ visible: size.width >= 1000 });
      await expect.poll(stageEnd, query).toBeCloseTo(before, 0);
      expect(await page.evaluate(cardDefects), query).toEqual([]);
      expect(await scrollsHorizontally(page)).toBe(false);
    }
  });

test("a slide has the cards beside the timeline, and they stay in place @layout", async ({ page }) => {
  await openWithCards(page, "present=on&clients=3&service=redlock&scenario=clock-jump&t=1.8");
  for (const part of [cards(page), diagram(page), caption(page)]) await expect(part).toBeInViewport({ ratio: 1 });
  expect(await page.evaluate(cardDefects)).toEqual([]);
});
