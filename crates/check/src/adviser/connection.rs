//! Tunes a lock's connection so that it recovers from an outage sooner.

use locksim_params::{CONNECTION_KEYS, Resolved};

use super::coverage::awaits_request_to_step_down;
use super::requirement::{LockOrigin, RequiredValues, Requirement};

/// Returns `lock` with the connection of its tuned example client, if that is a change, and
/// the required outage or a leader that steps down too late calls for one.
pub fn with_tuned_connection(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let params = lock.params();
    let is_ideal =
        required.origin == LockOrigin::Simulation && lock.with_real_connection() != *lock;
    let may_step_down_late = awaits_request_to_step_down(lock.setup())
        && !required.waived.contains(Requirement::Partition);
    if is_ideal || (required.outage.is_none() && !may_step_down_late) {
        return None;
    }

    let tuned = lock.edit(|edited| {
        for key in CONNECTION_KEYS {
            if let Some(value) = params.tuned_connection().get(key)
                && value != params.explicit_value(key)
            {
                edited.set(key, value);
            }
        }
    });
    let fails = |requirement| required.with_margin().measure(requirement, lock).fails();
    let is_needed = || {
        (may_step_down_late && fails(Requirement::Partition))
            || (required.outage.is_some() && fails(Requirement::Outage))
    };
    if tuned != *lock && is_needed() { Some(tuned) } else { None }
}

/// Restores each connection setting of `original` in `fixed` that the requirements do not need changed.
pub fn without_needless_tuning(
    mut fixed: Resolved,
    original: &Resolved,
    required: RequiredValues,
) -> Resolved {
    let has_margin = required.is_met_with_margin_by(&fixed);
    let tolerance = |lock: &Resolved| required.measure(Requirement::Outage, lock).limit.duration;
    // One setting may be needed only for as long as a later one is tuned, so there are two passes.
    for key in [CONNECTION_KEYS; 2].into_iter().flatten() {
        let restored = fixed.edit(|params| params.set(key, original.params().get(key)));
        if restored == fixed {
            continue;
        }
        let is_as_good = if has_margin {
            required.is_met_with_margin_by(&restored)
        } else {
            required.is_met_by(&restored)
                && (required.outage.is_none() || tolerance(&restored) >= tolerance(&fixed))
        };
        if is_as_good {
            fixed = restored;
        }
    }
    fixed
}
