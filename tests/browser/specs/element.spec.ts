// <lock-simulator> in pages of other sites.

import { readFile, writeFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { expect, test } from "@playwright/test";
import { Figure, openHost, PACK, PROGRAM, SCRIPT, told, words } from "../host";
import { axe, complaints, holdBack } from "../simulator";

const RUN = 'service="redlock" scenario="clock-jump"';

test("an element becomes a titled frame that is as high as its content", async ({ page, baseURL }) => {
  const heard = complaints(page);
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator ${RUN}></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await expect(figure.says).toHaveText("A’s data is lost.");
  await expect(figure.frame).toHaveAttribute("title", "Distributed lock simulator: redlock, clock-jump");
  await expect(figure.link).toBeHidden();
  expect(heard).toEqual([]);
});

for (const { way, before = "", after = "" } of [
  { way: "before it", before: SCRIPT },
  { way: "at once", before: SCRIPT.replace(" async", "") },
  { way: "after it", after: SCRIPT },
  { way: "as a module", before: SCRIPT.replace("async", 'type="module"') },
  { way: "by another module", before: '<script type="module">import "https://your.host/locks/v1/embed.js";</script>' },
  { way: "twice, in two releases", before: SCRIPT, after: SCRIPT.replace("embed.js", "embed.js?another") },
]) {
  test(`the script works when loaded ${way}`, async ({ page, baseURL }) => {
    const heard = complaints(page);
    await openHost(page, baseURL!, `${before}<lock-simulator storage="fencing"></lock-simulator>${after}`);
    const figure = new Figure(page);
    await figure.started();
    await expect(figure.says).toHaveText("B’s data is safe.");
    expect(heard).toEqual([]);
  });
}

test("the script works when a page adds it after it has loaded, as single-page apps do", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, "<main></main>");
  await page.evaluate((address) => {
    const [script, element] = [document.createElement("script"), document.createElement("lock-simulator")];
    Object.assign(script, { src: address, async: true });
    document.querySelector("main")!.append(script, element);
  }, `${baseURL}v1/embed.js`);
  await new Figure(page).started();
});

test("every key of a link is an attribute, and general attributes of HTML are ignored", async ({ page, baseURL }) => {
  const reference = await readFile(new URL("../../../docs/links.md", import.meta.url), "utf8");
  const table = reference.slice(reference.indexOf("<!-- keys -->"), reference.indexOf("<!-- end of keys -->"));
  const keys = [...table.matchAll(/^\| `(\w+)`/gm)].map((match) => match[1]);
  expect(keys).toContain("service");
  // An element is always embedded, so it ignores this key.
  keys.splice(keys.indexOf("embed"), 1);
  await openHost(page, baseURL!, SCRIPT);
  // The values need not be valid, since only the link is looked at.
  const source = await page.evaluate(async (keys) => {
    await customElements.whenDefined("lock-simulator");
    const element = document.createElement("lock-simulator");
    // React and Vue would set a property of this name, and not the attribute.
    if (keys.some((key) => key in element)) throw new Error("A key is a property of the element.");
    for (const key of keys) element.setAttribute(key, `some ${key}`);
    for (const name of ["id", "class", "style", "title", "lang", "dir", "slot", "part", "role", "tabindex"]) element.setAttribute(name, "other");
    for (const name of ["data-x", "aria-label", "onclick", "itemprop", "width", "height", "x-on:click", "hidden"]) element.setAttribute(name, "other");
    document.body.append(element);
    return element.shadowRoot!.querySelector("a")!.search;
  }, keys);
  const query = Object.fromEntries(new URLSearchParams(source));
  expect(query).toEqual(Object.fromEntries(keys.map((key) => [key, `some ${key}`])));
});

test("an attribute overrides the same key of the whole query, and a switch needs no value", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator query="?service=redis&amp;pause=3" service="zookeeper" mark></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await expect(figure.inside.locator(".embed")).toHaveAttribute("data-shown", "service=zookeeper&fence-reads=on&pause=3");
});

test("when attributes change, the frame shows another run and the page's history stays as it is", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator scenario="normal"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await expect(figure.says).toHaveText("Nothing is lost.");
  const before = await page.evaluate(() => history.length);
  await figure.element.evaluate((element) => {
    element.removeAttribute("scenario");
    element.setAttribute("service", "redis");
    element.setAttribute("service", "zookeeper");
    element.setAttribute("storage", "fencing");
    element.setAttribute("class", "wide");
  });
  await expect(figure.says).toHaveText("B’s data is safe.");
  await figure.fits();
  await expect(figure.frame).toHaveAttribute("title", "Distributed lock simulator: zookeeper, pause");
  await figure.element.evaluate((element) => element.setAttribute("title", "Another name"));
  await expect(figure.frame).toHaveAttribute("title", "Another name");
  await figure.touch();
  await figure.inside.getByRole("textbox", { name: "For how long, in seconds" }).fill("3");
  await figure.inside.getByRole("textbox", { name: "For how long, in seconds" }).press("Enter");
  await expect(figure.says).toHaveText("Nothing is lost.");
  expect(await page.evaluate(() => history.length)).toBe(before);
});

test("an element can be taken out of the page and put in again", async ({ page, baseURL }) => {
  const heard = complaints(page);
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one"></lock-simulator><main></main>`);
  const figure = new Figure(page);
  await figure.started();
  const element = await figure.element.elementHandle();
  await element!.evaluate((element) => {
    element.remove();
    element.setAttribute("storage", "fencing");
  });
  await expect(figure.element).toHaveCount(0);
  await element!.evaluate((element) => document.querySelector("main")!.append(element));
  await figure.started();
  await expect(figure.says).toHaveText("B’s data is safe.");
  await expect(figure.frame).toHaveCount(1);
  expect(await words(page, "one")).toEqual(["ready", "change", "ready", "change"]);
  expect(heard).toEqual([]);
});

test("the page gets the same events from the picture as from the program", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" storage="fencing"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  const first = [
    ["one", "ready", {}],
    ["one", "change", { query: "storage=fencing", headline: "protected" }],
  ];
  expect(await told(page)).toEqual(first);
  await figure.touch();
  expect(await told(page)).toEqual(first);
  await figure.inside.getByRole("textbox", { name: "For how long, in seconds" }).fill("3");
  await figure.inside.getByRole("textbox", { name: "For how long, in seconds" }).press("Enter");
  const last = ["one", "change", { query: "storage=fencing&pause=3", headline: "safe" }];
  await expect.poll(async () => (await told(page)).at(-1)).toEqual(last);
});

test("the page gets the answer to a question, and only then how the run ends", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" quiz="stored"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await figure.inside.getByRole("button", { name: "B’s data" }).click();
  await expect(figure.says).toHaveText("B’s data is lost.", { timeout: 20_000 });
  await figure.fits();
  expect(await told(page)).toEqual([
    ["one", "ready", {}],
    ["one", "change", { query: "quiz=stored", headline: null }],
    ["one", "answer", { query: "", question: "stored", answer: "B", right: "A", correct: false }],
    ["one", "change", { query: "", headline: "corrupted" }],
  ]);
});

test("an exercise in another page reports each result", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" exercise="1"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.says).toContainText("Not yet.");
  await figure.inside.getByRole("textbox", { name: "How long, in seconds" }).fill("8");
  await page.keyboard.press("Enter");
  const query = "exercise=1&scenario=custom&faults=pause:A:work~0.25:8";
  await expect.poll(() => told(page)).toContainEqual(["one", "exercise", { exercise: 1, solved: true, query }]);
  await figure.fits();
});

test("an image that poses as the current script does not decide where scripts come from", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `<img name="currentScript" src="data:,"> ${SCRIPT}<lock-simulator pause="3"></lock-simulator>`);
  await expect(new Figure(page).says).toHaveText("Nothing is lost.");
});

test("messages from other windows are ignored", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one"></lock-simulator><iframe id="other" src="https://your.host/locks/v1/?pause=9"></iframe>`);
  const figure = new Figure(page, "#one");
  await figure.started();
  const height = await figure.frame.evaluate((frame) => frame.clientHeight);
  const before = await told(page);
  const say = () => {
    for (const target of [window, parent]) {
      target.postMessage({ type: "lock-simulator:height", height: 1234 }, "*");
      target.postMessage({ type: "lock-simulator:change", query: "forged", headline: "safe" }, "*");
    }
  };
  await page.evaluate(say);
  await page.frameLocator("#other").locator("html").evaluate(say);
  // This message comes after all of those.
  await page.evaluate(() => new Promise((come) => {
    addEventListener("message", come, { once: true });
    postMessage("", "*");
  }));
  expect(await figure.frame.evaluate((frame) => frame.clientHeight)).toBe(height);
  expect(await told(page)).toEqual(before);
});

test("a height that is no number changes nothing, and others are kept between 100 and 20 000 px", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  const height = () => figure.frame.evaluate((frame) => frame.clientHeight);
  const fitting = await height();
  const say = (height: unknown) =>
    figure.inside.locator("html").evaluate((_, height) => parent.postMessage({ type: "lock-simulator:height", height }, "*"), height);
  for (const wrong of [Number.NaN, Infinity, "500", null, { valueOf: 3 }]) await say(wrong);
  expect(await height()).toBe(fitting);
  await say(1e9);
  await expect.poll(height).toBe(20_000);
  await say(-5);
  await expect.poll(height).toBe(100);
});

for (const width of [700, 360]) {
  test(`in a place of ${width} px, nothing moves when a figure loads, or when it starts`, { tag: "@layout" }, async ({ page, baseURL }) => {
    const come = await holdBack(page, PACK);
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator style="width: ${width}px"></lock-simulator><p>After.</p>`);
    const figure = new Figure(page);
    const top = async () => (await page.getByText("After.").boundingBox())!.y;
    await expect(figure.status).toHaveText("Loading the simulator …");
    const before = await top();
    come();
    await figure.started();
    expect(await top()).toBe(before);
    await figure.touch();
    expect(await top()).toBe(before);
  });
}

test("a figure has the colours of the page around it, also when a reader switches them", async ({ page, baseURL }) => {
  await page.emulateMedia({ colorScheme: "light" });
  const style = `<style>body { background: white; transition: background 0.2s } [data-theme=dark] body { background: #101418 }</style>`;
  await openHost(page, baseURL!, `${style}${SCRIPT}<lock-simulator id="one"></lock-simulator><lock-simulator id="two" theme="light"></lock-simulator>`);
  const [one, two] = [new Figure(page, "#one"), new Figure(page, "#two")];
  await one.started();
  await two.started();
  const ground = (figure: Figure) => figure.inside.locator("body").evaluate((body) => getComputedStyle(body).backgroundColor);
  const [light, dark] = ["rgb(255, 255, 255)", "rgb(20, 22, 26)"];
  expect(await ground(one)).toBe(light);
  await one.touch();
  const sight = () => one.inside.locator("canvas").evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
  const before = await sight();
  await page.evaluate(() => (document.documentElement.dataset.theme = "dark"));
  await expect.poll(() => ground(one)).toBe(dark);
  await expect.poll(sight).not.toBe(before);
  expect(await ground(two)).toBe(light);
});

for (const more of ["", "; require-trusted-types-for 'script'", " 'unsafe-inline'", " 'unsafe-inline' 'wasm-unsafe-eval'"]) {
  test(`a page that allows only this site's frames and script${more} has figures`, async ({ page, baseURL }) => {
    const policy = `default-src 'none'; frame-src https://your.host/locks/; script-src https://your.host/locks/v1/embed.js${more}`;
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator service="zookeeper"></lock-simulator>`, policy);
    const figure = new Figure(page);
    await figure.started();
    await figure.element.evaluate((element) => element.setAttribute("pause", "3"));
    await expect(figure.says).toHaveText("Nothing is lost.");
  });
}

test("a page in a sandbox without an origin has figures that start", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="3"></lock-simulator>`, "sandbox allow-scripts");
  const figure = new Figure(page);
  await figure.started();
  await expect(figure.says).toHaveText("Nothing is lost.");
  await figure.element.evaluate((element) => element.setAttribute("pause", "9"));
  await expect(figure.says).toHaveText("B’s data is lost.");
});

test("a page without an origin of its own, such as a file, has figures", async ({ page, baseURL }, testInfo) => {
  const file = testInfo.outputPath("post.html");
  await writeFile(file, `<!doctype html>${SCRIPT}<lock-simulator></lock-simulator>`.replace("https://your.host/locks/", baseURL!));
  await page.goto(pathToFileURL(file).href);
  await new Figure(page).started();
});

test("a script that cannot find its own address says so", async ({ page, baseURL }) => {
  const script = await (await page.request.get("v1/embed.js")).text();
  await openHost(page, baseURL!, "");
  const failing = page.waitForEvent("pageerror");
  await page.addScriptTag({ content: script });
  expect((await failing).message).toContain("embed.js has to be loaded from its address");
});

test("if the script cannot be loaded, the element shows the content that the page gave it", async ({ page, baseURL }) => {
  await page.route("**/embed.js", (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator><a href="#run">A link to the run</a></lock-simulator>`);
  await expect(page.getByRole("link", { name: "A link to the run" })).toBeVisible();
});

test("a figure that cannot load shows its name and a link, and tries again when it changes", async ({ page, baseURL }) => {
  await page.route(PACK, (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator storage="fencing"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.status).toHaveText("The simulator could not be loaded here.");
  await expect(figure.frame).toBeHidden();
  await expect(figure.link).toHaveAttribute("href", `${baseURL}?storage=fencing`);
  expect(await axe(page, "lock-simulator")).toEqual([]);
  await page.unroute(PACK);
  await figure.element.evaluate((element) => element.setAttribute("pause", "3"));
  await figure.started();
  expect(await words(page)).toEqual(["failure", "ready", "change"]);
});

test("a figure that cannot run never shows another run than the one asked for", async ({ page, baseURL }) => {
  await page.route(PROGRAM, (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await figure.element.evaluate((element) => element.setAttribute("pause", "3"));
  await expect(figure.inside.getByText("The simulator did not start.")).toBeVisible();
  await expect(figure.inside.locator(".stage, .cap")).toHaveCount(0);
});

test("far below, usual and eager figures are ready for paper, and others load when a reader comes", async ({ page, baseURL }) => {
  const figures = ['id="usual"', 'id="eager" pause="3" loading="eager"', 'id="lazy" pause="4"'].map((it) => `<lock-simulator ${it}></lock-simulator>`);
  await openHost(page, baseURL!, `${SCRIPT}<div style="height: 9000px"></div>${figures.join("")}`);
  const [usual, eager, lazy] = ["#usual", "#eager", "#lazy"].map((id) => new Figure(page, id));
  await usual.started();
  await eager.started();
  await page.emulateMedia({ media: "print" });
  for (const shown of [usual.inside.locator(".still:visible svg"), eager.inside.locator("canvas"), lazy.link]) await expect(shown).toBeVisible();
  await page.emulateMedia({ media: "screen" });
  await lazy.element.scrollIntoViewIfNeeded();
  await lazy.started();
});

test("on paper, a figure that has not loaded is only as high as its name and link", async ({ page, baseURL }) => {
  await page.route(PACK, () => {});
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="3" height="900"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.status).toBeVisible();
  expect(await figure.element.evaluate((element) => element.clientHeight)).toBe(900);
  await page.emulateMedia({ media: "print" });
  await expect(figure.status).toBeHidden();
  await expect(figure.link).toBeVisible();
  expect(await figure.element.evaluate((element) => element.clientHeight)).toBeLessThan(120);
});
