config.setLockWatchdogTimeout({lockWatchdogTimeout});
lock.lock({leaseTime}, TimeUnit.MILLISECONDS);
