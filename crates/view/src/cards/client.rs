//! The words on a client's card, and on its connections.

use locksim_analysis::snapshot::{
    Belief, ClientState, Exit, HeldMessage, Snapshot, Stamp, StorageState, UpdateResult,
};
use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::{AbortReason, LockEndReason, MessageTopic};
use locksim_model::{ClientId, Duration, Generation, Route, ServerId, Setup};

use super::Emphasis::{Alert, Quiet, Strong};
use super::{Phrase, Sheet, describe_offset, format_short};

/// The card of a client. With three clients, `headline` and `status` have two lines each.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientCard {
    /// Whether its process runs.
    pub condition: ProcessState,
    /// What it believes about the lock.
    pub belief: Option<Belief>,
    /// That belief in its own words, or else what has become of its update.
    pub headline: Phrase,
    /// What it does or, once it has finished, the consequence of its update.
    pub status: Phrase,
    /// How far its clock is off, if a fault of the run adjusts a client's clock.
    pub clock: Option<Phrase>,
    /// Its copy of the file, once it has read.
    pub copy: Option<Sheet>,
    /// Its connection to the lock service.
    pub to_service: Connection,
    /// Its connection to storage.
    pub to_storage: Connection,
}

/// Whether a client's process runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProcessState {
    /// It runs, or has finished.
    Running,
    /// It is paused, or its work hangs.
    Stalled,
    /// It has crashed or shut down.
    Stopped,
}

/// The line between two cards.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Connection {
    /// How it looks.
    pub state: ConnectionState,
    /// What is special about it. Usually empty.
    pub label: String,
}

/// The look of a [`Connection`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ConnectionState {
    /// Nothing is special.
    #[default]
    Idle,
    /// It leads to the holder of the lock.
    Holding,
    /// A message waits on it.
    Delayed,
    /// It loses messages, or the lock at its end is gone.
    Broken,
}

impl ConnectionState {
    fn labeled(self, label: &str) -> Connection {
        Connection { state: self, label: label.into() }
    }
}

impl ClientCard {
    pub(super) fn of(client: &ClientState, snapshot: &Snapshot, setup: &Setup) -> ClientCard {
        ClientCard {
            condition: match (client.exit, client.activity) {
                (Some(_), _) => ProcessState::Stopped,
                (
                    None,
                    Activity::Paused | Activity::Hung | Activity::Waiting(Blocker::OwnPause),
                ) => ProcessState::Stalled,
                (None, _) => ProcessState::Running,
            },
            belief: client.belief,
            headline: headline(client, snapshot),
            status: status(client, snapshot),
            clock: clock(client, setup),
            copy: copy(client),
            to_service: service_connection(client, snapshot, setup),
            to_storage: client.storage_message.map(held_message).unwrap_or_default(),
        }
    }
}

fn headline(client: &ClientState, snapshot: &Snapshot) -> Phrase {
    let is_holder = snapshot.service.live_holder() == Some(client.id);
    let StorageState { lines, lost_lines, .. } = &snapshot.storage;
    let is_stale = client.copy.as_ref().is_some_and(|copy| copy.is_stale);
    match (client.belief, &client.result) {
        (Some(Belief::Holds), _) => Strong.of("“I hold the lock.”"),
        (Some(Belief::WronglyHolds), _) => Alert.of("“I still hold it.”"),
        (Some(Belief::HasLost), _) => Strong.of("“I lost the lock.”"),
        // An earlier attempt has written.
        (None, None) if lines.contains(&client.id) || lost_lines.contains(&client.id) => {
            Strong.of("wrote its copy")
        }
        (None, None) if client.exit.is_some() => Strong.of("never wrote"),
        (None, None) if is_holder => Quiet.of("not yet notified"),
        (None, None) if client.generation != Generation::FIRST => Strong.of("has restarted"),
        (None, None) => Quiet.of("has no lock"),
        (None, Some(UpdateResult::Sent)) => Strong.of("sent its copy"),
        (None, Some(UpdateResult::Accepted { had_lock: true, .. })) => Strong.of("wrote its copy"),
        (None, Some(UpdateResult::Accepted { .. })) if is_stale => Alert.of("wrote too late"),
        (None, Some(UpdateResult::Accepted { .. })) => Alert.of("wrote with no lock"),
        (None, Some(UpdateResult::Rejected)) => Strong.of("write rejected"),
        (None, Some(UpdateResult::Aborted(reason))) => Strong.of(match reason {
            AbortReason::LeaseCheckFailed => "lease check failed",
            AbortReason::LockLost | AbortReason::SessionSuspended | AbortReason::SteppedDown => {
                "aborted its work"
            }
            AbortReason::SessionEnded
            | AbortReason::AttemptsExhausted
            | AbortReason::RequestFailed => "gave up waiting",
            AbortReason::StorageTimeout => "got no reply",
        }),
    }
}

fn status(client: &ClientState, snapshot: &Snapshot) -> Phrase {
    match (client.exit, client.activity) {
        (Some(Exit::Shutdown), _) => Strong.of("shut down"),
        (Some(Exit::Crash), _) | (None, Activity::Dead) => Strong.of("crashed"),
        (None, Activity::Paused) => Strong.of("paused"),
        (None, Activity::Hung) => Strong.of("hangs"),
        (None, Activity::Waiting(blocker)) => wait(client.id, blocker, snapshot),
        (None, Activity::Reading) => Quiet.of("reads the file"),
        (None, Activity::Working) if client.result.is_none() => {
            Quiet.of(match (client.activity_duration.as_millis() + 500) / 1_000 {
                0 | 1 => "edits its copy".into(),
                seconds => format!("editing for {}", format_short(Duration::from_secs(seconds))),
            })
        }
        (None, Activity::Writing) => match client.result {
            Some(UpdateResult::Accepted { .. }) => consequence(client, snapshot),
            Some(UpdateResult::Rejected) => Quiet.of("awaits the reply"),
            None | Some(UpdateResult::Sent | UpdateResult::Aborted(_)) => {
                Quiet.of("sends its copy")
            }
        },
        (None, Activity::DeferringRelease) => Quiet.of("defers its release"),
        (None, Activity::Releasing | Activity::Working) => Quiet.of("sends its release"),
        (None, Activity::Leaking) => Alert.of("failed to release"),
        (None, Activity::Idle) => consequence(client, snapshot),
    }
}

fn wait(waiter: ClientId, blocker: Blocker, snapshot: &Snapshot) -> Phrase {
    match blocker {
        Blocker::Holder(holder) if holder == waiter && snapshot.service.is_holder_replaced => {
            Quiet.of("awaits its old lock")
        }
        Blocker::Holder(holder) if holder == waiter => Quiet.of("is blocked by itself"),
        Blocker::Holder(holder) => Quiet.of(format!("waits for {holder}")),
        Blocker::OwnPause => Strong.of("paused"),
        Blocker::OwnFault | Blocker::LockDelay => Quiet.of("waits for the lock"),
        Blocker::Outage => Quiet.of("cannot get through"),
        Blocker::SplitVote => Quiet.of("lacks a majority"),
        Blocker::HungRequest => Quiet.of("its request hangs"),
        // A waiter that polls alternates between these two, which would flicker.
        Blocker::MessageInFlight | Blocker::NextPoll => Quiet.of("asks for the lock"),
    }
}

/// Says what follows from a client's update.
fn consequence(client: &ClientState, snapshot: &Snapshot) -> Phrase {
    let is_holder = snapshot.service.live_holder() == Some(client.id);
    match &client.result {
        // A previous process has completed the update.
        None if snapshot.storage.lost_lines.contains(&client.id) => Alert.of("its line is lost"),
        None if snapshot.storage.lines.contains(&client.id) => Quiet.of("its line is in the file"),
        None => Quiet.of("has not started"),
        Some(UpdateResult::Sent) => Quiet.of("awaits no reply"),
        Some(UpdateResult::Aborted(_)) if is_holder => Quiet.of("unaware of its lock"),
        Some(UpdateResult::Rejected | UpdateResult::Aborted(_)) => Quiet.of("must try again"),
        Some(UpdateResult::Accepted { overwritten, .. }) => match overwritten[..] {
            _ if snapshot.storage.lost_lines.contains(&client.id) => Alert.of("its line is lost"),
            [] => Quiet.of("its line is in the file"),
            [other] => Alert.of(format!("overwrote {other}’s line")),
            [..] => Alert.of(format!("overwrote {} lines", overwritten.len())),
        },
    }
}

/// Says how far a client's clock is off. Returns `None` if no fault adjusts any client's clock.
fn clock(client: &ClientState, setup: &Setup) -> Option<Phrase> {
    let has_clock_fault = setup
        .faults
        .iter()
        .any(|fault| fault.kind.is_clock_change() && fault.target.client().is_some());
    if !has_clock_fault {
        return None;
    }

    Some(match describe_offset(client.clock, setup) {
        Some(offset) => Alert.of(format!("clock {offset}")),
        None => Quiet.of("clock on time"),
    })
}

pub(super) fn copy_title(owner: ClientId) -> Phrase {
    Quiet.of(format!("{owner}’s copy"))
}

pub(super) fn copy(client: &ClientState) -> Option<Sheet> {
    let copy = client.copy.as_ref()?;
    Some(Sheet {
        title: if copy.is_stale { Alert.of("old copy") } else { copy_title(client.id) },
        stamp: match client.stamp {
            Some(Stamp::Token(token)) => format!("token {token}"),
            Some(Stamp::Version(version)) => format!("read v{version}"),
            Some(Stamp::LockValue(value)) => format!("value {value}"),
            None => String::new(),
        },
        lines: copy.lines.clone(),
        lost_lines: Vec::new(),
    })
}

fn service_connection(client: &ClientState, snapshot: &Snapshot, setup: &Setup) -> Connection {
    let reaches = |server: &ServerId| {
        client.partitions.iter().all(|other| other.is_some_and(|other| other != *server))
    };
    let servers = setup.servers();
    let reachable = ServerId::first(servers).filter(reaches).count();

    let broken = |label: &str| ConnectionState::Broken.labeled(label);
    match (client.lock_message, client.lock_end) {
        _ if reachable == 0 => broken("partitioned"),
        _ if reachable < servers.into() => broken(&format!("reaches {reachable} of {servers}")),
        (Some(message), _) => held_message(message),
        (None, None) if snapshot.service.has_outage => broken(""),
        _ if snapshot.service.live_holder() == Some(client.id) => {
            ConnectionState::Holding.labeled("")
        }
        (None, None | Some(LockEndReason::Released)) => Connection::default(),
        (None, Some(LockEndReason::Expired)) => broken("lease expired"),
        (None, Some(LockEndReason::StateLost)) => broken("lock forgotten"),
        (None, Some(LockEndReason::Revoked)) => broken("lock revoked"),
        (None, Some(LockEndReason::NodeFailed)) => broken("node failed"),
        (None, Some(LockEndReason::Disconnected)) => broken("disconnected"),
        (None, Some(LockEndReason::ConnectionReused)) => broken("reused by pool"),
        (None, Some(LockEndReason::Deleted { by })) => broken(&format!("deleted by {by}")),
    }
}

fn held_message(HeldMessage { route, topic, is_dropped }: HeldMessage) -> Connection {
    let noun = match (route, topic) {
        (_, MessageTopic::Grant) => "grant",
        (_, MessageTopic::Read) => "read",
        (Route::FromService(_) | Route::FromStorage, _) | (_, MessageTopic::Notification) => {
            "reply"
        }
        (_, MessageTopic::Request) => "request",
        (_, MessageTopic::Renewal) => "renewal",
        (_, MessageTopic::Release) => "release",
        (_, MessageTopic::Write) => "write",
    };
    let [dropped, delayed] = match route {
        // A lost write would read as a lost update.
        Route::ToStorage | Route::FromStorage => ["dropped", "delayed"],
        Route::ToService(_) | Route::FromService(_) => ["lost", "late"],
    };
    if is_dropped {
        ConnectionState::Broken.labeled(&format!("{noun} {dropped}"))
    } else {
        ConnectionState::Delayed.labeled(&format!("{noun} {delayed}"))
    }
}
