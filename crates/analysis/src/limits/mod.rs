//! What a lock survives at the worst moment. Every answer comes with a run that shows it.
//!
//! All answers rest on the same assumptions: one fault, at its worst moment, and each client takes
//! the lock once.

mod holder;
mod loss;
mod overlap;
mod takeover;
mod timing;

pub use holder::{Disruption, Holder};
use locksim_model::{
    Anchor, ClientId, Duration, EventKind, Fault, FaultList, OutageForm, ReleaseMode, Start, Time,
    World,
};
use locksim_params::{Params, ServiceOption, Starts, ranges};
pub use loss::Loss;
pub use overlap::{longest_overlap, notice_delay, stops_in_time};
pub use takeover::longest as longest_takeover;
pub use timing::{
    is_done_once, is_due_again, latest_timer, longest_work, patience, with_late_timer,
};

const A: ClientId = ClientId::A;
const B: ClientId = ClientId::B;
const MICROSECOND: Duration = Duration::from_micros(1);

/// A length, and the run at that limit.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limit {
    /// The length, or why there is none.
    pub length: Result<Duration, NoLimit>,
    /// A run at the limit. Without a length, it shows why there is none.
    pub witness: Params,
}

impl Limit {
    /// Orders limits by how much they allow. One that is not known promises nothing.
    pub fn rank(&self) -> impl Ord + use<> {
        match self.length {
            Err(NoLimit::Impossible) => (0, Duration::ZERO),
            Err(NoLimit::Unknown) => (1, Duration::ZERO),
            Ok(length) => (2, length),
            Err(NoLimit::Unbounded) => (2, Duration::FOREVER),
        }
    }
}

/// Why a limit has no length.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum NoLimit {
    /// The wait never ends, or the holder survives a fault of any length.
    Unbounded,
    /// No length works.
    Impossible,
    /// It was not worked out, for example because a run is cut short.
    Unknown,
}

/// The limits of a lock with one lease.
#[derive(Clone, PartialEq, Debug)]
pub struct Limits {
    /// The lease that the service grants.
    pub lease: Duration,
    /// The longest freeze that never costs the lock, in whole milliseconds.
    pub freeze: Limit,
    /// For each form of outage that the service can have, the longest that a holder always
    /// survives, in whole milliseconds.
    pub outages: Vec<(OutageForm, Limit)>,
    /// The longest time from the holder's crash until the next client has the lock.
    pub takeover: Limit,
    /// Whether one fault can lose data.
    pub loss: Loss,
}

/// The longest outage of one form that a holder always survives.
pub fn longest_outage(lock: Params, form: OutageForm) -> Limit {
    if form == OutageForm::Forget {
        // The lock is gone as the servers stop, however soon they are back.
        let restart = form.lasting(Duration::from_millis(100)).starting(Start::on(A, Anchor::Work));
        return Limit { length: Err(NoLimit::Impossible), witness: with_fault(lock, restart) };
    }
    if has_careless_waiters(&lock) {
        return Limit { length: Err(NoLimit::Unknown), witness: lock };
    }
    Holder::new(lock, Disruption::Outage(form)).limit().0
}

/// A waiter cleans up after a try without an answer. If it deletes any key, the result of an outage
/// depends on the timing of the waiters, and the runs of a holder leave those out.
fn has_careless_waiters(lock: &Params) -> bool {
    lock.release == ReleaseMode::Naive
        && lock.has_option(ServiceOption::Release)
        && lock.profile().has_values
        && !lock.setup().library.keys().skips_cleanup
}

/// Whether one lease, or one deadline, has so many tries to renew that runs would be cut short. Trying
/// them all would also block the page.
pub fn has_too_many_renewals(lock: &Params) -> bool {
    const MOST: u64 = 50_000;
    let lease = lock.profile().finite_lease();
    let is_patient = lock.deadline.is_some_and(|it| it > Duration::from_millis(500) * MOST);
    lock.has_renewals() && (lease > lock.interval_for(lease) * MOST || is_patient)
}

/// The highest number that passes, by bisection. `good` is taken to pass, and `bad` to fail.
pub fn last_passing(mut good: u64, mut bad: u64, passes: impl Fn(u64) -> bool) -> u64 {
    while bad > good + 1 {
        let middle = good.midpoint(bad);
        if passes(middle) { good = middle } else { bad = middle }
    }
    good
}

/// Whether a limit is at least as long as a fault.
pub fn covers(limit: Result<Duration, NoLimit>, length: Duration) -> bool {
    match limit {
        Ok(longest) => length <= longest,
        Err(why) => why == NoLimit::Unbounded,
    }
}

impl Limits {
    /// Works out the limits of a run's lock. The faults of the run play no part.
    pub fn of(run: &Params) -> Limits {
        let custom = run.as_custom();
        let lock = Params { faults: FaultList::default(), starts: Starts::default(), ..custom };
        let is_known = !has_too_many_renewals(&lock);
        let unknown = Limit { length: Err(NoLimit::Unknown), witness: lock };
        let known = |limit: &dyn Fn() -> Limit| if is_known { limit() } else { unknown };
        Limits {
            lease: lock.profile().granted_lease,
            freeze: known(&|| Holder::new(lock, Disruption::Freeze).limit().0),
            outages: OutageForm::possible(&lock.profile())
                .map(|form| (form, known(&|| longest_outage(lock, form))))
                .collect(),
            takeover: known(&|| takeover::longest(lock)),
            loss: Loss::of(lock, custom.starts),
        }
    }

    /// The longest outage of any form that a holder always survives, and the form that allows no
    /// more. Of equally bad forms, it is the first.
    pub fn outage(&self) -> (OutageForm, Limit) {
        let worst = self.outages.iter().copied().min_by_key(|(_, limit)| limit.rank());
        worst.unwrap_or((OutageForm::Hang, Limit { length: Err(NoLimit::Unknown), ..self.freeze }))
    }

    /// The limit for one form. A service that stores its locks only refuses while it restarts.
    pub fn outage_of(&self, form: OutageForm) -> Limit {
        let of = |form| self.outages.iter().find(|(own, _)| *own == form).map(|(_, limit)| *limit);
        of(form).or(of(OutageForm::Refuse)).unwrap_or(self.outage().1)
    }

    /// Whether a freeze of this length never costs the lock.
    pub fn survives(&self, freeze: Duration) -> bool {
        covers(self.freeze.length, freeze)
    }
}

/// The run in which a freeze of `pause` comes at the worst moment. The link must have no faults.
pub fn worst_freeze(params: &Params) -> Params {
    let lock = params.as_custom();
    Holder::new(lock, Disruption::Freeze).longest().1.frozen_for(lock.pause)
}

/// The same lock on a network on which every message takes as long as it can.
fn slowest(lock: Params) -> Params {
    // Without any latency, steps coincide, and no fault could begin between them.
    let latency = (lock.latency + lock.jitter).clamp(MICROSECOND, *ranges::LATENCY.end());
    Params { latency, jitter: Duration::ZERO, ..lock }
}

/// What [`slowest`] leaves out if its latency would be out of range: the rest of the delay, for the
/// six messages of a turn with the lock.
fn excess_delay(lock: Params) -> Duration {
    (lock.latency + lock.jitter).saturating_sub(*ranges::LATENCY.end()) * 6
}

/// The same run, begun so much later that what happened after `elapsed` coincides with a tick of
/// the service. A lease that ends just before a tick is the shortest, and just after it the longest.
fn aligned(run: Params, elapsed: Duration) -> Params {
    let shift = elapsed.round_up(run.profile().cycle).saturating_sub(elapsed);
    let later = |starts: Starts, client| {
        starts.with(
            client,
            (run.starts.of(client).since(Time::ZERO) + shift).min(*ranges::START.end()),
        )
    };
    Params { starts: run.setup().client_ids().fold(run.starts, later), ..run }
}

/// The run in which a pool gives B the connection that has just got the lock for A. The first
/// draw of the default seed does that.
fn with_shared_connection(lock: Params) -> Params {
    Params { seed: 0, starts: Starts::default().with(B, MICROSECOND), ..slowest(lock) }
}

fn with_fault(run: Params, fault: Fault) -> Params {
    Params { faults: [fault].into(), ..run }
}

/// The time of the first event of a kind.
fn first(run: Params, is: fn(EventKind) -> bool) -> Option<Time> {
    let (mut world, mut events) = (World::new(run.setup()), Vec::new());
    while world.step(&mut events) {
        if events.drain(..).any(|event| is(event.kind)) {
            return Some(world.now());
        }
    }
    None
}
