//! The words of the panel that changes faults.

use locksim_analysis::editor::{FaultTimes, offered};
use locksim_model::{Anchor, ClientId, Fault, Node, Setup, Time};

use super::faults::fault_choice;
use super::phrases::seconds;

/// The name of a client or a server, for the beginning of a sentence.
pub fn victim_name(who: Node, setup: &Setup) -> String {
    match who {
        Node::Client(client) => client.to_string(),
        Node::Server(server) if setup.servers() > 1 => {
            format!("Server {}", server.number())
        }
        Node::Server(_) => "The lock service".into(),
        Node::Storage => "The storage".into(),
    }
}

/// All faults that can happen to a client or a server, in words that follow its name.
pub fn what_happens(who: Node, times: &FaultTimes) -> Vec<String> {
    offered(who, times).iter().map(fault_choice).collect()
}

/// The words for a point of a client's job at which a fault begins. Without one, a time follows.
pub fn beginning_name(beginning: Option<(ClientId, Anchor)>) -> String {
    match beginning {
        None => "at".into(),
        Some((client, Anchor::Acquired)) => format!("as soon as {client} has the lock"),
        Some((client, Anchor::Work)) => format!("right after {client} has read"),
        Some((client, Anchor::Checked)) => format!("right after {client} checks its lease"),
        Some((client, Anchor::Write)) => format!("just before {client} writes"),
    }
}

/// What a press on the picture would add at a moment.
pub fn press_hint(fault: &Fault, at: Time, setup: &Setup) -> String {
    let who = victim_name(fault.target.victim(), setup);
    format!("{who} {} at {}", fault_choice(fault), seconds(at.since(Time::ZERO)))
}
