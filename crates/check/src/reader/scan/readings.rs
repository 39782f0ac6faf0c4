//! Turns one option in a text into the settings that it makes.

use locksim_model::Duration;
use locksim_params::library::syntax::{Dialect, Unmodeled, ValueSyntax};
use locksim_params::{Key, Value, schema};

use super::Scan;
use crate::reader::constants::Origin;
use crate::reader::lock::Reading;
use crate::reader::sites::Occurrence;
use crate::reader::values::{Interpreted, OptionValue, bare_unit, derive, interpret};

impl<'a> Scan<'a> {
    /// Returns the settings that one option makes. They are unknown unless it `applies` for certain.
    pub(super) fn readings(&self, occurrence: &Occurrence, applies: bool) -> Vec<Reading> {
        let option = occurrence.option;
        let line = self.source.line(occurrence.tokens.start);
        let span = self.source.bytes(&occurrence.tokens);
        let unit = bare_unit(&self.source, occurrence);
        let unknown = |key, remark: &str| Reading {
            key,
            unit,
            remark: remark.into(),
            ..Reading::unknown(option, line, span.clone())
        };
        let fixed = |(key, value): (&'static Key, &str)| Reading {
            value: Some(value.into()),
            ..unknown(Some(key), "")
        };
        let implied = option.implies.map(fixed);

        if !applies && !matches!(option.value, ValueSyntax::Opaque(_)) {
            let before = self.source.text[..span.start].rsplit('\n').next().unwrap_or_default();
            let remark = if self.source.dialect == Dialect::Yaml && before.starts_with('\t') {
                "YAML does not allow a tab in its indentation"
            } else {
                "the text does not show how this applies to the lock"
            };
            let mut readings = vec![unknown(option.key, remark)];
            if let Some(implied) = implied {
                readings.push(unknown(implied.key, remark));
            }
            return readings;
        }

        let Some(interpreted) = self.setting_value(occurrence) else {
            let remark = match option.value {
                ValueSyntax::Opaque(reason) => reason,
                ValueSyntax::Frequency(_) => "its argument may list several times",
                _ => "its value cannot be determined from this text",
            };
            return [unknown(option.key, remark)].into_iter().chain(implied).collect();
        };

        let origin = interpreted.origin();
        let is_fallback = origin == Origin::Fallback;
        if interpreted.value == OptionValue::Unset
            && !is_fallback
            && let Some(unset) = option.if_unset
        {
            return vec![fixed(unset)];
        }

        let is_accepted = interpreted.text().is_none_or(option.accepts_text);
        let mut adds = if is_accepted { None } else { Some(Unmodeled::RejectedSpelling) };
        let url_value = match option.if_zero {
            Some(minimum) if interpreted.value == OptionValue::Seconds(0.0) => {
                adds = Some(Unmodeled::ZeroTimeout);
                Ok((minimum.into(), "the library raises 0 to this minimum"))
            }
            _ => to_url_value(option.key, interpreted.value),
        };
        let own = match url_value {
            Ok((value, _)) if is_fallback => Reading {
                fallback: Some(value),
                ..unknown(option.key, "it can be overridden from outside")
            },
            Ok((value, remark)) => Reading {
                value: Some(value),
                longest_gap: interpreted.value.longest_gap(),
                is_flag_default: origin == Origin::FlagDefault,
                adds,
                ..unknown(option.key, remark)
            },
            Err(remark) => {
                let seconds = if is_fallback { None } else { interpreted.value.seconds() };
                let below =
                    option.if_below.filter(|(min, _)| seconds.is_some_and(|value| value < *min));
                let unsupported =
                    seconds.map(|value| Duration::from_micros((value * 1e6).round() as u64));
                Reading {
                    unsupported,
                    adds: below.map(|(_, feature)| feature),
                    ..unknown(option.key, &remark)
                }
            }
        };
        [own].into_iter().chain(implied).collect()
    }

    /// Returns the value that an option gives its setting, or `None` if the text does not determine it.
    fn setting_value(&self, occurrence: &Occurrence) -> Option<Interpreted<'a>> {
        let read = interpret(&self.source, occurrence)?;
        let others = self.options.iter().map(|(found, _)| found);
        Some(Interpreted {
            value: derive(&self.source, occurrence.option, read.value, others)?,
            ..read
        })
    }
}

/// Returns a value as the URL parameter `key` prints it, with a remark on how it was derived.
///
/// # Errors
///
/// Returns a remark if the value is outside the parameter's range.
pub fn to_url_value(
    key: Option<&Key>,
    value: OptionValue,
) -> Result<(String, &'static str), String> {
    let text = value.to_url();
    let Some(key) = key else {
        return text.map(|text| (text, "not modeled")).ok_or_else(String::new);
    };
    if key == &schema::EVERY
        && let Some(longest) = value.capped_period()
    {
        return Ok((
            key.kind.print(Value::Duration(longest)),
            "checked as 48 h, the longest period that is modeled",
        ));
    }

    let parsed = text.as_deref().and_then(|text| match value {
        // Some parameters count milliseconds.
        OptionValue::Seconds(_) => {
            key.kind.parse(&key.kind.print(Value::Duration(locksim_params::parse_duration(text)?)))
        }
        _ => key.kind.parse(text),
    });
    let Some(parsed) = parsed else {
        let shown = match value.seconds() {
            Some(seconds) => format!("{} s", (seconds * 1e9).round() / 1e9),
            None => text.unwrap_or("this value".into()),
        };
        let range = key.kind.range_with_units();
        return Err(format!("{shown} is outside the model’s range ({range})"));
    };

    let remark =
        if let OptionValue::Gaps { .. } = value { "the shortest gap of this schedule" } else { "" };
    Ok((key.kind.print(parsed), remark))
}
