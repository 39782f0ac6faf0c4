//! Recognizes a run that repeats itself, and predicts its later states.
//!
//! A *cycle* leads from one state to an equal one, except that some times have advanced by its
//! period and some sequence numbers have grown. Adding a multiple of those increments predicts a
//! later state. The prediction fails once an advancing time passes a fixed one, such as a deadline.
//! Such a comparison never flips back, so it is enough to simulate the last cycle: if that still
//! behaves like the first, so do all those in between.
//!
//! Each part of the state lists its growing times and versions with `counters!`.

use super::World;
use crate::counter::{Counter, Counters as _};
use crate::time::{Duration, Time};

/// The steps from one state of a run to the next equal one.
pub struct Cycle {
    /// The number of steps in one repetition.
    pub steps: u32,
    /// The duration of one repetition.
    pub period: Duration,
    /// How much each of the world's counters grows in one cycle.
    increments: Vec<u64>,
    /// The first known time at which something other than the cycle happens.
    end: Time,
}

impl Cycle {
    /// Returns the cycle that leads from `earlier` to `later`, if they differ in nothing else.
    pub fn between(earlier: &World, later: &World) -> Option<Cycle> {
        let period = later.now.since(earlier.now);
        let event_times = || {
            let events = earlier.event_queue.iter().zip(later.event_queue.iter());
            events.map(|((before, _), (after, _))| (before, after))
        };
        // This runs after every step, so it rejects most states without copying them.
        let may_repeat = !period.is_zero()
            && earlier.event_queue.iter().len() == later.event_queue.iter().len()
            && earlier.event_queue.next_time()? + period == later.event_queue.next_time()?
            && event_times().all(|(before, after)| after == before || after == before + period)
            && earlier.random == later.random;
        if !may_repeat {
            return None;
        }
        let increments = increments(earlier, later)?;
        let times = event_times().chain([(earlier.horizon(), later.horizon())]);
        let fixed = times.filter(|(before, after)| before == after).map(|(at, _)| at);
        // Polling is skipped only within a window, so the last cycle would not reveal it.
        let pollers =
            later.setup().client_ids().filter(|id| later.clients[id.index()].is_polling());
        let polling =
            pollers.map(|id| later.earliest_polling_skip(id)).filter(|at| *at > earlier.now);
        let end = fixed.chain(polling).min()?;
        Some(Cycle { steps: later.steps.checked_sub(earlier.steps)?, period, increments, end })
    }

    /// Returns the most cycles that `world` can skip before its next known change, and before `end`.
    pub fn max_count(&self, world: &World, end: Time) -> Option<u64> {
        let remaining = self.end.min(end).since(world.now).as_micros().checked_sub(1)?;
        (remaining / self.period.as_micros()).checked_sub(1)
    }

    /// Returns how many cycles `world` can skip, so that one more follows before `end`. Returns `None`
    /// if that would save fewer than `min_steps`, which must not be zero.
    pub fn verified_count(&self, world: &World, end: Time, min_steps: u32) -> Option<u64> {
        let most = self.max_count(world, end)?;
        // Not every deadline has a timer, so the cycle can end sooner than the queue shows.
        std::iter::successors(Some(most), |count| Some(count / 2))
            .take_while(|count| count.saturating_mul(self.steps.into()) >= min_steps.into())
            .find(|count| self.continues_after(world, *count))
    }

    /// Returns whether simulating one more cycle after `count` predicted ones matches the prediction.
    fn continues_after(&self, world: &World, count: u64) -> bool {
        let mut next = self.repeat(world, count);
        for _ in 0..self.steps {
            if next.step(&mut ()).is_break() {
                return false;
            }
        }
        next.steps = world.steps;
        next == self.repeat(world, count + 1)
    }

    /// Predicts the state of `world` after `count` more cycles, which do not count as steps.
    pub fn repeat(&self, world: &World, count: u64) -> World {
        let mut world = world.clone();
        let mut increments = self.increments.iter();
        world.visit_counters(&mut |(Counter::Time(value) | Counter::Sequence(value))| {
            let growth = increments.next().map_or(0, |increment| increment.saturating_mul(count));
            *value = value.saturating_add(growth);
        });
        world.event_queue.sort();
        world
    }
}

/// Returns how much each counter has grown. Returns `None` if anything else has changed, or if a time
/// has neither stayed the same nor kept pace with the clock.
fn increments(earlier: &World, later: &World) -> Option<Vec<u64>> {
    let period = later.now.since(earlier.now).as_micros();
    let mut earlier = World { steps: later.steps, ..earlier.clone() };
    let mut later = later.clone();

    let mut values = Vec::new();
    earlier.visit_counters(&mut |(Counter::Time(value) | Counter::Sequence(value))| {
        values.push(std::mem::take(value));
    });

    let mut values = values.into_iter();
    let mut increments = Vec::new();
    later.visit_counters(&mut |counter| {
        let mut growth = |value: &mut u64| std::mem::take(value).checked_sub(values.next()?);
        increments.push(match counter {
            Counter::Time(at) => growth(at).filter(|elapsed| [0, period].contains(elapsed)),
            Counter::Sequence(number) => growth(number),
        });
    });

    if earlier != later {
        return None;
    }
    increments.into_iter().collect()
}
