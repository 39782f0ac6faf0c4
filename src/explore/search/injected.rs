//! A fault that the search has started, and the order that decides which run is the smallest.

use crate::sim::{Duration, Fault, FaultKind, Start, Time, limits};

/// A fault that has begun.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InjectedFault {
    /// When it began.
    pub at: Time,
    /// Its start as a link has it.
    pub start: Start,
    /// The fault as it began. Until its length is settled, it lasts as long as it can.
    pub kind: FaultKind,
    /// How long it lasts, once that is settled.
    pub length: Option<Duration>,
}

impl InjectedFault {
    /// The fault as a link lists it.
    pub fn fault(&self) -> Fault {
        let kind = self.length.map_or(self.kind, |length| self.kind.lasting(length));
        Fault { start: self.start, kind }
    }

    /// Whether it still goes on at a later time.
    pub fn goes_on(&self, at: Time) -> bool {
        self.is_open()
            || match self.kind {
                FaultKind::Crash { .. }
                | FaultKind::Stop { .. }
                | FaultKind::Revoke { .. }
                | FaultKind::Partition { length: None, .. }
                | FaultKind::Hang { length: None, .. }
                | FaultKind::Split { length: None, .. } => true,
                FaultKind::ServerCrash { down, .. } => down.is_none_or(|down| self.at + down > at),
                FaultKind::Pause { .. }
                | FaultKind::Outage { .. }
                | FaultKind::Delay { .. }
                | FaultKind::Partition { length: Some(_), .. }
                | FaultKind::Hang { length: Some(_), .. }
                | FaultKind::Split { length: Some(_), .. }
                | FaultKind::Jump { .. }
                | FaultKind::SetClock { .. }
                | FaultKind::Failover => false,
            }
    }

    /// Whether it is still to be settled when it ends.
    pub fn is_open(&self) -> bool {
        self.length.is_none()
    }
}

/// The size of a schedule: the length of all its faults together, and then their starts. A fault
/// that goes on to the end of the run is longer than any other. For a clock, the length is how far
/// it jumps.
pub type Size = (Duration, Vec<Time>);

/// How long a fault is, as far as that makes one schedule greater than another.
pub fn extent(kind: FaultKind) -> Duration {
    match kind {
        FaultKind::Crash { .. }
        | FaultKind::Stop { .. }
        | FaultKind::Revoke { .. }
        | FaultKind::Delay { by: None, .. }
        | FaultKind::Partition { length: None, .. }
        | FaultKind::ServerCrash { down: None, .. }
        | FaultKind::Hang { length: None, .. }
        | FaultKind::Split { length: None, .. } => *limits::FAULT.end(),
        FaultKind::Jump { by, .. } | FaultKind::SetClock { by, .. } => by,
        FaultKind::Pause { .. }
        | FaultKind::Outage { .. }
        | FaultKind::Delay { .. }
        | FaultKind::Partition { .. }
        | FaultKind::ServerCrash { .. }
        | FaultKind::Failover
        | FaultKind::Hang { .. }
        | FaultKind::Split { .. } => kind.length(),
    }
}

/// Whether two faults are of the same kind and hit the same client, server or connection.
pub fn is_same_place(one: FaultKind, other: FaultKind) -> bool {
    without_length(one) == without_length(other)
}

/// The same fault without its length.
fn without_length(kind: FaultKind) -> FaultKind {
    let (length, none) = (Duration::ZERO, None);
    match kind {
        FaultKind::Pause { client, .. } => FaultKind::Pause { client, length },
        FaultKind::Outage { .. } => FaultKind::Outage { length },
        FaultKind::Hang { client, .. } => FaultKind::Hang { client, length: none },
        FaultKind::Split { client, .. } => FaultKind::Split { client, length: none },
        FaultKind::SetClock { client, to, .. } => FaultKind::SetClock { client, to, by: length },
        FaultKind::Delay { client, route, .. } => FaultKind::Delay { client, route, by: none },
        FaultKind::Partition { client, server, .. } => {
            FaultKind::Partition { client, server, length: none }
        }
        FaultKind::Jump { server, .. } => FaultKind::Jump { server, by: length },
        FaultKind::ServerCrash { server, .. } => FaultKind::ServerCrash { server, down: none },
        FaultKind::Crash { .. }
        | FaultKind::Stop { .. }
        | FaultKind::Revoke { .. }
        | FaultKind::Failover => kind,
    }
}
