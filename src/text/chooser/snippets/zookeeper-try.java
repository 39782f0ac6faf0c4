import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

class Report {
  static void make(Runnable work) throws Exception {
    // Closing the client releases the lock.
    try (var zk = CuratorFrameworkFactory.builder()
        .connectString("localhost:2181")
        // By default, the server keeps this within 4 to 40 s.
        .sessionTimeoutMs(LEASE_MILLIS)
        .retryPolicy(new RetryNTimes(3, 1000)).build()) {
      zk.start();
      var lock = new InterProcessMutex(zk, "/locks/report");
      if (lock.acquire(0, TimeUnit.SECONDS)) {
        work.run();
      }
    }
  }
}
