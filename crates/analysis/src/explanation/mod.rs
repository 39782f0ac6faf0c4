//! Explains the outcome of a run by combining its diagnosis with evidence from the trace.

mod attribution;
mod downtime;
mod evidence;
mod safe_outcome;

pub use attribution::{Attribution, FaultEffect, ObservedCause, UncheckedRenewal};
pub use downtime::{Downtime, DowntimeCause};
pub use evidence::{
    DuplicateAcquisition, Evidence, LeaseAge, NearMissReason, OverwriteCause, StepdownEffect,
    StuckReason,
};
use locksim_model::engine::StepBudget;
use locksim_model::{OutcomeClass, Property, Target};
use locksim_params::{RenewalChoice, Resolved, schema};
pub use safe_outcome::{
    JobOutcome, Leadership, RetryOutcome, SafeOutcome, SafetyReason, TermOutcome, Termination,
};

use super::diagnosis::{Cause, Diagnosis, Finding, diagnose_within};
use super::run::{Overlap, Run};

/// All facts that the verdict of a run reports.
#[derive(Clone, PartialEq, Debug)]
pub struct Explanation {
    /// The violations and their causes.
    pub diagnosis: Diagnosis,
    /// The finding that determines the outcome class.
    pub conclusion: Conclusion,
    /// The remaining violations, most severe first.
    pub other_violations: Vec<ViolationReport>,
    /// The longest downtime, or `None` if there is none worth reporting.
    pub downtime: Option<Downtime>,
    /// The longest interval in which several clients worked on a single update. That is not a
    /// violation, so it is reported only if the rest of the verdict would hide it: the run is safe,
    /// or one of the clients is a [stale holder](Run::stale_holder).
    pub concurrent_work: Option<Overlap>,
}

/// The finding that determines the outcome class of a run.
#[derive(Clone, PartialEq, Debug)]
pub enum Conclusion {
    /// A violation occurred.
    Violation {
        /// The violation and its causes.
        report: Box<ViolationReport>,
        /// Other faults and settings that the violation depends on, if omitting them would mislead
        /// the user.
        conditions: Option<Attribution>,
    },
    /// The simulation stopped early, before the outcome was decided.
    Unknown,
    /// No violation occurred. Contains the reason why the run was safe.
    Safe(SafeOutcome),
}

/// A violation with its supporting evidence.
#[derive(Clone, PartialEq, Debug)]
pub struct ViolationReport {
    /// The violated property, the affected clients and the causes.
    pub finding: Finding,
    /// The evidence for the violation.
    pub evidence: Evidence,
    /// The evidence for the causes.
    pub attribution: Attribution,
    /// Whether every cause is something that lasted longer than the lease, such as a pause or slow
    /// work.
    pub outlasts_lease: bool,
    /// The age of the lease when a fault began, if that fault was shorter than the lease but still
    /// made it expire.
    pub lease_age: Option<LeaseAge>,
}

/// Diagnoses a run and collects the evidence. This reruns the simulation without each candidate
/// cause.
pub fn explain(run: &Run) -> Explanation {
    build_explanation(run, &StepBudget::unlimited())
}

/// Explains a run like [`explain`], but returns `None` if the reruns exhaust `budget`.
pub fn explain_within(run: &Run, budget: &StepBudget) -> Option<Explanation> {
    Some(build_explanation(run, budget)).filter(|_| !budget.is_exhausted())
}

fn build_explanation(run: &Run, budget: &StepBudget) -> Explanation {
    let diagnosis = diagnose_within(&run.resolved, &run.trace, budget);
    let Diagnosis { class, findings } = &diagnosis;
    let worst = findings.iter().find(|it| it.property.severity() == *class);
    let conclusion = match worst {
        Some(finding) => {
            let (mut conditions, causes) = (finding.conditions.clone(), diagnosis.causes());
            // Do not blame the work duration for a liveness violation. Shorter work would only help
            // by finishing before the fault starts.
            conditions.retain(|it| {
                !finding.property.is_liveness() || *it != Cause::Setting(&schema::WORK)
            });
            conditions.retain(|it| is_notable_condition(&run.resolved, it) && !causes.contains(it));
            let conditions = (!conditions.is_empty())
                .then(|| Attribution::of(run, finding.property, &conditions, budget));
            Conclusion::Violation {
                report: report_violation(run, finding, budget).into(),
                conditions,
            }
        }
        None if *class == OutcomeClass::Incomplete => Conclusion::Unknown,
        None => Conclusion::Safe(SafeOutcome::of(run)),
    };
    let other_violations = findings
        .iter()
        .filter(|it| Some(*it) != worst)
        .map(|it| report_violation(run, it, budget))
        .collect();
    // A leader should work continuously, so its downtime always matters. Other clients expect to
    // wait, and for a scheduled job downtime matters only if a job is missed.
    let reports_downtime = match run.workload().is_scheduled() {
        true => run.trace.outcome.missed > 0,
        false => {
            run.workload().is_leader() && !run.trace.outcome.is_stuck()
                || *class == OutcomeClass::Safe
        }
    };
    let reports_concurrent_work = !run.is_recurring()
        && (matches!(conclusion, Conclusion::Safe(_)) || run.stale_holder().is_some());
    Explanation {
        concurrent_work: reports_concurrent_work.then(|| run.longest_update_overlap()).flatten(),
        downtime: reports_downtime.then(|| Downtime::of(run, budget)).flatten(),
        diagnosis,
        conclusion,
        other_violations,
    }
}

fn report_violation(run: &Run, finding: &Finding, budget: &StepBudget) -> ViolationReport {
    let attribution = Attribution::of(run, finding.property, &finding.causes, budget);
    let outlasts_lease = ![Property::Stuck, Property::MissedJob].contains(&finding.property)
        && attribution.masked.is_empty()
        && finding.causes.iter().all(is_duration_related)
        && run.attempts().any(|client| client.lease_expired_at.is_some());
    ViolationReport {
        finding: finding.clone(),
        evidence: Evidence::of(run, finding, budget),
        attribution,
        outlasts_lease,
        lease_age: match finding.causes.as_slice() {
            [Cause::Fault(fault)] if outlasts_lease => LeaseAge::of(run, fault),
            _ => None,
        },
    }
}

/// Returns whether a cause is a duration that the user would compare with the lease.
fn is_duration_related(cause: &Cause) -> bool {
    match cause {
        Cause::Fault(fault) => {
            fault.has_variable_duration() || matches!(fault.target, Target::Connection(..))
        }
        Cause::Setting(key) => [&schema::CLIENT_A, &schema::WORK, &schema::LATENCY].contains(key),
    }
}

/// Returns whether omitting a condition would mislead the user. The verdict already states the
/// lease and the number of servers that a client can reach.
fn is_notable_condition(run: &Resolved, condition: &Cause) -> bool {
    match *condition {
        Cause::Fault(fault) => !matches!(fault.target, Target::Connection(_, Some(_))),
        Cause::Setting(key) if key == &schema::RENEW => {
            matches!(run.to_custom().params().renew, RenewalChoice::Off | RenewalChoice::DuringWork)
        }
        Cause::Setting(key) => {
            [&schema::WORK, &schema::LATENCY, &schema::DEADLINE, &schema::HOLD].contains(&key)
        }
    }
}
