//! Says why a fault that takes effect is harmless.

use locksim_model::activity::Activity;
use locksim_model::causes::ObservedFault;
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{ClientId, EventKind, Fault, FaultKind, Target};

use crate::explanation::chain::ChainBuilder;
use crate::explanation::holder::{Holder, affects};
use crate::explanation::step::Protection;
use crate::run::{AcceptedWrite, NEVER, Run};

/// The reason why a fault that takes effect is harmless.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum HarmlessReason {
    /// This mechanism preserves the lock of this holder.
    Protected(ClientId, Protection),
    /// It ends before the lease does.
    WithinLease,
    /// It is an outage, during which no lease expires.
    LeaseSuspended,
    /// The write of this holder still arrives under its lock.
    WriteInTime(ClientId),
    /// It delays a write of this holder, which meanwhile renews its lease.
    RenewsDuringDelay(ClientId),
    /// This holder has already written.
    AlreadyWritten(ClientId),
    /// It stops this holder while its only write is already on its way.
    AlreadySent(ClientId),
    /// The service keeps the lock for longer than the lease.
    GracePeriod,
    /// It hits one of several servers.
    SingleServer,
    /// This holder would not renew its lease without it either.
    NeverRenews(ClientId),
    /// Each message that it would block is already lost to a fault of this kind.
    SameTraffic(FaultKind),
    /// The service restarts the lease of this holder afterward, which would otherwise have expired.
    RestartsLease(ClientId),
    /// It only holds up the release of this holder.
    DelaysRelease(ClientId),
    /// No message is sent that it could block.
    NoTraffic,
    /// A fault of this kind keeps this holder from renewing its lease in any case.
    Masked(ClientId, FaultKind),
    /// It only holds up this client, which waits for the lock.
    DelaysWaiter(ClientId),
    /// It hits this client, which does not hold the lock.
    NotHolder(ClientId),
    /// It hits a new process of this client, whose earlier process still holds the lock.
    OldProcess(ClientId),
    /// It keeps its client from the next job, which another client runs.
    OthersRunJob,
    /// It hits this holder after it has stopped working.
    AlreadyStopped(ClientId),
    /// No client that it affects is using the lock.
    NoHolder,
    /// This holder loses its lock meanwhile, but the fault blocks none of its renewals.
    NoBlockedRenewal(ClientId),
    /// This holder keeps its lock, for another reason.
    LockUnchanged(ClientId),
}

impl ChainBuilder<'_> {
    /// Returns the first holder that a fault hits while it works.
    pub(super) fn affected_holder(&self, observed: &ObservedFault) -> Option<Holder<'_>> {
        let run = self.run;
        let target = observed.fault.target;
        let is_hit = |index: &usize| {
            let tenure = &run.tenures[*index];
            let holders = || run.attempts().filter(|attempt| attempt.tenure == Some(*index));
            // A client that its fault keeps from learning of the grant is still a waiter.
            let is_waiter = target.client() == Some(tenure.client)
                && holders().all(|holder| holder.acquired_at >= Some(observed.span.to));
            let until =
                holders().map(|holder| holder.hold_ended_at).max().unwrap_or(tenure.span.from);
            // What a server does to a lock does not depend on whether the holder is still at work.
            let until =
                if target.client().is_none() && !observed.is_outage() { NEVER } else { until };
            affects(observed, tenure.client, run)
                && !is_waiter
                && observed.overlaps(tenure.span.from, until.min(tenure.span.to))
        };
        (0..run.tenures.len()).find(is_hit).map(|index| self.holder(index))
    }

    pub(super) fn reason(&self, observed: &ObservedFault) -> HarmlessReason {
        let run = self.run;
        let holder = self.affected_holder(observed);
        if let Some(holder) = &holder
            && let Some(protection) = holder.immunity(observed)
            && (protection != Protection::Majority
                || observed.fault.kind.is_clock_change()
                || !is_lost(holder, observed))
        {
            return HarmlessReason::Protected(holder.client, protection);
        }

        let needs_lease = holder.as_ref().is_none_or(|holder| {
            run.workload().is_leader()
                || run.writes_of(holder.attempt).all(|write| observed.span.to <= write.at)
        });
        if let Some((_, tenure)) = run.prolonged_leases().find(|(id, _)| *id == observed.id)
            && needs_lease
        {
            return HarmlessReason::RestartsLease(tenure.client);
        }
        if let Some(holder) = &holder
            && let Some(kind) = masking_fault(holder, observed)
        {
            return HarmlessReason::Masked(holder.client, kind);
        }
        if blocks_nothing(run, observed) {
            let rival = rival_obstacle(run, observed);
            return rival.map_or(HarmlessReason::NoTraffic, HarmlessReason::SameTraffic);
        }
        let is_single_server =
            run.setup().profile().servers > 1 && observed.fault.target.server().is_some();
        match holder {
            Some(_) if is_single_server => HarmlessReason::SingleServer,
            Some(holder) => reason_from_write(&holder, observed)
                .unwrap_or_else(|| reason_from_lock(&holder, observed)),
            None => match held_up_release(run, observed) {
                Some(client) => HarmlessReason::DelaysRelease(client),
                None => match reason_without_holder(run, observed) {
                    HarmlessReason::AlreadyWritten(_) | HarmlessReason::OldProcess(_)
                        if is_covered_by_others(run, observed) =>
                    {
                        HarmlessReason::OthersRunJob
                    }
                    reason => reason,
                },
            },
        }
    }
}

/// Returns whether another client runs the first job that is due during a fault of a client.
fn is_covered_by_others(run: &Run, observed: &ObservedFault) -> bool {
    let Some(job) = run.jobs.iter().find(|job| observed.span.contains(job.due)) else {
        return false;
    };
    run.accepted_writes.iter().any(|AcceptedWrite { write, .. }| {
        write.period == Some(job.period) && Some(write.client) != observed.fault.target.client()
    })
}

/// Returns whether a fault is a partition or an outage during which no message fails.
pub(super) fn blocks_nothing(run: &Run, observed: &ObservedFault) -> bool {
    observed.blocks_messages()
        && run.trace.causes.failed_messages.iter().all(|streak| streak.fault != observed.id)
}

/// Returns the holder whose release a partition or an outage holds up, if it gets through afterward.
fn held_up_release(run: &Run, observed: &ObservedFault) -> Option<ClientId> {
    let mut streaks = run.trace.causes.failed_messages.iter();
    let release = streaks.find(|streak| {
        (streak.fault, streak.header.topic) == (observed.id, MessageTopic::Release)
    })?;
    let tenure = run.tenure_at(release.last)?;
    let is_reused = |at| (release.last..tenure.span.to).contains(&at);
    let is_released = tenure.client == release.header.client
        && !run.attempts().filter_map(|attempt| attempt.acquired_at).any(is_reused)
        && tenure.end_reason == Some(LockEndReason::Released);
    if is_released && observed.blocks_messages() { Some(tenure.client) } else { None }
}

/// Returns the kind of another partition or outage that blocks messages which `observed` would have.
fn rival_obstacle(run: &Run, observed: &ObservedFault) -> Option<FaultKind> {
    let causes = &run.trace.causes;
    let streak = causes.failed_messages.iter().find(|streak| {
        causes[streak.fault].blocks_messages()
            && streak.header.route.server().is_none()
            && observed.fault.target.client().is_none_or(|client| client == streak.header.client)
            && (observed.span.contains(streak.first) || observed.span.contains(streak.last))
    })?;
    Some(causes[streak.fault].fault.kind)
}

/// Returns the kind of the other fault that silences `holder` until its lease expires, while `observed`
/// would have blocked its renewals.
fn masking_fault(holder: &Holder, observed: &ObservedFault) -> Option<FaultKind> {
    let Holder { run, client, tenure, attempt, .. } = *holder;
    let causes = &run.trace.causes;
    let has_lapsed = attempt.lease_expired_at.is_some() || attempt.aborted.is_some();
    if !(observed.blocks_messages()
        && has_lapsed
        && holder.renews()
        && run.setup().profile().has_lease())
    {
        return None;
    }

    let end = observed.span.to.min(tenure.span.to);
    let mut streaks = run.failed_messages(attempt, MessageTopic::Renewal);
    let streak = streaks.find(|streak| {
        let is_total = streak.header.route.server().is_none();
        is_total && streak.first < observed.span.to && observed.span.from <= streak.last
    });
    let other = match streak {
        Some(streak) => streak.fault,
        None => {
            let stop = causes.activity_before(client, end)?;
            let is_stopped = matches!(stop.activity, Activity::Paused | Activity::Dead);
            // A short fault before the stop may simply fall between two renewals.
            let mut renewals = run.failed_messages(attempt, MessageTopic::Renewal);
            let is_covered = stop.span.from <= observed.span.from
                || is_lost(holder, observed) && renewals.all(|streak| streak.fault != observed.id);
            if !(is_stopped && is_covered) {
                return None;
            }
            stop.fault?
        }
    };
    let is_masked = other != observed.id && end <= causes[other].span.to;
    if is_masked { Some(causes[other].fault.kind) } else { None }
}

/// Returns why a fault that hits `holder` at work is harmless, if the reason is what becomes of its write.
fn reason_from_write(holder: &Holder, observed: &ObservedFault) -> Option<HarmlessReason> {
    let Holder { run, client, attempt, .. } = *holder;
    let Fault { kind, target, .. } = observed.fault;
    let span = observed.span;
    // A delay waits for the next write, which a later job can send under the same lock.
    let write = match target.writer() {
        Some(_) => {
            run.accepted_writes.iter().find(|write| write.sent.fault == Some(observed.id))?
        }
        None if run.workload().is_leader() => return None,
        None => run.writes_of(attempt).find(|write| write.at <= span.to)?,
    };
    let needs_renewal = || {
        run.local_deadline(client, span.from).is_some_and(|deadline| deadline < write.at)
            && run.renews_during(client, span)
            && attempt.exited_at().is_none_or(|at| write.at < at)
    };

    if write.has_lock && held_up_release(run, observed) == Some(client) {
        Some(HarmlessReason::DelaysRelease(client))
    } else if write.event < observed.event {
        Some(HarmlessReason::AlreadyWritten(client))
    } else if !write.has_lock || [FaultKind::Pause, FaultKind::Hang].contains(&kind) {
        None
    } else if kind == FaultKind::Delay && needs_renewal() {
        Some(HarmlessReason::RenewsDuringDelay(client))
    } else {
        Some(HarmlessReason::WriteInTime(client))
    }
}

/// Returns why a fault that hits `holder` at work does not cost its lock. Only the time of the fault itself
/// counts, because a later one can end the same tenure.
fn reason_from_lock(holder: &Holder, observed: &ObservedFault) -> HarmlessReason {
    let Holder { run, client, attempt, .. } = *holder;
    let kind = observed.fault.kind;
    let span = observed.span;
    let profile = run.setup().profile();
    let silences = observed.blocks_messages() || kind == FaultKind::Pause;
    if is_lost(holder, observed) {
        let has_sent = attempt.write_sent_at.is_some_and(|at| at <= span.from);
        return if kind == FaultKind::Pause && has_sent && !run.workload().is_leader() {
            HarmlessReason::AlreadySent(client)
        } else if observed.blocks_messages() && profile.expires() && !holder.renews() {
            HarmlessReason::NeverRenews(client)
        } else {
            HarmlessReason::NoBlockedRenewal(client)
        };
    }

    // A lease that expires before the renewal which the fault has held up outlasts nothing.
    let next = run.next_event(observed.event, |event| {
        attempt.includes(event)
            && matches!(event.kind, EventKind::Renewed { .. } | EventKind::LocalLeaseExpired)
    });
    let mut renewals = run.failed_messages(attempt, MessageTopic::Renewal);
    let lapses = next.map(|next| &run.trace.events[next]).is_some_and(|next| {
        next.kind == EventKind::LocalLeaseExpired
            && (next.at <= span.to || renewals.any(|streak| streak.fault == observed.id))
    });
    if silences && profile.expires() && !lapses && span.duration() < run.setup().granted_lease() {
        return HarmlessReason::WithinLease;
    }

    match holder.protection(Some(observed), observed.event).map(|(_, protection)| protection) {
        Some(Protection::LongerLease { .. }) if !lapses => HarmlessReason::WithinLease,
        Some(Protection::NoExpiryWithoutLeader) => HarmlessReason::LeaseSuspended,
        Some(
            protection @ (Protection::RenewalDuring(_)
            | Protection::Connection
            | Protection::Keepalive
            | Protection::NoExpiry),
        ) => HarmlessReason::Protected(client, protection),
        _ if kind == FaultKind::Pause
            && profile.has_grace_period()
            && run.prolonged_leases().all(|(_, tenure)| tenure != holder.tenure) =>
        {
            HarmlessReason::GracePeriod
        }
        _ => HarmlessReason::LockUnchanged(client),
    }
}

/// Returns whether `holder` loses its lock before `fault` is over.
fn is_lost(holder: &Holder, fault: &ObservedFault) -> bool {
    holder.tenure.end_reason != Some(LockEndReason::Released)
        && holder.tenure.span.to < fault.span.to
}

/// Returns why a fault is harmless that hits no holder while it works.
pub(super) fn reason_without_holder(run: &Run, observed: &ObservedFault) -> HarmlessReason {
    let is_delayed = |client: &ClientId| {
        run.waits(*client, observed.span).any(|(_, wait)| {
            let holder = run.tenure_at(wait.span.to).map(|tenure| tenure.client);
            wait.fault == Some(observed.id) && holder.is_none_or(|holder| holder == *client)
        })
    };
    let (Target::Client(client) | Target::Connection(client, _)) = observed.fault.target else {
        return HarmlessReason::NoHolder;
    };
    if is_delayed(&client) {
        return HarmlessReason::DelaysWaiter(client);
    }
    if run.tenure_at(observed.span.from).is_none_or(|tenure| tenure.client != client) {
        return HarmlessReason::NotHolder(client);
    }
    if !run.holds_lock(client, observed.span.from) {
        return HarmlessReason::OldProcess(client);
    }
    let attempt = run.attempt_at(client, observed.span.from);
    if !run.workload().is_leader()
        && run.writes_of(attempt).any(|write| write.event < observed.event)
    {
        return HarmlessReason::AlreadyWritten(client);
    }
    if run.presumed_holders(observed.span.from).all(|holder| holder != client)
        && run.attempts().any(|own| own.id == client && own.hold_ended_at <= observed.span.from)
    {
        if run.waits(client, observed.span).next().is_some() {
            return HarmlessReason::DelaysWaiter(client);
        }
        return HarmlessReason::AlreadyStopped(client);
    }
    HarmlessReason::NoHolder
}
