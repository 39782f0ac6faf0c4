//! The one place that decides which parameters go together, and what is used where they do not.

use locksim_model::{Duration, Fault, ReleaseTiming, StorageCheckKind, WorkloadKind};

use super::choices::RenewalChoice;
use super::params::Params;
use super::ranges;
use crate::keyword_enum;

keyword_enum! {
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

/// A parameter that cannot be used as it is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ValidationIssue {
    /// A number lies outside its range. The nearest one is used.
    OutOfRange,
    /// A fault needs a client or a server that does not take part. It is left out.
    MissingFaultTarget(Fault),
    /// A setting makes no sense with the others. It gets its default.
    Conflict(Conflict),
    /// The storage was to check something that the service does not provide. It checks nothing.
    UnsupportedPolicy(StorageCheckKind),
}

impl ValidationIssue {
    /// Returns whether the run is still the one that was meant, because the setting that is dropped has
    /// nothing to act on.
    pub(crate) fn is_ignorable(&self) -> bool {
        matches!(self, ValidationIssue::Conflict(it) if ![Conflict::Lease, Conflict::Storage].contains(it))
    }
}

/// What a storage can check of the writes of a workload. The sender of an e-mail has read nothing.
pub fn storage_policies(workload: WorkloadKind) -> &'static [StorageCheckKind] {
    use StorageCheckKind::*;
    match workload {
        WorkloadKind::Update | WorkloadKind::Leader => {
            &[Unchecked, Fencing, Conditional, LockValue, Transaction]
        }
        WorkloadKind::Cron => &[Unchecked, Fencing, IdempotencyKey],
    }
}

impl Params {
    /// The parameters that a run really uses, and why any of them differs from these.
    pub(crate) fn validate(&self) -> (Params, Vec<ValidationIssue>) {
        let mut params = self.clamped();
        let mut problems = Vec::from_iter((params != *self).then_some(ValidationIssue::OutOfRange));
        problems.extend(
            params
                .faults
                .iter()
                .filter(|it| !params.has_fault_target(it))
                .map(|it| ValidationIssue::MissingFaultTarget(*it)),
        );
        params.library = params.library().map(|it| it.id);
        params.faults =
            params.faults.filter_map(|_, it| params.has_fault_target(&it).then_some(it));
        problems.extend(params.resolve_conflicts().into_iter().map(ValidationIssue::Conflict));
        if !params.supports_policy(params.storage) {
            problems.push(ValidationIssue::UnsupportedPolicy(std::mem::replace(
                &mut params.storage,
                StorageCheckKind::Unchecked,
            )));
        }
        (params, problems)
    }

    /// The parameters that a run really uses.
    #[must_use]
    pub(crate) fn normalized(&self) -> Params {
        self.validate().0
    }

    /// Whether the service and the workload provide what the storage needs for a policy.
    pub fn supports_policy(&self, policy: StorageCheckKind) -> bool {
        storage_policies(self.workload).contains(&policy)
            && match policy {
                StorageCheckKind::Unchecked
                | StorageCheckKind::Conditional
                | StorageCheckKind::IdempotencyKey => true,
                StorageCheckKind::Fencing => self.profile().has_tokens,
                StorageCheckKind::LockValue => self.profile().has_lock_values,
                StorageCheckKind::Transaction => self.profile().has_transactions,
            }
    }

    /// Whether the clients and servers that a fault needs take part.
    pub(crate) fn has_fault_target(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients)
    }

    /// A link has no number outside its range, but a calculation can come to one.
    fn clamped(&self) -> Params {
        fn clamp_to<T: Ord + Copy>(value: T, range: std::ops::RangeInclusive<T>) -> T {
            value.clamp(*range.start(), *range.end())
        }
        Params {
            lease: self.lease.finite().map_or(Duration::FOREVER, |it| clamp_to(it, ranges::LEASE)),
            pause: clamp_to(self.pause, ranges::PAUSE),
            work: clamp_to(self.work, ranges::WORK),
            every: clamp_to(self.every, ranges::EVERY),
            hold: clamp_to(self.hold, ranges::HOLD),
            interval: self.interval.map(|it| clamp_to(it, ranges::RENEWAL)),
            deadline: self.deadline.map(|it| clamp_to(it, ranges::RENEWAL)),
            clients: clamp_to(self.clients, ranges::CLIENTS),
            latency: clamp_to(self.latency, ranges::LATENCY),
            jitter: clamp_to(self.jitter, ranges::LATENCY),
            faults: self.faults.filter_map(|_, it| ranges::is_fault_in_range(&it).then_some(it)),
            starts: self.starts.clamped(),
            tick: clamp_to(self.tick, ranges::TICK),
            lock_delay: self.lock_delay.map(|it| clamp_to(it, ranges::LOCK_DELAY)),
            keepalive: clamp_to(self.keepalive, ranges::KEEPALIVE),
            nodes: clamp_to(self.nodes | 1, ranges::NODES[0]..=ranges::NODES[3]),
            tries: self.tries.map(|it| clamp_to(it, ranges::TRIES)),
            max_session: self.max_session.map(|it| clamp_to(it, ranges::LEASE)),
            retry: clamp_to(self.retry, ranges::RETRY),
            slew: clamp_to(self.slew, ranges::SLEW),
            lag: clamp_to(self.lag, ranges::LAG),
            ..*self
        }
    }

    /// Gives each setting that conflicts with the others its default, and returns the conflicts.
    pub fn resolve_conflicts(&mut self) -> Vec<Conflict> {
        Conflict::ALL.iter().copied().filter(|conflict| self.resolve_conflict(*conflict)).collect()
    }

    fn resolve_conflict(&mut self, conflict: Conflict) -> bool {
        fn reset_if<T: PartialEq + Copy>(is_senseless: bool, setting: &mut T, usual: T) -> bool {
            is_senseless && std::mem::replace(setting, usual) != usual
        }
        let (usual, workload) = (Params::default(), self.workload);
        let leads = workload == WorkloadKind::Leader;
        match conflict {
            Conflict::Lease => {
                let must_expire = self.lease.finite().is_none() && !self.profile().can_omit_expiry;
                reset_if(must_expire, &mut self.lease, usual.lease)
            }
            Conflict::Storage => reset_if(
                !storage_policies(workload).contains(&self.storage),
                &mut self.storage,
                StorageCheckKind::Unchecked,
            ),
            Conflict::Every => {
                reset_if(workload != WorkloadKind::Cron, &mut self.every, usual.every)
            }
            Conflict::Hold => reset_if(leads, &mut self.hold, usual.hold),
            Conflict::Unlock => reset_if(
                leads
                    || self.storage == StorageCheckKind::Transaction
                        && self.supports_policy(self.storage),
                &mut self.unlock,
                ReleaseTiming::AfterWriteConfirmed,
            ),
            Conflict::Renew => reset_if(
                leads && self.renew != RenewalChoice::On,
                &mut self.renew,
                RenewalChoice::Auto,
            ),
            Conflict::Interval => reset_if(!self.has_renewals(), &mut self.interval, None),
            Conflict::Deadline => reset_if(!self.has_renewals(), &mut self.deadline, None),
        }
    }
}
