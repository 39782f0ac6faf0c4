//! What the holder does in one run, reduced to what a search compares.

use std::mem::{Discriminant, discriminant};

use crate::event::{Event, EventKind};
use crate::event_queue::{ScheduledEvent, Timer};
use crate::limits::worst_case::A;
use crate::message::{Message, Reply, Request};
use crate::node::Node;
use crate::time::{Duration, Time};

/// The kind of a step that involves the holder, without its times and values.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StepKind {
    FaultEnds,
    Reconnects,
    LeaseCheck,
    Timer(Discriminant<Timer>),
    Request(Discriminant<Request>),
    Reply(Discriminant<Reply>),
    OtherMessage(Discriminant<Message>),
}

impl StepKind {
    /// Returns the kind of `event`, or `None` if it does not involve the holder.
    fn of(event: &ScheduledEvent) -> Option<StepKind> {
        let holder = Node::Client(A);
        match event {
            ScheduledEvent::FaultEnds(..) => Some(StepKind::FaultEnds),
            ScheduledEvent::Reconnects(A) => Some(StepKind::Reconnects),
            ScheduledEvent::LeaseCheck(_, process) if process.client == A => {
                Some(StepKind::LeaseCheck)
            }
            ScheduledEvent::ClientTimer(A, timer) => Some(StepKind::Timer(discriminant(timer))),
            ScheduledEvent::MessageArrives(envelope)
                if envelope.from == holder || envelope.to == holder =>
            {
                Some(match &envelope.message {
                    Message::Request { request, .. } => StepKind::Request(discriminant(request)),
                    Message::Reply { reply, .. } => StepKind::Reply(discriminant(reply)),
                    other => StepKind::OtherMessage(discriminant(other)),
                })
            }
            _ => None,
        }
    }
}

#[derive(Clone, Copy)]
struct Step {
    at: Time,
    kind: StepKind,
}

/// The first occurrences of the holder's events and steps in one part of a run. Repetitions are left
/// out, so that one more retry does not make a run differ from its neighbor.
#[derive(Default)]
struct Occurrences {
    events: Vec<Discriminant<EventKind>>,
    steps: Vec<StepKind>,
}

impl Occurrences {
    /// Returns whether the events come in the same order, and the same timers and messages occur.
    /// The order of those matters only through the events that they cause.
    fn matches(&self, other: &Occurrences) -> bool {
        self.events == other.events
            && self.steps.len() == other.steps.len()
            && self.steps.iter().all(|kind| other.steps.contains(kind))
    }
}

fn add_once<T: PartialEq>(list: &mut Vec<T>, item: T) {
    if !list.contains(&item) {
        list.push(item);
    }
}

/// What the holder does from the start of a fault until it has recovered or lost the lock.
pub struct Behavior {
    fault_end: Time,
    during_fault: Occurrences,
    after_fault: Occurrences,
    renewals_after_fault: Vec<Time>,
    steps: Vec<Step>,
}

impl Behavior {
    /// Creates an empty record for a fault that ends at `fault_end`.
    pub fn new(fault_end: Time) -> Behavior {
        Behavior {
            fault_end,
            during_fault: Occurrences::default(),
            after_fault: Occurrences::default(),
            renewals_after_fault: Vec::new(),
            steps: Vec::with_capacity(64),
        }
    }

    fn occurrences_at(&mut self, at: Time) -> &mut Occurrences {
        if at < self.fault_end { &mut self.during_fault } else { &mut self.after_fault }
    }

    /// Records `event` if it is the holder's.
    pub fn add_event(&mut self, event: &Event) {
        if event.client() != Some(A) {
            return;
        }
        add_once(&mut self.occurrences_at(event.at).events, discriminant(&event.kind));
        if event.at >= self.fault_end && matches!(event.kind, EventKind::Renewed { .. }) {
            self.renewals_after_fault.push(event.at);
        }
    }

    /// Records a step if it involves the holder.
    pub fn add_step(&mut self, at: Time, event: &ScheduledEvent) {
        if let Some(kind) = StepKind::of(event) {
            // What is left of the retries when the fault ends varies with each of them.
            if !self.during_fault.steps.contains(&kind) {
                add_once(&mut self.occurrences_at(at).steps, kind);
            }
            self.steps.push(Step { at, kind });
        }
    }

    /// Returns whether both runs have the same order of events and cross the same deadlines.
    pub fn matches(&self, other: &Behavior) -> bool {
        self.during_fault.matches(&other.during_fault)
            && self.after_fault.matches(&other.after_fault)
    }

    /// Returns whether a run whose fault is `distance` later recovers with the same retry, which means
    /// that its renewals are confirmed at the same times or that much later.
    pub fn recovers_in_step(&self, later: &Behavior, distance: Duration) -> bool {
        let mut pairs = self.renewals_after_fault.iter().zip(&later.renewals_after_fault);
        pairs.all(|(own, other)| *other == *own || *other == *own + distance)
    }

    /// Estimates by how much this run's fault must be shifted or extended to change the order of the
    /// steps, given the behavior after a greater change.
    ///
    /// The first step that is out of order moves with the fault, and the steps that have overtaken it
    /// do not. So the order changes when it reaches one of them.
    pub fn distance_to_change(&self, later: &Behavior) -> Option<Duration> {
        let mut pairs = self.steps.iter().zip(&later.steps);
        let index = pairs.position(|(own, other)| own.kind != other.kind)?;
        let overtaken = self.steps[index];
        let ahead = later.steps[index..].iter().take_while(|step| step.kind != overtaken.kind);
        let middle = index + (ahead.count() - 1) / 2;
        Some(later.steps[middle].at.since(overtaken.at))
    }

    /// Returns the times at which a timer fired or a lease was checked, latest first.
    pub fn deadlines(&self) -> impl Iterator<Item = Time> {
        let is_deadline =
            |step: &&Step| matches!(step.kind, StepKind::LeaseCheck | StepKind::Timer(_));
        self.steps.iter().rev().filter(is_deadline).map(|step| step.at)
    }
}
