//! What a lock survives at the worst moment. Every answer comes with a run that shows it.
//!
//! All answers rest on the same assumptions, which [`ASSUMPTIONS`] tells the reader.

mod holder;
mod loss;
mod takeover;
mod words;

pub use loss::Loss;
pub use words::{ASSUMPTIONS, Row};

use crate::link::Query;
use crate::sim::{
    ClientId, Duration, EventKind, Fault, FaultList, Outcome, Params, ReleaseMode, Renewal,
    Scenario, ServiceOption, Setup, Starts, Time, Workload, World, limits,
};
use holder::{Disruption, Holder};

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
    /// The longest outage of the lock service that a holder always survives, in whole milliseconds.
    pub outage: Limit,
    /// The longest time from the holder's crash until the next client has the lock.
    pub takeover: Limit,
    /// Whether one fault can lose data.
    pub loss: Loss,
}

/// The answers for the lock of a link.
#[derive(Clone, PartialEq, Debug)]
pub struct Report {
    /// The reader's longest freeze: `pause`, or zero if the scenario uses that for something else.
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
    /// The lease that fits, if it is news and does no harm to the reader's own run.
    pub fn offer(&self) -> Option<LeaseOffer> {
        let fitting =
            self.lease.length.ok().filter(|it| *it != self.own.lease && !self.is_worse_for_run);
        // A shorter lease has to leave room for the deadline and the minimum hold. A leader needs
        // its lease for outages too, so only a stated freeze is a reason to shorten it.
        let run = self.lease.witness;
        let least = run.hold.max(run.interval_for(run.lease) + run.deadline.unwrap_or_default());
        let has_reason = run.workload != Workload::Leader || !self.freeze.is_zero();
        let fitting = fitting.filter(|it| *it > self.own.lease || *it >= least && has_reason);
        let turns_renewal_on = self.with_renewal.is_some();
        self.with_renewal.or(fitting).map(|lease| LeaseOffer { lease, turns_renewal_on })
    }

    /// Works out all answers. The faults of the setup play no part in the limits.
    pub fn of(setup: &Setup) -> Report {
        let params = setup.as_custom();
        let freeze = if !setup.params().is_pause_freeze() { Duration::ZERO } else { params.pause };
        let lock = Params { faults: FaultList::default(), starts: Starts::default(), ..params };
        let shortest = shortest_lease(lock, freeze);
        let lease = shortest.unwrap_or(*limits::LEASE.end());
        let advised = Params { lease, ..lock };
        let fitting = shortest.map(|_| Limits::of(advised, params.starts, freeze));
        let witness = fitting.as_ref().map_or_else(
            || Holder::new(advised, Disruption::Freeze).longest().1.frozen_for(freeze),
            |it| it.1,
        );
        let mut own = Limits::of(lock, params.starts, freeze).0;
        // The reader's own run is evidence too.
        let is_freeze = matches!(setup.params().scenario, Scenario::Pause | Scenario::CheckPause);
        if is_freeze
            && matches!(own.loss, Loss::ByFault(_) | Loss::NotFound)
            && loss::is_in(&Outcome::of(*setup))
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
            fitting: fitting.map(|it| it.0),
            with_renewal: shortest
                .is_none()
                .then(|| shortest_lease(renewing, freeze))
                .flatten()
                .map(|it| it.max(lock.lease.finite().unwrap_or_default())),
        }
    }
}

/// A lease that the reader can apply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseOffer {
    /// The lease.
    pub lease: Duration,
    /// Whether renewal has to be turned on with it.
    pub turns_renewal_on: bool,
}

impl LeaseOffer {
    /// Changes nothing that the offer does not name.
    pub fn apply(self, params: &mut Params) {
        params.lease = self.lease;
        if self.turns_renewal_on {
            params.renew = Renewal::On;
        }
    }
}

fn longest_outage(lock: Params) -> Limit {
    // A waiter cleans up after a try without an answer. If it deletes any key, the result depends
    // on the timing of the waiters, and the runs of a holder leave those out.
    if lock.release == ReleaseMode::Naive && lock.has_option(ServiceOption::Release) {
        return Limit { length: Err(NoLimit::Unknown), witness: lock };
    }
    Holder::new(lock, Disruption::Outage).limit().0
}

fn covers(limit: Result<Duration, NoLimit>, length: Duration) -> bool {
    match limit {
        Ok(longest) => length <= longest,
        Err(why) => why == NoLimit::Unbounded,
    }
}

impl Limits {
    /// Also returns the run with the reader's freeze at the worst moment.
    fn of(lock: Params, starts: Starts, freeze: Duration) -> (Limits, Params) {
        let (longest, worst) = Holder::new(lock, Disruption::Freeze).limit();
        let limits = Limits {
            lease: lock.profile().granted_lease,
            freeze: longest,
            outage: longest_outage(lock),
            takeover: takeover::longest(lock),
            loss: loss::find(lock, starts, worst, freeze),
        };
        (limits, worst.frozen_for(freeze))
    }

    /// Whether a freeze of this length never costs the lock.
    pub fn survives(&self, freeze: Duration) -> bool {
        covers(self.freeze.length, freeze)
    }
}

/// The run in which a freeze of `pause` comes at the worst moment. The setup must have no faults.
pub(crate) fn worst_freeze(setup: &Setup) -> Params {
    let lock = setup.as_custom();
    Holder::new(lock, Disruption::Freeze).longest().1.frozen_for(lock.pause)
}

fn shortest_lease(lock: Params, freeze: Duration) -> Option<Duration> {
    let longest = limits::LEASE.end().as_millis() / 1_000;
    let holder = |lease| Holder::new(Params { lease, ..lock }, Disruption::Freeze);
    let survives = |seconds: &u64| holder(Duration::from_secs(*seconds)).survives(freeze);
    // Runs with a long lease are slow, so short ones are tried first.
    let powers = (0..=longest.ilog2()).map(|power| 1 << power);
    let mut enough = powers.chain([longest]).find(survives)?;
    let mut too_short = enough / 2;
    while enough > too_short + 1 {
        let middle = too_short.midpoint(enough);
        if survives(&middle) { enough = middle } else { too_short = middle }
    }
    // That test is quick. But a shorter freeze can be worse, if it ends during a reconnect.
    let fits = |&lease: &Duration| covers(holder(lease).longest().0, freeze);
    let lease = (enough..=longest).take(120).map(Duration::from_secs).find(fits)?;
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
        starts.with(
            client,
            (run.starts.of(client).since(Time::ZERO) + shift).min(*limits::START.end()),
        )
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
