//! The requirements, their thresholds, and the measurements that decide whether a lock meets
//! them.

use locksim_model::limits::{
    Disruption, Limit, NoLimit, ToleranceSearch, acquire_timeout, covers, failover_time,
    has_too_many_renewals, leader_overlap, max_work, min_hold_ends_before_next_run,
    outage_tolerance, pause_tolerance, skew_tolerance, steps_down_in_time, unavoidable_overlap,
    with_skew,
};
use locksim_model::{ClientId, Duration, Fault, OutageMode, Protocol, Setup, Start, Time};
use locksim_params::{Resolved, keyword_enum, ranges};

use crate::query::{CheckQuery, RequirementKey};

keyword_enum! {
    /// A condition that the settings must satisfy. Each variant's string identifies it in the JSON
    /// output.
    Requirement {
        /// The library accepts the settings.
        LibraryRules = "rules",
        /// The holder keeps the lock until its work is done.
        Work = "work",
        /// A waiter has enough attempts and time to acquire the lock eventually.
        Attempts = "tries",
        /// A job's minimum hold time ends before the next scheduled run.
        Period = "period",
        /// Scheduler skew does not make a job run twice.
        Skew = "skew",
        /// A process pause does not cost the holder its lock or make a job run twice.
        Pause = "pause",
        /// The holder keeps the lock through an outage.
        Outage = "outage",
        /// Another client takes over soon enough after a crash.
        FailoverTime = "wait",
        /// A partitioned leader steps down before its successor takes over.
        Partition = "cut",
    }
}

impl Requirement {
    /// Returns the URL parameter that sets the required value, if there is one.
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
            Requirement::Period | Requirement::Skew => workload.is_scheduled(),
            Requirement::Partition => workload.is_leader(),
        }
    }
}

/// The result of checking one set of settings against one requirement.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Finding {
    /// The required value for these settings. `None` if the requirement has no duration or any
    /// value is acceptable.
    pub required: Option<Duration>,
    /// Whether the settings meet the requirement.
    pub is_met: bool,
    /// The worst-case duration that the settings achieve, such as their pause tolerance. For a
    /// pass/fail requirement, this is `Unbounded` if it is met and `Impossible` otherwise.
    pub limit: Limit,
    /// The fault-free run on which the example run in `limit` is based.
    base: Resolved,
}

impl Finding {
    /// Returns the finding for a pass/fail requirement.
    pub(super) fn pass_fail(is_met: bool, base: Resolved, witness: Setup) -> Finding {
        Finding { required: None, is_met, limit: pass_fail_limit(is_met, witness), base }
    }

    /// Returns the URL parameters of the example run that demonstrates the limit, or `None` if that
    /// run cannot be expressed as a URL.
    pub fn witness(&self) -> Option<Resolved> {
        self.base.reproduce(&self.limit.witness)
    }
}

fn pass_fail_limit(is_met: bool, witness: Setup) -> Limit {
    Limit { duration: Err(if is_met { NoLimit::Unbounded } else { NoLimit::Impossible }), witness }
}

/// The durations that a lock must tolerate or achieve. Tolerances that do not apply are zero.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequiredValues {
    pub work: Duration,
    pub pause: Duration,
    pub skew: Duration,
    pub outage: Duration,
    /// The maximum failover time. `None` accepts any finite time.
    pub failover_time: Option<Duration>,
}

/// Adds the 50% safety margin to `duration`, without exceeding the longest supported fault
/// duration.
pub fn with_margin(duration: Duration) -> Duration {
    (duration * 3 / 2).min(*ranges::FAULT.end())
}

/// Returns the kinds of outage that better settings can help the lock survive. No setting helps if
/// the server restarts without its state, or if the client gives up the lock when requests are
/// refused.
fn relevant_outage_modes(lock: &Resolved) -> &'static [OutageMode] {
    match loses_lock_when_refused(lock) {
        true => &[OutageMode::Hang],
        false => &[OutageMode::Hang, OutageMode::Refuse],
    }
}

/// Returns whether refused requests quickly make the holder consider its lock lost, regardless of
/// its settings.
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
        let value = |it| query.required_value(it).unwrap_or_default();
        RequiredValues {
            work: value(RequirementKey::Work),
            pause: value(RequirementKey::Pause),
            skew: value(RequirementKey::Skew),
            outage: value(RequirementKey::Outage),
            failover_time: query.required_value(RequirementKey::FailoverTime),
        }
    }

    /// Adds the 50% safety margin to every value except the failover time.
    pub fn with_margin(self) -> RequiredValues {
        RequiredValues {
            work: with_margin(self.work),
            pause: with_margin(self.pause),
            skew: with_margin(self.skew),
            outage: with_margin(self.outage),
            ..self
        }
    }

    /// Returns the first requirement for which `lock` lacks the safety margin. Tries adding the
    /// margin to one requirement at a time, and then to all of them together.
    pub fn first_without_margin(self, lock: &Resolved) -> Option<Requirement> {
        let padded = self.with_margin();
        let one_at_a_time = [
            (Requirement::Work, RequiredValues { work: padded.work, ..self }),
            (Requirement::Skew, RequiredValues { skew: padded.skew, ..self }),
            (Requirement::Pause, RequiredValues { pause: padded.pause, ..self }),
            (Requirement::Outage, RequiredValues { outage: padded.outage, ..self }),
        ];
        let tight = one_at_a_time.into_iter().find(|(_, it)| *it != self && !it.is_met_by(lock));
        tight.map(|(requirement, _)| requirement).or_else(|| padded.first_unmet(lock))
    }

    /// Returns the required value, or `None` if the requirement has no duration or any value is
    /// acceptable.
    fn value_for(self, requirement: Requirement, lock: &Setup) -> Option<Duration> {
        match requirement {
            Requirement::Work => Some(self.work),
            // If the holder crashes or its release is lost in an outage, the lock stays held until
            // the lease expires.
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

    /// Returns the run of `lock` with the required work duration.
    pub fn base_run(self, lock: &Resolved) -> Resolved {
        let is_leader = lock.setup().workload.kind().is_leader();
        if is_leader { *lock } else { lock.edit(|params| params.work = self.work) }.to_custom()
    }

    /// Checks `lock` against one requirement, with worst-case timing.
    pub fn measure(self, requirement: Requirement, lock: &Resolved) -> Finding {
        let base = self.base_run(lock);
        let run = base.setup();
        let limit = match requirement {
            Requirement::LibraryRules => {
                pass_fail_limit(base.params().rule_violation().is_none(), *run)
            }
            _ if has_too_many_renewals(run) => {
                Limit { duration: Err(NoLimit::Unknown), witness: *run }
            }
            Requirement::Work => max_work(run),
            Requirement::Attempts => acquire_timeout(run),
            Requirement::Period => {
                pass_fail_limit(min_hold_ends_before_next_run(run), with_skew(run, Duration::ZERO))
            }
            Requirement::Skew => skew_tolerance(run),
            Requirement::Pause => self.pause_limit(run),
            Requirement::Outage => {
                let limits =
                    relevant_outage_modes(&base).iter().map(|&mode| outage_tolerance(run, mode));
                limits.min_by_key(Limit::rank).unwrap_or(pass_fail_limit(true, *run))
            }
            Requirement::FailoverTime => failover_time(run),
            Requirement::Partition => leader_overlap(run),
        };
        let required = self.value_for(requirement, run);
        let is_met = match (required, requirement.is_upper_bound()) {
            (max, true) => limit.duration.is_ok_and(|it| max.is_none_or(|max| it <= max)),
            (Some(min), false) => covers(limit.duration, min),
            (None, false) => {
                requirement == Requirement::Outage || limit.duration == Err(NoLimit::Unbounded)
            }
        };
        Finding { required, is_met, limit, base }
    }

    /// Returns the pause tolerance. For a scheduled job, a pause can also delay the start, so the
    /// pause plus the required skew must fit within the skew tolerance.
    fn pause_limit(self, run: &Setup) -> Limit {
        let holder_limit = pause_tolerance(run);
        let Some(Ok(max_skew)) =
            run.workload.kind().is_scheduled().then(|| skew_tolerance(run).duration)
        else {
            return holder_limit;
        };
        let duration = if max_skew < self.skew {
            Err(NoLimit::Impossible)
        } else {
            Ok(max_skew.saturating_sub(self.skew))
        };
        let timer_limit =
            Limit { duration, witness: self.with_paused_timer(run, duration.unwrap_or_default()) };
        std::cmp::min_by_key(holder_limit, timer_limit, Limit::rank)
    }

    /// Returns `run` with a late start for client B. Its timer fires late by the required skew, and
    /// at that instant B pauses for `duration`.
    pub fn with_paused_timer(self, run: &Setup, duration: Duration) -> Setup {
        let pause =
            Fault::pause(ClientId::B, duration).with_start(Start::At(Time::ZERO + self.skew));
        let run = with_skew(run, self.skew);
        if duration.is_zero() { run } else { run.with_faults([pause]) }
    }

    /// Returns the first requirement that `lock` does not meet.
    pub fn first_unmet(self, lock: &Resolved) -> Option<Requirement> {
        let applies = |requirement: &Requirement| {
            requirement.applies_to(lock.setup())
                && (*requirement != Requirement::Outage || !self.outage.is_zero())
        };
        Requirement::ALL
            .iter()
            .copied()
            .filter(applies)
            .find(|&requirement| !self.measure(requirement, lock).is_met)
    }

    pub fn is_met_by(self, lock: &Resolved) -> bool {
        self.is_tolerated_by(lock) && self.first_unmet(lock).is_none()
    }

    /// Quickly tests whether the holder keeps the lock through the required pause and outage. The
    /// result is approximate because shorter faults are not tested, and a shorter fault can be
    /// worse if it ends during a reconnect.
    pub fn is_tolerated_by(self, lock: &Resolved) -> bool {
        let run = *self.base_run(lock).setup();
        let survives =
            |disruption, duration| ToleranceSearch::new(&run, disruption).tolerates(duration);
        let mut modes = relevant_outage_modes(lock).iter().filter(|_| !self.outage.is_zero());
        !has_too_many_renewals(&run)
            && survives(Disruption::Pause, self.pause)
            && modes.all(|&mode| survives(Disruption::Outage(mode), self.outage))
    }

    /// Returns whether `lock` meets the required failover time.
    pub fn meets_failover_time(self, lock: &Resolved) -> bool {
        self.measure(Requirement::FailoverTime, lock).is_met
    }

    /// Returns these values, each lowered to what `lock` tolerates if that is less. The tolerances
    /// are measured with the work duration and skew in `base`.
    pub fn achieved_by(self, lock: &Resolved, base: RequiredValues) -> RequiredValues {
        let achieved = |requirement: Requirement, target: Duration| {
            let applies = requirement.applies_to(lock.setup()) && !target.is_zero();
            let limit = applies.then(|| base.measure(requirement, lock).limit.duration);
            limit.map_or(
                target,
                |it| if covers(it, target) { target } else { it.unwrap_or_default() },
            )
        };
        RequiredValues {
            work: achieved(Requirement::Work, self.work),
            pause: achieved(Requirement::Pause, self.pause),
            skew: achieved(Requirement::Skew, self.skew),
            outage: achieved(Requirement::Outage, self.outage),
            ..self
        }
    }

    /// Returns the work, pause, skew and outage durations.
    pub fn durations(self) -> [Duration; 4] {
        [self.work, self.pause, self.skew, self.outage]
    }
}

/// Returns whether the library accepts the settings, the renewals are few enough to simulate, and a
/// partitioned leader steps down in time.
pub fn is_valid_config(lock: &Resolved) -> bool {
    let setup = lock.setup();
    lock.params().rule_violation().is_none()
        && !has_too_many_renewals(setup)
        && (!setup.workload.kind().is_leader() || steps_down_in_time(setup))
}
