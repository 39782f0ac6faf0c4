//! The events that are due, in their order.

use std::hash::{Hash, Hasher};

use super::fault::{FaultKind, Target};
use super::message::Envelope;
use super::node::{ClientId, Node, Period, ServerId};
use super::time::Time;

/// A long lease that is renewed often leaves many stale timers. Above this length they are removed.
const COMPACTION_THRESHOLD: usize = 256;

/// Something that is going to happen.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ScheduledEvent {
    /// The fault with this number in the setup's list begins.
    FaultBegins(usize),
    /// A fault of this kind ends on a target.
    FaultEnds(FaultKind, Target),
    /// A message arrives.
    MessageArrives(Envelope),
    /// A server looks whether the lease or key of a client is over.
    LeaseCheck(ServerId, ClientId),
    /// The service looks whether its lock-delay is over.
    LockDelayCheck,
    /// A period of the scheduled job begins, unless the run has shown enough.
    PeriodBegins(Period),
    /// A timer of a client fires.
    ClientTimer(ClientId, Timer),
}

impl ScheduledEvent {
    /// Whether it is about the end of a lease. Of equal ones, only the newest has an effect.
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

    /// Faults come first within a microsecond, then the nodes in their order.
    fn rank(&self) -> u64 {
        let node = match *self {
            ScheduledEvent::FaultBegins(_) | ScheduledEvent::FaultEnds(..) => return 0,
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

/// Why a client wants to be woken.
///
/// A timer cannot be taken back. So its handler has to check whether it still matters.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timer {
    /// It is time to ask for the lock, for the first time or again.
    Acquire,
    /// The work is done, if nothing stopped it meanwhile.
    WorkDone,
    /// The write is to be sent.
    SendWrite,
    /// The promise may be over.
    LocalLeaseExpiry,
    /// By the client's own clock, which was set, its lease may be over.
    AdjustedLeaseExpiry,
    /// It is time for the next renewal, or to repeat one that was not answered.
    Renew,
    /// The client stops waiting for answers to the round of questions that it sent at this time.
    RequestTimeout(Time),
    /// It is time to connect to the service again.
    Reconnect,
    /// The client's library may have lost touch with the service.
    SuspendSession,
    /// It may be time to assume that the session is lost.
    SessionTimeout,
    /// A holder may have tried to renew for as long as its deadline allows.
    RenewDeadline,
    /// The scheduled job of this period is due.
    JobDue(Period),
    /// The minimum hold is over.
    MinHoldElapsed,
    /// A release that was not answered is to be repeated.
    RetryRelease,
    /// The connection to the storage has broken before an answer came.
    StorageTimeout,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct Entry {
    at: Time,
    /// Its place among what happens at the same time: by who handles it, then by order of creation.
    order: u64,
    event: ScheduledEvent,
}

/// The queue of happenings: by time, then by who handles them, then by order of creation.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct EventQueue {
    /// The latest first, so that what comes next is taken from the end.
    entries: Vec<Entry>,
    sequence: u32,
}

/// Hashes what is to happen, and the order in which it was planned, which decides what comes first
/// at the same time. How much has been planned before makes no difference.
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
    /// Plans a happening.
    pub fn schedule(&mut self, at: Time, event: ScheduledEvent) {
        if at == Time::NEVER {
            return;
        }
        if self.entries.len() > COMPACTION_THRESHOLD && event.is_lease_timer() {
            self.cancel(|older| *older == event);
        }
        self.sequence += 1;
        let order = event.rank() << u32::BITS | u64::from(self.sequence);
        self.insert(Entry { at, order, event });
    }

    /// Takes out what happens next, and when.
    pub fn pop(&mut self) -> Option<(Time, ScheduledEvent)> {
        self.entries.pop().map(|entry| (entry.at, entry.event))
    }

    /// All that is to happen, the earliest first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (Time, &ScheduledEvent)> {
        self.entries.iter().rev().map(|entry| (entry.at, &entry.event))
    }

    /// When something happens next.
    pub fn next_time(&self) -> Option<Time> {
        self.entries.last().map(|entry| entry.at)
    }

    /// Whether something of a kind is to happen at the time of what happens next.
    pub fn any_at_next_time(&self, is: impl Fn(&ScheduledEvent) -> bool) -> bool {
        let next = self.entries.iter().rev().take_while(|entry| Some(entry.at) == self.next_time());
        next.map(|entry| &entry.event).any(is)
    }

    /// When something of a kind is to happen first.
    pub fn first_time_of(&self, is: impl Fn(&ScheduledEvent) -> bool) -> Option<Time> {
        self.entries.iter().rfind(|entry| is(&entry.event)).map(|entry| entry.at)
    }

    /// Moves something of a kind from the time `from` to the time `to`. Within its new microsecond,
    /// it gets the place that it would have if it had been planned for that time at first.
    pub fn reschedule(&mut self, from: Time, to: Time, is: impl Fn(&ScheduledEvent) -> bool) {
        let found = self.entries.iter().rposition(|entry| entry.at == from && is(&entry.event));
        if let Some(index) = found {
            let entry = self.entries.remove(index);
            self.insert(Entry { at: to, ..entry });
        }
    }

    /// Cancels everything of a kind.
    pub fn cancel(&mut self, is: impl Fn(&ScheduledEvent) -> bool) {
        self.entries.retain(|entry| !is(&entry.event));
    }

    fn insert(&mut self, entry: Entry) {
        // Most things are planned for soon, so the place is looked for from the end.
        let key = |entry: &Entry| (entry.at, entry.order);
        let later = self.entries.iter().rposition(|other| key(other) > key(&entry));
        self.entries.insert(later.map_or(0, |index| index + 1), entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn within_a_microsecond_faults_come_first_then_servers_then_clients_then_the_older() {
        let at = Time::from_micros(5);
        let timer = |client, timer| ScheduledEvent::ClientTimer(client, timer);
        let server = ScheduledEvent::LeaseCheck(ServerId::FIRST, ClientId::A);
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
        event_queue.schedule(Time::ZERO, timer(ClientId::B, Timer::SendWrite));
        let taken: Vec<ScheduledEvent> =
            std::iter::from_fn(|| event_queue.pop()).map(|(_, what)| what).collect();
        assert_eq!(taken[0], timer(ClientId::B, Timer::SendWrite));
        assert_eq!(taken[1..], in_order);
    }
}
