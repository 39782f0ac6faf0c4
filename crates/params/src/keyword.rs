//! The keywords that represent enum variants in URLs and in machine-readable output.

use locksim_model::fault::ClockDirection;
use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::{
    Anchor, FaultKind, JobTrigger, OutageMode, OutcomeClass, Property, ReleaseTiming, ServiceKind,
    StorageCheckKind, WorkloadKind,
};

/// A fieldless enum with a keyword for each variant. Published URLs rely on these keywords.
pub trait Keyword: Copy + 'static {
    /// The keywords of all variants, in declaration order.
    const KEYWORDS: &'static [&'static str];

    /// Returns the keyword of this variant.
    fn keyword(self) -> &'static str;

    /// Returns the variant that has this keyword, if any. The match is case-sensitive.
    fn from_keyword(keyword: &str) -> Option<Self>;
}

/// Implements [`Keyword`] for an existing enum. The compiler rejects a list that misses a variant.
#[macro_export]
macro_rules! impl_keyword {
    ($name:ident { $($variant:ident = $keyword:literal,)+ }) => {
        impl $crate::Keyword for $name {
            const KEYWORDS: &'static [&'static str] = &[$($keyword),+];

            fn keyword(self) -> &'static str {
                match self { $($name::$variant => $keyword,)+ }
            }

            fn from_keyword(keyword: &str) -> Option<$name> {
                match keyword { $($keyword => Some($name::$variant),)+ _ => None }
            }
        }
    };
}

/// Defines a fieldless enum that implements [`Keyword`] and lists its variants in a constant `ALL`.
#[macro_export]
macro_rules! keyword_enum {
    ($(#[$meta:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident = $keyword:literal,)+ }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub enum $name { $($(#[$doc])* $variant,)+ }

        impl $name {
            /// Every variant, in declaration order.
            pub const ALL: &'static [$name] = &[$($name::$variant),+];
        }

        $crate::impl_keyword!($name { $($variant = $keyword,)+ });
    };
}

impl_keyword!(Anchor {
    Acquired = "acquired",
    Read = "read",
    Work = "work",
    WorkDone = "done",
    Checked = "checked",
    Write = "write",
    Release = "unlock",
});

impl_keyword!(FaultKind {
    Pause = "pause",
    Crash = "crash",
    Delay = "delay",
    Partition = "partition",
    ClockJump = "jump",
    Restart = "restart",
    Failover = "failover",
    MessageLoss = "lose",
    ClockRollback = "back",
    SplitBrain = "split",
    Outage = "outage",
    Hang = "hang",
    Shutdown = "stop",
    Revoke = "revoke",
    RefusingOutage = "refuse",
    DroppingOutage = "drop",
    StateLossOutage = "forget",
    ReleaseFailure = "leak",
});

impl_keyword!(OutageMode {
    Hang = "hang",
    Refuse = "refuse",
    Drop = "drop",
    LoseState = "forget",
});

impl_keyword!(Property {
    LostUpdate = "lost-update",
    Overwritten = "overwritten",
    Duplicate = "duplicate",
    WorkOverlap = "concurrent",
    Stuck = "stuck",
    MissedJob = "missed",
    Stepdown = "stepdown",
    LeaseOverlap = "double",
    LateWrite = "late",
    BeliefOverlap = "overlap",
    HeldByDead = "dead",
    LateRejection = "late-refusal",
    Conflict = "conflict",
    Fenced = "fenced",
});

impl_keyword!(ReleaseMode {
    Safe = "safe",
    Naive = "naive",
});

impl_keyword!(RenewMode {
    Safe = "safe",
    Naive = "naive",
    Blind = "blind",
});

impl_keyword!(ServiceKind {
    Etcd = "etcd",
    ZooKeeper = "zookeeper",
    Redis = "redis",
    Redlock = "redlock",
    Chubby = "chubby",
    Kubernetes = "kubernetes",
    Postgres = "postgres",
    ShedLock = "shedlock",
    Consul = "consul",
});

impl_keyword!(StorageCheckKind {
    Unchecked = "any",
    Fencing = "fencing",
    Conditional = "conditional",
    LockValue = "value",
    IdempotencyKey = "idempotent",
    Transaction = "transaction",
});

impl_keyword!(WorkloadKind {
    Update = "update",
    Cron = "cron",
    Leader = "leader",
});

impl_keyword!(JobTrigger { Cron = "cron", FixedRate = "fixed-rate", FixedDelay = "fixed-delay", });

impl_keyword!(ReleaseTiming {
    AfterWriteConfirmed = "confirmed",
    AfterWriteSent = "early",
});

impl_keyword!(OutcomeClass {
    Corrupted = "corrupted",
    Duplicated = "duplicated",
    Concurrent = "concurrent",
    Stuck = "stuck",
    Interrupted = "interrupted",
    AtRisk = "at-risk",
    Incomplete = "incomplete",
    Protected = "protected",
    Safe = "safe",
});

impl_keyword!(ClockDirection {
    Forward = "ahead",
    Backward = "back",
});
