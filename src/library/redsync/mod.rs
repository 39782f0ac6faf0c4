//! The settings of redsync.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::Redsync,
    name: "redsync",
    version: "4.17",
    source: "https://github.com/go-redsync/redsync",
    behaviour: "Only your own calls of Extend() renew the lock. It stops waiting after 32 tries, while the model goes on.",
    fields: &[Field::new("WithExpiry", &schema::LEASE, Unit::GoSeconds)],
    code: include_str!("settings.go"),
    comment: "//",
    messages: &["failed to unlock, lock was already expired", "lock already taken, locked nodes"],
};
