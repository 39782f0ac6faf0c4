//! Maps a log line or a tool name to a lock and a symptom.

use locksim_model::ServiceKind;
use locksim_params::library::{LibrarySpec, SymptomId};
use locksim_params::{Keyword, Params, RenewalChoice};
use locksim_view::Resource;
use locksim_view::text::service_name;

use super::form::generic_client_name;
use super::symptoms::symptom_info;
use crate::adviser::Requirement;
use crate::query::{CheckQuery, default_lock};

/// Tools that the simulator does not model, and the lock service that each tool uses.
const OTHER_TOOLS: [(&str, ServiceKind); 12] = [
    ("kazoo", ServiceKind::ZooKeeper),
    ("jetcd", ServiceKind::Etcd),
    ("python-etcd3", ServiceKind::Etcd),
    ("Sidekiq", ServiceKind::Redis),
    ("Celery", ServiceKind::Redis),
    ("RedBeat", ServiceKind::Redis),
    ("BullMQ", ServiceKind::Redis),
    ("redlock-rb", ServiceKind::Redlock),
    ("RedLock.net", ServiceKind::Redlock),
    ("fabric8", ServiceKind::Kubernetes),
    ("with_advisory_lock", ServiceKind::Postgres),
    ("GoodJob", ServiceKind::Postgres),
];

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

/// A matching lock, optionally with a symptom.
#[derive(Clone, PartialEq, Debug)]
pub struct Match {
    /// The display name of the lock and the symptom.
    pub label: String,
    lock: Params,
    symptom: Option<SymptomId>,
}

impl Match {
    fn new(lock: Params, symptom: Option<SymptomId>) -> Match {
        let name =
            lock.library().map_or_else(|| generic_client_name(lock.service), |it| it.name.into());
        let label =
            symptom.map_or(name.clone(), |it| format!("{name}: {}", symptom_info(it).title));
        // Prefill the form with settings under which the symptom's most common cause can occur.
        let is_overrun = symptom
            .is_some_and(|it| symptom_info(it).primary_requirement() == Some(Requirement::Work));
        let renew = if is_overrun && lock.renewal() != RenewalChoice::Off {
            RenewalChoice::Off
        } else {
            lock.renew
        };
        Match { label, lock: Params { renew, ..lock }, symptom }
    }

    /// Returns `query` with this lock and symptom. If `query` already uses the lock, its settings
    /// are kept.
    pub fn apply_to(&self, query: &CheckQuery) -> CheckQuery {
        let is_same =
            (query.lock.library, query.lock.service) == (self.lock.library, self.lock.service);
        let mut next = if is_same { *query } else { query.with_lock(self.lock) };
        // If the symptom is that work has stopped, focus the report on that rather than on data
        // loss.
        let is_liveness_symptom = matches!(
            self.symptom,
            Some(
                SymptomId::LeaderElectionLost
                    | SymptomId::PrimaryDemoted
                    | SymptomId::JobStopped
                    | SymptomId::Stuck
                    | SymptomId::WaiterGivesUp
            )
        );
        next.requirements.protects =
            next.requirements.protects.or(is_liveness_symptom.then_some(Resource::Work));
        CheckQuery { symptom: self.symptom, ..next }
    }
}

/// Lowercases `text` and surrounds each word with single spaces, for whole-word matching.
fn normalize(text: &str) -> String {
    let words = text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty());
    words.fold(" ".into(), |all: String, word| all + &word.to_lowercase() + " ")
}

fn parse_lock(query: &str) -> Params {
    CheckQuery::parse(query).0.lock
}

/// Returns each known log message, paired with the lock and symptom that it indicates.
fn known_messages() -> impl Iterator<Item = (&'static str, Match)> {
    let library_messages = LibrarySpec::all().flat_map(|library| {
        let lock = default_lock(Some(library.id), library.service);
        library.messages.iter().map(move |it| (it.text, Match::new(lock, Some(it.symptom))))
    });
    let others = SymptomId::ALL.iter().flat_map(|&id| {
        symptom_info(id)
            .other_messages
            .iter()
            .map(move |(text, lock)| (*text, Match::new(parse_lock(lock), Some(id))))
    });
    library_messages.chain(others)
}

/// Looks up a log line or tool name. Returns `None` if `text` is too short to match.
pub fn look_up(text: &str) -> Option<LookupResult> {
    let typed = normalize(text);
    if typed.trim().len() < 3 {
        return None;
    }
    let has = |phrase: &str| typed.contains(&normalize(phrase));
    let found = |message: &str, matches: Vec<Match>| {
        let is_new = |(index, it): &(usize, &Match)| !matches[..*index].contains(it);
        let matches: Vec<Match> =
            matches.iter().enumerate().filter(is_new).map(|(_, it)| it.clone()).collect();
        (!matches.is_empty()).then(|| LookupResult {
            message: message.into(),
            matches,
            is_certain: false,
        })
    };
    let quoted = known_messages().filter(|(text, _)| has(text)).map(|(_, it)| it).collect();
    if let Some(found) = found("We recognize this message.", quoted) {
        return Some(LookupResult { is_certain: found.matches.len() == 1, ..found });
    }
    if let Some((tool, service)) = OTHER_TOOLS.iter().find(|(tool, _)| has(tool)) {
        let message = format!(
            "We don’t model {tool}, but you can check your settings against the service it uses."
        );
        return found(&message, vec![Match::new(default_lock(None, *service), None)]);
    }
    // Match name prefixes too, so that results appear while the user is typing.
    let is_named = |name: &str| has(name) || normalize(name).starts_with(typed.trim_end());
    let has_alias = |library: &LibrarySpec| library.aliases.iter().any(|alias| is_named(alias));
    let services: Vec<ServiceKind> = ServiceKind::ALL
        .iter()
        .copied()
        .filter(|&it| is_named(service_name(it)) || is_named(it.keyword()))
        .collect();
    let (by_name, others): (Vec<_>, Vec<_>) =
        LibrarySpec::all().partition(|it| is_named(it.id.keyword()) || has_alias(it));
    let libraries =
        by_name.into_iter().chain(others.into_iter().filter(|it| services.contains(&it.service)));
    let named = libraries
        .map(|it| default_lock(Some(it.id), it.service))
        .chain(services.iter().map(|&it| default_lock(None, it)));
    // A full sentence may also describe a symptom.
    let described =
        if typed.split_whitespace().count() > 3 { fuzzy_matches(&typed) } else { Vec::new() };
    let with_symptom = |lock: Params| {
        let symptoms = described
            .iter()
            .filter(move |it| it.lock.library == lock.library && it.lock.service == lock.service);
        symptoms.take(1).cloned().chain([Match::new(lock, None)])
    };
    found("Choose the best match.", named.flat_map(with_symptom).collect())
        .or_else(|| {
            found(
                "We don’t recognize this message. These results only share some words with it.",
                fuzzy_matches(&typed),
            )
        })
        .or(Some(LookupResult {
            message: "We don’t recognize this message or tool. Choose your lock service below."
                .into(),
            matches: Vec::new(),
            is_certain: false,
        }))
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
            .filter(|it| {
                it.len() > 2
                    && !["the", "lock", "not", "and"].contains(it)
                    && typed.contains(&normalize(it))
            })
            .count()
    };
    let mut scored: Vec<(usize, Match)> =
        titles.chain(known_messages()).map(|(text, it)| (shared(text), it)).collect();
    scored.sort_by_key(|(score, _)| std::cmp::Reverse(*score));
    let best = scored.first().map_or(0, |(score, _)| *score);
    scored
        .into_iter()
        .filter(|(score, _)| *score * 2 > best)
        .take(MAX_FUZZY_MATCHES)
        .map(|(_, it)| it)
        .collect()
}
