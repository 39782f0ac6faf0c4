//! Title and reason for a run without harm.

use locksim_analysis::Run;
use locksim_analysis::explanation::{
    Downtime, Leadership, RetryOutcome, SafeOutcome, SafetyReason, TermOutcome, Termination,
};
use locksim_analysis::run::RejectedWrite;
use locksim_model::{
    AbortReason, ClientId, Duration, LockEndReason, RejectReason, ServiceKind, Setup,
};

use super::downtime::{describe_faults, describe_protocol_delays, explain_downtime};
use super::{VerdictText, data_subject};
use crate::text::names::{join_clients, policy_name, service_name};
use crate::text::phrases::{format_approx, format_duration, spell_number};

const NOTHING_LOST: &str = "Nothing is lost.";

pub fn verdict_text(run: &Run, harmless: SafeOutcome, downtime: Option<&Downtime>) -> VerdictText {
    let reason = match harmless {
        SafeOutcome::JobsDone { deduplicated, sent_without_lock, skipped } => {
            return jobs_verdict(deduplicated, sent_without_lock, skipped);
        }
        SafeOutcome::SingleLeader(leadership) => {
            return leadership_verdict(leadership, run.setup(), downtime);
        }
        SafeOutcome::WriteRejected { rejection, reader, retry, wrote_later } => {
            let title = match rejection.is_late || retry != RetryOutcome::NotRetried {
                true => safe_data_title(run),
                false => {
                    format!("{} {} has to try again.", safe_data_title(run), rejection.write.client)
                }
            };
            let all = match run.rejected_writes.len() {
                1 => String::new(),
                many => format!(" In all, {} writes were refused.", spell_number(many)),
            };
            return VerdictText::new(
                title,
                describe_rejection(rejection, reader, retry, wrote_later) + &all,
            );
        }
        SafeOutcome::Aborted { client, reason: why, lease_remaining, retry } => {
            return VerdictText::new(
                safe_data_title(run),
                describe_abort(client, why, lease_remaining, retry, run.setup().service.kind()),
            );
        }
        SafeOutcome::NothingToReject { late_writer } => {
            let late = late_writer.map(|it| format!("{it} wrote late, but on the newest data. "));
            let check = policy_name(run.setup().check.kind());
            format!("{}The check of {check} protects the data.", late.unwrap_or_default())
        }
        SafeOutcome::WaitedAfterCrash { waiter, duration } => {
            let why = downtime.map(|it| explain_downtime(it, run.setup(), &[])).unwrap_or_default();
            return VerdictText::new(
                NOTHING_LOST,
                format!("{waiter} had to wait for {}.{why}", format_approx(duration)),
            );
        }
        SafeOutcome::Crashed { client, has_written: true } => {
            format!("{client} crashed, but its data is saved.")
        }
        SafeOutcome::Crashed { client, has_written: false } => {
            format!("{client} did not get to write.")
        }
        SafeOutcome::TerminatedBeforeWrite(client, it) => {
            format!("{client} {}, and saved nothing.", failure_verb(it))
        }
        SafeOutcome::Completed { all_written, reason: calm } => {
            describe_safe_run(run.setup(), all_written, calm)
        }
    };
    // A wait for a client that is only frozen is no news.
    let wait = downtime
        .filter(|it| {
            !it.causes.is_empty()
                || it.awaited_lock_end.is_some_and(|why| why != LockEndReason::Released)
        })
        .map(|it| {
            format!(
                " Nobody worked for {}.{}",
                format_approx(it.duration),
                explain_downtime(it, run.setup(), &[])
            )
        });
    VerdictText::new(NOTHING_LOST, reason + &wait.unwrap_or_default())
}

fn safe_data_title(run: &Run) -> String {
    run.accepted_writes
        .last()
        .map_or(NOTHING_LOST.into(), |last| format!("{} is safe.", data_subject(&last.authors)))
}

fn retry_clause(sequel: RetryOutcome) -> String {
    match sequel {
        RetryOutcome::NotRetried => "has to start over".into(),
        RetryOutcome::Succeeded => "began again".into(),
        RetryOutcome::Failed(attempts) => {
            format!("saved nothing in {} attempts", spell_number(attempts))
        }
    }
}

fn failure_verb(fate: Termination) -> &'static str {
    match fate {
        Termination::Hung => "hung",
        Termination::Crashed => "crashed",
        Termination::ShutDown => "was shut down",
    }
}

fn describe_rejection(
    refusal: RejectedWrite,
    reader: Option<ClientId>,
    sequel: RetryOutcome,
    has_saved_later: bool,
) -> String {
    let (client, then) = (refusal.write.client, retry_clause(sequel));
    let since = match (refusal.reason, refusal.write.token) {
        (RejectReason::StaleToken { highest }, Some(token)) if refusal.is_late => {
            return match reader {
                Some(reader) => format!(
                    "{reader} sent token {highest} with its read. So {token} came too late, and {client} {then}."
                ),
                None => format!(
                    "Each new holder gets a higher number, its fencing token. {token} came too late, \
                     so {client} {then}."
                ),
            };
        }
        (RejectReason::StaleToken { highest }, _) => format!("it had seen token {highest}"),
        (RejectReason::VersionMismatch { .. }, _) => format!("{client} had read an older version"),
        (RejectReason::LockValueMismatch { .. }, _) => "another client had read since".into(),
        (RejectReason::Duplicate, _) => "it had seen its key".into(),
        (RejectReason::InvalidSequencer | RejectReason::TransactionAborted, _) => {
            format!("{client}’s lock was gone")
        }
    };
    let late = if refusal.is_late { "late " } else { "" };
    let then = match sequel {
        _ if has_saved_later => format!(" {client} began again, and saved."),
        RetryOutcome::NotRetried => String::new(),
        RetryOutcome::Succeeded | RetryOutcome::Failed(_) => format!(" {client} {then}."),
    };
    format!("The storage refused {client}’s {late}write: {since}.{then}")
}

fn describe_abort(
    client: ClientId,
    why: AbortReason,
    left: Option<Duration>,
    sequel: RetryOutcome,
    service: ServiceKind,
) -> String {
    let what = match why {
        AbortReason::StorageTimeout if sequel == RetryOutcome::NotRetried => {
            return format!("{client} got no answer, and has to look at what is saved.");
        }
        AbortReason::StorageTimeout => "got no answer from the storage".into(),
        AbortReason::SessionSuspended => {
            let left = left.map(|left| format!(" with {} of its lease left", format_approx(left)));
            format!("was disconnected from {}{}", service_name(service), left.unwrap_or_default())
        }
        AbortReason::AttemptsExhausted => "had no tries left".into(),
        AbortReason::SessionEnded => "lost its place in the queue".into(),
        AbortReason::LeaseCheckFailed | AbortReason::LockLost if left.is_none() => {
            "saw that its lease was over".into()
        }
        AbortReason::LeaseCheckFailed | AbortReason::LockLost | AbortReason::SteppedDown => {
            "took its lock for lost".into()
        }
    };
    format!("{client} {what}, and {}.", retry_clause(sequel))
}

fn describe_safe_run(setup: &Setup, are_all_saved: bool, calm: SafetyReason) -> String {
    const RESUMED_IN_TIME: &str = "A woke up while the lock was still its own.";
    const SLOW_WRITE_IN_TIME: &str = "The slow write came while its sender still had the lock.";
    let (all, service): (Vec<ClientId>, _) =
        (setup.client_ids().collect(), service_name(setup.service.kind()));
    let saved = match all.len() {
        _ if !are_all_saved => String::new(),
        2 => "Both are saved. ".into(),
        many => format!("All {} are saved. ", spell_number(many)),
    };
    let why = match calm {
        SafetyReason::PoolReusedConnection => {
            "That was luck: the pool chooses the connections. Try another seed.".into()
        }
        SafetyReason::NoLateWrite { client, had_written: true } => {
            format!("{client} lost the lock, but only after it had saved.")
        }
        SafetyReason::NoLateWrite { client, had_written: false } => {
            format!("{client} lost the lock, but each write was based on the newest data.")
        }
        SafetyReason::ResumedInTime { has_slow_write: true } => {
            format!("{RESUMED_IN_TIME} {SLOW_WRITE_IN_TIME}")
        }
        SafetyReason::ResumedInTime { has_slow_write: false } => RESUMED_IN_TIME.into(),
        SafetyReason::SlowWrite => SLOW_WRITE_IN_TIME.into(),
        SafetyReason::NoTakeover => {
            format!("A’s lease ran out, but {service} gave the lock to nobody else.")
        }
        SafetyReason::Renewed => "A renewed its lease in time.".into(),
        SafetyReason::Partitioned => "A kept the lock while it was cut off.".into(),
        SafetyReason::ServiceFault => format!("{service} kept the lock through it."),
        SafetyReason::NoFault => format!("{} took turns.", join_clients(&all)),
    };
    saved + &why
}

fn jobs_verdict(
    dropped: Option<ClientId>,
    unlocked: Option<ClientId>,
    skipped: Option<ClientId>,
) -> VerdictText {
    let reason = match (dropped, skipped) {
        (Some(client), _) => {
            format!("{client} did the job too, but the receiver dropped its e-mail.")
        }
        (None, _) if let Some(client) = unlocked => {
            format!("{client} lost the lock during its job, and sent the e-mail without it.")
        }
        (None, Some(client)) => format!("{client} did not get the lock, and skipped the job."),
        (None, None) => "In each period, only one e-mail went through.".into(),
    };
    VerdictText::new("Each e-mail arrives once.", reason)
}

fn leadership_verdict(
    Leadership { first_leader, term, rejected_client }: Leadership,
    setup: &Setup,
    downtime: Option<&Downtime>,
) -> VerdictText {
    let (title, what) = match downtime {
        Some(downtime) => describe_leader_gap(downtime, setup),
        None => describe_continuous_leadership(first_leader, term, setup.service.kind()),
    };
    let why = downtime.map(|it| describe_protocol_delays(it, setup, &[])).unwrap_or_default();
    let change = match term {
        TermOutcome::Ended { termination: end, successor }
            if downtime.is_some_and(|it| it.successor.is_none()) =>
        {
            format!(
                " At another time, {first_leader} {}, and {successor} took over.",
                end.map_or("lost the lock", failure_verb)
            )
        }
        TermOutcome::Ended { .. }
        | TermOutcome::Paused
        | TermOutcome::Outage { .. }
        | TermOutcome::Undisturbed => String::new(),
    };
    let refused = rejected_client.map(|client| format!(" The storage refused {client}’s write."));
    VerdictText::new(
        title,
        format!("{what}{why}{change}{} {NOTHING_LOST}", refused.unwrap_or_default()),
    )
}

/// Title and first sentence for the longest time without work.
fn describe_leader_gap(downtime: &Downtime, setup: &Setup) -> (String, String) {
    let length = format_approx(downtime.duration);
    let (title, end) = match (downtime.successor, downtime.predecessor) {
        (Some(next), holder) if holder == Some(next) => {
            (format!("No leader for {length}."), format!("{next} got the lock again"))
        }
        (Some(next), _) => (format!("No leader for {length}."), format!("{next} took over")),
        (None, holder) => (
            format!("No work for {length}."),
            format!("{} went on", holder.map_or("the leader".into(), |it| it.to_string())),
        ),
    };
    let what = match describe_faults(&downtime.faults, setup) {
        Some(cause) if downtime.faults.len() == 1 && downtime.successor.is_some() => {
            format!("{cause}, and {end}.")
        }
        Some(cause) => format!("{cause}. Then {end}."),
        None => format!("Then {end}."),
    };
    (title, what)
}

/// The same where somebody has worked all the time.
fn describe_continuous_leadership(
    first: ClientId,
    term: TermOutcome,
    service: ServiceKind,
) -> (String, String) {
    let what = match term {
        TermOutcome::Ended { termination: end, successor } => {
            let end = end.map_or("lost the lock", failure_verb);
            return (format!("{successor} took over."), format!("Before that, {first} {end}."));
        }
        TermOutcome::Paused => format!("{first} stood still for a while."),
        TermOutcome::Outage { duration, lease_expired } => format!(
            "{} was down for {}, and {first} went on{}.",
            service_name(service),
            format_duration(duration),
            if lease_expired { ", even after its own lease was over" } else { "" }
        ),
        TermOutcome::Undisturbed => {
            "Nothing stopped its work, and nobody else began to lead.".into()
        }
    };
    (format!("{first} stays the leader."), what)
}
