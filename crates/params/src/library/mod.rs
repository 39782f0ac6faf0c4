//! The catalog of client libraries. Each library has a folder with its settings, its spec, its
//! configuration [`syntax`], its caveats and its example client.
//!
//! A library's `Settings` type holds its values under the library's own names. `from_params` reads
//! them from the URL parameters, and `rules` validates them. `configure` applies them to the
//! [`Setup`](locksim_model::Setup), and also sets how the library's clients behave and when they
//! abort. The scenario decides which clients renew their lease, because that can differ between
//! clients.
//!
//! The [`LibrarySpec`] adds the URL defaults, and the [`LibraryGuide`] the text that the checker shows.

mod caveat;
mod caveat_owner;
mod connection;
mod field;
mod lookup;
mod schedulers;
mod services;
mod set_nx;
mod settings;
mod snippet;
mod spec;
pub mod syntax;

mod client_go;
mod curator;
mod etcd;
mod laravel;
mod node_redlock;
mod patroni;
mod redis_py;
mod redisson;
mod redsync;
mod shedlock;

pub use caveat::{ALIGNED_TIMERS, Condition, LimitKind, NO_EVICTION, Omission};
pub use caveat_owner::CaveatOwner;
pub use connection::{ConnectionProfile, ConnectionSpec};
pub use lookup::RuleViolation;
pub use set_nx::SET_NX;
pub use settings::Relation;
pub use snippet::{Snippet, select_branches};
pub use spec::{
    ExampleClient, Field, FieldCondition, Language, LibraryGuide, LibraryNote, LibrarySpec,
    LogMessage, ManualRemedy, NoteTopic, Remedy, Renewer, SymptomId, Unit, Variant,
};

use crate::Keyword;
pub use crate::library_id::LibraryId;

impl LibraryId {
    /// Returns the library's spec.
    pub fn spec(self) -> &'static LibrarySpec {
        match self {
            LibraryId::ClientGo => &client_go::LIBRARY,
            LibraryId::Etcd => &etcd::LIBRARY,
            LibraryId::Patroni => &patroni::LIBRARY,
            LibraryId::ShedLock => &shedlock::LIBRARY,
            LibraryId::Redisson => &redisson::LIBRARY,
            LibraryId::RedisPy => &redis_py::LIBRARY,
            LibraryId::NodeRedlock => &node_redlock::LIBRARY,
            LibraryId::Redsync => &redsync::LIBRARY,
            LibraryId::Laravel => &laravel::LIBRARY,
            LibraryId::Curator => &curator::LIBRARY,
        }
    }

    /// Returns the name of the library's folder in `crates/params/src/library`.
    pub fn folder(self) -> String {
        self.keyword().replace('-', "_")
    }
}

impl LibrarySpec {
    /// Returns all libraries, in the order in which the UI lists them.
    pub fn all() -> impl Iterator<Item = &'static LibrarySpec> {
        LibraryId::ALL.iter().map(|id| id.spec())
    }

    /// Returns the timing options in the library's public API that the model cannot vary. It
    /// assumes their defaults. Every other timing option is one of the [`fields`](Self::fields), or a
    /// setting of the [`connection`](Self::connection).
    pub fn unmodeled_options(&self) -> &'static [&'static str] {
        match self.id {
            LibraryId::ClientGo => client_go::UNMODELED_OPTIONS,
            LibraryId::Etcd => etcd::UNMODELED_OPTIONS,
            LibraryId::Patroni => patroni::UNMODELED_OPTIONS,
            LibraryId::ShedLock => shedlock::UNMODELED_OPTIONS,
            LibraryId::Redisson => redisson::UNMODELED_OPTIONS,
            LibraryId::RedisPy => redis_py::UNMODELED_OPTIONS,
            LibraryId::NodeRedlock => node_redlock::UNMODELED_OPTIONS,
            LibraryId::Redsync => redsync::UNMODELED_OPTIONS,
            LibraryId::Laravel => laravel::UNMODELED_OPTIONS,
            LibraryId::Curator => curator::UNMODELED_OPTIONS,
        }
    }

    /// Returns what the checker says about the library. This is not a field, so that a page that only
    /// simulates the library does not download it.
    pub fn guide(&self) -> &'static LibraryGuide {
        match self.id {
            LibraryId::ClientGo => &client_go::GUIDE,
            LibraryId::Etcd => &etcd::GUIDE,
            LibraryId::Patroni => &patroni::GUIDE,
            LibraryId::ShedLock => &shedlock::GUIDE,
            LibraryId::Redisson => &redisson::GUIDE,
            LibraryId::RedisPy => &redis_py::GUIDE,
            LibraryId::NodeRedlock => &node_redlock::GUIDE,
            LibraryId::Redsync => &redsync::GUIDE,
            LibraryId::Laravel => &laravel::GUIDE,
            LibraryId::Curator => &curator::GUIDE,
        }
    }

    /// Returns how the library is configured in code. Like the example client, this is not a field,
    /// so that only the checker downloads it.
    pub fn syntax(&self) -> &'static syntax::ConfigSyntax {
        match self.id {
            LibraryId::ClientGo => &client_go::syntax::SYNTAX,
            LibraryId::Etcd => &etcd::syntax::SYNTAX,
            LibraryId::Patroni => &patroni::syntax::SYNTAX,
            LibraryId::ShedLock => &shedlock::syntax::SYNTAX,
            LibraryId::Redisson => &redisson::syntax::SYNTAX,
            LibraryId::RedisPy => &redis_py::syntax::SYNTAX,
            LibraryId::NodeRedlock => &node_redlock::syntax::SYNTAX,
            LibraryId::Redsync => &redsync::syntax::SYNTAX,
            LibraryId::Laravel => &laravel::syntax::SYNTAX,
            LibraryId::Curator => &curator::syntax::SYNTAX,
        }
    }

    /// Returns the example client, or `None` if the harness does not run this library. This is a
    /// method rather than a field so that a page that only simulates the library does not download
    /// the example's source.
    pub fn example_client(&self) -> Option<&'static ExampleClient> {
        match self.id {
            LibraryId::ClientGo => Some(&client_go::EXAMPLE_CLIENT),
            LibraryId::Etcd => Some(&etcd::EXAMPLE_CLIENT),
            LibraryId::Patroni => Some(&patroni::EXAMPLE_CLIENT),
            LibraryId::ShedLock => Some(&shedlock::EXAMPLE_CLIENT),
            LibraryId::Redisson => Some(&redisson::EXAMPLE_CLIENT),
            LibraryId::RedisPy => Some(&redis_py::EXAMPLE_CLIENT),
            LibraryId::NodeRedlock => Some(&node_redlock::EXAMPLE_CLIENT),
            LibraryId::Redsync => Some(&redsync::EXAMPLE_CLIENT),
            LibraryId::Laravel => None,
            LibraryId::Curator => Some(&curator::EXAMPLE_CLIENT),
        }
    }
}

#[cfg(test)]
mod tests {
    use locksim_model::protocol::{ClientRules, Protocol};

    use super::*;

    #[test]
    fn client_rules_match_service_protocol() {
        for library in LibrarySpec::all() {
            let setup = library.id.default_params().to_setup();
            let pair = (setup.client_rules, setup.profile().protocol);
            let is_match = matches!(
                pair,
                (ClientRules::Standard, _)
                    | (ClientRules::Sessions(_), Protocol::Sessions(_))
                    | (ClientRules::Keys(_), Protocol::Keys(_))
                    | (ClientRules::Record(_), Protocol::Record(_))
            );
            assert!(is_match, "{}", library.name);
        }
    }

    #[test]
    fn library_defaults_are_valid_values() {
        for (key, text) in LibrarySpec::all().flat_map(|library| library.defaults) {
            assert!(key.kind.parse(text).is_some(), "{}={text}", key.name);
        }
    }
}
