//! The settings of Laravel scheduler.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::Laravel,
    name: "Laravel scheduler",
    version: "8",
    source: "https://github.com/laravel/framework/tree/8.x/src/Illuminate/Console/Scheduling",
    behaviour: "A task is skipped while its lock exists, and nothing renews it. A task that ends frees the lock, whoever has it. The model leaves out onOneServer(), which is meant for several servers.",
    fields: &[Field::new("withoutOverlapping", &schema::LEASE, Unit::Minutes)],
    code: include_str!("settings.php"),
    comment: "//",
    messages: &[],
};
