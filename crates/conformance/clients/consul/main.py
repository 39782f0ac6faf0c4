"""Executes `consul lock`, with a child process that writes until it gets SIGTERM."""

import os
import subprocess
from urllib.request import ProxyHandler, build_opener

from harness import eventually, report, settings

JOB = f"""
    trap 'echo stops; exit' TERM
    echo acquires
    while true; do sleep {settings.work} & wait; echo writes; done"""

# A session needs a node whose health check has passed.
health = f"http://{settings.servers[0]}/v1/health/state/passing"
eventually(lambda: b"serfHealth" in build_opener(ProxyHandler({})).open(health).read())
version = subprocess.check_output(["consul", "--version"], text=True).split()[1]
report(f"ready Consul {version.lstrip('v')}")
input()
report("requests")
# Its TTL is always 15 s.
command = ["consul", "lock", f"-http-addr={settings.servers[0]}", "-shell=false"]
os.execvp("consul", [*command, "lock", "sh", "-c", JOB])
