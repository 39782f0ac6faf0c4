//! Annotations for client faults.

use locksim_model::event::DisconnectionCause;
use locksim_model::fault::{ClockDirection, Ppm};
use locksim_model::{ClientId, Duration, Event, EventKind, ServerId, Time};

use super::cursor::TraceCursor;
use crate::run::{ClientAttempt, DelayedMessage, Run};

/// The start or end of a client fault.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultAnnotation {
    /// The client's process pauses.
    Paused {
        /// The time until the client resumes. Overlapping pauses count as one.
        duration: Duration,
        /// The phase of the attempt in which the pause starts.
        phase: PausePhase,
    },
    /// The client resumes after a pause.
    Resumed(ResumeState),
    /// The client crashes.
    Crashed {
        /// Whether the client holds the lock and knows that it does.
        has_lock: bool,
        /// The time until the client restarts, or `None` if it never does.
        downtime: Option<Duration>,
    },
    /// The client starts a new process.
    Restarted(RestartState),
    /// The client's work hangs while its lock library keeps running.
    Hung,
    /// The client's work continues after a hang.
    HangEnded,
    /// The client shuts down gracefully.
    ShutDown {
        /// Whether the client releases its lock on shutdown.
        releases: bool,
    },
    /// The client's release fails and is not retried.
    ReleaseFailed {
        /// Whether the client's library keeps the lock alive.
        keeps_lock: bool,
    },
    /// A message to or from the client is delayed or lost.
    MessageDelayed {
        /// The message and its delay.
        message: DelayedMessage,
        /// Whether the message tells the client that the lock was granted. If so, the annotation
        /// for the grant mentions the delay too.
        is_grant: bool,
    },
    /// The client is partitioned from one or more lock servers.
    Partitioned {
        /// The unreachable servers. `None` means all servers.
        servers: Vec<Option<ServerId>>,
        /// The time until the partition heals, or `None` if it lasts until the run ends.
        duration: Option<Duration>,
        /// The servers that remain reachable. Set only on the first of several simultaneous
        /// partitions.
        reachability: Option<Reachability>,
    },
    /// A partition heals.
    PartitionHealed {
        /// The server that is reachable again. `None` means all servers.
        server: Option<ServerId>,
        /// The servers that remain unreachable.
        still_unreachable: Vec<ServerId>,
    },
    /// An outage is over, but the client still has no working connection.
    StillDisconnected {
        /// Why it has none.
        cause: DisconnectionCause,
        /// The time until it has one, or `None` if it never does.
        duration: Option<Duration>,
    },
    /// A client that was still disconnected after an outage has a new connection.
    Reconnected,
    /// The client's clock jumps or starts to drift.
    ClockChanged {
        /// Whether the clock moves forward or backward.
        direction: ClockDirection,
        /// The final offset of the clock.
        by: Duration,
        /// The drift rate, or `None` if the clock jumps.
        rate: Option<Ppm>,
    },
}

/// The phase of an attempt in which a client pauses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PausePhase {
    /// The client does not hold the lock and knows it.
    Waiting,
    /// The client pauses for the first time since it acquired the lock.
    FirstWhileHolding,
    /// The client has already paused at least once since it acquired the lock.
    LaterWhileHolding,
}

/// A client's state when it resumes from a pause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResumeState {
    /// The client has not acquired the lock yet.
    Waiting,
    /// The client had already finished with the lock.
    Done,
    /// The client aborts almost immediately.
    AboutToAbort {
        /// Whether the client has really lost the lock.
        is_lost: bool,
    },
    /// The client has lost the lock and detects the loss immediately.
    LossDetected,
    /// The client has lost the lock but does not know it.
    UnawareOfLoss,
    /// The client's local lease has expired, but the service still considers it the holder.
    ExpiredButHeld,
    /// The client's lease is still valid.
    LeaseValid,
}

/// What a client's new process finds when it starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RestartState {
    /// It starts from the beginning.
    Fresh,
    /// It wants the lock, which its previous process holds under another identity.
    BlockedByOldLock,
    /// Its single update was confirmed, so it has nothing to do.
    UpdateComplete,
}

/// The lock servers that a client can still reach during a partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reachability {
    /// The client is partitioned from the entire service.
    NoServers {
        /// Whether the client is working under the lock.
        is_working: bool,
    },
    /// The client can reach this many servers of a multi-server lock.
    Servers(usize),
}

impl FaultAnnotation {
    pub(super) fn of(cursor: &TraceCursor, index: usize, me: ClientId) -> Option<FaultAnnotation> {
        let Event { at, kind, .. } = cursor.events()[index];
        let run = cursor.run;
        let client = run.attempt_at(me, at);
        let acquired_at = client.acquired_at.filter(|&acquired_at| {
            acquired_at <= at && (!run.is_recurring() || at < client.hold_ended_at)
        });

        Some(match kind {
            EventKind::Paused { duration } => FaultAnnotation::Paused {
                duration: cursor
                    .time_until(index, |kind| kind == EventKind::Resumed)
                    .filter(|pause| {
                        run.restart_after(client).is_none_or(|restart| at + *pause <= restart)
                    })
                    .unwrap_or(duration),
                phase: pause_phase(client, acquired_at, at),
            },
            EventKind::Resumed => FaultAnnotation::Resumed(resume_state(run, client, at)),
            EventKind::Crashed => FaultAnnotation::Crashed {
                has_lock: acquired_at.is_some() && run.holds_lock(me, at),
                downtime: cursor.time_until(index, |kind| kind == EventKind::Restarted),
            },
            EventKind::Restarted => FaultAnnotation::Restarted(restart_state(cursor, index, me)),
            EventKind::ReleaseFailed { keeps_lock } => {
                FaultAnnotation::ReleaseFailed { keeps_lock }
            }
            EventKind::Hung => FaultAnnotation::Hung,
            EventKind::HangEnded => FaultAnnotation::HangEnded,
            EventKind::ShutDown { releases } => FaultAnnotation::ShutDown { releases },
            EventKind::MessageDelayed { route, topic, by: delay } => {
                let message = DelayedMessage { event: index, at, route, topic, delay };
                let mut grants =
                    (0..run.tenures.len()).map(|tenure| run.delayed_grant(client, tenure));
                FaultAnnotation::MessageDelayed {
                    message,
                    is_grant: grants.any(|grant| grant == Some(&message)),
                }
            }
            EventKind::Partitioned { server, duration } => {
                let time_to_heal = || {
                    cursor.time_until(index, |kind| kind == EventKind::PartitionHealed { server })
                };
                FaultAnnotation::Partitioned {
                    servers: match duration {
                        Some(_) => vec![server],
                        None => cursor.permanent_partitions(index, me),
                    },
                    duration: duration.map(|duration| time_to_heal().unwrap_or(duration)),
                    reachability: match server {
                        Some(server) => reachable_server_count(run, client, server, at)
                            .map(Reachability::Servers),
                        None => Some(Reachability::NoServers { is_working: acquired_at.is_some() }),
                    },
                }
            }
            EventKind::PartitionHealed { server } => FaultAnnotation::PartitionHealed {
                server,
                still_unreachable: match server {
                    Some(_) => Vec::new(),
                    None => unreachable_servers(&cursor.events()[..index], me),
                },
            },
            EventKind::StillDisconnected { cause, until } => FaultAnnotation::StillDisconnected {
                cause,
                duration: if until == Time::NEVER { None } else { Some(until.since(at)) },
            },
            EventKind::Reconnected => FaultAnnotation::Reconnected,
            EventKind::ClientClockChanged { direction, by, rate } => {
                FaultAnnotation::ClockChanged { direction, by, rate }
            }
            _ => return None,
        })
    }
}

/// Returns the phase of a pause that starts at `at`. `acquired_at` is the start of the client's
/// current hold, if it has one.
fn pause_phase(client: &ClientAttempt, acquired_at: Option<Time>, at: Time) -> PausePhase {
    let Some(acquired_at) = acquired_at else {
        return PausePhase::Waiting;
    };
    match client.pauses.iter().find(|pause| pause.from >= acquired_at) {
        Some(first) if first.from == at => PausePhase::FirstWhileHolding,
        _ => PausePhase::LaterWhileHolding,
    }
}

fn restart_state(cursor: &TraceCursor, index: usize, me: ClientId) -> RestartState {
    let next = cursor.events().get(index + 1);
    let has_old_lock = cursor.tracker.holder().is_some_and(|holder| holder.client == me);
    let is_waiter =
        !cursor.run.workload().is_scheduled() && !cursor.setup().client_rules.keeps_identity();
    if next.is_some_and(|next| (next.client(), next.kind) == (Some(me), EventKind::Finished)) {
        RestartState::UpdateComplete
    } else if has_old_lock && is_waiter && cursor.setup().profile().has_lease() {
        RestartState::BlockedByOldLock
    } else {
        RestartState::Fresh
    }
}

fn resume_state(run: &Run, client: &ClientAttempt, at: Time) -> ResumeState {
    let is_lost = client.lock_lost_at.is_some_and(|lost| lost <= at);
    let is_within = |time: Time, millis| time.since(at) < Duration::from_millis(millis);
    if run.is_recurring() && at > client.hold_ended_at {
        ResumeState::Done
    } else if client.acquired_at.is_none_or(|acquired_at| acquired_at >= at) {
        ResumeState::Waiting
    } else if client.aborted.is_some_and(|(time, _)| time >= at && is_within(time, 500)) {
        ResumeState::AboutToAbort { is_lost }
    } else if is_lost && client.loss_detected_at.is_some_and(|time| is_within(time, 50)) {
        ResumeState::LossDetected
    } else if is_lost {
        ResumeState::UnawareOfLoss
    } else if run.is_local_lease_expired(client.id, at) {
        ResumeState::ExpiredButHeld
    } else {
        ResumeState::LeaseValid
    }
}

/// Returns how many servers the client can still reach after all partitions that start at `at`.
/// Returns `None` for all but the first of those partitions, so that the count is reported once.
fn reachable_server_count(
    run: &Run,
    client: &ClientAttempt,
    server: ServerId,
    at: Time,
) -> Option<usize> {
    let partitions = client.partitions.iter().filter(|partition| partition.span.from == at);
    let unreachable: Vec<ServerId> = partitions.filter_map(|partition| partition.server).collect();
    if unreachable.first() != Some(&server) {
        return None;
    }
    let total = run.multi_server_count()?;
    Some(total.saturating_sub(unreachable.len()))
}

/// Returns the individual servers that a client is still partitioned from after `events`.
fn unreachable_servers(events: &[Event], me: ClientId) -> Vec<ServerId> {
    let mut unreachable = Vec::new();
    for event in events.iter().filter(|event| event.client() == Some(me)) {
        match event.kind {
            EventKind::Partitioned { server: Some(server), .. } => unreachable.push(server),
            EventKind::PartitionHealed { server: Some(server) } => {
                unreachable.retain(|&other| other != server)
            }
            _ => {}
        }
    }
    unreachable
}
