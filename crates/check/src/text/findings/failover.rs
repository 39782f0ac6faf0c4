//! The wording of a failover that takes too long.

use locksim_analysis::bounds::BoundCause;
use locksim_model::Duration;
use locksim_model::limits::LimitValue;
use locksim_model::protocol::Protocol;
use locksim_params::{Resolved, ranges, schema};
use locksim_view::text::limits::{format_exact_nowrap, round_down, round_up};
use locksim_view::text::service_text;

use super::{Context, Wording, after_crash, wording};
use crate::adviser::{FindingId, Requirement, premature_timeout};
use crate::query::Setting;
use crate::text::changes::setting_name;

impl Context<'_> {
    /// Words a failover that is missed because nobody is there to take over in time.
    pub(super) fn missing_successor(&self) -> Option<Wording> {
        let failover = self.evaluation.measurement(Requirement::FailoverTime)?;
        let time = self.upper_bound(Requirement::FailoverTime);
        let goal = format!("You require {}.", self.required(Requirement::FailoverTime));
        if let Some(timeout) = premature_timeout(failover) {
            let timeout = format_exact_nowrap(round_down(timeout));
            return Some(wording(
                format!(
                    "after a crash, the lock stays held for up to {time}, and its waiters give up"
                ),
                format!(
                    "They may try for only {timeout}, so nothing takes over until a new request comes. {goal}"
                ),
            ));
        }

        let summary = match failover.bound?.cause {
            BoundCause::PodReplacement => {
                format!("if the leader’s node dies, work stops for {time} or more")
            }
            BoundCause::NoPromotion => "after a crash, no replica takes over".into(),
            _ => return None,
        };
        Some(wording(summary, format!("{} {goal}", self.bound(Requirement::FailoverTime)?)))
    }

    pub(super) fn slow_failover(&self) -> Wording {
        let effect = if self.params.workload.is_scheduled() {
            "your job does not run"
        } else {
            "work stops"
        };
        let at_least_lease = || {
            wording(
                format!(
                    "{}, {effect} for {} or more",
                    after_crash(self.params),
                    format_exact_nowrap(self.lock.granted_lease())
                ),
                format!("You require {}.", self.required(Requirement::FailoverTime)),
            )
        };
        let Some(failover) = self.evaluation.measurement(Requirement::FailoverTime) else {
            return at_least_lease();
        };
        let LimitValue::Finite(time) = failover.limit.duration else { return at_least_lease() };

        let limit = if self.finding.id == FindingId::FailoverTooSlow {
            format!("You require {}.", self.required(Requirement::FailoverTime))
        } else {
            "If that is too long, state the failover time that you accept (wait=…).".into()
        };
        let work = if self.evaluation.query.lacks_work() {
            " A fix also needs your longest run (work)."
        } else {
            ""
        };
        let cause = self
            .bound(Requirement::FailoverTime)
            .unwrap_or_else(|| format!("That is {}.", failover_sum(&failover.base, time)));
        // A longer gap in a schedule is checked as the longest that is modeled.
        let is_capped = failover.base.setup().workload.period() == Some(*ranges::EVERY.end());
        let condition = if is_capped { " if it is due again within 48\u{a0}h" } else { "" };
        wording(
            format!(
                "{}, {effect} for up to {}{condition}",
                after_crash(self.params),
                self.upper_bound(Requirement::FailoverTime)
            ),
            format!("{cause} {limit}{work}"),
        )
    }
}

/// Breaks a failover time down into its parts, such as "2 × 10 s (the lease) + 15 s (lock-delay)".
fn failover_sum(run: &Resolved, total: Duration) -> String {
    let mut rest = round_up(total);
    let mut terms = Vec::new();
    let mut add = |count: u64, duration: Duration, name: &str| {
        let duration = duration.min(rest);
        rest = rest.saturating_sub(duration * count);
        if !duration.is_zero() {
            let factor = if count > 1 { format!("{count} × ") } else { String::new() };
            terms.push(format!("{factor}{} ({name})", format_exact_nowrap(duration)));
        }
    };

    let profile = run.setup().profile();
    match profile.protocol {
        Protocol::Connection(_) => {
            add(1, profile.keepalive(), service_text(run.params().service).connection().idle_check)
        }
        Protocol::Sessions(rules) if rules.grace_period == profile.granted_lease => {
            add(2, profile.granted_lease, "the TTL")
        }
        Protocol::Sessions(_) | Protocol::Keys(_) | Protocol::Record(_) => {
            let lease = Setting::of(&schema::LEASE, run.params());
            let is_as_requested = profile.granted_lease == run.params().lease;
            add(
                1,
                profile.granted_lease,
                &if is_as_requested { setting_name(&lease) } else { "the granted lease".into() },
            );
        }
    }
    let delay = if run.params().lock_delay == Some(Duration::ZERO) {
        "lock-delay, because the Go client sends no value below 1\u{a0}ms"
    } else {
        "lock-delay"
    };
    add(1, profile.lock_delay(), delay);
    let period = run.setup().workload.period();
    if !run.setup().jobs_wait_forever() || period > Some(profile.granted_lease) {
        add(1, period.unwrap_or_default(), "until the next run is due");
    }
    let remainder =
        if period.is_some() { "latency and rounding" } else { "detection and rounding" };
    add(1, Duration::FOREVER, remainder);
    terms.join(" + ")
}
