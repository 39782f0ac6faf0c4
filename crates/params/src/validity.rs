//! The one place that decides which parameters go together, and what is used where they do not.

use locksim_model::{Duration, Fault, Policy, Unlock, WorkloadKind};

use super::choices::Renewal;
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
pub enum Problem {
    /// A number lies outside its range. The nearest one is used.
    OutOfRange,
    /// A fault needs a client or a server that does not take part. It is left out.
    Absent(Fault),
    /// A setting makes no sense with the others. It gets its default.
    Conflict(Conflict),
    /// The storage was to check something that the service does not provide. It checks nothing.
    Unavailable(Policy),
}

impl Problem {
    /// Returns whether the run is still the one that was meant, because the setting that is dropped has
    /// nothing to act on.
    pub(crate) fn is_harmless(&self) -> bool {
        matches!(self, Problem::Conflict(it) if ![Conflict::Lease, Conflict::Storage].contains(it))
    }
}

/// What a storage can check of the writes of a workload. The sender of an e-mail has read nothing.
pub fn policies(workload: WorkloadKind) -> &'static [Policy] {
    use Policy::*;
    match workload {
        WorkloadKind::Update | WorkloadKind::Leader => {
            &[Any, Fencing, Conditional, Value, Transaction]
        }
        WorkloadKind::Cron => &[Any, Fencing, Idempotent],
    }
}

impl Params {
    /// The parameters that a run really uses, and why any of them differs from these.
    pub(crate) fn validate(&self) -> (Params, Vec<Problem>) {
        let mut params = self.clamped();
        let mut problems = Vec::from_iter((params != *self).then_some(Problem::OutOfRange));
        problems.extend(
            params
                .faults
                .iter()
                .filter(|it| !params.has_place_for(it))
                .map(|it| Problem::Absent(*it)),
        );
        params.library = params.library().map(|it| it.id);
        params.faults = params.faults.filter_map(|_, it| params.has_place_for(&it).then_some(it));
        problems.extend(params.resolve_conflicts().into_iter().map(Problem::Conflict));
        if !params.allows(params.storage) {
            problems
                .push(Problem::Unavailable(std::mem::replace(&mut params.storage, Policy::Any)));
        }
        (params, problems)
    }

    /// The parameters that a run really uses.
    #[must_use]
    pub(crate) fn settled(&self) -> Params {
        self.validate().0
    }

    /// Whether the service and the workload provide what the storage needs for a policy.
    pub fn allows(&self, policy: Policy) -> bool {
        policies(self.workload).contains(&policy)
            && match policy {
                Policy::Any | Policy::Conditional | Policy::Idempotent => true,
                Policy::Fencing => self.profile().has_tokens,
                Policy::Value => self.profile().has_values,
                Policy::Transaction => self.profile().has_transactions,
            }
    }

    /// Whether the clients and servers that a fault needs take part.
    pub(crate) fn has_place_for(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients)
    }

    /// A link has no number outside its range, but a calculation can come to one.
    fn clamped(&self) -> Params {
        fn within<T: Ord + Copy>(value: T, range: std::ops::RangeInclusive<T>) -> T {
            value.clamp(*range.start(), *range.end())
        }
        Params {
            lease: self.lease.finite().map_or(Duration::FOREVER, |it| within(it, ranges::LEASE)),
            pause: within(self.pause, ranges::PAUSE),
            work: within(self.work, ranges::WORK),
            every: within(self.every, ranges::EVERY),
            hold: within(self.hold, ranges::HOLD),
            interval: self.interval.map(|it| within(it, ranges::RENEWAL)),
            deadline: self.deadline.map(|it| within(it, ranges::RENEWAL)),
            clients: within(self.clients, ranges::CLIENTS),
            latency: within(self.latency, ranges::LATENCY),
            jitter: within(self.jitter, ranges::LATENCY),
            faults: self.faults.filter_map(|_, it| ranges::allow(&it).then_some(it)),
            starts: self.starts.clamped(),
            tick: within(self.tick, ranges::TICK),
            lockdelay: self.lockdelay.map(|it| within(it, ranges::LOCK_DELAY)),
            keepalive: within(self.keepalive, ranges::KEEPALIVE),
            nodes: within(self.nodes | 1, ranges::NODES[0]..=ranges::NODES[3]),
            tries: self.tries.map(|it| within(it, ranges::TRIES)),
            max_session: self.max_session.map(|it| within(it, ranges::LEASE)),
            retry: within(self.retry, ranges::RETRY),
            slew: within(self.slew, ranges::SLEW),
            lag: within(self.lag, ranges::LAG),
            ..*self
        }
    }

    /// Gives each setting that conflicts with the others its default, and returns the conflicts.
    pub fn resolve_conflicts(&mut self) -> Vec<Conflict> {
        Conflict::ALL.iter().copied().filter(|conflict| self.mend(*conflict)).collect()
    }

    fn mend(&mut self, conflict: Conflict) -> bool {
        fn reset<T: PartialEq + Copy>(is_senseless: bool, setting: &mut T, usual: T) -> bool {
            is_senseless && std::mem::replace(setting, usual) != usual
        }
        let (usual, workload) = (Params::default(), self.workload);
        let leads = workload == WorkloadKind::Leader;
        match conflict {
            Conflict::Lease => {
                let must_expire = self.lease.finite().is_none() && !self.profile().can_omit_expiry;
                reset(must_expire, &mut self.lease, usual.lease)
            }
            Conflict::Storage => {
                reset(!policies(workload).contains(&self.storage), &mut self.storage, Policy::Any)
            }
            Conflict::Every => reset(workload != WorkloadKind::Cron, &mut self.every, usual.every),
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
