//! The verdict's title and reason for each kind of violation. Sentences that are meant to be
//! appended to the reason start with a space.

use locksim_analysis::Run;
use locksim_analysis::explanation::{
    DuplicateAcquisition, Evidence, LeaseAge, NearMissReason, ObservedCause, OverwriteCause,
    StepdownEffect, StuckReason, ViolationReport,
};
use locksim_analysis::run::{ClientAttempt, StaleHolder, Tenure};
use locksim_model::event::LockEndReason;
use locksim_model::{OutcomeClass, Setup, StorageCheckKind, WorkloadKind};

use super::causes::{describe_causes_capitalized, sentence_case, unchecked_renewal_clause};
use super::{clients_subject, writes_subject};
use crate::text::facts::property_clause;
use crate::text::names::{capitalize, join_clients, service_name};
use crate::text::phrases::{
    format_approx, format_duration, format_times, join_possessives, never_acquires_clause,
    spell_number,
};

/// Returns the headline for a violation, without a final period.
pub fn title(run: &Run, ViolationReport { finding, evidence, .. }: &ViolationReport) -> String {
    let (victims, workload, outcome) =
        (&finding.affected_clients, run.workload(), &run.trace.outcome);
    let subject = clients_subject(victims);
    match *evidence {
        Evidence::LostUpdate { ref lost, .. } => {
            format!("{} lost", writes_subject(lost, "is", "are"))
        }
        Evidence::WorkOverlap(ref overlap) => {
            let overlapping = match workload.is_scheduled() {
                true => format!("{} jobs", join_possessives(&overlap.clients)),
                false => format!("Leaders {}", join_clients(&overlap.clients)),
            };
            format!("{overlapping} overlapped for {}", format_approx(overlap.span.duration()))
        }
        Evidence::LeaseOverlap if run.stale_holder().is_some() => {
            format!("{subject} both believed they held the lock")
        }
        Evidence::LeaseOverlap => format!("{subject} held the lock at the same time"),
        Evidence::LateWrite(_) if workload.is_scheduled() => {
            format!("{subject} sent an email without the lock")
        }
        Evidence::LateWrite(_)
            if outcome.class() == OutcomeClass::AtRisk && outcome.lease_overlap.is_zero() =>
        {
            "Nothing is lost, but only by luck".into()
        }
        Evidence::LateWrite(_) => format!("{subject} wrote late"),
        Evidence::Duplicate { deliveries: count, .. } => {
            format!("The email is sent {}", format_times(count))
        }

        Evidence::MissedJob { blocking_tenure: Some(tenure), blocking_job_done: true, .. } => {
            format!("No other job starts for {}", format_approx(tenure.span.duration()))
        }
        Evidence::MissedJob { consecutive, .. } => {
            format!(
                "The job did not run for {}",
                format_duration(
                    run.setup().workload.period().unwrap_or_default() * consecutive as u64
                )
            )
        }
        Evidence::Stepdown { were_healthy: false, .. } => {
            format!("{subject} stepped down before losing the lock")
        }
        Evidence::Stepdown { .. } => format!("{subject} stepped down while healthy"),
        Evidence::Stuck(_) => match workload {
            WorkloadKind::Cron => "The job never runs again".into(),
            WorkloadKind::Leader => "No leader can make progress".into(),
            WorkloadKind::Update if victims.is_empty() => "Nothing is written".into(),
            WorkloadKind::Update => never_acquires_clause(run, victims),
        },
        Evidence::None => capitalize(property_clause(finding.property)),
    }
}

/// Describes the causes of a violation and how they led to it.
pub fn reason(run: &Run, report: &ViolationReport) -> String {
    let service = service_name(run.setup().service.kind());
    let expired = run
        .tenures
        .iter()
        .find(|tenure| tenure.end_reason == Some(LockEndReason::Expired))
        .map(|tenure| tenure.client);
    let affects_holder = |cause: &ObservedCause| match cause {
        ObservedCause::Fault(fault, _) => fault.target.client() == expired,
        _ => true,
    };
    let lease = match (report.outlasts_lease, format_duration(run.setup().granted_lease())) {
        (true, lease)
            if expired.is_some() && report.attribution.observed.iter().all(affects_holder) =>
        {
            format!(", so the {lease} lease expired")
        }
        (true, lease) => format!(". The lease was {lease}"),
        (false, _) => String::new(),
    };
    let details = match report.evidence {
        Evidence::LostUpdate { ref restored, overwrite, .. } => {
            let details = describe_passed_check(run)
                + &overwrite.map(|it| describe_overwrite(run, it)).unwrap_or_default();
            match restored.as_slice() {
                [] => details,
                restored => format!(
                    "{details} {} also overwritten, but a later write restored the data.",
                    writes_subject(restored, "was", "were")
                ),
            }
        }
        Evidence::WorkOverlap(_) if run.workload().is_scheduled() => String::new(),
        Evidence::LeaseOverlap | Evidence::WorkOverlap(_) => {
            describe_stale_holder(run, &report.evidence) + " Nothing was lost this time."
        }
        Evidence::LateWrite(_) if run.workload().is_scheduled() => {
            " No other client sent it this time.".into()
        }
        Evidence::LateWrite(near_miss) => {
            let mitigation = match near_miss {
                NearMissReason::LockDelay => format!("{service} had not granted the lock again"),
                NearMissReason::ReadLatestData => "had read the latest data".into(),
            };
            let subject = clients_subject(&report.finding.affected_clients);
            format!(" {subject} wrote late, but {mitigation}.")
        }
        Evidence::Duplicate { reacquisition, .. } => {
            reacquisition.map(|it| describe_duplicate(it, run.setup())).unwrap_or_default()
        }
        Evidence::MissedJob { blocking_tenure, consecutive, blocking_job_done, recurs, .. } => {
            describe_missed_jobs(
                run,
                blocking_tenure.filter(|_| !blocking_job_done),
                consecutive,
                recurs,
            )
        }
        Evidence::Stuck(reason) => match run.trace.outcome.dropped.first() {
            Some(client) => match run.setup().profile().max_attempts() {
                _ if run.setup().profile().max_wait().is_some() => {
                    format!(" Client {client} gave up waiting for the lock.")
                }
                Some(attempts) => {
                    format!(" Client {client} stopped waiting after {}.", format_attempts(attempts))
                }
                None => format!(" Client {client} lost its place in the queue."),
            },
            None => reason.map(describe_stuck_lock).unwrap_or_default(),
        },
        Evidence::Stepdown { .. } | Evidence::None => String::new(),
    };
    let causes = describe_causes_capitalized(&report.attribution, &run.resolved);
    let age = report.lease_age.map(describe_lease_age).unwrap_or_default();
    format!("{causes}{lease}.{age}{details}")
}

/// Explains how a fault that is shorter than the lease could make it expire.
pub fn describe_lease_age(LeaseAge { client, age, was_renewed }: LeaseAge) -> String {
    format!(
        " When the fault began, {client}’s {} was already {} old.",
        if was_renewed { "last renewal" } else { "lease" },
        format_approx(age)
    )
}

/// Returns a sentence on when a client lost the lock that it still believed it held. Returns an
/// empty string if `evidence` is not about such a client.
pub fn describe_stale_holder(run: &Run, evidence: &Evidence) -> String {
    match (evidence, run.stale_holder()) {
        (Evidence::LeaseOverlap, Some(StaleHolder { client, successor, gap }))
            if !gap.is_zero() =>
        {
            let gap = format_approx(gap);
            format!(" Client {client} had lost the lock {gap} before {successor} acquired it.")
        }
        _ => String::new(),
    }
}

/// Returns a sentence on whether stepping down was worth it for the leader. Returns an empty string
/// if the violation is not a step-down.
pub fn describe_stepdown_tradeoff(report: &ViolationReport) -> &'static str {
    let Evidence::Stepdown { effect, .. } = report.evidence else { return "" };
    match effect {
        StepdownEffect::Unnecessary => {
            " Continuing would have been safe this time, but a leader cannot know that."
        }
        StepdownEffect::Insufficient => "",
        StepdownEffect::TooLate => {
            " The leader stepped down only after its lease had expired, too late to be safe."
        }
        StepdownEffect::PreservedSafety => " Stepping down trades availability for safety.",
    }
}

/// Explains why no client can make progress.
pub fn describe_stuck_lock(reason: StuckReason) -> String {
    match reason {
        StuckReason::HeldByPool => " The lock is held until the pool closes its connection.".into(),
        StuckReason::Leaked(client) => {
            format!(" {client}’s library holds the lock for as long as {client} is running.")
        }
        StuckReason::NoCandidates => {
            " A leader that steps down does not campaign again, so no candidate is left.".into()
        }
        StuckReason::NoExpiry(client) => format!(" {client}’s lock never expires."),
        StuckReason::RenewedWhileHung(client) => {
            format!(" {client}’s library keeps renewing the lease.")
        }
    }
}

/// Returns a sentence saying that a client passed its lease check, yet lost the lock before it sent
/// its write. Returns an empty string if that did not happen.
fn describe_passed_check(run: &Run) -> String {
    let is_late = |it: &&ClientAttempt| {
        it.lock_lost_at.zip(it.write_sent_at).is_some_and(|(lost, sent)| sent > lost)
    };
    let client = run.attempts().filter(is_late).find(|it| !it.lease_checks.is_empty());
    client
        .map(|it| format!(" Client {} had checked its lease and found it valid.", it.id))
        .unwrap_or_default()
}

fn describe_overwrite(run: &Run, overwrite: OverwriteCause) -> String {
    match overwrite {
        OverwriteCause::BothTokensAccepted {
            replaced: (victim, old),
            replacing: (writer, new),
        } if old == new => {
            format!(" Clients {victim} and {writer} received the same token ({new}).")
        }
        OverwriteCause::BothTokensAccepted {
            replaced: (victim, old),
            replacing: (writer, new),
        } => format!(
            " Client {writer} read before {victim} wrote. Storage had not seen token {new} yet, so it \
             accepted {old}."
        ),
        OverwriteCause::StaleLeader(client, duration) => format!(
            " Client {client} acted as leader for another {} after resuming, because its library \
             retries until its deadline.",
            format_approx(duration)
        ),
        OverwriteCause::StaleRead { writer, replaced, renewal } => {
            let stale_read = match run.lease_overlap {
                Some(_) => String::new(),
                None if replaced == writer => format!(" Client {writer} wrote back a stale copy."),
                None => format!(" Client {writer} read the file before {replaced} wrote."),
            };
            let renewal = renewal
                .map(|it| format!(" {}.", sentence_case(unchecked_renewal_clause(it), false)));
            stale_read + &describe_quorum(run).or(renewal).unwrap_or_default()
        }
    }
}

/// Says how many servers the first holder locked. If it locked all of them, says how many form a
/// majority instead. Returns `None` if there is only one server.
fn describe_quorum(run: &Run) -> Option<String> {
    let all = run.multi_server_count()?;
    Some(match run.tenures.first().filter(|tenure| tenure.server_count < all) {
        Some(tenure) => format!(
            " Client {} held only {} of {} servers.",
            tenure.client,
            spell_number(tenure.server_count),
            spell_number(all)
        ),
        None => format!(
            " Redlock uses {} Redis servers, and {} are enough to hold the lock.",
            spell_number(all),
            spell_number(run.setup().profile().majority().into())
        ),
    })
}

fn describe_duplicate(
    DuplicateAcquisition { first_tenure, expired_by_clock_skew, was_working, second_sender }: DuplicateAcquisition,
    setup: &Setup,
) -> String {
    let (id, duration) = (first_tenure.client, format_approx(first_tenure.span.duration()));
    let lock_end = match first_tenure.end_reason {
        Some(LockEndReason::ConnectionReused) => {
            return format!(" Client {second_sender} acquired the lock on the same connection.");
        }
        Some(LockEndReason::Released) => format!("Client {id} released the lock after {duration}"),
        _ if expired_by_clock_skew => format!("{id}’s lock only appeared to have expired"),
        Some(LockEndReason::Expired) if was_working => {
            format!("{id}’s lease expired before {id} finished")
        }
        _ => format!("Client {id} lost the lock after {duration}"),
    };
    let tokens = if setup.check.kind() == StorageCheckKind::Fencing {
        " Both tokens were valid."
    } else {
        ""
    };
    let acquisition = match setup.profile().max_wait() {
        Some(_) => "then acquired it",
        None => "found the lock free",
    };
    format!(" {lock_end}, and {second_sender} {acquisition}.{tokens}")
}

fn describe_missed_jobs(
    run: &Run,
    blocker: Option<Tenure>,
    consecutive: usize,
    recurs: bool,
) -> String {
    let blocker = blocker.map(|tenure| {
        format!(" {}’s lock was held for {}.", tenure.client, format_approx(tenure.span.duration()))
    });

    let count = match consecutive {
        1 => "One job was".into(),
        many => format!("{} jobs in a row were", capitalize(&spell_number(many))),
    };
    let others = match run.trace.outcome.missed as usize > consecutive {
        _ if recurs => ", and this keeps happening",
        true => ". Others were missed too",
        false => "",
    };
    format!("{} {count} missed{others}.", blocker.unwrap_or_default())
}

fn format_attempts(attempts: u32) -> String {
    if attempts == 1 { "one attempt".into() } else { format!("{attempts} attempts") }
}
