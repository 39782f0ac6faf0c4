// The page in Firefox and in WebKit: each of its functions once, through the W3C protocol.
//
// Run `node --test engines.mjs`, with geckodriver and WebKitWebDriver on the PATH. ENGINES=firefox
// tests only one of the two. WebKit needs a screen, which xvfb-run can provide.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Builder, By, Key, until } from "selenium-webdriver";
import { serve } from "./server.mjs";

/** Debian's WebKit browser for tests, in a folder named after the machine's architecture. */
function miniBrowser() {
  const paths = readdirSync("/usr/lib").map((folder) => `/usr/lib/${folder}/webkit2gtk-4.1/MiniBrowser`);
  return paths.find(existsSync);
}

/** Both browsers get the tests' own wide font, and none of the machine. */
const FONTCONFIG_FILE = fileURLToPath(new URL("fonts/wide.conf", import.meta.url));

const engines = {
  firefox: {
    driver: "geckodriver",
    capabilities: () => ({
      browserName: "firefox",
      "moz:firefoxOptions": { args: ["-headless"], prefs: { "ui.prefersReducedMotion": 0 } },
    }),
  },
  webkit: {
    driver: "WebKitWebDriver",
    capabilities: () => ({
      browserName: "MiniBrowser",
      "webkitgtk:browserOptions": {
        binary: miniBrowser(),
        args: ["--automation"],
      },
    }),
  },
};

const site = serve();
await once(site, "listening");
const address = `http://127.0.0.1:${site.address().port}/locks/`;
after(() => site.close());

let port = 4_450;
for (const name of (process.env.ENGINES ?? "firefox,webkit").split(",")) {
  describe(name, () => {
    const { driver, capabilities } = engines[name];
    const server = spawn(driver, [`--port=${++port}`], { stdio: "ignore", env: { ...process.env, FONTCONFIG_FILE } });
    const url = `http://127.0.0.1:${port}`;
    let page;

    before(async () => {
      while (!(await fetch(`${url}/status`).catch(() => false))) await new Promise((go) => setTimeout(go, 100));
      page = await new Builder().usingServer(url).withCapabilities(capabilities()).build();
      await page.manage().window().setRect({ width: 1_200, height: 900 });
    });
    after(async () => {
      await page?.quit();
      server.kill();
    });

    const find = (selector) => page.wait(until.elementLocated(By.css(selector)), 20_000);
    const says = async (selector, text) => {
      // In one script, because the page may replace the element at any time.
      const isSaid = (selector, text) => document.querySelector(selector)?.innerText.replaceAll("\u00a0", " ").includes(text);
      const seen = () => page.executeScript(isSaid, selector, text);
      await page.wait(seen, 20_000, `${selector} does not say “${text}”`);
    };
    const open = async (query = "") => {
      await page.get(address + query);
      await page.actions().move({ x: 5, y: 5 }).move({ x: 9, y: 9 }).perform();
      await find("#simulator:not(.waiting) .stage canvas");
    };
    /** Whether the canvas shows A's bar in its colour. */
    const isDrawn = () =>
      page.executeScript(() => {
        const canvas = document.querySelector(".stage canvas");
        const pixel = canvas.getContext("2d").getImageData(canvas.width * 0.3, canvas.height * 0.04, 1, 1).data;
        return pixel[0] === 20 && pixel[1] === 96 && pixel[2] === 184;
      });

    test("the first run is there, and drawn", async () => {
      await open();
      await says(".cap", "B’s data is lost.");
      assert.ok(await isDrawn());
    });

    test("the story plays, pauses, goes on by keys, and ends", async () => {
      await open();
      await (await find(".play")).click();
      await says(".cap", "A gets the lock. Its lease lasts");
      await (await find(".play")).click();
      await (await find(".play")).sendKeys(Key.ARROW_RIGHT);
      await says(".cap", "A reads the file.");
      await (await find(".skip")).click();
      await says(".cap", "B’s data is lost.");
    });

    test("the next button saves the data", async () => {
      await open();
      await (await find(".act")).click();
      await (await find(".skip")).click();
      await says(".cap", "B’s data is safe.");
      await page.navigate().back();
      await says(".cap", "B’s data is lost.");
    });

    test("a chapter can be chosen by name, and its veil lifted", async () => {
      await open();
      await (await find("[data-id=chapters]")).click();
      await (await find("#chapters a[href*=client-view]")).click();
      await says(".cap", "For A, all went well.");
      await (await find("[data-id=client-view]")).click();
      await says(".cap", "B’s data is lost.");
    });

    test("the check gets its answer from a worker", async () => {
      await open();
      await (await find("header a[href='check.html']")).click();
      await (await find("#field-work")).sendKeys("40");
      await says("#answer h2", "A freeze of 5 s can cost you the lock.");
    });

    test("words of the sentence are controls", async () => {
      await open();
      const service = await find("select[aria-label='Lock service']");
      await service.findElement(By.css("option[value=redis]")).click();
      const length = await find("input[aria-label='For how long, in seconds']");
      await length.sendKeys(Key.chord(Key.CONTROL, "a"));
      await length.sendKeys("2,5", Key.ENTER);
      await says(".cap", "Nothing is lost.");
      assert.match(await page.getCurrentUrl(), /\?service=redis&pause=2\.5$/);
    });

    test("an end in the picture can be moved by keys and by the pointer", async () => {
      await open();
      const end = await find("[aria-label='How long A is away']");
      await end.sendKeys(Key.ARROW_LEFT);
      await page.wait(async () => (await end.getAttribute("aria-valuenow")) === "7.75", 5_000);
      await page.actions().move({ origin: end }).press().move({ origin: end, x: -480, y: 0 }).release().perform();
      await says(".cap", "Nothing is lost.");
    });

    test("a step leads to its moment, while the picture stays in view", async () => {
      await open("?service=redlock&scenario=clock-jump");
      await (await find("[data-id=all]")).sendKeys(Key.ENTER);
      await says(".log:not(.story)", "The clock of redis 3 jumps ahead by 6 s.");
      const step = await page.findElement(By.xpath("//ol//button[contains(., 'The storage saves A')]"));
      // WebDriver's own scrolling does not know of the picture that stays at the top.
      await page.executeScript((step) => step.scrollIntoView({ block: "end" }), step);
      await page.actions().move({ origin: step }).click().perform();
      await says(".log:not(.story) [aria-current=step]", "The storage saves A");
      assert.ok(await page.executeScript(() => document.querySelector(".stage").getBoundingClientRect().bottom > 300));
      await page.actions().sendKeys(Key.HOME).perform();
      await page.wait(() => page.executeScript(() => window.scrollY === 0), 5_000, "the page does not scroll back");
      await page.actions().move({ origin: await find(".skip") }).click().perform();
      await says(".cap", "A’s data is lost.");
    });

    test("another run can be compared with this one, and taken away again", async () => {
      await open();
      const compare = await page.findElement(By.xpath("//button[.='Compare']"));
      await compare.click();
      await says(".versus", "B’s data is safe.");
      await compare.click();
      await page.wait(async () => !(await page.getCurrentUrl()).includes("compare"), 5_000);
    });

    test("a fault is added, changed by its words, and taken back", async () => {
      await open("?scenario=normal");
      await (await page.findElement(By.xpath("//button[.='Faults']"))).click();
      await (await find(".panel .btn")).click();
      await says(".cap", "B’s data is lost.");
      const length = await find("input[aria-label='How long, in seconds']");
      await length.sendKeys(Key.chord(Key.CONTROL, "a"));
      await length.sendKeys("3", Key.ENTER);
      await says(".cap", "Nothing is lost.");
      await (await page.findElement(By.xpath("//button[.='Undo']"))).click();
      await says(".cap", "B’s data is lost.");
    });

    test("a figure that is saved as one file plays from the disk, and makes no request", async () => {
      await open("?pause=3&clients=3");
      // WebDriver has no access to downloads.
      await page.executeScript(() => {
        URL.createObjectURL = (file) => file.text().then((text) => (document.body.dataset.saved = text));
        HTMLAnchorElement.prototype.click = () => {};
      });
      for (const name of ["Share", "Figure as one file (HTML)"])
        await (await page.wait(until.elementLocated(By.xpath(`//button[.='${name}']`)), 20_000)).click();
      const file = new URL(`test-results/${name}.html`, import.meta.url);
      mkdirSync(new URL(".", file), { recursive: true });
      writeFileSync(file, await page.wait(() => page.executeScript(() => document.body.dataset.saved), 20_000));
      await page.get(file.href);
      await says(".cap", "Nothing is lost.");
      await says(".tale", "There are 3 clients.");
      await (await find(".play")).click();
      await says(".cap", "A gets the lock");
      const loaded = await page.executeScript(() => performance.getEntriesByType("resource").map(({ name }) => name));
      assert.deepEqual(loaded, []);
    });

    test("an element on another site shows its run, and can be steered", async () => {
      const html = `<script type="module" src="${address}v1/embed.js"></script><lock-simulator></lock-simulator>`;
      await page.get(`http://localhost:${site.address().port}/page?${new URLSearchParams({ html })}`);
      const caption = () => document.querySelector("lock-simulator").shadowRoot?.querySelector("iframe").contentDocument.querySelector(".cap")?.textContent;
      const shows = (text) => page.wait(async () => (await page.executeScript(caption))?.includes(text), 20_000, text);
      await shows("B’s data is lost.");
      await page.executeScript(() => document.querySelector("lock-simulator").player.seek(1));
      await shows("Then A freezes");
    });

    test("a bad link is explained, and the rest of it is used", async () => {
      await open("?lease=0&pause=3");
      await says(".notice:not(.failure)", "lease");
      await says(".cap", "Nothing is lost.");
    });
  });
}
