//! A client. Its protocol holds the lock, and its workload says what to do with it.

mod faults;
mod lease;
mod work;

use faults::FaultState;

use super::clock::{ClientClock, LeaseDeadline};
use super::context::Context;
use super::event::EventKind;
use super::event_queue::Timer;
use super::message::Message;
use super::node::{ClientId, LockValue, Node, Period, Token, Version};
use super::protocol::LockClient;
use super::setup::{ClientSetup, RenewalPolicy, Setup};
use super::time::{Duration, Time};
use super::workload::{ClientStatus, TaskState, Workload};

/// Something that a client has to react to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Input {
    Message { from: Node, message: Message },
    Timer(Timer),
    HangEnded,
    Shutdown,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    /// Waits for the next period of its scheduled job.
    Idle,
    /// Has not got the lock yet.
    Waiting,
    Reading,
    Working {
        ends_at: Time,
    },
    /// Was stopped during its work, of which this much is left.
    Suspended {
        remaining: Duration,
    },
    /// Has decided to write; a fault may still come between the decision and the write.
    AboutToWrite,
    Writing,
    /// Has stopped, and waits for the answer to its last write before it releases.
    Draining,
    /// Hangs in its work, of which this much is left.
    Hung {
        remaining: Duration,
    },
    /// Keeps the lock until its minimum hold is over.
    AwaitingMinHold,
    Releasing,
    /// Has failed to release the lock, and its library keeps that alive.
    Leaking,
    /// Begins again when its time has come.
    AwaitingRetry {
        at: Time,
    },
    Done,
    Dead,
}

/// What a client knows of the lock it got.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct HeldLock {
    /// When the client heard that it has the lock.
    acquired_at: Time,
    token: Option<Token>,
    value: Option<LockValue>,
    /// Until when the client may rely on the lock: the promise of the service.
    local_deadline: Time,
    local_lease_expired: bool,
    /// The same by the client's own clock.
    clock_deadline: LeaseDeadline,
    /// When it looks at its clock next, if that was set.
    clock_check_at: Option<Time>,
    lost: bool,
}

/// A client and all that it knows.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    id: ClientId,
    /// Its own copy, so that a fault can change how it behaves from then on.
    setup: ClientSetup,
    workload: Workload,
    task: TaskState,
    protocol: LockClient,
    phase: Phase,
    held_lock: Option<HeldLock>,
    clock: ClientClock,
    /// The version of the value that it read.
    read_version: Version,
    fault_state: FaultState,

    /// How often it has decided to write.
    write_count: u32,
}

impl Client {
    /// A client that is about to ask for the lock when its time has come.
    pub fn new(id: ClientId, setup: &Setup, protocol: LockClient, context: &mut Context) -> Client {
        let options = *protocol.options();
        if options.is_blocking {
            context.set_timer(id, setup.clients[id].start, Timer::Acquire);
        }
        Client {
            id,
            setup: ClientSetup { abort: setup.abort_policy(id), ..setup.clients[id] },
            workload: setup.workload,
            task: TaskState::new(setup.workload),
            protocol,
            phase: if options.is_blocking { Phase::Waiting } else { Phase::Idle },
            held_lock: None,
            clock: ClientClock::default(),
            read_version: Version::default(),
            fault_state: FaultState::default(),
            write_count: 0,
        }
    }

    /// Whether the client is done or dead.
    pub fn has_exited(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Dead)
    }

    /// If the client has decided to write and has not done so: which write that is, from 1.
    pub fn pending_write(&self) -> Option<u32> {
        (self.phase == Phase::AboutToWrite).then_some(self.write_count)
    }

    /// What it is doing, as far as the end of the run depends on it.
    pub fn status(&self) -> ClientStatus {
        match self.phase {
            Phase::Idle => ClientStatus::Idle,
            Phase::Waiting | Phase::AwaitingRetry { .. } => ClientStatus::Waiting,
            Phase::Reading
            | Phase::Working { .. }
            | Phase::Suspended { .. }
            | Phase::AboutToWrite
            | Phase::Writing
            | Phase::Draining
            | Phase::AwaitingMinHold => ClientStatus::Working,
            Phase::Hung { .. } | Phase::Leaking => ClientStatus::Hung,
            Phase::Releasing => ClientStatus::Releasing,
            Phase::Done | Phase::Dead => ClientStatus::Exited,
        }
    }

    /// Whether its library still has a valid lease, and renews it.
    pub fn keeps_renewing(&self, now: Time) -> bool {
        self.phase == Phase::Leaking
            || self.setup.renewal != RenewalPolicy::Never
                && self.held_lock.is_some_and(|hold| !hold.lost && hold.local_deadline > now)
    }

    /// Whether it waits for a lock without a queue, and so asks again and again.
    pub fn is_polling(&self) -> bool {
        self.phase == Phase::Waiting
            && self.fault_state.active_pauses == 0
            && self.protocol.polls_forever()
    }

    /// Whether a request for a key is neither answered nor given up, or a connection is still open.
    pub fn awaits_reply(&self) -> bool {
        self.protocol.awaits_reply()
    }

    /// The last period for which it asked for the lock.
    pub fn period(&self) -> Option<Period> {
        self.task.period()
    }

    /// A fault has begun or ended, so a leader has to show again that it is at work.
    pub fn on_fault(&mut self) {
        self.task.on_fault();
    }

    /// Whether the client is awake and works.
    pub fn is_working(&self) -> bool {
        matches!(self.phase, Phase::Working { .. })
    }

    /// Whether a pause has stopped the client in its work or has made something wait.
    pub fn is_delayed_by_pause(&self) -> bool {
        matches!(self.phase, Phase::Suspended { .. }) || !self.fault_state.deferred.is_empty()
    }

    /// A message has come in.
    pub fn receive(&mut self, from: Node, message: Message, context: &mut Context) {
        self.dispatch(Input::Message { from, message }, context);
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) {
        if timer == Timer::LocalLeaseExpiry && !self.record_local_lease_expiry(context) {
            return;
        }
        self.dispatch(Input::Timer(timer), context);
    }

    fn dispatch(&mut self, input: Input, context: &mut Context) {
        if self.has_exited() {
            self.handle_after_exit(input, context);
        } else if self.fault_state.active_pauses > 0 {
            self.fault_state.deferred.push(input);
        } else {
            self.handle(input, context);
        }
    }

    fn handle(&mut self, input: Input, context: &mut Context) {
        match input {
            Input::HangEnded => self.recover_from_hang(context),
            Input::Shutdown => self.shut_down(context),
            Input::Timer(Timer::JobDue(period)) => self.on_job_due(period, context),
            // Timers and answers of the last period may be left.
            Input::Timer(_) | Input::Message { .. } if self.phase == Phase::Idle => {}
            Input::Timer(Timer::MinHoldElapsed) => {
                if self.phase == Phase::AwaitingMinHold {
                    self.release(context);
                }
            }
            Input::Timer(Timer::WorkDone) => {
                if self.phase == (Phase::Working { ends_at: context.now }) {
                    self.finish_work(context);
                }
            }
            Input::Timer(Timer::SendWrite) => {
                if self.phase == Phase::AboutToWrite {
                    self.send_write(context);
                }
            }
            Input::Timer(Timer::LocalLeaseExpiry) => self.abort_if_lease_expired(context),
            Input::Timer(Timer::AdjustedLeaseExpiry) => {
                let hold = self.held_lock.as_mut();
                let is_due =
                    |hold: &&mut HeldLock| hold.clock_check_at.is_some_and(|at| at <= context.now);
                if let Some(hold) = hold.filter(is_due) {
                    hold.clock_check_at = None;
                    self.abort_if_lease_expired(context);
                }
            }
            // A client can read as often as it likes. But a second write might replace what others
            // have written since the first.
            Input::Timer(Timer::StorageTimeout) => {
                if self.phase == Phase::Reading {
                    self.read(context);
                } else {
                    self.on_write_reply(None, context);
                }
            }
            Input::Timer(Timer::Acquire) if self.phase == Phase::Waiting => {
                self.protocol.acquire(context);
            }
            // Other timers of this kind may be left from before.
            Input::Timer(Timer::Acquire) if matches!(self.phase, Phase::AwaitingRetry { at } if at <= context.now) =>
            {
                self.phase = Phase::Waiting;
                self.protocol.acquire(context);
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
            Input::Message { message: Message::ReadReply { attempt, value, version }, .. }
                if self.phase == Phase::Reading && attempt == context.attempts[self.id.index()] =>
            {
                self.read_version = version;
                context.emit(Node::Client(self.id), EventKind::Read { value, version });
                self.start_full_work(context);
            }
            Input::Message { message: Message::WriteReply { accepted }, .. } => {
                self.on_write_reply(Some(accepted), context);
            }
            Input::Message { .. } => {}
        }
    }
}
