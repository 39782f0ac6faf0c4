//! The longest pause and the longest outage during which no run that is tried loses the lock.

mod monitor;
mod runs;
mod starts;

use std::ops::ControlFlow;

use monitor::LeaseMonitor;
use starts::{StartTimes, TenurePhases, UpcomingStep};

use super::limit::{Limit, LimitValue, bisect};
use super::margin::Margins;
use super::worst_case::{
    A, B, baseline, reconnects_at_random, recovers_at_random, with_single_job,
};
use crate::budget::StepBudget;
use crate::fault::{Anchor, Fault, OutageMode, Start};
use crate::node::Node;
use crate::protocol::{CleanupPolicy, Protocol, ReleaseMode};
use crate::random::Backoff;
use crate::setup::{AbortPolicy, Setup};
use crate::time::{Duration, Time};
use crate::trace::Trace;
use crate::world::{FastForward, StopReason, World};

/// The maximum number of points at which a fault is injected in each phase of a tenure. Only a holder
/// that renews very often, and never in an exact cycle, has more steps than this.
const MAX_INJECTION_POINTS: u64 = 100;

/// Returns the longest process pause during which the holder keeps the lock at every start time that
/// [`ToleranceSearch`] tries, in whole milliseconds.
///
/// The result depends on the duration of the work, so set that first with [`Setup::with_work`].
/// Work that ends before the first renewal tolerates about the lease minus the work, while longer
/// work tolerates only what is left of the lease just before a renewal.
pub fn pause_tolerance(lock: &Setup) -> Limit {
    ToleranceSearch::new(lock, Disruption::Pause).limit()
}

/// Returns the longest outage in `mode` during which the holder keeps the lock at every start time that
/// [`ToleranceSearch`] tries, in whole milliseconds.
pub fn outage_tolerance(setup: &Setup, mode: OutageMode) -> Limit {
    let lock = &baseline(setup);
    if mode == OutageMode::LoseState {
        // The lock is lost as soon as the servers stop, however quickly they restart.
        let restart =
            mode.to_fault(Duration::from_millis(100)).with_start(Start::at_anchor(A, Anchor::Work));
        let witness = lock.with_faults([lock.with_restart_delay(restart)]);
        return Limit { duration: LimitValue::Impossible, witness };
    }
    if waiter_can_delete_holder_key(lock) {
        return Limit { duration: LimitValue::Unknown, witness: *lock };
    }
    ToleranceSearch::new(lock, Disruption::Outage(mode)).limit()
}

/// Returns whether a waiter can delete the holder's lock key when it cleans up after an unanswered
/// request. If so, the result of an outage depends on the waiters' timing, which this module does
/// not vary.
fn waiter_can_delete_holder_key(lock: &Setup) -> bool {
    let profile = lock.profile();
    matches!(profile.protocol, Protocol::Keys(rules) if rules.release == ReleaseMode::Naive)
        && profile.has_lock_values
        && lock.client_rules.keys().cleanup != CleanupPolicy::LeaveToExpire
}

/// A fault that a holder has to tolerate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Disruption {
    /// The holder's process is paused.
    Pause,
    /// The lock service is unavailable.
    Outage(OutageMode),
}

impl Disruption {
    fn to_fault(self, duration: Duration) -> Fault {
        match self {
            Disruption::Pause => Fault::pause(A, duration),
            Disruption::Outage(mode) => mode.to_fault(duration),
        }
    }

    fn is_outage(self) -> bool {
        self != Disruption::Pause
    }
}

/// A pause or outage to inject into a run. Its start time is fixed, but its duration is not.
#[derive(Clone, Copy, Debug)]
pub struct Injection {
    /// The fault-free run, whose holder is client A.
    pub run: Setup,
    /// The fault that the holder has to tolerate.
    pub disruption: Disruption,
    /// The start of the disruption.
    pub start: Start,
}

impl Injection {
    /// Returns the run in which the disruption lasts for `duration`. If `duration` is zero, returns
    /// the fault-free run.
    pub fn to_setup(&self, duration: Duration) -> Setup {
        let fault = self.disruption.to_fault(duration).with_start(self.start);
        if duration.is_zero() { self.run } else { self.run.with_faults([fault]) }
    }
}

/// The longest tolerated disruption, and the start time at which it is hardest to tolerate.
struct WorstCase {
    duration: LimitValue,
    injection: Injection,
}

/// What happens to the holder's lock in one run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ProbeResult {
    Kept,
    Lost,
    /// That is not decided, usually because the run was cut short.
    Unknown,
}

/// Returns the first of `results` in which the lock is not known to be kept.
fn all_kept(mut results: impl Iterator<Item = ProbeResult>) -> ProbeResult {
    results.find(|result| *result != ProbeResult::Kept).unwrap_or(ProbeResult::Kept)
}

/// A search for the start time at which a disruption is worst for the lock holder.
///
/// A fault is usually worst if it begins just before the holder would have acted, so the search starts
/// one before each of the holder's steps. It skips the middle of long work and cycles that repeat, and
/// tries at most 100 steps in each of up to three phases of a tenure.
///
/// It also tries a few times between steps. A pause also starts 1 µs before a step of the work, and as
/// late as the library could still report the loss before the work ends. An outage also starts as soon
/// as the work begins, and so that the library's retry window ends as a renewal is refused.
///
/// No other time is tried, so the search can overestimate a tolerance.
#[derive(Debug)]
pub struct ToleranceSearch {
    /// The fault-free runs into which the disruption is injected. Never empty.
    runs: Vec<Setup>,
    /// The safety margin that is added to the duration of every disruption; see [`Margins`].
    margin: Duration,
    disruption: Disruption,
    /// The backoff of the original setup. The entries of `runs` may use the longest instead.
    backoff: Backoff,
    /// Whether `runs` include the worst case. Otherwise, they can prove only that the lock is lost.
    is_exhaustive: bool,
}

impl ToleranceSearch {
    /// Prepares a search for the lock in `setup`.
    pub fn new(setup: &Setup, disruption: Disruption) -> ToleranceSearch {
        let lock = &baseline(setup);
        let margins = Margins::of(lock);
        let is_random =
            reconnects_at_random(lock) || (disruption.is_outage() && recovers_at_random(lock));
        ToleranceSearch {
            runs: runs::holder_runs(lock, disruption.is_outage()),
            margin: if disruption.is_outage() { margins.outage } else { margins.pause },
            disruption,
            backoff: lock.backoff,
            is_exhaustive: !is_random,
        }
    }

    /// Returns the search with every client's start postponed by `delay`. This shifts the clients
    /// relative to the service's periodic expiry scans.
    pub(super) fn with_start_delay(mut self, delay: Duration) -> ToleranceSearch {
        for run in &mut self.runs {
            *run = run.with_start_delay(delay);
        }
        self
    }

    /// Returns whether the holder keeps the lock during a disruption of exactly this duration, at every
    /// start time that is tried. That is much faster than computing the [`limit`](Self::limit).
    pub fn tolerates(&self, duration: Duration) -> bool {
        self.probe_all(duration) == ProbeResult::Kept
    }

    /// Returns whether a disruption of this duration is known to cost the holder its lock, which is
    /// possible even if the [`limit`](Self::limit) is unknown.
    pub fn loses_lock(&self, duration: Duration) -> bool {
        let exact = ToleranceSearch { runs: self.runs.clone(), margin: Duration::ZERO, ..*self };
        exact.probe_all(duration) == ProbeResult::Lost
    }

    pub(super) fn probe_all(&self, duration: Duration) -> ProbeResult {
        if runs::with_shared_lock(&self.runs[0]).is_some() {
            return ProbeResult::Lost;
        }
        match self.visit_points(|world, at, _| self.probe(world, at, duration)) {
            ProbeResult::Kept if !self.is_exhaustive => ProbeResult::Unknown,
            result => result,
        }
    }

    /// Returns the run and start time for which the disruption is hardest to tolerate.
    pub fn worst_injection(&self) -> Injection {
        self.worst_case().injection
    }

    /// Returns the longest disruption during which the holder keeps the lock at every start time that
    /// is tried.
    pub fn limit(&self) -> Limit {
        let WorstCase { duration, injection } = self.worst_case();
        let witness = match duration {
            LimitValue::Finite(duration) => injection.to_setup(duration),
            LimitValue::Impossible | LimitValue::Unknown => injection.run,
            LimitValue::Unbounded => {
                Injection { start: Start::at_anchor(A, Anchor::Work), ..injection }
                    .to_setup(self.saturation_duration())
            }
        };
        // Keep the longest backoff only if it may change the example run, or that of the shortest
        // disruption that is not tolerated.
        let restored = |run| Setup { backoff: self.backoff, ..run };
        let longer =
            duration.finite().map(|limit| injection.to_setup(limit + Duration::from_millis(1)));
        let budget = StepBudget::of(10_000);
        let events = |run| Trace::with_budget(&run, &budget).events;
        let is_same = witness.backoff == self.backoff
            || [witness]
                .into_iter()
                .chain(longer)
                .all(|run| events(restored(run)) == events(run) && !budget.is_exhausted());
        Limit { duration, witness: if is_same { restored(witness) } else { witness } }
    }

    fn worst_case(&self) -> WorstCase {
        let injection =
            |run, at| Injection { run, disruption: self.disruption, start: Start::At(at) };
        let impossible = |injection| WorstCase { duration: LimitValue::Impossible, injection };
        if let Some(run) = runs::with_shared_lock(&self.runs[0]) {
            return impossible(injection(run, Time::ZERO));
        }
        let mut longest = self.saturation_duration();
        let mut worst = injection(self.runs[0], Time::ZERO);
        let mut value = LimitValue::Unbounded;
        for run in &self.runs {
            let result = self.visit_points_of(run, |world, at| {
                let probe = |duration| self.probe(world, at, duration);
                longest = self.loss_before_jeopardy(world, at, longest).unwrap_or(longest);
                let result = probe(longest);
                if result != ProbeResult::Lost {
                    return result;
                }
                longest = bisect(longest, |duration| probe(duration) == ProbeResult::Kept);
                worst = injection(*run, at);
                value = LimitValue::Finite(longest);
                match probe(longest + Duration::from_millis(1)) {
                    ProbeResult::Unknown => ProbeResult::Unknown,
                    ProbeResult::Kept | ProbeResult::Lost => probe(longest),
                }
            });
            let injection = Injection { run: *run, ..worst };
            match result {
                ProbeResult::Kept => {}
                ProbeResult::Lost => {
                    return match self.run_that_loses_without_fault() {
                        Some(run) => impossible(Injection { run, ..worst }),
                        None if self.loses_lock(Duration::from_millis(1)) => {
                            WorstCase { duration: LimitValue::Finite(Duration::ZERO), injection }
                        }
                        // Only the safety margin fails, which is a bound and not a run.
                        None => WorstCase { duration: LimitValue::Unknown, injection },
                    };
                }
                ProbeResult::Unknown => {
                    return WorstCase { duration: LimitValue::Unknown, injection };
                }
            }
        }
        let duration = if self.is_exhaustive { value } else { LimitValue::Unknown };
        WorstCase { duration, injection: worst }
    }

    fn run_that_loses_without_fault(&self) -> Option<Setup> {
        let loses_lock =
            |run: &Setup| self.visit_points_of(run, |_, _| ProbeResult::Kept) == ProbeResult::Lost;
        self.runs.iter().copied().find(loses_lock)
    }

    /// Returns the longest disruption worth trying: a holder that tolerates this duration tolerates
    /// any duration. The extra minute allows for the service's periodic expiry scans.
    pub(super) fn saturation_duration(&self) -> Duration {
        runs::longest_deadline(&self.runs[0]) + Duration::from_secs(60)
    }

    /// Calls `visit` at every injection point of every run, until the lock is not known to be kept,
    /// either in a visit or without a fault.
    pub(super) fn visit_points(
        &self,
        mut visit: impl FnMut(&World, Time, &Setup) -> ProbeResult,
    ) -> ProbeResult {
        all_kept(
            self.runs
                .iter()
                .map(|run| self.visit_points_of(run, |world, at| visit(world, at, run))),
        )
    }

    /// Simulates `run`, and calls `visit` for each start time that [`StartTimes`] chooses.
    fn visit_points_of(
        &self,
        run: &Setup,
        mut visit: impl FnMut(&World, Time) -> ProbeResult,
    ) -> ProbeResult {
        let is_pause = self.disruption == Disruption::Pause;
        let phases = TenurePhases::of(run);
        let mut world = World::new(&with_single_job(runs::without_waiter(run)));
        let mut monitor = LeaseMonitor::new(run, self.disruption.is_outage());
        let mut start_times = StartTimes::new(run, self.disruption, self.is_exhaustive);
        let mut starts = Vec::new();
        let mut phase_end = phases.end_after(Time::ZERO);
        let mut driver = FastForward::until(phase_end);
        let mut visits = 0;

        while monitor.kept_lock.is_none()
            && let Some(at) = world.next_event_time()
        {
            if at >= phase_end {
                phase_end = phases.end_after(at);
                driver = FastForward::until(phase_end);
                visits = 0;
            }

            let is_injection_point = at > world.now()
                && !phases.middle.contains(&at)
                && visits < MAX_INJECTION_POINTS
                && (monitor.has_lock || is_pause)
                && world.next_events_may_involve(|node| node == Node::Client(A));
            let step = UpcomingStep { at, is_injection_point, has_lock: monitor.has_lock };
            start_times.choose(&world, step, &mut starts);
            let result = all_kept(starts.iter().map(|&start| visit(&world, start)));
            if result != ProbeResult::Kept {
                return result;
            }
            visits += u64::from(is_injection_point);

            if driver.step(&mut world, &mut monitor).is_break() {
                break;
            }
            // Once a leader's cycle has been skipped, or its visits are used up, the rest is alike.
            let is_covered = world.now() > at || visits == MAX_INJECTION_POINTS;
            if phases.is_endless && is_covered && monitor.renewals > 1 {
                break;
            }
        }

        match monitor.kept_lock {
            Some(true) => ProbeResult::Kept,
            None if world.is_cut_short() => ProbeResult::Unknown,
            // A leader never releases.
            None if monitor.has_lock => ProbeResult::Kept,
            Some(false) | None => ProbeResult::Lost,
        }
    }

    /// Returns a duration up to `longest` that costs a waiter the lock although a longer one may not,
    /// so that bisection would miss it. A waiter that aborts by its own clock fails if it takes the
    /// lock just as its local lease expires. A little later, it confirms its session first.
    fn loss_before_jeopardy(&self, world: &World, at: Time, longest: Duration) -> Option<Duration> {
        let setup = world.setup();
        let is_exposed = matches!(setup.profile().protocol, Protocol::Sessions(_))
            && setup.abort_policy(A) == AbortPolicy::OnLocalExpiry
            && setup.clients[B].start < setup.clients[A].start;
        let is_untroubled = |duration| {
            let mut monitor = self.monitor();
            self.observe(world, at, duration, &mut monitor) == ProbeResult::Kept
                && !monitor.was_in_jeopardy
        };
        if !is_exposed || is_untroubled(longest) {
            return None;
        }

        let shortest_troubled = bisect(longest, is_untroubled) + Duration::from_millis(1);
        let duration = shortest_troubled.min(longest);
        if self.probe(world, at, duration) != ProbeResult::Lost {
            return None;
        }
        Some(duration)
    }

    fn monitor(&self) -> LeaseMonitor {
        LeaseMonitor::new(&self.runs[0], self.disruption.is_outage())
    }

    fn probe(&self, world: &World, at: Time, duration: Duration) -> ProbeResult {
        self.observe(world, at, duration, &mut self.monitor())
    }

    /// Injects the disruption into a copy of `world`, and reports what follows to `monitor`.
    fn observe(
        &self,
        world: &World,
        at: Time,
        duration: Duration,
        monitor: &mut LeaseMonitor,
    ) -> ProbeResult {
        let duration = duration + self.margin;
        if duration.is_zero() {
            return ProbeResult::Kept;
        }
        let mut world = world.clone();
        let mut driver = FastForward::until(Time::NEVER);
        world.inject(at, self.disruption.to_fault(duration), monitor);
        world.extend_horizon(at + duration);
        // The first renewal reply after the fault may be stale, so wait for two before concluding
        // that the holder has recovered.
        while monitor.kept_lock.is_none() && monitor.renewals < 2 {
            let step = driver.step(&mut world, monitor);
            let is_disrupted = world.now() < at + duration;
            match step {
                ControlFlow::Continue(()) if is_disrupted => monitor.renewals = 0,
                ControlFlow::Continue(()) => {}
                ControlFlow::Break(StopReason::Finished | StopReason::Horizon) if !is_disrupted => {
                    break;
                }
                ControlFlow::Break(_) => return ProbeResult::Unknown,
            }
        }
        if monitor.kept_lock == Some(false) { ProbeResult::Lost } else { ProbeResult::Kept }
    }
}
