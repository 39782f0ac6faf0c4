//! From a line of a log, or the name of a tool, to a lock and a symptom.

use locksim_model::ServiceKind;
use locksim_params::library::{LibrarySpec, SymptomId};
use locksim_params::{Keyword, Params, RenewalChoice};
use locksim_view::Resource;
use locksim_view::text::service_name;

use super::form::generic_client_name;
use super::symptoms::symptom_info;
use crate::adviser::Requirement;
use crate::query::{CheckQuery, default_lock};

/// Tools that we have no entry for, and the service whose locks they take.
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

/// How many weak matches are listed.
const MAX_FUZZY_MATCHES: usize = 3;

/// What a text may be about.
#[derive(Clone, PartialEq, Debug)]
pub struct LookupResult {
    /// How good the matches are.
    pub message: String,
    /// The best comes first.
    pub matches: Vec<Match>,
    /// Whether the text has a known message of just one lock.
    pub is_certain: bool,
}

/// A lock, and perhaps a symptom of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Match {
    /// Both in words.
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
        // The form begins with settings with which the commonest cause can happen.
        let outlasts = symptom
            .is_some_and(|it| symptom_info(it).primary_requirement() == Some(Requirement::Work));
        let renew = if outlasts && lock.renewal() != RenewalChoice::Off {
            RenewalChoice::Off
        } else {
            lock.renew
        };
        Match { label, lock: Params { renew, ..lock }, symptom }
    }

    /// The check with this lock and symptom. If it has that lock already, its settings stay.
    pub fn apply_to(&self, query: &CheckQuery) -> CheckQuery {
        let is_same =
            (query.lock.library, query.lock.service) == (self.lock.library, self.lock.service);
        let mut next = if is_same { *query } else { query.with_lock(self.lock) };
        // Somebody whose work has stopped is asked about that first.
        let is_standstill = matches!(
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
            next.requirements.protects.or(is_standstill.then_some(Resource::Work));
        CheckQuery { symptom: self.symptom, ..next }
    }
}

/// The words of a text in small letters, each between two spaces.
fn normalize(text: &str) -> String {
    let words = text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty());
    words.fold(" ".into(), |all: String, word| all + &word.to_lowercase() + " ")
}

fn parse_lock(query: &str) -> Params {
    CheckQuery::parse(query).0.lock
}

/// Each known message, with what it means.
fn known_messages() -> impl Iterator<Item = (&'static str, Match)> {
    let of_libraries = LibrarySpec::all().flat_map(|library| {
        let lock = default_lock(Some(library.id), library.service);
        library.messages.iter().map(move |it| (it.text, Match::new(lock, Some(it.symptom))))
    });
    let others = SymptomId::ALL.iter().flat_map(|&id| {
        symptom_info(id)
            .other_messages
            .iter()
            .map(move |(text, lock)| (*text, Match::new(parse_lock(lock), Some(id))))
    });
    of_libraries.chain(others)
}

/// Looks a text up. `None` if it is too short to say anything.
pub fn look_up(text: &str) -> Option<LookupResult> {
    let typed = normalize(text);
    if typed.trim().len() < 3 {
        return None;
    }
    let has = |phrase: &str| typed.contains(&normalize(phrase));
    let found = |says: &str, matches: Vec<Match>| {
        let is_new = |(place, it): &(usize, &Match)| !matches[..*place].contains(it);
        let matches: Vec<Match> =
            matches.iter().enumerate().filter(is_new).map(|(_, it)| it.clone()).collect();
        (!matches.is_empty()).then(|| LookupResult {
            message: says.into(),
            matches,
            is_certain: false,
        })
    };
    let quoted = known_messages().filter(|(text, _)| has(text)).map(|(_, it)| it).collect();
    if let Some(found) = found("We know this message.", quoted) {
        return Some(LookupResult { is_certain: found.matches.len() == 1, ..found });
    }
    if let Some((tool, service)) = OTHER_TOOLS.iter().find(|(tool, _)| has(tool)) {
        let says = format!("We do not have {tool}. You can check its service with your settings.");
        return found(&says, vec![Match::new(default_lock(None, *service), None)]);
    }
    // The beginning of a name is enough, while somebody types it.
    let is_named = |name: &str| has(name) || normalize(name).starts_with(typed.trim_end());
    let has_alias = |library: &LibrarySpec| library.aliases.iter().any(|alias| is_named(alias));
    let services: Vec<ServiceKind> = ServiceKind::ALL
        .iter()
        .copied()
        .filter(|&it| is_named(service_name(it)) || is_named(it.keyword()))
        .collect();
    let (own, of_service): (Vec<_>, Vec<_>) =
        LibrarySpec::all().partition(|it| is_named(it.id.keyword()) || has_alias(it));
    let libraries =
        own.into_iter().chain(of_service.into_iter().filter(|it| services.contains(&it.service)));
    let named = libraries
        .map(|it| default_lock(Some(it.id), it.service))
        .chain(services.iter().map(|&it| default_lock(None, it)));
    // A whole sentence may describe a symptom too.
    let described =
        if typed.split_whitespace().count() > 3 { fuzzy_matches(&typed) } else { Vec::new() };
    let with_symptom = |lock: Params| {
        let own = described
            .iter()
            .filter(move |it| it.lock.library == lock.library && it.lock.service == lock.service);
        own.take(1).cloned().chain([Match::new(lock, None)])
    };
    found("Choose what fits.", named.flat_map(with_symptom).collect())
        .or_else(|| found("We do not know this message. These only share some words with it.", fuzzy_matches(&typed)))
        .or(Some(LookupResult {
            message: "We know neither this message nor this tool. Below, choose the service that it uses.".into(),
            matches: Vec::new(),
            is_certain: false,
        }))
}

/// The symptoms and messages that have most of the longer words of a text.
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
