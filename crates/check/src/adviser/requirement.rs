//! The requirements, and the measurements that decide whether a lock meets them.
//!
//! For a job with a key per period and a lease shorter than the period, no other instance takes an
//! expired lock before the next run is due, so `work`, `pause` and `outage` are met if the work
//! ends before then. These limits then exceed those of `locksim limits`, which considers the lock
//! alone.

use locksim_analysis::bounds::{Bound, with_earliest_disconnect, with_longest_wait};
use locksim_model::limits::{
    Disruption, Limit, LimitValue, ToleranceSearch, acquire_timeout, failover_time, leader_overlap,
    max_work, min_hold_ends_before_next_run, outage_tolerance, pause_tolerance, skew_tolerance,
    steps_down_in_time, unavoidable_overlap, with_skew,
};
use locksim_model::{Duration, JobTrigger, OutageMode, Setup};
use locksim_params::library::LimitKind;
use locksim_params::{Resolved, keyword_enum, ranges};

use super::rounding::SECOND;
use crate::query::{CheckQuery, KeywordSet, RequirementKey};

keyword_enum! {
    /// A condition that the settings must satisfy. Each variant's string identifies it in the JSON
    /// output.
    Requirement {
        /// The library accepts the settings.
        LibraryRules = "rules",
        /// The holder keeps the lock until its work is done.
        Work = "work",
        /// A waiter keeps trying for long enough.
        Attempts = "acquire",
        /// A job's minimum hold time ends before the next scheduled run.
        Period = "period",
        /// An instance that starts late, because of scheduler skew or a pause, does not repeat a job.
        Skew = "skew",
        /// The holder keeps the lock through a process pause.
        Pause = "pause",
        /// The holder keeps the lock through an outage.
        Outage = "outage",
        /// Another client takes over soon enough after a crash.
        FailoverTime = "wait",
        /// A partitioned leader steps down before its successor takes over.
        Partition = "partition",
    }
}

impl Requirement {
    /// The tolerances that a proposal must not lower without need.
    pub const TOLERANCES: [Requirement; 3] =
        [Requirement::Work, Requirement::Pause, Requirement::Outage];

    /// Returns the URL parameter that sets the required value, if there is one.
    pub fn key(self) -> Option<RequirementKey> {
        match self {
            Requirement::Work => Some(RequirementKey::Work),
            Requirement::Attempts => Some(RequirementKey::AcquireTime),
            Requirement::Skew => Some(RequirementKey::Skew),
            Requirement::Pause => Some(RequirementKey::Pause),
            Requirement::Outage => Some(RequirementKey::Outage),
            Requirement::FailoverTime => Some(RequirementKey::FailoverTime),
            Requirement::LibraryRules | Requirement::Period | Requirement::Partition => None,
        }
    }

    /// Returns the kind of its limit, if that can have conditions and bounds.
    pub fn limit_kind(self) -> Option<LimitKind> {
        match self {
            Requirement::Work => Some(LimitKind::Work),
            Requirement::Skew => Some(LimitKind::Skew),
            Requirement::Pause => Some(LimitKind::Pause),
            Requirement::Outage => Some(LimitKind::Outage),
            Requirement::FailoverTime => Some(LimitKind::Failover),
            Requirement::Partition => Some(LimitKind::LeaderOverlap),
            Requirement::LibraryRules | Requirement::Attempts | Requirement::Period => None,
        }
    }

    /// Returns whether the required value is a maximum rather than a minimum.
    pub fn is_upper_bound(self) -> bool {
        matches!(self, Requirement::FailoverTime | Requirement::Partition)
    }

    /// Returns whether the requirement applies to `lock`.
    pub(super) fn applies_to(self, lock: &Setup) -> bool {
        let workload = lock.workload.kind();
        match self {
            Requirement::LibraryRules
            | Requirement::Pause
            | Requirement::Outage
            | Requirement::FailoverTime => true,
            Requirement::Work => !workload.is_leader(),
            Requirement::Attempts => lock.profile().has_bounded_wait() && !workload.repeats(),
            // With other triggers, the instances have no common schedule to be late for.
            Requirement::Period | Requirement::Skew => {
                lock.workload.trigger() == Some(JobTrigger::Cron)
            }
            Requirement::Partition => workload.is_leader(),
        }
    }
}

/// The result of checking one set of settings against one requirement.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Measurement {
    /// The required duration, or `None` if none was stated or the requirement has no duration.
    pub required: Option<Duration>,
    /// Whether the settings meet the requirement. `None` if nothing is required, so that the limit
    /// is merely a fact.
    pub is_met: Option<bool>,
    /// The worst-case duration that the settings achieve, such as their pause tolerance. For a
    /// pass/fail requirement, this is `Unbounded` if it is met and `Impossible` otherwise.
    pub limit: Limit,
    /// What makes the limit worse than in any simulated run, if anything does.
    pub bound: Option<Bound>,
    /// For the outage tolerance, the form of outage that is tolerated least.
    pub outage_mode: Option<OutageMode>,
    /// For the outage tolerance, the limit for each form that was measured, by its place in
    /// [`OutageMode::ALL`].
    by_outage_mode: [Option<LimitValue>; OutageMode::ALL.len()],
    /// The fault-free run on which the example run in `limit` is based.
    pub base: Resolved,
}

impl Measurement {
    /// Returns the measurement for a pass/fail requirement.
    pub(super) fn pass_fail(is_met: bool, base: Resolved, witness: Setup) -> Measurement {
        let limit = pass_fail_limit(is_met, witness);
        Measurement {
            required: None,
            is_met: Some(is_met),
            limit,
            bound: None,
            outage_mode: None,
            by_outage_mode: Default::default(),
            base,
        }
    }

    /// Returns the tolerance for each form of outage that was measured.
    pub fn outage_limits(&self) -> impl Iterator<Item = (OutageMode, LimitValue)> + use<> {
        let limits = OutageMode::ALL.iter().zip(self.by_outage_mode);
        limits.filter_map(|(mode, limit)| Some((*mode, limit?)))
    }

    /// Returns this measurement for a requirement that is missed although its limit is good enough.
    pub(super) fn missed(self) -> Measurement {
        Measurement { is_met: Some(false), ..self }
    }

    /// Returns the limit without its [`Bound`].
    pub fn simulated(&self) -> LimitValue {
        self.bound.map_or(self.limit.duration, |bound| bound.simulated)
    }

    /// Returns whether the settings are known to miss the requirement.
    pub fn fails(&self) -> bool {
        self.is_met == Some(false)
    }

    /// Returns the URL parameters of the example run that demonstrates the limit, or `None` if that
    /// run cannot be expressed as a URL.
    pub fn witness(&self) -> Option<Resolved> {
        if self.bound.is_some_and(|bound| !bound.has_witness()) {
            return None;
        }
        self.base.reproduce(&self.limit.witness)
    }
}

fn pass_fail_limit(is_met: bool, witness: Setup) -> Limit {
    Limit { duration: if is_met { LimitValue::Unbounded } else { LimitValue::Impossible }, witness }
}

/// Where a lock comes from, which decides what its limits allow for beyond its settings.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockOrigin {
    /// The lock is somebody's real one. Unless it states a connection, it has that of the service's usual
    /// client, and each [`Bound`] applies to it.
    Deployment,
    /// The lock is that of a simulated run, which has nothing but what the model has.
    Simulation,
}

/// The durations that a lock must tolerate or achieve. `None` means that nothing is required.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequiredValues {
    pub work: Option<Duration>,
    pub pause: Option<Duration>,
    pub skew: Option<Duration>,
    /// A pause that the holder need not tolerate, but which still delays a job's timer.
    pub waived_pause: Duration,
    pub outage: Option<Duration>,
    /// The forms that the outage can take. Never empty.
    pub outage_modes: KeywordSet<OutageMode>,
    /// Where the lock comes from.
    pub origin: LockOrigin,
    pub acquire_time: Option<Duration>,
    pub failover_time: Option<Duration>,
    /// The gap of an irregular schedule within which the failover time must be met.
    pub longest_gap: Option<Duration>,
    /// The requirements that cannot be checked, or whose errors the user accepts.
    pub waived: KeywordSet<Requirement>,
}

/// Adds the safety margin to `duration`, without exceeding the longest supported fault duration.
/// The margin is 49.5%, the least that rounds to 50%. Otherwise, the latency of its own requests
/// would leave a 3 h lease short of the margin for 2 h of work.
pub fn with_margin(duration: Duration) -> Duration {
    (duration * 299 / 200).round_up(Duration::from_millis(1)).min(*ranges::FAULT.end())
}

impl RequiredValues {
    pub fn of(query: &CheckQuery) -> RequiredValues {
        RequiredValues {
            work: query.required_value(RequirementKey::Work),
            pause: query.required_value(RequirementKey::Pause),
            skew: query.required_value(RequirementKey::Skew),
            waived_pause: Duration::ZERO,
            outage: query.required_value(RequirementKey::Outage),
            outage_modes: query.requirements.required_outage_modes(),
            origin: LockOrigin::Deployment,
            acquire_time: query.required_value(RequirementKey::AcquireTime),
            failover_time: query.required_value(RequirementKey::FailoverTime),
            longest_gap: query.longest_gap,
            waived: KeywordSet::EMPTY,
        }
    }

    /// Returns these values without `requirement`.
    pub fn waiving(mut self, requirement: Requirement) -> RequiredValues {
        match requirement {
            Requirement::Attempts => self.acquire_time = None,
            Requirement::Pause => self.waived_pause += self.pause.take().unwrap_or_default(),
            Requirement::Outage => self.outage = None,
            Requirement::FailoverTime => self.failover_time = None,
            Requirement::Work => self.work = None,
            Requirement::LibraryRules
            | Requirement::Period
            | Requirement::Skew
            | Requirement::Partition => {}
        }
        RequiredValues { waived: self.waived.with([requirement]), ..self }
    }

    /// Adds the safety margin to the work, pause, skew and outage.
    pub fn with_margin(self) -> RequiredValues {
        RequiredValues {
            work: self.work.map(with_margin),
            pause: self.pause.map(with_margin),
            skew: self.skew.map(with_margin),
            waived_pause: with_margin(self.waived_pause),
            outage: self.outage.map(with_margin),
            ..self
        }
    }

    /// Returns how late an instance of a job can start, if its skew is stated. A pause delays its
    /// timer too.
    pub fn late_start(self) -> Option<Duration> {
        if self.waived.contains(Requirement::Skew) {
            return None;
        }
        Some(self.skew? + self.pause.unwrap_or_default() + self.waived_pause)
    }

    /// Returns the first requirement for which `lock` lacks the safety margin. Tries adding the
    /// margin to one requirement at a time, and then to all of them together.
    pub fn first_without_margin(self, lock: &Resolved) -> Option<Requirement> {
        let padded = self.with_margin();
        let unmet = padded.first_unmet(lock)?;
        if padded == self {
            return None;
        }

        let one_at_a_time = [
            (Requirement::Work, RequiredValues { work: padded.work, ..self }),
            (
                Requirement::Skew,
                RequiredValues { skew: padded.skew, waived_pause: padded.waived_pause, ..self },
            ),
            (Requirement::Pause, RequiredValues { pause: padded.pause, ..self }),
            (Requirement::Outage, RequiredValues { outage: padded.outage, ..self }),
        ];
        let tight = one_at_a_time.into_iter().find(|(requirement, values)| {
            *values != self && !self.waived.contains(*requirement) && !values.is_met_by(lock)
        });
        Some(tight.map_or(unmet, |(requirement, _)| requirement))
    }

    /// Returns the required duration, if there is one.
    fn value_for(self, requirement: Requirement, lock: &Setup) -> Option<Duration> {
        match requirement {
            Requirement::Work => self.work,
            Requirement::Attempts => self.acquire_time,
            Requirement::Skew => self.late_start(),
            Requirement::Pause => self.pause,
            Requirement::Outage => self.outage,
            Requirement::FailoverTime => self.failover_time,
            Requirement::Partition => Some(unavoidable_overlap(lock)),
            Requirement::LibraryRules | Requirement::Period => None,
        }
    }

    /// Returns the run of `lock` with the required work duration. If that is unknown, a holder that
    /// renews works through several renewals, so that the limits hold for any duration. Any other
    /// holder does no work, so that a failure is certain for any duration.
    pub fn base_run(self, lock: &Resolved) -> Resolved {
        let lock = &effective_settings(lock);
        let setup = lock.setup();
        let work = match self.work {
            _ if setup.workload.kind().is_leader() => None,
            None if setup.has_renewals() => {
                setup.profile().lease().map(|lease| (lease * 2).min(*ranges::WORK.end()))
            }
            None if setup.profile().expires() => Some(Duration::ZERO),
            work => work,
        };
        work.map_or(*lock, |work| lock.edit(|params| params.work = work)).to_custom()
    }

    /// Returns the [base run](Self::base_run) in which `requirement` is measured.
    pub fn base_run_for(self, requirement: Requirement, lock: &Resolved) -> Resolved {
        match (requirement, self.origin) {
            (Requirement::Outage, LockOrigin::Deployment) => {
                self.base_run(&with_earliest_disconnect(&lock.with_real_connection()))
            }
            (Requirement::Partition, LockOrigin::Deployment) => {
                self.base_run(&with_earliest_disconnect(lock))
            }
            _ => self.base_run(lock),
        }
    }

    /// Returns the required forms of outage, without any that does the same to `run` as another.
    fn distinct_outages(self, run: &Setup) -> impl Iterator<Item = OutageMode> + use<> {
        let is_first_of_its_kind = |mode: &OutageMode| {
            let is_same =
                |other: &OutageMode| run.distinct_outage(*other) == run.distinct_outage(*mode);
            self.outage_modes.iter().find(is_same) == Some(*mode)
        };
        KeywordSet::EMPTY.with(self.outage_modes.iter().filter(is_first_of_its_kind)).iter()
    }

    /// Returns the run of `base` in which `requirement` is measured.
    fn worst_run(self, requirement: Requirement, base: &Resolved) -> Setup {
        match requirement.limit_kind() {
            Some(kind) if Requirement::TOLERANCES.contains(&requirement) => {
                self.exclusive_run(match self.origin {
                    LockOrigin::Deployment => with_longest_wait(base, kind),
                    LockOrigin::Simulation => *base.setup(),
                })
            }
            _ => *base.setup(),
        }
    }

    /// Returns `run` with a lease that lasts for as long as its holder has no rival. With a key per
    /// period, nobody takes an expired lock before the next run is due.
    fn exclusive_run(self, run: Setup) -> Setup {
        let profile = run.profile();
        let is_extended = profile.is_once_per_period() && profile.expires() && !run.has_renewals();
        if !is_extended {
            return run;
        }

        let lease = profile.granted_lease;
        // A longer lease blocks a run, whose key then remains free for a late instance.
        let Some(period) = run.workload.period().filter(|period| lease < *period) else {
            return run;
        };
        let next_run = period.saturating_sub(self.skew.unwrap_or_default() + SECOND);
        Setup { service: run.service.with_lease(lease.max(next_run)), ..run }
    }

    /// Checks `lock` against one requirement, with worst-case timing.
    pub fn measure(self, requirement: Requirement, lock: &Resolved) -> Measurement {
        let mut base = self.base_run_for(requirement, lock);
        if requirement == Requirement::FailoverTime
            && let Some(gap) = self.longest_gap
        {
            base = base.edit(|params| params.every = gap);
        }
        let run = &self.worst_run(requirement, &base);

        let mut outage_mode = None;
        let mut by_outage_mode = [None; OutageMode::ALL.len()];
        let mut limit = match requirement {
            Requirement::LibraryRules => {
                pass_fail_limit(lock.params().rule_violation().is_none(), *run)
            }
            Requirement::Work => max_work(run),
            Requirement::Attempts => acquire_timeout(run),
            Requirement::Period => {
                pass_fail_limit(min_hold_ends_before_next_run(run), with_skew(run, Duration::ZERO))
            }
            Requirement::Skew => skew_tolerance(run),
            Requirement::Pause => pause_tolerance(run),
            Requirement::Outage => {
                let limits = self.distinct_outages(run).map(|mode| {
                    let limit = outage_tolerance(run, mode);
                    by_outage_mode[mode as usize] = Some(limit.duration);
                    (mode, limit)
                });
                // A known failure counts even if another form of outage is unknown.
                let may_pass = |limit: LimitValue| {
                    limit == LimitValue::Unknown || limit.covers(self.outage.unwrap_or_default())
                };
                let worst =
                    limits.min_by_key(|(_, limit)| (may_pass(limit.duration), limit.duration));
                outage_mode = worst.map(|(mode, _)| mode);
                worst.map_or(pass_fail_limit(true, *run), |(_, limit)| limit)
            }
            Requirement::FailoverTime => failover_time(run),
            Requirement::Partition => leader_overlap(run),
        };
        if run != base.setup() {
            limit.witness.service = base.setup().service;
        }

        let bound = match (requirement.limit_kind(), self.origin) {
            (Some(kind), LockOrigin::Deployment) => Bound::apply(&base, kind, &mut limit),
            (None, _) | (_, LockOrigin::Simulation) => None,
        };

        let required = self.value_for(requirement, run);
        let is_met = match required {
            Some(max) if requirement.is_upper_bound() => Some(limit.duration.is_within(max)),
            Some(min) => Some(limit.duration.covers(min)),
            None if requirement.key().is_none() => Some(limit.duration == LimitValue::Unbounded),
            None if bound.is_none() && is_broken(requirement, limit, run) => Some(false),
            None => None,
        };
        Measurement { required, is_met, limit, bound, outage_mode, by_outage_mode, base }
    }

    /// Returns whether `lock` can be shown to miss a requirement without knowing its limit.
    pub fn is_refuted(self, requirement: Requirement, lock: &Resolved) -> bool {
        let run = self.worst_run(requirement, &self.base_run_for(requirement, lock));
        let Some(value) = self.value_for(requirement, &run) else { return false };
        let loses_lock = |disruption| ToleranceSearch::new(&run, disruption).loses_lock(value);
        match requirement {
            Requirement::Pause => loses_lock(Disruption::Pause),
            Requirement::Outage => {
                self.distinct_outages(&run).any(|mode| loses_lock(Disruption::Outage(mode)))
            }
            // Failover takes at least a lease.
            Requirement::FailoverTime => lock.setup().profile().lease() > Some(value),
            _ => false,
        }
    }

    /// Returns whether a required form of outage ends `lock` at once, so that no setting can meet it. That
    /// form resets the connection to which the lock is tied, or loses the lock itself.
    pub fn has_fatal_outage_for(self, lock: &Resolved) -> bool {
        let run = lock.setup();
        let is_fatal = |mode| match run.distinct_outage(mode) {
            OutageMode::Hang | OutageMode::Drop => false,
            OutageMode::Refuse => !run.profile().has_lease(),
            OutageMode::LoseState => true,
        };
        self.outage.is_some_and(|outage| !outage.is_zero())
            && self.distinct_outages(run).any(is_fatal)
    }

    /// Returns the first requirement that `lock` does not meet.
    pub fn first_unmet(self, lock: &Resolved) -> Option<Requirement> {
        let can_fail = |requirement: &Requirement| match requirement {
            Requirement::Attempts | Requirement::Skew | Requirement::Outage => {
                self.value_for(*requirement, lock.setup()).is_some()
            }
            _ => !self.waived.contains(*requirement),
        };
        Requirement::ALL
            .iter()
            .copied()
            .filter(|requirement| requirement.applies_to(lock.setup()))
            .find(|requirement| can_fail(requirement) && self.measure(*requirement, lock).fails())
    }

    pub fn is_met_by(self, lock: &Resolved) -> bool {
        self.is_tolerated_by(lock) && self.first_unmet(lock).is_none()
    }

    /// Returns whether `lock` meets the requirements both as given and with the safety margin.
    pub fn is_met_with_margin_by(self, lock: &Resolved) -> bool {
        let padded = self.with_margin();
        padded.is_met_by(lock) && (padded == self || self.is_met_by(lock))
    }

    /// Quickly tests whether the holder keeps the lock through the required pause and outage. The
    /// result is approximate because shorter faults are not tested, and a shorter fault can be
    /// worse if it ends during a reconnect.
    pub fn is_tolerated_by(self, lock: &Resolved) -> bool {
        let survives_outage = |outage: Duration| {
            let base = self.base_run_for(Requirement::Outage, lock);
            let run = self.worst_run(Requirement::Outage, &base);
            let search = |mode| ToleranceSearch::new(&run, Disruption::Outage(mode));
            outage.is_zero()
                || self.distinct_outages(&run).all(|mode| search(mode).tolerates(outage))
        };
        let run = self.worst_run(Requirement::Pause, &self.base_run(lock));
        ToleranceSearch::new(&run, Disruption::Pause).tolerates(self.pause.unwrap_or_default())
            && self.outage.is_none_or(survives_outage)
    }

    /// Returns whether `lock` meets the required failover time.
    pub fn meets_failover_time(self, lock: &Resolved) -> bool {
        !self.measure(Requirement::FailoverTime, lock).fails()
    }

    /// Returns these values, each lowered to what `lock` tolerates if that is less, or `None` if a
    /// tolerance is unknown. The tolerances are measured with the work duration in `base`.
    pub fn achieved_by(mut self, lock: &Resolved, base: RequiredValues) -> Option<RequiredValues> {
        for (requirement, value) in [
            (Requirement::Work, &mut self.work),
            (Requirement::Pause, &mut self.pause),
            (Requirement::Skew, &mut self.skew),
            (Requirement::Outage, &mut self.outage),
        ] {
            let Some(target) = value.take() else { continue };
            if !requirement.applies_to(lock.setup()) {
                continue;
            }
            *value = Some(match base.measure(requirement, lock).limit.duration {
                LimitValue::Unknown => return None,
                LimitValue::Impossible => Duration::ZERO,
                LimitValue::Finite(limit) => limit.min(target),
                LimitValue::Unbounded => target,
            });
        }
        Some(self)
    }

    /// Returns the work, pause, skew and outage durations, with zero for any that is not required.
    pub fn durations(self) -> [Duration; 4] {
        [self.work, self.pause, self.skew, self.outage].map(Option::unwrap_or_default)
    }
}

/// Returns the settings that the library really uses, if it adjusts invalid ones.
pub fn effective_settings(lock: &Resolved) -> Resolved {
    let adjusted = lock.params().adjusted();
    if adjusted == *lock.params() { *lock } else { adjusted.resolve() }
}

/// Returns whether a limit shows that the lock is broken, whatever the user requires.
fn is_broken(requirement: Requirement, limit: Limit, lock: &Setup) -> bool {
    match requirement {
        Requirement::Work => limit.duration == LimitValue::Impossible,
        // A leader has no work duration, so only this limit shows that it fails without a fault.
        Requirement::Pause => {
            limit.duration == LimitValue::Impossible && lock.workload.kind().is_leader()
        }
        Requirement::FailoverTime => limit.duration == LimitValue::Unbounded,
        Requirement::LibraryRules
        | Requirement::Attempts
        | Requirement::Period
        | Requirement::Skew
        | Requirement::Outage
        | Requirement::Partition => false,
    }
}

/// Returns whether the library accepts the settings, and they let a partitioned leader step down in
/// time. No durations can do that for a leader that never learns of a loss.
pub fn is_valid_config(lock: &Resolved) -> bool {
    let setup = lock.setup();
    let can_step_down = setup.workload.kind().is_leader() && !setup.has_unaware_leaders();
    lock.params().rule_violation().is_none()
        && (!can_step_down || steps_down_in_time(with_earliest_disconnect(lock).setup()))
}
