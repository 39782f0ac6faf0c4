//! The client side of a lock, which forwards each call to one of the four protocols.

use super::connection::client::ConnectionLock;
use super::keys::client::KeyLock;
use super::options::{LockEvent, LockOptions};
use super::record::client::RecordLock;
use super::rules::Protocol;
use super::sessions::client::SessionLock;
use crate::clock::ClientClock;
use crate::context::Context;
use crate::counter::counters;
use crate::event_queue::Timer;
use crate::message::Message;
use crate::node::{ClientId, Period, ProcessId, ServerId};
use crate::time::{Duration, Time};

/// The client side of a lock protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockClient {
    Sessions(SessionLock),
    Keys(KeyLock),
    Record(RecordLock),
    Connection(ConnectionLock),
}

counters!(LockClient {
    LockClient::Sessions(lock) => lock,
    LockClient::Keys(lock) => lock,
    LockClient::Record(lock) => lock,
    LockClient::Connection(lock) => lock,
});

impl LockClient {
    /// Creates a client that has not requested the lock yet.
    pub fn new(id: ClientId, protocol: Protocol, servers: u8, options: LockOptions) -> LockClient {
        match protocol {
            Protocol::Sessions(rules) => LockClient::Sessions(SessionLock::new(id, rules, options)),
            Protocol::Keys(rules) => LockClient::Keys(KeyLock::new(id, rules, servers, options)),
            Protocol::Record(rules) => LockClient::Record(RecordLock::new(id, rules, options)),
            Protocol::Connection(_) => {
                LockClient::Connection(ConnectionLock::new(ProcessId::first(id), options))
            }
        }
    }

    /// Returns the options with which the application uses the lock.
    pub fn options(&self) -> &LockOptions {
        match self {
            LockClient::Sessions(lock) => &lock.options,
            LockClient::Keys(lock) => &lock.options,
            LockClient::Record(lock) => &lock.options,
            LockClient::Connection(lock) => &lock.options,
        }
    }

    /// Begins a new attempt, with a fresh session or lock value.
    pub fn begin_attempt(&mut self) {
        match self {
            LockClient::Sessions(lock) => {
                *lock = SessionLock::new(lock.id, lock.rules, lock.options)
            }
            LockClient::Keys(lock) => {
                *lock = KeyLock::new(lock.id, lock.rules, lock.servers, lock.options)
            }
            // A non-blocking client keeps its state, because it must remember the record that it
            // read in its previous attempt.
            LockClient::Record(lock) if !lock.options.is_blocking => {}
            LockClient::Record(lock) => *lock = RecordLock::new(lock.id, lock.rules, lock.options),
            LockClient::Connection(lock) => *lock = ConnectionLock::new(lock.process, lock.options),
        }
    }

    /// Returns the state of `process`, which replaces the process that this state belongs to.
    pub fn successor(&self, process: ProcessId) -> LockClient {
        match self {
            LockClient::Sessions(lock) => {
                LockClient::Sessions(SessionLock::new(lock.id, lock.rules, lock.options))
            }
            LockClient::Keys(lock) => {
                LockClient::Keys(KeyLock::new(lock.id, lock.rules, lock.servers, lock.options))
            }
            LockClient::Record(lock) => LockClient::Record(lock.successor()),
            LockClient::Connection(lock) => {
                LockClient::Connection(ConnectionLock::new(process, lock.options))
            }
        }
    }

    /// Returns how long the library takes to connect before it can start another attempt.
    pub fn new_session_delay(&self, context: &mut Context) -> Duration {
        match self {
            LockClient::Sessions(lock) if lock.options.client_rules.sessions().keeps_session => {
                context.network.reconnect(lock.id);
                // A mutex learns of the loss only through its new session, which is then connected.
                if lock.options.holds_until_canceled {
                    lock.options.connection.reconnect.of_library().draw(context.random)
                } else {
                    Duration::ZERO
                }
            }
            _ => Duration::ZERO,
        }
    }

    /// Returns whether a waiter keeps polling for the lock with no limit on attempts.
    pub fn polls_forever(&self) -> bool {
        matches!(self, LockClient::Keys(lock) if !lock.rules.polling.is_bounded() && !lock.options.client_rules.keys().subscribes_to_release)
    }

    /// Returns whether the server enforces the minimum hold time, so that the client does not have
    /// to delay its release.
    pub fn server_enforces_min_hold(&self) -> bool {
        matches!(self, LockClient::Keys(lock) if lock.rules.enforces_min_hold)
    }

    /// Returns whether the first renewal ends the minimum hold time.
    pub fn renewal_ends_min_hold(&self) -> bool {
        matches!(self, LockClient::Keys(lock) if lock.rules.renewal_ends_min_hold())
    }

    /// Returns whether the client is waiting for a reply from a key-based service, or still has a
    /// connection open to a connection-based service.
    pub fn awaits_reply(&self) -> bool {
        match self {
            LockClient::Keys(lock) => lock.awaits_reply(),
            LockClient::Connection(lock) => lock.is_open(),
            LockClient::Sessions(_) | LockClient::Record(_) => false,
        }
    }

    /// Returns whether a waiter expects a reply to its latest request for the lock.
    pub fn has_open_request(&self) -> bool {
        match self {
            LockClient::Sessions(lock) => lock.has_open_request(),
            LockClient::Keys(lock) => lock.awaits_reply(),
            LockClient::Record(lock) => lock.has_open_request(),
            LockClient::Connection(lock) => lock.has_open_request(),
        }
    }

    /// Returns whether the library still waits for `message`, or for the reply to it.
    pub fn awaits(&self, message: &Message, now: Time) -> bool {
        match self {
            LockClient::Sessions(lock) => lock.awaits(message, now),
            LockClient::Keys(lock) => lock.awaits(message, now),
            LockClient::Record(lock) => lock.awaits(message),
            // This protocol models TCP's retransmissions itself.
            LockClient::Connection(_) => false,
        }
    }

    /// Returns whether a shutdown at this instant releases what the client has or has requested.
    pub fn releases_at_shutdown(&self) -> bool {
        self.options().releases_on_cancel
            && !matches!(self, LockClient::Keys(lock) if lock.abandons_request())
    }

    /// Returns whether the client has verified since `at` that it still holds the lock. Returns
    /// `None` for a lease-based lock, whose clients rely on the lease deadline instead.
    pub fn was_verified_since(&self, at: Time) -> Option<bool> {
        if let LockClient::Connection(lock) = self {
            Some(lock.was_verified_since(at))
        } else {
            None
        }
    }

    /// Returns whether the kernel releases the lock on process exit, by closing the connection.
    pub fn is_released_on_exit(&self) -> bool {
        matches!(self, LockClient::Connection(_))
    }

    /// Closes the client's connection when its process exits, if the lock depends on one.
    pub fn on_process_exit(&mut self, context: &mut Context) {
        if let LockClient::Connection(lock) = self {
            lock.close(context);
        }
    }

    /// Sets the scheduled run for which the client next requests the lock.
    pub fn begin_period(&mut self, period: Period) {
        if let LockClient::Keys(lock) = self {
            lock.begin_period(period);
        }
    }

    /// Requests the lock, or asks whether the client has reached the head of the queue.
    pub fn acquire(&mut self, context: &mut Context) {
        match self {
            LockClient::Sessions(lock) => lock.acquire(context),
            LockClient::Keys(lock) => lock.acquire(context),
            LockClient::Record(lock) => lock.acquire(context),
            LockClient::Connection(lock) => lock.acquire(context),
        }
    }

    /// Turns a holder back into a waiter, keeping its session.
    pub fn become_standby(&mut self, context: &mut Context) {
        if let LockClient::Sessions(lock) = self {
            lock.become_standby(context);
        }
    }

    /// Releases the lock.
    pub fn release(&mut self, context: &mut Context) {
        match self {
            LockClient::Sessions(lock) => lock.release(context),
            LockClient::Keys(lock) => lock.release(context),
            LockClient::Record(lock) => lock.release(context),
            LockClient::Connection(lock) => lock.release(context),
        }
    }

    /// Returns whether the library keeps the lock alive until it is released.
    pub fn keeps_lock_alive(&self) -> bool {
        match self {
            LockClient::Sessions(lock) => lock.keeps_lock_alive(),
            LockClient::Keys(lock) => lock.keeps_lock_alive(),
            LockClient::Record(lock) => lock.keeps_lock_alive(),
            LockClient::Connection(lock) => lock.keeps_lock_alive(),
        }
    }

    /// Abandons a lock that the application has leaked. A connection returns to its pool, which
    /// checks it periodically. Has no effect on a lease, which the library keeps renewing.
    pub fn abandon(&mut self, context: &mut Context) {
        if let LockClient::Connection(lock) = self {
            lock.start_periodic_checks(context);
        }
    }

    /// Returns when the next renewal is due, if one is scheduled.
    pub fn next_renewal(&self) -> Option<Time> {
        match self {
            LockClient::Sessions(lock) => lock.next_renewal(),
            LockClient::Keys(lock) => lock.next_renewal(),
            LockClient::Record(lock) => lock.next_renewal(),
            LockClient::Connection(_) => None,
        }
    }

    /// Stops sending renewals.
    pub fn stop_renewing(&mut self) {
        match self {
            LockClient::Sessions(lock) => lock.stop_renewing(),
            LockClient::Keys(lock) => lock.stop_renewing(),
            LockClient::Record(lock) => lock.stop_renewing(),
            LockClient::Connection(_) => {}
        }
    }

    /// Handles a timer.
    pub fn on_timer(
        &mut self,
        timer: Timer,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self {
            LockClient::Sessions(lock) => lock.on_timer(timer, context),
            LockClient::Keys(lock) => lock.on_timer(timer, clock, context),
            LockClient::Record(lock) => lock.on_timer(timer, context),
            LockClient::Connection(lock) => lock.on_timer(timer, context),
        }
    }

    /// Handles a message from a lock server.
    pub fn on_message(
        &mut self,
        from: ServerId,
        message: Message,
        clock: &ClientClock,
        context: &mut Context,
    ) -> Option<LockEvent> {
        match self {
            LockClient::Sessions(lock) => lock.on_message(message, context),
            LockClient::Keys(lock) => lock.on_message(from, message, clock, context),
            LockClient::Record(lock) => lock.on_message(message, clock, context),
            LockClient::Connection(lock) => lock.on_message(message, context),
        }
    }
}
