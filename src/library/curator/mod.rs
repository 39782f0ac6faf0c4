//! The settings of Curator.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::Curator,
    name: "Curator",
    version: "5.4",
    source: "https://github.com/apache/curator",
    behaviour: "The client keeps its session alive. The server cuts the timeout to 20 ticks, so a longer one needs a longer tickTime. isAcquiredInThisProcess() stays true after the session has expired.",
    fields: &[
        Field::new("sessionTimeoutMs", &schema::LEASE, Unit::Millis),
        Field::new("tickTime", &schema::TICK, Unit::Millis),
    ],
    code: include_str!("settings.java"),
    comment: "//",
    messages: &["Session expired event received"],
};
