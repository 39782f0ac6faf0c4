//! The title and reason for a run without violations.

use locksim_analysis::Run;
use locksim_analysis::explanation::{
    Downtime, JobOutcome, Leadership, RetryOutcome, SafeOutcome, SafetyReason, TermOutcome,
    Termination,
};
use locksim_analysis::run::RejectedWrite;
use locksim_model::event::{AbortReason, LockEndReason, RejectReason};
use locksim_model::{ClientId, Duration, ServiceKind, Setup};

use super::downtime::{describe_faults, describe_protocol_delays, explain_downtime};
use super::violations::describe_lease_age;
use super::{VerdictText, clients_subject, writes_subject};
use crate::text::names::{backend_name, capitalize_article, service_name, storage_check_predicate};
use crate::text::phrases::{format_approx, format_duration, spell_number};

const NOTHING_LOST: &str = "Nothing is lost.";

pub fn verdict_text(run: &Run, outcome: SafeOutcome, downtime: Option<&Downtime>) -> VerdictText {
    let reason = match outcome {
        SafeOutcome::JobsDone(outcome) => return jobs_verdict(outcome),
        SafeOutcome::SingleLeader(leadership) => {
            return leadership_verdict(leadership, run.setup(), downtime);
        }
        SafeOutcome::WriteRejected { rejection, reader, retry, wrote_later } => {
            let title = match rejection.is_late || retry != RetryOutcome::NotRetried {
                true => title_for_intact_data(run),
                false => {
                    format!(
                        "{} Client {} must retry.",
                        title_for_intact_data(run),
                        rejection.write.client
                    )
                }
            };
            let total = match run.rejected_writes.len() {
                1 => String::new(),
                many => format!(" In total, {} writes were rejected.", spell_number(many)),
            };
            return VerdictText::new(
                title,
                describe_rejection(rejection, reader, retry, wrote_later) + &total,
            );
        }
        SafeOutcome::Aborted { client, reason, lease_remaining, retry } => {
            return VerdictText::new(
                title_for_intact_data(run),
                describe_abort(client, reason, lease_remaining, retry, run.setup().service.kind()),
            );
        }
        SafeOutcome::NothingToReject { late_writer } => {
            let late = late_writer
                .map(|it| format!("Client {it} wrote late, but had read the latest data. "));
            let check = storage_check_predicate(run.setup().check.kind());
            format!("{}Storage {check}, which protects the data.", late.unwrap_or_default())
        }
        SafeOutcome::WaitedAfterCrash { waiter, duration } => {
            let details =
                downtime.map(|it| explain_downtime(it, run.setup(), &[])).unwrap_or_default();
            return VerdictText::new(
                NOTHING_LOST,
                format!("Client {waiter} had to wait {}.{details}", format_approx(duration)),
            );
        }
        SafeOutcome::Crashed { client, has_written: true } => {
            format!("Client {client} crashed, but its write was accepted.")
        }
        SafeOutcome::Crashed { client, has_written: false } => {
            format!("Client {client} crashed before any of its writes was accepted.")
        }
        SafeOutcome::TerminatedBeforeWrite(client, it) => {
            format!("Client {client} {} and wrote nothing.", termination_verb(it))
        }
        SafeOutcome::Completed { all_written, reason } => {
            describe_safe_run(run, all_written, reason)
        }
    };
    // Waiting for a client that is merely paused is not worth reporting.
    let wait = downtime
        .filter(|it| {
            !it.causes.is_empty()
                || it.awaited_lock_end.is_some_and(|end| end != LockEndReason::Released)
        })
        .map(|it| {
            format!(
                " No work was done for {}.{}",
                format_approx(it.duration),
                explain_downtime(it, run.setup(), &[])
            )
        });
    VerdictText::new(NOTHING_LOST, reason + &wait.unwrap_or_default())
}

fn title_for_intact_data(run: &Run) -> String {
    run.accepted_writes.last().map_or(NOTHING_LOST.into(), |last| {
        format!("{} safe.", writes_subject(&last.authors, "is", "are"))
    })
}

fn retry_clause(retry: RetryOutcome) -> String {
    match retry {
        RetryOutcome::NotRetried => "must retry".into(),
        RetryOutcome::Succeeded => "retried".into(),
        RetryOutcome::Failed(attempts) => {
            format!("failed to write in {} attempts", spell_number(attempts))
        }
    }
}

fn termination_verb(termination: Termination) -> &'static str {
    match termination {
        Termination::Hung => "hung",
        Termination::Crashed => "crashed",
        Termination::ShutDown => "was shut down",
    }
}

fn describe_rejection(
    rejection: RejectedWrite,
    reader: Option<ClientId>,
    retry: RetryOutcome,
    wrote_later: bool,
) -> String {
    let (client, next) = (rejection.write.client, retry_clause(retry));
    let cause = match (rejection.reason, rejection.write.token) {
        (RejectReason::StaleToken { highest }, Some(token)) if rejection.is_late => {
            return match reader {
                Some(reader) => format!(
                    "Client {reader} sent token {highest} with its read, so token {token} was stale \
                     and {client} {next}."
                ),
                None => format!(
                    "Each new holder gets a higher fencing token. Token {token} was stale, so {client} \
                     {next}."
                ),
            };
        }
        (RejectReason::StaleToken { highest }, _) => format!("it had already seen token {highest}"),
        (RejectReason::VersionMismatch { .. }, _) => format!("{client} had read an older version"),
        (RejectReason::LockValueMismatch { .. }, _) => {
            "another client had since read the file".into()
        }
        (RejectReason::Duplicate, _) => "it had already seen that idempotency key".into(),
        (RejectReason::InvalidSequencer | RejectReason::TransactionAborted, _) => {
            format!("{client} had lost the lock")
        }
    };
    let late = if rejection.is_late { "late " } else { "" };
    let next = match retry {
        _ if wrote_later => format!(" Client {client} retried successfully."),
        RetryOutcome::NotRetried => String::new(),
        RetryOutcome::Succeeded | RetryOutcome::Failed(_) => format!(" Client {client} {next}."),
    };
    format!("Storage rejected {client}’s {late}write because {cause}.{next}")
}

fn describe_abort(
    client: ClientId,
    reason: AbortReason,
    remaining: Option<Duration>,
    retry: RetryOutcome,
    service: ServiceKind,
) -> String {
    let event = match reason {
        AbortReason::StorageTimeout if retry == RetryOutcome::NotRetried => {
            return format!(
                "Client {client} got no reply and must check whether its write succeeded."
            );
        }
        AbortReason::StorageTimeout => "got no reply from storage".into(),
        AbortReason::SessionSuspended => {
            let remaining = remaining
                .map(|remaining| format!(" with {} left on its lease", format_approx(remaining)));
            format!(
                "was disconnected from {}{}",
                service_name(service),
                remaining.unwrap_or_default()
            )
        }
        AbortReason::AttemptsExhausted => "gave up waiting for the lock".into(),
        AbortReason::SessionEnded => "lost its place in the queue".into(),
        AbortReason::LeaseCheckFailed | AbortReason::LockLost if remaining.is_none() => {
            "saw that its lease had expired".into()
        }
        AbortReason::LeaseCheckFailed | AbortReason::LockLost | AbortReason::SteppedDown => {
            "assumed it had lost the lock".into()
        }
    };
    format!("Client {client} {event} and {}.", retry_clause(retry))
}

fn describe_safe_run(run: &Run, all_written: bool, reason: SafetyReason) -> String {
    const RESUMED_IN_TIME: &str = "Client A resumed while it still held the lock.";
    const SLOW_WRITE_IN_TIME: &str =
        "The delayed write arrived while its sender still held the lock.";
    let (setup, a) = (run.setup(), run.first_attempt(ClientId::A));
    let renews_after_pause =
        a.pauses.last().zip(a.renewals.last()).is_some_and(|(pause, at)| pause.to <= *at);
    let (clients, service): (Vec<ClientId>, _) =
        (setup.client_ids().collect(), service_name(setup.service.kind()));
    let written = match clients.len() {
        _ if !all_written => String::new(),
        2 => "Both writes succeeded. ".into(),
        many => format!("All {} writes succeeded. ", spell_number(many)),
    };
    let details = match reason {
        SafetyReason::PoolReusedConnection => {
            "This was luck: it depends on which connections the pool picks. Try another seed."
                .into()
        }
        SafetyReason::NoLateWrite { client, had_written: true } => {
            format!("Client {client} lost the lock, but only after writing.")
        }
        SafetyReason::NoLateWrite { client, had_written: false } => {
            format!("Client {client} lost the lock, but every write was based on the latest data.")
        }
        SafetyReason::OrphanedLock { client, duration, is_reply_lost } => format!(
            "Client {client} was granted the lock but {}, so the lock blocked every client for {}.",
            if is_reply_lost { "the reply was lost" } else { "did not learn of it in time" },
            format_approx(duration)
        ),
        SafetyReason::ResumedInTime { has_slow_write: true } => {
            format!("{RESUMED_IN_TIME} {SLOW_WRITE_IN_TIME}")
        }
        SafetyReason::ResumedInTime { .. } if renews_after_pause => {
            format!("{RESUMED_IN_TIME} Its library then renewed the lease.")
        }
        SafetyReason::ResumedInTime { has_slow_write: false } => RESUMED_IN_TIME.into(),
        SafetyReason::SlowWrite => SLOW_WRITE_IN_TIME.into(),
        SafetyReason::NoTakeover => {
            format!("A’s lease expired, but {service} did not grant the lock to another client.")
        }
        SafetyReason::Renewed => "Client A renewed its lease in time.".into(),
        SafetyReason::Partitioned => "Client A kept the lock during the partition.".into(),
        SafetyReason::ServiceFault => format!("{service} preserved the lock despite the fault."),
        SafetyReason::NoFault => format!("{} took turns.", clients_subject(&clients)),
    };
    written + &details
}

fn jobs_verdict(outcome: JobOutcome) -> VerdictText {
    let reason = match outcome {
        JobOutcome::Deduplicated(client) => {
            format!("Client {client} also ran the job, but the receiver dropped its email.")
        }
        JobOutcome::SentWithoutLock(client) => {
            format!("Client {client} lost the lock during its job and sent the email anyway.")
        }
        JobOutcome::TakenOver { client, successor, period } => format!(
            "Client {client} did not complete job {period}, but {successor} acquired the lock and \
             ran it."
        ),
        JobOutcome::Skipped(client, period) => {
            format!("Client {client} could not acquire the lock, so it skipped job {period}.")
        }
        JobOutcome::Uneventful => "Only one email was delivered for each job.".into(),
    };
    VerdictText::new("Each email arrives once.", reason)
}

fn leadership_verdict(
    Leadership { first_leader, term, rejected_client }: Leadership,
    setup: &Setup,
    downtime: Option<&Downtime>,
) -> VerdictText {
    let (title, summary) = match downtime {
        Some(downtime) => describe_leader_gap(downtime, setup),
        None => describe_continuous_leadership(first_leader, term, setup.service.kind()),
    };
    let delays = downtime.map(|it| describe_protocol_delays(it, setup, &[])).unwrap_or_default();
    let change = match term {
        TermOutcome::Ended { termination: end, successor }
            if downtime.is_some_and(|it| it.successor.is_none()) =>
        {
            format!(
                " At another point, {first_leader} {}, and {successor} took over.",
                end.map_or("lost the lock", termination_verb)
            )
        }
        TermOutcome::Ended { .. }
        | TermOutcome::Paused
        | TermOutcome::Outage { .. }
        | TermOutcome::Undisturbed => String::new(),
    };
    let rejection = rejected_client.map(|client| format!(" Storage rejected {client}’s write."));
    VerdictText::new(
        title,
        format!("{summary}{delays}{change}{} {NOTHING_LOST}", rejection.unwrap_or_default()),
    )
}

/// Returns the verdict's title and first sentence for the longest time without a working leader.
fn describe_leader_gap(downtime: &Downtime, setup: &Setup) -> (String, String) {
    let duration = format_approx(downtime.duration);
    let (title, end) = match (downtime.successor, downtime.predecessor) {
        (Some(next), holder) if holder == Some(next) => {
            (format!("No leader for {duration}."), format!("{next} reacquired the lock"))
        }
        (Some(next), _) => (format!("No leader for {duration}."), format!("{next} took over")),
        (None, holder) => (
            format!("No progress for {duration}."),
            format!("{} continued", holder.map_or("the leader".into(), |it| it.to_string())),
        ),
    };
    let summary = match describe_faults(&downtime.faults, setup) {
        Some(cause) if downtime.faults.len() == 1 && downtime.successor.is_some() => {
            format!("{cause}, and {end}.")
        }
        Some(cause) => format!("{cause}. Then {end}."),
        None => format!("Then {end}."),
    };
    let age = downtime.lease_age.filter(|_| downtime.successor.is_some()).map(describe_lease_age);
    (title, summary + &age.unwrap_or_default())
}

/// Returns the verdict's title and first sentence for a leader election without downtime.
fn describe_continuous_leadership(
    first: ClientId,
    term: TermOutcome,
    service: ServiceKind,
) -> (String, String) {
    let summary = match term {
        TermOutcome::Ended { termination: end, successor } => {
            let end = end.map_or("lost the lock", termination_verb);
            return (
                format!("Client {successor} took over."),
                format!("Before that, {first} {end}."),
            );
        }
        TermOutcome::Paused => format!("Client {first} was temporarily stalled."),
        TermOutcome::Outage { duration, lease_expired } => format!(
            "{} was unavailable for {}, and {first} kept working{}.",
            capitalize_article(backend_name(service)),
            format_duration(duration),
            if lease_expired { ", even after its lease had expired" } else { "" }
        ),
        TermOutcome::Undisturbed => {
            "Nothing interrupted its work, and no other client became leader.".into()
        }
    };
    (format!("Client {first} remains leader."), summary)
}
