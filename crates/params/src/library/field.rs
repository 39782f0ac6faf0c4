//! Prints and parses library settings in the library's own units.

use locksim_model::Duration;
use locksim_model::service::ZooKeeper;

use crate::library::{Field, FieldCondition, Renewer, Unit};
use crate::typed_number;
use crate::{Key, Params, Query, RenewalChoice, Value, parse_duration};

const MINUTE: Duration = Duration::from_secs(60);

impl Unit {
    /// Returns the symbol that follows a number in the UI, or an empty string if there is none.
    pub fn symbol(self) -> &'static str {
        match self {
            Unit::Seconds | Unit::WholeSeconds | Unit::GoSeconds => "s",
            Unit::Millis => "ms",
            Unit::Minutes => "min",
            Unit::Iso8601 | Unit::Tries | Unit::Retries | Unit::Choice(_) => "",
        }
    }

    /// Returns the step size to which recommended values are rounded.
    pub fn step(self) -> Duration {
        if self == Unit::Minutes { MINUTE } else { Duration::from_secs(1) }
    }

    /// Returns the smallest increment that the library can represent in this unit.
    pub fn resolution(self) -> Duration {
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
            FieldCondition::LibraryRenews => {
                !params.workload.is_leader() && params.renewer() == Renewer::Library
            }
        }
    }
}

impl Params {
    /// Returns whether lock holders renew their lease.
    pub(crate) fn renews(&self) -> bool {
        self.renewal() != RenewalChoice::Off
    }

    /// Returns the value of the URL parameter `key`, or what `auto` stands for if it is the renewal interval
    /// or a setting of the connection.
    pub fn explicit_value(&self, key: &Key) -> Value {
        let interval = self.with_auto_resolved().interval;
        let interval = interval.map(|interval| Duration::from_millis(interval.as_millis()));
        let connection = self.connection.or(self.connection_defaults());
        Params { interval: self.interval.or(interval), connection, ..*self }.get(key)
    }

    /// Returns these parameters with each `auto` replaced by the concrete value that a library
    /// needs.
    pub(super) fn with_auto_resolved(&self) -> Params {
        let profile = self.profile();
        Params {
            interval: self
                .interval
                .or(Some(profile.renewal_interval.for_lease(profile.granted_lease))),
            deadline: self.deadline.or(profile.renewal_deadline),
            renew: if self.renews() { RenewalChoice::On } else { RenewalChoice::Off },
            tick: Some(self.tick_time()),
            max_session: self.max_session.or(Some(self.tick_time() * ZooKeeper::MAX_SESSION_TICKS)),
            ..*self
        }
    }
}

impl Field {
    /// Returns whether the library uses this setting with these parameters.
    pub fn applies(&self, params: &Params) -> bool {
        self.condition.is_met(params) && (self.key.is_relevant)(params)
    }

    fn value(&self, params: &Params) -> Value {
        (self.key.get)(&params.with_auto_resolved().into())
    }

    /// Returns whether the setting's value is a number that the library can represent.
    pub(super) fn has_numeric_value(&self, params: &Params) -> bool {
        let value = self.value(params);
        let fits = |duration: Duration| duration.round_up(self.unit.resolution()) == duration;
        value.number().is_some() || value.duration().is_some_and(fits)
    }

    /// Prints the setting's value in the library's format.
    pub fn print(&self, params: &Params) -> String {
        let key = self.key;
        let value = self.value(params);
        match (self.unit, value) {
            (Unit::Choice(choices), _) => {
                let chosen = choices.iter().find(|(keyword, _)| *keyword == key.kind.print(value));
                chosen.or(choices.first()).map_or("", |(_, name)| name).into()
            }
            (Unit::Retries, Value::Number(tries)) => tries.saturating_sub(1).to_string(),
            (Unit::Millis, Value::Duration(duration)) => (duration * 1_000).to_string(),
            (Unit::Minutes, Value::Duration(duration)) => (duration / 60).to_string(),
            (Unit::Iso8601, Value::Duration(duration)) => print_iso(duration),
            (_, Value::Duration(duration)) => duration.to_string(),
            _ => key.kind.print(value),
        }
    }

    /// Returns the setting's value as a source code expression.
    pub fn expression(&self, params: &Params) -> String {
        let value = self.print(params);
        match (self.unit, self.value(params).duration()) {
            // Go cannot multiply a `time.Duration` by a fractional constant.
            (Unit::GoSeconds, Some(duration)) if value.contains('.') => {
                format!("{} * time.Millisecond", duration.as_millis())
            }
            (Unit::GoSeconds, _) => format!("{value} * time.Second"),
            // Only the Python example uses optional values, such as a lock without an expiry.
            (Unit::Seconds, None) => "None".into(),
            // The code that would use this value belongs to another variant.
            (Unit::Millis, None) => "0".into(),
            _ => value,
        }
    }

    /// Converts user input in the library's format to the URL format.
    fn normalize_input(&self, text: &str) -> Option<String> {
        let input = text.trim().trim_matches('"').to_ascii_lowercase().replace([' ', '_'], "");
        let is_number = !input.contains(char::is_alphabetic);
        match self.unit {
            Unit::Choice(choices) => choices
                .iter()
                .find(|(_, name)| *name == text)
                .map(|(keyword, _)| keyword.to_string()),
            Unit::Retries if is_number => {
                Some(input.parse::<u32>().ok()?.checked_add(1)?.to_string())
            }
            Unit::Tries | Unit::Retries => Some(input),
            _ if input.starts_with('p') => {
                parse_iso(&input[1..]).map(|duration| duration.to_string() + "s")
            }
            _ if !is_number => Some(input),
            Unit::Seconds | Unit::WholeSeconds | Unit::GoSeconds => Some(input + "s"),
            // ShedLock reads a bare number as milliseconds.
            Unit::Millis | Unit::Iso8601 => Some(input + "ms"),
            Unit::Minutes => Some(input + "m"),
        }
    }

    /// Returns `params` with this setting parsed from user input. A duration may include an
    /// explicit unit.
    ///
    /// # Errors
    ///
    /// Returns a message that names the field, quotes the text and gives the allowed range.
    pub fn apply_input(&self, text: &str, params: &Params) -> Result<Params, String> {
        let typed =
            typed_number::normalize(text).map_err(|error| format!("{}: {error}", self.name))?;
        let value = self.normalize_input(&typed).and_then(|input| self.parse_value(&input));
        value.and_then(|value| self.apply_value(value, params)).ok_or_else(|| {
            let range = self.describe_range(params);
            format!("{}: “{text}” is not valid.{}", self.name, range.unwrap_or_default())
        })
    }

    /// Parses input that is already in the URL format.
    fn parse_value(&self, input: &str) -> Option<Value> {
        let kind = &self.key.kind;
        if let Some(value) = kind.parse(input) {
            return Some(value);
        }

        // Some URL parameters, such as those in milliseconds, do not accept a unit. For those,
        // convert the duration to the parameter's own format and parse it again.
        let duration = parse_duration(input)?;
        kind.parse(&kind.print(Value::Duration(duration)))
    }

    /// Returns `params` with this setting set to `value`, or `None` if validation would change the
    /// value.
    fn apply_value(&self, value: Value, params: &Params) -> Option<Params> {
        let mut query = Query::from(*params);
        (self.key.set)(&mut query, value);
        if (self.key.get)(&query.normalized()) != value {
            return None;
        }
        Some(query.params)
    }

    /// Returns the part of an error message that gives the allowed range in the library's format,
    /// if the setting has a range.
    fn describe_range(&self, params: &Params) -> Option<String> {
        let (min, max) = self.key.kind.min_max_text()?;
        let print_bound = |bound: String| {
            let value = self.key.kind.parse(&bound);
            match value.and_then(|value| self.apply_value(value, params)) {
                Some(at_bound) => self.print(&at_bound),
                None => bound,
            }
        };
        let min = print_bound(min);
        let max = print_bound(max);

        Some(match self.unit.symbol() {
            "" => format!(" Expected {min} to {max}."),
            unit => {
                format!(" Expected {min} to {max} {unit}. You can also give a unit, as in 10s.")
            }
        })
    }
}

fn print_iso(duration: Duration) -> String {
    let minutes = duration.as_micros() / MINUTE.as_micros();
    let rest = duration.saturating_sub(MINUTE * minutes);
    let part =
        |count: u64, letter| if count > 0 { format!("{count}{letter}") } else { String::new() };
    let seconds = if rest.is_zero() && minutes > 0 { String::new() } else { format!("{rest}S") };
    format!("PT{}{}{seconds}", part(minutes / 60, 'H'), part(minutes % 60, 'M'))
}

/// Parses the lowercased part of an ISO 8601 duration after the `P`. An `m` before the `t` would
/// mean months, so it is rejected.
fn parse_iso(text: &str) -> Option<Duration> {
    let (days, time) = text.split_once('t').unwrap_or((text, ""));
    let has_units =
        (days.is_empty() || days.ends_with('d')) && text.ends_with(['d', 'h', 'm', 's']);
    if !has_units {
        return None;
    }
    parse_duration(&[days, time].concat())
}
