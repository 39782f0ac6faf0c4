//! The needs as numbers, and the runs that decide whether a lock meets them.

use locksim_model::limits::{
    Disruption, Limit, NoLimit, ToleranceSearch, acquire_timeout, covers, failover_time,
    has_too_many_renewals, hold_ends_in_period, leader_overlap, max_work, outage_tolerance,
    pause_tolerance, skew_tolerance, steps_down_in_time, unavoidable_overlap, with_skew,
};
use locksim_model::{ClientId, Duration, Fault, OutageForm, Protocol, Setup, Start, Time};
use locksim_params::{Resolved, keyword_enum, ranges};

use crate::query::{CheckQuery, Length};

keyword_enum! {
    /// Something that settings have to achieve. Its word is its key in JSON.
    Need {
        /// The library accepts them.
        Rules = "rules",
        /// A holder keeps the lock through its work.
        Work = "work",
        /// A waiter has enough tries for its turn to come.
        Tries = "tries",
        /// The minimum hold of a job ends within its period.
        Period = "period",
        /// A late timer does not do a job again.
        Skew = "skew",
        /// A freeze neither costs the lock, nor makes a timer too late.
        Freeze = "freeze",
        /// An outage does not cost the lock.
        Outage = "outage",
        /// The work goes on soon enough after a crash.
        Wait = "wait",
        /// A leader that is cut off stops before the next one leads.
        Cut = "cut",
    }
}

impl Need {
    /// The length in the link that says how much is needed.
    pub fn length(self) -> Option<Length> {
        match self {
            Need::Work => Some(Length::Work),
            Need::Skew => Some(Length::Skew),
            Need::Freeze => Some(Length::Freeze),
            Need::Outage => Some(Length::Outage),
            Need::Wait => Some(Length::Wait),
            Need::Rules | Need::Tries | Need::Period | Need::Cut => None,
        }
    }

    /// Whether its limit is a harm, which has to be short. The others have to be long.
    pub fn is_harm(self) -> bool {
        matches!(self, Need::Wait | Need::Cut)
    }

    /// Whether it counts for a lock.
    pub(super) fn applies_to(self, lock: &Setup) -> bool {
        let workload = lock.workload.kind();
        match self {
            Need::Rules | Need::Freeze | Need::Outage | Need::Wait => true,
            Need::Work => !workload.is_leader(),
            Need::Tries => lock.profile().max_attempts().is_some() && !workload.repeats(),
            Need::Period | Need::Skew => workload.is_scheduled(),
            Need::Cut => workload.is_leader(),
        }
    }
}

/// How some settings do against one need.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Finding {
    /// How much is needed with them. `None` if it has no length, or if any will do.
    pub demanded: Option<Duration>,
    /// Whether they meet it.
    pub is_met: bool,
    /// What they achieve. A need without a length has `Unbounded` if it is met, and else `Impossible`.
    pub limit: Limit,
    /// The run from which the witness of the limit is derived.
    base: Resolved,
}

impl Finding {
    /// Returns the finding for a need without a duration.
    pub(super) fn whether(is_met: bool, base: Resolved, witness: Setup) -> Finding {
        Finding { demanded: None, is_met, limit: whether(is_met, witness), base }
    }

    /// Returns the URL parameters of the limit's witness, or `None` if no URL can express it.
    pub fn witness(&self) -> Option<Resolved> {
        self.base.reproduce(&self.limit.witness)
    }
}

fn whether(is_met: bool, witness: Setup) -> Limit {
    Limit { duration: Err(if is_met { NoLimit::Unbounded } else { NoLimit::Impossible }), witness }
}

/// The lengths that a lock has to cope with. Those that do not count for it are zero.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Demand {
    pub work: Duration,
    pub freeze: Duration,
    pub skew: Duration,
    pub outage: Duration,
    /// `None`: any wait that ends.
    pub wait: Option<Duration>,
}

/// Half as much again.
pub fn with_margin(length: Duration) -> Duration {
    (length * 3 / 2).min(*ranges::FAULT.end())
}

/// The forms of outage in which settings make a difference. A server that restarts without its memory has lost
/// every lock, and some clients give up when their requests are refused.
fn outage_forms(lock: &Resolved) -> &'static [OutageForm] {
    match gives_up_when_refused(lock) {
        true => &[OutageForm::Hang],
        false => &[OutageForm::Hang, OutageForm::Refuse],
    }
}

/// Whether a holder soon takes its lock for lost if requests are refused, whatever its settings.
pub fn gives_up_when_refused(lock: &Resolved) -> bool {
    let setup = lock.setup();
    let has_deadline = lock.params().library.is_some_and(|it| it.params().deadline.is_some());
    let is_suspended = setup.workload.kind().is_leader()
        && setup.client_rules.sessions().suspends_leadership
        && !has_deadline;
    is_suspended
        || matches!(setup.profile().protocol, Protocol::Sessions(rules) if rules.patience.is_some())
}

impl Demand {
    pub fn of(query: &CheckQuery) -> Demand {
        let length = |it| query.length(it).unwrap_or_default();
        Demand {
            work: length(Length::Work),
            freeze: length(Length::Freeze),
            skew: length(Length::Skew),
            outage: length(Length::Outage),
            wait: query.length(Length::Wait),
        }
    }

    /// Half as much again of all that a lock has to survive.
    pub fn with_margin(self) -> Demand {
        Demand {
            work: with_margin(self.work),
            freeze: with_margin(self.freeze),
            skew: with_margin(self.skew),
            outage: with_margin(self.outage),
            ..self
        }
    }

    /// The first need that a lock does not meet with a margin, if the others have none.
    pub fn tightest(self, lock: &Resolved) -> Option<Need> {
        let more = self.with_margin();
        let alone = [
            (Need::Work, Demand { work: more.work, ..self }),
            (Need::Skew, Demand { skew: more.skew, ..self }),
            (Need::Freeze, Demand { freeze: more.freeze, ..self }),
            (Need::Outage, Demand { outage: more.outage, ..self }),
        ];
        let tight = alone.into_iter().find(|(_, it)| *it != self && !it.is_met_by(lock));
        tight.map(|(need, _)| need).or_else(|| more.first_unmet(lock))
    }

    /// How much of a need is demanded. `None` if it has no length, or if any will do.
    fn of_need(self, need: Need, lock: &Setup) -> Option<Duration> {
        match need {
            Need::Work => Some(self.work),
            // After a crash, or an outage that swallows the release, the lock stays for a whole lease.
            Need::Tries => {
                let fault = self.freeze.max(lock.profile().finite_lease() + self.outage);
                Some(self.work * u64::from(lock.clients.count() - 1) + fault)
            }
            Need::Skew => Some(self.skew),
            Need::Freeze => Some(self.freeze),
            Need::Outage => Some(self.outage).filter(|it| !it.is_zero()),
            Need::Wait => self.wait,
            Need::Cut => Some(unavoidable_overlap(lock)),
            Need::Rules | Need::Period => None,
        }
    }

    /// The run of a lock with this work.
    pub fn run(self, lock: &Resolved) -> Resolved {
        let is_leader = lock.setup().workload.kind().is_leader();
        if is_leader { *lock } else { lock.edit(|params| params.work = self.work) }.to_custom()
    }

    /// Checks a lock against one need, at the worst moment.
    pub fn measure(self, need: Need, lock: &Resolved) -> Finding {
        let base = self.run(lock);
        let run = base.setup();
        let limit = match need {
            Need::Rules => whether(base.params().broken_rule().is_none(), *run),
            _ if has_too_many_renewals(run) => {
                Limit { duration: Err(NoLimit::Unknown), witness: *run }
            }
            Need::Work => max_work(run),
            Need::Tries => acquire_timeout(run),
            Need::Period => whether(hold_ends_in_period(run), with_skew(run, Duration::ZERO)),
            Need::Skew => skew_tolerance(run),
            Need::Freeze => self.longest_freeze(run),
            Need::Outage => {
                let limits = outage_forms(&base).iter().map(|&form| outage_tolerance(run, form));
                limits.min_by_key(Limit::rank).unwrap_or(whether(true, *run))
            }
            Need::Wait => failover_time(run),
            Need::Cut => leader_overlap(run),
        };
        let demanded = self.of_need(need, run);
        let is_met = match (demanded, need.is_harm()) {
            (most, true) => limit.duration.is_ok_and(|it| most.is_none_or(|most| it <= most)),
            (Some(least), false) => covers(limit.duration, least),
            (None, false) => need == Need::Outage || limit.duration == Err(NoLimit::Unbounded),
        };
        Finding { demanded, is_met, limit, base }
    }

    /// A client that is frozen when its timer is due is late too.
    fn longest_freeze(self, run: &Setup) -> Limit {
        let of_holder = pause_tolerance(run);
        let Some(Ok(late)) =
            run.workload.kind().is_scheduled().then(|| skew_tolerance(run).duration)
        else {
            return of_holder;
        };
        let length = if late < self.skew {
            Err(NoLimit::Impossible)
        } else {
            Ok(late.saturating_sub(self.skew))
        };
        let of_timer = Limit {
            duration: length,
            witness: self.with_frozen_timer(run, length.unwrap_or_default()),
        };
        std::cmp::min_by_key(of_holder, of_timer, Limit::rank)
    }

    /// The run of a job in which B's timer is late, and B is frozen then.
    pub fn with_frozen_timer(self, run: &Setup, length: Duration) -> Setup {
        let freeze = Fault::pause(ClientId::B, length).starting(Start::At(Time::ZERO + self.skew));
        let run = with_skew(run, self.skew);
        if length.is_zero() { run } else { run.with_faults([freeze]) }
    }

    /// The first need that a lock does not meet.
    pub fn first_unmet(self, lock: &Resolved) -> Option<Need> {
        let counts = |need: &Need| {
            need.applies_to(lock.setup()) && (*need != Need::Outage || !self.outage.is_zero())
        };
        Need::ALL.iter().copied().filter(counts).find(|&need| !self.measure(need, lock).is_met)
    }

    pub fn is_met_by(self, lock: &Resolved) -> bool {
        self.is_survived_by(lock) && self.first_unmet(lock).is_none()
    }

    /// Whether a holder keeps its lock, by a quick test. It does not try shorter faults, though one can be
    /// worse if it ends during a reconnect.
    pub fn is_survived_by(self, lock: &Resolved) -> bool {
        let run = *self.run(lock).setup();
        let survives =
            |disruption, length| ToleranceSearch::new(&run, disruption).tolerates(length);
        let mut forms = outage_forms(lock).iter().filter(|_| !self.outage.is_zero());
        !has_too_many_renewals(&run)
            && survives(Disruption::Pause, self.freeze)
            && forms.all(|&form| survives(Disruption::Outage(form), self.outage))
    }

    /// Whether the work goes on soon enough after a crash.
    pub fn is_quick(self, lock: &Resolved) -> bool {
        self.measure(Need::Wait, lock).is_met
    }

    /// How much of this demand a lock copes with, with the work and the skew of `base`.
    pub fn reached_by(self, lock: &Resolved, base: Demand) -> Demand {
        let reached = |need: Need, wanted: Duration| {
            let counts = need.applies_to(lock.setup()) && !wanted.is_zero();
            let limit = counts.then(|| base.measure(need, lock).limit.duration);
            limit.map_or(
                wanted,
                |it| if covers(it, wanted) { wanted } else { it.unwrap_or_default() },
            )
        };
        Demand {
            work: reached(Need::Work, self.work),
            freeze: reached(Need::Freeze, self.freeze),
            skew: reached(Need::Skew, self.skew),
            outage: reached(Need::Outage, self.outage),
            ..self
        }
    }

    /// All that a lock has to survive.
    pub fn lengths(self) -> [Duration; 4] {
        [self.work, self.freeze, self.skew, self.outage]
    }
}

/// Whether the library accepts the settings, and a leader that is cut off stops in time.
pub fn is_sound(lock: &Resolved) -> bool {
    let setup = lock.setup();
    lock.params().broken_rule().is_none()
        && !has_too_many_renewals(setup)
        && (!setup.workload.kind().is_leader() || steps_down_in_time(setup))
}
