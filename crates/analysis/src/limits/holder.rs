//! The longest freeze, and the longest outage, that never cost the lock.
//!
//! A fault is worst if it begins right before the holder would have done something. So it is tried
//! before each step of the run.

use locksim_model::{
    Anchor, Duration, Ended, Event, EventKind, Fault, Node, Observer, OutageForm, Protocol,
    ReleaseMode, Renewing, SLOWEST_SEED, Skip, Start, Time, World,
};
use locksim_params::{JobOfA, Params, Renewal, Starts, ranges};

use super::{
    A, B, Limit, MICROSECOND, NoLimit, aligned, excess_delay, last_passing, slowest, with_fault,
    with_shared_connection,
};

/// How many starts are tried in a run. Only a holder that renews very often has more steps, and
/// those repeat.
const MOST_STRIKES: u64 = 400;

/// What the holder has to survive.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Disruption {
    Freeze,
    Outage(OutageForm),
}

impl Disruption {
    fn lasting(self, length: Duration) -> Fault {
        match self {
            Disruption::Freeze => Fault::pause(A, length),
            Disruption::Outage(form) => form.lasting(length),
        }
    }

    pub fn is_outage(self) -> bool {
        self != Disruption::Freeze
    }
}

/// When a fault begins, and in which run.
#[derive(Clone, Copy)]
pub struct Strike {
    pub run: Params,
    pub start: Start,
}

impl Strike {
    /// The run with a freeze of this length.
    pub fn frozen_for(self, length: Duration) -> Params {
        self.with(Disruption::Freeze, length)
    }

    /// The run with a fault of this length.
    pub fn with(self, disruption: Disruption, length: Duration) -> Params {
        let fault = disruption.lasting(length.min(*ranges::FAULT.end())).starting(self.start);
        if length.is_zero() { self.run } else { with_fault(self.run, fault) }
    }
}

/// A client that asks for the lock, does its work, and releases the lock.
pub struct Holder {
    /// Its runs without faults: with each job of the link, first and last in the queue, and at the
    /// worst offsets from the service's ticks. The holder is always A.
    runs: Vec<Params>,
    /// Added to every freeze. The round trip before it may have been fast, and then the lease began
    /// sooner than on the slowest network.
    margin: Duration,
    disruption: Disruption,
}

impl Holder {
    pub fn new(lock: Params, disruption: Disruption) -> Holder {
        let mut run = slowest(lock);
        let profile = run.profile();
        // Neither fault touches the storage, so a leader's many writes would only add steps.
        if run.workload.keeps_lock() {
            (run.work, run.pause) = (run.profile().finite_lease(), run.profile().finite_lease());
        }
        // A check can meet any lapse of the lease: a leader has many, and jitter can move a single one.
        let may_check_any_time = run.workload.keeps_lock() || !lock.jitter.is_zero();
        run.abort_on_lease_loss |= may_check_any_time && run.setup().clients[A].checks_lease;
        let has_queue = matches!(profile.protocol, Protocol::Sessions(_));
        // The only random wait of a holder is the one before it reconnects its session.
        if profile.is_random && has_queue {
            run.seed = SLOWEST_SEED;
        }
        let others = (run.job != JobOfA::Same).then_some(Params { job: JobOfA::Same, ..run });
        let jobs = [run].into_iter().chain(others);
        let turns = jobs.flat_map(|run| hold_as_work(run).into_iter().chain([run]));
        let may_wait = has_queue && disruption.is_outage();
        let turns =
            turns.flat_map(|run| [run].into_iter().chain(wait_as_work(run).filter(|_| may_wait)));
        let places = turns.flat_map(|run| places_in_queue(run, has_queue));
        let mut runs: Vec<Params> = places.flat_map(|run| worst_offsets(run, disruption)).collect();
        runs.dedup();
        // Jitter can also move a write that stops the renewals to just before the next one.
        let is_blocked =
            !lock.jitter.is_zero() && run.setup().clients[A].renewing == Renewing::UntilWrite;
        let blocked = if is_blocked { run.latency * 2 } else { Duration::ZERO };
        // A lease that began sooner can end just before the last try in an outage.
        let may_miss_try = disruption.is_outage() && !lock.jitter.is_zero();
        let last_try = if may_miss_try { run.setup().renewal_timeout() } else { Duration::ZERO };
        let outlives_connection =
            !(run.setup().library.sessions().suspends_leadership && run.workload.keeps_lock());
        // In an outage, a holder may connect again several times, each after a random wait.
        let reconnect = match profile.protocol {
            Protocol::Sessions(rules) if disruption.is_outage() && outlives_connection => {
                rules.connection.longest_reconnect()
                    + run.setup().library.sessions().reconnect_delay
            }
            Protocol::Sessions(_)
            | Protocol::Keys(_)
            | Protocol::Record(_)
            | Protocol::Connection(_) => Duration::ZERO,
        };
        Holder {
            runs,
            margin: lock.jitter * 2 + blocked + last_try + reconnect + excess_delay(lock),
            disruption,
        }
    }

    /// The same, but all begin so much later against the ticks of the service.
    pub(super) fn later(mut self, by: Duration) -> Holder {
        self.runs.iter_mut().for_each(|run| run.starts = run.starts.later(by));
        self
    }

    /// Whether a fault of this length never costs the lock.
    pub fn survives(&self, length: Duration) -> bool {
        self.shared_lock().is_none()
            && self.each_strike(|world, at, _| self.keeps_lock(world, at, length))
    }

    /// The longest such fault and its worst start.
    pub fn longest(&self) -> (Result<Duration, NoLimit>, Strike) {
        let mut longest = self.beyond_all_timers();
        let mut worst = Strike { run: self.runs[0], start: Start::At(Time::ZERO) };
        if let Some(run) = self.shared_lock() {
            return (Err(NoLimit::Impossible), Strike { run, ..worst });
        }
        for &run in &self.runs {
            let is_healthy = self.each_step(run, |world, at| {
                if !self.keeps_lock(world, at, longest) {
                    longest = bisect(longest, |length| self.keeps_lock(world, at, length));
                    worst = Strike { run, start: Start::At(at) };
                }
                !longest.is_zero() || self.keeps_lock(world, at, longest)
            });
            if !is_healthy {
                return (Err(NoLimit::Impossible), Strike { run, ..worst });
            }
        }
        (
            if longest < self.beyond_all_timers() { Ok(longest) } else { Err(NoLimit::Unbounded) },
            worst,
        )
    }

    /// A run in which another client takes or frees the holder's lock, whatever its lease.
    fn shared_lock(&self) -> Option<Params> {
        let run = self.runs[0];
        let starts = Starts::default().with(B, Duration::ZERO).with(A, MICROSECOND);
        let pooled = run.profile().is_pooled().then(|| with_shared_connection(run));
        pooled.or(is_freed_by_predecessor(run).then_some(Params { starts, ..run }))
    }

    /// Visits each of its runs before each of the holder's steps, until a visit returns false.
    pub(super) fn each_strike(&self, mut visit: impl FnMut(&World, Time, Params) -> bool) -> bool {
        self.runs.iter().all(|&run| self.each_step(run, |world, at| visit(world, at, run)))
    }

    /// The longest such fault, with the run that shows it.
    pub fn limit(&self) -> (Limit, Strike) {
        let (length, worst) = self.longest();
        let witness = match length {
            Ok(length) => worst.with(self.disruption, length),
            Err(NoLimit::Impossible | NoLimit::Unknown) => worst.run,
            Err(NoLimit::Unbounded) => {
                let start =
                    Start::After { client: A, anchor: Anchor::Work, offset: Duration::ZERO };
                Strike { start, ..worst }.with(self.disruption, self.beyond_all_timers())
            }
        };
        (Limit { length, witness }, worst)
    }

    /// A holder that survives a fault of this length survives any. The last minute covers the ticks
    /// of a service.
    pub(super) fn beyond_all_timers(&self) -> Duration {
        let run = self.runs[0];
        let silence = match run.profile().protocol {
            Protocol::Sessions(rules) => rules.given_up.more,
            Protocol::Keys(_) | Protocol::Record(_) | Protocol::Connection(_) => Duration::ZERO,
        };
        silence
            + run.profile().finite_lease() * 2
            + run.deadline.unwrap_or_default()
            + Duration::from_secs(60)
    }

    /// Visits the run before each of the holder's steps. Returns whether all visits returned true,
    /// and the run without a freeze kept the lock.
    fn each_step(&self, run: Params, mut visit: impl FnMut(&World, Time) -> bool) -> bool {
        // In the middle of long work, each renewal is like the first ones.
        let (start, lease) = (run.starts.of(A), run.profile().granted_lease);
        let steady =
            start + lease * u64::from(run.clients)..start + run.setup().clients[A].work - lease;
        let mut world = World::new(without_waiter(run).setup());
        let mut monitor = LeaseMonitor::new(self.disruption, &self.runs[0]);
        // The more renewals a lease has, the longer each try takes, and the more of them are alike.
        let renewals = run.profile().finite_lease().as_micros()
            / run.interval_for(run.profile().finite_lease()).as_micros().max(1);
        let most_visits = (MOST_STRIKES * 100 / renewals.max(10).saturating_pow(2)).max(12);
        let mut visits = 0;
        while let Some(at) = world.next_at().filter(|_| monitor.is_kept.is_none()) {
            let is_step = at > world.now()
                && at <= ranges::LATEST
                && !steady.contains(&at)
                && visits < most_visits
                && (monitor.has_lock || self.disruption == Disruption::Freeze)
                && world.may_concern(|node| node == Node::Client(A));
            // With a rest of its work left, a client can still hear bad news before it writes.
            let sooner = world
                .is_working(A)
                .then(|| at - MICROSECOND)
                .filter(|it| *it > world.now() && self.disruption == Disruption::Freeze);
            if is_step && ![at].into_iter().chain(sooner).all(|at| visit(&world, at)) {
                return false;
            }
            visits += u64::from(is_step);
            // A leader has no end of its work to get to.
            if visits == most_visits && run.workload.keeps_lock() && monitor.renewals > 1 {
                break;
            }
            world.step(&mut monitor);
        }
        // A leader never releases, and very long work may outlast the run.
        monitor.is_kept.unwrap_or(monitor.has_lock)
    }

    fn keeps_lock(&self, world: &World, at: Time, length: Duration) -> bool {
        let length = length + self.margin;
        if length.is_zero() {
            return true;
        }
        let (mut world, mut monitor) =
            (world.clone(), LeaseMonitor::new(self.disruption, &self.runs[0]));
        world.inject(at, self.disruption.lasting(length), &mut monitor);
        // The first answer after the freeze can be an old one. With the second, the holder has
        // recovered.
        while monitor.is_kept.is_none() && monitor.renewals < 2 && world.step(&mut monitor) {
            if world.now() < at + length {
                monitor.renewals = 0;
            }
        }
        monitor.is_kept.unwrap_or_else(|| monitor.renewals >= 2 || world.now() >= at + length)
    }
}

/// The run with longer work in the place of its minimum hold, if the renewals of both are the same.
fn hold_as_work(run: Params) -> Option<Params> {
    let longer = |work: Duration| (work + run.hold).min(*ranges::WORK.end());
    let pause = if run.is_pause_work() { longer(run.pause) } else { run.pause };
    (run.renewal() == Renewal::On && !run.profile().keeps_hold() && !run.hold.is_zero())
        .then(|| Params { work: longer(run.work), pause, hold: Duration::ZERO, ..run })
}

/// The run with longer work in the place of a wait. A waiter renews its session too, so it can get the lock
/// just before a renewal is due. An outage then finds that much of its lease used up.
fn wait_as_work(run: Params) -> Option<Params> {
    let work = (run.work + run.setup().renewal_interval()).min(*ranges::WORK.end());
    (run.renewal() == Renewal::On
        && !run.workload.repeats()
        && run.work < run.profile().granted_lease)
        .then_some(Params { work, ..run })
}

/// The run with A first, and with A behind one or more of the others.
fn places_in_queue(run: Params, has_queue: bool) -> impl Iterator<Item = Params> {
    // A wait uses up a part of the session's lease, but no more than long work does. It also moves a
    // look at the lease against the renewals.
    let is_short = run.work < run.profile().granted_lease;
    let matters = has_queue
        && !run.workload.is_scheduled()
        && (is_short || run.setup().clients[A].checks_lease && !run.workload.keeps_lock());
    let at_once =
        run.setup().client_ids().fold(run.starts, |starts, id| starts.with(id, Duration::ZERO));
    let behind = (2..=run.clients).filter(move |_| matters).map(move |clients| Params {
        clients,
        starts: at_once.with(A, MICROSECOND),
        ..run
    });
    [Params { clients: 2, ..run }].into_iter().chain(behind)
}

/// Whether each holder releases only after its lease, and then frees the lock of the next one.
fn is_freed_by_predecessor(run: Params) -> bool {
    let is_naive = matches!(run.profile().protocol, Protocol::Keys(rules) if rules.release == ReleaseMode::Naive && !rules.keeps_hold);
    let next_holder =
        run.profile().granted_lease.max(run.setup().workload.period().unwrap_or_default());
    is_naive && run.renewal() != Renewal::On && run.hold + run.latency * 2 > next_holder
}

/// The run, shifted so that the first or the last lease of A ends just before a tick.
fn worst_offsets(run: Params, disruption: Disruption) -> [Params; 2] {
    let first = run.starts.of(A) + run.profile().finite_lease();
    // In an outage it is the client's library that looks, and it counts from the answer.
    let way = run.latency * if disruption.is_outage() { 2 } else { 1 };
    let last = (run.has_renewals() && !run.profile().cycle.is_zero()).then(|| last_lease_end(run));
    [first, last.flatten().unwrap_or(first)]
        .map(|end| aligned(run, end.since(Time::ZERO) + way + MICROSECOND))
}

/// When the lease of A's last renewal ends.
fn last_lease_end(run: Params) -> Option<Time> {
    // A holder that begins again has lost its lock, and a leader may do that for hours.
    let (mut world, mut events) = (World::new(without_waiter(run).setup()), Vec::new());
    let begins_again = |it: &Event| it.client() == Some(A) && it.kind == EventKind::StartedOver;
    let mut seen = 0;
    while world.step(&mut events) && !events[seen..].iter().any(begins_again) {
        seen = events.len();
    }
    events.iter().rev().find_map(|event| match event.kind {
        EventKind::Extended { until } if event.client() == Some(A) => Some(until),
        _ => None,
    })
}

/// A client that comes after the holder does not change when its lease ends, but polls all the time.
fn without_waiter(run: Params) -> Params {
    let crash = Fault::crash(B);
    if run.starts.of(A) < run.starts.of(B) { with_fault(run, crash) } else { run }
}

/// The most whole milliseconds below `too_long` that pass.
pub(super) fn bisect(too_long: Duration, passes: impl Fn(Duration) -> bool) -> Duration {
    let passes = |millis| passes(Duration::from_millis(millis));
    Duration::from_millis(last_passing(0, too_long.as_millis(), passes))
}

/// Watches whether the holder keeps its lock until it releases it.
struct LeaseMonitor {
    disruption: Disruption,
    /// Then the lock counts as lost when its lease is over: a waiter could look at just that time.
    is_timed_by_waiters: bool,
    has_lock: bool,
    renewals: u32,
    is_kept: Option<bool>,
}

impl LeaseMonitor {
    fn new(disruption: Disruption, run: &Params) -> LeaseMonitor {
        LeaseMonitor {
            disruption,
            is_timed_by_waiters: run.profile().is_timed_by_waiters(),
            has_lock: false,
            renewals: 0,
            is_kept: None,
        }
    }
}

impl Observer for LeaseMonitor {
    fn observe(&mut self, event: Event) {
        if event.client().is_some_and(|client| client != A) {
            return;
        }
        self.has_lock |= matches!(event.kind, EventKind::Acquired { .. });
        self.renewals += u32::from(matches!(event.kind, EventKind::Extended { .. }));
        self.is_kept = self.is_kept.or(match event.kind {
            EventKind::Ended { client: A, why } => Some(why == Ended::Released),
            EventKind::PromiseOver if self.is_timed_by_waiters => Some(false),
            EventKind::Lingers { .. } => Some(true),
            // The work is done, whenever the release gets through.
            EventKind::Releasing if self.disruption.is_outage() => Some(true),
            EventKind::GaveUp { .. }
            | EventKind::Skipped { why: Skip::Refused | Skip::Unanswered, .. }
            | EventKind::LearnedLoss { .. }
            | EventKind::Refused { .. } => Some(false),
            _ => None,
        });
    }
}
