//! The settings of Redisson.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, Renewal, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::Redisson,
    name: "Redisson",
    version: "4.7",
    source: "https://github.com/redisson/redisson",
    behaviour: "Without a lease time, a watchdog renews the lock after each third, even if your thread hangs. Its waiters are notified, while those of the model poll.",
    fields: &[
        Field::new(
            "lock()",
            &schema::RENEW,
            Unit::Choice(&[("off", "with a lease time"), ("on", "without a lease time")]),
        ),
        Field {
            applies: |it| it.renew == Renewal::On,
            ..Field::new("lockWatchdogTimeout", &schema::LEASE, Unit::Millis)
        },
        Field {
            applies: |it| it.renew != Renewal::On,
            ..Field::new("leaseTime", &schema::LEASE, Unit::Millis)
        },
    ],
    code: include_str!("settings.java"),
    comment: "//",
    messages: &[
        "attempt to unlock lock, not locked by current thread",
        "IllegalMonitorStateException",
    ],
};
