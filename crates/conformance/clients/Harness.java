import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Connects a Java client to the harness. docs/real-servers.md describes the protocol. */
final class Harness {
    static final String VARIANT = require("LOCK_VARIANT");
    static final String CLIENT = require("LOCK_CLIENT");
    static final String SERVERS = require("LOCK_SERVERS");

    private static final double WORK = Double.parseDouble(require("LOCK_WORK"));
    private static final boolean IS_LEADER = Boolean.valueOf(System.getenv("LOCK_IS_LEADER"));
    private static final long SLICE = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_SLICE = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long START_TIMEOUT = TimeUnit.SECONDS.toNanos(60);

    /** Held during an attempt, so that a shutdown can wait for the release. */
    private static final Object ATTEMPT = new Object();

    /** Identifies the current run of a scheduled job. */
    static volatile String due;

    /** Runs when SIGTERM arrives, to end an attempt that would otherwise never return. */
    static volatile Runnable onShutdown = () -> {};

    /** Runs last during a shutdown. */
    static volatile Runnable onExit = () -> {};

    private static volatile boolean hasAcquired;
    private static volatile boolean isShuttingDown;

    interface Variant {
        void run() throws Exception;
    }

    private Harness() {}

    /** Retries a startup step until the server responds. */
    static <T> T retry(Callable<T> step) throws Exception {
        long start = System.nanoTime();
        while (true) {
            try {
                return step.call();
            } catch (Exception error) {
                if (System.nanoTime() - start > START_TIMEOUT) {
                    throw error;
                }
                Thread.sleep(200);
            }
        }
    }

    /** Reports the versions, and then makes one attempt for each line on stdin. */
    static void serve(String versions, Variant variant) throws IOException {
        forEachLine(versions, () -> attempt(variant));
    }

    /** Reports the versions, and then runs `action` once for each line on stdin. */
    static void forEachLine(String versions, Runnable action) throws IOException {
        // if tuned: shutdown
        Runtime.getRuntime().addShutdownHook(new Thread(Harness::shutDown));
        // endif
        var input = new BufferedReader(new InputStreamReader(System.in));
        report("ready " + versions);
        while ((due = input.readLine()) != null) {
            action.run();
        }
        Runtime.getRuntime().halt(0);
    }

    /** Calls the variant once, and reports when the call begins and ends. */
    static void attempt(Variant variant) {
        synchronized (ATTEMPT) {
            if (isShuttingDown) {
                return;
            }
            report("requests");
            try {
                variant.run();
            } catch (Exception error) {
                log(error);
            }
            hasAcquired = false;
            if (!isShuttingDown) {
                report("done");
            }
        }
    }

    private static void shutDown() {
        isShuttingDown = true;
        onShutdown.run();
        // A waiter may be blocked for a long time, so it gets only a moment to finish.
        if (!hasAcquired) {
            LockSupport.parkNanos(LONGEST_SLICE);
        }
        synchronized (hasAcquired ? ATTEMPT : new Object()) {
            onExit.run();
            Runtime.getRuntime().halt(0);
        }
    }

    /** Works and writes, forever if the client is a leader, until it is interrupted. */
    static void work() {
        if (isShuttingDown) {
            return;
        }
        hasAcquired = true;
        report("acquires");
        breakpoint("work");
        String ending = "stops";
        while (spendWork(WORK)) {
            breakpoint("write");
            if (new File("hang").exists() && !spendWork(0.001)) {
                break;
            }
            report("writes");
            if (!IS_LEADER) {
                ending = "finishes";
                break;
            }
        }
        report(ending);
        if (ending.equals("finishes")) {
            breakpoint("release");
        }
        waitWhileSet("leak");
    }

    /** Makes no progress while the process is paused. Returns whether it completed. */
    private static boolean spendWork(double seconds) {
        for (long left = (long) (seconds * 1e9); left > 0; ) {
            long before = System.nanoTime();
            LockSupport.parkNanos(Math.min(left, SLICE));
            long spent = System.nanoTime() - before;
            left -= spent < LONGEST_SLICE ? spent : 0;
            breakpoint("hang");
            if (Thread.currentThread().isInterrupted() || isShuttingDown) {
                return false;
            }
        }
        return true;
    }

    /** Blocks for as long as the harness keeps a file with this name. */
    private static void breakpoint(String name) {
        if (new File(name).exists()) {
            report("reaches " + name);
            waitWhileSet(name);
        }
    }

    private static void waitWhileSet(String file) {
        // An interrupted thread cannot park, so the interrupt is set aside while it waits.
        boolean wasInterrupted = false;
        while (new File(file).exists() && !isShuttingDown) {
            wasInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(SLICE / 10);
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a library's version, from the name of the jar that contains `type`. */
    static String version(Class<?> type) {
        String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
        return jar.substring(jar.lastIndexOf('-') + 1, jar.lastIndexOf('.'));
    }

    static IllegalArgumentException unknownVariant() {
        return new IllegalArgumentException("unknown LOCK_VARIANT: " + VARIANT);
    }

    private static String require(String name) {
        return Objects.requireNonNull(System.getenv(name), name);
    }

    private static void report(String line) {
        System.out.println(line);
        System.out.flush();
    }

    private static void log(Throwable error) {
        System.err.println(error.toString().replace('\n', ' '));
        for (var cause = error.getCause(); cause != null; cause = cause.getCause()) {
            System.err.println("Caused by: " + cause.toString().replace('\n', ' '));
        }
    }
}
