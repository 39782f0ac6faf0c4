//! The settings of ShedLock (Spring).

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::ShedLock,
    name: "ShedLock (Spring)",
    version: "7.9",
    source: "https://github.com/lukas-krecan/ShedLock",
    behaviour: "Each instance tries once when its timer fires, and by default nothing renews the lock. lockAtMostFor has no default. Set usingDbTime() in the lock provider, or a fast clock can end the lock early.",
    fields: &[
        Field::new("lockAtMostFor", &schema::LEASE, Unit::Iso),
        Field::new("lockAtLeastFor", &schema::HOLD, Unit::Iso),
        Field::new("usingDbTime", &schema::DB_TIME, Unit::Choice(&[("off", "no"), ("on", "yes")])),
    ],
    code: include_str!("settings.java"),
    comment: "//",
    messages: &["Can't extend lock"],
};
