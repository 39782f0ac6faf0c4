"""Runs one Patroni with its PostgreSQL, and reports when the node leads and writes."""

import json
import os
import re
import select
import signal
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

import psutil
import psycopg
import yaml
from harness import eventually, log, report, settings
from patroni.version import __version__ as patroni_version

DATA = Path("data").resolve()
WATCHDOG = Path("watchdog").resolve()

# Patroni's log is the earliest sign of a change of role.
LEADS = re.compile(
    "INFO: (initialized a new cluster|acquired session lock|promoted self to leader"
    "|.*the leader with the lock)"
)
DEMOTES = re.compile(r"INFO: Demoting self \(")
FOLLOWS = re.compile("INFO: .*a secondary, and following a leader")


class Role:
    """Prints each change of role, from the first line of stdin on."""

    def __init__(self):
        self.mutex = threading.RLock()
        self.leads = False
        self.reports = False
        self.settled = threading.Event()

    def change(self, leads):
        with self.mutex:
            if self.reports and leads != self.leads:
                report("acquires" if leads else "stops")
            self.leads = leads

    def start_reporting(self):
        with self.mutex:
            self.reports = True
            report("requests")
            if self.leads:
                report("acquires")


def free_ports():
    address = (settings.host, 0)
    with socket.create_server(address) as one, socket.create_server(address) as two:
        return one.getsockname()[1], two.getsockname()[1]


def configuration(api_port, postgres_port):
    """Returns patroni.yml with all that is local to this node."""
    config = yaml.safe_load(Path(__file__).with_name("patroni.yml").read_text())
    api, postgres = f"{settings.host}:{api_port}", f"{settings.host}:{postgres_port}"
    binaries = Path("/usr/lib/postgresql").glob("*/bin")
    config |= {
        "scope": "report",
        "name": settings.client,
        "etcd3": {"hosts": settings.servers, "use_proxies": True},
        "restapi": {"listen": api, "connect_address": api},
        "postgresql": {
            "listen": postgres,
            "connect_address": postgres,
            "bin_dir": str(max(binaries, key=lambda path: float(path.parent.name))),
            "data_dir": str(DATA),
            "pgpass": str(DATA.with_name("pgpass")),
            "authentication": {
                "superuser": {"username": "postgres"},
                "replication": {"username": "replicator"},
            },
            "pg_hba": ["host all all all trust", "host replication all all trust"],
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "parameters": {
                "fsync": "off",
                "shared_buffers": "4MB",
                "unix_socket_directories": "",
                # A killed server would leave its files in /dev/shm.
                "dynamic_shared_memory_type": "mmap",
                # Each INSERT that a replica rejects would log two lines.
                "log_min_messages": "fatal",
            },
        },
    }
    config["bootstrap"]["initdb"] = [
        "no-sync",
        "no-locale",
        {"encoding": "UTF8"},
        {"wal-segsize": "1"},
    ]
    # The replica would wait a whole loop_wait for the primary to create its slot.
    config["bootstrap"]["dcs"]["postgresql"] = {"use_slots": False}
    if settings.variant == "watchdog":
        config["watchdog"] |= {"driver": "testing", "device": str(WATCHDOG)}
    else:
        # By default Patroni would open this machine's real watchdog.
        config["watchdog"] = {"mode": "off"}
    return config


def start_patroni(config):
    Path("local.yml").write_text(yaml.safe_dump(config))
    patroni = subprocess.Popen(
        [sys.executable, "-m", "patroni", "local.yml"],
        env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    Path("holder.pid").write_text(f"{patroni.pid}\n")
    return patroni


def follow_log(patroni, role):
    for line in patroni.stdout:
        if LEADS.search(line):
            role.change(leads=True)
            role.settled.set()
        elif DEMOTES.search(line):
            role.change(leads=False)
        elif FOLLOWS.search(line):
            role.settled.set()
        os.write(2, line.encode())


def signal_postgres(number):
    """Finds the processes by directory, since each has a session of its own."""
    for process in psutil.process_iter(["cwd"]):
        if process.info["cwd"] == str(DATA):
            with suppress(psutil.NoSuchProcess):
                process.send_signal(number)


def act_as_watchdog(role):
    """Any write restarts the timer, "Ctimeout=N" sets it, and "V" stops it."""
    # Open it for writing too, so that reads block instead of ending when Patroni dies.
    device = os.open(WATCHDOG, os.O_RDWR)
    timeout, armed = 60, False
    while True:
        if select.select([device], [], [], timeout if armed else None)[0]:
            written = os.read(device, 4096)
            if match := re.search(rb"Ctimeout=(\d+)", written):
                timeout = int(match[1])
            armed = not written.endswith(b"V")
        else:
            signal_postgres(signal.SIGKILL)
            role.change(leads=False)
            print(f"watchdog: no keepalive for {timeout} s", file=sys.stderr)
            armed = False


def warm_up(address):
    """Returns the versions once A is the primary, or once B streams from it."""
    with psycopg.connect(address, autocommit=True) as session:
        if settings.client == "A":
            session.execute("CREATE TABLE IF NOT EXISTS writes (client text)")
        else:
            streams = "SELECT 1 FROM pg_stat_wal_receiver WHERE status = 'streaming'"
            if not session.execute(streams).fetchone():
                return None
        postgres = session.info.parameter_status("server_version").split()[0]
    url = f"http://{settings.servers[0]}/version"
    with build_opener(ProxyHandler({})).open(url) as response:
        etcd = json.load(response)["etcdserver"]
    return f"etcd {etcd}, PostgreSQL {postgres}, Patroni {patroni_version}"


def keep_writing(address):
    """Writes regardless of the role, as an application with this address would."""
    session, last_error = None, None
    while True:
        time.sleep(settings.work)
        try:
            if session is None or session.closed:
                session = psycopg.connect(address, autocommit=True)
            session.execute("INSERT INTO writes VALUES (%s)", [settings.client])
            report("writes")
            last_error = None
        except psycopg.Error as error:
            if str(error) != last_error:
                log(error)
            last_error = str(error)


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def main():
    api_port, postgres_port = free_ports()
    address = f"postgresql://postgres@{settings.host}:{postgres_port}"
    role = Role()
    if settings.variant == "watchdog":
        os.mkfifo(WATCHDOG)
        in_background(act_as_watchdog, role)
    patroni = start_patroni(configuration(api_port, postgres_port))

    def shut_down(*_):
        patroni.terminate()
        role.change(leads=False)
        patroni.wait()
        sys.exit()

    signal.signal(signal.SIGTERM, shut_down)
    try:
        in_background(follow_log, patroni, role)
        while not role.settled.wait(0.1):
            if patroni.poll() is not None:
                sys.exit("Patroni ended before it was ready.")
        report(f"ready {eventually(lambda: warm_up(address))}")
        if sys.stdin.readline():
            role.start_reporting()
            in_background(keep_writing, address)
            sys.stdin.read()
    finally:
        patroni.kill()
        signal_postgres(signal.SIGQUIT)


if __name__ == "__main__":
    main()
