//! The labels in the lane of the storage.

use locksim_analysis::run::{RejectedWrite, ScheduledJob, StorageRead};
use locksim_model::{
    ClientId, Duration, Period, RejectReason, Setup, StorageCheckKind, Version, WorkloadKind, Write,
};
use locksim_params::{PauseMeaning, Resolved};

use super::{LabelVariants, label_variants};
use crate::Resource;
use crate::text::names::service_name;
use crate::text::phrases::{describe_lines, format_approx, format_times, join_possessives};

/// A client that leaves out a job.
pub fn skipped_job() -> LabelVariants {
    label_variants(["skips"])
}

/// The beginning of a period.
pub fn job_due(period: Period) -> LabelVariants {
    vec![format!("job {period} is due"), format!("job {period}")]
}

/// A row of periods without an e-mail.
pub fn missed_jobs(row: &[ScheduledJob], is_for_ever: bool) -> LabelVariants {
    match row.len() {
        _ if is_for_ever => label_variants(["the job never runs again", "never again"]),
        1 => vec![format!("job {} does not run", row[0].period), "missed".into()],
        many => vec![format!("{many} jobs do not run"), format!("{many} missed")],
    }
}

/// An e-mail that has arrived so many times by now.
pub fn duplicate(count: usize) -> LabelVariants {
    vec![format!("sent {}", format_times(count)), format_times(count)]
}

/// What stands on a payment: the number of its invoice. A client pays the one after the last that it has read.
pub fn invoice(write: &Write, workload: WorkloadKind) -> String {
    let number =
        write.period.map_or_else(|| write.base_version.next().to_string(), |it| it.to_string());
    // The numbers of a leader, and those of a job after many periods, would not fit.
    if workload.is_leader() || number.len() > 2 { "$".into() } else { format!("#{number}") }
}

/// The name of the lane for what a lock guards, and what is checked there.
pub fn resource_lane(guards: Resource, policy: StorageCheckKind) -> (&'static str, &'static str) {
    match guards {
        Resource::Effect if policy == StorageCheckKind::Unchecked => ("Payments", "without keys"),
        Resource::Effect => ("Payments", "with keys"),
        Resource::Data => ("Writes", ""),
        Resource::Work => ("Work done", ""),
    }
}

/// A second time for what a lock guards.
pub fn duplicate_effect(guards: Resource) -> LabelVariants {
    match guards {
        Resource::Effect => label_variants(["paid twice", "twice"]),
        Resource::Data => label_variants(["written twice", "twice"]),
        Resource::Work => label_variants(["done twice", "twice"]),
    }
}

/// A request that is dropped for its idempotency key.
pub fn deduplicated_request() -> LabelVariants {
    label_variants(["dropped: the same key", "dropped"])
}

/// A write that takes so much longer than usual.
pub fn slow_write(client: ClientId, delay: Duration) -> LabelVariants {
    let delay = format_approx(delay);
    vec![
        format!("{client}’s write is on its way for {delay}"),
        format!("on its way for {delay}"),
        "on its way".into(),
    ]
}

/// What a client finds when it reads.
pub fn read(StorageRead { client, authors, version, .. }: &StorageRead) -> LabelVariants {
    let found = if authors.is_empty() { "empty".into() } else { describe_lines(authors) };
    let version = version.map(|it| format!(" v{it}")).unwrap_or_default();
    vec![format!("{client} reads{version}: {found}"), format!("{client} reads{version}")]
}

/// The writes of one leader in a row.
pub fn leader_writes(client: ClientId) -> LabelVariants {
    vec![format!("{client}’s writes"), client.to_string()]
}

/// Writes of several leaders in quick succession, none of which has read the one before.
pub fn conflicting_writes() -> LabelVariants {
    label_variants(["they overwrite each other", "both overwrite", "both write", "both"])
}

/// A client’s line in the file, which may be all that is left of it. `version` is that of the file, if
/// the storage checks it.
pub fn file_line(part: ClientId, is_all_left: bool, version: Option<Version>) -> LabelVariants {
    match version {
        Some(version) => vec![
            format!("{part}’s line, v{version}"),
            format!("{part}, v{version}"),
            part.to_string(),
        ],
        None if is_all_left => {
            vec![format!("{part}’s line only"), format!("{part} only"), part.to_string()]
        }
        None => vec![format!("{part}’s line"), part.to_string()],
    }
}

/// A late write that does no damage.
pub fn late_write(client: ClientId) -> LabelVariants {
    vec![
        format!("{client} writes too late, but hits nothing"),
        format!("{client} is late, but hits nothing"),
        "too late".into(),
    ]
}

/// The data of some clients, which a write has made disappear.
pub fn lost_update(losers: &[ClientId], writer: ClientId) -> LabelVariants {
    match losers {
        [one] => {
            vec![
                format!("{one}’s data is lost: {writer} never read it"),
                format!("{writer} never read {one}’s line"),
                format!("{one}’s data is lost"),
                format!("{one}’s data lost"),
                "lost".into(),
            ]
        }
        [_, last] => vec![
            format!("{} data is lost", join_possessives(losers)),
            format!("{last}’s data is lost"),
            "data is lost".into(),
            "lost".into(),
        ],
        many => vec![
            format!("The data of {} clients is lost", many.len()),
            format!("{} updates lost", many.len()),
            "data is lost".into(),
            "lost".into(),
        ],
    }
}

/// A write that the storage refuses.
pub fn rejected_write(setup: &Setup, refusal: &RejectedWrite) -> LabelVariants {
    let client = refusal.write.client;
    let service = service_name(setup.service.kind());
    let mut words = match refusal.reason {
        RejectReason::StaleToken { highest } => match refusal.write.token {
            Some(token) => vec![format!("Refused: {token} is below {highest}")],
            None => vec!["Refused: it has no token".into()],
        },
        RejectReason::VersionMismatch { stored } => vec![
            format!(
                "Refused: {client} has read version {}, now it is {stored}",
                refusal.write.base_version
            ),
            format!("Refused: {client} has read an old version"),
        ],
        RejectReason::LockValueMismatch { .. } => vec![
            "Refused: another lock value was there last".into(),
            "Refused: wrong lock value".into(),
        ],
        RejectReason::TransactionAborted => vec![format!("Refused: {client}’s lock is gone")],
        RejectReason::Duplicate => return deduplicated_request(),
        RejectReason::InvalidSequencer => {
            vec![format!("Refused: {service} says that it is not valid")]
        }
    };
    words.extend([format!("{client}’s write is refused"), "refused".into()]);
    words
}

/// The flag at the first length of a fault that loses data. `is_open`: all longer ones do too.
pub fn loss_threshold(run: &Resolved, is_open: bool) -> &'static [&'static str] {
    if run.setup().check.kind() == StorageCheckKind::Fencing && !is_open {
        return &[
            "data is lost if A wakes here, even with tokens",
            "lost if A wakes here, even with tokens",
            "lost here, even with tokens",
            "lost here",
        ];
    }
    let is_pause = match run.params().pause_meaning() {
        Some(PauseMeaning::Work | PauseMeaning::Delay | PauseMeaning::Partition) => false,
        Some(PauseMeaning::Pause | PauseMeaning::Outage | PauseMeaning::Skew) | None => true,
    };
    match (is_open, is_pause) {
        (true, true) => {
            &["data is lost if A wakes after this", "lost if A wakes after this", "lost after this"]
        }
        (true, false) => &["data is lost if it takes longer", "lost if it takes longer"],
        (false, true) => &["data is lost if A wakes here", "data is lost here"],
        (false, false) => &["data is lost if it ends here", "data is lost here"],
    }
}

/// The shortest form of any label about lost data.
pub const SHORTEST_LOSS_LABEL: &str = "lost";
