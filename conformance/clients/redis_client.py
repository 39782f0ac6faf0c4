"""One update under the lock of redis-py."""

from contextlib import suppress

import redis
from harness import ready, say, settings, work

server = redis.Redis(settings.host, settings.port)
ready(f"Redis {server.info()['redis_version']}, redis-py {redis.__version__}")
with suppress(redis.exceptions.LockNotOwnedError), server.lock("lock", timeout=settings.lease):
    say("acquires")
    work()
    say("writes")
