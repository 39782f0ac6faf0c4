//! URL parameters, scenarios and client libraries, resolved to a [`Setup`](locksim_model::Setup).
//!
//! The query string is the page's public interface and its whole state. [`schema`] defines every key
//! once, for parsing, printing, the documentation and the ranges of the controls.
//!
//! [`Params`] has one unvalidated field for each key. Only [`Resolved`] has a setup, so validation
//! cannot be skipped, and it converts the witnesses that the model finds back into query strings:
//!
//! ```
//! use locksim_model::limits::Limits;
//! use locksim_params::Query;
//!
//! let (query, notices) = Query::parse("service=redis&lease=10&work=4");
//! assert!(notices.is_empty());
//! let limits = Limits::of(query.run().setup());
//! let witness = query.run().query_for(&limits.pause.witness).expect("it is within the ranges");
//! assert_eq!(Query::parse(&witness).0.run().setup(), &limits.pause.witness);
//! ```

pub mod alias;
mod analysis_request;
mod choices;
mod comparison;
mod comparison_target;
mod durations;
pub mod faults;
mod keyword;
pub mod library;
mod library_id;
mod notice;
mod options;
mod params;
mod parser;
pub mod presets;
mod quiz;
pub mod ranges;
mod resolved;
mod resolved_query;
mod scenario;
pub mod schema;
pub mod search;
mod start_times;
mod validation;
mod witness;

pub use analysis_request::{AnalysisKind, AnalysisOptions, AnalysisRequest};
pub use choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource,
};
pub use comparison::EditSequence;
pub use comparison_target::{ComparisonTarget, alternative_policy, alternative_service, swap_runs};
pub use durations::{MINUTES_THRESHOLD, humanize_duration, parse_duration};
pub use keyword::Keyword;
use locksim_model::{Duration, StorageCheckKind};
pub use notice::Notice;
pub use options::{changed_options, options};
pub use params::Params;
pub use parser::QueryParser;
pub use quiz::{Quiz, QuizSubject};
pub use resolved::Resolved;
pub use resolved_query::ResolvedQuery;
pub use scenario::PauseMeaning;
pub use schema::controls::{Controls, EXTRA_CONTROLS, names as control_names};
pub use schema::value::{Value, ValueKind};
pub use schema::{KEYS, Key};
pub use start_times::StartTimes;
pub use validation::{Conflict, storage_policies};

use crate::alias::Scope;
use crate::library::LibraryId;

/// The longest query that is read, in bytes.
pub const MAX_QUERY_LEN: usize = 64 * 1024;

/// The longest query that is printed in full, in bytes. Some programs that pass links on do not accept
/// longer ones.
pub const MAX_PRINTED_LEN: usize = 2_000;

/// How many mistakes in a link get a notice of their own. One more notice counts the rest.
const MAX_NOTICES: usize = 8;

keyword_enum! {
    /// The colours of the page.
    ThemeChoice {
        /// As the reader's system is set.
        Auto = "auto",
        /// Dark on light.
        Light = "light",
        /// Light on dark.
        Dark = "dark",
    }
}

/// How a run is shown. None of this changes the run itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ViewOptions {
    /// Whether the link has the old key `embed`. `assets/start.js` then opens `v1/`, which shows
    /// only the figure.
    pub embed: bool,
    /// The colours.
    pub theme: ThemeChoice,
    /// The moment that is shown, as the time since the run began. A run that ends earlier is shown
    /// at its end.
    pub time: Duration,
    /// The settings of a second run, which is shown below this one; see [`Query::compared_query`].
    pub compare: Option<Params>,
    /// Which controls an embedded figure has.
    pub controls: Controls,
    /// A question about the run. The run stops there until the reader has answered it.
    pub quiz: Option<Quiz>,
    /// What is asked about many runs like this one.
    pub analysis: Option<AnalysisRequest>,
    /// Whether the reader asks to see only what A knows; see [`View::is_client_view`].
    pub client_view: bool,
    /// Whether the run fills the screen, for a lecture.
    pub present: bool,
    /// The number of the exercise that the run answers, from 1. Zero: none.
    pub exercise: u8,
    /// Whether the answer to that exercise is that it cannot be done.
    pub impossible: bool,
}

impl ViewOptions {
    /// Whether only what A knows is shown. A question and an exercise are about the whole run.
    pub fn is_client_view(self) -> bool {
        self.client_view && self.quiz.is_none() && self.exercise == 0
    }

    /// The same view on the whole page: without the quiz and the settings of an embedded figure.
    pub fn for_full_page(self) -> ViewOptions {
        ViewOptions { embed: false, controls: Controls::default(), quiz: None, ..self }
    }
}

/// Everything that a query string says, before validation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Query {
    /// The settings of the run as they were entered; see [`Query::resolve`].
    pub params: Params,
    /// How it is shown.
    pub view: ViewOptions,
}

impl Default for Query {
    #[inline(never)]
    fn default() -> Query {
        let view = ViewOptions {
            embed: false,
            theme: ThemeChoice::Auto,
            time: Duration::ZERO,
            compare: None,
            controls: Controls::default(),
            quiz: None,
            analysis: None,
            client_view: false,
            present: false,
            exercise: 0,
            impossible: false,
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
    /// Parses and validates a query string, with or without its question mark.
    ///
    /// A key with a wrong value keeps its default and gets a notice. The other keys still count.
    pub fn parse(text: &str) -> (ResolvedQuery, Vec<Notice>) {
        let (query, notices) = Query::parse_unresolved(text);
        (query.resolve(), notices)
    }

    fn parse_unresolved(text: &str) -> (Query, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > MAX_QUERY_LEN {
            return (Query::default(), vec![Notice::TooLong]);
        }
        // Other keys override the defaults of a library, wherever they stand.
        let library = form_urlencoded::parse(text.as_bytes())
            .filter(|(name, _)| name == schema::LIBRARY.name)
            .last();
        let mut reader = QueryParser::new(default_query(
            library.and_then(|(_, word)| LibraryId::from_keyword(&word)),
        ));
        let (mut fencing, mut compare) = (None, None);
        for (name, value) in form_urlencoded::parse(text.as_bytes()) {
            match KEYS.iter().find(|key| key.name == Scope::Key.canonical(&name)) {
                None if name.is_empty() && value.is_empty() => {}
                None if name == schema::FENCING_ALIAS => {
                    match schema::value::parse_switch(&value) {
                        Some(on) => fencing = Some(on),
                        None => {
                            let allowed = "on or off".into();
                            let notice = Notice::invalid_value(
                                schema::FENCING_ALIAS,
                                &value,
                                allowed,
                                String::new(),
                            );
                            reader.notices.push(notice);
                        }
                    }
                }
                None if name == schema::COMPARE => {
                    reader.mark_seen(schema::COMPARE);
                    compare = Some(value);
                }
                None => reader.notices.push(Notice::unknown_key(&name)),
                Some(key) => reader.parse_key(key, &value),
            }
        }
        match fencing {
            Some(_) if reader.has_seen("storage") => {
                reader.notices.push(Notice::FencingAliasIgnored)
            }
            Some(true) => reader.query.params.storage = StorageCheckKind::Fencing,
            Some(false) | None => {}
        }
        reader.validate();
        // An exercise with the default run stands for its start. A link that spells this run out
        // means it as an answer.
        let names_run = KEYS.iter().any(|key| key.affects_run() && reader.has_seen(key.name));
        if reader.query.view.exercise > 0 && names_run && reader.query.params == Params::default() {
            reader.query.params = *Resolved::default().to_custom().params();
        }
        let QueryParser { mut query, mut notices, .. } = reader;
        query.params.library = query.params.library().map(|it| it.id);
        if let Some(text) = compare {
            let wrong = query.parse_comparison(&text).into_iter();
            notices.extend(wrong.map(|notice| Notice::InCompare(notice.into())));
        }
        let left_out = notices.len().saturating_sub(MAX_NOTICES);
        if left_out > 0 {
            notices.truncate(MAX_NOTICES);
            notices.push(Notice::Omitted(left_out));
        }
        (query, notices)
    }

    /// The same query, with the settings that its runs really use.
    fn normalized(&self) -> Query {
        let compare = self.compared_query().map(|other| other.params);
        Query { params: self.params.normalized(), view: ViewOptions { compare, ..self.view } }
    }

    /// The text of the shortest query that stands for the same, without a question mark. No
    /// character in it needs escaping.
    ///
    /// Settings that make no difference now are kept, because they may after another choice. Only a
    /// link that would get too long leaves them out. If it is still too long, it also shortens the
    /// words of its faults.
    pub fn print(&self) -> String {
        let link = self.print_with(ValueKind::print, false);
        if link.len() <= MAX_PRINTED_LEN {
            return link;
        }
        let link = self.print_with(ValueKind::print, true);
        if link.len() <= MAX_PRINTED_LEN {
            link
        } else {
            self.print_with(ValueKind::print_abbreviated, true)
        }
    }

    /// Writes the query, each value with `print`. If `lean`, it leaves out keys that make no
    /// difference.
    fn print_with(&self, print: fn(&ValueKind, Value) -> String, lean: bool) -> String {
        let settled = self.normalized();
        let defaults = default_query(settled.params.library);
        let runs = [Some(settled.params), settled.view.compare];
        let matters = |key: &Key| runs.iter().flatten().any(|params| (key.is_relevant)(params));
        let given = KEYS.iter().filter(|key| !lean || matters(key)).filter_map(|key| {
            let value = (key.get)(&settled);
            (value != (key.get)(&defaults))
                .then(|| [key.name, "=", &print(&key.kind, value)].concat())
        });
        let other = self.compared_query().map(|other| {
            let differences = settled.differing_keys(&other).map(|key| {
                let value = (key.get)(&other);
                [key.name, ":", &print(&key.kind, value)].concat()
            });
            [schema::COMPARE, "=", &differences.collect::<Vec<String>>().join(";")].concat()
        });
        given.chain(other).collect::<Vec<String>>().join("&")
    }
}

/// What the keys that a link leaves out stand for.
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
    fn an_empty_query_is_the_default_run() {
        for text in ["", "?", "&&", "?&="] {
            assert_eq!(Query::parse(text), (ResolvedQuery::default(), Vec::new()), "{text}");
        }
        assert_eq!(Query::default().print(), "");
    }

    #[test]
    fn numbers_may_have_decimals() {
        let (query, notices) = Query::parse("?lease=0.75&latency=2.5&pause=8.000&work=0.3333339");
        assert!(notices.is_empty(), "{notices:?}");
        assert_eq!(query.params.lease, Duration::from_millis(750));
        assert_eq!(query.params.latency, Duration::from_micros(2_500));
        assert_eq!(query.print(), "lease=0.75&work=0.333333&latency=2.5");
    }

    #[test]
    fn a_bad_value_is_named_with_what_is_allowed_and_the_rest_stands() {
        let (query, _) = Query::parse("service=zookeeper&lease=1e9");
        assert_eq!(query.params.service, ServiceKind::ZooKeeper);
        assert_eq!(query.params.lease, Params::default().lease);
        let said = notices("service=zookeeper&lease=1e9");
        assert_eq!(
            said,
            [
                "lease=1e9 is not possible: it takes none, or 0.5 to 48h, in seconds or with ms, s, m or h. 5 is used."
            ]
        );
        let said = notices("service=paxos");
        assert_eq!(
            said,
            ["service=paxos is not possible: it takes etcd, zookeeper, redis, redlock, \
              chubby, kubernetes, postgres, shedlock or consul. \
              etcd is used."]
        );
    }

    #[test]
    fn an_unknown_key_is_named_and_long_text_is_cut() {
        assert_eq!(notices("colour=red"), ["There is no key colour. It is left out."]);
        let long = notices(&format!("{}=1", "ä".repeat(500)));
        assert!(long[0].chars().count() < 100, "{long:?}");
    }

    #[test]
    fn fencing_stands_for_storage_which_wins_over_it() {
        assert_eq!(Query::parse("fencing=on").0.params.storage, StorageCheckKind::Fencing);
        assert_eq!(Query::parse("fencing=on").0.print(), "storage=fencing");
        let (query, notices) = Query::parse("fencing=on&storage=any");
        assert_eq!(query.params.storage, StorageCheckKind::Unchecked);
        assert_eq!(notices, [Notice::FencingAliasIgnored]);
    }

    #[test]
    fn fencing_without_a_token_is_explained_and_the_link_without_it_is_printed() {
        let (query, notices) = Query::parse("service=redlock&storage=fencing");
        let (storage, service) = (StorageCheckKind::Fencing, ServiceKind::Redlock);
        assert_eq!(notices, [Notice::UnsupportedPolicy { storage, service }]);
        assert_eq!(query.run().params().storage, StorageCheckKind::Unchecked);
        assert_eq!(query.print(), "service=redlock");
    }

    #[test]
    fn a_query_that_is_too_long_is_not_read() {
        let long = "a".repeat(MAX_QUERY_LEN + 1);
        assert_eq!(Query::parse(&long), (ResolvedQuery::default(), vec![Notice::TooLong]));
    }
}
