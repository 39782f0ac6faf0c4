//! The client's side of the protocol with the lock service, whichever it is.

use super::connection::ConnectionLock;
use super::keys::KeyLock;
use super::record::RecordLock;
use super::sessions::SessionLock;
use crate::sim::clock::ClientClock;
use crate::sim::context::Context;
use crate::sim::event::Skip;
use crate::sim::event_queue::Timer;
use crate::sim::message::Message;
use crate::sim::node::{ClientId, LockValue, ServerId, Token};
use crate::sim::scenario::Job;
use crate::sim::service::Protocol;
use crate::sim::setup::Setup;
use crate::sim::time::{Duration, Time};

/// What the protocol with the lock service has found out.
pub enum LockEvent {
    Acquired {
        token: Option<Token>,
        value: Option<LockValue>,
        until: Time,
    },
    Extended {
        until: Time,
    },
    Refused {
        won: u8,
        answered: u8,
        retry_in: Duration,
    },
    /// The library has lost touch with the service.
    InDoubt,
    /// The lock that the client held is lost.
    Lost {
        assumed: bool,
    },
    /// The session ended while the client was waiting.
    SessionEnded,
    /// The only try has failed, and may have left a session that has to be closed.
    Declined(Skip),
    Released,
}

/// The client's side of the protocol with the lock service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockClient {
    Sessions(SessionLock),
    Keys(KeyLock),
    Record(RecordLock),
    Connection(ConnectionLock),
}

impl LockClient {
    /// The protocol of a client that has not asked yet.
    pub fn new(id: ClientId, job: Job, setup: &Setup) -> LockClient {
        match setup.params().profile().protocol {
            Protocol::Sessions(rules) => {
                LockClient::Sessions(SessionLock::new(id, job, rules, setup))
            }
            Protocol::Keys(rules) => LockClient::Keys(KeyLock::new(id, job, rules, setup)),
            Protocol::Record(rules) => LockClient::Record(RecordLock::new(id, job, rules)),
            Protocol::Connection(rules) => {
                LockClient::Connection(ConnectionLock::new(id, job, rules))
            }
        }
    }

    /// Asks for the lock, or whether the client's turn has come.
    pub fn ask(&mut self, context: &mut Context) {
        match self {
            LockClient::Sessions(lock) => lock.ask(context),
            LockClient::Keys(lock) => lock.ask(context),
            LockClient::Record(lock) => lock.ask(context),
            LockClient::Connection(lock) => lock.ask(context),
        }
    }

    /// Gives the lock back.
    pub fn release(&mut self, context: &mut Context) {
        match self {
            LockClient::Sessions(lock) => lock.release(context),
            LockClient::Keys(lock) => lock.release(context),
            LockClient::Record(lock) => lock.release(context),
            LockClient::Connection(lock) => lock.release(context),
        }
    }

    /// Sends no more renewals.
    pub fn stop_renewing(&mut self) {
        match self {
            LockClient::Sessions(lock) => lock.stop_renewing(),
            LockClient::Keys(lock) => lock.stop_renewing(),
            LockClient::Record(lock) => lock.stop_renewing(),
            LockClient::Connection(_) => {}
        }
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, context: &mut Context) -> Option<LockEvent> {
        match self {
            LockClient::Sessions(lock) => lock.on_timer(timer, context),
            LockClient::Keys(lock) => lock.on_timer(timer, context),
            LockClient::Record(lock) => lock.on_timer(timer, context),
            LockClient::Connection(lock) => lock.on_timer(timer, context),
        }
    }

    /// Handles what a lock server says.
    pub fn on_message(
        &mut self,
        from: ServerId,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self {
            LockClient::Sessions(lock) => lock.on_message(message, context),
            LockClient::Keys(lock) => lock.on_message(from, message, context),
            LockClient::Record(lock) => lock.on_message(message, clock, context),
            LockClient::Connection(lock) => lock.on_message(message, context),
        }
    }
}

/// When a holder whose renewals get no answer gives up, if the link sets a `deadline`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct RenewDeadline(Option<Time>);

impl RenewDeadline {
    /// A renewal is sent. Its repetitions do not move the deadline.
    pub fn start(&mut self, client: ClientId, context: &mut Context) {
        if let Some(deadline) = context.setup.params().deadline {
            self.start_with(client, deadline, context);
        }
    }

    /// The same for a library that always has a deadline.
    pub fn start_with(&mut self, client: ClientId, deadline: Duration, context: &mut Context) {
        if self.0.is_none() {
            self.set(client, context.now + deadline, context);
        }
    }

    /// The holder gives up at `at`, unless a renewal succeeds before.
    pub fn set(&mut self, client: ClientId, at: Time, context: &mut Context) {
        self.0 = Some(at);
        context.set_timer(client, at, Timer::Deadline);
    }

    /// A renewal has succeeded, or none is needed any more.
    pub fn clear(&mut self) {
        self.0 = None;
    }

    /// Whether it is time to give up.
    pub fn has_passed(self, now: Time) -> bool {
        self.0.is_some_and(|at| at <= now)
    }
}
