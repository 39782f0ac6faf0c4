//! Determines why the outcome changes between two adjacent fault durations.

use locksim_model::{ClientId, EventKind, Setup, Trace, Version};

/// The event that client A no longer precedes once its fault is long enough.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Crossing {
    /// Client A's lease expires, at the service or by A's own clock.
    LeaseExpiry,
    /// This client reads.
    Read(ClientId),
    /// This client's write arrives at storage.
    Write(ClientId),
}

impl Crossing {
    /// Compares two runs whose faults differ by a millisecond. Returns `None` if they differ in
    /// some other way.
    pub(super) fn between(shorter: Setup, longer: Setup) -> Option<Crossing> {
        let runs = [shorter, longer].map(Trace::of);
        let [before, after] = runs.each_ref().map(writes);
        let is_other = |write: &&Arrival| write.client != ClientId::A;
        if has_lost_lock(&runs[0]) != has_lost_lock(&runs[1]) {
            return Some(Crossing::LeaseExpiry);
        }
        let (one, other) = before.iter().zip(&after).find(|(one, other)| one != other)?;
        let differing = [one, other].into_iter().find(is_other);
        match differing {
            Some(write) if one.client == other.client => {
                (other.base < one.base).then_some(Crossing::Read(write.client))
            }
            Some(write) => Some(Crossing::Write(write.client)),
            // Only the write of A differs. If it is based on another version, A has read another
            // client's write. Otherwise, a read has changed what storage accepts.
            None if one.base != other.base => {
                let earlier = after.iter().take_while(|it| *it != other);
                earlier.filter(is_other).last().map(|it| Crossing::Write(it.client))
            }
            None => {
                let mut later = after.iter().skip_while(|it| *it != other);
                later.find(is_other).map(|it| Crossing::Read(it.client))
            }
        }
    }
}

#[derive(PartialEq)]
struct Arrival {
    client: ClientId,
    base: Version,
    is_accepted: bool,
}

fn writes(trace: &Trace) -> Vec<Arrival> {
    let arrivals = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::WriteAccepted { write, .. } => Some((write, true)),
        EventKind::WriteRejected { write, .. } => Some((write, false)),
        _ => None,
    });
    let arrival = |(write, is_accepted): (locksim_model::Write, bool)| Arrival {
        client: write.client,
        base: write.base_version,
        is_accepted,
    };
    arrivals.map(arrival).collect()
}

/// Returns whether client A aborts, or loses its lock before its write arrives.
fn has_lost_lock(trace: &Trace) -> bool {
    let first = trace.events.iter().find_map(|event| match event.kind {
        EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } => {
            (write.client == ClientId::A).then_some(false)
        }
        EventKind::LockEnded { client, .. } => (client == ClientId::A).then_some(true),
        EventKind::Aborted { .. } => (event.client() == Some(ClientId::A)).then_some(true),
        _ => None,
    });
    first.unwrap_or(false)
}
