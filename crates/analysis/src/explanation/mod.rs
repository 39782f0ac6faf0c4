//! How a run came to its end: the diagnosis, with the evidence that the run has for it.

mod blame;
mod downtime;
mod evidence;
mod harmless;

pub use blame::{Blame, CarelessRenewal, Culprit, Effect};
pub use downtime::{Downtime, Holdup};
pub use evidence::{Evidence, FreeLock, Luck, Overwrite, Price, Stranded};
pub use harmless::{Calm, Fate, Harmless, Leadership, Sequel, Term};
use locksim_model::{Budget, OutcomeClass, Property, Target};
use locksim_params::{Renewal, Resolved, schema};

use super::diagnosis::{Cause, Diagnosis, Finding, diagnose_within};
use super::run::Run;

/// All that the verdict of a run says.
#[derive(Clone, PartialEq, Debug)]
pub struct Explanation {
    /// The harms of the run, and their causes.
    pub diagnosis: Diagnosis,
    /// What decides the class of the run.
    pub main: Account,
    /// Its other harms, the worst first.
    pub others: Vec<Case>,
    /// The longest time without work. `None` if there is none that matters.
    pub downtime: Option<Downtime>,
}

/// What decides the class of a run.
#[derive(Clone, PartialEq, Debug)]
pub enum Account {
    /// A harm was done.
    Harm {
        /// The harm, and what caused it.
        case: Box<Case>,
        /// What else it needed, if a reader would be misled without that.
        conditions: Option<Blame>,
    },
    /// The run is cut short before any harm that counts.
    Unknown,
    /// Nothing went wrong, and this is why.
    Harmless(Harmless),
}

/// One harm of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Case {
    /// The harm, its victims and its causes.
    pub finding: Finding,
    /// What the run shows of it.
    pub evidence: Evidence,
    /// What the run shows of its causes.
    pub blame: Blame,
    /// Whether all its causes are lengths of time that a lease did not cover.
    pub outlasts_lease: bool,
}

/// Diagnoses a run, and collects the evidence. That runs the model again, without each suspect.
pub fn explain(run: &Run) -> Explanation {
    explanation(run, &Budget::unlimited())
}

/// The same, if a budget is enough for all those runs.
pub fn explain_within(run: &Run, budget: &Budget) -> Option<Explanation> {
    Some(explanation(run, budget)).filter(|_| !budget.is_spent())
}

fn explanation(run: &Run, budget: &Budget) -> Explanation {
    let diagnosis = diagnose_within(&run.resolved, &run.trace, budget);
    let Diagnosis { class, findings } = &diagnosis;
    let worst = findings.iter().find(|it| it.harm.severity() == *class);
    let main = match worst {
        Some(finding) => {
            let (mut conditions, causes) = (finding.conditions.clone(), diagnosis.causes());
            // A fault at a fixed time needs work that lasts until then. That is no reason to miss a job.
            conditions
                .retain(|it| !finding.harm.is_liveness() || *it != Cause::Setting(&schema::WORK));
            conditions.retain(|it| is_worth_naming(&run.resolved, it) && !causes.contains(it));
            let conditions =
                (!conditions.is_empty()).then(|| Blame::of(run, finding.harm, &conditions, budget));
            Account::Harm { case: case(run, finding, budget).into(), conditions }
        }
        None if *class == OutcomeClass::Incomplete => Account::Unknown,
        None => Account::Harmless(Harmless::of(run)),
    };
    let others =
        findings.iter().filter(|it| Some(*it) != worst).map(|it| case(run, it, budget)).collect();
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
        main,
        others,
    }
}

fn case(run: &Run, finding: &Finding, budget: &Budget) -> Case {
    let blame = Blame::of(run, finding.harm, &finding.causes, budget);
    let outlasts_lease = ![Property::Stuck, Property::MissedJob].contains(&finding.harm)
        && blame.masked.is_empty()
        && finding.causes.iter().all(takes_time)
        && run.tries().any(|client| client.lease_over.is_some());
    Case {
        finding: finding.clone(),
        evidence: Evidence::of(run, finding, budget),
        blame,
        outlasts_lease,
    }
}

/// Whether a cause is about a length of time, which readers compare with the lease.
fn takes_time(cause: &Cause) -> bool {
    match cause {
        Cause::Fault(fault) => {
            fault.has_variable_length() || matches!(fault.target, Target::Connection(..))
        }
        Cause::Setting(key) => [&schema::JOB, &schema::WORK, &schema::LATENCY].contains(key),
    }
}

/// Whether a reader would be misled without this condition. The verdict has the lease and the number
/// of a client's servers anyway.
fn is_worth_naming(run: &Resolved, condition: &Cause) -> bool {
    match *condition {
        Cause::Fault(fault) => !matches!(fault.target, Target::Connection(_, Some(_))),
        Cause::Setting(key) if key == &schema::RENEW => {
            matches!(run.to_custom().params().renew, Renewal::Off | Renewal::Work)
        }
        Cause::Setting(key) => {
            [&schema::WORK, &schema::LATENCY, &schema::DEADLINE, &schema::HOLD].contains(&key)
        }
    }
}
