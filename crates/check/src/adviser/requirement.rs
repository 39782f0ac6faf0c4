//! The needs as numbers, and the runs that decide whether a lock meets them.

use locksim_model::limits::{
    Disruption, Limit, NoLimit, ToleranceSearch, acquire_timeout, covers, failover_time,
    has_too_many_renewals, hold_ends_in_period, leader_overlap, max_work, outage_tolerance,
    pause_tolerance, skew_tolerance, steps_down_in_time, unavoidable_overlap, with_skew,
};
use locksim_model::{ClientId, Duration, Fault, OutageMode, Protocol, Setup, Start, Time};
use locksim_params::{Resolved, keyword_enum, ranges};

use crate::query::{CheckQuery, RequirementKey};

keyword_enum! {
    /// Something that settings have to achieve. Its word is its key in JSON.
    Requirement {
        /// The library accepts them.
        LibraryRules = "rules",
        /// A holder keeps the lock through its work.
        Work = "work",
        /// A waiter has enough tries for its turn to come.
        Attempts = "tries",
        /// The minimum hold of a job ends within its period.
        Period = "period",
        /// A late timer does not do a job again.
        Skew = "skew",
        /// A freeze neither costs the lock, nor makes a timer too late.
        Pause = "pause",
        /// An outage does not cost the lock.
        Outage = "outage",
        /// The work goes on soon enough after a crash.
        FailoverTime = "wait",
        /// A leader that is cut off stops before the next one leads.
        Partition = "cut",
    }
}

impl Requirement {
    /// The length in the link that says how much is needed.
    pub fn key(self) -> Option<RequirementKey> {
        match self {
            Requirement::Work => Some(RequirementKey::Work),
            Requirement::Skew => Some(RequirementKey::Skew),
            Requirement::Pause => Some(RequirementKey::Pause),
            Requirement::Outage => Some(RequirementKey::Outage),
            Requirement::FailoverTime => Some(RequirementKey::FailoverTime),
            Requirement::LibraryRules
            | Requirement::Attempts
            | Requirement::Period
            | Requirement::Partition => None,
        }
    }

    /// Whether its limit is a harm, which has to be short. The others have to be long.
    pub fn is_upper_bound(self) -> bool {
        matches!(self, Requirement::FailoverTime | Requirement::Partition)
    }

    /// Whether it counts for a lock.
    pub(super) fn applies_to(self, lock: &Setup) -> bool {
        let workload = lock.workload.kind();
        match self {
            Requirement::LibraryRules
            | Requirement::Pause
            | Requirement::Outage
            | Requirement::FailoverTime => true,
            Requirement::Work => !workload.is_leader(),
            Requirement::Attempts => lock.profile().max_attempts().is_some() && !workload.repeats(),
            Requirement::Period | Requirement::Skew => workload.is_scheduled(),
            Requirement::Partition => workload.is_leader(),
        }
    }
}

/// How some settings do against one need.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Finding {
    /// How much is needed with them. `None` if it has no length, or if any will do.
    pub required: Option<Duration>,
    /// Whether they meet it.
    pub is_met: bool,
    /// What they achieve. A need without a length has `Unbounded` if it is met, and else `Impossible`.
    pub limit: Limit,
    /// The run from which the witness of the limit is derived.
    base: Resolved,
}

impl Finding {
    /// Returns the finding for a need without a duration.
    pub(super) fn pass_fail(is_met: bool, base: Resolved, witness: Setup) -> Finding {
        Finding { required: None, is_met, limit: pass_fail_limit(is_met, witness), base }
    }

    /// Returns the URL parameters of the limit's witness, or `None` if no URL can express it.
    pub fn witness(&self) -> Option<Resolved> {
        self.base.reproduce(&self.limit.witness)
    }
}

fn pass_fail_limit(is_met: bool, witness: Setup) -> Limit {
    Limit { duration: Err(if is_met { NoLimit::Unbounded } else { NoLimit::Impossible }), witness }
}

/// The lengths that a lock has to cope with. Those that do not count for it are zero.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequiredValues {
    pub work: Duration,
    pub pause: Duration,
    pub skew: Duration,
    pub outage: Duration,
    /// `None`: any wait that ends.
    pub failover_time: Option<Duration>,
}

/// Half as much again.
pub fn with_margin(length: Duration) -> Duration {
    (length * 3 / 2).min(*ranges::FAULT.end())
}

/// The forms of outage in which settings make a difference. A server that restarts without its memory has lost
/// every lock, and some clients give up when their requests are refused.
fn relevant_outage_modes(lock: &Resolved) -> &'static [OutageMode] {
    match loses_lock_when_refused(lock) {
        true => &[OutageMode::Hang],
        false => &[OutageMode::Hang, OutageMode::Refuse],
    }
}

/// Whether a holder soon takes its lock for lost if requests are refused, whatever its settings.
pub fn loses_lock_when_refused(lock: &Resolved) -> bool {
    let setup = lock.setup();
    let has_deadline =
        lock.params().library.is_some_and(|it| it.default_params().deadline.is_some());
    let is_suspended = setup.workload.kind().is_leader()
        && setup.client_rules.sessions().suspends_leadership
        && !has_deadline;
    is_suspended
        || matches!(setup.profile().protocol, Protocol::Sessions(rules) if rules.error_retry_window.is_some())
}

impl RequiredValues {
    pub fn of(query: &CheckQuery) -> RequiredValues {
        let length = |it| query.required_value(it).unwrap_or_default();
        RequiredValues {
            work: length(RequirementKey::Work),
            pause: length(RequirementKey::Pause),
            skew: length(RequirementKey::Skew),
            outage: length(RequirementKey::Outage),
            failover_time: query.required_value(RequirementKey::FailoverTime),
        }
    }

    /// Half as much again of all that a lock has to survive.
    pub fn with_margin(self) -> RequiredValues {
        RequiredValues {
            work: with_margin(self.work),
            pause: with_margin(self.pause),
            skew: with_margin(self.skew),
            outage: with_margin(self.outage),
            ..self
        }
    }

    /// The first need that a lock does not meet with a margin, if the others have none.
    pub fn first_without_margin(self, lock: &Resolved) -> Option<Requirement> {
        let more = self.with_margin();
        let alone = [
            (Requirement::Work, RequiredValues { work: more.work, ..self }),
            (Requirement::Skew, RequiredValues { skew: more.skew, ..self }),
            (Requirement::Pause, RequiredValues { pause: more.pause, ..self }),
            (Requirement::Outage, RequiredValues { outage: more.outage, ..self }),
        ];
        let tight = alone.into_iter().find(|(_, it)| *it != self && !it.is_met_by(lock));
        tight.map(|(need, _)| need).or_else(|| more.first_unmet(lock))
    }

    /// How much of a need is demanded. `None` if it has no length, or if any will do.
    fn value_for(self, need: Requirement, lock: &Setup) -> Option<Duration> {
        match need {
            Requirement::Work => Some(self.work),
            // After a crash, or an outage that swallows the release, the lock stays for a whole lease.
            Requirement::Attempts => {
                let fault = self.pause.max(lock.profile().finite_lease() + self.outage);
                Some(self.work * u64::from(lock.clients.count() - 1) + fault)
            }
            Requirement::Skew => Some(self.skew),
            Requirement::Pause => Some(self.pause),
            Requirement::Outage => Some(self.outage).filter(|it| !it.is_zero()),
            Requirement::FailoverTime => self.failover_time,
            Requirement::Partition => Some(unavoidable_overlap(lock)),
            Requirement::LibraryRules | Requirement::Period => None,
        }
    }

    /// The run of a lock with this work.
    pub fn base_run(self, lock: &Resolved) -> Resolved {
        let is_leader = lock.setup().workload.kind().is_leader();
        if is_leader { *lock } else { lock.edit(|params| params.work = self.work) }.to_custom()
    }

    /// Checks a lock against one need, at the worst moment.
    pub fn measure(self, need: Requirement, lock: &Resolved) -> Finding {
        let base = self.base_run(lock);
        let run = base.setup();
        let limit = match need {
            Requirement::LibraryRules => {
                pass_fail_limit(base.params().rule_violation().is_none(), *run)
            }
            _ if has_too_many_renewals(run) => {
                Limit { duration: Err(NoLimit::Unknown), witness: *run }
            }
            Requirement::Work => max_work(run),
            Requirement::Attempts => acquire_timeout(run),
            Requirement::Period => {
                pass_fail_limit(hold_ends_in_period(run), with_skew(run, Duration::ZERO))
            }
            Requirement::Skew => skew_tolerance(run),
            Requirement::Pause => self.pause_limit(run),
            Requirement::Outage => {
                let limits =
                    relevant_outage_modes(&base).iter().map(|&form| outage_tolerance(run, form));
                limits.min_by_key(Limit::rank).unwrap_or(pass_fail_limit(true, *run))
            }
            Requirement::FailoverTime => failover_time(run),
            Requirement::Partition => leader_overlap(run),
        };
        let required = self.value_for(need, run);
        let is_met = match (required, need.is_upper_bound()) {
            (most, true) => limit.duration.is_ok_and(|it| most.is_none_or(|most| it <= most)),
            (Some(least), false) => covers(limit.duration, least),
            (None, false) => {
                need == Requirement::Outage || limit.duration == Err(NoLimit::Unbounded)
            }
        };
        Finding { required, is_met, limit, base }
    }

    /// A client that is frozen when its timer is due is late too.
    fn pause_limit(self, run: &Setup) -> Limit {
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
            witness: self.with_paused_timer(run, length.unwrap_or_default()),
        };
        std::cmp::min_by_key(of_holder, of_timer, Limit::rank)
    }

    /// The run of a job in which B's timer is late, and B is frozen then.
    pub fn with_paused_timer(self, run: &Setup, length: Duration) -> Setup {
        let freeze =
            Fault::pause(ClientId::B, length).with_start(Start::At(Time::ZERO + self.skew));
        let run = with_skew(run, self.skew);
        if length.is_zero() { run } else { run.with_faults([freeze]) }
    }

    /// The first need that a lock does not meet.
    pub fn first_unmet(self, lock: &Resolved) -> Option<Requirement> {
        let counts = |need: &Requirement| {
            need.applies_to(lock.setup())
                && (*need != Requirement::Outage || !self.outage.is_zero())
        };
        Requirement::ALL
            .iter()
            .copied()
            .filter(counts)
            .find(|&need| !self.measure(need, lock).is_met)
    }

    pub fn is_met_by(self, lock: &Resolved) -> bool {
        self.is_tolerated_by(lock) && self.first_unmet(lock).is_none()
    }

    /// Whether a holder keeps its lock, by a quick test. It does not try shorter faults, though one can be
    /// worse if it ends during a reconnect.
    pub fn is_tolerated_by(self, lock: &Resolved) -> bool {
        let run = *self.base_run(lock).setup();
        let survives =
            |disruption, length| ToleranceSearch::new(&run, disruption).tolerates(length);
        let mut forms = relevant_outage_modes(lock).iter().filter(|_| !self.outage.is_zero());
        !has_too_many_renewals(&run)
            && survives(Disruption::Pause, self.pause)
            && forms.all(|&form| survives(Disruption::Outage(form), self.outage))
    }

    /// Whether the work goes on soon enough after a crash.
    pub fn meets_failover_time(self, lock: &Resolved) -> bool {
        self.measure(Requirement::FailoverTime, lock).is_met
    }

    /// How much of this demand a lock copes with, with the work and the skew of `base`.
    pub fn achieved_by(self, lock: &Resolved, base: RequiredValues) -> RequiredValues {
        let reached = |need: Requirement, wanted: Duration| {
            let counts = need.applies_to(lock.setup()) && !wanted.is_zero();
            let limit = counts.then(|| base.measure(need, lock).limit.duration);
            limit.map_or(
                wanted,
                |it| if covers(it, wanted) { wanted } else { it.unwrap_or_default() },
            )
        };
        RequiredValues {
            work: reached(Requirement::Work, self.work),
            pause: reached(Requirement::Pause, self.pause),
            skew: reached(Requirement::Skew, self.skew),
            outage: reached(Requirement::Outage, self.outage),
            ..self
        }
    }

    /// All that a lock has to survive.
    pub fn durations(self) -> [Duration; 4] {
        [self.work, self.pause, self.skew, self.outage]
    }
}

/// Whether the library accepts the settings, and a leader that is cut off stops in time.
pub fn is_valid_config(lock: &Resolved) -> bool {
    let setup = lock.setup();
    lock.params().rule_violation().is_none()
        && !has_too_many_renewals(setup)
        && (!setup.workload.kind().is_leader() || steps_down_in_time(setup))
}
