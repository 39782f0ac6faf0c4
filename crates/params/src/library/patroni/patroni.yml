# region: watchdog
bootstrap:
  # Read once, when the cluster is created. Later, use `patronictl edit-config`.
  dcs:
    # Patroni enforces loop_wait + 2 * retry_timeout <= ttl.
    ttl: __LEASE__
    loop_wait: __INTERVAL__
    retry_timeout: __DEADLINE__

# Resets the host if Patroni dies or hangs, 5 s before the leader key expires.
# With `required`, a node without /dev/watchdog never becomes the primary.
watchdog:
  mode: required
# endregion
