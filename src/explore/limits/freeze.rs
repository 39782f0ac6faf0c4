//! The longest freeze that never costs the lock.
//!
//! A freeze is worst if it begins right before the holder would have done something. So it is tried
//! before each step of the run. The holder runs alone: a waiter does not change when a lease ends.

use std::ops::Range;

use super::{A, B, MICROSECOND, aligned, setup, slowest, with_fault};
use crate::sim::{
    Duration, Ended, Event, EventKind, Fault, FaultKind, Node, Observer, Params, Protocol,
    SLOWEST_SEED, Start, Time, Trace, World, limits,
};

/// When a freeze begins, and in which run.
#[derive(Clone, Copy)]
pub struct Onset {
    pub run: Params,
    pub start: Start,
}

impl Onset {
    /// The run with a freeze of this length.
    pub fn frozen_for(self, length: Duration) -> Params {
        let freeze = Fault { start: self.start, kind: FaultKind::Pause { client: A, length } };
        if length.is_zero() { self.run } else { with_fault(self.run, freeze) }
    }
}

/// A client that gets the lock at once, does its work, and releases the lock.
pub struct Holder {
    /// Its runs without faults, at the worst offsets from the service's ticks.
    runs: Vec<Params>,
    /// Added to every freeze. The round trip before it may have been fast, and then the lease began
    /// sooner than on the slowest network.
    margin: Duration,
    /// The middle of long work, in which each renewal is like the first ones.
    steady: Range<Time>,
}

impl Holder {
    pub fn new(lock: Params) -> Holder {
        let mut run = slowest(lock);
        let profile = run.profile();
        // The only random wait of a lone holder is the one before it reconnects its session.
        if profile.is_random && matches!(profile.protocol, Protocol::Sessions(_)) {
            run.seed = SLOWEST_SEED;
        }
        let Trace { events, end, .. } = Trace::of(setup(alone(run)));
        let mut ends = events.iter().filter_map(|event| match event.kind {
            EventKind::Acquired { until, .. } | EventKind::Extended { until } => Some(until),
            _ => None,
        });
        // The leases between the first and the last are like the first.
        let mut runs = [ends.next(), ends.next_back()]
            .into_iter()
            .flatten()
            .map(|end| aligned(run, end.since(Time::ZERO) + run.latency + MICROSECOND))
            .chain([run])
            .collect::<Vec<Params>>();
        runs.dedup();
        let edge = profile.granted_lease * 3 + profile.cycle;
        Holder { runs, margin: lock.jitter * 2, steady: Time::ZERO + edge..end - edge }
    }

    /// Whether a freeze of this length never costs the lock.
    pub fn survives(&self, length: Duration) -> bool {
        self.runs
            .iter()
            .all(|&run| self.each_step(run, |world, at| self.keeps_lock(world, at, length)))
    }

    /// The longest such freeze and its worst start. There is none if the lock is lost anyway.
    pub fn longest_freeze(&self) -> (Option<Duration>, Onset) {
        let mut longest = *limits::FAULT.end();
        let mut worst = Onset { run: self.runs[0], start: Start::At(Time::ZERO) };
        for &run in &self.runs {
            let is_healthy = self.each_step(run, |world, at| {
                if !self.keeps_lock(world, at, longest) {
                    longest = bisect(longest, |length| self.keeps_lock(world, at, length));
                    worst = Onset { run, start: Start::At(at) };
                }
                !longest.is_zero() || self.keeps_lock(world, at, longest)
            });
            if !is_healthy {
                return (None, Onset { run, ..worst });
            }
        }
        (Some(longest), worst)
    }

    /// Visits the run before each of the holder's steps. Returns whether all visits returned true,
    /// and the run without a freeze kept the lock.
    fn each_step(&self, run: Params, mut visit: impl FnMut(&World, Time) -> bool) -> bool {
        let mut world = World::new(setup(alone(run)));
        let mut monitor = LeaseMonitor::default();
        while let Some(at) = world.next_at().filter(|_| monitor.is_kept.is_none()) {
            let is_step = at > world.now()
                && !self.steady.contains(&at)
                && world.may_concern(|node| node == Node::Client(A));
            // With a rest of its work left, a client can still hear bad news before it writes.
            let sooner =
                world.is_working(A).then(|| at - MICROSECOND).filter(|it| *it > world.now());
            if is_step && ![at].into_iter().chain(sooner).all(|at| visit(&world, at)) {
                return false;
            }
            world.step(&mut monitor);
        }
        monitor.is_kept == Some(true)
    }

    fn keeps_lock(&self, world: &World, at: Time, length: Duration) -> bool {
        let length = length + self.margin;
        if length.is_zero() {
            return true;
        }
        let (mut world, mut monitor) = (world.clone(), LeaseMonitor::default());
        world.inject(at, FaultKind::Pause { client: A, length }, &mut monitor);
        // The first answer after the freeze can be an old one. With the second, the holder has
        // recovered.
        while monitor.is_kept.is_none() && monitor.renewals < 2 && world.step(&mut monitor) {}
        monitor.is_kept != Some(false)
    }
}

fn alone(run: Params) -> Params {
    with_fault(run, Fault { start: Start::At(Time::ZERO), kind: FaultKind::Crash { client: B } })
}

/// The most whole milliseconds below `too_long` that pass.
fn bisect(too_long: Duration, passes: impl Fn(Duration) -> bool) -> Duration {
    let (mut good, mut bad) = (0, too_long.as_millis());
    while bad > good + 1 {
        let middle = good.midpoint(bad);
        if passes(Duration::from_millis(middle)) { good = middle } else { bad = middle }
    }
    Duration::from_millis(good)
}

/// Watches whether the holder keeps its lock until it releases it.
#[derive(Default)]
struct LeaseMonitor {
    renewals: u32,
    is_kept: Option<bool>,
}

impl Observer for LeaseMonitor {
    fn observe(&mut self, event: Event) {
        self.renewals += u32::from(matches!(event.kind, EventKind::Extended { .. }));
        self.is_kept = self.is_kept.or(match event.kind {
            EventKind::Ended { why, .. } => Some(why == Ended::Released),
            EventKind::GaveUp { .. }
            | EventKind::LearnedLoss { .. }
            | EventKind::Refused { .. } => Some(false),
            _ => None,
        });
    }
}
