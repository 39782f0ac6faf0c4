import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The side of a Java program that talks to the harness. */
final class Harness {
    static final String USAGE = require("LOCK_USAGE");
    static final String CLIENT = require("LOCK_CLIENT");
    static final String SERVERS = require("LOCK_SERVERS");

    private static final double WORK = Double.parseDouble(require("LOCK_WORK"));
    private static final boolean LEADS = Boolean.valueOf(System.getenv("LOCK_LEADS"));
    private static final long SLICE = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_SLICE = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long START_TIMEOUT = TimeUnit.SECONDS.toNanos(60);

    /** Held during a call of the usage, so that a shutdown can wait for its end. */
    private static final Object CALL = new Object();

    interface Usage {
        void run() throws Exception;
    }

    private Harness() {}

    /** Repeats a step of the start until the server answers. */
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

    /** Prints `ready`, calls the usage once for each line on stdin, and exits. */
    static void serve(String versions, Usage usage) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in));
        say("ready " + versions);
        while (input.readLine() != null) {
            synchronized (CALL) {
                try {
                    usage.run();
                } catch (Exception error) {
                    log(error);
                }
                say("done");
            }
        }
        Runtime.getRuntime().halt(0);
    }

    /** On SIGTERM: runs `stop`, waits for the usage to return, and runs `close`. */
    static void onTerminate(Runnable stop, Runnable close) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop.run();
            synchronized (CALL) {
                close.run();
                Runtime.getRuntime().halt(0);
            }
        }));
    }

    /** The work under the lock. It returns early if its thread is interrupted. */
    static void work() {
        say("acquires");
        do {
            // A long slice does not count, so a frozen process makes no progress.
            long left = (long) (WORK * 1e9);
            long last = System.nanoTime();
            while (left > 0) {
                LockSupport.parkNanos(Math.min(left, SLICE));
                if (Thread.currentThread().isInterrupted()) {
                    say("quits");
                    return;
                }
                long now = System.nanoTime();
                left -= now - last < LONGEST_SLICE ? now - last : 0;
                last = now;
            }
            say("writes");
        } while (LEADS);
    }

    /** The version of a library, from the name of the jar that holds this class. */
    static String version(Class<?> type) {
        String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
        return jar.substring(jar.lastIndexOf('-') + 1, jar.lastIndexOf('.'));
    }

    static IllegalArgumentException unknownUsage() {
        return new IllegalArgumentException("unknown LOCK_USAGE: " + USAGE);
    }

    private static String require(String name) {
        return Objects.requireNonNull(System.getenv(name), name);
    }

    private static void say(String line) {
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
