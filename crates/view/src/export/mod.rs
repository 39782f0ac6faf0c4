//! Exports a run's animation as a GIF, its step log as text and its events as JSON. The JSON export
//! can be imported again.
//!
//! Every export depends only on the query and the page URL.

mod animation;
mod import;
mod json;
mod log;
#[cfg(not(target_arch = "wasm32"))]
mod raster;
mod settings;

pub use animation::Gif;
pub use import::{MAX_FILE_SIZE, check_file_size, import_json};
pub use json::json;
use locksim_model::StorageCheckKind;
use locksim_params::{Keyword, Params, Query, ResolvedQuery};
pub use log::log;
#[cfg(not(target_arch = "wasm32"))]
pub use raster::{missing_glyphs, rasterize};
pub use settings::{Setting, settings};

use crate::text::describe_names;

/// Returns the URL that shows `query`, given the current URL `page`. The result opens the full page
/// rather than an embedded figure.
pub fn page_url(page: &str, query: &Query) -> String {
    let page = page.split(['?', '#']).next().unwrap_or_default();
    let printed = Query { view: query.view.for_full_page(), ..*query }.print();
    if printed.is_empty() { page.into() } else { format!("{page}?{printed}") }
}

/// Returns a file name that identifies the run, such as `lock-etcd-pause.svg`. A heading takes
/// the place of `lock`.
pub fn file_name(query: &ResolvedQuery, extension: &str) -> String {
    let run = query.run();
    let params = *run.params();
    let service = params.service.keyword();
    let scenario = params.scenario.keyword();
    let storage = match params.storage {
        StorageCheckKind::Unchecked => String::new(),
        StorageCheckKind::Fencing
        | StorageCheckKind::Conditional
        | StorageCheckKind::LockValue
        | StorageCheckKind::IdempotencyKey
        | StorageCheckKind::Transaction => ["-", params.storage.keyword()].concat(),
    };

    // Different runs need different file names, or a README could show the wrong run.
    let baseline = Params {
        service: params.service,
        scenario: params.scenario,
        storage: params.storage,
        ..Params::default()
    };
    let hash = run
        .print()
        .bytes()
        .fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    let suffix = if params == baseline { String::new() } else { format!("-{hash:08x}") };
    let subject = query.view.heading.get().and_then(slug).unwrap_or("lock".into());
    format!("{subject}-{service}-{scenario}{storage}{suffix}.{extension}")
}

/// Returns the first words of a heading, joined by hyphens, if it has any.
fn slug(heading: &str) -> Option<String> {
    const MAX_LEN: usize = 40;
    let start: String = heading.chars().take(MAX_LEN).collect();
    let words = start.split(|letter: char| !letter.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    if words.is_empty() { None } else { Some(words.join("-").to_ascii_lowercase()) }
}

/// Returns the lines with the author's heading and names that start an export as text.
pub fn preface(query: &ResolvedQuery) -> String {
    let names = describe_names(&query.view.names, query.run().setup());
    let lines = [query.view.heading.get().unwrap_or_default(), names.trim_end()];
    lines.into_iter().filter(|line| !line.is_empty()).flat_map(|line| [line, "\n"]).collect()
}
