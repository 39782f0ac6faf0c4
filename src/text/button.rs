//! The words on the button below the verdict.

use super::names::{policy_name, workload_name};
use super::phrases::{happens, number, seconds};
use crate::analysis::next_step::{Benefit, Means, NextStep, Variation};
use crate::link::Params;
use crate::sim::Policy;

/// The words on the button for a next step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Button {
    /// The result, or the question.
    pub says: String,
    /// By what means. It may be empty.
    pub how: String,
}

/// Words a next step.
pub fn button(step: &NextStep) -> Button {
    match step {
        NextStep::Begin(it, params) => variation(*it, params),
        NextStep::Remedy(it, how, params) => {
            Button { says: benefit(*it), how: means(*how, params) }
        }
        NextStep::Grow => Button { says: "How long may A freeze?".into(), how: String::new() },
    }
}

fn variation(variation: Variation, params: &Params) -> Button {
    let button = |says: &str, how: &str| Button { says: says.into(), how: how.into() };
    let (after, setup) = (format!("after {}", seconds(params.pause)), params.setup());
    match variation {
        Variation::FirstRun => button("Begin again", "with etcd, A freezes"),
        Variation::NextScenario => button(
            &format!("What if {}?", happens(params.scenario, params)),
            &workload_name(params.workload).to_lowercase(),
        ),
        Variation::WakesInTime => button("What if A wakes up in time?", &after),
        Variation::WakesInGap => button("And just after its lease?", &after),
        Variation::Etcd => button("And with etcd?", "it remembers the lock"),
        Variation::Revoked => button("What if A’s session is ended?", "A is not told"),
        Variation::WithoutTokens => button("What if a lock has no tokens?", "Redlock, A freezes"),
        Variation::ClockJump if setup.servers() > 1 => {
            let [some, all] =
                [setup.profile().majority(), setup.servers()].map(|it| number(it.into()));
            let how = format!("A reaches only {some} of {all}, and nothing is checked");
            button("What if one server’s clock jumps?", &how)
        }
        Variation::ClockJump => {
            button("What if the server’s clock jumps?", "the storage checks nothing")
        }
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

fn means(means: Means, params: &Params) -> String {
    match means {
        Means::Check(Policy::Fencing) => "turn on fencing tokens".into(),
        Means::Check(Policy::Idempotent) => "use an idempotency key".into(),
        // A lock with a lease is a row, which the program has to check by itself.
        Means::Check(Policy::Transaction) if params.profile().has_lease() => {
            "check the lock at commit, and replicate synchronously".into()
        }
        Means::Check(Policy::Transaction) => "write in the lock’s transaction".into(),
        Means::Check(policy) => format!("check {}", policy_name(policy)),
        Means::FenceReads { was_fenced: true } => "send the token with reads too".into(),
        Means::FenceReads { was_fenced: false } => {
            "send a fencing token with writes and reads".into()
        }
        Means::OwnConnection => "take the lock on a connection of its own".into(),
        Means::DatabaseClock => "use the database’s clock".into(),
        Means::Keepalive => {
            format!("let TCP keepalive give up after {}", seconds(params.keepalive))
        }
        Means::Lease(lease) => format!("use a lease of {}", seconds(lease)),
        Means::Hold { with_lease } => {
            let lease = if with_lease { ", with a lease as long" } else { "" };
            format!("keep the lock for at least {}{lease}", seconds(params.hold))
        }
        Means::NoHold => "drop the minimum hold".into(),
        Means::ReleaseAfterCommit => "release the lock after the commit".into(),
        Means::ReleaseAtShutdown => "release the lock at shutdown".into(),
        Means::Renewal => "renew the lease during the work".into(),
        Means::StopInTime => "stop by the clock when the lease is over".into(),
        Means::NoRenewal => "do not renew, so that the lease limits the work".into(),
        Means::Retry => "let clients begin again".into(),
        Means::Tries(tries) => format!("let a waiter try {tries} times"),
        Means::OncePerPeriod => "take the lock only once in each period".into(),
        Means::Period => format!("run it only every {}", seconds(params.every)),
        Means::HealthCheck(client, after) => {
            format!("let a health check kill {client} after {}", seconds(after))
        }
        Means::Deadline { deadline, lease: None } => {
            format!("use a deadline of {}", seconds(deadline))
        }
        Means::Deadline { deadline, lease: Some(lease) } => {
            format!("deadline {}, lease {}: a slower takeover", seconds(deadline), seconds(lease))
        }
    }
}
