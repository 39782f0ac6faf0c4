"""Becomes `consul lock`, with a child that writes until it is told to stop."""

import os
from urllib.request import ProxyHandler, build_opener

from harness import eventually, ready, settings, version

assert settings.lease == 15, f"lease={settings.lease}: `consul lock` has only a TTL of 15 s"
JOB = f"""
    trap 'echo quits; exit' TERM
    echo acquires
    while true; do sleep {settings.work} & wait; echo writes; done"""

# A session needs a node whose health check has passed.
health = f"http://{settings.server}/v1/health/state/passing"
eventually(lambda: b"serfHealth" in build_opener(ProxyHandler({})).open(health).read())
ready(f"Consul {version('consul')}")
address = f"-http-addr={settings.host}:{settings.port}"
os.execvp("consul", ["consul", "lock", address, "-shell=false", "lock", "sh", "-c", JOB])
