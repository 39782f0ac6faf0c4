// Redlock for Node.js: for one update, with renewal, and for a scheduled job.

import { readFileSync } from "node:fs";
import { eventually, serve, settings, work } from "./harness.mjs";
// region: update renewing job
import Redis from "ioredis";
import Redlock from "redlock";
// endregion
// region: renewing
import { setTimeout as sleep } from "node:timers/promises";
// endregion
// region: job
import { ResourceLockedError } from "redlock";
// endregion
// region: update renewing job

function connect(urls) {
  const options = {
    commandTimeout: 500,
    connectTimeout: 500,
    retryStrategy: () => 100,
    // Queued commands would take the lock after an outage, when nobody waits for it.
    maxRetriesPerRequest: 0,
  };
  const clients = urls.map((url) => new Redis(url, options));
  for (const client of clients) {
    client.on("error", (error) => console.warn(`Redis: ${error.message}`));
  }
  // Retries set here would also apply to extending and releasing, and so delay
  // the news that the lock is lost.
  return new Redlock(clients, { retryCount: 0 });
}
// endregion
// region: update

/** Throws if the lock stays taken, or if it expired during the work. */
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
  // using() counts the duration from its first try, and would abort the work after
  // a long wait. So the retries are here.
  for (let retries = 0; ; retries++) {
    let started = false;
    try {
      return await redlock.using(["report"], __LEASE__, async (signal) => {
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
// region: job

/** Skips the job if another instance is running it. */
async function runJob(redlock, work) {
  let lock;
  try {
    lock = await redlock.acquire(["report"], __LEASE__);
  } catch (error) {
    // A taken lock and an outage throw the same error. The votes tell them apart.
    const attempt = await error.attempts?.[0];
    const reasons = [...(attempt?.votesAgainst.values() ?? [])];
    const taken = reasons.filter((reason) => reason instanceof ResourceLockedError);
    const failed = reasons.length - taken.length;
    if (taken.length > 0 && failed < attempt.quorumSize) return;
    throw error;
  }
  try {
    await work();
  } finally {
    await lock.release();
  }
}
// endregion

/** Wrong on purpose: after a long wait, using() takes its new lock for expired. */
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

const usage = {
  update: runLocked,
  renewing: runRenewing,
  job: runJob,
  "bare-using": runWithOwnRetries,
}[settings.usage];
const redlock = connect(settings.servers.map((server) => `redis://${server}`));
await serve(await eventually(() => warmUp(redlock)), () => usage(redlock, work));
