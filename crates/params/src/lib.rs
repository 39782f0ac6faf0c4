//! Turns URL parameters, scenarios and client libraries into a [`Setup`](locksim_model::Setup).
//!
//! The query string is the page's public interface and holds its entire state. [`schema`] defines
//! each URL parameter once, as a [`Key`]. The parser, the printer, the documentation and the UI
//! controls all use that definition.
//!
//! [`Params`] has one unvalidated field per URL parameter. A setup is only available from
//! [`Resolved`], so validation cannot be skipped. `Resolved` also builds the query string for a
//! witness, which is an example run that demonstrates one of a lock's limits:
//!
//! ```
//! use locksim_model::limits::Limits;
//! use locksim_params::Query;
//!
//! let (query, notices) = Query::parse("service=redis&lease=10&work=4");
//! assert!(notices.is_empty());
//! let limits = Limits::of(query.run().setup());
//! let witness = query.run().query_for(&limits.pause.witness).expect("witness is in range");
//! assert_eq!(Query::parse(&witness).0.run().setup(), &limits.pause.witness);
//! ```

mod choices;
mod comparison;
mod comparison_target;
mod connection;
mod connection_params;
mod deployment;
mod durations;
pub mod faults;
mod keyword;
mod labels;
pub mod library;
mod library_id;
mod notice;
mod options;
mod page_keys;
mod params;
mod parser;
pub mod presets;
mod quiz;
mod quoting;
pub mod ranges;
mod resolved;
mod resolved_query;
mod scenario;
pub mod schema;
pub mod search;
mod search_request;
mod start_times;
pub mod typed_number;
mod validation;
mod witness;

use std::borrow::Cow;

pub use choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewRetry, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource, UsingMode,
};
pub use comparison::EditSequence;
pub use comparison_target::{
    ComparisonTarget, alternative_service, alternative_storage_check, swap_runs,
};
pub use connection_params::ConnectionParams;
pub use deployment::{CacheScope, Deployment};
pub use durations::{MINUTES_THRESHOLD, humanize_duration, parse_duration};
pub use keyword::Keyword;
pub use labels::{Heading, Label, Name, Names, Participant};
use locksim_model::{Duration, StorageCheckKind};
pub use notice::Notice;
pub use options::{changed_options, options};
pub use page_keys::PageKeys;
pub use params::Params;
pub use parser::{QueryParser, extract_query};
pub use quiz::{Quiz, QuizSubject};
pub use quoting::printable;
pub use resolved::Resolved;
pub use resolved_query::ResolvedQuery;
pub use scenario::PauseMeaning;
pub use schema::controls::{Controls, EXTRA_CONTROLS, names as control_names};
pub use schema::value::{Value, ValueKind};
pub use schema::{CONNECTION_KEYS, DEPLOYMENT_KEYS, KEYS, Key};
pub use search_request::SearchRequest;
pub use start_times::StartTimes;
pub use validation::{Conflict, supported_storage_checks};

use crate::library::LibraryId;

/// The length in bytes of the longest query string that the parser accepts.
pub const MAX_QUERY_LEN: usize = 64 * 1024;

/// The length in bytes above which a printed query is abbreviated, because some applications cannot
/// handle longer URLs.
pub const MAX_PRINTED_LEN: usize = 2_000;

/// The maximum number of problems that are reported individually for a query. If there are more, a
/// final notice says how many were omitted.
const MAX_NOTICES: usize = 8;

keyword_enum! {
    /// The page's color theme.
    ThemeChoice {
        /// Follows the user's system setting.
        Auto = "auto",
        /// Dark text on a light background.
        Light = "light",
        /// Light text on a dark background.
        Dark = "dark",
    }
}

/// Display options, none of which affect the run itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ViewOptions {
    /// The color theme.
    pub theme: ThemeChoice,
    /// The cursor position, as an offset from the start of the run. If the run ends earlier, its
    /// final state is shown.
    pub time: Duration,
    /// The parameters of a second run, shown below this one; see [`Query::compared_query`].
    pub compare: Option<Params>,
    /// The controls that the simulator shows when it is embedded in another page.
    pub controls: Controls,
    /// Whether an embedded figure explains its headline with steps and notes.
    pub explanation: bool,
    /// Whether an embedded figure has the state view, and lets the reader pause client A.
    pub state: bool,
    /// A question about the run. Playback stops at the question until the user answers it.
    pub quiz: Option<Quiz>,
    /// The fault search to start below the run.
    pub search: Option<SearchRequest>,
    /// Whether the user requested the failure map; see [`ResolvedQuery::shows_map`].
    pub map: bool,
    /// Whether the user requested the client view; see [`ViewOptions::is_client_view`].
    pub client_view: bool,
    /// Whether the run is shown in full-screen presentation mode.
    pub present: bool,
    /// The number of the exercise (starting at 1) for which this run is the user's answer, or 0 for
    /// none.
    pub exercise: u8,
    /// Whether the user's answer is that the exercise has no solution.
    pub impossible: bool,
    /// The author's names for the clients, the lock service and storage.
    pub names: Names,
    /// The author's heading.
    pub heading: Heading,
}

impl ViewOptions {
    /// Returns whether the client view is active, which shows only what client A knows. Quizzes and
    /// exercises disable it because they are about the whole run.
    pub fn is_client_view(self) -> bool {
        self.client_view && self.quiz.is_none() && self.exercise == 0
    }

    /// Returns these options without the embedding options, for use on the full page.
    pub fn for_full_page(self) -> ViewOptions {
        ViewOptions { explanation: true, state: false, controls: Controls::default(), ..self }
    }
}

/// The unvalidated contents of a query string.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Query {
    /// The run's parameters as they were entered; see [`Query::resolve`].
    pub params: Params,
    /// The display options.
    pub view: ViewOptions,
}

impl Default for Query {
    #[inline(never)]
    fn default() -> Query {
        let view = ViewOptions {
            theme: ThemeChoice::Auto,
            time: Duration::ZERO,
            compare: None,
            controls: Controls::default(),
            quiz: None,
            search: None,
            map: false,
            client_view: false,
            present: false,
            exercise: 0,
            impossible: false,
            explanation: true,
            state: false,
            names: Names::default(),
            heading: Heading::default(),
        };
        Query { params: Params::default(), view }
    }
}

impl From<Params> for Query {
    fn from(params: Params) -> Query {
        Query { params, ..Query::default() }
    }
}

impl Query {
    /// Parses and validates a query string, with or without the leading question mark.
    ///
    /// If a URL parameter has an invalid value, it keeps its default and a notice is returned. The
    /// other parameters still apply.
    pub fn parse(text: &str) -> (ResolvedQuery, Vec<Notice>) {
        let (query, notices) = Query::parse_unresolved(text);
        (query.resolve(), notices)
    }

    fn parse_unresolved(text: &str) -> (Query, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > MAX_QUERY_LEN {
            return (Query::default(), vec![Notice::TooLong]);
        }

        // Find `library` first. The other URL parameters override the library's defaults, even if
        // they come before it.
        let library = form_urlencoded::parse(text.as_bytes())
            .filter(|(name, _)| name == schema::LIBRARY.name)
            .last();
        let mut parser = QueryParser::new(default_query(
            library.and_then(|(_, keyword)| LibraryId::from_keyword(&keyword)),
        ));
        let compare = parse_parameters(&mut parser, text);
        parser.validate();
        preserve_exercise_answer(&mut parser);

        let QueryParser { mut query, mut notices, .. } = parser;
        query.params.library = query.params.library().map(|library| library.id);
        if let Some(text) = compare {
            let errors = query.parse_comparison(&text).into_iter();
            notices.extend(errors.map(|notice| Notice::InCompare(notice.into())));
        }

        let omitted = notices.len().saturating_sub(MAX_NOTICES);
        if omitted > 0 {
            notices.truncate(MAX_NOTICES);
            notices.push(Notice::Omitted(omitted));
        }
        (query, notices)
    }

    /// Returns this query with the parameters of both runs validated.
    fn normalized(&self) -> Query {
        let compare = self.compared_query().map(|other| other.params);
        Query { params: self.params.normalized(), view: ViewOptions { compare, ..self.view } }
    }

    /// Returns the shortest equivalent query string, without the leading question mark. Only the
    /// names and the heading need percent-encoding, which they get.
    ///
    /// Settings that currently have no effect are kept, because a later change may make them
    /// relevant. They are dropped only if the result would exceed [`MAX_PRINTED_LEN`]. If it is
    /// still too long, the fault keywords and switches are abbreviated as well.
    pub fn print(&self) -> String {
        let text = self.print_with(ValueKind::print, false);
        if text.len() <= MAX_PRINTED_LEN {
            return text;
        }
        let text = self.print_with(ValueKind::print, true);
        if text.len() <= MAX_PRINTED_LEN {
            text
        } else {
            self.print_with(ValueKind::print_abbreviated, true)
        }
    }

    /// Prints the query, formatting each value with `print`. If `relevant_only` is set, URL
    /// parameters that have no effect are omitted.
    fn print_with(&self, print: fn(&ValueKind, Value) -> String, relevant_only: bool) -> String {
        let normalized = self.normalized();
        let defaults = default_query(normalized.params.library);
        // The second run takes from the first only the values that it does not list. It would
        // not list a default value if the first run had it too.
        let is_inherited = |key: &Key| {
            normalized.view.compare.is_some_and(|second| {
                (key.is_relevant)(&second)
                    && [normalized.params.get(key), defaults.params.get(key)]
                        .contains(&second.get(key))
            })
        };
        let is_relevant = |key: &Key| (key.is_relevant)(&normalized.params) || is_inherited(key);

        let mut pairs = Vec::new();
        for key in KEYS.iter().filter(|key| !relevant_only || is_relevant(key)) {
            let value = (key.get)(&normalized);
            if value != (key.get)(&defaults) {
                let mut text = print(&key.kind, value);
                if key.kind.is_text() {
                    text = percent_encode(&text);
                }
                pairs.push([key.name, "=", &text].concat());
            }
        }

        if let Some(other) = self.compared_query() {
            let differences = normalized.differing_keys(&other).map(|key| {
                let value = (key.get)(&other);
                [key.name, ":", &print(&key.kind, value)].concat()
            });
            let differences = differences.collect::<Vec<String>>().join(";");
            pairs.push([schema::COMPARE, "=", &differences].concat());
        }
        pairs.join("&")
    }
}

/// Encodes an author's text for a query string. The signs that separate the names stay readable.
pub fn percent_encode(text: &str) -> String {
    let parts = form_urlencoded::byte_serialize(text.as_bytes());
    let readable = |part| match part {
        "%2C" => ",",
        "%3A" => ":",
        other => other,
    };
    let mut encoded: String = parts.map(readable).collect();
    // A chat program would take a final period for the end of the sentence around the link.
    if encoded.ends_with('.') {
        encoded.pop();
        encoded.push_str("%2E");
    }
    encoded
}

/// Applies the URL parameters in `text` to `parser`, except for `compare`. Its value is returned
/// instead, because it is relative to the validated first run.
fn parse_parameters<'a>(parser: &mut QueryParser, text: &'a str) -> Option<Cow<'a, str>> {
    let mut fencing = None;
    let mut compare = None;
    for (name, value) in form_urlencoded::parse(text.as_bytes()) {
        match KEYS.iter().find(|key| key.name == name) {
            None if name.is_empty() && value.is_empty() => {}
            None if name == schema::FENCING_ALIAS => match schema::value::parse_switch(&value) {
                Some(on) => fencing = Some(on),
                None => {
                    let allowed = "on or off".into();
                    let notice = Notice::invalid_value(
                        schema::FENCING_ALIAS,
                        &value,
                        allowed,
                        String::new(),
                    );
                    parser.notices.push(notice);
                }
            },
            None if name == schema::COMPARE => {
                parser.mark_seen(schema::COMPARE);
                compare = Some(value);
            }
            // Such a notice is only counted, and the search for a typo is slow.
            None if parser.notices.len() >= MAX_NOTICES => {
                parser.notices.push(Notice::unknown_key(&name, None))
            }
            None => parser.notices.push(PageKeys::of_run().unknown_key(&name, &value)),
            Some(key) => parser.parse_key(key, &value),
        }
    }

    match fencing {
        Some(_) if parser.has_seen("storage") => parser.notices.push(Notice::FencingAliasIgnored),
        Some(true) => parser.query.params.storage = StorageCheckKind::Fencing,
        Some(false) | None => {}
    }
    compare
}

/// Converts an answer to an exercise to a `custom` scenario if it has the default parameters.
///
/// A URL such as `exercise=3`, with default parameters, opens the exercise's initial run. If the URL
/// spells out the defaults, they are the user's answer instead. The conversion keeps the two cases
/// distinct.
fn preserve_exercise_answer(parser: &mut QueryParser) {
    let has_run_keys = KEYS.iter().any(|key| key.affects_run() && parser.has_seen(key.name));
    let is_answer = parser.query.view.exercise > 0 && has_run_keys;
    if is_answer && parser.query.params == Params::default() {
        parser.query.params = *Resolved::default().to_custom().params();
    }
}

/// Returns a query in which every URL parameter has its default. The defaults depend on `library`.
fn default_query(library: Option<LibraryId>) -> Query {
    Params { library: None, ..library.map(LibraryId::default_params).unwrap_or_default() }.into()
}

#[cfg(test)]
mod tests {
    use locksim_model::{Duration, ServiceKind};

    use super::*;

    fn notices(text: &str) -> Vec<String> {
        Query::parse(text).1.iter().map(Notice::to_string).collect()
    }

    #[test]
    fn empty_query_is_default_run() {
        for text in ["", "?", "&&", "?&="] {
            assert_eq!(Query::parse(text), (ResolvedQuery::default(), Vec::new()), "{text}");
        }
        assert_eq!(Query::default().print(), "");
    }

    #[test]
    fn accepts_decimal_numbers() {
        let (query, notices) = Query::parse("?lease=0.75&latency=2.5&pause=8.000&work=0.3333339");
        assert!(notices.is_empty(), "{notices:?}");
        assert_eq!(query.params.lease, Duration::from_millis(750));
        assert_eq!(query.params.latency, Duration::from_micros(2_500));
        assert_eq!(query.print(), "lease=0.75&work=0.333333&latency=2.5");
    }

    #[test]
    fn invalid_value_is_reported_and_other_parameters_still_apply() {
        let (query, _) = Query::parse("service=zookeeper&lease=1e9");
        assert_eq!(query.params.service, ServiceKind::ZooKeeper);
        assert_eq!(query.params.lease, Params::default().lease);
        let messages = notices("service=zookeeper&lease=1e9");
        assert_eq!(
            messages,
            [
                "Invalid value for lease: 1e9. Expected none, or 0.5 to 48h (in seconds, or with the unit ms, s, m or h). Using 5."
            ]
        );
        let messages = notices("service=paxos");
        let (last, others) = ServiceKind::KEYWORDS.split_last().expect("there are services");
        let allowed = format!("{} or {last}", others.join(", "));
        assert_eq!(
            messages,
            [format!("Invalid value for service: paxos. Expected {allowed}. Using etcd.")]
        );
    }

    #[test]
    fn unknown_parameter_is_reported_with_long_name_truncated() {
        assert_eq!(notices("color=red"), ["Unknown key: color. Ignoring it."]);
        let long = notices(&format!("{}=1", "ä".repeat(500)));
        assert!(long[0].chars().count() < 100, "{long:?}");
    }

    #[test]
    fn fencing_alias_sets_storage_unless_storage_is_given() {
        assert_eq!(Query::parse("fencing=on").0.params.storage, StorageCheckKind::Fencing);
        assert_eq!(Query::parse("fencing=on").0.print(), "storage=fencing");
        let (query, notices) = Query::parse("fencing=on&storage=any");
        assert_eq!(query.params.storage, StorageCheckKind::Unchecked);
        assert_eq!(notices, [Notice::FencingAliasIgnored]);
    }

    #[test]
    fn fencing_is_rejected_if_service_issues_no_tokens() {
        let (query, notices) = Query::parse("service=redlock&storage=fencing");
        let (storage, service) = (StorageCheckKind::Fencing, ServiceKind::Redlock);
        assert_eq!(notices, [Notice::UnsupportedStorageCheck { storage, service }]);
        assert_eq!(query.run().params().storage, StorageCheckKind::Unchecked);
        assert_eq!(query.print(), "service=redlock");
    }

    #[test]
    fn rejects_query_over_64_kib() {
        let long = "a".repeat(MAX_QUERY_LEN + 1);
        assert_eq!(Query::parse(&long), (ResolvedQuery::default(), vec![Notice::TooLong]));
    }
}
