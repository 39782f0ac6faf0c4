//! The report's headline, its questions, and the caption of its timelines.

use locksim_model::{ClientId, Duration, FaultKind, JobTrigger, OutageMode, Setup};
use locksim_params::schema::name;
use locksim_view::Resource;
use locksim_view::text::format_approx;
use serde::{Deserialize, Serialize};

use super::Headline;
use super::conflict::describe_conflict;
use super::findings::FindingText;
use super::recommendations::setting_name;
use crate::adviser::{Advice, FindingId, Question, Severity};
use crate::query::{CheckQuery, RequirementKey, Setting};

/// A request for a value on which the answer depends.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct QuestionText {
    /// The URL parameter that answers the question.
    pub key: String,
    /// The question.
    pub text: String,
}

impl QuestionText {
    pub(super) fn of(question: Question, query: &CheckQuery) -> QuestionText {
        let text = match question {
            Question::Requirement(RequirementKey::Outage) => {
                "How long can the lock service be unavailable?".into()
            }
            Question::Requirement(_) => "How long does your work take at most?".into(),
            Question::Setting(key) => match key.name {
                name::EVERY => "How often is the job due?".into(),
                name::SCHEDULE => "How is the job scheduled?".into(),
                name::WORKLOAD => "What is the lock used for?".into(),
                name::RENEW => "Is the lock renewed throughout the work?".into(),
                name::ABORT => "When does a disconnected holder stop its work?".into(),
                _ => format!(
                    "What is the value of {}?",
                    setting_name(&Setting::of(key, &query.lock))
                ),
            },
        };
        QuestionText { key: question.key().into(), text }
    }
}

/// Returns the headline: the conflict or the worst error, or else the first question, or else the
/// worst warning.
pub fn headline(advice: &Advice, findings: &[FindingText], questions: &[QuestionText]) -> Headline {
    let new = |title, explanation: &str| Headline {
        title,
        explanation: explanation.into(),
        finding: None,
    };
    let about = |finding: &FindingText, title, explanation: &str| Headline {
        finding: Some(finding.id.clone()),
        ..new(title, explanation)
    };
    if let Some(conflict) = &advice.conflict {
        return describe_conflict(conflict, &advice.current);
    }
    let query = &advice.current.query;
    let has_requirements = RequirementKey::ALL.iter().any(|it| query.required_value(*it).is_some());
    // A requirement can be missed without an error if the user has allowed that finding.
    let is_missed = advice.current.measurements.iter().any(|(_, it)| it.fails());
    match (findings.first(), questions.first()) {
        (Some(it), _) if it.severity == Severity::Error => about(it, it.title(), &it.explanation),
        (_, Some(it)) => new(it.text.clone(), "The answer depends on it, and we do not guess."),
        (Some(it), None) => {
            let verdict = if has_requirements && !is_missed {
                "Your settings meet your requirements"
            } else {
                "No errors"
            };
            let is_kept = advice.changes().iter().all(Setting::is_storage_check)
                && advice.current.finding(FindingId::LockNotNeeded).is_none();
            let kept =
                if is_kept { " We propose no change to your lock’s settings." } else { "" };
            about(it, format!("{verdict}, but {}.", it.summary), &(it.explanation.clone() + kept))
        }
        (None, None) if is_missed => {
            new("You have allowed all findings.".into(), "The table shows the limits.")
        }
        (None, None) if has_requirements => {
            new("Your settings meet your requirements.".into(), "The table shows their limits.")
        }
        (None, None) => new(
            "We found nothing wrong with these settings.".into(),
            "The table shows their limits. State your requirements to check them.",
        ),
    }
}

/// Returns the caption for the report's timelines.
pub fn caption(query: &CheckQuery, setup: &Setup) -> String {
    let fault = setup.faults.first().map(|fault| {
        let (client, duration) =
            (fault.target.client().unwrap_or(ClientId::A), format_approx(fault.duration()));
        match fault.kind {
            FaultKind::Pause => format!("Client {client} pauses for {duration}."),
            FaultKind::Crash => format!("Client {client} crashes while holding the lock."),
            FaultKind::Partition => {
                format!("Client {client} is partitioned from the lock service.")
            }
            FaultKind::Delay => format!("Client {client}’s request is delayed by {duration}."),
            FaultKind::Failover => "The lock service fails over.".into(),
            FaultKind::Restart => "A lock server restarts.".into(),
            kind if OutageMode::from_kind(kind).is_some() => {
                format!("The lock service is unavailable for {duration}.")
            }
            _ => "A single fault occurs.".into(),
        }
    });
    let skew = setup.last_start().since(setup.first_start());
    let timer = (setup.workload.kind().is_scheduled() && skew >= Duration::from_secs(1))
        .then(|| format!("Client B’s timer fires {} after A’s.", format_approx(skew)));
    let events: Vec<String> = timer.into_iter().chain(fault).collect();
    let events = if events.is_empty() { "Nothing fails.".into() } else { events.join(" ") };
    let has_invoices =
        query.drawn_resource() == Resource::Effect && !setup.workload.kind().is_leader();
    let invoices = if has_invoices { " Each payment shows its invoice number." } else { "" };
    let end = match setup.workload.trigger() {
        Some(JobTrigger::Cron | JobTrigger::FixedRate) => {
            " Each timeline ends once the pattern repeats."
        }
        Some(JobTrigger::FixedDelay) => {
            " Each client waits for one period after its own run, so the timers drift."
        }
        None => "",
    };
    format!("Clients A and B are two of your processes. {events}{invoices}{end}")
}
