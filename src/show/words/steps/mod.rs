//! Turns an event into a sentence of the step log.

mod client;
mod refusals;
mod service;
mod storage;
mod workload;

use super::services::{ServiceWords, service_words};
use crate::sim::{
    ClientId, Duration, Event, EventKind, Judge, Node, Observer as _, Setup, Topic, Trace,
};
use refusals::Refusals;

/// Goes through a run, event by event, and knows what has been told.
pub(super) struct StepWriter<'a> {
    trace: &'a Trace,
    setup: &'a Setup,
    judge: Judge,
    known: [Known; ClientId::MOST],
    refusals: Vec<Refusals>,
    /// The servers whose last key came from a try that failed. No step tells of such a key.
    with_futile_key: Vec<Node>,
}

/// What has been told of a client so far.
#[derive(Clone, Copy, Default)]
struct Known {
    paused: bool,
    dead: bool,
    refused: bool,
    renewed: bool,
    /// Its promise was over at least once.
    lapsed: bool,
    /// It was told that it has lost touch with the service.
    in_doubt: bool,
    /// It was in touch again at least once.
    regained: bool,
    /// It can reach no lock server.
    cut_off: bool,
    /// It was given the lock, and a step has told so.
    granted: bool,
    /// It has heard that it holds the lock.
    acquired: bool,
    /// How many servers store its key.
    keys: usize,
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

impl<'a> StepWriter<'a> {
    /// A writer at the beginning of a run.
    pub fn new(trace: &'a Trace) -> StepWriter<'a> {
        let known = [Known::default(); ClientId::MOST];
        let refusals = Refusals::of(trace);
        StepWriter {
            trace,
            setup: &trace.setup,
            judge: Judge::default(),
            known,
            refusals,
            with_futile_key: Vec::new(),
        }
    }

    /// Takes note of an event, after it was told.
    pub fn note(&mut self, index: usize, event: &Event) {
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

    fn known(&self, client: ClientId) -> &Known {
        &self.known[client.index()]
    }

    fn words(&self) -> &'static ServiceWords {
        service_words(self.setup.service.kind())
    }

    fn service(&self) -> &'static str {
        self.words().name
    }

    /// The sentence for an event. `None`: it needs no step of its own, because another one tells
    /// enough.
    pub fn tell(&self, index: usize, event: &Event) -> Option<String> {
        if let Some(text) = self.tell_workload(event) {
            return Some(text);
        }
        match event.actor {
            Node::Client(client) => self.tell_client(index, event, client),
            Node::Server(server) => self.tell_server(index, event, server),
            Node::Storage => self.tell_storage(event),
        }
    }

    /// How long it takes until something happens to the actor of an event. `None`: it never does.
    /// If faults overlap, only this shows how long they last together.
    fn until(&self, index: usize, is: impl Fn(EventKind) -> bool) -> Option<Duration> {
        let Event { at, actor, .. } = self.trace.events[index];
        let ends = |event: &&Event| event.actor == actor && is(event.kind);
        self.trace.events[index..].iter().find(ends).map(|end| end.at.since(at))
    }

    /// How often something happens to a client after an event, counted up to `most`.
    fn times(&self, index: usize, me: ClientId, is: fn(&EventKind) -> bool, most: usize) -> usize {
        let own = |event: &&Event| event.client() == Some(me) && is(&event.kind);
        self.trace.events[index + 1..].iter().filter(own).take(most).count()
    }

    /// Whether a client is given the lock at an event, but the news of that is lost. The next step
    /// tells that.
    fn is_news_lost(&self, index: usize) -> bool {
        let [event, next] = [index, index + 1].map(|index| self.trace.events.get(index));
        let is_grant = |event: &Event| matches!(event.kind, EventKind::Granted { .. });
        let is_lost = |event: &Event| {
            matches!(event.kind, EventKind::Delayed { topic: Topic::Grant, by: None, .. })
        };
        self.setup.servers() == 1 && event.is_some_and(is_grant) && next.is_some_and(is_lost)
    }

    /// Whether a client's present try fails, or is not over when the run is, whatever the servers
    /// have said to it.
    fn comes_to_nothing(&self, index: usize, me: ClientId) -> bool {
        if self.is_news_lost(index) {
            return false;
        }
        let own = self.trace.events[index..].iter().filter(|event| event.client() == Some(me));
        let end = own.map(|event| event.kind).find(|kind| {
            matches!(
                kind,
                EventKind::Acquired { .. } | EventKind::Refused { .. } | EventKind::Due { .. }
            )
        });
        match end {
            Some(kind) => matches!(kind, EventKind::Refused { .. }),
            None => self.known(me).refused && self.trace.outcome.waiting.contains(&me),
        }
    }
}

/// The end of a step about something that happens this many times in all.
fn in_all(times: usize) -> String {
    match times {
        0 | 1 => String::new(),
        2 => " That happens twice.".into(),
        _ => format!(" That happens {times} times."),
    }
}
