//! Tests that the explanation of any run is well formed.

use locksim_analysis::explanation::{
    Chain, Ending, Explanation, LockEnd, LockHazard, Protection, Rival, SkipCause, Step, StepKind,
};
use locksim_analysis::{Run, explain, explain_within};
use locksim_model::engine::StepBudget;
use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::{EventKind, FaultKind, OutcomeClass};
use locksim_test_support::{
    any_setups, played_setups, query_string, resolve_query, restart_setups, sample, sweep,
};

#[test]
fn step_budget_never_produces_partial_explanation() {
    let mut exhausted = 0;
    for run in sample(any_setups())
        .take(sweep::input_count(1_000))
        .map(|params| Run::of(&params.resolve()))
    {
        let expected = explain(&run);
        for steps in [1, 30, 300, 3_000] {
            let budgeted = explain_within(&run, &StepBudget::of(steps));
            exhausted += usize::from(budgeted.is_none());
            assert!(
                budgeted.is_none_or(|it| it == expected),
                "{steps} {}",
                query_string(run.params())
            );
        }
    }
    assert!(exhausted > sweep::min_hits(1_000), "the budget was exhausted only {exhausted} times");
}

/// Returns whether a step points to an event of the kind that it describes, and concerns the step's client.
fn describes(run: &Run, step: &Step) -> bool {
    use EventKind as E;
    let (event, step, has_lease) =
        (run.trace.events[step.event], &step.kind, run.setup().profile().has_lease());
    let (kind, is_by) = (event.kind, |client| event.client() == Some(client));
    match *step {
        StepKind::Restart(client, process) => {
            is_by(client)
                && (kind == E::Restarted || process.is_brief && is_start_of(process.exit, kind))
        }
        StepKind::JobMissed(job) => run.jobs.iter().any(|own| own.period == job && own.is_missed),
        StepKind::Fault(observed)
        | StepKind::Complication(observed, _)
        | StepKind::Disruption(_, LockHazard::Fault { fault: observed, .. }) => {
            is_start_of(observed.fault.kind, kind)
        }
        StepKind::Disruption(holder, LockHazard::LongWork(_) | LockHazard::None(_)) => {
            is_by(holder) && matches!(kind, E::Acquired { .. })
        }
        StepKind::Disruption(holder, LockHazard::BareMajority) => {
            is_by(holder) && matches!(kind, E::Partitioned { server: Some(_), .. })
        }
        StepKind::Disruption(client, LockHazard::RestoredLock) => {
            kind == E::StaleLockRestored { client }
        }
        StepKind::LockEnd(holder, end) => {
            matches!(kind, E::LockEnded { client, reason } if client == holder && ends_by(end, reason))
        }
        // A lease that has expired before a pause is told with that pause.
        StepKind::LockKept(holder, Protection::NotRevoked { .. })
            if matches!(kind, E::Paused { .. }) =>
        {
            let expired_at = run.attempt_at(holder, event.at).lease_expired_at;
            is_by(holder) && expired_at.is_some_and(|at| at < event.at)
        }
        StepKind::LockKept(holder, protection) | StepKind::LockStuck(holder, protection) => {
            shows(protection, kind)
                && event.client().is_none_or(|client| {
                    client == holder || matches!(kind, E::ClientClockChanged { .. })
                })
        }
        StepKind::Rival(client, ref rival) => match (rival, kind) {
            (Rival::Takeover(_), E::WriteAccepted { write, .. }) => write.client == client,
            (Rival::UnusedGrant { .. }, E::Granted { client: granted, .. }) => granted == client,
            (
                Rival::AwaitsRelease { .. } | Rival::Takeover(_) | Rival::LeadsAgain { .. },
                E::Acquired { .. },
            )
            | (Rival::Skips { .. }, E::JobSkipped { .. })
            | (Rival::StopsPolling(..), E::Aborted { reason: AbortReason::AttemptsExhausted })
            | (Rival::StopsAtError, E::Aborted { reason: AbortReason::RequestFailed })
            | (Rival::LosesSession { .. }, E::Aborted { reason: AbortReason::SessionEnded })
            | (Rival::Skips { blocker: Some(SkipCause::Denied(_)), .. }, E::LockRequested)
            | (Rival::WaitsForever, E::LockRequested) => is_by(client),
            _ => false,
        },
        StepKind::Ending(client, ending) => match (ending, kind) {
            (Ending::Overwrite { .. }, E::WriteAccepted { write, version }) => {
                write.client == client && write.base_version.next() < version
            }
            (
                Ending::Duplicate(_)
                | Ending::Completes(_)
                | Ending::ArrivesInTime
                | Ending::HarmlessWrite(..),
                E::WriteAccepted { write, .. },
            )
            | (Ending::Rejection(..), E::WriteRejected { write, .. }) => write.client == client,
            (Ending::Recovers, _) if !has_lease => {
                shows(Protection::LongerLease { kind: FaultKind::Outage, renews: true }, kind)
            }
            (Ending::Reacquires(_), E::Granted { client: granted, .. }) => granted == client,
            (Ending::KeepsWorking { .. }, E::Resumed | E::WriteSent { .. } | E::Aborted { .. })
            | (Ending::Recovers, E::Renewed { .. })
            | (Ending::Abort { .. }, E::Aborted { .. }) => is_by(client),
            _ => false,
        },
    }
}

fn is_start_of(fault: FaultKind, kind: EventKind) -> bool {
    use EventKind as E;
    match fault {
        FaultKind::Pause => matches!(kind, E::Paused { .. }),
        FaultKind::Crash => kind == E::Crashed,
        FaultKind::Hang => kind == E::Hung,
        FaultKind::Shutdown => matches!(kind, E::ShutDown { .. }),
        FaultKind::ReleaseFailure => matches!(kind, E::ReleaseFailed { .. }),
        FaultKind::Delay => {
            matches!(kind, E::WriteSent { .. } | E::MessageDelayed { by: Some(_), .. })
        }
        FaultKind::MessageLoss => matches!(kind, E::MessageDelayed { by: None, .. }),
        FaultKind::Partition => matches!(kind, E::Partitioned { .. }),
        FaultKind::SplitBrain => {
            is_start_of(FaultKind::Partition, kind) || is_start_of(FaultKind::Failover, kind)
        }
        FaultKind::ClockJump | FaultKind::ClockRollback => matches!(
            kind,
            E::ServerClockJumped { .. }
                | E::ServerClockSlewed { .. }
                | E::ClientClockChanged { .. }
        ),
        FaultKind::Restart => matches!(kind, E::ServerDown { .. }),
        FaultKind::Failover => matches!(kind, E::LeaderLost | E::ReplicaPromoted { .. }),
        FaultKind::Outage
        | FaultKind::RefusingOutage
        | FaultKind::DroppingOutage
        | FaultKind::StateLossOutage => {
            matches!(kind, E::OutageBegan { .. })
        }
        FaultKind::Revoke => matches!(
            kind,
            E::LockEnded { .. }
                | E::WaiterRemoved { .. }
                | E::KeyRemoved { reason: LockEndReason::Revoked, .. }
        ),
    }
}

fn ends_by(end: LockEnd, reason: LockEndReason) -> bool {
    use LockEnd::*;
    use LockEndReason as R;
    match end {
        Expired { .. } | ExpiredAgain(_) | ServerClock | RivalClock(_) => reason == R::Expired,
        KeyLost(observed) if observed.fault.kind == FaultKind::ClockJump => reason == R::Expired,
        CopyExpired => [R::StateLost, R::Expired].contains(&reason),
        KeyLost(_) | NotReplicated | NotPersisted | ConnectionReset => reason == R::StateLost,
        Revoked(_) => reason == R::Revoked,
        ConnectionClosed | KeepaliveTimeout => reason == R::Disconnected,
        NodeFailed(_) => reason == R::NodeFailed,
        ConnectionReused => reason == R::ConnectionReused,
        DeletedBy(by) => reason == R::Deleted { by },
        Released(_)
        | ReleasedLate(_)
        | ReleasedEarly
        | ReleasedAtShutdown(_)
        | HoldOverByClock(_) => reason == R::Released,
    }
}

/// Returns whether an event can show a protection. One that is a property of the lock has no event
/// of its own, and shows at the end of what it withstands, or else at its start.
fn shows(protection: Protection, kind: EventKind) -> bool {
    use EventKind as E;
    let ends_fault = matches!(
        kind,
        E::Resumed
            | E::Restarted
            | E::HangEnded
            | E::PartitionHealed { .. }
            | E::OutageEnded
            | E::ServerUp
            | E::SplitBrainEnded { .. }
            | E::LeaderElected
            | E::WriteAccepted { .. }
            | E::WriteRejected { .. }
    );
    let starts = |fault| is_start_of(fault, kind);
    match protection {
        Protection::Undisturbed => matches!(kind, E::Granted { .. }),
        Protection::Leaked => {
            is_start_of(FaultKind::ReleaseFailure, kind) || shows(Protection::Pool, kind)
        }
        Protection::Renewal => matches!(kind, E::Renewed { .. }),
        Protection::RenewalDuring(_) => matches!(kind, E::Renewed { .. }) || ends_fault,
        Protection::NotRevoked { .. } => kind == E::LocalLeaseExpired,
        Protection::DoneInTime { .. } => matches!(kind, E::Releasing | E::ReleaseDeferred { .. }),
        Protection::MinimumHold => matches!(kind, E::ReleaseDeferred { .. }),
        Protection::LongerLease { .. } => ends_fault,
        Protection::NoExpiryWithoutLeader => matches!(kind, E::OutageEnded | E::OutageBegan { .. }),
        Protection::OtherClock
        | Protection::OwnClock
        | Protection::SlowContender
        | Protection::IdleContender(_)
        | Protection::SmallClockError
        | Protection::ServiceClock => starts(FaultKind::ClockJump),
        Protection::Consensus => matches!(kind, E::LeaderElected | E::LeaderLost),
        Protection::Replicated => {
            matches!(kind, E::ReplicaPromoted { .. })
        }
        Protection::Majority
        | Protection::Connection
        | Protection::Keepalive
        | Protection::Pool
        | Protection::NoExpiry
        | Protection::ReleaseLost(_) => {
            ends_fault
                || FaultKind::ALL.iter().copied().any(starts)
                || matches!(
                    kind,
                    E::Granted { .. } | E::StaleLockRestored { .. } | E::Acquired { .. }
                )
        }
    }
}

#[test]
fn steps_are_in_the_order_of_time_and_point_to_their_events() {
    let (mut runs, mut fallbacks) = (0, 0);
    // A lease expires in the very instant in which its grant arrives.
    let tie = resolve_query(
        "scenario=clock-jump&renew=off&retry-work=on&work=20.224&clients=4&latency=5000",
    );
    // The library silently reacquires a revoked lock, so that tenure has no acquisition of its own.
    let reacquired = resolve_query(
        "service=kubernetes&workload=cron&scenario=revoke&lease=2.212&abort=on&work=1.573621&every=1.766141&hold=2.25",
    );
    // An outage suspends the lease of a leader whose write is delayed for longer.
    let suspended = resolve_query(
        "service=consul&workload=leader&scenario=custom&lease=15&work=3&faults=outage:service:2.8:18,delay:A-storage:4:30",
    );
    // B's lease expires before its pause begins.
    let overdue = resolve_query(
        "service=kubernetes&scenario=custom&storage=conditional&renew=off&work=8.291&seed=2869347250\
         &faults=jump:redis1:1.5:0.622,pause:B:10.5:10",
    );
    let listed = [tie, reacquired, suspended, overdue].map(|run| *run.params());
    let played = sample(played_setups()).take(sweep::input_count(1_000));
    let restarts = sample(restart_setups()).take(sweep::input_count(1_000));
    for params in sample(any_setups())
        .take(sweep::input_count(5_000))
        .chain(played)
        .chain(restarts)
        .chain(listed)
    {
        let run = Run::of(&params.resolve());
        let (Explanation { episodes, diagnosis, .. }, query) =
            (explain(&run), query_string(&params));
        let chain = &episodes.worst;
        assert!(chain.steps.is_sorted_by_key(|step| step.event), "{query}");
        let position = |matches: fn(&StepKind) -> bool| {
            chain.steps.iter().position(|step| matches(&step.kind))
        };
        let causal_order = [
            position(|kind| matches!(kind, StepKind::Disruption(..))),
            position(|kind| {
                matches!(
                    kind,
                    StepKind::LockEnd(..) | StepKind::LockKept(..) | StepKind::LockStuck(..)
                )
            }),
            position(|kind| {
                matches!(kind, StepKind::Rival(_, Rival::Takeover(_) | Rival::AwaitsRelease { .. }))
            }),
            position(|kind| matches!(kind, StepKind::Ending(_, Ending::Overwrite { .. }))),
        ];
        assert!(causal_order.iter().flatten().is_sorted(), "an effect precedes its cause: {query}");
        assert!(chain.steps.len() <= Chain::MAX_STEPS, "{query}");
        assert!(
            !chain.steps.is_empty()
                || diagnosis.class == OutcomeClass::Incomplete
                || chain.is_fallback,
            "{query}"
        );
        for step in episodes.iter().flat_map(Chain::parts) {
            let event = run.trace.events[step.event];
            assert!(describes(&run, step), "{query}\n{step:?}\n{event:?}");
        }
        (runs, fallbacks) = (runs + 1, fallbacks + usize::from(chain.is_fallback));
    }
    assert!(fallbacks * 20 < runs, "{fallbacks} of {runs} runs have no causal chain");
}

#[test]
fn lock_that_a_replica_restores_is_not_called_reacquired() {
    let query = "service=redis&scenario=custom&storage=value&renew=work&clients=4&latency=266&jitter=247&seed=3839672330&faults=lose:A-storage:1.25,crash:redis1:1.5:11.75,failover:service:acquired~1.356&token=incr&restart=delayed";
    let run = Run::of(&locksim_test_support::resolve_query(query));
    assert_eq!(run.tenures[0].client, run.tenures[1].client);
    for step in explain(&run).episodes.worst.steps {
        assert!(describes(&run, &step), "{step:?}");
    }
}

#[test]
fn lock_survives_at_the_promotion_even_if_the_old_primary_keeps_running() {
    let query = "service=shedlock&scenario=custom&renew=on&abort=on&work=8.943&clients=5&seed=2178332610&faults=split:C:unlock~0.75:8.25&extend=blind";
    let run = Run::of(&locksim_test_support::resolve_query(query));
    let step = explain(&run).episodes.worst.steps.remove(1);
    assert!(matches!(step.kind, StepKind::LockKept(_, Protection::Replicated)), "{step:?}");
    assert!(describes(&run, &step), "{step:?}");
}

#[test]
fn split_of_a_partitioned_client_starts_with_the_failover() {
    let query = "service=chubby&scenario=custom&faults=split:A:0:13.546,split:A:4.25";
    let run = Run::of(&locksim_test_support::resolve_query(query));
    let step = explain(&run).episodes.worst.steps.pop().expect("the run has a chain");
    assert_eq!(run.trace.events[step.event].kind, EventKind::LeaderLost);
    assert!(describes(&run, &step), "{step:?}");
}
