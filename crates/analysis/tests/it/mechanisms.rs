//! Tests each mechanism that an explanation can claim, by running again without it.

use locksim_analysis::explanation::{
    Ending, ExpiryCause, Leeway, LockEnd, LockHazard, NearMissReason, Protection, Rival,
    RivalAction, StepKind, Takeover, TakeoverDelay, WorkStopReason,
};
use locksim_analysis::{Run, explain};
use locksim_model::event::{LockEndReason, RejectReason};
use locksim_model::protocol::ReleaseMode;
use locksim_model::{
    ClientId, Duration, FaultKind, FaultList, OutageMode, ReleaseTiming, ServiceKind,
    StorageCheckKind, Time, WorkloadKind,
};
use locksim_params::{
    ClockAdjustment, Keyword, Params, PoolMode, Query, RenewalChoice, RestartMode, Scenario,
    ServiceOption, ShutdownMode,
};
use locksim_test_support::{A, B, millis, query_string, resolve_query, seconds};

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

/// Runs for the mechanisms that no scenario reaches.
const WRITTEN: &[&str] = &[
    "library=patroni&scenario=crash",
    "service=postgres&scenario=outage&outage-mode=refuse&pause=1&work=3",
    "library=redisson&lease=1&work=10&scenario=custom&faults=pause:A:0.533:0.001",
    "service=redis&scenario=normal&renew=on&work=20&interval=6",
    "service=redis&scenario=normal&work=4.89",
    "service=redis&scenario=normal&hold=10",
    "service=zookeeper&pause=4.4",
    "scenario=custom&faults=pause:A:0.03:8",
    "service=chubby&scenario=custom&work=3&faults=pause:A:1:6,failover:service:3",
    "library=shedlock&hold=2m&starts=0,5&scenario=custom&faults=jump:B:0:3m",
    "service=redis&scenario=custom&renew=on&work=20&lag=4500&faults=failover:service:6",
    "service=redis&scenario=custom&work=3&faults=failover:service:1",
    "service=redis&scenario=custom&work=3&faults=failover:service:3.15",
    "service=redis&scenario=outage&outage-mode=forget&work=3&pause=1",
    "service=redis&scenario=custom&work=3&faults=jump:redis1:1:1",
    "service=shedlock&db-time=on&scenario=custom&work=3&faults=jump:A:1:20",
    "service=shedlock&scenario=custom&work=3&faults=jump:B:4:9",
    "service=shedlock&workload=leader&scenario=custom&work=3&faults=jump:A:5.8:8",
    "service=shedlock&scenario=custom&work=3&starts=0,4&faults=jump:B:1:9",
    "service=redlock&scenario=custom&work=3&faults=crash:redis1:1:0.1",
    "service=redlock&scenario=failover&restart=delayed",
    "service=kubernetes&scenario=revoke&lease=15&work=5",
    "scenario=custom&faults=leak:A:0",
    "library=curator&workload=leader&scenario=outage&lease=7&pause=8",
    "service=redis&workload=cron&once=on&starts=0,6",
    "service=shedlock&workload=leader&scenario=custom&faults=delay:storage-A:0.3:20,pause:A:2:3",
    "library=redis-py&lease=10&retry=8000&scenario=crash",
    "service=redlock&lease=10&retry=8000&scenario=crash",
    "service=shedlock&lease=10&retry=8000&scenario=crash",
    "service=postgres&scenario=crash&pool=transaction&starts=0,2&seed=2",
    "service=postgres&scenario=crash&pool=transaction&starts=0,2&seed=3",
    "scenario=custom&faults=partition:B-service:0",
    "workload=leader&scenario=normal&lease=100",
    "library=shedlock&lease=30&work=29.5&starts=0,30.2&scenario=custom&faults=partition:A-service:0.001:0.8",
    "library=redis-py&lease=5&scenario=custom&faults=stop:A:0.001",
    "library=redisson&scenario=revoke",
    "library=curator&scenario=custom&lease=7&work=10.39&clients=3&latency=5&faults=outage:service:5.167:12.91&starts=2.77,0.3,2.41",
    "library=redis-py&scenario=outage&request-timeout=0.5&request-retries=0",
    "library=redisson&work=60&scenario=custom&faults=drop:service:9:3",
    "library=client-go&scenario=custom&faults=drop:service:3:2",
];

/// Returns the [`WRITTEN`] runs, and one for each service, workload, scenario and entry of [`SETTINGS`].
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
    let written = WRITTEN.iter().map(|query| Run::of(&resolve_query(query)));
    queries.iter().map(|query| Run::of(Query::parse(query).0.run())).chain(written).collect()
}

/// A step of a run, and the run without the mechanism that the step names.
struct Trial<'a> {
    run: &'a Run,
    /// The time of the step.
    at: Time,
    /// The index of the tenure that the chain follows.
    tenure: usize,
    changed: Run,
}

/// A change that removes a mechanism, and what it must achieve if a step is right to name that.
struct Counterfactual {
    /// Whether the change is possible in a run, and isolates the mechanism.
    applies: fn(&Run) -> bool,
    change: fn(&mut Params),
    holds: fn(&Trial) -> bool,
    min_hits: usize,
}

fn with(change: fn(&mut Params), holds: fn(&Trial) -> bool) -> Counterfactual {
    Counterfactual { applies: |_| true, change, holds, min_hits: 1 }
}

/// Stands for a mechanism that no setting removes. Its step must still occur.
fn inherent(_reason: &str) -> Counterfactual {
    with(|_| (), |_| true)
}

impl Counterfactual {
    fn only(self, applies: fn(&Run) -> bool) -> Counterfactual {
        Counterfactual { applies, ..self }
    }

    fn hits(self, min_hits: usize) -> Counterfactual {
        Counterfactual { min_hits, ..self }
    }
}

fn keeps_lock_longer(trial: &Trial) -> bool {
    !is_lost(trial) || trial.changed.tenures[trial.tenure].span.to > trial.at
}

fn lease_expires(trial: &Trial) -> bool {
    let holder = trial.changed.first_attempt(A);
    is_lost(trial) || holder.lease_expired_at.is_some() || holder.aborted.is_some()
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

fn ends_sooner(trial: &Trial) -> bool {
    trial.changed.tenures[trial.tenure].span.to < trial.run.tenures[trial.tenure].span.to
}

fn ends_later(trial: &Trial) -> bool {
    trial.changed.tenures[trial.tenure].span.to > trial.at
}

fn is_lost(trial: &Trial) -> bool {
    let end = trial.changed.tenures.get(trial.tenure).and_then(|tenure| tenure.end_reason);
    end.is_some_and(|reason| reason != LockEndReason::Released)
}

fn is_kept(trial: &Trial) -> bool {
    !is_lost(trial)
}

fn deletes_nothing(trial: &Trial) -> bool {
    let mut ends = trial.changed.tenures.iter().filter_map(|tenure| tenure.end_reason);
    !ends.any(|reason| matches!(reason, LockEndReason::Deleted { .. }))
}

fn has_late_write(trial: &Trial) -> bool {
    trial.changed.trace.outcome.late_accepted + trial.changed.trace.outcome.rejected > 0
}

fn rejects_stale_copy(run: &Run) -> bool {
    run.rejected_writes.iter().any(|rejected| {
        let mut earlier =
            run.accepted_writes.iter().filter(|earlier| earlier.event < rejected.event);
        rejected.write.period.is_none()
            && earlier.any(|accepted| accepted.version > rejected.write.base_version)
    })
}

fn no_faults(params: &mut Params) {
    params.faults = FaultList::default();
}

fn no_partitions(params: &mut Params) {
    params.faults =
        params.faults.filter_map(|_, fault| (fault.kind != FaultKind::Partition).then_some(fault));
}

fn only_pauses(params: &mut Params) {
    params.faults =
        params.faults.filter_map(|_, fault| (fault.kind == FaultKind::Pause).then_some(fault));
}

fn quick_restart(params: &mut Params) {
    params.restart = RestartMode::Immediate;
    params.faults = params.faults.filter_map(|_, fault| Some(fault.with_amount(millis(100))));
}

fn longer_faults(params: &mut Params) {
    params.faults = params.faults.filter_map(|_, fault| Some(fault.with_amount(seconds(1_000))));
}

fn on_redis(params: &mut Params) {
    (params.service, params.lease) = (ServiceKind::Redis, seconds(5));
}

fn longer_lease() -> Counterfactual {
    with(|params| params.lease = seconds(200), keeps_lock_longer)
}

fn renewals() -> Counterfactual {
    with(|params| params.renew = RenewalChoice::On, keeps_lock_longer)
}

fn no_lag() -> Counterfactual {
    with(|params| params.lag = Duration::ZERO, keeps_lock_longer)
}

fn no_lock_delay() -> Counterfactual {
    with(|params| params.lock_delay = Some(millis(1)), shortens_wait)
        .only(|run| !run.workload().is_scheduled())
}

fn no_pool() -> Counterfactual {
    let is_released = |trial: &Trial| is_kept(trial) && !trial.changed.trace.outcome.is_stuck();
    with(|params| params.pool = PoolMode::Session, is_released)
        .only(|run| run.setup().faults.is_empty())
}

/// Leaders renew whatever the setting is, and so does client A in the partition scenario.
fn can_stop_renewing(run: &Run) -> bool {
    !run.workload().is_leader() && run.params().scenario != Scenario::Partition
}

/// Consul grants no lease below 10 s.
fn can_shorten_lease(run: &Run) -> bool {
    run.params().service != ServiceKind::Consul && run.params().lease == seconds(10)
}

fn shorter_lease(params: &mut Params) {
    (params.lease, params.tick) = (seconds(3), Some(seconds(1)));
}

/// A kind of step, by its pattern, and its counterfactuals.
struct Claim {
    pattern: &'static str,
    counterfactuals: Vec<Counterfactual>,
}

/// Defines `pattern_of`, an exhaustive match on a step, and `claims`, the list of its arms.
macro_rules! claims {
    ($($pattern:pat $(if $guard:expr)? => [$($counterfactual:expr),+ $(,)?],)+) => {
        fn pattern_of(step: &StepKind) -> &'static str {
            use {ExpiryCause::*, LockEnd::*, Protection as P, StepKind as S};
            match step {
                $($pattern $(if $guard)? => stringify!($pattern $($guard)?),)+
            }
        }

        fn claims() -> Vec<Claim> {
            vec![$(Claim {
                pattern: stringify!($pattern $($guard)?),
                counterfactuals: vec![$($counterfactual),+],
            },)+]
        }
    };
}

/// Matches a protection, whether it saves the holder or blocks everyone else.
macro_rules! kept {
    ($protection:pat) => {
        StepKind::LockKept(_, $protection) | StepKind::LockStuck(_, $protection)
    };
}

claims! {
    S::Fault(_) | S::Disruption(_, LockHazard::Fault { .. } | LockHazard::LongWork(_)) => [
        inherent("the next step names the mechanism"),
    ],
    S::Complication(..) | S::Restart(..) | S::JobMissed(_) | S::LockEnd(_, ExpiredAgain(_)) => [
        inherent("another step names the mechanism"),
    ],
    S::Disruption(_, LockHazard::None(_)) => [inherent("it names no mechanism")],
    S::Disruption(_, LockHazard::RestoredLock) => [
        with(|params| params.lag = Duration::ZERO, is_kept),
    ],
    S::Disruption(_, LockHazard::BareMajority) => [with(no_partitions, keeps_lock_longer).hits(30)],
    S::LockEnd(_, Expired { cause: Silenced(_), .. }) => [
        longer_lease().hits(200),
        with(no_faults, keeps_lock_longer)
            .only(|run| run.setup().has_renewals()),
    ],
    S::LockEnd(_, Expired { cause: Remainder(..), .. }) => [
        longer_lease(),
        with(no_faults, keeps_lock_longer),
    ],
    S::LockEnd(_, Expired { cause: NoRetry(_), .. }) => [
        longer_lease(),
        with(no_faults, keeps_lock_longer),
    ],
    S::LockEnd(_, Expired { cause: StillDisconnected(_), .. }) => [
        with(|params| params.connection = params.tuned_connection(), keeps_lock_longer),
    ],
    S::LockEnd(_, Expired { cause: GivenUp | ReplacedSession, .. }) => [with(no_faults, is_kept)],
    S::LockEnd(_, Expired { cause: OwnClock, .. }) => [with(no_faults, is_kept)],
    S::LockEnd(_, Expired { cause: SlowRenewal, .. }) => [
        longer_lease(),
        with(|params| params.interval = Some(seconds(1)), keeps_lock_longer),
    ],
    S::LockEnd(_, Expired { cause: NotRenewed, .. }) => [
        longer_lease().hits(50),
        renewals().hits(50),
    ],
    S::LockEnd(_, Expired { cause: FaultPlusWork { could_renew: true, .. }, .. }) => [
        longer_lease(),
        renewals(),
        with(|params| params.work = Duration::ZERO, keeps_lock_longer).hits(5),
    ],
    S::LockEnd(_, Expired { cause: FaultPlusWork { could_renew: false, .. }, .. }) => [
        longer_lease(),
        with(no_faults, keeps_lock_longer),
    ],
    S::LockEnd(_, Expired { cause: LateGrant { .. }, .. }) => [
        longer_lease(),
        renewals(),
        with(no_faults, is_kept),
    ],
    S::LockEnd(_, Expired { cause: ExitBeforeGrant, .. }) => [with(no_faults, is_kept)],
    S::LockEnd(_, Expired { cause: WriteInFlight, .. }) => [
        longer_lease().hits(50),
        renewals().hits(50),
    ],
    S::LockEnd(_, Expired { cause: Dead, .. }) => [
        longer_lease().hits(150),
        with(|params| params.lease = seconds(4), ends_sooner)
            .only(|run| can_shorten_lease(run) && !run.workload().is_scheduled()).hits(100),
    ],
    S::LockEnd(_, Expired { cause: NotReleased, .. }) => [
        longer_lease().only(|run| run.params().scenario != Scenario::Custom),
        with(|params| params.shutdown = ShutdownMode::Release, ends_sooner)
            .only(|run| run.params().scenario == Scenario::Stop).hits(12),
    ],
    S::LockEnd(_, Expired { cause: NoReleaseOnCancel, .. }) => [
        longer_lease(),
        with(|params| params.shutdown = ShutdownMode::Release, ends_sooner).hits(10),
    ],
    S::LockEnd(_, Expired { cause: ReleaseLost(_), .. }) => [
        longer_lease().hits(50),
        with(no_faults, is_kept),
    ],
    S::LockEnd(_, Expired { cause: SlowRelease, .. }) => [longer_lease()],
    S::LockEnd(_, Expired { cause: MinimumHold, .. }) => [
        longer_lease(),
        with(|params| params.hold = Duration::ZERO, is_kept),
    ],
    S::LockEnd(_, Expired { cause: Unused | Unwanted | SpentInQueue, .. }) => [with(no_faults, is_kept)],
    S::LockEnd(_, ServerClock) => [
        with(|params| params.clock = ClockAdjustment::Slew, keeps_lock_longer).hits(15),
    ],
    S::LockEnd(_, KeyLost(key)) if key.fault.kind.is_clock_change() => [
        with(|params| params.clock = ClockAdjustment::Slew, keeps_lock_longer).hits(15),
    ],
    S::LockEnd(_, KeyLost(_)) => [with(no_faults, keeps_lock_longer)],
    S::LockEnd(_, RivalClock(_)) => [
        with(|params| params.db_time = true, keeps_lock_longer).hits(15),
    ],
    S::LockEnd(_, HoldOverByClock(_)) => [with(|params| params.db_time = true, ends_later)],
    S::LockEnd(_, NotReplicated) => [
        no_lag().only(|run| run.setup().profile().has_lease()).hits(30),
    ],
    S::LockEnd(_, CopyExpired) => [no_lag()],
    S::LockEnd(_, NotPersisted) => [
        with(|params| params.service = ServiceKind::Etcd, keeps_lock_longer),
    ],
    S::LockEnd(_, ConnectionReset) => [with(on_redis, keeps_lock_longer).hits(1)],
    S::LockEnd(_, Revoked(_)) => [with(no_faults, keeps_lock_longer)],
    S::LockEnd(_, ConnectionClosed) => [with(on_redis, ends_later)],
    S::LockEnd(_, KeepaliveTimeout) => [
        with(|params| params.keepalive = seconds(600), keeps_lock_longer).hits(3),
    ],
    S::LockEnd(_, ConnectionReused) => [no_pool().hits(2)],
    S::LockEnd(_, DeletedBy(_)) => [
        with(|params| params.release = ReleaseMode::Safe, deletes_nothing).hits(2),
    ],
    S::LockEnd(_, Released(_)) => [
        with(|params| params.hold = seconds(9), ends_later)
            .only(|run| run.params().work < seconds(8)),
    ],
    S::LockEnd(_, ReleasedLate(_)) => [with(no_faults, ends_sooner)],
    S::LockEnd(_, ReleasedEarly) => [
        with(|params| params.unlock = ReleaseTiming::AfterWriteConfirmed, ends_later).hits(50),
    ],
    S::LockEnd(_, ReleasedAtShutdown(_)) => [
        with(|params| params.shutdown = ShutdownMode::Keep, ends_later)
            .only(|run| run.setup().profile().expires()).hits(100),
    ],
    kept!(P::LongerLease { renews: true, .. }) => [
        with(shorter_lease, lease_expires).only(can_shorten_lease),
        with(|params| params.renew = RenewalChoice::Off, lease_expires)
            .only(|run| can_stop_renewing(run) && run.params().lease == seconds(10)),
        with(longer_faults, lease_expires),
    ],
    kept!(P::LongerLease { renews: false, .. }) => [
        with(shorter_lease, lease_expires)
            .only(can_shorten_lease).hits(50),
        with(longer_faults, lease_expires),
    ],
    kept!(P::RenewalDuring(_)) => [with(longer_faults, is_kept)],
    kept!(P::Undisturbed) => [inherent("nothing threatens the lock")],
    kept!(P::DoneInTime { .. }) => [
        with(shorter_lease, lease_expires)
            .only(|run| can_shorten_lease(run) && !run.setup().has_renewals()),
    ],
    kept!(P::Renewal) => [
        with(|params| params.renew = RenewalChoice::Off, lease_expires)
            .only(can_stop_renewing).hits(100),
    ],
    kept!(P::NotRevoked { reason: Leeway::GracePeriod, .. }) => [
        with(|params| params.service = ServiceKind::Chubby, is_lost)
            .only(|run| run.params().pause > seconds(10)),
    ],
    kept!(P::NotRevoked { reason: Leeway::LateCheck, covers_write: true, .. }) => [
        // The shortest tick is 0.1 s, so the write must be later than that.
        with(
            |params| (params.tick, params.max_session) = (Some(millis(100)), Some(seconds(60))),
            has_late_write,
        )
            .only(|run| {
                run.params().service == ServiceKind::ZooKeeper && run.params().pause > millis(9_500)
            }).hits(5),
    ],
    kept!(P::NotRevoked { reason: Leeway::LateCheck, .. }) => [
        with(longer_faults, is_lost).only(|run| run.params().scenario == Scenario::Pause),
    ],
    kept!(P::NotRevoked { reason: Leeway::LaterStart, .. }) => [
        inherent("a request always takes time to arrive"),
    ],
    kept!(P::NotRevoked { reason: Leeway::Restart(_), .. }) => [with(only_pauses, is_lost)],
    kept!(P::NoExpiryWithoutLeader) => [with(on_redis, is_lost)],
    kept!(P::OtherClock) => [
        with(on_redis, is_lost)
            .only(|run| run.params().service != ServiceKind::ShedLock).hits(100),
    ],
    kept!(P::Consensus) => [with(on_redis, is_lost).hits(100)],
    kept!(P::SmallClockError) => [with(longer_faults, is_lost)],
    kept!(P::OwnClock) => [with(longer_faults, is_kept).hits(1)],
    kept!(P::IdleContender(_) | P::SlowContender) => [with(longer_faults, is_kept).hits(1)],
    kept!(P::ServiceClock) => [with(longer_faults, is_kept)],
    kept!(P::Replicated) => [with(|params| params.lag = seconds(4), is_lost)],
    kept!(P::Majority) => [with(on_redis, is_lost)],
    kept!(P::Connection) => [
        with(on_redis, is_lost)
            .only(|run| run.params().scenario == Scenario::Pause && run.params().pause > seconds(5)),
    ],
    kept!(P::Keepalive) => [
        with(|params| params.keepalive = seconds(1), is_lost)
            .only(|run| !run.setup().profile().is_pooled()),
    ],
    kept!(P::Leaked) => [with(no_faults, shortens_wait)],
    kept!(P::Pool) => [
        with(|params| params.pool = PoolMode::Session, ends_sooner)
            .only(|run| run.params().scenario != Scenario::Hang),
    ],
    S::LockStuck(_, P::NoExpiry) => [
        with(|params| params.lease = seconds(5), shortens_wait)
            .only(|run| !run.workload().is_leader()).hits(3),
    ],
    kept!(P::ReleaseLost(_)) => [with(no_faults, ends_sooner)],
    S::LockKept(_, P::NoExpiry) => [
        with(shorter_lease, is_lost)
            .only(|run| run.params().scenario == Scenario::Pause),
    ],
    kept!(P::MinimumHold) => [with(|params| params.hold = Duration::ZERO, ends_sooner).hits(20)],
    S::Rival(_, Rival::AwaitsRelease { .. }) => [
        with(
            |params| params.work += seconds(5),
            |trial| first_acquisition(&trial.changed, B) > trial.at,
        )
            .only(|run| run.params().scenario == Scenario::Normal && run.params().hold.is_zero()),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::LockDelay), .. })) => [
        no_lock_delay().hits(50),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::Polling), .. })) => [
        with(|params| params.retry = millis(50), shortens_wait)
            .only(|run| run.params().has_option(ServiceOption::Retry)).hits(5),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::PredecessorCheck(_)), .. })) => [
        inherent("no setting of Patroni shortens it"),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::NoNotification), .. })) => [
        with(shorter_lease, shortens_wait),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::Outage { .. }), .. })) => [
        with(no_faults, shortens_wait)
            .only(|run| !run.is_recurring() && run.params().outage_mode == OutageMode::Hang),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::BlockedRelease | TakeoverDelay::PartitionedRelease | TakeoverDelay::Election(_)), .. })) => [
        with(no_faults, ends_sooner)
            .only(|run| !run.is_recurring()),
    ],
    S::Rival(_, Rival::Takeover(Takeover { action: RivalAction::RepeatsJob { skew: Some(_), .. }, .. })) => [
        // A pool can cause a duplicate by itself.
        with(
            |params| params.starts = params.starts.with(B, Duration::ZERO),
            |trial| trial.changed.trace.outcome.duplicates == 0,
        )
            .only(|run| !run.setup().profile().is_pooled()).hits(50),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: Some(TakeoverDelay::SuspendedLease), .. })) => [
        with(on_redis, is_lost).only(|run| run.params().pause > seconds(5)),
    ],
    S::Rival(_, Rival::Takeover(Takeover { delay: None | Some(TakeoverDelay::NoCandidate | TakeoverDelay::OwnFault(_)), .. })) => [
        inherent("any client can acquire a free lock"),
    ],
    S::Rival(_, Rival::LeadsAgain { .. }) => [
        with(|params| params.service = ServiceKind::Chubby, |trial| trial.changed.later_attempts.iter().all(|later| later.tenure != Some(0))),
    ],
    S::Rival(_, Rival::Skips { .. }) => [
        with(|params| params.starts = params.starts.with(B, seconds(30)), shortens_wait)
            .only(|run| run.params().scenario == Scenario::Normal && !run.setup().profile().is_pooled()),
    ],
    S::Rival(_, Rival::StopsPolling(..)) => [
        with(|params| params.tries = None, |trial| trial.changed.trace.outcome.dropped.is_empty()).hits(10),
    ],
    S::Rival(_, Rival::LosesSession { .. }) => [
        with(
            |params| (params.lease, params.tick) = (seconds(200), Some(seconds(10))),
            |trial| trial.changed.trace.outcome.dropped.is_empty(),
        ),
    ],
    S::Rival(_, Rival::UnusedGrant { .. }) => [with(no_faults, shortens_wait)],
    S::LockEnd(_, NodeFailed(_)) => [with(|params| params.node_check = false, keeps_lock_longer)],
    S::Rival(_, Rival::StopsAtError) => [with(no_faults, shortens_wait)],
    S::Rival(_, Rival::WaitsForever) => [
        with(no_faults, shortens_wait)
            .only(|run| !run.setup().profile().is_pooled()),
    ],
    S::Ending(_, Ending::Overwrite { .. }) => [
        with(
            |params| params.storage = StorageCheckKind::Conditional,
            |trial| !loses_update(trial),
        ).hits(200),
        with(|params| params.fence_reads = true, |trial| !loses_update(trial))
            .only(|run| run.params().storage == StorageCheckKind::Fencing).hits(5),
    ],
    S::Ending(_, Ending::Rejection(_, email)) if email.reason == RejectReason::Duplicate => [
        with(
            |params| params.storage = StorageCheckKind::Unchecked,
            |trial| trial.changed.trace.outcome.duplicates > 0,
        ).hits(5),
    ],
    S::Ending(_, Ending::Rejection(..)) => [
        with(|params| params.storage = StorageCheckKind::Unchecked, loses_update)
            .only(rejects_stale_copy).hits(80),
    ],
    S::Ending(_, Ending::Duplicate(_)) => [
        with(
            |params| params.storage = StorageCheckKind::IdempotencyKey,
            |trial| trial.changed.trace.outcome.duplicates == 0,
        ),
    ],
    S::Ending(_, Ending::HarmlessWrite(_, NearMissReason::LockDelay)) => [no_lock_delay()],
    S::Ending(_, Ending::HarmlessWrite(_, NearMissReason::RestartDelay { .. })) => [
        with(quick_restart, loses_update),
    ],
    S::Ending(_, Ending::HarmlessWrite(_, NearMissReason::RecordedJob)) => [
        with(|params| params.once = false, |trial| trial.changed.trace.outcome.duplicates > 0),
    ],
    S::Ending(_, Ending::Recovers) => [
        with(longer_faults, |trial| trial.changed.first_attempt(A).aborted.is_some())
            .only(|run| run.workload().is_leader() && run.params().scenario == Scenario::Outage),
    ],
    S::Ending(_, Ending::Reacquires(_) | Ending::HarmlessWrite(_,
        NearMissReason::ServerDown
        | NearMissReason::NoContender
        | NearMissReason::NoSuccessor
        | NearMissReason::SameUpdate
        | NearMissReason::AlreadySkipped(_)
        | NearMissReason::BeforeRead(_)
        | NearMissReason::ReplacesRepeat
        | NearMissReason::ReaderStops(_)
        | NearMissReason::NoConflict
    )) => [
        inherent("it is luck, and no mechanism"),
    ],
    S::Ending(_, Ending::Abort { reason: WorkStopReason::RenewalDeadline | WorkStopReason::HungRenewal, has_lock: true, .. }) => [
        with(
            |params| params.deadline = Some(seconds(6)),
            |trial| trial.changed.first_attempt(A).hold_ended_at > trial.at,
        )
            .only(|run| run.params().deadline.is_some()).hits(20),
    ],
    S::Ending(_, Ending::Abort { reason: WorkStopReason::StillDisconnected(_), .. }) => [
        with(
            |params| params.connection = params.tuned_connection(),
            |trial| trial.changed.first_attempt(A).hold_ended_at > trial.at,
        ),
    ],
    S::Ending(_, Ending::Abort { .. } | Ending::KeepsWorking { .. } | Ending::Completes(_) | Ending::ArrivesInTime) => [
        inherent("it says how the work ends"),
    ],
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn every_claimed_mechanism_decides_its_step() {
    let runs = runs();
    let chains: Vec<_> = runs.iter().map(|run| explain(run).episodes.worst).collect();
    let mut failures = Vec::new();
    for Claim { pattern, counterfactuals } in claims() {
        for (index, counterfactual) in counterfactuals.iter().enumerate() {
            let mut hits = 0;
            for (run, chain) in
                runs.iter().zip(&chains).filter(|(run, _)| (counterfactual.applies)(run))
            {
                let Some(step) = chain.steps.iter().find(|step| pattern_of(&step.kind) == pattern)
                else {
                    continue;
                };
                let changed = Run::of(&run.resolved.to_custom().edit(counterfactual.change));
                let (at, tenure) =
                    (run.trace.events[step.event].at, chain.tenure.unwrap_or_default());
                hits += 1;
                if !(counterfactual.holds)(&Trial { run, at, tenure, changed }) {
                    failures.push(format!("{pattern} [{index}]: {}", query_string(run.params())));
                }
            }
            println!("{hits:5} hits: {pattern} [{index}]");
            if hits < counterfactual.min_hits {
                failures.push(format!("{pattern} [{index}]: only {hits} hits"));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
