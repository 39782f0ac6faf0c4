//! The client view: a run as client A observes it.
//!
//! Text and diagram are made from the filtered run alone, so they cannot reveal the rest.

use locksim_model::causes::Causes;
use locksim_model::{ClientId, Duration, Event, EventKind, Outcome, Time, Trace};
use locksim_params::{Params, Scenario};

use super::{Run, StorageRead, events};
use crate::repetition::RepetitionIndex;

impl Run {
    /// Returns the run as client A's application code observes it, without other clients, faults,
    /// or background activity of the lock library. Time spent paused is omitted until A next reads
    /// its clock.
    ///
    /// The parameters of the result contain only A's own configuration, and its outcome is empty.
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

        let readings: Vec<Time> = self
            .client_a_events()
            .filter(|event| reads_clock(event.kind))
            .map(|event| event.at)
            .collect();
        let observe = |event: &Event| {
            Some(Event {
                at: self.perceived_time(event.at, &readings),
                kind: self.visible_event(event.kind)?,
                ..*event
            })
        };
        let events: Vec<Event> = self.client_a_events().filter_map(observe).collect();
        let end = events.last().map_or(Time::ZERO, |event| event.at).max(events::MIN_DISPLAY_END);
        let trace = Trace {
            last_fault_at: None,
            fenced_reads: Vec::new(),
            causes: Causes::default(),
            setup: *resolved.setup(),
            events,
            end,
            outcome: Outcome::default(),
        };

        let (mut a, mut later_attempts) = events::client_attempts(ClientId::A, &trace);
        for attempt in &mut later_attempts {
            attempt.resolve_tenure(&[]);
        }
        a.resolve_tenure(&[]);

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
            repetitions: RepetitionIndex::default(),
        }
    }

    fn client_a_events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.trace.events.iter().filter(|event| event.client() == Some(ClientId::A))
    }

    /// Returns one of A's events as its application code sees it, or `None` if the event is
    /// invisible.
    fn visible_event(&self, kind: EventKind) -> Option<EventKind> {
        use EventKind::*;
        let checked = |token| self.setup().check.checked_token(token);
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
            | Crashed
            | Restarted) => kind,
            // Events are hidden by default.
            _ => return None,
        })
    }

    /// Converts `at` to the time that client A believes it is. A does not notice a pause until it
    /// next reads its clock, and `readings` lists the times at which it does so.
    fn perceived_time(&self, at: Time, readings: &[Time]) -> Time {
        let reading = readings[..readings.partition_point(|&reading| reading <= at)].last();
        let attempts = self.attempts().filter(|attempt| attempt.id == ClientId::A);

        let mut paused = Duration::ZERO;
        let mut counted_until = reading.copied().unwrap_or_default();
        // Pauses can overlap, so avoid counting any time twice.
        for pause in attempts.flat_map(|attempt| &attempt.pauses) {
            paused += pause.to.min(at).since(pause.from.max(counted_until));
            counted_until = counted_until.max(pause.to);
        }
        at - paused
    }

    /// Returns the times at which client A sends its writes.
    pub fn write_send_times(&self) -> Vec<Time> {
        self.client_a_events()
            .filter(|event| matches!(event.kind, EventKind::WriteSent { .. }))
            .map(|event| event.at)
            .collect()
    }

    /// Returns when client A receives its last write reply, and whether that write was accepted.
    pub fn last_write_reply(&self) -> Option<(Time, bool)> {
        self.client_a_events().rev().find_map(|event| match event.kind {
            EventKind::WriteReplyReceived { accepted } => Some((event.at, accepted)),
            _ => None,
        })
    }
}

/// Returns whether an event reveals the time to the client: it starts, a timer fires, or it checks its
/// lease.
fn reads_clock(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Restarted
            | EventKind::JobDue { .. }
            | EventKind::LeaseChecked { .. }
            | EventKind::Aborted { .. }
    )
}
