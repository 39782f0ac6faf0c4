// What an author can do with <lock-simulator>, and what it costs readers.

import { gzipSync } from "node:zlib";
import { expect, test, type Page, type Response } from "@playwright/test";
import { Figure, openHost, openShare, PROGRAM, SCRIPT, serveFolder, words } from "../host";
import { DIST } from "../release";
import { complaints } from "../simulator";

async function show(page: Page, site: string, attributes = "") {
  await openHost(page, site, `${SCRIPT}<lock-simulator ${attributes}></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  return figure;
}
const set = (figure: Figure, name: string, value: string) => figure.element.evaluate((it, [name, value]) => it.setAttribute(name, value), [name, value]);
const call = (figure: Figure, name: string, argument?: number) => figure.element.evaluate((it: any, [name, argument]) => it.player[name!](argument), [name, argument]);

test("a changed attribute keeps the reader's changes, and a reset drops them", async ({ page, baseURL }) => {
  const heard = complaints(page);
  const figure = await show(page, baseURL!);
  const [length, embed] = [figure.inside.getByRole("textbox", { name: "For how long" }), figure.inside.locator(".embed")];
  await figure.touch();
  await length.fill("9");
  await length.press("Enter");
  await set(figure, "storage", "fencing");
  await expect(embed).toHaveAttribute("data-shown", "storage=fencing&pause=9");
  await call(figure, "reset");
  await expect(embed).toHaveAttribute("data-shown", "storage=fencing");
  await set(figure, "controls", "steps,tools");
  for (const name of ["Steps", "Share", "Faults"]) await figure.inside.getByRole("button", { name, exact: true }).click();
  await expect(figure.inside.locator(".faults")).toBeVisible();
  await set(figure, "controls", "none");
  await set(figure, "pause", "3");
  await expect(figure.says).toHaveText("Nothing is lost.");
  await expect(figure.inside.locator(".quiet, input, .spot")).toHaveCount(0);
  expect((await words(page)).filter((word) => word === "ready")).toHaveLength(1);
  expect(heard).toEqual([]);
});

test("a figure changes from a run to an exercise, to another one, and back", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!);
  await figure.touch();
  for (const number of ["1", "5"]) {
    await set(figure, "exercise", number);
    await expect(figure.inside.locator("#task")).toContainText(`${number}.`);
  }
  await expect(figure.says).toHaveText("Not yet. B’s data is safe.");
  await figure.element.evaluate((it) => it.removeAttribute("exercise"));
  await expect(figure.says).toHaveText("B’s data is lost.");
});

test("the player plays, pauses, steps and seeks, also right after a change", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!);
  await figure.element.evaluate((it: any) => {
    it.setAttribute("pause", "9");
    it.player.seek(1);
  });
  await expect(figure.says).toHaveText("Then A freezes for 9 s.");
  await call(figure, "reset");
  await call(figure, "step");
  await call(figure, "step");
  await expect(figure.says).toContainText("A gets the lock");
  await call(figure, "play");
  await call(figure, "play");
  await set(figure, "theme", "dark");
  await expect(figure.inside.locator(".embed[data-shown*=dark] .play")).toHaveAccessibleName("Pause");
  await call(figure, "pause");
  await expect(figure.inside.locator(".playing .play")).toHaveAccessibleName("Play the story");
  await expect(call(figure, "seek", -1)).rejects.toThrow("seek(-1): seconds can be 0 or more.");
});

for (const run of ["", 'storage="fencing" clients="3"']) {
  test(`with controls=none, nothing changes <lock-simulator ${run}>`, async ({ page, baseURL }) => {
    const figure = await show(page, baseURL!, `controls="none" ${run}`);
    const controls = figure.inside.locator(":is(input, select, button:not(.play, .pips *)):visible");
    await expect(controls).toHaveCount(0);
    await figure.touch();
    await page.waitForLoadState("networkidle");
    await expect(controls).toHaveCount(0);
    expect(await words(page)).toEqual(["ready", "change"]);
  });
}

test("the page gets the keys that the figure does not use, and none that are typed", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!, 'pause="9"');
  await page.evaluate(() => addEventListener("keydown", ({ key }) => (document.title += ` ${key}`)));
  await figure.inside.getByRole("textbox").first().press("ArrowLeft");
  for (const key of ["ArrowRight", "Space", "ArrowRight", "ArrowLeft", "PageDown", "n"]) await figure.inside.locator(".play").press(key);
  await expect(page).toHaveTitle("A post about locks ArrowRight PageDown n");
  // Once the page has used a key, it has the focus again.
  await page.evaluate(() => addEventListener("keydown", (event) => event.preventDefault()));
  await page.keyboard.press("PageDown");
  await expect(page).toHaveTitle(/n PageDown$/);
  await page.keyboard.press("ArrowLeft");
  await expect(page).toHaveTitle(/PageDown ArrowLeft$/);
});

test("a bad attribute gets a notice, and runs no script", async ({ page, baseURL }) => {
  const trap = `"'></script><img src=x onerror=top.hacked=1>`;
  const figure = await show(page, baseURL!, 'theme="blue"');
  const notices = figure.inside.locator("#simulator .notice");
  await expect(notices).toContainText("theme=blue");
  for (const name of ["service", "query", "title", "height", "loading"]) await set(figure, name, trap);
  await expect(notices).toHaveCount(3);
  await expect(figure.element.getByRole("alert")).toHaveText(/height can be .* loading can be/);
  for (const frame of page.frames()) await expect(frame.locator("img")).toHaveCount(0);
});

/** Shows five figures from a server that allows no caching. Returns what was downloaded. */
async function five(page: Page, site: string, runs: string[], policy = ""): Promise<Response[]> {
  const server = await serveFolder(page, DIST);
  const responses: Response[] = [];
  page.on("response", (it) => it.url().startsWith(server) && responses.push(it));
  await page.setViewportSize({ width: 700, height: 2600 });
  const figures = runs.map((run) => `<lock-simulator query="${run}"></lock-simulator>`).join("");
  await openHost(page, site, `<script src="${server}v1/embed.js"></script>${figures}`, policy);
  for (const at of runs.keys()) await new Figure(page, `lock-simulator >> nth=${at}`).started();
  return responses;
}

for (const policy of ["", "sandbox allow-scripts"]) {
  test(`five unusual figures download the program once${policy && ", also in a sandbox"}`, async ({ page, baseURL }) => {
    const responses = await five(page, baseURL!, [1, 2, 3, 4, 5].map((pause) => `pause=${pause}`), policy);
    const wanted = [/embed\.js/, PROGRAM, /split_advice\.js/].map((it) => expect.stringMatching(it));
    for (let nth = 0; nth < 5; nth++) await expect(new Figure(page, `lock-simulator >> nth=${nth}`).inside.locator(".act")).not.toContainText("working it out");
    await expect.poll(() => responses.map((it) => it.url())).toEqual(wanted);
  });
}

test("five usual figures cost at most 60 kB", async ({ page, baseURL }) => {
  const runs = ["controls=none", "storage=fencing&theme=dark", "service=redis&quiz=stored", "service=redlock", "service=redlock&scenario=clock-jump"];
  const bodies = await Promise.all((await five(page, baseURL!, runs)).map((it) => it.body()));
  const size = bodies.reduce((sum, body) => sum + gzipSync(body).length, 0);
  console.log(`five usual figures: ${size} bytes`);
  expect(size).toBeLessThanOrEqual(60_000);
});

for (const [run, freedom] of [["", "everything"], ["service=zookeeper&scenario=check-pause&storage=fencing", "the whole sentence"], ["clients=4&check=on", "the numbers"]]) {
  test(`the snippet has room for “${run}” where readers can change ${freedom}`, { tag: "@layout" }, async ({ page, baseURL }) => {
    const snippet = await openShare(page, run, { "Readers can change": freedom });
    await openHost(page, baseURL!, snippet);
    const figure = new Figure(page);
    await figure.started();
    await expect(figure.inside.locator("canvas")).toBeVisible();
    await expect(figure.inside.locator(".act")).not.toContainText("working it out");
    for (const width of [376, 650, 700, 1100]) {
      await page.setViewportSize({ width, height: 900 });
      await figure.fits();
      await expect.poll(() => figure.element.evaluate((it) => it.clientHeight - parseInt(it.style.minHeight)), `${width} px`).toBe(0);
    }
  });
}

test("the guide's examples are live, and have the site's address", async ({ page, baseURL }) => {
  await page.goto("embedding.html");
  await expect(page.locator("pre").first()).toContainText(`${baseURL}v1/embed.js`);
  await expect(page.locator("#result")).toHaveText("corrupted");
  await page.getByLabel("Fencing", { exact: true }).check();
  await expect(page.locator("#result")).toHaveText("protected");
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await expect(new Figure(page, "#steered").inside.locator(".playing")).toBeVisible();
});
