import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { allSteps, open } from "../simulator";

// Written by a native test, which also keeps it up to date.
const runs: { link: string; steps: string[] }[] = JSON.parse(readFileSync(new URL("../generated/runs-of-chance.json", import.meta.url), "utf8"));

for (const { link, steps } of runs) {
  test(`a run with random values has the same steps as in a native build: ${link}`, async ({ page }) => {
    await open(page, link);
    const shown = (await allSteps(page)).locator("li");
    await expect(shown).toHaveCount(steps.length);
    expect(await shown.allTextContents()).toEqual(steps);
  });
}
