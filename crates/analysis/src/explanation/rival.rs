//! The step of a causal chain that says what another client does meanwhile.

use locksim_model::activity::Blocker;
use locksim_model::event::{AbortReason, LockEndReason, MessageTopic, Period, SkipReason};
use locksim_model::{
    ClientId, Duration, Event, EventKind, FaultKind, Interval, ServerId, StorageCheck, Time,
};

use super::downtime::{Downtime, DowntimeCause, MIN_REPORTED_DELAY, is_significant};
use super::holder::Holder;
use super::step::{
    Missed, Rival, RivalAction, SkipCause, Step, StepKind, Takeover, TakeoverDelay, TokenPair,
};
use crate::assumption::Assumption;
use crate::run::{AcceptedWrite, ClientAttempt, Run};
use crate::sort::CompactSort as _;

/// A holder and the client that acquires the lock after it.
pub(super) struct Succession<'a> {
    pub run: &'a Run,
    pub holder: &'a Holder<'a>,
    pub next: &'a ClientAttempt,
    /// The last step of the chain.
    pub ending: Option<&'a Step>,
    /// The step in which the writes of the two clients collide, even if the chain has no room for it.
    pub conflict: Option<&'a Step>,
    /// The longest downtime of the run, if it matters.
    pub downtime: Option<&'a Downtime>,
}

impl Succession<'_> {
    /// Returns the step in which the next client acquires and uses the lock.
    pub fn step(&self) -> Option<Step> {
        let Succession { run, holder, next, .. } = *self;
        let tenure = &run.tenures[next.tenure?];
        let acquired = run.acquired_event(tenure)?;
        let (mut action, write) = self.action(acquired);
        let delay = self.delay();
        // The step names a late timer only if the lock was simply free. Otherwise, a note does.
        if let RivalAction::RepeatsJob { skew, .. } = &mut action
            && (delay.is_some() || self.overlaps())
        {
            *skew = None;
        }

        let has_waited = self.waiting_since()? < holder.tenure.span.to;
        let is_released = holder.tenure.end_reason == Some(LockEndReason::Released);
        let is_routine = is_released
            && matches!(delay, None | Some(TakeoverDelay::LockDelay | TakeoverDelay::Polling));
        let has_own_retry_loop =
            Assumption::OwnRetryLoop.takes_effect(run) && run.denial(next).is_some();
        if is_routine && has_waited && action == RivalAction::Follows && self.ending.is_none() {
            let rival = Rival::AwaitsRelease { holder: holder.client, has_own_retry_loop };
            return Some(Step { event: acquired, kind: StepKind::Rival(next.id, rival) });
        }

        let wait = next.acquired_at?.since(self.waiting_since()?);
        // After an outage, the wait is as long as the outage and what the step says about its end.
        let is_wait_explained = matches!(
            delay,
            Some(
                TakeoverDelay::Outage { .. }
                    | TakeoverDelay::SuspendedLease
                    | TakeoverDelay::PartitionedRelease
                    | TakeoverDelay::Election(_)
                    | TakeoverDelay::NoNotification
            )
        );
        let costs_only_time = self.ending.is_none()
            && !is_routine
            && !run.workload().is_leader()
            && !is_wait_explained;
        let leaderless = ended_by(self.downtime, self.next).filter(|downtime| {
            run.workload().is_leader() && downtime.last_tenure == Some(holder.index)
        });
        let takeover = Takeover {
            predecessor: holder.client,
            delay,
            wait: if has_waited && costs_only_time { Some(wait) } else { None },
            leaderless: leaderless.and_then(Downtime::leaderless),
            has_own_retry_loop,
            servers: self.granting_servers(acquired),
            tokens: self.compared_tokens(),
            overlaps: self.overlaps(),
            action,
        };

        let event = match write {
            Some(write) if self.conflict.is_some() => write.event,
            _ => acquired,
        };
        Some(Step { event, kind: StepKind::Rival(next.id, Rival::Takeover(takeover)) })
    }

    /// Returns the servers that store the next client's key at the event `acquired`. The list is
    /// empty if all servers do, or if the leases of the two clients do not overlap.
    fn granting_servers(&self, acquired: usize) -> Vec<ServerId> {
        let Succession { run, next, .. } = *self;
        let keys = run.keys.iter().filter(|key| {
            key.client == next.id && key.span.contains(run.trace.events[acquired].at)
        });
        let mut servers: Vec<_> = keys.map(|key| key.server).collect();
        servers.compact_sort();
        if servers.len() == run.setup().servers().into() || !self.overlaps() {
            servers.clear();
        }
        servers
    }

    /// Returns the tokens of the two clients, if their writes collide and storage compares tokens.
    fn compared_tokens(&self) -> Option<TokenPair> {
        let Succession { run, holder, next, .. } = *self;
        let compares_tokens = matches!(
            run.setup().check,
            StorageCheck::Fencing { validates_with_service: false, .. }
        );
        if !compares_tokens || self.conflict.is_none() {
            return None;
        }
        Some(TokenPair { earlier: holder.tenure.token?, later: run.tenures[next.tenure?].token? })
    }

    /// Returns when the next client began to wait, including earlier attempts in which its process gave up.
    fn waiting_since(&self) -> Option<Time> {
        let Succession { run, next, .. } = *self;
        let earlier = run.attempts().filter(|attempt| {
            (attempt.process(), attempt.period) == (next.process(), next.period)
                && attempt.started_at <= next.started_at
        });
        let attempts: Vec<&ClientAttempt> = earlier.collect();
        let failed =
            attempts.iter().rev().skip(1).take_while(|attempt| attempt.acquired_at.is_none());
        failed.last().map_or(next.requested_at, |first| first.requested_at)
    }

    fn overlaps(&self) -> bool {
        self.run.lease_overlap.as_ref().is_some_and(|overlap| {
            Some(overlap.span.from) == self.next.acquired_at
                && overlap.clients.contains(&self.holder.client)
                && overlap.clients.contains(&self.next.id)
        })
    }

    /// Returns what the next client does after the event `acquired`, and its write if that is the point.
    fn action(&self, acquired: usize) -> (RivalAction, Option<&AcceptedWrite>) {
        let Succession { run, holder, next, .. } = *self;
        if let Some(period) = next.period {
            return (self.job_action(period), None);
        }

        let write = run.writes_of(next).next();
        let action = match (self.conflict, write) {
            (Some(conflict), Some(write)) if write.event < conflict.event => RivalAction::Writes,
            (Some(conflict), _) if next.acquired_at < Some(run.trace.events[conflict.event].at) => {
                if next.read_at.is_some() {
                    RivalAction::Reads
                } else {
                    RivalAction::Nothing
                }
            }
            (_, Some(_)) if run.workload().is_leader() => RivalAction::Nothing,
            // The step must not run ahead of the one after it.
            (_, Some(write))
                if self
                    .ending
                    .is_some_and(|last| (acquired..write.event).contains(&last.event)) =>
            {
                RivalAction::Nothing
            }
            (_, Some(write))
                if write.authors.contains(&holder.client) && holder.client != next.id =>
            {
                RivalAction::Follows
            }
            (_, Some(_)) => RivalAction::Writes,
            (_, None) => RivalAction::Nothing,
        };
        if action == RivalAction::Writes { (action, write) } else { (action, None) }
    }

    /// Returns whether the next client runs the job of `period` or repeats the holder's.
    fn job_action(&self, period: Period) -> RivalAction {
        let Succession { run, holder, next, .. } = *self;
        let is_repeat =
            holder.attempt.period == Some(period) && holder.attempt.write_sent_at.is_some();
        if !is_repeat {
            return RivalAction::RunsJob(period);
        }

        let due = |client: ClientId| {
            let is_due = |event: &&Event| event.kind == EventKind::JobDue { period };
            let mut events = run.trace.events.iter().filter(is_due);
            events.find(|event| event.client() == Some(client)).map_or(Time::ZERO, |due| due.at)
        };
        let skew = due(next.id).since(due(holder.client));
        let is_timer_late = skew > Duration::ZERO
            && due(next.id) >= holder.attempt.hold_ended_at.max(holder.tenure.span.to);
        RivalAction::RepeatsJob { period, skew: if is_timer_late { Some(skew) } else { None } }
    }

    /// Returns what kept the next client from the lock, apart from its predecessor's work.
    fn delay(&self) -> Option<TakeoverDelay> {
        let Succession { run, holder, next, .. } = *self;
        // The wait for a holder in between belongs to the episode of that holder.
        if next.tenure? > holder.index + 1 && run.has_several_faults() {
            return None;
        }

        let whole = Interval { from: self.waiting_since()?, to: next.acquired_at? };
        let afterward = Interval { from: holder.tenure.span.to.max(whole.from), ..whole };
        let is_blocked_by =
            |wanted| run.waits(next.id, afterward).any(|(blocker, _)| blocker == wanted);
        let awaits = |outage| {
            run.waits(next.id, whole)
                .any(|(blocker, wait)| (blocker, wait.fault) == (Blocker::Outage, Some(outage)))
        };
        let is_released = holder.tenure.end_reason == Some(LockEndReason::Released);
        let release = holder.obstacle(MessageTopic::Release, holder.tenure.span.from);

        // A lease that the waiters time cannot expire while there is no candidate.
        let from = if run.setup().profile().is_timed_by_waiters() && run.has_several_faults() {
            holder.attempt.hold_ended_at.min(holder.tenure.span.to)
        } else {
            holder.tenure.span.to
        };
        let until_restart = next.restarted_at.map(|to| Interval { from, to: to.max(from) });
        if let Some(span) = until_restart.filter(|span| span.duration() >= MIN_REPORTED_DELAY)
            && run.workload().is_leader()
            && run.setup().client_ids().all(|client| run.waits(client, span).next().is_none())
        {
            return Some(TakeoverDelay::NoCandidate);
        }
        if is_blocked_by(Blocker::LockDelay) {
            return Some(TakeoverDelay::LockDelay);
        }

        if is_released && let Some(obstacle) = release {
            if obstacle.is_outage() && awaits(obstacle.id) {
                let period = holder.tenure.end.and_then(|end| end.period);
                let is_overdue = period.is_some_and(|period| {
                    period
                        .restarted_by
                        .is_some_and(|outage| run.trace.causes[outage].span.contains(period.until))
                });
                return Some(if is_overdue {
                    TakeoverDelay::SuspendedLease
                } else {
                    TakeoverDelay::BlockedRelease
                });
            }
            if obstacle.fault.kind == FaultKind::Partition && whole.from < obstacle.span.to {
                return Some(TakeoverDelay::PartitionedRelease);
            }
            if run.trace.events[obstacle.event].kind == EventKind::LeaderLost
                && run.has_chosen_faults()
                && holder.tenure.span.to.since(obstacle.span.to) < obstacle.span.duration()
            {
                return Some(TakeoverDelay::Election(obstacle.span.duration()));
            }
        }

        let is_delayed_by_outage = (is_blocked_by(Blocker::Outage) && !self.overlaps())
            || holder.tenure.end.and_then(|end| end.outage).is_some_and(awaits);
        if is_delayed_by_outage {
            return self.recovery(whole);
        }
        self.own_delay(afterward)
    }

    /// Returns the delay that the next client causes itself. `afterward` is the part of its wait
    /// that follows the holder's tenure.
    fn own_delay(&self, afterward: Interval) -> Option<TakeoverDelay> {
        if self.run.trace.outcome.is_unsafe() {
            return None;
        }

        let downtime = ended_by(self.downtime, self.next)?;
        for cause in &downtime.causes {
            match cause {
                DowntimeCause::Polling => return Some(TakeoverDelay::Polling),
                DowntimeCause::NoNotification => return Some(TakeoverDelay::NoNotification),
                _ => {}
            }
        }

        let check = self.run.setup().client_rules.sessions().takeover_delay;
        let is_noticeable =
            is_significant(check.min(afterward.duration()), downtime.span.duration());
        if is_noticeable { Some(TakeoverDelay::PredecessorCheck(check)) } else { None }
    }

    /// Returns how the next client, whose wait is `whole`, gets through after the last outage in that wait.
    fn recovery(&self, whole: Interval) -> Option<TakeoverDelay> {
        let last_end = |wanted, from| {
            let last = self
                .run
                .waits(self.next.id, Interval { from, ..whole })
                .rfind(|(blocker, _)| *blocker == wanted);
            last.map(|(_, wait)| wait.span.to)
        };
        let back_at = last_end(Blocker::Outage, whole.from)?;
        // Beside a collision, it does not matter how quickly the waiter recovers.
        let is_noticeable = |time: &Duration| {
            self.conflict.is_none() && is_significant(*time, whole.to.since(back_at))
        };
        let time_until_end =
            |blocker, from| Some(last_end(blocker, from)?.since(from)).filter(is_noticeable);
        let hung_request = time_until_end(Blocker::HungRequest, back_at);
        let next_poll =
            time_until_end(Blocker::NextPoll, back_at + hung_request.unwrap_or_default());
        Some(TakeoverDelay::Outage { hung_request, next_poll })
    }
}

/// Returns `downtime` if `next` ends it by acquiring the lock.
fn ended_by<'a>(downtime: Option<&'a Downtime>, next: &ClientAttempt) -> Option<&'a Downtime> {
    downtime.filter(|downtime| Some(downtime.span.to) == next.acquired_at)
}

/// Returns the step in which a leader that has stepped down continues the same tenure, if it does.
pub(super) fn leads_again(run: &Run, holder: &Holder, downtime: Option<&Downtime>) -> Option<Step> {
    if !run.workload().is_leader() {
        return None;
    }

    let mut terms = run.attempts().filter(|attempt| attempt.tenure == Some(holder.index));
    let next = terms.find(|term| term.number > holder.attempt.number)?;
    let event = run.next_event(holder.tenure.event, |event| {
        next.includes(event) && matches!(event.kind, EventKind::Acquired { .. })
    })?;
    let gap = ended_by(downtime, next);
    let rival = Rival::LeadsAgain { leaderless: gap.and_then(Downtime::leaderless) };
    Some(Step { event, kind: StepKind::Rival(holder.client, rival) })
}

/// Returns the step for a skipped job: the first from the event `from` on that satisfies `matches`.
/// A client that asked for the lock is preferred to one that was busy.
pub(super) fn skip(
    run: &Run,
    from: usize,
    missed: Missed,
    matches: impl Fn(Period) -> bool,
) -> Option<Step> {
    let find = |reasons: &[SkipReason]| {
        run.next_event(from, |event| {
            matches!(event.kind, EventKind::JobSkipped { period, reason }
                if matches(period) && reasons.contains(&reason))
        })
    };
    let event = find(&[SkipReason::LockDenied, SkipReason::ServiceUnavailable])
        .or_else(|| find(&[SkipReason::Busy, SkipReason::LockLeaked]))?;
    skip_at(run, event, missed)
}

/// Returns the step for `event`, if a client skips a job in it.
pub(super) fn skip_at(run: &Run, event: usize, missed: Missed) -> Option<Step> {
    let skipped = run.trace.events[event];
    let EventKind::JobSkipped { period, reason } = skipped.kind else { return None };
    let client = skipped.client()?;
    let attempt = run.attempt_of(event);

    let is_releasing = reason == SkipReason::Busy
        && run
            .failed_messages(attempt, MessageTopic::Release)
            .any(|streak| streak.next_event <= event);
    let denial = if reason == SkipReason::LockDenied { run.denial(attempt) } else { None };
    let denied = denial.map(|denial| SkipCause::Denied(denial.blocker));
    let blocker = if !is_releasing {
        denied
    } else if attempt.acquired_at.is_some() {
        Some(SkipCause::OwnRelease)
    } else {
        Some(SkipCause::OwnWithdrawal)
    };

    // Only a holder can be said to block a whole series of jobs.
    let missed = match (missed, blocker) {
        (Missed::One, _) | (_, Some(SkipCause::Denied(Blocker::Holder(_)))) => missed,
        (Missed::Streak, None)
            if reason == SkipReason::ServiceUnavailable && run.has_several_faults() =>
        {
            Missed::One
        }
        (_, None) if run.tenure_at(skipped.at).is_some() => missed,
        _ => Missed::None,
    };
    let skips = Rival::Skips { period, reason, blocker, missed, is_first: false };

    // The step stands where the server decided. If another step could come between that and the
    // reply, it therefore moves to the request.
    let overtaken = denial.filter(|denial| run.is_overtaken(denial));
    let is_request =
        |event: &Event| (event.client(), event.kind) == (Some(client), EventKind::LockRequested);
    let request = overtaken
        .and_then(|denial| run.trace.events[..denial.next_event].iter().rposition(is_request));
    Some(Step { event: request.unwrap_or(event), kind: StepKind::Rival(client, skips) })
}

/// Returns the step in which a waiter gives up.
pub(super) fn gives_up(run: &Run, attempt: &ClientAttempt) -> Option<Step> {
    let client = attempt.id;
    let (at, reason) = attempt.aborted?;
    let event = run.next_event(0, |event| {
        (event.at, event.client(), event.kind) == (at, Some(client), EventKind::Aborted { reason })
    })?;

    let was_removed = run.trace.events[..event].iter().any(|earlier| {
        earlier.at >= attempt.started_at
            && earlier.process_of(client) == attempt.process()
            && matches!(earlier.kind,
                EventKind::WaiterRemoved { client: id, .. } | EventKind::LockEnded { client: id, .. }
                if id == client)
    });
    let rival = match reason {
        AbortReason::AttemptsExhausted => {
            // The last request is in flight when the client gives up, so it does not say why.
            let span = Interval { from: attempt.requested_at?, to: at };
            let mut blockers = run.waits(client, span).map(|(blocker, _)| blocker);
            let blocker = blockers.rfind(|blocker| *blocker != Blocker::MessageInFlight);
            Rival::StopsPolling(blocker, span.duration())
        }
        AbortReason::RequestFailed => Rival::StopsAtError,
        _ => Rival::LosesSession { is_assumed: !was_removed },
    };
    Some(Step { event, kind: StepKind::Rival(client, rival) })
}

/// Returns the time from which a fault can be why the step of `kind` at `event` happens to a waiter. A
/// session that is lost depends only on what follows its last renewal.
pub(super) fn silence_start(run: &Run, kind: &StepKind, event: usize) -> Time {
    match *kind {
        StepKind::Rival(waiter, Rival::LosesSession { .. }) if run.has_several_faults() => {
            let period = run.trace.causes.period_at(waiter, run.trace.events[event].at);
            period.map_or(Time::ZERO, |period| period.lease.from)
        }
        _ => Time::ZERO,
    }
}
