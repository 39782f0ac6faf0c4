//! The step that says why a lease expires. Its text still needs an initial capital and a final period.

use locksim_analysis::explanation::{ExpiryCause, ExpiryTimer};
use locksim_model::protocol::RenewalRetry;
use locksim_model::{ClientId, FaultKind};

use super::VerdictWriter;
use crate::text::faults::fault_noun;
use crate::text::phrases::{format_duration, spell_number};

impl VerdictWriter<'_> {
    pub(super) fn expiry(
        &self,
        holder: ClientId,
        cause: ExpiryCause,
        timer: ExpiryTimer,
    ) -> String {
        use ExpiryCause::*;
        let (service, lease, reason) =
            (self.service.name, self.lease(), self.lapse(holder, cause, timer));
        let mut expires = match timer.waiter {
            Some(waiter) => format!("{waiter} sees the Lease unchanged for {lease}"),
            None => (self.service.mechanisms.expiry)(self.setup.granted_lease()),
        };
        if timer.on_all_servers {
            expires += &format!(" on all {} servers", spell_number(self.setup.servers().into()));
        }
        let runs_next_job =
            self.run.workload().is_scheduled() && self.run.trace.outcome.missed == 0;
        match (cause, timer.restarted_by.map(fault_noun), timer.waiter) {
            (FaultPlusWork { .. } | LateGrant { .. }, ..) => reason,
            (_, Some(fault), Some(waiter)) => format!(
                "{reason}. Client {waiter} sees the last renewal only after the {fault}, and counts {lease} from then"
            ),
            (_, Some(fault), None) => format!(
                "{reason}. {service} restarts every lease after the {fault}, so the lock stays held until {expires}"
            ),
            (Dead | Silenced(FaultKind::Pause | FaultKind::Partition), _, Some(waiter)) => format!(
                "no server expires a Lease, but {waiter} sees it unchanged for {lease}, and may then take it over"
            ),
            (ReleaseLost, ..) if runs_next_job => {
                let next = if timer.is_in_outage {
                    "The outage ends before the next job is due"
                } else {
                    "That is in time for the next job"
                };
                format!("{reason}, and no retry frees the lock before {expires}. {next}")
            }
            (ReleaseLost, ..) if timer.is_in_outage => {
                format!("{reason}, but that delays nobody: during the outage, {expires}")
            }
            (ReleaseLost, ..) => format!(
                "{reason} and no retry gets through, so the lock stays held until {expires}"
            ),
            (NotReleased | ExitBeforeGrant, ..) => {
                format!("{reason}, so it stays held until {expires}")
            }
            (NotRenewed | SlowRelease, ..) => format!("{reason} when {expires}"),
            (Dead, ..) => format!("{reason}, and waits until {expires}"),
            (MinimumHold, ..) => format!("{reason}, and before that {expires}"),
            (Unused, ..) => format!("{reason}, which blocks every client until {expires}"),
            (
                Silenced(_) | Remainder(..) | NoRetry(_) | GivenUp | SlowRenewal | WriteInFlight,
                ..,
            ) => format!("{reason}, so {expires}"),
        }
    }

    /// Says why the holder neither renews nor releases its lock.
    fn lapse(&self, holder: ClientId, cause: ExpiryCause, timer: ExpiryTimer) -> String {
        use ExpiryCause::*;
        let service = self.service.name;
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
            Silenced(_) if timer.is_in_outage => {
                format!("{service} does not extend leases during the outage")
            }
            Silenced(_) => format!("no renewal from {holder} succeeds in time"),
            Remainder(kind, left) => format!(
                "only {} of the lease is left when the {} begins",
                format_duration(left),
                fault_noun(kind)
            ),
            NoRetry(_) if self.setup.client_rules.keys().renewal_retry == RenewalRetry::Never => {
                format!("{holder}’s library never retries a failed renewal")
            }
            NoRetry(kind) => {
                format!("after the {}, {holder}’s library does not renew in time", fault_noun(kind))
            }
            GivenUp => format!("{holder} has given up on the lock and no longer renews it"),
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
            ReleaseLost => format!("{holder}’s release fails"),
            SlowRelease => format!("{holder} has stopped working, but its release has not arrived"),
            MinimumHold => format!(
                "{holder} defers its release for a minimum hold of {}",
                format_duration(self.setup.workload.min_hold())
            ),
            Unused => format!("{holder} does not learn in time that it has the lock"),
        }
    }
}
