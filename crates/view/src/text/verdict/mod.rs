//! The verdict, which explains the outcome of a run.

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

use super::library::child_process_caveat;
use super::names::{format_exact, join_clients, nowrap_duration};
use super::phrases::{
    format_approx, format_duration, join_possessives, spell_number, threshold_below,
};

/// A short explanation of the outcome of a run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Verdict {
    /// The outcome, as a headline.
    pub title: String,
    /// The explanation of the outcome, which mentions every cause.
    pub reason: String,
    /// The faults and settings that caused the outcome, written as they would be in a URL.
    pub causes: Vec<String>,
    /// Whether the run failed: a write was lost, an email was duplicated, or work was not done.
    pub is_failure: bool,
}

/// Builds the verdict for a run from its explanation.
pub fn verdict(run: &Run, explanation: &Explanation) -> Verdict {
    let Explanation { diagnosis, conclusion, other_violations, downtime, concurrent_work } =
        explanation;
    let (VerdictText { title, mut reason }, worst) = match conclusion {
        Conclusion::Violation { report, conditions } => (
            violation_verdict(run, explanation, report, conditions.as_ref()),
            Some(&report.finding),
        ),
        Conclusion::Unknown => {
            (VerdictText::new("The outcome is unknown.", "Nothing has been lost so far."), None)
        }
        Conclusion::Safe(outcome) => {
            (safe_outcome::verdict_text(run, *outcome, downtime.as_ref()), None)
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
        } else {
            continue;
        }
        reason += &match other.evidence {
            Evidence::Stuck(Some(it @ StuckReason::NoCandidates)) => {
                violations::describe_stuck_lock(it)
            }
            _ => violations::describe_stale_holder(run, &other.evidence),
        };
    }
    if let Some(overlap) = concurrent_work {
        reason += &format!(
            " {} worked at the same time for {}.",
            clients_subject(&overlap.clients),
            format_approx(overlap.span.duration())
        );
    }
    let is_outranked =
        worst.is_some_and(|it| ![Property::Stepdown, Property::MissedJob].contains(&it.property));
    if let Some(downtime) = downtime.as_ref().filter(|_| is_outranked) {
        let details =
            downtime::explain_downtime(downtime, run.setup(), &mentioned_causes(explanation));
        if run.workload().is_leader() {
            reason +=
                &format!(" There was no leader for {}.{details}", format_approx(downtime.duration));
        } else if !details.is_empty() {
            reason +=
                &format!(" No work was done for {}.{details}", format_approx(downtime.duration));
        }
    }
    if run.trace.outcome.ending == RunEndReason::Truncated {
        reason += &format!(
            " The run was truncated after {}.",
            format_duration(run.trace.end.since(Time::ZERO))
        );
    }
    let has_halted_holder = run
        .attempts()
        .any(|it| it.acquired_at.is_some() && (it.crashed_at.is_some() || !it.pauses.is_empty()));
    if let Some(caveat) = child_process_caveat(run.params()).filter(|_| has_halted_holder) {
        reason += &format!(" {caveat} That case is not simulated.");
    }
    let causes =
        diagnosis.causes().iter().map(|cause| cause.to_query_text(&run.resolved)).collect();
    Verdict { title, reason, causes, is_failure: diagnosis.class.is_violation() }
}

/// Returns the verdict for the client view, which shows only what client A knows.
pub fn client_view_verdict(run: &Run) -> Verdict {
    let has_stopped = run
        .attempts()
        .any(|it| it.aborted.is_some() || it.crashed_at.or(it.shut_down_at).is_some());
    let title = match run.last_write_reply() {
        Some((_, true)) if !has_stopped => "To A, everything looks fine.",
        Some((_, false)) => "A’s write is rejected.",
        Some((_, true)) | None => "This is all A knows.",
    };
    let reason = "Client A sees only its own actions and the replies it receives.".into();
    Verdict { title: title.into(), reason, causes: Vec::new(), is_failure: false }
}

/// Returns the causes that the violation descriptions already mention.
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

/// Describes the most severe violation of a run and any downtime associated with it.
fn violation_verdict(
    run: &Run,
    explanation: &Explanation,
    report: &ViolationReport,
    conditions: Option<&Attribution>,
) -> VerdictText {
    let also = conditions.map(|it| format!(" Also, {}.", describe_causes(it, &run.resolved)));
    let (title, reason) = (
        violations::title(run, report) + ".",
        violations::reason(run, report) + &also.unwrap_or_default(),
    );
    let Some(downtime) = &explanation.downtime else {
        return VerdictText::new(title, reason + violations::describe_stepdown_tradeoff(report));
    };
    let mentioned = mentioned_causes(explanation);
    let (duration, details) = (
        format_approx(downtime.duration),
        downtime::explain_downtime(downtime, run.setup(), &mentioned),
    );
    // The minimal cause of a violation is not necessarily the cause of the longest downtime.
    let downtime_faults = downtime::describe_unmentioned_faults(downtime, run.setup(), &mentioned);
    match report.finding.property {
        // The text for missed jobs already says how long they were blocked, and by whose lock.
        Property::MissedJob => {
            let delays = downtime::describe_protocol_delays(
                &Downtime { awaited_lock_end: None, ..downtime.clone() },
                run.setup(),
                &mentioned,
            );
            VerdictText::new(
                title,
                downtime_faults.map(|it| it + ". ").unwrap_or_default() + &reason + &delays,
            )
        }
        // The time without a leader matters more than the step-down that caused it, so put that
        // time in the title.
        Property::Stepdown if downtime.is_mostly_explained && downtime_faults.is_none() => {
            VerdictText::new(
                format!("No leader for {duration}."),
                format!("{reason} {title}{details}"),
            )
        }
        Property::Stepdown => VerdictText::new(
            title,
            format!(
                "{reason}{} There was no leader for {duration}.{details}",
                violations::describe_stepdown_tradeoff(report)
            ),
        ),
        // `verdict` appends the downtime after it has described all violations.
        _ => VerdictText::new(title, reason),
    }
}

/// Returns a verdict that says how long client A can safely pause. `duration` is the shortest pause
/// that loses data.
pub fn loss_threshold_verdict(duration: Duration, verdict: &Verdict) -> Verdict {
    Verdict {
        title: format!("Less than {}.", nowrap_duration(&format_exact(threshold_below(duration)))),
        reason:
            "This applies to a pause that starts at this point. At a different time, a shorter \
                 pause may be enough to lose data."
                .into(),
        ..verdict.clone()
    }
}

/// The title and reason of a verdict, before any less severe violations are appended.
struct VerdictText {
    title: String,
    reason: String,
}

impl VerdictText {
    fn new(title: impl Into<String>, reason: impl Into<String>) -> VerdictText {
        VerdictText { title: title.into(), reason: reason.into() }
    }
}

/// Returns "Client A" or "Clients A and B", for the start of a sentence.
fn clients_subject(clients: &[ClientId]) -> String {
    let noun = if clients.len() > 1 { "Clients" } else { "Client" };
    format!("{noun} {}", join_clients(clients))
}

/// Returns "A’s write is" or "A’s and B’s writes are", for the start of a sentence. The verb is
/// `singular` or `plural`, whichever agrees with the subject.
fn writes_subject(clients: &[ClientId], singular: &str, plural: &str) -> String {
    match clients.len() {
        0 | 1 => format!("{} write {singular}", join_possessives(clients)),
        2 => format!("{} writes {plural}", join_possessives(clients)),
        count => format!("Writes from {} clients {plural}", spell_number(count)),
    }
}

/// Returns whether a violation of `property` follows so obviously from the rest of the verdict that
/// it need not be mentioned. For example, overlapping work implies overlapping leases.
fn is_implied(property: Property, diagnosis: &Diagnosis) -> bool {
    let has = |other| diagnosis.findings.iter().any(|it| it.property == other);
    property == Property::LateWrite && !diagnosis.class.is_violation()
        || property == Property::LeaseOverlap && has(Property::WorkOverlap)
}
