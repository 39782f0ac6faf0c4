//! Explains why a holder kept its lock.

use locksim_model::protocol::Protocol;
use locksim_model::service::LeaseClock;
use locksim_model::{EventKind, FaultKind, RenewalPolicy, Target};

use super::{Fate, Holder};
use crate::explanation::faults::ObservedFault;
use crate::explanation::step::{Disruption, Protection, Step, StepKind};
use crate::run::NEVER;

impl Holder<'_> {
    /// Explains why the lock survives its most likely threat.
    pub fn survival(&self) -> Fate {
        use FaultKind::{Crash, Hang, ReleaseFailure, Shutdown};
        let (run, profile) = (self.run, self.run.setup().profile());
        let is_stuck = self.is_stuck();
        let exit = self.find(|observed| {
            [Crash, Hang, ReleaseFailure, Shutdown].contains(&observed.fault.kind)
                && observed.span.to == NEVER
        });
        let fault = exit.filter(|_| is_stuck).or(self.threat());
        let stops_renewals = fault.is_some_and(|observed| {
            profile.expires()
                && self.renewal_policy() == RenewalPolicy::Always
                && self.attempt.hold_ended_at > observed.span.from
                && observed.fault.target.server().is_none()
                && (observed.is_outage()
                    || [FaultKind::Pause, FaultKind::Partition].contains(&observed.fault.kind))
        });
        let mut disruption = match fault {
            Some(fault) => Some(self.disruption(fault, stops_renewals)),
            None if is_stuck => None,
            None => self.long_work(),
        };
        let lock = match (self.deferred_release(), &disruption) {
            (Some((event, _)), _) if fault.is_none() && !is_stuck => {
                Some((event, Protection::MinimumHold))
            }

            (_, Some(step)) => self.protection(fault, step.event),
            _ if self.writes_before_revocation() => self.protection(None, self.tenure.event),
            _ if is_stuck || run.workload().is_leader() => self
                .protection(None, self.tenure.event)
                .or(Some((self.tenure.event, Protection::Undisturbed)).filter(|_| !is_stuck)),
            _ => None,
        };
        if let (Some((expiry, Protection::NotRevoked { .. })), Some(step)) = (lock, &mut disruption)
            && let StepKind::Disruption(_, Disruption::Fault { fault, lease_left, .. }) =
                &mut step.kind
            && fault.span.duration() < run.setup().granted_lease()
        {
            let left = run.trace.events[expiry].at.since(fault.span.from);
            *lease_left = Some(left).filter(|left| *left <= fault.span.duration());
        }
        let lock = lock.map(|(event, protection)| {
            let kind = if is_stuck { StepKind::LockStuck } else { StepKind::LockKept };
            Step { event, kind: kind(self.client, protection) }
        });
        Fate { disruption, lock }
    }

    /// Returns what preserves the lock despite `fault`, and the event from `start` on that shows it.
    fn protection(
        &self,
        fault: Option<&ObservedFault>,
        start: usize,
    ) -> Option<(usize, Protection)> {
        let (run, setup) = (self.run, self.run.setup());
        let (profile, lease) = (setup.profile(), setup.granted_lease());
        let is_in_tenure = |event: &usize| self.end_event.is_none_or(|end| *event <= end);
        let own_event = |from: usize, matches: fn(EventKind) -> bool| {
            run.next_event(from, |event| event.client() == Some(self.client) && matches(event.kind))
                .filter(is_in_tenure)
        };
        let is_renewal = |kind| matches!(kind, EventKind::Renewed { .. });
        let survived = fault.and_then(|fault| fault.end_event).filter(is_in_tenure);
        let shown = survived.unwrap_or(start);
        if let Some(protection) = fault.and_then(|fault| self.immunity(fault)) {
            return Some((shown, protection));
        }
        if self.attempt.leaked_at.is_some() && self.is_stuck() {
            return Some((shown, Protection::Leaked));
        }
        if !profile.expires() {
            let protection = match profile.protocol {
                _ if profile.is_pooled() && self.end_event.is_none() => Protection::Pool,
                Protocol::Connection(_) => Protection::Connection,
                _ => Protection::NoExpiry,
            };
            return Some((shown, protection));
        }
        if let Some(outage) = fault.filter(|fault| fault.is_outage())
            && matches!(profile.protocol, Protocol::Sessions(_))
            && run.local_deadline(self.client, outage.span.from) < Some(outage.span.to)
        {
            return Some((shown, Protection::NoExpiryWithoutLeader));
        }
        if let Some(expiry) = own_event(start, |kind| kind == EventKind::LocalLeaseExpired) {
            let until = own_event(expiry, is_renewal).or(self.end_event);
            let limit =
                run.trace.events[expiry].at + setup.handover_delay() + setup.max_latency() * 4;
            let is_routine = until.is_some_and(|event| run.trace.events[event].at <= limit);
            return Some((
                expiry,
                Protection::NotRevoked {
                    is_routine,
                    covers_write: self.writes_before_revocation(),
                },
            ));
        }
        let renewal = own_event(shown, is_renewal).or_else(|| own_event(start, is_renewal));
        match fault.filter(|fault| survived.is_some() && fault.span.duration() < lease) {
            Some(observed) => {
                let needs_renewal = own_event(shown, is_renewal).is_some()
                    && run.local_deadline(self.client, observed.span.from)
                        < Some(self.attempt.hold_ended_at);
                Some((shown, Protection::LongerLease { kind: observed.fault.kind, needs_renewal }))
            }
            None if self.attempt.hold_ended_at.since(self.tenure.span.from) > lease => {
                Some((renewal?, Protection::Renewal))
            }
            None => {
                let is_release =
                    |kind| matches!(kind, EventKind::Releasing | EventKind::ReleaseDeferred { .. });
                Some((
                    own_event(start, is_release)?,
                    Protection::DoneInTime { has_renewed: !self.attempt.renewals.is_empty() },
                ))
            }
        }
    }

    /// Returns the property of the service that makes a clock change or a server failure harmless.
    fn immunity(&self, observed: &ObservedFault) -> Option<Protection> {
        let (setup, target) = (self.run.setup(), observed.fault.target);
        let profile = setup.profile();
        let is_server_clock = matches!(target, Target::Server(_));
        let times_lease = profile.expires() && is_server_clock != profile.uses_client_clocks();
        let is_adjustable = profile.lease_clock == LeaseClock::Wall
            || setup.slew.is_some() && !profile.is_timed_by_waiters();
        match self.run.trace.events[observed.event].kind {
            _ if setup.servers() > 1 && target.server().is_some() => Some(Protection::Majority),
            _ if observed.is_clock_change() && profile.has_lease() && !profile.expires() => None,
            _ if observed.is_clock_change() => Some(match (times_lease, is_server_clock) {
                (true, _) if is_adjustable => Protection::SmallClockError,
                (false, false) if profile.expires() => Protection::ServiceClock,
                _ => Protection::OtherClock,
            }),
            EventKind::LeaderLost => Some(Protection::Consensus),
            EventKind::ReplicaPromoted { .. } if profile.has_lease() => {
                Some(Protection::Replicated)
            }
            _ => None,
        }
    }
}
