//! Opens a saved run.

use locksim_params::{Query, ResolvedQuery};
use serde_json::Value;

/// The longest file that is read, in bytes.
pub const MAX_FILE_SIZE: usize = 5_000_000;

/// The end of each message, which says what would have been right.
const EXPECTED_FORMAT: &str = "A file that was taken along as JSON is expected.";

/// The query of an exported run.
///
/// # Errors
///
/// Says in a sentence or two what is wrong with the text, and what is expected.
pub fn import_json(text: &str) -> Result<ResolvedQuery, String> {
    check_file_size(text.len())?;
    let json: Value = serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|error| syntax_error_message(text, &error))?;
    let (true, true, Some(query)) =
        (json["outcome"].is_object(), json["events"].is_array(), json["query"].as_str())
    else {
        return Err(format!("This is JSON, but no run. {EXPECTED_FORMAT}"));
    };
    let (query, notices) = Query::parse(query);
    match notices.iter().find(|notice| notice.is_error()) {
        None => Ok(query),
        Some(notice) => Err(format!(
            "The query in this file is not in order. {} {EXPECTED_FORMAT}",
            notice.message()
        )),
    }
}

/// Checks that a file of this length, in bytes, is not too long.
///
/// # Errors
///
/// Says that they are too many, and what is expected.
pub fn check_file_size(bytes: usize) -> Result<(), String> {
    if bytes <= MAX_FILE_SIZE {
        return Ok(());
    }
    let most = MAX_FILE_SIZE / 1_000_000;
    Err(format!("This has more than {most} MB, which is not read. {EXPECTED_FORMAT}"))
}

fn syntax_error_message(text: &str, error: &serde_json::Error) -> String {
    match text.trim() {
        "" => format!("There is nothing in this. {EXPECTED_FORMAT}"),
        _ => format!(
            "This is not JSON, or not all of it, from line {}, column {} on. {EXPECTED_FORMAT}",
            error.line(),
            error.column()
        ),
    }
}
