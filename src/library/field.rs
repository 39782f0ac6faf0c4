//! One setting of a library, in that library's unit.

use crate::link::{Key, Params, Query, Value, parse_seconds};
use crate::sim::Duration;

const MINUTE: Duration = Duration::from_secs(60);

/// One setting of a library.
#[derive(Debug)]
pub struct Field {
    /// What the library calls it.
    pub name: &'static str,
    /// The key of a link that it sets.
    pub key: &'static Key,
    /// How the library writes it.
    pub unit: Unit,
    /// Whether the library uses it in a run.
    pub applies: fn(&Params) -> bool,
}

/// How a library writes a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// A number of seconds.
    Seconds,
    /// The same, but a `time.Duration` of Go in code.
    GoSeconds,
    /// A number of milliseconds.
    Millis,
    /// A whole number of minutes.
    Minutes,
    /// A duration of ISO 8601, such as `PT2H`.
    Iso,
    /// One of some values: each as a link writes it, and as the library does. The first one also
    /// stands for all values that are not listed.
    Choice(&'static [(&'static str, &'static str)]),
}

impl Unit {
    /// What follows a number on the page.
    pub fn symbol(self) -> &'static str {
        match self {
            Unit::Seconds | Unit::GoSeconds => "s",
            Unit::Millis => "ms",
            Unit::Minutes => "min",
            Unit::Iso | Unit::Choice(_) => "",
        }
    }

    /// Advice comes in multiples of this.
    pub fn step(self) -> Duration {
        if self == Unit::Minutes { MINUTE } else { Duration::from_secs(1) }
    }
}

impl Field {
    /// A setting that the library uses in every run.
    pub(super) const fn new(name: &'static str, key: &'static Key, unit: Unit) -> Field {
        Field { name, key, unit, applies: |_| true }
    }

    /// Its value in a run, as the library writes it.
    pub fn print(&self, params: &Params) -> String {
        let key = self.key;
        let mut params = *params;
        // No library knows the value `auto`.
        if params.profile().is_timed_by_waiters() {
            let setup = params.setup();
            (params.deadline, params.interval) =
                (setup.renewal_deadline(), Some(setup.renewal_interval()));
        }
        let value = (key.get)(&params.into());
        match (self.unit, value.length()) {
            (Unit::Choice(all), _) => {
                let chosen = all.iter().find(|(word, _)| *word == key.kind.print(value));
                chosen.or(all.first()).map_or("", |(_, name)| name).into()
            }
            (_, None) => key.kind.print(value),
            (Unit::Seconds | Unit::GoSeconds, Some(length)) => length.to_string(),
            (Unit::Millis, Some(length)) => (length * 1_000).to_string(),
            (Unit::Minutes, Some(length)) => (length / 60).to_string(),
            (Unit::Iso, Some(length)) => print_iso(length),
        }
    }

    /// Its value in a run, as an expression in code.
    pub(super) fn expression(&self, params: &Params) -> String {
        let value = self.print(params);
        if self.unit != Unit::GoSeconds {
            value
        } else if value.contains('.') {
            // Go does not multiply a duration by a fraction.
            format!("time.Duration({value} * 1e9)")
        } else {
            format!("{value} * time.Second")
        }
    }

    /// The run with a value that a reader has typed. A length may also have a unit of its own.
    ///
    /// # Errors
    ///
    /// Names the field, the text, and what is allowed.
    pub fn enter(&self, text: &str, params: &Params) -> Result<Params, String> {
        let key = self.key;
        let typed = text.trim().trim_matches('"').to_ascii_lowercase().replace([' ', '_'], "");
        let is_number = !typed.contains(char::is_alphabetic);
        let word = match self.unit {
            Unit::Choice(all) => {
                all.iter().find(|(_, name)| *name == text).map(|(word, _)| word.to_string())
            }
            _ if typed.starts_with('p') => parse_iso(&typed[1..]).map(|it| it.to_string()),
            Unit::Seconds | Unit::GoSeconds if is_number => Some(typed + "s"),
            // ShedLock reads a bare number as milliseconds.
            Unit::Millis | Unit::Iso if is_number => Some(typed + "ms"),
            Unit::Minutes if is_number => Some(typed + "m"),
            Unit::Seconds | Unit::GoSeconds | Unit::Millis | Unit::Iso | Unit::Minutes => {
                Some(typed)
            }
        };
        let with = |value: Value| {
            let mut query = Query::from(*params);
            (key.set)(&mut query, value);
            ((key.get)(&query.settled()) == value).then_some(query.params)
        };
        // Not every key takes a unit.
        let word = word
            .map(|word| parse_seconds(&word).map_or(word, |it| key.kind.print(Value::Length(it))));
        word.and_then(|word| with(key.kind.parse(&word)?)).ok_or_else(|| {
            let (name, now) = (self.name, self.print(params));
            let range = key.kind.ends().map(|(least, most)| {
                let [least, most] = [least, most].map(|end| {
                    key.kind.parse(&end).and_then(with).map_or(end, |it| self.print(&it))
                });
                format!(" It can be {least} to {most}.")
            });
            format!(
                "{name}: “{text}” is not possible.{} It stays at {now}.",
                range.unwrap_or_default()
            )
        })
    }
}

fn print_iso(length: Duration) -> String {
    let minutes = length.as_micros() / MINUTE.as_micros();
    let rest = length.saturating_sub(MINUTE * minutes);
    let part =
        |count: u64, letter| if count > 0 { format!("{count}{letter}") } else { String::new() };
    let seconds = if rest.is_zero() && minutes > 0 { String::new() } else { format!("{rest}S") };
    format!("PT{}{}{seconds}", part(minutes / 60, 'H'), part(minutes % 60, 'M'))
}

/// Reads what follows `P`, in small letters. Before the `t`, an `m` would mean months.
fn parse_iso(text: &str) -> Option<Duration> {
    let (days, time) = text.split_once('t').unwrap_or((text, ""));
    let has_units =
        (days.is_empty() || days.ends_with('d')) && text.ends_with(['d', 'h', 'm', 's']);
    parse_seconds(&[days, time].concat()).filter(|_| has_units)
}
