//! Measures downtime, and finds its causes by rerunning the simulation without each possible cause.

use locksim_model::activity::Blocker;
use locksim_model::engine::{StepBudget, WhatIf, World};
use locksim_model::event::LockEndReason;
use locksim_model::protocol::Protocol;
use locksim_model::{Duration, Fault};

use crate::diagnosis::{Cause, rerun_without};
use crate::run::{Interval, NEVER, Run};

/// The longest interval of a run in which a live client wanted to work but no client did.
#[derive(Clone, PartialEq, Debug)]
pub struct Downtime {
    /// The interval of the downtime.
    pub span: Interval,
    /// The responsible faults. Without any one of them, the downtime would have been much shorter
    /// or would not have started when it did.
    pub faults: Vec<Fault>,
    /// The index in [`Run::tenures`] of the last tenure that began before it.
    pub last_tenure: Option<usize>,
    /// The mechanisms that prolonged the downtime, in the order in which they took effect.
    pub causes: Vec<DowntimeCause>,
    /// Whether `causes` explain most of the downtime, not counting polling. Always false unless the
    /// downtime is longer than the lease.
    pub is_mostly_explained: bool,
}

/// A mechanism that keeps the next client waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DowntimeCause {
    /// The lease of the last holder has to expire first.
    Expiry,
    /// The service checks for expired leases only from time to time.
    LateExpiry,
    /// A client does not release its lock on shutdown.
    NoRelease,
    /// The lock has a minimum hold time.
    MinimumHold,
    /// The service keeps a session for up to twice its TTL.
    SessionGrace,
    /// Only TCP keepalive detects an unresponsive host.
    Keepalive,
    /// The service withholds the lock after its holder fails.
    LockDelay,
    /// Waiters notice that the lock is free only when they next poll.
    Polling,
}

/// Each cause of downtime, paired with the hypothetical change to the model that removes it.
const CAUSE_COUNTERFACTUALS: [(DowntimeCause, WhatIf); 6] = [
    (DowntimeCause::NoRelease, WhatIf::ReleaseOnShutdown),
    (DowntimeCause::MinimumHold, WhatIf::NoMinHold),
    (DowntimeCause::SessionGrace, WhatIf::NoGracePeriod),
    (DowntimeCause::Keepalive, WhatIf::NoKeepalive),
    (DowntimeCause::LockDelay, WhatIf::NoLockDelay),
    (DowntimeCause::Polling, WhatIf::EagerWaiters),
];

/// The minimum delay that a cause must add to be reported.
const MIN_REPORTED_DELAY: Duration = Duration::from_millis(500);

impl Downtime {
    /// Analyzes the longest idle interval of a run, ignoring all others. Returns `None` if there is
    /// no idle interval or the longest one does not end within the run.
    pub(super) fn of(run: &Run, budget: &StepBudget) -> Option<Downtime> {
        let span = run
            .longest_idle_interval()
            .filter(|idle| idle.to != NEVER && idle.to < run.trace.end)?;
        let (setup, duration) = (*run.setup(), span.duration());
        let time_saved = |world: World| {
            duration.saturating_sub(world.downtime_between(span.from, span.to, budget))
        };
        // The tenure that the next client had to wait for.
        let awaited = (run.tenures.iter())
            .find(|tenure| tenure.span.to > span.from && tenure.span.from < span.to)
            .filter(|tenure| tenure.span.to <= span.to);
        let end_reason = awaited.and_then(|tenure| tenure.end_reason);
        // Consider only the mechanisms that took effect in this run. Disabling any other mechanism
        // could free a lock that was never freed here, which would look like a saving.
        let took_effect = |(cause, _): &(DowntimeCause, WhatIf)| match cause {
            DowntimeCause::Expiry
            | DowntimeCause::LateExpiry
            | DowntimeCause::NoRelease
            | DowntimeCause::SessionGrace => end_reason == Some(LockEndReason::Expired),
            DowntimeCause::Keepalive => {
                end_reason == Some(LockEndReason::Disconnected) && run.has_keepalive_timeout()
            }
            DowntimeCause::LockDelay => setup.client_ids().any(|client| {
                run.waits(client, span).any(|(blocker, _)| blocker == Blocker::LockDelay)
            }),
            DowntimeCause::MinimumHold => true,
            // After an outage, the wait depends on timeouts rather than on the polling interval.
            DowntimeCause::Polling => awaited.and_then(|tenure| tenure.end?.outage).is_none(),
        };
        let is_significant = |saved: Duration| saved * 20 > duration && saved >= MIN_REPORTED_DELAY;
        let is_responsible = |fault: &Fault| {
            let world =
                World::new(&rerun_without(&run.resolved, &run.trace, &[Cause::Fault(*fault)]));
            let onset = span.from + duration.min(MIN_REPORTED_DELAY);
            let triggers_downtime =
                world.clone().downtime_between(span.from, onset, budget).is_zero();
            // Removing any fault can change a waiter's random backoff, so blame the fault only if
            // the downtime gets much shorter.
            triggers_downtime || time_saved(world) * 4 > duration
        };
        let cost = |(cause, what_if): (DowntimeCause, WhatIf)| {
            let saved = time_saved(what_if.build_world(setup)?);
            is_significant(saved).then_some((cause, saved))
        };
        let costs: Vec<(DowntimeCause, Duration)> =
            CAUSE_COUNTERFACTUALS.into_iter().filter(took_effect).filter_map(cost).collect();
        // Leave out the polling delay, because it is random and should not be the headline of a
        // verdict.
        let total = costs
            .iter()
            .filter(|(cause, _)| *cause != DowntimeCause::Polling)
            .fold(Duration::ZERO, |sum, (_, cost)| sum + *cost);
        let faults: Vec<Fault> = setup.faults.iter().copied().filter(is_responsible).collect();
        // A lease that expires while the service is down has kept nobody waiting.
        let expiry = awaited.filter(|tenure| {
            end_reason == Some(LockEndReason::Expired)
                && is_significant(tenure.span.to.since(span.from))
                && tenure.end.is_some_and(|end| end.outage.is_none())
        });
        let scans = matches!(setup.profile().protocol, Protocol::Sessions(rules) if rules.grace_period.is_zero());
        let late = expiry.filter(|tenure| {
            let period = tenure.end.and_then(|end| end.period);
            scans
                && period.is_some_and(|period| period.restarted_by.is_none())
                && is_significant(tenure.span.to.since(tenure.lease_expired_at))
        });
        let waits =
            [expiry.map(|_| DowntimeCause::Expiry), late.map(|_| DowntimeCause::LateExpiry)];
        let delays = costs.into_iter().map(|(cause, _)| cause);
        Some(Downtime {
            span,
            faults,
            last_tenure: run.tenures.iter().rposition(|tenure| tenure.span.from <= span.from),
            causes: waits.into_iter().flatten().chain(delays).collect(),
            is_mostly_explained: setup.profile().lease().is_none_or(|lease| duration > lease)
                && total * 2 > duration,
        })
    }
}
