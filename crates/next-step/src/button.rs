//! The label of the next-step button below the verdict.

use locksim_model::StorageCheckKind;
use locksim_params::{CONNECTION_KEYS, Key, Params, Resolved, schema};
use locksim_view::text::{
    format_duration, join_with_and, scenario_clause, storage_check_name, workload_name,
};
use serde::{Deserialize, Serialize};

use super::{Benefit, NextStep, RemedyKind, Variation};
use locksim_check::query::KeySet;
use locksim_check::text::{describe_change, duration_name};

/// The label of the next-step button.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ButtonLabel {
    /// The main text: either the expected result or a question.
    pub title: String,
    /// The change that the step makes. May be empty.
    pub subtitle: String,
}

impl ButtonLabel {
    /// Creates a label from a title and a subtitle.
    pub fn new(title: &str, subtitle: &str) -> ButtonLabel {
        ButtonLabel { title: title.into(), subtitle: subtitle.into() }
    }

    /// Returns the sentence that tells a listener that the main button now has this label.
    pub fn announcement(&self) -> String {
        let label = match self.subtitle.as_str() {
            "" => self.title.clone(),
            subtitle => format!("{} ({subtitle})", self.title),
        };
        format!("Main button: {label}")
    }
}

/// Returns the button label for `step`.
pub fn button_label(step: &NextStep) -> ButtonLabel {
    match step {
        NextStep::NewRun(variation, run) => variation_label(*variation, run),
        NextStep::Remedy(benefit, kind, run) => {
            ButtonLabel { title: describe_benefit(*benefit), subtitle: describe_remedy(*kind, run) }
        }
        NextStep::ExtendFault => ButtonLabel::new("How long can A pause?", ""),
        NextStep::Lesson => ButtonLabel::new("Take the lesson", "leases, fencing and failover"),
    }
}

fn variation_label(variation: Variation, run: &Resolved) -> ButtonLabel {
    let params = run.params();
    let button = ButtonLabel::new;
    let after = format!("after {}", format_duration(params.pause));
    match variation {
        Variation::Retry => button("Let A try again", "its line is still missing"),
        Variation::RedlockClockJump => {
            button("What if a clock jumps?", "on Redlock, which has no tokens")
        }
        Variation::NextScenario => button(
            &format!("What if {}?", scenario_clause(params.scenario, run)),
            &workload_name(params.workload).to_ascii_lowercase(),
        ),
        Variation::ResumeInFencingGap => button("What if A resumes before B writes?", &after),
        Variation::SwitchToEtcd => button("What about etcd?", "it persists the lock"),
        Variation::RevokeSession => button("What if A’s session is revoked?", "A is not notified"),
        Variation::RestartAfterCrash => {
            button("What if A comes back?", "it restarts as a new process")
        }
        Variation::DefaultPause => button("What if A pauses?", ""),
    }
}

fn describe_benefit(benefit: Benefit) -> String {
    match benefit {
        Benefit::CommitFirst => "Commit first",
        Benefit::SingleHolder => "Allow only one holder",
        Benefit::NoOverlappingWork => "Prevent the overlap",
        Benefit::NoDuplicates => "Send it once",
        Benefit::RestoreProgress => "Unblock the work",
        Benefit::FewerMissedJobs => "Miss fewer jobs",
        Benefit::TolerateOutage => "Ride out this outage",
        Benefit::KeepLeadership => "Keep the leader",
        Benefit::FasterFailover => "Fail over faster",
        Benefit::PreventLostUpdate(Some(client)) => return format!("Protect {client}’s write"),
        Benefit::PreventLostUpdate(None) => "Protect their writes",
        Benefit::NoSilentLoss => "Prevent silent data loss",
    }
    .into()
}

fn describe_remedy(kind: RemedyKind, run: &Resolved) -> String {
    let params = run.params();
    match kind {
        RemedyKind::StorageCheck(StorageCheckKind::Fencing) => "turn on fencing tokens".into(),
        RemedyKind::StorageCheck(StorageCheckKind::IdempotencyKey) => {
            "use an idempotency key".into()
        }
        // If a database lock has a lease, it is just a row in a table, so the application must
        // check it explicitly.
        RemedyKind::StorageCheck(StorageCheckKind::Transaction)
            if run.setup().profile().has_lease() =>
        {
            "check the lock at commit and replicate synchronously".into()
        }
        RemedyKind::StorageCheck(StorageCheckKind::Transaction) => {
            "write in the lock’s transaction".into()
        }
        RemedyKind::StorageCheck(StorageCheckKind::Conditional) => "use compare-and-set".into(),
        RemedyKind::StorageCheck(policy) => format!("check {}", storage_check_name(policy)),
        RemedyKind::FenceReads { was_fenced: true } => "send the token with reads too".into(),
        RemedyKind::FenceReads { was_fenced: false } => {
            "send a fencing token with writes and reads".into()
        }
        RemedyKind::Settings(changed) => describe_settings(changed, params),
        RemedyKind::ReleaseAfterCommit => describe_change(&schema::UNLOCK, params),
        RemedyKind::ReleaseAtShutdown => "release the lock at shutdown".into(),
        RemedyKind::Renewal => describe_change(&schema::RENEW, params),
        RemedyKind::AbortOnLeaseLoss => describe_change(&schema::ABORT, params),
        RemedyKind::NoRenewal => "turn off renewal so that the lease expires".into(),
        RemedyKind::Retry => "let clients retry".into(),
        RemedyKind::LongerPeriod => format!("run it only every {}", format_duration(params.every)),
        RemedyKind::HealthCheck(client, after) => {
            format!("let a health check kill {client} after {}", format_duration(after))
        }
    }
}

/// Describes the changed settings. Durations are combined into one phrase, such as "use a lease of
/// 30 s and a minimum hold of 5 s", and other changes follow after semicolons.
fn describe_settings(changed: KeySet, params: &Params) -> String {
    let describe_duration = |key: &Key| {
        Some(format!(
            "a {} of {}",
            duration_name(key, params.service)?,
            format_duration(params.get(key).duration()?)
        ))
    };
    // The values of a connection would not fit on the button.
    let (connection, others): (Vec<&Key>, Vec<&Key>) =
        changed.keys().partition(|key| CONNECTION_KEYS.contains(key));
    let durations: Vec<String> = others.iter().copied().filter_map(describe_duration).collect();

    let mut phrases = Vec::new();
    if !durations.is_empty() {
        phrases.push(format!("use {}", join_with_and(&durations)));
    }
    for key in others {
        if describe_duration(key).is_none() {
            phrases.push(describe_change(key, params));
        }
    }
    if !connection.is_empty() {
        phrases.push("tune the client’s timeouts and retries".into());
    }
    phrases.join("; ")
}
