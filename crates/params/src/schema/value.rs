//! The values of URL parameters: keywords, switches, numbers, durations and lists.

use std::ops::RangeInclusive;

use locksim_model::{Anchor, ClientId, Duration, FaultList, Start};

use super::controls::Controls;
use crate::durations::{
    MICROS_PER_MILLI, MINUTES_THRESHOLD, humanize_duration, parse_decimal, parse_duration,
    print_duration,
};
use crate::quiz::{Quiz, QuizSubject};
use crate::quoting::quotable;
use crate::search_request::SearchRequest;
use crate::start_times::StartTimes;
use crate::{Heading, Keyword, Names, faults, ranges, typed_number};

/// The parsed value of a URL parameter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Value {
    /// A keyword, such as one of the alternatives of a [`ValueKind::Choice`].
    Keyword(&'static str),
    /// A duration.
    Duration(Duration),
    /// An integer.
    Number(u32),
    /// On or off.
    Switch(bool),
    /// A list of faults.
    Faults(FaultList),
    /// The start of a fault of client A, or `None` for the keyword `auto`.
    FaultStart(Option<Start>),
    /// The times at which the clients request the lock.
    Starts(StartTimes),
    /// The controls that an embedded simulator shows.
    Controls(Controls),
    /// A quiz, or `None` for the keyword `none`.
    Quiz(Option<Quiz>),
    /// A search request, or `None` for the keyword `none`.
    Search(Option<SearchRequest>),
    /// An author's names.
    Names(Names),
    /// An author's heading.
    Heading(Heading),
}

impl Value {
    /// Returns the keyword if this is a [`Value::Keyword`].
    pub fn keyword(self) -> Option<&'static str> {
        if let Value::Keyword(keyword) = self { Some(keyword) } else { None }
    }

    /// Returns the duration if this is a [`Value::Duration`].
    pub fn duration(self) -> Option<Duration> {
        if let Value::Duration(duration) = self { Some(duration) } else { None }
    }

    /// Returns the number if this is a [`Value::Number`].
    pub fn number(self) -> Option<u32> {
        if let Value::Number(number) = self { Some(number) } else { None }
    }

    /// Returns the faults if this is a [`Value::Faults`].
    pub fn faults(self) -> Option<FaultList> {
        if let Value::Faults(faults) = self { Some(faults) } else { None }
    }

    /// Returns the optional start if this is a [`Value::FaultStart`].
    pub fn fault_start(self) -> Option<Option<Start>> {
        if let Value::FaultStart(start) = self { Some(start) } else { None }
    }

    /// Returns the start times if this is a [`Value::Starts`].
    pub fn starts(self) -> Option<StartTimes> {
        if let Value::Starts(starts) = self { Some(starts) } else { None }
    }

    /// Returns the controls if this is a [`Value::Controls`].
    pub fn controls(self) -> Option<Controls> {
        if let Value::Controls(controls) = self { Some(controls) } else { None }
    }

    /// Returns the optional quiz if this is a [`Value::Quiz`].
    pub fn quiz(self) -> Option<Option<Quiz>> {
        if let Value::Quiz(quiz) = self { Some(quiz) } else { None }
    }

    /// Returns the optional request if this is a [`Value::Search`].
    pub fn search(self) -> Option<Option<SearchRequest>> {
        if let Value::Search(request) = self { Some(request) } else { None }
    }

    /// Returns the names if this is a [`Value::Names`].
    pub fn names(self) -> Option<Names> {
        if let Value::Names(names) = self { Some(names) } else { None }
    }

    /// Returns the heading if this is a [`Value::Heading`].
    pub fn heading(self) -> Option<Heading> {
        if let Value::Heading(heading) = self { Some(heading) } else { None }
    }

    /// Returns the on/off state if this is a [`Value::Switch`].
    pub(crate) fn switch(self) -> Option<bool> {
        if let Value::Switch(on) = self { Some(on) } else { None }
    }
}

/// The type and range of the values that a URL parameter accepts.
#[derive(Clone, Debug)]
pub enum ValueKind {
    /// One of several keywords.
    Choice(&'static [&'static str]),
    /// A duration, written in seconds or with a unit.
    Seconds(RangeInclusive<Duration>),
    /// A duration as in [`ValueKind::Seconds`], or one of the given keywords.
    SecondsOr(RangeInclusive<Duration>, &'static [&'static str]),
    /// A duration, written in milliseconds or with a unit.
    Millis(RangeInclusive<Duration>),
    /// An integer.
    Integer(RangeInclusive<u32>),
    /// An integer, or one of the given keywords.
    IntegerOr(RangeInclusive<u32>, &'static [&'static str]),
    /// `on` or `off`. `1`, `true`, `0` and `false` are also accepted.
    Switch,
    /// A list of faults.
    Faults,
    /// `auto`, or the start of a fault of client A as it is written in a list of faults.
    FaultStart,
    /// The time at which each client requests the lock, starting with client A. Clients that are
    /// not listed keep their default time.
    Starts,
    /// A list of controls.
    Controls,
    /// A quiz subject, optionally followed by `~` and the time that the question refers to.
    Quiz,
    /// The keyword `search`, optionally followed by a colon and its bounds.
    Search,
    /// A list of participants with their names.
    Names,
    /// A line of text.
    Heading,
}

impl ValueKind {
    /// Returns whether a value is an author's text, which has to be escaped wherever it is written.
    pub fn is_text(&self) -> bool {
        matches!(self, ValueKind::Names | ValueKind::Heading)
    }

    /// Parses text that a user typed into a form field. Fullwidth characters and local digits are
    /// accepted, and so is a decimal comma, except in a list.
    ///
    /// # Errors
    ///
    /// Returns a message if the text is invalid, or if its comma could be a thousands separator.
    pub fn parse_user_input(&self, text: &str) -> Result<Value, String> {
        let is_list = matches!(self, ValueKind::Faults | ValueKind::Starts | ValueKind::Controls);
        let normalized =
            if is_list { typed_number::to_ascii(text) } else { typed_number::normalize(text)? };
        self.parse(&normalized).ok_or_else(|| {
            let quoted = quotable(text.trim());
            format!("“{quoted}” is not valid. Expected {}.", self.range_with_units())
        })
    }

    /// Parses a value as written in a URL. Returns `None` if it is malformed or out of range.
    pub fn parse(&self, text: &str) -> Option<Value> {
        match self {
            ValueKind::Choice(keywords) => keywords
                .iter()
                .find(|keyword| **keyword == text)
                .map(|keyword| Value::Keyword(keyword)),
            ValueKind::SecondsOr(_, keywords) | ValueKind::IntegerOr(_, keywords)
                if let Some(keyword) = keywords.iter().find(|keyword| text == **keyword) =>
            {
                Some(Value::Keyword(keyword))
            }
            ValueKind::Seconds(range) | ValueKind::SecondsOr(range, _) => parse_duration(text)
                .filter(|duration| range.contains(duration))
                .map(Value::Duration),
            ValueKind::Millis(range) => parse_decimal(text, MICROS_PER_MILLI)
                .map(Duration::from_micros)
                .or_else(|| parse_duration(text))
                .filter(|duration| range.contains(duration))
                .map(Value::Duration),
            ValueKind::Integer(range) | ValueKind::IntegerOr(range, _) => {
                let number = text.parse().ok().filter(|number| range.contains(number));
                number.map(Value::Number)
            }
            ValueKind::Switch => parse_switch(text).map(Value::Switch),
            ValueKind::Faults => {
                let (list, invalid) = faults::parse(text);
                if !invalid.is_empty() {
                    return None;
                }
                Some(Value::Faults(list))
            }
            ValueKind::FaultStart if text == AUTO => Some(Value::FaultStart(None)),
            ValueKind::FaultStart => faults::parse_start(text, ClientId::A)
                .filter(|start| ranges::is_start_in_range(*start))
                .map(|start| Value::FaultStart(Some(start))),
            ValueKind::Starts => parse_starts(text).map(Value::Starts),
            ValueKind::Controls => {
                let (controls, invalid) = Controls::parse(text);
                if !invalid.is_empty() {
                    return None;
                }
                Some(Value::Controls(controls))
            }
            ValueKind::Names => Names::parse(text).map(Value::Names),
            ValueKind::Heading => Heading::new(text).map(Value::Heading),
            ValueKind::Quiz => parse_quiz(text).map(Value::Quiz),
            ValueKind::Search if text == NONE_KEYWORD => Some(Value::Search(None)),
            ValueKind::Search => {
                SearchRequest::parse(text).map(|request| Value::Search(Some(request)))
            }
        }
    }

    /// Prints a value in the format that [`ValueKind::parse`] accepts.
    pub fn print(&self, value: Value) -> String {
        match (self, value) {
            (ValueKind::Millis(_), Value::Duration(duration)) => print_millis(duration),
            (_, Value::Duration(duration)) => print_duration(duration),
            (_, Value::Keyword(keyword)) => keyword.into(),
            (_, Value::Number(number)) => number.to_string(),
            (_, Value::Switch(on)) => if on { "on" } else { "off" }.into(),
            (_, Value::Faults(list)) => faults::print(&list),
            (_, Value::FaultStart(start)) => {
                start.map_or(AUTO.into(), |start| faults::print_start(start, usize::MAX))
            }
            (_, Value::Starts(starts)) => print_starts(&starts),
            (_, Value::Controls(controls)) => controls.print(),
            (_, Value::Names(names)) => names.print(),
            (_, Value::Heading(heading)) => heading.get().unwrap_or_default().into(),
            (_, Value::Quiz(quiz)) => print_quiz(quiz),
            (_, Value::Search(request)) => {
                request.map_or(NONE_KEYWORD.into(), |request| request.text())
            }
        }
    }

    /// Formats a value for a form field. Durations of [`MINUTES_THRESHOLD`] or more include their
    /// units.
    pub fn display_text(&self, value: Value) -> String {
        match (self, value) {
            (ValueKind::Seconds(_) | ValueKind::SecondsOr(..), Value::Duration(duration))
                if duration >= MINUTES_THRESHOLD =>
            {
                humanize_duration(duration)
            }
            _ => self.print(value),
        }
    }

    /// Returns the unit to show after a form field, with a leading space. It is empty if the value
    /// has no unit or already includes one.
    pub fn unit_suffix(&self, value: Value) -> &'static str {
        match (self, value.duration()) {
            (ValueKind::Millis(_), _) => " ms",
            (_, Some(duration)) if duration < MINUTES_THRESHOLD => " s",
            (_, Some(_) | None) => "",
        }
    }

    /// Prints a value with abbreviated keywords, which [`ValueKind::parse`] also accepts.
    pub(crate) fn print_abbreviated(&self, value: Value) -> String {
        match value {
            Value::Faults(list) => faults::print_abbreviated(&list),
            Value::Switch(on) => u8::from(on).to_string(),
            _ => self.print(value),
        }
    }

    /// Returns the minimum and maximum as written in a URL, or `None` if this kind has no range.
    pub fn min_max_text(&self) -> Option<(String, String)> {
        let bounds = match self {
            ValueKind::Seconds(range)
            | ValueKind::SecondsOr(range, _)
            | ValueKind::Millis(range) => {
                (Value::Duration(*range.start()), Value::Duration(*range.end()))
            }
            ValueKind::Integer(range) | ValueKind::IntegerOr(range, _) => {
                (Value::Number(*range.start()), Value::Number(*range.end()))
            }
            ValueKind::Choice(_)
            | ValueKind::Switch
            | ValueKind::Faults
            | ValueKind::FaultStart
            | ValueKind::Starts
            | ValueKind::Controls
            | ValueKind::Quiz
            | ValueKind::Names
            | ValueKind::Heading
            | ValueKind::Search => return None,
        };
        Some((self.print(bounds.0), self.print(bounds.1)))
    }

    /// Returns the range as text, such as "0.5 to 48h", or an empty string if this kind has no
    /// range.
    pub fn range_text(&self) -> String {
        self.min_max_text().map(|(min, max)| format!("{min} to {max}")).unwrap_or_default()
    }

    /// Returns a value as a form field shows it, followed by its unit, such as "5 s".
    pub fn text_with_unit(&self, value: Value) -> String {
        self.display_text(value) + self.unit_suffix(value)
    }

    /// Returns the range for a message, such as "0.5 s to 48 h".
    pub fn range_with_units(&self) -> String {
        let (ValueKind::Seconds(range) | ValueKind::SecondsOr(range, _) | ValueKind::Millis(range)) =
            self
        else {
            return self.range_text();
        };
        let text = |bound: &Duration| self.text_with_unit(Value::Duration(*bound));
        format!("{} to {}", text(range.start()), text(range.end()))
    }

    /// Describes the allowed values, as a phrase that can follow "Expected".
    pub fn describe_allowed(&self) -> String {
        match self {
            ValueKind::Choice(keywords) => match keywords {
                [rest @ .., last] if !rest.is_empty() => format!("{} or {last}", rest.join(", ")),
                _ => keywords.concat(),
            },
            ValueKind::Seconds(_) => format!("{} (in seconds, or with the unit ms, s, m or h)", self.range_text()),
            ValueKind::IntegerOr(_, keywords) => format!("{}, or an integer from {}", keywords.join(", "), self.range_text()),
            ValueKind::SecondsOr(range, keywords) => format!("{}, or {}", keywords.join(", "), ValueKind::Seconds(range.clone()).describe_allowed()),
            ValueKind::Millis(_) => format!("{} (in milliseconds, or with the unit ms, s, m or h)", self.range_text()),
            ValueKind::Integer(_) => format!("an integer from {}", self.range_text()),
            ValueKind::Switch => "on or off".into(),
            ValueKind::Faults => faults::describe_allowed(),
            ValueKind::FaultStart => format!(
                "{AUTO}, a time from 0 to 48h, or one of {}, optionally followed by ~ and a delay",
                Anchor::KEYWORDS.join(", ")
            ),
            ValueKind::Starts => "up to five comma-separated times from 0 to 48h".into(),
            ValueKind::Controls => {
                "none, or a comma-separated list of controls, such as service:locked,pause,steps".into()
            }
            ValueKind::Search => {
                "none, or search with any options after a colon (at most 136 characters from a-z, 0-9 and .~:_-)".into()
            }
            ValueKind::Names => "a list such as A:web-1,B:web-2,service:redis,storage:orders, with up to 24 characters in a name".into(),
            ValueKind::Heading => "up to 80 characters".into(),
            ValueKind::Quiz => "none, stored, holder or loss, optionally followed by ~ and a time in seconds".into(),
        }
    }
}

fn print_millis(duration: Duration) -> String {
    (duration * 1_000).to_string()
}

fn parse_starts(text: &str) -> Option<StartTimes> {
    let mut starts = StartTimes::default();
    if text.is_empty() {
        return Some(starts);
    }
    let mut clients = ClientId::first(ClientId::MAX);
    for entry in text.split(',') {
        let start = parse_duration(entry).filter(|start| ranges::START.contains(start))?;
        starts = starts.with(clients.next()?, start);
    }
    Some(starts)
}

/// Prints the start times up to the last one that differs from its default.
fn print_starts(starts: &StartTimes) -> String {
    let defaults = StartTimes::default();
    let last_changed =
        starts.iter().zip(defaults.iter()).rposition(|(start, default)| start != default);
    let printed = starts.iter().take(last_changed.map_or(0, |last| last + 1));
    printed.copied().map(print_duration).collect::<Vec<String>>().join(",")
}

/// The keyword that leaves a value to the scenario or the client library.
pub const AUTO: &str = "auto";

/// The keyword that turns off the quiz or the search.
const NONE_KEYWORD: &str = "none";

fn parse_quiz(text: &str) -> Option<Option<Quiz>> {
    if text == NONE_KEYWORD {
        return Some(None);
    }
    let (subject, at) = match text.split_once('~') {
        Some((subject, at)) => (subject, Some(parse_duration(at)?)),
        None => (text, None),
    };
    Some(Some(Quiz { subject: QuizSubject::from_keyword(subject)?, at }))
}

fn print_quiz(quiz: Option<Quiz>) -> String {
    match quiz {
        None => NONE_KEYWORD.into(),
        Some(Quiz { subject, at: None }) => subject.keyword().into(),
        Some(Quiz { subject, at: Some(at) }) => [subject.keyword(), "~", &at.to_string()].concat(),
    }
}

pub fn parse_switch(text: &str) -> Option<bool> {
    match text {
        "on" | "1" | "true" => Some(true),
        "off" | "0" | "false" => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::durations::{MICROS_PER_SECOND, parse_decimal, parse_duration};

    #[test]
    fn duration_accepts_multiple_units_in_descending_order() {
        for (text, seconds) in [("1d", 86_400), ("1h30m", 5_400), ("20\u{a0}min 1\u{a0}s", 1_201)] {
            assert_eq!(parse_duration(text), Some(Duration::from_secs(seconds)), "{text}");
        }
        for invalid in ["h", "1h30", "1s1h", "1s1s", "1w", "1e3s", "999999999999d"] {
            assert_eq!(parse_duration(invalid), None, "{invalid}");
        }
    }

    #[test]
    fn error_quotes_hostile_input_briefly_and_without_reordering() {
        let text = format!("\u{202e}{}", "9".repeat(5_000));
        let error = ValueKind::Seconds(ranges::PAUSE).parse_user_input(&text).expect_err("invalid");
        assert!(error.len() < 200 && !error.contains('\u{202e}'), "{error}");
    }

    #[test]
    fn parses_decimals_exactly_and_rejects_malformed_input() {
        let parse = |text| parse_decimal(text, MICROS_PER_SECOND);
        assert_eq!(parse("0.1"), Some(100_000));
        assert_eq!(parse(".5"), Some(500_000));
        assert_eq!(parse("5."), Some(5_000_000));
        assert_eq!(parse("0.00000099"), Some(0));
        for invalid in
            ["", ".", "-1", "+1", "1e3", "1,5", "0x10", "٣", " 1", "99999999999999999999"]
        {
            assert_eq!(parse(invalid), None, "{invalid}");
        }
    }
}
