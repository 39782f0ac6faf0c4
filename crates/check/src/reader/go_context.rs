//! Follows a Go context back to its parents, from which it inherits a deadline.

use std::collections::BTreeSet;
use std::iter::successors;

use super::source::{Kind, Source, Tokens};

/// The number of variables through which a context is followed.
const MAX_VARIABLES: usize = 32;

/// The number of uses of each variable that are examined.
const MAX_USES: usize = 1_000;

/// Returns whether the Go context `value` may derive from a call with evidence among `origins`, through
/// assignments such as `ctx, cancel := context.WithCancel(parent)`.
pub fn derives_from(source: &Source, value: &Tokens, origins: &[&str]) -> bool {
    let mut pending = vec![value.clone()];
    let mut seen = BTreeSet::new();
    while let Some(expression) = pending.pop() {
        let code = source.compact(expression.clone());
        if code.starts_with("context.withoutcancel(") {
            continue;
        }
        if origins.iter().any(|origin| code.contains(origin)) {
            return true;
        }

        let is_variable = |at: &usize| {
            source.kind(*at) == Some(Kind::Word) && !matches!(source.at(at + 1), "." | "(")
        };
        for variable in expression.filter(is_variable) {
            if seen.len() < MAX_VARIABLES && seen.insert(variable) {
                let uses = source.occurrences(source.at(variable)).iter().take(MAX_USES);
                let targets = uses.filter(|at| may_set(source, **at, variable));
                pending.extend(targets.filter_map(|at| assigned_value(source, *at)));
            }
        }
    }
    false
}

/// Returns whether an assignment to the name at `target` may decide the same name at `variable`.
fn may_set(source: &Source, target: usize, variable: usize) -> bool {
    let is_field = |at| source.before(at, 1) == ".";
    if is_field(target) || is_field(variable) {
        return is_field(target) && is_field(variable);
    }
    let function = |at| {
        successors(source.parent(at), |open| source.parent(*open))
            .filter(|open| source.at(*open) == "{")
            .last()
    };
    target < variable && function(target).is_none_or(|body| Some(body) == function(variable))
}

/// Returns the value of the assignment that has the name at `target` on its left side, if any does.
fn assigned_value(source: &Source, target: usize) -> Option<Tokens> {
    let is_target =
        |at: &usize| source.kind(*at) == Some(Kind::Word) || matches!(source.at(*at), "." | ",");
    let equals = (target..source.line_around(target).end).find(|at| !is_target(at))?;
    if matches!(source.at(equals), "=" | ":=") { Some(source.expression(equals + 1)) } else { None }
}
