//! A run as client A knows it.

use locksim_model::{ClientId, Duration, Event, EventKind, Outcome, StorageCheckKind, Time, Trace};
use locksim_params::{Params, Scenario};

use super::{Run, StorageRead, events};

impl Run {
    /// Only what A's program does and hears, without the other clients, the faults, or what A's library
    /// does unasked. The time of a freeze is left out, until A next looks at its clock.
    ///
    /// Its parameters have only what A is configured with. Its outcome is blank.
    #[must_use]
    pub fn client_view(&self) -> Run {
        let Params { service, workload, storage, fence_reads, lease, every, .. } = *self.params();
        let resolved = Params {
            service,
            workload,
            storage,
            fence_reads,
            lease,
            every,
            scenario: Scenario::Normal,
            ..Params::default()
        }
        .resolve();

        let readings: Vec<Time> =
            self.client_a_events().filter(|it| reads_clock(it.kind)).map(|it| it.at).collect();
        let known = |event: &Event| {
            Some(Event {
                at: self.perceived_time(event.at, &readings),
                kind: self.visible_event(event.kind)?,
                ..*event
            })
        };
        let events: Vec<Event> = self.client_a_events().filter_map(known).collect();
        let end = events.last().map_or(Time::ZERO, |event| event.at).max(events::MIN_DISPLAY_END);
        let trace = Trace { setup: *resolved.setup(), events, end, outcome: Outcome::default() };
        let (mut a, mut later_attempts) = events::client_attempts(ClientId::A, &trace);
        later_attempts.iter_mut().chain([&mut a]).for_each(|attempt| attempt.resolve_tenure(&[]));

        let reads = self.reads.iter().filter(|read| read.client == ClientId::A).map(|read| {
            let received_at = self.perceived_time(read.received_at, &readings);
            StorageRead { served_at: received_at, received_at, ..read.clone() }
        });
        Run {
            is_client_view: true,
            resolved,
            first_attempts: vec![a, events::client_attempts(ClientId::B, &trace).0],
            later_attempts,
            reads: reads.collect(),
            end,
            trace,
            tenures: Vec::new(),
            keys: Vec::new(),
            lock_delays: Vec::new(),
            service_faults: Vec::new(),
            jobs: Vec::new(),
            idle_intervals: Vec::new(),
            accepted_writes: Vec::new(),
            rejected_writes: Vec::new(),
            lease_overlap: None,
            work_overlaps: Vec::new(),
        }
    }

    fn client_a_events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.trace.events.iter().filter(|event| event.client() == Some(ClientId::A))
    }

    /// An event of A as its program knows it, if it does.
    fn visible_event(&self, kind: EventKind) -> Option<EventKind> {
        use EventKind::*;
        let checked = |token: Option<_>| {
            token.filter(|_| self.setup().check.kind() == StorageCheckKind::Fencing)
        };
        Some(match kind {
            Acquired { token, .. } => {
                Acquired { token: checked(token), value: None, until: Time::NEVER }
            }
            WriteSent { token, base_version } => WriteSent { token: checked(token), base_version },
            ReleaseDeferred { .. } => Releasing,
            kind @ (LockRequested
            | Read { .. }
            | LeaseChecked { .. }
            | WriteReplyReceived { .. }
            | LossDetected { handled: true, .. }
            | Aborted { .. }
            | Releasing
            | Retrying
            | JobDue { .. }
            | JobSkipped { .. }
            | ShutDown { .. }
            | Crashed) => kind,
            // Whatever is not listed stays hidden.
            _ => return None,
        })
    }

    /// The time that A takes a moment for. `readings` are the moments at which it looks at its clock.
    fn perceived_time(&self, at: Time, readings: &[Time]) -> Time {
        let reading = readings[..readings.partition_point(|&it| it <= at)].last();
        let own = self.attempts().filter(|it| it.id == ClientId::A);
        let (mut frozen, mut counted) = (Duration::ZERO, reading.copied().unwrap_or_default());
        // Freezes can overlap.
        for freeze in own.flat_map(|it| &it.pauses) {
            frozen += freeze.to.min(at).since(freeze.from.max(counted));
            counted = counted.max(freeze.to);
        }
        at - frozen
    }

    /// When A sends each of its writes.
    pub fn write_send_times(&self) -> Vec<Time> {
        self.client_a_events()
            .filter(|it| matches!(it.kind, EventKind::WriteSent { .. }))
            .map(|it| it.at)
            .collect()
    }

    /// When A last hears what became of a write, and whether the storage took it.
    pub fn last_write_reply(&self) -> Option<(Time, bool)> {
        self.client_a_events().rev().find_map(|event| match event.kind {
            EventKind::WriteReplyReceived { accepted } => Some((event.at, accepted)),
            _ => None,
        })
    }
}

/// Whether a client learns the time with an event: a timer fires, or it judges its lease.
fn reads_clock(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::JobDue { .. } | EventKind::LeaseChecked { .. } | EventKind::Aborted { .. }
    )
}
