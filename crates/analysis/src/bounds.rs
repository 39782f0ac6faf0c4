//! The defaults and the facts of a deployment that no run simulates, and that make a limit worse.

use locksim_model::limits::{Limit, LimitValue};
use locksim_model::{
    Anchor, ClientId, Duration, Extent, Fault, FaultKind, ServiceKind, Setup, Start, Target,
};
use locksim_params::library::{LibraryId, LimitKind};
use locksim_params::{Resolved, UsingMode, schema};

/// How long Linux resends a segment before it drops the connection (`tcp_retries2`, measured).
pub const TCP_RETRANSMISSION: Duration = Duration::from_secs(940);

/// How long Kubernetes leaves a pod on a dead node: 50 s until the node counts as unreachable
/// (`node-monitor-grace-period`), and 300 s for which a pod tolerates that.
pub const POD_EVICTION: Duration = Duration::from_secs(350);

/// The reason why a limit is worse than in any simulated run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BoundCause {
    /// A pause of the whole host stops its Consul agent too, so its node fails its health check.
    HostPause,
    /// PostgreSQL does not notice that a client is dead while it runs that client's query.
    RunningQuery,
    /// TCP sends no keepalive probes while it resends a reply.
    UnacknowledgedReply,
    /// Patroni first tries to restart a PostgreSQL that has crashed.
    PrimaryRestart,
    /// Patroni may not promote any replica.
    NoPromotion,
    /// A Kubernetes leader has no standby, so the next one is a pod that replaces it.
    PodReplacement,
    /// redsync may give up on each attempt before its reply arrives.
    AttemptTimeout,
}

/// A limit that is worse than the simulated one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bound {
    /// The reason.
    pub cause: BoundCause,
    /// The limit without that reason.
    pub simulated: LimitValue,
}

impl Bound {
    /// Returns whether a run can show the limit.
    pub fn has_witness(self) -> bool {
        self.cause == BoundCause::HostPause
    }

    /// Makes a simulated limit of `lock` as bad as it really is, and returns why if that changes it.
    pub fn apply(lock: &Resolved, kind: LimitKind, limit: &mut Limit) -> Option<Bound> {
        let simulated = limit.duration;
        let (cause, value) = match kind {
            LimitKind::Pause => {
                let timeout = lock.setup().profile().node_timeout()?;
                let longest = timeout.saturating_sub(Duration::from_millis(1));
                if !simulated.covers(timeout) {
                    return None;
                }
                limit.witness = with_host_pause(lock.setup(), longest);
                (BoundCause::HostPause, LimitValue::Finite(longest))
            }
            LimitKind::Failover => slower_failover(lock, simulated.finite()?)?,
            LimitKind::Work | LimitKind::Skew | LimitKind::Outage | LimitKind::LeaderOverlap => {
                return None;
            }
        };
        limit.duration = value;
        Some(Bound { cause, simulated })
    }
}

/// Returns the run in which client A's whole host pauses during its work, which also partitions it.
pub fn with_host_pause(run: &Setup, duration: Duration) -> Setup {
    let host = Target::Connection(ClientId::A, None);
    let partition = Fault::new(FaultKind::Partition, host, Extent::For(duration));
    let faults = [Fault::pause(ClientId::A, duration), partition];
    run.with_faults(
        faults.map(|fault| fault.with_start(Start::at_anchor(ClientId::A, Anchor::Work))),
    )
}

fn slower_failover(lock: &Resolved, simulated: Duration) -> Option<(BoundCause, LimitValue)> {
    let params = lock.params();
    let is_alone =
        (schema::STANDBY.is_relevant)(params) && params.deployment.has_standby == Some(false);
    let is_patroni = params.library == Some(LibraryId::Patroni);
    if exceeded_attempt_timeout(lock).is_some() {
        return Some((BoundCause::AttemptTimeout, LimitValue::Unknown));
    }
    if is_alone && is_patroni {
        return Some((BoundCause::NoPromotion, LimitValue::Unbounded));
    }

    let (cause, duration) = if is_alone {
        // The new pod still has to see the Lease go unrenewed.
        (BoundCause::PodReplacement, POD_EVICTION + lock.setup().granted_lease())
    } else if is_patroni {
        // One loop notices the crash, and another that the timeout has passed (`ha.py`).
        let loop_wait = lock.setup().nominal_interval(lock.setup().granted_lease());
        (BoundCause::PrimaryRestart, params.deployment.start_timeout + loop_wait * 2)
    } else if params.service == ServiceKind::Postgres {
        let (cause, held) = longest_dead_session(lock);
        (cause, simulated.saturating_sub(params.keepalive) + held)
    } else {
        return None;
    };
    if duration > simulated { Some((cause, LimitValue::Finite(duration))) } else { None }
}

/// Returns for how long PostgreSQL can keep the session of a dead host that was running a query, which
/// is at most as long as the work.
fn longest_dead_session(lock: &Resolved) -> (BoundCause, Duration) {
    let keepalive = lock.params().keepalive;
    let deployment = lock.params().deployment;
    let work = lock.setup().max_work_duration();
    let query = match deployment.query_check {
        Duration::ZERO => work,
        interval => work.min(keepalive + interval),
    };
    let retransmission = match deployment.user_timeout {
        Duration::ZERO => TCP_RETRANSMISSION,
        timeout => timeout,
    };
    // The query can end just before keepalive would have dropped the connection.
    let reply = work.min(keepalive) + retransmission;
    if query > reply {
        (BoundCause::RunningQuery, query)
    } else {
        (BoundCause::UnacknowledgedReply, reply)
    }
}

/// Returns `lock` with the keepalive timeout after which PostgreSQL can drop a silent connection at the
/// earliest, because `tcp_user_timeout` cuts the probes short.
pub fn with_earliest_disconnect(lock: &Resolved) -> Resolved {
    let timeout = lock.params().deployment.user_timeout;
    if timeout.is_zero() || timeout >= lock.params().keepalive {
        return *lock;
    }
    lock.edit(|params| params.keepalive = timeout)
}

/// Returns the time that redsync allows an attempt, if a round trip can take longer. That is 5% of the
/// expiry (`timeoutFactor`), and it applies to a slow reply if the driver honors its context.
pub fn exceeded_attempt_timeout(lock: &Resolved) -> Option<Duration> {
    let timeout = lock.setup().granted_lease() / 20;
    let is_exceeded = lock.params().library == Some(LibraryId::Redsync)
        && lock.setup().max_latency() * 2 > timeout;
    if is_exceeded { Some(timeout) } else { None }
}

/// Returns how long after its first attempt a node-redlock client first renews, if it waits for `wait`.
pub(crate) fn renewal_after_wait(lock: &Resolved, wait: Duration) -> Duration {
    let interval = lock.setup().renewal_interval();
    if lock.params().using == UsingMode::Off { wait + interval } else { wait.max(interval) }
}

/// Returns the setup in which a tolerance of `lock` is measured. If its library counts a wait against the
/// lease, a holder renews as late as it would after the longest wait.
pub fn with_longest_wait(lock: &Resolved, kind: LimitKind) -> Setup {
    let setup = *lock.setup();
    if !lock.params().counts_wait_against_lease() {
        return setup;
    }

    // The limit on the work is that of the other clients' work too, and a leader's has no end.
    let mut wait = setup.longest_wait().min(setup.granted_lease());
    if kind != LimitKind::Work && !setup.workload.kind().is_leader() {
        let tenure = setup.max_work_duration().max(setup.workload.min_hold());
        let turn = tenure + *setup.polling_range().end();
        wait = wait.min(turn * u64::from(setup.clients.count() - 1));
    }

    let first_renewal = renewal_after_wait(lock, wait);
    if first_renewal == setup.renewal_interval() {
        return setup;
    }
    Setup { interval: Some(first_renewal), ..setup }
}
