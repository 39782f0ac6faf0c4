//! Labels for the storage lane.

use locksim_analysis::run::{RejectedWrite, ScheduledJob, StorageRead};
use locksim_model::event::{Period, RejectReason, Write};
use locksim_model::{ClientId, Duration, Setup, StorageCheckKind, WorkloadKind};
use locksim_params::{PauseMeaning, Resolved};

use super::{LabelVariants, label_variants};
use crate::Resource;
use crate::text::names::service_name;
use crate::text::phrases::{describe_lines, format_approx, format_times, join_possessives};

/// Labels a client that skips a job, with the holder that is the reason, if any.
pub fn skipped_job(holder: Option<ClientId>) -> LabelVariants {
    let reason = holder.map(|holder| format!("skips: {holder} holds the lock"));
    reason.into_iter().chain(label_variants(["skips"])).collect()
}

/// Labels the time at which a scheduled job is due. `omitted` lists the later jobs that the diagram
/// leaves out because they repeat this job.
pub fn job_due(period: Period, omitted: &[ScheduledJob]) -> LabelVariants {
    let later = match omitted {
        [] => None,
        [job] => Some(format!("job {}", job.period)),
        _ => Some("every later job".into()),
    };
    let summaries = later.map(|later| {
        [
            format!("job {period} is due; {later} runs the same way"),
            format!("job {period}; same for {later}"),
        ]
    });
    let others = [format!("job {period} is due"), format!("job {period}")];
    summaries.into_iter().flatten().chain(others).collect()
}

/// Labels consecutive scheduled jobs that were missed, meaning that no email was sent.
pub fn missed_jobs(jobs: &[ScheduledJob], is_permanent: bool) -> LabelVariants {
    match jobs.len() {
        _ if is_permanent => label_variants(["the job never runs again", "never again"]),
        1 => vec![format!("job {} is missed", jobs[0].period), "missed".into()],
        many => vec![format!("{many} jobs missed"), format!("{many} missed")],
    }
}

/// Labels an email that has arrived `count` times so far.
pub fn duplicate(count: usize) -> LabelVariants {
    vec![format!("sent {}", format_times(count)), format_times(count)]
}

/// Labels a payment with an invoice number, such as "#2". A scheduled job uses its job number.
/// Other workloads use the version that the client read, plus one.
pub fn invoice(write: &Write, workload: WorkloadKind) -> String {
    let number = match write.period {
        Some(period) => period.to_string(),
        None => write.base_version.next().to_string(),
    };
    // There is no room for the number if a leader is paying or if it has more than two digits.
    if workload.is_leader() || number.len() > 2 { "$".into() } else { format!("#{number}") }
}

/// Returns the name and subtitle of the lane for the protected resource.
pub fn resource_lane(resource: Resource, policy: StorageCheckKind) -> (&'static str, &'static str) {
    match resource {
        Resource::Effect if policy == StorageCheckKind::Unchecked => ("Payments", "without keys"),
        Resource::Effect => ("Payments", "with keys"),
        Resource::Data => ("Writes", ""),
        Resource::Work => ("Work done", ""),
    }
}

/// Labels a duplicate operation on the protected resource.
pub fn duplicate_effect(resource: Resource) -> LabelVariants {
    match resource {
        Resource::Effect => label_variants(["paid twice", "twice"]),
        Resource::Data => label_variants(["written twice", "twice"]),
        Resource::Work => label_variants(["done twice", "twice"]),
    }
}

/// Labels a request that is dropped because its idempotency key was already used.
pub fn deduplicated_request() -> LabelVariants {
    label_variants(["dropped: duplicate key", "dropped"])
}

/// Labels a write that is in flight for an unusually long time, with its delay if that is decided.
pub fn slow_write(client: ClientId, delay: Option<Duration>) -> LabelVariants {
    let Some(delay) = delay.map(format_approx) else {
        return vec![format!("{client}’s write is in flight"), "in flight".into()];
    };
    vec![
        format!("{client}’s write is in flight for {delay}"),
        format!("in flight for {delay}"),
        "in flight".into(),
    ]
}

/// Labels a read with its result.
pub fn read(read: &StorageRead) -> LabelVariants {
    let StorageRead { client, authors, version, .. } = read;
    let found = if authors.is_empty() { "empty".into() } else { describe_lines(authors) };
    let version = version.map(|version| format!(" v{version}")).unwrap_or_default();
    let action = format!("{client} reads{version}");
    vec![format!("{action}: {found}"), action]
}

/// Labels an email with its sender.
pub fn email(sender: ClientId) -> LabelVariants {
    vec![format!("{sender}’s email"), format!("from {sender}"), sender.to_string()]
}

/// Labels consecutive writes by one leader.
pub fn leader_writes(client: ClientId) -> LabelVariants {
    vec![format!("written by {client}"), format!("by {client}"), client.to_string()]
}

/// Labels interleaved writes by several leaders, each of which overwrites the previous write
/// without having read it.
pub fn conflicting_writes() -> LabelVariants {
    label_variants(["they overwrite each other", "both overwrite", "both write", "both"])
}

/// Labels the line of text that a client added to the shared file. `is_only_line` means that it has
/// replaced all others.
pub fn file_line(author: ClientId, is_only_line: bool) -> LabelVariants {
    if is_only_line {
        vec![format!("{author}’s line only"), format!("{author} only"), author.to_string()]
    } else {
        vec![format!("{author}’s line"), author.to_string()]
    }
}

/// Labels a file that has the lines of all `count` clients.
pub fn lines_kept(count: usize) -> LabelVariants {
    let all = if count == 2 { "both" } else { "all" };
    vec![format!("{all} writes are kept"), format!("{all} kept")]
}

/// Labels the frame around the time in which no email arrives.
pub fn no_email() -> LabelVariants {
    label_variants(["no email arrives", "no email"])
}

/// Labels a late write that overwrites nothing.
pub fn late_write(client: ClientId) -> LabelVariants {
    vec![
        format!("{client} writes late, but overwrites nothing"),
        format!("{client} is late, overwrites nothing"),
        "too late".into(),
    ]
}

/// Labels the last overwrite, which is by `writer`, with the `victims` whose writes are lost by now.
pub fn lost_update(victims: &[ClientId], writer: ClientId) -> LabelVariants {
    match victims {
        [] => label_variants(["overwritten, and restored later", "overwritten"]),
        [one] => {
            vec![
                format!("{one}’s write is lost: {writer} never read it"),
                format!("{one}’s write is lost"),
                format!("{one}’s write lost"),
                "lost".into(),
            ]
        }
        [_, _] => vec![
            format!("{} writes are lost", join_possessives(victims)),
            "two writes are lost".into(),
            "data is lost".into(),
            "lost".into(),
        ],
        many => vec![
            format!("{} clients’ writes are lost", many.len()),
            format!("{} updates lost", many.len()),
            "data is lost".into(),
            "lost".into(),
        ],
    }
}

/// Labels a rejected write with the reason for the rejection. Only the last variant has none.
pub fn rejected_write(setup: &Setup, rejection: &RejectedWrite) -> LabelVariants {
    let client = rejection.write.client;
    let service = service_name(setup.service.kind());
    let mut variants = match rejection.reason {
        RejectReason::StaleToken { highest } => match rejection.write.token {
            Some(token) => vec![
                format!("Rejected: {client}’s token {token} is below {highest}"),
                format!("Rejected: {token} is below {highest}"),
            ],
            None => vec!["Rejected: no token".into()],
        },
        RejectReason::VersionMismatch { stored } => vec![
            format!(
                "Rejected: {client} read version {}, but it is now {stored}",
                rejection.write.base_version
            ),
            format!("Rejected: {client} read a stale version"),
        ],
        RejectReason::LockValueMismatch { .. } => {
            vec!["Rejected: the lock value has changed".into(), "Rejected: wrong lock value".into()]
        }
        RejectReason::TransactionAborted => vec![format!("Rejected: {client} lost the lock")],
        RejectReason::Duplicate => return deduplicated_request(),
        RejectReason::InvalidSequencer => {
            vec![format!("Rejected: {service} says it is invalid")]
        }
    };
    variants.push("rejected".into());
    variants
}

/// Labels the point on the timeline at which a fault has lasted long enough to lose data.
/// `is_unbounded` means that every longer fault also loses data.
pub fn loss_threshold(run: &Resolved, is_unbounded: bool) -> &'static [&'static str] {
    if run.setup().check.kind() == StorageCheckKind::Fencing && !is_unbounded {
        return &[
            "data is lost if A resumes here, even with tokens",
            "lost if A resumes here, even with tokens",
            "lost here, even with tokens",
            "lost here",
        ];
    }
    let is_pause = match run.params().pause_meaning() {
        Some(PauseMeaning::Work | PauseMeaning::Delay | PauseMeaning::Partition) => false,
        Some(PauseMeaning::Pause | PauseMeaning::Outage | PauseMeaning::Skew) | None => true,
    };
    match (is_unbounded, is_pause) {
        (true, true) => &[
            "data is lost if A resumes after this",
            "lost if A resumes after this",
            "lost after this",
        ],
        (true, false) => &["data is lost if it takes longer", "lost if it takes longer"],
        (false, true) => &["data is lost if A resumes here", "data is lost here"],
        (false, false) => &["data is lost if it ends here", "data is lost here"],
    }
}

/// The data loss label to use when no longer variant fits.
pub const SHORTEST_LOSS_LABEL: &str = "lost";
