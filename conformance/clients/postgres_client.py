"""One update under a session-level advisory lock."""

import signal
from contextlib import suppress

from database import connect, programs
from harness import ready, say, settings, version, work
from psycopg2 import InterfaceError, OperationalError

session = connect()
pool = f", PgBouncer {version('/usr/sbin/pgbouncer')}" if settings.is_pooled else ""
ready(programs(session) + pool)
while True:
    try:
        session.execute("SELECT pg_advisory_lock(1)")
        break
    except OperationalError:
        session = connect()
say("acquires")

if settings.variant == "busy-pool":
    # PgBouncer hands out the connection that was used last.
    bystander = connect()
    bystander.execute("BEGIN")
if settings.variant == "long-query":
    session.execute("SELECT pg_sleep(%s)", [settings.work])
else:
    work()

try:
    if settings.storage == "transaction":
        session.execute("INSERT INTO writes VALUES (%s)", [settings.name])
    say("writes")
except OperationalError:
    say("is-refused")
with suppress(InterfaceError, OperationalError):
    session.execute("SELECT pg_advisory_unlock(1)")
# An application lives on. Closing the connection would hide an unlock that failed.
signal.pause()
