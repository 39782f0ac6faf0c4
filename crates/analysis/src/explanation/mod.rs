//! Explains the outcome of a run: a headline, the episodes that lead to it, and notes on everything
//! else.
//!
//! Each episode is a causal chain that follows one tenure through the trace. The trace's records say
//! which faults belong to it, and the [diagnosis](crate::diagnosis) says which settings matter.

mod chain;
mod downtime;
mod ending;
mod episode;
mod harmless;
mod headline;
mod holder;
mod notes;
mod rival;
mod step;
mod tone;
mod topic;

pub use chain::Chain;
pub use downtime::{DowntimeCause, late_candidate};
pub use episode::{Episodes, NumberedStep, StepContent};
pub use harmless::{HarmlessFault, HarmlessReason, Shift};
pub use headline::{Headline, IntervalSummary, LeaderCondition};
use locksim_model::engine::StepBudget;
use locksim_model::{OutcomeClass, Property, WorkloadKind};
use locksim_params::Scenario;
pub use notes::{DowntimeNote, Note, RetryOutcome, StepdownEffect};
pub use step::{
    Ending, ExpiryCause, ExpiryTimer, ExpiryTiming, FaultRole, Leeway, LockEnd, LockHazard, Missed,
    NearMissReason, NewProcess, NodeFailureTiming, ProcessStart, Progress, Protection,
    ReleaseRetries, Rival, RivalAction, SkipCause, Step, StepKind, Takeover, TakeoverDelay,
    TokenPair, WorkStopReason, WriterState,
};
pub use tone::Tone;

use self::chain::ChainBuilder;
use self::downtime::Downtime;
use self::topic::Topic;
use super::diagnosis::{Diagnosis, diagnose_within};
use super::run::Run;

/// All facts that the verdict of a run reports.
#[derive(Clone, PartialEq, Debug)]
pub struct Explanation {
    /// The violations and their causes.
    pub diagnosis: Diagnosis,
    /// The outcome of the run.
    pub headline: Headline,
    /// The tone of the headline, or `None` if the outcome is unknown or unrealistic.
    pub tone: Option<Tone>,
    /// What goes wrong, or else why nothing does.
    pub episodes: Episodes,
    /// The settings, harmless faults, violations, downtime and assumptions that no step states.
    pub notes: Vec<Note>,
    /// Whether the run loses an update only because its reads carry no fencing token.
    pub has_fencing_gap: bool,
}

/// Diagnoses and explains a run. This reruns the simulation without each candidate cause.
pub fn explain(run: &Run) -> Explanation {
    build_explanation(run, &StepBudget::unlimited(), Account::of)
}

/// Explains a run like [`explain`], but returns `None` if the reruns exhaust `budget`.
pub fn explain_within(run: &Run, budget: &StepBudget) -> Option<Explanation> {
    build_within(run, budget, Account::of)
}

/// Explains a run like [`explain_within`], but returns `None` if its scenario is custom. A program
/// that calls only this function does not contain the code for the user's own faults.
pub fn explain_built_in_within(run: &Run, budget: &StepBudget) -> Option<Explanation> {
    if run.params().scenario == Scenario::Custom {
        return None;
    }
    build_within(run, budget, Account::of_built_in)
}

/// What an explanation says about the faults of its run.
struct Account {
    episodes: Episodes,
    headline: Headline,
    harmless: Vec<HarmlessFault>,
}

impl Account {
    fn of(builder: &ChainBuilder) -> Account {
        if builder.run.params().scenario != Scenario::Custom {
            return Account::of_built_in(builder);
        }
        let episodes = Episodes::of_custom(builder);
        let headline = Headline::of_custom(builder, &episodes);
        Account {
            harmless: builder.harmless_custom_faults(&episodes, &headline),
            headline,
            episodes,
        }
    }

    /// Returns the account of a built-in scenario, whose faults are its premise and make a single episode.
    fn of_built_in(builder: &ChainBuilder) -> Account {
        let episodes = Episodes::of_built_in(builder);
        let headline = Headline::of_worst(builder, &episodes);
        Account { headline, harmless: builder.harmless_built_in_faults(&episodes), episodes }
    }
}

fn build_within(
    run: &Run,
    budget: &StepBudget,
    account: fn(&ChainBuilder) -> Account,
) -> Option<Explanation> {
    let explanation = build_explanation(run, budget, account);
    if budget.is_exhausted() {
        return None;
    }
    Some(explanation)
}

fn build_explanation(
    run: &Run,
    budget: &StepBudget,
    account: fn(&ChainBuilder) -> Account,
) -> Explanation {
    let diagnosis = diagnose_within(&run.resolved, &run.trace, budget);
    // A leader should work continuously, so its downtime always matters. Other clients expect to
    // wait, and what a job misses is a violation of its own.
    let reports_downtime = match run.workload() {
        WorkloadKind::Update => diagnosis.class == OutcomeClass::Safe,
        WorkloadKind::Cron => false,
        WorkloadKind::Leader => !run.trace.outcome.is_stuck(),
    };
    let downtime = if reports_downtime { Downtime::of(run) } else { None };

    let builder = ChainBuilder::new(run, &diagnosis, downtime.as_ref(), budget);
    let Account { mut episodes, headline, harmless } = account(&builder);
    let mut notes = notes::collect(&builder, &episodes, &headline, harmless);
    // These read all notes, so that dropping one changes neither.
    let tone = Tone::of(run, &episodes, &notes);
    let has_fencing_gap = notes.iter().any(|note| matches!(note, Note::FencingGap));

    let mut stated = headline.topics(downtime.as_ref().and_then(|downtime| downtime.last_tenure));

    // A late write that does no damage is reported as luck, and not as a violation.
    if !diagnosis.class.is_violation()
        || ending::unguarded_write(run).is_some_and(|write| write.is_late)
    {
        stated.push(Topic::Violation(Property::LateWrite));
    }
    topic::remove_repeats(stated, &mut episodes, &mut notes);
    notes::limit(&mut notes);
    Explanation { diagnosis, headline, tone, episodes, notes, has_fencing_gap }
}
