//! The limits in words.

use locksim_model::limits::{DataLoss, Limit, Limits, NoLimit, OutageLimit};
use locksim_model::{Duration, OutageMode, Setup, StorageCheckKind};

use super::names::{format_exact, nowrap_duration};
use super::services::service_text;

/// What all limits assume.
pub const ASSUMPTIONS: &str = "These limits are for one fault, at its worst moment. Each client takes the \
    lock once. After a crash, the next client keeps asking, and is not busy with a job of its own.";

/// One answer in the table of limits.
pub struct LimitRow {
    /// What is asked.
    pub question: &'static str,
    /// The answer. A length is rounded to its safe side.
    pub answer: String,
    /// The run that shows it.
    pub witness: Option<Setup>,
}

fn format_limit(limit: Limit, unbounded: &str, round: fn(Duration) -> Duration) -> String {
    match limit.duration {
        Ok(length) => format_exact_nowrap(round(length)),
        Err(NoLimit::Unbounded) => unbounded.into(),
        Err(NoLimit::Impossible) => "none".into(),
        Err(NoLimit::Unknown) => "not known".into(),
    }
}

/// A form of outage, as a condition.
pub fn outage_condition(form: OutageMode) -> &'static str {
    match form {
        OutageMode::Hang => "if requests hang",
        OutageMode::Refuse => "if requests are refused",
        OutageMode::LoseState => "if the service restarts",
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
pub fn round_down(length: Duration) -> Duration {
    precision(length) * (length.as_millis() / precision(length).as_millis())
}

/// Rounds a duration up to at most two units.
pub fn round_up(length: Duration) -> Duration {
    length.round_up(precision(length))
}

/// A length as it is, in which no line breaks before a unit.
pub fn format_exact_nowrap(length: Duration) -> String {
    nowrap_duration(&format_exact(length))
}

/// What a reader has to know about the limits of a lock, besides [`ASSUMPTIONS`].
pub fn caveats(lock: &Setup) -> impl Iterator<Item = &'static str> {
    let replication = "The check in a transaction assumes synchronous replication. A replica that lags can lose commits.";
    let of_service =
        service_text(lock.service.kind()).limits_caveat.filter(|_| !lock.profile().is_pooled());
    of_service
        .into_iter()
        .chain((lock.check.kind() == StorageCheckKind::Transaction).then_some(replication))
}

/// Returns the table of limits for a lock.
pub fn limit_rows(limits: &Limits, lock: &Setup) -> [LimitRow; 4] {
    let OutageLimit { mode, limit: outage } = limits.worst_outage();
    let worst_form = match outage.duration {
        Ok(_) | Err(NoLimit::Impossible)
            if limits.outages.iter().any(|it| it.limit.duration != outage.duration) =>
        {
            format!(", {}", outage_condition(mode))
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
        LimitRow {
            question: "Longest freeze that never costs the lock",
            answer: format_limit(limits.pause, "any", round_down),
            witness: Some(limits.pause.witness),
        },
        LimitRow {
            question: "Longest outage that a holder survives",
            answer: format_limit(outage, "any", round_down) + &worst_form,
            witness: Some(outage.witness),
        },
        LimitRow {
            question: "Longest wait after a crash",
            answer: format_limit(limits.failover, "endless", round_up),
            witness: Some(limits.failover.witness),
        },
        LimitRow {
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
