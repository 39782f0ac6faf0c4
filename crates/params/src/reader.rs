//! Reads a link key by key and collects its mistakes.

use super::choices::Scenario;
use super::notice::Notice;
use super::schema::controls::Controls;
use super::schema::value::{Kind, Value};
use super::schema::{KEYS, Key};
use super::validity::{Conflict, Problem};
use super::{Query, faults};
use crate::Keyword;

/// A question that older links ask.
const FORMER_MAP: &str = "map";

/// A query that is being read.
pub struct Reader {
    /// The query whose value a key keeps if the link gives it a wrong one.
    base: Query,
    /// What has been read.
    pub query: Query,
    /// The keys that were given.
    given: Vec<&'static str>,
    /// The mistakes so far.
    pub notices: Vec<Notice>,
}

impl Reader {
    /// A reader that starts from a query and changes only the keys that it reads.
    pub fn new(base: Query) -> Reader {
        Reader { base, query: base, given: Vec::new(), notices: Vec::new() }
    }

    /// Whether a key was given.
    pub fn was_given(&self, key: &str) -> bool {
        self.given.contains(&key)
    }

    /// Notes that a key was given. If it was given before, there is a notice, and the last value
    /// counts.
    pub fn give(&mut self, key: &'static str) {
        if self.was_given(key) {
            self.notices.push(Notice::Repeated { key });
        } else {
            self.given.push(key);
        }
    }

    /// Reads the value of a key.
    pub fn read(&mut self, key: &'static Key, text: &str) {
        self.give(key.name);
        if matches!(key.kind, Kind::Ask) && text.split(':').next() == Some(FORMER_MAP) {
            return self.notices.push(Notice::MapRemoved);
        }
        if let Kind::Faults = key.kind {
            let (list, wrong) = faults::parse(text);
            (key.set)(&mut self.query, Value::Faults(list));
            self.notices.extend(wrong.iter().map(|&(place, entry)| Notice::fault(place, entry)));
            return;
        }
        if let Kind::Controls = key.kind {
            let (controls, wrong) = Controls::parse(text);
            (key.set)(&mut self.query, Value::Controls(controls));
            let notice =
                |entry: &&str| Notice::bad(key.name, entry, key.kind.allowed(), String::new());
            self.notices.extend(wrong.iter().map(notice));
            return;
        }
        let stays = (key.get)(&self.base);
        let value = key.kind.parse(text);
        (key.set)(&mut self.query, value.unwrap_or(stays));
        if value.is_none() {
            let used = key.kind.print(stays);
            self.notices.push(Notice::bad(key.name, text, key.kind.allowed(), used));
        }
    }

    /// Reads the value of a key that no run has. A wrong one gets a notice.
    pub fn value(&mut self, key: &'static str, kind: &Kind, text: &str) -> Option<Value> {
        self.give(key);
        let value = kind.parse(text);
        if value.is_none() {
            self.notices.push(Notice::bad(key, text, kind.allowed(), String::new()));
        }
        value
    }

    /// Checks whether the values go together. Call it once all of them are read.
    pub fn check(&mut self) {
        let given = self.query;
        let (mut used, problems) = given.params.validate();
        for problem in problems {
            self.notices.extend(match problem {
                // A value outside its range was not read.
                Problem::OutOfRange => None,
                // Faults taken over from the first run matter only if this run uses them.
                Problem::Absent(fault) => (self.given.contains(&"faults")
                    || used.scenario == Scenario::Custom)
                    .then(|| Notice::Absent { entry: faults::print_fault(&fault) }),
                // The second run of a comparison may inherit a setting that it has no use for.
                Problem::Conflict(conflict) => {
                    let is_given =
                        |key: &&&Key| key.name == conflict.word() && self.given.contains(&key.name);
                    KEYS.iter().find(is_given).map(|key| {
                        // A library's other defaults fit only its own lease.
                        if conflict == Conflict::Lease
                            && let Some(usual) = self.base.params.lease.finite()
                        {
                            (self.query.params.lease, used.lease) = (usual, usual);
                        }
                        let [value, used] =
                            [given, used.into()].map(|it| key.kind.print((key.get)(&it)));
                        Notice::Senseless { conflict, value, used }
                    })
                }
                Problem::Unavailable(storage) => {
                    Some(Notice::Unavailable { storage, service: used.service })
                }
            });
        }
    }
}
