// Talks to the harness: settings from the environment, and a line for each action.

import { writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

export const settings = {
  usage: process.env.LOCK_USAGE,
  client: process.env.LOCK_CLIENT,
  servers: process.env.LOCK_SERVERS.split(","),
  workMs: Number(process.env.LOCK_WORK) * 1000,
  leads: process.env.LOCK_LEADS === "true",
};

function say(line) {
  writeSync(1, `${line}\n`);
}

/** Writes the error and each of its causes to stderr, one a line. */
function log(error, prefix = "") {
  console.error(`${prefix}${error.name}: ${error.message}`);
  if (error.cause) log(error.cause, "caused by ");
}

/** Resolves to the first result that is no error. The harness sets the time limit. */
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

/** Makes no progress while the process is frozen. Quits once `signal` is aborted. */
export async function work(signal) {
  say("acquires");
  do {
    for (let left = settings.workMs; left > 0; ) {
      const before = performance.now();
      await sleep(Math.min(left, 20));
      const spent = performance.now() - before;
      if (spent < 250) left -= spent;
      if (signal?.aborted) {
        say("quits");
        // An error of the release would hide the reason, so it is logged here.
        log(signal.error ?? signal.reason, "aborted by ");
        return;
      }
    }
    say("writes");
  } while (settings.leads);
}

/** Names the programs in use, then calls `usage()` once for each line of stdin. */
export async function serve(programs, usage) {
  say(`ready ${programs}`);
  for await (const _ of createInterface({ input: process.stdin })) {
    await usage().catch(log);
    say("done");
  }
  process.exit();
}
