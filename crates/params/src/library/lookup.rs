//! Reads the entry of a library: its defaults, its client and its rules.

use locksim_model::{Duration, Setup};

use super::settings::Rule;
use super::{Field, LibraryId, LibrarySpec, NoteTopic, Relation};
use crate::{Key, Keyword, Params, Query, schema};

impl LibraryId {
    /// The run with this library and its defaults.
    pub fn default_params(self) -> Params {
        let library = self.spec();
        let params = Params { library: Some(self), service: library.service, ..Params::default() };
        let mut query = Query::from(params);
        for (key, text) in library.defaults {
            if let Some(value) = key.kind.parse(text) {
                (key.set)(&mut query, value);
            }
        }
        query.params
    }

    /// The same, with some keys of a link on top.
    pub fn params_with(self, keys: &str) -> Params {
        Query::parse(&["library=", self.keyword(), "&", keys].concat()).0.params
    }
}

impl LibrarySpec {
    /// Its field for a key in a run, if it has one.
    pub fn field(&self, key: &Key, params: &Params) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.key == key && field.applies(params))
    }

    /// Whether its documentation suggests renewal before a longer lease.
    pub fn prefers_renewal(&self) -> bool {
        let place = |key: &Key| {
            self.remedies.iter().position(|it| it.change.iter().any(|(changed, _)| *changed == key))
        };
        let lease = place(&schema::LEASE);
        place(&schema::RENEW).is_some_and(|renewal| lease.is_none_or(|it| renewal < it))
    }
}

/// A setting that a library does not accept.
#[derive(Clone, Copy, Debug)]
pub struct RuleViolation {
    /// The library that has the rule.
    pub library: &'static LibrarySpec,
    /// The setting that breaks it.
    pub field: &'static Field,
    /// How the value must compare with the bound.
    pub relation: Relation,
    /// The value of the setting.
    pub value: Duration,
    /// The value of the rule's bound.
    pub bound: Duration,
    /// The bound in the library's terms, unless it is a constant.
    pub bound_name: Option<&'static str>,
}

impl Params {
    /// The library of the clients, as long as the run has that library's service.
    pub fn library(&self) -> Option<&'static LibrarySpec> {
        self.library.map(LibraryId::spec).filter(|it| it.service == self.service)
    }

    /// The setting of its library for a key, if it has a library that uses one in this run.
    pub fn library_field(&self, key: &Key) -> Option<&'static Field> {
        self.library()?.field(key, self)
    }

    /// The notes of its library on a topic.
    pub fn notes_on(&self, topic: NoteTopic) -> impl Iterator<Item = &'static str> + use<> {
        let notes = self.library().map_or(&[][..], |it| it.notes);
        notes.iter().filter(move |it| it.topic == topic).map(|it| it.text)
    }

    /// Applies the settings and the client behavior of the selected library, if any, to `setup`.
    pub(crate) fn configure_library(&self, setup: &mut Setup) {
        if let Some(library) = self.library() {
            (library.configure)(self, setup);
        }
    }

    /// The first rule of the library that these settings break. The model still runs them.
    ///
    /// Kubernetes and ShedLock are defined by one library each, so its rules hold for them too.
    pub fn rule_violation(&self) -> Option<RuleViolation> {
        let mut candidates = LibrarySpec::all().filter(|it| it.service == self.service);
        let only = candidates.next().filter(|_| candidates.next().is_none());
        let library = self.library().or(only)?;
        (library.rules)(&self.with_auto_resolved()).into_iter().find_map(|rule| {
            let Rule { key, value, relation, bound, bound_name } = rule;
            let value = value.filter(|&value| !relation.holds(value, bound))?;
            let field = library.field(key, self)?;
            Some(RuleViolation { library, field, relation, value, bound, bound_name })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_is_about_a_field_of_its_library() {
        for library in LibrarySpec::all() {
            for Rule { key, .. } in (library.rules)(&library.id.default_params()) {
                assert!(library.fields.iter().any(|field| field.key == key), "{}", key.name);
            }
        }
    }
}
