//! What happens to a client.

use locksim_model::{ClientId, Direction, Duration, Event, EventKind, Ppm, ServerId, Time};

use super::history::History;
use crate::run::{ClientAttempt, DelayedMessage, Run};

/// A fault of a client begins or ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultMoment {
    /// It stops doing anything.
    Froze {
        /// The time until it wakes up. Freezes that overlap count as one.
        length: Duration,
        /// Where in its attempt that happens.
        freeze: Freeze,
    },
    /// It goes on after a freeze.
    Woke(Waking),
    /// It dies for good.
    Crashed {
        /// Whether it has the lock, and knows it.
        has_lock: bool,
    },
    /// Its work stands still, but its library does not.
    Hung,
    /// Its work goes on after a hang.
    Recovered,
    /// It is shut down in good order.
    Stopped {
        /// Whether it releases what it has.
        releases: bool,
    },
    /// Its release has failed for good.
    ReleaseFailed {
        /// Whether its library keeps the lock alive.
        is_kept: bool,
    },
    /// A message from it, or to it, is held up or lost.
    Strayed {
        /// The message, and what happens to it.
        message: DelayedMessage,
        /// Whether it brings the lock. The moment of that grant tells of it too.
        is_grant: bool,
    },
    /// It cannot reach lock servers any more.
    CutOff {
        /// The other ends. `None` stands for all servers.
        ends: Vec<Option<ServerId>>,
        /// The time until it can again. `None`: the rest of the run.
        length: Option<Duration>,
        /// What is left to it. Of several cuts at once, only the first has this.
        reach: Option<Reach>,
    },
    /// It can reach lock servers again.
    Reconnected {
        /// The other end. `None` stands for all servers.
        end: Option<ServerId>,
        /// The servers that it still cannot reach.
        except: Vec<ServerId>,
    },
    /// Its clock is set.
    ClockSet {
        /// Ahead or back.
        to: Direction,
        /// How much it is wrong in the end.
        by: Duration,
        /// How much too fast or too slowly it runs meanwhile, if it does not jump.
        rate: Option<Ppm>,
    },
}

/// Where in its attempt a client freezes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Freeze {
    /// It has no lock, and knows it.
    Waiting,
    /// For the first time since it got the lock.
    First,
    /// Once more since it got the lock.
    Again,
}

/// What a client finds when it wakes up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Waking {
    /// It has not had the lock yet.
    Waiting,
    /// It was done with the lock before.
    Done,
    /// It gives up at once.
    ToGiveUp {
        /// Whether its lock is really gone.
        is_gone: bool,
    },
    /// Its lock is gone, and it learns that at once.
    Informed,
    /// Its lock is gone, and it does not know.
    Mistaken,
    /// Its lease is over, but nobody has ended its lock yet.
    Overdue,
    /// Its lease is still good.
    InTime,
}

/// Which lock servers a client can reach after a cut.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reach {
    /// It is cut off from the whole service.
    Nothing {
        /// Whether it is at work, with the lock.
        is_working: bool,
    },
    /// This many of several servers.
    Servers(usize),
}

impl FaultMoment {
    pub(super) fn of(history: &History, index: usize, me: ClientId) -> Option<FaultMoment> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let client = run.client_at(me, at);
        let got = client.got.filter(|&got| got <= at && (!run.repeats() || at < client.done));
        Some(match kind {
            EventKind::Paused { length } => FaultMoment::Froze {
                length: history.until(index, |kind| kind == EventKind::Woke).unwrap_or(length),
                freeze: match got.map(|got| client.freezes.iter().find(|it| it.from >= got)) {
                    None => Freeze::Waiting,
                    Some(Some(first)) if first.from == at => Freeze::First,
                    Some(_) => Freeze::Again,
                },
            },
            EventKind::Woke => FaultMoment::Woke(waking(run, client, at)),
            EventKind::Crashed => {
                FaultMoment::Crashed { has_lock: got.is_some() && run.has_lock(me, at) }
            }
            EventKind::ReleaseFailed { is_kept } => FaultMoment::ReleaseFailed { is_kept },
            EventKind::Hung => FaultMoment::Hung,
            EventKind::Recovered => FaultMoment::Recovered,
            EventKind::Stopped { releases } => FaultMoment::Stopped { releases },
            EventKind::Delayed { route, topic, by } => {
                let message = DelayedMessage { at, route, topic, by };
                let mut grants = (0..run.turns.len()).map(|turn| run.stray_grant(client, turn));
                FaultMoment::Strayed { message, is_grant: grants.any(|it| it == Some(&message)) }
            }
            EventKind::CutOff { server, length } => {
                let healed = || history.until(index, |it| it == EventKind::Reconnected { server });
                FaultMoment::CutOff {
                    ends: length.map_or_else(|| history.lasting_cuts(index, me), |_| vec![server]),
                    length: length.map(|length| healed().unwrap_or(length)),
                    reach: match server {
                        Some(server) => {
                            servers_in_reach(run, client, server, at).map(Reach::Servers)
                        }
                        None => Some(Reach::Nothing { is_working: got.is_some() }),
                    },
                }
            }
            EventKind::Reconnected { server } => FaultMoment::Reconnected {
                end: server,
                except: server
                    .map_or_else(|| open_cuts(&history.events()[..index], me), |_| Vec::new()),
            },
            EventKind::ClockSet { to, by, rate } => FaultMoment::ClockSet { to, by, rate },
            _ => return None,
        })
    }
}

fn waking(run: &Run, client: &ClientAttempt, at: Time) -> Waking {
    let is_gone = client.lost.is_some_and(|lost| lost <= at);
    let is_within = |then: Time, millis| then.since(at) < Duration::from_millis(millis);
    if run.repeats() && at > client.done {
        Waking::Done
    } else if client.got.is_none_or(|got| got >= at) {
        Waking::Waiting
    } else if client.gave_up.is_some_and(|(then, _)| then >= at && is_within(then, 500)) {
        Waking::ToGiveUp { is_gone }
    } else if is_gone && client.learned.is_some_and(|then| is_within(then, 50)) {
        Waking::Informed
    } else if is_gone {
        Waking::Mistaken
    } else if run.is_lease_over(client.id, at) {
        Waking::Overdue
    } else {
        Waking::InTime
    }
}

/// How many servers are left after all cuts at a moment, if the first of them is to `server`.
fn servers_in_reach(
    run: &Run,
    client: &ClientAttempt,
    server: ServerId,
    at: Time,
) -> Option<usize> {
    let cuts = client.cuts.iter().filter(|cut| cut.span.from == at);
    let ends: Vec<ServerId> = cuts.filter_map(|cut| cut.server).collect();
    run.servers()
        .filter(|_| ends.first() == Some(&server))
        .map(|all| all.saturating_sub(ends.len()))
}

/// The single servers from which a client is cut off after some events.
fn open_cuts(events: &[Event], me: ClientId) -> Vec<ServerId> {
    let mut cut = Vec::new();
    for event in events.iter().filter(|event| event.client() == Some(me)) {
        match event.kind {
            EventKind::CutOff { server: Some(server), .. } => cut.push(server),
            EventKind::Reconnected { server: Some(server) } => cut.retain(|&other| other != server),
            _ => {}
        }
    }
    cut
}
