//! Snippets that show a run on another page.
//!
//! Everything here is a function of a query, of the choices, and of the site's address.

mod choices;
mod escape;
mod preset;
mod snippet;

pub use choices::{Choices, Freedom};
pub use preset::picture;
pub use snippet::{File, Form, address, file, height, site, snippet};
