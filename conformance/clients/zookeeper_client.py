"""One update under the lock of kazoo."""

from contextlib import suppress
from importlib.metadata import version

from harness import ready, say, settings, work
from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, SessionExpiredError

client = KazooClient(f"{settings.host}:{settings.port}", timeout=settings.lease)
client.start()
client.ensure_path("/lock")
release = client.command(b"srvr").split()[2].split("-")[0]
ready(f"ZooKeeper {release}, kazoo {version('kazoo')}")
with suppress(ConnectionLoss, SessionExpiredError), client.Lock("/lock"):
    say("acquires")
    work()
    say("writes")
