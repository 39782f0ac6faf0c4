//! The second run of a comparison, written as its differences from the first.

use super::alias::Scope;
use super::notice::Notice;
use super::params::Params;
use super::parser::QueryParser;
use super::schema::value::Value;
use super::schema::{self, KEYS, Key};
use super::{Query, ViewOptions};

impl Query {
    /// The second run, or `None` if it would be the same as this one. Keys that make no difference
    /// to it have the values of the first run.
    pub fn compared_query(&self) -> Option<Query> {
        let view = ViewOptions { compare: None, ..self.view };
        let settle = |params: Params| Query { params: params.normalized(), view };
        let run = settle(self.params);
        let mut other = settle(self.view.compare?);
        let counts = other.params;
        for key in KEYS.iter().filter(|key| !(key.is_relevant)(&counts)) {
            (key.set)(&mut other, (key.get)(&run));
        }
        // The copied faults may need a client or a server that this run does not have.
        let other = settle(other.params);
        let differs = run.differing_keys(&other).next().is_some();
        differs.then_some(other)
    }

    /// The keys whose values differ in another query, without those that make no difference to its
    /// run. A library that only goes with the service is no difference.
    pub fn differing_keys(&self, other: &Query) -> impl Iterator<Item = &'static Key> {
        let inherited = Params { library: self.params.library, ..other.params };
        let has_own_library = inherited.library() != other.params.library();
        KEYS.iter()
            .copied()
            .filter(move |key| *key != &schema::LIBRARY || has_own_library)
            .filter(|key| (key.get)(self) != (key.get)(other) && (key.is_relevant)(&other.params))
    }

    /// Sets a key of this run. If the second run has the same value, it changes too, so that the
    /// two runs get no new difference.
    pub fn set(&mut self, key: &Key, value: Value) {
        if let Some(params) = self.view.compare {
            let mut other = Query { params, ..*self };
            if (key.get)(&other) == (key.get)(self) {
                (key.set)(&mut other, value);
                self.view.compare = Some(other.params);
            }
        }
        (key.set)(self, value);
    }

    /// Gives this run other settings, as if each changed key were [set](Query::set) one by one.
    pub fn set_params(&mut self, params: Params) {
        let wanted = Query { params, ..*self };
        for key in KEYS {
            let value = (key.get)(&wanted);
            if value != (key.get)(self) {
                self.set(key, value);
            }
        }
    }

    /// Reads the value of `compare`, and puts that run beside this one. Returns the mistakes in it.
    pub(super) fn parse_comparison(&mut self, text: &str) -> Vec<Notice> {
        let mut reader = QueryParser::new(self.normalized());
        for entry in text.split(';').filter(|entry| !entry.is_empty()) {
            let (name, value) = entry.split_once(':').unwrap_or((entry, ""));
            let current = Scope::Key.canonical(name);
            match KEYS
                .iter()
                .find(|key| key.name == current && (key.affects_run() || **key == &schema::LIBRARY))
            {
                Some(key) => reader.parse_key(key, value),
                None => reader.notices.push(Notice::unknown_key(name)),
            }
        }
        reader.validate();
        self.set_comparison(reader.query.params);
        reader.notices
    }

    /// Puts another run beside this one, unless both are the same.
    pub fn set_comparison(&mut self, params: Params) {
        self.view.compare = Some(params);
        self.view.compare = self.compared_query().map(|other| other.params);
    }
}

/// A series of changes to a run, for example while a slider is dragged. When its value passes that
/// of the second run, both are the same for a moment, and [`Query::set`] would then keep them the
/// same. So each change starts from the query before the first one.
#[derive(Default)]
pub struct EditSequence(Option<(Query, Query)>);

impl EditSequence {
    /// The shown query with other settings for its run. If nothing else has changed the runs since
    /// the last call, the change starts from the query before the first one.
    pub fn apply(&mut self, shown: Query, params: Params) -> Query {
        let runs = |query: &Query| {
            let Query { params, view } = query.normalized();
            (params, view.compare)
        };
        let goes_on = self.0.filter(|(_, last)| runs(last) == runs(&shown));
        let base = goes_on.map_or(shown, |(base, _)| base);
        let view = ViewOptions { compare: base.view.compare, ..shown.view };
        let mut query = Query { params: base.params, view };
        query.set_params(params);
        self.0 = Some((base, query));
        query
    }
}
