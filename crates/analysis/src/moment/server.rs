//! What happens to the lock service.

use locksim_model::{ClientId, Duration, Ended, Event, EventKind, OutageForm, Ppm};

use super::history::History;
use crate::run::Casualty;

/// A fault of a lock server begins or ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerMoment {
    /// Its clock steps forward.
    Jumped {
        /// The size of the step.
        by: Duration,
        /// Who loses the lock by it.
        casualty: Option<Casualty>,
    },
    /// Its clock runs fast from now on.
    Slewed {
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
        knows_lock: bool,
    },
    /// A replica takes the place of the primary.
    Promoted {
        /// How far the replica is behind.
        behind: Duration,
        /// The holder that it knows of.
        holder: Option<ClientId>,
        /// The holder that it has never heard of.
        casualty: Option<Casualty>,
    },
    /// The old primary lives on.
    LivesOn {
        /// The client that still talks to it.
        client: ClientId,
        /// For how long, if not until the run ends.
        length: Option<Duration>,
    },
    /// The old primary is gone.
    SteppedDown {
        /// The client that talked to it.
        client: ClientId,
    },
    /// It dies, and forgets everything.
    Down {
        /// The time until it is back, if it ever is.
        length: Option<Duration>,
    },
    /// It takes part again.
    Up,
    /// The service serves nobody.
    OutageBegan {
        /// What that does to requests and to locks.
        form: OutageForm,
        /// Who loses the lock by it.
        casualty: Option<Casualty>,
        /// The time until it answers again, if it ever does.
        length: Option<Duration>,
    },
    /// The service answers again.
    OutageEnded,
}

impl ServerMoment {
    pub(super) fn of(history: &History, index: usize) -> Option<ServerMoment> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let until = |end: EventKind| history.until(index, |kind| kind == end);
        Some(match kind {
            EventKind::Jumped { by } => ServerMoment::Jumped { by, casualty: run.casualty(at) },
            EventKind::Slewed { by, rate } => ServerMoment::Slewed { by, rate },
            EventKind::LeaderLost => ServerMoment::LeaderLost,
            EventKind::LeaderElected => ServerMoment::LeaderElected {
                knows_lock: run.turns.iter().any(|turn| turn.span.from < at && turn.span.to >= at),
            },
            EventKind::Promoted { behind } => {
                let forgets = history
                    .at_once(index)
                    .any(|it| matches!(it.kind, EventKind::Ended { why: Ended::Forgotten, .. }));
                let holder =
                    run.setup().client_ids().find(|&it| history.judge.holds(it) && !forgets);
                ServerMoment::Promoted { behind, holder, casualty: run.casualty(at) }
            }
            EventKind::LivesOn { client, length } => ServerMoment::LivesOn { client, length },
            EventKind::SteppedDown { client } => ServerMoment::SteppedDown { client },
            EventKind::ServerDown { .. } => {
                ServerMoment::Down { length: until(EventKind::ServerUp) }
            }
            EventKind::ServerUp => ServerMoment::Up,
            EventKind::OutageBegan { form } => ServerMoment::OutageBegan {
                form,
                casualty: run.casualty(at),
                length: until(EventKind::OutageEnded),
            },
            EventKind::OutageEnded => ServerMoment::OutageEnded,
            _ => return None,
        })
    }
}
