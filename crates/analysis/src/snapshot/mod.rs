//! What the lock service, the clients and storage hold at one instant of a run.
//!
//! A snapshot is folded from the events and causes up to its time, so it gives nothing away. Tenures
//! and attempts would, because they are built with hindsight.

mod client;
mod service;
mod storage;

pub use client::{Belief, ClientState, Exit, FileCopy, HeldMessage, UpdateResult};
use locksim_model::event::Node;
use locksim_model::fault::ClockDirection;
use locksim_model::{Duration, Event, EventKind, Time};
pub use service::{EndedLock, FailoverPhase, LeaseState, LockState, ServerState, ServiceState};
pub use storage::{JobState, Stamp, StorageState, WriteCounts};

use crate::Run;

/// The state of a run at one instant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Snapshot {
    /// The lock and its servers.
    pub service: ServiceState,
    /// The clients, in alphabetical order.
    pub clients: Vec<ClientState>,
    /// The file, and what storage checks writes against.
    pub storage: StorageState,
}

/// A point in a run. Unlike a time, it tells apart the events of one instant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Moment {
    /// The simulation time.
    pub at: Time,
    /// The index of the first event that is yet to happen, or `None` if the whole instant has passed.
    pub pending_event: Option<usize>,
}

impl Moment {
    /// Returns the moment after the event with the given index, or else after the instant `at`.
    pub fn after(at: Time, event: Option<usize>) -> Moment {
        Moment { at, pending_event: event.map(|event| event + 1) }
    }
}

impl From<Time> for Moment {
    fn from(at: Time) -> Moment {
        Moment::after(at, None)
    }
}

impl Snapshot {
    /// Returns the state at a moment. Any time after the end of the run gives its final state.
    ///
    /// A client's activity is known only by time, so an instant is divided at its pending event only
    /// if no client or storage goes on after that.
    pub fn of(run: &Run, moment: impl Into<Moment>) -> Snapshot {
        let Moment { at, pending_event } = moment.into();
        let at = at.min(run.trace.end);
        let past = &run.trace.events[..run.trace.events.partition_point(|event| event.at <= at)];
        let can_wait = |event: &Event| {
            event.at == at
                && (matches!(event.actor, Node::Server(_))
                    || matches!(event.kind, EventKind::Partitioned { .. }))
        };
        let past = match pending_event.and_then(|index| past.split_at_checked(index)) {
            Some((earlier, rest)) if rest.iter().all(can_wait) => earlier,
            Some(_) | None => past,
        };
        let service = ServiceState::of(run, past, at);
        let client = |id| ClientState::of(id, run, past, at, service.live_holder());
        let clients = run.setup().client_ids().map(client).collect();
        Snapshot { service, clients, storage: StorageState::of(run, at) }
    }
}

/// The sum of all adjustments of a clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ClockOffset {
    /// How far it has been set forward.
    pub forward: Duration,
    /// How far it has been set back.
    pub backward: Duration,
}

impl ClockOffset {
    fn adjust(&mut self, direction: ClockDirection, by: Duration) {
        match direction {
            ClockDirection::Forward => self.forward += by,
            ClockDirection::Backward => self.backward += by,
        }
    }
}
