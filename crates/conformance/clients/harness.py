"""Connects a Python client to the harness. docs/real-servers.md describes the protocol."""

import os
import signal
import sys
import threading
import time
from types import SimpleNamespace

_servers = os.environ["LOCK_SERVERS"].split(",")
_host, _port = _servers[0].rsplit(":", 1)

# `host` and `port` are those of the first server. `work` is in seconds, and `due`
# identifies the current run of a scheduled job.
settings = SimpleNamespace(
    variant=os.environ.get("LOCK_VARIANT"),
    client=os.environ["LOCK_CLIENT"],
    servers=_servers,
    host=_host,
    port=int(_port),
    work=float(os.environ["LOCK_WORK"]),
    is_leader=os.environ.get("LOCK_IS_LEADER") == "true",
    due=None,
)


def report(line):
    os.write(1, f"{line}\n".encode())


def log(error):
    """Writes the error and each of its causes to stderr, one per line."""
    prefix = ""
    while error:
        message = " ".join(str(error).split())
        os.write(2, f"{prefix}{type(error).__name__}: {message}\n".encode())
        error, prefix = error.__cause__ or error.__context__, "caused by "


def eventually(attempt):
    """Retries until the attempt returns a true value. The harness sets the timeout."""
    while True:
        try:
            if result := attempt():
                return result
        except Exception as error:
            log(error)
        time.sleep(0.1)


def _breakpoint(name):
    """Blocks for as long as the harness keeps a file with this name."""
    if os.path.exists(name):
        report(f"reaches {name}")
    while os.path.exists(name):
        time.sleep(0.002)


def spend_work(held=lambda: True, left=settings.work):
    """Makes no progress while the process is paused. Returns whether it completed."""
    while left > 0:
        before = time.monotonic()
        time.sleep(min(left, 0.02))
        spent = time.monotonic() - before
        left -= spent if spent < 0.25 else 0
        _breakpoint("hang")
        if not held():
            return False
    return True


def work(held=lambda: True):
    """Works and writes, forever if the client is a leader, until `held()` is false."""
    report("acquires")
    ending = "stops"
    try:
        _breakpoint("work")
        while spend_work(held):
            _breakpoint("write")
            if os.path.exists("hang") and not spend_work(held, 0.001):
                break
            report("writes")
            if not settings.is_leader:
                ending = "finishes"
                break
    finally:
        report(ending)
    if ending == "finishes":
        _breakpoint("release")
    if os.path.exists("leak"):
        threading.Event().wait()


def serve(versions, variant):
    """Reports the versions, and then calls `variant()` once for each line on stdin."""
    shutdown = threading.Event()

    def shut_down(*_):
        shutdown.set()
        sys.exit()

    # if tuned: shutdown
    signal.signal(signal.SIGTERM, shut_down)
    # endif
    report(f"ready {versions}")
    for line in sys.stdin:
        settings.due = line.strip()
        report("requests")
        try:
            variant()
        except Exception as error:
            log(error)
        # A failed release replaces the SystemExit exception.
        if shutdown.is_set():
            return
        report("done")
