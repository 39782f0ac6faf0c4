//! Skips the time in which a run only repeats itself, such as hours of retries during an outage.

use std::ops::ControlFlow;

use super::World;
use super::cycle::Cycle;
use super::termination::StopReason;
use crate::event::Observer;
use crate::time::{Duration, Time};

/// The number of steps below which stepping is cheaper than looking for a cycle or skipping it.
const MIN_STEPS: u32 = 24;

/// The number of steps below which a cycle that ends unexpectedly is simulated in full. It may be part
/// of a longer one, such as the retries on each of many connections, which skipping it would hide.
const MAX_INNER_STEPS: u64 = 1_000;

/// Steps a [`World`], and skips whole cycles while its state repeats.
///
/// The world reaches the same states as with [`World::step`]. An observer sees the first and the
/// last repetition of each cycle, so it can tell whether an event occurs, but cannot count events.
/// A run that keeps drawing random numbers never repeats. Use one `FastForward` for one world.
///
/// ```
/// use locksim_model::engine::{FastForward, World};
/// use locksim_model::{Duration, Service, ServiceKind, Setup, Time};
///
/// let day = Duration::from_secs(86_400);
/// let etcd = Service::new(ServiceKind::Etcd, Duration::from_secs(6));
/// let mut world = World::new(&Setup::new(etcd).with_work(day));
/// let (mut driver, mut events) = (FastForward::until(Time::NEVER), Vec::new());
/// while driver.step(&mut world, &mut events).is_continue() {}
///
/// assert!(world.now() > Time::ZERO + day * 2);
/// assert!(events.len() < 1_000);
/// ```
#[derive(Debug)]
pub struct FastForward {
    end: Time,
    /// An earlier state to compare with. It is replaced whenever `steps` has doubled, so cycles of
    /// any length are found (Brent's algorithm).
    snapshot: Option<World>,
    /// What a period must be a multiple of. A cycle that does not last may be part of a longer one
    /// that includes the service's scans, so each snapshot gets one more try with their period.
    period_unit: Option<Duration>,
    /// The shortest period to look for, which exceeds the duration of an inner cycle.
    min_period: Duration,
    /// The number of steps since the last skip.
    steps: u32,
}

impl FastForward {
    /// Creates a driver that skips only cycles that lie before `end`.
    pub fn until(end: Time) -> FastForward {
        FastForward { end, snapshot: None, period_unit: None, min_period: Duration::ZERO, steps: 0 }
    }

    /// Takes one step like [`World::step`], and then skips ahead if that step completed a cycle.
    pub fn step(
        &mut self,
        world: &mut World,
        observer: &mut dyn Observer,
    ) -> ControlFlow<StopReason> {
        world.step(observer)?;
        self.steps += 1;

        let now = world.now;
        let snapshot = self.snapshot.as_ref().filter(|earlier| {
            let period = now.since(earlier.now);
            period >= self.min_period
                && self.period_unit.is_none_or(|unit| period.round_up(unit) == period)
        });
        if let Some(cycle) = snapshot.and_then(|earlier| Cycle::between(earlier, world)) {
            let scan_period = world.profile().scan_period;
            match cycle.verified_count(world, self.end, MIN_STEPS) {
                Some(count) if self.may_be_inner(&cycle, count, world) => {
                    self.min_period = cycle.period * (count + 1) * 2;
                }
                Some(count) => {
                    *world = cycle.repeat(world, count);
                    *self = FastForward::until(self.end);
                    return ControlFlow::Continue(());
                }
                None if cycle.period.round_up(scan_period) == cycle.period => self.snapshot = None,
                None => self.period_unit = Some(scan_period),
            }
        }

        if self.steps.is_multiple_of(MIN_STEPS) && (self.steps / MIN_STEPS).is_power_of_two() {
            self.snapshot = Some(world.clone());
            self.period_unit = None;
        }
        ControlFlow::Continue(())
    }

    /// Returns whether `cycle` repeats only `count` times although much more time remains.
    fn may_be_inner(&self, cycle: &Cycle, count: u64, world: &World) -> bool {
        count * u64::from(cycle.steps) < MAX_INNER_STEPS
            && cycle.max_count(world, self.end).is_some_and(|most| most / 16 > count)
    }
}
