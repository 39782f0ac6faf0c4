//! The cases for real servers, their records, and their comparison with the model. The harness in
//! `crates/harness` writes the records, and the site publishes them.

pub mod campaign;
pub mod claims;
pub mod clients;
pub mod history;
pub mod judge;
pub mod plan;
pub mod sources;
pub mod storage;
pub mod trigger;

use serde::Serialize;

/// Serializes a list whose items end in a list of runs, with one line per item and one per run.
/// `split` returns an item with an empty list, and its runs.
fn to_json_with_runs<Item: Serialize, Run: Serialize>(
    items: &[Item],
    split: impl Fn(&Item) -> (Item, &Vec<Run>),
) -> serde_json::Result<String> {
    let mut lines = Vec::new();
    for (head, runs) in items.iter().map(split) {
        let head = serde_json::to_string(&head)?;
        let runs: Vec<_> = runs.iter().map(serde_json::to_string).collect::<Result<_, _>>()?;
        lines.push(format!("{}\n  {}]}}", head.trim_end_matches("]}"), runs.join(",\n  ")));
    }
    Ok(format!("[\n{}\n]\n", lines.join(",\n")))
}
