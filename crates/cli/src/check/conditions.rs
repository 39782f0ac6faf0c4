//! Numbers each condition that several locks have, so that only the first of them spells it out.

use std::collections::BTreeMap;

use locksim_check::scan::CheckedLock;
use locksim_check::text::Conditions;
use locksim_view::text::join_with_and;

/// The conditions of all locks of a scan.
pub struct SharedConditions<'a> {
    /// The sentences in which the locks state each clause.
    uses: BTreeMap<&'a str, Vec<&'a String>>,
    /// The number of each clause that has been printed with one, from 1.
    numbers: BTreeMap<String, usize>,
}

impl<'a> SharedConditions<'a> {
    pub fn of(locks: &'a [CheckedLock]) -> SharedConditions<'a> {
        let mut uses: BTreeMap<&str, Vec<&String>> = BTreeMap::new();
        for lock in locks {
            let conditions = &lock.report.conditions;
            for condition in conditions.answer.iter().chain(&conditions.fix) {
                uses.entry(Conditions::clause(condition)).or_default().push(condition);
            }
        }
        SharedConditions { uses, numbers: BTreeMap::new() }
    }

    /// Returns the lines that state `conditions`, or refer to them.
    pub fn state(&mut self, conditions: &[String]) -> Vec<String> {
        let mut lines = Vec::new();
        let mut references = Vec::new();
        for condition in conditions {
            let clause = Conditions::clause(condition);
            if let Some(number) = self.numbers.get(clause) {
                references.push(format!("[{number}]"));
            } else if let Some(uses) = self.uses.get(clause).filter(|uses| uses.len() > 1) {
                let number = self.numbers.len() + 1;
                self.numbers.insert(clause.into(), number);
                // The locks may rely on it for different limits, which the sentence then cannot name.
                if uses.iter().all(|other| *other == condition) {
                    lines.push(format!("[{number}] {condition}"));
                } else {
                    lines.push(format!("[{number}] This assumes that {clause}"));
                }
            } else {
                lines.push(condition.clone());
            }
        }

        if !references.is_empty() {
            lines.push(format!("Also assumed here: {}.", join_with_and(&references)));
        }
        lines
    }
}
