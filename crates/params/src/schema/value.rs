//! The kinds of values in a link: words, switches, numbers, lists.

use std::ops::RangeInclusive;

use locksim_model::{ClientId, Duration, FaultList};

use super::controls::Controls;
use crate::inquiry::Ask;
use crate::lengths::{
    FIRST_IN_MINUTES, MICROS_PER_MILLI, in_units, parse_decimal, parse_seconds, print_seconds,
};
use crate::quiz::{Quiz, Subject};
use crate::starts::Starts;
use crate::{Keyword, faults, ranges};

/// The value of a key, once it is read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(clippy::large_enum_variant, reason = "a value is looked at and forgotten")]
pub enum Value {
    /// One of the words of a [`Kind::Choice`].
    Word(&'static str),
    /// A length of time.
    Length(Duration),
    /// A whole number.
    Number(u32),
    /// On or off.
    Switch(bool),
    /// Some faults.
    Faults(FaultList),
    /// When clients ask for the lock.
    Starts(Starts),
    /// Some controls.
    Controls(Controls),
    /// A question, or none.
    Quiz(Option<Quiz>),
    /// What is asked about many runs, if anything is.
    Ask(Option<Ask>),
}

impl Value {
    /// The word, if it is one.
    pub fn word(self) -> Option<&'static str> {
        if let Value::Word(word) = self { Some(word) } else { None }
    }

    /// The length, if it is one.
    pub fn length(self) -> Option<Duration> {
        if let Value::Length(length) = self { Some(length) } else { None }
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
    pub fn starts(self) -> Option<Starts> {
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
    pub fn ask(self) -> Option<Option<Ask>> {
        if let Value::Ask(ask) = self { Some(ask) } else { None }
    }

    /// Whether it is on, if it is a switch.
    pub(crate) fn switch(self) -> Option<bool> {
        if let Value::Switch(on) = self { Some(on) } else { None }
    }
}

/// The values that a key can have.
#[derive(Clone, Debug)]
pub enum Kind {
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
    Ask,
}

impl Kind {
    /// Reads what a reader has typed. Many write a comma for the decimal point.
    ///
    /// # Errors
    ///
    /// Names the text, and what is allowed.
    pub fn parse_typed(&self, text: &str) -> Result<Value, String> {
        let text = text.trim();
        let decimal = text.replace(',', ".");
        let value = self
            .parse(&decimal)
            .ok_or_else(|| format!("“{text}” is not possible. It can be {}.", self.range()))?;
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
            Kind::Choice(words) => {
                words.iter().find(|word| **word == text).map(|word| Value::Word(word))
            }
            Kind::SecondsOr(_, word) | Kind::IntegerOr(_, word) if text == *word => {
                Some(Value::Word(word))
            }
            Kind::Seconds(range) | Kind::SecondsOr(range, _) => {
                parse_seconds(text).filter(|it| range.contains(it)).map(Value::Length)
            }
            Kind::Millis(range) => parse_decimal(text, MICROS_PER_MILLI)
                .map(Duration::from_micros)
                .filter(|it| range.contains(it))
                .map(Value::Length),
            Kind::Integer(range) | Kind::IntegerOr(range, _) => {
                let number = text.parse().ok().filter(|number| range.contains(number));
                number.map(Value::Number)
            }
            Kind::Switch => parse_switch(text).map(Value::Switch),
            Kind::Faults => {
                let (list, wrong) = faults::parse(text);
                wrong.is_empty().then_some(Value::Faults(list))
            }
            Kind::Starts => parse_starts(text).map(Value::Starts),
            Kind::Controls => {
                let (controls, wrong) = Controls::parse(text);
                wrong.is_empty().then_some(Value::Controls(controls))
            }
            Kind::Quiz => parse_quiz(text).map(Value::Quiz),
            Kind::Ask if text == NOTHING => Some(Value::Ask(None)),
            Kind::Ask => Ask::parse(text).map(|ask| Value::Ask(Some(ask))),
        }
    }

    /// Writes a value in the way [`Kind::parse`] reads it.
    pub fn print(&self, value: Value) -> String {
        match (self, value) {
            (Kind::Millis(_), Value::Length(length)) => print_millis(length),
            (_, Value::Length(length)) => print_seconds(length),
            (_, Value::Word(word)) => word.into(),
            (_, Value::Number(number)) => number.to_string(),
            (_, Value::Switch(on)) => if on { "on" } else { "off" }.into(),
            (_, Value::Faults(list)) => faults::print(&list),
            (_, Value::Starts(starts)) => print_starts(&starts),
            (_, Value::Controls(controls)) => controls.print(),
            (_, Value::Quiz(quiz)) => print_quiz(quiz),
            (_, Value::Ask(ask)) => ask.map_or(NOTHING.into(), |ask| ask.text()),
        }
    }

    /// A value as a field shows it. A length in minutes has its units in the field.
    pub fn shown(&self, value: Value) -> String {
        match (self, value) {
            (Kind::Seconds(_) | Kind::SecondsOr(..), Value::Length(length))
                if length >= FIRST_IN_MINUTES =>
            {
                in_units(length)
            }
            _ => self.print(value),
        }
    }

    /// The unit after the field, with a space. Empty if the value brings its own.
    pub fn unit(&self, value: Value) -> &'static str {
        match (self, value.length()) {
            (Kind::Millis(_), _) => " ms",
            (_, Some(length)) if length < FIRST_IN_MINUTES => " s",
            (_, Some(_) | None) => "",
        }
    }

    /// Writes a value with shorter words, which [`Kind::parse`] reads too.
    pub(crate) fn print_short(&self, value: Value) -> String {
        match value {
            Value::Faults(list) => faults::print_short(&list),
            _ => self.print(value),
        }
    }

    /// The least and the greatest value, as a link writes them. `None` if the kind has no range.
    pub fn ends(&self) -> Option<(String, String)> {
        let ends = match self {
            Kind::Seconds(range) | Kind::SecondsOr(range, _) | Kind::Millis(range) => {
                (Value::Length(*range.start()), Value::Length(*range.end()))
            }
            Kind::Integer(range) | Kind::IntegerOr(range, _) => {
                (Value::Number(*range.start()), Value::Number(*range.end()))
            }
            Kind::Choice(_)
            | Kind::Switch
            | Kind::Faults
            | Kind::Starts
            | Kind::Controls
            | Kind::Quiz
            | Kind::Ask => return None,
        };
        Some((self.print(ends.0), self.print(ends.1)))
    }

    /// The range in words, such as "0.5 to 48h"; empty if the kind has none.
    pub fn range(&self) -> String {
        self.ends().map(|(least, most)| format!("{least} to {most}")).unwrap_or_default()
    }

    /// What is allowed, in words that follow "it takes".
    pub fn allowed(&self) -> String {
        match self {
            Kind::Choice(words) => match words {
                [most @ .., last] if !most.is_empty() => format!("{} or {last}", most.join(", ")),
                _ => words.concat(),
            },
            Kind::Seconds(_) => format!("{}, in seconds or with ms, s, m or h", self.range()),
            Kind::IntegerOr(_, word) => format!("{word}, or a whole number from {}", self.range()),
            Kind::SecondsOr(range, word) => format!("{word}, or {}", Kind::Seconds(range.clone()).allowed()),
            Kind::Millis(_) => format!("{} milliseconds", self.range()),
            Kind::Integer(_) => format!("a whole number from {}", self.range()),
            Kind::Switch => "on or off".into(),
            Kind::Faults => faults::allowed(),
            Kind::Starts => "up to five moments with commas between, from 0 to 48h".into(),
            Kind::Controls => {
                "none, or names of controls with commas between, such as service:locked,pause,player".into()
            }
            Kind::Ask => {
                "none, search or lease, with details after a colon, up to 136 small letters, figures and .~:_- in all".into()
            }
            Kind::Quiz => "none, stored or holder, and at most a moment in seconds after ~".into(),
        }
    }
}

fn print_millis(length: Duration) -> String {
    (length * 1_000).to_string()
}

fn parse_starts(text: &str) -> Option<Starts> {
    let mut starts = Starts::default();
    if text.is_empty() {
        return Some(starts);
    }
    let mut clients = ClientId::first(ClientId::MOST);
    for moment in text.split(',') {
        let start = parse_seconds(moment).filter(|start| ranges::START.contains(start))?;
        starts = starts.with(clients.next()?, start);
    }
    Some(starts)
}

/// Writes the moments up to the last one that differs from its default.
fn print_starts(starts: &Starts) -> String {
    let usual = Starts::default();
    let differs = starts.iter().zip(usual.iter()).rposition(|(start, usual)| start != usual);
    let told = starts.iter().take(differs.map_or(0, |last| last + 1));
    told.copied().map(print_seconds).collect::<Vec<String>>().join(",")
}

/// The word for no question.
const NOTHING: &str = "none";

fn parse_quiz(text: &str) -> Option<Option<Quiz>> {
    if text == NOTHING {
        return Some(None);
    }
    let (subject, at) = match text.split_once('~') {
        Some((subject, at)) => (subject, Some(parse_seconds(at)?)),
        None => (text, None),
    };
    Some(Some(Quiz { subject: Subject::from_word(subject)?, at }))
}

fn print_quiz(quiz: Option<Quiz>) -> String {
    match quiz {
        None => NOTHING.into(),
        Some(Quiz { subject, at: None }) => subject.word().into(),
        Some(Quiz { subject, at: Some(at) }) => [subject.word(), "~", &at.to_string()].concat(),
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
    use crate::lengths::{MICROS_PER_SECOND, parse_decimal, parse_seconds};

    #[test]
    fn a_length_can_have_several_units_from_large_to_small() {
        for (text, seconds) in [("1d", 86_400), ("1h30m", 5_400), ("20\u{a0}min 1\u{a0}s", 1_201)] {
            assert_eq!(parse_seconds(text), Some(Duration::from_secs(seconds)), "{text}");
        }
        for nonsense in ["h", "1h30", "1s1h", "1s1s", "1w", "1e3s", "999999999999d"] {
            assert_eq!(parse_seconds(nonsense), None, "{nonsense}");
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
