//! All words for faults. A new kind needs a line in each of the three functions at the top.

use locksim_model::{
    ClientId, Extent, Fault, FaultKind, MessageTopic, Route, ServerId, Setup, Target,
};

use super::names::{format_exact, format_thousands, server_name, service_name};
use super::phrases::format_duration;

/// What a kind of fault is called.
pub struct FaultNames {
    /// One fault of the kind, with its article.
    pub noun: &'static str,
    /// The beginning of a sentence about its extent. `None` if it has only one.
    pub extent_prefix: Option<&'static str>,
}

/// What a kind of fault is called in the bounds of a search.
pub fn fault_names(kind: FaultKind) -> FaultNames {
    let (noun, extent_prefix) = match kind {
        FaultKind::Pause => ("a freeze of a client", Some("A freeze ends")),
        FaultKind::Crash => ("a crash of a client", None),
        FaultKind::Delay => ("a late write", Some("A late write arrives")),
        FaultKind::Partition => {
            ("a lost connection to the lock service", Some("A lost connection is back"))
        }
        FaultKind::ClockJump => ("a jump of a clock that ends leases", Some("A clock jumps")),
        FaultKind::Restart => ("a lock server that forgets everything", Some("A server is down")),
        FaultKind::Failover => ("a failover of the lock service", None),
        FaultKind::MessageLoss => ("a lost message", None),
        FaultKind::ClockRollback => {
            ("a client’s clock that is set back", Some("A client’s clock is set back"))
        }
        FaultKind::SplitBrain => ("an old server that lives on", Some("An old server lives on")),
        FaultKind::Outage => ("an outage in which requests hang", Some("An outage ends")),
        FaultKind::RefusingOutage => {
            ("an outage in which requests are refused", Some("A refusal of requests ends"))
        }
        FaultKind::StateLossOutage => {
            ("a restart of all lock servers", Some("All servers are down"))
        }
        FaultKind::ReleaseFailure => ("a release that fails for good", None),
        FaultKind::Hang => ("work that hangs", Some("A hang ends")),
        FaultKind::Shutdown => ("a shutdown of a client", None),
        FaultKind::Revoke => ("a lock that is taken away", None),
    };
    FaultNames { noun, extent_prefix }
}

/// Whether a clause tells how to repeat a fault, or that it has happened.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tense {
    /// With every number, exactly.
    Present,
    /// With the rounded numbers that a reader compares with the lease.
    Past,
}

/// A fault as a clause: "A freezes for 8 s", "A froze for 8 s".
pub fn fault_clause(fault: &Fault, setup: &Setup, tense: Tense) -> String {
    let is_past = tense == Tense::Past;
    let verb = |present, past| if is_past { past } else { present };
    let is = verb("is", "was");
    let service = service_name(setup.service.kind());
    let amount = fault
        .extent
        .amount()
        .map(if is_past { format_duration } else { format_exact })
        .unwrap_or_default();
    let lasting = match fault.extent {
        Extent::For(_) => format!(" for {amount}"),
        Extent::Forever if !is_past => " for good".into(),
        Extent::Forever | Extent::Instant | Extent::By(_) => String::new(),
    };
    let who = match fault.target {
        Target::Client(client) | Target::Connection(client, _) => client.to_string(),
        Target::Message(client, route) => route_name(client, route, setup),
        Target::Server(server) => server_name(server, setup),
        Target::Service => service.into(),
    };
    let is_of_client = fault.target.client().is_some();
    match fault.kind {
        FaultKind::Pause => format!("{who} {}{lasting}", verb("freezes", "froze")),
        FaultKind::Crash => format!("{who} {}", verb("crashes", "crashed")),
        FaultKind::Delay => format!("{who} {is} {amount} late"),
        FaultKind::MessageLoss => format!("{who} never {}", verb("arrives", "arrived")),
        FaultKind::Partition => {
            let end = fault.target.server().map_or(service.into(), |it| server_name(it, setup));
            format!("{who} {is} cut off from {end}{lasting}")
        }
        FaultKind::ClockJump | FaultKind::ClockRollback if is_past && is_of_client => {
            format!("{who}’s clock was wrong")
        }
        FaultKind::ClockJump if is_of_client => format!("{who}’s clock is set ahead by {amount}"),
        FaultKind::ClockRollback => format!("{who}’s clock is set back by {amount}"),
        FaultKind::ClockJump if !is_past => format!("the clock of {who} jumps ahead by {amount}"),
        FaultKind::ClockJump if let Some(rate) = setup.slew => {
            format!("the clock of {who} ran {} ppm too fast", format_thousands(rate.get().into()))
        }
        FaultKind::ClockJump if setup.profile().has_transactions => {
            "the database’s clock jumped".into()
        }
        FaultKind::ClockJump => format!("the clock of {who} jumped"),
        FaultKind::Restart if fault.extent == Extent::Forever => {
            format!("{who} {} down{lasting}", verb("goes", "went"))
        }
        FaultKind::Restart if is_past => format!("{who} forgot its keys"),
        FaultKind::Restart => format!("{who} forgets its keys, and is back after {amount}"),
        FaultKind::Failover => format!("{who} {} over", verb("fails", "failed")),
        FaultKind::SplitBrain if is_past => {
            format!("{service} failed over while {who} stayed with the old server")
        }
        FaultKind::SplitBrain => {
            format!("{service} fails over while {who} stays with the old server{lasting}")
        }
        FaultKind::Outage => format!("{who} {is} down{lasting}"),
        FaultKind::RefusingOutage => {
            format!("{who} {} requests{lasting}", verb("refuses", "refused"))
        }
        FaultKind::StateLossOutage => {
            format!("{who} {}, and {is} down{lasting}", verb("restarts", "restarted"))
        }
        FaultKind::ReleaseFailure if is_past => format!("{who}’s release failed"),
        FaultKind::ReleaseFailure => format!("{who}’s releases fail{lasting}"),
        FaultKind::Hang => format!("{who}’s work {}{lasting}", verb("hangs", "hung")),
        FaultKind::Shutdown => format!("{who} {is} shut down"),
        FaultKind::Revoke => format!("the lock {is} taken from {who}"),
    }
}

/// A fault in the editor's list, in words that follow the name of its victim.
pub fn fault_option_label(fault: &Fault) -> String {
    let end = fault
        .target
        .server()
        .map_or("the lock service".into(), |it| format!("server {}", it.number()));
    let message = match fault.target {
        Target::Message(_, Route::ToStorage) => "its data".into(),
        Target::Message(_, Route::FromStorage) => "an answer of the storage".into(),
        Target::Message(_, Route::FromService(_)) => format!("an answer of {end}"),
        _ => format!("a message to {end}"),
    };
    let what = match fault.kind {
        FaultKind::Pause => "freezes".into(),
        FaultKind::Crash => "crashes".into(),
        FaultKind::Delay => format!("has {message} held up"),
        FaultKind::MessageLoss => format!("loses {message} on the way"),
        FaultKind::Partition => format!("cannot reach {end}"),
        FaultKind::ClockJump => "sets its clock forward".into(),
        FaultKind::ClockRollback => "sets its clock back".into(),
        FaultKind::Restart => "dies, and forgets its locks".into(),
        FaultKind::Failover => "fails, and another server takes over".into(),
        FaultKind::SplitBrain => "misses a failover, and stays with the old server".into(),
        FaultKind::Outage => "is down, and requests hang".into(),
        FaultKind::RefusingOutage => "is down, and refuses requests".into(),
        FaultKind::StateLossOutage => "restarts, with all servers".into(),
        FaultKind::ReleaseFailure => "fails to release the lock".into(),
        FaultKind::Hang => "hangs in its work".into(),
        FaultKind::Shutdown => "is shut down".into(),
        FaultKind::Revoke => "has its lock taken away".into(),
    };
    // The list has an entry for each extent of a kind.
    let is_unusual = fault
        .kind
        .rules()
        .extents
        .first()
        .is_some_and(|usual| !usual.is_same_variant(fault.extent));
    if is_unusual { what + " for good" } else { what }
}

/// The next message that a client sends or gets on this way.
pub fn route_name(client: ClientId, route: Route, setup: &Setup) -> String {
    match route {
        Route::ToStorage => format!("{client}’s write"),
        Route::FromStorage => format!("the storage’s next answer to {client}"),
        Route::ToService(server) => {
            format!("{client}’s next message to {}", endpoint_name(server, setup))
        }
        Route::FromService(server) => {
            format!("the next answer of {} to {client}", endpoint_name(server, setup))
        }
    }
}

/// A message on its way, by what it is about.
pub fn message_name(client: ClientId, route: Route, topic: MessageTopic, setup: &Setup) -> String {
    let question = match topic {
        MessageTopic::Request | MessageTopic::Grant => "request for the lock",
        MessageTopic::Renewal => "renewal",
        MessageTopic::Release => "release",
        MessageTopic::Read => "read",
        MessageTopic::Write => "write",
        MessageTopic::Notification => "question",
    };
    let is_one = setup.servers() == 1;
    match (route, topic) {
        (Route::ToService(server), _) if !is_one => {
            format!("{client}’s {question} to {}", endpoint_name(server, setup))
        }
        (Route::ToStorage | Route::ToService(_), _) => format!("{client}’s {question}"),
        (Route::FromService(server), MessageTopic::Notification) => {
            format!("a message from {} to {client}", endpoint_name(server, setup))
        }
        (Route::FromService(_), MessageTopic::Grant) if is_one => {
            format!("the news that {client} has the lock")
        }
        (Route::FromService(server), _) if !is_one => {
            format!("the answer of {} to {client}’s {question}", endpoint_name(server, setup))
        }
        (Route::FromStorage | Route::FromService(_), _) => {
            format!("the answer to {client}’s {question}")
        }
    }
}

/// A lock server, or all of them.
fn endpoint_name(server: Option<ServerId>, setup: &Setup) -> String {
    match server {
        None if setup.servers() > 1 => "each server".into(),
        server => server_name(server.unwrap_or(ServerId::FIRST), setup),
    }
}
