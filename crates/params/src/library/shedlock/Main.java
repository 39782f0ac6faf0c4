import java.lang.reflect.Field;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.Utils;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;
import sun.misc.Unsafe;

// region: job keep-alive client-clock fixed-rate fixed-delay
// CREATE TABLE shedlock (
//     name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL,
//     locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL);

// endregion

// region: job fixed-rate fixed-delay
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "__LEASE__")
class LockConfig {
    @Bean
    LockProvider lockProvider(DataSource dataSource) {
        return new JdbcTemplateLockProvider(
            JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(dataSource))
                .usingDbTime() // The clocks of the instances can differ.
                .build());
    }
}
// endregion

// region: keep-alive
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "__LEASE__")
class KeepAliveConfig {
    @Bean
    LockProvider lockProvider(DataSource dataSource) {
        var provider = new JdbcTemplateLockProvider(
            JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(dataSource))
                .usingDbTime() // The clocks of the instances can differ.
                .build());
        // Extends the lock every half of lockAtMostFor, which must be at least 30 s.
        // After one exception, it silently stops extending the lock for that run.
        var threads = new CustomizableThreadFactory("shedlock-");
        threads.setDaemon(true);
        return new KeepAliveLockProvider(
            provider, Executors.newSingleThreadScheduledExecutor(threads));
    }
}
// endregion

// region: client-clock
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "__LEASE__")
class ClientClockConfig {
    @Bean
    LockProvider lockProvider(DataSource dataSource) {
        // Each instance uses its own clock. Prefer usingDbTime().
        return new JdbcTemplateLockProvider(dataSource);
    }
}

// endregion

// region: job keep-alive client-clock
@Component
class ReportJob {
    private final Runnable work;

    ReportJob(Runnable work) {
        this.work = work;
    }

    // Skipped if the lock is held. ShedLock does not stop a job that loses it.
    @Scheduled(cron = "${report.cron}")
    @SchedulerLock(
        name = "report", lockAtMostFor = "__LEASE__", lockAtLeastFor = "__HOLD__")
    public void run() {
        LockAssert.assertLocked(); // Fails if the call bypassed Spring's proxy.
        work.run();
    }
}
// endregion

// region: fixed-rate

@Component
class FixedRateJob {
    private final Runnable work;

    FixedRateJob(Runnable work) {
        this.work = work;
    }

    // Each instance counts from its own start, so their timers fire at different
    // times. Only a lockAtLeastFor close to the period limits how often the job runs.
    @Scheduled(fixedRateString = "__EVERY__")
    @SchedulerLock(
        name = "report", lockAtMostFor = "__LEASE__", lockAtLeastFor = "__HOLD__")
    public void run() {
        LockAssert.assertLocked(); // Fails if the call bypassed Spring's proxy.
        work.run();
    }
}
// endregion

// region: fixed-delay

@Component
class FixedDelayJob {
    private final Runnable work;

    FixedDelayJob(Runnable work) {
        this.work = work;
    }

    // Each instance counts from its last attempt, so their timers fire at different
    // times. Only a lockAtLeastFor close to the period limits how often the job runs.
    @Scheduled(fixedDelayString = "__EVERY__")
    @SchedulerLock(
        name = "report", lockAtMostFor = "__LEASE__", lockAtLeastFor = "__HOLD__")
    public void run() {
        LockAssert.assertLocked(); // Fails if the call bypassed Spring's proxy.
        work.run();
    }
}
// endregion

class WarmUp {
    @SchedulerLock(name = "warm-up-${LOCK_CLIENT}", lockAtMostFor = "PT30S")
    public void run() {
        LockAssert.assertLocked();
    }
}

public class Main {
    /** The advisory lock lets two clients start at the same time. */
    private static final String SCHEMA = """
        SELECT pg_advisory_xact_lock(1);
        CREATE SCHEMA IF NOT EXISTS jobs;
        CREATE TABLE IF NOT EXISTS jobs.shedlock (
            name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL,
            locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)
        """;

    public static void main(String[] args) throws Exception {
        setHostname(Harness.CLIENT);
        DataSource dataSource = dataSource();
        String server = Harness.retry(() -> createTable(dataSource));

        // The harness triggers a cron job, because Spring would align it with the wall clock.
        System.setProperty("report.cron", Scheduled.CRON_DISABLED);
        Class<?> config = switch (Harness.VARIANT) {
            case "job", "fixed-rate", "fixed-delay" -> LockConfig.class;
            case "keep-alive" -> KeepAliveConfig.class;
            case "client-clock" -> ClientClockConfig.class;
            default -> throw Harness.unknownVariant();
        };
        var context = new AnnotationConfigApplicationContext();
        context.registerBean(DataSource.class, () -> dataSource);
        context.registerBean(Runnable.class, () -> Harness::work);
        context.register(config, ReportJob.class, WarmUp.class);
        context.registerBean(ThreadPoolTaskScheduler.class, Main::reportingScheduler);
        // Spring schedules a lazy bean when it is first requested.
        context.registerBean(FixedRateJob.class, bean -> bean.setLazyInit(true));
        context.registerBean(FixedDelayJob.class, bean -> bean.setLazyInit(true));
        context.refresh();

        Harness.retry(Executors.callable(context.getBean(WarmUp.class)::run));
        String versions =
            "PostgreSQL " + server + ", ShedLock " + Harness.version(LockProvider.class);
        switch (Harness.VARIANT) {
            case "fixed-rate" ->
                Harness.forEachLine(versions, () -> context.getBean(FixedRateJob.class));
            case "fixed-delay" ->
                Harness.forEachLine(versions, () -> context.getBean(FixedDelayJob.class));
            default -> Harness.serve(versions, context.getBean(ReportJob.class)::run);
        }
    }

    /** Returns Spring's usual scheduler, which reports each run to the harness. */
    private static ThreadPoolTaskScheduler reportingScheduler() {
        var scheduler = new ThreadPoolTaskScheduler();
        scheduler.setTaskDecorator(task -> () -> Harness.attempt(task::run));
        return scheduler;
    }

    // if tuned: request-timeout
    /** Has no pool and short timeouts, so an outage fails a statement within 1 s. */
    // else
    /** Has no pool, and the timeouts of the driver. */
    // endif
    private static DataSource dataSource() {
        var source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://" + Harness.SERVERS + "/postgres");
        source.setUser("postgres");
        source.setCurrentSchema("jobs");
        source.setApplicationName(Harness.CLIENT);
        source.setSslMode("disable");
        // if tuned: request-timeout
        source.setConnectTimeout(1);
        source.setSocketTimeout(1);
        // endif
        return source;
    }

    /** Returns the server's version. */
    private static String createTable(DataSource dataSource) throws SQLException {
        try (var connection = dataSource.getConnection();
                var statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(SCHEMA);
            connection.commit();
            return connection.getMetaData().getDatabaseProductVersion().split(" ")[0];
        }
    }

    /**
     * ShedLock identifies owners by hostname, which it keeps in a final field. Both
     * clients run on one host here, so each overwrites the field.
     */
    @SuppressWarnings("removal") // No supported API sets a static final field.
    private static void setHostname(String name) throws ReflectiveOperationException {
        Utils.getHostname(); // The class must be initialized first.
        Field instance = Unsafe.class.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        var unsafe = (Unsafe) instance.get(null);
        Field field = Utils.class.getDeclaredField("hostname");
        Object base = unsafe.staticFieldBase(field);
        unsafe.putObject(base, unsafe.staticFieldOffset(field), name);
    }
}
