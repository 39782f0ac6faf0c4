//! A fault as a sentence with words that can be changed.

use super::fault_times::FaultTimes;
use super::kinds::{Whose, kinds};
use crate::sim::{
    Anchor, ClientId, Direction, Duration, Fault, FaultKind, Node, Params, Route, ServerId, Setup,
    Start, Time,
};

/// How long a new fault lasts.
const ADDED: Duration = Duration::from_secs(4);

/// A fault in words.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sentence {
    /// To whom it happens.
    pub who: Node,
    /// What happens, as an index into the list of [`what_happens`].
    pub what: usize,
    /// When it begins; nothing, if it never does.
    pub at: Option<Time>,
    /// The point of a job at which it begins, if it begins right there.
    pub anchor: Option<Anchor>,
    /// How long it lasts or how far it goes, if that can be changed.
    pub length: Option<Duration>,
    /// The word before the length, "for" or "by". If there is no length, "for good" or nothing.
    pub joint: &'static str,
}

impl Sentence {
    /// When it ends. `None`: it never begins, or it does not last for a set time.
    pub fn end(&self) -> Option<Time> {
        let length = self.length.filter(|_| self.joint == "for")?;
        Some(self.at? + length)
    }
}

/// A change to one word of the sentence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Word {
    /// To whom it happens.
    Who(Node),
    /// What happens, as an index into the list of [`what_happens`].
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
    let mut victims: Vec<Node> = times.offered.iter().map(victim).collect();
    victims.dedup();
    victims
}

/// The ways to say when a fault begins: at a time, or at a point of a client's job.
pub fn beginnings(times: &FaultTimes, place: usize) -> Vec<(Option<Anchor>, String)> {
    let client = times.faults().nth(place).map_or(ClientId::A, anchored_to);
    let point = |&anchor: &Anchor| {
        let words = match anchor {
            Anchor::Acquired => format!("as soon as {client} has the lock"),
            Anchor::Work => format!("right after {client} has read"),
            Anchor::Checked if !times.setup().job(client).check => return None,
            Anchor::Checked => format!("right after {client} checks its lease"),
            Anchor::Write => format!("just before {client} writes"),
        };
        Some((Some(anchor), words))
    };
    [(None, "at".into())].into_iter().chain(Anchor::ALL.iter().filter_map(point)).collect()
}

/// Whose job a fault can be tied to.
fn anchored_to(fault: &Fault) -> ClientId {
    match (fault.start, victim(&fault.kind)) {
        (Start::After { client, .. }, _) | (Start::At(_), Node::Client(client)) => client,
        (Start::At(_), Node::Server(_) | Node::Storage) => ClientId::A,
    }
}

/// The name of a client or a server, for the beginning of a sentence.
pub fn victim_name(who: Node, setup: &Setup) -> String {
    match who {
        Node::Client(client) => client.to_string(),
        Node::Server(server) if setup.servers() > 1 => format!("Server {}", server.number()),
        Node::Server(_) => "The lock service".into(),
        Node::Storage => "The storage".into(),
    }
}

/// All faults that can happen to a client or a server, in words that follow its name.
pub fn what_happens(who: Node, times: &FaultTimes) -> Vec<String> {
    offered(who, times).iter().map(phrase).collect()
}

/// The sentence for one of the faults of a run, by its place in the list.
pub fn sentence(times: &FaultTimes, place: usize) -> Option<Sentence> {
    let &(fault, begins) = times.begun().nth(place)?;
    let who = victim(&fault.kind);
    let planned = match fault.start {
        Start::At(at) => Some(at),
        Start::After { .. } => None,
    };
    let is_same = |other: &FaultKind| phrase(other) == phrase(&fault.kind);
    Some(Sentence {
        who,
        what: offered(who, times).iter().position(is_same).unwrap_or_default(),
        at: begins.or(planned),
        anchor: match fault.start {
            Start::After { anchor, offset, .. } => offset.is_zero().then_some(anchor),
            Start::At(_) => None,
        },
        length: length(&fault.kind),
        joint: match fault.kind {
            FaultKind::Jump { .. } | FaultKind::SetClock { .. } => "by",
            FaultKind::Partition { length: None, .. }
            | FaultKind::ServerCrash { down: None, .. }
            | FaultKind::Hang { length: None, .. }
            | FaultKind::Split { length: None, .. } => "for good",
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { by: None, .. }
            | FaultKind::Failover => "",
            FaultKind::Pause { .. }
            | FaultKind::Outage { .. }
            | FaultKind::Delay { .. }
            | FaultKind::Partition { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Hang { .. }
            | FaultKind::Split { .. } => "for",
        },
    })
}

/// The run with one word of a fault changed. A beginning that is tied to a point of a client's job
/// stays tied to it, unless the reader changes the time or the victim.
pub fn reworded(times: &FaultTimes, place: usize, word: Word) -> Params {
    let (setup, now) = (times.setup(), sentence(times, place));
    let Some((&(fault, _), now)) = times.begun().nth(place).zip(now) else {
        return *setup.params();
    };
    let free = Start::At(now.at.unwrap_or(Time::ZERO));
    let fault = match word {
        Word::Who(who) => {
            let kinds = offered(who, times);
            let same = kinds.iter().find(|other| phrase(other) == phrase(&fault.kind));
            match same.or(kinds.first()) {
                Some(&kind) => Fault { start: free, kind: lasting(kind, now.length) },
                None => fault,
            }
        }
        Word::What(what) => match offered(now.who, times).get(what) {
            Some(&kind) => Fault { kind: lasting(kind, now.length), ..fault },
            None => fault,
        },
        Word::At(at) => Fault { start: Start::At(at), ..fault },
        Word::Anchor(None) => Fault { start: free, ..fault },
        Word::Anchor(Some(anchor)) => {
            let (client, offset) = (anchored_to(&fault), Duration::ZERO);
            Fault { start: Start::After { client, anchor, offset }, ..fault }
        }
        Word::Length(length) => Fault { kind: lasting(fault.kind, Some(length)), ..fault },
    };
    times.replaced(place, fault)
}

/// The fault to add when a reader presses somebody's row in the picture, and the words for it.
pub fn pressed(times: &FaultTimes, who: Node, at: Time) -> Option<(Fault, String)> {
    let setup = times.setup();
    let kind = lasting(*offered(who, times).first()?, Some(ADDED));
    let fault = Fault { start: Start::At(at), kind };
    let says = format!("{} {} at", victim_name(who, setup), phrase(&kind));
    times.with(fault).map(|_| (fault, says))
}

/// The fault to add if the reader has not chosen one: first a freeze of A, then freezes of B, each
/// a second later. If freezes are not offered, it is the first kind that is.
pub fn next_fault(times: &FaultTimes) -> Fault {
    let pause = |client, millis, length| {
        let start = Start::At(Time::ZERO + Duration::from_millis(millis));
        let first = offered(Node::Client(client), times).first().or(times.offered.first()).copied();
        let kind = first.unwrap_or(FaultKind::Pause { client, length });
        Fault { start, kind: kind.lasting(length) }
    };
    if times.faults().next().is_none() {
        return pause(ClientId::A, 300, Duration::from_secs(8));
    }
    let free = (6..).map(|second| pause(ClientId::B, second * 1_000, ADDED));
    let is_new = |fault: &Fault| !times.faults().any(|other| other == fault);
    free.into_iter().find(is_new).unwrap_or(pause(ClientId::B, 6_000, ADDED))
}

fn victim(kind: &FaultKind) -> Node {
    if let FaultKind::Jump { server, .. } | FaultKind::ServerCrash { server, .. } = *kind {
        return Node::Server(server);
    }
    kind.client().map_or(Node::Server(ServerId::FIRST), Node::Client)
}

fn offered(who: Node, times: &FaultTimes) -> Vec<FaultKind> {
    times.offered.iter().copied().filter(|kind| victim(kind) == who).collect()
}

/// All faults that can happen in a run, grouped by their victim.
pub(super) fn all_possible(setup: &Setup) -> Vec<FaultKind> {
    let servers = ServerId::first(setup.servers()).map(Node::Server);
    setup.clients().map(Node::Client).chain(servers).flat_map(|who| possible(who, setup)).collect()
}

/// All faults that can happen to a client or a server in a run.
fn possible(who: Node, setup: &Setup) -> Vec<FaultKind> {
    let all = match who {
        Node::Client(client) => {
            let delays = delays(client, setup);
            kinds(setup, Whose::Client(client)).into_iter().chain(delays).collect()
        }
        Node::Server(_) => kinds(setup, Whose::Service),
        Node::Storage => Vec::new(),
    };
    let is_possible = |kind: &FaultKind| {
        let fault = Fault { start: Start::At(Time::ZERO), kind: *kind };
        victim(kind) == who && setup.params().has_place_for(&fault)
    };
    all.into_iter().filter(is_possible).collect()
}

/// The late and lost messages of a client. Only the late write is missing: [`kinds`] has it
/// already.
fn delays(client: ClientId, setup: &Setup) -> Vec<FaultKind> {
    let several = ServerId::first(setup.servers()).filter(|_| setup.servers() > 1).map(Some);
    let ends = [None].into_iter().chain(several);
    let ways = ends.flat_map(|end| [Route::ToService(end), Route::FromService(end)]);
    let late =
        ways.chain([Route::FromStorage]).flat_map(|route| [(route, Some(ADDED)), (route, None)]);
    let all = [(Route::ToStorage, None)].into_iter().chain(late);
    all.map(|(route, by)| FaultKind::Delay { client, route, by }).collect()
}

/// What happens, in words that follow the name of the one to whom it happens.
fn phrase(kind: &FaultKind) -> String {
    match kind {
        FaultKind::Pause { .. } => "freezes".into(),
        FaultKind::Crash { .. } => "crashes".into(),
        FaultKind::Hang { length: Some(_), .. } => "hangs in its work".into(),
        FaultKind::Hang { length: None, .. } => "hangs, and never recovers".into(),
        FaultKind::Stop { .. } => "is shut down".into(),
        FaultKind::Revoke { .. } => "has its lock taken away".into(),
        FaultKind::Outage { .. } => "is down, with all servers".into(),
        FaultKind::Delay { route, by: Some(_), .. } => format!("has {} held up", message(*route)),
        FaultKind::Delay { route, by: None, .. } => format!("loses {} on the way", message(*route)),
        FaultKind::Partition { server: None, .. } => "cannot reach the lock service".into(),
        FaultKind::Partition { server: Some(server), .. } => {
            format!("cannot reach server {}", server.number())
        }
        FaultKind::Jump { .. } | FaultKind::SetClock { to: Direction::Ahead, .. } => {
            "sets its clock forward".into()
        }
        FaultKind::SetClock { to: Direction::Back, .. } => "sets its clock back".into(),
        FaultKind::ServerCrash { .. } => "dies, and forgets its locks".into(),
        FaultKind::Failover => "fails, and another server takes over".into(),
        FaultKind::Split { .. } => "misses a failover, and stays with the old server".into(),
    }
}

/// A message in words that follow "A loses", such as "its data".
fn message(route: Route) -> String {
    let end = |server: Option<ServerId>| match server {
        Some(server) => format!("server {}", server.number()),
        None => "the lock service".into(),
    };
    match route {
        Route::ToStorage => "its data".into(),
        Route::FromStorage => "an answer of the storage".into(),
        Route::ToService(server) => format!("a message to {}", end(server)),
        Route::FromService(server) => format!("an answer of {}", end(server)),
    }
}

fn length(kind: &FaultKind) -> Option<Duration> {
    match *kind {
        FaultKind::Pause { length, .. } | FaultKind::Outage { length } => Some(length),
        FaultKind::Jump { by, .. } | FaultKind::SetClock { by, .. } => Some(by),
        FaultKind::Delay { by: length, .. }
        | FaultKind::Partition { length, .. }
        | FaultKind::ServerCrash { down: length, .. }
        | FaultKind::Hang { length, .. }
        | FaultKind::Split { length, .. } => length,
        FaultKind::Crash { .. }
        | FaultKind::Stop { .. }
        | FaultKind::Revoke { .. }
        | FaultKind::Failover => None,
    }
}

/// The same fault with another length, if it can have one.
fn lasting(kind: FaultKind, length: Option<Duration>) -> FaultKind {
    match (kind, length) {
        (FaultKind::Jump { server, .. }, Some(by)) => FaultKind::Jump { server, by },
        (FaultKind::SetClock { client, to, .. }, Some(by)) => {
            FaultKind::SetClock { client, to, by }
        }
        (FaultKind::ServerCrash { server, .. }, Some(_)) => {
            FaultKind::ServerCrash { server, down: length }
        }
        (kind, Some(length)) => kind.lasting(length),
        (kind, None) => kind,
    }
}
