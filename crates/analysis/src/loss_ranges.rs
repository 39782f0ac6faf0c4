//! Finds the fault durations that cause a lost update.

use locksim_model::{ClientId, Duration, Outcome, OutcomeClass, Time};
use locksim_params::{Resolved, ranges};

use super::boundary::find_boundaries;
use super::run::{Interval, NEVER};

/// The number of evenly spaced durations that are sampled before bisecting.
const SAMPLE_COUNT: u64 = 64;

/// Returns the ranges of durations for which client A's fault causes a lost update. Each range is
/// an interval measured from the start of the fault. The last range has no upper bound if the
/// longest duration tested still loses data.
pub fn data_loss_ranges(run: &Resolved) -> Vec<Interval> {
    // The outcome stops changing once the fault lasts longer than both three times the lease and
    // the failover time.
    let (setup, lease) = (run.setup(), run.setup().profile().finite_lease());
    let max = (lease * 3).max(lease + setup.handover_delay())
        + setup.clients[ClientId::B].work
        + Duration::from_secs(5);
    let class_at = |pause| Outcome::of(*run.edit(|params| params.pause = pause).setup()).class();
    let mut losses: Vec<Interval> = Vec::new();
    for boundary in find_boundaries(max.min(*ranges::PAUSE.end()), SAMPLE_COUNT, class_at) {
        let at = Time::ZERO + boundary.from;
        if boundary.class == OutcomeClass::Corrupted {
            losses.push(Interval { from: at, to: NEVER });
        } else if let Some(open) = losses.last_mut().filter(|loss| loss.to == NEVER) {
            open.to = at;
        }
    }
    losses
}
