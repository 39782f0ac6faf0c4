//! Chooses the durations for one [`Tuning`].

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, Setup};
use locksim_params::{Resolved, schema};

use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use super::tuning::{Tuning, configurable_deadline, with_deadline};
use crate::query::{KeywordSet, Setting, is_configurable};

/// The maximum number of candidates to check against all requirements. The full check is slow, so a
/// quick test filters the candidates first.
const MAX_EXACT_CHECKS: usize = 6;

/// What a fix must achieve, and what it should achieve if possible.
#[derive(Clone, Copy)]
pub struct Goal {
    required: RequiredValues,
    /// The requirements with their safety margin.
    margin: RequiredValues,
    /// The tolerances of the current settings, as far as they are finite.
    floor: RequiredValues,
}

impl Goal {
    /// Returns the goal of meeting `required` and nothing more.
    pub fn bare(required: RequiredValues) -> Goal {
        Goal { required, margin: required, floor: required }
    }

    /// Returns the goal of meeting `required` with the safety margin.
    pub fn with_margin(required: RequiredValues) -> Goal {
        Goal { margin: required.with_margin(), ..Goal::bare(required) }
    }

    /// Adds the goal of tolerating whatever `current` tolerates.
    pub fn keeping(self, current: &Resolved) -> Goal {
        let tolerance =
            |requirement| self.required.measure(requirement, current).limit.duration.finite();
        let pause = tolerance(Requirement::Pause);

        // A form of outage that is not tolerated at all must not hide what the others stand to lose.
        let limits = self.required.measure(Requirement::Outage, current).outage_limits();
        let kept: Vec<_> =
            limits.filter(|(_, limit)| limit.covers(Duration::from_millis(1))).collect();
        let outage = kept.iter().map(|(_, limit)| *limit).min().and_then(LimitValue::finite);
        let outage_modes = match outage {
            Some(_) => KeywordSet::EMPTY.with(kept.iter().map(|(mode, _)| *mode)),
            None => self.required.outage_modes,
        };
        Goal { floor: RequiredValues { pause, outage, outage_modes, ..self.required }, ..self }
    }

    /// Lowers the goal to what `lock` achieves, or to the bare requirements if that is unknown.
    fn limited_to(self, lock: &Resolved) -> Goal {
        let [margin, floor] = [self.margin, self.floor].map(|values| {
            let base = RequiredValues { outage_modes: values.outage_modes, ..self.required };
            values.achieved_by(lock, base).unwrap_or(self.required)
        });
        Goal { margin, floor, ..self }
    }

    /// Quickly tests whether `lock` reaches the goal, apart from its failover time.
    fn seems_reached_by(&self, lock: &Resolved) -> bool {
        self.margin.is_tolerated_by(lock)
            && (self.floor == self.margin || self.floor.is_tolerated_by(lock))
    }

    fn is_reached_by(&self, lock: &Resolved) -> bool {
        // The minimum hold does not depend on the tuning, so its margin is no reason to go on.
        let margin = RequiredValues { skew: None, ..self.margin };
        let has_margin = |requirement| !margin.measure(requirement, lock).fails();
        self.seems_reached_by(lock)
            && self.required.is_met_by(lock)
            && (margin.pause.is_none() || has_margin(Requirement::Pause))
            && (margin.outage.is_none() || has_margin(Requirement::Outage))
    }
}

/// Returns the settings of `tuning` that come closest to `goal` within the required failover
/// time. They may miss other requirements.
pub fn size(tuning: &Tuning, goal: Goal) -> Option<Resolved> {
    let required = goal.required;
    let current = tuning.lease().finite();
    let is_too_slow = required.failover_time.is_some()
        && current.is_none_or(|lease| !required.meets_failover_time(&tuning.with_lease(lease)));
    let from = current.unwrap_or_default();
    let widest = || tuning.fit(tuning.with_lease(longest_lease(tuning, required)?));

    // What the requirements leave of the lease is worth more as time to step down than as a margin.
    if tuning.gives_up_drift() && required.failover_time.is_some() {
        return Some(trim(tuning, Goal::bare(required), widest()?));
    }
    if !is_too_slow && let Some(lock) = shortest(tuning, goal, DurationGrid::coarse, from) {
        return Some(trim(tuning, goal, lock));
    }

    let widest = widest()?;
    let goal = goal.limited_to(&widest);
    // A lease that has to shrink stays as long as it can, but one that grows stops when it must.
    if !is_too_slow && let Some(shorter) = shortest(tuning, goal, DurationGrid::fine, from) {
        return Some(trim(tuning, goal, shorter));
    }
    Some(trim(tuning, goal, widest))
}

/// Returns the settings of `tuning` with the shortest lease that reaches `goal`, from `min` up.
pub fn shortest(
    tuning: &Tuning,
    goal: Goal,
    scale: fn(Duration) -> DurationGrid,
    min: Duration,
) -> Option<Resolved> {
    let lease = Setting::of(&schema::LEASE, tuning.lock.params());
    let max = max_useful_lease(tuning.lock.setup(), goal)
        .min(goal.required.failover_time.unwrap_or(Duration::FOREVER));
    let with = |length| tuning.fit(tuning.with_lease(length));
    let keeps_hold = |lock: &Resolved| lock.params().hold == tuning.lock.params().hold;
    let passes =
        |length| with(length).is_some_and(|lock| keeps_hold(&lock) && goal.seems_reached_by(&lock));

    let mut grid = scale(lease.step()).starting_at(min).up_to(max.max(min));
    if tuning.is_exact {
        grid = DurationGrid::around(*grid.passing_suffix(passes).first()?, tuning.resolution())
            .starting_at(min);
    }

    let candidates = grid.passing_suffix(passes).iter().take(MAX_EXACT_CHECKS);
    candidates
        .filter_map(|length| with(*length))
        .take_while(|lock| goal.required.meets_failover_time(lock))
        .find(|lock| goal.is_reached_by(lock))
}

/// Returns the longest useful lease that the required failover time allows.
fn longest_lease(tuning: &Tuning, required: RequiredValues) -> Option<Duration> {
    let lease = Setting::of(&schema::LEASE, tuning.lock.params());
    let setup = tuning.lock.setup();
    let Some(max) = required.failover_time else {
        return Some(max_useful_lease(setup, Goal::with_margin(required)));
    };

    let fits = |length| required.meets_failover_time(&tuning.with_lease(length));
    let scale = if setup.profile().has_lease() { DurationGrid::fine } else { DurationGrid::coarse };
    let round = scale(lease.step()).up_to(max).longest_passing(fits);
    if !tuning.is_exact {
        return round;
    }
    DurationGrid::around(round.unwrap_or_default(), tuning.resolution())
        .up_to(max)
        .longest_passing(fits)
}

/// Undoes as much of the changes to the renewal schedule as `goal` allows.
pub fn trim(tuning: &Tuning, goal: Goal, mut lock: Resolved) -> Resolved {
    let original = tuning.lock.params();
    let seems_good = |candidate: &Resolved| {
        candidate.params().rule_violation().is_none()
            && tuning.keeps_drift_tolerance(candidate)
            && goal.seems_reached_by(candidate)
    };
    let is_good = |candidate: &Resolved| seems_good(candidate) && goal.is_reached_by(candidate);
    // Returns the settings with the shortest value from `from` to `to` that is good.
    let shrink = |from: Duration, to: Duration, with: &dyn Fn(Duration) -> Resolved| {
        let start = if from <= to { from } else { Duration::ZERO };
        let grid = DurationGrid::coarse(SECOND).starting_at(start).up_to(to);
        let candidates =
            grid.passing_suffix(|value| seems_good(&with(value))).iter().take(MAX_EXACT_CHECKS);
        candidates.map(|value| with(*value)).find(is_good)
    };

    if lock.params().interval != original.interval {
        let restored = tuning.fit(lock.edit(|params| params.interval = original.interval));
        lock = restored.filter(is_good).unwrap_or(lock);
    }

    if let Some(from) = configurable_deadline(&tuning.lock)
        && let Some(to) = configurable_deadline(&lock)
    {
        let restored = lock.edit(|params| params.deadline = original.deadline);
        if is_good(&restored) {
            lock = restored;
        } else if from < to {
            lock = shrink(from, to, &|deadline| with_deadline(&lock, deadline)).unwrap_or(lock);
        }
    }

    if is_configurable(lock.params(), &schema::RENEW_THRESHOLD) {
        let with = |threshold| lock.edit(|params| params.renew_threshold = threshold);
        lock =
            shrink(original.renew_threshold, lock.params().renew_threshold, &with).unwrap_or(lock);
    }
    lock
}

/// Returns the longest lease worth trying. No library needs a lease of more than a few times the
/// durations that it must tolerate.
fn max_useful_lease(lock: &Setup, goal: Goal) -> Duration {
    let [work, pause, _, outage] = goal.margin.durations();
    let floor = goal.floor.pause.max(goal.floor.outage).unwrap_or_default();
    let slack = lock.interval.unwrap_or_default() + lock.max_latency() * 8;
    let enough = work * (u64::from(lock.clients.count()) + 1)
        + (pause + outage + floor + slack) * 6
        + lock.workload.min_hold()
        + SECOND * 120;
    enough.max(lock.profile().lease().unwrap_or_default()).min(*locksim_params::ranges::LEASE.end())
}
