//! The `RLock` of Redisson.
//!
//! Its watchdog runs on a timer with ticks of 100 ms. A command that fails is repeated four times, up to
//! 2 s apart (`BaseConfig`). Then the watchdog waits for another third. The model counts only on that.
//! After a freeze, a renewal can time out and be repeated up to a second later, as a real run shows.

use locksim_model::{ClientRules, Duration, KeyClientRules, RenewalRetry, ServiceKind, Setup};

use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Remedy, SymptomId, Topic, Unit,
    Usage, When,
};
use crate::Params;
use crate::schema::{LEASE, RENEW};

/// The argument of `lock()`, and the watchdog's configuration.
struct Settings {
    /// A fixed lease, which turns the watchdog off.
    lease_time: Option<Duration>,
    /// The lease that the watchdog keeps renewing if there is no `lease_time`.
    lock_watchdog_timeout: Duration,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        // The URL key `lease` holds whichever of the two is in effect.
        let lease_time = (!params.renews()).then_some(params.lease);
        Settings { lease_time, lock_watchdog_timeout: params.lease }
    }

    fn configure(&self, setup: &mut Setup) {
        let lease = self.lease_time.unwrap_or(self.lock_watchdog_timeout);
        setup.service = setup.service.with_lease(lease);
        setup.client_rules = ClientRules::Keys(KeyClientRules {
            renewal_delay: Duration::from_millis(200),
            resume_delay: Duration::from_millis(1_100),
            renewal_retry: RenewalRetry::NextInterval(Duration::from_secs(2)),
            ..KeyClientRules::STANDARD
        });
    }
}

const BEHAVIOUR: &str = "Without a lease time, a watchdog renews the lock after each third, \
    even if your thread hangs. Only unlock() tells you that the lock was lost. With Sentinel or a \
    replica in its configuration, lock() waits for that replica, unless it is disconnected. The \
    model has a client with a single address, which never waits.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Redisson,
    name: "Redisson",
    aliases: &[],
    version: "4.8.0",
    source: "https://github.com/redisson/redisson",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redis,
    defaults: &[(&LEASE, "30"), (&RENEW, "on")],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    rules: |_| Vec::new(),
    fields: &[
        Field::new(
            "lock()",
            &RENEW,
            Unit::Choice(&[("off", "with a lease time"), ("on", "without a lease time")]),
        )
        .only(When::NotLeading)
        .marked(&["lock.lock("]),
        Field::new("lockWatchdogTimeout", &LEASE, Unit::Millis).only(When::Renewing),
        Field::new("leaseTime", &LEASE, Unit::Millis).only(When::NotRenewing),
    ],
    adjusts: false,
    manages_storage: false,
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
            change: &[(&RENEW, "on")],
        },
        Remedy {
            name: "Raise lockWatchdogTimeout",
            problem: "lease=3&work=3&scenario=custom&faults=pause:A:0.5:4",
            change: &[(&LEASE, "9")],
        },
    ],
    outage_remedy: None,
    notes: &[
        Note::LOCK_LOSS_UNREPORTED,
        Note { topic: Topic::Change(&RENEW), text: "Any lease time would turn that watchdog off." },
        Note {
            topic: Topic::Outage,
            text: "Redisson repeats a failed renewal a few times, so it often survives \
                more. The model does not count on that.",
        },
    ],
};

pub static PROGRAM: Program = Program {
    language: Language::Java,
    file: "Main.java",
    text: include_str!("Main.java"),
    usages: &[
        Usage { name: "watchdog", title: "lock() with the watchdog", link: "lease=9" },
        Usage { name: "lease-time", title: "lock() with a lease time", link: "lease=5&renew=off" },
        Usage { name: "job", title: "A job with tryLock()", link: "workload=cron&lease=9" },
    ],
};
