// Redlock for Node.js: for one update, with renewal, and for a scheduled job.

import { readFileSync } from "node:fs";
import { eventually, serve, settings, work } from "./harness.mjs";
// region: update renewing job once
import Redis from "ioredis";
import Redlock from "redlock";
// endregion
// region: renewing
import { setTimeout as sleep } from "node:timers/promises";
// endregion
// region: job once
import { ResourceLockedError } from "redlock";
// endregion
// region: update renewing job once

function connect(urls) {
  const options = {
    // if tuned: request-timeout
    commandTimeout: 500,
    // endif
    // if tuned: silence-timeout
    connectTimeout: 500,
    // Without this, the client keeps using a connection that has gone silent.
    socketTimeout: 500,
    // endif
    // if tuned: reconnect
    retryStrategy: () => 100,
    // endif
    // if tuned: request-timeout
    // A queued command could acquire the lock after its caller has timed out.
    maxRetriesPerRequest: 0,
    // else
    // Without commandTimeout, a command waits for its reply forever.
    // endif
  };
  const clients = urls.map((url) => new Redis(url, options));
  for (const client of clients) {
    client.on("error", (error) => console.warn(`Redis: ${error.message}`));
  }
  // Retries configured here would also apply to extending and releasing, and would
  // delay the detection of a lost lock.
  return new Redlock(clients, { retryCount: 0 });
}
// endregion
// region: update

/** Throws if all attempts fail, or if the lock expired during the work. */
async function runLocked(redlock, work) {
  const retries = { retryCount: __TRIES__, retryDelay: __RETRY__ };
  const lock = await redlock.acquire(["report"], __LEASE__, retries);
  try {
    return await work();
  } finally {
    await lock.release();
  }
}
// endregion
// region: renewing

/** Calls work(signal). The work must check the signal often, and stop on abort. */
async function runRenewing(redlock, work) {
  const [retryCount, retryDelay] = [__TRIES__, __RETRY__];
  const options = { automaticExtensionThreshold: __RENEWTHRESHOLD__ };
  // using() measures the duration from its first attempt, and would abort the work
  // after a long wait, so the retries are outside of it.
  for (let retries = 0; ; retries++) {
    let started = false;
    try {
      return await redlock.using(["report"], __LEASE__, options, async (signal) => {
        started = true;
        const result = await work(signal);
        if (signal.aborted) throw signal.error;
        return result;
      });
    } catch (error) {
      if (started || retries === retryCount) throw error;
    }
    await sleep(Math.max(0, retryDelay + 200 * Math.random() - 100));
  }
}
// endregion
// region: job once

/** Returns null if another instance holds the lock. */
async function tryAcquire(redlock, name, duration) {
  try {
    return await redlock.acquire([name], duration);
  } catch (error) {
    // A held lock and an outage throw the same error, but the votes differ.
    const attempt = await error.attempts?.[0];
    const reasons = [...(attempt?.votesAgainst.values() ?? [])];
    const taken = reasons.filter((reason) => reason instanceof ResourceLockedError);
    const failed = reasons.length - taken.length;
    if (taken.length > 0 && failed < attempt.quorumSize) return null;
    throw error;
  }
}

/** Skips the job if another instance is running it. */
async function runJob(redlock, work) {
  const lock = await tryAcquire(redlock, "report", __LEASE__);
  if (!lock) return;
  try {
    await work();
  } finally {
    await lock.release();
  }
}
// endregion
// region: once

/** Also skips the job if it has already run. `due` is its scheduled time. */
function runOnce(redlock, work, due) {
  const day = 24 * 3600 * 1000;
  return runJob(redlock, async () => {
    // This key is never released, so an instance that fires late still finds it.
    if (await tryAcquire(redlock, `report:${due}`, day)) await work();
  });
}
// endregion

/** Deliberately wrong: after a long wait, using() considers its new lock expired. */
function runWithOwnRetries(redlock, work) {
  const retries = { retryCount: __TRIES__, retryDelay: __RETRY__ };
  return redlock.using(["report"], __LEASE__, retries, work);
}

function version(name) {
  const manifest = new URL(`node_modules/${name}/package.json`, import.meta.url);
  return `${name} ${JSON.parse(readFileSync(manifest)).version}`;
}

async function warmUp(redlock) {
  const infos = await Promise.all([...redlock.clients].map((client) => client.info()));
  const lock = await redlock.acquire([`warm-up-${settings.client}`], 1000);
  await (await lock.extend(1000)).release();
  const server = infos[0].match(/redis_version:(\S+)/)[1];
  return `Redis ${server}, ${version("redlock")}, ${version("ioredis")}`;
}

const variant = {
  update: runLocked,
  renewing: runRenewing,
  job: runJob,
  once: runOnce,
  "bare-using": runWithOwnRetries,
}[settings.variant];
const redlock = connect(settings.servers.map((server) => `redis://${server}`));
await serve(await eventually(() => warmUp(redlock)), (due) => variant(redlock, work, due));
