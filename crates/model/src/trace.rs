//! A recorded run: its events and its outcome.

use super::budget::StepBudget;
use super::causes::Causes;
use super::event::{Event, EventKind, FencedRead, Observer, SkipReason};
use super::node::{ClientId, Node, ServerId};
use super::outcome::{Outcome, RunEnd};
use super::outcome_tracker::OutcomeTracker;
use super::recorder::Recorder;
use super::setup::{Setup, SetupError};
use super::time::Time;
use super::workload::RunStatus as _;
use super::world::World;

/// A complete recorded run. Everything that a user sees is derived from a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trace {
    /// The configuration of the run.
    pub setup: Setup,
    /// The events, in chronological order.
    pub events: Vec<Event>,
    /// The reads whose fencing tokens storage has recorded, in chronological order.
    pub fenced_reads: Vec<FencedRead>,
    /// Why the events happened, and what failed to happen.
    pub causes: Causes,
    /// The time at which the run ended.
    pub end: Time,
    /// The last time at which a fault began, took effect or ended. The end of
    /// [`Setup::min_duration`] counts too, because a run is observed after it as after a fault.
    pub last_fault_at: Option<Time>,
    /// The results of the run.
    pub outcome: Outcome,
}

/// An interval during which a client is in a particular state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span {
    /// The kind of state that the client is in.
    pub kind: SpanKind,
    /// The client that is in the state.
    pub client: ClientId,
    /// The start of the interval.
    pub from: Time,
    /// The end of the interval, or the end of the run if the state persists.
    pub to: Time,
    /// Whether the state persists when the run ends.
    pub is_open: bool,
}

/// The client state that a [`Span`] describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpanKind {
    /// The client has requested the lock but not acquired it.
    Waiting,
    /// The client believes that it holds the lock.
    Belief,
    /// The client has a valid local lease, which entitles it to rely on the lock.
    LocalLease,
    /// The client holds the lock according to the service.
    Ownership,
    /// The client is paused.
    Pause,
    /// The client is partitioned from this server, or from all servers if `None`.
    Partition(Option<ServerId>),
    /// This server of a multi-server lock (Redlock) stores the client's value under the lock key.
    Key(ServerId),
}

/// A run in progress, with its events so far.
pub struct Recording {
    world: World,
    recorder: Recorder,
}

impl Recording {
    /// Starts recording a run of `setup`.
    pub fn new(setup: &Setup) -> Recording {
        let world = World::new(setup);
        let mut recorder = Recorder::new(setup);
        world.report_activities(&mut recorder);
        Recording { world, recorder }
    }

    /// Advances until the run ends or `budget` is exhausted.
    pub fn advance(&mut self, budget: &StepBudget) {
        while budget.step(&mut self.world, &mut self.recorder) {
            self.world.report_activities(&mut self.recorder);
        }
    }

    /// Returns the trace of the run so far.
    pub fn finish(self) -> Trace {
        let Recording { world, recorder: Recorder { events, fenced_reads, causes, .. } } = self;
        let outcome = Outcome::from_events(&events, world.run_end());
        Trace {
            setup: *world.setup(),
            events,
            fenced_reads,
            causes,
            end: world.now(),
            last_fault_at: world.last_fault_time(),
            outcome,
        }
    }
}

impl Setup {
    /// Simulates the setup, and returns its events and its outcome.
    ///
    /// ```
    /// use locksim_model::{ClientId, Duration, Fault, OutcomeClass, Service, ServiceKind, Setup};
    ///
    /// let redis = Setup::new(Service::new(ServiceKind::Redis, Duration::from_secs(5)));
    /// assert_eq!(redis.run()?.outcome.class(), OutcomeClass::Safe);
    /// // There are only two clients.
    /// assert!(redis.with_faults([Fault::crash(ClientId::C)]).run().is_err());
    /// # Ok::<(), locksim_model::SetupError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the setup is [invalid](Self::validate).
    pub fn run(&self) -> Result<Trace, SetupError> {
        self.validate().map(|()| Trace::of(self))
    }
}

impl Trace {
    /// Runs a setup that is known to be valid, like [`Setup::run`]. An invalid one has no events,
    /// and its outcome is [incomplete](crate::OutcomeClass::Incomplete).
    pub fn of(setup: &Setup) -> Trace {
        Trace::with_budget(setup, &StepBudget::unlimited())
    }

    /// Runs `setup` and records its events, stopping early if `budget` is exhausted.
    pub fn with_budget(setup: &Setup, budget: &StepBudget) -> Trace {
        let mut recording = Recording::new(setup);
        recording.advance(budget);
        recording.finish()
    }

    /// Returns whether the run has so many events that simulating many variations of it would be
    /// too slow. This happens, for example, when a client polls for ten minutes without acquiring
    /// the lock.
    pub fn is_long(&self) -> bool {
        self.events.len() > 2_000
    }

    /// Returns the events that a fault causes immediately, if the one at `index` is among them.
    pub fn effects_of(&self, index: usize) -> &[Event] {
        let mut ranges =
            self.causes.faults.iter().map(|fault| fault.event..fault.event + fault.event_count);
        ranges
            .find(|range| range.contains(&index))
            .and_then(|range| self.events.get(range))
            .unwrap_or_default()
    }

    /// Returns the spans derived from the events, ordered by start time.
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
    /// Indices of the spans that have not ended yet. They may last until the end of the run.
    open: Vec<usize>,
    end: Time,
}

impl SpanBuilder {
    /// Returns the position in `open` of the matching span.
    fn find_open(&self, kind: SpanKind, client: ClientId) -> Option<usize> {
        self.open.iter().position(|&index| {
            let span = &self.spans[index];
            (span.kind, span.client) == (kind, client)
        })
    }

    fn begin(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if self.find_open(kind, client).is_none() {
            self.open.push(self.spans.len());
            self.spans.push(Span { kind, client, from: at, to: self.end, is_open: true });
        }
    }

    fn end(&mut self, kind: SpanKind, client: ClientId, at: Time) {
        if let Some(index) = self.find_open(kind, client) {
            let span = &mut self.spans[self.open.swap_remove(index)];
            span.to = at;
            span.is_open = false;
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
                EventKind::Resumed | EventKind::Crashed | EventKind::Restarted => {
                    self.end(SpanKind::Pause, client, at)
                }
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
    /// Returns the outcome of [`Trace::of`], without recording events.
    pub fn of(setup: &Setup) -> Outcome {
        Outcome::with_budget(setup, &StepBudget::unlimited())
    }

    /// Runs `setup` and returns its outcome, stopping early if `budget` is exhausted.
    pub fn with_budget(setup: &Setup, budget: &StepBudget) -> Outcome {
        let mut world = World::new(setup);
        let mut tracker = OutcomeTracker::default();
        while budget.step(&mut world, &mut tracker) {}
        tracker.finish(world.run_end())
    }

    /// Computes the outcome from the events of a run that ended with `end`.
    fn from_events(events: &[Event], end: RunEnd) -> Outcome {
        let mut tracker = OutcomeTracker::default();
        for &event in events {
            tracker.observe(event);
        }
        tracker.finish(end)
    }
}
