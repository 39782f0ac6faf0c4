//! The client's side of the protocol with the lock service, whichever it is.

use super::connection::client::ConnectionLock;
use super::keys::client::KeyLock;
use super::options::{LockEvent, LockOptions};
use super::record::client::RecordLock;
use super::rules::Protocol;
use super::sessions::client::SessionLock;
use crate::clock::ClientClock;
use crate::context::Context;
use crate::event_queue::Timer;
use crate::message::Message;
use crate::node::{ClientId, Period, ServerId};
use crate::time::Time;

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
    pub fn new(id: ClientId, protocol: Protocol, servers: u8, options: LockOptions) -> LockClient {
        match protocol {
            Protocol::Sessions(rules) => LockClient::Sessions(SessionLock::new(id, rules, options)),
            Protocol::Keys(rules) => LockClient::Keys(KeyLock::new(id, rules, servers, options)),
            Protocol::Record(rules) => LockClient::Record(RecordLock::new(id, rules, options)),
            Protocol::Connection(_) => LockClient::Connection(ConnectionLock::new(id, options)),
        }
    }

    /// How the program uses the lock.
    pub fn options(&self) -> &LockOptions {
        match self {
            LockClient::Sessions(lock) => &lock.options,
            LockClient::Keys(lock) => &lock.options,
            LockClient::Record(lock) => &lock.options,
            LockClient::Connection(lock) => &lock.options,
        }
    }

    /// Begins another attempt, with a session or a lock value of its own.
    pub fn begin_attempt(&mut self) {
        match self {
            LockClient::Sessions(lock) => {
                *lock = SessionLock::new(lock.id, lock.rules, lock.options)
            }
            LockClient::Keys(lock) => {
                *lock = KeyLock::new(lock.id, lock.rules, lock.servers, lock.options)
            }
            // A client that tries only once has to remember what it has seen at its last try.
            LockClient::Record(lock) if !lock.options.is_blocking => {}
            LockClient::Record(lock) => *lock = RecordLock::new(lock.id, lock.rules, lock.options),
            LockClient::Connection(lock) => *lock = ConnectionLock::new(lock.id, lock.options),
        }
    }

    /// Whether a waiter asks for ever for a key that is taken.
    pub fn polls_forever(&self) -> bool {
        matches!(self, LockClient::Keys(lock) if lock.rules.polling.max_attempts.is_none())
    }

    /// Whether the server keeps the minimum hold, so that the client can release at once.
    pub fn server_enforces_min_hold(&self) -> bool {
        matches!(self, LockClient::Keys(lock) if lock.rules.enforces_min_hold)
    }

    /// Whether a request for a key is neither answered nor given up, or a connection is still open.
    pub fn awaits_reply(&self) -> bool {
        match self {
            LockClient::Keys(lock) => lock.awaits_reply(),
            LockClient::Connection(lock) => lock.is_open(),
            LockClient::Sessions(_) | LockClient::Record(_) => false,
        }
    }

    /// Whether a check that began after `at` has found the lock in place. `None` if the lock has a
    /// lease, whose end tells that.
    pub fn was_verified_since(&self, at: Time) -> Option<bool> {
        if let LockClient::Connection(lock) = self {
            Some(lock.was_verified_since(at))
        } else {
            None
        }
    }

    /// Whether the kernel ends the lock with the process, and goes on with that by itself.
    pub fn is_released_on_exit(&self) -> bool {
        matches!(self, LockClient::Connection(_))
    }

    /// The process has ended.
    pub fn on_process_exit(&mut self, context: &mut Context) {
        if let LockClient::Connection(lock) = self {
            lock.close(context);
        }
    }

    /// Its next try is for the job of this period.
    pub fn begin_period(&mut self, period: Period) {
        if let LockClient::Keys(lock) = self {
            lock.begin_period(period);
        }
    }

    /// Asks for the lock, or whether the client's turn has come.
    pub fn acquire(&mut self, context: &mut Context) {
        match self {
            LockClient::Sessions(lock) => lock.acquire(context),
            LockClient::Keys(lock) => lock.acquire(context),
            LockClient::Record(lock) => lock.acquire(context),
            LockClient::Connection(lock) => lock.acquire(context),
        }
    }

    /// A holder becomes a waiter again, and keeps its session.
    pub fn become_standby(&mut self, context: &mut Context) {
        if let LockClient::Sessions(lock) = self {
            lock.become_standby(context);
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

    /// Whether the library keeps its lock alive for as long as nobody releases it.
    pub fn keeps_lock_alive(&self) -> bool {
        match self {
            LockClient::Sessions(lock) => lock.keeps_lock_alive(),
            LockClient::Keys(lock) => lock.keeps_lock_alive(),
            LockClient::Record(lock) => lock.keeps_lock_alive(),
            LockClient::Connection(lock) => lock.keeps_lock_alive(),
        }
    }

    /// The program has forgotten its lock. A connection goes back to a pool, which checks it now and
    /// then. A lease has its renewals for that.
    pub fn abandon(&mut self, context: &mut Context) {
        if let LockClient::Connection(lock) = self {
            lock.start_periodic_checks(context);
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
