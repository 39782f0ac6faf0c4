//! Finds the settings with the shortest lease that survive what the reader expects.

use super::holder::{Disruption, Holder};
use super::{covers, has_careless_waiters, last_passing};

use crate::link::{Params, Renewal, Scenario, ranges, schema};
use crate::sim::{Duration, RecordRules, Time};

const SECOND: Duration = Duration::from_secs(1);

/// Settings that the reader can apply. `None` and `false` leave a setting as it is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseOffer {
    /// The lease.
    pub lease: Duration,
    /// Whether renewal has to be turned on with it.
    pub turns_renewal_on: bool,
    /// The deadline for giving up.
    pub deadline: Option<Duration>,
    /// The minimum hold.
    pub hold: Option<Duration>,
    /// The longest session that the server grants.
    pub max_session: Option<Duration>,
    /// The tries of a waiter.
    pub tries: Option<u32>,
}

impl LeaseOffer {
    /// Only a lease.
    pub(super) fn of(lease: Duration) -> LeaseOffer {
        LeaseOffer {
            lease,
            turns_renewal_on: false,
            deadline: None,
            hold: None,
            max_session: None,
            tries: None,
        }
    }

    /// The same, with the settings of the library without which its lease would be in vain.
    pub(super) fn completed(self, lock: Params) -> LeaseOffer {
        let run = Params { lease: self.lease, hold: self.hold.unwrap_or(lock.hold), ..lock };
        let is_capped = lock.library_field(&schema::MAX_SESSION).is_some()
            && run.profile().granted_lease < self.lease;
        LeaseOffer { max_session: is_capped.then_some(self.lease), tries: more_tries(&run), ..self }
    }

    /// The same run with these settings.
    pub fn applied(self, params: Params) -> Params {
        Params {
            lease: self.lease,
            renew: if self.turns_renewal_on { Renewal::On } else { params.renew },
            deadline: self.deadline.or(params.deadline),
            hold: self.hold.unwrap_or(params.hold),
            max_session: self.max_session.or(params.max_session),
            tries: self.tries.or(params.tries),
            ..params
        }
    }
}

/// What the settings have to achieve.
#[derive(Clone, Copy)]
pub struct Demand {
    /// What a holder has to survive, and for how long.
    pub disruption: Disruption,
    pub length: Duration,
    /// A longer minimum hold, which outlasts the latest timer of a scheduled job.
    hold: Option<Duration>,
    /// The lease is a multiple of this.
    step: Duration,
}

impl Demand {
    pub fn of(params: &Params) -> Demand {
        let custom = params.as_custom();
        let freeze = if params.is_pause_freeze() { params.pause } else { Duration::ZERO };
        let (disruption, length) = match params.scenario == Scenario::Outage {
            true => (Disruption::Outage(params.down), params.pause),
            false => (Disruption::Freeze, freeze),
        };
        let timers = || params.setup().client_ids().map(|client| custom.starts.of(client));
        let spread =
            timers().max().unwrap_or(Time::ZERO).since(timers().min().unwrap_or(Time::ZERO));
        // A client that is frozen when its timer is due is late too.
        let hold = (spread + freeze + params.latency + params.jitter + SECOND / 2).round_up(SECOND);
        let can_hold = params.workload.is_scheduled()
            && (params.library().is_none() || params.library_field(&schema::HOLD).is_some());
        let field = params.library_field(&schema::LEASE);
        Demand {
            disruption,
            length,
            hold: (can_hold && params.hold < hold && hold < params.every).then_some(hold),
            step: field.map_or(SECOND, |field| field.unit.step()),
        }
    }

    /// A lease, with the settings that have to move with it.
    fn offer(self, lock: Params, lease: Duration) -> LeaseOffer {
        // A holder rides out an outage only until its deadline. It must still give up before its
        // lease is over: client-go's defaults leave two and a half intervals for that.
        let reserve = lock.interval.map_or(lease / 2, |interval| interval * 5 / 2).round_up(SECOND);
        let latest = latest_deadline(lock, lease, reserve);
        // The deadlines of client-go and Patroni also run during a freeze, if that begins in a renewal.
        let library = lock.setup().library;
        let runs_in_freeze = lock.profile().is_timed_by_waiters() || library.is_deadline_final;
        let needed = self.length + (lock.latency + lock.jitter) * 2 + library.gives_up_early;
        let moves = |own| {
            let must_move = own <= needed
                || latest < own && lease < lock.lease
                || lock.broken_rule().is_some()
                || !stops_in_time(&Params { lease, ..lock });
            latest != own && (self.disruption.is_outage() || runs_in_freeze && must_move)
        };
        let deadline = lock.deadline.is_some_and(moves).then_some(latest);
        LeaseOffer { deadline, hold: self.hold, ..LeaseOffer::of(lease) }.completed(lock)
    }

    /// The settings with the shortest lease that meet it. The reader's own lease is tried too.
    pub fn shortest(self, lock: Params) -> Option<LeaseOffer> {
        if !lock.profile().has_lease() || self.disruption.is_outage() && has_careless_waiters(&lock)
        {
            return None;
        }
        let with = |lease| self.offer(lock, lease).applied(lock);
        let holder = |run: Params| {
            // A lease that nobody renews would cut the minimum hold of a job short.
            let carries_hold =
                self.hold.is_some() || run.workload.is_scheduled() && !run.has_renewals();
            let is_allowed = run.broken_rule().is_none()
                && stops_in_time(&run)
                && (!carries_hold || run.hold <= run.lease);
            // The limit for outages ends with the work. The lease must also last until the release.
            let lasts = || {
                self.disruption == Disruption::Freeze
                    || Holder::new(run, Disruption::Freeze).survives(Duration::ZERO)
            };
            (is_allowed && lasts()).then(|| Holder::new(run, self.disruption))
        };
        let survives = |steps: &u64| {
            holder(with(self.step * *steps)).is_some_and(|it| it.survives(self.length))
        };
        // Runs with a long lease are slow, so short ones are tried first.
        let longest = ranges::LEASE.end().as_millis() / self.step.as_millis();
        let powers = (0..=longest.ilog2()).map(|power| 1 << power);
        let enough = powers.chain([longest]).find(survives)?;
        let enough = last_passing(enough / 2, enough, |steps| !survives(&steps)) + 1;
        // That test is quick. But a shorter freeze can be worse, if it ends during a reconnect.
        let fits = |run| holder(run).is_some_and(|it| covers(it.longest().0, self.length));
        let lease = (enough..=longest)
            .take(120)
            .map(|steps| self.step * steps)
            .find(|&it| fits(with(it)))?;
        // A service may grant more than was asked for.
        let lease = lease.max(with(lease).profile().granted_lease);
        let own = lock.profile().granted_lease;
        // With its own deadline, the reader's lease can fit where that of an offer does not.
        let own = LeaseOffer { hold: self.hold, ..LeaseOffer::of(own) }.completed(lock);
        let keeps_own = own.lease < lease && self.step == SECOND && fits(own.applied(lock));
        Some(if keeps_own { own } else { self.offer(lock, lease) })
    }
}

/// The longest deadline in whole seconds that ends a `reserve` before the lease, and that the library
/// accepts.
fn latest_deadline(lock: Params, lease: Duration, reserve: Duration) -> Duration {
    let room = lease.saturating_sub(reserve).as_millis();
    // With ReleaseOnCancel, a leader goes on for half a deadline while its release hangs.
    let releases_first = lock.profile().is_timed_by_waiters() && lock.setup().releases_at_shutdown;
    let most = if releases_first { room * 2 / 3_000 } else { room / 1_000 };
    let is_too_long = |seconds| {
        let run = Params { lease, deadline: Some(SECOND * seconds), ..lock };
        run.broken_rule().is_some_and(|it| it.rule.key == schema::LEASE.name)
    };
    SECOND * last_passing(1, most + 1, |seconds| !is_too_long(seconds))
}

/// Whether a leader of client-go that is cut off stops before its lease is over. Other clients stop by
/// their lease, or by no setting at all.
pub fn stops_in_time(lock: &Params) -> bool {
    let setup = lock.setup();
    let Some(deadline) = lock.deadline.filter(|_| setup.profile().is_timed_by_waiters()) else {
        return true;
    };
    let release = if setup.releases_at_shutdown {
        RecordRules::request_timeout(deadline)
    } else {
        Duration::ZERO
    };
    !lock.workload.keeps_lock()
        || setup.renewal_interval() + deadline + release < setup.granted_lease()
}

/// Enough tries to wait for the turn and the lease of each other client, and half as many again.
/// `None` if a waiter has that many.
pub fn more_tries(lock: &Params) -> Option<u32> {
    let turn = lock.work.max(lock.work_of_a()).max(lock.hold) + lock.profile().finite_lease();
    let wait = turn * u64::from(lock.clients - 1) * 3 / 2;
    let tries =
        u32::try_from((wait.as_millis() / lock.retry.as_millis()).next_multiple_of(50)).ok()?;
    let tries = tries.min(*ranges::TRIES.end());
    lock.tries.filter(|&now| now < tries && (schema::TRIES.matters)(lock)).map(|_| tries)
}
