//! Describes a failover from one lock server to another, and what the second server knows.

use locksim_model::event::LockEndReason;
use locksim_model::protocol::Protocol;
use locksim_model::{ClientId, Duration, Time};

use super::types::ServiceFaultKind;
use super::{Interval, NEVER, Run};

/// A failover in which a replica replaces the primary, or a follower replaces the leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Failover {
    /// The interval from the failure of the old server until the new server takes over.
    pub span: Interval,
    /// Whether the new server is an elected follower rather than a promoted replica.
    pub is_election: bool,
    /// The time that a grant takes to reach the new server, or `None` if locks are not replicated.
    pub replication_lag: Option<Duration>,
    /// The client that holds the lock when the old server fails, and what happens to its lock.
    pub holder: Option<(ClientId, FailoverEffect)>,
}

/// The effect of a failover on the current lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailoverEffect {
    /// The new server has a copy of the lock.
    Preserved,
    /// The grant has not reached the new server.
    NotReplicated,
    /// The new server's copy has expired, because the latest renewals have not reached it.
    CopyExpired,
}

impl Run {
    /// Returns the failover of a single-server lock, if it is the only service fault of the run.
    pub fn failover(&self) -> Option<Failover> {
        let [fault] = self.service_faults.as_slice() else { return None };
        if self.multi_server_count().is_some() || fault.span.to == NEVER {
            return None;
        }
        let replication_lag = match (fault.kind, self.setup().profile().protocol) {
            (ServiceFaultKind::Leaderless, _) => Some(Duration::ZERO),
            (ServiceFaultKind::ReplicaPromoted, Protocol::Keys(rules)) => rules.replication_lag,
            (ServiceFaultKind::ReplicaPromoted, _) => None,
            _ => return None,
        };
        Some(Failover {
            span: fault.span,
            is_election: fault.kind == ServiceFaultKind::Leaderless,
            replication_lag,
            holder: self.holder_at_failover(fault.span.from, replication_lag),
        })
    }

    /// Returns the interval from the grant of a lock until its server fails over.
    pub fn grant_to_failover(&self) -> Option<Interval> {
        let (Failover { span, holder, .. }, tenures) = (self.failover()?, self.tenures.iter());
        let (client, _) = holder?;
        let held = tenures
            .filter(|tenure| tenure.client == client)
            .rfind(|tenure| tenure.span.from <= span.from)?;
        Some(Interval { from: held.span.from, to: span.from })
    }

    fn holder_at_failover(
        &self,
        at: Time,
        lag: Option<Duration>,
    ) -> Option<(ClientId, FailoverEffect)> {
        let lost = self
            .tenures
            .iter()
            .find(|it| it.span.to == at && it.end_reason == Some(LockEndReason::StateLost));
        match lost {
            Some(tenure) if lag.is_some_and(|lag| tenure.span.from + lag <= at) => {
                Some((tenure.client, FailoverEffect::CopyExpired))
            }
            Some(tenure) => Some((tenure.client, FailoverEffect::NotReplicated)),
            None => {
                let tenure = self.tenure_at(at).filter(|it| it.span.from < at)?;
                Some((tenure.client, FailoverEffect::Preserved))
            }
        }
    }
}
