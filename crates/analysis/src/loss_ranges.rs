//! Finds the lengths of a fault with which a run loses data.

use locksim_model::{ClientId, Duration, Outcome, OutcomeClass, Time};
use locksim_params::{Resolved, ranges};

use super::boundary::find_boundaries;
use super::run::{Interval, NEVER};

/// Into how many parts the lengths are divided at first.
const SAMPLE_COUNT: u64 = 64;

/// The lengths of A's fault with which data is lost, as stretches of time from its beginning. The
/// last one is open if data is lost with every longer fault that was tried.
pub fn data_loss_ranges(run: &Resolved) -> Vec<Interval> {
    // With a fault that is longer than three leases and than a takeover, nothing new happens.
    let (setup, lease) = (run.setup(), run.setup().profile().finite_lease());
    let most = (lease * 3).max(lease + setup.handover_delay())
        + setup.clients[ClientId::B].work
        + Duration::from_secs(5);
    let class_at = |pause| Outcome::of(*run.edit(|params| params.pause = pause).setup()).class();
    let mut losses: Vec<Interval> = Vec::new();
    for boundary in find_boundaries(most.min(*ranges::PAUSE.end()), SAMPLE_COUNT, class_at) {
        let at = Time::ZERO + boundary.from;
        if boundary.class == OutcomeClass::Corrupted {
            losses.push(Interval { from: at, to: NEVER });
        } else if let Some(open) = losses.last_mut().filter(|loss| loss.to == NEVER) {
            open.to = at;
        }
    }
    losses
}
