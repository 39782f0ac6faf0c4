//! The words of keys that exist only in links. A [`Setup`](locksim_model::Setup) has what they mean.

use locksim_model::WorkloadKind;

use crate::keyword_enum;

keyword_enum! {
    /// The scenarios that can be chosen. Client A is the one to which they happen.
    Scenario {
        /// Nothing fails.
        Normal = "normal",
        /// A stops during its work.
        Pause = "pause",
        /// A checks its lease, then stops, then writes.
        CheckPause = "check-pause",
        /// A's work takes long.
        Overrun = "overrun",
        /// A's write is long on its way.
        Delay = "delay",
        /// A dies during its work.
        Crash = "crash",
        /// A can reach the storage, and not the lock service.
        Partition = "partition",
        /// A lock server's wall clock steps ahead.
        ClockJump = "clock-jump",
        /// The lock service loses its leader or its primary.
        Failover = "failover",
        /// The lock service answers nobody for a while.
        Outage = "outage",
        /// A's work hangs for ever, and its library goes on.
        Hang = "hang",
        /// A is shut down in good order.
        Stop = "stop",
        /// The lock is taken from A.
        Revoke = "revoke",
        /// B's timer fires later than A's.
        SchedulerSkew = "late",
        /// The faults that the link lists.
        Custom = "custom",
    }
}

keyword_enum! {
    /// Whether a holder renews its lease while it works.
    RenewalChoice {
        /// If the usual client library of the service does so by itself. In the scenario `delay` it
        /// stops at the write: a client that renewed until its write is answered would keep the lock.
        Auto = "auto",
        /// It does.
        On = "on",
        /// It does not, as if the work kept the thread busy that should send the heartbeats.
        Off = "off",
        /// It does during its work, but not while it waits for the answer to its write.
        DuringWork = "work",
    }
}

keyword_enum! {
    /// How the job of client A differs from the others'.
    ClientABehavior {
        /// Not at all.
        Normal = "same",
        /// It looks at its lease right before it writes.
        ChecksLease = "checks",
        /// Its work takes as long as the scenario's fault would.
        LongWork = "works",
        /// The same, and it renews its lease meanwhile.
        LongWorkWithRenewal = "renews",
    }
}

keyword_enum! {
    /// Where a single Redis gets a fencing token from.
    TokenSource {
        /// Holders get no token.
        None = "none",
        /// From a counter that each new holder increments.
        Incr = "incr",
    }
}

keyword_enum! {
    /// How a wall clock that is wrong is set right.
    ClockAdjustment {
        /// At once.
        Step = "step",
        /// Little by little.
        Slew = "slew",
    }
}

keyword_enum! {
    /// What a storage compares a sequencer of Chubby with.
    SequencerCheck {
        /// The latest one that it has observed.
        Observed = "observed",
        /// What Chubby says about it, by `CheckSequencer`.
        Checked = "checked",
    }
}

keyword_enum! {
    /// When a server that has lost its memory takes part again.
    RestartMode {
        /// As soon as it can.
        Immediate = "prompt",
        /// Not before every key that it may have forgotten is over.
        Delayed = "delayed",
    }
}

keyword_enum! {
    /// What becomes of the lock of a client that is shut down.
    ShutdownMode {
        /// What the usual library of the service does.
        Auto = "auto",
        /// The client releases it.
        Release = "release",
        /// It stays until its lease is over.
        Keep = "keep",
    }
}

keyword_enum! {
    /// For how long a client has a connection of PostgreSQL to itself: PgBouncer's `pool_mode`.
    PoolMode {
        /// Until it disconnects, as without a pool.
        Session = "session",
        /// For one transaction.
        Transaction = "transaction",
    }
}

keyword_enum! {
    /// A key of a link that only some services know.
    ServiceOption {
        /// ZooKeeper's tick.
        Tick = "tick",
        /// The longest session that the server grants.
        MaxSession = "max-session",
        /// How long a lock is held back after its holder has failed.
        LockDelay = "lock-delay",
        /// How many servers there are.
        Nodes = "nodes",
        /// The delay between two tries.
        Retry = "retry",
        /// After how many tries a waiter gives up.
        Tries = "tries",
        /// Whether the lock is granted only once in each period.
        Once = "once",
        /// Whether a counter stands in for fencing tokens.
        Token = "token",
        /// Whose key a release deletes.
        Release = "release",
        /// What a renewal does with a key that is gone.
        Extend = "extend",
        /// Whether a waiter looks for its own key first.
        Recheck = "recheck",
        /// Whether the storage asks the service about a token.
        Sequencer = "sequencer",
        /// When a server that has lost its memory takes part again.
        Restart = "restart",
        /// How far a replica is behind.
        Lag = "lag",
        /// Whose clock ends a lease.
        DbTime = "db-time",
        /// How connections are pooled.
        Pool = "pool",
        /// When a silent connection is closed.
        Keepalive = "keepalive",
        /// Whether a waiter draws the worst waits.
        WorstBackoff = "worst-backoff",
    }
}

impl Scenario {
    /// The scenarios that tell a story with a workload, in the order in which they are offered.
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
