//! Annotations for faults of the lock service.

use locksim_model::fault::Ppm;
use locksim_model::{ClientId, Duration, Event, EventKind, OutageMode};

use super::cursor::TraceCursor;
use crate::run::DisplacedHolder;

/// The start or end of a lock server fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerAnnotation {
    /// The server's clock jumps forward.
    ClockJumped {
        /// The size of the jump.
        by: Duration,
        /// The client that loses the lock as a result.
        displaced: Option<DisplacedHolder>,
    },
    /// The server's clock starts running fast.
    ClockSlewed {
        /// The total time that the clock gains.
        by: Duration,
        /// The rate at which the clock gains time.
        rate: Ppm,
    },
    /// The service loses its leader and stops replying.
    LeaderLost,
    /// The service elects a new leader.
    LeaderElected {
        /// Whether a client held the lock throughout the election.
        lock_survived: bool,
    },
    /// An election ends, but an outage goes on.
    ElectedInOutage,
    /// A replica is promoted to primary.
    ReplicaPromoted {
        /// The replication lag.
        lag: Duration,
        /// The client that holds the lock, according to the replica.
        holder: Option<ClientId>,
        /// The client that loses the lock because the replica never received it.
        displaced: Option<DisplacedHolder>,
    },
    /// The old primary keeps serving after a failover.
    SplitBrainBegan {
        /// The client that is still connected to the old primary.
        client: ClientId,
        /// How long the split brain lasts, or `None` if it lasts until the run ends.
        duration: Option<Duration>,
    },
    /// The old primary stops serving.
    SplitBrainEnded {
        /// The client that was connected to the old primary.
        client: ClientId,
    },
    /// The server crashes and loses its state.
    Down {
        /// The time until the server is back up, or `None` if it stays down.
        duration: Option<Duration>,
    },
    /// The server is back up.
    Up,
    /// The service becomes unavailable.
    OutageBegan {
        /// How the outage affects requests and locks.
        mode: OutageMode,
        /// The client that loses the lock as a result.
        displaced: Option<DisplacedHolder>,
        /// The time until the service recovers, or `None` if it never does.
        duration: Option<Duration>,
    },
    /// The service becomes available again.
    OutageEnded,
}

impl ServerAnnotation {
    pub(super) fn of(cursor: &TraceCursor, index: usize) -> Option<ServerAnnotation> {
        let Event { at, kind, .. } = cursor.events()[index];
        let run = cursor.run;
        let time_until = |end: EventKind| cursor.time_until(index, |kind| kind == end);
        Some(match kind {
            EventKind::ServerClockJumped { by } => {
                ServerAnnotation::ClockJumped { by, displaced: run.displaced_holder(index) }
            }
            EventKind::ServerClockSlewed { by, rate } => ServerAnnotation::ClockSlewed { by, rate },
            EventKind::LeaderLost => ServerAnnotation::LeaderLost,
            EventKind::LeaderElected
                if run
                    .trace
                    .causes
                    .effects()
                    .any(|fault| fault.is_outage() && fault.span.contains(at)) =>
            {
                ServerAnnotation::ElectedInOutage
            }
            EventKind::LeaderElected => ServerAnnotation::LeaderElected {
                lock_survived: run
                    .tenures
                    .iter()
                    .any(|tenure| tenure.span.from < at && tenure.span.to >= at),
            },
            EventKind::ReplicaPromoted { lag } => {
                let displaced = run.displaced_holder(index);
                let holder = if displaced.is_some() {
                    None
                } else {
                    cursor.tracker.holder().map(|holder| holder.client)
                };
                ServerAnnotation::ReplicaPromoted { lag, holder, displaced }
            }
            EventKind::SplitBrainBegan { client, duration } => {
                ServerAnnotation::SplitBrainBegan { client, duration }
            }
            EventKind::SplitBrainEnded { client } => ServerAnnotation::SplitBrainEnded { client },
            EventKind::ServerDown { .. } => {
                ServerAnnotation::Down { duration: time_until(EventKind::ServerUp) }
            }
            EventKind::ServerUp => ServerAnnotation::Up,
            EventKind::OutageBegan { mode } => ServerAnnotation::OutageBegan {
                mode,
                displaced: run.displaced_holder(index),
                duration: time_until(EventKind::OutageEnded),
            },
            EventKind::OutageEnded => ServerAnnotation::OutageEnded,
            _ => return None,
        })
    }
}
