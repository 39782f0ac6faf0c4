//! The words on the button below the verdict.

use locksim_model::Policy;
use locksim_params::{Key, Params, Resolved, schema};
use locksim_view::text::{happens, list, policy_name, seconds, workload_name};
use serde::{Deserialize, Serialize};

use super::{Benefit, Changed, Means, NextStep, Variation};
use crate::text::{action, length_name};

/// The words on the button for a next step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Button {
    /// The result, or the question.
    pub says: String,
    /// By what means. It may be empty.
    pub how: String,
}

impl Button {
    /// One with these words.
    pub fn new(says: &str, how: &str) -> Button {
        Button { says: says.into(), how: how.into() }
    }
}

/// Words a next step.
pub fn button(step: &NextStep) -> Button {
    match step {
        NextStep::Begin(it, run) => variation(*it, run),
        NextStep::Remedy(it, how, run) => Button { says: benefit(*it), how: means(*how, run) },
        NextStep::Grow => Button::new("How long may A freeze?", ""),
    }
}

fn variation(variation: Variation, run: &Resolved) -> Button {
    let params = run.params();
    let button = Button::new;
    let after = format!("after {}", seconds(params.pause));
    match variation {
        Variation::FirstRun => button("Begin again", "with etcd, A freezes"),
        Variation::NextScenario => button(
            &format!("What if {}?", happens(params.scenario, run)),
            &workload_name(params.workload).to_ascii_lowercase(),
        ),

        Variation::WakesInGap => button("What if A is only a little late?", &after),
        Variation::Etcd => button("And with etcd?", "it remembers the lock"),
        Variation::Revoked => button("What if A’s session is ended?", "A is not told"),

        Variation::ComesBack => button("What if A comes back?", ""),
        Variation::Freezes => button("What if A freezes?", ""),
    }
}

fn benefit(benefit: Benefit) -> String {
    match benefit {
        Benefit::CommitFirst => "Commit first",
        Benefit::OneHolder => "Let only one in",
        Benefit::OneAtWork => "Let only one work",
        Benefit::SendOnce => "Send it once",
        Benefit::GetGoing => "Get the work going",
        Benefit::MissFewerJobs => "Miss fewer jobs",
        Benefit::RideOutOutage => "Ride out this outage",
        Benefit::KeepLeading => "Keep leading",
        Benefit::WaitLess => "Wait less",
        Benefit::CloseGap => "Close this gap",
        Benefit::SaveData(Some(client)) => return format!("Save {client}’s data"),
        Benefit::SaveData(None) => "Save their data",
        Benefit::NoSilentLoss => "Lose no data silently",
    }
    .into()
}

fn means(means: Means, run: &Resolved) -> String {
    let params = run.params();
    match means {
        Means::Check(Policy::Fencing) => "turn on fencing tokens".into(),
        Means::Check(Policy::Idempotent) => "use an idempotency key".into(),
        // A lock with a lease is a row, which the program has to check by itself.
        Means::Check(Policy::Transaction) if run.setup().profile().has_lease() => {
            "check the lock at commit, and replicate synchronously".into()
        }
        Means::Check(Policy::Transaction) => "write in the lock’s transaction".into(),
        Means::Check(policy) => format!("check {}", policy_name(policy)),
        Means::FenceReads { was_fenced: true } => "send the token with reads too".into(),
        Means::FenceReads { was_fenced: false } => {
            "send a fencing token with writes and reads".into()
        }
        Means::Settings(changed) => settings(changed, params),
        Means::ReleaseAfterCommit => action(&schema::UNLOCK, params),
        Means::ReleaseAtShutdown => "release the lock at shutdown".into(),
        Means::Renewal => action(&schema::RENEW, params),
        Means::StopInTime => action(&schema::OBEY, params),
        Means::NoRenewal => "do not renew, so that the lease limits the work".into(),
        Means::Retry => "let clients begin again".into(),
        Means::Period => format!("run it only every {}", seconds(params.every)),
        Means::HealthCheck(client, after) => {
            format!("let a health check kill {client} after {}", seconds(after))
        }
    }
}

/// The new lengths in one clause, and each other change in a clause of its own.
fn settings(changed: Changed, params: &Params) -> String {
    let length = |key: &Key| {
        Some(format!("a {} of {}", length_name(key)?, seconds(params.get(key).length()?)))
    };
    let lengths: Vec<String> = changed.keys().filter_map(length).collect();
    let lengths = (!lengths.is_empty()).then(|| format!("use {}", list(&lengths)));
    let others = changed.keys().filter(|key| length(key).is_none()).map(|key| action(key, params));
    lengths.into_iter().chain(others).collect::<Vec<String>>().join("; ")
}
