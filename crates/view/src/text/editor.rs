//! The words of the panel that changes faults.

use locksim_analysis::editor::{FaultTimes, available_faults};
use locksim_model::{Anchor, ClientId, Fault, Node, Setup, Time};

use super::faults::fault_option_label;
use super::phrases::format_duration;

/// The name of a client or a server, for the beginning of a sentence.
pub fn target_name(who: Node, setup: &Setup) -> String {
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
pub fn fault_option_labels(who: Node, times: &FaultTimes) -> Vec<String> {
    available_faults(who, times).iter().map(fault_option_label).collect()
}

/// The words for a point of a client's job at which a fault begins. Without one, a time follows.
pub fn anchor_label(beginning: Option<(ClientId, Anchor)>) -> String {
    match beginning {
        None => "at".into(),
        Some((client, Anchor::Acquired)) => format!("as soon as {client} has the lock"),
        Some((client, Anchor::Work)) => format!("right after {client} has read"),
        Some((client, Anchor::Checked)) => format!("right after {client} checks its lease"),
        Some((client, Anchor::Write)) => format!("just before {client} writes"),
    }
}

/// What a press on the picture would add at a moment.
pub fn click_hint(fault: &Fault, at: Time, setup: &Setup) -> String {
    let who = target_name(fault.target.affected_node(), setup);
    format!("{who} {} at {}", fault_option_label(fault), format_duration(at.since(Time::ZERO)))
}
