//! How a run came to its end: the diagnosis, with the evidence that the run has for it.

mod attribution;
mod downtime;
mod evidence;
mod safe_outcome;

pub use attribution::{Attribution, FaultEffect, ObservedCause, UncheckedRenewal};
pub use downtime::{Downtime, DowntimeCause};
pub use evidence::{
    DuplicateAcquisition, Evidence, NearMissReason, OverwriteCause, StepdownEffect, StuckReason,
};
use locksim_model::{OutcomeClass, Property, StepBudget, Target};
use locksim_params::{RenewalChoice, Resolved, schema};
pub use safe_outcome::{
    Leadership, RetryOutcome, SafeOutcome, SafetyReason, TermOutcome, Termination,
};

use super::diagnosis::{Cause, Diagnosis, Finding, diagnose_within};
use super::run::Run;

/// All that the verdict of a run says.
#[derive(Clone, PartialEq, Debug)]
pub struct Explanation {
    /// The harms of the run, and their causes.
    pub diagnosis: Diagnosis,
    /// What decides the class of the run.
    pub conclusion: Conclusion,
    /// Its other harms, the worst first.
    pub other_violations: Vec<ViolationReport>,
    /// The longest time without work. `None` if there is none that matters.
    pub downtime: Option<Downtime>,
}

/// What decides the class of a run.
#[derive(Clone, PartialEq, Debug)]
pub enum Conclusion {
    /// A harm was done.
    Violation {
        /// The harm, and what caused it.
        report: Box<ViolationReport>,
        /// What else it needed, if a reader would be misled without that.
        conditions: Option<Attribution>,
    },
    /// The run is cut short before any harm that counts.
    Unknown,
    /// Nothing went wrong, and this is why.
    Safe(SafeOutcome),
}

/// One harm of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct ViolationReport {
    /// The harm, its victims and its causes.
    pub finding: Finding,
    /// What the run shows of it.
    pub evidence: Evidence,
    /// What the run shows of its causes.
    pub attribution: Attribution,
    /// Whether all its causes are lengths of time that a lease did not cover.
    pub outlasts_lease: bool,
}

/// Diagnoses a run, and collects the evidence. That runs the model again, without each suspect.
pub fn explain(run: &Run) -> Explanation {
    build_explanation(run, &StepBudget::unlimited())
}

/// The same, if a budget is enough for all those runs.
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
            // A fault at a fixed time needs work that lasts until then. That is no reason to miss a job.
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
    // A leader is there to work all the time. Others wait anyway, and a job only counts if it is missed.
    let counts = match run.workload().is_scheduled() {
        true => run.trace.outcome.missed > 0,
        false => {
            run.workload().is_leader() && !run.trace.outcome.is_stuck()
                || *class == OutcomeClass::Safe
        }
    };
    Explanation {
        downtime: counts.then(|| Downtime::of(run, budget)).flatten(),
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
    }
}

/// Whether a cause is about a length of time, which readers compare with the lease.
fn is_duration_related(cause: &Cause) -> bool {
    match cause {
        Cause::Fault(fault) => {
            fault.has_variable_duration() || matches!(fault.target, Target::Connection(..))
        }
        Cause::Setting(key) => [&schema::CLIENT_A, &schema::WORK, &schema::LATENCY].contains(key),
    }
}

/// Whether a reader would be misled without this condition. The verdict has the lease and the number
/// of a client's servers anyway.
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
