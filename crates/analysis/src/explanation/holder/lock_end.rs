//! Explains why a lock ended before its holder was done with it, or without a release.

use locksim_model::activity::Activity;
use locksim_model::causes::{
    EndingFault, FaultId, LeasePeriod, LockEndCause, ObservedFault, SentWrite,
};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::fact::MessageFate;
use locksim_model::{Duration, Event, EventKind, Fault, FaultKind, RenewalPolicy, Target};

use super::{Fate, Holder};
use crate::diagnosis::Cause;
use crate::explanation::downtime::{MIN_REPORTED_DELAY, is_significant};
use crate::explanation::step::{
    ExpiryCause, ExpiryTimer, ExpiryTiming, LockEnd, LockHazard, NodeFailureTiming, ReleaseRetries,
    Step, StepKind,
};

/// The least time by which a service must be late to notice an expiry for a step to say so.
const MIN_LATENESS: Duration = Duration::from_millis(400);

/// What happened to a holder, and why its lease then passed.
type Lapse = (Option<Step>, ExpiryCause);

impl Holder<'_> {
    /// Returns `None` if the holder kept the lock for as long as it needed it.
    pub(super) fn lock_end(&self) -> Option<Fate> {
        let (reason, end) = self.tenure.end_reason.zip(self.tenure.end)?;
        let stall = || self.caused_by(self.stall());
        let by = |id, mechanism| self.ended(self.caused_by(Some(self.fault(id))), mechanism);
        let key_loss = |id| self.ended(self.bare_majority(), LockEnd::KeyLost(*self.fault(id)));
        let has_servers = self.run.multi_server_count().is_some();
        let is_overdue =
            self.is_used() && self.run.is_local_lease_expired(self.client, self.tenure.span.to);
        Some(match (reason, end.fault) {
            (LockEndReason::Released, Some(EndingFault::Clock(id)))
                if self
                    .deferred_release()
                    .is_some_and(|(_, until)| self.tenure.span.to < until) =>
            {
                by(id, LockEnd::HoldOverByClock(end.claimant?))
            }
            (LockEndReason::Released, _) => return self.unusual_release(),
            // The expiry decides nothing if the service still honored the lock when the write arrived.
            (LockEndReason::Expired, _) if self.overdue_write().is_some() => return None,
            (_, Some(EndingFault::Clock(id)))
                if !is_overdue && !self.would_expire_anyway(id, end) =>
            {
                match end.claimant.or(self.fault(id).fault.target.client()) {
                    Some(rival) => by(id, LockEnd::RivalClock(rival)),
                    None if has_servers => key_loss(id),
                    None => by(id, LockEnd::ServerClock),
                }
            }
            (_, Some(EndingFault::OutdatedReplica(id))) => by(id, LockEnd::CopyExpired),
            (_, Some(EndingFault::Keepalive(id))) => by(id, LockEnd::KeepaliveTimeout),
            (_, Some(EndingFault::NodeCheck(id))) => {
                by(id, LockEnd::NodeFailed(self.node_failure_timing(self.fault(id))))
            }
            (LockEndReason::Expired, _) => self.expiry(end, end.period?),
            (LockEndReason::StateLost, Some(EndingFault::Removal(id))) => {
                match self.fault(id).fault.kind {
                    FaultKind::Restart if has_servers => key_loss(id),
                    FaultKind::Failover | FaultKind::SplitBrain => by(id, LockEnd::NotReplicated),
                    FaultKind::RefusingOutage | FaultKind::DroppingOutage => {
                        by(id, LockEnd::ConnectionReset)
                    }
                    _ => by(id, LockEnd::NotPersisted),
                }
            }
            (LockEndReason::Revoked, Some(EndingFault::Removal(id))) => self.ended(
                self.caused_by(self.exit().filter(|exit| exit.fault.kind == FaultKind::Crash))
                    .or_else(stall),
                LockEnd::Revoked(*self.fault(id)),
            ),
            // Only a fault ends a lock in these ways.
            (LockEndReason::StateLost | LockEndReason::Revoked | LockEndReason::NodeFailed, _) => {
                return None;
            }
            (LockEndReason::Disconnected, _) => {
                let exit = self.exit().or(self.stall());
                self.ended(self.caused_by(exit), LockEnd::ConnectionClosed)
            }
            (LockEndReason::ConnectionReused, _) => self.ended(stall(), LockEnd::ConnectionReused),
            (LockEndReason::Deleted { by }, _) => self.ended(stall(), LockEnd::DeletedBy(by)),
        })
    }

    /// Returns whether a clock that `jump`s only hastens an expiry: another fault would let the whole lease
    /// pass, and the holder would have had enough time without that.
    fn would_expire_anyway(&self, jump: FaultId, end: LockEndCause) -> bool {
        let Some(period) = end.period else { return false };
        let setup = self.run.setup();
        let full_expiry = period.lease.from + setup.granted_lease();
        let is_silenced = (self.obstacle(MessageTopic::Renewal, period.lease.from))
            .is_some_and(|fault| fault.span.contains(full_expiry));
        let needed = setup.clients[self.client].work + MIN_REPORTED_DELAY;
        let overruns = !self.renews()
            && self.stall().is_some()
            && full_expiry < self.attempt.hold_ended_at
            && needed < self.tenure.span.duration();
        let is_immediate =
            self.tenure.span.to.since(self.fault(jump).span.from) < MIN_REPORTED_DELAY;
        self.run.has_several_faults() && !is_immediate && (is_silenced || overruns)
    }

    fn node_failure_timing(&self, partition: &ObservedFault) -> NodeFailureTiming {
        let timeout = self.run.setup().profile().node_timeout().unwrap_or_default();
        if self.tenure.span.to > partition.span.from + timeout {
            NodeFailureTiming::AfterOutage
        } else {
            NodeFailureTiming::AtTimeout
        }
    }

    fn unusual_release(&self) -> Option<Fate> {
        if self.attempt.shut_down_at.is_some()
            && let Some(shutdown) = self.halt()
        {
            let end = LockEnd::ReleasedAtShutdown(self.exit_delay());
            return Some(self.ended(Some(shutdown), end));
        }
        if !self.run.setup().workload.releases_early() {
            return None;
        }

        let write = self.write_in_flight()?;
        let disruption = self.caused_by(write.fault.map(|id| self.fault(id)));
        Some(self.ended(disruption, LockEnd::ReleasedEarly))
    }

    /// Returns the kind of the pause or delay that keeps a holder which is shut down from exiting.
    fn exit_delay(&self) -> Option<FaultKind> {
        let last = self.run.trace.causes.activity_before(self.client, self.attempt.released_at?)?;
        let kind = self.fault(last.fault?).fault.kind;
        match (last.activity, kind) {
            (Activity::Paused, FaultKind::Pause) => Some(kind),
            (Activity::Writing, FaultKind::Delay)
                if self.attempt.shut_down_at < self.attempt.released_at =>
            {
                Some(kind)
            }
            _ => None,
        }
    }

    /// Returns the step that explains why the key on one server was enough to lose the majority.
    fn bare_majority(&self) -> Option<Step> {
        let causes = &self.run.trace.causes;
        let requests = self.run.failed_messages(self.attempt, MessageTopic::Request);
        let faults = requests.map(|streak| &causes[streak.fault]);
        let partitions: Vec<&ObservedFault> = faults
            .filter(|observed| matches!(observed.fault.target, Target::Connection(_, Some(_))))
            .collect();
        let event = partitions.iter().map(|partition| partition.event).min()?;

        let profile = self.run.setup().profile();
        let is_bare_majority = self.tenure.server_count == profile.majority().into()
            && partitions.len() + self.tenure.server_count == profile.servers.into();
        if !is_bare_majority {
            return None;
        }
        Some(Step { event, kind: StepKind::Disruption(self.client, LockHazard::BareMajority) })
    }

    /// Explains an expiry by what became of the renewals since `period` began.
    fn expiry(&self, end: LockEndCause, period: LeasePeriod) -> Fate {
        let run = self.run;
        // A renewal that fails after the lease has expired is not why it expires.
        let failure =
            (self.obstacle_before(MessageTopic::Renewal, period.lease.from, period.until))
                .or_else(|| self.obstacle(MessageTopic::Renewal, period.lease.from));
        // A holder that stops only once its lease is over does not cause the expiry by stopping.
        let stopped_at = self.attempt.hold_ended_at;
        let has_stopped = stopped_at <= self.tenure.span.to
            && (period.restarted_by.is_some()
                || stopped_at <= period.lease.from
                || !run.is_local_lease_expired(self.client, stopped_at));
        let gives_up = |event: &Event| {
            event.client() == Some(self.client)
                && event.at < period.until
                && matches!(event.kind, EventKind::LossDetected { .. } | EventKind::Aborted { .. })
        };
        let has_given_up = run.next_event(self.tenure.event, gives_up).is_some();
        let renews = match self.renewal_policy() {
            RenewalPolicy::Always => true,
            RenewalPolicy::UntilWrite => {
                self.attempt.write_sent_at.is_none_or(|at| period.until <= at)
            }
            RenewalPolicy::Never => false,
        };

        let (disruption, cause) = match failure {
            _ if has_stopped || !self.is_used() => self.abandonment(period, failure),
            _ if !renews => self.overrun(period),
            // Only renewals of another session can extend the local lease beyond the server's.
            _ if run.setup().client_rules.sessions().keeps_session
                && !run.is_local_lease_expired(self.client, self.tenure.span.to) =>
            {
                (self.caused_by(failure), ExpiryCause::ReplacedSession)
            }
            Some(fault) => {
                // The service is back in time for a renewal, but the library has stopped sending them.
                let recovery = fault.end_event.filter(|end| Some(*end) < self.end_event);
                let detects_loss = |event: &Event| {
                    self.attempt.includes(event)
                        && matches!(event.kind, EventKind::LossDetected { .. })
                };
                let loss = run.next_event(self.tenure.event, detects_loss);
                let cause = if loss.is_some() && loss < recovery {
                    ExpiryCause::GivenUp
                } else {
                    self.silence(fault, period)
                };
                (Some(self.disruption(fault, self.stops_renewals(fault))), cause)
            }
            None if has_given_up && let Some(jump) = self.own_clock_jump() => {
                (self.caused_by(Some(jump)), ExpiryCause::OwnClock)
            }
            None if has_given_up => (
                self.caused_by(self.obstacle(MessageTopic::Renewal, self.tenure.span.from)),
                ExpiryCause::GivenUp,
            ),
            None => (self.long_work(), ExpiryCause::SlowRenewal),
        };

        let timer = self.expiry_timer(cause, end, period);
        self.ended(disruption, LockEnd::Expired { cause, timer })
    }

    /// Returns the jump of the holder's own clock during its tenure, if its lease is timed by that clock.
    fn own_clock_jump(&self) -> Option<&ObservedFault> {
        if !self.run.setup().profile().uses_client_clocks() {
            return None;
        }
        self.faults.iter().find(|ObservedFault { fault, span, .. }| {
            (fault.kind, fault.target) == (FaultKind::ClockJump, Target::Client(self.client))
                && self.tenure.span.contains(span.from)
        })
    }

    /// Describes the timer that expires the lock: who runs it, what has restarted it, and when it fires.
    fn expiry_timer(
        &self,
        cause: ExpiryCause,
        end: LockEndCause,
        period: LeasePeriod,
    ) -> ExpiryTimer {
        let run = self.run;
        let own_keys =
            run.trace.events[self.tenure.event..].iter().filter_map(|event| match event.kind {
                EventKind::KeyRemoved { client, reason } if client == self.client => Some(reason),
                _ => None,
            });
        let expired = own_keys
            .take(self.tenure.server_count)
            .filter(|reason| *reason == LockEndReason::Expired);

        // To every other client, a split brain is a failover.
        let kind_of = |id: FaultId| match run.trace.causes[id].fault {
            Fault { kind: FaultKind::SplitBrain, target, .. }
                if target.client() != end.claimant =>
            {
                FaultKind::Failover
            }
            fault => fault.kind,
        };

        let is_in_outage = end.outage.is_some();
        let is_timed_by_claimant = run.setup().profile().is_timed_by_waiters() && !is_in_outage;
        ExpiryTimer {
            waiter: if is_timed_by_claimant { end.claimant } else { None },
            restarted_by: if is_in_outage { None } else { period.restarted_by.map(kind_of) },
            is_in_outage,
            on_all_servers: run.multi_server_count() == Some(expired.count()),
            timing: self.expiry_timing(cause, end, period),
        }
    }

    /// Returns when the lock of a holder that has stopped expires, if others are waiting for that and
    /// the duration of the lease alone would mislead.
    fn expiry_timing(
        &self,
        cause: ExpiryCause,
        end: LockEndCause,
        period: LeasePeriod,
    ) -> Option<ExpiryTiming> {
        if let Some(lead) = self.clock_lead() {
            return Some(ExpiryTiming::ClockAhead(lead));
        }

        let profile = self.run.setup().profile();
        let has_stopped = matches!(
            cause,
            ExpiryCause::Dead | ExpiryCause::NotReleased | ExpiryCause::ReleaseLost(_)
        );
        let is_plain =
            period.restarted_by.or(end.outage).is_none() && !profile.is_timed_by_waiters();
        if !has_stopped || !is_plain || self.run.workload().is_scheduled() {
            return None;
        }

        let noticed_at = self.tenure.span.to;
        let whole = noticed_at.since(period.lease.from);
        let remainder = noticed_at.since(self.attempt.hold_ended_at);
        let lateness = noticed_at.since(period.until);
        // A wait that is longer than the lease needs a reason, however small a part the scan is.
        let outlasts_lease = remainder >= self.run.setup().granted_lease() + MIN_LATENESS;
        let is_noticeable = lateness * 20 > whole || outlasts_lease;
        if !profile.scan_period.is_zero() && lateness >= MIN_LATENESS && is_noticeable {
            return Some(ExpiryTiming::NoticedLate);
        }

        let is_shorter = is_significant(whole.saturating_sub(remainder), whole);
        if is_shorter && self.run.workload().is_leader() {
            return Some(ExpiryTiming::Remainder(remainder));
        }
        None
    }

    /// Returns what it means to the other clients that the holder never uses its lock.
    fn disuse(&self) -> ExpiryCause {
        let Holder { run, client, tenure, .. } = *self;
        let is_waiting = |other| {
            let mut activities = run.trace.causes.activities_in(other, tenure.span);
            other != client && activities.any(|span| matches!(span.activity, Activity::Waiting(_)))
        };
        if tenure.span.duration().is_zero() {
            ExpiryCause::SpentInQueue
        } else if run.workload().is_scheduled() || run.setup().client_ids().any(is_waiting) {
            ExpiryCause::Unused
        } else {
            ExpiryCause::Unwanted
        }
    }

    /// Iterates over the changes of `kind` to the holder's clock before it last stores a time of expiry.
    pub fn clock_changes(&self, kind: FaultKind) -> impl Iterator<Item = &ObservedFault> {
        let period = self.tenure.end.and_then(|end| end.period);
        self.run.trace.causes.effects().filter(move |change| {
            (change.fault.kind, change.fault.target) == (kind, Target::Client(self.client))
                && period.is_some_and(|period| change.span.from <= period.lease.from)
        })
    }

    /// Returns how much later the lock expires because the holder's clock is ahead, if that is noticeable.
    pub fn clock_lead(&self) -> Option<Duration> {
        if !self.run.setup().profile().uses_client_clocks()
            || self.tenure.end_reason != Some(LockEndReason::Expired)
        {
            return None;
        }

        let [ahead, back] = [FaultKind::ClockJump, FaultKind::ClockRollback].map(|kind| {
            let amounts =
                self.clock_changes(kind).filter_map(|change| change.fault.extent.amount());
            amounts.fold(Duration::ZERO, |sum, amount| sum + amount)
        });
        // The contender's clock can add to the delay, or cancel it.
        let delay = self.tenure.span.to.since(self.tenure.end?.period?.until);
        Some(ahead.saturating_sub(back).min(delay)).filter(|lead| *lead >= MIN_REPORTED_DELAY)
    }

    /// Explains the expiry of a lock that its holder does not use. `failure` has stopped its renewals.
    fn abandonment(&self, period: LeasePeriod, failure: Option<&ObservedFault>) -> Lapse {
        let event = self.tenure.event;
        if matches!(self.run.trace.events[event].kind, EventKind::StaleLockRestored { .. }) {
            let kind = StepKind::Disruption(self.client, LockHazard::RestoredLock);
            return (Some(Step { event, kind }), ExpiryCause::NotReleased);
        }

        let attempt = self.attempt;
        let obstacle = |topic| self.obstacle(topic, period.lease.from);
        let lost_release = obstacle(MessageTopic::Release).or(self.leak());
        let exit = self.exit();
        let is_deferred =
            self.deferred_release().is_some_and(|(_, until)| self.tenure.span.to < until);
        let (fault, cause) = match (lost_release, exit) {
            (None, Some(exit)) if exit.fault.kind == FaultKind::Crash => {
                (Some(exit), ExpiryCause::Dead)
            }
            (None, Some(_)) if attempt.released_at.or(attempt.acquired_at).is_none() => {
                (exit, ExpiryCause::ExitBeforeGrant)
            }
            (None, Some(_)) if attempt.released_at.is_none() => (exit, ExpiryCause::NotReleased),
            _ if !self.is_used() => {
                let grant = obstacle(MessageTopic::Grant).or(obstacle(MessageTopic::Notification));
                return (
                    self.caused_by(grant.or(failure).or(obstacle(MessageTopic::Request))),
                    self.disuse(),
                );
            }
            (Some(fault), _) => {
                let is_futile = self.run.has_several_faults()
                    && fault.blocks_messages()
                    && fault.span.contains(self.tenure.span.to);
                let retries = match self.release_retries() {
                    ReleaseRetries::None | ReleaseRetries::TooLate if is_futile => {
                        ReleaseRetries::Futile(fault.fault.kind)
                    }
                    retries => retries,
                };
                (lost_release, ExpiryCause::ReleaseLost(retries))
            }
            _ if let Some(partition) = failure.filter(|observed| {
                observed.fault.kind == FaultKind::Partition
                    && observed.span.contains(self.tenure.span.to)
            }) =>
            {
                (failure, self.silence(partition, period))
            }
            _ if is_deferred => (failure, ExpiryCause::MinimumHold),
            _ if self.is_release_late() => (failure.or(self.stall()), ExpiryCause::SlowRelease),
            _ => (failure.or(self.stall()), ExpiryCause::NotReleased),
        };

        let is_setting = cause == ExpiryCause::NotReleased && self.needs_release_on_cancel(failure);
        let cause = if is_setting { ExpiryCause::NoReleaseOnCancel } else { cause };
        let aborts = attempt.aborted.is_some();
        (fault.map(|fault| self.disruption(fault, aborts && self.stops_renewals(fault))), cause)
    }

    /// Returns whether the holder would free its lock if its library released it on cancellation. It would
    /// not while `failure`, or a connection that it has broken, still keeps its requests from the service.
    fn needs_release_on_cancel(&self, failure: Option<&ObservedFault>) -> bool {
        let attempt = self.attempt;
        let is_canceled = attempt.shut_down_at.is_some()
            || self.run.workload().is_leader()
            || self.run.abandoned_renewal(attempt).is_some();

        let setup = self.run.setup();
        is_canceled
            && setup.profile().is_timed_by_waiters()
            && !setup.releases_at_shutdown
            && !failure.is_some_and(|fault| fault.span.contains(attempt.hold_ended_at))
            && !self
                .faults
                .iter()
                .any(|fault| fault.blocks_messages() && fault.span.contains(attempt.hold_ended_at))
            && self.run.disconnection_at(self.client, attempt.hold_ended_at).is_none()
    }

    /// Returns whether the holder sends a release, although that does not end its tenure.
    fn is_release_late(&self) -> bool {
        let skips_release =
            self.run.setup().profile().is_timed_by_waiters() && self.attempt.aborted.is_some();
        self.attempt.released_at.is_some() && self.run.setup().has_releases() && !skips_release
    }

    /// Returns why `fault`, which stops the holder's renewals, lets `period` pass.
    fn silence(&self, fault: &ObservedFault, period: LeasePeriod) -> ExpiryCause {
        // An old primary confirms renewals, so the holder sees no reason to retry.
        let is_unnoticed = (self.run.failed_messages(self.attempt, MessageTopic::Renewal))
            .any(|streak| (streak.fault, streak.fate) == (fault.id, MessageFate::Misdirected));

        let kind = fault.fault.kind;
        let span = fault.span;
        let lasts_whole_lease = span.duration() >= self.run.setup().granted_lease();
        let continues = |other: &&ObservedFault| {
            let is_total = other.blocks_messages() && other.fault.target.server().is_none();
            let is_silencing =
                other.fault.kind == FaultKind::Pause || is_total && other.span.contains(span.to);
            is_silencing && other.span.contains(period.until)
        };
        let disconnection = self.run.disconnection_at(self.client, period.until);
        if let Some(cause) = disconnection {
            ExpiryCause::StillDisconnected(cause)
        } else if lasts_whole_lease || fault.topic.is_some() || is_unnoticed {
            ExpiryCause::Silenced(kind)
        } else if span.contains(period.until) {
            ExpiryCause::Remainder(kind, period.until.since(span.from))
        } else if let Some(next) = self.faults.iter().find(continues) {
            ExpiryCause::Silenced(next.fault.kind)
        } else {
            ExpiryCause::NoRetry(kind)
        }
    }

    /// Explains the expiry of a lease that nothing renews.
    fn overrun(&self, period: LeasePeriod) -> Lapse {
        use FaultKind::{Delay, Pause};
        let run = self.run;
        let lease = run.setup().granted_lease();
        let stops_at_write = self.renewal_policy() == RenewalPolicy::UntilWrite;
        if let Some(&SentWrite { fault: Some(id), delay, .. }) = self.write_in_flight()
            && (stops_at_write || delay >= lease)
        {
            let step = self.disruption(self.fault(id), stops_at_write);
            return (Some(self.with_lease_left(step, period.until)), ExpiryCause::WriteInFlight);
        }
        if let Some(partition) = self.write_blocker()
            && self.attempt.write_sent_at.is_some_and(|sent| sent < period.until)
        {
            return (self.caused_by(Some(self.fault(partition))), ExpiryCause::NotRenewed);
        }

        let work = run.setup().clients[self.client].work;
        let mut stalls = self.stalls().into_iter();
        let Some(stall) =
            stalls.next().filter(|stall| work < lease || stall.span.duration() >= lease)
        else {
            return self.late_grant(period).unwrap_or((self.long_work(), ExpiryCause::NotRenewed));
        };

        let kind = stall.fault.kind;
        let duration = if kind == Delay {
            run.trace.causes.total_delay(stall.id)
        } else {
            stall.span.duration()
        };
        // The lock is needed until the write arrives.
        let total = self.sent_writes().find_map(|write| {
            let total = run.trace.events[write.arrival?].at.since(self.tenure.span.from);
            // Another fault that delays the write is no part of the work.
            Some(if kind == Delay { total } else { total.saturating_sub(write.delay) })
        });
        let cause = match total {
            Some(total) if duration < lease && lease < total && stalls.next().is_none() => {
                let could_renew =
                    kind != Pause || !run.is_local_lease_expired(self.client, stall.span.to);
                ExpiryCause::FaultPlusWork {
                    kind,
                    rest: total.saturating_sub(duration),
                    could_renew,
                }
            }
            _ if kind == Pause && stall.span.contains(period.until) => self.silence(stall, period),
            _ => ExpiryCause::NotRenewed,
        };
        (self.caused_by(Some(stall)), cause)
    }

    /// Explains an overrun by a request or a grant that has used up part of `period` on its way.
    fn late_grant(&self, period: LeasePeriod) -> Option<Lapse> {
        let acquired_at = self.attempt.acquired_at?;
        let streaks = |topic| self.run.failed_messages(self.attempt, topic);
        let late =
            streaks(MessageTopic::Request).chain(streaks(MessageTopic::Grant)).rfind(|streak| {
                matches!(streak.fate, MessageFate::Delayed | MessageFate::Retransmitted)
            })?;
        let fault = self.fault(late.fault);

        let setup = self.run.setup();
        let left = period.until.since(acquired_at);
        let is_shortened = left + setup.max_latency() < setup.granted_lease();
        let matters = setup.clients[self.client].work < setup.granted_lease()
            || self.causes.contains(&Cause::Fault(fault.fault));
        if !is_shortened || !matters {
            return None;
        }

        let cause = ExpiryCause::LateGrant { kind: fault.fault.kind, left };
        Some((self.caused_by(Some(fault)), cause))
    }

    /// Iterates over the writes that the holder sends.
    pub fn sent_writes(&self) -> impl Iterator<Item = &SentWrite> {
        self.run.trace.causes.writes.iter().filter(|write| self.run.is_sent_in(write, self.attempt))
    }

    /// Returns the partition that blocks a write of the holder, if there is one.
    pub(super) fn write_blocker(&self) -> Option<FaultId> {
        self.sent_writes().find_map(|write| write.blocked_by)
    }

    /// Returns the holder's write that is still in flight when the tenure ends.
    fn write_in_flight(&self) -> Option<&SentWrite> {
        self.sent_writes()
            .find(|write| Some(write.event) < self.end_event && self.end_event < write.arrival)
    }
}
