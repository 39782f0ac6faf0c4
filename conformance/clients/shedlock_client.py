"""A scheduled job under the rules of ShedLock 7.9's JDBC provider. This is not ShedLock itself."""

import time
from itertools import count

from database import connect, programs
from harness import ready, say, settings, work

NOW = "extract(epoch FROM now())" if settings.uses_database_time else "%(now)s"
TAKE = f"""
    INSERT INTO shedlock VALUES ('job', {NOW} + %(lease)s, {NOW}, %(name)s)
    ON CONFLICT (name) DO UPDATE
    SET lock_until = excluded.lock_until, locked_at = excluded.locked_at, locked_by = %(name)s
    WHERE shedlock.lock_until <= {NOW}"""
RELEASE = f"""
    UPDATE shedlock SET lock_until = greatest({NOW}, locked_at + %(hold)s)
    WHERE locked_by = %(name)s"""
SEND = "INSERT INTO writes VALUES (%(key)s) ON CONFLICT DO NOTHING"


def changes_a_row(statement, **values):
    session.execute(statement, vars(settings) | values | {"now": time.time() + settings.skew})
    return session.rowcount == 1


session = connect()
ready(programs(session))
start = time.monotonic()
for period in count():
    time.sleep(max(0, start + period * settings.every - time.monotonic()))
    if not changes_a_row(TAKE):
        say("skips")
        continue
    say("acquires")
    work()
    key = str(period) if settings.storage == "idempotent" else None
    say("writes" if changes_a_row(SEND, key=key) else "is-refused")
    changes_a_row(RELEASE)
