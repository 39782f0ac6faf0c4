//! What a lock survives at the worst moment. Every answer comes with a run that shows it.
//!
//! All answers rest on the same assumptions, which [`ASSUMPTIONS`] tells the reader.

mod freeze;
mod loss;
mod takeover;
mod words;

pub use loss::Loss;
pub use words::{ASSUMPTIONS, Row};

use crate::link::Query;
use crate::sim::{
    ClientId, Duration, EventKind, Fault, FaultList, Outcome, Params, Renewal, Scenario, Setup,
    Starts, Time, World, limits,
};
use freeze::Holder;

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

/// Why a limit has no length.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum NoLimit {
    /// The wait never ends.
    Unbounded,
    /// No length works.
    Impossible,
}

/// The limits of a lock with one lease.
#[derive(Clone, PartialEq, Debug)]
pub struct Limits {
    /// The lease that the service grants.
    pub lease: Duration,
    /// The longest freeze that never costs the lock, in whole milliseconds.
    pub freeze: Limit,
    /// The longest time from the holder's crash until the next client has the lock.
    pub takeover: Limit,
    /// Whether one fault can lose data.
    pub loss: Loss,
}

/// The answers for the lock of a link.
#[derive(Clone, PartialEq, Debug)]
pub struct Report {
    /// The reader's longest freeze: `pause`, or zero if the scenario uses that as A's work.
    pub freeze: Duration,
    /// The limits with the reader's lease.
    pub own: Limits,
    /// The shortest lease with which that freeze never costs the lock. Whole seconds are tried,
    /// and the reader's lease.
    pub lease: Limit,
    /// The limits with that lease.
    pub fitting: Option<Limits>,
    /// Whether the link's own run, with its faults, ends worse with that lease. Then it is no advice.
    pub is_worse_for_run: bool,
    /// If no lease fits: one that fits once the holder renews it. It is the reader's, if that does.
    pub with_renewal: Option<Duration>,
}

impl Report {
    /// Works out all answers. The faults of the setup play no part in the limits.
    pub fn of(setup: &Setup) -> Report {
        let params = setup.as_custom();
        let freeze = if params.is_pause_work() { Duration::ZERO } else { params.pause };
        let lock = Params { faults: FaultList::default(), starts: Starts::default(), ..params };
        let shortest = shortest_lease(lock, freeze);
        let lease = shortest.unwrap_or(*limits::LEASE.end());
        let (fitting, witness) = Limits::of(Params { lease, ..lock }, freeze);
        let mut own = Limits::of(lock, freeze).0;
        // The reader's own run is evidence too.
        let is_freeze = matches!(setup.params().scenario, Scenario::Pause | Scenario::CheckPause);
        if is_freeze
            && matches!(own.loss, Loss::ByFault(_) | Loss::NotFound)
            && Outcome::of(*setup).lost_updates > 0
        {
            own.loss = Loss::ByOwnFreeze(params);
        }
        let renewing = Params { renew: Renewal::On, ..lock };
        let class = |lease| Outcome::of(self::setup(Params { lease, ..*setup.params() })).class();
        Report {
            is_worse_for_run: shortest.is_some_and(|lease| class(lease) < class(params.lease)),
            freeze,
            own,
            lease: Limit { length: shortest.ok_or(NoLimit::Impossible), witness },
            fitting: shortest.map(|_| fitting),
            with_renewal: shortest
                .is_none()
                .then(|| shortest_lease(renewing, freeze))
                .flatten()
                .map(|it| it.max(lock.lease)),
        }
    }
}

impl Limits {
    /// Also returns the run with the reader's freeze at the worst moment.
    fn of(lock: Params, freeze: Duration) -> (Limits, Params) {
        let (length, worst) = Holder::new(lock).longest_freeze();
        let limits = Limits {
            lease: lock.profile().granted_lease,
            freeze: Limit {
                length: length.ok_or(NoLimit::Impossible),
                witness: worst.frozen_for(length.unwrap_or_default()),
            },
            takeover: takeover::longest(lock),
            loss: loss::find(lock, worst, freeze),
        };
        (limits, worst.frozen_for(freeze))
    }

    /// Whether a freeze of this length never costs the lock.
    pub fn survives(&self, freeze: Duration) -> bool {
        self.freeze.length.is_ok_and(|longest| freeze <= longest)
    }
}

/// The run in which a freeze of `pause` comes at the worst moment. The setup must have no faults.
pub(crate) fn worst_freeze(setup: &Setup) -> Params {
    let lock = setup.as_custom();
    Holder::new(lock).longest_freeze().1.frozen_for(lock.pause)
}

fn shortest_lease(lock: Params, freeze: Duration) -> Option<Duration> {
    let longest = *limits::LEASE.end();
    let leases: Vec<Duration> =
        (1..).map(Duration::from_secs).take_while(|it| *it <= longest).collect();
    let is_too_short = |&lease: &Duration| !Holder::new(Params { lease, ..lock }).survives(freeze);
    // That test is quick. But a shorter freeze can be worse, if it ends during a reconnect.
    let fits = |&lease: &Duration| {
        Holder::new(Params { lease, ..lock }).longest_freeze().0 >= Some(freeze)
    };
    let lease = leases[leases.partition_point(is_too_short)..].iter().copied().find(fits)?;
    // A service may grant more than was asked for.
    let lease = lease.max(Params { lease, ..lock }.profile().granted_lease);
    let own = lock.profile().granted_lease;
    Some(if own < lease && fits(&own) { own } else { lease })
}

/// The same lock on a network on which every message takes as long as it can.
fn slowest(lock: Params) -> Params {
    // Without any latency, steps coincide, and no fault could begin between them.
    let latency = (lock.latency + lock.jitter).clamp(MICROSECOND, *limits::LATENCY.end());
    Params { latency, jitter: Duration::ZERO, ..lock }
}

/// What [`slowest`] leaves out if its latency would be out of range: the rest of the delay, for the
/// six messages of a turn with the lock.
fn excess_delay(lock: Params) -> Duration {
    (lock.latency + lock.jitter).saturating_sub(*limits::LATENCY.end()) * 6
}

/// The same run, begun so much later that what happened after `elapsed` coincides with a tick of
/// the service. A lease that ends just before a tick is the shortest, and just after it the longest.
fn aligned(run: Params, elapsed: Duration) -> Params {
    let shift = elapsed.round_up(run.profile().cycle).saturating_sub(elapsed);
    let later = |starts: Starts, client| {
        starts.with(client, run.starts.of(client).since(Time::ZERO) + shift)
    };
    Params { starts: setup(run).clients().fold(run.starts, later), ..run }
}

fn with_fault(run: Params, fault: Fault) -> Params {
    Params { faults: [fault].iter().collect(), ..run }
}

fn setup(run: Params) -> Setup {
    Query::from(run).setup()
}

/// The time of the first event of a kind.
fn first(run: Params, is: fn(EventKind) -> bool) -> Option<Time> {
    let (mut world, mut events) = (World::new(setup(run)), Vec::new());
    while world.step(&mut events) {
        if events.drain(..).any(|event| is(event.kind)) {
            return Some(world.now());
        }
    }
    None
}
