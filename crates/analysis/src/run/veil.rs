//! A run as client A knows it.

use locksim_model::{ClientId, Duration, Event, EventKind, Outcome, Policy, Time, Trace};
use locksim_params::{Params, Scenario};

use super::{Read, Run, events};

impl Run {
    /// Only what A's program does and hears, without the other clients, the faults, or what A's library
    /// does unasked. The time of a freeze is left out, until A next looks at its clock.
    ///
    /// Its parameters have only what A is configured with. Its outcome is blank.
    #[must_use]
    pub fn veiled(&self) -> Run {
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
            self.events_of_a().filter(|it| reads_clock(it.kind)).map(|it| it.at).collect();
        let known = |event: &Event| {
            Some(Event {
                at: self.known_time(event.at, &readings),
                kind: self.as_known(event.kind)?,
                ..*event
            })
        };
        let events: Vec<Event> = self.events_of_a().filter_map(known).collect();
        let end = events.last().map_or(Time::ZERO, |event| event.at).max(events::SHORTEST);
        let trace = Trace { setup: *resolved.setup(), events, end, outcome: Outcome::default() };
        let (mut a, mut later) = events::client(ClientId::A, &trace);
        later.iter_mut().chain([&mut a]).for_each(|attempt| attempt.find_loss(&[]));

        let reads = self.reads.iter().filter(|read| read.client == ClientId::A).map(|read| {
            let heard = self.known_time(read.heard, &readings);
            Read { served: heard, heard, ..read.clone() }
        });
        Run {
            is_veiled: true,
            resolved,
            clients: vec![a, events::client(ClientId::B, &trace).0],
            later,
            reads: reads.collect(),
            end,
            trace,
            turns: Vec::new(),
            keys: Vec::new(),
            held_back: Vec::new(),
            service_faults: Vec::new(),
            jobs: Vec::new(),
            idle: Vec::new(),
            saved: Vec::new(),
            refused: Vec::new(),
            lease_overlap: None,
            work_overlaps: Vec::new(),
        }
    }

    fn events_of_a(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.trace.events.iter().filter(|event| event.client() == Some(ClientId::A))
    }

    /// An event of A as its program knows it, if it does.
    fn as_known(&self, kind: EventKind) -> Option<EventKind> {
        use EventKind::*;
        let checked =
            |token: Option<_>| token.filter(|_| self.setup().check.policy() == Policy::Fencing);
        Some(match kind {
            Acquired { token, .. } => {
                Acquired { token: checked(token), value: None, until: Time::NEVER }
            }
            WriteSent { token, base } => WriteSent { token: checked(token), base },
            Lingers { .. } => Releasing,
            kind @ (Asked
            | Read { .. }
            | Checked { .. }
            | WriteAnswered { .. }
            | LearnedLoss { heeded: true, .. }
            | GaveUp { .. }
            | Releasing
            | StartedOver
            | Due { .. }
            | Skipped { .. }
            | Stopped { .. }
            | Crashed) => kind,
            // Whatever is not listed stays hidden.
            _ => return None,
        })
    }

    /// The time that A takes a moment for. `readings` are the moments at which it looks at its clock.
    fn known_time(&self, at: Time, readings: &[Time]) -> Time {
        let reading = readings[..readings.partition_point(|&it| it <= at)].last();
        let own = self.tries().filter(|it| it.id == ClientId::A);
        let (mut frozen, mut counted) = (Duration::ZERO, reading.copied().unwrap_or_default());
        // Freezes can overlap.
        for freeze in own.flat_map(|it| &it.freezes) {
            frozen += freeze.to.min(at).since(freeze.from.max(counted));
            counted = counted.max(freeze.to);
        }
        at - frozen
    }

    /// When A sends each of its writes.
    pub fn sent_writes(&self) -> Vec<Time> {
        self.events_of_a()
            .filter(|it| matches!(it.kind, EventKind::WriteSent { .. }))
            .map(|it| it.at)
            .collect()
    }

    /// When A last hears what became of a write, and whether the storage took it.
    pub fn last_answer(&self) -> Option<(Time, bool)> {
        self.events_of_a().rev().find_map(|event| match event.kind {
            EventKind::WriteAnswered { accepted } => Some((event.at, accepted)),
            _ => None,
        })
    }
}

/// Whether a client learns the time with an event: a timer fires, or it judges its lease.
fn reads_clock(kind: EventKind) -> bool {
    matches!(kind, EventKind::Due { .. } | EventKind::Checked { .. } | EventKind::GaveUp { .. })
}
