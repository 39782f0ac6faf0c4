//! What a lock survives at the worst moment. Every answer comes with a run that shows it.
//!
//! All answers rest on the same assumptions: one fault, at its worst moment, and each client takes
//! the lock once.

mod advice;
mod holder;
mod loss;
mod takeover;

pub use advice::LeaseOffer;
pub(super) use advice::more_tries;
pub use loss::Loss;

use crate::link::{Params, Renewal, Scenario, ServiceOption, Starts, ranges};
use crate::sim::{
    Anchor, ClientId, Duration, EventKind, Fault, FaultList, Guarantee, OutageForm, Outcome,
    Protocol, ReleaseMode, Start, Time, World,
};
use advice::{Demand, stops_in_time};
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
    /// For each form of outage that the service can have, the longest that a holder always
    /// survives, in whole milliseconds.
    pub outages: Vec<(OutageForm, Limit)>,
    /// The longest time from the holder's crash until the next client has the lock.
    pub takeover: Limit,
    /// Whether one fault can lose data.
    pub loss: Loss,
}

/// An outage that the reader expects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Outage {
    /// What it does to requests and to locks.
    pub form: OutageForm,
    /// How long it lasts.
    pub length: Duration,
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
    /// The reader's outage, if that is the scenario. The lease then has to fit it, and not a freeze.
    pub outage: Option<Outage>,
    /// Whether the link's own run loses data, or sends an e-mail twice.
    pub run_has_loss: bool,
    /// That lease, with the settings that move with it.
    pub advice: Option<LeaseOffer>,
    /// Whether the reader has said enough for a shorter lease to be advice. An outage is no reason
    /// for one, and code to copy must not rest on our guess of the work.
    may_shorten: bool,
    /// The reader's settings.
    lock: Params,
}

impl Report {
    /// The settings that fit, if they are news and do no harm to the reader's own run.
    pub fn offer(&self) -> Option<LeaseOffer> {
        let renewed = self
            .with_renewal
            .map(|lease| LeaseOffer { turns_renewal_on: true, ..LeaseOffer::of(lease) });
        renewed.or(self.harmless_advice().filter(|it| *it != LeaseOffer::of(self.own.lease)))
    }

    fn harmless_advice(&self) -> Option<LeaseOffer> {
        let advice = self.advice.filter(|_| !self.is_worse_for_run)?;
        let runs_twice = advice.hold.is_some() && matches!(self.own.loss, Loss::WithoutFault(_));
        let keeps_lease =
            !self.may_shorten || runs_twice || self.is_harm_left() && self.lock.library.is_none();
        if keeps_lease && let Some(kept) = self.with_own_lease(advice) {
            return Some(kept);
        }
        if !self.may_shorten && self.own.lease.finite().is_none() {
            return None;
        }
        // A shorter lease has to leave room for the deadline and the minimum hold. A leader needs
        // its lease for outages too, so a freeze alone is no reason to shorten its deadline.
        let run = self.lease.witness;
        let least = run.hold.max(run.interval_for(run.lease) + run.deadline.unwrap_or_default());
        let has_reason = !run.workload.keeps_lock()
            || self.outage.is_some()
            || !self.is_sound()
            || !self.is_met_by(&self.own)
            || !self.freeze.is_zero() && advice.deadline.is_none();
        (advice.lease >= self.own.lease || advice.lease >= least && has_reason).then_some(advice)
    }

    /// Settings that fit, to be printed for the reader's library. A lease that fits already stays, with
    /// the reader's safety margin.
    pub fn settings(&self) -> Option<Params> {
        let advice = self.harmless_advice()?;
        Some(self.with_own_lease(advice).unwrap_or(advice).applied(self.lock))
    }

    /// Whether the reader's settings go together, whatever they have to survive.
    pub fn is_sound(&self) -> bool {
        self.lock.broken_rule().is_none() && self.stops_in_time()
    }

    /// Whether the reader's deadline leaves a leader that is cut off the time to stop within its lease.
    pub fn stops_in_time(&self) -> bool {
        stops_in_time(&self.lock)
    }

    /// The same advice with the reader's lease, if that is long enough.
    fn with_own_lease(&self, advice: LeaseOffer) -> Option<LeaseOffer> {
        let fits = self.is_sound() && self.is_met_by(&self.own);
        let lease = self.own.lease.finite().filter(|own| fits && *own >= advice.lease)?;
        Some(LeaseOffer { lease, deadline: None, ..advice }.completed(self.lock))
    }

    /// Whether the reader's own timers or freeze do harm even with the lease that fits.
    pub fn is_harm_left(&self) -> bool {
        self.own.loss.is_expected() && self.fitting.as_ref().is_some_and(|it| it.loss.is_expected())
    }

    /// Whether the limit for the reader's outage is not known, so that no lease can be advised.
    pub fn is_outage_unknown(&self) -> bool {
        self.outage.is_some_and(|it| self.own.outage_of(it.form).length == Err(NoLimit::Unknown))
    }

    /// Whether these limits cover the reader's freeze, or the reader's outage.
    pub fn is_met_by(&self, limits: &Limits) -> bool {
        limits.survives(self.freeze)
            && self.outage.is_none_or(|it| covers(limits.outage_of(it.form).length, it.length))
    }

    fn unknown(lock: Params, freeze: Duration) -> Report {
        let unknown = Limit { length: Err(NoLimit::Unknown), witness: lock };
        let loss = if lock.setup().guarantee() == Guarantee::Always {
            Loss::RuledOut
        } else {
            Loss::NotFound
        };
        let lease = lock.profile().granted_lease;
        Report {
            freeze,
            own: Limits {
                lease,
                freeze: unknown,
                outages: OutageForm::possible(&lock.profile())
                    .map(|form| (form, unknown))
                    .collect(),
                takeover: unknown,
                loss,
            },
            lease: unknown,
            fitting: None,
            is_worse_for_run: false,
            with_renewal: None,
            outage: None,
            run_has_loss: false,
            advice: None,
            may_shorten: false,
            lock,
        }
    }

    /// Works out all answers. The faults of the link play no part in the limits.
    pub fn of(given: &Params) -> Report {
        let params = given.as_custom();
        let freeze = if !given.is_pause_freeze() { Duration::ZERO } else { params.pause };
        let lock = Params { faults: FaultList::default(), starts: Starts::default(), ..params };
        if has_too_many_renewals(&lock) {
            return Report::unknown(lock, freeze);
        }
        let demand = Demand::of(given);
        let advice = demand.shortest(lock);
        let advised = advice.unwrap_or(LeaseOffer::of(*ranges::LEASE.end())).applied(lock);
        let worst = Holder::new(advised, demand.disruption).longest().1;
        let witness = worst.with(demand.disruption, demand.length);
        let mut own = Limits::of(lock, params.starts, freeze);
        // The reader's own run is evidence too.
        let outcome = Outcome::of(given.setup());
        let run_has_loss = loss::is_in(&outcome);
        let is_freeze = matches!(given.scenario, Scenario::Pause | Scenario::CheckPause);
        if is_freeze && matches!(own.loss, Loss::ByFault(_) | Loss::NotFound) && run_has_loss {
            own.loss = Loss::ByOwnFreeze(params);
        }
        let renewing = Params { renew: Renewal::On, ..lock };
        let class = |params: Params| Outcome::of(params.setup()).class();
        let renewed = (advice.is_none() && lock.library.is_none())
            .then(|| demand.shortest(renewing))
            .flatten();
        Report {
            is_worse_for_run: advice.is_some_and(|it| class(it.applied(*given)) < outcome.class()),
            freeze,
            own,
            lease: Limit { length: advice.map(|it| it.lease).ok_or(NoLimit::Impossible), witness },
            fitting: advice.map(|_| Limits::of(advised, params.starts, freeze)),
            with_renewal: renewed.map(|it| it.lease.max(lock.lease.finite().unwrap_or_default())),
            outage: (demand.disruption.is_outage())
                .then_some(Outage { form: given.down, length: demand.length }),
            advice,
            run_has_loss,
            lock,
            may_shorten: demand.disruption == Disruption::Freeze
                && !has_grace(&lock)
                && (lock.library.is_none() || params.work != Params::default().work),
        }
    }
}

/// Whether the service keeps a lock for longer than it promises. That is no reason for a shorter lease.
fn has_grace(lock: &Params) -> bool {
    matches!(lock.profile().protocol, Protocol::Sessions(rules) if !rules.grace.is_zero())
}

fn longest_outage(lock: Params, form: OutageForm) -> Limit {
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
}

/// Whether one lease, or one deadline, has so many tries to renew that runs would be cut short. Trying
/// them all would also block the page.
fn has_too_many_renewals(lock: &Params) -> bool {
    const MOST: u64 = 50_000;
    let lease = lock.profile().finite_lease();
    let is_patient = lock.deadline.is_some_and(|it| it > Duration::from_millis(500) * MOST);
    lock.has_renewals() && (lease > lock.interval_for(lease) * MOST || is_patient)
}

/// The highest number that passes, by bisection. `good` is taken to pass, and `bad` to fail.
fn last_passing(mut good: u64, mut bad: u64, passes: impl Fn(u64) -> bool) -> u64 {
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
    fn of(lock: Params, starts: Starts, freeze: Duration) -> Limits {
        let (longest, worst) = Holder::new(lock, Disruption::Freeze).limit();
        Limits {
            lease: lock.profile().granted_lease,
            freeze: longest,
            outages: OutageForm::possible(&lock.profile())
                .map(|form| (form, longest_outage(lock, form)))
                .collect(),
            takeover: takeover::longest(lock),
            loss: loss::find(lock, starts, worst, freeze),
        }
    }

    /// The longest outage of any form that a holder always survives, and the form that allows no
    /// more. Of equally bad forms, it is the first.
    pub fn outage(&self) -> (OutageForm, Limit) {
        let rank = |limit: &Limit| match limit.length {
            Err(NoLimit::Impossible) => (0, Duration::ZERO),
            Err(NoLimit::Unknown) => (1, Duration::ZERO),
            Ok(length) => (2, length),
            Err(NoLimit::Unbounded) => (2, Duration::FOREVER),
        };
        let worst = self.outages.iter().copied().min_by_key(|(_, limit)| rank(limit));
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
pub(crate) fn worst_freeze(params: &Params) -> Params {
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
