//! The second run of a comparison, written as its differences from the first.

use super::notice::Notice;
use super::params::Params;
use super::parser::QueryParser;
use super::schema::value::Value;
use super::schema::{self, KEYS, Key};
use super::{Query, ViewOptions};

impl Query {
    /// Returns the query for the second run of a comparison, or `None` if there is no second run or
    /// it equals the first. URL parameters that have no effect on the second run take their values
    /// from the first.
    pub fn compared_query(&self) -> Option<Query> {
        let view = ViewOptions { compare: None, ..self.view };
        let normalize = |params: Params| Query { params: params.normalized(), view };
        let run = normalize(self.params);
        let mut other = normalize(self.view.compare?);

        let other_params = other.params;
        for key in KEYS.iter().filter(|key| !(key.is_relevant)(&other_params)) {
            (key.set)(&mut other, (key.get)(&run));
        }
        // Normalize again, because the copied faults may target a client or server that the second
        // run lacks.
        let other = normalize(other.params);

        let differs = run.differing_keys(&other).next().is_some();
        if differs { Some(other) } else { None }
    }

    /// Returns the URL parameters that have a different value in `other` and affect its run.
    /// `library` is not listed if `other` lacks the library only because it uses a different
    /// service.
    pub fn differing_keys(&self, other: &Query) -> impl Iterator<Item = &'static Key> {
        let inherited = Params { library: self.params.library, ..other.params };
        let has_own_library = inherited.library() != other.params.library();
        KEYS.iter()
            .copied()
            .filter(move |key| *key != &schema::LIBRARY || has_own_library)
            .filter(|key| (key.get)(self) != (key.get)(other) && (key.is_relevant)(&other.params))
    }

    /// Sets a URL parameter of the first run. If the second run had the same value, it is updated
    /// too, so that the change does not introduce a new difference.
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

    /// Replaces the first run's parameters by calling [`set`](Query::set) for each changed value.
    pub fn set_params(&mut self, params: Params) {
        let wanted = Query { params, ..*self };
        for key in KEYS {
            let value = (key.get)(&wanted);
            if value != (key.get)(self) {
                self.set(key, value);
            }
        }
    }

    /// Parses the value of `compare`, sets the second run, and returns any notices.
    pub(super) fn parse_comparison(&mut self, text: &str) -> Vec<Notice> {
        let mut parser = QueryParser::new(self.normalized());
        for entry in text.split(';').filter(|entry| !entry.is_empty()) {
            let (name, value) = entry.split_once(':').unwrap_or((entry, ""));
            match KEYS
                .iter()
                .find(|key| key.name == name && (key.affects_run() || **key == &schema::LIBRARY))
            {
                Some(key) => parser.parse_key(key, value),
                None => parser.notices.push(Notice::unknown_key(name, None)),
            }
        }
        parser.validate();
        self.set_comparison(parser.query.params);
        parser.notices
    }

    /// Sets the second run, or clears it if it equals the first.
    pub fn set_comparison(&mut self, params: Params) {
        self.view.compare = Some(params);
        self.view.compare = self.compared_query().map(|other| other.params);
    }
}

/// A series of edits to a run, such as a slider drag.
///
/// When the slider passes the second run's value, both runs are briefly equal, and [`Query::set`]
/// would keep them equal from then on. To avoid that, every edit is applied to the query from
/// before the first edit.
#[derive(Default)]
pub struct EditSequence(Option<(Query, Query)>);

impl EditSequence {
    /// Returns `shown` with its first run set to `params`. If something else has changed the runs
    /// since the last call, this edit starts a new sequence.
    pub fn apply(&mut self, shown: Query, params: Params) -> Query {
        let runs = |query: &Query| {
            let Query { params, view } = query.normalized();
            (params, view.compare)
        };
        let ongoing = self.0.filter(|(_, last)| runs(last) == runs(&shown));
        let base = ongoing.map_or(shown, |(base, _)| base);
        let view = ViewOptions { compare: base.view.compare, ..shown.view };
        let mut query = Query { params: base.params, view };
        query.set_params(params);
        self.0 = Some((base, query));
        query
    }
}
