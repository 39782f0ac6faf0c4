//! The explanation of a run in words.

mod causes;
mod downtime;
mod harmless;
mod harms;

use causes::clauses;
use locksim_analysis::Run;
use locksim_analysis::diagnosis::{Cause, Diagnosis};
use locksim_analysis::explanation::{
    Account, Blame, Case, Downtime, Evidence, Explanation, Stranded,
};
use locksim_model::{ClientId, Duration, Ending, Property, Time};
use serde::{Deserialize, Serialize};

use super::phrases::{about, number, owners, seconds};

/// The end of a run in a few sentences.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Verdict {
    /// What became of the data.
    pub title: String,
    /// Why. It names every cause.
    pub reason: String,
    /// The causes as a link writes them.
    pub causes: Vec<String>,
    /// Whether real harm was done: lost data, a duplicate, or work that did not get done.
    pub is_bad: bool,
}

/// Words the explanation of a run.
pub fn verdict(run: &Run, explanation: &Explanation) -> Verdict {
    let Explanation { diagnosis, main, others, downtime } = explanation;
    let (Finale { title, mut reason }, worst) = match main {
        Account::Harm { case, conditions } => {
            (harm(run, explanation, case, conditions.as_ref()), Some(&case.finding))
        }
        Account::Unknown => (Finale::new("The end is not known.", "Nothing is lost so far."), None),
        Account::Harmless(harmless) => (harmless::finale(run, *harmless, downtime.as_ref()), None),
    };
    for other @ Case { finding, blame, .. } in others {
        let title = harms::title(run, other);
        if worst.is_none_or(|worst| worst.causes != finding.causes) {
            reason += &format!(" {title}: {}.", clauses(blame, &run.resolved));
            let stays_in_pool = matches!(
                other.evidence,
                Evidence::Stuck(Some(Stranded::InPool))
                    | Evidence::Missed { stays_in_pool: true, .. }
            );
            if stays_in_pool && run.workload().is_scheduled() {
                reason += &harms::stranded(Stranded::InPool);
            }
        } else if !is_implied(finding.harm, diagnosis) {
            reason += &format!(" {title}.");
        }
    }
    let is_outranked =
        worst.is_some_and(|it| ![Property::Stepdown, Property::MissedJob].contains(&it.harm));
    if let Some(downtime) = downtime.as_ref().filter(|_| is_outranked) {
        let why = downtime::reasons(downtime, run.setup(), &told(explanation));
        if run.workload().is_leader() {
            reason += &format!(" Nobody led for {}.{why}", about(downtime.length));
        } else if !why.is_empty() {
            reason += &format!(" Nobody worked for {}.{why}", about(downtime.length));
        }
    }
    if run.trace.outcome.ending == Ending::CutShort {
        reason +=
            &format!(" The run is cut short after {}.", seconds(run.trace.end.since(Time::ZERO)));
    }
    let causes = diagnosis.causes().iter().map(|cause| cause.print(&run.resolved)).collect();
    Verdict { title, reason, causes, is_bad: diagnosis.class.is_harmful() }
}

/// What stands in the place of the verdict while a run shows only what A knows.
pub fn veiled_verdict(run: &Run) -> Verdict {
    let has_stopped =
        run.tries().any(|it| it.gave_up.is_some() || it.crashed.or(it.stopped).is_some());
    let title = match run.last_answer() {
        Some((_, true)) if !has_stopped => "For A, all went well.",
        Some((_, false)) => "A hears that it is refused.",
        Some((_, true)) | None => "This is all that A knows.",
    };
    let reason = "A knows only its own steps, and the answers that it gets.".into();
    Verdict { title: title.into(), reason, causes: Vec::new(), is_bad: false }
}

/// The causes that the words about the harms have named.
fn told(explanation: &Explanation) -> Vec<Cause> {
    let conditions =
        explanation.diagnosis.findings.first().into_iter().flat_map(|it| &it.conditions);
    explanation
        .diagnosis
        .causes()
        .into_iter()
        .chain(conditions.copied().filter(Cause::is_fault))
        .collect()
}

/// The worst harm of a run, and the time without work that came with it.
fn harm(run: &Run, explanation: &Explanation, case: &Case, conditions: Option<&Blame>) -> Finale {
    let also = conditions.map(|it| format!(" Also, {}.", clauses(it, &run.resolved)));
    let (title, reason) =
        (harms::title(run, case) + ".", harms::reason(run, case) + &also.unwrap_or_default());
    let Some(downtime) = &explanation.downtime else {
        return Finale::new(title, reason + harms::price(case));
    };
    let told = told(explanation);
    let (length, why) = (about(downtime.length), downtime::reasons(downtime, run.setup(), &told));
    // The smallest cause of a harm need not be that of its longest gap.
    let own_faults = downtime::untold_faults(downtime, run.setup(), &told);
    match case.finding.harm {
        // The words about missed jobs have the length, and the lock that stood in their way.
        Property::MissedJob => {
            let rules = downtime::rules(
                &Downtime { awaited: None, ..downtime.clone() },
                run.setup(),
                &told,
            );
            Finale::new(
                title,
                own_faults.map(|it| it + ". ").unwrap_or_default() + &reason + &rules,
            )
        }
        // The wait has cost more than the leader's decision.
        Property::Stepdown if downtime.is_mostly_holdups && own_faults.is_none() => {
            Finale::new(format!("No leader for {length}."), format!("{reason} {title}{why}"))
        }
        Property::Stepdown => Finale::new(
            title,
            format!("{reason}{} Nobody led for {length}.{why}", harms::price(case)),
        ),
        // The verdict comes to the wait after all harms.
        _ => Finale::new(title, reason),
    }
}

/// The answer to the question how long A's fault may last, if this length is the first that loses
/// data. It takes the place of a verdict.
pub fn shortest_loss(length: Duration, verdict: &Verdict) -> Verdict {
    Verdict {
        title: format!("Less than {}.", seconds(length.round_up(Duration::from_millis(100)))),
        reason: "That holds for a freeze at this moment. At another moment, a shorter one can be enough.".into(),
        ..verdict.clone()
    }
}

/// The main part of a verdict.
struct Finale {
    title: String,
    reason: String,
}

impl Finale {
    fn new(title: impl Into<String>, reason: impl Into<String>) -> Finale {
        Finale { title: title.into(), reason: reason.into() }
    }
}

/// "A’s data", at the beginning of a sentence.
fn data_of(clients: &[ClientId]) -> String {
    match clients.len() {
        0..=2 => format!("{} data", owners(clients)),
        many => format!("The data of {} clients", number(many)),
    }
}

/// Whether a harm with the same causes as the worst one goes without saying.
fn is_implied(harm: Property, diagnosis: &Diagnosis) -> bool {
    let has = |other| diagnosis.findings.iter().any(|it| it.harm == other);
    harm == Property::LateWrite && !diagnosis.class.is_harmful()
        || harm == Property::LeaseOverlap && has(Property::WorkOverlap)
}
