//! The words in the picture. A label has several forms, and the picture takes the longest that fits.

mod clients;
mod lock;
mod storage;

pub use clients::*;
pub use lock::*;
use locksim_model::WorkloadKind;
pub use storage::{rejected_write, *};

/// The forms of a label, from the longest to the shortest.
pub type LabelVariants = Vec<String>;

fn label_variants<const N: usize>(words: [&str; N]) -> LabelVariants {
    words.map(String::from).into()
}

/// What A cannot know of the lock service, of B and of the storage.
pub fn client_view_placeholders(workload: WorkloadKind) -> [LabelVariants; 3] {
    let stored = match workload {
        WorkloadKind::Update | WorkloadKind::Leader => "later changes",
        WorkloadKind::Cron => "what arrives",
    };
    ["who has the lock", "what B does", stored]
        .map(|what| vec![format!("A cannot see {what}"), "hidden from A".into(), "?".into()])
}
