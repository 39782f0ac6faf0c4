"""Talks to the harness: settings from the environment, and a line for each action."""

import os
import sys
import time
from types import SimpleNamespace

_servers = os.environ["LOCK_SERVERS"].split(",")
_host, _port = _servers[0].rsplit(":", 1)

# `host` and `port` are those of the first server. `work` is in seconds.
settings = SimpleNamespace(
    usage=os.environ.get("LOCK_USAGE"),
    client=os.environ["LOCK_CLIENT"],
    name=os.environ.get("LOCK_NAME"),
    servers=_servers,
    host=_host,
    port=int(_port),
    work=float(os.environ["LOCK_WORK"]),
    leads=os.environ.get("LOCK_LEADS") == "true",
)


def say(line):
    os.write(1, f"{line}\n".encode())


def log(error):
    """Writes the error and each of its causes to stderr, one a line."""
    prefix = ""
    while error:
        message = " ".join(str(error).split())
        os.write(2, f"{prefix}{type(error).__name__}: {message}\n".encode())
        error, prefix = error.__cause__ or error.__context__, "caused by "


def eventually(attempt):
    """Returns the first true result. The harness sets the time limit."""
    while True:
        try:
            if result := attempt():
                return result
        except Exception as error:
            log(error)
        time.sleep(0.1)


def spend_work(held=lambda: True):
    """Makes no progress while the process is frozen. Returns whether it is done."""
    left = settings.work
    while left > 0:
        before = time.monotonic()
        time.sleep(min(left, 0.02))
        spent = time.monotonic() - before
        left -= spent if spent < 0.25 else 0
        if not held():
            return False
    return True


def work(held=lambda: True):
    """Works and writes, for ever if it leads. Quits once `held()` is false."""
    say("acquires")
    while spend_work(held):
        say("writes")
        if not settings.leads:
            return
    say("quits")


def serve(programs, usage):
    """Names the programs in use, then calls `usage()` once for each line of stdin."""
    say(f"ready {programs}")
    for _ in sys.stdin:
        try:
            usage()
        except Exception as error:
            log(error)
        say("done")
