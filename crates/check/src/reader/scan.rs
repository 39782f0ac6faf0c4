//! Attributes the options in a text to its locks.

mod readings;

use locksim_params::library::syntax::{ConfigSyntax, Dialect, Reach, Unmodeled, ValueSyntax};
use locksim_params::{CONNECTION_KEYS, Key, Keyword as _, schema};
pub(super) use readings::to_url_value;

use super::constants::{Origin, is_redeclared};
use super::evaluate::{evaluate, parse_number};
use super::flow::reaches_lock;
use super::lock::{FoundLock, LockKind, Reading, Role};
use super::sites::{LockSite, Occurrence, declarations, find_locks, find_options};
use super::source::{Kind, LexerRules, Source, file_dialect};
use super::values::{OptionValue, bare_unit, interpret};
use crate::query::{KeySet, KeywordSet, UNKNOWN};

/// The largest number of locks in one text.
pub const MAX_LOCKS: usize = 100;

/// The number of places in which a setting may be written before it counts as unknown.
const MAX_OCCURRENCES: usize = 8;

/// The number of method calls whose argument is evaluated to rule out that they are made on a lock.
/// Any further call may be.
const MAX_EVALUATIONS: usize = 200;

/// The locks and options of one library in a text.
pub(super) struct Scan<'a> {
    pub source: Source<'a>,
    pub locks: Vec<LockSite>,
    kind: LockKind,
    /// The number of clients that the text creates.
    client_count: usize,
    /// The number of connections that the text creates.
    connection_count: usize,
    /// Each option, with the lock that it belongs to.
    options: Vec<(Occurrence, Option<usize>)>,
}

impl<'a> Scan<'a> {
    /// Scans `text`, or returns `None` if it has no lock of this kind.
    pub fn new(text: &'a str, kind: LockKind) -> Option<Scan<'a>> {
        let syntax = kind.syntax;
        // Tokenizing takes much longer than these searches.
        let mut names =
            syntax.locks.iter().map(|lock| lock.call).chain(syntax.excerpt_markers.iter().copied());
        if !names.any(|name| has_word(text, name)) {
            return None;
        }
        let file = file_dialect(text);
        if file.is_some_and(|dialect| dialect != lexer_rules(text, syntax).dialect) {
            return None;
        }

        let source = tokenize(text, syntax);
        let count = |calls: &[&str]| calls.iter().flat_map(|call| source.calls(call)).count();
        let client_count = count(syntax.clients);
        let connection_count = count(syntax.connections);
        let locks = find_locks(&source, syntax, MAX_LOCKS + 1);
        let mut scan =
            Scan { source, locks, kind, client_count, connection_count, options: Vec::new() };
        if scan.locks.is_empty() || (file.is_some() && !scan.names_package()) {
            return None;
        }

        let options = find_options(&scan.source, syntax);
        // Without a call, only values make a lock. A schema or a type has the names alone.
        let source = &scan.source;
        let has_value = |option: &Occurrence| {
            let is_decisive = file.is_none() || option.option.key == Some(&schema::LEASE);
            let accepts_any_value = file.is_none() || kind.is_default_lease(option.option.name);
            (accepts_any_value && !option.value.is_empty())
                || (is_decisive && interpret(source, option).is_some())
        };
        scan.locks.retain(|lock| {
            let is_method_with_arguments = source.at(lock.name + 1) == "("
                && source.before(lock.name, 1) == "."
                && source.at(lock.name + 2) != ")";
            let is_switched_on =
                source.kind(lock.name) == Some(Kind::Flag) || source.at(lock.name + 2) == "true";
            lock.call.is_some()
                || is_method_with_arguments
                || (is_switched_on && file.is_none())
                || options
                    .iter()
                    .filter(|option| lock.scope.contains(&option.tokens.start))
                    .take(MAX_EVALUATIONS)
                    .any(has_value)
        });

        scan.attribute(options);
        Some(scan)
    }

    fn names_package(&self) -> bool {
        let package = self.kind.syntax.package;
        package.is_empty() || self.source.mentions(package)
    }

    /// Records the locks that each option belongs to.
    fn attribute(&mut self, options: Vec<Occurrence>) {
        let source = &self.source;
        let locks = &self.locks;
        let variables: Vec<Option<&str>> = locks.iter().map(|lock| lock.variable(source)).collect();
        let targets: Vec<&str> =
            locks.iter().filter_map(|lock| Some(source.at(lock.target(source)?))).collect();
        let mut evaluations = 0..MAX_EVALUATIONS;
        let mut searches = 0..MAX_LOCKS * 10;
        let all = |owns: &dyn Fn(&LockSite) -> bool| {
            (0..locks.len()).filter(|index| owns(&locks[*index])).map(Some).collect()
        };

        for option in options {
            let at = option.tokens.start;
            let method = if option.value.is_empty() {
                at
            } else {
                source.parent(at).unwrap_or(at).saturating_sub(1)
            };
            let owners: Vec<Option<usize>> = match option.option.reach {
                Reach::Method | Reach::SameKey | Reach::Factory if searches.next().is_none() => {
                    vec![None]
                }
                Reach::Method => {
                    let code = source.annotated_method(method);
                    all(&|lock| lock.call.is_none() || code.contains(&lock.name))
                }
                Reach::SameKey => all(&|lock| lock.has_key_of(source, method)),
                Reach::Factory => all(&|lock| lock.is_built_from(source, at)),
                Reach::Receiver => {
                    let receiver = source.before(method, 2);
                    let owner = locks.iter().zip(&variables).rposition(|(lock, variable)| {
                        lock.name == method
                            || lock.scope.end + 1 == method
                            || (lock.name < method && *variable == Some(receiver))
                    });
                    // Lists have an `extend()` too, which does not take a duration.
                    let argument = || source.split(method + 1).into_iter().next();
                    let may_be_lock = owner.is_some()
                        || (option.option.key.is_some() && !option.value.is_empty())
                        || targets.contains(&receiver)
                        || names_lock(receiver)
                        || evaluations.next().is_none()
                        || argument().and_then(|argument| evaluate(source, argument)).is_some();
                    if may_be_lock { vec![owner] } else { Vec::new() }
                }
                Reach::None | Reach::SoleLock | Reach::AllLocks => {
                    if option.is_certain {
                        let around =
                            (0..locks.len()).filter(|index| locks[*index].scope.contains(&at));
                        vec![around.min_by_key(|index| locks[*index].scope.len())]
                    } else {
                        vec![None]
                    }
                }
            };
            self.options.extend(owners.into_iter().map(|owner| (option.clone(), owner)));
        }
    }

    /// Returns whether nothing marks the code at `site` as a lock.
    fn is_ambiguous(&self, ordinal: usize) -> bool {
        const NEARBY_TOKENS: usize = 60;
        let site = &self.locks[ordinal];
        if self.kind.syntax.is_command {
            let is_pasted = self.source.at(site.scope.start).eq_ignore_ascii_case("set");
            return !(is_pasted || names_lock(self.source.slice(&site.scope)));
        }

        let usual = self.kind.syntax.usual_receivers;
        if let Some(library) = self.kind.library
            && !usual.is_empty()
        {
            return !usual.contains(&self.source.before(site.name, 2))
                && !self.source.mentions(&[library.spec().service.keyword()]);
        }

        let call = match &site.call {
            Some(call) if self.kind.library.is_none() => call,
            Some(_) => return !self.names_package() && self.source.dialect == Dialect::Go,
            None => return !self.names_package(),
        };
        let before = site.name.saturating_sub(NEARBY_TOKENS)..call.tokens.end;
        let nearby = before.clone().any(|at| names_lock(self.source.at(at)));
        let acquires = self.source.compact(before).contains("acquire");
        let mut arguments = call
            .arguments
            .iter()
            .take(2)
            .map(|argument| declarations(&self.source, argument.end - 1));
        let has_release = self.claims(ordinal, &schema::RELEASE).iter().any(|(release, _)| {
            let at = release.tokens.start;
            let between = at.min(site.name)..at.max(site.name);
            acquires
                || site
                    .key(&self.source)
                    .is_none_or(|key| !is_redeclared(&self.source, key, between))
        });
        !(has_release || nearby || arguments.any(|code| names_lock(&code)))
    }

    /// Returns the options within the scope of a lock, or with `None`, those outside all scopes.
    fn options_of(&self, owner: Option<usize>) -> impl Iterator<Item = &Occurrence> {
        self.options.iter().filter(move |(_, lock)| *lock == owner).map(|(found, _)| found)
    }

    /// Returns the options that decide the setting `key` of a lock, each with its reading. The
    /// lock's own options hide all others.
    pub fn claims(&self, lock: usize, key: &Key) -> Vec<(&Occurrence, Reading)> {
        let mut own = self.claims_of(Some(lock), key);

        // In an excerpt, everything is in scope, but a default still yields to a specific option.
        let is_specific = |found: &Occurrence| found.option.reach != Reach::AllLocks;
        if own.iter().any(|(found, _)| is_specific(found)) && self.locks[lock].call.is_none() {
            own.retain(|(found, _)| is_specific(found));
        }

        let names: Vec<&str> = own.iter().map(|(found, _)| found.option.name).collect();
        own.retain(|(found, _)| !found.option.yields_to.iter().any(|name| names.contains(name)));

        // An option that sets no limit leaves that to the others.
        let is_auto = |reading: &Reading| reading.value.as_deref() == Some("auto");
        if let Some((_, limit)) = own.iter().find(|(_, reading)| !is_auto(reading)) {
            let name = limit.name;
            own.retain(|(_, reading)| !is_auto(reading) || reading.name == name);
        }

        if own.is_empty() { self.claims_of(None, key) } else { own }
    }

    /// Returns the options that set `key` within the scope of a lock, or with `None`, outside all
    /// scopes. Each comes with its reading.
    fn claims_of(&self, owner: Option<usize>, key: &Key) -> Vec<(&Occurrence, Reading)> {
        let is_about_key = |found: &&Occurrence| {
            let others = [found.option.implies, found.option.if_unset];
            found.option.key == Some(key)
                || others.into_iter().flatten().any(|(other, _)| other == key)
        };
        let candidates = self
            .options_of(owner)
            .filter(is_about_key)
            .filter(|found| owner.is_some() || self.may_apply(found));

        let mut claims = Vec::new();
        for found in candidates.take(MAX_OCCURRENCES + 1) {
            let applies = match owner {
                Some(lock) => {
                    found.value.is_empty()
                        || found.tokens.start >= self.locks[lock].overridable_until
                }
                None => self.reaches(found),
            };
            for reading in self.readings(found, applies) {
                if reading.key == Some(key) {
                    claims.push((found, reading));
                }
            }
        }
        claims
    }

    /// Returns whether an option outside all scopes is known to apply to the text's locks.
    fn reaches(&self, occurrence: &Occurrence) -> bool {
        occurrence.is_certain
            && match occurrence.option.reach {
                Reach::None | Reach::Receiver | Reach::Method | Reach::SameKey | Reach::Factory => {
                    false
                }
                Reach::SoleLock => self.locks.len() == 1,
                Reach::AllLocks
                    if occurrence.option.key.is_some_and(|key| CONNECTION_KEYS.contains(&key)) =>
                {
                    self.connection_count <= 1
                }
                Reach::AllLocks => self.client_count <= 1,
            }
    }

    /// Returns whether an option outside all scopes could apply to one of the text's locks. An
    /// argument of a call that has the name of a lock, but is not one, cannot.
    fn may_apply(&self, occurrence: &Occurrence) -> bool {
        let start = occurrence.tokens.start;
        let enclosing = self.source.parent(start).map_or("", |open| self.source.before(open, 1));
        let is_lock_name = |name: &str| {
            self.kind.syntax.locks.iter().any(|lock| lock.call.rsplit('.').next() == Some(name))
        };
        !is_lock_name(enclosing) && !is_lock_name(self.source.at(start))
    }

    /// Returns whether the text names a client-wide option for `key` in a form that was not read.
    fn has_unread_option(&self, key: &Key) -> bool {
        let is_read = self.options.iter().any(|(found, _)| found.option.key == Some(key));
        let mut options = self
            .kind
            .syntax
            .all_options()
            .filter(|option| option.key == Some(key) && option.reach == Reach::AllLocks);
        !is_read
            && options.any(|option| {
                self.source
                    .occurrences(option.name)
                    .iter()
                    .any(|at| matches!(self.source.at(at + 1), ":" | "="))
            })
    }

    /// Returns whether an option has the name or the value of the lock's setting `key`.
    fn repeats_setting(&self, lock: usize, found: &Occurrence, key: &Key) -> bool {
        let source = &self.source;
        let value = |option| {
            interpret(source, option)
                .filter(|read| read.origin() != Origin::Fallback)
                .map(|read| read.value)
        };
        self.claims(lock, key).into_iter().any(|(setting, _)| {
            let is_same_code = source.slice(&setting.value) == source.slice(&found.value)
                && bare_unit(source, setting) == bare_unit(source, found);
            is_same_code || value(found).is_some() && value(found) == value(setting)
        })
    }

    fn has_client(&self) -> bool {
        let syntax = self.kind.syntax;
        self.client_count > 0
            || self.source.mentions(syntax.default_provider)
            || self.options.iter().any(|(found, _)| syntax.is_provider(found.option))
    }

    /// Returns the settings of the connection for which the text does not show that they are those of
    /// the lock's own client.
    fn untraced_connection_keys(&self, lock: usize) -> KeySet {
        let reaches = |token| reaches_lock(&self.source, token, &self.locks[lock]);
        let connections = self.kind.syntax.connections;
        let calls = connections.iter().flat_map(|name| self.source.calls(name));
        let has_own_connection = connections.is_empty()
            || calls.take(MAX_OCCURRENCES).any(|call| reaches(call.tokens.start));

        let is_traced = |key: &Key| match &self.claims(lock, key)[..] {
            [] => has_own_connection,
            claims => claims.iter().all(|(found, _)| reaches(found.tokens.start)),
        };
        CONNECTION_KEYS.into_iter().filter(|key| !is_traced(key)).collect()
    }

    fn defaults(&self) -> Option<Vec<Reading>> {
        let all = self.options.iter().map(|(found, _)| found);
        let shared =
            all.filter(|found| found.option.reach == Reach::AllLocks).take(MAX_OCCURRENCES);
        if shared.clone().any(|found| self.kind.is_default_lease(found.option.name)) {
            Some(shared.flat_map(|found| self.readings(found, self.reaches(found))).collect())
        } else if self.client_count > 0 {
            Some(Vec::new())
        } else {
            None
        }
    }

    fn role_of_excerpt(&self, readings: &[Reading], absent: KeySet) -> Role {
        let is_flag = |reading: &Reading| self.source.text[reading.span.clone()].starts_with("--");
        if readings.iter().any(|reading| self.kind.is_default_lease(reading.name)) {
            Role::Defaults
        } else if self.kind.syntax.switches.is_empty()
            || absent != KeySet::default()
            || !readings.iter().all(is_flag)
        {
            Role::Lock
        } else if readings.is_empty() {
            Role::Switch
        } else {
            Role::Flags
        }
    }

    /// Returns whether the hidden options of the lock at `site` may set `key`.
    fn may_hide(&self, site: &LockSite, key: &Key) -> bool {
        site.has_hidden_options
            && self.kind.syntax.all_options().any(|option| {
                option.key == Some(key)
                    && !matches!(option.value, ValueSyntax::Fixed(_) | ValueSyntax::Opaque(_))
            })
    }

    /// Returns whether the setting `key` usually keeps its default, or `None` if it cannot be made
    /// outside the text.
    fn is_usually_default(&self, key: &Key) -> Option<bool> {
        let external = self.kind.syntax.external.iter().filter(|setting| {
            setting.key == key
                && (setting.when.is_empty() || self.source.mentions(setting.when))
                && !self.source.mentions(setting.unless)
        });
        external.map(|setting| setting.is_usually_default).min()
    }

    /// Returns the reading of a lock's setting `key`, which is unknown if its options disagree.
    /// Returns `None` if no option sets it.
    fn combined_reading(&self, lock: usize, key: &Key) -> Option<Reading> {
        let mut claims = self.claims(lock, key);
        for (found, reading) in &mut claims {
            if let Some((other, value)) = found.option.if_same_as
                && self.repeats_setting(lock, found, other)
            {
                reading.value = Some(value.into());
                reading.remark.clear();
            }
        }
        let (_, first) = claims.first()?;

        // Two schedules add up, even if each has the same period.
        let max_claims = if key == &schema::EVERY { 1 } else { MAX_OCCURRENCES };
        let is_agreed = claims.len() <= max_claims
            && claims.iter().all(|(_, reading)| reading.value == first.value);
        if is_agreed {
            return Some(first.clone());
        }

        if let Some((_, unreadable)) = claims.iter().find(|(_, reading)| reading.value.is_none()) {
            return Some(Reading { fallback: None, ..unreadable.clone() });
        }
        Some(Reading {
            value: None,
            longest_gap: None,
            adds: None,
            remark: "the text sets it more than once".into(),
            ..first.clone()
        })
    }

    /// Returns the options of a lock that have no URL parameter and are not turned off.
    fn options_without_key(&self, lock: usize) -> Vec<&Occurrence> {
        // A method whose receiver is unclear may be called on any of the locks.
        let outside = self.options_of(None).filter(|found| {
            found.option.reach == Reach::AllLocks
                || (found.option.reach == Reach::Receiver && found.option.adds.is_some())
        });
        let is_on = |found: &&Occurrence| {
            interpret(&self.source, found)
                .is_none_or(|read| read.value != OptionValue::Keyword("off"))
        };
        let differs_from_setting = |found: &&Occurrence| {
            found.option.if_same_as.is_none_or(|(key, _)| {
                !self.claims(lock, key).is_empty() && !self.repeats_setting(lock, found, key)
            })
        };
        self.options_of(Some(lock))
            .chain(outside)
            .filter(|found| found.option.key.is_none())
            .take(MAX_OCCURRENCES)
            .filter(is_on)
            .filter(differs_from_setting)
            .collect()
    }

    /// Returns whether a job takes the lock in its own code, rather than through a library for
    /// scheduled jobs, and the text does not release it.
    fn lacks_release_by_job(&self, readings: &[Reading]) -> bool {
        let is_set = |key: &Key| readings.iter().any(|reading| reading.key == Some(key));
        let is_own_job = is_set(&schema::EVERY)
            && self.kind.library.is_none_or(|id| !id.default_params().workload.is_scheduled());
        is_own_job
            && !is_set(&schema::RELEASE)
            && !self.source.mentions(&["unlock(", "unlockasync("])
    }

    /// Returns whether the call at `site`, which has `readings`, waits without a time limit.
    fn waits_forever(&self, site: &LockSite, readings: &[Reading]) -> bool {
        let syntax = self.kind.syntax;
        if !syntax.all_options().any(|option| option.key == Some(&schema::MAX_WAIT)) {
            return self.source.mentions(syntax.blocking_calls)
                && !self.source.mentions(syntax.time_limits);
        }
        match readings.iter().find(|reading| reading.key == Some(&schema::MAX_WAIT)) {
            Some(limit) => limit.value.as_deref() == Some("auto"),
            None => site.call.is_some() && !self.may_hide(site, &schema::MAX_WAIT),
        }
    }

    /// Returns the `max-wait` of a call that has no option for it, unless it `waits_forever`.
    fn job_wait(&self, waits_forever: bool) -> Option<&'static str> {
        let syntax = self.kind.syntax;
        if waits_forever || syntax.blocking_calls.is_empty() {
            return None;
        }
        let source = &self.source;
        let calls = syntax.timed_calls.iter().flat_map(|name| source.calls(name));
        let mut limits = calls.filter_map(|call| Some(source.slice(call.arguments.first()?)));
        let tries_once = source.mentions(syntax.single_attempts)
            && limits.all(|limit| parse_number(limit) == Some(0.0));
        Some(if tries_once { "0" } else { UNKNOWN })
    }

    pub fn found_lock(&self, ordinal: usize) -> FoundLock {
        let site = &self.locks[ordinal];
        let mut readings = Vec::new();
        let mut absent = KeySet::default();
        let mut assumed = KeySet::default();
        for &key in schema::KEYS {
            if let Some(reading) = self.combined_reading(ordinal, key) {
                readings.push(reading);
            } else if self.may_hide(site, key) || self.has_unread_option(key) {
                absent = absent.with(key);
            } else {
                match self.is_usually_default(key) {
                    Some(true) => assumed = assumed.with(key),
                    Some(false) => absent = absent.with(key),
                    None => {}
                }
            }
        }

        let others = self.options_without_key(ordinal);
        readings.extend(others.iter().flat_map(|found| self.readings(found, true)));
        let added = others.iter().filter_map(|found| found.option.adds);
        // No stated value makes the library accept the text.
        let rejected = readings
            .iter()
            .filter_map(|reading| reading.adds)
            .filter(|feature| *feature == Unmodeled::RejectedSpelling);
        let mut unmodeled = KeywordSet::EMPTY.with(added.chain(rejected));
        if self.lacks_release_by_job(&readings) {
            unmodeled = unmodeled.with([Unmodeled::NoRelease]);
        }

        // Code that renews the lock by itself has its own interval.
        let is_renewal_unknown =
            match readings.iter().find(|reading| reading.key == Some(&schema::RENEW)) {
                Some(renew) => renew.value.is_none(),
                None => absent.contains(&schema::RENEW),
            };
        if is_renewal_unknown {
            absent = absent.with(&schema::INTERVAL);
        }

        readings.sort_by_key(|reading| reading.span.start);
        let waits_forever = self.waits_forever(site, &readings);
        let source = &self.source;
        let span = source.bytes(&(site.name..site.name + 1));
        let first_argument = site.call.as_ref().and_then(|call| call.arguments.first());
        let name = first_argument.map_or("", |argument| source.slice(argument));
        FoundLock {
            signature: [source.before(site.name, 2), name].join(" "),
            kind: self.kind,
            dialect: source.dialect,
            defaults: self.defaults(),
            has_client: self.has_client(),
            untraced: self.untraced_connection_keys(ordinal),
            waits_forever,
            job_wait: self.job_wait(waits_forever),
            contested: KeySet::default(),
            candidates: Vec::new(),
            role: if site.call.is_some() {
                Role::Lock
            } else {
                self.role_of_excerpt(&readings, absent)
            },
            lines: source.line(site.scope.start)
                ..=source.line(site.scope.end.saturating_sub(1).max(site.name)),
            assumed,
            unmodeled,
            comment: String::new(),
            is_ambiguous: self.is_ambiguous(ordinal),
            ordinal,
            line: source.line(site.name),
            span,
            readings,
            absent,
        }
        .without_unsupported_values()
    }
}

/// Returns whether `text` has `name`, other than as the beginning of a longer name.
pub(super) fn has_word(text: &str, name: &str) -> bool {
    // `contains` is several times faster than `split`, and most texts have no match.
    text.contains(name)
        && text.split(name).skip(1).any(|rest| !rest.starts_with(char::is_alphanumeric))
}

/// Returns whether `code` has a word such as "lock", which may be part of a longer name.
fn names_lock(code: &str) -> bool {
    let lowercase = code.to_ascii_lowercase();
    ["lock", "locks", "locked", "locker", "lockkey", "mutex", "leader"].iter().any(|word| {
        lowercase.match_indices(word).any(|(at, _)| {
            let is_new_word =
                code[at..].starts_with("Lo") || !lowercase[..at].ends_with(['b', 'c']);
            is_new_word && !code[at + word.len()..].starts_with(char::is_lowercase)
        })
    })
}

/// Splits `text` into the tokens of a library's language.
pub(super) fn tokenize<'a>(text: &'a str, syntax: &ConfigSyntax) -> Source<'a> {
    let mut source = Source::new(text, lexer_rules(text, syntax));
    syntax.clients.iter().for_each(|client| source.resolve_import(client));
    source
}

/// Returns the rules that decide what a comment and a string are in `text`.
fn lexer_rules(text: &str, syntax: &ConfigSyntax) -> LexerRules {
    const CODE: &[&str] = &["func ", ":=", "time.Second", "time.Minute", "Options{", "Config{"];
    let has = |markers: &[&str]| markers.iter().any(|marker| text.contains(marker));
    LexerRules {
        dialect: if has(syntax.yaml_markers) && !has(CODE) {
            Dialect::Yaml
        } else {
            syntax.dialect
        },
        has_flags: syntax.excerpt_markers.iter().any(|marker| marker.starts_with("--")),
    }
}
