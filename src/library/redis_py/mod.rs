//! The settings of redis-py.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::RedisPy,
    name: "redis-py",
    version: "8.2",
    source: "https://github.com/redis/redis-py/blob/master/redis/lock.py",
    behaviour: "Only your own calls of reacquire() renew the lock. Without a timeout, it never expires.",
    fields: &[
        Field::new("timeout", &schema::LEASE, Unit::Seconds),
        Field::new("sleep", &schema::RETRY, Unit::Seconds),
        Field {
            applies: |it| !it.workload.keeps_lock(),
            ..Field::new(
                "reacquire()",
                &schema::RENEW,
                Unit::Choice(&[("auto", "never called"), ("on", "called during the work")]),
            )
        },
    ],
    code: include_str!("settings.py"),
    comment: "#",
    messages: &["LockNotOwnedError", "Cannot release a lock that's no longer owned"],
};
