//! What happens to a client.

use locksim_model::{ClientId, ClockDirection, Duration, Event, EventKind, Ppm, ServerId, Time};

use super::cursor::TraceCursor;
use crate::run::{ClientAttempt, DelayedMessage, Run};

/// A fault of a client begins or ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultAnnotation {
    /// It stops doing anything.
    Paused {
        /// The time until it wakes up. Freezes that overlap count as one.
        duration: Duration,
        /// Where in its attempt that happens.
        phase: PausePhase,
    },
    /// It goes on after a freeze.
    Resumed(ResumeState),
    /// It dies for good.
    Crashed {
        /// Whether it has the lock, and knows it.
        has_lock: bool,
    },
    /// Its work stands still, but its library does not.
    Hung,
    /// Its work goes on after a hang.
    HangEnded,
    /// It is shut down in good order.
    ShutDown {
        /// Whether it releases what it has.
        releases: bool,
    },
    /// Its release has failed for good.
    ReleaseFailed {
        /// Whether its library keeps the lock alive.
        keeps_lock: bool,
    },
    /// A message from it, or to it, is held up or lost.
    MessageDelayed {
        /// The message, and what happens to it.
        message: DelayedMessage,
        /// Whether it brings the lock. The moment of that grant tells of it too.
        is_grant: bool,
    },
    /// It cannot reach lock servers any more.
    Partitioned {
        /// The other ends. `None` stands for all servers.
        servers: Vec<Option<ServerId>>,
        /// The time until it can again. `None`: the rest of the run.
        duration: Option<Duration>,
        /// What is left to it. Of several cuts at once, only the first has this.
        reachability: Option<Reachability>,
    },
    /// It can reach lock servers again.
    PartitionHealed {
        /// The other end. `None` stands for all servers.
        server: Option<ServerId>,
        /// The servers that it still cannot reach.
        still_unreachable: Vec<ServerId>,
    },
    /// Its clock is set.
    ClockChanged {
        /// Ahead or back.
        direction: ClockDirection,
        /// How much it is wrong in the end.
        by: Duration,
        /// How much too fast or too slowly it runs meanwhile, if it does not jump.
        rate: Option<Ppm>,
    },
}

/// Where in its attempt a client freezes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PausePhase {
    /// It has no lock, and knows it.
    Waiting,
    /// For the first time since it got the lock.
    FirstWhileHolding,
    /// Once more since it got the lock.
    LaterWhileHolding,
}

/// What a client finds when it wakes up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResumeState {
    /// It has not had the lock yet.
    Waiting,
    /// It was done with the lock before.
    Done,
    /// It gives up at once.
    AboutToAbort {
        /// Whether its lock is really gone.
        is_lost: bool,
    },
    /// Its lock is gone, and it learns that at once.
    LossDetected,
    /// Its lock is gone, and it does not know.
    UnawareOfLoss,
    /// Its lease is over, but nobody has ended its lock yet.
    ExpiredButHeld,
    /// Its lease is still good.
    LeaseValid,
}

/// Which lock servers a client can reach after a cut.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reachability {
    /// It is cut off from the whole service.
    NoServers {
        /// Whether it is at work, with the lock.
        is_working: bool,
    },
    /// This many of several servers.
    Servers(usize),
}

impl FaultAnnotation {
    pub(super) fn of(history: &TraceCursor, index: usize, me: ClientId) -> Option<FaultAnnotation> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let client = run.attempt_at(me, at);
        let got = client
            .acquired_at
            .filter(|&got| got <= at && (!run.is_recurring() || at < client.hold_ended_at));
        Some(match kind {
            EventKind::Paused { duration } => FaultAnnotation::Paused {
                duration: history
                    .time_until(index, |kind| kind == EventKind::Resumed)
                    .unwrap_or(duration),
                phase: match got.map(|got| client.pauses.iter().find(|it| it.from >= got)) {
                    None => PausePhase::Waiting,
                    Some(Some(first)) if first.from == at => PausePhase::FirstWhileHolding,
                    Some(_) => PausePhase::LaterWhileHolding,
                },
            },
            EventKind::Resumed => FaultAnnotation::Resumed(resume_state(run, client, at)),
            EventKind::Crashed => {
                FaultAnnotation::Crashed { has_lock: got.is_some() && run.holds_lock(me, at) }
            }
            EventKind::ReleaseFailed { keeps_lock } => {
                FaultAnnotation::ReleaseFailed { keeps_lock }
            }
            EventKind::Hung => FaultAnnotation::Hung,
            EventKind::HangEnded => FaultAnnotation::HangEnded,
            EventKind::ShutDown { releases } => FaultAnnotation::ShutDown { releases },
            EventKind::MessageDelayed { route, topic, by: delay } => {
                let message = DelayedMessage { at, route, topic, delay };
                let mut grants = (0..run.tenures.len()).map(|turn| run.delayed_grant(client, turn));
                FaultAnnotation::MessageDelayed {
                    message,
                    is_grant: grants.any(|it| it == Some(&message)),
                }
            }
            EventKind::Partitioned { server, duration } => {
                let healed =
                    || history.time_until(index, |it| it == EventKind::PartitionHealed { server });
                FaultAnnotation::Partitioned {
                    servers: duration
                        .map_or_else(|| history.permanent_partitions(index, me), |_| vec![server]),
                    duration: duration.map(|length| healed().unwrap_or(length)),
                    reachability: match server {
                        Some(server) => reachable_server_count(run, client, server, at)
                            .map(Reachability::Servers),
                        None => Some(Reachability::NoServers { is_working: got.is_some() }),
                    },
                }
            }
            EventKind::PartitionHealed { server } => FaultAnnotation::PartitionHealed {
                server: server,
                still_unreachable: server.map_or_else(
                    || unreachable_servers(&history.events()[..index], me),
                    |_| Vec::new(),
                ),
            },
            EventKind::ClientClockChanged { direction, by, rate } => {
                FaultAnnotation::ClockChanged { direction, by, rate }
            }
            _ => return None,
        })
    }
}

fn resume_state(run: &Run, client: &ClientAttempt, at: Time) -> ResumeState {
    let is_lost = client.lock_lost_at.is_some_and(|lost| lost <= at);
    let is_within = |then: Time, millis| then.since(at) < Duration::from_millis(millis);
    if run.is_recurring() && at > client.hold_ended_at {
        ResumeState::Done
    } else if client.acquired_at.is_none_or(|got| got >= at) {
        ResumeState::Waiting
    } else if client.aborted.is_some_and(|(then, _)| then >= at && is_within(then, 500)) {
        ResumeState::AboutToAbort { is_lost }
    } else if is_lost && client.loss_detected_at.is_some_and(|then| is_within(then, 50)) {
        ResumeState::LossDetected
    } else if is_lost {
        ResumeState::UnawareOfLoss
    } else if run.is_local_lease_expired(client.id, at) {
        ResumeState::ExpiredButHeld
    } else {
        ResumeState::LeaseValid
    }
}

/// How many servers are left after all cuts at a moment, if the first of them is to `server`.
fn reachable_server_count(
    run: &Run,
    client: &ClientAttempt,
    server: ServerId,
    at: Time,
) -> Option<usize> {
    let cuts = client.partitions.iter().filter(|cut| cut.span.from == at);
    let ends: Vec<ServerId> = cuts.filter_map(|cut| cut.server).collect();
    run.multi_server_count()
        .filter(|_| ends.first() == Some(&server))
        .map(|all| all.saturating_sub(ends.len()))
}

/// The single servers from which a client is cut off after some events.
fn unreachable_servers(events: &[Event], me: ClientId) -> Vec<ServerId> {
    let mut cut = Vec::new();
    for event in events.iter().filter(|event| event.client() == Some(me)) {
        match event.kind {
            EventKind::Partitioned { server: Some(server), .. } => cut.push(server),
            EventKind::PartitionHealed { server: Some(server) } => {
                cut.retain(|&other| other != server)
            }
            _ => {}
        }
    }
    cut
}
