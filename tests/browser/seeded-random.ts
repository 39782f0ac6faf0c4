import { test } from "@playwright/test";

/**
 * Returns a generator of random integers from 0 to `bound` - 1. Its sequence depends on `stream` and on
 * `PROPTEST_RNG_SEED`, which is attached to the test so that a failure shows it.
 */
export function seededRandom(stream: number): (bound: number) => number {
  const seed = Number(process.env.PROPTEST_RNG_SEED ?? 1);
  const body = Buffer.from(`PROPTEST_RNG_SEED=${seed}`);
  test.info().attachments.push({ name: "seed", contentType: "text/plain", body });
  let state = stream + (seed - 1) * 1_000;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}
