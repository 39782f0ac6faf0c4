//! Enums for the keys that exist only in URLs. A [`Setup`](locksim_model::Setup) holds their
//! expanded meaning.

use locksim_model::WorkloadKind;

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
        /// A lock server's wall clock jumps forward, or client B's if the service uses client
        /// clocks.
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
        /// The faults listed in the key `faults`.
        Custom = "custom",
    }
}

keyword_enum! {
    /// Whether a holder renews its lease while it works.
    RenewalChoice {
        /// Renews if the service's standard client library does so automatically. In the `delay`
        /// scenario, renewal stops at the write, because a client that renewed until the reply
        /// would keep the lock.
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
    /// How client A's behavior differs from that of the other clients.
    ClientABehavior {
        /// Client A behaves like the other clients.
        Normal = "same",
        /// Client A checks its lease immediately before it writes.
        ChecksLease = "checks",
        /// Client A's work lasts for the duration in the key `pause`.
        LongWork = "works",
        /// Client A's work lasts for the duration in the key `pause`, and A renews its lease
        /// meanwhile.
        LongWorkWithRenewal = "renews",
    }
}

keyword_enum! {
    /// The source of fencing tokens on a single Redis server.
    TokenSource {
        /// No tokens are issued.
        None = "none",
        /// A counter that each new holder increments.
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
        /// Storage compares it with the latest sequencer that it has observed.
        Observed = "observed",
        /// Storage asks Chubby by calling `CheckSequencer`.
        Checked = "checked",
    }
}

keyword_enum! {
    /// When a server rejoins after losing its data.
    RestartMode {
        /// As soon as it has restarted.
        Immediate = "prompt",
        /// Only after every key that it may have lost has expired.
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
        /// Until the client disconnects, as without a pool.
        Session = "session",
        /// For one transaction.
        Transaction = "transaction",
    }
}

keyword_enum! {
    /// A URL key that applies only to some services.
    ServiceOption {
        /// ZooKeeper's `tickTime`.
        Tick = "tick",
        /// The maximum session timeout that the server grants.
        MaxSession = "max-session",
        /// How long a lock stays unavailable after its holder fails.
        LockDelay = "lock-delay",
        /// The number of servers.
        Nodes = "nodes",
        /// The delay between attempts.
        Retry = "retry",
        /// The maximum number of attempts.
        Tries = "tries",
        /// Whether the lock is granted only once per period.
        Once = "once",
        /// Whether a counter provides fencing tokens.
        Token = "token",
        /// Whether a release checks ownership.
        Release = "release",
        /// How a renewal treats a key that the client no longer owns.
        Extend = "extend",
        /// Whether a waiter verifies that its own key still exists.
        Recheck = "recheck",
        /// Whether storage validates a token with the service.
        Sequencer = "sequencer",
        /// When a server rejoins after losing its data.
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

impl Scenario {
    /// Returns the scenarios that the UI offers for a workload, in menu order.
    pub fn for_workload(workload: WorkloadKind) -> &'static [Scenario] {
        use Scenario::*;
        match workload {
            WorkloadKind::Update => {
                &[Normal, Pause, CheckPause, Overrun, Delay, Crash, Partition, ClockJump, Failover]
            }
            WorkloadKind::Cron => &[Normal, SchedulerSkew, Crash, Hang],
            WorkloadKind::Leader => &[Outage, Crash, Stop, Hang, Revoke, CheckPause],
        }
    }
}
