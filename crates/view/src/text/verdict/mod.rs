//! The explanation of a run in words.

mod causes;
mod downtime;
mod safe_outcome;
mod violations;

use causes::describe_causes;
use locksim_analysis::Run;
use locksim_analysis::diagnosis::{Cause, Diagnosis};
use locksim_analysis::explanation::{
    Attribution, Conclusion, Downtime, Evidence, Explanation, StuckReason, ViolationReport,
};
use locksim_model::{ClientId, Duration, Property, RunEndReason, Time};
use serde::{Deserialize, Serialize};

use super::phrases::{format_approx, format_duration, join_possessives, spell_number};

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
    pub is_failure: bool,
}

/// Words the explanation of a run.
pub fn verdict(run: &Run, explanation: &Explanation) -> Verdict {
    let Explanation { diagnosis, conclusion, other_violations, downtime } = explanation;
    let (VerdictText { title, mut reason }, worst) = match conclusion {
        Conclusion::Violation { report, conditions } => (
            violation_verdict(run, explanation, report, conditions.as_ref()),
            Some(&report.finding),
        ),
        Conclusion::Unknown => {
            (VerdictText::new("The end is not known.", "Nothing is lost so far."), None)
        }
        Conclusion::Safe(harmless) => {
            (safe_outcome::verdict_text(run, *harmless, downtime.as_ref()), None)
        }
    };
    for other @ ViolationReport { finding, attribution, .. } in other_violations {
        let title = violations::title(run, other);
        if worst.is_none_or(|worst| worst.causes != finding.causes) {
            reason += &format!(" {title}: {}.", describe_causes(attribution, &run.resolved));
            let stays_in_pool = matches!(
                other.evidence,
                Evidence::Stuck(Some(StuckReason::HeldByPool))
                    | Evidence::MissedJob { stays_in_pool: true, .. }
            );
            if stays_in_pool && run.workload().is_scheduled() {
                reason += &violations::describe_stuck_lock(StuckReason::HeldByPool);
            }
        } else if !is_implied(finding.property, diagnosis) {
            reason += &format!(" {title}.");
        }
    }
    let is_outranked =
        worst.is_some_and(|it| ![Property::Stepdown, Property::MissedJob].contains(&it.property));
    if let Some(downtime) = downtime.as_ref().filter(|_| is_outranked) {
        let why = downtime::explain_downtime(downtime, run.setup(), &mentioned_causes(explanation));
        if run.workload().is_leader() {
            reason += &format!(" Nobody led for {}.{why}", format_approx(downtime.duration));
        } else if !why.is_empty() {
            reason += &format!(" Nobody worked for {}.{why}", format_approx(downtime.duration));
        }
    }
    if run.trace.outcome.ending == RunEndReason::Truncated {
        reason += &format!(
            " The run is cut short after {}.",
            format_duration(run.trace.end.since(Time::ZERO))
        );
    }
    let causes =
        diagnosis.causes().iter().map(|cause| cause.to_query_text(&run.resolved)).collect();
    Verdict { title, reason, causes, is_failure: diagnosis.class.is_violation() }
}

/// What stands in the place of the verdict while a run shows only what A knows.
pub fn client_view_verdict(run: &Run) -> Verdict {
    let has_stopped = run
        .attempts()
        .any(|it| it.aborted.is_some() || it.crashed_at.or(it.shut_down_at).is_some());
    let title = match run.last_write_reply() {
        Some((_, true)) if !has_stopped => "For A, all went well.",
        Some((_, false)) => "A hears that it is refused.",
        Some((_, true)) | None => "This is all that A knows.",
    };
    let reason = "A knows only its own steps, and the answers that it gets.".into();
    Verdict { title: title.into(), reason, causes: Vec::new(), is_failure: false }
}

/// The causes that the words about the harms have named.
fn mentioned_causes(explanation: &Explanation) -> Vec<Cause> {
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
fn violation_verdict(
    run: &Run,
    explanation: &Explanation,
    case: &ViolationReport,
    conditions: Option<&Attribution>,
) -> VerdictText {
    let also = conditions.map(|it| format!(" Also, {}.", describe_causes(it, &run.resolved)));
    let (title, reason) = (
        violations::title(run, case) + ".",
        violations::reason(run, case) + &also.unwrap_or_default(),
    );
    let Some(downtime) = &explanation.downtime else {
        return VerdictText::new(title, reason + violations::describe_stepdown_tradeoff(case));
    };
    let told = mentioned_causes(explanation);
    let (length, why) = (
        format_approx(downtime.duration),
        downtime::explain_downtime(downtime, run.setup(), &told),
    );
    // The smallest cause of a harm need not be that of its longest gap.
    let own_faults = downtime::describe_unmentioned_faults(downtime, run.setup(), &told);
    match case.finding.property {
        // The words about missed jobs have the length, and the lock that stood in their way.
        Property::MissedJob => {
            let rules = downtime::describe_protocol_delays(
                &Downtime { awaited_lock_end: None, ..downtime.clone() },
                run.setup(),
                &told,
            );
            VerdictText::new(
                title,
                own_faults.map(|it| it + ". ").unwrap_or_default() + &reason + &rules,
            )
        }
        // The wait has cost more than the leader's decision.
        Property::Stepdown if downtime.is_mostly_explained && own_faults.is_none() => {
            VerdictText::new(format!("No leader for {length}."), format!("{reason} {title}{why}"))
        }
        Property::Stepdown => VerdictText::new(
            title,
            format!(
                "{reason}{} Nobody led for {length}.{why}",
                violations::describe_stepdown_tradeoff(case)
            ),
        ),
        // The verdict comes to the wait after all harms.
        _ => VerdictText::new(title, reason),
    }
}

/// The answer to the question how long A's fault may last, if this length is the first that loses
/// data. It takes the place of a verdict.
pub fn loss_threshold_verdict(length: Duration, verdict: &Verdict) -> Verdict {
    Verdict {
        title: format!("Less than {}.", format_duration(length.round_up(Duration::from_millis(100)))),
        reason: "That holds for a freeze at this moment. At another moment, a shorter one can be enough.".into(),
        ..verdict.clone()
    }
}

/// The main part of a verdict.
struct VerdictText {
    title: String,
    reason: String,
}

impl VerdictText {
    fn new(title: impl Into<String>, reason: impl Into<String>) -> VerdictText {
        VerdictText { title: title.into(), reason: reason.into() }
    }
}

/// "A’s data", at the beginning of a sentence.
fn data_subject(clients: &[ClientId]) -> String {
    match clients.len() {
        0..=2 => format!("{} data", join_possessives(clients)),
        many => format!("The data of {} clients", spell_number(many)),
    }
}

/// Whether a harm with the same causes as the worst one goes without saying.
fn is_implied(harm: Property, diagnosis: &Diagnosis) -> bool {
    let has = |other| diagnosis.findings.iter().any(|it| it.property == other);
    harm == Property::LateWrite && !diagnosis.class.is_violation()
        || harm == Property::LeaseOverlap && has(Property::WorkOverlap)
}
