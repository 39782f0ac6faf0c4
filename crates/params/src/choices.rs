//! Enums for URL parameters that have no direct counterpart in the model. They are translated into
//! other settings when the [`Setup`](locksim_model::Setup) is built.

use crate::keyword_enum;

keyword_enum! {
    /// The selectable scenarios. Client faults affect client A unless stated otherwise.
    Scenario {
        /// Nothing fails.
        Normal = "normal",
        /// Client A pauses during its work.
        Pause = "pause",
        /// Client A checks its lease, pauses, and then writes.
        CheckPause = "check-pause",
        /// Client A's work takes longer than usual.
        Overrun = "overrun",
        /// Client A's write is delayed in flight.
        Delay = "delay",
        /// Client A crashes during its work.
        Crash = "crash",
        /// Client A is partitioned from the lock service, but can still reach storage.
        Partition = "partition",
        /// A lock server's wall clock jumps forward. If the service relies on the clients' clocks,
        /// client B's clock jumps instead.
        ClockJump = "clock-jump",
        /// The lock service loses its leader or its primary.
        Failover = "failover",
        /// The lock service is temporarily unavailable to all clients.
        Outage = "outage",
        /// Client A's work hangs forever while its lock library keeps running.
        Hang = "hang",
        /// Client A is shut down gracefully.
        Stop = "stop",
        /// Client A's lock is revoked.
        Revoke = "revoke",
        /// Client B's scheduler fires later than A's.
        SchedulerSkew = "late",
        /// The run has the faults that are listed in the URL parameter `faults`.
        Custom = "custom",
    }
}

keyword_enum! {
    /// Whether a holder renews its lease while it works.
    RenewalChoice {
        /// Renews if the service's standard client library does so automatically. In the `delay`
        /// scenario, the client stops renewing when it sends its write. Otherwise, it would keep
        /// the lock while the write is delayed.
        Auto = "auto",
        /// Always renews.
        On = "on",
        /// Never renews, as if the work blocked the thread that sends the heartbeats.
        Off = "off",
        /// Renews during the work, but not while waiting for the reply to the write.
        DuringWork = "work",
    }
}

keyword_enum! {
    /// What a renewal loop does after an error.
    RenewRetry {
        /// It never tries again.
        Never = "never",
        /// It waits for the next interval.
        Next = "next",
        /// It tries again at once.
        Prompt = "prompt",
    }
}

keyword_enum! {
    /// How an application has node-redlock renew its lock.
    UsingMode {
        /// It calls `using()`, whose own retries count against the lease.
        Plain = "plain",
        /// It calls `using()` with `retryCount: 0`, and retries around that call.
        Retried = "retried",
        /// It calls `acquire()`, and then `extend()` in a loop of its own.
        Off = "off",
    }
}

keyword_enum! {
    /// How client A's behavior differs from that of the other clients.
    ClientABehavior {
        /// Client A behaves like the other clients.
        Normal = "same",
        /// Client A checks its lease immediately before it writes.
        ChecksLease = "checks",
        /// Client A's work takes as long as the URL parameter `pause` specifies.
        LongWork = "works",
        /// Client A's work takes as long as the URL parameter `pause` specifies, and A renews its
        /// lease while it works.
        LongWorkWithRenewal = "renews",
    }
}

keyword_enum! {
    /// The source of fencing tokens on a single Redis server.
    TokenSource {
        /// No tokens are issued.
        None = "none",
        /// Tokens come from a counter that each new holder increments with `INCR`.
        Incr = "incr",
    }
}

keyword_enum! {
    /// How an incorrect wall clock is corrected.
    ClockAdjustment {
        /// The clock jumps to the new time.
        Step = "step",
        /// The clock is adjusted gradually.
        Slew = "slew",
    }
}

keyword_enum! {
    /// How storage validates a Chubby sequencer.
    SequencerCheck {
        /// Storage compares the sequencer with the latest sequencer that it has observed.
        Observed = "observed",
        /// Storage asks Chubby by calling `CheckSequencer`.
        Checked = "checked",
    }
}

keyword_enum! {
    /// Whether a server that has lost its data rejoins immediately or after a delay.
    RestartMode {
        /// The server rejoins as soon as it has restarted.
        Immediate = "prompt",
        /// The server rejoins only after every lock key that it may have lost has expired.
        Delayed = "delayed",
    }
}

keyword_enum! {
    /// What happens to a client's lock when the client is shut down.
    ShutdownMode {
        /// The client behaves like the service's standard client library.
        Auto = "auto",
        /// The client releases the lock.
        Release = "release",
        /// The lock remains held until its lease expires.
        Keep = "keep",
    }
}

keyword_enum! {
    /// How long a client has exclusive use of a PostgreSQL connection: PgBouncer's `pool_mode`.
    PoolMode {
        /// The client keeps the connection until it disconnects, as it would without a pool.
        Session = "session",
        /// The client keeps the connection for one transaction.
        Transaction = "transaction",
    }
}

keyword_enum! {
    /// A URL parameter that applies only to some services.
    ServiceOption {
        /// ZooKeeper's `tickTime`.
        Tick = "tick",
        /// The maximum session timeout that the server grants.
        MaxSession = "max-session",
        /// How long a lock stays unavailable after its holder fails.
        LockDelay = "lock-delay",
        /// How long a holder retries its watch of the lock.
        WatchRetry = "watch-retry",
        /// Whether a session ends when its host fails.
        NodeCheck = "node-check",
        /// The number of servers.
        Nodes = "nodes",
        /// The delay between attempts.
        Retry = "retry",
        /// The maximum number of attempts.
        Tries = "tries",
        /// The time limit for acquiring the lock.
        MaxWait = "max-wait",
        /// Whether the lock is granted only once per scheduled run of a job.
        Once = "once",
        /// Whether a counter provides fencing tokens.
        Token = "token",
        /// Whether a client checks that it still owns the lock before releasing it.
        Release = "release",
        /// What happens when a client renews a lock key that it no longer owns.
        Extend = "extend",
        /// Whether a waiter verifies that its own lock key still exists.
        Recheck = "recheck",
        /// Whether storage asks Chubby to validate a sequencer.
        Sequencer = "sequencer",
        /// Whether a server that has lost its data rejoins immediately or after a delay.
        Restart = "restart",
        /// The replication lag.
        Lag = "lag",
        /// Whether lease expiry uses the database's clock.
        DbTime = "db-time",
        /// The connection pooling mode.
        Pool = "pool",
        /// The timeout for an unresponsive connection.
        Keepalive = "keepalive",
        /// Whether a waiter uses the worst-case backoff.
        WorstBackoff = "worst-backoff",
    }
}
