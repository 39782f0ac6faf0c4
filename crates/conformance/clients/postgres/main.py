"""One update under an advisory lock, which belongs to the session or to a transaction."""

import ctypes
import os
import signal
import socket
import struct
import subprocess
from contextlib import suppress
from urllib.parse import parse_qsl

import psycopg2
from harness import eventually, report, settings, spend_work
from psycopg2 import InterfaceError, OperationalError

SO_ATTACH_FILTER, BPF_RET = 26, 6
QUERY = dict(parse_qsl(os.environ["LOCK_QUERY"]))
IS_TRANSACTION = QUERY.get("storage") == QUERY.get("pool") == "transaction"
CONDITION = os.environ.get("LOCK_CONDITION")


def connect(server=settings.servers[0]):
    """Opens a session in which each statement is a transaction."""
    address = f"postgresql://postgres@{server}?application_name={settings.client}"
    connection = eventually(lambda: psycopg2.connect(address))
    connection.autocommit = True
    return connection.cursor()


def versions():
    server = session.connection.get_parameter_status("server_version").split()[0]
    names = f"PostgreSQL {server}, psycopg2 {psycopg2.__version__.split()[0]}"
    if QUERY.get("pool") != "transaction":
        return names
    pool = subprocess.check_output(["/usr/sbin/pgbouncer", "--version"], text=True)
    return f"{names}, PgBouncer {pool.split()[1]}"


def go_silent():
    """Drops each packet that arrives. Some kernels allow that only to root."""
    session.execute("SET tcp_keepalives_interval = 1; SET tcp_keepalives_count = 3")
    session.execute("SET tcp_keepalives_idle = %s", [int(QUERY["keepalive"]) - 3])
    drop_all = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RET, 0, 0, 0))
    program = struct.pack("HP", 1, ctypes.addressof(drop_all))
    descriptor = session.connection.fileno()
    with socket.fromfd(descriptor, socket.AF_INET, socket.SOCK_STREAM) as tcp:
        tcp.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)


loses_host = CONDITION == "dead-host" and settings.client == "A"
# The proxy would answer keepalive probes.
session = connect(os.environ["LOCK_DIRECT"]) if loses_host else connect()
report(f"ready {versions()}")
input()
report("requests")
while True:
    try:
        session.execute(
            "BEGIN; SELECT pg_advisory_xact_lock(1)" if IS_TRANSACTION else "SELECT pg_advisory_lock(1)"
        )
        break
    except OperationalError:
        session = connect()
report("acquires")

if loses_host:
    go_silent()
if CONDITION == "busy-pool":
    # PgBouncer hands out the connection that was used last.
    bystander = connect()
    bystander.execute("BEGIN")
if CONDITION == "long-query":
    session.execute("SELECT pg_sleep(%s)", [settings.work])
else:
    spend_work()

try:
    if QUERY.get("storage") == "transaction":
        session.execute("INSERT INTO writes VALUES (%s)", [settings.client])
    report("writes")
except OperationalError:
    report("write-rejected")
report("finishes")
with suppress(InterfaceError, OperationalError):
    session.execute("COMMIT" if IS_TRANSACTION else "SELECT pg_advisory_unlock(1)")
# Keep running, because closing the connection would hide a failed unlock.
signal.pause()
