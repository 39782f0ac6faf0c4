//! Explains the outcome of a run: a headline, the causal chain that leads to it, and notes on
//! everything else.
//!
//! The [diagnosis](crate::diagnosis) says which inputs matter. The chain says how they matter, by
//! following one tenure through the trace.

mod chain;
mod downtime;
mod ending;
mod headline;
mod holder;
mod notes;
mod rival;
mod step;
mod tone;

pub use chain::Chain;
pub use downtime::{Downtime, DowntimeCause};
pub use headline::{Headline, LeaderCondition};
use locksim_model::OutcomeClass;
use locksim_model::engine::StepBudget;
pub use notes::{Note, RetryOutcome, StepdownEffect};
pub use step::{
    Blocker, Disruption, Ending, ExpiryCause, ExpiryTimer, Leeway, LockEnd, Missed, NearMissReason,
    Progress, Protection, Rival, RivalAction, Step, StepKind, StopReason, Takeover, TakeoverDelay,
    TokenPair, WriterState,
};
pub use tone::Tone;

use self::chain::ChainBuilder;
use super::assumption::Assumption;
use super::diagnosis::{Diagnosis, diagnose_within};
use super::run::Run;

/// All facts that the verdict of a run reports.
#[derive(Clone, PartialEq, Debug)]
pub struct Explanation {
    /// The violations and their causes.
    pub diagnosis: Diagnosis,
    /// The outcome of the run.
    pub headline: Headline,
    /// The tone of the headline, or `None` if the outcome is unknown.
    pub tone: Option<Tone>,
    /// The steps that lead to the headline.
    pub chain: Chain,
    /// The causes, violations, downtime and caveats that the chain does not state.
    pub notes: Vec<Note>,
    /// The assumptions that matter in this run, and that no step states.
    pub assumptions: Vec<Assumption>,
}

/// Diagnoses and explains a run. This reruns the simulation without each candidate cause.
pub fn explain(run: &Run) -> Explanation {
    build_explanation(run, &StepBudget::unlimited())
}

/// Explains a run like [`explain`], but returns `None` if the reruns exhaust `budget`.
pub fn explain_within(run: &Run, budget: &StepBudget) -> Option<Explanation> {
    Some(build_explanation(run, budget)).filter(|_| !budget.is_exhausted())
}

fn build_explanation(run: &Run, budget: &StepBudget) -> Explanation {
    let diagnosis = diagnose_within(&run.resolved, &run.trace, budget);
    // A leader should work continuously, so its downtime always matters. Other clients expect to
    // wait, and for a scheduled job downtime matters only if several jobs in a row are missed.
    let reports_downtime = if run.workload().is_scheduled() {
        run.longest_missed_streak().len() > 1
    } else {
        run.workload().is_leader() && !run.trace.outcome.is_stuck()
            || diagnosis.class == OutcomeClass::Safe
    };
    let downtime = reports_downtime.then(|| Downtime::of(run, budget)).flatten();
    let builder = ChainBuilder::new(run, &diagnosis, downtime.as_ref(), budget);
    let chain = builder.chain();
    let headline = Headline::of(run, &diagnosis, downtime.as_ref(), &chain);
    let notes = notes::collect(&builder, &chain, &headline);
    let tone = Tone::of(run, &headline, &chain, &notes);
    let mut assumptions = Assumption::of_run(run, budget);
    assumptions.retain(|assumption| !chain.has(|step| step.states(*assumption)));
    Explanation { diagnosis, headline, tone, chain, notes, assumptions }
}
