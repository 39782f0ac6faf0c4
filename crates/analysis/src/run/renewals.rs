//! Finds a renewal that fails because the lock service is unavailable or the holder is paused.

use locksim_model::{Duration, RenewalPolicy, Time};

use super::Run;
use super::types::{ClientAttempt, ServiceFaultKind};

/// The minimum time for which a renewal must stay unconfirmed to count as failed.
const MIN_FAILURE_DURATION: Duration = Duration::from_millis(100);

/// Why a renewal that is due does not extend the lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RenewalFailure {
    /// The service does not respond.
    ServiceUnavailable,
    /// The holder, whose work takes long enough to need the renewal, is paused until its lease has
    /// expired.
    ClientPaused,
}

impl Run {
    /// Returns when a holder's next renewal is due and why it fails, if the holder
    /// never renews again.
    ///
    /// A trace records only successful renewals, so the time is an estimate: one renewal interval
    /// after the previous confirmation.
    pub fn failed_renewal(&self, client: &ClientAttempt) -> Option<(Time, RenewalFailure)> {
        let setup = self.setup();
        setup.profile().lease()?;
        let write_sent_at = match setup.clients[client.id].renewal {
            RenewalPolicy::Never => return None,
            RenewalPolicy::UntilWrite => client.write_sent_at,
            RenewalPolicy::Always => None,
        };
        let stops = [write_sent_at, client.loss_detected_at];
        let stopped_at = stops.into_iter().flatten().fold(client.hold_ended_at, Time::min);
        let due =
            client.renewals.last().copied().or(client.acquired_at)? + setup.renewal_interval();
        let overdue = due + (setup.max_latency() * 4).max(MIN_FAILURE_DURATION);
        let is_unavailable = self.service_faults.iter().any(|fault| {
            matches!(fault.kind, ServiceFaultKind::Outage | ServiceFaultKind::Leaderless)
                && fault.span.contains(due)
                && fault.span.contains(overdue)
        });
        let cause = match client.pauses.iter().find(|pause| pause.contains(due)) {
            Some(pause) => {
                let needs_renewal = setup.clients[client.id].work > setup.renewal_interval();
                let loses_lock = client.lock_lost_at.is_some_and(|at| due < at && at <= pause.to);
                (needs_renewal && loses_lock).then_some(RenewalFailure::ClientPaused)
            }
            None => is_unavailable.then_some(RenewalFailure::ServiceUnavailable),
        };
        (overdue < stopped_at.min(self.end)).then_some((due, cause?))
    }
}
