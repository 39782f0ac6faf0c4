//! Measures downtime, and finds its causes by rerunning the simulation without each possible cause.

use locksim_model::engine::{StepBudget, WhatIf, World};
use locksim_model::event::LockEndReason;
use locksim_model::{ClientId, Duration, Fault};

use super::evidence::LeaseAge;
use crate::diagnosis::{Cause, rerun_without};
use crate::run::{NEVER, Run};

/// The longest interval of a run in which a live client wanted to work but no client did.
#[derive(Clone, PartialEq, Debug)]
pub struct Downtime {
    /// The duration of the downtime.
    pub duration: Duration,
    /// The responsible faults. Without any one of them, the downtime would have been much shorter
    /// or would not have started when it did.
    pub faults: Vec<Fault>,
    /// The age of the lease when one of `faults` began, if that fault was shorter than the lease but
    /// still made it expire.
    pub lease_age: Option<LeaseAge>,
    /// The client that held the lock during the downtime.
    pub holder: Option<ClientId>,
    /// The last client that started working before the downtime.
    pub predecessor: Option<ClientId>,
    /// The client that took over when the downtime ended, or `None` if the predecessor resumed.
    pub successor: Option<ClientId>,
    /// Why the holder's lock ended, if the next client had to wait for it to end.
    pub awaited_lock_end: Option<LockEndReason>,
    /// The mechanisms that prolonged the downtime, in the order in which they took effect.
    pub causes: Vec<DowntimeCause>,
    /// Whether `causes` explain most of the downtime, not counting polling. Always false unless the
    /// downtime is longer than the lease.
    pub is_mostly_explained: bool,
}

/// A mechanism that keeps the next client waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DowntimeCause {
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
        let span =
            run.longest_idle_interval().filter(|it| it.to != NEVER && it.to < run.trace.end)?;
        let (setup, duration) = (*run.setup(), span.duration());
        let time_saved = |world: World| {
            duration.saturating_sub(world.downtime_between(span.from, span.to, budget))
        };
        let tenure = run
            .tenures
            .iter()
            .find(|tenure| tenure.span.to > span.from && tenure.span.from < span.to);
        let end_reason =
            tenure.filter(|tenure| tenure.span.to <= span.to).and_then(|tenure| tenure.end_reason);
        // Consider only the mechanisms that took effect in this run. Disabling any other mechanism
        // could free a lock that was never freed here, which would look like a saving.
        let took_effect = |(cause, _): &(DowntimeCause, WhatIf)| match cause {
            DowntimeCause::NoRelease | DowntimeCause::SessionGrace => {
                end_reason == Some(LockEndReason::Expired)
            }
            DowntimeCause::Keepalive => {
                end_reason == Some(LockEndReason::Disconnected) && run.has_keepalive_timeout()
            }
            DowntimeCause::LockDelay => {
                run.lock_delays.iter().any(|it| it.to > span.from && it.from < span.to)
            }
            DowntimeCause::MinimumHold | DowntimeCause::Polling => true,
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
            .filter(|(it, _)| *it != DowntimeCause::Polling)
            .fold(Duration::ZERO, |sum, (_, cost)| sum + *cost);
        let faults: Vec<Fault> = setup.faults.iter().copied().filter(is_responsible).collect();

        Some(Downtime {
            duration,
            lease_age: faults.iter().find_map(|fault| LeaseAge::of(run, fault)),
            faults,
            holder: tenure.map(|tenure| tenure.client),
            predecessor: run
                .attempts()
                .filter(|it| it.acquired_at.is_some_and(|acquired_at| acquired_at <= span.from))
                .max_by_key(|it| it.acquired_at)
                .map(|it| it.id),
            successor: run
                .attempts()
                .find(|it| {
                    it.acquired_at.is_some_and(|acquired_at| {
                        span.from < acquired_at && acquired_at <= span.to
                    })
                })
                .map(|it| it.id),
            awaited_lock_end: end_reason
                .filter(|_| tenure.is_some_and(|it| is_significant(it.span.to.since(span.from)))),
            causes: costs.into_iter().map(|(cause, _)| cause).collect(),
            is_mostly_explained: setup.profile().lease().is_none_or(|lease| duration > lease)
                && total * 2 > duration,
        })
    }
}
