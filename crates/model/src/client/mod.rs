//! A simulated client. Its protocol manages the lock, and its workload decides how to use it.

mod faults;
mod lease;
mod restart;
mod schedule;
mod work;

use faults::FaultState;
use schedule::Scheduler;

use super::activity::Activity;
use super::clock::{ClientClock, LeaseDeadline};
use super::context::Context;
use super::event::EventKind;
use super::event_queue::Timer;
use super::fact::Effect;
use super::fault::Anchor;
use super::message::Message;
use super::node::{ClientId, LockValue, Node, Period, Token, Version};
use super::protocol::{ConnectionLock, LockClient};
use super::setup::{ClientSetup, RenewalPolicy, Setup};
use super::storage::StorageCheck;
use super::time::{Duration, Time};
use super::workload::{ClientStatus, TaskState, Workload};
use crate::counter::counters;

/// An input that a client must handle.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Input {
    Message {
        from: Node,
        message: Message,
    },
    Timer(Timer),
    HangEnded,
    /// A signal to shut down, with the time after which the client restarts, if it does.
    Shutdown(Option<Duration>),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    /// Waiting for the job's next scheduled run.
    Idle,
    /// Waiting to acquire the lock.
    Waiting,
    Reading,
    Working {
        ends_at: Time,
    },
    /// Paused during work, with `remaining` work left.
    Suspended {
        remaining: Duration,
    },
    /// The client has decided on its next action. A fault can still occur before it takes it.
    AboutTo(Action),
    Writing,
    /// Stopping, and waiting for the reply to the last write before releasing the lock.
    Draining,
    /// Hung during work, with `remaining` work left.
    Hung {
        remaining: Duration,
    },
    /// Holding the lock until the minimum hold time has elapsed.
    AwaitingMinHold,
    Releasing,
    /// The release failed, and the library is keeping the lock alive.
    Leaking,
    /// Waiting until `at` to retry.
    AwaitingRetry {
        at: Time,
    },
    Done,
    Dead,
}

counters!(Phase { Phase::Working { ends_at } => ends_at });

/// An action of the critical section that a fault can precede.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Action {
    Read,
    /// Check the lease if the client does so, and decide whether to write.
    Check,
    Write,
    Release,
}

/// A client's local view of the lock that it acquired.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct HeldLock {
    /// When the client received the grant.
    acquired_at: Time,
    token: Option<Token>,
    value: Option<LockValue>,
    /// The time until which the client may rely on the lock, in simulation time.
    local_deadline: Time,
    local_lease_expired: bool,
    /// The local lease deadline as measured by the client's own clock.
    clock_deadline: LeaseDeadline,
    /// When the client next checks its clock, if the clock has been adjusted.
    clock_check_at: Option<Time>,
    lost: bool,
    /// Whether a renewal has ended the minimum hold time.
    has_ended_min_hold: bool,
}

counters!(HeldLock { local_deadline, clock_deadline, clock_check_at });

/// The complete state of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    id: ClientId,
    /// A private copy of the client's setup, so that a fault can change its behavior mid-run.
    setup: ClientSetup,
    workload: Workload,
    storage_check: StorageCheck,
    task: TaskState,
    scheduler: Scheduler,
    protocol: LockClient,
    phase: Phase,
    held_lock: Option<HeldLock>,
    clock: ClientClock,
    /// The version of the value that the client last read.
    read_version: Version,
    fault_state: FaultState,
    /// The connections of earlier processes that the server may still consider open.
    closing_connections: Vec<ConnectionLock>,

    /// How many times the client has decided to write.
    write_count: u64,
}

counters!(Client { protocol, phase, held_lock, read_version, write_count });

impl Client {
    /// Creates a client. If it uses a blocking lock, it requests the lock at its start time.
    pub fn new(id: ClientId, setup: &Setup, protocol: LockClient, context: &mut Context) -> Client {
        let options = *protocol.options();
        if options.is_blocking {
            context.set_timer(id, setup.clients[id].start, Timer::Acquire);
        }
        Client {
            id,
            setup: ClientSetup { abort: setup.abort_policy(id), ..setup.clients[id] },
            workload: setup.workload,
            storage_check: setup.check,
            task: TaskState::new(setup.workload),
            scheduler: Scheduler::new(setup.clients[id].start),
            protocol,
            phase: if options.is_blocking { Phase::Waiting } else { Phase::Idle },
            held_lock: None,
            clock: ClientClock::default(),
            read_version: Version::default(),
            fault_state: FaultState::default(),
            closing_connections: Vec::new(),
            write_count: 0,
        }
    }

    /// Returns whether the client has finished or died.
    pub fn has_exited(&self) -> bool {
        matches!(self.phase, Phase::Done | Phase::Dead)
    }

    /// Returns the 1-based number of the write that the client is about to send, if any.
    pub fn pending_write(&self) -> Option<u64> {
        match self.phase {
            Phase::AboutTo(Action::Write) => Some(self.write_count),
            _ => None,
        }
    }

    /// Returns the client's status, which is used to decide when the run ends.
    pub fn status(&self) -> ClientStatus {
        match self.phase {
            Phase::Idle => ClientStatus::Idle,
            Phase::Waiting | Phase::AwaitingRetry { .. } => ClientStatus::Waiting,
            Phase::Reading
            | Phase::Working { .. }
            | Phase::Suspended { .. }
            | Phase::AboutTo(_)
            | Phase::Writing
            | Phase::Draining
            | Phase::AwaitingMinHold => ClientStatus::Working,
            Phase::Hung { .. } | Phase::Leaking => ClientStatus::Hung,
            Phase::Releasing => ClientStatus::Releasing,
            Phase::Done | Phase::Dead if self.fault_state.awaits_restart => {
                ClientStatus::Restarting
            }
            Phase::Done | Phase::Dead => ClientStatus::Exited,
        }
    }

    /// Returns what the client does and the effect that makes it do so, or `None` if it waits for
    /// the lock. Only the world knows what blocks a waiter.
    pub fn activity(&self, now: Time) -> Option<(Activity, Option<Effect>)> {
        Some(match self.phase {
            Phase::Waiting if now < self.setup.start => (Activity::Idle, None),
            Phase::Waiting | Phase::AwaitingRetry { .. } => return None,
            Phase::Done => (Activity::Idle, None),
            Phase::Dead => (Activity::Dead, Some(Effect::Exit(self.id))),
            Phase::Suspended { .. } => (Activity::Paused, Some(Effect::Pause(self.id))),
            _ if self.is_paused() => (Activity::Paused, Some(Effect::Pause(self.id))),
            Phase::Idle => (Activity::Idle, None),
            Phase::Reading => (Activity::Reading, None),
            Phase::Working { .. } | Phase::AboutTo(_) => (Activity::Working, None),
            Phase::Writing | Phase::Draining => (Activity::Writing, None),
            Phase::Hung { .. } => (Activity::Hung, Some(Effect::Hang(self.id))),
            Phase::AwaitingMinHold => (Activity::DeferringRelease, None),
            Phase::Releasing => (Activity::Releasing, None),
            Phase::Leaking => (Activity::Leaking, Some(Effect::Leak(self.id))),
        })
    }

    /// Returns whether the client's process is paused.
    pub fn is_paused(&self) -> bool {
        self.fault_state.active_pauses > 0
    }

    /// Returns whether the client expects a reply to its latest request for the lock.
    pub fn has_open_request(&self) -> bool {
        self.phase == Phase::Waiting && self.protocol.has_open_request()
    }

    /// Returns the client's side of the lock protocol.
    pub fn lock(&self) -> &LockClient {
        &self.protocol
    }

    /// Returns the clock of the client's host.
    pub fn clock(&self) -> &ClientClock {
        &self.clock
    }

    /// Returns whether the client's library still has a valid lease and is renewing it.
    pub fn keeps_renewing(&self, now: Time) -> bool {
        self.phase == Phase::Leaking
            || self.setup.renewal != RenewalPolicy::Never
                && self.held_lock.is_some_and(|lock| !lock.lost && lock.local_deadline > now)
    }

    /// Returns whether the client still sends renewals, even if its local lease has expired.
    pub fn sends_renewals(&self) -> bool {
        self.setup.renewal != RenewalPolicy::Never && self.held_lock.is_some_and(|lock| !lock.lost)
    }

    /// Returns whether the client is polling for the lock with no limit on attempts.
    pub fn is_polling(&self) -> bool {
        self.phase == Phase::Waiting && !self.is_paused() && self.protocol.polls_forever()
    }

    /// Returns whether the client is waiting for a reply from a key-based service, or still has a
    /// connection open to a connection-based service.
    pub fn awaits_reply(&self) -> bool {
        self.protocol.awaits_reply()
    }

    /// Returns whether the client still waits for `message`, or for the reply to it.
    pub fn awaits(&self, message: &Message, now: Time) -> bool {
        !self.has_exited() && self.protocol.awaits(message, now)
    }

    /// Returns the last scheduled run for which the client requested the lock.
    pub fn period(&self) -> Option<Period> {
        self.task.period()
    }

    /// Notifies the client that a fault has started or ended. A leader must then write again before
    /// it counts as stable.
    pub fn on_fault(&mut self) {
        self.task.on_fault();
    }

    /// Returns whether the client is working, and neither paused nor hung.
    pub fn is_working(&self) -> bool {
        matches!(self.phase, Phase::Working { .. })
    }

    /// Returns whether a pause has interrupted the client's work or deferred an input.
    pub fn is_delayed_by_pause(&self) -> bool {
        matches!(self.phase, Phase::Suspended { .. }) || !self.fault_state.deferred.is_empty()
    }

    /// Handles an incoming message.
    pub fn receive(&mut self, from: Node, message: Message, context: &mut Context) {
        self.dispatch(Input::Message { from, message }, context);
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) {
        if timer == Timer::LocalLeaseExpiry && !self.record_local_lease_expiry(context) {
            return;
        }
        // The kernel is not affected by a pause of the new process.
        if timer == Timer::RetryClose {
            self.retry_closing(context);
            if !self.has_exited() {
                return;
            }
        }
        self.dispatch(Input::Timer(timer), context);
    }

    fn dispatch(&mut self, input: Input, context: &mut Context) {
        if self.has_exited() {
            self.handle_after_exit(input, context);
        } else if self.is_paused() {
            self.defer(input, context);
        } else {
            self.handle(input, context);
        }
    }

    fn handle(&mut self, input: Input, context: &mut Context) {
        match input {
            Input::HangEnded => self.recover_from_hang(context),
            Input::Shutdown(downtime) => self.on_shutdown_signal(downtime, context),
            Input::Timer(Timer::Shutdown(downtime)) => self.shut_down(downtime, context),
            Input::Timer(Timer::JobDue(period)) => self.on_job_due(period, context),
            // Ignore timers and replies left over from the previous scheduled run.
            Input::Timer(_) | Input::Message { .. } if self.phase == Phase::Idle => {}
            Input::Timer(Timer::MinHoldElapsed) => {
                if self.phase == Phase::AwaitingMinHold {
                    self.release(context);
                }
            }
            Input::Timer(Timer::WorkDone) => {
                if self.phase == (Phase::Working { ends_at: context.now }) {
                    self.reach(Anchor::WorkDone, Action::Check, context);
                }
            }
            Input::Timer(Timer::Proceed) => {
                if let Phase::AboutTo(action) = self.phase {
                    self.perform(action, context);
                }
            }
            Input::Timer(Timer::LocalLeaseExpiry) => self.abort_if_lease_expired(context),
            Input::Timer(Timer::Notify(notification)) => {
                self.on_notification(notification, context)
            }
            Input::Timer(Timer::AdjustedLeaseExpiry) => {
                let lock = self.held_lock.as_mut();
                let is_due =
                    |lock: &&mut HeldLock| lock.clock_check_at.is_some_and(|at| at <= context.now);
                if let Some(lock) = lock.filter(is_due) {
                    lock.clock_check_at = None;
                    self.abort_if_lease_expired(context);
                }
            }
            // A read is safe to retry, but a second write could overwrite what other clients have
            // written since the first.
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
            // Check the time, because stale `Acquire` timers may still fire.
            Input::Timer(Timer::Acquire) if matches!(self.phase, Phase::AwaitingRetry { at } if at <= context.now) =>
            {
                self.phase = Phase::Waiting;
                self.protocol.acquire(context);
            }
            Input::Timer(timer) => {
                let lock_event = self.protocol.on_timer(timer, &self.clock, context);
                self.on_lock_event(lock_event, context);
            }
            Input::Message { from: Node::Server(server), message } => {
                let lock_event = self.protocol.on_message(server, message, &self.clock, context);
                self.on_lock_event(lock_event, context);
            }
            // Ignore the reply if the client has aborted since it sent the read, even if it is now
            // reading again.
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
