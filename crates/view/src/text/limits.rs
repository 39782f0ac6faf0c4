//! The limits in words.

use locksim_model::limits::{DataLoss, Limit, Limits, NoLimit, OutageLimit};
use locksim_model::{Duration, OutageForm, Policy, Setup};

use super::names::{exact, unbroken};
use super::services::service_words;

/// What all limits assume.
pub const ASSUMPTIONS: &str = "These limits are for one fault, at its worst moment. Each client takes the \
    lock once. After a crash, the next client keeps asking, and is not busy with a job of its own.";

/// One answer in the table of limits.
pub struct Row {
    /// What is asked.
    pub question: &'static str,
    /// The answer. A length is rounded to its safe side.
    pub answer: String,
    /// The run that shows it.
    pub witness: Option<Setup>,
}

fn answer(limit: Limit, unbounded: &str, round: fn(Duration) -> Duration) -> String {
    match limit.duration {
        Ok(length) => length_of(round(length)),
        Err(NoLimit::Unbounded) => unbounded.into(),
        Err(NoLimit::Impossible) => "none".into(),
        Err(NoLimit::Unknown) => "not known".into(),
    }
}

/// A form of outage, as a condition.
pub fn condition(form: OutageForm) -> &'static str {
    match form {
        OutageForm::Hang => "if requests hang",
        OutageForm::Refuse => "if requests are refused",
        OutageForm::Forget => "if the service restarts",
    }
}

/// To what a limit is rounded: it has at most two units.
fn precision(length: Duration) -> Duration {
    Duration::from_millis(match length.as_millis() / 1_000 {
        0..120 => 100,
        120..3_600 => 1_000,
        _ => 60_000,
    })
}

/// Rounds a duration down to at most two units.
pub fn floor(length: Duration) -> Duration {
    precision(length) * (length.as_millis() / precision(length).as_millis())
}

/// Rounds a duration up to at most two units.
pub fn ceiling(length: Duration) -> Duration {
    length.round_up(precision(length))
}

/// A length as it is, in which no line breaks before a unit.
pub fn length_of(length: Duration) -> String {
    unbroken(&exact(length))
}

/// What a reader has to know about the limits of a lock, besides [`ASSUMPTIONS`].
pub fn caveats(lock: &Setup) -> impl Iterator<Item = &'static str> {
    let replication = "The check in a transaction assumes synchronous replication. A replica that lags can lose commits.";
    let of_service =
        service_words(lock.service.kind()).limits.filter(|_| !lock.profile().is_pooled());
    of_service
        .into_iter()
        .chain((lock.check.policy() == Policy::Transaction).then_some(replication))
}

/// Returns the table of limits for a lock.
pub fn rows(limits: &Limits, lock: &Setup) -> [Row; 4] {
    let OutageLimit { form, limit: outage } = limits.worst_outage();
    let worst_form = match outage.duration {
        Ok(_) | Err(NoLimit::Impossible)
            if limits.outages.iter().any(|it| it.limit.duration != outage.duration) =>
        {
            format!(", {}", condition(form))
        }
        Ok(_) => ", of any form".into(),
        Err(_) => String::new(),
    };
    let loss = match limits.loss {
        DataLoss::Found(_) => "Yes",
        DataLoss::RuledOut => "No",
        DataLoss::NotFound => "Maybe",
    };
    [
        Row {
            question: "Longest freeze that never costs the lock",
            answer: answer(limits.pause, "any", floor),
            witness: Some(limits.pause.witness),
        },
        Row {
            question: "Longest outage that a holder survives",
            answer: answer(outage, "any", floor) + &worst_form,
            witness: Some(outage.witness),
        },
        Row {
            question: "Longest wait after a crash",
            answer: answer(limits.failover, "endless", ceiling),
            witness: Some(limits.failover.witness),
        },
        Row {
            question: if lock.workload.kind().is_scheduled() {
                "Can some delay send the e-mail twice?"
            } else {
                "Can one fault lose data?"
            },
            answer: loss.into(),
            witness: limits.loss.witness(),
        },
    ]
}
