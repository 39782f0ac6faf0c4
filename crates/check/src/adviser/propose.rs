//! Finds settings for a demand. Each candidate is run, and no formula decides about it.
//!
//! Settings with a margin stay. Otherwise the remedies that need no lease come first. Then each way to
//! renew gets the shortest round lengths that have a margin. If the wait leaves no room for those, it gets
//! the longest that the wait allows.

use locksim_model::Duration;
use locksim_params::{Resolved, schema};

use super::demand::{Demand, Need};
use super::remedies::{ways_to_renew, with_basics, with_quicker_takeover};
use super::round::{Lengths, SECOND};
use super::sizing::{Own, has_more_margin, longest_within_wait, shortest_surviving};
use crate::query::offers;

/// The settings to use. They are the lock's own if nothing is better. `None`: no settings meet the demand.
pub fn propose(lock: &Resolved, demand: Demand) -> Option<Resolved> {
    let mut best = *lock;
    // Each round gains some margin. So the last settings are the answer for themselves too.
    while !has_margin(&best, demand) {
        let mut ways = ways_to_renew(with_basics(&best, demand));
        if let Some(ample) = ways.find_map(|it| shortest_with_margin(&it, demand)) {
            return Some(ample);
        }
        let is_met = demand.is_met_by(&best);
        let mut candidates = within_wait(best, demand, !is_met).filter(|it| demand.is_met_by(it));
        match candidates.find(|it| !is_met || has_more_margin(it, &best, demand)) {
            Some(next) => best = next,
            None => return is_met.then_some(best),
        }
    }
    Some(best)
}

/// Whether settings meet a demand, and also half as much again.
pub fn has_margin(lock: &Resolved, demand: Demand) -> bool {
    demand.with_margin().is_met_by(lock) && demand.is_met_by(lock)
}

/// The lock with the shortest round lengths that have a margin. They are shorter than its own only if the
/// wait demands that.
fn shortest_with_margin(lock: &Resolved, demand: Demand) -> Option<Resolved> {
    let fit = |own| {
        shortest_surviving(*lock, demand.with_margin(), Lengths::round, own)
            .find(|it| has_margin(it, demand))
    };
    let can_keep = lock.params().lease.finite().is_some() && demand.is_quick(lock);
    can_keep.then(|| fit(Own::Kept)).flatten().or_else(|| fit(Own::Ignored))
}

/// For each way to renew, the settings that survive most within the wait. If `tries_all`, those follow
/// with remedies that few people want.
pub fn within_wait(
    own: Resolved,
    demand: Demand,
    tries_all: bool,
) -> impl Iterator<Item = Resolved> {
    let lock = with_basics(&own, demand);
    // A leader that goes by its clock can stop at the first trouble. A deadline is more patient.
    let patient = (own.params().abort_on_lease_loss != lock.params().abort_on_lease_loss
        && offers(lock.params(), &schema::DEADLINE))
    .then(|| lock.edit(|it| (it.abort_on_lease_loss, it.deadline) = (false, Some(SECOND))));
    let others = patient
        .into_iter()
        .chain(with_quicker_takeover(lock))
        .filter(move |_| tries_all)
        .flat_map(ways_to_renew);
    ways_to_renew(lock).chain(others).filter_map(move |it| longest_within_wait(&it, demand))
}

/// The shortest wait after a crash that leaves the whole margin, or else that of any settings for the demand.
pub fn least_wait(lock: &Resolved, demand: Demand) -> Option<Duration> {
    let patient = Demand { wait: None, ..demand };
    let shortest = |it| {
        shortest_surviving(it, patient.with_margin(), Lengths::round, Own::Ignored)
            .find(|it| has_margin(it, patient))
    };
    let wait = |it| patient.measure(Need::Wait, &it).limit.duration.ok();
    let least =
        ways_to_renew(with_basics(lock, patient)).filter_map(shortest).filter_map(wait).min();
    least.or_else(|| wait(propose(lock, patient)?))
}
