"""PostgreSQL, etcd and an emulator of AWS, on free ports of the loopback."""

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


def free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]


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


def start_etcd():
    port = free_port()
    url = os.environ["ETCDCTL_ENDPOINTS"] = f"http://{HOST}:{port}"
    urls = ["--listen-client-urls", url, "--advertise-client-urls", url]
    serve(port, ["etcd", *urls, "--listen-peer-urls", f"http://{HOST}:{free_port()}"])
    eventually(lambda: subprocess.run(["etcdctl", "endpoint", "health"], check=True, capture_output=True))


def start_postgres():
    port, programs, data = free_port(), sorted(glob("/usr/lib/postgresql/*/bin"))[-1], folder()
    # PostgreSQL refuses to run as root.
    user = "postgres" if os.getuid() == 0 else None
    if user:
        subprocess.check_call(["chown", user, data])
    os.environ.update(PGHOST=HOST, PGPORT=str(port), PGUSER="me", PGDATABASE="reports")
    initdb = [f"{programs}/initdb", data, "--auth=trust", "--no-sync", "-U", "me"]
    subprocess.check_output(initdb, user=user, cwd=data)
    serve(port, [f"{programs}/postgres", "-D", data, "-h", HOST, "-k", data], signal.SIGQUIT, user)
    eventually(lambda: subprocess.run([f"{programs}/createdb", "reports"], check=True, capture_output=True))


def start_http(application):
    """Serves a WSGI application, and returns its port."""
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server(HOST, 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.port


class Aws:
    """DynamoDB and S3. They can fail to answer a request that they have carried out."""

    def __init__(self):
        self.loses_next_answer = False
        self.moto = DomainDispatcherApplication(create_backend_app)
        url = f"http://{HOST}:{start_http(self.answer)}"
        os.environ.update(AWS_ENDPOINT_URL=url, AWS_DEFAULT_REGION="us-east-1")
        os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")

    @Request.application
    def answer(self, request):
        response = Response.from_app(self.moto, request.environ, buffered=True)
        is_lost, self.loses_next_answer = self.loses_next_answer, False
        return Response(status=500) if is_lost else response
