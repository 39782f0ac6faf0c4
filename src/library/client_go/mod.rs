//! The settings of client-go, controller-runtime.

use super::Library;
use super::field::{Field, Unit};
use crate::link::{LibraryId, schema};

pub static LIBRARY: Library = Library {
    id: LibraryId::ClientGo,
    name: "client-go, controller-runtime",
    version: "0.37 beta and 0.24",
    source: "https://github.com/kubernetes/client-go/tree/master/tools/leaderelection",
    behaviour: "The leader renews after each RetryPeriod. It stops if its renewals fail for RenewDeadline.",
    fields: &[
        Field::new("LeaseDuration", &schema::LEASE, Unit::GoSeconds),
        Field::new("RenewDeadline", &schema::DEADLINE, Unit::GoSeconds),
        Field::new("RetryPeriod", &schema::INTERVAL, Unit::GoSeconds),
    ],
    code: include_str!("settings.go"),
    comment: "//",
    messages: &[
        "leader election lost",
        "leaderelection lost",
        "failed to renew lease",
        "error retrieving resource lock",
    ],
};
