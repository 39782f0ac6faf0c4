//! Finds the faults that belong to an episode, by what [`Trace::causes`](locksim_model::Trace::causes)
//! records: that they stop a client, block a message or end the lock.

use locksim_model::activity::Activity;
use locksim_model::causes::{FaultId, LeasePeriod, ObservedFault};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{EventKind, FaultKind, Time};

use super::restart;
use crate::assumption::hides_server;
use crate::explanation::chain::{Chain, ChainBuilder};
use crate::explanation::downtime::MIN_REPORTED_DELAY;
use crate::explanation::ending;
use crate::explanation::holder::Holder;
use crate::explanation::step::{
    Ending, FaultRole, LockEnd, Protection, ReleaseRetries, Step, StepKind,
};
use crate::run::{AcceptedWrite, NEVER, Run};

/// The faults of an episode, each with its role unless that is obvious.
pub(super) struct EpisodeFaults<'a> {
    pub run: &'a Run,
    /// The first entry of a fault whose role a rerun confirms is the one that counts.
    pub list: Vec<(FaultId, Option<FaultRole>)>,
}

impl ChainBuilder<'_> {
    /// Adds each fault to `chain` that belongs to it, and that none of its steps names.
    pub(super) fn add_complications(&self, chain: &mut Chain) {
        let run = self.run;
        let mut faults = EpisodeFaults { run, list: Vec::new() };
        if let Some(index) = chain.tenure {
            let holder = self.holder(index);
            let is_chosen = run.has_chosen_faults();
            if is_chosen && holder.halting_fault().is_some_and(|halt| !chain.names(halt)) {
                chain.complications.extend(ending::late_exit(&holder).or_else(|| holder.halt()));
            }
            // The time without a leader counts from when the last one steps down. Beside a lost write,
            // that time does not matter.
            let has_ended = |kind: &StepKind| {
                matches!(
                    kind,
                    StepKind::Ending(
                        _,
                        Ending::Abort { .. }
                            | Ending::KeepsWorking { .. }
                            | Ending::Overwrite { .. }
                    )
                )
            };
            if run.has_several_faults() && run.workload().is_leader() && !chain.has(has_ended) {
                chain.complications.extend(ending::abort(run, holder.attempt));
            }
            self.blame_own_fault(chain, index);
            faults.add_lock_faults(&holder);
            faults.add_server_faults(&holder);
            faults.add_holder_faults(&holder);
        }
        for step in &chain.steps {
            faults.add_step_faults(step.event, &step.kind, chain.tenure);
        }

        for (id, role) in faults.list {
            let Some(fault) = run.chosen_fault(id) else {
                continue;
            };
            if role.zip(chain.tenure).is_some_and(|(role, index)| !self.confirms(id, role, index)) {
                continue;
            }

            let is_stated = hides_server(&fault.fault)
                && chain.states_hidden_servers()
                && chain.tenure.is_some_and(|index| fault.event < run.tenures[index].event);
            if is_stated && !chain.names(fault) {
                chain.hidden_servers.push(*fault);
            }
            let role = match (role, chain.tenure) {
                (Some(FaultRole::DelaysHandover | FaultRole::SurroundsHandover), Some(index))
                    if self.also_expires_lease(fault, index) =>
                {
                    Some(FaultRole::AlsoExpiresLease(run.tenures[index].client))
                }
                (
                    Some(
                        FaultRole::BlocksRenewal(_)
                        | FaultRole::BlocksRelease(_)
                        | FaultRole::HidesCrash(_),
                    ),
                    Some(index),
                ) if let Some(kind) = covering_fault(run, chain, fault, index) => {
                    // A pause also holds up the work.
                    Some(if fault.blocks_messages() {
                        FaultRole::Overlaps(kind)
                    } else {
                        FaultRole::StallsHolder
                    })
                }
                _ => role,
            };
            chain.add_complication(fault, role);
        }
        for Step { kind, .. } in chain.steps.iter_mut().chain(&mut chain.complications) {
            if let StepKind::Complication(exit, role @ Some(FaultRole::DropsStaleCopy)) = kind
                && chain
                    .tenure
                    .is_some_and(|index| !self.confirms(exit.id, FaultRole::DropsStaleCopy, index))
            {
                *role = None;
            }
        }
        if let Some(index) = chain.tenure {
            self.add_work_delays(chain, index);
        }
        chain.introduce_holder_once();
        if let Some(index) = chain.tenure {
            let holder = self.holder(index);
            chain.complications.extend(restart::new_process(&holder, chain));
            chain.complications.extend(untold_write(&holder, chain));
        }
    }

    /// Adds the faults that hold up the holder of the tenure at `index`, without which it would have
    /// released its lock before the next fault of `chain`, or written before the lock ends.
    fn add_work_delays(&self, chain: &mut Chain, index: usize) {
        let run = self.run;
        let tenure = &run.tenures[index];
        for activity in run.trace.causes.activities_in(tenure.client, tenure.span) {
            if !matches!(activity.activity, Activity::Paused | Activity::Hung | Activity::Writing) {
                continue;
            }
            let Some(stall) = activity.fault.and_then(|id| run.chosen_fault(id)) else { continue };

            // That the work is held up matters more than a renewal, if the holder then exits anyway.
            let is_minor = |step: &Step| {
                matches!(step.kind, StepKind::Complication(fault, role) if fault.id == stall.id
                    && matches!(role, None | Some(FaultRole::BlocksRenewal(_) | FaultRole::StallsHolder)))
            };
            let has_minor_role = chain.complications.iter().any(is_minor);
            if !has_minor_role && chain.names(stall) {
                continue;
            }

            let next = chain.faults().find(|next| stall.event < next.event);
            let exposure = next.filter(|next| {
                (next.fault.kind.ends_process() || !has_minor_role && run.has_gone_wrong(index))
                    && self.releases_without(stall.id, index, next.span.from)
            });
            let role = if exposure.is_some()
                || !has_minor_role && self.makes_write_late(stall.id, index)
            {
                FaultRole::DelaysWork(tenure.client, exposure.map(|next| next.fault.kind))
            } else if next
                .is_some_and(|next| run.is_deferred(&next) && next.span.from == stall.span.to)
            {
                FaultRole::DefersShutdown
            } else {
                continue;
            };
            chain.complications.retain(|step| !is_minor(step));
            chain.add_complication(stall, Some(role));
        }
    }
}

/// Returns the step in which the only write of `holder` arrives under its lock, unless `chain` says so.
fn untold_write(holder: &Holder, chain: &Chain) -> Option<Step> {
    let run = holder.run;
    let is_told = chain.has(|kind| match kind {
        StepKind::LockKept(_, protection) => *protection != Protection::NoExpiryWithoutLeader,
        StepKind::Ending(..) | StepKind::LockEnd(_, LockEnd::Released(_)) => true,
        _ => false,
    });
    if is_told || run.workload().is_leader() || !run.has_several_faults() {
        return None;
    }

    let write = run.writes_of(holder.attempt).next().filter(|write| write.has_lock)?;
    let is_after_fault = chain.faults().any(|fault| fault.event < write.event);
    let kind = StepKind::Ending(holder.client, Ending::ArrivesInTime);
    if is_after_fault { Some(Step { event: write.event, kind }) } else { None }
}

/// Returns the kind of an earlier outage or partition of `chain` that keeps the holder of the tenure at `index` from
/// the service for as long as `fault` does.
fn covering_fault(
    run: &Run,
    chain: &Chain,
    fault: &ObservedFault,
    index: usize,
) -> Option<FaultKind> {
    let tenure = &run.tenures[index];
    let cover = chain.faults().find(|other| {
        let target = other.fault.target;
        other.event < fault.event
            && other.blocks_messages()
            && target.server().is_none()
            && target.client().is_none_or(|client| client == tenure.client)
            && fault.span.to.min(tenure.span.to) <= other.span.to
    });
    cover.map(|cover| cover.fault.kind)
}

impl EpisodeFaults<'_> {
    /// Adds the faults that end the lock, or keep the holder's renewals or release from the service.
    fn add_lock_faults(&mut self, holder: &Holder) {
        let Holder { client, tenure, attempt, .. } = *holder;
        let causes = &self.run.trace.causes;
        let stopped_at = attempt.aborted.map(|(at, _)| at).or(attempt.lease_expired_at);
        let period = match stopped_at {
            Some(at) if at < tenure.span.to => causes.period_at(client, at).copied(),
            _ if tenure.end_reason == Some(LockEndReason::Expired) => {
                tenure.end.and_then(|end| end.period)
            }
            _ => None,
        };
        let since = match period {
            Some(period) => Some(period.lease.from),
            None if stopped_at.is_some() => Some(holder.confirmed_at()),
            None => None,
        };

        let mut add_streaks = |topic, since: Time, role| {
            let streaks = self.run.failed_messages(attempt, topic).filter(|streak| {
                since <= streak.last
                    && streak.first <= tenure.span.to
                    && streak.header.route.server().is_none()
            });
            self.list.extend(streaks.map(|streak| (streak.fault, Some(role))));
        };
        if let Some(since) = since {
            add_streaks(MessageTopic::Renewal, since, FaultRole::BlocksRenewal(client));
        }
        // What stands for the release of a crashed client is the end of its connection.
        let role = if attempt.crashed_at.is_some() && attempt.released_at.is_none() {
            FaultRole::HidesCrash(client)
        } else {
            FaultRole::BlocksRelease(client)
        };
        add_streaks(MessageTopic::Release, tenure.span.from, role);
        self.add_release_pauses(holder);
        self.add_lease_restarts(holder);
        if holder.clock_lead().is_some() {
            let jumps = holder.clock_changes(FaultKind::ClockJump);
            self.list.extend(jumps.map(|jump| (jump.id, Some(FaultRole::ProlongsLock))));
        }

        for exit in causes.effects().filter(|observed| observed.fault.kind.ends_process()) {
            self.add_exit(holder, exit);
        }

        if let Some(end) = tenure.end
            && tenure.end_reason != Some(LockEndReason::Released)
        {
            if let Some(LeasePeriod { lease, restarted_by: Some(last), .. }) = end.period {
                // Only the last restart of a lease is recorded, but each earlier recovery was one too.
                let has_sessions = !self.run.setup().profile().is_timed_by_waiters();
                let restarts = causes.effects().filter(|fault| {
                    let is_earlier = (lease.from..causes[last].span.to).contains(&fault.span.to);
                    fault.id == last || has_sessions && is_earlier && self.run.stops_service(fault)
                });
                // A failed node ends its session whatever is left of the lease.
                let is_failed = tenure.end_reason == Some(LockEndReason::NodeFailed);
                let role =
                    if is_failed { FaultRole::ProlongsSession } else { FaultRole::ProlongsLock };
                self.list.extend(restarts.map(|fault| (fault.id, Some(role))));
                if !is_failed {
                    self.list.push((last, None));
                }
            }
            self.list
                .extend(end.fault.map(|fault| (fault.id(), Some(FaultRole::EndsLock(client)))));
        }
    }

    /// Adds the pauses that keep the holder from retrying its release once that could get through.
    fn add_release_pauses(&mut self, holder: &Holder) {
        let Holder { run, client, tenure, attempt, .. } = *holder;
        let is_released = tenure.end_reason == Some(LockEndReason::Released);
        if !is_released && holder.release_retries() == ReleaseRetries::None {
            return;
        }

        let causes = &run.trace.causes;
        let obstacles = || {
            let streaks = run.failed_messages(attempt, MessageTopic::Release);
            streaks.map(|streak| causes[streak.fault].span).filter(|span| span.to != NEVER)
        };
        // A client that is running would have retried by these times.
        let retries = obstacles().map(|span| span.to + MIN_REPORTED_DELAY);
        let chances =
            Vec::from_iter(retries.filter(|at| {
                tenure.span.contains(*at) && obstacles().all(|span| !span.contains(*at))
            }));
        for [before, own] in causes.activities[client.index()].array_windows() {
            if (before.activity, own.activity) == (Activity::Releasing, Activity::Paused)
                && chances.iter().any(|at| own.span.contains(*at))
            {
                self.list.extend(own.fault.map(|id| (id, Some(FaultRole::BlocksRelease(client)))));
            }
        }
    }

    /// Adds the faults after which the service restarts a lease that would have expired, unless the tenure
    /// ends with that lease.
    fn add_lease_restarts(&mut self, holder: &Holder) {
        let last = holder.tenure.end.and_then(|end| end.period?.restarted_by);
        let is_lost = holder.tenure.end_reason != Some(LockEndReason::Released);
        for (id, tenure) in self.run.prolonged_leases() {
            if tenure == holder.tenure && !(is_lost && last == Some(id)) {
                self.list.push((id, Some(FaultRole::ProlongsLock)));
            }
        }
    }

    /// Adds `exit` if it ends a process that has the lock of `holder`, at a time when that matters.
    fn add_exit(&mut self, holder: &Holder, exit: &ObservedFault) {
        let Holder { run, client, tenure, attempt, .. } = *holder;
        let event = &run.trace.events[exit.event];
        let is_own = event.client() == Some(client) && tenure.belongs_to(event.process_of(client));
        let cancels_restart = !exit.fault.restarts_client()
            && holder.halting_fault().is_some_and(|halt| halt.fault.restarts_client());
        if is_own && cancels_restart && attempt.includes(event) {
            self.list.push((exit.id, Some(FaultRole::CancelsRestart)));
            return;
        }
        if !is_own || !(tenure.span.from..=tenure.span.to).contains(&event.at) {
            return;
        }

        let causes = &run.trace.causes;
        // A paused client would go on with its release, or whatever else follows its work.
        let last_activity = match causes.activity_before(client, event.at) {
            Some(pause)
                if pause.activity == Activity::Paused && attempt.hold_ended_at < event.at =>
            {
                causes.activity_before(client, pause.span.from)
            }
            last => last,
        };
        let last_activity = last_activity.map(|last| last.activity);
        let is_lost = tenure.end_reason.is_some_and(|reason| reason != LockEndReason::Released);
        let role = match last_activity {
            _ if event.generation < attempt.generation => Some(FaultRole::HandsLockOn),
            Some(Activity::Releasing) if is_lost => Some(FaultRole::EndsRelease),
            Some(Activity::Hung | Activity::Writing) if run.has_gone_wrong(holder.index) => None,
            _ => return,
        };
        self.list.push((exit.id, role));
    }

    /// Adds the faults of single servers, if together they cost the holder its majority.
    fn add_server_faults(&mut self, holder: &Holder) {
        let Holder { client, tenure, attempt, .. } = *holder;
        let trace = &self.run.trace;
        let topics = [MessageTopic::Request, MessageTopic::Renewal];
        let streaks = || topics.iter().flat_map(|topic| self.run.failed_messages(attempt, *topic));
        let removes_key = |event: usize| {
            trace.effects_of(event).iter().any(|effect| {
                matches!(effect.kind, EventKind::KeyRemoved { client: id, .. } if id == client)
                    && (tenure.span.from..=tenure.span.to).contains(&effect.at)
            })
        };
        let faults = trace.causes.effects().filter(|observed| {
            let is_blocking = || streaks().any(|streak| streak.fault == observed.id);
            observed.fault.target.server().is_some()
                && observed.span.from <= tenure.span.to
                && (removes_key(observed.event) || is_blocking())
        });

        let profile = self.run.setup().profile();
        let is_ended_by_server = (tenure.ending_fault())
            .is_some_and(|ending| trace.causes[ending.id()].fault.target.server().is_some());
        // A holder that reaches no server at all loses nothing by the faults of single ones.
        let is_silenced = streaks().any(|streak| {
            streak.header.route.server().is_none() && holder.confirmed_at() <= streak.last
        });
        let is_majority_lost = is_ended_by_server
            || (attempt.aborted.is_some() || attempt.lock_lost_at.is_some())
                && !is_silenced
                && faults.clone().count() > (profile.servers - profile.majority()).into();
        if profile.servers > 1 && is_majority_lost {
            let role = Some(FaultRole::CostsServer(client));
            self.list.extend(faults.map(|observed| (observed.id, role)));
        }
    }

    /// Adds the faults that stop the holder, or that hold it up while its lease runs out or before a
    /// late write.
    fn add_holder_faults(&mut self, holder: &Holder) {
        let Holder { client, tenure, attempt, index, .. } = *holder;
        let run = self.run;
        if !run.has_gone_wrong(index) {
            return;
        }

        let lost_at = attempt.lease_expired_at.unwrap_or(NEVER).min(tenure.span.to);
        let is_overrun = !holder.renews()
            && run.setup().profile().expires()
            && (attempt.lease_expired_at).is_some_and(|at| at <= attempt.hold_ended_at);
        let stopped_at = lost_at.min(attempt.exited_at().unwrap_or(NEVER));
        let from = if is_overrun { tenure.span.from } else { stopped_at };
        let arrivals = holder.sent_writes().filter_map(|write| write.arrival);
        let last_write = arrivals.max().map_or(Time::ZERO, |event| run.trace.events[event].at);
        let to = attempt.lock_lost_at.map_or(last_write.max(lost_at), |_| NEVER);
        let stalls = run.trace.causes.activities[client.index()].iter().filter(|activity| {
            let is_stall = !matches!(activity.activity, Activity::Waiting(_) | Activity::Dead);
            // Once its only write is on its way, it does not matter whether the client runs.
            let is_needed = activity.span.from < attempt.hold_ended_at
                && (run.workload().is_leader()
                    || attempt.write_sent_at.is_none_or(|sent| activity.span.from < sent));
            is_stall && is_needed && from <= activity.span.to && activity.span.from <= to
        });
        self.list.extend(stalls.filter_map(|activity| {
            let is_held = tenure.span.contains(activity.span.from);
            let is_process = matches!(activity.activity, Activity::Paused | Activity::Hung);
            let is_fatal = activity.activity == Activity::Paused
                && tenure.ending_fault().is_some()
                && !run.setup().profile().has_grace_period()
                && attempt.lease_expired_at.is_some_and(|at| activity.span.contains(at));
            let role = if is_fatal { FaultRole::OutlastsLease } else { FaultRole::StallsHolder };
            Some((activity.fault?, if is_held && is_process { Some(role) } else { None }))
        }));

        for write in holder.sent_writes() {
            // A shutdown waits for the write.
            let deadline = lost_at.min(attempt.shut_down_at.unwrap_or(NEVER));
            let is_overdue = |late: &AcceptedWrite| late.sent == *write && !late.has_lease;
            let is_in_time = write.arrival.is_some_and(|at| run.trace.events[at].at < deadline)
                && !run.accepted_writes.iter().any(is_overdue);
            if !is_in_time {
                self.list.extend(write.fault.or(write.blocked_by).map(|id| (id, None)));
            }
        }
    }
}
