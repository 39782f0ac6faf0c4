//! Decides which parameter combinations are valid, and how invalid values are replaced.

use locksim_model::{
    Anchor, Duration, Fault, ReleaseTiming, Start, StorageCheckKind, WorkloadKind,
};

use super::choices::RenewalChoice;
use super::params::Params;
use super::ranges;
use crate::keyword_enum;

keyword_enum! {
    /// A setting that conflicts with the other settings. Its keyword is the name of the setting's
    /// URL parameter.
    Conflict {
        /// The service does not support locks without an expiry.
        Lease = "lease",
        /// The storage check does not work with this workload.
        Storage = "storage",
        /// A job period is set, but the workload is not a scheduled job.
        Every = "every",
        /// A minimum hold time is set, but a leader holds its lock indefinitely.
        Hold = "hold",
        /// An early release is requested, but a leader does not release its lock after a write, and
        /// a transaction holds its lock until it ends.
        Unlock = "unlock",
        /// Renewal is turned off or limited, but a leader always renews its lease.
        Renew = "renew",
        /// A renewal interval is set, but no client renews.
        Interval = "interval",
        /// A renewal deadline is set, but no client renews.
        Deadline = "deadline",
        /// The pause starts at a point that client A never reaches.
        PauseAt = "pause-at",
    }
}

/// A problem that made validation change a parameter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ValidationIssue {
    /// A number is out of range, and is clamped.
    OutOfRange,
    /// A fault targets a client or server that is not part of the run, and is dropped.
    MissingFaultTarget(Fault),
    /// A setting conflicts with the other settings, and is reset to its default.
    Conflict(Conflict),
    /// The storage check needs something that the service does not provide, and is disabled.
    UnsupportedStorageCheck(StorageCheckKind),
}

impl ValidationIssue {
    /// Returns whether this issue can be ignored, because the setting that was dropped would have
    /// had no effect on the run.
    pub(crate) fn is_ignorable(&self) -> bool {
        let ValidationIssue::Conflict(conflict) = self else {
            return false;
        };
        !matches!(conflict, Conflict::Lease | Conflict::Storage | Conflict::PauseAt)
    }
}

/// Returns the storage checks that a workload supports. A scheduled job supports fewer because it
/// sends an email without reading anything first.
pub fn supported_storage_checks(workload: WorkloadKind) -> &'static [StorageCheckKind] {
    use StorageCheckKind::*;
    match workload {
        WorkloadKind::Update | WorkloadKind::Leader => {
            &[Unchecked, Fencing, Conditional, LockValue, Transaction]
        }
        WorkloadKind::Cron => &[Unchecked, Fencing, IdempotencyKey],
    }
}

impl Params {
    /// Returns the validated parameters, and an issue for each change that validation made.
    pub(crate) fn validate(&self) -> (Params, Vec<ValidationIssue>) {
        let mut params = self.clamped();
        let mut issues = Vec::new();
        if params != *self {
            issues.push(ValidationIssue::OutOfRange);
        }

        for fault in params.faults.iter() {
            if !params.has_fault_target(fault) {
                issues.push(ValidationIssue::MissingFaultTarget(*fault));
            }
        }
        params.library = params.library().map(|library| library.id);
        params.faults = params.faults.filter_map(|_, fault| {
            if params.has_fault_target(&fault) { Some(fault) } else { None }
        });

        issues.extend(params.resolve_conflicts().into_iter().map(ValidationIssue::Conflict));

        if !params.supports_storage_check(params.storage) {
            issues.push(ValidationIssue::UnsupportedStorageCheck(params.storage));
            params.storage = StorageCheckKind::Unchecked;
        }
        (params, issues)
    }

    /// Returns the parameters with every invalid or conflicting value replaced.
    #[must_use]
    pub(crate) fn normalized(&self) -> Params {
        self.validate().0
    }

    /// Returns whether the service and the workload provide what a storage check needs.
    pub fn supports_storage_check(&self, policy: StorageCheckKind) -> bool {
        supported_storage_checks(self.workload).contains(&policy)
            && match policy {
                StorageCheckKind::Unchecked
                | StorageCheckKind::Conditional
                | StorageCheckKind::IdempotencyKey => true,
                StorageCheckKind::Fencing => self.profile().has_tokens,
                StorageCheckKind::LockValue => self.profile().has_lock_values,
                StorageCheckKind::Transaction => self.profile().has_transactions,
            }
    }

    /// Returns whether the clients and servers that a fault targets are part of the run.
    pub(crate) fn has_fault_target(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients)
    }

    /// Clamps every number to its range. Parsed values are always in range, but computed values may
    /// not be.
    fn clamped(&self) -> Params {
        fn clamp_to<T: Ord + Copy>(value: T, range: std::ops::RangeInclusive<T>) -> T {
            value.clamp(*range.start(), *range.end())
        }
        Params {
            lease: self
                .lease
                .finite()
                .map_or(Duration::FOREVER, |lease| clamp_to(lease, ranges::LEASE)),
            pause: clamp_to(self.pause, ranges::PAUSE),
            pause_at: self.pause_at.filter(|start| ranges::is_start_in_range(*start)),
            work: clamp_to(self.work, ranges::WORK),
            every: clamp_to(self.every, ranges::EVERY),
            hold: clamp_to(self.hold, ranges::HOLD),
            interval: self.interval.map(|interval| clamp_to(interval, ranges::RENEWAL)),
            deadline: self.deadline.map(|deadline| clamp_to(deadline, ranges::RENEWAL)),
            clients: clamp_to(self.clients, ranges::CLIENTS),
            latency: clamp_to(self.latency, ranges::LATENCY),
            jitter: clamp_to(self.jitter, ranges::LATENCY),
            faults: self.faults.filter_map(|_, fault| {
                if ranges::is_fault_in_range(&fault) { Some(fault) } else { None }
            }),
            starts: self.starts.clamped(),
            tick: self.tick.map(|tick| clamp_to(tick, ranges::TICK)),
            deployment: self.deployment.clamped(),
            watch_retry: clamp_to(self.watch_retry, ranges::WATCH_RETRY),
            connection: self.connection.clamped(),
            lock_delay: self.lock_delay.map(|delay| clamp_to(delay, ranges::LOCK_DELAY)),
            keepalive: clamp_to(self.keepalive, ranges::KEEPALIVE),
            nodes: clamp_to(self.nodes | 1, ranges::NODES[0]..=ranges::NODES[3]),
            tries: self.tries.map(|tries| clamp_to(tries, ranges::TRIES)),
            max_wait: self.max_wait.map(|wait| clamp_to(wait, ranges::MAX_WAIT)),
            renew_threshold: clamp_to(self.renew_threshold, ranges::RENEWAL),
            max_session: self.max_session.map(|duration| clamp_to(duration, ranges::LEASE)),
            retry: clamp_to(self.retry, ranges::RETRY),
            slew: clamp_to(self.slew, ranges::SLEW),
            lag: clamp_to(self.lag, ranges::LAG),
            ..*self
        }
    }

    /// Resets each conflicting setting to its default, and returns the conflicts.
    pub fn resolve_conflicts(&mut self) -> Vec<Conflict> {
        Conflict::ALL.iter().copied().filter(|conflict| self.resolve_conflict(*conflict)).collect()
    }

    fn resolve_conflict(&mut self, conflict: Conflict) -> bool {
        fn reset_if<T: PartialEq + Copy>(conflicts: bool, setting: &mut T, default: T) -> bool {
            conflicts && std::mem::replace(setting, default) != default
        }

        let defaults = Params::default();
        let workload = self.workload;
        let is_leader = workload == WorkloadKind::Leader;
        match conflict {
            Conflict::Lease => {
                let must_expire = self.lease.finite().is_none() && !self.profile().can_omit_expiry;
                reset_if(must_expire, &mut self.lease, defaults.lease)
            }
            Conflict::Storage => reset_if(
                !supported_storage_checks(workload).contains(&self.storage),
                &mut self.storage,
                StorageCheckKind::Unchecked,
            ),
            Conflict::Every => {
                reset_if(workload != WorkloadKind::Cron, &mut self.every, defaults.every)
            }
            Conflict::Hold => reset_if(is_leader, &mut self.hold, defaults.hold),
            Conflict::Unlock => {
                let cannot_release_early = is_leader
                    || (self.storage == StorageCheckKind::Transaction
                        && self.supports_storage_check(self.storage));
                reset_if(cannot_release_early, &mut self.unlock, ReleaseTiming::AfterWriteConfirmed)
            }
            Conflict::Renew => reset_if(
                is_leader && self.renew != RenewalChoice::On,
                &mut self.renew,
                RenewalChoice::Auto,
            ),
            Conflict::PauseAt => {
                let is_unreachable = match self.pause_at {
                    Some(Start::After { anchor: Anchor::Checked, .. }) => !self.check,
                    Some(Start::After { anchor: Anchor::Read, .. }) => workload.is_scheduled(),
                    Some(Start::After { anchor: Anchor::Release, .. }) => is_leader,
                    Some(Start::After { .. } | Start::At(_)) | None => false,
                };
                reset_if(is_unreachable, &mut self.pause_at, None)
            }
            Conflict::Interval => reset_if(!self.has_renewals(), &mut self.interval, None),
            Conflict::Deadline => reset_if(!self.has_renewals(), &mut self.deadline, None),
        }
    }
}
