//! What happens to the lock service.

use locksim_model::{ClientId, Duration, Event, EventKind, LockEndReason, OutageMode, Ppm};

use super::cursor::TraceCursor;
use crate::run::DisplacedHolder;

/// A fault of a lock server begins or ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerAnnotation {
    /// Its clock steps forward.
    ClockJumped {
        /// The size of the step.
        by: Duration,
        /// Who loses the lock by it.
        displaced: Option<DisplacedHolder>,
    },
    /// Its clock runs fast from now on.
    ClockSlewed {
        /// How much it gains in the end.
        by: Duration,
        /// How much too fast it runs.
        rate: Ppm,
    },
    /// The service has no leader, and answers nobody.
    LeaderLost,
    /// Another leader answers from now on.
    LeaderElected {
        /// Whether somebody has had the lock through the election.
        lock_survived: bool,
    },
    /// A replica takes the place of the primary.
    ReplicaPromoted {
        /// How far the replica is behind.
        lag: Duration,
        /// The holder that it knows of.
        holder: Option<ClientId>,
        /// The holder that it has never heard of.
        displaced: Option<DisplacedHolder>,
    },
    /// The old primary lives on.
    SplitBrainBegan {
        /// The client that still talks to it.
        client: ClientId,
        /// For how long, if not until the run ends.
        duration: Option<Duration>,
    },
    /// The old primary is gone.
    SplitBrainEnded {
        /// The client that talked to it.
        client: ClientId,
    },
    /// It dies, and forgets everything.
    Down {
        /// The time until it is back, if it ever is.
        duration: Option<Duration>,
    },
    /// It takes part again.
    Up,
    /// The service serves nobody.
    OutageBegan {
        /// What that does to requests and to locks.
        mode: OutageMode,
        /// Who loses the lock by it.
        displaced: Option<DisplacedHolder>,
        /// The time until it answers again, if it ever does.
        duration: Option<Duration>,
    },
    /// The service answers again.
    OutageEnded,
}

impl ServerAnnotation {
    pub(super) fn of(history: &TraceCursor, index: usize) -> Option<ServerAnnotation> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let until = |end: EventKind| history.time_until(index, |kind| kind == end);
        Some(match kind {
            EventKind::ServerClockJumped { by } => {
                ServerAnnotation::ClockJumped { by, displaced: run.displaced_holder(at) }
            }
            EventKind::ServerClockSlewed { by, rate } => ServerAnnotation::ClockSlewed { by, rate },
            EventKind::LeaderLost => ServerAnnotation::LeaderLost,
            EventKind::LeaderElected => ServerAnnotation::LeaderElected {
                lock_survived: run
                    .tenures
                    .iter()
                    .any(|turn| turn.span.from < at && turn.span.to >= at),
            },
            EventKind::ReplicaPromoted { lag } => {
                let forgets = history.simultaneous_events(index).any(|it| {
                    matches!(it.kind, EventKind::LockEnded { reason: LockEndReason::StateLost, .. })
                });
                let holder =
                    run.setup().client_ids().find(|&it| history.tracker.holds(it) && !forgets);
                ServerAnnotation::ReplicaPromoted {
                    lag,
                    holder,
                    displaced: run.displaced_holder(at),
                }
            }
            EventKind::SplitBrainBegan { client, duration } => {
                ServerAnnotation::SplitBrainBegan { client, duration }
            }
            EventKind::SplitBrainEnded { client } => ServerAnnotation::SplitBrainEnded { client },
            EventKind::ServerDown { .. } => {
                ServerAnnotation::Down { duration: until(EventKind::ServerUp) }
            }
            EventKind::ServerUp => ServerAnnotation::Up,
            EventKind::OutageBegan { mode } => ServerAnnotation::OutageBegan {
                mode,
                displaced: run.displaced_holder(at),
                duration: until(EventKind::OutageEnded),
            },
            EventKind::OutageEnded => ServerAnnotation::OutageEnded,
            _ => return None,
        })
    }
}
