//! The settings of node-redlock.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::NodeRedlock,
    name: "node-redlock",
    version: "5 beta 2",
    source: "https://github.com/mike-marcacci/node-redlock",
    behaviour: "acquire() does not renew the lock, and its duration has no default. It stops waiting after 10 retries, while the model goes on.",
    fields: &[
        Field::new("duration", &schema::LEASE, Unit::Millis),
        Field::new("retryDelay", &schema::RETRY, Unit::Millis),
    ],
    code: include_str!("settings.js"),
    comment: "//",
    messages: &[
        "The operation was unable to achieve a quorum during its retry window",
        "Cannot extend an already-expired lock",
        "Unable to fully release the lock on resource",
    ],
};
