//! The ordered queue of pending events.

use std::hash::{Hash, Hasher};

use super::fault::{FaultKind, Target};
use super::message::Envelope;
use super::node::{ClientId, Node, Period, ProcessId, ServerId};
use super::time::{Duration, Time};
use crate::counter::counters;

/// A pending simulation event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ScheduledEvent {
    /// The fault at this index in the setup's list begins.
    FaultBegins(usize),
    /// The fault with this kind and target ends.
    FaultEnds(FaultKind, Target),
    /// The run has lasted for the setup's minimum duration.
    MinDurationEnds,
    /// A client replaces a broken connection, if that is still due.
    Reconnects(ClientId),
    /// A message arrives.
    MessageArrives(Envelope),
    /// A server checks whether the lease or lock key of a process has expired.
    LeaseCheck(ServerId, ProcessId),
    /// The service checks whether its lock-delay has elapsed.
    LockDelayCheck,
    /// A new job period begins, unless the simulation is already complete.
    PeriodBegins(Period),
    /// A client timer fires.
    ClientTimer(ClientId, Timer),
}

counters!(ScheduledEvent {
    ScheduledEvent::MessageArrives(envelope) => envelope,
    ScheduledEvent::ClientTimer(_, Timer::RequestTimeout(sent_at)) => sent_at,
});

impl ScheduledEvent {
    /// Returns whether this is a lease expiry timer. Setting such a timer cancels the previous one,
    /// because each renewal would otherwise leave one behind.
    fn is_lease_timer(&self) -> bool {
        matches!(
            self,
            ScheduledEvent::LeaseCheck(..)
                | ScheduledEvent::ClientTimer(
                    _,
                    Timer::LocalLeaseExpiry
                        | Timer::AdjustedLeaseExpiry
                        | Timer::SuspendSession
                        | Timer::SessionTimeout
                        | Timer::RenewDeadline
                )
        )
    }

    /// Returns whether both events are the same timer. This is much faster than comparing any two
    /// events, and runs for every renewal.
    fn is_same_timer(&self, other: &ScheduledEvent) -> bool {
        use ScheduledEvent::{ClientTimer, LeaseCheck};
        match (self, other) {
            (LeaseCheck(server, process), LeaseCheck(other_server, other_process)) => {
                server == other_server && process == other_process
            }
            (ClientTimer(client, timer), ClientTimer(other_client, other_timer)) => {
                client == other_client && timer == other_timer
            }
            _ => false,
        }
    }

    /// Returns the rank that orders simultaneous events: faults come first, then events in the
    /// [`Node`] order of the node that handles them.
    fn rank(&self) -> u64 {
        let node = match *self {
            ScheduledEvent::FaultBegins(_)
            | ScheduledEvent::FaultEnds(..)
            | ScheduledEvent::MinDurationEnds
            | ScheduledEvent::Reconnects(_) => return 0,
            ScheduledEvent::MessageArrives(envelope) => envelope.to,
            ScheduledEvent::LeaseCheck(server, _) => Node::Server(server),
            ScheduledEvent::LockDelayCheck => Node::Server(ServerId::FIRST),
            ScheduledEvent::PeriodBegins(_) => Node::Storage,
            ScheduledEvent::ClientTimer(client, _) => Node::Client(client),
        };
        match node {
            Node::Server(server) => u64::from(server.number()),
            Node::Storage => u64::from(ServerId::MAX) + 1,
            Node::Client(client) => u64::from(ServerId::MAX) + 2 + client.index() as u64,
        }
    }
}

/// The purpose of a client timer.
///
/// Most timers are never canceled, so each handler must check whether its timer is stale.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timer {
    /// Request the lock, either for the first time or as a retry.
    Acquire,
    /// Finish the work, unless it was interrupted.
    WorkDone,
    /// Take the next action of the critical section, now that faults have had a chance to begin.
    Proceed,
    /// Check whether the local lease has expired.
    LocalLeaseExpiry,
    /// Check whether the lease has expired according to the client's adjusted clock.
    AdjustedLeaseExpiry,
    /// Send the next renewal, or retry an unanswered one.
    Renew,
    /// Stop waiting for replies to the requests that were sent at this time.
    RequestTimeout(Time),
    /// Reconnect to the service.
    Reconnect,
    /// Check whether the library should report that it is disconnected.
    SuspendSession,
    /// Check whether the library should assume that the session is lost.
    SessionTimeout,
    /// Check whether the renewal deadline has passed.
    RenewDeadline,
    /// Start the scheduled job for this job period.
    JobDue(Period),
    /// Release the lock now that the minimum hold time has elapsed.
    MinHoldElapsed,
    /// Shut down, now that the write that was about to be sent has had time to arrive. The client
    /// restarts after the given time, if there is one.
    Shutdown(Option<Duration>),
    /// Retry an unanswered release.
    RetryRelease,
    /// Close the connection of an exited process again. This timer is the kernel's, so it survives a
    /// restart.
    RetryClose,
    /// Pass a notification from the library on to the application.
    Notify(Notification),
    /// Handle a storage connection that broke before the reply arrived.
    StorageTimeout,
}

/// What a library tells the application about a lock that may be lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Notification {
    /// The local lease deadline may have passed.
    LocalExpiry,
    /// The library has lost contact with the service.
    InDoubt,
    /// The lock is lost, or the library has `assumed` so.
    Lost { assumed: bool },
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct Entry {
    at: Time,
    /// The tie-breaker for simultaneous events. It combines the event's rank with its sequence
    /// number.
    order: u64,
    event: ScheduledEvent,
}

counters!(Entry { at, order, event });

/// A queue of pending events, ordered by time. Simultaneous events are ordered by the node that
/// handles them, and then by when they were scheduled.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct EventQueue {
    /// The entries in reverse order, so that the next event is popped from the end.
    entries: Vec<Entry>,
    sequence: u64,
}

counters!(EventQueue { entries, sequence });

/// Hashes the pending events and their relative order, which breaks ties between simultaneous
/// events. Absolute sequence numbers are ignored.
impl Hash for EventQueue {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for entry in &self.entries {
            let older = self.entries.iter().filter(|other| other.order < entry.order).count();
            (entry.at, older, entry.event).hash(state);
        }
        self.entries.len().hash(state);
    }
}

impl EventQueue {
    /// Schedules `event` at `at`. Does nothing if `at` is [`Time::NEVER`].
    pub fn schedule(&mut self, at: Time, event: ScheduledEvent) {
        if at == Time::NEVER {
            return;
        }
        if event.is_lease_timer()
            && let Some(index) =
                self.entries.iter().rposition(|older| event.is_same_timer(&older.event))
        {
            self.entries.remove(index);
        }
        self.sequence += 1;
        let order = event.rank() << (u64::BITS - u8::BITS) | self.sequence;
        self.insert(Entry { at, order, event });
    }

    /// Removes and returns the next event with its time.
    pub fn pop(&mut self) -> Option<(Time, ScheduledEvent)> {
        self.entries.pop().map(|entry| (entry.at, entry.event))
    }

    /// Iterates over the pending events, earliest first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (Time, &ScheduledEvent)> {
        self.entries.iter().rev().map(|entry| (entry.at, &entry.event))
    }

    /// Returns the time of the next event.
    pub fn next_time(&self) -> Option<Time> {
        self.entries.last().map(|entry| entry.at)
    }

    /// Returns whether any event that is due at [`Self::next_time`] matches `predicate`.
    pub fn any_at_next_time(&self, predicate: impl Fn(&ScheduledEvent) -> bool) -> bool {
        let next = self.entries.iter().rev().take_while(|entry| Some(entry.at) == self.next_time());
        next.map(|entry| &entry.event).any(predicate)
    }

    /// Returns the time of the first event that matches `predicate`.
    pub fn first_time_of(&self, predicate: impl Fn(&ScheduledEvent) -> bool) -> Option<Time> {
        self.entries.iter().rfind(|entry| predicate(&entry.event)).map(|entry| entry.at)
    }

    /// Finds the first event at time `from` that matches `predicate`, and moves it to time `to`.
    /// The event keeps its tie-breaker, so it is ordered as if it had originally been scheduled at
    /// `to`.
    pub fn reschedule(
        &mut self,
        from: Time,
        to: Time,
        predicate: impl Fn(&ScheduledEvent) -> bool,
    ) {
        let found =
            self.entries.iter().rposition(|entry| entry.at == from && predicate(&entry.event));
        if let Some(index) = found {
            let entry = self.entries.remove(index);
            self.insert(Entry { at: to, ..entry });
        }
    }

    /// Cancels all events that match `predicate`.
    pub fn cancel(&mut self, mut predicate: impl FnMut(&ScheduledEvent) -> bool) {
        self.entries.retain(|entry| !predicate(&entry.event));
    }

    /// Restores the order of the events after their times were changed.
    pub fn sort(&mut self) {
        std::mem::take(&mut self.entries).into_iter().for_each(|entry| self.insert(entry));
    }

    fn insert(&mut self, entry: Entry) {
        // Most events are scheduled for the near future, so search from the end.
        let key = |entry: &Entry| (entry.at, entry.order);
        let later = self.entries.iter().rposition(|other| key(other) > key(&entry));
        self.entries.insert(later.map_or(0, |index| index + 1), entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn simultaneous_events_pop_faults_first_then_servers_then_clients() {
        let at = Time::from_micros(5);
        let timer = |client, timer| ScheduledEvent::ClientTimer(client, timer);
        let server = ScheduledEvent::LeaseCheck(ServerId::FIRST, ProcessId::first(ClientId::A));
        let in_order = [
            ScheduledEvent::FaultBegins(0),
            server,
            timer(ClientId::A, Timer::Renew),
            timer(ClientId::A, Timer::Acquire),
            timer(ClientId::B, Timer::Acquire),
        ];
        let mut event_queue = EventQueue::default();
        for shuffled in [4, 2, 3, 1, 0] {
            event_queue.schedule(at, in_order[shuffled]);
        }
        event_queue.schedule(Time::ZERO, timer(ClientId::B, Timer::Proceed));
        let popped: Vec<ScheduledEvent> =
            std::iter::from_fn(|| event_queue.pop()).map(|(_, event)| event).collect();
        assert_eq!(popped[0], timer(ClientId::B, Timer::Proceed));
        assert_eq!(popped[1..], in_order);
    }
}
