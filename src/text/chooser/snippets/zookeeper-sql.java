import java.sql.*;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

class Report {
  static void change(String url, UnaryOperator<String> work)
      throws Exception {
    // Closing the client releases the lock.
    try (var zk = CuratorFrameworkFactory.builder()
        .connectString("localhost:2181")
        // By default, the server keeps this within 4 to 40 s.
        .sessionTimeoutMs(LEASE_MILLIS)
        .retryPolicy(new RetryNTimes(3, 1000)).build()) {
      zk.start();
      var lock = new InterProcessMutex(zk, "/locks/report-7") {
        String node() { return getLockPath(); }
      };
      lock.acquire();
      var node = zk.checkExists().forPath(lock.node());
      if (node == null) throw new Exception("the lock is gone");
      // The token is higher for each holder.
      save(url, node.getCzxid(), work);
    }
  }

  // Once: ALTER TABLE report ADD token bigint NOT NULL DEFAULT 0;
  static void save(String url, long token, UnaryOperator<String> work)
      throws SQLException {
    try (var db = DriverManager.getConnection(url)) {
      // 1. Leave your token, and read.
      var read = db.prepareStatement("""
          UPDATE report SET token = ?
           WHERE id = 7 AND token <= ? RETURNING body""");
      read.setLong(1, token);
      read.setLong(2, token);
      var row = read.executeQuery();
      if (!row.next()) throw new SQLException("stale token");

      // 2. Write, if your token is still there.
      var write = db.prepareStatement(
          "UPDATE report SET body = ? WHERE id = 7 AND token = ?");
      write.setString(1, work.apply(row.getString("body")));
      write.setLong(2, token);
      if (write.executeUpdate() == 0) {
        throw new SQLException("stale token");
      }
    }
  }
}
