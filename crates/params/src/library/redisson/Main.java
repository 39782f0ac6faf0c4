import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNode;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.config.Config;

public class Main {
    // region: watchdog job
    static RedissonClient connect(Config config) {
        // The watchdog renews a held lock after each third of this time.
        config.setLockWatchdogTimeout(__LEASE__);
        return Redisson.create(config);
    }
    // endregion

    // region: watchdog
    static void withLock(RedissonClient redisson, Runnable work) {
        RLock lock = redisson.getLock("report");
        // A lease time would turn the watchdog off. While Redis is away, this throws
        // RedisException after some seconds. Then call again.
        lock.lock();
        try {
            work.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock was lost. Do not
            // hide that: Redisson gives the work no other signal.
            lock.unlock();
        }
    }
    // endregion

    // region: lease-time
    static void withLease(RedissonClient redisson, Runnable work) {
        RLock lock = redisson.getLock("report");
        // With a lease time, the watchdog does not renew the lock. While Redis is
        // away, this throws RedisException after some seconds. Then call again.
        lock.lock(__LEASE__, TimeUnit.MILLISECONDS);
        try {
            work.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock has expired. Do not
            // hide that: Redisson gives the work no other signal.
            lock.unlock();
        }
    }
    // endregion

    // region: job
    static void runOrSkip(RedissonClient redisson, Runnable job) {
        RLock lock = redisson.getLock("report");
        if (!lock.tryLock()) {
            return; // Another instance is running the job.
        }
        try {
            job.run();
        } finally {
            // Throws IllegalMonitorStateException if the lock was lost. Do not
            // hide that: Redisson gives the job no other signal.
            lock.unlock();
        }
    }
    // endregion

    private static final String REPLICA = System.getenv("LOCK_REPLICA");

    public static void main(String[] args) throws Exception {
        RedissonClient redisson = Harness.retry(() -> connect(config()));
        Runnable work = Harness::work;
        Harness.Usage usage = switch (Harness.USAGE) {
            case "watchdog" -> () -> withLock(redisson, work);
            case "lease-time" -> () -> withLease(redisson, work);
            case "job" -> () -> runOrSkip(redisson, work);
            default -> throw Harness.unknownUsage();
        };
        Harness.serve(Harness.retry(() -> warmUp(redisson)), usage);
    }

    /** Small pools make the start cheap. Timeouts and retries are the defaults. */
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
