//! A fault as a sentence with words that can be changed.

use locksim_model::{Anchor, ClientId, Duration, Extent, Fault, Node, Start, Target, Time};
use locksim_params::Resolved;

use super::fault_times::FaultTimes;

/// How long a new fault lasts.
const ADDED: Duration = Duration::from_secs(4);

/// The parts of a fault that a reader can change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sentence {
    /// To whom it happens.
    pub who: Node,
    /// What happens, as an index into the list of [`offered`].
    pub what: usize,
    /// When it begins; nothing, if it never does.
    pub at: Option<Time>,
    /// The point of a job at which it begins, if it begins right there.
    pub anchor: Option<Anchor>,
    /// How long it lasts, or how far it goes.
    pub extent: Extent,
}

impl Sentence {
    /// When it ends. `None`: it never begins, or it does not last for a set time.
    pub fn end(&self) -> Option<Time> {
        Some(self.at? + self.extent.length()?)
    }
}

/// A change to one word of the sentence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Word {
    /// To whom it happens.
    Who(Node),
    /// What happens, as an index into the list of [`offered`].
    What(usize),
    /// When it begins.
    At(Time),
    /// The point of a job at which it begins. `None` unties it, and keeps its time.
    Anchor(Option<Anchor>),
    /// How long it lasts or how far it goes.
    Length(Duration),
}

/// All to whom something can happen: the clients, and each lock server.
pub fn victims(times: &FaultTimes) -> Vec<Node> {
    let mut victims: Vec<Node> = times.offered.iter().map(|fault| fault.target.victim()).collect();
    victims.dedup();
    victims
}

/// The ways to say when a fault begins: at a time, or at a point of a client's job.
pub fn beginnings(times: &FaultTimes, place: usize) -> Vec<Option<(ClientId, Anchor)>> {
    let client = times.faults().nth(place).map_or(ClientId::A, anchored_to);
    // The check comes at the instant of the write. It is listed only for a fault that begins there.
    let is_at_check = |it: &Fault| matches!(it.start, Start::After { anchor: Anchor::Checked, .. });
    let has_check = times.faults().nth(place).is_some_and(is_at_check);
    let points = Anchor::ALL.iter().filter(|&&anchor| has_check || anchor != Anchor::Checked);
    [None].into_iter().chain(points.map(|&anchor| Some((client, anchor)))).collect()
}

/// Whose job a fault can be tied to.
fn anchored_to(fault: &Fault) -> ClientId {
    match (fault.start, fault.target.victim()) {
        (Start::After { client, .. }, _) | (Start::At(_), Node::Client(client)) => client,
        (Start::At(_), Node::Server(_) | Node::Storage) => ClientId::A,
    }
}

/// The sentence for one of the faults of a run, by its place in the list.
pub fn sentence(times: &FaultTimes, place: usize) -> Option<Sentence> {
    let &(fault, begins) = times.begun().nth(place)?;
    let who = fault.target.victim();
    let planned = match fault.start {
        Start::At(at) => Some(at),
        Start::After { .. } => None,
    };
    let is_same = |other: &Fault| is_same_choice(other, &fault);
    Some(Sentence {
        who,
        what: offered(who, times).iter().position(is_same).unwrap_or_default(),
        at: begins.or(planned),
        anchor: match fault.start {
            Start::After { anchor, offset, .. } => offset.is_zero().then_some(anchor),
            Start::At(_) => None,
        },
        extent: fault.extent,
    })
}

/// The run with one word of a fault changed. A beginning that is tied to a point of a client's job
/// stays tied to it, unless the reader changes the time or the victim.
pub fn reworded(times: &FaultTimes, place: usize, word: Word) -> Resolved {
    let (run, now) = (times.run(), sentence(times, place));
    let Some((&(fault, _), now)) = times.begun().nth(place).zip(now) else {
        return *run;
    };
    let free = Start::At(now.at.unwrap_or(Time::ZERO));
    let as_long = |new: &Fault| now.extent.amount().map_or(*new, |it| new.with_amount(it));
    let fault = match word {
        Word::Who(who) => {
            let kinds = offered(who, times);
            let same = kinds.iter().find(|other| is_same_choice(other, &fault));
            match same.or(kinds.first()) {
                Some(new) => as_long(new).starting(free),
                None => fault,
            }
        }
        Word::What(what) => match offered(now.who, times).get(what) {
            Some(new) => as_long(new).starting(fault.start),
            None => fault,
        },
        Word::At(at) => Fault { start: Start::At(at), ..fault },
        Word::Anchor(None) => Fault { start: free, ..fault },
        Word::Anchor(Some(anchor)) => {
            let (client, offset) = (anchored_to(&fault), Duration::ZERO);
            Fault { start: Start::After { client, anchor, offset }, ..fault }
        }
        Word::Length(length) => fault.with_amount(length),
    };
    times.replaced(place, fault)
}

/// The fault to add when a reader presses somebody's row in the picture.
pub fn pressed(times: &FaultTimes, who: Node, at: Time) -> Option<Fault> {
    let fault = offered(who, times).first()?.with_amount(ADDED).starting(Start::At(at));
    times.with(fault).map(|_| fault)
}

/// The fault to add if the reader has not chosen one: first a freeze of A, then freezes of B, each
/// a second later. If freezes are not offered, it is the first kind that is.
pub fn next_fault(times: &FaultTimes) -> Fault {
    let pause = |client, millis, length| {
        let start = Start::At(Time::ZERO + Duration::from_millis(millis));
        let first = offered(Node::Client(client), times).first().or(times.offered.first()).copied();
        let fault = first.unwrap_or(Fault::pause(client, length));
        (if fault.has_variable_length() { fault.with_amount(length) } else { fault })
            .starting(start)
    };
    if times.faults().next().is_none() {
        return pause(ClientId::A, 300, Duration::from_secs(8));
    }
    let free = (6..).map(|second| pause(ClientId::B, second * 1_000, ADDED));
    let is_new = |fault: &Fault| !times.faults().any(|other| other == fault);
    free.into_iter().find(is_new).unwrap_or(pause(ClientId::B, 6_000, ADDED))
}

/// All faults that can happen to a client or a server.
pub fn offered(who: Node, times: &FaultTimes) -> Vec<Fault> {
    times.offered.iter().copied().filter(|fault| fault.target.victim() == who).collect()
}

/// Whether two faults are the same entry of the list, though maybe in the lists of two victims.
fn is_same_choice(one: &Fault, other: &Fault) -> bool {
    let is_same_way = match (one.target, other.target) {
        (Target::Connection(_, one), Target::Connection(_, other)) => one == other,
        (Target::Message(_, one), Target::Message(_, other)) => one == other,
        _ => true,
    };
    one.kind == other.kind && one.extent.is_like(other.extent) && is_same_way
}
