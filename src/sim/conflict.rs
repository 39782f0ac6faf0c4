//! Settings that make no sense together.

use super::choice::{Policy, Renewal, Unlock, Workload, choices};
use super::setup::Params;

choices! {
    /// A setting that makes no sense with the others. Its word is its key in links.
    Conflict {
        /// The service has no locks without expiry.
        Lease = "lease",
        /// The writes of the workload do not carry what the storage is to check.
        Storage = "storage",
        /// Only a scheduled job has a period.
        Every = "every",
        /// A leader keeps its lock anyway.
        Hold = "hold",
        /// A leader does not release after a write, and a transaction keeps the lock to its end.
        Unlock = "unlock",
        /// A leader always renews.
        Renew = "renew",
        /// Nobody renews.
        Interval = "interval",
        /// Nobody renews.
        Deadline = "deadline",
    }
}

impl Params {
    /// Gives each setting that conflicts with the others its default, and returns the conflicts.
    pub fn resolve_conflicts(&mut self) -> Vec<Conflict> {
        Conflict::ALL.iter().copied().filter(|conflict| self.resolve(*conflict)).collect()
    }

    fn resolve(&mut self, conflict: Conflict) -> bool {
        fn reset<T: PartialEq + Copy>(is_senseless: bool, setting: &mut T, usual: T) -> bool {
            is_senseless && std::mem::replace(setting, usual) != usual
        }
        let (usual, workload) = (Params::default(), self.workload);
        let leads = workload == Workload::Leader;
        match conflict {
            Conflict::Lease => {
                let must_expire = self.lease.finite().is_none() && !self.profile().can_omit_expiry;
                reset(must_expire, &mut self.lease, usual.lease)
            }
            Conflict::Storage => {
                reset(!workload.policies().contains(&self.storage), &mut self.storage, Policy::Any)
            }
            Conflict::Every => reset(workload != Workload::Cron, &mut self.every, usual.every),
            Conflict::Hold => reset(leads, &mut self.hold, usual.hold),
            Conflict::Unlock => reset(
                leads || self.storage == Policy::Transaction && self.allows(self.storage),
                &mut self.unlock,
                Unlock::Confirmed,
            ),
            Conflict::Renew => {
                reset(leads && self.renew != Renewal::On, &mut self.renew, Renewal::Auto)
            }
            Conflict::Interval => reset(!self.has_renewals(), &mut self.interval, None),
            Conflict::Deadline => reset(!self.has_renewals(), &mut self.deadline, None),
        }
    }
}
