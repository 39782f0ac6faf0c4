//! Checks a lock against the user's requirements and proposes settings.
//!
//! Settings *meet* the requirements if they pass each [`Requirement`] with worst-case timing. They
//! *have a safety margin* if they still pass when the work, pause, skew and outage last 50% longer.
//! A *fix* changes only durations and counts, and anything else is [`Advice`]. The checker page,
//! `locksim check`, the symptoms page and the next-step button take their numbers from this module.
//!
//! ```
//! use locksim_check::adviser::{FindingId, assess};
//! use locksim_check::query::CheckQuery;
//!
//! let assessment = assess(&CheckQuery::parse("library=redis-py&lease=30&work=40").0);
//! assert_eq!(assessment.current.findings[0].id, FindingId::LeaseShorterThanWork);
//! let fixed = assessment.proposed.expect("a longer lease is enough").query;
//! assert_eq!(fixed.print(), "library=redis-py&lease=60&work=40");
//! assert!(!assess(&fixed).current.has_errors());
//! ```
//!
//! # Rules for a fix
//!
//! - A new value is the smallest round number with which the settings have a safety margin. If
//!   `wait` forces a shorter lease, the new lease is the longest that meets `wait`.
//! - A fix keeps a leader’s tolerance of clock drift, which is the ratio of its lease to its
//!   renewal deadline, unless `wait` forbids that. In that case, the deadline grows no more than
//!   the required outage tolerance needs.
//! - A fix lowers a tolerance only if a stated requirement or an error forces that. The report
//!   names every *cost*, which is something that is worse after the fix than before.
//! - For a cron job, the cost is the number of runs that it misses after a crash. That number
//!   includes the run that crashed, but not later runs that are skipped because the work is long,
//!   and it assumes that the timers of all instances fire together unless `skew` is stated. If
//!   `wait` is stated, the cost is the failover time instead.
//! - A longer lease for a leader delays every failover, so the report presents it as a *trade-off*,
//!   with its gain and its cost, and never as a diff.
//! - A fix tunes the connection if no lease meets `outage` or prevents split brain, or if that
//!   allows a shorter one. It takes the values of the tuned example client, and only those that are
//!   needed.
//! - Unless `work` is stated, no fix adds or shortens a lease that is not renewed.
//! - A minimum hold of two periods or more determines how often the job really runs, in place of
//!   its schedule, so it gets no fix.
//! - If a cron job can meet `wait` only when the timers of its instances fire together, it still
//!   gets that fix, and the report says that `wait` is not checked.
//! - Patroni adjusts invalid timeouts, so the adjusted values are evaluated. The fix changes only
//!   one of the user’s values, if that is enough to make them valid and meet the requirements.

mod advice;
mod causes;
mod conflict;
mod connection;
mod coverage;
mod evaluation;
mod evidence;
mod finding;
mod job_wait;
mod propose;
mod requirement;
mod risks;
mod rounding;
mod server_timeouts;
mod sizing;
mod status;
mod tradeoff;
mod tuning;
mod waiting;

pub use advice::Advice;
pub use causes::{Likelihood, PossibleCause, possible_causes};
pub use conflict::Conflict;
pub use coverage::UncheckedReason;
pub use evaluation::Evaluation;
pub use evidence::{Evidence, replay_with_settings};
pub use finding::Finding;
pub use job_wait::JobWait;
use locksim_model::protocol::Protocol;
use locksim_model::{Duration, FaultKind, JobTrigger, OutageMode, Outcome};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{Params, Resolved, schema};
use propose::propose;
use requirement::{LockOrigin, RequiredValues};
pub use requirement::{Measurement, Requirement, effective_settings, with_margin};
pub use status::{LockStatus, RequirementStatus, RequirementStatusKind, WarningPolicy};
pub use tradeoff::{LeaseTradeoff, lease_tradeoffs};
pub use tuning::{drift_tolerance, lease_to_hold_ratio};
pub use waiting::premature_timeout;

pub use crate::finding_id::{FindingId, Severity};
use crate::input::Provenance;
use crate::query::{CheckQuery, KeywordSet, RequirementKey, Setting, changed_settings};

/// The result of checking a lock.
#[derive(Clone, PartialEq, Debug)]
pub struct Assessment {
    /// The evaluation of the current settings.
    pub current: Evaluation,
    /// The evaluation of the settings after the fix, or `None` if there is no fix.
    pub proposed: Option<Evaluation>,
    /// The best that durations achieve, if none meet the requirements.
    pub conflict: Option<Conflict>,
    /// The changes of design, which add to the fix or replace it.
    pub advice: Vec<Advice>,
}

/// A run that shows a finding.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Example {
    /// The finding.
    pub finding: Finding,
    /// The run with the current settings.
    pub current: Resolved,
    /// The same run after the fix, if that removes the finding.
    pub proposed: Option<Resolved>,
}

/// Checks the lock in `query` against its requirements, and looks for a fix and for advice.
pub fn assess(query: &CheckQuery) -> Assessment {
    assess_with_provenance(query, Provenance::of_query(query))
}

/// Assesses a lock whose settings may come from a text, as [`assess`] does for a query by itself.
pub fn assess_with_provenance(query: &CheckQuery, provenance: Provenance) -> Assessment {
    let mut assessment = Assessment {
        current: Evaluation::with_provenance(query, provenance),
        proposed: None,
        conflict: None,
        advice: Vec::new(),
    };
    if assessment.current.problems().next().is_some() {
        assessment.find_fix();
    }
    assessment.find_advice();
    assessment
}

/// Adds the 50% safety margin to `duration` and rounds the result up, for example to derive a
/// timeout from a work duration.
pub fn round_up_with_margin(duration: Duration) -> Duration {
    rounding::round_up(with_margin(duration))
}

/// Returns `run` with lock settings that meet the requirements of [`CheckQuery::of_run`]. The
/// simulator knows all of its clients' code, so these include advice, but no storage check.
pub fn with_proposed_settings(run: &Resolved) -> Option<Resolved> {
    let original = CheckQuery::of_run(run);
    let mut required = RequiredValues::of(&original);
    // A pause delays a job's timer too.
    required.skew = required.skew.or(required.pause.map(|_| Duration::ZERO));
    // Unlike a stated outage, the run's outage has a known form.
    let modes = run.setup().faults.iter().filter_map(|fault| OutageMode::from_kind(fault.kind));
    // No setting helps against a loss of state, so only the refusal that comes with it is required.
    let modes =
        modes.map(|mode| if mode == OutageMode::LoseState { OutageMode::Refuse } else { mode });
    required.outage_modes = KeywordSet::EMPTY.with(modes.chain([OutageMode::Hang]));
    required.origin = LockOrigin::Simulation;

    let follow = |query, id| Advice::for_finding(id, &query).map_or(query, |advice| advice.query);
    let safeguards = [
        FindingId::SharedConnection,
        FindingId::ClientClocks,
        FindingId::StaleCandidate,
        FindingId::UncheckedRelease,
        FindingId::UncheckedRenewal,
        FindingId::ReleaseBeforeCommit,
    ];
    let mut query = safeguards.into_iter().fold(original, follow);
    // No lease outlasts a partition while the session depends on its node.
    if run.setup().faults.iter().any(|fault| fault.kind == FaultKind::Partition) {
        query = query.with_settings(Params { node_check: false, ..query.lock });
    }
    if query.lock.library.is_none() && query.is_applicable(RequirementKey::Skew) {
        query.lock.hold = waiting::with_skew_protection(&query.run(), required).params().hold;
    }

    let risk = if query.lock.workload.is_leader() {
        FindingId::SplitBrain
    } else {
        FindingId::JobCanRepeat
    };
    let redesigned = follow(query, risk);
    let alternatives =
        [query, redesigned].into_iter().flat_map(|query| Advice::alternatives(&query));
    let designs: Vec<CheckQuery> =
        [query, redesigned].into_iter().chain(alternatives.map(|advice| advice.query)).collect();

    let first_fix = |required| designs.iter().find_map(|design| propose(&design.run(), required));
    // Otherwise, accept a slower failover so that the lock still tolerates the run's faults.
    let lock = first_fix(required).unwrap_or_else(|| Conflict::of(&query.run(), required).lock);
    if !required.waiving(Requirement::FailoverTime).is_met_by(&lock) {
        return None;
    }
    Some(run.edit(|params| copy_changes(&original.run(), &lock, params)))
}

/// Makes the changes that lead from `before` to `after` in `target` too.
fn copy_changes(before: &Resolved, after: &Resolved, target: &mut Params) {
    for setting in changed_settings(before.params(), after.params()) {
        target.set(setting.key, setting.value(after.params()));
    }
}

/// Returns whether enough is known about the lock in `current` to propose other durations for it.
fn can_propose_fix(current: &Evaluation) -> bool {
    let query = &current.query;
    let is_unchecked = |requirement| current.skipped.iter().any(|entry| entry.0 == requirement);
    // Without the work, nobody knows whether a new or shorter lease would outlast it.
    let is_blind = (query.lacks_work() && current.fails(Requirement::FailoverTime))
        || [Requirement::LibraryRules, Requirement::Partition].into_iter().any(is_unchecked);
    // A lock that is held across runs sets the job's real rate, which a fix must not change.
    let sets_rate = query.unmodeled.contains(Unmodeled::NoRelease)
        || (current.fails(Requirement::Period) && query.lock.hold >= query.lock.every * 2);
    // A fix would start from the value that was checked, and leave the one in the text in place.
    let is_miswritten = query.has_miswritten_value();
    // With enough contention, a wait without a limit uses up any lease.
    let waits_too_long =
        query.lock.tries.is_none() && current.finding(FindingId::WaitConsumesLease).is_some();
    if is_miswritten || is_blind || sets_rate || waits_too_long {
        return false;
    }
    current.can_simulate()
}

/// Returns the requirements that a fix must meet. They include those whose result is unknown for
/// the current settings, if other settings can be shown to meet them.
fn required_for_fix(current: &Evaluation) -> RequiredValues {
    let all = current.required_with_unknown();
    let is_decidable = all != current.required
        && propose(&current.query.run(), all.waiving(Requirement::FailoverTime)).is_some();
    let required = if is_decidable { all } else { current.required };

    // Only advice helps a leader that never learns of a loss, which is no reason to leave its lease wrong.
    if current.query.run().setup().has_unaware_leaders() {
        required.waiving(Requirement::Partition)
    } else {
        required
    }
}

/// Returns settings that meet the failover time in `required` as long as the job's timers stay on
/// schedule, and that meet all of the other requirements.
fn propose_on_schedule(current: &Evaluation, required: RequiredValues) -> Option<Resolved> {
    if !current.query.is_applicable(RequirementKey::Skew) {
        return None;
    }
    let lock = propose(&current.query.run(), required.waiving(Requirement::FailoverTime))?;
    let failover = required.measure(Requirement::FailoverTime, &lock);
    if !current.recovers_on_schedule(&failover) {
        return None;
    }
    Some(lock)
}

impl Assessment {
    fn find_fix(&mut self) {
        let current = &self.current;
        if !can_propose_fix(current) {
            return;
        }

        let query = current.query;
        let required = required_for_fix(current);
        // A fix is judged like the user's own settings, which get no error for timers that drift apart.
        let fix =
            propose(&query.run(), required).or_else(|| propose_on_schedule(current, required));
        let Some(lock) = fix else {
            if current.may_have_errors() {
                self.conflict = Some(Conflict::of(&query.run(), required));
            }
            return;
        };

        let changes = changed_settings(query.run().params(), lock.params());
        if changes.is_empty() || changes.iter().any(|setting| query.lacks(setting.key)) {
            return;
        }
        let mut fixed = query;
        copy_changes(&query.run(), &lock, &mut fixed.lock);
        fixed.assumed =
            changes.iter().fold(query.assumed, |keys, setting| keys.without(setting.key));

        let provenance = Provenance { guesses: fixed.assumed, ..current.provenance };
        let proposed = Evaluation::with_provenance(&fixed, provenance);
        let is_new_error =
            |finding: &Finding| finding.is_error() && current.finding(finding.id).is_none();
        let helps = current.problems().any(|finding| proposed.finding(finding.id).is_none());
        if helps && !proposed.findings.iter().any(is_new_error) {
            self.proposed = Some(proposed);
        }
    }

    fn find_advice(&mut self) {
        let current = &self.current;
        let remaining = self.after_fix();
        // A job's lease and its minimum hold are best chosen together. Whoever states the work is
        // choosing the lease, and still needs the advice after applying the fix.
        let is_sized = self.proposed.is_some()
            || (current.query.requirements.work.is_some()
                && current.query.lock.schedule != JobTrigger::Cron);
        let is_wanted = |finding: &&Finding| {
            finding.severity != Severity::Note
                || (finding.id == FindingId::JobCanRepeat && is_sized)
        };
        let findings = remaining.findings.iter().filter(is_wanted);
        let mut advice: Vec<Advice> = findings
            .filter_map(|finding| Advice::for_finding(finding.id, &remaining.query))
            .collect();
        // With a key per period, a job no longer waits either.
        if advice.iter().any(|advice| advice.key == &schema::ONCE)
            && remaining.query.lock.max_wait.is_none()
        {
            advice.retain(|advice| ![&schema::MAX_WAIT, &schema::TRIES].contains(&advice.key));
        }
        if remaining.finding(FindingId::SharedConnection).is_some()
            && let Some(transaction_lock) = Advice::transaction_lock(&remaining.query)
        {
            advice.push(transaction_lock);
        }

        // Stepping down sooner, or waiting outside the library, is an alternative to a longer lease.
        let has_alternative = |finding: &&Finding| {
            use FindingId::{SlowRelease, SplitBrain, WaitConsumesLease};
            matches!(finding.id, SplitBrain | SlowRelease | WaitConsumesLease)
        };
        if let Some(finding) = self.fixed_findings().find(has_alternative)
            && let Some(alternative) = Advice::for_finding(finding.id, &current.query)
        {
            advice.push(alternative);
        }

        if let Some(failover) = remaining.measurement(Requirement::FailoverTime)
            && remaining.is_missed(Requirement::FailoverTime)
            && (self.conflict.is_none() || failover.bound.is_some())
        {
            advice.extend(Advice::for_takeover(failover, &remaining.query));
        }

        let has_fix = |advice: &Advice| propose(&advice.query.run(), current.required).is_some();
        let mut alternatives = Advice::alternatives(&current.query);
        // The clients of these services renew by themselves, so that is the usual fix for long work.
        let has_sessions = matches!(current.query.lock.profile().protocol, Protocol::Sessions(_));
        let alternative = if self.conflict.is_some() {
            alternatives.find(has_fix)
        } else if has_sessions && current.finding(FindingId::LeaseShorterThanWork).is_some() {
            alternatives.find(|advice| advice.key == &schema::RENEW && has_fix(advice))
        } else {
            None
        };
        if let Some(alternative) =
            alternative.filter(|new| advice.iter().all(|old| old.key != new.key))
        {
            advice.push(alternative);
        }

        advice.sort_by_key(|advice| advice.key == &schema::STORAGE);
        self.advice = advice;
    }

    /// Returns the evaluation of the settings after the fix, or of the current ones if there is none.
    pub fn after_fix(&self) -> &Evaluation {
        self.proposed.as_ref().unwrap_or(&self.current)
    }

    /// Returns the query after any fix, unless there are errors without a fix or nothing was checked.
    pub fn recommended(&self) -> Option<CheckQuery> {
        let current = &self.current;
        match &self.proposed {
            Some(proposed) => Some(proposed.query),
            None if current.has_errors() || current.measurements.is_empty() => None,
            None => Some(current.query),
        }
    }

    /// Returns the settings that the fix changes.
    pub fn changes(&self) -> Vec<Setting> {
        changed_settings(&self.current.query.lock, &self.after_fix().query.lock)
    }

    /// Returns the errors and warnings that the fix removes, starting with the worst.
    pub fn fixed_findings(&self) -> impl Iterator<Item = &Finding> {
        self.current.problems().filter(|finding| self.after_fix().finding(finding.id).is_none())
    }

    /// Returns the run of the worst error that has one.
    pub fn example(&self) -> Option<Example> {
        self.current.findings.iter().filter(|finding| finding.is_error()).find_map(|&finding| {
            let current = *finding.evidence?.resolved()?;
            let fix = self.proposed.as_ref().filter(|fix| fix.finding(finding.id).is_none());
            let proposed = fix.map(|fix| replay_with_settings(&current, &fix.query));
            // A repeated job is a matter of its own, and would look like a failure of the fix.
            let can_repeat = self.after_fix().allows_repetition_in(current.setup());
            let repeats = |run: &Resolved| can_repeat && Outcome::of(run.setup()).duplicates > 0;
            Some(Example { finding, current, proposed: proposed.filter(|run| !repeats(run)) })
        })
    }
}
