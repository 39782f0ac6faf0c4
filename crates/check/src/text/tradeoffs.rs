//! Describes what a fix costs.

use locksim_model::Duration;
use locksim_model::limits::LimitValue;
use locksim_params::library::LibraryId;
use locksim_params::ranges;
use locksim_params::schema::{self, name};
use locksim_view::text::capitalize;
use locksim_view::text::limits::{format_exact_nowrap, outage_condition, round_down, round_up};

use super::findings::{FindingText, after_crash};
use super::table::rounded_limit;
use crate::adviser::{
    Evaluation, Finding, FindingId, Requirement, Severity, drift_tolerance, effective_settings,
    with_margin,
};
use crate::query::{Setting, changed_settings};

/// Returns everything that is worse with the proposed settings than with the current ones.
pub fn describe_tradeoffs(current: &Evaluation, proposed: &Evaluation) -> Vec<String> {
    let lost = Requirement::TOLERANCES
        .into_iter()
        .filter_map(|requirement| lost_tolerance(requirement, current, proposed));
    let per_setting = changed_settings(&current.query.lock, &proposed.query.lock)
        .into_iter()
        .filter_map(|setting| setting_cost(setting, current, proposed));

    let [before, after] = [current, proposed].map(|lock| lock.limit(Requirement::FailoverTime));
    let is_cost = |finding: &&Finding| match finding.id {
        _ if current.finding(finding.id).is_some() => false,
        // A slower failover and a lower tolerance have sentences of their own.
        FindingId::SlowFailover | FindingId::LowMargin => false,
        // Unless the lock now ends sooner, the runs differ only in the phase of the renewals.
        FindingId::WorkAfterLockLoss => after < before,
        _ => finding.severity != Severity::Note,
    };
    let new_warnings = proposed.findings.iter().filter(is_cost).map(|finding| {
        let text = FindingText::of(finding, proposed);
        format!("{} {}", text.title(), text.explanation)
    });

    slower_failover(current, proposed)
        .into_iter()
        .chain(per_setting)
        .chain(lost)
        .chain(lost_outage_form(current, proposed))
        .chain(drift(current, proposed))
        .chain(more_renewals(current, proposed))
        .chain(shorter_attempts(current, proposed))
        .chain(new_warnings)
        .collect()
}

/// Returns a tolerance for comparison with another: zero if nothing is tolerated, and
/// [`Duration::FOREVER`] if everything is. An unknown one cannot be compared, and gives `None`.
fn known_tolerance(requirement: Requirement, evaluation: &Evaluation) -> Option<Duration> {
    let measurement = evaluation.measurement(requirement)?;
    match measurement.limit.duration {
        LimitValue::Unknown => None,
        LimitValue::Impossible => Some(Duration::ZERO),
        LimitValue::Finite(_) => rounded_limit(requirement, measurement),
        LimitValue::Unbounded => Some(Duration::FOREVER),
    }
}

/// Returns what a leader gains by a longer lease, or `None` for any other fix.
pub fn describe_gain(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    // Settings that the library rejects are no side of a trade, because they never run.
    let runs = effective_settings(&current.query.run()).params().rule_violation().is_none();
    let lock = &proposed.query.lock;
    let extends_leader_lease = lock.workload.is_leader() && lock.lease > current.query.lock.lease;
    if !runs || !extends_leader_lease {
        return None;
    }

    let faults = [(Requirement::Outage, "an outage"), (Requirement::Pause, "a pause")];
    let gains: Vec<String> = faults
        .into_iter()
        .filter_map(|(requirement, fault)| gained_tolerance(requirement, fault, current, proposed))
        .collect();
    if gains.is_empty() {
        return Some("The lease then leaves room for your other timeouts.".into());
    }

    let room = match drift_tolerance(&proposed.query.run()) {
        Some(percent) if percent > 0 && drift(current, proposed).is_none() => {
            format!(" The lease leaves {percent}% of room for clock drift.")
        }
        _ => String::new(),
    };
    Some(format!("The leader then survives {}.{}", gains.join(", and "), room))
}

/// Describes the longest `fault` that the proposed settings tolerate, if it is longer than before.
fn gained_tolerance(
    requirement: Requirement,
    fault: &str,
    current: &Evaluation,
    proposed: &Evaluation,
) -> Option<String> {
    let before = known_tolerance(requirement, current);
    let measurement = proposed.measurement(requirement)?;
    let after = rounded_limit(requirement, measurement)?;
    if after <= before.unwrap_or_default() {
        return None;
    }

    let margin = match measurement.required {
        Some(required) if before < Some(required) && with_margin(required) <= after => {
            format!(" (your {} plus a margin)", format_exact_nowrap(required))
        }
        _ => String::new(),
    };
    let from = match before {
        Some(before) if !before.is_zero() => format!(" instead of {}", format_exact_nowrap(before)),
        Some(_) | None => String::new(),
    };
    Some(format!("{fault} of up to {}{margin}{from}", format_exact_nowrap(after)))
}

/// Describes the runs of a cron job that a crash costs.
pub fn describe_lost_runs(count: u64) -> String {
    match count {
        1 => "only the run that crashed".into(),
        _ => format!("up to {count} runs, including the one that crashed"),
    }
}

fn slower_failover(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let time = |evaluation: &Evaluation| {
        rounded_limit(Requirement::FailoverTime, evaluation.measurement(Requirement::FailoverTime)?)
    };
    let before = time(current)?;
    let after = time(proposed)?;
    let has_bound = |lock: &Evaluation| {
        lock.measurement(Requirement::FailoverTime).is_some_and(|failover| failover.bound.is_some())
    };
    if has_bound(current) && current.query.lock.profile().has_lease() {
        return slower_takeover(current, proposed);
    }
    if after <= before {
        return None;
    }

    let lock = proposed.query.lock;
    // A longer gap in a schedule is checked as the longest that is modeled.
    if proposed.query.longest_gap.unwrap_or(lock.every) == *ranges::EVERY.end() {
        return Some("After a crash, the lock stays held for longer.".into());
    }
    if let Some((before, after)) = current.runs_lost_by_crash().zip(proposed.runs_lost_by_crash()) {
        return Some(if before < after {
            format!(
                "After a crash, the job now misses {}, instead of {before}.",
                describe_lost_runs(after)
            )
        } else {
            "After a crash, the lock stays held for longer, but no more runs are missed.".into()
        });
    }

    let may_be_left = !lock.workload.repeats() && !proposed.query.run().setup().has_renewals();
    let cause = capitalize(after_crash(&lock))
        + if may_be_left && lock.profile().has_lease() {
            ", or if you never release the lock"
        } else {
            ""
        };
    let effect = if lock.workload.is_scheduled() { "the job does not run" } else { "work stops" };
    let rollout = match lock.library_field(&schema::SHUTDOWN) {
        Some(field) if !proposed.query.run().setup().releases_at_shutdown => format!(
            " Every rollout causes the same delay unless you set {}, which may need a longer lease.",
            field.name
        ),
        _ => String::new(),
    };
    let is_open = proposed.query.requirements.failover_time.is_none()
        && after > before * 2
        && current.finding(FindingId::SlowFailover).is_none();
    let hint = if is_open {
        " If that is too long, state the failover time that you accept (wait=…)."
    } else {
        ""
    };
    let [before, after] = [before, after].map(format_exact_nowrap);
    Some(format!("{cause}, {effect} for up to {after} instead of {before}.{hint}{}", rollout))
}

/// Compares the times in which a standby takes over from a dead host, if something else bounds the failover.
fn slower_takeover(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let time = |evaluation: &Evaluation| {
        evaluation.measurement(Requirement::FailoverTime)?.simulated().finite().map(round_up)
    };
    let before = time(current)?;
    let after = time(proposed)?;
    if after <= before {
        return None;
    }
    let [before, after] = [before, after].map(format_exact_nowrap);
    Some(format!(
        "If the leader’s host fails, a standby takes over after up to {after} instead of {before}."
    ))
}

fn lost_tolerance(
    requirement: Requirement,
    current: &Evaluation,
    proposed: &Evaluation,
) -> Option<String> {
    let before = current.measurement(requirement)?.limit.duration;
    let after = proposed.measurement(requirement)?.limit.duration;
    let mut former = known_tolerance(requirement, current)?;
    let mut remaining = known_tolerance(requirement, proposed)?;
    // A loss that the rounding would hide needs more digits.
    if former <= remaining
        && let Some(exact_before) = before.finite()
        && let Some(exact_after) = after.finite()
    {
        former = exact_before;
        remaining = exact_after;
    }
    let is_lost = after < before && remaining < former;
    if !is_lost {
        return None;
    }

    let subject = match requirement {
        Requirement::Work => "Work",
        Requirement::Outage => "An outage",
        _ => "A pause",
    };
    let limit = if remaining.is_zero() {
        "any duration".into()
    } else {
        format!("more than {}", format_exact_nowrap(remaining))
    };
    let previous = if former == Duration::FOREVER {
        "there was no limit".into()
    } else {
        format!("the limit was {}", format_exact_nowrap(former))
    };
    Some(format!("{subject} of {limit} can now cost you the lock (before, {previous})."))
}

/// Names the form of outage whose tolerance falls the lowest, unless the overall tolerance falls too.
fn lost_outage_form(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    if lost_tolerance(Requirement::Outage, current, proposed).is_some() {
        return None;
    }
    let before = current.measurement(Requirement::Outage)?;
    let after = proposed.measurement(Requirement::Outage)?;
    let fallen = before.outage_limits().filter_map(|(mode, former)| {
        let (_, remaining) = after.outage_limits().find(|(other, _)| *other == mode)?;
        let former = round_down(former.finite()?);
        let remaining = round_down(remaining.finite()?);
        if remaining < former { Some((remaining, former, mode)) } else { None }
    });

    let (remaining, former, mode) = fallen.min_by_key(|(remaining, ..)| *remaining)?;
    Some(format!(
        "An outage of more than {} can now cost you the lock {} (before, the limit was {}).",
        format_exact_nowrap(remaining),
        outage_condition(mode),
        format_exact_nowrap(former)
    ))
}

fn drift(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let before = drift_tolerance(&current.query.run())?;
    let after = drift_tolerance(&proposed.query.run())?;
    if after >= before {
        return None;
    }
    Some(format!("There is less room for clock drift: {after}% instead of {before}%."))
}

fn more_renewals(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let interval = |evaluation: &Evaluation| {
        let setup = *effective_settings(&evaluation.query.run()).setup();
        if !setup.has_renewals() || !setup.profile().has_lease() {
            return None;
        }
        Some(round_up(setup.renewal_interval()))
    };
    let before = interval(current)?;
    let after = interval(proposed)?;
    if after >= before {
        return None;
    }

    let [before, after] = [before, after].map(format_exact_nowrap);
    Some(format!("A holder renews its lease about every {after} instead of every {before}."))
}

/// Says that a shorter lease leaves too little time for a request, because redsync gives each attempt
/// 5% of it (`timeoutFactor` in `mutex.go`). The model has no such timeout.
fn shorter_attempts(current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let lock = &proposed.query.lock;
    if lock.library != Some(LibraryId::Redsync) || lock.lease >= current.query.lock.lease {
        return None;
    }
    let timeout = lock.lease / 20;
    let round_trip = proposed.query.run().setup().max_latency() * 2;
    if timeout >= with_margin(round_trip) {
        return None;
    }
    Some(format!(
        "By default, an attempt to lock times out after 5% of the expiry, which is now {} ms, and a request takes {} ms. \
        WithTimeoutFactor has to allow for that.",
        timeout.as_millis(),
        round_trip.as_millis()
    ))
}

fn setting_cost(setting: Setting, current: &Evaluation, proposed: &Evaluation) -> Option<String> {
    let lock = proposed.query.lock;
    // A lock that is renewed lasts for as long as its run does, however short its lease is.
    let now_expires_before_next_run = lock.workload.is_scheduled()
        && !proposed.query.run().setup().has_renewals()
        && lock.lease < lock.every
        && lock.every <= current.query.lock.lease;
    Some(match setting.key.name {
        name::LEASE if now_expires_before_next_run => {
            "The lock now expires before the next run is due, so a run that takes too long no longer blocks the next one.".into()
        }
        name::LEASE if lock.lease > current.query.lock.lease && current.limit(Requirement::FailoverTime).and(proposed.limit(Requirement::FailoverTime)).is_none() => "After a crash, the lock stays held for longer.".into(),
        name::LEASE if lock.max_wait.is_some_and(|wait| (current.query.lock.lease..lock.lease).contains(&wait)) => "The lease is now longer than a waiter’s time limit, so waiters can give up after a crash.".into(),
        name::HOLD if lock.hold > current.query.lock.hold => format!("The job cannot start again within {}, even if it has failed.", format_exact_nowrap(lock.hold)),
        name::HOLD => "The job can start again sooner, so it may run more often than it does now.".into(),
        name::TRIES | name::MAX_WAIT => "A waiter takes longer to report a stuck lock.".into(),
        name::WATCH_RETRY => "A holder that cannot reach Consul keeps working for that long, even if its session has ended.".into(),
        name::REQUEST_TIMEOUT => "A request that is merely slow can now time out.".into(),
        name::SILENCE_TIMEOUT => "A connection to a server that is merely slow can now be closed.".into(),
        name::RECONNECT => "Clients try to connect more often while the service is down.".into(),
        name::REQUEST_RETRIES => "Your code now sees errors that the client used to retry.".into(),
        name::USER_TIMEOUT => "A holder that is partitioned for that long now loses its connection, and with it the lock.".into(),
        name::LOCK_DELAY if lock.profile().lock_delay() < current.query.lock.profile().lock_delay() => "The next client can start while the previous holder is merely paused.".into(),
        _ => return None,
    })
}
