//! Checks a real run with a single fault against the limits that the site states.

use std::collections::BTreeMap;

use locksim_model::limits::{
    Limit, failover_time, leader_overlap, outage_tolerance, pause_tolerance,
};
use locksim_model::{ClientId, Duration, FaultKind, OutageMode, Setup};

use crate::clients::tolerance;
use crate::history::{Action, Entry, History};
use crate::judge::Findings;

/// The time in which a client that stops right after its grant does so, in milliseconds.
const MAX_REACTION_MS: u64 = 100;

/// What a real run shows about the limits.
struct Observation {
    findings: Findings,
    /// Whether a holder stopped its work because it had lost the lock.
    has_stopped: bool,
    /// The time until another client took over from the one that exited, in milliseconds.
    failover_ms: Option<u64>,
}

/// Describes the limit of `setup` that a real history exceeds. Returns `None` if the history stays
/// within the limits, or if they do not apply because the run has several faults.
pub fn exceeded_limit(setup: &Setup, history: &History) -> Option<String> {
    let observation = Observation {
        findings: Findings::of(history),
        has_stopped: history
            .entries
            .iter()
            .any(|entry| entry.action == Action::Stops && !is_stale_grant(setup, history, entry)),
        failover_ms: failover_ms(setup, history),
    };
    compare(setup, &observation)
}

/// Returns whether `stop` is that of a waiter whose request an outage has held up for longer than a lease, and
/// that gives its grant up as soon as it arrives. The outage tolerance is about a holder.
fn is_stale_grant(setup: &Setup, history: &History, stop: &Entry) -> bool {
    let latest = |action| {
        let earlier = history
            .entries
            .iter()
            .filter(|entry| entry.client == stop.client && entry.at_ms <= stop.at_ms);
        earlier.filter(|entry| entry.action == action).map(|entry| entry.at_ms).max()
    };
    let Some((requested_ms, acquired_ms)) = latest(Action::Requests).zip(latest(Action::Acquires))
    else {
        return false;
    };
    setup.faults.iter().all(|fault| OutageMode::from_kind(fault.kind).is_some())
        && acquired_ms.saturating_sub(requested_ms) > setup.granted_lease().as_millis()
        && stop.at_ms - acquired_ms <= MAX_REACTION_MS
}

/// Describes the limit of `setup` that a real run exceeds, if only its findings were recorded.
///
/// Findings do not show a holder that lost its lock and stopped in time. They lack the failover time
/// too, so the longest downtime stands in for it, provided that a client is waiting in the model.
pub fn exceeded_limit_in_findings(setup: &Setup, findings: Findings) -> Option<String> {
    let simulated = History::simulate(setup, Duration::ZERO, None);
    let has_waiter = failover_ms(setup, &simulated).is_some_and(|wait_ms| wait_ms > 0);
    let failover_ms = if has_waiter { Some(findings.downtime_ms) } else { None };
    compare(setup, &Observation { findings, has_stopped: false, failover_ms })
}

fn compare(setup: &Setup, observation: &Observation) -> Option<String> {
    let [fault] = &setup.faults[..] else { return None };
    let Observation { findings, has_stopped, failover_ms } = *observation;
    let kept_lock = !(has_stopped || findings.has_overlap() || findings.has_late_write);

    let check_tolerance = |name: &str, limit: Limit| {
        if kept_lock || !limit.duration.covers(fault.duration()) {
            return None;
        }
        Some(format!("a holder lost the lock within the {name} tolerance"))
    };
    let check_maximum = |name: &str, limit: Limit, real_ms: u64| {
        let real = Duration::from_millis(real_ms);
        let max = limit.duration.finite()?;
        if real <= max + tolerance(setup.workload.kind()) {
            return None;
        }
        Some(format!("the {name} was {real} s, and the limit is {max} s"))
    };

    match fault.kind {
        FaultKind::Pause => check_tolerance("pause", pause_tolerance(setup)),
        FaultKind::Outage | FaultKind::RefusingOutage | FaultKind::DroppingOutage => {
            check_tolerance("outage", outage_tolerance(setup, OutageMode::from_kind(fault.kind)?))
        }
        FaultKind::Crash | FaultKind::Shutdown => {
            check_maximum("failover time", failover_time(setup), failover_ms?)
        }
        FaultKind::Partition if setup.workload.kind().is_leader() => {
            check_maximum("overlap of leaders", leader_overlap(setup), findings.overlap_ms)
        }
        // The site states no tolerance for these faults.
        FaultKind::Partition
        | FaultKind::Delay
        | FaultKind::MessageLoss
        | FaultKind::ClockJump
        | FaultKind::ClockRollback
        | FaultKind::Restart
        | FaultKind::Failover
        | FaultKind::SplitBrain
        | FaultKind::Hang
        | FaultKind::Revoke
        | FaultKind::StateLossOutage
        | FaultKind::ReleaseFailure => None,
    }
}

/// Returns the [`time_to_take_over`] from the client that the first fault of `setup` targets.
fn failover_ms(setup: &Setup, history: &History) -> Option<u64> {
    time_to_take_over(history, setup.faults.first()?.target.client()?)
}

/// Returns how long after the exit of `client` no other client held the lock although one wanted
/// it, in milliseconds. If no client took over, that time lasts until the end of the history.
/// Returns `None` if `client` never exited.
fn time_to_take_over(history: &History, client: ClientId) -> Option<u64> {
    let exit_ms = history.first_time_of(client, Action::Exits)?;

    let mut last_actions = BTreeMap::new();
    let mut waiting_since = None;
    for entry in history.entries.iter().filter(|entry| entry.client != client.letter()) {
        last_actions.insert(entry.client, entry.action);
        match entry.action {
            Action::Acquires | Action::Writes if entry.at_ms >= exit_ms => {
                let since = waiting_since.unwrap_or(entry.at_ms).max(exit_ms);
                return Some(if entry.action == Action::Acquires {
                    entry.at_ms - since
                } else {
                    0
                });
            }
            Action::Requests => waiting_since = waiting_since.or(Some(entry.at_ms)),
            _ => {}
        }

        // A job that was skipped is still wanted.
        let is_wanted =
            last_actions.values().any(|action| matches!(action, Action::Requests | Action::Skips));
        if !is_wanted {
            waiting_since = None;
        }
    }

    Some(waiting_since.map_or(0, |since| history.duration_ms.saturating_sub(since.max(exit_ms))))
}
