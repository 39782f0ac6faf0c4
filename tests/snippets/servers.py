"""PostgreSQL, etcd, Redis, ZooKeeper and an emulator of AWS, on free ports of the loopback."""

import logging
import os
import signal
import socket
import subprocess
import tempfile
import threading
import time
from glob import glob
from unittest import addModuleCleanup

from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug import Request, Response
from werkzeug.serving import make_server

HOST = "127.0.0.1"
JARS = "zookeeper curator-client curator-framework curator-recipes guava postgresql slf4j-nop"
CLASSPATH = ":".join([".", *(f"/usr/share/java/{jar}.jar" for jar in JARS.split())])
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-cp", CLASSPATH]


def free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]


POSTGRES, ETCD, REDIS, ZOOKEEPER, AWS = (free_port() for _ in range(5))


def folder():
    made = tempfile.TemporaryDirectory()
    addModuleCleanup(made.cleanup)
    return made.name


def eventually(attempt):
    """Returns the first result of `attempt` that is no exception, within a minute."""
    deadline = time.monotonic() + 60
    while True:
        try:
            return attempt()
        except Exception:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


def serve(port, command, stop=signal.SIGKILL, user=None):
    quiet = subprocess.DEVNULL
    server = subprocess.Popen(command, cwd=folder(), stdout=quiet, stderr=quiet, user=user)
    addModuleCleanup(server.wait)
    addModuleCleanup(server.send_signal, stop)
    eventually(lambda: socket.create_connection((HOST, port)).close())
    return server


def start_redis():
    return serve(REDIS, ["redis-server", "--bind", HOST, "--port", str(REDIS), "--save", ""])


def start_etcd():
    url = os.environ["ETCD"] = f"http://{HOST}:{ETCD}"
    urls = ["--listen-client-urls", url, "--advertise-client-urls", url]
    serve(ETCD, ["etcd", *urls, "--listen-peer-urls", f"http://{HOST}:{free_port()}"])


def start_zookeeper():
    with open(f"{folder()}/zoo.cfg", "w") as config:
        config.write(f"clientPort={ZOOKEEPER}\nclientPortAddress={HOST}\ntickTime=2000\n")
        config.write("dataDir=data\nadmin.enableServer=false\n4lw.commands.whitelist=cons\n")
    serve(ZOOKEEPER, [*JAVA, "org.apache.zookeeper.server.ZooKeeperServerMain", config.name])


def start_postgres():
    programs, data = sorted(glob("/usr/lib/postgresql/*/bin"))[-1], folder()
    # PostgreSQL refuses to run as root.
    user = "postgres" if os.getuid() == 0 else None
    if user:
        subprocess.check_call(["chown", user, data])
    os.environ.update(PGHOST=HOST, PGPORT=str(POSTGRES), PGUSER="me")
    initdb = [f"{programs}/initdb", data, "--auth=trust", "--no-sync", "-U", "me"]
    subprocess.check_output(initdb, user=user, cwd=data)
    serve(POSTGRES, [f"{programs}/postgres", "-D", data, "-h", HOST, "-k", data], signal.SIGQUIT, user)
    eventually(lambda: subprocess.run([f"{programs}/createdb", "reports"], check=True, capture_output=True))


class Aws:
    """DynamoDB and S3, and a payment service that echoes the idempotency key."""

    def __init__(self):
        self.loses_next_answer = False
        self.moto = DomainDispatcherApplication(create_backend_app)
        os.environ.update(AWS_ENDPOINT_URL=f"http://{HOST}:{AWS}", AWS_DEFAULT_REGION="us-east-1")
        os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")
        logging.getLogger("werkzeug").setLevel(logging.ERROR)
        server = make_server(HOST, AWS, self.answer, threaded=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    @Request.application
    def answer(self, request):
        if request.path == "/payments":
            return Response(request.headers["Idempotency-Key"])
        response = Response.from_app(self.moto, request.environ, buffered=True)
        is_lost, self.loses_next_answer = self.loses_next_answer, False
        return Response(status=500) if is_lost else response
