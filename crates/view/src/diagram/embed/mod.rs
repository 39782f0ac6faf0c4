//! Snippets that show a run on another page.
//!
//! Everything here is a function of a query, of the choices, and of the site's address.

mod choices;
mod escape;
mod host;
mod snippet;
mod steering;

pub use choices::{Choices, Freedom};
pub use host::Host;
pub use snippet::{File, address, file, height, single_file, site, snippet};
pub use steering::steered;
