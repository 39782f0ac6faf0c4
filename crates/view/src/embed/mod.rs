//! Snippets that embed a run in another page.
//!
//! Every snippet depends only on the query, the embed options and the site URL.

mod escape;
mod host;
mod merge;
mod options;
mod snippet;

pub use host::Host;
pub use merge::merge_queries;
pub use options::{EditScope, EmbedOptions, inline_settings};
pub use snippet::{
    SupportFile, figure_height, figure_url, single_file, site_url, snippet, support_file,
};
