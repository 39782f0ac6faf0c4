//! Text for the fault editor.

use locksim_analysis::editor::{FaultFields, FaultTimes, available_faults};
use locksim_model::event::Node;
use locksim_model::{Anchor, ClientId, Extent, Setup};
use locksim_params::{Resolved, Scenario};

use super::faults::{anchor_clause, fault_clause, fault_option_label};
use super::phrases::join_clauses;

/// Returns the name of a fault's target, capitalized for the start of a sentence.
pub fn target_name(target: Node, setup: &Setup) -> String {
    match target {
        Node::Client(client) => format!("Client {client}"),
        Node::Server(server) if setup.servers() > 1 => {
            format!("Server {}", server.number())
        }
        Node::Server(_) => "The lock service".into(),
        Node::Storage => "Storage".into(),
    }
}

/// Returns a label, such as "pauses" or "crashes", for each fault that can be added to `target`.
pub fn fault_option_labels(target: Node, times: &FaultTimes) -> Vec<String> {
    available_faults(target, times).iter().map(fault_option_label).collect()
}

/// Returns a label for the event that triggers a fault, such as "just before A writes". If the
/// fault starts at a fixed time instead, the label is "at" and the caller appends the time.
pub fn anchor_label(anchor: Option<(ClientId, Anchor)>) -> String {
    anchor.map_or("at".into(), |(client, anchor)| anchor_clause(client, anchor))
}

/// Returns the words between a fault's start and its duration or amount, with their spaces.
pub fn amount_prefix(fault: &FaultFields) -> &'static str {
    match fault.extent {
        Extent::For(_) if fault.kind.ends_process() => " and restarts after ",
        Extent::For(_) => " for ",
        Extent::By(_) => " by ",
        Extent::Instant | Extent::Forever => "",
    }
}

/// Returns the notice on the user's own faults that a change of the settings has made impossible, if any.
pub fn removed_faults_notice(before: &Resolved, after: &Resolved) -> Option<String> {
    if [before, after].iter().any(|run| run.params().scenario != Scenario::Custom) {
        return None;
    }
    let removed =
        before.params().faults.iter().filter(|fault| !after.params().faults.contains(fault));
    let clauses: Vec<String> = removed.map(|fault| fault_clause(fault, before.setup())).collect();
    let subject = match clauses.len() {
        0 => return None,
        1 => "One fault is not possible with these settings, and is",
        _ => "Some faults are not possible with these settings, and are",
    };
    Some(format!("{subject} removed: {}.", join_clauses(&clauses)))
}
