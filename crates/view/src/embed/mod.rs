//! Snippets that embed a run in another page.
//!
//! Every snippet depends only on the query, the embed options and the site URL.

mod controls;
mod escape;
mod height;
mod host;
mod merge;
mod options;
mod snippet;

pub use controls::{
    fencing_gap_warning, figure_sentence, has_full_sentence, inline_settings, other_settings,
};
pub use height::figure_height;
pub use host::Host;
pub use merge::merge_queries;
pub use options::{EditScope, EmbedOptions, question_name};
pub use snippet::{SupportFile, figure_url, single_file, site_url, snippet, support_file};
