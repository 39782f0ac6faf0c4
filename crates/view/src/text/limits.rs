//! Text for the table of limits: pause tolerance, outage tolerance, failover time and data loss.

use locksim_analysis::bounds::{Bound, BoundCause, POD_EVICTION, TCP_RETRANSMISSION};
use locksim_analysis::sort::CompactSort as _;
use locksim_model::limits::{DataLoss, LimitValue, Limits};
use locksim_model::{Duration, OutageMode, ServiceKind, Setup, StorageCheckKind};
use locksim_params::library::{LibraryId, LimitKind};
use locksim_params::{CacheScope, Resolved, schema};

use super::names::nowrap_duration;
use super::precision::format_exact;
use super::services::{CONSUL_LOCK_CAVEAT, service_text};

/// The assumptions that apply to the limits of every lock.
pub const ASSUMPTIONS: &str = "These limits assume a single fault at the worst possible time. Each \
    client acquires the lock once. The failover time is that of a client that is still asking for the \
    lock, and is not busy with a job of its own.";

/// One row in the table of limits.
pub struct LimitRow {
    /// The row's heading.
    pub question: &'static str,
    /// The formatted value. Tolerances are rounded down, and the failover time is rounded up.
    pub answer: String,
    /// An example run that demonstrates the limit.
    pub witness: Option<Setup>,
}

fn format_limit(limit: LimitValue, unbounded: &str, round: fn(Duration) -> Duration) -> String {
    match limit {
        LimitValue::Finite(duration) => format_exact_nowrap(round(duration)),
        LimitValue::Unbounded => unbounded.into(),
        LimitValue::Impossible => "none".into(),
        LimitValue::Unknown => "unknown".into(),
    }
}

/// Describes an outage mode as a condition, such as "if requests hang".
pub fn outage_condition(mode: OutageMode) -> &'static str {
    match mode {
        OutageMode::Hang => "if requests hang",
        OutageMode::Refuse => "if requests are refused",
        OutageMode::Drop => "if connections go silent",
        OutageMode::LoseState => "if the service restarts",
    }
}

/// Lists the tolerance for each form of outage, starting with the lowest, as in "none if connections go
/// silent, and 5 s otherwise". Returns `None` if they are all the same.
pub fn describe_outage_forms(
    limits: impl IntoIterator<Item = (OutageMode, LimitValue)>,
) -> Option<String> {
    let mut limits: Vec<(OutageMode, LimitValue)> = limits.into_iter().collect();
    limits.compact_sort_by_key(|(_, limit)| *limit);
    let format = |limit: LimitValue| match limit {
        LimitValue::Finite(duration) if round_down(duration).is_zero() => "none".into(),
        _ => format_limit(limit, "unlimited", round_down),
    };

    let groups: Vec<&[(OutageMode, LimitValue)]> =
        limits.chunk_by(|one, other| format(one.1) == format(other.1)).collect();
    let [rest @ .., last] = &groups[..] else { return None };
    if rest.is_empty() {
        return None;
    }

    let describe = |group: &[(OutageMode, LimitValue)]| {
        let conditions: Vec<&str> = group.iter().map(|(mode, _)| outage_condition(*mode)).collect();
        format!("{} {}", format(group[0].1), conditions.join(" or ").replace(" or if ", " or "))
    };
    let rest: Vec<String> = rest.iter().copied().map(describe).collect();
    let last =
        if last.len() > 1 { format!("{} otherwise", format(last[0].1)) } else { describe(last) };
    Some(format!("{}, and {last}", rest.join(", ")))
}

/// Returns the precision to which a limit is rounded: 0.1 s, 1 s or 1 min, depending on its size.
fn precision(duration: Duration) -> Duration {
    Duration::from_millis(match duration.as_millis() / 1_000 {
        0..120 => 100,
        120..3_600 => 1_000,
        _ => 60_000,
    })
}

/// Rounds a duration down for display, to a multiple of 0.1 s, 1 s or 1 min depending on its size.
pub fn round_down(duration: Duration) -> Duration {
    precision(duration) * (duration.as_millis() / precision(duration).as_millis())
}

/// Rounds a duration up for display, to a multiple of 0.1 s, 1 s or 1 min depending on its size.
pub fn round_up(duration: Duration) -> Duration {
    duration.round_up(precision(duration))
}

/// Formats an exact duration with a non-breaking space before each unit.
pub fn format_exact_nowrap(duration: Duration) -> String {
    nowrap_duration(&format_exact(duration))
}

/// Returns the caveats that apply to a lock's limits in addition to [`ASSUMPTIONS`].
pub fn caveats(lock: &Setup) -> impl Iterator<Item = &'static str> {
    let replication = "Checking the lock in a transaction assumes synchronous replication, because a lagging replica can lose commits.";
    let mut caveats = Vec::new();
    if let Some(caveat) = service_text(lock.service.kind()).limits_caveat
        && !lock.profile().is_pooled()
    {
        caveats.push(caveat);
    }
    if lock.service.kind() == ServiceKind::Consul {
        caveats.push(CONSUL_LOCK_CAVEAT);
    }
    if lock.profile().has_bounded_wait() && !lock.workload.kind().repeats() {
        caveats.push("A waiter that runs out of attempts or time before then gives up.");
    }
    if lock.check.kind() == StorageCheckKind::Transaction {
        caveats.push(replication);
    }
    caveats.into_iter()
}

/// Says why a limit of `lock` is worse than in a simulated run, in one or two sentences.
pub fn describe_bound(bound: Bound, lock: &Resolved) -> String {
    let longest = format_limit(bound.simulated, "unbounded", round_up);
    match bound.cause {
        BoundCause::HostPause => format!(
            "If the whole host pauses, its Consul agent fails the serfHealth check, which ends the session. For a pause of only the process, the tolerance is {}.",
            format_limit(bound.simulated, "unlimited", round_down)
        ),
        BoundCause::RunningQuery => "A dead client’s query keeps the lock until it ends, or until client_connection_check_interval finds the connection closed.".into(),
        BoundCause::UnacknowledgedReply => format!(
            "A query can end up to {} after its host has died, before TCP keepalive notices. TCP then resends the reply instead of probing, for {}.",
            format_exact_nowrap(lock.setup().max_work_duration().min(lock.params().keepalive)),
            match lock.params().deployment.user_timeout {
                Duration::ZERO => format_exact_nowrap(TCP_RETRANSMISSION) + " without tcp_user_timeout",
                timeout => format!("tcp_user_timeout ({})", format_exact_nowrap(timeout)),
            }
        ),
        BoundCause::PrimaryRestart => format!(
            "If only PostgreSQL crashes, Patroni tries to restart it for primary_start_timeout, plus twice loop_wait. If the whole host fails, failover takes {longest}."
        ),
        BoundCause::NoPromotion => {
            "Patroni promotes no replica, as in maintenance mode (pause: true).".into()
        }
        BoundCause::PodReplacement => format!(
            "There is no standby, and Kubernetes replaces the pod of a dead node, by default, only after {} or more. With a second replica on another node, failover takes {longest}.",
            format_exact_nowrap(POD_EVICTION)
        ),
        BoundCause::AttemptTimeout => "A round trip takes more than the 5% of the expiry that redsync allows an attempt, so no attempt may succeed.".into(),
    }
}

/// Says for which deployment a limit of `lock` holds, if its settings leave that open or hide it.
pub fn describe_deployment(lock: &Resolved, kind: LimitKind) -> Option<String> {
    let params = lock.params();
    let granted = lock.setup().granted_lease();
    let is_timed = matches!(kind, LimitKind::Pause | LimitKind::Outage | LimitKind::Failover);
    let may_be_alone = params.service == ServiceKind::Kubernetes
        && (schema::STANDBY.is_relevant)(params)
        && params.deployment.has_standby.is_none();

    let is_laravel = params.library == Some(LibraryId::Laravel);
    if is_laravel && params.deployment.cache == Some(CacheScope::Process) {
        Some("This holds only with another cache, because a lock in the array store excludes nothing.".into())
    } else if is_laravel && params.deployment.cache != Some(CacheScope::Shared) {
        Some("This holds on one server. The lock excludes other servers only if they share its cache (cache=shared), which the default store does not.".into())
    } else if may_be_alone && kind == LimitKind::Failover {
        Some(format!(
            "The failover time is that of a standby replica on another node. Without one (standby=off), a new pod starts only after {} or more.",
            format_exact_nowrap(POD_EVICTION)
        ))
    } else if params.service == ServiceKind::ZooKeeper
        && params.max_session.is_none()
        && granted != params.lease
        && is_timed
    {
        Some(format!(
            "The server grants a session timeout of {}, because by default it allows 2 to 20 ticks.",
            format_exact_nowrap(granted)
        ))
    } else {
        None
    }
}

/// Returns the table of limits for a lock.
pub fn limit_rows(limits: &Limits, lock: &Setup) -> [LimitRow; 4] {
    let outage = limits.worst_outage().limit;
    let forms = limits.outages.iter().map(|outage| (outage.mode, outage.limit.duration));
    let outages = describe_outage_forms(forms).unwrap_or_else(|| {
        let scope = if outage.duration.finite().is_some() { ", for any outage type" } else { "" };
        format_limit(outage.duration, "unlimited", round_down) + scope
    });
    let loss = match limits.loss {
        DataLoss::Found(_) => "Yes",
        DataLoss::RuledOut => "No",
        DataLoss::NotFound => "Maybe",
    };
    [
        LimitRow {
            question: "Pause tolerance",
            answer: format_limit(limits.pause.duration, "unlimited", round_down),
            witness: Some(limits.pause.witness),
        },
        LimitRow { question: "Outage tolerance", answer: outages, witness: Some(outage.witness) },
        LimitRow {
            question: "Failover time after a crash",
            answer: format_limit(limits.failover.duration, "unbounded", round_up),
            witness: Some(limits.failover.witness),
        },
        LimitRow {
            question: if lock.workload.kind().is_scheduled() {
                "Can a delay cause a duplicate email?"
            } else {
                "Can a single fault cause data loss?"
            },
            answer: loss.into(),
            witness: limits.loss.witness(),
        },
    ]
}
