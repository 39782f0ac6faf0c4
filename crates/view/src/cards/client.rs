//! A client's card, and its connections.

use locksim_analysis::snapshot::{Belief, ClientState, HeldMessage, Snapshot};
use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::{LockEndReason, MessageTopic};
use locksim_model::{Route, ServerId, Setup, WorkloadKind};

use super::Emphasis::{Alert, Quiet};
use super::{OptionalParts, Phrase, Sheet, describe_offset, words};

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
    /// Its copy of the file once it has read, or the email of its job.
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
    pub(super) fn of(
        client: &ClientState,
        snapshot: &Snapshot,
        setup: &Setup,
        parts: OptionalParts,
    ) -> ClientCard {
        let workload = setup.workload.kind();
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
            headline: words::headline(client, snapshot, workload),
            status: words::status(client, snapshot, workload),
            clock: parts.has_client_clocks.then(|| clock(client, setup)),
            copy: Sheet::held_by(client, workload),
            to_service: service_connection(client, snapshot, setup),
            to_storage: client
                .storage_message
                .map(|message| held_message(message, workload))
                .unwrap_or_default(),
        }
    }
}

/// Says how far a client's clock is off.
fn clock(client: &ClientState, setup: &Setup) -> Phrase {
    match describe_offset(client.clock, setup) {
        Some(offset) => Alert.of(format!("clock {offset}")),
        None => Quiet.of("clock on time"),
    }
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
        (Some(message), _) => held_message(message, setup.workload.kind()),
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

fn held_message(
    HeldMessage { route, topic, is_dropped }: HeldMessage,
    workload: WorkloadKind,
) -> Connection {
    let noun = match (route, topic) {
        (_, MessageTopic::Grant) => "grant",
        (_, MessageTopic::Read) => "read",
        (Route::FromService(_) | Route::FromStorage, _) | (_, MessageTopic::Notification) => {
            "reply"
        }
        (_, MessageTopic::Request) => "request",
        (_, MessageTopic::Renewal) => "renewal",
        (_, MessageTopic::Release) => "release",
        (_, MessageTopic::Write) if workload.is_scheduled() => "email",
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
