//! Converts an option's expression to the value of a URL parameter.

use croner::Cron;
use croner::parser::{CronParser, Seconds};
use jiff::SignedDuration;
use jiff::civil::{DateTime, date};
use locksim_model::Duration;
use locksim_params::library::syntax::{Derivation, OptionSyntax, ValueSyntax};
use locksim_params::ranges;

use super::constants::Origin;
use super::evaluate::{Evaluated, Scalar, evaluate, parse_duration, parse_number};
use super::sites::{Occurrence, entry_value};
use super::source::{Source, Tokens, unquote};

/// The number of consecutive runs among which the shortest gap of a schedule is sought.
const SCHEDULE_SAMPLE: usize = 130;

/// The time from which a schedule is sampled. It is fixed, so that the result does not depend on
/// today's date.
const START: DateTime = date(2025, 1, 1).at(0, 0, 0, 0);

/// The value of an option.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum OptionValue {
    /// A duration, in seconds.
    Seconds(f64),
    /// The range of the gaps between the runs of a schedule, in seconds.
    Gaps {
        shortest: f64,
        longest: f64,
    },
    Count(f64),
    /// A value as it is written in a URL.
    Keyword(&'static str),
    /// A null or negative value, which turns the option off.
    Unset,
}

impl OptionValue {
    /// Returns the value as it is written in a URL, which may be out of its key's range.
    pub fn to_url(self) -> Option<String> {
        match self {
            OptionValue::Seconds(seconds) | OptionValue::Gaps { shortest: seconds, .. } => {
                let millis = (seconds * 1e3).round();
                // The model has no finer unit, and a rounded value would be a wrong value.
                let is_exact = (seconds * 1e3 - millis).abs() < 1e-3 && seconds.is_finite();
                if is_exact { Some((millis / 1e3).to_string()) } else { None }
            }
            OptionValue::Count(count) => Some(count.to_string()),
            OptionValue::Keyword(keyword) => Some(keyword.into()),
            OptionValue::Unset => None,
        }
    }

    /// Returns the duration in seconds, if the value is one.
    pub fn seconds(self) -> Option<f64> {
        match self {
            OptionValue::Seconds(seconds) | OptionValue::Gaps { shortest: seconds, .. } => {
                Some(seconds)
            }
            OptionValue::Keyword(keyword) => parse_duration(keyword),
            OptionValue::Count(_) | OptionValue::Unset => None,
        }
    }

    /// Returns the longest gap of an irregular schedule, up to the longest period that is modeled.
    pub fn longest_gap(self) -> Option<Duration> {
        let OptionValue::Gaps { longest, .. } = self else { return None };
        Some(Duration::from_secs(longest as u64).min(*ranges::EVERY.end()))
    }

    /// Returns the longest job period that the model supports, if this period is longer.
    pub fn capped_period(self) -> Option<Duration> {
        let longest = *ranges::EVERY.end();
        let is_longer = self.seconds()? * 1e3 > longest.as_millis() as f64;
        if is_longer { Some(longest) } else { None }
    }
}

/// An option's value, and the expression that it came from.
pub struct Interpreted<'a> {
    pub value: OptionValue,
    /// The evaluated expression, or `None` if the value does not come from one.
    pub expression: Option<Evaluated<'a>>,
}

impl Interpreted<'_> {
    /// Returns the string that the value is written as, if it is one.
    pub fn text(&self) -> Option<&str> {
        let Scalar::Text(text) = self.expression.as_ref()?.value else { return None };
        Some(text)
    }

    /// Returns where the value comes from.
    pub fn origin(&self) -> Origin {
        self.expression.as_ref().map_or(Origin::Literal, |expression| expression.origin)
    }
}

/// Returns the value of an option, or `None` if the text does not determine it.
pub fn interpret<'a>(source: &Source<'a>, occurrence: &Occurrence) -> Option<Interpreted<'a>> {
    let value = match occurrence.option.value {
        ValueSyntax::Fixed(value) => OptionValue::Keyword(value),
        ValueSyntax::Frequency(period) => {
            let is_one_time = |argument: &Tokens| {
                let text = unquote(source.slice(argument));
                text.chars().all(|character| character.is_ascii_digit() || character == ':')
            };
            let arguments = source.split(occurrence.tokens.start + 1);
            if !arguments.iter().all(is_one_time) {
                return None;
            }
            OptionValue::Keyword(period)
        }
        ValueSyntax::Opaque(_) => return None,
        ValueSyntax::Length => OptionValue::Count(array_length(source, &occurrence.value)? as f64),
        _ => return interpret_expression(source, occurrence),
    };
    Some(Interpreted { value, expression: None })
}

/// Returns the setting that follows from the `value` of an option, or `None` if the text does not
/// determine it. `all` are the options of the text.
pub fn derive<'o>(
    source: &Source,
    option: &OptionSyntax,
    value: OptionValue,
    all: impl Iterator<Item = &'o Occurrence>,
) -> Option<OptionValue> {
    let is_zero = [OptionValue::Seconds(0.0), OptionValue::Count(0.0)].contains(&value);
    if is_zero && let Some(keyword) = option.zero_keyword {
        return Some(OptionValue::Keyword(keyword));
    }

    Some(match option.derivation {
        None => value,
        Some(Derivation::ZeroOnly) if is_zero => value,
        Some(Derivation::ZeroOnly) => return None,
        Some(Derivation::Scaled { factor, min }) => {
            OptionValue::Seconds((value.seconds()? * factor).max(min))
        }
        Some(Derivation::UnlessAbove { other, max }) => {
            if seconds_of(source, other, all)? > max {
                return None;
            }
            value
        }
        Some(Derivation::Sum { min, other, default }) => {
            let addend = seconds_of(source, other, all)?;
            let addend = if addend > 0.0 { addend } else { default };
            OptionValue::Seconds(value.seconds()?.max(min) + addend)
        }
    })
}

/// Returns the duration of the option called `name` among `all`, which is zero if it is missing, or
/// `None` if the text does not determine it.
fn seconds_of<'o>(
    source: &Source,
    name: &str,
    all: impl Iterator<Item = &'o Occurrence>,
) -> Option<f64> {
    let named: Vec<&Occurrence> = all.filter(|found| found.option.name == name).collect();
    match named[..] {
        [] => Some(0.0),
        [only] => interpret(source, only)
            .filter(|read| read.origin() != Origin::Fallback)?
            .value
            .seconds(),
        _ => None,
    }
}

/// Returns the number of items in an array literal, or `None` if `tokens` are something else or
/// the array spreads another one.
fn array_length(source: &Source, tokens: &Tokens) -> Option<usize> {
    let is_array = source.at(tokens.start) == "[" && source.next(tokens.start) == tokens.end;
    if !is_array {
        return None;
    }

    let items = source.split(tokens.start);
    if items.iter().any(|item| source.at(item.start) == "...") {
        return None;
    }
    Some(items.len())
}

/// Evaluates the expression of an option, and converts the result according to the option's syntax.
fn interpret_expression<'a>(
    source: &Source<'a>,
    occurrence: &Occurrence,
) -> Option<Interpreted<'a>> {
    let expression = evaluate(source, occurrence.value.clone())?;
    let number = match expression.value {
        Scalar::Number(number) => Some(number),
        Scalar::Text(text) => parse_number(text),
        Scalar::Duration(_) | Scalar::Unit(_) | Scalar::Bool(_) | Scalar::Null => None,
    };
    let is_unset = expression.value == Scalar::Null || number.is_some_and(|number| number < 0.0);

    let value = match (occurrence.option.value, expression.value) {
        _ if is_unset => OptionValue::Unset,
        (ValueSyntax::Switch(values), Scalar::Bool(is_on)) => {
            OptionValue::Keyword(values[usize::from(is_on)])
        }
        (ValueSyntax::Cron, Scalar::Text(text)) => schedule_gap(text)?,
        (ValueSyntax::Count, _) => OptionValue::Count(number?),
        (ValueSyntax::Retries, _) => OptionValue::Count(number? + 1.0),
        (_, value) => {
            let unit = bare_unit(source, occurrence)?;
            OptionValue::Seconds(match (number, value) {
                (Some(number), _) => number * unit,
                (_, Scalar::Duration(seconds)) => seconds,
                (_, Scalar::Text(text)) => parse_duration(text)?,
                _ => return None,
            })
        }
    };
    Some(Interpreted { value, expression: Some(expression) })
}

/// Returns the seconds that a bare 1 stands for, or `None` if the option is not a duration or its
/// unit is unknown.
pub fn bare_unit(source: &Source, occurrence: &Occurrence) -> Option<f64> {
    let seconds_of = |unit| match evaluate(source, unit)? {
        Evaluated { value: Scalar::Unit(seconds), origin: Origin::Literal, .. } => Some(seconds),
        _ => None,
    };
    match occurrence.option.value {
        ValueSyntax::Duration(unit) => Some(unit),
        ValueSyntax::DurationWithTimeUnit => {
            seconds_of(sibling_arguments(source, occurrence).pop()?)
        }
        ValueSyntax::SpringDuration => {
            let unit = sibling_arguments(source, occurrence)
                .into_iter()
                .find(|argument| source.at(argument.start) == "timeUnit");
            match unit {
                Some(argument) => seconds_of(entry_value(source, argument.start)?),
                None => Some(1e-3),
            }
        }
        ValueSyntax::Cron
        | ValueSyntax::Count
        | ValueSyntax::Retries
        | ValueSyntax::Length
        | ValueSyntax::Switch(_)
        | ValueSyntax::Fixed(_)
        | ValueSyntax::Frequency(_)
        | ValueSyntax::Opaque(_) => None,
    }
}

/// Returns all arguments of the call of which the option is one.
fn sibling_arguments(source: &Source, occurrence: &Occurrence) -> Vec<Tokens> {
    source.parent(occurrence.tokens.start).map(|bracket| source.split(bracket)).unwrap_or_default()
}

/// Returns the gaps between the runs of a cron expression with five or six fields.
fn schedule_gap(expression: &str) -> Option<OptionValue> {
    if expression.len() >= 200 {
        return None;
    }
    let parser = CronParser::builder().seconds(Seconds::Optional).sloppy_ranges(true).build();
    let cron: Cron = parser.parse(expression).ok()?;

    // Sparse schedules are slow to search, and their first few runs show a gap beyond the limit.
    let mut runs: Vec<DateTime> = Vec::new();
    for run in cron.iter_after(START).take(SCHEDULE_SAMPLE) {
        runs.push(run);
        if runs.len() > 1 && run.year() > START.year() + 1 {
            break;
        }
    }

    let gaps = || runs.windows(2).map(|pair| pair[1].duration_since(pair[0]).as_secs());
    let shortest = gaps().min()?;
    let mut longest = gaps().max()?;
    let is_frequent = longest * 1_000 < ranges::EVERY.end().as_millis() as i64;
    if is_frequent && let Some(rest) = longest_rest(&cron, runs[0], shortest) {
        longest = longest.max(rest);
    }

    if shortest == longest {
        Some(OptionValue::Seconds(shortest as f64))
    } else {
        Some(OptionValue::Gaps { shortest: shortest as f64, longest: longest as f64 })
    }
}

/// Returns the longest rest of a schedule in seconds, if one is found that exceeds `shortest_gap`.
///
/// A frequent job may rest for part of each hour, at night, on weekends or in some months, which
/// its first runs do not show.
fn longest_rest(cron: &Cron, first_run: DateTime, shortest_gap: i64) -> Option<i64> {
    // Such a rest includes one of these times.
    let days = (1..31).chain((45..365).step_by(30)).map(|day| day * 24 + 12);
    let hours = (0..24).chain(days).map(|hour| (START, SignedDuration::from_hours(hour)));
    let minutes = (0..60).map(|minute| (first_run, SignedDuration::from_mins(minute)));

    let rests = hours.chain(minutes).filter_map(|(start, offset)| {
        let at = start.checked_add(offset).ok()?;
        let next = cron.find_next_occurrence(&at, false).ok()?;
        let is_resting = next.duration_since(at).as_secs() > shortest_gap;
        if !is_resting {
            return None;
        }
        let previous = cron.find_previous_occurrence(&at, true).ok()?;
        Some(next.duration_since(previous).as_secs())
    });
    rests.max()
}
