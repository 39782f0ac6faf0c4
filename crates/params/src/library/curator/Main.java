import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

public class Main {
    // region: plain-mutex mutex leader
    static CuratorFramework connect(String servers) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
            .connectString(servers)
            // The server caps this. In zoo.cfg: maxSessionTimeout=__MAXSESSION__
            .sessionTimeoutMs(__LEASE__)
            .retryPolicy(new ExponentialBackoffRetry(1000, 3))
            .build();
        client.start();
        return client;
    }
    // endregion

    // region: plain-mutex

    /** Nothing stops the work if the session expires. */
    static void withPlainLock(CuratorFramework client, Runnable work) throws Exception {
        var mutex = new InterProcessMutex(client, "/locks/report");
        mutex.acquire();
        try {
            work.run();
        } finally {
            mutex.release();
        }
    }
    // endregion

    // region: mutex

    /**
     * Stops on SUSPENDED, which comes before another process can acquire the lock.
     * The work must stop when its thread is interrupted.
     */
    static void withLock(CuratorFramework client, Runnable work) throws Exception {
        var task = new FutureTask<Void>(work, null);
        // The mutex itself does not notice that its session has expired.
        ConnectionStateListener cancelOnLoss = (source, state) -> {
            if (!state.isConnected()) {
                task.cancel(true);
            }
        };
        var mutex = new InterProcessMutex(client, "/locks/report");
        mutex.acquire();
        try {
            client.getConnectionStateListenable().addListener(cancelOnLoss);
            if (!client.getZookeeperClient().isConnected()) {
                task.cancel(false); // The listener may have missed the event.
            }
            task.run();
            task.get();
        } catch (CancellationException e) {
            Thread.interrupted(); // Clears our own interrupt, so release() can run.
            throw new IllegalStateException("The lock may have been lost", e);
        } finally {
            client.getConnectionStateListenable().removeListener(cancelOnLoss);
            mutex.release();
        }
    }
    // endregion

    // region: leader
    /** Leads until `stop` completes. The work must continue until it is interrupted. */
    static void lead(CuratorFramework client, Runnable work, CompletableFuture<?> stop)
            throws Exception {
        var worker = Executors.newSingleThreadExecutor();
        var latch = new LeaderLatch(client, "/leaders/report");
        latch.addListener(new LeaderLatchListener() {
            private Future<?> term;

            @Override
            public void isLeader() {
                term = worker.submit(() -> {
                    try {
                        work.run();
                    } catch (RuntimeException | Error e) {
                        stop.completeExceptionally(e); // Lets another instance lead.
                    }
                });
            }

            @Override
            public void notLeader() { // Called as soon as the connection drops.
                term.cancel(true);
            }
        });
        latch.start();
        try {
            stop.get();
        } finally {
            // The work must end before the next leader starts.
            worker.shutdownNow();
            worker.awaitTermination(Long.MAX_VALUE, TimeUnit.SECONDS);
            latch.close();
        }
    }
    // endregion

    public static void main(String[] args) throws Exception {
        String versions = "ZooKeeper " + Harness.retry(Main::serverVersion)
            + ", Curator " + Harness.version(LeaderLatch.class);
        CuratorFramework client = connect(Harness.SERVERS);
        Harness.onExit = client::close;
        String warmUpPath = "/warm-up-" + Harness.CLIENT;
        // With the parent znodes in place, the first request is the one that takes effect.
        for (String parent : new String[] {"/locks/report", "/leaders/report"}) {
            client.checkExists().creatingParentsIfNeeded().forPath(parent + "/child");
        }
        Runnable work = Harness::work;
        switch (Harness.VARIANT) {
            case "mutex", "plain-mutex" -> {
                var mutex = new InterProcessMutex(client, warmUpPath);
                mutex.acquire();
                mutex.release();
                Harness.serve(versions, Harness.VARIANT.equals("mutex")
                    ? () -> withLock(client, work)
                    : () -> withPlainLock(client, work));
            }
            case "leader" -> {
                try (var latch = new LeaderLatch(client, warmUpPath)) {
                    latch.start();
                    latch.await();
                }
                var stop = new CompletableFuture<Void>();
                Harness.onShutdown = () -> stop.complete(null);
                Harness.serve(versions, () -> lead(client, work, stop));
            }
            default -> throw Harness.unknownVariant();
        }
    }

    /** Uses the `srvr` command, because a session does not expose the version. */
    private static String serverVersion() throws IOException {
        String[] address = Harness.SERVERS.split(",")[0].split(":");
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout(2000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            byte[] answer = socket.getInputStream().readAllBytes();
            String status = new String(answer, StandardCharsets.UTF_8);
            var version = Pattern.compile("version: ([0-9.]+)").matcher(status);
            if (!version.find()) {
                throw new IOException("the server is not ready: " + status);
            }
            return version.group(1);
        }
    }
}
