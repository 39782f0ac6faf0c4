//! The enums for the options of a run: service, scenario, storage check and more.

/// Defines an enum whose variants each have a word for links, and a list of them all.
macro_rules! choices {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident = $word:literal,)+ }) => {
        $(#[$about])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub enum $name { $($(#[$doc])* $variant,)+ }

        impl $name {
            /// Every variant, in the order in which they are offered.
            pub const ALL: &'static [$name] = &[$($name::$variant),+];

            /// The words of all variants, in the same order.
            pub const WORDS: &'static [&'static str] = &[$($word),+];

            /// The word that stands for it in links and in output for programs.
            pub fn word(self) -> &'static str {
                match self { $($name::$variant => $word,)+ }
            }

            /// The variant for a word.
            pub fn from_word(word: &str) -> Option<$name> {
                match word { $($word => Some($name::$variant),)+ _ => None }
            }
        }
    };
}

pub(crate) use choices;

choices! {
    /// The lock services that can be chosen.
    ServiceKind {
        /// A key under a lease in etcd, as its `concurrency` package makes it.
        Etcd = "etcd",
        /// An ephemeral sequential znode in ZooKeeper, as its lock recipe makes it.
        ZooKeeper = "zookeeper",
        /// `SET key value NX PX ttl` on one Redis server.
        Redis = "redis",
        /// The same on a majority of independent Redis servers.
        Redlock = "redlock",
        /// A lock with a sequencer in Google's Chubby.
        Chubby = "chubby",
        /// A Lease object of Kubernetes, as the leader election of client-go uses it.
        Kubernetes = "kubernetes",
        /// An advisory lock of PostgreSQL.
        Postgres = "postgres",
        /// A row with an expiry in an SQL database, as ShedLock uses it.
        ShedLock = "shedlock",
        /// A key that a session of Consul has acquired.
        Consul = "consul",
    }
}

choices! {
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
        Late = "late",
        /// The faults that the link lists.
        Custom = "custom",
    }
}

choices! {
    /// Whether a holder renews its lease while it works.
    Renewal {
        /// If the usual client library of the service does so by itself. In the scenario `delay` it
        /// stops at the write: a client that renewed until its write is answered would keep the lock.
        Auto = "auto",
        /// It does.
        On = "on",
        /// It does not, as if the work kept the thread busy that should send the heartbeats.
        Off = "off",
        /// It does during its work, but not while it waits for the answer to its write.
        Work = "work",
    }
}

choices! {
    /// How the job of client A differs from the others'.
    JobOfA {
        /// Not at all.
        Same = "same",
        /// It looks at its lease right before it writes.
        Checks = "checks",
        /// Its work takes as long as the scenario's fault would.
        Works = "works",
        /// The same, and it renews its lease meanwhile.
        Renews = "renews",
    }
}

choices! {
    /// What the storage asks of a write.
    Policy {
        /// Nothing: every write is accepted.
        Any = "any",
        /// A token no lower than the highest it has seen.
        Fencing = "fencing",
        /// That the writer has read the version that is stored.
        Conditional = "conditional",
        /// That nobody has left another lock value since the writer left its own.
        Value = "value",
        /// That no message with the same idempotency key has arrived before.
        Idempotent = "idempotent",
        /// That the writer still has its lock, which is in the same database.
        Transaction = "transaction",
    }
}

choices! {
    /// Where a single Redis gets a fencing token from.
    TokenSource {
        /// Nowhere.
        None = "none",
        /// From a counter that each new holder increments.
        Incr = "incr",
    }
}

choices! {
    /// How carefully a script changes a key that may be somebody else's by now.
    ReleaseMode {
        /// It compares the key's value with its own first.
        Safe = "safe",
        /// It does not look.
        Naive = "naive",
    }
}

choices! {
    /// What a renewal does with a key that is not the client's own any more.
    RenewMode {
        /// It fails.
        Safe = "safe",
        /// It sets the key anew if that is gone, and fails if it is somebody else's.
        Naive = "naive",
        /// It gives the key more time without looking whose it is, and fails if the key is gone.
        Blind = "blind",
    }
}

choices! {
    /// How a wall clock that is wrong is set right.
    ClockSetting {
        /// At once.
        Step = "step",
        /// Little by little.
        Slew = "slew",
    }
}

choices! {
    /// What a storage compares a sequencer of Chubby with.
    SequencerCheck {
        /// The latest one that it has observed.
        Observed = "observed",
        /// What Chubby says about it, by `CheckSequencer`.
        Checked = "checked",
    }
}

choices! {
    /// When a server that has lost its memory takes part again.
    Restart {
        /// As soon as it can.
        Prompt = "prompt",
        /// Not before every key that it may have forgotten is over.
        Delayed = "delayed",
    }
}

choices! {
    /// What clients do with the lock.
    #[derive(Default)]
    Workload {
        /// Each waits for the lock, reads, works, writes once, and releases.
        #[default]
        Update = "update",
        /// In every period, each tries the lock once. With it, it works and sends an e-mail.
        Cron = "cron",
        /// Each waits for the lock, keeps it, and does one update after another.
        Leader = "leader",
    }
}

choices! {
    /// When a client releases the lock.
    Unlock {
        /// When its write is confirmed.
        Confirmed = "confirmed",
        /// When it has sent its write, as inside a transaction that commits later.
        Early = "early",
    }
}

choices! {
    /// What becomes of the lock of a client that is shut down.
    Shutdown {
        /// What the usual library of the service does.
        Auto = "auto",
        /// The client releases it.
        Release = "release",
        /// It stays until its lease is over.
        Keep = "keep",
    }
}

choices! {
    /// For how long a client has a connection of PostgreSQL to itself: PgBouncer's `pool_mode`.
    Pool {
        /// Until it disconnects, as without a pool.
        Session = "session",
        /// For one transaction.
        Transaction = "transaction",
    }
}
