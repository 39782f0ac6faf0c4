//! Maps a log line or a tool name to a lock and a symptom.

use locksim_model::ServiceKind;
use locksim_params::library::{LibraryId, LibrarySpec, SymptomId};
use locksim_params::{Keyword, Params, schema};
use locksim_view::text::service_name;

use super::form::lock_name;
use crate::query::{CheckQuery, default_lock};
use crate::symptoms::{VALIDATION_RULES, VARIABLE_PART, symptom_info};

/// Tools that the simulator does not model, and the lock service that each tool usually uses.
const OTHER_TOOLS: [(&str, Option<ServiceKind>); 19] = [
    ("kazoo", Some(ServiceKind::ZooKeeper)),
    ("jetcd", Some(ServiceKind::Etcd)),
    ("python-etcd3", Some(ServiceKind::Etcd)),
    ("Sidekiq", Some(ServiceKind::Redis)),
    ("Celery", Some(ServiceKind::Redis)),
    ("RedBeat", Some(ServiceKind::Redis)),
    ("BullMQ", Some(ServiceKind::Redis)),
    ("redlock-rb", Some(ServiceKind::Redlock)),
    ("RedLock.net", Some(ServiceKind::Redlock)),
    ("fabric8", Some(ServiceKind::Kubernetes)),
    ("with_advisory_lock", Some(ServiceKind::Postgres)),
    ("GoodJob", Some(ServiceKind::Postgres)),
    ("Vault", Some(ServiceKind::Consul)),
    ("SQS", None),
    ("VisibilityTimeout", None),
    ("DynamoDB", None),
    ("Hazelcast", None),
    ("Service Bus", None),
    ("Quartz", None),
];

/// The introduction to a result that rests on a known message.
pub const KNOWN_MESSAGE_TEXT: &str = "We recognize this message.";

/// The introduction to results that rest only on single words.
pub const SHARED_WORDS_TEXT: &str =
    "We do not recognize this message. These results only share some words with it.";

/// The lock that stands for any lease with a timeout: a server expires it, and nothing renews it.
const GENERIC_LEASE: &str = "service=etcd&renew=off";

/// The number of bytes of a text that are searched.
const MAX_SEARCHED_LEN: usize = 20_000;

/// The maximum number of fuzzy matches to list.
const MAX_FUZZY_MATCHES: usize = 3;

/// The result of looking up the user's text.
#[derive(Clone, PartialEq, Debug)]
pub struct LookupResult {
    /// A message that tells the user how reliable the matches are.
    pub message: String,
    /// The matches, best first.
    pub matches: Vec<Match>,
    /// Whether the text contains a known message that has exactly one match.
    pub is_certain: bool,
}

impl LookupResult {
    /// Returns an uncertain result with the distinct `candidates`, or `None` if there are none.
    fn of(message: &str, candidates: Vec<Match>) -> Option<LookupResult> {
        if candidates.is_empty() {
            return None;
        }
        let mut matches = Vec::new();
        for candidate in candidates {
            if !matches.contains(&candidate) {
                matches.push(candidate);
            }
        }
        Some(LookupResult { message: message.into(), matches, is_certain: false })
    }
}

/// A matching lock, optionally with a symptom.
#[derive(Clone, PartialEq, Debug)]
pub struct Match {
    /// The display name of the lock and the symptom.
    pub label: String,
    lock: Params,
    /// The symptom, if the text names one.
    pub symptom: Option<SymptomId>,
}

impl Match {
    fn new(lock: Params, symptom: Option<SymptomId>) -> Match {
        let name = lock_name(&lock);
        let label = match symptom {
            Some(id) => format!("{name}: {}", symptom_info(id).title),
            None => name,
        };
        Match { label, lock, symptom }
    }

    /// Returns `query` with this lock and symptom. If `query` already uses the lock, its settings
    /// are kept.
    pub fn apply_to(&self, query: &CheckQuery) -> CheckQuery {
        let is_same =
            (query.lock.library, query.lock.service) == (self.lock.library, self.lock.service);
        if is_same {
            return CheckQuery { symptom: self.symptom, ..*query };
        }
        let mut next = query.with_lock(self.lock).without_durations();
        // A message or a name says nothing about how the lock is acquired.
        if self.lock.library_field(&schema::RENEW).is_some() && self.symptom.is_some() {
            next.unknown = next.unknown.with(&schema::RENEW);
        }
        CheckQuery { symptom: self.symptom, ..next }
    }
}

/// Lowercases `text` and surrounds each word with single spaces, for whole-word matching.
fn normalize(text: &str) -> String {
    let words =
        text.split(|character: char| !character.is_alphanumeric()).filter(|word| !word.is_empty());
    words.fold(" ".into(), |all: String, word| all + &word.to_lowercase() + " ")
}

/// Returns whether the normalized text `words` has the fixed parts of `message`, in their order.
fn contains_message(words: &str, message: &str) -> bool {
    let rest = message.split(VARIABLE_PART).map(normalize).try_fold(words, |rest, part| {
        // The space after one part may also be the space before the next.
        rest.get(rest.find(&part)? + part.len() - 1..)
    });
    rest.is_some()
}

fn parse_lock(query: &str) -> Params {
    CheckQuery::parse(query).0.lock
}

/// Returns each known log message, paired with the lock and symptom that it indicates.
fn known_messages() -> impl Iterator<Item = (&'static str, Match)> {
    let library_messages = LibrarySpec::all().flat_map(|library| {
        let lock = default_lock(Some(library.id), library.service);
        library
            .guide()
            .messages
            .iter()
            .map(move |message| (message.text, Match::new(lock, Some(message.symptom))))
    });
    let others = SymptomId::ALL.iter().flat_map(|&id| {
        let info = symptom_info(id);
        info.other_messages
            .iter()
            .chain(info.message_variants)
            .map(move |(text, lock)| (*text, Match::new(parse_lock(lock), Some(id))))
    });
    library_messages.chain(others)
}

fn searched_part(text: &str) -> String {
    normalize(&text[..text.floor_char_boundary(MAX_SEARCHED_LEN)])
}

/// Returns the first tool that `text` mentions and that is not modeled, and the query string of the
/// lock beneath it.
pub fn unsupported_tool(text: &str) -> Option<(&'static str, String)> {
    let words = searched_part(text);
    let (tool, service) = OTHER_TOOLS.iter().find(|(tool, _)| words.contains(&normalize(tool)))?;
    let query = match service {
        Some(service) => format!("service={}", service.keyword()),
        None => GENERIC_LEASE.into(),
    };
    Some((tool, query))
}

/// Returns the library whose validation error `text` contains, and the rule with its reason.
pub fn violated_rule(text: &str) -> Option<(LibraryId, &'static str)> {
    let words = searched_part(text);
    let rule = VALIDATION_RULES
        .iter()
        .find(|rule| rule.messages.iter().any(|message| contains_message(&words, message)))?;
    Some((rule.library, rule.text))
}

/// Looks up a log line or tool name. Returns `None` if `text` is too short to match.
pub fn look_up(text: &str) -> Option<LookupResult> {
    let typed = searched_part(text);
    if typed.trim().len() < 3 {
        return None;
    }

    if let Some((library, rule)) = violated_rule(text) {
        let lock = default_lock(Some(library), library.spec().service);
        return LookupResult::of(rule, vec![Match::new(lock, None)]);
    }

    let quoted = known_messages()
        .filter(|(message, _)| contains_message(&typed, message))
        .map(|(_, candidate)| candidate)
        .collect();
    if let Some(found) = LookupResult::of(KNOWN_MESSAGE_TEXT, quoted) {
        return Some(LookupResult { is_certain: found.matches.len() == 1, ..found });
    }

    let generic = Match {
        label: "Any other lease with a timeout".into(),
        lock: parse_lock(GENERIC_LEASE),
        symptom: None,
    };
    if let Some((tool, query)) = unsupported_tool(text) {
        let mut matches = Vec::new();
        if query != GENERIC_LEASE {
            matches.push(Match::new(parse_lock(&query), None));
        }
        matches.push(generic);
        let message = format!("We do not model {tool}, but you can check the lease beneath it.");
        return LookupResult::of(&message, matches);
    }

    // The single words of code say nothing about a symptom.
    let is_code = text.contains(['{', ';', '='])
        || text.trim_end().ends_with(')')
        || text.trim().contains('\n');
    if !is_code {
        if let Some(found) = LookupResult::of("Choose the best match.", name_matches(&typed)) {
            return Some(found);
        }
        if let Some(found) = LookupResult::of(SHARED_WORDS_TEXT, fuzzy_matches(&typed)) {
            return Some(found);
        }
    }

    Some(LookupResult {
        message:
            "We found no lock, message or tool that we know. Choose your library or lock service."
                .into(),
        matches: vec![generic],
        is_certain: false,
    })
}

/// Returns the libraries that `typed` names, then those of the services that it names, and then
/// these services.
fn named_locks(typed: &str) -> Vec<Params> {
    // Match name prefixes too, so that results appear while the user is typing.
    let is_named = |name: &str| {
        let name = normalize(name);
        typed.contains(&name) || name.starts_with(typed.trim_end())
    };
    let has_alias = |library: &LibrarySpec| library.aliases.iter().any(|alias| is_named(alias));
    let services: Vec<ServiceKind> = ServiceKind::ALL
        .iter()
        .copied()
        .filter(|&service| is_named(service_name(service)) || is_named(service.keyword()))
        .collect();
    let (by_name, others): (Vec<_>, Vec<_>) = LibrarySpec::all()
        .partition(|library| is_named(library.id.keyword()) || has_alias(library));
    let by_service = others.into_iter().filter(|library| services.contains(&library.service));

    by_name
        .into_iter()
        .chain(by_service)
        .map(|library| default_lock(Some(library.id), library.service))
        .chain(services.iter().map(|&service| default_lock(None, service)))
        .collect()
}

/// Returns a match for each lock that `typed` names, preceded by one with a symptom if `typed`
/// describes any.
fn name_matches(typed: &str) -> Vec<Match> {
    // A full sentence may also describe a symptom.
    let described =
        if typed.split_whitespace().count() > 3 { fuzzy_matches(typed) } else { Vec::new() };

    let mut matches = Vec::new();
    for lock in named_locks(typed) {
        let has_same_lock = |candidate: &&Match| {
            candidate.lock.library == lock.library && candidate.lock.service == lock.service
        };
        if let Some(with_symptom) = described.iter().find(has_same_lock) {
            matches.push(with_symptom.clone());
        }
        matches.push(Match::new(lock, None));
    }
    matches
}

/// Returns the matches whose symptom title or log message has the most words in common with
/// `typed`. Very short and very common words are ignored.
fn fuzzy_matches(typed: &str) -> Vec<Match> {
    let titles = SymptomId::ALL.iter().map(|&id| {
        (symptom_info(id).title, Match::new(parse_lock(symptom_info(id).lock_query), Some(id)))
    });
    let shared = |text: &str| {
        normalize(text)
            .split(' ')
            .filter(|word| {
                word.len() > 2
                    && !["the", "lock", "not", "and"].contains(word)
                    && typed.contains(&normalize(word))
            })
            .count()
    };
    let mut scored: Vec<(usize, Match)> =
        titles.chain(known_messages()).map(|(text, candidate)| (shared(text), candidate)).collect();
    scored.sort_by_key(|(score, _)| std::cmp::Reverse(*score));

    let best = scored.first().map_or(0, |(score, _)| *score);
    scored
        .into_iter()
        .filter(|(score, _)| *score * 2 > best)
        .take(MAX_FUZZY_MATCHES)
        .map(|(_, candidate)| candidate)
        .collect()
}
