//! Classifies what a lock holder is doing, and why it continues after losing the lock.

use locksim_model::causes::SentWrite;
use locksim_model::event::{AbortReason, LockEndReason, MessageTopic, Period};
use locksim_model::{ClientId, Duration, Event, EventKind, FaultKind, Time};

use super::Run;
use super::types::ClientAttempt;

/// A client's main activity while it holds the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HolderActivity {
    /// The client runs the scheduled job for the given job period.
    Job(Period),
    /// The client is the leader and writes repeatedly.
    Leading,
    /// The client waits for the reply to a slow write.
    AwaitingReply,
    /// The client works. Contains the duration of the work if it is long enough to mention.
    Working(Option<Duration>),
}

/// The reason why a client continues after losing the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StaleHolderReason {
    /// The client is connected to an old primary, which still reports it as the holder.
    OldPrimary,
    /// A pool has handed the client's connection to another client.
    SharedConnection,
    /// The client knows about the loss but does not abort.
    IgnoresLoss,
    /// The client does not know that it has lost the lock.
    Unaware,
}

impl Run {
    /// Returns the client in [`Run::lease_overlap`] that only believed that it held the lock.
    ///
    /// Returns `None` if both clients can be said to hold it: the service broke a lease that was
    /// still valid, two primaries each reported a holder, or the clients shared a connection.
    pub fn stale_holder(&self) -> Option<ClientId> {
        let overlap = self.lease_overlap.as_ref()?;
        let attempts = overlap.clients.iter().map(|&id| self.attempt_at(id, overlap.span.from));
        let first = attempts.min_by_key(|attempt| attempt.tenure)?;
        let was_taken = match self.tenure_end_reason(first)? {
            LockEndReason::Revoked
            | LockEndReason::Disconnected
            | LockEndReason::NodeFailed
            | LockEndReason::Deleted { .. } => true,
            LockEndReason::StateLost => {
                !self.setup().profile().has_lease()
                    && self.stale_holder_reason(first) != StaleHolderReason::OldPrimary
            }
            LockEndReason::Released | LockEndReason::Expired | LockEndReason::ConnectionReused => {
                false
            }
        };
        if was_taken && first.lock_lost_at.is_some() { Some(first.id) } else { None }
    }

    /// Returns the event in which the holder of the tenure at `index` defers its release, and the end of its
    /// minimum hold.
    pub(crate) fn deferred_release(&self, index: usize) -> Option<(usize, Time)> {
        let tenure = &self.tenures[index];
        let end = tenure.end.map_or(self.trace.events.len(), |end| end.event);
        (tenure.event..end).find_map(|index| match self.trace.events[index] {
            event @ Event { kind: EventKind::ReleaseDeferred { until }, .. }
                if event.client() == Some(tenure.client) =>
            {
                Some((index, until))
            }
            _ => None,
        })
    }

    /// Returns whether any client aborts its work or steps down after it has acquired the lock.
    pub(crate) fn has_aborting_holder(&self) -> bool {
        self.attempts().any(|attempt| attempt.acquired_at.and(attempt.aborted).is_some())
    }

    /// Iterates over the attempts in which a leader steps down while it still holds the lock.
    pub(crate) fn early_stepdowns(&self) -> impl Iterator<Item = &ClientAttempt> {
        self.attempts().filter(|attempt| {
            attempt.aborted.is_some_and(|(at, reason)| {
                reason == AbortReason::SteppedDown && self.holds_lock(attempt.id, at)
            })
        })
    }

    /// Returns a client's main activity while it holds the lock.
    pub fn holder_activity(&self, client: &ClientAttempt) -> HolderActivity {
        let is_slow = client.write_reply_at.is_some()
            && self.failed_messages(client, MessageTopic::Write).any(|streak| {
                let fault = self.trace.causes[streak.fault].fault;
                fault.kind == FaultKind::Delay && fault.duration() >= SentWrite::NOTICEABLE_DELAY
            });
        let is_long = |work: &Duration| *work > Duration::from_secs(1) && client.pauses.is_empty();
        match client.period {
            Some(period) => HolderActivity::Job(period),
            None if self.is_recurring() => HolderActivity::Leading,
            None if is_slow => HolderActivity::AwaitingReply,
            None => HolderActivity::Working(client.work_duration().filter(is_long)),
        }
    }

    /// Returns whether, at `at`, a client has a lock that only a replaced primary knows of.
    pub(crate) fn holds_on_old_primary(&self, client: &ClientAttempt, at: Time) -> bool {
        let Some(acquired) = client.acquired_at.filter(|time| *time <= at) else { return false };
        let mut earlier = self.trace.events.iter().rev().filter(|event| event.at <= at);
        let is_stranded = earlier.find_map(|event| match event.kind {
            EventKind::SplitBrainBegan { client: id, .. } if id == client.id => {
                Some(event.at <= acquired)
            }
            EventKind::SplitBrainEnded { client: id } if id == client.id => Some(false),
            _ => None,
        });
        client.tenure.is_none()
            && is_stranded == Some(true)
            && !self.is_local_lease_expired(client.id, at)
    }

    /// Returns why a client continues after losing the lock.
    pub fn stale_holder_reason(&self, client: &ClientAttempt) -> StaleHolderReason {
        let mut events = self.trace.events.iter();
        if events.any(|event| event.kind.client_on_old_primary() == Some(client.id)) {
            StaleHolderReason::OldPrimary
        } else if self.tenure_end_reason(client) == Some(LockEndReason::ConnectionReused) {
            StaleHolderReason::SharedConnection
        } else if client.ignores_loss() {
            StaleHolderReason::IgnoresLoss
        } else {
            StaleHolderReason::Unaware
        }
    }

    fn tenure_end_reason(&self, client: &ClientAttempt) -> Option<LockEndReason> {
        self.tenures[client.tenure?].end_reason
    }
}
