//! The editable fields of a fault, which the UI presents as a sentence.

use locksim_model::event::Node;
use locksim_model::{Anchor, ClientId, Duration, Extent, Fault, FaultKind, Start, Target, Time};
use locksim_params::Resolved;

use super::fault_times::FaultTimes;

/// The default duration of a newly added fault.
const NEW_FAULT_DURATION: Duration = Duration::from_secs(4);

/// The fields of a fault that the user can edit.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultFields {
    /// The affected node.
    pub target: Node,
    /// The kind of fault.
    pub kind: FaultKind,
    /// The kind and form of the fault, as an index into [`available_faults`].
    pub kind_index: usize,
    /// The start time, or `None` if the fault is triggered by a point in a client's job that the
    /// client never reaches.
    pub start: Option<Time>,
    /// The point in a client's job that triggers the fault, such as its write. `None` if the fault
    /// starts at a fixed time or some time after such a point.
    pub anchor: Option<Anchor>,
    /// The duration or magnitude of the fault.
    pub extent: Extent,
}

impl FaultFields {
    /// Returns when the fault ends, or `None` if it has no start time or no fixed duration.
    pub fn end(&self) -> Option<Time> {
        Some(self.start? + self.extent.duration()?)
    }
}

/// A change to one field of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultEdit {
    /// Sets the affected node.
    Target(Node),
    /// Sets the kind of fault, as an index into [`available_faults`].
    Kind(usize),
    /// Sets an absolute start time.
    Start(Time),
    /// Sets the point in a client's job that triggers the fault. `None` makes the fault start at a
    /// fixed time instead, which is its current start time.
    Anchor(Option<Anchor>),
    /// Sets the duration or magnitude.
    Amount(Duration),
}

/// Returns the nodes that a fault can target: the clients and each lock server.
pub fn fault_targets(times: &FaultTimes) -> Vec<Node> {
    let mut targets: Vec<Node> =
        times.available.iter().map(|fault| fault.target.affected_node()).collect();
    targets.dedup();
    targets
}

/// Returns the choices for when the fault at `index` starts: at a fixed time (`None`), or at a
/// point in a client's job.
pub fn start_options(times: &FaultTimes, index: usize) -> Vec<Option<(ClientId, Anchor)>> {
    let client = times.faults().nth(index).map_or(ClientId::A, anchor_client);
    // The lease check happens at the same time as the write, so offer it only if the fault already
    // starts there.
    let is_at_check =
        |fault: &Fault| matches!(fault.start, Start::After { anchor: Anchor::Checked, .. });
    let has_check = times.faults().nth(index).is_some_and(is_at_check);
    let anchors = Anchor::ALL.iter().filter(|&&anchor| has_check || anchor != Anchor::Checked);
    [None].into_iter().chain(anchors.map(|&anchor| Some((client, anchor)))).collect()
}

/// Returns the client whose progress can trigger `fault`.
fn anchor_client(fault: &Fault) -> ClientId {
    match (fault.start, fault.target.affected_node()) {
        (Start::After { client, .. }, _) | (Start::At(_), Node::Client(client)) => client,
        (Start::At(_), Node::Server(_) | Node::Storage) => ClientId::A,
    }
}

/// Returns the editable fields of the fault at `index`.
pub fn fault_fields(times: &FaultTimes, index: usize) -> Option<FaultFields> {
    let &(fault, started_at) = times.faults_with_start_times().nth(index)?;
    let target = fault.target.affected_node();
    let planned = match fault.start {
        Start::At(at) => Some(at),
        Start::After { .. } => None,
    };
    let is_same = |other: &Fault| is_same_choice(other, &fault);
    Some(FaultFields {
        target,
        kind: fault.kind,
        kind_index: available_faults(target, times).iter().position(is_same).unwrap_or_default(),
        start: started_at.or(planned),
        anchor: match fault.start {
            Start::After { anchor, offset, .. } if offset.is_zero() => Some(anchor),
            Start::After { .. } | Start::At(_) => None,
        },
        extent: fault.extent,
    })
}

/// Returns the run with `edit` applied to the fault at `index`. A fault that is triggered by a
/// point in a client's job keeps that trigger, unless the edit changes its start or its target.
pub fn apply_edit(times: &FaultTimes, index: usize, edit: FaultEdit) -> Resolved {
    let run = times.run();
    let Some(fields) = fault_fields(times, index) else { return *run };
    let Some(&(fault, _)) = times.faults_with_start_times().nth(index) else { return *run };

    let unanchored = Start::At(fields.start.unwrap_or(Time::ZERO));
    let keep_amount =
        |new: &Fault| fields.extent.amount().map_or(*new, |amount| new.with_amount(amount));
    let fault = match edit {
        FaultEdit::Target(target) => {
            let kinds = available_faults(target, times);
            let same = kinds.iter().find(|other| is_same_choice(other, &fault));
            match same.or(kinds.first()) {
                Some(new) => keep_amount(new).with_start(unanchored),
                None => fault,
            }
        }
        FaultEdit::Kind(kind_index) => match available_faults(fields.target, times).get(kind_index)
        {
            Some(new) => keep_amount(new).with_start(fault.start),
            None => fault,
        },
        FaultEdit::Start(at) => Fault { start: Start::At(at), ..fault },
        FaultEdit::Anchor(None) => Fault { start: unanchored, ..fault },
        FaultEdit::Anchor(Some(anchor)) => {
            let client = anchor_client(&fault);
            Fault { start: Start::After { client, anchor, offset: Duration::ZERO }, ..fault }
        }
        FaultEdit::Amount(amount) => fault.with_amount(amount),
    };
    times.with_fault_replaced(index, fault)
}

/// Returns the fault to add when the user has not chosen one. The first such fault pauses client A,
/// and later faults pause client B, each starting 1 s after the previous one. If pauses are not
/// available, the first available kind of fault is used.
pub fn next_default_fault(times: &FaultTimes) -> Fault {
    let pause = |client, millis, duration| {
        let start = Start::At(Time::ZERO + Duration::from_millis(millis));
        let first = available_faults(Node::Client(client), times)
            .first()
            .or(times.available.first())
            .copied();
        let fault = first.unwrap_or(Fault::pause(client, duration));
        (if fault.has_variable_duration() { fault.with_amount(duration) } else { fault })
            .with_start(start)
    };
    if times.faults().next().is_none() {
        return pause(ClientId::A, 300, Duration::from_secs(8));
    }
    let candidates = (6..).map(|second| pause(ClientId::B, second * 1_000, NEW_FAULT_DURATION));
    let is_new = |fault: &Fault| !times.faults().any(|other| other == fault);
    candidates.into_iter().find(is_new).unwrap_or(pause(ClientId::B, 6_000, NEW_FAULT_DURATION))
}

/// Returns the faults that can target a node.
pub fn available_faults(node: Node, times: &FaultTimes) -> Vec<Fault> {
    times.available.iter().copied().filter(|fault| fault.target.affected_node() == node).collect()
}

/// Returns whether two faults correspond to the same menu option, ignoring which node they affect.
fn is_same_choice(left: &Fault, right: &Fault) -> bool {
    let is_same_route = match (left.target, right.target) {
        (Target::Connection(_, left), Target::Connection(_, right)) => left == right,
        (Target::Message(_, left), Target::Message(_, right)) => left == right,
        _ => true,
    };
    left.kind == right.kind && left.extent.is_same_variant(right.extent) && is_same_route
}
