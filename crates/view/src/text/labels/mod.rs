//! Diagram labels. Each label has several variants, and the diagram uses the longest that fits.

mod clients;
mod failover;
mod lock;
mod network;
mod state;
mod storage;

pub use clients::*;
pub use failover::*;
pub use lock::*;
use locksim_model::WorkloadKind;
pub use network::*;
pub use state::*;
pub use storage::{rejected_write, *};

/// The variants of a label, from longest to shortest.
pub type LabelVariants = Vec<String>;

fn label_variants<const N: usize>(variants: [&str; N]) -> LabelVariants {
    variants.map(String::from).into()
}

/// Returns the placeholder labels for the three lanes that the client view hides: the lock service,
/// client B and storage.
pub fn client_view_placeholders(workload: WorkloadKind) -> [LabelVariants; 3] {
    let stored = match workload {
        WorkloadKind::Update | WorkloadKind::Leader => "later changes",
        WorkloadKind::Cron => "what arrives",
    };
    ["the lock holder", "what B does", stored]
        .map(|what| vec![format!("A cannot see {what}"), "hidden from A".into(), "?".into()])
}
