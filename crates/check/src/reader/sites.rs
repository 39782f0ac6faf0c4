//! Finds the locks of one library in a text, and the places where their options are written.

use std::collections::BTreeSet;

use locksim_params::library::syntax::{
    ConfigSyntax, Dialect, LockScope, LockSyntax, OptionSyntax, Site,
};

use super::go_context::derives_from;
use super::source::{Call, Kind, Source, Tokens, unquote};

/// The number of calls of one name that are examined.
const MAX_CALLS: usize = 2_000;

/// The code that creates and configures one lock.
#[derive(Clone, Debug)]
pub struct LockSite {
    /// The call that creates the lock, or `None` in an excerpt that has only options.
    pub call: Option<Call>,
    /// The token that identifies the lock.
    pub name: usize,
    /// The code whose options belong to this lock.
    pub scope: Tokens,
    /// Whether the call may have options that the text does not show, as with `**kwargs`.
    pub has_hidden_options: bool,
    /// The token before which an argument that the text does not show may override an option. Of Go's
    /// functional options, the last one counts.
    pub overridable_until: usize,
    /// Whether there is no lock unless a switch turns it on.
    needs_switch: bool,
}

impl LockSite {
    /// Returns whether the method at `name` is called on this lock's client, with its key.
    pub fn has_key_of(&self, source: &Source, name: usize) -> bool {
        let client = receiver(source, name).map_or("", |at| source.at(at)).to_lowercase();
        let is_same_client = || {
            client.contains("redis")
                || source
                    .line_around(self.name)
                    .any(|at| at < self.name && source.at(at).eq_ignore_ascii_case(&client))
                || receiver(source, self.name)
                    .is_some_and(|at| declarations(source, at).contains(&format!("{client}.")))
        };
        source
            .split(name + 1)
            .iter()
            .take(2)
            .any(|argument| Some(source.slice(argument)) == self.key(source))
            && is_same_client()
    }

    /// Returns whether `token` is part of this lock's call, or of the latest value of its receiver or
    /// its last argument.
    pub fn is_built_from(&self, source: &Source, token: usize) -> bool {
        let last = self
            .call
            .as_ref()
            .and_then(|call| call.arguments.last())
            .map(|argument| argument.start);
        self.scope.contains(&token)
            || receiver(source, self.name).into_iter().chain(last).any(|name| {
                let mut uses = source.occurrences(source.at(name)).iter().take(MAX_CALLS / 10);
                let assignment = uses.rfind(|at| **at < name && source.at(**at + 1) == "=");
                name == token
                    || assignment.is_some_and(|at| source.expression(at + 2).contains(&token))
            })
    }

    /// Returns the argument that names the lock.
    pub fn key<'a>(&self, source: &Source<'a>) -> Option<&'a str> {
        let call = self.call.as_ref()?;
        // A Go client takes a context or the name of the command first.
        let index = usize::from(source.dialect == Dialect::Go && call.arguments.len() > 3);
        Some(source.slice(call.arguments.get(index)?))
    }

    /// Returns the name of the variable or field to which this lock is assigned.
    pub fn target(&self, source: &Source) -> Option<usize> {
        const MAX_DISTANCE: usize = 12;
        let call = &self.call.as_ref()?.tokens;
        if source.at(call.end) == "as" {
            Some(call.end + 1)
        } else {
            let earlier = (call.start.saturating_sub(MAX_DISTANCE)..call.start).rev();
            let mut statement = earlier.take_while(|at| !source.starts_statement(at + 1));
            let equals = statement.find(|at| matches!(source.at(*at), "=" | ":="))?;
            let colon = (equals.saturating_sub(4)..equals)
                .find(|at| source.at(*at) == ":" && source.line(*at) == source.line(equals));
            colon.unwrap_or(equals).checked_sub(1)
        }
    }

    /// Returns the variable or field that holds this lock and nothing else.
    pub fn variable<'a>(&self, source: &Source<'a>) -> Option<&'a str> {
        let name = self.target(source)?;
        let is_assignment =
            |at: &usize| matches!(source.at(at + 1), "=" | ":=") || source.before(*at, 1) == "as";
        let mut others = source.occurrences(source.at(name)).iter().filter(|at| **at != name);
        if others.any(is_assignment) {
            return None;
        }
        Some(source.at(name))
    }
}

/// One place where an option is written.
#[derive(Clone, Debug)]
pub struct Occurrence {
    pub option: &'static OptionSyntax,
    /// The code to highlight.
    pub tokens: Tokens,
    /// The expression of the value. It is empty if the value is not in the text.
    pub value: Tokens,
    /// Whether the option is known to apply to a lock if it is within that lock's scope.
    pub is_certain: bool,
}

impl Occurrence {
    fn certain(option: &'static OptionSyntax, tokens: Tokens, value: Tokens) -> Occurrence {
        Occurrence { option, tokens, value, is_certain: true }
    }
}

/// Returns up to `limit` locks, in the order of the text.
pub fn find_locks(source: &Source, syntax: &'static ConfigSyntax, limit: usize) -> Vec<LockSite> {
    let mut locks: Vec<LockSite> = Vec::new();
    for lock in syntax.locks {
        let receivers = variables_from(source, lock.receivers);
        let calls = source.calls(lock.call).take(MAX_CALLS);
        let matching = calls.filter(|call| creates_lock(source, lock, &receivers, call));
        locks.extend(matching.take(limit).map(|call| lock_site(source, lock, call)));
    }
    locks.sort_by_key(|lock| lock.name);
    locks.dedup_by_key(|lock| lock.name);
    locks.truncate(limit);

    if syntax.is_command {
        locks.extend(find_commands(source, syntax, limit));
        locks.sort_by_key(|lock| lock.name);
    } else if locks.is_empty() {
        locks = find_excerpts(source, syntax, limit);
    }
    without_disabled(source, syntax, locks)
}

/// Returns whether `call` creates `lock`. `receivers` are the variables on which it may be called.
fn creates_lock(
    source: &Source,
    lock: &LockSyntax,
    receivers: &BTreeSet<&str>,
    call: &Call,
) -> bool {
    let is_declaration =
        matches!(source.before(call.tokens.start, 1), "function" | "class" | "interface");
    if is_declaration || !lock.arguments.contains(&call.arguments.len()) {
        return false;
    }

    let receiver = call.tokens.start.saturating_sub(2);
    let factory = source.partner(receiver).map_or("", |open| source.before(open, 1));
    let has_right_receiver = lock.receivers.is_empty()
        || receivers.contains(source.at(receiver))
        || lock.receivers.contains(&factory);
    has_right_receiver && has_evidence(source, lock, call)
}

/// Returns up to `limit` locks that are bare `SET … NX` commands.
fn find_commands(source: &Source, syntax: &ConfigSyntax, limit: usize) -> Vec<LockSite> {
    let words = syntax.excerpt_markers.iter().flat_map(|word| source.occurrences(word)).copied();
    words
        .filter(|at| is_in_set_nx(source, *at))
        .take(limit)
        .map(|name| LockSite {
            call: None,
            name,
            scope: source.line_around(name),
            has_hidden_options: false,
            overridable_until: 0,
            needs_switch: false,
        })
        .collect()
}

/// Returns up to `limit` locks of which the text has only options, at most one for each document.
fn find_excerpts(source: &Source, syntax: &ConfigSyntax, limit: usize) -> Vec<LockSite> {
    let markers = syntax.excerpt_markers.iter().flat_map(|marker| source.qualified(marker));
    // A name alone may be prose, or a question about the library.
    let is_code = |at: &usize| {
        source.kind(*at) == Some(Kind::Flag) || [":", "=", "("].contains(&source.at(at + 1))
    };
    let mut names: Vec<usize> = markers.filter(is_code).collect();
    names.sort_unstable();

    let excerpts = source.documents().into_iter().filter_map(|scope| {
        let name = *names.get(names.partition_point(|at| *at < scope.start))?;
        if !scope.contains(&name) {
            return None;
        }
        // This is a YAML merge key.
        let has_hidden_options = source.slice(&scope).contains("<<:");
        Some(LockSite {
            call: None,
            name,
            scope,
            has_hidden_options,
            overridable_until: 0,
            needs_switch: false,
        })
    });
    excerpts.take(limit).collect()
}

/// Returns whether a token is a word of a bare `SET … NX` command, as it is typed into `redis-cli`.
fn is_in_set_nx(source: &Source, token: usize) -> bool {
    let line = source.line_around(token);
    let is_word =
        |at: usize, word| source.at(at).eq_ignore_ascii_case(word) && source.at(at + 1) != "(";
    source.kind(token) == Some(Kind::Word)
        && (line.start..token).any(|at| is_word(at, "set"))
        && line.into_iter().any(|at| is_word(at, "nx"))
}

/// Returns the name of the variable or function on which the method at `name` is called.
fn receiver(source: &Source, name: usize) -> Option<usize> {
    if !matches!(source.before(name, 1), "." | "?.") {
        return None;
    }
    let last = name.checked_sub(2)?;
    source.partner(last).map_or(Some(last), |open| open.checked_sub(1))
}

/// Returns the lines that declare or assign the name at `used_at`, in compact form.
pub fn declarations(source: &Source, used_at: usize) -> String {
    const MAX_OCCURRENCES: usize = 40;
    let others = source.occurrences(source.at(used_at)).iter().take(MAX_OCCURRENCES);
    let declares = |at: &&usize| {
        let has_type =
            source.kind(at.saturating_sub(1)) == Some(Kind::Word) && source.at(**at + 1) != ".";
        **at != used_at && (has_type || matches!(source.at(**at + 1), "=" | ":=" | ":"))
    };
    others.filter(declares).map(|at| source.compact(source.line_around(*at)) + ";").collect()
}

/// Returns whether a call belongs to the library of `lock`. Only the call itself and the
/// declarations of its receiver and its options count, so that other code cannot hide or fake it.
fn has_evidence(source: &Source, lock: &LockSyntax, call: &Call) -> bool {
    let name = call.tokens.start;
    let mut context = source.compact(source.line_around(name).start..name + 2);
    if call.arguments.first().is_some_and(|first| source.at(first.start) == "[") {
        context.push('[');
    }
    // The first argument of a method is the lock's name, which may be any word.
    for argument in call.arguments.iter().skip(usize::from(source.at(name + 1) == "(")).take(12) {
        context += &format!(",{}", source.compact(argument.clone()));
        if argument.len() == 1 && source.kind(argument.start) == Some(Kind::Word) {
            context += &declarations(source, argument.start);
        }
    }
    if let Some(receiver) = receiver(source, name) {
        context += &declarations(source, receiver);
    }

    let has = |words: &[&str]| words.iter().any(|word| context.contains(word));
    (lock.evidence.is_empty() || has(lock.evidence)) && !has(lock.foreign)
}

/// One place where the text names an option that turns a lock on or off.
struct Switch {
    /// The token of the option's name.
    name: usize,
    value: SwitchValue,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum SwitchValue {
    False,
    /// Any other scalar, which may turn the lock on.
    MaybeTrue,
    /// No scalar follows, as when the name introduces a mapping or its address is taken.
    Absent,
}

impl Switch {
    fn at(source: &Source, name: usize) -> Switch {
        let is_scalar = |&value: &usize| {
            source.kind(name) == Some(Kind::Flag)
                || (!source.starts_line(value) && source.at(value) != "{")
        };
        let value = match entry_value(source, name).map(|tokens| tokens.start).filter(is_scalar) {
            Some(at) if unquote(source.at(at)).eq_ignore_ascii_case("false") => SwitchValue::False,
            Some(_) => SwitchValue::MaybeTrue,
            None => SwitchValue::Absent,
        };
        Switch { name, value }
    }
}

/// What the switches within the scope of one lock say.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum SwitchState {
    Unset,
    On,
    Off,
    Contradictory,
}

impl SwitchState {
    fn of(lock: &LockSite, switches: &[Switch]) -> SwitchState {
        let has = |value| {
            switches.iter().any(|switch| switch.value == value && lock.scope.contains(&switch.name))
        };
        match (has(SwitchValue::MaybeTrue), has(SwitchValue::False)) {
            (false, false) => SwitchState::Unset,
            (true, false) => SwitchState::On,
            (false, true) => SwitchState::Off,
            (true, true) => SwitchState::Contradictory,
        }
    }
}

/// Removes each lock that is turned off, or not turned on, unless other code may turn it on.
fn without_disabled(
    source: &Source,
    syntax: &ConfigSyntax,
    mut locks: Vec<LockSite>,
) -> Vec<LockSite> {
    let names = syntax.switches.iter().flat_map(|name| source.occurrences(name));
    let switches: Vec<Switch> = names.map(|&name| Switch::at(source, name)).collect();
    // Any use of the field may set it, such as binding its address to a flag.
    let is_enabled_later = switches.iter().any(|switch| {
        switch.value != SwitchValue::False
            && source.before(switch.name, 1) == "."
            && source.at(switch.name + 1) != "."
            && !locks.iter().any(|lock| lock.scope.contains(&switch.name))
    });
    locks.retain_mut(|lock| match SwitchState::of(lock, &switches) {
        SwitchState::On => true,
        SwitchState::Off => is_enabled_later,
        SwitchState::Unset => is_enabled_later || !lock.needs_switch,
        SwitchState::Contradictory => {
            // One document describes several processes, and does not show whose options are whose.
            if lock.call.is_none() {
                lock.scope = lock.name..lock.name;
            }
            true
        }
    });
    locks
}

fn lock_site(source: &Source, lock: &LockSyntax, call: Call) -> LockSite {
    let name = call.tokens.start;
    let is_spread = |argument: &Tokens| {
        let first = source.at(argument.start);
        matches!(first, "..." | "**") || (first == "*" && source.dialect == Dialect::Python)
    };
    let is_unknown_option = |argument: &Tokens| {
        lock.option_prefix.is_some_and(|prefix| !source.slice(argument).starts_with(prefix))
    };
    // The package may be imported under another name.
    let is_renamed = call.arguments.iter().skip(1).all(is_unknown_option);
    let may_override = |argument: &&Tokens| {
        let is_option = is_renamed && source.at(argument.start + 2).starts_with("With");
        is_unknown_option(argument) && !is_option
    };
    LockSite {
        name,
        overridable_until: call
            .arguments
            .iter()
            .skip(1)
            .rfind(may_override)
            .map_or(0, |argument| argument.end),
        scope: match lock.scope {
            LockScope::Arguments => call.tokens.clone(),
            LockScope::Annotations => source.annotations(name),
            LockScope::Statement => source.statement(name),
        },
        has_hidden_options: call.arguments.iter().any(is_spread)
            || call.arguments.iter().skip(1).any(is_unknown_option),
        needs_switch: lock.needs_switch,
        call: Some(call),
    }
}

/// Returns the variables that are declared with one of these types, or assigned from one of these
/// methods.
fn variables_from<'a>(source: &Source<'a>, origins: &[&str]) -> BTreeSet<&'a str> {
    const MAX_DISTANCE: usize = 8;
    let occurrences = origins.iter().flat_map(|origin| source.occurrences(origin));
    occurrences
        .filter_map(|&at| match (source.before(at, 1), source.at(at + 1)) {
            (_, "(") => {
                let mut earlier = (at.saturating_sub(MAX_DISTANCE)..at).rev();
                let symbol = earlier.find(|token| matches!(source.at(*token), "=" | ";" | "{"))?;
                if source.at(symbol) == "=" { Some(source.before(symbol, 1)) } else { None }
            }
            (":", _) => Some(source.before(at, 2)),
            (_, name) if source.kind(at + 1) == Some(Kind::Word) => Some(name),
            _ => None,
        })
        .collect()
}

/// Returns all places where the library's options are written.
pub fn find_options(source: &Source, syntax: &'static ConfigSyntax) -> Vec<Occurrence> {
    let options = syntax.all_options().filter(|option| {
        !source.mentions(option.unless)
            && (option.requires.is_empty() || source.mentions(option.requires))
    });
    options
        .flat_map(|option| {
            option.sites.iter().flat_map(move |site| find_site(source, option, *site))
        })
        .collect()
}

fn find_site(source: &Source, option: &'static OptionSyntax, site: Site) -> Vec<Occurrence> {
    let at = |tokens: Tokens, value: Tokens| Occurrence::certain(option, tokens, value);
    let entries_named = |name: &'static str| {
        source.occurrences(name).iter().filter_map(|&key| {
            let value = entry_value(source, key)?;
            Some(at(key..value.end, value))
        })
    };
    let entries_with = |name: &'static str, is_match: &dyn Fn(&str) -> bool| {
        entries_named(name).filter(|entry| is_match(unquote(source.slice(&entry.value)))).collect()
    };
    let in_calls = |call: &'static str, find: &dyn Fn(Call) -> Option<Occurrence>| {
        source.calls(call).filter_map(find).collect()
    };
    let presence = |call: Call| at(call.tokens.start..call.tokens.start + 1, 0..0);
    match site {
        Site::Named(name) => entries_named(name).collect(),
        Site::TopLevel(name) => entries_named(name)
            .filter(|entry| source.parent_key(entry.tokens.start).is_none())
            .collect(),
        Site::Entry { name, parents } => {
            let nested = |entry: Occurrence| {
                let parent = source.parent_key(entry.tokens.start)?;
                Some(Occurrence {
                    is_certain: parents.is_empty() || parents.contains(&parent),
                    ..entry
                })
            };
            entries_named(name).filter_map(nested).collect()
        }
        Site::Argument(call) => {
            find_site(source, option, Site::Positional { call, index: 0, count: None })
        }
        Site::Positional { call, index, count } => in_calls(call, &|call| {
            let value = call.arguments.get(index)?;
            let has_wrong_count = count.is_some_and(|count| count != call.arguments.len());
            if has_wrong_count || is_keyword_argument(source, option, value.start) {
                return None;
            }
            Some(at(value.clone(), value.clone()))
        }),
        Site::Keyword { call, name } => in_calls(call, &|call| {
            let argument = call
                .arguments
                .iter()
                .find(|argument| source.at(argument.start) == name && argument.len() > 1)?;
            entry_value(source, argument.start)
                .map(|_| at(argument.clone(), argument.start + 2..argument.end))
        }),
        Site::Property { call, index, count } => in_calls(call, &|call| {
            if call.arguments.len() != count {
                return None;
            }
            find_property(source, option, call.arguments.get(index)?)
        }),
        Site::Mention(name) => {
            source.qualified(name).map(|name| at(name..name + 1, 0..0)).collect()
        }
        Site::Pair { name, value } => entries_with(name, &|text| text == value),
        Site::PairExcept { name, except } => entries_with(name, &|text| text != except),
        Site::Enabled(name) => entries_with(name, &|text| {
            ["true", "yes", "on", "1"].iter().any(|word| text.eq_ignore_ascii_case(word))
        }),
        Site::NotPositive(name) => {
            entries_with(name, &|text| text.parse().is_ok_and(|number: i64| number <= 0))
        }
        Site::Annotation { name, around, without } => {
            let annotations = source.occurrences(name).iter().take(MAX_CALLS / 10);
            let surrounds = |name: &&usize| {
                let code = source.annotated_method(**name);
                source.before(**name, 1) == "@"
                    && !source.compact(**name..source.next(**name + 1)).contains(without)
                    && source.qualified(around).any(|call| code.contains(&call))
            };
            annotations.filter(surrounds).map(|&name| at(name..name + 1, 0..0)).collect()
        }
        Site::AfterWord(word) => find_after_word(source, option, word),
        Site::Call(call) => in_calls(call, &|call| Some(presence(call))),
        Site::CallWithout { call, without } => in_calls(call, &|call| {
            let mut arguments =
                call.arguments.iter().map(|argument| source.compact(argument.clone()));
            let has_evidence = arguments.any(|argument| argument.ends_with(without));
            if has_evidence { None } else { Some(presence(call)) }
        }),
        Site::CallWithResultOf { call, origins } => in_calls(call, &|call| {
            if derives_from(source, call.arguments.first()?, origins) {
                Some(presence(call))
            } else {
                None
            }
        }),
        Site::EmptyCall(call) => in_calls(call, &|call| {
            if call.arguments.is_empty() { Some(presence(call)) } else { None }
        }),
    }
}

/// Returns the place where the argument `object` sets `option`, or may set it out of sight.
fn find_property(
    source: &Source,
    option: &'static OptionSyntax,
    object: &Tokens,
) -> Option<Occurrence> {
    let without_value = |tokens: Tokens| Occurrence::certain(option, tokens, 0..0);
    let is_literal = source.at(object.start) == "{" && source.next(object.start) == object.end;
    if !is_literal {
        return Some(without_value(object.clone()));
    }

    // Later properties override earlier ones, including those of a spread object.
    for property in source.split(object.start).into_iter().rev() {
        let name = unquote(source.at(property.start));
        if name == "..." {
            return Some(without_value(property));
        }
        if name == option.name {
            let value = if property.len() == 1 { 0..0 } else { property.start + 2..property.end };
            return Some(Occurrence::certain(option, property, value));
        }
    }
    None
}

/// Returns the places where the value of `option` is the argument after `word`.
fn find_after_word(source: &Source, option: &'static OptionSyntax, word: &str) -> Vec<Occurrence> {
    let literals = [word, &word.to_lowercase()].map(|word| source.occurrences(word)).concat();
    if source.dialect == Dialect::Yaml {
        let words = literals.into_iter().filter(|word| is_in_set_nx(source, *word));
        let values = words.map(|word| source.command_argument(word + 1));
        return values
            .map(|value| Occurrence::certain(option, value.start - 1..value.end, value))
            .collect();
    }

    let quoted = literals.into_iter().filter(|word| source.kind(*word) == Some(Kind::Text));
    // The word is often given a name, such as `SET_WITH_EXPIRE_TIME`.
    let uses = quoted.take(MAX_CALLS / 10).flat_map(|word| {
        if source.before(word, 1) == "=" {
            source.occurrences(source.before(word, 2)).to_vec()
        } else {
            vec![word]
        }
    });
    let is_argument = |word: &usize| source.at(word + 1) == "," && source.before(*word, 1) != ":";
    let values = uses.filter(is_argument).take(MAX_CALLS).map(|word| source.expression(word + 2));
    values.map(|value| Occurrence::certain(option, value.clone(), value)).collect()
}

/// Returns whether the argument at `start` is known to be passed by name. Outside Python,
/// `name = value` is an assignment, whose value is passed by position.
fn is_keyword_argument(source: &Source, option: &OptionSyntax, start: usize) -> bool {
    let is_own =
        |site: &Site| matches!(site, Site::Keyword { name, .. } if *name == source.at(start));
    match source.at(start + 1) {
        "=" => source.dialect == Dialect::Python,
        ":" => option.sites.iter().any(is_own),
        _ => false,
    }
}

/// Returns the value of `name: value`, `name = value` or `--name value`. It is empty if the name
/// introduces a mapping, as in a schema or a reference to another value.
pub fn entry_value(source: &Source, name: usize) -> Option<Tokens> {
    let has_separator = matches!(source.at(name + 1), ":" | "=");
    let start = name + 1 + usize::from(has_separator);
    if source.kind(name) == Some(Kind::Flag) {
        return Some(source.command_argument(start));
    }
    if !has_separator {
        return None;
    }

    let is_mapping = source.dialect == Dialect::Yaml
        && ((source.starts_line(start) && source.at(start + 1) == ":")
            || (source.at(start) == "{" && source.at(start + 2) == ":"));
    Some(if is_mapping { start..start } else { source.expression(start) })
}
