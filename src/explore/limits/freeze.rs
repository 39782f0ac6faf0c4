//! The longest freeze that never costs the lock.
//!
//! A freeze is worst if it begins right before the holder would have done something. So it is tried
//! before each step of the run.

use super::{A, B, MICROSECOND, aligned, excess_delay, setup, slowest, with_fault};
use crate::sim::{
    Duration, Ended, Event, EventKind, Fault, FaultKind, JobOfA, Node, Observer, Params, Protocol,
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

/// A client that asks for the lock, does its work, and releases the lock.
pub struct Holder {
    /// Its runs without faults: with each job of the setup, first and last in the queue, and at the
    /// worst offsets from the service's ticks. The holder is always A.
    runs: Vec<Params>,
    /// Added to every freeze. The round trip before it may have been fast, and then the lease began
    /// sooner than on the slowest network.
    margin: Duration,
}

impl Holder {
    pub fn new(lock: Params) -> Holder {
        let mut run = slowest(lock);
        let profile = run.profile();
        let has_queue = matches!(profile.protocol, Protocol::Sessions(_));
        // The only random wait of a holder is the one before it reconnects its session.
        if profile.is_random && has_queue {
            run.seed = SLOWEST_SEED;
        }
        let others = (run.job != JobOfA::Same).then_some(Params { job: JobOfA::Same, ..run });
        let mut runs = Vec::new();
        for run in [run].into_iter().chain(others) {
            runs.extend(worst_offsets(Params { clients: 2, ..run }));
            // A wait uses up a part of the session's lease, but no more than long work does.
            if has_queue && run.work < profile.granted_lease {
                let at_once = setup(run)
                    .clients()
                    .fold(run.starts, |starts, id| starts.with(id, Duration::ZERO));
                runs.extend(worst_offsets(Params { starts: at_once.with(A, MICROSECOND), ..run }));
            }
        }
        runs.dedup();
        // Jitter can also move a write that stops the renewals to just before the next one.
        let is_blocked = !lock.jitter.is_zero() && setup(run).job(A).blocks_on_write;
        let blocked = if is_blocked { run.latency * 2 } else { Duration::ZERO };
        Holder { runs, margin: lock.jitter * 2 + blocked + excess_delay(lock) }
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
        // In the middle of long work, each renewal is like the first ones.
        let (start, lease) = (run.starts.of(A), run.profile().granted_lease);
        let steady = start + lease * u64::from(run.clients)..start + setup(run).job(A).work - lease;
        let mut world = World::new(setup(without_waiter(run)));
        let mut monitor = LeaseMonitor::default();
        while let Some(at) = world.next_at().filter(|_| monitor.is_kept.is_none()) {
            let is_step = at > world.now()
                && at <= limits::LATEST
                && !steady.contains(&at)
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

/// The run, shifted so that the first or the last lease of A ends just before a tick.
fn worst_offsets(run: Params) -> [Params; 2] {
    let first = run.starts.of(A) + run.profile().granted_lease;
    let events = Trace::of(setup(without_waiter(run))).events;
    let last = events.iter().rev().find_map(|event| match event.kind {
        EventKind::Extended { until } if event.client() == Some(A) => Some(until),
        _ => None,
    });
    [first, last.unwrap_or(first)]
        .map(|end| aligned(run, end.since(Time::ZERO) + run.latency + MICROSECOND))
}

/// A client that comes after the holder does not change when its lease ends, but polls all the time.
fn without_waiter(run: Params) -> Params {
    let crash = Fault { start: Start::At(Time::ZERO), kind: FaultKind::Crash { client: B } };
    if run.starts.of(A) < run.starts.of(B) { with_fault(run, crash) } else { run }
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
        if event.client().is_some_and(|client| client != A) {
            return;
        }
        self.renewals += u32::from(matches!(event.kind, EventKind::Extended { .. }));
        self.is_kept = self.is_kept.or(match event.kind {
            EventKind::Ended { client: A, why } => Some(why == Ended::Released),
            EventKind::GaveUp { .. }
            | EventKind::LearnedLoss { .. }
            | EventKind::Refused { .. } => Some(false),
            _ => None,
        });
    }
}
