//! The kinds of values in a link: words, switches, numbers, lists.

use std::ops::RangeInclusive;

use locksim_model::{ClientId, Duration, FaultList};

use super::controls::Controls;
use crate::alias::Scope;
use crate::analysis_request::AnalysisRequest;
use crate::durations::{
    MICROS_PER_MILLI, MINUTES_THRESHOLD, humanize_duration, parse_decimal, parse_duration,
    print_duration,
};
use crate::quiz::{Quiz, QuizSubject};
use crate::start_times::StartTimes;
use crate::{Keyword, faults, ranges};

/// The value of a key, once it is read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(clippy::large_enum_variant, reason = "a value is looked at and forgotten")]
pub enum Value {
    /// One of the words of a [`Kind::Choice`].
    Keyword(&'static str),
    /// A length of time.
    Duration(Duration),
    /// A whole number.
    Number(u32),
    /// On or off.
    Switch(bool),
    /// Some faults.
    Faults(FaultList),
    /// When clients ask for the lock.
    Starts(StartTimes),
    /// Some controls.
    Controls(Controls),
    /// A question, or none.
    Quiz(Option<Quiz>),
    /// What is asked about many runs, if anything is.
    Analysis(Option<AnalysisRequest>),
}

impl Value {
    /// The word, if it is one.
    pub fn keyword(self) -> Option<&'static str> {
        if let Value::Keyword(word) = self { Some(word) } else { None }
    }

    /// The length, if it is one.
    pub fn duration(self) -> Option<Duration> {
        if let Value::Duration(length) = self { Some(length) } else { None }
    }

    /// The number, if it is one.
    pub fn number(self) -> Option<u32> {
        if let Value::Number(number) = self { Some(number) } else { None }
    }

    /// The faults, if it is a list of them.
    pub fn faults(self) -> Option<FaultList> {
        if let Value::Faults(faults) = self { Some(faults) } else { None }
    }

    /// When clients ask, if it says so.
    pub fn starts(self) -> Option<StartTimes> {
        if let Value::Starts(starts) = self { Some(starts) } else { None }
    }

    /// The controls, if it is a list of them.
    pub fn controls(self) -> Option<Controls> {
        if let Value::Controls(controls) = self { Some(controls) } else { None }
    }

    /// The question, if it is one or none.
    pub fn quiz(self) -> Option<Option<Quiz>> {
        if let Value::Quiz(quiz) = self { Some(quiz) } else { None }
    }

    /// What is asked about many runs, if it is that or nothing.
    pub fn analysis(self) -> Option<Option<AnalysisRequest>> {
        if let Value::Analysis(ask) = self { Some(ask) } else { None }
    }

    /// Whether it is on, if it is a switch.
    pub(crate) fn switch(self) -> Option<bool> {
        if let Value::Switch(on) = self { Some(on) } else { None }
    }
}

/// The values that a key can have.
#[derive(Clone, Debug)]
pub enum ValueKind {
    /// One of several words.
    Choice(&'static [&'static str]),
    /// A length of time, written in seconds or with a unit.
    Seconds(RangeInclusive<Duration>),
    /// The same, or this word.
    SecondsOr(RangeInclusive<Duration>, &'static str),
    /// A length of time, written in milliseconds.
    Millis(RangeInclusive<Duration>),
    /// A whole number.
    Integer(RangeInclusive<u32>),
    /// The same, or this word.
    IntegerOr(RangeInclusive<u32>, &'static str),
    /// `on` or `off`; `1`, `true`, `0` and `false` are understood too.
    Switch,
    /// A list of faults.
    Faults,
    /// When each client asks for the lock, from A on. Clients that are left out have their default
    /// time.
    Starts,
    /// A list of controls.
    Controls,
    /// A question about a run. After `~`, a link can name the moment that it is about.
    Quiz,
    /// A question about many runs, and its details.
    Analysis,
}

impl ValueKind {
    /// Reads what a reader has typed. Many write a comma for the decimal point.
    ///
    /// # Errors
    ///
    /// Names the text, and what is allowed.
    pub fn parse_user_input(&self, text: &str) -> Result<Value, String> {
        let text = text.trim();
        let decimal = text.replace(',', ".");
        let value = self
            .parse(&decimal)
            .ok_or_else(|| format!("“{text}” is not possible. It can be {}.", self.range_text()))?;
        match text.split_once(',') {
            Some((whole, rest)) if rest.len() == 3 && !whole.trim_start_matches('0').is_empty() => {
                Err(format!("“{text}” is ambiguous. Write {} or {whole}{rest}.", self.print(value)))
            }
            Some(_) | None => Ok(value),
        }
    }

    /// Reads a value; nothing, if it is not of this kind.
    pub fn parse(&self, text: &str) -> Option<Value> {
        match self {
            ValueKind::Choice(words) => {
                words.iter().find(|word| **word == text).map(|word| Value::Keyword(word))
            }
            ValueKind::SecondsOr(_, word) | ValueKind::IntegerOr(_, word)
                if Scope::Value.canonical(text) == *word =>
            {
                Some(Value::Keyword(word))
            }
            ValueKind::Seconds(range) | ValueKind::SecondsOr(range, _) => {
                parse_duration(text).filter(|it| range.contains(it)).map(Value::Duration)
            }
            ValueKind::Millis(range) => parse_decimal(text, MICROS_PER_MILLI)
                .map(Duration::from_micros)
                .filter(|it| range.contains(it))
                .map(Value::Duration),
            ValueKind::Integer(range) | ValueKind::IntegerOr(range, _) => {
                let number = text.parse().ok().filter(|number| range.contains(number));
                number.map(Value::Number)
            }
            ValueKind::Switch => parse_switch(text).map(Value::Switch),
            ValueKind::Faults => {
                let (list, wrong) = faults::parse(text);
                wrong.is_empty().then_some(Value::Faults(list))
            }
            ValueKind::Starts => parse_starts(text).map(Value::Starts),
            ValueKind::Controls => {
                let (controls, wrong) = Controls::parse(text);
                wrong.is_empty().then_some(Value::Controls(controls))
            }
            ValueKind::Quiz => parse_quiz(text).map(Value::Quiz),
            ValueKind::Analysis if text == NONE_KEYWORD => Some(Value::Analysis(None)),
            ValueKind::Analysis => {
                AnalysisRequest::parse(text).map(|ask| Value::Analysis(Some(ask)))
            }
        }
    }

    /// Writes a value in the way [`Kind::parse`] reads it.
    pub fn print(&self, value: Value) -> String {
        match (self, value) {
            (ValueKind::Millis(_), Value::Duration(length)) => print_millis(length),
            (_, Value::Duration(length)) => print_duration(length),
            (_, Value::Keyword(word)) => word.into(),
            (_, Value::Number(number)) => number.to_string(),
            (_, Value::Switch(on)) => if on { "on" } else { "off" }.into(),
            (_, Value::Faults(list)) => faults::print(&list),
            (_, Value::Starts(starts)) => print_starts(&starts),
            (_, Value::Controls(controls)) => controls.print(),
            (_, Value::Quiz(quiz)) => print_quiz(quiz),
            (_, Value::Analysis(ask)) => ask.map_or(NONE_KEYWORD.into(), |ask| ask.text()),
        }
    }

    /// A value as a field shows it. A length in minutes has its units in the field.
    pub fn display_text(&self, value: Value) -> String {
        match (self, value) {
            (ValueKind::Seconds(_) | ValueKind::SecondsOr(..), Value::Duration(length))
                if length >= MINUTES_THRESHOLD =>
            {
                humanize_duration(length)
            }
            _ => self.print(value),
        }
    }

    /// The unit after the field, with a space. Empty if the value brings its own.
    pub fn unit_suffix(&self, value: Value) -> &'static str {
        match (self, value.duration()) {
            (ValueKind::Millis(_), _) => " ms",
            (_, Some(length)) if length < MINUTES_THRESHOLD => " s",
            (_, Some(_) | None) => "",
        }
    }

    /// Writes a value with shorter words, which [`Kind::parse`] reads too.
    pub(crate) fn print_abbreviated(&self, value: Value) -> String {
        match value {
            Value::Faults(list) => faults::print_abbreviated(&list),
            _ => self.print(value),
        }
    }

    /// The least and the greatest value, as a link writes them. `None` if the kind has no range.
    pub fn min_max_text(&self) -> Option<(String, String)> {
        let ends = match self {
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
            | ValueKind::Starts
            | ValueKind::Controls
            | ValueKind::Quiz
            | ValueKind::Analysis => return None,
        };
        Some((self.print(ends.0), self.print(ends.1)))
    }

    /// The range in words, such as "0.5 to 48h"; empty if the kind has none.
    pub fn range_text(&self) -> String {
        self.min_max_text().map(|(least, most)| format!("{least} to {most}")).unwrap_or_default()
    }

    /// What is allowed, in words that follow "it takes".
    pub fn describe_allowed(&self) -> String {
        match self {
            ValueKind::Choice(words) => match words {
                [most @ .., last] if !most.is_empty() => format!("{} or {last}", most.join(", ")),
                _ => words.concat(),
            },
            ValueKind::Seconds(_) => format!("{}, in seconds or with ms, s, m or h", self.range_text()),
            ValueKind::IntegerOr(_, word) => format!("{word}, or a whole number from {}", self.range_text()),
            ValueKind::SecondsOr(range, word) => format!("{word}, or {}", ValueKind::Seconds(range.clone()).describe_allowed()),
            ValueKind::Millis(_) => format!("{} milliseconds", self.range_text()),
            ValueKind::Integer(_) => format!("a whole number from {}", self.range_text()),
            ValueKind::Switch => "on or off".into(),
            ValueKind::Faults => faults::describe_allowed(),
            ValueKind::Starts => "up to five moments with commas between, from 0 to 48h".into(),
            ValueKind::Controls => {
                "none, or names of controls with commas between, such as service:locked,pause,player".into()
            }
            ValueKind::Analysis => {
                "none, search or lease, with details after a colon, up to 136 small letters, figures and .~:_- in all".into()
            }
            ValueKind::Quiz => "none, stored or holder, and at most a moment in seconds after ~".into(),
        }
    }
}

fn print_millis(length: Duration) -> String {
    (length * 1_000).to_string()
}

fn parse_starts(text: &str) -> Option<StartTimes> {
    let mut starts = StartTimes::default();
    if text.is_empty() {
        return Some(starts);
    }
    let mut clients = ClientId::first(ClientId::MAX);
    for moment in text.split(',') {
        let start = parse_duration(moment).filter(|start| ranges::START.contains(start))?;
        starts = starts.with(clients.next()?, start);
    }
    Some(starts)
}

/// Writes the moments up to the last one that differs from its default.
fn print_starts(starts: &StartTimes) -> String {
    let usual = StartTimes::default();
    let differs = starts.iter().zip(usual.iter()).rposition(|(start, usual)| start != usual);
    let told = starts.iter().take(differs.map_or(0, |last| last + 1));
    told.copied().map(print_duration).collect::<Vec<String>>().join(",")
}

/// The word for no question.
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
    fn a_length_can_have_several_units_from_large_to_small() {
        for (text, seconds) in [("1d", 86_400), ("1h30m", 5_400), ("20\u{a0}min 1\u{a0}s", 1_201)] {
            assert_eq!(parse_duration(text), Some(Duration::from_secs(seconds)), "{text}");
        }
        for nonsense in ["h", "1h30", "1s1h", "1s1s", "1w", "1e3s", "999999999999d"] {
            assert_eq!(parse_duration(nonsense), None, "{nonsense}");
        }
    }

    #[test]
    fn decimals_are_read_exactly_and_nonsense_is_not() {
        let read = |text| parse_decimal(text, MICROS_PER_SECOND);
        assert_eq!(read("0.1"), Some(100_000));
        assert_eq!(read(".5"), Some(500_000));
        assert_eq!(read("5."), Some(5_000_000));
        assert_eq!(read("0.00000099"), Some(0));
        for nonsense in
            ["", ".", "-1", "+1", "1e3", "1,5", "0x10", "٣", " 1", "99999999999999999999"]
        {
            assert_eq!(read(nonsense), None, "{nonsense}");
        }
    }
}
