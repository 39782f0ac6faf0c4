//! Safety margins for the timings that the limit computations do not simulate.
//!
//! Limits are computed with the maximum latency and the longest backoffs. A mix of short and long
//! delays can be worse. One function per protocol bounds the difference, and the tests check these
//! bounds against runs with random seeds.

use super::worst_case::{A, with_max_latency};
use crate::protocol::{MAX_GROWTH_STEPS, Protocol, RenewalRetry, SessionRules, Transport};
use crate::setup::{AbortPolicy, RenewalPolicy, Setup};
use crate::time::Duration;

/// Safety margins: upper bounds on how much worse any run can be than the runs that are simulated.
#[derive(Clone, Copy, Default)]
pub(super) struct Margins {
    /// The safety margin that is added to every pause that a holder has to tolerate.
    pub pause: Duration,
    /// The safety margin that is added to every outage that a holder has to tolerate.
    pub outage: Duration,
    /// The further safety margin for an outage in which requests are refused.
    pub refusal: Duration,
    /// The further safety margin for an outage in which requests go unanswered.
    pub silence: Duration,
    /// The safety margin that is added to the work during an outage.
    pub work: Duration,
    /// The safety margin that is added to the measured failover time.
    pub failover: Duration,
    /// How long a partitioned leader may keep working after its lease expires, regardless of its
    /// settings.
    pub step_down: Duration,
}

impl Margins {
    pub fn of(lock: &Setup) -> Margins {
        let margins = match lock.profile().protocol {
            Protocol::Sessions(rules) => session_margins(lock, rules),
            Protocol::Keys(_) => key_margins(lock),
            Protocol::Record(_) => record_margins(lock),
            Protocol::Connection(_) => connection_margins(lock),
        };
        // A job's timer does not wait for a reply, so a late request that happens to be fast can
        // just miss the lock, and be followed by a slow one.
        let missed_job = margin_if(lock.workload.kind().is_scheduled(), lock.jitter);
        Margins { failover: margins.failover.max(missed_job), ..margins }
    }
}

/// Returns the safety margins for a session lock (etcd, ZooKeeper, Chubby, Consul). They consist of
/// the [`renewal_margins`] plus the following:
///
/// - Outage: with shorter backoffs at first, a reconnection can fail just before the outage ends,
///   and be followed by the longest backoff. This does not apply to a leader that steps down as soon
///   as it is disconnected.
/// - Refusal: that reconnection also waits for its error, which takes a round trip.
/// - Failover: a waiter whose own session may have expired confirms the session before it takes the
///   lock, which costs one more round trip.
/// - Step-down: a library that has no deadline and checks its lease only periodically notices the
///   expiry up to one check interval late. It also times the lease from when the reply arrives.
fn session_margins(lock: &Setup, rules: SessionRules) -> Margins {
    let steps_down =
        lock.client_rules.sessions().suspends_leadership && lock.workload.kind().is_leader();
    let reconnect =
        margin_if(!steps_down, lock.client_connection().reconnect.of_library().longest());

    let slowest = with_max_latency(lock);
    let confirms_session = rules.token_comes_with_grant
        && lock.workload.period().is_none()
        && slowest.max_renewal_gap() >= lock.granted_lease();

    let scan = rules.session_loss_timeout.check_interval;
    let checks_periodically = !scan.is_zero() && lock.deadline.is_none();

    let renewal = renewal_margins(lock);
    Margins {
        outage: renewal.outage + reconnect,
        refusal: margin_if(!reconnect.is_zero(), lock.max_latency() * 2),
        failover: margin_if(confirms_session, slowest.latency * 2),
        step_down: margin_if(checks_periodically, scan + lock.max_latency() * 3),
        ..renewal
    }
}

/// Returns the safety margins for a lock key with a TTL (Redis, Redlock, ShedLock). The failover time
/// needs none, because the waiter's worst-case polling is simulated. They consist of the
/// [`renewal_margins`] plus the following:
///
/// - Pause: a library can be slow to act on a timer that was due in a pause. A holder has such a timer
///   only if its last reply came within the renewal interval, which it may not in the slowest run.
/// - Step-down: a library that checks its lease only between renewals waits for the last to time out.
/// - Refusal: resends are simulated with their shortest waits, but the longest can follow the last error.
/// - Silence: they are simulated with their longest waits, but shorter ones can put one more resend into
///   the outage, or use up the resends sooner.
fn key_margins(lock: &Setup) -> Margins {
    let awaits_renewal = !lock.client_rules.keys().last_retry_overrun.is_zero()
        && lock.abort_policy(A) != AbortPolicy::OnLocalExpiry
        && lock.deadline.is_none();
    let round_trips = lock.latency * 2..=lock.max_latency() * 2;
    let reply_races_timer = lock.has_renewals()
        && !lock.jitter.is_zero()
        && round_trips.contains(&lock.renewal_interval());

    let resends = lock.client_connection().resends;
    let longest_wait = resends.backoff.after(resends.after_error.saturating_sub(1)).longest();
    let timeouts = lock.granted_lease().as_micros() / lock.request_timeout().as_micros().max(1);
    let spread = |failures: u64| resends.backoff.after(failures as u32).spread();
    let count = timeouts.min(resends.after_timeout.min(MAX_GROWTH_STEPS).into());
    let total_spread = (0..count).map(spread).fold(Duration::ZERO, |sum, one| sum + one);
    // Otherwise, the attempts are never further apart than a timeout and a wait.
    let time_left = lock.granted_lease().saturating_sub(lock.renewal_interval());
    let can_use_up_resends = lock.client_connection().renewal_retry != RenewalRetry::OnTimeout
        && time_left.as_micros() / lock.request_timeout().as_micros().max(1)
            > resends.after_timeout.into();
    let longest_gap = lock.request_timeout() + resends.backoff.longest;
    let silence = if can_use_up_resends { total_spread } else { total_spread.min(longest_gap) };
    let is_random = resends.is_random() && lock.has_renewals();
    // A holder that gives up after its last resend tolerates no outage that outlasts them all.
    let round_trip = (lock.max_latency() * 2).max(Duration::from_millis(1));
    let resend_time = round_trip * (u64::from(resends.after_error) + 2) + longest_wait;
    let gives_up_early = lock.client_connection().renewal_retry == RenewalRetry::Never
        && lock.renewal_interval() + round_trip + resend_time < lock.granted_lease();

    let renewal = renewal_margins(lock);
    Margins {
        refusal: margin_if(is_random && !gives_up_early, longest_wait),
        silence: margin_if(is_random, silence),
        pause: renewal.pause + margin_if(reply_races_timer, lock.client_rules.keys().resume_delay),
        step_down: margin_if(awaits_renewal, lock.renewal_timeout()),
        ..renewal
    }
}

/// Returns the safety margins for a lock record whose expiry is timed by the waiters (Kubernetes).
/// They consist of the [`renewal_margins`] plus the following:
///
/// - Failover: with jitter, a waiter's poll can miss the expiry more narrowly than with any
///   constant latency, which costs up to one round trip.
fn record_margins(lock: &Setup) -> Margins {
    Margins {
        failover: margin_if(!lock.jitter.is_zero(), lock.max_latency() * 2),
        ..renewal_margins(lock)
    }
}

/// Returns the safety margins for a connection-scoped lock (PostgreSQL). Such a lock has no lease,
/// but a leader's periodic connection check is timed like a renewal.
fn connection_margins(lock: &Setup) -> Margins {
    renewal_margins(lock)
}

/// Returns the safety margins that account for the effect of jitter on renewals, in any protocol.
/// They are zero without jitter.
///
/// - The round trip before the fault may have been unusually fast, so the lease began sooner.
/// - A client that stops renewing when it writes may do so just before a renewal is due.
/// - In an outage, a lease that began sooner may expire just before the last retry.
/// - The library may give up that much sooner too, and so before the work has ended.
fn renewal_margins(lock: &Setup) -> Margins {
    if lock.jitter.is_zero() {
        return Margins::default();
    }
    let stops_at_write = lock.clients[A].renewal == RenewalPolicy::UntilWrite;
    let pause = lock.jitter * 2 + margin_if(stops_at_write, lock.max_latency() * 2);
    let waits_for_timeout = lock.client_connection().transport == Transport::ReplacedOnTimeout;
    let timeout = margin_if(waits_for_timeout, lock.request_timeout().finite().unwrap_or_default());
    let outage = pause + lock.renewal_timeout().max(timeout);
    Margins { pause, outage, work: outage, ..Margins::default() }
}

fn margin_if(applies: bool, margin: Duration) -> Duration {
    if applies { margin } else { Duration::ZERO }
}
