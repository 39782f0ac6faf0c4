//! Tunes a lock's connection so that it recovers from an outage sooner.

use locksim_params::{CONNECTION_KEYS, Resolved};

use super::requirement::{RequiredValues, Requirement, UnstatedConnection};

/// Returns `lock` with the connection of its tuned example client, if that is a change and the
/// required outage calls for one.
pub fn with_tuned_connection(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let params = lock.params();
    let is_ideal = required.unstated_connection == UnstatedConnection::Ideal
        && lock.with_real_connection() != *lock;
    if is_ideal || required.outage.is_none() {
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
    if tuned == *lock || !required.with_margin().measure(Requirement::Outage, lock).fails() {
        return None;
    }
    Some(tuned)
}

/// Gives `fixed` each connection setting of `original` back that the requirements allow.
pub fn without_needless_tuning(
    mut fixed: Resolved,
    original: &Resolved,
    required: RequiredValues,
) -> Resolved {
    let has_margin = required.is_met_with_margin_by(&fixed);
    let tolerance = |lock: &Resolved| required.measure(Requirement::Outage, lock).limit.duration;
    // One setting may be needed only for as long as a later one is tuned.
    for key in CONNECTION_KEYS.into_iter().chain(CONNECTION_KEYS) {
        let restored = fixed.edit(|params| params.set(key, original.params().get(key)));
        if restored == fixed {
            continue;
        }
        let is_as_good = if has_margin {
            required.is_met_with_margin_by(&restored)
        } else {
            required.is_met_by(&restored) && tolerance(&restored) >= tolerance(&fixed)
        };
        if is_as_good {
            fixed = restored;
        }
    }
    fixed
}
