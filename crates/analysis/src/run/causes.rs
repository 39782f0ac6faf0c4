//! Looks up the causes that the model has recorded, by attempt, tenure and write.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::causes::{
    ActivitySpan, Denial, EndingFault, FailedMessages, FaultId, ObservedFault, SentWrite,
};
use locksim_model::event::{DisconnectionCause, LockEndReason, MessageTopic, Period};
use locksim_model::fact::{AbandonReason, LeaseOrigin, MessageFate};
use locksim_model::{
    ClientId, Duration, EventKind, Fault, FaultKind, Interval, Route, Start, Time,
};
use locksim_params::Scenario;

use super::types::{
    AcceptedWrite, ClientAttempt, DelayedMessage, DisplacedHolder, ServerKey, Tenure,
};
use super::{NEVER, Run};

/// The minimum time for which a renewal must stay unconfirmed to be marked as failed.
const MIN_FAILURE_DURATION: Duration = Duration::from_millis(100);

impl Run {
    /// Iterates over the effects of the faults that the user has chosen one by one. Those of a built-in
    /// scenario are its premise, which the sentence above the run states.
    pub fn chosen_faults(&self) -> impl Iterator<Item = &ObservedFault> {
        let is_custom = self.params().scenario == Scenario::Custom;
        let effects = if is_custom { Some(self.trace.causes.effects()) } else { None };
        effects.into_iter().flatten()
    }

    /// Returns the [chosen fault](Self::chosen_faults) whose effect is `id`, if there is one.
    pub(crate) fn chosen_fault(&self, id: FaultId) -> Option<&ObservedFault> {
        self.chosen_faults().find(|fault| fault.id == id)
    }

    /// Returns whether a [chosen fault](Self::chosen_faults) has ended the process of `holder` by the time
    /// that `client` asks for the lock in vain for the job of `period`.
    pub fn is_lock_left_behind(&self, holder: ClientId, client: ClientId, period: Period) -> bool {
        let mut attempts = self.attempts();
        let skip = attempts.find(|attempt| (attempt.id, attempt.period) == (client, Some(period)));
        self.params().scenario == Scenario::Custom
            && skip.and_then(|skip| skip.requested_at).is_some_and(|at| {
                self.attempt_at(holder, at).exited_at().is_some_and(|exit| exit <= at)
            })
    }

    /// Returns whether any of the [chosen faults](Self::chosen_faults) takes effect.
    pub(crate) fn has_chosen_faults(&self) -> bool {
        self.chosen_faults().next().is_some()
    }

    /// Returns whether more than one of the [chosen faults](Self::chosen_faults) takes effect.
    pub fn has_several_faults(&self) -> bool {
        self.chosen_faults().count() > 1
    }

    /// Returns whether `fault` is a shutdown that has to wait until its process resumes.
    pub fn is_deferred(&self, fault: &ObservedFault) -> bool {
        fault.fault.kind == FaultKind::Shutdown
            && matches!(fault.fault.start, Start::At(at) if at < fault.span.from)
    }

    /// Returns whether `fault` is a pause during which its process crashes.
    pub fn is_cut_short(&self, fault: &ObservedFault) -> bool {
        self.chosen_faults().any(|crash| crash.cuts_short(fault))
    }

    /// Returns whether `fault` is an outage or starts an election.
    pub(crate) fn stops_service(&self, fault: &ObservedFault) -> bool {
        fault.is_outage() || self.trace.events[fault.event].kind == EventKind::LeaderLost
    }

    /// Returns the faults that never take effect.
    pub(crate) fn inactive_faults(&self) -> Vec<Fault> {
        let mut inactive = self.setup().faults.to_vec();
        for observed in &self.trace.causes.faults {
            if let Some(index) = inactive.iter().position(|fault| *fault == observed.fault) {
                inactive.remove(index);
            }
        }
        inactive
    }

    /// Returns whether the tenure at `index` costs its holder the lock or its work, or lets a write
    /// through that the lock does not protect.
    pub(crate) fn has_gone_wrong(&self, index: usize) -> bool {
        let tenure = &self.tenures[index];
        let is_lost = tenure.end_reason.is_some_and(|reason| reason != LockEndReason::Released);
        let is_stuck = tenure.span.to == NEVER && self.trace.outcome.is_stuck();
        if is_lost || is_stuck {
            return true;
        }

        self.attempts().filter(|attempt| attempt.tenure == Some(index)).any(|attempt| {
            let has_stopped = attempt.exited_at().is_some() || attempt.hangs_forever();
            let is_done = !self.workload().is_leader() && self.writes_of(attempt).next().is_some();
            let is_overdue = |at| !self.is_lease_suspended(attempt.id, at);
            attempt.aborted.is_some()
                || (has_stopped && !is_done)
                || self.rejected_writes.iter().any(|write| self.is_sent_in(&write.sent, attempt))
                || (self.writes_of(attempt))
                    .any(|write| !write.has_lock || (!write.has_lease && is_overdue(write.at)))
        })
    }

    /// Iterates over the leases that would have expired under their holder if a fault had not restarted
    /// them, each as that fault and its tenure.
    pub(crate) fn prolonged_leases(&self) -> impl Iterator<Item = (FaultId, &Tenure)> {
        let causes = &self.trace.causes;
        causes.leases.iter().filter_map(|period| {
            let fault = period.restarted_by?;
            let client = period.lease.client;
            let tenure = self.tenure_at(period.until).filter(|tenure| tenure.client == client)?;
            if causes.period_at(client, period.until) == Some(period) {
                Some((fault, tenure))
            } else {
                None
            }
        })
    }

    /// Returns whether a restart of its client ends a fault.
    pub fn ends_with_restart(&self, fault: &ObservedFault) -> bool {
        fault.end_event.is_some_and(|end| self.trace.events[end].kind == EventKind::Restarted)
    }

    /// Returns the job that was last due at the event with the index `event`, if there is one.
    pub fn job_due_at(&self, event: usize) -> Option<Period> {
        let at = self.trace.events[event].at;
        self.jobs.iter().rfind(|job| job.due <= at).map(|job| job.period)
    }

    /// Returns whether a fault makes a message fail, or holds up a client.
    pub(crate) fn is_felt(&self, fault: &ObservedFault) -> bool {
        let causes = &self.trace.causes;
        causes.failed_messages.iter().any(|streak| streak.fault == fault.id)
            || causes.activities.iter().flatten().any(|own| own.fault == Some(fault.id))
    }

    /// Returns the streaks of an attempt's messages on `topic` that fail, in either direction.
    pub fn failed_messages(
        &self,
        attempt: &ClientAttempt,
        topic: MessageTopic,
    ) -> impl DoubleEndedIterator<Item = &FailedMessages> + use<'_> {
        let wanted = (attempt.id, attempt.number, topic);
        let streaks = self.trace.causes.failed_messages.iter();
        streaks.filter(move |FailedMessages { header, .. }| {
            (header.client, header.attempt, header.topic) == wanted
        })
    }

    /// Returns the streaks of messages between a client and the whole lock service that are lost or
    /// refused because one cannot reach the other.
    pub fn lost_messages(&self, client: ClientId) -> impl Iterator<Item = &FailedMessages> {
        let causes = &self.trace.causes;
        causes.failed_messages.iter().filter(
            move |FailedMessages { header, fate, fault, .. }| {
                header.client == client
                    && header.topic != MessageTopic::Notification
                    && matches!(header.route, Route::ToService(None) | Route::FromService(None))
                    && matches!(
                        fate,
                        MessageFate::Dropped
                            | MessageFate::Disconnected
                            | MessageFate::Unanswered
                            | MessageFate::Refused
                    )
                    && causes[*fault].topic.is_none()
            },
        )
    }

    /// Returns the spans after an outage in which `client` still has no working connection, each with
    /// its cause.
    pub fn disconnections(
        &self,
        client: ClientId,
    ) -> impl Iterator<Item = (Interval, DisconnectionCause)> {
        self.trace.events.iter().filter_map(move |event| match event.kind {
            EventKind::StillDisconnected { cause, until } if event.client() == Some(client) => {
                // A new process has new connections.
                let restart = self.restart_after(self.attempt_at(client, event.at));
                Some((Interval { from: event.at, to: until.min(restart.unwrap_or(until)) }, cause))
            }
            _ => None,
        })
    }

    /// Returns why `client` has no working connection `at` a time after an outage, if it has none.
    pub(crate) fn disconnection_at(
        &self,
        client: ClientId,
        at: Time,
    ) -> Option<DisconnectionCause> {
        self.disconnections(client).find(|(span, _)| span.contains(at)).map(|(_, cause)| cause)
    }

    /// Iterates over the parts of `span` in which `client` waits for the lock, each with its blocker.
    pub(crate) fn waits(
        &self,
        client: ClientId,
        span: Interval,
    ) -> impl DoubleEndedIterator<Item = (Blocker, ActivitySpan)> + Clone {
        self.trace.causes.activities_in(client, span).filter_map(|own| match own.activity {
            Activity::Waiting(blocker) => Some((blocker, own)),
            _ => None,
        })
    }

    /// Returns for how much of `span` a blocker that satisfies `matches` keeps `client` waiting.
    pub(crate) fn time_blocked(
        &self,
        client: ClientId,
        span: Interval,
        matches: fn(Blocker) -> bool,
    ) -> Duration {
        let waits = self.waits(client, span).filter(|(blocker, _)| matches(*blocker));
        waits.fold(Duration::ZERO, |sum, (_, wait)| sum + wait.span.duration())
    }

    /// Returns the last request of an attempt that the service denies or queues.
    pub(crate) fn denial(&self, attempt: &ClientAttempt) -> Option<&Denial> {
        let mut denials = self.trace.causes.denials.iter();
        denials.find(|denial| (denial.client, denial.attempt) == (attempt.id, attempt.number))
    }

    /// Returns whether a fault begins or a lock ends between a denial and the skip that follows from it.
    pub(crate) fn is_overtaken(&self, denial: &Denial) -> bool {
        let skip = self.next_event(denial.next_event, |event| {
            (event.client(), event.attempt) == (Some(denial.client), Some(denial.attempt))
                && matches!(event.kind, EventKind::JobSkipped { .. })
        });
        let causes = &self.trace.causes;
        let mut changes = (causes.faults.iter().map(|fault| fault.event))
            .chain(causes.lock_ends.iter().map(|end| end.event));
        skip.is_some_and(|skip| changes.any(|change| (denial.next_event..skip).contains(&change)))
    }

    /// Returns whether `attempt` sent a write.
    pub fn is_sent_in(&self, write: &SentWrite, attempt: &ClientAttempt) -> bool {
        attempt.includes(&self.trace.events[write.event])
    }

    /// Returns the writes of an attempt that storage accepts.
    pub fn writes_of<'a>(
        &'a self,
        attempt: &'a ClientAttempt,
    ) -> impl Iterator<Item = &'a AcceptedWrite> {
        self.accepted_writes.iter().filter(move |write| self.is_sent_in(&write.sent, attempt))
    }

    /// Returns the attempt by which the tenure at `index` is told, if a client learns of its grant. That
    /// is the first, unless a process that inherits the lock fails too.
    pub fn holder_attempt(&self, index: usize) -> Option<&ClientAttempt> {
        let holders = || self.attempts().filter(move |attempt| attempt.tenure == Some(index));
        let is_failed_heir = |attempt: &&ClientAttempt| {
            attempt.restarted_at.is_some()
                && (attempt.exited_at().or(attempt.lock_lost_at).is_some()
                    || attempt.aborted.is_some()
                    || attempt.hangs_forever())
        };
        let heir =
            self.tenures[index].inherited_by.and_then(|_| holders().filter(is_failed_heir).last());
        heir.or_else(|| holders().next())
    }

    /// Returns the attempt during which a client's event occurs.
    pub fn attempt_of(&self, event: usize) -> &ClientAttempt {
        let event = &self.trace.events[event];
        self.attempts().find(|attempt| attempt.includes(event)).unwrap_or(&self.first_attempts[0])
    }

    /// Returns when a renewal is due that a holder's work needs, if the holder is paused from then
    /// until its lease has expired.
    pub fn missed_renewal(&self, client: &ClientAttempt) -> Option<Time> {
        let setup = self.setup();
        setup.profile().lease()?;
        let confirmed_at = client.renewals.last().copied().or(client.acquired_at)?;
        let streak = self
            .failed_messages(client, MessageTopic::Renewal)
            .find(|streak| streak.first >= confirmed_at)?;
        let fault = &self.trace.causes[streak.fault];

        let needs_renewal = setup.clients[client.id].work > setup.renewal_interval();
        let loses_lock =
            client.lock_lost_at.is_some_and(|at| streak.first < at && at <= fault.span.to);
        let until = fault.span.to.min(client.hold_ended_at).min(self.end);
        let is_missed =
            streak.fate == MessageFate::Unsent && streak.first + MIN_FAILURE_DURATION < until;
        if is_missed && needs_renewal && loses_lock {
            return Some(streak.first);
        }
        None
    }

    /// Returns whether a renewal that `client` sends during `span` reaches the service within it.
    pub(crate) fn renews_during(&self, client: ClientId, span: Interval) -> bool {
        let origin = self.trace.causes.period_at(client, span.to).map(|period| period.lease.origin);
        matches!(origin, Some(LeaseOrigin::Renewal(sent)) if span.from < sent)
    }

    /// Returns why the library of an attempt has stopped retrying a renewal, if it has.
    pub(crate) fn abandoned_renewal(&self, attempt: &ClientAttempt) -> Option<AbandonReason> {
        let mut all = self.trace.causes.abandoned_renewals.iter();
        all.find(|renewal| (renewal.client, renewal.attempt) == (attempt.id, attempt.number))
            .map(|renewal| renewal.reason)
    }

    /// Returns whether a client's lease cannot expire at `at`, because the service restarts it once
    /// it has a leader again.
    pub(crate) fn is_lease_suspended(&self, client: ClientId, at: Time) -> bool {
        let causes = &self.trace.causes;
        let restart = causes.period_at(client, at).and_then(|period| period.restarted_by);
        restart.is_some_and(|fault| causes[fault].span.from <= at)
    }

    /// Returns whether a lock ended because TCP keepalive timed out on the holder's connection.
    pub fn has_keepalive_timeout(&self) -> bool {
        self.tenures
            .iter()
            .any(|tenure| matches!(tenure.ending_fault(), Some(EndingFault::Keepalive(_))))
    }

    /// Returns the client that immediately loses the lock to the fault that begins with `event`.
    pub fn displaced_holder(&self, event: usize) -> Option<DisplacedHolder> {
        self.trace.effects_of(event).iter().find_map(|effect| match effect.kind {
            EventKind::LockEnded { client, reason } if reason != LockEndReason::Released => {
                let is_left =
                    |key: &&ServerKey| key.client == client && key.span.contains(effect.at);
                Some(DisplacedHolder {
                    client,
                    servers_left: self.keys.iter().filter(is_left).count(),
                })
            }
            _ => None,
        })
    }

    /// Returns whether the start of a fault immediately ends a tenure.
    pub(crate) fn is_displaced(&self, tenure: &Tenure) -> bool {
        tenure.end.is_some_and(|end| !self.trace.effects_of(end.event).is_empty())
    }

    /// Returns the message that notifies a client of the grant for the tenure at `index`, if that
    /// message is delayed or lost. Returns `None` for a multi-server lock, because each server
    /// sends its own reply.
    pub fn delayed_grant<'a>(
        &self,
        client: &'a ClientAttempt,
        index: usize,
    ) -> Option<&'a DelayedMessage> {
        if self.multi_server_count().is_some() {
            return None;
        }

        let tenure = self.tenures.get(index).filter(|tenure| tenure.client == client.id)?;
        let is_grant = |delayed: &&DelayedMessage| {
            delayed.event == tenure.event + 1
                && matches!(delayed.route, Route::FromService(_))
                && matches!(delayed.topic, MessageTopic::Grant | MessageTopic::Notification)
        };
        client.delayed_messages.iter().find(is_grant)
    }

    /// Returns whether a tenure ended because another client's clock said that the lease had
    /// expired, although it was still valid.
    pub(crate) fn expired_by_clock_skew(&self, tenure: &Tenure) -> bool {
        matches!(tenure.ending_fault(), Some(EndingFault::Clock(id)) if self.trace.causes[id].fault.target.client().is_some())
    }
}
