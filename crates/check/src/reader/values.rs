//! Converts an option's expression to the value of a URL parameter.

use croner::Cron;
use croner::parser::{CronParser, Seconds};
use jiff::SignedDuration;
use jiff::civil::{DateTime, date};
use locksim_model::Duration;
use locksim_params::library::syntax::ValueSyntax;
use locksim_params::ranges;

use super::constants::Origin;
use super::evaluate::{Evaluated, Scalar, evaluate, parse_duration, parse_number};
use super::sites::{Occurrence, entry_value};
use super::source::{Source, Tokens, unquote};

/// The number of consecutive runs among which the shortest gap of a schedule is sought.
const SCHEDULE_SAMPLE: usize = 130;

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
            OptionValue::Seconds(it) | OptionValue::Gaps { shortest: it, .. } => {
                let millis = (it * 1e3).round();
                // The model has no finer unit, and a rounded value would be a wrong value.
                ((it * 1e3 - millis).abs() < 1e-3 && it.is_finite())
                    .then(|| (millis / 1e3).to_string())
            }
            OptionValue::Count(it) => Some(it.to_string()),
            OptionValue::Keyword(it) => Some(it.into()),
            OptionValue::Unset => None,
        }
    }

    /// Returns the duration in seconds, if the value is one.
    pub fn seconds(self) -> Option<f64> {
        match self {
            OptionValue::Seconds(it) | OptionValue::Gaps { shortest: it, .. } => Some(it),
            OptionValue::Keyword(it) => parse_duration(it),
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
        (self.seconds()? * 1e3 > longest.as_millis() as f64).then_some(longest)
    }
}

/// An option's value, and the expression that it came from.
pub struct Interpreted<'a> {
    pub value: OptionValue,
    /// The evaluated expression, or `None` if the value does not come from one.
    pub expression: Option<Evaluated<'a>>,
}

impl Interpreted<'_> {
    /// Returns where the value comes from.
    pub fn origin(&self) -> Origin {
        self.expression.as_ref().map_or(Origin::Literal, |expression| expression.origin)
    }
}

/// Returns the value of an option, or `None` if the text does not determine it.
pub fn interpret<'a>(source: &Source<'a>, occurrence: &Occurrence) -> Option<Interpreted<'a>> {
    let tokens = &occurrence.value;
    let plain = |value| Some(Interpreted { value, expression: None });
    let syntax = match occurrence.option.value {
        ValueSyntax::Fixed(value) => return plain(OptionValue::Keyword(value)),
        ValueSyntax::Frequency(period) => {
            let is_one_time = |it: &Tokens| {
                unquote(source.slice(it)).chars().all(|it| it.is_ascii_digit() || it == ':')
            };
            let arguments = source.split(occurrence.tokens.start + 1);
            return arguments
                .iter()
                .all(is_one_time)
                .then(|| plain(OptionValue::Keyword(period)))?;
        }
        ValueSyntax::Opaque(_) => return None,
        ValueSyntax::Length => {
            let is_array =
                source.at(tokens.start) == "[" && source.next(tokens.start) == tokens.end;
            let items = is_array.then(|| source.split(tokens.start))?;
            let is_complete = items.iter().all(|it| source.at(it.start) != "...");
            return is_complete.then(|| plain(OptionValue::Count(items.len() as f64)))?;
        }
        syntax => syntax,
    };
    let expression = evaluate(source, tokens.clone())?;
    let number = match expression.value {
        Scalar::Number(it) => Some(it),
        Scalar::Text(it) => parse_number(it),
        Scalar::Duration(_) | Scalar::Unit(_) | Scalar::Bool(_) | Scalar::Null => None,
    };
    let value = match (syntax, expression.value) {
        _ if expression.value == Scalar::Null || number.is_some_and(|it| it < 0.0) => {
            OptionValue::Unset
        }
        (ValueSyntax::Switch(values), Scalar::Bool(it)) => {
            OptionValue::Keyword(values[usize::from(it)])
        }
        (ValueSyntax::Cron, Scalar::Text(it)) => schedule_gap(it)?,
        (ValueSyntax::Attempts, _) => OptionValue::Count(number?),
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
                .find(|it| source.at(it.start) == "timeUnit");
            unit.map_or(Some(1e-3), |it| seconds_of(entry_value(source, it.start)?))
        }
        ValueSyntax::Cron
        | ValueSyntax::Attempts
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
    source.parent(occurrence.tokens.start).map(|it| source.split(it)).unwrap_or_default()
}

/// Returns the gaps between the runs of a cron expression with five or six fields.
fn schedule_gap(expression: &str) -> Option<OptionValue> {
    // The start is fixed, so that the result does not depend on today's date.
    const START: DateTime = date(2025, 1, 1).at(0, 0, 0, 0);
    let parser = CronParser::builder().seconds(Seconds::Optional).sloppy_ranges(true).build();
    let cron: Cron = parser.parse(expression).ok().filter(|_| expression.len() < 200)?;
    // Sparse schedules are slow to search, and their first few runs show a gap beyond the limit.
    let mut runs: Vec<DateTime> = Vec::new();
    for run in cron.iter_after(START).take(SCHEDULE_SAMPLE) {
        runs.push(run);
        if runs.len() > 1 && run.year() > START.year() + 1 {
            break;
        }
    }
    let gaps = || runs.windows(2).map(|pair| pair[1].duration_since(pair[0]).as_secs());
    let (shortest, sampled) = (gaps().min()?, gaps().max()?);
    // A frequent job may rest for part of each hour, at night, on weekends or in some months, which
    // its first runs do not show. Such a rest includes one of these times.
    let days = (1..31).chain((45..365).step_by(30)).map(|day| day * 24 + 12);
    let hours = (0..24).chain(days).map(|it| (START, SignedDuration::from_hours(it)));
    let minutes = (0..60).map(|it| (runs[0], SignedDuration::from_mins(it)));
    let probes =
        hours.chain(minutes).filter(|_| sampled * 1_000 < ranges::EVERY.end().as_millis() as i64);
    let rests = probes.filter_map(|(start, offset)| {
        let at = start.checked_add(offset).ok()?;
        let next = cron.find_next_occurrence(&at, false).ok()?;
        let is_resting = next.duration_since(at).as_secs() > shortest;
        let previous = is_resting.then(|| cron.find_previous_occurrence(&at, true).ok())??;
        Some(next.duration_since(previous).as_secs())
    });
    let (shortest, longest) = (shortest as f64, rests.fold(sampled, i64::max) as f64);
    Some(match shortest == longest {
        true => OptionValue::Seconds(shortest),
        false => OptionValue::Gaps { shortest, longest },
    })
}
