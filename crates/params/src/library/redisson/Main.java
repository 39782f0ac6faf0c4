import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNode;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

public class Main {
    // region: watchdog job once
    static RedissonClient connect(Config config) {
        // The watchdog renews a held lock every third of this timeout.
        config.setLockWatchdogTimeout(__LEASE__);
        // if tuned: silence-timeout
        // Only a ping closes a silent connection, by default after up to 60 s.
        config.useSingleServer().setPingConnectionInterval(1000);
        // endif
        return Redisson.create(config);
    }
    // endregion

    // region: watchdog
    static void withLock(RedissonClient redisson, Runnable work) {
        RLock lock = redisson.getLock("report");
        // A lease time would turn the watchdog off. If Redis is unavailable, this
        // throws RedisException after several seconds. Retry it.
        lock.lock();
        try {
            work.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock was lost. Do not
            // swallow it, because Redisson does not notify you in any other way.
            lock.unlock();
        }
    }
    // endregion

    // region: lease-time
    static void withLease(RedissonClient redisson, Runnable work) {
        RLock lock = redisson.getLock("report");
        // With a lease time, the watchdog does not renew the lock. If Redis is
        // unavailable, this throws RedisException after several seconds. Retry it.
        lock.lock(__LEASE__, TimeUnit.MILLISECONDS);
        try {
            work.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock has expired. Do not
            // swallow it, because Redisson does not notify you in any other way.
            lock.unlock();
        }
    }
    // endregion

    // region: job once
    static void runOrSkip(RedissonClient redisson, Runnable job) {
        RLock lock = redisson.getLock("report");
        if (!lock.tryLock()) {
            return; // Another instance is running the job.
        }
        try {
            job.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock was lost. Do not
            // swallow it, because Redisson does not notify you in any other way.
            lock.unlock();
        }
    }
    // endregion

    // region: once

    /** Also skips the job if it has already run. `due` is its scheduled time. */
    static void runOnce(RedissonClient redisson, String due, Runnable job) {
        runOrSkip(redisson, () -> {
            // This key is never deleted, so an instance that fires late still finds it.
            RBucket<String> claim = redisson.getBucket("report:" + due, StringCodec.INSTANCE);
            if (claim.setIfAbsent("claimed", Duration.ofDays(1))) {
                job.run();
            }
        });
    }
    // endregion

    // region: bounded-wait
    /** Waits for a limited time. A job that waited runs again after the first one. */
    static void runIfAcquired(RedissonClient redisson, Runnable work)
            throws InterruptedException {
        RLock lock = redisson.getLock("report");
        if (!lock.tryLock(__MAXWAIT__, __LEASE__, TimeUnit.MILLISECONDS)) {
            return;
        }
        try {
            work.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock has expired. Do not
            // swallow it, because Redisson does not notify you in any other way.
            lock.unlock();
        }
    }
    // endregion

    private static final String REPLICA = System.getenv("LOCK_REPLICA");

    public static void main(String[] args) throws Exception {
        RedissonClient redisson = Harness.retry(() -> connect(config()));
        Runnable work = Harness::work;
        Harness.Variant variant = switch (Harness.VARIANT) {
            case "watchdog" -> () -> withLock(redisson, work);
            case "lease-time" -> () -> withLease(redisson, work);
            case "job" -> () -> runOrSkip(redisson, work);
            case "once" -> () -> runOnce(redisson, Harness.due, work);
            case "bounded-wait" -> () -> runIfAcquired(redisson, work);
            default -> throw Harness.unknownVariant();
        };
        Harness.serve(Harness.retry(() -> warmUp(redisson)), variant);
    }

    /** Small pools speed up the start. Timeouts and retries are the defaults. */
    private static Config config() {
        Config config = new Config().setThreads(1).setNettyThreads(2);
        String address = "redis://" + Harness.SERVERS;
        if (REPLICA == null) {
            config.useSingleServer()
                .setAddress(address)
                .setConnectionMinimumIdleSize(2);
        } else {
            config.useMasterSlaveServers()
                .setMasterAddress(address)
                .addSlaveAddress("redis://" + REPLICA)
                .setMasterConnectionMinimumIdleSize(2)
                .setSlaveConnectionMinimumIdleSize(1);
        }
        return config;
    }

    /** Loads the classes that a lock needs, and returns the versions. */
    private static String warmUp(RedissonClient redisson) {
        // All locks of a client share one watchdog timer. A lease time leaves it off.
        RLock lock = redisson.getLock("warm-up-" + Harness.CLIENT);
        lock.lock(30, TimeUnit.SECONDS);
        lock.unlock();
        RedisNode server = REPLICA == null
            ? redisson.getRedisNodes(RedisNodes.SINGLE).getInstance()
            : redisson.getRedisNodes(RedisNodes.MASTER_SLAVE).getMaster();
        String version = server.info(RedisNode.InfoSection.SERVER).get("redis_version");
        return "Redis " + version + ", Redisson " + Harness.version(Redisson.class);
    }
}
