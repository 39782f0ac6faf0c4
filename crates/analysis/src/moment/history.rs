//! Goes through a run event by event, and knows which events are news.

use locksim_model::{
    ClientId, Duration, Ended, Event, EventKind, Judge, Node, Observer as _, ServerId, Setup,
    Topic, Trace,
};

use crate::run::Run;

/// Why a try to get the lock came to nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rebuff {
    /// Nobody answered.
    Unheard,
    /// Somebody else has the lock.
    Taken,
    /// The client has the lock itself, from a try whose answer was lost.
    OwnKey,
    /// It got the lock, but too late to rely on it.
    TooLate,
    /// It did not win a majority of the servers.
    Minority {
        /// How many servers said yes.
        won: u8,
        /// How many answered at all.
        answered: u8,
    },
}

/// The tries of a client that came to nothing for the same reason. They are told at the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Refusals {
    /// The place in the trace of the first.
    event: usize,
    client: ClientId,
    pub why: Rebuff,
    pub times: usize,
}

impl Refusals {
    /// All refusals of a run.
    fn of(trace: &Trace) -> Vec<Refusals> {
        let (servers, majority) = (trace.setup.servers(), trace.setup.profile().majority());
        let mut judge = Judge::default();
        let mut found: Vec<Refusals> = Vec::new();
        for (event, happened) in trace.events.iter().enumerate() {
            judge.observe(*happened);
            let (EventKind::Refused { won, answered, .. }, Some(client)) =
                (happened.kind, happened.client())
            else {
                continue;
            };
            let why = match (won, answered) {
                (won, _) if won >= majority => Rebuff::TooLate,
                (_, 0) => Rebuff::Unheard,
                _ if servers > 1 => Rebuff::Minority { won, answered },
                _ if judge.holds(client) && !trace.setup.profile().is_timed_by_waiters() => {
                    Rebuff::OwnKey
                }
                _ => Rebuff::Taken,
            };
            // How many servers were won differs from try to try, and is told of the first.
            let is_same = |other: &&mut Refusals| {
                let alike = std::mem::discriminant(&other.why) == std::mem::discriminant(&why);
                other.client == client && alike
            };
            match found.iter_mut().find(is_same) {
                Some(same) => same.times += 1,
                None => found.push(Refusals { event, client, why, times: 1 }),
            }
        }
        found
    }
}

/// What has happened to a client so far.
#[derive(Clone, Copy, Default)]
pub struct Known {
    pub paused: bool,
    pub dead: bool,
    refused: bool,
    renewed: bool,
    /// Its promise was over at least once.
    lapsed: bool,
    /// It was told that it has lost touch with the service.
    pub in_doubt: bool,
    /// It was in touch again at least once.
    regained: bool,
    /// It can reach no lock server.
    cut_off: bool,
    /// It was given the lock, and a step has told so.
    granted: bool,
    /// It has heard that it holds the lock.
    pub acquired: bool,
    /// How many servers store its key.
    pub keys: usize,
}

impl Known {
    fn note(&mut self, kind: EventKind) {
        match kind {
            EventKind::Paused { .. } => self.paused = true,
            EventKind::Woke => self.paused = false,
            EventKind::Crashed | EventKind::Stopped { .. } => self.dead = true,
            EventKind::Refused { .. } => self.refused = true,
            EventKind::Extended { .. } => self.renewed = true,
            EventKind::PromiseOver => self.lapsed = true,
            EventKind::InDoubt => self.in_doubt = true,
            EventKind::CutOff { server: None, .. } => self.cut_off = true,
            EventKind::Reconnected { server: None } => self.cut_off = false,
            EventKind::BackInTouch => (self.in_doubt, self.regained) = (false, true),
            EventKind::Acquired { .. } => self.acquired = true,
            EventKind::StartedOver | EventKind::Due { .. } => {
                let Known { paused, dead, cut_off, granted, keys, .. } = *self;
                *self = Known { paused, dead, cut_off, granted, keys, ..Known::default() };
            }
            _ => {}
        }
    }
}

/// A run, up to the event that is looked at.
pub struct History<'a> {
    pub run: &'a Run,
    /// It has seen all events before that one.
    pub judge: Judge,
    known: [Known; ClientId::MOST],
    refusals: Vec<Refusals>,
    /// The servers whose last key came from a try that failed. No step tells of such a key.
    with_futile_key: Vec<Node>,
}

impl<'a> History<'a> {
    pub fn new(run: &'a Run) -> History<'a> {
        History {
            run,
            judge: Judge::default(),
            known: [Known::default(); ClientId::MOST],
            refusals: Refusals::of(&run.trace),
            with_futile_key: Vec::new(),
        }
    }

    pub fn events(&self) -> &'a [Event] {
        &self.run.trace.events
    }

    pub fn setup(&self) -> &'a Setup {
        self.run.setup()
    }

    pub fn known(&self, client: ClientId) -> &Known {
        &self.known[client.index()]
    }

    /// Moves past an event.
    pub fn note(&mut self, index: usize) {
        let event = &self.events()[index];
        self.judge.observe(*event);
        match event.kind {
            EventKind::Granted { client, .. } => {
                self.known[client.index()].granted =
                    !self.comes_to_nothing(index, client) || self.is_unaware(index, client);
            }
            EventKind::KeySet { client, .. } => {
                self.known[client.index()].keys += 1;
                self.with_futile_key.retain(|server| *server != event.actor);
                if self.comes_to_nothing(index, client) {
                    self.with_futile_key.push(event.actor);
                }
            }
            EventKind::KeyGone { client, .. } => {
                let keys = &mut self.known[client.index()].keys;
                *keys = keys.saturating_sub(1);
            }
            kind => {
                if let Some(client) = event.client() {
                    self.known[client.index()].note(kind);
                }
            }
        }
    }

    /// Whether an event says something that no other step does.
    pub fn is_news(&self, index: usize) -> bool {
        match self.events()[index].client() {
            Some(me) => self.is_news_of_client(index, me),
            None => self.is_news_of_server(index),
        }
    }

    fn is_news_of_client(&self, index: usize, me: ClientId) -> bool {
        let known = self.known(me);
        let recurs = |is: fn(&EventKind) -> bool| self.times(index, me, is, 1) > 0;
        match self.events()[index].kind {
            EventKind::Asked => !known.refused,
            EventKind::Extended { .. } => !known.renewed,
            // If the lease was over when the client heard of the lock, that step has said so.
            EventKind::PromiseOver => {
                self.setup().profile().has_lease()
                    && (self.judge.may_rely(me) || known.dead)
                    && !(known.lapsed && recurs(|it| matches!(it, EventKind::Extended { .. })))
            }
            EventKind::InDoubt => !(known.regained && recurs(|it| *it == EventKind::BackInTouch)),
            EventKind::BackInTouch => !known.regained,
            EventKind::CutOff { length: None, .. } => {
                index == 0 || self.lasting_cuts(index - 1, me).is_empty()
            }
            _ => true,
        }
    }

    fn is_news_of_server(&self, index: usize) -> bool {
        let (before, event) = (&self.events()[..index], self.events()[index]);
        let at_once = || before.iter().rev().take_while(|other| other.at == event.at);
        let is_first_key = || !at_once().any(|other| is_same_key(other.kind, event.kind));
        match event.kind {
            EventKind::Queued { .. } | EventKind::WaiterGone { why: Ended::Released, .. } => {
                !self.run.workload().is_scheduled()
            }
            EventKind::Granted { client, .. } => {
                self.is_unaware(index, client) || !self.comes_to_nothing(index, client)
            }
            EventKind::Ended { why: Ended::Released, .. } if self.setup().servers() > 1 => false,
            EventKind::Ended { client, .. } | EventKind::NothingToRelease { client } => {
                self.known(client).granted
            }
            EventKind::Prolonged { .. } => !before.iter().rev().any(|it| it.kind == event.kind),
            EventKind::KeySet { client, .. } => {
                !self.comes_to_nothing(index, client) && is_first_key()
            }
            EventKind::KeyGone { client, .. } => {
                self.known(client).granted
                    && !self.with_futile_key.contains(&event.actor)
                    && is_first_key()
            }
            _ => true,
        }
    }

    /// The refusals that begin with an event.
    pub fn refusals_from(&self, index: usize) -> Option<&Refusals> {
        self.refusals.iter().find(|refusals| refusals.event == index)
    }

    /// An event, and those that follow it at the same time.
    pub fn at_once(&self, index: usize) -> impl Iterator<Item = &'a Event> {
        let at = self.events()[index].at;
        self.events()[index..].iter().take_while(move |event| event.at == at)
    }

    /// The other ends of the connections that a client loses for good, in a row of events.
    pub fn lasting_cuts(&self, index: usize, me: ClientId) -> Vec<Option<ServerId>> {
        let cut = |event: &Event| match event.kind {
            EventKind::CutOff { server, length: None } if event.client() == Some(me) => {
                Some(server)
            }
            _ => None,
        };
        self.events()[index..].iter().map_while(cut).collect()
    }

    /// Whether a client does not hear that it is given the lock at an event, and finds a key of its
    /// own when it asks again.
    pub fn is_unaware(&self, index: usize, me: ClientId) -> bool {
        let own = |refusals: &&Refusals| (refusals.client, refusals.why) == (me, Rebuff::OwnKey);
        let granted =
            |event: &Event| matches!(event.kind, EventKind::Granted { client, .. } if client == me);
        self.refusals.iter().find(own).is_some_and(|refusals| {
            self.events()[..refusals.event].iter().rposition(granted) == Some(index)
        })
    }

    /// How long it takes until something happens to the actor of an event. `None`: it never does.
    /// If faults overlap, only this shows how long they last together.
    pub fn until(&self, index: usize, is: impl Fn(EventKind) -> bool) -> Option<Duration> {
        let Event { at, actor, .. } = self.events()[index];
        let ends = |event: &&Event| event.actor == actor && is(event.kind);
        self.events()[index..].iter().find(ends).map(|end| end.at.since(at))
    }

    /// How often something happens to a client after an event, counted up to `most`.
    pub fn times(
        &self,
        index: usize,
        me: ClientId,
        is: fn(&EventKind) -> bool,
        most: usize,
    ) -> usize {
        let own = |event: &&Event| event.client() == Some(me) && is(&event.kind);
        self.events()[index + 1..].iter().filter(own).take(most).count()
    }

    /// Whether a client is given the lock at an event, but the news of that is lost. The next step
    /// tells that.
    fn is_news_lost(&self, index: usize) -> bool {
        let [event, next] = [index, index + 1].map(|index| self.events().get(index));
        let is_grant = |event: &Event| matches!(event.kind, EventKind::Granted { .. });
        let is_lost = |event: &Event| {
            matches!(event.kind, EventKind::Delayed { topic: Topic::Grant, by: None, .. })
        };
        self.setup().servers() == 1 && event.is_some_and(is_grant) && next.is_some_and(is_lost)
    }

    /// Whether a client's present try fails, or is not over when the run is, whatever the servers
    /// have said to it.
    fn comes_to_nothing(&self, index: usize, me: ClientId) -> bool {
        if self.is_news_lost(index) {
            return false;
        }
        let own = self.events()[index..].iter().filter(|event| event.client() == Some(me));
        let end = own.map(|event| event.kind).find(|kind| {
            matches!(
                kind,
                EventKind::Acquired { .. } | EventKind::Refused { .. } | EventKind::Due { .. }
            )
        });
        match end {
            Some(kind) => matches!(kind, EventKind::Refused { .. }),
            None => self.known(me).refused && self.run.trace.outcome.waiting.contains(&me),
        }
    }
}

/// Whether the same thing happens to the keys of the same client, on whichever server.
pub fn is_same_key(one: EventKind, other: EventKind) -> bool {
    match (one, other) {
        (EventKind::KeySet { client, .. }, EventKind::KeySet { client: same, .. })
        | (EventKind::KeyGone { client, .. }, EventKind::KeyGone { client: same, .. }) => {
            client == same
        }
        _ => false,
    }
}
