//! Reads the entry of a library: its defaults, its client and its rules.

use locksim_model::{ClientRules, Duration, ZooKeeper};

use crate::library::{Field, Lengths, Library, LibraryId, Relation, Rule, Topic, When};
use crate::{Key, Keyword, Params, Query, Renewal, schema};

/// The value of the key `library` for a bare service.
pub(crate) const NONE: &str = "none";

/// The values of the key `library`.
pub(crate) static WORDS: [&str; LibraryId::WORDS.len() + 1] = {
    let mut words = [NONE; LibraryId::WORDS.len() + 1];
    words.split_at_mut(1).1.copy_from_slice(LibraryId::WORDS);
    words
};

impl LibraryId {
    /// The run with this library and its defaults.
    pub fn params(self) -> Params {
        let Library { service, defaults, .. } = self.entry();
        let link = ["service=", service.word(), "&", defaults].concat();
        Params { library: Some(self), ..Query::parse(&link).0.params }
    }

    /// The same, with some keys of a link on top.
    pub fn with(self, keys: &str) -> Params {
        Query::parse(&["library=", self.word(), "&", keys].concat()).0.params
    }
}

impl Library {
    /// Its field for a key in a run, if it has one.
    pub fn field(&self, key: &Key, params: &Params) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.key == key.name && field.applies(params))
    }

    /// Whether its documentation suggests renewal before a longer lease.
    pub fn prefers_renewal(&self) -> bool {
        let place = |key: &Key| self.remedies.iter().position(|it| it.change.starts_with(key.name));
        let lease = place(&schema::LEASE);
        place(&schema::RENEW).is_some_and(|renewal| lease.is_none_or(|it| renewal < it))
    }
}

impl When {
    pub(super) fn holds(self, params: &Params) -> bool {
        match self {
            When::Always => true,
            When::Renewing => params.renewal() != Renewal::Off,
            When::NotRenewing => params.renewal() == Renewal::Off,
            When::Leading => params.workload.keeps_lock(),
            When::NotLeading => !params.workload.keeps_lock(),
        }
    }
}

/// A setting that a library does not accept.
#[derive(Clone, Copy, Debug)]
pub struct BrokenRule {
    /// The library that has the rule.
    pub library: &'static Library,
    /// The setting that breaks it.
    pub field: &'static Field,
    /// What it demands.
    pub rule: &'static Rule,
    /// The value of the setting.
    pub value: Duration,
    /// The value of the rule's bound.
    pub bound: Duration,
}

impl Params {
    /// The library of the clients, as long as the run has that library's service.
    pub fn library(&self) -> Option<&'static Library> {
        self.library.map(LibraryId::entry).filter(|it| it.service == self.service)
    }

    /// The setting of its library for a key, if it has a library that uses one in this run.
    pub fn library_field(&self, key: &Key) -> Option<&'static Field> {
        self.library()?.field(key, self)
    }

    /// The notes of its library on a topic.
    pub fn notes_on(&self, topic: Topic) -> impl Iterator<Item = &'static str> + use<> {
        let notes = self.library().map_or(&[][..], |it| it.notes);
        notes.iter().filter(move |it| it.topic == topic).map(|it| it.text)
    }

    pub(crate) fn client_rules(&self) -> ClientRules {
        self.library().map_or(ClientRules::Standard, |it| it.client)
    }

    /// The first rule of the library that these settings break. The model still runs them.
    ///
    /// Kubernetes and ShedLock are defined by one library each, so its rules hold for them too.
    pub fn broken_rule(&self) -> Option<BrokenRule> {
        let mut candidates = Library::all().filter(|it| it.service == self.service);
        let only = candidates.next().filter(|_| candidates.next().is_none());
        let (library, params) = (self.library().or(only)?, self.spelled_out());
        let lengths = Lengths {
            lease: params.lease,
            interval: params.interval.unwrap_or_default(),
            deadline: params.deadline.unwrap_or_default(),
        };
        library.rules.iter().filter(|rule| rule.when.holds(self)).find_map(|rule| {
            let field = library.fields.iter().find(|it| it.key == rule.key && it.applies(self))?;
            let (value, bound) = (field.value(self)?.length()?, (rule.bound)(lengths));
            let holds = match rule.relation {
                Relation::Below => value < bound,
                Relation::AtMost => value <= bound,
                Relation::AtLeast => value >= bound,
                Relation::Above => value > bound,
            };
            (!holds).then_some(BrokenRule { library, field, rule, value, bound })
        })
    }

    /// The same run with a length in the place of each `auto`, which no library knows.
    pub(super) fn spelled_out(&self) -> Params {
        let profile = self.profile();
        Params {
            interval: Some(self.interval_for(profile.granted_lease)),
            deadline: self.deadline.or(profile.deadline),
            renew: if self.renewal() == Renewal::Off { Renewal::Off } else { Renewal::On },
            max_session: self.max_session.or(Some(self.tick * ZooKeeper::MOST_TICKS)),
            ..*self
        }
    }
}
