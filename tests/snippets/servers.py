"""Starts PostgreSQL, etcd and an AWS emulator on free loopback ports."""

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


def temp_dir():
    directory = tempfile.TemporaryDirectory()
    addModuleCleanup(directory.cleanup)
    return directory.name


def eventually(attempt):
    """Retries `attempt` for up to a minute until it stops raising, and returns its result."""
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
    server = subprocess.Popen(command, cwd=temp_dir(), stdout=quiet, stderr=quiet, user=user)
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
    port, bin_dir, data = free_port(), max(glob("/usr/lib/postgresql/*/bin")), temp_dir()
    # PostgreSQL refuses to run as root.
    user = "postgres" if os.getuid() == 0 else None
    if user:
        subprocess.check_call(["chown", user, data])
    os.environ.update(PGHOST=HOST, PGPORT=str(port), PGUSER="me", PGDATABASE="reports")
    initdb = [f"{bin_dir}/initdb", data, "--auth=trust", "--no-sync", "-U", "me"]
    subprocess.check_output(initdb, user=user, cwd=data)
    serve(port, [f"{bin_dir}/postgres", "-D", data, "-h", HOST, "-k", data], signal.SIGQUIT, user)
    eventually(lambda: subprocess.run([f"{bin_dir}/createdb", "reports"], check=True, capture_output=True))


def start_http(application):
    """Serves a WSGI application and returns its port."""
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server(HOST, 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.port


class Aws:
    """An emulator of DynamoDB and S3 that can execute a request and then return an error."""

    def __init__(self):
        self.drop_next_response = False
        self.moto = DomainDispatcherApplication(create_backend_app)
        url = f"http://{HOST}:{start_http(self.handle)}"
        os.environ.update(AWS_ENDPOINT_URL=url, AWS_DEFAULT_REGION="us-east-1")
        os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")

    @Request.application
    def handle(self, request):
        response = Response.from_app(self.moto, request.environ, buffered=True)
        is_lost, self.drop_next_response = self.drop_next_response, False
        return Response(status=500) if is_lost else response
