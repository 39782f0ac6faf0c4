//! The `RLock` of Redisson.
//!
//! Its watchdog runs on a timer with ticks of 100 ms. A command that fails is repeated four times, up to
//! 2 s apart (`BaseConfig`). Then the watchdog waits for another third. The model counts only on that.
//! After a freeze, a renewal can time out and be repeated up to a second later, as a real run shows.

use locksim_model::{ClientRules, Duration, KeyClientRules, RenewalRetry, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Remedy, SymptomId, Topic, Unit,
    Usage, When,
};

const BEHAVIOUR: &str = "Without a lease time, a watchdog renews the lock after each third, \
    even if your thread hangs. Only unlock() tells you that the lock was lost. With Sentinel or a \
    replica in its configuration, lock() waits for that replica, unless it is disconnected. The \
    model has a client with a single address, which never waits.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Redisson,
    name: "Redisson",
    version: "4.8.0",
    source: "https://github.com/redisson/redisson",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redis,
    defaults: "lease=30&renew=on",
    client: ClientRules::Keys(KeyClientRules {
        renewal_delay: Duration::from_millis(200),
        resume_delay: Duration::from_millis(1_100),
        renewal_retry: RenewalRetry::NextInterval(Duration::from_secs(2)),
        ..KeyClientRules::STANDARD
    }),
    vigilance: Vigilance::None,
    fields: &[
        Field::new(
            "lock()",
            "renew",
            Unit::Choice(&[("off", "with a lease time"), ("on", "without a lease time")]),
        )
        .only(When::NotLeading)
        .marked(&["lock.lock("]),
        Field::new("lockWatchdogTimeout", "lease", Unit::Millis).only(When::Renewing),
        Field::new("leaseTime", "lease", Unit::Millis).only(When::NotRenewing),
    ],
    rules: &[],
    adjusts: false,
    messages: &[
        Message { text: "None of slaves were synced", symptom: SymptomId::TwoHolders },
        Message {
            text: "attempt to unlock lock, not locked by current thread",
            symptom: SymptomId::LockNotOwned,
        },
    ],
    remedies: &[
        Remedy {
            name: "Leave out the lease time",
            problem: "renew=off&lease=3&work=5&scenario=normal",
            change: "renew=on",
        },
        Remedy {
            name: "Raise lockWatchdogTimeout",
            problem: "lease=3&work=3&scenario=custom&faults=pause:A:0.5:4",
            change: "lease=9",
        },
    ],
    notes: &[
        Note {
            topic: Topic::Change("renew"),
            text: "Any lease time would turn that watchdog off.",
        },
        Note {
            topic: Topic::Outage,
            text: "Redisson repeats a failed renewal a few times, so it often survives \
                more. The model does not count on that.",
        },
    ],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Java,
    file: "Main.java",
    text: include_str!("Main.java"),
    usages: &[
        Usage { name: "watchdog", title: "lock() with the watchdog", link: "lease=9" },
        Usage { name: "lease-time", title: "lock() with a lease time", link: "lease=5&renew=off" },
        Usage { name: "job", title: "A job with tryLock()", link: "workload=cron&lease=9" },
    ],
});
