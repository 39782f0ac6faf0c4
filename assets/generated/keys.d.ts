// Generated from crates/params/src/schema.rs by cargo xtask codegen.

/** The URL keys, as element attributes. */
export interface Keys {
  /** The exercise for which this run is the answer, or 0 for none. If the URL has no other parameters, the page opens the exercise with its initial settings, or reports that the exercise does not exist. */
  "exercise"?: string | number;
  /** The client library to simulate. It also selects the service and the workload, and applies the library’s defaults. Other URL parameters can override any of these. */
  "library"?: "none" | "client-go" | "etcd" | "patroni" | "shedlock" | "redisson" | "redis-py" | "node-redlock" | "redsync" | "laravel" | "curator";
  /** The lock service. */
  "service"?: "etcd" | "zookeeper" | "redis" | "redlock" | "chubby" | "kubernetes" | "postgres" | "shedlock" | "consul";
  /** What clients do with the lock: a single update, a scheduled job that sends an email, or a leader that writes continuously. */
  "workload"?: "update" | "cron" | "leader";
  /** What happens to client A. */
  "scenario"?: "normal" | "pause" | "check-pause" | "overrun" | "delay" | "crash" | "partition" | "clock-jump" | "failover" | "outage" | "hang" | "stop" | "revoke" | "late" | "custom";
  /** What storage checks before it accepts a write: nothing, a fencing token, a version (compare-and-set), the lock value, a scheduled job’s idempotency key, or the lock itself within the same SQL transaction. */
  "storage"?: "any" | "fencing" | "conditional" | "value" | "idempotent" | "transaction";
  /** Whether clients also send their fencing token with reads, so that storage records the token before the first write. */
  "fence-reads"?: boolean | "on" | "off";
  /** The lease duration, in seconds. With `none`, a Redis key never expires. PostgreSQL has no lease. */
  "lease"?: string | number;
  /** The duration of the scenario’s fault, in seconds. */
  "pause"?: string | number;
  /** When client A pauses in the `pause` scenario, written like the start of a fault. With `auto`, it pauses shortly after it starts its work. */
  "pause-at"?: string | number;
  /** How the service fails in the `outage` scenario: requests hang until the outage ends, connections are reset and refused, the connections that it hits stay silent while new ones work afterward, or the servers restart and lose any state that they had not persisted. On the ideal connection of a run without `library` or connection settings, a request that hangs is never answered, and `drop` is the same as `hang`. */
  "outage-mode"?: "hang" | "refuse" | "drop" | "forget";
  /** Whether clients renew their lease while they work. `auto` follows the service’s standard client library. With `work`, a client stops renewing when it sends its write. In the `delay` scenario, `auto` does the same. If A works throughout a partition, it renews unless this is `off`. */
  "renew"?: "auto" | "on" | "off" | "work";
  /** Whether clients check their lease immediately before they write. */
  "check"?: boolean | "on" | "off";
  /** Whether clients abort their work as soon as they learn that their lease has expired. With redis-py, redsync, Redisson, ShedLock and Laravel, nothing else stops a holder, so this stands for a timer in your own code. With Curator’s mutex, it stands for a listener that stops the work on SUSPENDED. */
  "abort"?: boolean | "on" | "off";
  /** Whether clients retry (at most twice) if they finish without a confirmed write. A leader that has stepped down campaigns again, any number of times. */
  "retry-work"?: boolean | "on" | "off";
  /** How long clients work between the read and the write, in seconds. For a leader, the minimum is 0.1. In the `overrun` scenario, A works for `pause` instead. It also does so for a single update in the `partition` scenario, unless `work` differs from its default. */
  "work"?: string | number;
  /** The time between two scheduled runs of a job, in seconds. */
  "every"?: string | number;
  /** When each client’s job is due, as in Spring’s `@Scheduled`. With `cron`, a run is skipped while the client’s previous run continues, and with `fixed-rate` it starts afterward. With `fixed-delay`, it is due `every` seconds after the previous attempt ended. Those two count from each client’s own start, so the starts are spread over the period unless `starts` or the `custom` scenario sets them. */
  "schedule"?: "cron" | "fixed-rate" | "fixed-delay";
  /** The minimum time for which a client holds the lock, in seconds, like ShedLock’s `lockAtLeastFor`. The lease can still expire before then if it is not renewed. */
  "hold"?: string | number;
  /** The time between renewals, in seconds. With `auto`, it is half of the lease for Consul and ShedLock, 2/15 of the lease for Kubernetes (RetryPeriod), and a third of the lease otherwise. A leader on PostgreSQL checks its lock every 5 s. */
  "interval"?: string | number;
  /** How long a holder keeps trying to renew before it aborts its work, in seconds from the start of the first failed renewal. `auto` follows the service’s standard client library. */
  "deadline"?: string | number;
  /** node-redlock’s `automaticExtensionThreshold`, in seconds. It has no effect if `interval` is set. */
  "renew-threshold"?: string | number;
  /** How node-redlock’s lock is renewed. With `plain`, by `using()`, whose own retries count against the lease. With `retried`, your code sets `retryCount: 0` and retries around `using()`. With `off`, your code calls `acquire()`, and then `extend()` in a loop. */
  "using"?: "plain" | "retried" | "off";
  /** Whether client-go’s leader election runs in a controller-runtime manager. A manager gives its requests a timeout of half the renewal deadline. */
  "manager"?: boolean | "on" | "off";
  /** Whether a client releases the lock after its write is confirmed, or as soon as it has sent the write. The latter is what happens inside a transaction. */
  "unlock"?: "confirmed" | "early";
  /** Whether a client releases its lock when it is shut down. With `auto`, Laravel and Patroni do, and so does a client without `library`, except on Kubernetes and Consul. */
  "shutdown"?: "auto" | "release" | "keep";
  /** The number of clients that contend for the lock. */
  "clients"?: string | number;
  /** The one-way message latency, in milliseconds. */
  "latency"?: string | number;
  /** The maximum random delay added to each message, in milliseconds. */
  "jitter"?: string | number;
  /** The random seed for jitter, retry delays and lock values. */
  "seed"?: string | number;
  /** The faults in the `custom` scenario. */
  "faults"?: string | number;
  /** How client A behaves in the `custom` scenario. With `same`, it behaves like the other clients. With `checks`, it checks its lease before writing. With `works`, its work takes as long as `pause`. With `renews`, it works that long and also renews its lease. */
  "client-a"?: "same" | "checks" | "works" | "renews";
  /** When each client first requests the lock, in seconds. In the `late` scenario, B starts `pause` after A instead. */
  "starts"?: string | number;
  /** ZooKeeper’s `tickTime`, in seconds. `auto` is 2, as in the sample configuration. A server without the setting uses 3. */
  "tick"?: string | number;
  /** The maximum session timeout that ZooKeeper grants (`maxSessionTimeout`), in seconds. `auto` is 20 ticks. */
  "max-session"?: string | number;
  /** How long a lock stays unavailable after its holder fails, in seconds. `auto` is 0 for Chubby and 15 for Consul. Consul’s Go client does not send a 0, so that is 15 too, and the shortest is 0.001. */
  "lock-delay"?: string | number;
  /** How long a Consul holder retries its watch after an error, before it reports the lock as lost, in seconds. That is `MonitorRetries` times `MonitorRetryTime` in Go, and 3 for `consul lock`. A holder also gives up at an error once no renewal has succeeded for a whole TTL, and one that does not renew retries nothing. */
  "watch-retry"?: string | number;
  /** Whether a Consul session depends on the `serfHealth` check of its node, and so ends about 5 s after its host is partitioned. The fault `pause` stops only the process, so the node stays healthy. */
  "node-check"?: boolean | "on" | "off";
  /** How long a request may go unanswered, in seconds. `half` is half of the renewal deadline, but at least 1. For this and the next four parameters, `auto` is the library’s default. Without `library`, stating one of them replaces the ideal connection by that of the service’s usual client. */
  "request-timeout"?: string | number;
  /** How long a connection that has gone silent stays in use, in seconds. With 0, client-go replaces a connection as soon as a request on it times out, as it does with HTTP/1.1. */
  "silence-timeout"?: string | number;
  /** The longest backoff before a new connection, in seconds. The first delay, its growth and the jitter are the library’s. */
  "reconnect"?: string | number;
  /** How often the client itself resends a request that has failed. Patroni divides its deadline among the attempts, and `unlimited` stands for a single address with `use_proxies`. */
  "request-retries"?: string | number;
  /** What a renewal loop does after an error: it never tries again, waits for the next interval, or retries at once. */
  "renew-retry"?: "auto" | "never" | "next" | "prompt";
  /** Whether ShedLock uses the database’s clock (`usingDbTime`) instead of each client’s clock. */
  "db-time"?: boolean | "on" | "off";
  /** The pool mode of PgBouncer in front of PostgreSQL. `session` is equivalent to no pool. */
  "pool"?: "session" | "transaction";
  /** How long PostgreSQL keeps the connection to an unresponsive host open, in seconds: the TCP keepalive idle time plus all probes. */
  "keepalive"?: string | number;
  /** Whether a client that polls for the lock or reconnects gets worst-case backoff delays instead of random delays. A Kubernetes leader that pauses during a renewal and resumes after its deadline then also always steps down, even if the reply has arrived. */
  "worst-backoff"?: boolean | "on" | "off";
  /** The number of Redlock servers. */
  "nodes"?: "1" | "3" | "5" | "7";
  /** How long Redis, Redlock and ShedLock clients wait between attempts, in milliseconds. Random jitter of up to 25% is added, unless the library has its own rule. */
  "retry"?: string | number;
  /** The number of attempts after which a Redis, Redlock or ShedLock client gives up. It does not apply with `once`. */
  "tries"?: string | number;
  /** How long a Redis client waits for the lock before it gives up, in seconds. With `auto`, there is no time limit. A scheduled job then waits only with redis-py or Redisson, or if it has several `tries`. A job with Curator or etcd’s Go client waits too unless this is 0, which the checker reports but no run shows. */
  "max-wait"?: string | number;
  /** Whether a scheduled job on Redis or Redlock also sets a Redis key for each scheduled run, and never deletes that key. Laravel’s `onOneServer()` keeps such a key for an hour. */
  "once"?: boolean | "on" | "off";
  /** Whether a Redis server issues fencing tokens from a counter that `INCR` increments for each new lock holder. */
  "token"?: "none" | "incr";
  /** How Redis, ShedLock and Kubernetes clients release the lock. With `safe`, a client releases it only if it is still the owner. */
  "release"?: "safe" | "naive";
  /** What happens when a Redis client renews a lock key that it no longer owns. `safe` does nothing, `naive` recreates the key if it is gone, and `blind` extends the key regardless of its owner. */
  "extend"?: "safe" | "naive" | "blind";
  /** Whether an etcd client checks that its own lock key still exists when it reaches the front of the queue. In etcd’s Go client, `Mutex` has made this check since version 3.5, but `Election.Campaign` does not make it. */
  "recheck"?: boolean | "on" | "off";
  /** The replication lag of Redis or of ShedLock’s database, in milliseconds. In the `failover` scenario, the replica has not yet received A’s lock. `storage=transaction` assumes no lag. */
  "lag"?: string | number;
  /** Whether an incorrect clock is stepped (immediately) or slewed (gradually). */
  "clock"?: "step" | "slew";
  /** How much faster a clock runs while it is slewed, in parts per million. ntpd uses 500, and chrony up to 83,333. */
  "slew"?: string | number;
  /** Whether storage compares a Chubby sequencer with the latest one it has seen, or asks Chubby to validate it. */
  "sequencer"?: "observed" | "checked";
  /** Whether a server that has lost its lock keys rejoins immediately, or only after every lease has expired. */
  "restart"?: "prompt" | "delayed";
  /** Whether a second replica runs beside a Kubernetes leader, or Patroni may promote one. This and the next six parameters affect limits and checks, but no run. */
  "standby"?: "auto" | "on" | "off";
  /** Patroni’s `primary_start_timeout`, in seconds: how long it tries to restart a PostgreSQL that has crashed before it fails over. */
  "start-timeout"?: string | number;
  /** Whether all servers share the cache in which Laravel keeps its locks. The store `file` is `local`, and so is `database` with SQLite, which a new project has. `array` lasts only for one `process`. */
  "cache"?: "auto" | "shared" | "local" | "process";
  /** The number of threads with which Spring runs ShedLock’s jobs (`spring.task.scheduling.pool.size`). */
  "scheduler-threads"?: string | number;
  /** The number of `@Scheduled` methods that share those threads. */
  "scheduled-jobs"?: string | number;
  /** PostgreSQL’s `client_connection_check_interval`, in seconds. With 0, the query of a client that has died keeps its lock to the end. */
  "query-check"?: string | number;
  /** PostgreSQL’s `tcp_user_timeout`, in seconds. With 0, Linux resends a reply to a dead host for about 940 s, and sends no keepalive probe meanwhile. */
  "user-timeout"?: string | number;
  /** The point in the run that is shown, in seconds. */
  "t"?: string | number;
  /** The color theme. */
  "theme"?: "auto" | "light" | "dark";
  /** The controls that users of an embedded figure can see and change. */
  "controls"?: string | number;
  /** Whether an embedded figure explains its headline with numbered steps and notes. */
  "explanation"?: boolean | "on" | "off";
  /** Whether an embedded figure has the state view, and the button with which the reader pauses client A. */
  "state"?: boolean | "on" | "off";
  /** A question that stops playback until it is answered: which value is stored, who holds the lock, or whether an update is lost. */
  "quiz"?: string | number;
  /** With `search`, the page searches for a fault that breaks the lock. */
  "ask"?: string | number;
  /** Whether to show the failure map: the client’s pseudocode, and the pauses after each line that lose data. Scheduled jobs and leaders have no map. */
  "map"?: boolean | "on" | "off";
  /** Whether to show only what client A knows, hiding the other lanes, the pause and the verdict. */
  "client-view"?: boolean | "on" | "off";
  /** Whether the run fills the screen, for presentations. */
  "present"?: boolean | "on" | "off";
  /** Whether the answer to the exercise is that it has no solution. */
  "impossible"?: boolean | "on" | "off";
  /** Your own names for the clients `A` to `E`, the `service` and the `storage`, in their lanes and cards. A name has up to 24 characters and no comma, and is shortened where a lane is narrow. Sentences keep the letters. */
  "names"?: string | number;
  /** A heading above the run, which also names the tab, the exports, and a figure that has no `title`. */
  "heading"?: string | number;
  /** A second run, shown below this one. */
  compare?: string;
  /** Sets several keys at once, in the same format as a simulator URL. Other attributes override it. */
  query?: string | number;
  /** The name of the figure, used by screen readers and shown while it loads. Defaults to its `heading`, to the text of the link inside the element, or else to a list of its keys. */
  title?: string | number;
  /** The minimum height, which is also the height while the figure loads. Defaults to 570. Snippets set `min-height` instead, which applies before the script has loaded. */
  height?: string | number;
  /** With `eager`, a figure that is not prerendered loads without waiting for the reader to scroll to it, so its diagram always appears in print. */
  loading?: string | number;
}
