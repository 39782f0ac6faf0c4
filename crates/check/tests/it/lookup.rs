//! Tests of looking up log messages.

use locksim_check::symptoms::{VALIDATION_RULES, VARIABLE_PART, symptom_info};
use locksim_check::text::lookup::{KNOWN_MESSAGE_TEXT, look_up};
use locksim_params::Keyword;
use locksim_params::library::SymptomId;

use crate::support::query;

/// Returns the keywords of the library and the symptom of `line`, if its message is known.
fn recognize(line: &str) -> Option<String> {
    let result = look_up(line).filter(|result| result.is_certain)?;
    let check = result.matches.first()?.apply_to(&query(""));
    Some(format!("{} {}", check.lock.library?.keyword(), check.symptom?.keyword()))
}

#[test]
fn log_lines_give_their_library_and_symptom() {
    for row in include_str!("../../../../tests/log-lines.txt").lines() {
        if let Some((expected, line)) = row.split_once(" | ") {
            assert_eq!(recognize(line).as_deref().unwrap_or("unknown"), expected, "{line}");
        }
    }
}

#[test]
fn every_listed_message_gives_only_its_own_symptom() {
    for &id in SymptomId::ALL {
        let info = symptom_info(id);
        for (message, _) in info.other_messages.iter().chain(info.message_variants) {
            for variable in [" ", " 0x1f, \"a/b\" "] {
                let line = format!("12:00:01 ERROR {}", message.replace(VARIABLE_PART, variable));
                let result = look_up(&line).expect(message);
                assert_eq!(result.message, KNOWN_MESSAGE_TEXT, "{line}");
                assert!(result.matches.iter().all(|found| found.symptom == Some(id)), "{line}");
            }
        }
    }
}

#[test]
fn every_validation_error_gives_its_rule_and_no_symptom() {
    for rule in VALIDATION_RULES {
        for message in rule.messages {
            let result = look_up(&format!("panic: {message}")).expect(message);
            assert_eq!(result.message, rule.text);
            assert!(result.matches.iter().all(|found| found.symptom.is_none()), "{message}");
        }
    }
}
