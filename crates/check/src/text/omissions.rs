//! The name of a list on the conformance page that says what the model leaves out for a lock.

use locksim_params::library::CaveatOwner;
use locksim_view::text::service_name;

/// Returns the name of the library or service.
pub fn caveat_owner_name(owner: CaveatOwner) -> &'static str {
    match owner {
        CaveatOwner::Library(id) => id.spec().name,
        _ => service_name(owner.service()),
    }
}
