"""Runs kube-controller-manager, whose elector is client-go's, and reports what it does."""

import json
import signal
import ssl
import subprocess
import sys
import threading
from http.client import HTTPSConnection

from harness import eventually, ready, say, settings, version, work

# Each candidate runs another controller, so an object that comes back tells who wrote it.
CONTROLLER, OBJECT = {
    "A": ("serviceaccount", "serviceaccounts/default"),
    "B": ("root-ca-cert-publisher", "configmaps/kube-root-ca.crt"),
}[settings.name]
# src/servers/kubernetes.rs gives the server this token. Its certificate is self-signed.
TOKEN = "conformance"
server = HTTPSConnection(settings.server, context=ssl._create_unverified_context())


def succeeds(method, path):
    try:
        server.request(method, path, headers={"Authorization": f"Bearer {TOKEN}"})
        response = server.getresponse()
        response.read()
        return response.status == 200
    except OSError:
        server.close()
        raise


def provoke_writes():
    while True:
        work()
        if succeeds("DELETE", f"/api/v1/namespaces/default/{OBJECT}"):
            say("writes")


cluster = {"server": f"https://{settings.host}:{settings.port}", "insecure-skip-tls-verify": True}
config = {
    "clusters": [{"name": "test", "cluster": cluster}],
    "users": [{"name": "test", "user": {"token": TOKEN}}],
    "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
    "current-context": "test",
}
with open("kubeconfig", "w") as file:
    json.dump(config, file)
eventually(lambda: succeeds("GET", "/readyz"))
ready(f"Kubernetes {version('kube-controller-manager')}")

# A shutdown is meant for the manager. This script stays to report it.
signal.signal(signal.SIGTERM, lambda *_: None)
command = [
    "kube-controller-manager",
    "--kubeconfig=kubeconfig",
    "--secure-port=0",
    f"--controllers={CONTROLLER}",
    f"--leader-elect-lease-duration={settings.lease}s",
    f"--leader-elect-renew-deadline={settings.lease * 10 / 15}s",
    f"--leader-elect-retry-period={settings.lease * 2 / 15}s",
]
for line in subprocess.Popen(command, stderr=subprocess.PIPE, text=True).stderr:
    sys.stderr.write(line)
    if "successfully acquired lease" in line.lower():
        say("acquires")
        threading.Thread(target=provoke_writes, daemon=True).start()
say("quits")
