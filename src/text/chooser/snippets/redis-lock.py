import contextlib, logging, redis, secrets

r = redis.Redis("localhost", 6379, socket_timeout=1, retry=None)
RELEASE = """if redis.call('get', KEYS[1]) == ARGV[1] then
    return redis.call('del', KEYS[1]) end"""

@contextlib.contextmanager
def try_lock(key):
    mine = secrets.token_hex()
    try:
        # The lease is not renewed, so it has to outlast the work.
        may_work = r.set(key, mine, nx=True, px=LEASE_MILLIS)
    except (redis.ConnectionError, redis.TimeoutError) as error:
        logging.warning("Working without the lock: %s", error)
        may_work = True
    try:
        yield may_work
    finally:
        # Release the lock, if it is still yours.
        with contextlib.suppress(redis.RedisError):
            r.eval(RELEASE, 1, key, mine)
