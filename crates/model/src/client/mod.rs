//! A client. Its protocol holds the lock, and its workload says what to do with it.

mod faults;
mod lease;
mod work;

use faults::Condition;

use super::clock::{ClientClock, LeaseEnd};
use super::context::Context;
use super::event::EventKind;
use super::event_queue::Timer;
use super::message::Message;
use super::node::{ClientId, LockValue, Node, Period, Token, Version};
use super::protocol::LockClient;
use super::setup::{ClientSetup, RenewalPolicy, Setup};
use super::time::{Duration, Time};
use super::workload::{Occupation, Task, Workload};

/// Something that a client has to react to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Input {
    Message { from: Node, message: Message },
    Timer(Timer),
    HangOver,
    Stop,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    /// Waits for the next period of its scheduled job.
    Idle,
    /// Has not got the lock yet.
    Waiting,
    Reading,
    Working {
        ends: Time,
    },
    /// Was stopped during its work, of which this much is left.
    Suspended {
        left: Duration,
    },
    /// Has decided to write; a fault may still come between the decision and the write.
    AboutToWrite,
    Writing,
    /// Has stopped, and waits for the answer to its last write before it releases.
    Draining,
    /// Hangs in its work, of which this much is left.
    Hung {
        left: Duration,
    },
    /// Keeps the lock until its minimum hold is over.
    Lingering,
    Releasing,
    /// Has failed to release the lock, and its library keeps that alive.
    Leaking,
    /// Begins again when its time has come.
    StartingOver {
        at: Time,
    },
    Done,
    Dead,
}

/// What a client knows of the lock it got.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Hold {
    /// When the client heard that it has the lock.
    since: Time,
    token: Option<Token>,
    value: Option<LockValue>,
    /// Until when the client may rely on the lock: the promise of the service.
    until: Time,
    promise_over: bool,
    /// The same by the client's own clock.
    end: LeaseEnd,
    /// When it looks at its clock next, if that was set.
    look_at: Option<Time>,
    lost: bool,
}

/// A client and all that it knows.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    id: ClientId,
    /// Its own copy, so that a fault can change how it behaves from then on.
    setup: ClientSetup,
    workload: Workload,
    task: Task,
    protocol: LockClient,
    phase: Phase,
    hold: Option<Hold>,
    clock: ClientClock,
    /// The version of the value that it read.
    base: Version,
    condition: Condition,

    /// How often it has decided to write.
    writes: u32,
}

impl Client {
    /// A client that is about to ask for the lock when its time has come.
    pub fn new(id: ClientId, setup: &Setup, protocol: LockClient, context: &mut Context) -> Client {
        let options = *protocol.options();
        if options.waits {
            context.set_timer(id, setup.clients[id].start, Timer::Ask);
        }
        Client {
            id,
            setup: ClientSetup { abort: setup.abort_policy(id), ..setup.clients[id] },
            workload: setup.workload,
            task: Task::new(setup.workload),
            protocol,
            phase: if options.waits { Phase::Waiting } else { Phase::Idle },
            hold: None,
            clock: ClientClock::default(),
            base: Version::default(),
            condition: Condition::default(),
            writes: 0,
        }
    }

    /// Whether the client is done or dead.
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Dead)
    }

    /// If the client has decided to write and has not done so: which write that is, from 1.
    pub fn pending_write(&self) -> Option<u32> {
        (self.phase == Phase::AboutToWrite).then_some(self.writes)
    }

    /// What it is doing, as far as the end of the run depends on it.
    pub fn occupation(&self) -> Occupation {
        match self.phase {
            Phase::Idle => Occupation::Idle,
            Phase::Waiting | Phase::StartingOver { .. } => Occupation::Waiting,
            Phase::Reading
            | Phase::Working { .. }
            | Phase::Suspended { .. }
            | Phase::AboutToWrite
            | Phase::Writing
            | Phase::Draining
            | Phase::Lingering => Occupation::Working,
            Phase::Hung { .. } | Phase::Leaking => Occupation::Hung,
            Phase::Releasing => Occupation::Releasing,
            Phase::Done | Phase::Dead => Occupation::Over,
        }
    }

    /// Whether its library still has a valid lease, and renews it.
    pub fn keeps_renewing(&self, now: Time) -> bool {
        self.phase == Phase::Leaking
            || self.setup.renewal != RenewalPolicy::Never
                && self.hold.is_some_and(|hold| !hold.lost && hold.until > now)
    }

    /// Whether it waits for a lock without a queue, and so asks again and again.
    pub fn polls(&self) -> bool {
        self.phase == Phase::Waiting && self.condition.pauses == 0 && self.protocol.polls()
    }

    /// Whether a request for a key is neither answered nor given up, or a connection is still open.
    pub fn awaits_answer(&self) -> bool {
        self.protocol.awaits_answer()
    }

    /// The last period for which it asked for the lock.
    pub fn period(&self) -> Option<Period> {
        self.task.period()
    }

    /// A fault has begun or ended, so a leader has to show again that it is at work.
    pub fn note_fault(&mut self) {
        self.task.note_fault();
    }

    /// Whether the client is awake and works.
    pub fn is_in_its_work(&self) -> bool {
        matches!(self.phase, Phase::Working { .. })
    }

    /// Whether a pause has stopped the client in its work or has made something wait.
    pub fn is_held_back(&self) -> bool {
        matches!(self.phase, Phase::Suspended { .. }) || !self.condition.deferred.is_empty()
    }

    /// A message has come in.
    pub fn receive(&mut self, from: Node, message: Message, context: &mut Context) {
        self.take(Input::Message { from, message }, context);
    }

    /// A timer has fired.
    pub fn wake_for(&mut self, timer: Timer, context: &mut Context) {
        if timer == Timer::PromiseOver && !self.note_end_of_promise(context) {
            return;
        }
        self.take(Input::Timer(timer), context);
    }

    fn take(&mut self, input: Input, context: &mut Context) {
        if self.is_over() {
            self.after_exit(input, context);
        } else if self.condition.pauses > 0 {
            self.condition.deferred.push(input);
        } else {
            self.handle(input, context);
        }
    }

    fn handle(&mut self, input: Input, context: &mut Context) {
        match input {
            Input::HangOver => self.recover(context),
            Input::Stop => self.shut_down(context),
            Input::Timer(Timer::Due(period)) => self.on_due(period, context),
            // Timers and answers of the last period may be left.
            Input::Timer(_) | Input::Message { .. } if self.phase == Phase::Idle => {}
            Input::Timer(Timer::HoldOver) => {
                if self.phase == Phase::Lingering {
                    self.release(context);
                }
            }
            Input::Timer(Timer::WorkDone) => {
                if self.phase == (Phase::Working { ends: context.now }) {
                    self.finish_work(context);
                }
            }
            Input::Timer(Timer::SendWrite) => {
                if self.phase == Phase::AboutToWrite {
                    self.send_write(context);
                }
            }
            Input::Timer(Timer::PromiseOver) => self.stop_if_lease_over(context),
            Input::Timer(Timer::LeaseOver) => {
                let hold = self.hold.as_mut();
                let is_due = |hold: &&mut Hold| hold.look_at.is_some_and(|at| at <= context.now);
                if let Some(hold) = hold.filter(is_due) {
                    hold.look_at = None;
                    self.stop_if_lease_over(context);
                }
            }
            // A client can read as often as it likes. But a second write might replace what others
            // have written since the first.
            Input::Timer(Timer::Unanswered) => {
                if self.phase == Phase::Reading {
                    self.read(context);
                } else {
                    self.on_write_answer(None, context);
                }
            }
            Input::Timer(Timer::Ask) if self.phase == Phase::Waiting => {
                self.protocol.ask(context);
            }
            // Other timers of this kind may be left from before.
            Input::Timer(Timer::Ask) if matches!(self.phase, Phase::StartingOver { at } if at <= context.now) =>
            {
                self.phase = Phase::Waiting;
                self.protocol.ask(context);
            }
            Input::Timer(timer) => {
                let lock_event = self.protocol.on_timer(timer, context);
                self.on_lock_event(lock_event, context);
            }
            Input::Message { from: Node::Server(server), message } => {
                let lock_event = self.protocol.on_message(server, message, &self.clock, context);
                self.on_lock_event(lock_event, context);
            }
            // A client that gave up meanwhile has no use for the answer, even in its next attempt.
            Input::Message { message: Message::Value { attempt, value, version }, .. }
                if self.phase == Phase::Reading && attempt == context.attempts[self.id.index()] =>
            {
                self.base = version;
                context.emit(Node::Client(self.id), EventKind::Read { value, version });
                self.work_in_full(context);
            }
            Input::Message { message: Message::WriteAnswer { accepted }, .. } => {
                self.on_write_answer(Some(accepted), context);
            }
            Input::Message { .. } => {}
        }
    }
}
