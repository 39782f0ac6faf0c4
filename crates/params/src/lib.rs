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

mod against;
mod choices;
mod comparison;
pub mod faults;
mod inquiry;
mod keyword;
mod lengths;
pub mod library;
mod library_id;
mod notice;
mod options;
mod params;
pub mod presets;
mod quiz;
pub mod ranges;
mod reader;
mod resolved;
mod resolved_query;
mod scenario;
pub mod schema;
pub mod search;
mod starts;
mod validity;
mod witness;

pub use against::{Against, other_check, other_service, swapped};
pub use choices::{
    ClockSetting, JobOfA, Pool, Renewal, Restart, Scenario, SequencerCheck, ServiceOption,
    Shutdown, TokenSource,
};
pub use comparison::Chain;
pub use inquiry::{Ask, Details, Inquiry};
pub use keyword::Keyword;
pub use lengths::{FIRST_IN_MINUTES, in_units, parse_seconds};
use locksim_model::{Duration, Policy};
pub use notice::Notice;
pub use options::{changed_options, options};
pub use params::Params;
pub use quiz::{Quiz, Subject};
pub use reader::Reader;
pub use resolved::Resolved;
pub use resolved_query::ResolvedQuery;
pub use scenario::PauseMeaning;
pub use schema::controls::{Controls, PARTS, names as control_names};
pub use schema::value::{Kind, Value};
pub use schema::{KEYS, Key};
pub use starts::Starts;
pub use validity::{Conflict, policies};

use crate::library::LibraryId;

/// The longest query that is read, in bytes.
pub const LONGEST: usize = 64 * 1024;

/// The longest query that is printed in full, in bytes. Some programs that pass links on do not accept
/// longer ones.
pub const LONGEST_PRINTED: usize = 2_000;

/// How many mistakes in a link get a notice of their own. One more notice counts the rest.
const MOST_NOTICES: usize = 8;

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
pub struct View {
    /// Whether the link has the old key `embed`. `assets/start.js` then opens `v1/`, which shows
    /// only the figure.
    pub embed: bool,
    /// The colours.
    pub theme: ThemeChoice,
    /// The moment that is shown, as the time since the run began. A run that ends earlier is shown
    /// at its end.
    pub t: Duration,
    /// The settings of a second run, which is shown below this one; see [`Query::other`].
    pub compare: Option<Params>,
    /// Which controls an embedded figure has.
    pub controls: Controls,
    /// A question about the run. The run stops there until the reader has answered it.
    pub quiz: Option<Quiz>,
    /// What is asked about many runs like this one.
    pub ask: Option<Ask>,
    /// Whether the reader asks to see only what A knows; see [`View::is_veiled`].
    pub veil: bool,
    /// Whether the run fills the screen, for a lecture.
    pub present: bool,
    /// The number of the exercise that the run answers, from 1. Zero: none.
    pub exercise: u8,
    /// Whether the answer to that exercise is that it cannot be done.
    pub impossible: bool,
}

impl View {
    /// Whether only what A knows is shown. A question and an exercise are about the whole run.
    pub fn is_veiled(self) -> bool {
        self.veil && self.quiz.is_none() && self.exercise == 0
    }

    /// The same view on the whole page: without the quiz and the settings of an embedded figure.
    pub fn whole(self) -> View {
        View { embed: false, controls: Controls::default(), quiz: None, ..self }
    }
}

/// Everything that a query string says, before validation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Query {
    /// The settings of the run as they were entered; see [`Query::resolve`].
    pub params: Params,
    /// How it is shown.
    pub view: View,
}

impl Default for Query {
    #[inline(never)]
    fn default() -> Query {
        let view = View {
            embed: false,
            theme: ThemeChoice::Auto,
            t: Duration::ZERO,
            compare: None,
            controls: Controls::default(),
            quiz: None,
            ask: None,
            veil: false,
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
        let (query, notices) = Query::read(text);
        (query.resolve(), notices)
    }

    fn read(text: &str) -> (Query, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > LONGEST {
            return (Query::default(), vec![Notice::TooLong]);
        }
        // Other keys override the defaults of a library, wherever they stand.
        let library = form_urlencoded::parse(text.as_bytes())
            .filter(|(name, _)| name == schema::LIBRARY.name)
            .last();
        let mut reader =
            Reader::new(defaults(library.and_then(|(_, word)| LibraryId::from_word(&word))));
        let (mut fencing, mut compare) = (None, None);
        for (name, value) in form_urlencoded::parse(text.as_bytes()) {
            match KEYS.iter().find(|key| key.name == name) {
                None if name.is_empty() && value.is_empty() => {}
                None if name == schema::FENCING => match schema::value::parse_switch(&value) {
                    Some(on) => fencing = Some(on),
                    None => {
                        let allowed = "on or off".into();
                        let notice = Notice::bad(schema::FENCING, &value, allowed, String::new());
                        reader.notices.push(notice);
                    }
                },
                None if name == schema::COMPARE => {
                    reader.give(schema::COMPARE);
                    compare = Some(value);
                }
                None => reader.notices.push(Notice::unknown(&name)),
                Some(key) => reader.read(key, &value),
            }
        }
        match fencing {
            Some(_) if reader.was_given("storage") => reader.notices.push(Notice::StorageWins),
            Some(true) => reader.query.params.storage = Policy::Fencing,
            Some(false) | None => {}
        }
        reader.check();
        // An exercise with the default run stands for its start. A link that spells this run out
        // means it as an answer.
        let names_run = KEYS.iter().any(|key| key.is_of_run() && reader.was_given(key.name));
        if reader.query.view.exercise > 0 && names_run && reader.query.params == Params::default() {
            reader.query.params = *Resolved::default().to_custom().params();
        }
        let Reader { mut query, mut notices, .. } = reader;
        query.params.library = query.params.library().map(|it| it.id);
        if let Some(text) = compare {
            let wrong = query.read_other(&text).into_iter();
            notices.extend(wrong.map(|notice| Notice::InCompare(notice.into())));
        }
        let left_out = notices.len().saturating_sub(MOST_NOTICES);
        if left_out > 0 {
            notices.truncate(MOST_NOTICES);
            notices.push(Notice::Others(left_out));
        }
        (query, notices)
    }

    /// The same query, with the settings that its runs really use.
    fn settled(&self) -> Query {
        let compare = self.other().map(|other| other.params);
        Query { params: self.params.settled(), view: View { compare, ..self.view } }
    }

    /// The text of the shortest query that stands for the same, without a question mark. No
    /// character in it needs escaping.
    ///
    /// Settings that make no difference now are kept, because they may after another choice. Only a
    /// link that would get too long leaves them out. If it is still too long, it also shortens the
    /// words of its faults.
    pub fn print(&self) -> String {
        let link = self.write(Kind::print, false);
        if link.len() <= LONGEST_PRINTED {
            return link;
        }
        let link = self.write(Kind::print, true);
        if link.len() <= LONGEST_PRINTED { link } else { self.write(Kind::print_short, true) }
    }

    /// Writes the query, each value with `print`. If `lean`, it leaves out keys that make no
    /// difference.
    fn write(&self, print: fn(&Kind, Value) -> String, lean: bool) -> String {
        let settled = self.settled();
        let defaults = defaults(settled.params.library);
        let runs = [Some(settled.params), settled.view.compare];
        let matters = |key: &Key| runs.iter().flatten().any(|params| (key.matters)(params));
        let given = KEYS.iter().filter(|key| !lean || matters(key)).filter_map(|key| {
            let value = (key.get)(&settled);
            (value != (key.get)(&defaults))
                .then(|| [key.name, "=", &print(&key.kind, value)].concat())
        });
        let other = self.other().map(|other| {
            let differences = settled.differences(&other).map(|key| {
                let value = (key.get)(&other);
                [key.name, ":", &print(&key.kind, value)].concat()
            });
            [schema::COMPARE, "=", &differences.collect::<Vec<String>>().join(";")].concat()
        });
        given.chain(other).collect::<Vec<String>>().join("&")
    }
}

/// What the keys that a link leaves out stand for.
fn defaults(library: Option<LibraryId>) -> Query {
    Params { library: None, ..library.map(LibraryId::params).unwrap_or_default() }.into()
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
        assert_eq!(Query::parse("fencing=on").0.params.storage, Policy::Fencing);
        assert_eq!(Query::parse("fencing=on").0.print(), "storage=fencing");
        let (query, notices) = Query::parse("fencing=on&storage=any");
        assert_eq!(query.params.storage, Policy::Any);
        assert_eq!(notices, [Notice::StorageWins]);
    }

    #[test]
    fn fencing_without_a_token_is_explained_and_the_link_without_it_is_printed() {
        let (query, notices) = Query::parse("service=redlock&storage=fencing");
        let (storage, service) = (Policy::Fencing, ServiceKind::Redlock);
        assert_eq!(notices, [Notice::Unavailable { storage, service }]);
        assert_eq!(query.run().params().storage, Policy::Any);
        assert_eq!(query.print(), "service=redlock");
    }

    #[test]
    fn a_query_that_is_too_long_is_not_read() {
        let long = "a".repeat(LONGEST + 1);
        assert_eq!(Query::parse(&long), (ResolvedQuery::default(), vec![Notice::TooLong]));
    }
}
