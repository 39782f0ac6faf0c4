//! Follows a value through the variables of a text, to find out whether it ends up in a lock.
//!
//! A file can have several clients, and a lock can use one that is imported. This follows plain
//! assignments only, so that whatever it misses counts as a guess.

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
