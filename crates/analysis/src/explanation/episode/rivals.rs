//! Finds the faults that an episode needs because they hit other clients than its holder.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::causes::ObservedFault;
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{ClientId, Duration, FaultKind, Interval, Time};

use super::complications::EpisodeFaults;
use crate::explanation::chain::{Chain, ChainBuilder};
use crate::explanation::downtime::MIN_REPORTED_DELAY;
use crate::explanation::rival::silence_start;
use crate::explanation::step::{
    Ending, ExpiryCause, FaultRole, LockEnd, NodeFailureTiming, Rival, SkipCause, StepKind,
    TakeoverDelay,
};
use crate::run::NEVER;

impl ChainBuilder<'_> {
    /// Blames the takeover after the tenure at `index` on a pause or partition of the next client, if one
    /// keeps it from the free lock, and neither the service nor the old holder does.
    pub(super) fn blame_own_fault(&self, chain: &mut Chain, index: usize) {
        for step in &mut chain.steps {
            if let StepKind::Rival(client, Rival::Takeover(takeover)) = &mut step.kind
                && matches!(
                    takeover.delay,
                    None | Some(
                        TakeoverDelay::Polling
                            | TakeoverDelay::NoNotification
                            | TakeoverDelay::PredecessorCheck(_)
                    )
                )
                && let Some(kind) = self.own_fault(*client, index)
            {
                takeover.delay = Some(TakeoverDelay::OwnFault(kind));
                takeover.wait = None;
            }
        }
    }

    fn own_fault(&self, client: ClientId, index: usize) -> Option<FaultKind> {
        let run = self.run;
        let next = run.holder_attempt(index + 1).filter(|next| next.id == client)?;
        let free = Interval { from: run.tenures[index].span.to, to: next.acquired_at? };
        let last = run.trace.causes.activities_in(client, free).rev().find_map(|own| own.fault)?;
        let ObservedFault { fault, span, .. } = run.trace.causes[last];
        let is_own = matches!(fault.kind, FaultKind::Pause | FaultKind::Partition)
            && fault.target.server().is_none()
            && span.to <= free.to
            && next.restarted_at < Some(span.to)
            && span.to.since(free.from) >= MIN_REPORTED_DELAY
            && run.has_several_faults()
            && self.confirms(last, FaultRole::DelaysHandover, index);
        is_own.then_some(fault.kind)
    }
}

impl EpisodeFaults<'_> {
    /// Adds the faults on which a step relies that is about another client than the holder of `tenure`.
    pub fn add_step_faults(&mut self, event: usize, kind: &StepKind, tenure: Option<usize>) {
        let run = self.run;
        let at = run.trace.events[event].at;
        let ended_at = tenure.map_or(Time::ZERO, |index| run.tenures[index].span.to);
        match *kind {
            StepKind::Rival(client, Rival::Takeover(_) | Rival::LeadsAgain { .. }) => {
                let to = run.attempt_at(client, at).acquired_at.unwrap_or(at);
                self.add_late_timer(client, at);
                if let Some(index) = tenure {
                    self.add_timer_resets(client, index, to);
                }
                let outage = tenure.and_then(|index| run.tenures[index].end?.outage);
                let from = outage.map_or(ended_at, |id| run.trace.causes[id].span.from);
                let waits = run
                    .trace
                    .causes
                    .activities_in(client, Interval { from: from.min(ended_at), to });
                for wait in waits {
                    let Some(id) = wait.fault else { continue };
                    // A fault that ends within a lock-delay at most changes when its client polls.
                    let ends_at = run.trace.causes[id].span.to;
                    if !run.lock_delays.iter().any(|delay| delay.contains(ends_at)) {
                        self.list.push((id, Some(FaultRole::DelaysHandover)));
                    }
                    // The step may say that the service is back.
                    if run.trace.causes[id].is_outage() {
                        self.list.push((id, Some(FaultRole::SurroundsHandover)));
                    }
                }

                // A request that is lost during the tenure can still hang afterward.
                let held = tenure.map(|index| run.tenures[index].span);
                let lost = run.failed_messages(run.attempt_at(client, at), MessageTopic::Request);
                let lost = lost.filter(|streak| {
                    held.is_some_and(|held| held.from <= streak.last)
                        && run.trace.causes[streak.fault].span.to <= ended_at
                });
                self.list
                    .extend(lost.map(|streak| (streak.fault, Some(FaultRole::DelaysHandover))));
            }
            // The step says that the lease expires during the outage.
            StepKind::LockEnd(_, LockEnd::Expired { cause: ExpiryCause::ReleaseLost(_), .. }) => {
                let outage = tenure.and_then(|index| run.tenures[index].end?.outage);
                self.list.extend(outage.map(|id| (id, None)));
            }
            StepKind::LockEnd(_, LockEnd::NodeFailed(NodeFailureTiming::AfterOutage)) => {
                let outages = (run.trace.causes.effects())
                    .filter(|fault| fault.span.to == ended_at && run.stops_service(fault));
                self.list.extend(outages.map(|outage| (outage.id, None)));
            }
            StepKind::Rival(_, Rival::Skips { period, .. }) | StepKind::JobMissed(period) => {
                let job = run.jobs.iter().find(|job| job.period == period && job.is_missed);
                if let Some(job) = job
                    && !run.is_job_started(period)
                {
                    // The span includes the instant at which the last timer fires.
                    let last_timer = job.due + run.setup().last_start().since(Time::ZERO);
                    let to = at.max(last_timer + Duration::from_micros(1));
                    // A client that is stopped would have fared no better than one that asks in vain.
                    let is_futile = matches!(
                        kind,
                        StepKind::Rival(
                            _,
                            Rival::Skips { blocker: Some(SkipCause::Denied(_)), .. }
                        )
                    ) || (run.trace.causes.effects())
                        .any(|fault| fault.is_outage() && fault.span.contains(job.due));
                    for client in run.setup().client_ids() {
                        let span = Interval { from: job.due, to };
                        if !is_futile {
                            let stops =
                                run.trace.causes.activities_in(client, span).filter(|activity| {
                                    matches!(activity.activity, Activity::Dead | Activity::Paused)
                                });
                            let role = Some(FaultRole::MissesJob(period));
                            self.list
                                .extend(stops.filter_map(|activity| Some((activity.fault?, role))));
                        }
                        self.add_obstacles(client, span);
                    }
                }
            }
            StepKind::Rival(_, Rival::AwaitsRelease { .. } | Rival::UnusedGrant { .. }) => {}
            StepKind::Rival(client, _) => {
                let attempt = run.attempt_of(event);
                let to = attempt.aborted.map_or(NEVER, |(at, _)| at);
                let from = attempt.started_at.max(silence_start(run, kind, event));
                self.add_obstacles(client, Interval { from, to });
            }
            // A successor that is held up between its read and its write lets the late write in.
            StepKind::Ending(client, Ending::Overwrite { .. } | Ending::Rejection(..))
                if let Some(write) = run.trace.causes.write_at(event)
                    && let writer = run.attempt_of(write.event)
                    && writer.tenure != tenure =>
            {
                let late = run.accepted_writes.iter().rfind(|late| late.event < event);
                let to = late.map_or(at, |late| late.at);
                let span = Interval { from: writer.acquired_at.unwrap_or(at), to };
                let stalls = run.trace.causes.activities_in(client, span);
                let delay = if run.trace.events[write.event].at <= to { write.fault } else { None };
                let faults = stalls.filter_map(|activity| activity.fault).chain(delay);
                self.list.extend(faults.map(|id| (id, None)));
            }
            _ => {}
        }
    }

    /// Adds the pause at whose end `client` starts the job that it runs `at` that time.
    fn add_late_timer(&mut self, client: ClientId, at: Time) {
        let attempt = self.run.attempt_at(client, at);
        let Some(start) = attempt.period.and(attempt.requested_at) else { return };
        let before = self.run.trace.causes.activity_before(client, start);
        let pause = before.filter(|own| own.activity == Activity::Paused);
        self.list
            .extend(pause.and_then(|own| own.fault).map(|id| (id, Some(FaultRole::HoldsUpTimer))));
    }

    /// Adds the restarts of a `waiter` that times the lease of the tenure at `index` itself, from when
    /// that is no longer renewed until the waiter acquires the lock `at`.
    fn add_timer_resets(&mut self, waiter: ClientId, index: usize, at: Time) {
        let run = self.run;
        let Some(period) = run.tenures[index].end.and_then(|end| end.period) else { return };
        let restarts = run.trace.causes.effects().filter(|observed| {
            observed.fault.restarts_client()
                && observed.fault.target.client() == Some(waiter)
                && (period.lease.from..at).contains(&observed.span.to)
        });
        if run.setup().profile().is_timed_by_waiters()
            && run.tenures[index].end_reason == Some(LockEndReason::Expired)
        {
            self.list.extend(restarts.map(|restart| (restart.id, Some(FaultRole::ResetsTimer))));
        }
    }

    /// Adds the faults that keep `client` from the lock during `span`.
    fn add_obstacles(&mut self, client: ClientId, span: Interval) {
        for activity in self.run.trace.causes.activities_in(client, span) {
            let role = match activity.activity {
                Activity::Waiting(Blocker::Outage | Blocker::OwnFault) => {
                    Some(FaultRole::BlocksWaiter(client))
                }
                _ => None,
            };
            self.list.extend(activity.fault.map(|id| (id, role)));
        }
    }
}
