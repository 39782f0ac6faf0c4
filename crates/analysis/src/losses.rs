//! Finds the lengths of a fault with which a run loses data.

use locksim_model::{Boundaries, Duration, Outcome, OutcomeClass, Time};
use locksim_params::{Params, ranges};

use super::run::{Interval, NEVER};

/// Into how many parts the lengths are divided at first.
const PARTS: u64 = 64;

/// The lengths of A's fault with which data is lost, as stretches of time from its beginning. The
/// last one is open if data is lost with every longer fault that was tried.
pub fn losses(params: &Params) -> Vec<Interval> {
    // With a fault that is longer than three leases and than a takeover, nothing new happens.
    let most = (params.profile().finite_lease() * 3)
        .max(params.profile().finite_lease() + params.setup().handover())
        + params.work
        + Duration::from_secs(5);
    let most = most.min(*ranges::PAUSE.end());
    let mut search = Boundaries::new(Duration::ZERO, most, PARTS);
    while let Some(pause) = search.next_value() {
        search.record(Outcome::of(Params { pause, ..*params }.setup()).class());
    }
    let mut losses: Vec<Interval> = Vec::new();
    for boundary in search.found() {
        let at = Time::ZERO + boundary.from;
        if boundary.class == OutcomeClass::Corrupted {
            losses.push(Interval { from: at, to: NEVER });
        } else if let Some(open) = losses.last_mut().filter(|loss| loss.to == NEVER) {
            open.to = at;
        }
    }
    losses
}
