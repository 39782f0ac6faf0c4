//! Extracts attempts, tenures, lock keys and service faults from a trace.

use locksim_model::event::{Attempt, LockEndReason, Node, SkipReason};
use locksim_model::trace::{Span, SpanKind};
use locksim_model::{ClientId, Event, EventKind, Generation, Interval, RunEndReason, Time, Trace};
use locksim_params::PauseMeaning;

use super::NEVER;
use super::types::{
    ClientAttempt, ClockChange, DelayedMessage, Partition, ServerKey, ServiceFault,
    ServiceFaultKind, Tenure,
};

/// The earliest time at which a diagram's timeline may end.
pub const MIN_DISPLAY_END: Time = Time::from_micros(200_000);

/// Returns a client's first attempt and its later attempts, based only on the client's own events.
pub fn client_attempts(id: ClientId, trace: &Trace) -> (ClientAttempt, Vec<ClientAttempt>) {
    let mut client = new_attempt(id, Attempt::FIRST, Time::ZERO);
    let mut attempts = Vec::new();
    // An etcd client renews right after it acquires the lock. That renewal is not worth reporting.
    let min_renewal_gap = trace.setup.renewal_interval() * 3 / 4;
    let own = trace.events.iter().enumerate().filter(|(_, event)| event.client() == Some(id));
    for (event, Event { at, kind, generation, .. }) in own {
        let at = *at;
        match *kind {
            EventKind::LockRequested => {
                client.requested_at.get_or_insert(at);
            }
            EventKind::Acquired { .. } => client.acquired_at = Some(at),
            EventKind::Renewed { .. }
                if client
                    .acquired_at
                    .is_some_and(|acquired_at| at.since(acquired_at) > min_renewal_gap) =>
            {
                client.renewals.push(at);
            }
            EventKind::Read { .. } => client.read_at = Some(at),
            EventKind::LeaseChecked { valid: true } => client.lease_checks.push(at),
            EventKind::LocalLeaseExpired if trace.setup.profile().has_lease() => {
                client.lease_expired_at = Some(at)
            }
            EventKind::LossDetected { handled: true, .. } => client.loss_detected_at = Some(at),
            EventKind::Paused { duration } => {
                client.pauses.push(Interval { from: at, to: at + duration });
            }
            EventKind::ClientClockChanged { direction, by, .. } => {
                client.clock_changes.push(ClockChange { at, direction, by })
            }
            EventKind::WriteSent { .. } => client.write_sent_at = Some(at),
            EventKind::WriteReplyReceived { .. } => client.write_reply_at = Some(at),
            EventKind::Crashed => {
                client.crashed_at = Some(at);
                client.finished_at = at;
            }
            EventKind::Aborted { reason } => {
                client.aborted = Some((at, reason));
                if reason.was_waiting() {
                    client.finished_at = at;
                }
            }
            EventKind::JobDue { period } => {
                if client.period.is_some() {
                    attempts.push(begin_next_attempt(&mut client, at));
                }
                client.period = Some(period);
            }
            EventKind::JobSkipped {
                reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
                ..
            } => client.skipped_at = Some(at),
            EventKind::Hung => client.hangs.push(Interval { from: at, to: NEVER }),
            EventKind::HangEnded => {
                if let Some(hang) = client.hangs.last_mut() {
                    hang.to = at;
                }
            }
            EventKind::ShutDown { .. } => {
                client.shut_down_at = Some(at);
                client.finished_at = at;
            }
            EventKind::Releasing | EventKind::ReleaseDeferred { .. } => {
                client.released_at.get_or_insert(at);
            }
            EventKind::ReleaseFailed { keeps_lock: true } => client.leaked_at = Some(at),
            EventKind::Finished => client.finished_at = at,
            EventKind::Retrying => attempts.push(begin_next_attempt(&mut client, at)),
            EventKind::Restarted => {
                attempts.push(begin_next_attempt(&mut client, at));
                end_process_faults(&mut attempts, at);
                client.generation = *generation;
                client.restarted_at = Some(at);
            }
            EventKind::MessageDelayed { route, topic, by: delay } => {
                client.delayed_messages.push(DelayedMessage { event, at, route, topic, delay });
            }
            EventKind::Partitioned { server, duration } => {
                let to = duration.map_or(NEVER, |duration| at + duration);
                client.partitions.push(Partition { span: Interval { from: at, to }, server });
            }
            _ => {}
        }
    }

    if attempts.is_empty() {
        return (client, attempts);
    }
    let finished_at = client.finished_at;
    attempts.push(client);
    (ClientAttempt { finished_at, ..attempts.remove(0) }, attempts)
}

/// Replaces `current` by the client's next attempt, and returns the finished one.
fn begin_next_attempt(current: &mut ClientAttempt, at: Time) -> ClientAttempt {
    let next = ClientAttempt {
        generation: current.generation,
        ..new_attempt(current.id, current.number.next(), at)
    };
    std::mem::replace(current, next)
}

/// Ends the pauses and hangs of `attempts` at a restart, because they do not affect the new process.
fn end_process_faults(attempts: &mut [ClientAttempt], restart: Time) {
    for attempt in attempts {
        for span in attempt.pauses.iter_mut().chain(&mut attempt.hangs) {
            span.to = span.to.min(restart);
        }
    }
}

fn new_attempt(id: ClientId, number: Attempt, started_at: Time) -> ClientAttempt {
    ClientAttempt {
        id,
        number,
        generation: Generation::FIRST,
        restarted_at: None,
        started_at,
        requested_at: None,
        acquired_at: None,
        read_at: None,
        renewals: Vec::new(),
        lease_checks: Vec::new(),
        lease_expired_at: None,
        loss_detected_at: None,
        pauses: Vec::new(),
        hangs: Vec::new(),
        period: None,
        skipped_at: None,
        shut_down_at: None,
        released_at: None,
        leaked_at: None,
        partitions: Vec::new(),
        delayed_messages: Vec::new(),
        clock_changes: Vec::new(),
        write_sent_at: None,
        write_reply_at: None,
        crashed_at: None,
        aborted: None,
        tenure: None,
        hold_ended_at: NEVER,
        finished_at: NEVER,
        lock_lost_at: None,
    }
}

/// Returns all tenures in the order of their grants.
pub fn tenures(trace: &Trace) -> Vec<Tenure> {
    let mut tenures: Vec<Tenure> = Vec::new();
    let mut ends = trace.causes.lock_ends.iter().copied();
    for (event, Event { at, kind, generation, .. }) in trace.events.iter().enumerate() {
        let (client, token) = match *kind {
            EventKind::Granted { client, token } => (client, token),
            EventKind::StaleLockRestored { client } => (client, None),
            EventKind::LockInherited { .. } => {
                if let Some(tenure) = tenures.last_mut() {
                    tenure.inherited_by = Some(*generation);
                }
                continue;
            }
            EventKind::LockEnded { client, reason } => {
                let end = ends.next();
                let is_open =
                    |tenure: &&mut Tenure| tenure.client == client && tenure.span.to == NEVER;
                if let Some(tenure) = tenures.iter_mut().rev().find(is_open) {
                    tenure.span.to = *at;
                    tenure.lease_expired_at = *at;
                    tenure.end_reason = Some(reason);
                    tenure.end = end;
                }
                continue;
            }
            _ => continue,
        };
        let span = Interval { from: *at, to: NEVER };
        tenures.push(Tenure {
            client,
            generation: *generation,
            inherited_by: None,
            token,
            event,
            span,
            lease_expired_at: NEVER,
            end_reason: None,
            end: None,
            server_count: 0,
        });
    }
    tenures
}

/// Returns the lifetime of every lock key on every server.
pub fn server_keys(trace: &Trace) -> Vec<ServerKey> {
    let key = |span: Span| match span.kind {
        SpanKind::Key(server) => {
            // A lock key that still exists when the run ends is treated as never removed.
            let to = if span.is_open { NEVER } else { span.to };
            Some(ServerKey { server, client: span.client, span: Interval { from: span.from, to } })
        }
        _ => None,
    };
    trace.spans().into_iter().filter_map(key).collect()
}

/// Returns the faults of the lock service in chronological order.
pub fn service_faults(trace: &Trace) -> Vec<ServiceFault> {
    let mut service_faults: Vec<ServiceFault> = Vec::new();
    let is_open_outage =
        |fault: &ServiceFault| fault.kind == ServiceFaultKind::Outage && fault.span.to == NEVER;
    for (event, Event { at, actor, kind, .. }) in trace.events.iter().enumerate() {
        let Node::Server(server) = *actor else {
            continue;
        };
        let (kind, to) = match *kind {
            EventKind::LeaderLost => (ServiceFaultKind::Leaderless, NEVER),
            // Overlapping outages are merged into one.
            EventKind::OutageBegan { .. } if service_faults.iter().any(is_open_outage) => continue,
            EventKind::OutageBegan { .. } => (ServiceFaultKind::Outage, NEVER),
            EventKind::LockEnded { reason: LockEndReason::Revoked, .. } => {
                (ServiceFaultKind::Revoked, *at)
            }
            EventKind::LeaderElected | EventKind::OutageEnded => {
                let ended_kind = if *kind == EventKind::OutageEnded {
                    ServiceFaultKind::Outage
                } else {
                    ServiceFaultKind::Leaderless
                };
                if let Some(fault) =
                    service_faults.iter_mut().rfind(|fault| fault.kind == ended_kind)
                {
                    fault.span.to = *at;
                }
                continue;
            }
            EventKind::ReplicaPromoted { .. } => (ServiceFaultKind::ReplicaPromoted, *at),
            EventKind::ServerClockJumped { .. } => (ServiceFaultKind::ClockJumped, *at),
            EventKind::ServerClockSlewed { rate, .. } => (ServiceFaultKind::ClockSlewed(rate), *at),
            EventKind::ServerDown { downtime } => {
                (ServiceFaultKind::Restarted, downtime.map_or(NEVER, |downtime| *at + downtime))
            }
            _ => continue,
        };
        let effects = || trace.effects_of(event).iter().map(|effect| effect.kind);
        service_faults.push(ServiceFault {
            stranded_client: effects().find_map(|kind| kind.client_on_old_primary()),
            removes_key: effects().any(|kind| matches!(kind, EventKind::KeyRemoved { .. })),
            event,
            kind,
            server,
            span: Interval { from: *at, to },
        });
    }
    service_faults
}

/// Returns the time at which the diagram's timeline ends. `pause` is what the scenario's duration measures.
pub fn display_end(trace: &Trace, pause: Option<PauseMeaning>) -> Time {
    // In a single update, renewals outlast all other events only if they keep a lock forever.
    let is_single = !trace.setup.workload.kind().repeats();
    let is_relevant = |event: &&Event| {
        extends_timeline(&event.kind)
            || (is_single && matches!(event.kind, EventKind::Renewed { .. }))
    };
    let last = trace.events.iter().rfind(is_relevant).map_or(Time::ZERO, |event| event.at);

    // In the partition scenario, the timeline extends until the partition heals.
    let shows_partition = pause == Some(PauseMeaning::Partition);
    let heal_times = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Partitioned { server: None, duration: Some(duration) } if shows_partition => {
            Some(event.at + duration)
        }
        _ => None,
    });
    let end = heal_times.chain([last, MIN_DISPLAY_END]).max().unwrap_or(MIN_DISPLAY_END);

    // If a client keeps the lock forever without working, extend the timeline past the lease to
    // show that the lock is not freed.
    let is_stranded = !trace.setup.profile().expires()
        || trace
            .events
            .iter()
            .any(|event| matches!(event.kind, EventKind::Hung | EventKind::ReleaseFailed { .. }));
    let is_scheduled = trace.setup.workload.kind().is_scheduled();
    if trace.outcome.ending == RunEndReason::Deadlock && is_stranded && !is_scheduled {
        return end.max(trace.end);
    }
    // Work that is still going on when the run is truncated has had no event since it began.
    if trace.outcome.ending == RunEndReason::Truncated && is_single {
        return end.max(trace.end);
    }
    if trace.outcome.waiting.is_empty() { end } else { end + end.since(Time::ZERO) * 3 / 20 }
}

/// Returns whether the timeline must extend to include an event. Client polling and server cleanup
/// can continue long after the outcome is decided.
pub fn extends_timeline(kind: &EventKind) -> bool {
    !matches!(
        kind,
        EventKind::LockRequested
            | EventKind::AcquireFailed { .. }
            | EventKind::Renewed { .. }
            | EventKind::LocalLeaseExpired
            | EventKind::SessionSuspended
            | EventKind::SessionResumed
            | EventKind::Finished
            | EventKind::PollingSkipped { .. }
            | EventKind::WaiterRemoved { .. }
            | EventKind::NothingToRelease { .. }
            | EventKind::KeySet { .. }
            | EventKind::KeyRemoved { .. }
            | EventKind::ServerUp
            | EventKind::Reconnected
            | EventKind::SplitBrainEnded { .. }
            | EventKind::PartitionHealed { .. }
    )
}
