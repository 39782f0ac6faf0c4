//! The files of a run: its story as a GIF, its steps as text, and its events as JSON .
//! The JSON can be opened again.
//!
//! Everything here is a function of a query, and of the address at which the page shows it.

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
use locksim_params::{Keyword, Params, Query, Resolved};
pub use log::log;
#[cfg(not(target_arch = "wasm32"))]
pub use raster::rasterize;
pub use settings::{Setting, settings};

/// The address of a query on a page, made from the present address of that page. It leads to the
/// whole page, and not to an embedded figure.
pub fn page_url(page: &str, query: &Query) -> String {
    let page = page.split(['?', '#']).next().unwrap_or_default();
    let link = Query { view: query.view.for_full_page(), ..*query }.print();
    if link.is_empty() { page.into() } else { format!("{page}?{link}") }
}

/// A name for a file that says which run is in it, such as `lock-etcd-pause.svg`.
pub fn file_name(run: &Resolved, ending: &str) -> String {
    let params = *run.params();
    let (service, scenario) = (params.service.keyword(), params.scenario.keyword());
    let storage = match params.storage {
        StorageCheckKind::Unchecked => String::new(),
        StorageCheckKind::Fencing
        | StorageCheckKind::Conditional
        | StorageCheckKind::LockValue
        | StorageCheckKind::IdempotencyKey
        | StorageCheckKind::Transaction => ["-", params.storage.keyword()].concat(),
    };
    // Two runs in one folder must not share a name, or a README would show the wrong one.
    let usual = Params {
        service: params.service,
        scenario: params.scenario,
        storage: params.storage,
        ..Params::default()
    };
    let hash = run
        .print()
        .bytes()
        .fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    let rest = if params == usual { String::new() } else { format!("-{hash:08x}") };
    format!("lock-{service}-{scenario}{storage}{rest}.{ending}")
}
