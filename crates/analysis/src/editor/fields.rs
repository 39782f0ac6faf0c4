//! A fault as a sentence with words that can be changed.

use locksim_model::{Anchor, ClientId, Duration, Extent, Fault, Node, Start, Target, Time};
use locksim_params::Resolved;

use super::fault_times::FaultTimes;

/// How long a new fault lasts.
const NEW_FAULT_DURATION: Duration = Duration::from_secs(4);

/// The parts of a fault that a reader can change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultFields {
    /// To whom it happens.
    pub target: Node,
    /// What happens, as an index into the list of [`offered`].
    pub kind_index: usize,
    /// When it begins; nothing, if it never does.
    pub start: Option<Time>,
    /// The point of a job at which it begins, if it begins right there.
    pub anchor: Option<Anchor>,
    /// How long it lasts, or how far it goes.
    pub extent: Extent,
}

impl FaultFields {
    /// When it ends. `None`: it never begins, or it does not last for a set time.
    pub fn end(&self) -> Option<Time> {
        Some(self.start? + self.extent.duration()?)
    }
}

/// A change to one word of the sentence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultEdit {
    /// To whom it happens.
    Target(Node),
    /// What happens, as an index into the list of [`offered`].
    Kind(usize),
    /// When it begins.
    Start(Time),
    /// The point of a job at which it begins. `None` unties it, and keeps its time.
    Anchor(Option<Anchor>),
    /// How long it lasts or how far it goes.
    Amount(Duration),
}

/// All to whom something can happen: the clients, and each lock server.
pub fn fault_targets(times: &FaultTimes) -> Vec<Node> {
    let mut victims: Vec<Node> =
        times.available.iter().map(|fault| fault.target.affected_node()).collect();
    victims.dedup();
    victims
}

/// The ways to say when a fault begins: at a time, or at a point of a client's job.
pub fn start_options(times: &FaultTimes, place: usize) -> Vec<Option<(ClientId, Anchor)>> {
    let client = times.faults().nth(place).map_or(ClientId::A, anchor_client);
    // The check comes at the instant of the write. It is listed only for a fault that begins there.
    let is_at_check = |it: &Fault| matches!(it.start, Start::After { anchor: Anchor::Checked, .. });
    let has_check = times.faults().nth(place).is_some_and(is_at_check);
    let points = Anchor::ALL.iter().filter(|&&anchor| has_check || anchor != Anchor::Checked);
    [None].into_iter().chain(points.map(|&anchor| Some((client, anchor)))).collect()
}

/// Whose job a fault can be tied to.
fn anchor_client(fault: &Fault) -> ClientId {
    match (fault.start, fault.target.affected_node()) {
        (Start::After { client, .. }, _) | (Start::At(_), Node::Client(client)) => client,
        (Start::At(_), Node::Server(_) | Node::Storage) => ClientId::A,
    }
}

/// The sentence for one of the faults of a run, by its place in the list.
pub fn fault_fields(times: &FaultTimes, place: usize) -> Option<FaultFields> {
    let &(fault, begins) = times.faults_with_start_times().nth(place)?;
    let target = fault.target.affected_node();
    let planned = match fault.start {
        Start::At(at) => Some(at),
        Start::After { .. } => None,
    };
    let is_same = |other: &Fault| is_same_choice(other, &fault);
    Some(FaultFields {
        target,
        kind_index: available_faults(target, times).iter().position(is_same).unwrap_or_default(),
        start: begins.or(planned),
        anchor: match fault.start {
            Start::After { anchor, offset, .. } => offset.is_zero().then_some(anchor),
            Start::At(_) => None,
        },
        extent: fault.extent,
    })
}

/// The run with one word of a fault changed. A beginning that is tied to a point of a client's job
/// stays tied to it, unless the reader changes the time or the victim.
pub fn apply_edit(times: &FaultTimes, place: usize, word: FaultEdit) -> Resolved {
    let (run, now) = (times.run(), fault_fields(times, place));
    let Some((&(fault, _), now)) = times.faults_with_start_times().nth(place).zip(now) else {
        return *run;
    };
    let free = Start::At(now.start.unwrap_or(Time::ZERO));
    let as_long = |new: &Fault| now.extent.amount().map_or(*new, |it| new.with_amount(it));
    let fault = match word {
        FaultEdit::Target(who) => {
            let kinds = available_faults(who, times);
            let same = kinds.iter().find(|other| is_same_choice(other, &fault));
            match same.or(kinds.first()) {
                Some(new) => as_long(new).with_start(free),
                None => fault,
            }
        }
        FaultEdit::Kind(what) => match available_faults(now.target, times).get(what) {
            Some(new) => as_long(new).with_start(fault.start),
            None => fault,
        },
        FaultEdit::Start(at) => Fault { start: Start::At(at), ..fault },
        FaultEdit::Anchor(None) => Fault { start: free, ..fault },
        FaultEdit::Anchor(Some(anchor)) => {
            let (client, offset) = (anchor_client(&fault), Duration::ZERO);
            Fault { start: Start::After { client, anchor, offset }, ..fault }
        }
        FaultEdit::Amount(length) => fault.with_amount(length),
    };
    times.with_fault_replaced(place, fault)
}

/// The fault to add when a reader presses somebody's row in the picture.
pub fn fault_for_click(times: &FaultTimes, who: Node, at: Time) -> Option<Fault> {
    let fault = available_faults(who, times)
        .first()?
        .with_amount(NEW_FAULT_DURATION)
        .with_start(Start::At(at));
    times.with_fault(fault).map(|_| fault)
}

/// The fault to add if the reader has not chosen one: first a freeze of A, then freezes of B, each
/// a second later. If freezes are not offered, it is the first kind that is.
pub fn next_default_fault(times: &FaultTimes) -> Fault {
    let pause = |client, millis, length| {
        let start = Start::At(Time::ZERO + Duration::from_millis(millis));
        let first = available_faults(Node::Client(client), times)
            .first()
            .or(times.available.first())
            .copied();
        let fault = first.unwrap_or(Fault::pause(client, length));
        (if fault.has_variable_duration() { fault.with_amount(length) } else { fault })
            .with_start(start)
    };
    if times.faults().next().is_none() {
        return pause(ClientId::A, 300, Duration::from_secs(8));
    }
    let free = (6..).map(|second| pause(ClientId::B, second * 1_000, NEW_FAULT_DURATION));
    let is_new = |fault: &Fault| !times.faults().any(|other| other == fault);
    free.into_iter().find(is_new).unwrap_or(pause(ClientId::B, 6_000, NEW_FAULT_DURATION))
}

/// All faults that can happen to a client or a server.
pub fn available_faults(who: Node, times: &FaultTimes) -> Vec<Fault> {
    times.available.iter().copied().filter(|fault| fault.target.affected_node() == who).collect()
}

/// Whether two faults are the same entry of the list, though maybe in the lists of two victims.
fn is_same_choice(one: &Fault, other: &Fault) -> bool {
    let is_same_way = match (one.target, other.target) {
        (Target::Connection(_, one), Target::Connection(_, other)) => one == other,
        (Target::Message(_, one), Target::Message(_, other)) => one == other,
        _ => true,
    };
    one.kind == other.kind && one.extent.is_same_variant(other.extent) && is_same_way
}
