//! A run with faults that last until the reader ends them.

use locksim_model::causes::ObservedFault;
use locksim_model::{Duration, EventKind, Extent, Fault, FaultKind, Setup, Start, Time};
use locksim_params::{Resolved, Scenario, ranges};

use crate::Run;

/// The resolution of simulation time.
pub const TICK: Duration = Duration::from_micros(1);

/// The usual precision of the times that the reader sets, and so the most by which a press is rounded up.
pub const TENTH: Duration = Duration::from_millis(100);

/// The finest precision of those times.
const MILLISECOND: Duration = Duration::from_millis(1);

/// A run as far as the reader has decided it.
///
/// The page shows its *stand-in*, in which each open fault outlasts whatever the other clients do.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OpenRun {
    stand_in: Resolved,
    /// The state of each of its faults.
    pub(super) states: Vec<FaultState>,
    acted_at: Time,
}

/// What the reader has decided about the end of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FaultState {
    /// It lasts for as long as the scenario says, or needs no end.
    Fixed,
    /// It needs an end, and has yet to get one.
    Open,
    /// The reader has ended it. The other fields undo that for a reader who steps back.
    Ended { at: Time, extent: Extent, was_open: bool },
}

impl OpenRun {
    /// How long the clock runs if the reader has nothing to wait for.
    pub const IDLE_DURATION: Duration = Duration::from_secs(3);

    /// The number of job periods that follow each action.
    pub const PERIODS_AHEAD: u64 = 3;

    /// Opens the pause of a scenario that consists of one.
    pub fn of_scenario(run: &Resolved) -> OpenRun {
        let pause = patience(run.setup()).min(*ranges::PAUSE.end());
        let stand_in = run.edit(|params| params.pause = pause);
        OpenRun { stand_in, states: vec![FaultState::Open], acted_at: Time::ZERO }
    }

    /// Opens a custom run at `acted_at`. A leader or a job goes on for long enough to act again.
    pub(super) fn of_custom(run: &Resolved, states: Vec<FaultState>, acted_at: Time) -> OpenRun {
        let setup = run.setup();
        let amount = (acted_at.since(Time::ZERO) + patience(setup)).min(*ranges::FAULT.end());
        let extend = |index: usize, fault: Fault| {
            Some(if states.get(index) == Some(&FaultState::Open) {
                fault.with_amount(amount)
            } else {
                fault
            })
        };
        let mut stand_in = run.edit(|params| params.faults = params.faults.filter_map(extend));
        if setup.workload.kind().repeats() {
            let ahead = periods_ahead(setup) + setup.max_work_duration() + OpenRun::IDLE_DURATION;
            stand_in = stand_in.with_min_duration(acted_at.since(Time::ZERO) + ahead);
        }
        OpenRun { stand_in, states, acted_at }
    }

    /// Opens a custom run that has no faults, just after its first holder has begun to work.
    pub fn at_first_work(run: &Run) -> OpenRun {
        let acquired = run.attempts().filter_map(|attempt| attempt.acquired_at).min();
        let read = acquired.map(|at| at + run.setup().max_latency() * 2);
        let at = read.map_or(Time::ZERO, |at| next_short_time(run, at));
        OpenRun::of_custom(&run.resolved, Vec::new(), at)
    }

    /// Returns the same run, for a reader who goes on watching it at `now`.
    #[must_use]
    pub fn continued_at(&self, now: Time) -> OpenRun {
        OpenRun::of_custom(&self.stand_in, self.states.clone(), now)
    }

    /// Returns the run to show, as if the reader did nothing more.
    pub fn stand_in(&self) -> &Resolved {
        &self.stand_in
    }

    /// Returns the time of the latest action. It is zero for the pause of a scenario.
    pub fn acted_at(&self) -> Time {
        self.acted_at
    }

    /// Returns whether the reader plays with any faults, and not just with the pause of a scenario.
    pub fn is_played(&self) -> bool {
        self.stand_in.params().scenario == Scenario::Custom
    }

    /// Returns whether some fault needs an end.
    pub fn needs_end(&self) -> bool {
        self.states.contains(&FaultState::Open)
    }

    /// Returns the time up to which no open fault of a played run ends in the stand-in.
    pub fn limit(&self) -> Time {
        if !self.needs_end() {
            return Time::NEVER;
        }
        (self.acted_at + patience(self.stand_in.setup())).min(Time::ZERO + *ranges::FAULT.end())
    }

    /// Returns the finished run in which every open fault ends just after `now`. `run` is the stand-in's.
    pub fn ended_after(&self, run: &Run, now: Time) -> Resolved {
        if !self.is_played() {
            let start = run.scenario_pause().map_or(Time::ZERO, |pause| pause.from);
            return self.stand_in.edit(|params| params.pause = pause_until(start, now));
        }

        let at = (now + TICK).round_up(TENTH);
        let end = |index: usize, fault| {
            Some(if self.states.get(index) == Some(&FaultState::Open) {
                ended_at(fault, run, at)
            } else {
                fault
            })
        };
        self.stand_in.edit(|params| params.faults = params.faults.filter_map(end))
    }
}

/// Returns a time in which the clients can finish without one that is stalled.
fn patience(setup: &Setup) -> Duration {
    let expiry = setup.profile().lease().map(|lease| lease + setup.handover_delay());
    let tenure = setup.max_work_duration() + setup.max_latency() * 10 + OpenRun::IDLE_DURATION;
    let needed = setup.last_start().since(Time::ZERO)
        + expiry.unwrap_or_default()
        + tenure * setup.clients.count().into();
    // Polls and retries add to that, and an open fault should also end beyond the time axis.
    (needed * 2 + periods_ahead(setup)).round_up(TENTH)
}

fn periods_ahead(setup: &Setup) -> Duration {
    setup.workload.period().unwrap_or_default() * OpenRun::PERIODS_AHEAD
}

/// Returns the effect of one of the run's faults, if it has one.
pub(super) fn effect<'a>(run: &'a Run, fault: &Fault) -> Option<&'a ObservedFault> {
    run.trace.causes.faults.iter().find(|observed| observed.fault == *fault)
}

/// Returns `fault` with the duration that ends it at `at`. The delay of a message that has not been sent
/// by then outlasts the lease.
pub(super) fn ended_at(fault: Fault, run: &Run, at: Time) -> Fault {
    let is_delay = fault.kind == FaultKind::Delay;
    let start = match fault.start {
        Start::At(start) if !is_delay => Some(start),
        Start::At(_) | Start::After { .. } => effect(run, &fault).map(|effect| effect.span.from),
    };
    let duration = match start {
        Some(start) if start <= at => at.since(start).round_up(MILLISECOND),
        Some(_) | None => run.setup().profile().beyond_lease(),
    };
    Fault { extent: Extent::For(duration.min(*ranges::FAULT.end())), ..fault }
}

/// Returns the duration of a pause from `start` that the reader ends at `press`. It is rounded up to the
/// next tenth of a second, so that the client resumes after everything that the reader has seen.
pub fn pause_until(start: Time, press: Time) -> Duration {
    (press.since(start) + TICK).round_up(TENTH)
}

/// Returns the time at which to act on a playhead at `now`. It is the next tenth of a second, unless more
/// digits are needed to come before the next event that could decide the outcome.
pub fn next_short_time(run: &Run, now: Time) -> Time {
    let events = &run.trace.events;
    let later = &events[events.partition_point(|event| event.at <= now)..];
    let next = later.iter().find(|event| is_decisive(event.kind));
    let limit = next.map_or(Time::NEVER, |event| event.at);

    let rounded = |step| (now + TICK).round_up(step);
    let short = [TENTH, TENTH / 10].map(rounded).into_iter().find(|at| *at <= limit);
    short.unwrap_or(rounded(MILLISECOND))
}

fn is_decisive(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Granted { .. }
            | EventKind::Acquired { .. }
            | EventKind::LockEnded { .. }
            | EventKind::WriteSent { .. }
            | EventKind::WriteAccepted { .. }
            | EventKind::WriteRejected { .. }
            | EventKind::WriteReplyReceived { .. }
            | EventKind::Resumed
            | EventKind::Restarted
    )
}
