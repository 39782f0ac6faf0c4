//! Prints and reads one setting of a library, in that library's unit.

use locksim_model::{Duration, ZooKeeper};

use crate::library::{Field, FieldCondition, Unit};
use crate::{Params, Query, RenewalChoice, Value, parse_duration};

const MINUTE: Duration = Duration::from_secs(60);

impl Unit {
    /// What follows a number on the page.
    pub fn symbol(self) -> &'static str {
        match self {
            Unit::Seconds | Unit::WholeSeconds | Unit::GoSeconds => "s",
            Unit::Millis => "ms",
            Unit::Minutes => "min",
            Unit::Iso8601 | Unit::Tries | Unit::Retries | Unit::Choice(_) => "",
        }
    }

    /// Advice comes in multiples of this.
    pub fn step(self) -> Duration {
        if self == Unit::Minutes { MINUTE } else { Duration::from_secs(1) }
    }

    /// The library can be given only multiples of this.
    fn resolution(self) -> Duration {
        match self {
            Unit::Minutes | Unit::WholeSeconds => self.step(),
            _ => Duration::from_millis(1),
        }
    }
}

impl FieldCondition {
    fn is_met(self, params: &Params) -> bool {
        match self {
            FieldCondition::Always => true,
            FieldCondition::Renewing => params.renews(),
            FieldCondition::NotRenewing => !params.renews(),
            FieldCondition::Leader => params.workload.is_leader(),
            FieldCondition::NotLeader => !params.workload.is_leader(),
        }
    }
}

impl Params {
    /// Returns whether lock holders renew their lease.
    pub(super) fn renews(&self) -> bool {
        self.renewal() != RenewalChoice::Off
    }

    /// Returns these parameters with each `auto` replaced by its value, as a library needs it.
    pub(super) fn with_auto_resolved(&self) -> Params {
        let profile = self.profile();
        Params {
            interval: self
                .interval
                .or(Some(profile.renewal_interval.for_lease(profile.granted_lease))),
            deadline: self.deadline.or(profile.renewal_deadline),
            renew: if self.renews() { RenewalChoice::On } else { RenewalChoice::Off },
            max_session: self.max_session.or(Some(self.tick * ZooKeeper::MAX_SESSION_TICKS)),
            ..*self
        }
    }
}

impl Field {
    /// Whether the library uses it in a run.
    pub fn applies(&self, params: &Params) -> bool {
        self.condition.is_met(params) && (self.key.is_relevant)(params)
    }

    fn value(&self, params: &Params) -> Value {
        (self.key.get)(&params.with_auto_resolved().into())
    }

    /// Whether its value in a run is a number that the library can be given.
    pub(super) fn has_numeric_value(&self, params: &Params) -> bool {
        let value = self.value(params);
        let fits = |length: Duration| length.round_up(self.unit.resolution()) == length;
        value.number().is_some() || value.duration().is_some_and(fits)
    }

    /// Its value in a run, as the library writes it.
    pub fn print(&self, params: &Params) -> String {
        let (key, value) = (self.key, self.value(params));
        match (self.unit, value) {
            (Unit::Choice(all), _) => {
                let chosen = all.iter().find(|(word, _)| *word == key.kind.print(value));
                chosen.or(all.first()).map_or("", |(_, name)| name).into()
            }
            (Unit::Retries, Value::Number(tries)) => tries.saturating_sub(1).to_string(),
            (Unit::Millis, Value::Duration(length)) => (length * 1_000).to_string(),
            (Unit::Minutes, Value::Duration(length)) => (length / 60).to_string(),
            (Unit::Iso8601, Value::Duration(length)) => print_iso(length),
            (_, Value::Duration(length)) => length.to_string(),
            _ => key.kind.print(value),
        }
    }

    /// Its value in a run, as an expression in code.
    pub(super) fn expression(&self, params: &Params) -> String {
        let value = self.print(params);
        match (self.unit, self.value(params).duration()) {
            // Go does not multiply a duration by a fraction.
            (Unit::GoSeconds, Some(length)) if value.contains('.') => {
                format!("{} * time.Millisecond", length.as_millis())
            }
            (Unit::GoSeconds, _) => format!("{value} * time.Second"),
            // Only Python has a lock without expiry.
            (Unit::Seconds, None) => "None".into(),
            _ => value,
        }
    }

    /// What a reader has typed, as a link would write it.
    fn normalize_input(&self, text: &str) -> Option<String> {
        let typed = text.trim().trim_matches('"').to_ascii_lowercase().replace([' ', '_'], "");
        let is_number = !typed.contains(char::is_alphabetic);
        match self.unit {
            Unit::Choice(all) => {
                all.iter().find(|(_, name)| *name == text).map(|(word, _)| word.to_string())
            }
            Unit::Retries if is_number => {
                Some(typed.parse::<u32>().ok()?.checked_add(1)?.to_string())
            }
            Unit::Tries | Unit::Retries => Some(typed),
            _ if typed.starts_with('p') => parse_iso(&typed[1..]).map(|it| it.to_string() + "s"),
            _ if !is_number => Some(typed),
            Unit::Seconds | Unit::WholeSeconds | Unit::GoSeconds => Some(typed + "s"),
            // ShedLock reads a bare number as milliseconds.
            Unit::Millis | Unit::Iso8601 => Some(typed + "ms"),
            Unit::Minutes => Some(typed + "m"),
        }
    }

    /// The run with a value that a reader has typed. A length may also have a unit of its own.
    ///
    /// # Errors
    ///
    /// Names the field, the text, and what is allowed.
    pub fn apply_input(&self, text: &str, params: &Params) -> Result<Params, String> {
        let key = self.key;
        let with = |value: Value| {
            let mut query = Query::from(*params);
            (key.set)(&mut query, value);
            ((key.get)(&query.normalized()) == value).then_some(query.params)
        };
        // Not every key takes a unit.
        let read = |word: String| {
            let length =
                || key.kind.parse(&key.kind.print(Value::Duration(parse_duration(&word)?)));
            key.kind.parse(&word).or_else(length)
        };
        self.normalize_input(text).and_then(read).and_then(with).ok_or_else(|| {
            let range = key.kind.min_max_text().map(|(least, most)| {
                let [least, most] = [least, most].map(|end| {
                    key.kind.parse(&end).and_then(with).map_or(end, |it| self.print(&it))
                });
                match self.unit.symbol() {
                    "" => format!(" It can be {least} to {most}."),
                    unit => format!(
                        " It can be {least} to {most} {unit}. You can add another unit, as in 10s."
                    ),
                }
            });
            format!("{}: “{text}” is not possible.{}", self.name, range.unwrap_or_default())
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
    parse_duration(&[days, time].concat()).filter(|_| has_units)
}
