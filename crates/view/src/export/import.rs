//! Imports a run from a JSON export.

use locksim_params::{Query, ResolvedQuery};
use serde_json::Value;

/// The maximum size of an imported file, in bytes.
pub const MAX_FILE_SIZE: usize = 5_000_000;

/// The hint that ends every error message.
const EXPECTED_FORMAT: &str = "Expected a run exported as JSON.";

/// Parses an exported run and returns its query.
///
/// # Errors
///
/// Returns a user-facing message if the text is too large, is not an exported run or contains an
/// invalid query.
pub fn import_json(text: &str) -> Result<ResolvedQuery, String> {
    check_file_size(text.len())?;
    let json: Value = serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|error| syntax_error_message(text, &error))?;
    let Some(query) = exported_query(&json) else {
        return Err(format!("The JSON does not contain a run. {EXPECTED_FORMAT}"));
    };

    let (query, notices) = Query::parse(query);
    match notices.first() {
        None => Ok(query),
        Some(notice) => Err(format!(
            "The query in this file is invalid. {} {EXPECTED_FORMAT}",
            notice.message()
        )),
    }
}

/// Returns the query of an exported run, or `None` if `json` is not an exported run.
fn exported_query(json: &Value) -> Option<&str> {
    if !json["outcome"].is_object() || !json["events"].is_array() {
        return None;
    }
    json["query"].as_str()
}

/// Checks a file size against [`MAX_FILE_SIZE`].
///
/// # Errors
///
/// Returns a user-facing message if the file is too large.
pub fn check_file_size(bytes: usize) -> Result<(), String> {
    if bytes <= MAX_FILE_SIZE {
        return Ok(());
    }
    let max_mb = MAX_FILE_SIZE / 1_000_000;
    Err(format!("The input exceeds the {max_mb} MB limit. {EXPECTED_FORMAT}"))
}

fn syntax_error_message(text: &str, error: &serde_json::Error) -> String {
    match text.trim() {
        "" => format!("The input is empty. {EXPECTED_FORMAT}"),
        _ => format!(
            "Invalid or incomplete JSON at line {}, column {}. {EXPECTED_FORMAT}",
            error.line(),
            error.column()
        ),
    }
}
