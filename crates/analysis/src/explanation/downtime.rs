//! Measures downtime. The recorded waits say which mechanisms prolong it.

use locksim_model::activity::Blocker;
use locksim_model::causes::EndingFault;
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::protocol::CleanupPolicy;
use locksim_model::{ClientId, Duration, EventKind};

use crate::run::{ClientAttempt, Interval, NEVER, Run};

/// An interval in which a live client wanted to work but no client did.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Downtime {
    /// The interval of the downtime.
    pub span: Interval,
    /// The index in [`Run::tenures`] of the last tenure that began before it.
    pub last_tenure: Option<usize>,
    /// The [`late_candidate`], if there is one.
    pub late_candidate: Option<ClientId>,
    /// The mechanisms that prolonged the downtime, in the order in which they took effect.
    pub causes: Vec<DowntimeCause>,
    /// Whether the lock stays blocked beyond one lease for most of the downtime.
    pub far_exceeds_lease: bool,
}

/// A mechanism that keeps the next client waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DowntimeCause {
    /// The lease of the last holder has to expire first.
    Expiry,
    /// The lock has a minimum hold time.
    MinimumHold,
    /// Only TCP keepalive detects an unresponsive host.
    Keepalive,
    /// The service withholds the lock after its holder fails.
    LockDelay,
    /// Waiters notice that the lock is free only when they next poll.
    Polling,
    /// A waiter that hears of no release sleeps until the lease that it last saw would expire.
    NoNotification,
}

/// The minimum delay that a cause must add to be reported.
pub(super) const MIN_REPORTED_DELAY: Duration = Duration::from_millis(500);

/// Returns whether `part` of a wait that takes `whole` is worth reporting.
pub(super) fn is_significant(part: Duration, whole: Duration) -> bool {
    part >= MIN_REPORTED_DELAY && part * 20 > whole
}

/// Returns whether a client acquires the lock during `idle` or at its end.
pub(super) fn ends_with_election(run: &Run, idle: Interval) -> bool {
    run.attempts()
        .filter_map(|attempt| attempt.acquired_at)
        .any(|at| idle.from < at && at <= idle.to)
}

/// Returns the intervals that count as downtime. With the user's own faults, those of a leader are the gaps
/// that the headline adds up.
pub(super) fn intervals(run: &Run) -> Vec<Interval> {
    if run.workload().is_leader() && run.has_chosen_faults() {
        run.gaps_in_work()
    } else {
        run.idle_intervals.clone()
    }
}

impl Downtime {
    /// Returns the duration of the downtime if that is the whole time without a leader.
    pub fn leaderless(&self) -> Option<Duration> {
        if self.late_candidate.is_some() {
            return None;
        }
        Some(self.span.duration())
    }

    /// Analyzes the idle interval that matters most, which is the longest. If a leader's tenure goes
    /// wrong, a stall that is shorter than the lease does not count. Returns `None` if there is no such interval, or
    /// if it does not end within the run.
    pub fn of(run: &Run) -> Option<Downtime> {
        let needs_election = run.workload().is_leader()
            && (0..run.tenures.len()).any(|index| run.has_gone_wrong(index));
        let lease = run.setup().profile().lease().unwrap_or_default();
        let counts = |idle: &&Interval| {
            !needs_election || idle.duration() > lease || ends_with_election(run, **idle)
        };
        let span = *intervals(run).iter().filter(counts).max_by_key(|idle| idle.duration())?;
        if span.to == NEVER || span.to >= run.trace.end {
            return None;
        }
        Some(Downtime::during(run, span))
    }

    /// Analyzes one of the idle intervals of a run.
    pub fn during(run: &Run, span: Interval) -> Downtime {
        let setup = run.setup();
        let duration = span.duration();

        let last_tenure = run.tenures.iter().rposition(|tenure| tenure.span.from <= span.from);
        let next = run.attempts().find(|attempt| attempt.acquired_at == Some(span.to));
        let time_blocked = |matches: fn(Blocker) -> bool| {
            next.map_or(Duration::ZERO, |next| run.time_blocked(next.id, span, matches))
        };
        let is_held = |blocker| matches!(blocker, Blocker::Holder(_));
        let held = time_blocked(is_held);
        let withheld = time_blocked(|blocker| blocker == Blocker::LockDelay);
        let lease = setup.profile().lease().unwrap_or_default();
        // A waiter that times the lease starts its timer only at the poll after the last renewal.
        let late_start = if setup.profile().is_timed_by_waiters() {
            held.saturating_sub(lease)
        } else {
            Duration::ZERO
        };
        let polling = late_start + time_blocked(|blocker| blocker == Blocker::NextPoll);

        // The tenure that the next client had to wait for.
        let awaited = run
            .tenures
            .iter()
            .position(|tenure| span.from < tenure.span.to && tenure.span.to <= span.to);
        let why_held = awaited.and_then(|index| match run.tenures[index] {
            tenure if matches!(tenure.ending_fault(), Some(EndingFault::Keepalive(_))) => {
                Some((DowntimeCause::Keepalive, held))
            }
            tenure if tenure.end_reason == Some(LockEndReason::Expired) => {
                Some((DowntimeCause::Expiry, held))
            }
            _ => {
                let (_, until) = run.deferred_release(index)?;
                let hold = Interval { to: until.min(span.to), ..span };
                Some((DowntimeCause::MinimumHold, run.time_blocked(next?.id, hold, is_held)))
            }
        });
        let why_asleep = next.and_then(|next| sleep_cause(run, next));

        let parts = [
            why_held,
            Some((DowntimeCause::LockDelay, withheld)),
            why_asleep.map(|cause| (cause, polling)),
        ];
        let significant =
            parts.into_iter().flatten().filter(|(_, time)| is_significant(*time, duration));
        let causes = significant.map(|(cause, _)| cause);
        let blocked = why_held.map_or(Duration::ZERO, |(_, time)| time) + withheld;
        Downtime {
            span,
            last_tenure,
            late_candidate: late_candidate(run, span),
            causes: causes.collect(),
            far_exceeds_lease: blocked.saturating_sub(lease) * 2 > duration,
        }
    }
}

/// Returns why `waiter` sleeps before the request that succeeds. Returns `None` if it is queued, or
/// if it backs off because the service has not replied.
fn sleep_cause(run: &Run, waiter: &ClientAttempt) -> Option<DowntimeCause> {
    let setup = run.setup();
    let library = setup.client_rules.keys();
    let mut events = run.trace.events.iter().rev().filter(|event| waiter.includes(event));
    let failure = events.find_map(|event| match event.kind {
        EventKind::AcquireFailed { replies, retry_in, .. } => Some((replies, retry_in)),
        _ => None,
    });
    if library.subscribes_to_release {
        let (replies, _) = failure?;
        if replies == 0 {
            return None;
        }
        return Some(DowntimeCause::NoNotification);
    }

    // The sleep includes the cleanup, which waits for a silent server until its timeout.
    let poll = *setup.polling_range().end();
    let is_mostly_cleanup = library.cleanup == CleanupPolicy::Blocking
        && failure.is_some_and(|(_, sleep)| sleep > poll * 2);
    // A former leader waits before its first request, however often it would poll afterward.
    let is_first_request = waiter.number > run.first_attempt(waiter.id).number
        && failure.is_none()
        && run.denial(waiter).is_none()
        && run.failed_messages(waiter, MessageTopic::Request).next().is_none();
    if is_mostly_cleanup || is_first_request || poll.is_zero() {
        return None;
    }
    Some(DowntimeCause::Polling)
}

/// Returns the candidate whose start begins `downtime`, if there has been no leader for a while by then.
pub fn late_candidate(run: &Run, downtime: Interval) -> Option<ClientId> {
    let leaders =
        run.attempts().filter(|leader| leader.acquired_at.is_some_and(|at| at <= downtime.from));
    let uncounted = downtime.from.since(leaders.map(|leader| leader.hold_ended_at).max()?);
    let candidate =
        run.attempts().find(|candidate| candidate.requested_at == Some(downtime.from))?;
    if !run.workload().is_leader() || !is_significant(uncounted, downtime.duration()) {
        return None;
    }
    Some(candidate.id)
}
