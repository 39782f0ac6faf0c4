//! Finds a renewal that fails because the lock service is unavailable.

use locksim_model::{Duration, RenewalPolicy, Time};

use super::Run;
use super::types::{ClientAttempt, ServiceFaultKind};

/// The minimum time for which a renewal must stay unconfirmed to count as failed.
const MIN_FAILURE_DURATION: Duration = Duration::from_millis(100);

impl Run {
    /// Returns when a holder's next renewal is due, if the service is unavailable at that time and
    /// the holder never renews again.
    ///
    /// A trace records only successful renewals, so the time is an estimate: one renewal interval
    /// after the previous confirmation.
    pub fn failed_renewal(&self, client: &ClientAttempt) -> Option<Time> {
        let setup = self.setup();
        setup.granted_lease().finite()?;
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
        let is_renewing = overdue < stopped_at.min(self.end) && !client.is_paused(due);
        (is_unavailable && is_renewing).then_some(due)
    }
}
