//! Follows a value through the variables of a text, to find out whether it ends up in a lock.
//!
//! A file can have several clients, and a lock can use one that is imported. This follows plain
//! assignments only, so that whatever it misses counts as a guess.

use std::collections::BTreeSet;
use std::iter::successors;

use locksim_params::library::syntax::Dialect;

use super::constants::{is_assigned_before_use, is_redeclared};
use super::sites::LockSite;
use super::source::{Kind, Source, Tokens};

/// The number of variables through which a value is followed, and of the uses of each.
const MAX_STEPS: usize = 32;

/// Returns whether the text shows that the value at `token` is part of the client of `lock`.
pub fn reaches_lock(source: &Source, token: usize, lock: &LockSite) -> bool {
    let creation = whole_statement(source, lock.name);
    if source.dialect == Dialect::Yaml || lock.scope.contains(&token) || creation.contains(&token) {
        return true;
    }

    // Only Go passes the client as an argument. Elsewhere, it is the receiver.
    let client = if source.dialect == Dialect::Go { creation } else { creation.start..lock.name };
    let first = whole_statement(source, token);
    let mut pending =
        Vec::from_iter(first_variable(source, first.clone()).map(|at| (at, first.end)));
    for _ in 0..MAX_STEPS {
        let Some((variable, from)) = pending.pop() else { break };
        let name = source.at(variable);
        let later = source.occurrences(name).iter().copied().filter(|at| *at >= from);
        let uses = later.take(MAX_STEPS).filter(|at| {
            is_assigned_before_use(source, variable, *at) && !is_redeclared(source, name, from..*at)
        });
        for at in uses {
            if client.contains(&at) {
                return true;
            }
            let statement = whole_statement(source, at);
            let equals = (statement.start..at).find(|at| matches!(source.at(*at), "=" | ":="));
            let target = equals.and_then(|equals| first_variable(source, statement.start..equals));
            pending.extend(target.map(|target| (target, statement.end)));
        }
    }
    false
}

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
            if seen.len() < MAX_STEPS && seen.insert(variable) {
                let uses =
                    source.occurrences(source.at(variable)).iter().take(MAX_STEPS * MAX_STEPS);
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

/// Returns the statement around `token`, with all the calls and literals that contain the token.
fn whole_statement(source: &Source, token: usize) -> Tokens {
    let is_block = |open: usize| {
        source.at(open) == "{"
            && match source.dialect {
                Dialect::Python | Dialect::Yaml => false,
                Dialect::Go => !source.touches_next(open.saturating_sub(1)),
                Dialect::Java | Dialect::JavaScript | Dialect::Php => {
                    !matches!(source.before(open, 1), "(" | "[" | "," | ":" | "=")
                }
            }
    };
    let mut outermost = token;
    while let Some(open) = source.parent(outermost).filter(|open| !is_block(*open)) {
        outermost = open;
    }
    let statement = source.statement(outermost);
    // The first statement of a Python block would otherwise include the line with the colon.
    if source.dialect == Dialect::Python { source.head(token)..statement.end } else { statement }
}

/// Returns the variable that a statement with these first `tokens` assigns to or changes.
fn first_variable(source: &Source, mut tokens: Tokens) -> Option<usize> {
    if source.at(tokens.start) == "return" {
        return None;
    }
    tokens.find(|at| {
        source.kind(*at) == Some(Kind::Word)
            && !matches!(source.at(*at), "self" | "this")
            && matches!(source.at(at + 1), "=" | ":=" | "," | "." | ":")
    })
}
