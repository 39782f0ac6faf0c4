// The npm package, from its packed archive.

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { build } from "esbuild";
import { Figure, openHost, serveFolder, unpackPackage } from "../host";
import { complaints } from "../simulator";

test("one script tag from another origin shows a figure, and loads only scripts", async ({ page, baseURL }, { outputDir }) => {
  const cdn = await serveFolder(page, unpackPackage(outputDir));
  const heard = complaints(page);
  const others: string[] = [];
  page.on("request", (it) => it.url().includes("/page?") || (it.url().startsWith(cdn) && it.resourceType() === "script") || others.push(it.url()));
  await openHost(page, baseURL!, `<script src="${cdn}embed.js" async></script><lock-simulator storage="fencing"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.started();
  await figure.touch();
  await expect(figure.says).toHaveText("B’s data is safe.");
  expect([...heard, ...others]).toEqual([]);
});

test("it works through a bundler", async ({ page }, { outputDir }) => {
  unpackPackage(outputDir);
  const stdin = { contents: 'import "lock-simulator";', resolveDir: outputDir };
  await build({ stdin, bundle: true, splitting: true, format: "esm", outdir: join(outputDir, "site") });
  writeFileSync(join(outputDir, "site/index.html"), '<script type="module" src="stdin.js"></script><lock-simulator pause="3"></lock-simulator>');
  await page.goto(await serveFolder(page, join(outputDir, "site")));
  await expect(new Figure(page).says).toHaveText("Nothing is lost.");
});

test("a server can import it, and npm can publish it only with its owner's name", ({}, { outputDir }) => {
  const manifest = JSON.parse(readFileSync(join(unpackPackage(outputDir), "package.json"), "utf8"));
  expect(manifest.private).toBe(!process.env.NPM_PACKAGE);
  execFileSync(process.execPath, ["--input-type=module", "--eval", 'import "lock-simulator";'], { cwd: outputDir });
});

test("its types know the attributes, the player and the events", ({}, { outputDir }) => {
  unpackPackage(outputDir);
  writeFileSync(join(outputDir, "post.tsx"), `
    import "lock-simulator";
    import type {} from "lock-simulator/react";
    <lock-simulator service="redis" pause={3} mark loading="eager" ref={(it) => it?.player.seek(2)} />;
    // @ts-expect-error
    <lock-simulator service="paxos" />;
    document.querySelector("lock-simulator")?.player.play();
    document.addEventListener("lock-simulator:answer", ({ detail }) => detail.correct);
  `);
  const options = "--noEmit --strict --jsx react-jsx --module preserve --target es2022 --types react post.tsx".split(" ");
  const tsc = createRequire(import.meta.url).resolve("typescript/bin/tsc");
  expect(spawnSync(process.execPath, [tsc, ...options], { cwd: outputDir, encoding: "utf8" })).toMatchObject({ stdout: "", status: 0 });
});
