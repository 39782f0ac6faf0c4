"""How a client talks to the harness: settings as an argument, and a line for each action."""

import json
import os
import subprocess
import sys
import time
from types import SimpleNamespace

# The fields are those of `Settings` in src/black_box/process.rs.
settings = SimpleNamespace(**json.loads(sys.argv[1]))


def say(line):
    os.write(1, f"{line}\n".encode())


def ready(programs):
    """Names the programs in use, and waits until it is time to ask for the lock."""
    say(programs)
    input()


def eventually(attempt):
    """Returns the first true result. The harness sets the time limit, and shows the errors."""
    while True:
        try:
            if result := attempt():
                return result
        except Exception as error:
            print(error, file=sys.stderr)
        time.sleep(0.1)


def version(program):
    return subprocess.check_output([program, "--version"], text=True).split()[1].lstrip("v")


def work():
    """Makes no progress while the process is frozen, like a computation. One long sleep would."""
    left = settings.work
    while left > 0:
        before = time.monotonic()
        time.sleep(min(left, 0.05))
        elapsed = time.monotonic() - before
        left -= elapsed if elapsed < 1 else 0
