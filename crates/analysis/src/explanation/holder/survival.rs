//! Explains why a holder kept its lock.

use locksim_model::activity::Activity;
use locksim_model::causes::ObservedFault;
use locksim_model::event::MessageTopic;
use locksim_model::protocol::Protocol;
use locksim_model::{EventKind, FaultKind, Interval, RenewalPolicy, Target, Time};

use super::{Fate, Holder};
use crate::explanation::step::{Leeway, Protection, Step, StepKind};
use crate::run::NEVER;

impl Holder<'_> {
    /// Explains why the lock survives its [threat](Self::threat).
    pub(super) fn survival(&self) -> Fate {
        self.survival_of(self.survived_fault())
    }

    /// Returns whether the lease expires, and the holder keeps its lock only because of the timing.
    pub fn survives_by_luck(&self) -> bool {
        // A lease that has only passed in the queue is renewed before the work begins.
        self.attempt.lease_expired_at > self.attempt.acquired_at
            && !self.run.is_safe_at_any_timing()
            && self.fate().lock.is_some_and(|lock| lock.kind.is_luck())
    }

    /// Explains why the lock survives `fault`.
    pub fn survival_of(&self, fault: Option<&ObservedFault>) -> Fate {
        let run = self.run;
        let is_stuck = self.is_stuck();
        let mut disruption = match fault {
            Some(fault) => Some(self.disruption(fault, self.stops_renewals(fault))),
            None if is_stuck => None,
            None => self.long_work(),
        };

        let lock = match (self.deferred_release(), &disruption) {
            (Some((event, _)), _) if fault.is_none() && !is_stuck => {
                Some((event, Protection::MinimumHold))
            }
            (_, Some(step)) => self.protection(fault, step.event),
            _ if self.overdue_write().is_some() => self.protection(None, self.tenure.event),
            _ if is_stuck => self.protection(None, self.tenure.event),
            _ if run.workload().is_leader() => self
                .protection(None, self.tenure.event)
                .or(Some((self.tenure.event, Protection::Undisturbed))),
            _ => None,
        };

        match lock {
            Some((expiry, Protection::NotRevoked { .. })) => {
                disruption =
                    disruption.map(|step| self.with_lease_left(step, run.trace.events[expiry].at))
            }
            // A renewal that is merely postponed decides nothing.
            Some((
                _,
                Protection::LongerLease { kind: FaultKind::Pause, .. }
                | Protection::LongerLease { renews: false, .. }
                | Protection::Renewal,
            )) if self.attempt.aborted.is_none() && fault.is_some() => {
                disruption = self.caused_by(fault)
            }
            // Nor does one that waits for an election.
            Some((_, Protection::Consensus))
                if self.attempt.aborted.is_none() && run.has_chosen_faults() =>
            {
                disruption = self.caused_by(fault)
            }
            _ => {}
        }

        let lock = lock.map(|(event, protection)| {
            let kind = if is_stuck { StepKind::LockStuck } else { StepKind::LockKept };
            Step { event, kind: kind(self.client, protection) }
        });
        Fate { disruption, lock }
    }

    /// Returns the fault that the lock survives. If the lock is stuck, the fault that halts its
    /// holder takes precedence over the threat.
    fn survived_fault(&self) -> Option<&ObservedFault> {
        let last_activity = self.run.trace.causes.activity_before(self.client, NEVER);
        let last_fault = last_activity
            .filter(|last| !matches!(last.activity, Activity::Waiting(_)))
            .and_then(|last| last.fault);
        let halt = last_fault.map(|id| self.fault(id)).or(self.exit()).or(self.leak());
        // Among several faults, the one that lets the lease expire is the greatest threat.
        let expiry = self.attempt.lease_expired_at.filter(|at| {
            *at < self.attempt.hold_ended_at && !self.run.is_lease_suspended(self.client, *at)
        });
        let lapse = self.faults.iter().find(|fault| {
            self.run.has_several_faults()
                && fault.fault.kind == FaultKind::Pause
                && expiry.is_some_and(|at| fault.span.contains(at))
        });
        let threat = lapse.or(self.threat());
        if !self.is_stuck() {
            return self
                .exit()
                .filter(|exit| exit.span.from == self.attempt.hold_ended_at)
                .or(threat);
        }

        // That a lock withstands a change of a clock does not explain why it never ends.
        halt.or(threat.filter(|threat| !threat.fault.kind.is_clock_change()))
    }

    /// Returns what preserves the lock despite `fault`, and the event from `start` on that shows it.
    pub fn protection(
        &self,
        fault: Option<&ObservedFault>,
        start: usize,
    ) -> Option<(usize, Protection)> {
        let run = self.run;
        let is_in_tenure = |event: &usize| self.end_event.is_none_or(|end| *event <= end);
        let own_event = |from: usize, matches: fn(EventKind) -> bool| {
            run.next_event(from, |event| event.client() == Some(self.client) && matches(event.kind))
                .filter(is_in_tenure)
        };
        let is_renewal = |kind| matches!(kind, EventKind::Renewed { .. });
        let is_needed = |fault: &&ObservedFault| fault.span.to <= self.attempt.hold_ended_at;
        let survived =
            fault.filter(is_needed).and_then(|fault| fault.end_event).filter(is_in_tenure);
        let shown = survived.unwrap_or(start);

        if let Some(fault) = fault
            && let Some(protection) = self.immunity(fault)
        {
            // A promotion decides at once, however long the old primary keeps running.
            let event = if protection == Protection::Replicated {
                fault.event
            } else if self.attempt.period.is_none() {
                fault.end_event.filter(is_in_tenure).unwrap_or(shown)
            } else {
                shown
            };
            return Some((event, protection));
        }
        if self.attempt.leaked_at.is_some() && self.is_stuck() {
            return Some((shown, Protection::Leaked));
        }
        if !run.setup().profile().expires() {
            return Some((shown, self.protection_without_expiry(fault)));
        }

        // A renewal that has reached the service in time leaves no gap, even if its reply is late.
        let is_gap = |expiry: &usize| {
            fault.is_none()
                || self.overdue_write().is_some()
                || !self.is_renewed_in_time(run.trace.events[*expiry].at)
        };
        // Another fault can have let the lease expire before a pause.
        let is_overdue = |pause: &&ObservedFault| {
            pause.fault.kind == FaultKind::Pause
                && self.attempt.lease_expired_at.is_some_and(|at| at < pause.span.from)
                && run.is_local_lease_expired(self.client, pause.span.from)
        };
        let expiry = (fault.filter(is_overdue).map(|pause| pause.event))
            .or_else(|| own_event(start, |kind| kind == EventKind::LocalLeaseExpired));
        if let Some(expiry) = expiry.filter(is_gap)
            && !self.has_written_before(expiry)
        {
            let at = run.trace.events[expiry].at;
            let recovery = match fault {
                Some(fault) if fault.is_outage() => Some(shown),
                // Whatever else the fault does, it is an outage that lets the local lease expire.
                Some(fault) if !self.stops_renewals(fault) => {
                    self.end_of_outage_at(at).filter(is_in_tenure)
                }
                Some(_) | None => None,
            };
            if let Some(event) = recovery
                && run.is_lease_suspended(self.client, at)
            {
                return Some((event, Protection::NoExpiryWithoutLeader));
            }
            let renews = own_event(expiry, is_renewal).is_some();
            let reason = self.leeway(at);
            let covers_write = self.overdue_write().is_some();
            return Some((expiry, Protection::NotRevoked { reason, covers_write, renews }));
        }

        if let Some(event) = self.restart_before_acquisition() {
            return Some((event, Protection::NoExpiryWithoutLeader));
        }

        let renewal = own_event(start, is_renewal);
        let stalls_only_work = |observed: &ObservedFault| {
            (self.renewal_policy() == RenewalPolicy::Always
                || run.renews_during(self.client, observed.span))
                && !self.attempt.renewals.is_empty()
                && (observed.fault.kind == FaultKind::Hang
                    || observed.fault.target.writer().is_some())
        };
        let lease = run.setup().granted_lease();
        let outlasts_lease = self.attempt.hold_ended_at.since(self.tenure.span.from) > lease;
        // A renewal saves nothing if the first lease would have been enough.
        let needs_renewal = run.workload().is_leader() || outlasts_lease;
        let ended_fault = if survived.is_some() { fault } else { None };
        match ended_fault {
            Some(stall) if needs_renewal && stalls_only_work(stall) => Some((
                renewal.unwrap_or(shown).min(shown),
                Protection::RenewalDuring(stall.fault.kind),
            )),
            // If both the lease and the renewals would do, the last arm names both.
            Some(observed)
                if observed.span.duration() < lease
                    && !(stalls_only_work(observed) && renewal.is_some()) =>
            {
                let renews = needs_renewal && own_event(shown, is_renewal).is_some();
                Some((shown, Protection::LongerLease { kind: observed.fault.kind, renews }))
            }
            // A later job can renew the same lock.
            _ if outlasts_lease => {
                let is_own = |event: &usize| self.attempt.includes(&run.trace.events[*event]);
                Some((renewal.filter(is_own)?, Protection::Renewal))
            }
            _ => {
                let is_release =
                    |kind| matches!(kind, EventKind::Releasing | EventKind::ReleaseDeferred { .. });
                let has_renewed = !self.attempt.renewals.is_empty();
                Some((own_event(start, is_release)?, Protection::DoneInTime { has_renewed }))
            }
        }
    }

    /// Returns the event in which the service restarts a lease that has passed before the holder learns of
    /// its grant. Such a holder has no lease of its own to see expire.
    fn restart_before_acquisition(&self) -> Option<usize> {
        let run = self.run;
        let (id, _) = run.prolonged_leases().find(|(_, tenure)| *tenure == self.tenure)?;
        let outage = &run.trace.causes[id];
        let is_unaware = self.attempt.acquired_at >= Some(outage.span.to);
        if is_unaware && run.has_several_faults() { outage.end_event } else { None }
    }

    /// Returns the event that ends the outage which is in progress `at` that time.
    fn end_of_outage_at(&self, at: Time) -> Option<usize> {
        let outage =
            self.faults.iter().find(|fault| fault.is_outage() && fault.span.contains(at))?;
        outage.end_event
    }

    /// Returns what preserves a lock that never expires, despite `fault`.
    fn protection_without_expiry(&self, fault: Option<&ObservedFault>) -> Protection {
        let profile = self.run.setup().profile();
        if profile.is_pooled() && self.end_event.is_none() {
            return Protection::Pool;
        }

        let is_partition =
            fault.is_some_and(|observed| observed.fault.kind == FaultKind::Partition);
        match profile.protocol {
            Protocol::Connection(_) if is_partition && !self.is_stuck() => Protection::Keepalive,
            Protocol::Connection(_) => Protection::Connection,
            _ if self.is_stuck()
                && self.obstacle(MessageTopic::Release, self.tenure.span.from).is_some() =>
            {
                Protection::ReleaseLost(self.release_retries())
            }
            _ => Protection::NoExpiry,
        }
    }

    /// Returns whether the holder's only write arrives before the event `expiry`, which then decides
    /// nothing. A leader goes on writing, and the expiry of a lock that is stuck matters to its waiters.
    fn has_written_before(&self, expiry: usize) -> bool {
        if self.run.workload().is_leader() || self.is_stuck() {
            return false;
        }
        self.run.writes_of(self.attempt).any(|write| write.has_lease && write.event < expiry)
    }

    /// Returns whether the service sees no gap in a lease that expires at `expiry` by the holder's clock.
    fn is_renewed_in_time(&self, expiry: Time) -> bool {
        let causes = &self.run.trace.causes;
        let confirmed = self.attempt.renewals.iter().find(|at| expiry <= **at);
        confirmed.is_some_and(|&confirmed| {
            let next = causes
                .period_at(self.client, expiry)
                .and_then(|period| causes.period_at(self.client, period.until.min(confirmed)));
            next.is_some_and(|period| confirmed < period.until)
        })
    }

    /// Returns why the service keeps a lock whose local lease expires at `expiry`.
    fn leeway(&self, expiry: Time) -> Leeway {
        let causes = &self.run.trace.causes;
        let needed_until = self.overdue_write().map_or(self.tenure.span.to, |write| write.at);
        let period = causes.period_at(self.client, expiry);
        let has_passed = period.is_some_and(|period| {
            period.restarted_by.is_none()
                && period.until <= needed_until
                && causes.period_at(self.client, period.until) == Some(period)
        });
        let profile = self.run.setup().profile();
        // The grace period is why the lock survives only if the holder is back before its end.
        let renewal = self.attempt.renewals.iter().find(|at| expiry <= **at);
        let back_at = needed_until.min(renewal.copied().unwrap_or(NEVER));
        let restart = (causes.leases.iter())
            .filter(|other| {
                other.lease.client == self.client && other.until + profile.grace_period() < back_at
            })
            .filter(|other| period.is_some_and(|period| period.lease.from <= other.lease.from))
            .find_map(|other| other.restarted_by);
        if let Some(fault) = restart
            && self.run.has_chosen_faults()
            && !profile.is_timed_by_waiters()
        {
            Leeway::Restart(causes[fault].fault.kind)
        } else if profile.has_grace_period() {
            Leeway::GracePeriod
        } else if has_passed {
            Leeway::LateCheck
        } else {
            Leeway::LaterStart
        }
    }

    /// Returns why a change of a clock that can end leases does not end this one.
    fn clock_protection(&self, change: &ObservedFault) -> Protection {
        let Some(client) = change.fault.target.client() else { return Protection::SmallClockError };
        let asks = |to| {
            self.run
                .waits(client, Interval { from: self.tenure.span.from.max(change.span.from), to })
                .next()
                .is_some()
        };
        // A library that renews the lease stops once that has expired by its own clock.
        let is_small = change.fault.extent.amount() < Some(self.run.setup().granted_lease());
        let could_give_up = is_small && self.renewal_policy() != RenewalPolicy::Never;
        match (client == self.client, change.fault.kind) {
            (true, FaultKind::ClockJump) if !could_give_up => Protection::OwnClock,
            (true, _) => Protection::SmallClockError,
            (false, FaultKind::ClockRollback) => Protection::SlowContender,
            _ if !asks(if is_small { NEVER } else { self.tenure.span.to }) => {
                Protection::IdleContender(client)
            }
            _ => Protection::SmallClockError,
        }
    }

    /// Returns the property of the service that makes a clock change or a server failure harmless.
    pub fn immunity(&self, observed: &ObservedFault) -> Option<Protection> {
        let setup = self.run.setup();
        let profile = setup.profile();
        let target = observed.fault.target;
        let is_server_clock = matches!(target, Target::Server(_));
        let times_lease = profile.expires() && is_server_clock != profile.uses_client_clocks();
        // Slewing is not counted for a lease that the waiters time.
        let slew = if profile.is_timed_by_waiters() { None } else { setup.slew };
        let is_adjustable = profile.lease_clock.follows(slew);

        match self.run.trace.events[observed.event].kind {
            _ if setup.servers() > 1 && target.server().is_some() => Some(Protection::Majority),
            _ if observed.fault.kind.is_clock_change()
                && profile.has_lease()
                && !profile.expires() =>
            {
                None
            }
            _ if observed.fault.kind.is_clock_change() => {
                Some(match (times_lease, is_server_clock) {
                    (true, _) if is_adjustable => self.clock_protection(observed),
                    (false, false) if profile.expires() => Protection::ServiceClock,
                    _ => Protection::OtherClock,
                })
            }
            EventKind::LeaderLost => Some(Protection::Consensus),
            EventKind::ReplicaPromoted { .. } if profile.has_lease() => {
                Some(Protection::Replicated)
            }
            _ => None,
        }
    }
}
