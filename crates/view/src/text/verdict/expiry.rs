//! The step that says why a lease expires. Its text still needs an initial capital and a final period.

use locksim_analysis::explanation::{ExpiryCause, ExpiryTimer, ExpiryTiming, ReleaseRetries};
use locksim_model::event::DisconnectionCause;
use locksim_model::protocol::RenewalRetry;
use locksim_model::{ClientId, FaultKind, OutageMode};

use super::VerdictWriter;
use crate::text::faults::fault_noun;
use crate::text::names::sentence_case;
use crate::text::phrases::{format_approx, format_duration, spell_number};

impl VerdictWriter<'_> {
    pub(super) fn expiry(
        &self,
        holder: ClientId,
        cause: ExpiryCause,
        timer: ExpiryTimer,
    ) -> String {
        use ExpiryCause::*;
        let lease = self.lease();
        let mechanisms = &self.service.mechanisms;
        let mut expires = match timer.waiter {
            Some(waiter) => format!("{waiter} sees the Lease unchanged for {lease}"),
            None => (mechanisms.expiry)(self.setup.granted_lease()),
        };
        if timer.on_all_servers {
            expires += &format!(" on all {} servers", spell_number(self.setup.servers().into()));
        }

        if let Some(ExpiryTiming::ClockAhead(time)) = timer.timing {
            let time = format_approx(time);
            expires += &format!(
                ". That takes {time} longer, because {holder}’s clock was ahead when it stored the expiry time"
            );
        }

        let service = self.service.name;
        let reason = self.lapse(holder, cause, timer);
        let runs_next_job =
            self.run.workload().is_scheduled() && self.run.trace.outcome.missed == 0;
        // Another fault may have silenced the holder, and the outage is then beside the point.
        let is_outage = |kind| timer.is_in_outage && OutageMode::from_kind(kind).is_some();
        let step = match (cause, timer.restarted_by.map(fault_noun), timer.waiter) {
            (FaultPlusWork { .. } | LateGrant { .. } | SpentInQueue, ..) => reason,
            (ReplacedSession, ..) => format!("{reason}, whose {lease} lease expires"),
            (_, Some(fault), Some(waiter)) => format!(
                "{reason}. Client {waiter} sees the last renewal only after the {fault}, and counts {lease} from then"
            ),
            (_, Some(fault), None) => format!(
                "{reason}. {service} restarts every lease after the {fault}, so the lock stays held until {expires}"
            ),
            (Dead | Silenced(FaultKind::Pause | FaultKind::Partition), _, Some(waiter)) => format!(
                "no server expires a Lease, but {waiter} sees it unchanged for {lease}, and may then take it over"
            ),
            (ReleaseLost(_), ..) if runs_next_job => {
                let next = if timer.is_in_outage {
                    "The outage ends before the next job is due"
                } else {
                    "That is in time for the next job"
                };
                format!("{reason}, so the lock stays held until {expires}. {next}")
            }
            (ReleaseLost(_), ..) if timer.is_in_outage => {
                format!("{reason}, and the {lease} lease expires during the outage")
            }
            (ReleaseLost(_), ..) => format!("{reason}, so the lock stays held until {expires}"),
            (NoReleaseOnCancel, ..) => format!("{reason}. The lock stays held until {expires}"),
            (Silenced(kind), ..)
                if is_outage(kind) && self.setup.profile().is_timed_by_waiters() =>
            {
                format!(
                    "the other clients’ timers keep running during the outage, so to them, {holder}’s {lease} lease expires"
                )
            }
            (Silenced(kind), ..) if is_outage(kind) => {
                format!("{reason}, so {holder}’s {lease} lease is gone before the outage ends")
            }
            (NotReleased | ExitBeforeGrant | Unwanted, ..) => {
                format!("{reason}, so it stays held until {expires}")
            }
            (NotRenewed | SlowRelease, ..) => format!("{reason} when {expires}"),
            (Dead, ..) => format!("{reason}, {} until {expires}", mechanisms.until_expiry),
            (MinimumHold, ..) => format!("{reason}, and before that {expires}"),
            (Unused, ..) => format!("{reason}, which blocks every client until {expires}"),
            (
                Silenced(_) | Remainder(..) | NoRetry(_) | StillDisconnected(_) | GivenUp
                | OwnClock | SlowRenewal | WriteInFlight,
                ..,
            ) => format!("{reason}, so {expires}"),
        };

        match timer.timing {
            None | Some(ExpiryTiming::ClockAhead(_)) => step,
            Some(ExpiryTiming::Remainder(time)) => format!(
                "{step}. That takes another {}, because the lease runs from {holder}’s last contact with {}",
                format_approx(time),
                self.service.backend
            ),
            Some(ExpiryTiming::NoticedLate) => format!(
                "{step}. {}, so it notices at its next check",
                sentence_case(mechanisms.late_expiry.unwrap_or_default())
            ),
        }
    }

    /// Says why the holder neither renews nor releases its lock.
    fn lapse(&self, holder: ClientId, cause: ExpiryCause, timer: ExpiryTimer) -> String {
        use ExpiryCause::*;
        let service = self.service.name;
        let renewer = self.renewer;
        match cause {
            Silenced(FaultKind::Pause) => {
                format!("{service} cannot tell a paused client from a dead one")
            }
            Silenced(FaultKind::Partition) => {
                format!("{service} cannot tell a partitioned client from a dead one")
            }
            Silenced(FaultKind::SplitBrain) => {
                format!("{holder}’s renewals do not reach the new primary")
            }
            Silenced(kind) if timer.is_in_outage && OutageMode::from_kind(kind).is_some() => {
                format!("leases keep running while {} is down", self.service.backend)
            }
            Silenced(_) => format!("no renewal from {holder} succeeds in time"),
            Remainder(kind, left) => format!(
                "only {} of the lease is left when the {} begins",
                format_duration(left),
                fault_noun(kind)
            ),
            NoRetry(_) if self.setup.client_connection().renewal_retry == RenewalRetry::Never => {
                format!("{holder}’s {renewer} never retries a failed renewal")
            }
            NoRetry(kind) => {
                format!(
                    "after the {}, {holder}’s {renewer} does not renew in time",
                    fault_noun(kind)
                )
            }
            StillDisconnected(cause) => {
                format!("the outage is over, but {holder} {}", still_disconnected(cause))
            }
            GivenUp => {
                format!("{holder}’s {renewer} has given up on the lock and no longer renews it")
            }
            OwnClock => format!(
                "by that clock, the lease has already expired. {holder}’s {renewer} therefore stops renewing it"
            ),
            ReplacedSession => format!(
                "{holder}’s library has started a new session and renews only that, but the znode belongs to the old one"
            ),
            SlowRenewal => format!("{holder}’s next renewal would come too late"),
            NotRenewed => format!("nothing renews the lock, and {holder} is not done"),
            FaultPlusWork { kind, rest, could_renew } => format!(
                "the {} plus {} of work and messages outlasts the {} lease{}",
                fault_noun(kind),
                format_duration(rest),
                self.lease(),
                if could_renew { ", which nothing renews" } else { "" }
            ),
            LateGrant { kind, left } => format!(
                "the {} holds up {holder}’s grant, while the {} lease is already running. The remaining {} is too short, and nothing renews it",
                fault_noun(kind),
                self.lease(),
                format_duration(left)
            ),
            ExitBeforeGrant => {
                format!("{holder} has exited before the grant arrived and cannot release the lock")
            }
            WriteInFlight => {
                format!("nothing renews the lock while the {} is in flight", self.write_noun())
            }
            Dead => format!("{service} cannot tell a dead client from a slow one"),
            NotReleased => format!("{holder} does not release the lock"),
            NoReleaseOnCancel => format!(
                "{holder} does not release the lock, because ReleaseOnCancel is off by default"
            ),
            ReleaseLost(retries) => lost_release(holder, retries),
            SlowRelease => format!("{holder} has stopped working, but its release has not arrived"),
            MinimumHold => format!(
                "{holder} defers its release for a minimum hold of {}",
                format_duration(self.setup.workload.min_hold())
            ),
            Unused | Unwanted => format!("{holder} does not learn in time that it has the lock"),
            SpentInQueue => {
                format!("{holder}’s lease expires in the queue, so the lock moves on immediately")
            }
        }
    }
}

/// Says what a client does that has no working connection after an outage.
pub(super) fn still_disconnected(cause: DisconnectionCause) -> &'static str {
    match cause {
        DisconnectionCause::Backoff => "is still waiting out its reconnect backoff",
        DisconnectionCause::Silence => "still uses a connection that has gone silent",
    }
}

/// Says that a release has failed, and whether its holder tries again.
pub(super) fn lost_release(holder: ClientId, retries: ReleaseRetries) -> String {
    match retries {
        ReleaseRetries::None => format!("{holder} does not retry its failed release"),
        ReleaseRetries::Queued => format!("{holder}’s release waits for a new connection"),
        ReleaseRetries::Failed => format!("{holder}’s release fails despite retries"),
        ReleaseRetries::Futile(kind) => {
            format!("the {} blocks {holder}’s release", fault_noun(kind))
        }
        ReleaseRetries::TooLate => format!("{holder} retries its failed release too late"),
    }
}
