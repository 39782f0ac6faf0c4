//! Tests each mechanism that an explanation can claim, by running again without it.

use locksim_analysis::explanation::{
    Disruption, Ending, ExpiryCause, LockEnd, NearMissReason, Protection, Rival, RivalAction,
    StepKind, StopReason, Takeover, TakeoverDelay,
};
use locksim_analysis::{Run, explain};
use locksim_model::event::{LockEndReason, RejectReason};
use locksim_model::protocol::ReleaseMode;
use locksim_model::{
    ClientId, Duration, FaultKind, ReleaseTiming, ServiceKind, StorageCheckKind, Time, WorkloadKind,
};
use locksim_params::{
    ClockAdjustment, Keyword, Params, PoolMode, Query, RenewalChoice, Scenario, ServiceOption,
    ShutdownMode,
};
use locksim_test_support::{A, B, query_string, seconds};

/// Faults that are much shorter than the lease, nearly as long, or longer, and each option that has
/// a mechanism of its own.
const SETTINGS: [&str; 13] = [
    "lease=10&pause=4",
    "lease=10&pause=4&hold=8&deadline=2",
    "lease=10&pause=9.5",
    "lease=10&pause=9.75",
    "lease=10&pause=10.1&storage=fencing",
    "lease=10&pause=14&lock-delay=15&keepalive=5&deadline=2",
    "lease=10&pause=50",
    "lease=10&pause=50&storage=fencing",
    "lease=10&pause=50&storage=conditional&shutdown=keep&retry=3000",
    "lease=10&pause=4&unlock=early&storage=idempotent",
    "lease=10&pause=8&work=8&clients=3&release=naive",
    "lease=none&pause=4&pool=transaction",
    "lease=10&pause=4&tries=3",
];

/// Returns a run for each service, workload, scenario and entry of [`SETTINGS`].
fn runs() -> Vec<Run> {
    let mut queries = Vec::new();
    for (service, workload) in ServiceKind::KEYWORDS
        .iter()
        .flat_map(|service| WorkloadKind::KEYWORDS.iter().map(move |workload| (service, workload)))
    {
        for scenario in Scenario::KEYWORDS {
            for settings in SETTINGS {
                queries.push(format!(
                    "service={service}&workload={workload}&scenario={scenario}&{settings}"
                ));
            }
        }
    }
    queries.iter().map(|query| Run::of(Query::parse(query).0.run())).collect()
}

/// A step of a run, and the run without the mechanism that the step names.
struct Trial<'a> {
    run: &'a Run,
    /// The time of the step.
    at: Time,
    changed: Run,
}

/// A mechanism, a change that removes it, and what the change must achieve if the claim is true.
struct Claim {
    name: &'static str,
    is_made_by: fn(&Run, &StepKind) -> bool,
    change: fn(&mut Params),
    holds: fn(&Trial) -> bool,
    min_hits: usize,
}

fn loses_lock(run: &Run) -> bool {
    run.tenures[0].end_reason.is_some_and(|reason| reason != LockEndReason::Released)
}

fn keeps_lock_longer(trial: &Trial) -> bool {
    !loses_lock(&trial.changed) || trial.changed.tenures[0].span.to > trial.at
}

fn lease_expires(trial: &Trial) -> bool {
    let holder = trial.changed.first_attempt(A);
    loses_lock(&trial.changed) || holder.lease_expired_at.is_some() || holder.aborted.is_some()
}

fn loses_update(trial: &Trial) -> bool {
    trial.changed.trace.outcome.lost_updates > 0
}

fn first_acquisition(run: &Run, client: ClientId) -> Time {
    let attempts = run.attempts().filter(|attempt| attempt.id == client);
    attempts.filter_map(|attempt| attempt.acquired_at).min().unwrap_or(Time::NEVER)
}

fn shortens_wait(trial: &Trial) -> bool {
    first_acquisition(&trial.changed, B) < first_acquisition(trial.run, B)
}

fn expiry_cause(step: &StepKind) -> Option<ExpiryCause> {
    if let StepKind::LockEnd(A, LockEnd::Expired { cause, .. }) = step {
        Some(*cause)
    } else {
        None
    }
}

fn takeover(step: &StepKind) -> Option<&Takeover> {
    if let StepKind::Rival(B, Rival::Takeover(takeover)) = step { Some(takeover) } else { None }
}

const LOCK_ENDS: &[Claim] = &[
    Claim {
        name: "the lease expired, so a longer one lasts longer",
        is_made_by: |_, step| expiry_cause(step).is_some(),
        change: |params| params.lease = seconds(200),
        holds: keeps_lock_longer,
        min_hits: 500,
    },
    Claim {
        name: "nothing renewed the lock, so renewals keep it",
        is_made_by: |_, step| {
            use ExpiryCause::{FaultPlusWork, NotRenewed, WriteInFlight};
            matches!(
                expiry_cause(step),
                Some(NotRenewed | FaultPlusWork { could_renew: true, .. } | WriteInFlight)
            )
        },
        change: |params| params.renew = RenewalChoice::On,
        holds: keeps_lock_longer,
        min_hits: 100,
    },
    Claim {
        name: "the work added to the pause, so the pause alone is harmless",
        is_made_by: |_, step| {
            matches!(expiry_cause(step), Some(ExpiryCause::FaultPlusWork { could_renew: true, .. }))
        },
        change: |params| params.work = Duration::ZERO,
        holds: keeps_lock_longer,
        min_hits: 5,
    },
    Claim {
        name: "the service waited for the lease, so a shorter one ends the lock sooner",
        is_made_by: |run, step| {
            // Consul grants no shorter lease.
            run.params().service != ServiceKind::Consul
                && !run.workload().is_scheduled()
                && run.params().lease == seconds(10)
                && expiry_cause(step) == Some(ExpiryCause::Dead)
        },
        change: |params| params.lease = seconds(4),
        holds: |trial| trial.changed.tenures[1].span.from < trial.run.tenures[1].span.from,
        min_hits: 100,
    },
    Claim {
        name: "a clock expired the lock, so the lock survives if that clock only runs fast",
        is_made_by: |_, step| match step {
            StepKind::LockEnd(_, LockEnd::KeyLost(key)) => key.fault.kind == FaultKind::ClockJump,
            _ => matches!(step, StepKind::LockEnd(_, LockEnd::ServerClock)),
        },
        change: |params| params.clock = ClockAdjustment::Slew,
        holds: keeps_lock_longer,
        min_hits: 30,
    },
    Claim {
        name: "the rival's clock expired the lock, so the database's clock keeps it",
        is_made_by: |_, step| matches!(step, StepKind::LockEnd(_, LockEnd::RivalClock(_))),
        change: |params| params.db_time = true,
        holds: keeps_lock_longer,
        min_hits: 15,
    },
    Claim {
        name: "replication was asynchronous, so the lock survives without a lag",
        is_made_by: |run, step| {
            run.setup().profile().has_lease()
                && matches!(step, StepKind::LockEnd(_, LockEnd::NotReplicated))
        },
        change: |params| params.lag = Duration::ZERO,
        holds: keeps_lock_longer,
        min_hits: 30,
    },
    Claim {
        name: "the holder reached a bare majority, so the lock survives with all servers",
        is_made_by: |_, step| matches!(step, StepKind::Disruption(_, Disruption::BareMajority)),
        change: |params| {
            let is_kept = |kind| kind != FaultKind::Partition;
            params.faults =
                params.faults.filter_map(|_, fault| is_kept(fault.kind).then_some(fault));
        },
        holds: keeps_lock_longer,
        min_hits: 30,
    },
    Claim {
        name: "keepalive ended the lock, so a longer timeout keeps it",
        is_made_by: |_, step| matches!(step, StepKind::LockEnd(_, LockEnd::KeepaliveTimeout)),
        change: |params| params.keepalive = seconds(600),
        holds: keeps_lock_longer,
        min_hits: 3,
    },
];

const PROTECTIONS: &[Claim] = &[
    Claim {
        name: "renewals kept the lock, so the lease expires without them",
        is_made_by: |run, step| {
            // Leaders renew whatever the setting is, and so does client A in the partition scenario.
            !run.workload().is_leader()
                && run.params().scenario != Scenario::Partition
                && matches!(
                    step,
                    StepKind::LockKept(A, Protection::Renewal)
                        | StepKind::LockStuck(A, Protection::Renewal)
                )
        },
        change: |params| params.renew = RenewalChoice::Off,
        holds: lease_expires,
        min_hits: 100,
    },
    Claim {
        name: "the lease outlasted the pause, so a shorter one expires",
        is_made_by: |run, step| {
            run.params().service != ServiceKind::Consul
                && matches!(
                    step,
                    StepKind::LockKept(A, Protection::LongerLease { kind: FaultKind::Pause, .. })
                )
        },
        change: |params| (params.lease, params.tick) = (seconds(3), seconds(1)),
        holds: lease_expires,
        min_hits: 50,
    },
    Claim {
        name: "a majority or a monotonic clock kept the lock, so Redis, which has neither, loses it",
        is_made_by: |run, step| {
            run.params().service != ServiceKind::ShedLock
                && matches!(
                    step,
                    StepKind::LockKept(A, Protection::Consensus | Protection::OtherClock)
                )
        },
        change: |params| (params.service, params.lease) = (ServiceKind::Redis, seconds(5)),
        holds: |trial| loses_lock(&trial.changed),
        min_hits: 200,
    },
    Claim {
        name: "ZooKeeper had not revoked the lock yet, so the write is late with a shorter tick",
        is_made_by: |run, step| {
            // The shortest tick is 0.1 s, so the write must be later than that.
            run.params().service == ServiceKind::ZooKeeper
                && run.params().pause > Duration::from_millis(9_500)
                && matches!(
                    step,
                    StepKind::LockKept(A, Protection::NotRevoked { covers_write: true, .. })
                )
        },
        change: |params| {
            (params.tick, params.max_session) = (Duration::from_millis(100), Some(seconds(60)))
        },
        holds: |trial| {
            trial.changed.trace.outcome.late_accepted + trial.changed.trace.outcome.rejected > 0
        },
        min_hits: 5,
    },
    Claim {
        name: "the minimum hold kept the lock, so it is released sooner without one",
        is_made_by: |_, step| matches!(step, StepKind::LockKept(A, Protection::MinimumHold)),
        change: |params| params.hold = Duration::ZERO,
        holds: |trial| trial.changed.tenures[0].span.to < trial.run.tenures[0].span.to,
        min_hits: 20,
    },
];

const OPTIONS: &[Claim] = &[
    Claim {
        name: "the release came before the commit, so no write is late if it comes after",
        is_made_by: |_, step| matches!(step, StepKind::LockEnd(A, LockEnd::ReleasedEarly)),
        change: |params| params.unlock = ReleaseTiming::AfterWriteConfirmed,
        holds: |trial| trial.changed.tenures[0].span.to > trial.at,
        min_hits: 50,
    },
    Claim {
        name: "a release did not check the owner, so no lock is deleted with the check",
        is_made_by: |_, step| matches!(step, StepKind::LockEnd(_, LockEnd::DeletedBy(_))),
        change: |params| params.release = ReleaseMode::Safe,
        holds: |trial| {
            let mut ends = trial.changed.tenures.iter().filter_map(|tenure| tenure.end_reason);
            !ends.any(|reason| matches!(reason, LockEndReason::Deleted { .. }))
        },
        min_hits: 2,
    },
    Claim {
        name: "the pool shared or kept the connection, so each lock is released without one",
        is_made_by: |run, step| {
            run.setup().faults.is_empty()
                && matches!(
                    step,
                    StepKind::LockEnd(_, LockEnd::ConnectionReused)
                        | StepKind::LockStuck(_, Protection::Pool)
                )
        },
        change: |params| params.pool = PoolMode::Session,
        holds: |trial| !loses_lock(&trial.changed) && !trial.changed.trace.outcome.is_stuck(),
        min_hits: 2,
    },
    Claim {
        name: "the lock never expired, so another client acquires one that does",
        is_made_by: |run, step| {
            !run.workload().is_leader()
                && matches!(step, StepKind::LockStuck(A, Protection::NoExpiry))
        },
        change: |params| params.lease = seconds(5),
        holds: shortens_wait,
        min_hits: 3,
    },
    Claim {
        name: "the holder exited without a release, so the lock ends sooner with one",
        is_made_by: |run, step| {
            run.params().scenario == Scenario::Stop
                && expiry_cause(step) == Some(ExpiryCause::NotReleased)
        },
        change: |params| params.shutdown = ShutdownMode::Release,
        holds: |trial| trial.changed.tenures[0].span.to < trial.at,
        min_hits: 20,
    },
    Claim {
        name: "the holder released the lock as it exited, so it lasts longer without that",
        is_made_by: |run, step| {
            run.setup().profile().expires()
                && matches!(step, StepKind::LockEnd(A, LockEnd::ReleasedAtShutdown))
        },
        change: |params| params.shutdown = ShutdownMode::Keep,
        holds: |trial| trial.changed.tenures[0].span.to > trial.at,
        min_hits: 100,
    },
    Claim {
        name: "the waiter polled slowly, so it acquires the lock sooner if it polls often",
        is_made_by: |run, step| {
            run.params().has_option(ServiceOption::Retry)
                && takeover(step).is_some_and(|next| next.delay == Some(TakeoverDelay::Polling))
        },
        change: |params| params.retry = Duration::from_millis(50),
        holds: shortens_wait,
        min_hits: 5,
    },
    Claim {
        name: "the waiter ran out of attempts, so it keeps asking without a limit",
        is_made_by: |_, step| matches!(step, StepKind::Rival(B, Rival::StopsPolling(_))),
        change: |params| params.tries = None,
        holds: |trial| trial.changed.trace.outcome.dropped.is_empty(),
        min_hits: 10,
    },
    Claim {
        name: "the receiver dropped an email, so it arrives twice without the key",
        is_made_by: |_, step| matches!(step, StepKind::Ending(_, Ending::Rejection(_, email)) if email.reason == RejectReason::Duplicate),
        change: |params| params.storage = StorageCheckKind::Unchecked,
        holds: |trial| trial.changed.trace.outcome.duplicates > 0,
        min_hits: 5,
    },
];

const OUTCOMES: &[Claim] = &[
    Claim {
        name: "storage rejected a stale copy, so a write is lost without the check",
        is_made_by: |run, step| match step {
            StepKind::Ending(_, Ending::Rejection(_, rejected))
                if rejected.write.period.is_none() =>
            {
                let mut earlier =
                    run.accepted_writes.iter().filter(|earlier| earlier.event < rejected.event);
                earlier.any(|accepted| accepted.version > rejected.write.base_version)
            }
            _ => false,
        },
        change: |params| params.storage = StorageCheckKind::Unchecked,
        holds: loses_update,
        min_hits: 80,
    },
    Claim {
        name: "storage checked nothing, so no write is lost with a check",
        is_made_by: |_, step| {
            matches!(step, StepKind::Ending(_, Ending::Overwrite { tokens: None, .. }))
        },
        change: |params| params.storage = StorageCheckKind::Conditional,
        holds: |trial| !loses_update(trial),
        min_hits: 200,
    },
    Claim {
        name: "storage had not seen the higher token, so fencing the reads saves the write",
        is_made_by: |_, step| {
            matches!(step, StepKind::Ending(_, Ending::Overwrite { tokens: Some(_), .. }))
        },
        change: |params| params.fence_reads = true,
        holds: |trial| !loses_update(trial),
        min_hits: 5,
    },
    Claim {
        name: "the lock-delay kept other clients out, so one acquires the lock earlier without it",
        is_made_by: |_, step| {
            matches!(step, StepKind::Ending(_, Ending::HarmlessWrite(_, NearMissReason::LockDelay)))
                || takeover(step).is_some_and(|next| next.delay == Some(TakeoverDelay::LockDelay))
        },
        change: |params| params.lock_delay = Some(Duration::ZERO),
        holds: shortens_wait,
        min_hits: 50,
    },
    Claim {
        name: "the second timer fired later, so the job runs once without the skew",
        is_made_by: |run, step| {
            // A pool can cause a duplicate by itself.
            !run.setup().profile().is_pooled()
                && takeover(step).is_some_and(|next| {
                    matches!(next.action, RivalAction::RepeatsJob { skew: Some(_), .. })
                })
        },
        change: |params| params.starts = params.starts.with(B, Duration::ZERO),
        holds: |trial| trial.changed.trace.outcome.duplicates == 0,
        min_hits: 50,
    },
    Claim {
        name: "the renewal deadline passed, so the leader stays longer with a longer one",
        is_made_by: |run, step| {
            run.params().deadline.is_some()
                && matches!(
                    step,
                    StepKind::Ending(
                        A,
                        Ending::Abort { reason: StopReason::RenewalDeadline, has_lock: true }
                    )
                )
        },
        change: |params| params.deadline = Some(seconds(6)),
        holds: |trial| trial.changed.first_attempt(A).hold_ended_at > trial.at,
        min_hits: 20,
    },
];

#[test]
fn every_claimed_mechanism_decides_its_step() {
    let runs = runs();
    let chains: Vec<_> = runs.iter().map(|run| explain(run).chain).collect();
    let mut failures = Vec::new();
    for claim in [LOCK_ENDS, PROTECTIONS, OPTIONS, OUTCOMES].into_iter().flatten() {
        let mut hits = 0;
        for (run, chain) in runs.iter().zip(&chains) {
            let is_claim = |kind| (claim.is_made_by)(run, kind);
            let Some(step) = chain.steps.iter().find(|step| is_claim(&step.kind)) else { continue };
            let changed = Run::of(&run.resolved.to_custom().edit(claim.change));
            hits += 1;
            if !(claim.holds)(&Trial { run, at: run.trace.events[step.event].at, changed }) {
                failures.push(format!("{}: {}", claim.name, query_string(run.params())));
            }
        }
        println!("{hits:5} hits: {}", claim.name);
        if hits < claim.min_hits {
            failures.push(format!("{}: only {hits} hits", claim.name));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
