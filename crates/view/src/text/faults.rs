//! Text for faults. A new fault kind needs a match arm in [`fault_names`], [`fault_clause`] and
//! [`fault_option_label`].

use locksim_model::event::MessageTopic;
use locksim_model::{
    Anchor, ClientId, Extent, Fault, FaultKind, Route, ServerId, Setup, Start, Target, Time,
};

use super::names::{backend_name, server_name};
use super::phrases::format_duration;
use super::precision::format_exact;

/// The phrases that describe a fault kind in the explanation of a search.
pub struct FaultNames {
    /// A noun phrase for one such fault, including the article.
    pub noun: &'static str,
    /// The start of the sentence that gives the fault's duration or size, such as "A pause ends".
    /// `None` if the fault has neither.
    pub extent_prefix: Option<&'static str>,
}

/// Returns the phrases that describe a fault kind in the explanation of a search.
pub fn fault_names(kind: FaultKind) -> FaultNames {
    let (noun, extent_prefix) = match kind {
        FaultKind::Pause => ("a client pause", Some("A pause ends")),
        FaultKind::Crash => ("a client crash", None),
        FaultKind::Delay => ("a delayed write", Some("A delayed write arrives")),
        FaultKind::Partition => ("a partition from the lock service", Some("A partition heals")),
        FaultKind::ClockJump => ("a clock jump that expires leases", Some("A clock jumps")),
        FaultKind::Restart => ("a lock server restart with data loss", Some("A server is down")),
        FaultKind::Failover => ("a lock service failover", None),
        FaultKind::MessageLoss => ("a lost message", None),
        FaultKind::ClockRollback => {
            ("a client clock rollback", Some("A client’s clock is set back"))
        }
        FaultKind::SplitBrain => {
            ("an old primary that keeps serving", Some("An old primary keeps serving"))
        }
        FaultKind::Outage => ("an outage in which requests hang", Some("An outage ends")),
        FaultKind::RefusingOutage => {
            ("an outage in which requests are refused", Some("The service stops refusing requests"))
        }
        FaultKind::DroppingOutage => {
            ("an outage that leaves connections silent", Some("New connections work again"))
        }
        FaultKind::StateLossOutage => {
            ("a restart of all lock servers", Some("All servers are down"))
        }
        FaultKind::ReleaseFailure => ("a permanently failing release", None),
        FaultKind::Hang => ("a hang during work", Some("A hang ends")),
        FaultKind::Shutdown => ("a client shutdown", None),
        FaultKind::Revoke => ("a lock revocation", None),
    };
    FaultNames { noun, extent_prefix }
}

/// Returns the noun for a fault that lasts for some time, as in "the lease outlasts the *pause*".
pub(super) fn fault_noun(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Pause => "pause",
        FaultKind::MessageLoss => "lost message",
        FaultKind::Hang => "hang",
        FaultKind::Delay => "delay",
        FaultKind::Partition | FaultKind::SplitBrain => "partition",
        FaultKind::Failover => "failover",
        FaultKind::Restart
        | FaultKind::Outage
        | FaultKind::RefusingOutage
        | FaultKind::DroppingOutage
        | FaultKind::StateLossOutage => "outage",
        FaultKind::Crash | FaultKind::Shutdown => "restart",
        FaultKind::ClockJump
        | FaultKind::ClockRollback
        | FaultKind::Revoke
        | FaultKind::ReleaseFailure => "fault",
    }
}

/// Returns the noun for the start of a fault, where [`fault_noun`] is that for its duration.
pub(super) fn event_noun(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Crash => "crash",
        FaultKind::Shutdown => "shutdown",
        FaultKind::MessageLoss => "loss",
        FaultKind::ClockJump | FaultKind::ClockRollback => "clock change",
        FaultKind::SplitBrain => "stay on the old primary",
        FaultKind::Revoke => "revocation",
        FaultKind::ReleaseFailure => "failing release",
        kind => fault_noun(kind),
    }
}

/// Describes a point in a client's job, such as "just before A writes".
pub fn anchor_clause(client: ClientId, anchor: Anchor) -> String {
    match anchor {
        Anchor::Acquired => format!("as soon as {client} holds the lock"),
        Anchor::Read => format!("just before {client} reads"),
        Anchor::Work => format!("right after {client} reads"),
        Anchor::WorkDone => format!("right after {client}’s work"),
        Anchor::Checked => format!("right after {client} checks its lease"),
        Anchor::Write => format!("just before {client} writes"),
        Anchor::Release => format!("just before {client} releases the lock"),
    }
}

/// Describes when a client's own fault starts, as in "A pauses for 8 s *just before its write*".
pub fn start_clause(start: Start) -> String {
    let (anchor, offset) = match start {
        Start::At(at) => return format!("at {}", format_duration(at.since(Time::ZERO))),
        Start::After { anchor, offset, .. } => (anchor, offset),
    };
    let (at, after) = match anchor {
        Anchor::Acquired => ("during its read", "after acquiring the lock"),
        Anchor::Read => ("before its read", "after acquiring the lock"),
        Anchor::Work => ("after its read", "into its work"),
        Anchor::WorkDone => ("after its work", "after its work"),
        Anchor::Checked => ("after its check", "after its check"),
        Anchor::Write => ("just before its write", "after its work"),
        Anchor::Release => ("after its write", "after its write"),
    };
    if offset.is_zero() {
        at.into()
    } else {
        format!("starting {} {after}", format_duration(offset))
    }
}

/// Describes a fault in the present tense: "A pauses for 8 s".
pub fn fault_clause(fault: &Fault, setup: &Setup) -> String {
    fault_clause_with(fault, setup, backend_name(setup.service.kind()))
}

/// Describes a fault like [`fault_clause`]. If it hits the whole service, the subject is `service`.
pub(super) fn fault_clause_with(fault: &Fault, setup: &Setup, service: &str) -> String {
    let backend = backend_name(setup.service.kind());
    let amount = fault.extent.amount().map(format_exact).unwrap_or_default();
    let duration = match fault.extent {
        Extent::For(_) => format!(" for {amount}"),
        Extent::Forever => " permanently".into(),
        Extent::Instant | Extent::By(_) => String::new(),
    };
    let subject = match fault.target {
        Target::Client(client) | Target::Connection(client, _) => client.to_string(),
        Target::Message(client, route) => route_name(client, route, setup),
        Target::Server(server) if setup.servers() > 1 => server_name(server, setup),
        Target::Server(_) => backend.into(),
        Target::Service => service.into(),
    };
    let restart = if fault.restarts_client() {
        format!(" and restarts {amount} later")
    } else {
        String::new()
    };
    match fault.kind {
        FaultKind::Pause => format!("{subject} pauses{duration}"),
        FaultKind::Crash => format!("{subject} crashes{restart}"),
        FaultKind::Delay => format!("{subject} is delayed by {amount}"),
        FaultKind::MessageLoss => format!("{subject} never arrives"),
        FaultKind::Partition => {
            let peer = match fault.target.server() {
                Some(server) if setup.servers() > 1 => server_name(server, setup),
                Some(_) | None => backend.into(),
            };
            format!("{subject} is partitioned from {peer}{duration}")
        }
        FaultKind::ClockJump if fault.target.client().is_some() => {
            format!("{subject}’s clock is set ahead by {amount}")
        }
        FaultKind::ClockRollback => format!("{subject}’s clock is set back by {amount}"),
        FaultKind::ClockJump => format!("the clock on {subject} jumps ahead by {amount}"),
        FaultKind::Restart if fault.extent == Extent::Forever => {
            format!("{subject} goes down{duration}")
        }
        FaultKind::Restart => format!("{subject} loses its keys and restarts after {amount}"),
        FaultKind::Failover => format!("{subject} fails over"),
        FaultKind::SplitBrain => {
            format!("{backend} fails over while {subject} stays on the old primary{duration}")
        }
        FaultKind::Outage => format!("{subject} is down{duration}"),
        FaultKind::RefusingOutage => format!("{subject} refuses requests{duration}"),
        FaultKind::DroppingOutage => format!("{subject} goes silent{duration}"),
        FaultKind::StateLossOutage => format!("{subject} restarts and is down{duration}"),
        FaultKind::ReleaseFailure => format!("{subject}’s releases fail{duration}"),
        FaultKind::Hang => format!("{subject}’s work hangs{duration}"),
        FaultKind::Shutdown => format!("{subject} is shut down{restart}"),
        FaultKind::Revoke => format!("{subject}’s lock is revoked"),
    }
}

/// Returns a fault's label in the editor, such as "pauses". The label follows the target's name.
pub fn fault_option_label(fault: &Fault) -> String {
    let peer = fault
        .target
        .server()
        .map_or("the lock service".into(), |server| format!("server {}", server.number()));
    let message = match fault.target {
        Target::Message(_, Route::ToStorage) => "its write".into(),
        Target::Message(_, Route::FromStorage) => "a reply from storage".into(),
        Target::Message(_, Route::FromService(_)) => format!("a reply from {peer}"),
        _ => format!("a message to {peer}"),
    };
    let label = match fault.kind {
        FaultKind::Pause => "pauses".into(),
        FaultKind::Crash => "crashes".into(),
        FaultKind::Delay => format!("has {message} delayed"),
        FaultKind::MessageLoss => format!("loses {message} in transit"),
        FaultKind::Partition => format!("is partitioned from {peer}"),
        FaultKind::ClockJump => "sets its clock forward".into(),
        FaultKind::ClockRollback => "sets its clock back".into(),
        FaultKind::Restart => "crashes and loses its locks".into(),
        FaultKind::Failover => "fails over to another server".into(),
        FaultKind::SplitBrain => "stays on the old primary after failover".into(),
        FaultKind::Outage => "is down, and requests hang".into(),
        FaultKind::RefusingOutage => "is down and refuses requests".into(),
        FaultKind::DroppingOutage => "is down, and connections go silent".into(),
        FaultKind::StateLossOutage => "restarts (all servers)".into(),
        FaultKind::ReleaseFailure => "fails to release the lock".into(),
        FaultKind::Hang => "hangs during its work".into(),
        FaultKind::Shutdown => "is shut down".into(),
        FaultKind::Revoke => "has its lock revoked".into(),
    };
    // The editor lists each form of a fault as a separate option, and only the default form, which is
    // the first entry in `extents`, has the plain label.
    let is_default = fault
        .kind
        .rules()
        .extents
        .first()
        .is_some_and(|default| default.is_same_variant(fault.extent));
    if is_default {
        label
    } else if fault.restarts_client() {
        label + " temporarily"
    } else {
        label + " permanently"
    }
}

/// Names the next message that a client sends or receives on `route`.
pub fn route_name(client: ClientId, route: Route, setup: &Setup) -> String {
    match route {
        Route::ToStorage => format!("{client}’s write"),
        Route::FromStorage => format!("the next reply from storage to {client}"),
        Route::ToService(server) => {
            format!("{client}’s next message to {}", endpoint_name(server, setup))
        }
        Route::FromService(server) => {
            format!("the next reply from {} to {client}", endpoint_name(server, setup))
        }
    }
}

/// Names an in-flight message by its topic, such as "A’s renewal".
pub fn message_name(client: ClientId, route: Route, topic: MessageTopic, setup: &Setup) -> String {
    let request = match topic {
        MessageTopic::Request | MessageTopic::Grant => "lock request",
        MessageTopic::Renewal if !setup.profile().has_lease() => "check of the lock",
        MessageTopic::Renewal => "renewal",
        MessageTopic::Release => "release",
        MessageTopic::Read => "read",
        MessageTopic::Write if setup.workload.kind().is_scheduled() => "email",
        MessageTopic::Write => "write",
        MessageTopic::Notification => "request",
    };
    let is_single_server = setup.servers() == 1;
    match (route, topic) {
        (Route::ToService(server), _) if !is_single_server => {
            format!("{client}’s {request} to {}", endpoint_name(server, setup))
        }
        (Route::ToStorage | Route::ToService(_), _) => format!("{client}’s {request}"),
        (Route::FromService(server), MessageTopic::Notification) => {
            format!("a message from {} to {client}", endpoint_name(server, setup))
        }
        (Route::FromService(_), MessageTopic::Grant) if is_single_server => {
            format!("the reply granting {client} the lock")
        }
        (Route::FromService(server), _) if !is_single_server => {
            format!("the reply from {} to {client}’s {request}", endpoint_name(server, setup))
        }
        (Route::FromStorage | Route::FromService(_), _) => {
            format!("the reply to {client}’s {request}")
        }
    }
}

/// Returns the name of `server`. `None` stands for the whole service, which is called "each server"
/// if it has several.
fn endpoint_name(server: Option<ServerId>, setup: &Setup) -> String {
    match server {
        None if setup.servers() > 1 => "each server".into(),
        server => server_name(server.unwrap_or(ServerId::FIRST), setup),
    }
}
