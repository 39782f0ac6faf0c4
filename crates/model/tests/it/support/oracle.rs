//! Looks for a run that contradicts a tolerance, by brute force. It shares the simulation with the
//! search that computes tolerances, and nothing else.

use locksim_model::engine::World;
use locksim_model::{
    Duration, Event, EventKind, Extent, Fault, FaultKind, Setup, Start, Target, Time, WorkloadKind,
};
use locksim_test_support::{A, B, millis, seconds};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::limits::loses_lock_in;

const MICROSECOND: Duration = Duration::from_micros(1);

/// The number of fault-free runs, each with its own seed and its own phase of the service's scans.
const RUN_COUNT: usize = 6;

/// The number of start times of each kind in one run.
const START_COUNT: u64 = 24;

/// A fault without a start time, and the longest duration for which it is said to be tolerated.
#[derive(Clone, Copy)]
pub struct Claim {
    pub fault: Fault,
    pub tolerance: Duration,
}

impl Claim {
    fn is_pause(self) -> bool {
        self.fault.target.client().is_some()
    }
}

/// Returns a run of `lock` in which client A loses the lock in a fault within `claim`, if one of the
/// runs that `seed` selects is such a run.
pub fn find_lost_lock(lock: &Setup, claim: Claim, seed: u64) -> Option<Setup> {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    (0..RUN_COUNT).find_map(|index| {
        let may_queue = lock.workload.kind() != WorkloadKind::Cron && index % 3 == 2;
        let run = fault_free_run(lock, may_queue, &mut random);
        let starts = start_times(&run, claim, &mut random);
        try_starts(&run, claim, &starts, &mut random)
    })
}

fn up_to(longest: Duration, random: &mut ChaCha8Rng) -> Duration {
    Duration::from_micros(random.random_range(0..=longest.as_micros()))
}

/// Returns a run of two clients that begins at a random time. Client A acquires the lock first,
/// unless it `queues` behind client B, either immediately or at any time during B's work. A
/// leader waits until B is shut down.
fn fault_free_run(lock: &Setup, queues: bool, random: &mut ChaCha8Rng) -> Setup {
    let first = Time::ZERO + up_to(lock.profile().scan_period.max(seconds(1)), random);
    let second = first + lock.jitter * 2 + millis(1);
    let pair = Setup { seed: random.random(), ..*lock }.with_faults([]).with_clients_up_to(B);
    if queues && lock.workload.kind().is_leader() {
        let at = second + lock.max_latency() * 4 + up_to(cycle(lock), random);
        let shutdown = Fault::new(FaultKind::Shutdown, Target::Client(B), Extent::Forever);
        let takeover = pair.with_start(B, first).with_start(A, second);
        return takeover.with_faults([shutdown.with_start(Start::At(at))]);
    }
    if queues {
        let delay = if random.random() { lock.clients[B].work } else { Duration::ZERO };
        return pair.with_start(B, first).with_start(A, second + up_to(delay, random));
    }
    // A waiter does not affect the holder, and its polling would take most of the steps.
    pair.with_start(A, first).with_start(B, second).with_faults([Fault::crash(B)])
}

/// Returns the time within which the lock's behavior repeats, and a holder recovers from a fault.
fn cycle(run: &Setup) -> Duration {
    run.profile().lease().unwrap_or(seconds(5)) + run.max_latency() * 6
}

/// Returns the times at which to start the fault, in order: a grid over the beginning of the tenure,
/// one over its end, random times, and times next to the holder's events.
fn start_times(run: &Setup, claim: Claim, random: &mut ChaCha8Rng) -> Vec<Time> {
    let events = first_tenure(run, claim);
    let Some(acquired) =
        events.iter().find(|event| matches!(event.kind, EventKind::Acquired { .. }))
    else {
        return Vec::new();
    };
    // A pause may also hit the first client before it knows that it has the lock.
    let is_first = run.clients[A].start < run.clients[B].start;
    let begin = if claim.is_pause() && is_first { run.clients[A].start } else { acquired.at };
    let begin = begin + MICROSECOND;
    let end = events.last().map_or(begin, |last| last.at);
    let tenure = end.since(begin);

    let mut starts = Vec::new();
    let first = tenure.min(cycle(run) * 2);
    let last = tenure.min(cycle(run));
    for (from, length) in [(begin, first), (end - last, last)] {
        let step = length / START_COUNT;
        let offset = up_to(step, random);
        starts.extend((0..START_COUNT).map(|index| from + offset + step * index));
    }
    starts.extend((0..START_COUNT).map(|_| begin + up_to(tenure, random)));
    for _ in 0..START_COUNT {
        // Most of the events that differ from each other are at either end.
        let distance = random.random_range(0..events.len().min(12));
        let index = if random.random() { distance } else { events.len() - 1 - distance };
        let at = events[index].at;
        starts.push([at - MICROSECOND, at, at + MICROSECOND][random.random_range(0..3)]);
    }

    starts.retain(|start| (begin..=end).contains(start));
    starts.sort();
    starts.dedup();
    starts
}

/// Returns client A's events until it releases or loses the lock, or has led for a few leases.
fn first_tenure(run: &Setup, claim: Claim) -> Vec<Event> {
    let end = run.last_start() + cycle(run) * 3;
    let is_leader = run.workload.kind().is_leader();
    let mut world = World::new(run);
    let mut events = Vec::new();
    let mut own: Vec<Event> = Vec::new();
    while !(is_leader && world.now() > end) && world.step(&mut events).is_continue() {
        for event in events.drain(..) {
            let is_last = ends_tenure(&event, claim);
            if is_last || event.client() == Some(A) {
                own.push(event);
            }
            if is_last {
                return own;
            }
        }
    }
    own
}

/// Returns whether `event` ends the time for which `claim` holds. An outage may delay the release.
fn ends_tenure(event: &Event, claim: Claim) -> bool {
    let is_own = event.client() == Some(A);
    match event.kind {
        EventKind::LockEnded { client, .. } => client == A,
        EventKind::Releasing => is_own && !claim.is_pause(),
        EventKind::ReleaseDeferred { .. } | EventKind::Aborted { .. } => is_own,
        _ => false,
    }
}

/// Starts the fault at each of `starts`, with its longest duration and with a random one.
fn try_starts(
    run: &Setup,
    claim: Claim,
    starts: &[Time],
    random: &mut ChaCha8Rng,
) -> Option<Setup> {
    let mut world = World::new(run);
    for &start in starts {
        while world.next_event_time().is_some_and(|at| at < start) {
            if world.step(&mut ()).is_break() {
                return None;
            }
        }

        let shorter =
            if random.random() { claim.tolerance } else { claim.tolerance.min(seconds(2)) };
        for duration in [claim.tolerance, claim.tolerance.saturating_sub(up_to(shorter, random))] {
            let fault = claim.fault.with_amount(duration).with_start(Start::At(start));
            if !duration.is_zero() && is_lost(run, world.clone(), fault, start, claim) {
                return Some(run.with_faults(run.faults.with(fault).expect("the list has room")));
            }
        }
    }
    None
}

/// Returns whether client A loses the lock if `fault` begins in `world` at `start`. During an outage,
/// only the time until it has finished its work counts.
fn is_lost(run: &Setup, mut world: World, fault: Fault, start: Time, claim: Claim) -> bool {
    let end = start + fault.duration() + cycle(run) * 2 + run.deadline.unwrap_or_default();
    let mut events = Vec::new();
    world.inject(start, fault, &mut events);

    let mut seen = 0;
    while world.now() <= end && world.step(&mut events).is_continue() {
        let last = events[seen..].iter().position(|event| ends_tenure(event, claim));
        if let Some(index) = last {
            events.truncate(seen + index + 1);
            break;
        }
        seen = events.len();
    }
    loses_lock_in(run, &events)
}
