//! The conformance page's section on what the model leaves out, for each library and service.

use askama::Template;
use locksim_check::text::caveat_owner_name;
use locksim_params::library::{CaveatOwner, LibrarySpec};

/// The conformance page's section on what is not modeled.
#[derive(Template)]
#[template(path = "omissions.html")]
pub struct Omissions;

fn library(owner: CaveatOwner) -> Option<&'static LibrarySpec> {
    if let CaveatOwner::Library(id) = owner { Some(id.spec()) } else { None }
}
