//! Remedies for harms that the setup of the clients causes. Each is run before it is offered.

use super::next::{Action, Next};
use super::phrases::seconds;
use super::run::{NEVER, Run, ServiceFaultKind};
use crate::link::library::refusal;
use crate::link::{Params, Pool, Renewal};
use crate::sim::{ClientId, Duration, Ending, Fault, Outcome, OutcomeClass, Policy, Start, Unlock};

/// Suggested lengths are multiples of this.
const ROUND: Duration = Duration::from_secs(5);

/// A change in words, and the run with it.
type Candidate = (String, Params);

/// The first remedy that ends all harm, or else the first that makes it smaller.
pub fn of_client(run: &Run) -> Option<Next> {
    let (params, before) = (run.params, &run.trace.outcome);
    let has_outage = run.service_faults.iter().any(|fault| fault.kind == ServiceFaultKind::Outage);
    let (says, candidates) = match before.class() {
        OutcomeClass::Corrupted | OutcomeClass::AtRisk => (
            if params.unlock == Unlock::Early { "Commit first" } else { "Let only one in" },
            vec![commit_first(params)],
        ),
        OutcomeClass::Duplicated => ("Send it once", against_duplicates(run)),
        OutcomeClass::Stuck => ("Get the work going", against_standstill(run)),
        OutcomeClass::Interrupted if before.missed > 0 => {
            ("Miss fewer jobs", against_standstill(run))
        }
        OutcomeClass::Interrupted => (
            if has_outage { "Ride out this outage" } else { "Keep leading" },
            against_stepdowns(run),
        ),
        OutcomeClass::Safe if run.has_keepalive_timeout() => ("Wait less", Vec::new()),
        OutcomeClass::Incomplete | OutcomeClass::Protected | OutcomeClass::Safe => return None,
    };
    let tried = of_service(params)
        .into_iter()
        .chain(candidates)
        .filter(|(_, it)| *it != params && (*it).checked().is_some())
        .filter(|(_, it)| refusal(it).is_none() || refusal(&params).is_some())
        .map(|(how, it)| (how, it.settled(), Outcome::of(it.setup())));
    // With a longer period fewer jobs are missed, though the gap between two of them can grow.
    let gap = |params: &Params, outcome: &Outcome| params.every * u64::from(outcome.missed);
    let helpful = tried.filter(|(_, it, after)| {
        is_better(after, before) && (before.is_stuck() || gap(it, after) <= gap(&params, before))
    });
    let (how, remedy, _) = helpful.min_by_key(|(.., after)| after.class().is_harmful())?;
    Some(Next { says: says.into(), how, action: Action::Remedy(remedy) })
}

/// No lock brings back the job of a client that has died, so one missed job may be left.
fn is_better(after: &Outcome, before: &Outcome) -> bool {
    let is_quicker = after.class() == OutcomeClass::Safe && after.idle < before.idle;
    after.ending == Ending::Complete
        && after.class() >= OutcomeClass::Interrupted
        && (after.class() > before.class() || after.missed < before.missed || is_quicker)
}

/// Settings of the service that end a whole class of harms.
fn of_service(params: Params) -> Vec<Candidate> {
    let keepalive = Duration::from_secs(30);
    [
        (
            params.profile().is_pooled(),
            "take the lock on a connection of its own".into(),
            Params { pool: Pool::Session, ..params },
        ),
        (
            params.profile().goes_by_client_clocks(),
            "use the database’s clock".into(),
            Params { dbtime: true, ..params },
        ),
        (
            !params.profile().has_lease() && keepalive < params.keepalive,
            format!("let TCP keepalive give up after {}", seconds(keepalive)),
            Params { keepalive, ..params },
        ),
    ]
    .into_iter()
    .filter_map(|(applies, how, remedy)| applies.then_some((how, remedy)))
    .collect()
}

fn longest_work(run: &Run) -> Duration {
    run.params.work.max(run.setup().clients[ClientId::A].work)
}

fn with_lease(params: Params, lease: Duration) -> Candidate {
    // Some services have a minimum.
    let granted = Params { lease, ..params }.profile().granted_lease;
    let lease = lease.max(granted.finite().unwrap_or_default());
    (format!("use a lease of {}", seconds(lease)), Params { lease, ..params })
}

fn against_duplicates(run: &Run) -> Vec<Candidate> {
    let (setup, params) = (run.setup(), run.params);
    let hold = (setup.last_start().since(setup.first_start()) + ROUND).round_up(ROUND);
    let mut held =
        (format!("keep the lock for at least {}", seconds(hold)), Params { hold, ..params });
    if setup.granted_lease() < hold && !params.has_renewals() {
        held.0 += ", with a lease as long";
        held.1.lease = hold;
    }
    let others = [
        with_lease(params, (longest_work(run) * 2).round_up(ROUND).max(params.lease)),
        ("use an idempotency key".into(), Params { storage: Policy::Idempotent, ..params }),
    ];
    // A hold of a whole period would stand in the way of the next job.
    (hold < params.every).then_some(held).into_iter().chain(others).collect()
}

fn commit_first(params: Params) -> Candidate {
    ("release the lock after the commit".into(), Params { unlock: Unlock::Confirmed, ..params })
}

/// A lease that reaches into the next period costs that job too, so its margin gives way.
fn within_period(run: &Run, lease: Duration) -> Duration {
    let (work, every) = (longest_work(run), run.params.every);
    match !run.jobs.is_empty() && work < every && every <= lease {
        true => ((work + every) / 2).round_up(Duration::from_secs(1)),
        false => lease,
    }
}

fn against_standstill(run: &Run) -> Vec<Candidate> {
    let params = run.params;
    let lease = (longest_work(run) * 3 / 2 + (params.latency + params.jitter) * 8).round_up(ROUND);
    let every = (lease + params.hold).max(params.every);
    let mut candidates = vec![
        commit_first(params),
        with_lease(params, within_period(run, lease)),
        (
            "do not renew, so that the lease limits the work".into(),
            Params { renew: Renewal::Off, ..params },
        ),
        ("let clients begin again".into(), Params { retry_job: true, ..params }),
        ("drop the minimum hold".into(), Params { hold: Duration::ZERO, ..params }),
    ];
    // A longer period would also hide a lock that is stuck.
    if longest_work(run) >= params.every {
        candidates
            .push((format!("run it only every {}", seconds(every)), Params { every, ..params }));
    }
    candidates.extend(run.tries().find_map(|client| {
        let hang = client.hangs.last().filter(|hang| hang.to == NEVER)?;
        let kill = Fault::crash(client.id).starting(Start::At(hang.from + lease));
        let custom = run.params.as_custom();
        let how = format!("let a health check kill {} after {}", client.id, seconds(lease));
        Some((how, Params { faults: custom.faults.with(kill)?, ..custom }))
    }));
    candidates
}

fn against_stepdowns(run: &Run) -> Vec<Candidate> {
    let params = run.params;
    let trouble = run
        .setup()
        .faults
        .iter()
        .fold((params.latency + params.jitter) * 4, |sum, fault| sum + fault.length());
    // client-go tries only once per interval, and its default interval grows with the lease.
    let retry = match params.profile().is_timed_by_waiters() {
        true => params.interval.unwrap_or((trouble / 3).max(params.interval_for(params.lease))),
        false => Duration::ZERO,
    };
    let deadline = (trouble + retry.max(Duration::from_secs(1))).round_up(ROUND);
    let patient = Params { deadline: Some(deadline), ..params };
    // A leader has to give up before its lease ends, or two can lead at once.
    let lease = deadline + params.interval.unwrap_or(deadline / 2);
    let longer = match !params.profile().has_lease()
        || lease <= run.setup().granted_lease()
            && deadline + params.interval_for(params.lease) <= params.lease
    {
        true => (format!("use a deadline of {}", seconds(deadline)), patient),
        false => {
            let lease = lease.round_up(ROUND);
            (
                format!(
                    "deadline {}, lease {}: a slower takeover",
                    seconds(deadline),
                    seconds(lease)
                ),
                Params { lease, ..patient },
            )
        }
    };
    if longer.1.profile().granted_lease >= lease { vec![longer] } else { Vec::new() }
}
