//! Parses a query one URL parameter at a time, and collects notices about its problems.

use super::choices::Scenario;
use super::notice::Notice;
use super::schema::controls::Controls;
use super::schema::value::{Value, ValueKind};
use super::schema::{KEYS, Key};
use super::validation::{Conflict, ValidationIssue};
use super::{Params, Query, faults};
use crate::Keyword;

/// Returns the query string in `text`, which may be a bare query or a full URL.
pub fn extract_query(text: &str) -> &str {
    let text = text.trim().split('#').next().unwrap_or_default();
    match text.split_once('?') {
        Some((path, query)) if path.contains("://") || !path.contains('=') => query,
        None if text.contains("://") && !text.contains('=') => "",
        Some(_) | None => text,
    }
}

/// A parser that builds a query one URL parameter at a time.
pub struct QueryParser {
    /// The query whose values are used when a URL parameter has an invalid value.
    base: Query,
    /// The query parsed so far.
    pub query: Query,
    /// The names of the URL parameters that have been parsed so far.
    seen_keys: Vec<&'static str>,
    /// The text of the fault list, from which a notice quotes an entry.
    fault_text: String,
    /// The problems found so far.
    pub notices: Vec<Notice>,
}

impl QueryParser {
    /// Creates a parser that starts from `base` and changes only the URL parameters that it parses.
    pub fn new(base: Query) -> QueryParser {
        QueryParser {
            base,
            query: base,
            seen_keys: Vec::new(),
            fault_text: String::new(),
            notices: Vec::new(),
        }
    }

    /// Returns whether the parser has seen the URL parameter `key`.
    pub fn has_seen(&self, key: &str) -> bool {
        self.seen_keys.contains(&key)
    }

    /// Records that the parser has seen the URL parameter `key`, and adds a notice if it is a
    /// duplicate.
    pub fn mark_seen(&mut self, key: &'static str) {
        if self.has_seen(key) {
            self.notices.push(Notice::DuplicateKey { key });
        } else {
            self.seen_keys.push(key);
        }
    }

    /// Parses and stores the value of a URL parameter. If a parameter is repeated, the last value
    /// wins.
    pub fn parse_key(&mut self, key: &'static Key, text: &str) {
        self.mark_seen(key.name);
        if let ValueKind::Faults = key.kind {
            let (list, rejections) = faults::parse(text);
            self.fault_text = text.into();
            (key.set)(&mut self.query, Value::Faults(list));
            self.notices.extend(rejections.into_iter().map(Notice::rejected_fault));
            return;
        }
        if let ValueKind::Controls = key.kind {
            let (controls, invalid) = Controls::parse(text);
            (key.set)(&mut self.query, Value::Controls(controls));
            let notice = |entry: &&str| {
                Notice::invalid_value(key.name, entry, key.kind.describe_allowed(), String::new())
            };
            self.notices.extend(invalid.iter().map(notice));
            return;
        }
        let base_value = (key.get)(&self.base);
        let value = key.kind.parse(text);
        (key.set)(&mut self.query, value.unwrap_or(base_value));
        if value.is_none() {
            let fallback = key.kind.print(base_value);
            self.notices.push(Notice::invalid_value(
                key.name,
                text,
                key.kind.describe_allowed(),
                fallback,
            ));
        }
    }

    /// Parses the value of a URL parameter that is not in the schema. If the value is invalid, adds
    /// a notice and returns `None`.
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

    /// Checks that the values are consistent with each other. Call this after parsing all URL
    /// parameters.
    pub fn validate(&mut self) {
        let given = self.query;
        let (mut validated, issues) = given.params.validate();
        for issue in issues {
            match issue {
                // `parse_key` has already rejected and reported out-of-range values.
                ValidationIssue::OutOfRange => {}
                // The second run of a comparison inherits the first run's faults. Report an
                // inherited fault only if this run uses it.
                ValidationIssue::MissingFaultTarget(fault) => {
                    if self.has_seen("faults") || validated.scenario == Scenario::Custom {
                        self.notices.push(Notice::UnsupportedFault {
                            entry: faults::quote_entry(&fault, &self.fault_text),
                            kind: fault.kind,
                            service: validated.service,
                        });
                    }
                }
                ValidationIssue::Conflict(conflict) => {
                    self.handle_conflict(conflict, &given, &mut validated);
                }
                ValidationIssue::UnsupportedStorageCheck(storage) => {
                    let service = validated.service;
                    self.notices.push(Notice::UnsupportedStorageCheck { storage, service });
                }
            }
        }
    }

    /// Adds a notice that a value in `given` is replaced by its fallback in `validated`. A
    /// conflicting lease is first reset to the base lease, both in the query and in `validated`.
    fn handle_conflict(&mut self, conflict: Conflict, given: &Query, validated: &mut Params) {
        // Report only the settings that the URL gives explicitly, because the second run of a
        // comparison may inherit a setting that does not apply to it.
        let Some(key) =
            KEYS.iter().find(|key| key.name == conflict.keyword() && self.has_seen(key.name))
        else {
            return;
        };

        // Fall back to the library's default lease, because the library's other defaults depend on
        // it.
        if conflict == Conflict::Lease
            && let Some(base_lease) = self.base.params.lease.finite()
        {
            self.query.params.lease = base_lease;
            validated.lease = base_lease;
        }

        let print_value = |query: &Query| key.kind.print((key.get)(query));
        self.notices.push(Notice::ConflictingValue {
            conflict,
            service: validated.service,
            value: print_value(given),
            fallback: print_value(&Query::from(*validated)),
        });
    }
}
