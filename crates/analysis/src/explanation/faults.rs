//! Finds the injected faults of a run in its trace.

use locksim_model::event::{LockEndReason, MessageTopic, Node, Write};
use locksim_model::fault::ClockDirection;
use locksim_model::service::FailoverMode;
use locksim_model::{
    ClientId, Event, EventKind, Extent, Fault, FaultKind, OutageMode, Route, Start, Target, Time,
};

use crate::run::{Interval, NEVER, Run, WriteArrival};
use crate::sort::CompactSort as _;

/// An injected fault that has left an event in the trace.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ObservedFault {
    /// The fault, as it is in the setup.
    pub fault: Fault,
    /// The index of the event with which it begins.
    pub event: usize,
    /// The index of the event with which it ends, if there is one.
    pub end_event: Option<usize>,
    /// The time for which it is in effect, including faults of the same kind that overlap it.
    pub span: Interval,
    /// The topic of the message that it delays or drops.
    pub topic: Option<MessageTopic>,
}

impl ObservedFault {
    /// Returns the faults that took effect in a run, in the order of time.
    pub(super) fn all(run: &Run) -> Vec<ObservedFault> {
        let mut faults = run.setup().faults.to_vec();
        // A fault with a fixed time has only one possible event, so it must choose first.
        faults.compact_sort_by_key(|fault| !matches!(fault.start, Start::At(_)));
        let mut all: Vec<ObservedFault> = Vec::new();
        for fault in faults {
            let write = delayed_write(run, &fault);
            let is_start = |(index, event): &(usize, &Event)| {
                let is_write = matches!(event.kind, EventKind::WriteSent { .. })
                    && write.is_some_and(|write| {
                        (Some(write.client), write.sent_at) == (event.client(), event.at)
                    });
                (is_write || begins(run, &fault, event))
                    && all.iter().all(|other| other.event != *index)
            };
            if let Some((event, _)) = run.trace.events.iter().enumerate().find(is_start) {
                all.push(ObservedFault::at(run, fault, event));
            }
        }
        all.compact_sort_by_key(|observed| observed.event);
        all
    }

    fn at(run: &Run, fault: Fault, event: usize) -> ObservedFault {
        let start = run.trace.events[event];
        let end_event = run.next_event(event, |end| ends(&start, end));
        let to = match (end_event, fault.extent) {
            (Some(end), _) => run.trace.events[end].at,
            (None, Extent::For(duration)) => start.at + duration,
            // A revocation or a lost message cannot be undone, but it is over immediately.
            (None, _) if matches!(fault.kind, FaultKind::Revoke | FaultKind::MessageLoss) => {
                start.at
            }
            (None, Extent::Forever | Extent::By(_)) => NEVER,
            (None, Extent::Instant) => start.at,
        };
        let topic = match start.kind {
            EventKind::MessageDelayed { topic, .. } => Some(topic),
            _ => None,
        };
        ObservedFault { fault, event, end_event, span: Interval { from: start.at, to }, topic }
    }

    /// Returns whether the fault is in effect at some time from `from` to `to`, both inclusive.
    pub(super) fn overlaps(&self, from: Time, to: Time) -> bool {
        self.span.from <= to && (from < self.span.to || from <= self.span.from)
    }

    /// Returns whether the fault can affect the lock of `client`.
    pub(super) fn affects(&self, client: ClientId, run: &Run) -> bool {
        self.fault.target.client().is_none_or(|target| target == client)
            || self.fault.kind == FaultKind::SplitBrain
                && run.setup().profile().failover == FailoverMode::Promotion
            || self.is_clock_change() && run.setup().profile().uses_client_clocks()
    }

    pub(super) fn is_clock_change(&self) -> bool {
        matches!(self.fault.kind, FaultKind::ClockJump | FaultKind::ClockRollback)
    }

    pub(super) fn is_outage(&self) -> bool {
        OutageMode::from_kind(self.fault.kind).is_some()
    }
}

/// Returns the write that `fault` delays. Such a delay emits no event of its own.
fn delayed_write(run: &Run, fault: &Fault) -> Option<Write> {
    let writer = fault.target.writer().filter(|_| fault.kind == FaultKind::Delay)?;
    let earliest = if let Start::At(at) = fault.start { at } else { Time::ZERO };
    let is_delayed = |arrival: &WriteArrival| {
        arrival.write.client == writer
            && arrival.write.sent_at >= earliest
            && arrival.at >= arrival.write.sent_at + run.setup().latency + fault.duration()
    };
    run.arrivals().into_iter().find(is_delayed).map(|arrival| arrival.write)
}

/// Returns whether `event` is what `fault` emits when it takes effect.
fn begins(run: &Run, fault: &Fault, event: &Event) -> bool {
    use FaultKind::{Delay, Hang, MessageLoss, ReleaseFailure, Shutdown};
    let can_be_deferred =
        matches!(fault.kind, Delay | MessageLoss | Hang | ReleaseFailure | Shutdown);
    if matches!(fault.start, Start::At(at) if event.at < at || event.at > at && !can_be_deferred) {
        return false;
    }
    let (kind, client, duration) = (fault.kind, fault.target.client(), fault.extent.duration());
    let is_on_target = event.actor == fault.target.affected_node();
    match event.kind {
        EventKind::Paused { duration: pause } => {
            kind == FaultKind::Pause && is_on_target && duration == Some(pause)
        }
        EventKind::Crashed => kind == FaultKind::Crash && is_on_target,
        EventKind::Hung => kind == Hang && is_on_target,
        EventKind::ShutDown { .. } => kind == Shutdown && is_on_target,
        EventKind::ReleaseFailed { .. } => kind == ReleaseFailure && is_on_target,
        EventKind::ServerDown { .. } => kind == FaultKind::Restart && is_on_target,
        EventKind::MessageDelayed { route, by, .. } => {
            let is_on_route = |own: Route| {
                std::mem::discriminant(&own) == std::mem::discriminant(&route)
                    && (own == route || own.server().is_none() || run.setup().servers() == 1)
            };
            matches!(fault.target, Target::Message(_, own) if is_on_route(own))
                && is_on_target
                && by == duration
        }
        EventKind::Partitioned { server, duration: partition } => {
            // A consensus service turns a split brain into a partition and an election.
            matches!(kind, FaultKind::Partition | FaultKind::SplitBrain)
                && is_on_target
                && (server, partition) == (fault.target.server(), duration)
        }
        EventKind::ReplicaPromoted { .. } if kind == FaultKind::SplitBrain => {
            let strands = |other: &Event| other.kind.client_on_old_primary() == client;
            run.trace.events.iter().any(|other| other.at == event.at && strands(other))
        }
        EventKind::LeaderLost | EventKind::ReplicaPromoted { .. } => kind == FaultKind::Failover,
        EventKind::OutageBegan { mode } => OutageMode::from_kind(kind) == Some(mode),
        EventKind::ServerClockJumped { by } | EventKind::ServerClockSlewed { by, .. } => {
            kind == FaultKind::ClockJump && is_on_target && fault.extent == Extent::By(by)
        }
        EventKind::ClientClockChanged { direction, by, .. } => {
            (direction == ClockDirection::Forward) == (kind == FaultKind::ClockJump)
                && is_on_target
                && fault.extent == Extent::By(by)
        }
        EventKind::LockEnded { client: holder, reason: LockEndReason::Revoked }
        | EventKind::WaiterRemoved { client: holder, reason: LockEndReason::Revoked } => {
            kind == FaultKind::Revoke && client == Some(holder)
        }
        _ => false,
    }
}

/// Returns whether `end` ends the fault that began with `start`.
fn ends(start: &Event, end: &Event) -> bool {
    use EventKind::*;
    let is_same_node = start.actor == end.actor;
    match (start.kind, end.kind) {
        (Paused { .. }, Resumed) | (Hung, HangEnded) | (ServerDown { .. }, ServerUp) => {
            is_same_node
        }
        (Partitioned { server, .. }, PartitionHealed { server: healed }) => {
            is_same_node && server == healed
        }
        (OutageBegan { .. }, OutageEnded) | (LeaderLost, LeaderElected) => true,
        (WriteSent { .. }, WriteAccepted { write, .. } | WriteRejected { write, .. }) => {
            (Node::Client(write.client), write.sent_at) == (start.actor, start.at)
        }
        _ => false,
    }
}
