//! A whole run: its events and its outcome.

use super::budget::Budget;
use super::event::{Event, EventKind, Observer as _, Skip};
use super::judge::Judge;
use super::node::{ClientId, Node, ServerId};
use super::outcome::{Outcome, RunEnd};
use super::setup::Setup;
use super::time::Time;
use super::world::World;

/// A run from beginning to end. All that a user sees is made from a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trace {
    /// What the run was made from.
    pub setup: Setup,
    /// What happened, in order.
    pub events: Vec<Event>,
    /// When the run ended.
    pub end: Time,
    /// How the run ended.
    pub outcome: Outcome,
}

/// A stretch of time during which something is true of a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span {
    /// What is true.
    pub kind: SpanKind,
    /// The client of which it is true.
    pub client: ClientId,
    /// From when.
    pub from: Time,
    /// Until when, or until the end of the run.
    pub to: Time,
}

/// What can be true of a client for a stretch of time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpanKind {
    /// It has asked for the lock and not got it.
    Waiting,
    /// It believes that it holds the lock.
    Belief,
    /// It is entitled to rely on the lock.
    Promise,
    /// It holds the lock according to the service.
    Truth,
    /// It is stopped.
    Pause,
    /// It cannot talk to this server, or to any server if none is given.
    Partition(Option<ServerId>),
    /// One of several servers stores its value under the lock's key.
    Key(ServerId),
}

/// A run that is under way, with its events so far.
pub struct Recording {
    world: World,
    events: Vec<Event>,
}

impl Recording {
    /// A run in which nothing has happened yet.
    pub fn new(setup: Setup) -> Recording {
        Recording { world: World::new(setup), events: Vec::new() }
    }

    /// Goes on until the run is over, or the budget is spent.
    pub fn advance(&mut self, budget: &Budget) {
        while budget.step(&mut self.world, &mut self.events) {}
    }

    /// The run up to here.
    pub fn finish(self) -> Trace {
        let Recording { world, events } = self;
        let outcome = Outcome::of_events(&events, world.end());
        Trace { setup: *world.setup(), events, end: world.now(), outcome }
    }
}

impl Trace {
    /// Runs a setup.
    pub fn of(setup: Setup) -> Trace {
        Trace::within(setup, &Budget::unlimited())
    }

    /// Runs a setup as far as a budget allows.
    pub fn within(setup: Setup, budget: &Budget) -> Trace {
        let mut recording = Recording::new(setup);
        recording.advance(budget);
        recording.finish()
    }

    /// Whether the run has so many events that many runs like it would take too long. Clients that
    /// never get the lock may ask for it for ten minutes.
    pub fn is_long(&self) -> bool {
        self.events.len() > 2_000
    }

    /// The stretches of time that the events begin and end, in the order in which they begin.
    pub fn spans(&self) -> Vec<Span> {
        let mut spans = Spans { found: Vec::new(), open: Vec::new(), end: self.end };
        for event in &self.events {
            spans.note(event);
        }
        spans.found
    }
}

struct Spans {
    found: Vec<Span>,
    /// The places of those that are not over yet: they may last to the end of the run.
    open: Vec<usize>,
    end: Time,
}

impl Spans {
    /// The place in the list of what is open.
    fn open(&self, kind: SpanKind, client: ClientId) -> Option<usize> {
        self.open.iter().position(|&place| {
            let span = &self.found[place];
            (span.kind, span.client) == (kind, client)
        })
    }

    fn begin(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if self.open(kind, client).is_none() {
            self.open.push(self.found.len());
            self.found.push(Span { kind, client, from: at, to: self.end });
        }
    }

    fn end(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if let Some(index) = self.open(kind, client) {
            self.found[self.open.swap_remove(index)].to = at;
        }
    }

    fn note(&mut self, event: &Event) {
        let at = event.at;
        if let Some(client) = event.client() {
            if event.kind.ends_belief() {
                self.end(SpanKind::Belief, client, at);
                self.end(SpanKind::Waiting, client, at);
            }
            if event.kind.ends_promise() {
                self.end(SpanKind::Promise, client, at);
            }
            match event.kind {
                EventKind::Asked => self.begin(SpanKind::Waiting, client, at),
                EventKind::Acquired { until, .. } => {
                    self.end(SpanKind::Waiting, client, at);
                    self.begin(SpanKind::Belief, client, at);
                    if until > at {
                        self.begin(SpanKind::Promise, client, at);
                    }
                }
                EventKind::Extended { until } if until > at => {
                    self.begin(SpanKind::Promise, client, at);
                }
                EventKind::CutOff { server, .. } => {
                    self.begin(SpanKind::Partition(server), client, at)
                }
                EventKind::Reconnected { server } => {
                    self.end(SpanKind::Partition(server), client, at)
                }
                EventKind::Skipped { why: Skip::Refused | Skip::Unanswered, .. } => {
                    self.end(SpanKind::Waiting, client, at)
                }
                EventKind::Paused { .. } => self.begin(SpanKind::Pause, client, at),
                EventKind::Woke | EventKind::Crashed => self.end(SpanKind::Pause, client, at),
                _ => {}
            }
        }
        match (event.kind, event.actor) {
            (EventKind::Granted { client, .. } | EventKind::Remembered { client }, _) => {
                self.begin(SpanKind::Truth, client, at);
            }
            (EventKind::Ended { client, .. }, _) => self.end(SpanKind::Truth, client, at),
            (EventKind::KeySet { client, .. }, Node::Server(server)) => {
                self.begin(SpanKind::Key(server), client, at);
            }
            (EventKind::KeyGone { client, .. }, Node::Server(server)) => {
                self.end(SpanKind::Key(server), client, at);
            }
            _ => {}
        }
    }
}

impl Outcome {
    /// Runs a setup and judges it, without keeping its events.
    pub fn of(setup: Setup) -> Outcome {
        Outcome::within(setup, &Budget::unlimited())
    }

    /// The same, as far as a budget allows.
    pub fn within(setup: Setup, budget: &Budget) -> Outcome {
        let mut world = World::new(setup);
        let mut judge = Judge::default();
        while budget.step(&mut world, &mut judge) {}
        judge.conclude(world.end())
    }

    /// Judges the events of a run that ended like this.
    pub fn of_events(events: &[Event], end: RunEnd) -> Outcome {
        let mut judge = Judge::default();
        for &event in events {
            judge.observe(event);
        }
        judge.conclude(end)
    }
}
