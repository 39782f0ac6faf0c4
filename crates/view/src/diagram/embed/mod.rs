//! Snippets that show a run on another page.
//!
//! Everything here is a function of a query, of the choices, and of the site's address.

mod escape;
mod host;
mod merge;
mod options;
mod snippet;

pub use host::Host;
pub use merge::merge_queries;
pub use options::{EditScope, EmbedOptions};
pub use snippet::{
    SupportFile, figure_height, figure_url, single_file, site_url, snippet, support_file,
};
