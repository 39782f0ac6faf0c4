"""The lock of redis-py: for one update, with renewal, and for a scheduled job."""

# region: renewing
import logging
import threading
import time

# endregion
# region: update renewing job once bounded-wait
import redis
# if tuned: request-retries
from redis.backoff import NoBackoff
from redis.retry import Retry
# endif

# endregion
import harness


# region: update renewing job once bounded-wait
def connect(host, port):
    """While Redis is unavailable, acquiring a lock raises RedisError. Retry it."""
    return redis.Redis(
        host,
        port,
        # if tuned: request-timeout
        socket_timeout=0.5,
        socket_connect_timeout=0.5,
        # endif
        # if tuned: request-retries
        # A retried SET would find our own key and mistake it for another client's.
        retry=Retry(NoBackoff(), retries=0),
        # endif
    )


# endregion
# region: update
def run_locked(client, work):
    """Waits for the lock. Raises LockNotOwnedError if it expired during the work."""
    with client.lock("report", timeout=__LEASE__, sleep=__RETRY__):
        work()


# endregion
# region: renewing
def run_renewing(client, work):
    """Calls work(held). The work must check held() often, and stop if it is false."""
    lease = __LEASE__
    # The renewing thread needs the lock's token too.
    lock = client.lock("report", timeout=lease, sleep=__RETRY__, thread_local=False)
    finished, lost = threading.Event(), threading.Event()

    def held():
        if time.monotonic() >= expires:
            lost.set()
        return not lost.is_set()

    def renew():
        nonlocal expires
        due = time.monotonic() + lease / 3
        while not finished.wait(due - time.monotonic()) and held():
            sent = time.monotonic()
            try:
                lock.reacquire()
                expires, due = sent + lease, sent + lease / 3
            except redis.exceptions.LockNotOwnedError:
                lost.set()
            except redis.RedisError as error:
                logging.warning("Could not renew the lock: %s", error)
                # if tuned: renew-retry
                due = sent + 0.5
                # else
                return  # The work stops when the lease expires.
                # endif

    with lock:
        # The grant may be stale if this process paused while it was in flight.
        expires = time.monotonic() + lease
        lock.reacquire()
        renewer = threading.Thread(target=renew, daemon=True)
        renewer.start()
        try:
            work(held)
            if not held():
                raise redis.exceptions.LockNotOwnedError("The lock may have been lost")
        finally:
            finished.set()
            renewer.join()


# endregion
# region: job once
def run_job(client, work):
    """Skips the job if another instance is running it."""
    lock = client.lock("report", timeout=__LEASE__)
    if not lock.acquire(blocking=False):
        return
    try:
        work()
    finally:
        lock.release()  # Raises LockNotOwnedError if the lock has expired.


# endregion
# region: once
def run_once(client, work, due):
    """Also skips the job if it has already run. `due` is its scheduled time."""

    def claim_and_work():
        # This key is never deleted, so an instance that fires late still finds it.
        if client.set(f"report:{due}", "claimed", nx=True, ex=24 * 3600):
            work()

    run_job(client, claim_and_work)


# endregion
# region: bounded-wait
def run_if_acquired(client, work):
    """Waits for a limited time. A job that waited runs again after the first one."""
    lock = client.lock("report", timeout=__LEASE__, sleep=__RETRY__)
    if not lock.acquire(blocking_timeout=__MAXWAIT__):
        return
    try:
        work()
    finally:
        lock.release()  # Raises LockNotOwnedError if the lock has expired.


# endregion
def warm_up(client):
    with client.lock(f"warm-up-{harness.settings.client}", timeout=1) as lock:
        lock.reacquire()
    return f"Redis {client.info()['redis_version']}, redis-py {redis.__version__}"


def main():
    variants = {
        "update": run_locked,
        "renewing": run_renewing,
        "job": run_job,
        "once": lambda client, work: run_once(client, work, harness.settings.due),
        "bounded-wait": run_if_acquired,
    }
    variant = variants[harness.settings.variant]
    client = connect(harness.settings.host, harness.settings.port)
    versions = harness.eventually(lambda: warm_up(client))
    harness.serve(versions, lambda: variant(client, harness.work))


if __name__ == "__main__":
    main()
