//! The words on the button below the verdict.

use locksim_model::StorageCheckKind;
use locksim_params::{Key, Params, Resolved, schema};
use locksim_view::text::{
    format_duration, join_with_and, policy_name, scenario_clause, workload_name,
};
use serde::{Deserialize, Serialize};

use super::{Benefit, ChangedKeys, NextStep, RemedyKind, Variation};
use crate::text::{describe_change, duration_name};

/// The words on the button for a next step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ButtonLabel {
    /// The result, or the question.
    pub title: String,
    /// By what means. It may be empty.
    pub subtitle: String,
}

impl ButtonLabel {
    /// One with these words.
    pub fn new(says: &str, how: &str) -> ButtonLabel {
        ButtonLabel { title: says.into(), subtitle: how.into() }
    }
}

/// Words a next step.
pub fn button_label(step: &NextStep) -> ButtonLabel {
    match step {
        NextStep::NewRun(it, run) => variation_label(*it, run),
        NextStep::Remedy(it, how, run) => {
            ButtonLabel { title: describe_benefit(*it), subtitle: describe_remedy(*how, run) }
        }
        NextStep::ExtendFault => ButtonLabel::new("How long may A freeze?", ""),
    }
}

fn variation_label(variation: Variation, run: &Resolved) -> ButtonLabel {
    let params = run.params();
    let button = ButtonLabel::new;
    let after = format!("after {}", format_duration(params.pause));
    match variation {
        Variation::FirstRun => button("Begin again", "with etcd, A freezes"),
        Variation::NextScenario => button(
            &format!("What if {}?", scenario_clause(params.scenario, run)),
            &workload_name(params.workload).to_ascii_lowercase(),
        ),

        Variation::ResumeInFencingGap => button("What if A is only a little late?", &after),
        Variation::SwitchToEtcd => button("And with etcd?", "it remembers the lock"),
        Variation::RevokeSession => button("What if A’s session is ended?", "A is not told"),

        Variation::PauseInsteadOfCrash => button("What if A comes back?", ""),
        Variation::DefaultPause => button("What if A freezes?", ""),
    }
}

fn describe_benefit(benefit: Benefit) -> String {
    match benefit {
        Benefit::CommitFirst => "Commit first",
        Benefit::SingleHolder => "Let only one in",
        Benefit::NoOverlappingWork => "Let only one work",
        Benefit::NoDuplicates => "Send it once",
        Benefit::RestoreProgress => "Get the work going",
        Benefit::FewerMissedJobs => "Miss fewer jobs",
        Benefit::TolerateOutage => "Ride out this outage",
        Benefit::KeepLeadership => "Keep leading",
        Benefit::FasterFailover => "Wait less",
        Benefit::CloseFencingGap => "Close this gap",
        Benefit::PreventLostUpdate(Some(client)) => return format!("Save {client}’s data"),
        Benefit::PreventLostUpdate(None) => "Save their data",
        Benefit::NoSilentLoss => "Lose no data silently",
    }
    .into()
}

fn describe_remedy(means: RemedyKind, run: &Resolved) -> String {
    let params = run.params();
    match means {
        RemedyKind::StorageCheck(StorageCheckKind::Fencing) => "turn on fencing tokens".into(),
        RemedyKind::StorageCheck(StorageCheckKind::IdempotencyKey) => {
            "use an idempotency key".into()
        }
        // A lock with a lease is a row, which the program has to check by itself.
        RemedyKind::StorageCheck(StorageCheckKind::Transaction)
            if run.setup().profile().has_lease() =>
        {
            "check the lock at commit, and replicate synchronously".into()
        }
        RemedyKind::StorageCheck(StorageCheckKind::Transaction) => {
            "write in the lock’s transaction".into()
        }
        RemedyKind::StorageCheck(policy) => format!("check {}", policy_name(policy)),
        RemedyKind::FenceReads { was_fenced: true } => "send the token with reads too".into(),
        RemedyKind::FenceReads { was_fenced: false } => {
            "send a fencing token with writes and reads".into()
        }
        RemedyKind::Settings(changed) => describe_settings(changed, params),
        RemedyKind::ReleaseAfterCommit => describe_change(&schema::UNLOCK, params),
        RemedyKind::ReleaseAtShutdown => "release the lock at shutdown".into(),
        RemedyKind::Renewal => describe_change(&schema::RENEW, params),
        RemedyKind::AbortOnLeaseLoss => describe_change(&schema::ABORT, params),
        RemedyKind::NoRenewal => "do not renew, so that the lease limits the work".into(),
        RemedyKind::Retry => "let clients begin again".into(),
        RemedyKind::LongerPeriod => format!("run it only every {}", format_duration(params.every)),
        RemedyKind::HealthCheck(client, after) => {
            format!("let a health check kill {client} after {}", format_duration(after))
        }
    }
}

/// The new lengths in one clause, and each other change in a clause of its own.
fn describe_settings(changed: ChangedKeys, params: &Params) -> String {
    let length = |key: &Key| {
        Some(format!(
            "a {} of {}",
            duration_name(key)?,
            format_duration(params.get(key).duration()?)
        ))
    };
    let lengths: Vec<String> = changed.keys().filter_map(length).collect();
    let lengths = (!lengths.is_empty()).then(|| format!("use {}", join_with_and(&lengths)));
    let others =
        changed.keys().filter(|key| length(key).is_none()).map(|key| describe_change(key, params));
    lengths.into_iter().chain(others).collect::<Vec<String>>().join("; ")
}
