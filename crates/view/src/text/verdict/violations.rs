//! Title and reason for each harm. A sentence that follows the causes begins with a space.

use locksim_analysis::Run;
use locksim_analysis::explanation::{
    DuplicateAcquisition, Evidence, NearMissReason, ObservedCause, OverwriteCause, StepdownEffect,
    StuckReason, ViolationReport,
};
use locksim_analysis::run::{ClientAttempt, Tenure};
use locksim_model::{LockEndReason, OutcomeClass, Setup, StorageCheckKind, WorkloadKind};

use super::causes::{describe_causes_capitalized, unchecked_renewal_clause};
use super::data_subject;
use crate::text::facts::property_clause;
use crate::text::names::{capitalize, join_clients, service_name};
use crate::text::phrases::{
    format_approx, format_duration, format_times, never_acquires_clause, spell_number,
};

/// What happened, without a full stop.
pub fn title(run: &Run, ViolationReport { finding, evidence, .. }: &ViolationReport) -> String {
    let (victims, workload, outcome) =
        (&finding.affected_clients, run.workload(), &run.trace.outcome);
    let who = join_clients(victims);
    match *evidence {
        Evidence::LostUpdate { ref lost, .. } => format!("{} is lost", data_subject(lost)),
        Evidence::WorkOverlap(ref overlap) => {
            let did = if workload.is_scheduled() { "ran the job" } else { "led" };
            format!(
                "{} {did} at once for {}",
                join_clients(&overlap.clients),
                format_approx(overlap.span.duration())
            )
        }
        Evidence::LeaseOverlap => format!("{who} had the lock at once"),
        Evidence::LateWrite(_) if workload.is_scheduled() => {
            format!("{who} sent an e-mail without the lock")
        }
        Evidence::LateWrite(_)
            if outcome.class() == OutcomeClass::AtRisk && outcome.lease_overlap.is_zero() =>
        {
            "Nothing is lost, by luck".into()
        }
        Evidence::LateWrite(_) => format!("{who} wrote late"),
        Evidence::Duplicate { deliveries: count, .. } => {
            format!("The e-mail is sent {}", format_times(count))
        }

        Evidence::MissedJob { blocking_tenure: Some(turn), blocking_job_done: true, .. } => {
            format!("No other job starts for {}", format_approx(turn.span.duration()))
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
            format!("{who} gave up before the lock was lost")
        }
        Evidence::Stepdown { .. } => {
            format!(
                "{who} gave up, though {} healthy",
                if victims.len() > 1 { "they were" } else { "it was" }
            )
        }
        Evidence::Stuck(_) => match workload {
            WorkloadKind::Cron => "The job never runs again".into(),
            WorkloadKind::Leader => "No leader works any more".into(),
            WorkloadKind::Update if victims.is_empty() => "Nothing is saved".into(),
            WorkloadKind::Update => never_acquires_clause(run, victims),
        },
        Evidence::None => capitalize(property_clause(finding.property)),
    }
}

/// The causes, and how they led to the harm.
pub fn reason(run: &Run, case: &ViolationReport) -> String {
    let service = service_name(run.setup().service.kind());
    let is_of_client = |it: &ObservedCause| !matches!(it, ObservedCause::Fault(fault, _) if fault.target.client().is_none());
    let lease = match (case.outlasts_lease, format_duration(run.setup().granted_lease())) {
        (true, lease) if case.attribution.observed.iter().all(is_of_client) => {
            format!(" on a lease of {lease}")
        }
        (true, lease) => format!(". The lease was {lease}"),
        (false, _) => String::new(),
    };
    let how = match case.evidence {
        Evidence::LostUpdate { ref restored, overwrite, .. } => {
            let how = describe_passed_check(run)
                + &overwrite.map(|it| describe_overwrite(run, it)).unwrap_or_default();
            match restored.as_slice() {
                [] => how,
                back => format!(
                    "{how} {} was overwritten too, but came back with a later write.",
                    data_subject(back)
                ),
            }
        }
        Evidence::WorkOverlap(_) if run.workload().is_scheduled() => String::new(),
        Evidence::LeaseOverlap | Evidence::WorkOverlap(_) => " Nothing was lost this time.".into(),
        Evidence::LateWrite(_) if run.workload().is_scheduled() => {
            " Nobody else sent it this time.".into()
        }
        Evidence::LateWrite(luck) => {
            let luck = match luck {
                NearMissReason::LockDelay => format!("{service} had let nobody else in"),
                NearMissReason::ReadLatestData => "on the newest data".into(),
            };
            format!(" {} wrote late, but {luck}.", join_clients(&case.finding.affected_clients))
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
        Evidence::Stuck(why) => match run.trace.outcome.dropped.first() {
            Some(client) => match run.setup().profile().max_attempts() {
                Some(tries) => {
                    format!(" {client} stopped waiting after {}.", format_attempts(tries))
                }
                None => format!(" {client} lost its place in the queue."),
            },
            None => why.map(describe_stuck_lock).unwrap_or_default(),
        },
        Evidence::Stepdown { .. } | Evidence::None => String::new(),
    };
    format!("{}{lease}.{how}", describe_causes_capitalized(&case.attribution, &run.resolved))
}

/// What a leader achieved by giving up. Empty for any other harm.
pub fn describe_stepdown_tradeoff(case: &ViolationReport) -> &'static str {
    let Evidence::Stepdown { effect, .. } = case.evidence else { return "" };
    match effect {
        StepdownEffect::Unnecessary => {
            " Holding on would have been safe this time, but a leader cannot know that."
        }
        StepdownEffect::Insufficient => "",
        StepdownEffect::TooLate => {
            " It stopped only after its lease was over, too late to be safe."
        }
        StepdownEffect::PreservedSafety => " Giving up is the price of safety.",
    }
}

/// Why the lock never becomes free.
pub fn describe_stuck_lock(stranded: StuckReason) -> String {
    match stranded {
        StuckReason::HeldByPool => " The lock stays until the pool closes its connection.".into(),
        StuckReason::Leaked(client) => {
            format!(" {client}’s library keeps the lock for as long as {client} lives.")
        }
        StuckReason::NoExpiry(client) => format!(" {client}’s lock never expires."),
        StuckReason::RenewedWhileHung(client) => {
            format!(" {client}’s library keeps renewing the lease.")
        }
    }
}

/// That a client which wrote without the lock had checked its lease, if one had.
fn describe_passed_check(run: &Run) -> String {
    let is_late = |it: &&ClientAttempt| {
        it.lock_lost_at.zip(it.write_sent_at).is_some_and(|(lost, sent)| sent > lost)
    };
    let client = run.attempts().filter(is_late).find(|it| !it.lease_checks.is_empty());
    client
        .map(|it| format!(" {} had checked its lease, and found it good.", it.id))
        .unwrap_or_default()
}

fn describe_overwrite(run: &Run, overwrite: OverwriteCause) -> String {
    match overwrite {
        OverwriteCause::BothTokensAccepted {
            replaced: (victim, old),
            replacing: (writer, new),
        } if old == new => {
            format!(" {victim} and {writer} got the same token, {new}.")
        }
        OverwriteCause::BothTokensAccepted {
            replaced: (victim, old),
            replacing: (writer, new),
        } => format!(
            " {writer} read before {victim} saved. The storage had not seen {new} yet, so it took {old}."
        ),
        OverwriteCause::StaleLeader(client, length) => format!(
            " {client} led for {} more after it woke: its library tries until its deadline.",
            format_approx(length)
        ),
        OverwriteCause::StaleRead { writer, replaced, renewal } => {
            let how = match run.lease_overlap {
                Some(_) => String::new(),
                None if replaced == writer => format!(" {writer} saved an old copy."),
                None => format!(" {writer} had read the file before {replaced} saved."),
            };
            let renewal = renewal.map(|it| format!(" {}.", unchecked_renewal_clause(it)));
            how + &describe_quorum(run).or(renewal).unwrap_or_default()
        }
    }
}

/// How many of several servers the first holder had, or how many are enough.
fn describe_quorum(run: &Run) -> Option<String> {
    let all = run.multi_server_count()?;
    Some(match run.tenures.first().filter(|turn| turn.server_count < all) {
        Some(turn) => format!(
            " {} had only {} of {} servers.",
            turn.client,
            spell_number(turn.server_count),
            spell_number(all)
        ),
        None => format!(
            " Redlock is {} Redis servers; {} are enough for the lock.",
            spell_number(all),
            spell_number(run.setup().profile().majority().into())
        ),
    })
}

fn describe_duplicate(
    DuplicateAcquisition { first_tenure, expired_by_clock_skew, was_working, second_sender }: DuplicateAcquisition,
    setup: &Setup,
) -> String {
    let (id, length) = (first_tenure.client, format_approx(first_tenure.span.duration()));
    let how = match first_tenure.end_reason {
        Some(LockEndReason::ConnectionReused) => {
            return format!(" {second_sender} got it on the same connection.");
        }
        Some(LockEndReason::Released) => format!("{id} released the lock after {length}"),
        _ if expired_by_clock_skew => format!("{id}’s lock only looked expired"),
        Some(LockEndReason::Expired) if was_working => {
            format!("{id}’s lease ended before {id} was done")
        }
        _ => format!("{id}’s lock ended after {length}"),
    };
    let tokens = if setup.check.kind() == StorageCheckKind::Fencing {
        " Both tokens were valid."
    } else {
        ""
    };
    format!(" {how}, and {second_sender} found it free.{tokens}")
}

fn describe_missed_jobs(run: &Run, blocker: Option<Tenure>, row: usize, recurs: bool) -> String {
    let blocker = blocker.map(|turn| {
        format!(" {}’s lock stayed for {}.", turn.client, format_approx(turn.span.duration()))
    });

    let count = match row {
        1 => "One job was".into(),
        many => format!("{} jobs in a row were", capitalize(&spell_number(many))),
    };
    let again = match run.trace.outcome.missed as usize > row {
        _ if recurs => ". Jobs are missed again and again",
        true => ", and others too",
        false => "",
    };
    format!("{} {count} missed{again}.", blocker.unwrap_or_default())
}

fn format_attempts(tries: u32) -> String {
    if tries == 1 { "one try".into() } else { format!("{tries} tries") }
}
