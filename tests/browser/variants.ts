import type { Reporter, Suite, TestRun } from "@playwright/test/reporter";

/**
 * A reporter that splits a run in two. The variants of a test are the cases that one `test` call declares
 * in a loop, in each font. VARIANTS=sample runs one variant of every test, and VARIANTS=rest all others.
 */
export default class Variants implements Reporter {
  async preprocess({ suite, testRun }: { suite: Suite; testRun: TestRun }) {
    const part = process.env.VARIANTS;
    if (!part) return;
    if (part !== "sample" && part !== "rest") throw new Error(`VARIANTS is “${part}”. Expected sample or rest.`);

    const tests = Map.groupBy(suite.allTests(), ({ location }) => `${location.file}:${location.line}`);
    for (const [index, variants] of [...tests.values()].entries()) {
      // Taking turns gives the sample a share of every window, theme and font.
      const sampled = variants[index % variants.length];
      for (const variant of variants) {
        if ((variant === sampled) !== (part === "sample")) testRun.exclude(variant);
      }
    }
  }

  printsToStdio() {
    return false;
  }
}
