//! The client's side of a lock that lives as long as its connection.
//!
//! A request is repeated until it is answered. That stands for the retransmissions of TCP, in both
//! directions, so the repeats become rarer with time.

use crate::context::Context;
use crate::event::{EventKind, Skip};
use crate::event_queue::Timer;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, ServerId};
use crate::protocol::options::{LockEvent, LockOptions, RenewDeadline, answer_timeout};
use crate::time::{Duration, Time};

/// The longest time between two retransmissions on Linux (`TCP_RTO_MAX`).
const LONGEST_BACKOFF: Duration = Duration::from_secs(120);
/// How long a waiter whose session has ended takes to connect again.
const RECONNECT: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Stage {
    Closed,
    Reconnecting,
    Locking,
    Holding,
    /// Thinks that the lock is lost. The server may still have the connection.
    Lost,
    Unlocking,
    /// The process has ended.
    Closing,
}

/// The protocol of one client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionLock {
    pub id: ClientId,
    pub options: LockOptions,
    stage: Stage,
    /// Whether it checks now and then that it still has the lock.
    checks: bool,
    /// When the stage began.
    since: Time,
    /// When the connection was opened.
    opened: Time,
    /// When the request of the stage is sent next.
    send_at: Option<Time>,
    /// When a leader began the check that is not answered yet.
    checking: Option<Time>,
    /// When it began the last check that succeeded.
    checked: Option<Time>,
    deadline: RenewDeadline,
}

impl ConnectionLock {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, options: LockOptions) -> ConnectionLock {
        ConnectionLock {
            id,
            options,
            stage: Stage::Closed,
            checks: options.renews,
            since: Time::ZERO,
            opened: Time::ZERO,
            send_at: None,
            checking: None,
            checked: None,
            deadline: RenewDeadline::default(),
        }
    }

    /// Connects, and asks for the lock.
    pub fn ask(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::Asked);
        self.opened = context.now;
        self.enter(Stage::Locking, context.now);
        self.send(context);
    }

    /// Gives the lock back.
    pub fn release(&mut self, context: &mut Context) {
        self.enter(Stage::Unlocking, context.now);
        self.send(context);
    }

    /// The process has ended.
    pub fn close(&mut self, context: &mut Context) {
        if self.is_open() {
            self.enter(Stage::Closing, context.now);
            self.send(context);
        }
    }

    /// Whether the server may still have a connection of this client.
    pub fn is_open(&self) -> bool {
        self.stage != Stage::Closed
    }

    /// Begins to check the lock, if it has not done so.
    pub fn keep_checking(&mut self, context: &mut Context) {
        if !std::mem::replace(&mut self.checks, true) {
            self.hold(context);
        }
    }

    /// Whether the lock stays with its connection, as far as it knows.
    pub fn keeps_lock(&self) -> bool {
        self.stage == Stage::Holding
    }

    /// Whether a check that began after `at` has found the lock in place.
    pub fn was_checked_since(&self, at: Time) -> bool {
        self.checked > Some(at)
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        if timer == Timer::Deadline && self.deadline.has_passed(context.now) {
            self.enter(Stage::Lost, context.now);
            return Some(LockEvent::Lost { assumed: true });
        }
        self.send_at.take_if(|at| timer == Timer::Renew && *at <= context.now)?;
        if self.stage == Stage::Locking && !self.options.waits {
            return Some(LockEvent::Declined(Skip::Unanswered));
        }
        self.send(context);
        None
    }

    /// Handles what the server says.
    pub fn on_message(&mut self, message: Message, context: &mut Context) -> Option<LockEvent> {
        let Message::Reply { reply, asked } = message else { return None };
        let now = context.now;
        match (self.stage, reply) {
            _ if asked != self.opened => None,
            (Stage::Locking, Reply::Granted(_)) => {
                self.hold(context);
                Some(LockEvent::Acquired { token: None, value: None, until: Time::NEVER })
            }
            (Stage::Locking, Reply::Refused) => {
                self.enter(Stage::Closed, now);
                Some(LockEvent::Refused { won: 0, answered: 1, retry_in: Duration::ZERO })
            }
            (Stage::Locking, Reply::Unavailable) if !self.options.waits => {
                Some(LockEvent::Declined(Skip::Unanswered))
            }
            (Stage::Locking, Reply::Lost) => {
                self.enter(Stage::Reconnecting, now);
                self.send_after(RECONNECT, context);
                None
            }
            (Stage::Holding, Reply::Renewed { .. }) => {
                self.checked = Some(self.checking.take()?);
                self.hold(context);
                None
            }
            (Stage::Holding, Reply::Lost) if self.checking.is_some() => {
                self.enter(Stage::Lost, now);
                Some(LockEvent::Lost { assumed: false })
            }
            (Stage::Unlocking | Stage::Closing, Reply::Released) => {
                self.enter(Stage::Closed, now);
                Some(LockEvent::Released)
            }
            _ => None,
        }
    }

    fn enter(&mut self, stage: Stage, now: Time) {
        (self.stage, self.since, self.send_at) = (stage, now, None);
        self.deadline.clear();
    }

    fn hold(&mut self, context: &mut Context) {
        self.enter(Stage::Holding, context.now);
        if self.checks {
            self.send_after(self.options.interval, context);
        }
    }

    fn send(&mut self, context: &mut Context) {
        let mut backoff = (context.now.since(self.since) / 4).min(LONGEST_BACKOFF);
        let request = match self.stage {
            Stage::Closed | Stage::Lost => return,
            Stage::Reconnecting => return self.ask(context),
            Stage::Locking => Request::Acquire(LockValue::default()),
            Stage::Holding => {
                backoff = Duration::ZERO;
                self.checking.get_or_insert(context.now);
                self.deadline.start(self.id, &self.options, context);
                Request::Renew(LockValue::default())
            }
            Stage::Unlocking => Request::Release(LockValue::default()),
            Stage::Closing => Request::Close,
        };
        self.send_after(answer_timeout(self.options.longest_trip).max(backoff), context);
        let message = Message::Request { request, asked: self.opened };
        context.send(Node::Client(self.id), Node::Server(ServerId::FIRST), message);
    }

    fn send_after(&mut self, wait: Duration, context: &mut Context) {
        self.send_at = Some(context.now + wait);
        context.set_timer(self.id, context.now + wait, Timer::Renew);
    }
}
