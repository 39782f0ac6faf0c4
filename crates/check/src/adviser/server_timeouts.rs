//! Sizes the timeouts of a server that bound the failover time, whatever the lease is.

use locksim_model::{Duration, ServiceKind};
use locksim_params::{Resolved, schema};

use super::requirement::{LockOrigin, RequiredValues};
use super::rounding::{DurationGrid, SECOND};

/// The longest `client_connection_check_interval` to propose. Each check is one system call.
const MAX_QUERY_CHECK: Duration = Duration::from_secs(10);

/// Returns `lock` in a deployment that leaves the required failover time to the lock's own durations. It
/// has a standby, and its server's timeouts are short.
pub fn with_fast_deployment(lock: &Resolved, required: RequiredValues) -> Resolved {
    let Some(failover_time) = required.failover_time else { return *lock };
    let keys = [&schema::STANDBY, &schema::USER_TIMEOUT];
    let has_bound = keys.iter().any(|key| (key.is_relevant)(lock.params()));
    if !has_bound || required.origin == LockOrigin::Simulation {
        return *lock;
    }

    let available =
        failover_time.saturating_sub(lock.setup().workload.period().unwrap_or_default());
    let shortened = |current: Duration, max: Duration| {
        let round = DurationGrid::coarse(SECOND).longest_passing(|timeout| timeout <= max);
        if current.is_zero() || current > max { round.unwrap_or(SECOND) } else { current }
    };

    lock.edit(|params| {
        let deployment = &mut params.deployment;
        deployment.has_standby = Some(true);
        deployment.start_timeout = Duration::ZERO;
        if params.service == ServiceKind::Postgres {
            let interval = MAX_QUERY_CHECK.min(available / 10);
            deployment.query_check = shortened(deployment.query_check, interval);
            deployment.user_timeout = shortened(deployment.user_timeout, available / 2);
        }
    })
}

/// Gives `fixed` as much of the deployment of `original` back as the failover time allows. A standby is
/// never part of a fix.
pub fn with_own_deployment(
    mut fixed: Resolved,
    original: &Resolved,
    required: RequiredValues,
) -> Resolved {
    let own = original.params().deployment;
    if fixed.params().deployment == own {
        return fixed;
    }

    let fits = |candidate: &Resolved| required.meets_failover_time(candidate);
    let unchecked = fixed.edit(|params| params.deployment.query_check = own.query_check);
    if fits(&unchecked) {
        fixed = unchecked;
    }
    let patient = fixed.edit(|params| params.deployment.user_timeout = own.user_timeout);
    if fits(&patient) {
        fixed = patient;
    }

    let with = |timeout| fixed.edit(|params| params.deployment.start_timeout = timeout);
    let start_timeout = if fits(&with(own.start_timeout)) {
        own.start_timeout
    } else {
        let timeouts = DurationGrid::coarse(SECOND).up_to(own.start_timeout);
        timeouts.longest_passing(|timeout| fits(&with(timeout))).unwrap_or_default()
    };
    with(start_timeout).edit(|params| params.deployment.has_standby = own.has_standby)
}
