"""One update under a session-level advisory lock."""

import ctypes
import signal
import socket
import struct
from contextlib import suppress

from database import connect, programs
from harness import ready, say, settings, version, work
from psycopg2 import InterfaceError, OperationalError

SO_ATTACH_FILTER, BPF_RET = 26, 6


def go_silent():
    """Drops every packet that arrives. Unlike a firewall rule, a socket filter needs no root."""
    session.execute("SET tcp_keepalives_interval = 1; SET tcp_keepalives_count = 3")
    session.execute("SET tcp_keepalives_idle = %s", [int(settings.keepalive) - 3])
    drop_all = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RET, 0, 0, 0))
    program = struct.pack("HP", 1, ctypes.addressof(drop_all))
    with socket.fromfd(session.connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as tcp:
        tcp.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)


loses_host = settings.variant == "dead-host" and settings.name == "A"
# The proxy would answer keepalive probes.
session = connect(settings.server) if loses_host else connect()
pool = f", PgBouncer {version('/usr/sbin/pgbouncer')}" if settings.is_pooled else ""
ready(programs(session) + pool)
while True:
    try:
        session.execute("SELECT pg_advisory_lock(1)")
        break
    except OperationalError:
        session = connect()
say("acquires")

if loses_host:
    go_silent()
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
