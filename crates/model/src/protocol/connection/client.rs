//! The client side of a connection-based lock.
//!
//! A request is resent until a reply arrives. This models TCP retransmission in both directions, so
//! the interval between resends grows over time.

use crate::context::Context;
use crate::counter::counters;
use crate::event::{EventKind, SkipReason};
use crate::event_queue::Timer;
use crate::fact::{AbandonReason, Fact};
use crate::message::{Message, Reply, Request};
use crate::node::{LockValue, Node, ProcessId, ServerId};
use crate::protocol::options::{LockEvent, LockOptions, RenewalDeadline, resend_interval};
use crate::time::{Duration, Time};

/// The maximum retransmission timeout on Linux (`TCP_RTO_MAX`).
const MAX_BACKOFF: Duration = Duration::from_secs(120);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum ConnectionState {
    Closed,
    Reconnecting,
    Locking,
    Holding,
    /// The client considers the lock lost, although the server may still have the connection.
    Lost,
    Unlocking,
    /// The process has exited, and its kernel is closing the connection.
    Closing,
}

/// The state of one process in the connection protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionLock {
    pub process: ProcessId,
    pub options: LockOptions,
    state: ConnectionState,
    /// Whether the client periodically checks that it still holds the lock.
    verifies_periodically: bool,
    /// Whether the server has refused the latest request for the lock.
    is_refused: bool,
    /// When the client entered the current state.
    state_entered_at: Time,
    /// When the connection was opened.
    connected_at: Time,
    /// When the client next sends or resends its request.
    send_at: Option<Time>,
    /// When the outstanding lock check started.
    pending_check_started_at: Option<Time>,
    /// When the last successful lock check started.
    last_verified_at: Option<Time>,
    deadline: RenewalDeadline,
}

counters!(ConnectionLock {
    state_entered_at,
    send_at,
    pending_check_started_at,
    last_verified_at,
    deadline
});

impl ConnectionLock {
    /// Creates a client that has not requested the lock yet.
    pub fn new(process: ProcessId, options: LockOptions) -> ConnectionLock {
        ConnectionLock {
            process,
            options,
            state: ConnectionState::Closed,
            verifies_periodically: options.renews,
            is_refused: false,
            state_entered_at: Time::ZERO,
            connected_at: Time::ZERO,
            send_at: None,
            pending_check_started_at: None,
            last_verified_at: None,
            deadline: RenewalDeadline::default(),
        }
    }

    /// Connects and requests the lock.
    pub fn acquire(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.process.client), EventKind::LockRequested);
        self.connected_at = context.now;
        self.enter_state(ConnectionState::Locking, context.now);
        self.send(context);
    }

    /// Releases the lock.
    pub fn release(&mut self, context: &mut Context) {
        self.enter_state(ConnectionState::Unlocking, context.now);
        self.send(context);
    }

    /// Closes the connection, as the kernel does when the process exits.
    pub fn close(&mut self, context: &mut Context) {
        if self.is_open() {
            self.enter_state(ConnectionState::Closing, context.now);
            self.send(context);
        }
    }

    /// Returns whether the server may still have a connection from this client.
    pub fn is_open(&self) -> bool {
        self.state != ConnectionState::Closed
    }

    /// Returns whether the client expects a reply to its request for the lock.
    pub fn has_open_request(&self) -> bool {
        self.state == ConnectionState::Locking && !self.is_refused
    }

    /// Starts checking the lock periodically, unless the client already does.
    pub fn start_periodic_checks(&mut self, context: &mut Context) {
        if !std::mem::replace(&mut self.verifies_periodically, true) {
            self.enter_holding(context);
        }
    }

    /// Returns whether the open connection keeps the lock alive, as far as the client knows.
    pub fn keeps_lock_alive(&self) -> bool {
        self.state == ConnectionState::Holding
    }

    /// Returns whether a check that started after `at` verified that the client holds the lock.
    pub fn was_verified_since(&self, at: Time) -> bool {
        self.last_verified_at > Some(at)
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        if timer == Timer::RenewDeadline && self.deadline.has_passed(context.now) {
            context.report(Fact::RenewalAbandoned(self.process.client, AbandonReason::Deadline));
            self.enter_state(ConnectionState::Lost, context.now);
            return Some(LockEvent::Lost { assumed: true });
        }
        let send_timer = self.send_timer();
        self.send_at.take_if(|at| timer == send_timer && *at <= context.now)?;
        if self.state == ConnectionState::Locking && !self.options.is_blocking {
            return Some(LockEvent::TryLockFailed(SkipReason::ServiceUnavailable));
        }
        self.send(context);
        None
    }

    /// Handles a message from the server.
    pub fn on_message(&mut self, message: Message, context: &mut Context) -> Option<LockEvent> {
        let Message::Reply { reply, request_sent_at } = message else { return None };
        let now = context.now;
        match (self.state, reply) {
            _ if request_sent_at != self.connected_at => None,
            (ConnectionState::Locking, Reply::Granted(_)) => {
                self.enter_holding(context);
                Some(LockEvent::Acquired { token: None, value: None, until: Time::NEVER })
            }
            (ConnectionState::Locking, Reply::Denied) => {
                self.enter_state(ConnectionState::Closed, now);
                Some(if self.options.is_blocking {
                    LockEvent::Denied { grants: 0, replies: 1, retry_in: Duration::ZERO }
                } else {
                    LockEvent::Skipped(SkipReason::LockDenied)
                })
            }
            (ConnectionState::Locking, Reply::Unavailable) if !self.options.is_blocking => {
                Some(LockEvent::TryLockFailed(SkipReason::ServiceUnavailable))
            }
            (ConnectionState::Locking, Reply::Unavailable) => {
                self.is_refused = true;
                None
            }
            (ConnectionState::Locking, Reply::Lost) => {
                self.enter_state(ConnectionState::Reconnecting, now);
                let backoff = self.options.connection.reconnect.of_library().draw(context.random);
                self.send_after(backoff, context);
                None
            }
            (ConnectionState::Holding, Reply::Renewed { .. }) => {
                self.last_verified_at = Some(self.pending_check_started_at.take()?);
                self.enter_holding(context);
                None
            }
            (ConnectionState::Holding, Reply::Lost) if self.pending_check_started_at.is_some() => {
                self.enter_state(ConnectionState::Lost, now);
                Some(LockEvent::Lost { assumed: false })
            }
            (ConnectionState::Unlocking | ConnectionState::Closing, Reply::Released) => {
                self.enter_state(ConnectionState::Closed, now);
                Some(LockEvent::Released)
            }
            _ => None,
        }
    }

    fn enter_state(&mut self, state: ConnectionState, now: Time) {
        self.state = state;
        self.state_entered_at = now;
        self.send_at = None;
        self.deadline.clear();
    }

    fn enter_holding(&mut self, context: &mut Context) {
        self.enter_state(ConnectionState::Holding, context.now);
        if self.verifies_periodically {
            self.send_after(self.options.renewal_interval, context);
        }
    }

    fn send(&mut self, context: &mut Context) {
        let mut backoff = (context.now.since(self.state_entered_at) / 4).min(MAX_BACKOFF);
        let request = match self.state {
            ConnectionState::Closed | ConnectionState::Lost => return,
            ConnectionState::Reconnecting => return self.acquire(context),
            ConnectionState::Locking => Request::Acquire(LockValue::default()),
            ConnectionState::Holding => {
                backoff = Duration::ZERO;
                self.pending_check_started_at.get_or_insert(context.now);
                self.deadline.start(self.process.client, &self.options, context);
                Request::Renew(LockValue::default())
            }
            ConnectionState::Unlocking => Request::Release(LockValue::default()),
            ConnectionState::Closing => Request::Close,
        };
        self.is_refused = false;
        self.send_after(resend_interval(self.options.max_latency).max(backoff), context);
        let message = Message::Request { request, sent_at: self.connected_at };
        context.send_from(self.process, Node::Server(ServerId::FIRST), message);
    }

    fn send_after(&mut self, delay: Duration, context: &mut Context) {
        self.send_at = Some(context.now + delay);
        context.set_timer(self.process.client, context.now + delay, self.send_timer());
    }

    fn send_timer(&self) -> Timer {
        if self.state == ConnectionState::Closing { Timer::RetryClose } else { Timer::Renew }
    }
}
