//! Reads a link key by key and collects its mistakes.

use super::choices::Scenario;
use super::notice::Notice;
use super::schema::controls::Controls;
use super::schema::value::{Value, ValueKind};
use super::schema::{KEYS, Key};
use super::validation::{Conflict, ValidationIssue};
use super::{Query, faults};
use crate::Keyword;

/// A question that older links ask.
const LEGACY_MAP_KEYWORD: &str = "map";

/// A query that is being read.
pub struct QueryParser {
    /// The query whose value a key keeps if the link gives it a wrong one.
    base: Query,
    /// What has been read.
    pub query: Query,
    /// The keys that were given.
    seen_keys: Vec<&'static str>,
    /// The mistakes so far.
    pub notices: Vec<Notice>,
}

impl QueryParser {
    /// A reader that starts from a query and changes only the keys that it reads.
    pub fn new(base: Query) -> QueryParser {
        QueryParser { base, query: base, seen_keys: Vec::new(), notices: Vec::new() }
    }

    /// Whether a key was given.
    pub fn has_seen(&self, key: &str) -> bool {
        self.seen_keys.contains(&key)
    }

    /// Notes that a key was given. If it was given before, there is a notice, and the last value
    /// counts.
    pub fn mark_seen(&mut self, key: &'static str) {
        if self.has_seen(key) {
            self.notices.push(Notice::DuplicateKey { key });
        } else {
            self.seen_keys.push(key);
        }
    }

    /// Reads the value of a key.
    pub fn parse_key(&mut self, key: &'static Key, text: &str) {
        self.mark_seen(key.name);
        if matches!(key.kind, ValueKind::Analysis)
            && text.split(':').next() == Some(LEGACY_MAP_KEYWORD)
        {
            return self.notices.push(Notice::MapRemoved);
        }
        if let ValueKind::Faults = key.kind {
            let (list, wrong) = faults::parse(text);
            (key.set)(&mut self.query, Value::Faults(list));
            self.notices
                .extend(wrong.iter().map(|&(place, entry)| Notice::invalid_fault(place, entry)));
            return;
        }
        if let ValueKind::Controls = key.kind {
            let (controls, wrong) = Controls::parse(text);
            (key.set)(&mut self.query, Value::Controls(controls));
            let notice = |entry: &&str| {
                Notice::invalid_value(key.name, entry, key.kind.describe_allowed(), String::new())
            };
            self.notices.extend(wrong.iter().map(notice));
            return;
        }
        let stays = (key.get)(&self.base);
        let value = key.kind.parse(text);
        (key.set)(&mut self.query, value.unwrap_or(stays));
        if value.is_none() {
            let used = key.kind.print(stays);
            self.notices.push(Notice::invalid_value(
                key.name,
                text,
                key.kind.describe_allowed(),
                used,
            ));
        }
    }

    /// Reads the value of a key that no run has. A wrong one gets a notice.
    pub fn parse_extra_key(
        &mut self,
        key: &'static str,
        kind: &ValueKind,
        text: &str,
    ) -> Option<Value> {
        self.mark_seen(key);
        let value = kind.parse(text);
        if value.is_none() {
            self.notices.push(Notice::invalid_value(
                key,
                text,
                kind.describe_allowed(),
                String::new(),
            ));
        }
        value
    }

    /// Checks whether the values go together. Call it once all of them are read.
    pub fn validate(&mut self) {
        let given = self.query;
        let (mut used, problems) = given.params.validate();
        for problem in problems {
            self.notices.extend(match problem {
                // A value outside its range was not read.
                ValidationIssue::OutOfRange => None,
                // Faults taken over from the first run matter only if this run uses them.
                ValidationIssue::MissingFaultTarget(fault) => (self.seen_keys.contains(&"faults")
                    || used.scenario == Scenario::Custom)
                    .then(|| Notice::MissingFaultTarget { entry: faults::print_fault(&fault) }),
                // The second run of a comparison may inherit a setting that it has no use for.
                ValidationIssue::Conflict(conflict) => {
                    let is_given = |key: &&&Key| {
                        key.name == conflict.keyword() && self.seen_keys.contains(&key.name)
                    };
                    KEYS.iter().find(is_given).map(|key| {
                        // A library's other defaults fit only its own lease.
                        if conflict == Conflict::Lease
                            && let Some(usual) = self.base.params.lease.finite()
                        {
                            (self.query.params.lease, used.lease) = (usual, usual);
                        }
                        let [value, fallback] =
                            [given, used.into()].map(|it| key.kind.print((key.get)(&it)));
                        Notice::ConflictingValue { conflict, value, fallback }
                    })
                }
                ValidationIssue::UnsupportedPolicy(storage) => {
                    Some(Notice::UnsupportedPolicy { storage, service: used.service })
                }
            });
        }
    }
}
