//! What a holder of the lock is busy with, and why it goes on when the lock is gone.

use locksim_model::{Duration, Event, EventKind, LockEndReason, Period};

use super::Run;
use super::types::ClientAttempt;

/// What a client mostly does while it has the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HolderActivity {
    /// The job of this period.
    Job(Period),
    /// One update after another.
    Leading,
    /// It works, and cannot reach the lock service.
    Partitioned,
    /// It waits for the answer to its write.
    AwaitingReply,
    /// It works, for this long if that is worth a word.
    Working(Option<Duration>),
}

/// Why a client goes on without the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StaleHolderReason {
    /// It talks to an old primary, which says that it has the lock.
    OldPrimary,
    /// A pool has lent its connection to another client.
    SharedConnection,
    /// It knows, and does not stop.
    IgnoresLoss,
    /// Its lease is good, but the service has forgotten it.
    ServiceLostLock,
    /// Nothing has told it.
    Unaware,
}

impl Run {
    /// What a client mostly does while it has the lock.
    pub fn holder_activity(&self, client: &ClientAttempt) -> HolderActivity {
        let usual = (self.setup().latency * 5).max(Duration::from_millis(300));
        let is_slow = client
            .write_sent_at
            .zip(client.write_reply_at)
            .is_some_and(|(sent, at)| at.since(sent) > usual);
        let is_long = |work: &Duration| *work > Duration::from_secs(1) && client.pauses.is_empty();
        match client.period {
            Some(period) => HolderActivity::Job(period),
            None if self.is_recurring() => HolderActivity::Leading,
            None if client
                .first_full_partition()
                .is_some_and(|cut| Some(cut.span.to) > client.acquired_at) =>
            {
                HolderActivity::Partitioned
            }
            None if is_slow => HolderActivity::AwaitingReply,
            None => HolderActivity::Working(client.work_duration().filter(is_long)),
        }
    }

    /// Why a client that has lost the lock goes on.
    pub fn stale_holder_reason(&self, client: &ClientAttempt) -> StaleHolderReason {
        let mut events = self.trace.events.iter();
        if events.any(|event| event.kind.client_on_old_primary() == Some(client.id)) {
            StaleHolderReason::OldPrimary
        } else if self.tenure_end_reason(client) == Some(LockEndReason::ConnectionReused) {
            StaleHolderReason::SharedConnection
        } else if client.ignores_loss() {
            StaleHolderReason::IgnoresLoss
        } else if self.service_lost_lock(client) {
            StaleHolderReason::ServiceLostLock
        } else {
            StaleHolderReason::Unaware
        }
    }

    fn tenure_end_reason(&self, client: &ClientAttempt) -> Option<LockEndReason> {
        self.tenures[client.tenure?].end_reason
    }

    /// Whether a client's lease overlaps another one, and nothing but the service is to blame.
    fn service_lost_lock(&self, client: &ClientAttempt) -> bool {
        let overlaps =
            self.lease_overlap.as_ref().is_some_and(|it| it.clients.contains(&client.id));
        let renews_blindly = |event: &Event| matches!(event.kind, EventKind::RenewedByOther { by, .. } if by == client.id);
        let has_other_cause = match self.tenure_end_reason(client) {
            Some(LockEndReason::Revoked) => true,
            Some(LockEndReason::Expired) => self.setup().profile().uses_client_clocks(),
            _ => false,
        };
        overlaps && !has_other_cause && !self.trace.events.iter().any(renews_blindly)
    }
}
