//! A whole run: its events and its outcome.

use super::budget::StepBudget;
use super::event::{Event, EventKind, Observer as _, SkipReason};
use super::node::{ClientId, Node, ServerId};
use super::outcome::{Outcome, RunEnd};
use super::outcome_tracker::OutcomeTracker;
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
    LocalLease,
    /// It holds the lock according to the service.
    Ownership,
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
    pub fn advance(&mut self, budget: &StepBudget) {
        while budget.step(&mut self.world, &mut self.events) {}
    }

    /// The run up to here.
    pub fn finish(self) -> Trace {
        let Recording { world, events } = self;
        let outcome = Outcome::from_events(&events, world.run_end());
        Trace { setup: *world.setup(), events, end: world.now(), outcome }
    }
}

impl Trace {
    /// Runs a setup.
    pub fn of(setup: Setup) -> Trace {
        Trace::with_budget(setup, &StepBudget::unlimited())
    }

    /// Runs a setup as far as a budget allows.
    pub fn with_budget(setup: Setup, budget: &StepBudget) -> Trace {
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
        let mut spans = SpanBuilder { spans: Vec::new(), open: Vec::new(), end: self.end };
        for event in &self.events {
            spans.observe(event);
        }
        spans.spans
    }
}

struct SpanBuilder {
    spans: Vec<Span>,
    /// The places of those that are not over yet: they may last to the end of the run.
    open: Vec<usize>,
    end: Time,
}

impl SpanBuilder {
    /// The place in the list of what is open.
    fn find_open(&self, kind: SpanKind, client: ClientId) -> Option<usize> {
        self.open.iter().position(|&place| {
            let span = &self.spans[place];
            (span.kind, span.client) == (kind, client)
        })
    }

    fn begin(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if self.find_open(kind, client).is_none() {
            self.open.push(self.spans.len());
            self.spans.push(Span { kind, client, from: at, to: self.end });
        }
    }

    fn end(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if let Some(index) = self.find_open(kind, client) {
            self.spans[self.open.swap_remove(index)].to = at;
        }
    }

    fn observe(&mut self, event: &Event) {
        let at = event.at;
        if let Some(client) = event.client() {
            if event.kind.ends_belief() {
                self.end(SpanKind::Belief, client, at);
                self.end(SpanKind::Waiting, client, at);
            }
            if event.kind.ends_local_lease() {
                self.end(SpanKind::LocalLease, client, at);
            }
            match event.kind {
                EventKind::LockRequested => self.begin(SpanKind::Waiting, client, at),
                EventKind::Acquired { until, .. } => {
                    self.end(SpanKind::Waiting, client, at);
                    self.begin(SpanKind::Belief, client, at);
                    if until > at {
                        self.begin(SpanKind::LocalLease, client, at);
                    }
                }
                EventKind::Renewed { until } if until > at => {
                    self.begin(SpanKind::LocalLease, client, at);
                }
                EventKind::Partitioned { server, .. } => {
                    self.begin(SpanKind::Partition(server), client, at)
                }
                EventKind::PartitionHealed { server } => {
                    self.end(SpanKind::Partition(server), client, at)
                }
                EventKind::JobSkipped {
                    reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
                    ..
                } => self.end(SpanKind::Waiting, client, at),
                EventKind::Paused { .. } => self.begin(SpanKind::Pause, client, at),
                EventKind::Resumed | EventKind::Crashed => self.end(SpanKind::Pause, client, at),
                _ => {}
            }
        }
        match (event.kind, event.actor) {
            (EventKind::Granted { client, .. } | EventKind::StaleLockRestored { client }, _) => {
                self.begin(SpanKind::Ownership, client, at);
            }
            (EventKind::LockEnded { client, .. }, _) => self.end(SpanKind::Ownership, client, at),
            (EventKind::KeySet { client, .. }, Node::Server(server)) => {
                self.begin(SpanKind::Key(server), client, at);
            }
            (EventKind::KeyRemoved { client, .. }, Node::Server(server)) => {
                self.end(SpanKind::Key(server), client, at);
            }
            _ => {}
        }
    }
}

impl Outcome {
    /// Runs a setup and judges it, without keeping its events.
    pub fn of(setup: Setup) -> Outcome {
        Outcome::with_budget(setup, &StepBudget::unlimited())
    }

    /// The same, as far as a budget allows.
    pub fn with_budget(setup: Setup, budget: &StepBudget) -> Outcome {
        let mut world = World::new(setup);
        let mut judge = OutcomeTracker::default();
        while budget.step(&mut world, &mut judge) {}
        judge.finish(world.run_end())
    }

    /// Judges the events of a run that ended like this.
    pub fn from_events(events: &[Event], end: RunEnd) -> Outcome {
        let mut judge = OutcomeTracker::default();
        for &event in events {
            judge.observe(event);
        }
        judge.finish(end)
    }
}
