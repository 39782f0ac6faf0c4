// Connects a Node.js client to the harness. docs/real-servers.md describes the protocol.

import { existsSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

export const settings = {
  variant: process.env.LOCK_VARIANT,
  client: process.env.LOCK_CLIENT,
  servers: process.env.LOCK_SERVERS.split(","),
  workMs: Number(process.env.LOCK_WORK) * 1000,
  isLeader: process.env.LOCK_IS_LEADER === "true",
};

let hasAcquired = false;
let isShuttingDown = false;

function report(line) {
  writeSync(1, `${line}\n`);
}

/** Writes the error and each of its causes to stderr, one per line. */
function log(error, prefix = "") {
  console.error(`${prefix}${error.name}: ${error.message}`);
  if (error.cause) log(error.cause, "caused by ");
}

/** Retries until the attempt succeeds. The harness sets the timeout. */
export async function eventually(attempt) {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      log(error);
    }
    await sleep(100);
  }
}

/** Blocks for as long as the harness keeps a file with this name. */
async function breakpoint(name) {
  if (existsSync(name)) report(`reaches ${name}`);
  while (existsSync(name) && !isShuttingDown) await sleep(2);
}

/** Makes no progress while the process is paused. Returns whether it completed. */
async function spendWork(signal, workMs = settings.workMs) {
  for (let left = workMs; left > 0; ) {
    const before = performance.now();
    await sleep(Math.min(left, 20));
    const spent = performance.now() - before;
    if (spent < 250) left -= spent;
    await breakpoint("hang");
    // A failed release would hide the reason, so it is logged here.
    if (signal?.aborted) log(signal.error ?? signal.reason, "aborted by ");
    if (signal?.aborted || isShuttingDown) return false;
  }
  return true;
}

/** Works and writes, forever if the client is a leader, until `signal` is aborted. */
export async function work(signal) {
  if (isShuttingDown) return;
  hasAcquired = true;
  report("acquires");
  await breakpoint("work");
  let ending = "stops";
  while (await spendWork(signal)) {
    await breakpoint("write");
    if (existsSync("hang") && !(await spendWork(signal, 1))) break;
    report("writes");
    if (!settings.isLeader) {
      ending = "finishes";
      break;
    }
  }
  report(ending);
  if (ending === "finishes") await breakpoint("release");
  while (existsSync("leak") && !isShuttingDown) await sleep(100);
}

/** Reports the versions, and then calls `variant(due)` once for each line on stdin. */
export async function serve(versions, variant) {
  // if tuned: shutdown
  process.on("SIGTERM", () => {
    isShuttingDown = true;
    // A waiter may be blocked for a long time, so it gets only a moment to finish.
    if (!hasAcquired) setTimeout(process.exit, 300);
  });
  // endif
  report(`ready ${versions}`);
  for await (const due of createInterface({ input: process.stdin })) {
    report("requests");
    await variant(due).catch(log);
    hasAcquired = false;
    if (isShuttingDown) break;
    report("done");
  }
  process.exit();
}
