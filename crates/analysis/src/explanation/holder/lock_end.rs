//! Explains why a lock ended before its holder was done with it, or without a release.

use locksim_model::event::LockEndReason;
use locksim_model::protocol::Protocol;
use locksim_model::service::LeaseClock;
use locksim_model::{ClientId, EventKind, FaultKind, RenewalPolicy, Route, Target, Time};

use super::{Fate, Holder};
use crate::explanation::faults::ObservedFault;
use crate::explanation::step::{Disruption, ExpiryCause, LockEnd, Step, StepKind};
use crate::run::{NEVER, WriteArrival};

impl Holder<'_> {
    /// Returns `None` if the holder kept the lock for as long as it needed it.
    pub(super) fn lock_end(&self, reason: LockEndReason) -> Option<Fate> {
        use FaultKind::{Crash, Hang, Partition, Pause, Revoke, Shutdown};
        let stall = || self.caused_by(self.find_kind(&[Pause, Hang]));
        Some(match reason {
            LockEndReason::Released => return self.unusual_release(),
            // The expiry decides nothing if the service still honored the lock when the write arrived.
            LockEndReason::Expired if self.writes_before_revocation() => return None,
            LockEndReason::Expired => self.early_expiry().unwrap_or_else(|| self.expiry()),
            LockEndReason::StateLost => self.state_loss(),
            LockEndReason::Revoked => self.ended(
                self.caused_by(self.find_kind(&[Crash])).or_else(stall),
                LockEnd::Revoked(self.find_kind(&[Revoke]).copied()),
            ),
            LockEndReason::Disconnected => {
                let keepalive = self.run.setup().profile().keepalive();
                let partition = self.find(|observed| {
                    observed.fault.kind == Partition
                        && observed.span.from + keepalive == self.tenure.span.to
                });
                let exit = self.find_kind(&[Crash, Shutdown]).or(self.threat());
                match partition {
                    Some(_) => self.ended(self.caused_by(partition), LockEnd::KeepaliveTimeout),
                    None => self.ended(self.caused_by(exit), LockEnd::ConnectionClosed),
                }
            }
            LockEndReason::ConnectionReused => self.ended(stall(), LockEnd::ConnectionReused),
            LockEndReason::Deleted { by } => self.ended(stall(), LockEnd::DeletedBy(by)),
        })
    }

    /// Returns the client whose request ends the tenure, and a client clock that is wrong.
    fn clock_disagreement(&self) -> Option<(ClientId, &ObservedFault)> {
        let fault =
            self.find(|change| change.is_clock_change() && change.fault.target.client().is_some())?;
        let next = self.run.tenures.get(self.index + 1)?;
        (self.run.setup().profile().uses_client_clocks() && next.span.from == self.tenure.span.to)
            .then_some((next.client, fault))
    }

    fn unusual_release(&self) -> Option<Fate> {
        let end = self.tenure.span.to;
        if let Some((rival, fault)) = self.clock_disagreement()
            && self.deferred_release().is_some_and(|(_, until)| end < until)
        {
            return Some(self.ended(self.caused_by(Some(fault)), LockEnd::HoldOverByClock(rival)));
        }
        if let Some(shutdown) = self.find_kind(&[FaultKind::Shutdown])
            && self.attempt.shut_down_at == Some(self.attempt.hold_ended_at)
        {
            return Some(self.ended(self.caused_by(Some(shutdown)), LockEnd::ReleasedAtShutdown));
        }
        let is_in_flight = |arrival: &WriteArrival| {
            arrival.write.client == self.client
                && (arrival.write.sent_at..=arrival.at).contains(&end)
        };
        (self.run.setup().workload.releases_early() && self.run.arrivals().iter().any(is_in_flight))
            .then(|| self.ended(self.caused_by(self.write_in_flight()), LockEnd::ReleasedEarly))
    }

    /// Returns the step that explains why the key on one server was enough to lose the majority.
    fn bare_majority(&self) -> Option<Step> {
        let profile = self.run.setup().profile();
        let is_unreachable = |observed: &&ObservedFault| {
            matches!(observed.fault.target, Target::Connection(_, Some(_)))
                && observed.span.contains(self.tenure.span.from)
        };
        let partitions = || self.faults.iter().filter(is_unreachable);
        let event = partitions().map(|partition| partition.event).min()?;
        let kind = StepKind::Disruption(self.client, Disruption::BareMajority);
        (self.tenure.server_count == profile.majority().into()
            && partitions().count() + self.tenure.server_count == profile.servers.into())
        .then_some(Step { event, kind })
    }

    /// Returns the fault of the server on which the tenure ends, among `kinds`.
    fn fault_of_last_server(&self, kinds: &[FaultKind]) -> Option<&ObservedFault> {
        let server = self.run.trace.events[self.end_event?].actor;
        self.find(|observed| {
            kinds.contains(&observed.fault.kind)
                && matches!(observed.fault.target, Target::Server(_))
                && observed.fault.target.affected_node() == server
        })
    }

    /// Explains an expiry that a wrong clock caused before the lease had passed.
    fn early_expiry(&self) -> Option<Fate> {
        if let Some((rival, fault)) = self.clock_disagreement()
            && self.run.expired_by_clock_skew(self.tenure)
        {
            return Some(self.ended(self.caused_by(Some(fault)), LockEnd::RivalClock(rival)));
        }
        let (setup, end) = (self.run.setup(), self.tenure.span.to);
        let fault = self.fault_of_last_server(&[FaultKind::ClockJump])?;
        let is_timed_by_server = !setup.profile().uses_client_clocks()
            && !setup.profile().is_timed_by_waiters()
            && (setup.slew.is_some() || setup.profile().lease_clock == LeaseClock::Wall);
        let deadline = self.run.local_deadline(self.client, end).filter(|_| self.is_used())?;
        (is_timed_by_server && end < deadline).then(|| match setup.servers() {
            1 => self.ended(self.caused_by(Some(fault)), LockEnd::ServerClock),
            _ => self.ended(self.bare_majority(), LockEnd::KeyLost(*fault)),
        })
    }

    fn state_loss(&self) -> Fate {
        use FaultKind::{Failover, Restart, SplitBrain, StateLossOutage};
        let span = self.tenure.span;
        if let Some(restart) = self.fault_of_last_server(&[Restart])
            && self.run.multi_server_count().is_some()
        {
            return self.ended(self.bare_majority(), LockEnd::KeyLost(*restart));
        }
        let fault = self.find(|observed| {
            [Failover, SplitBrain, Restart, StateLossOutage].contains(&observed.fault.kind)
                && observed.span.from == span.to
        });
        let is_promotion = self.run.trace.events.iter().any(|event| {
            event.at == span.to && matches!(event.kind, EventKind::ReplicaPromoted { .. })
        });
        let end = match self.run.setup().profile().protocol {
            _ if !is_promotion => LockEnd::NotPersisted,
            Protocol::Keys(rules)
                if rules.replication_lag.is_some_and(|lag| span.from + lag <= span.to) =>
            {
                LockEnd::CopyExpired
            }
            _ => LockEnd::NotReplicated,
        };
        self.ended(self.caused_by(fault), end)
    }

    fn expiry(&self) -> Fate {
        let (run, end) = (self.run, self.tenure.span.to);
        let has_sent = self.attempt.write_sent_at.is_some_and(|at| at < end);
        let renews = match self.renewal_policy() {
            RenewalPolicy::Always => true,
            RenewalPolicy::UntilWrite => !has_sent,
            RenewalPolicy::Never => false,
        };
        let exit = self.find_kind(&[FaultKind::Crash, FaultKind::Shutdown]);
        let has_released = run.setup().has_releases()
            && self.attempt.released_at.is_some()
            && self.deferred_release().is_none_or(|(_, until)| until <= end);
        let (disruption, cause) = if run.trace.events[self.tenure.event].kind
            == (EventKind::StaleLockRestored { client: self.client })
        {
            let kind = StepKind::Disruption(self.client, Disruption::RestoredLock);
            (
                Some(Step { event: self.tenure.event, kind }),
                ExpiryCause::ReleaseLost { has_written: false },
            )
        } else if let Some(delay) = self.write_in_flight()
            && !renews
            && delay.span.duration() * 2 > run.setup().granted_lease()
        {
            let stops_renewals = self.renewal_policy() == RenewalPolicy::UntilWrite;
            (Some(self.disruption(delay, stops_renewals)), ExpiryCause::WriteInFlight)
        } else if exit.is_some() && !has_released {
            let has_crashed = self.attempt.crashed_at.is_some();
            (
                self.caused_by(exit),
                if has_crashed { ExpiryCause::Dead } else { ExpiryCause::NotReleased },
            )
        } else if !self.is_used() {
            (self.caused_by(self.silencing_fault()), ExpiryCause::Unused)
        } else if self.deferred_release().is_some_and(|(_, until)| end < until) {
            (None, ExpiryCause::MinimumHold)
        } else if self.attempt.hold_ended_at <= end {
            let fault = self.silencing_fault();
            let is_in_outage = fault.is_some_and(|fault| self.expires_during(fault));
            let stops_renewals = renews && self.attempt.aborted.is_some();
            let cause = match (is_in_outage, has_released) {
                (true, _) => ExpiryCause::DuringOutage,
                (_, true) => {
                    let is_blocked = fault.is_some_and(|fault| {
                        fault.is_outage() || fault.fault.kind == FaultKind::Partition
                    });
                    let has_written = is_blocked
                        && self.attempt.aborted.is_none()
                        && self.attempt.write_reply_at.is_some()
                        && !run.workload().is_leader();
                    ExpiryCause::ReleaseLost { has_written }
                }
                (_, false) => ExpiryCause::NotReleased,
            };
            (fault.map(|fault| self.disruption(fault, stops_renewals)), cause)
        } else if renews {
            self.failed_renewals()
        } else {
            self.overrun()
        };
        let cause = match cause {
            ExpiryCause::Dead | ExpiryCause::NotReleased | ExpiryCause::ReleaseLost { .. }
                if self.is_restarted_by_outage() =>
            {
                ExpiryCause::AfterOutage { keeps_lock: cause == ExpiryCause::NotReleased }
            }
            _ => cause,
        };
        let keys = run.keys.iter().filter(|key| {
            key.client == self.client
                && key.span.duration() >= run.setup().granted_lease()
                && key.span.to.since(end).max(end.since(key.span.to)) <= run.setup().max_latency()
        });
        let on_all_servers = run.multi_server_count() == Some(keys.count());
        self.ended(disruption, LockEnd::Expired { cause, on_all_servers })
    }

    /// Returns whether the lock lasts for a whole lease after an outage, without a renewal.
    fn is_restarted_by_outage(&self) -> bool {
        let (lease, end) = (self.run.setup().granted_lease(), self.tenure.span.to);
        let deadline = self.run.local_deadline(self.client, end).unwrap_or(NEVER);
        !matches!(self.run.setup().profile().protocol, Protocol::Keys(_))
            && self.faults.iter().any(|fault| {
                fault.is_outage()
                    && deadline < fault.span.to + lease
                    && fault.span.to + lease <= end
            })
    }

    /// Returns whether `fault` is an outage during which the lease expires.
    fn expires_during(&self, fault: &ObservedFault) -> bool {
        let (setup, end) = (self.run.setup(), self.tenure.span.to);
        // A waiter that times the lease can act on its expiry only after the outage.
        let is_noticed_later = setup.profile().is_timed_by_waiters()
            && end.since(fault.span.to) < setup.granted_lease()
            && fault.span.duration() > setup.granted_lease() + setup.handover_delay();
        fault.is_outage() && (fault.span.contains(end) || is_noticed_later)
    }

    /// Returns when the lease expired. A service other than a key store notices that only later.
    fn lease_end(&self) -> Time {
        match self.run.setup().profile().protocol {
            Protocol::Keys(_) => self.tenure.span.to,
            Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
                self.tenure.lease_expired_at
            }
        }
    }

    /// Returns a fault during the last lease that keeps the holder's messages from the service.
    fn silencing_fault(&self) -> Option<&ObservedFault> {
        use FaultKind::*;
        let deadline = self.run.local_deadline(self.client, self.tenure.span.to);
        let from = match deadline.filter(|_| self.is_used()) {
            Some(deadline) => deadline.min(self.lease_end()) - self.run.setup().granted_lease(),
            None => self.tenure.span.from,
        };
        self.find(|observed| {
            let target = observed.fault.target;
            let reaches_others = self.run.setup().servers() > 1 && target.server().is_some();
            let is_silencing = match observed.fault.kind {
                Pause | Partition | Restart | ReleaseFailure => true,
                Outage | RefusingOutage | StateLossOutage => true,
                Delay | MessageLoss => {
                    matches!(
                        target,
                        Target::Message(_, Route::ToService(_) | Route::FromService(_))
                    )
                }
                SplitBrain => target.client() == Some(self.client),
                Failover => observed.end_event.is_some(),
                Crash | Shutdown | Hang | Revoke | ClockJump | ClockRollback => false,
            };
            is_silencing && !reaches_others && observed.overlaps(from, self.tenure.span.to)
        })
    }

    /// Explains the expiry of a lease that its holder tries to renew.
    fn failed_renewals(&self) -> (Option<Step>, ExpiryCause) {
        let Some(fault) = self.silencing_fault() else {
            return (None, ExpiryCause::RenewalsFailed);
        };
        let (kind, duration) = (fault.fault.kind, fault.span.duration());
        let remaining = self.lease_end().since(fault.span.from);
        let cause = if duration >= self.run.setup().granted_lease() {
            ExpiryCause::Silenced(kind)
        } else if !remaining.is_zero() && remaining <= duration {
            ExpiryCause::Remainder(kind, remaining)
        } else {
            ExpiryCause::RenewalsFailed
        };
        (Some(self.disruption(fault, true)), cause)
    }

    /// Explains the expiry of a lease that nothing renews.
    fn overrun(&self) -> (Option<Step>, ExpiryCause) {
        use FaultKind::{Delay, Hang, MessageLoss, Pause};
        let (lease, work) =
            (self.run.setup().granted_lease(), self.run.setup().clients[self.client].work);
        let mut stalls = self.faults.iter().filter(|observed| {
            let is_request =
                matches!(observed.fault.target, Target::Message(_, Route::ToService(_)));
            [Pause, Hang, Delay, MessageLoss].contains(&observed.fault.kind) && !is_request
        });
        let is_overrun = work >= lease || self.run.workload().is_leader();
        let Some(stall) =
            stalls.next().filter(|stall| !is_overrun || stall.span.duration() >= lease)
        else {
            return (self.long_work(), ExpiryCause::NotRenewed);
        };
        let (kind, duration) = (stall.fault.kind, stall.span.duration());
        // The lock is needed until the write arrives.
        let done = self.attempt.write_sent_at.map(|at| at + self.run.setup().latency);
        let done = done.filter(|done| *done > self.tenure.span.to);
        let total = done.unwrap_or(self.attempt.hold_ended_at).since(self.tenure.span.from);
        let cause = if duration >= lease && kind == Pause {
            ExpiryCause::Silenced(kind)
        } else if duration < lease && lease < total && done.is_some() && stalls.next().is_none() {
            let could_renew =
                kind != Pause || stall.span.to + self.run.setup().max_latency() < self.lease_end();
            ExpiryCause::FaultPlusWork { kind, rest: total.saturating_sub(duration), could_renew }
        } else {
            ExpiryCause::NotRenewed
        };
        (self.caused_by(Some(stall)), cause)
    }

    /// Returns the delay of a write that is still in flight when the tenure ends.
    fn write_in_flight(&self) -> Option<&ObservedFault> {
        self.find(|delay| {
            delay.fault.target.writer().is_some() && delay.span.to > self.tenure.span.to
        })
    }
}
