//! Describes what a proposal costs.

use locksim_model::{Duration, StorageCheckKind};
use locksim_params::library::NoteTopic;
use locksim_params::schema::{self, name};
use locksim_view::text::limits::{format_exact_nowrap, round_down, round_up};

use super::LinkedText;
use super::findings::FindingText;
use super::recommendations::step_down_timeout_name;
use crate::adviser::{Advice, Diagnosis, FindingId, Requirement, drift_tolerance};
use crate::query::{CheckQuery, RequirementKey, Setting, default_lock};

/// Returns everything that is worse with the proposed settings than with the current ones.
pub fn describe_tradeoffs(advice: &Advice) -> Vec<String> {
    let (current, Some(proposed)) = (&advice.current, &advice.proposed) else { return Vec::new() };
    let lost =
        Requirement::TOLERANCES.into_iter().filter_map(|it| lost_tolerance(it, current, proposed));
    let per_setting =
        advice.changes().into_iter().filter_map(|it| setting_cost(it, current, proposed));
    let is_new = |id| current.finding(id).is_none() || id == FindingId::LowMargin;
    // A slower failover has a sentence of its own and a long wait has a step, while no setting makes
    // a service lose its locks.
    let unlisted =
        [FindingId::SlowFailover, FindingId::WaitConsumesLease, FindingId::LockLostInFailover];
    let new_warnings =
        proposed.findings.iter().filter(|it| is_new(it.id) && !unlisted.contains(&it.id)).map(
            |it| {
                let text = FindingText::of(it, proposed);
                format!("{} {}", text.title(), text.explanation)
            },
        );
    slower_failover(current, proposed)
        .into_iter()
        .chain(lost)
        .chain(drift(current, proposed))
        .chain(more_renewals(current, proposed))
        .chain(per_setting)
        .chain(new_warnings)
        .collect()
}

fn slower_failover(current: &Diagnosis, proposed: &Diagnosis) -> Option<String> {
    let time = |it: &Diagnosis| {
        it.measurement(Requirement::FailoverTime)?.limit.duration.ok().map(round_up)
    };
    let (before, after) =
        time(current).zip(time(proposed)).filter(|(before, after)| before < after)?;
    let lock = proposed.query.lock;
    let effect = if lock.workload.is_scheduled() { "the job does not run" } else { "work stops" };
    let release = lock
        .library_field(&schema::SHUTDOWN)
        .filter(|_| !proposed.query.run().setup().releases_at_shutdown);
    let rollout = release.map(|it| format!(" Every rollout causes the same delay unless you set {}, which needs a longer lease. Select it, and check again.", it.name));
    let is_open = proposed.query.requirements.failover_time.is_none() && after > before * 2;
    let hint = if is_open {
        " If that is too long, state the failover time that you accept (wait)."
    } else {
        ""
    };
    let [before, after] = [before, after].map(format_exact_nowrap);
    Some(format!(
        "After a crash, {effect} for up to {after} instead of {before}.{hint}{}",
        rollout.unwrap_or_default()
    ))
}

fn lost_tolerance(
    requirement: Requirement,
    current: &Diagnosis,
    proposed: &Diagnosis,
) -> Option<String> {
    let (before, after) =
        (current.measurement(requirement)?.limit, proposed.measurement(requirement)?.limit);
    let subject = match requirement {
        Requirement::Work => "Work",
        Requirement::Outage => "An outage",
        _ => "A pause",
    };
    let remaining = round_down(after.duration.unwrap_or_default());
    let limit = if remaining.is_zero() {
        "any duration".into()
    } else {
        format!("more than {}", format_exact_nowrap(remaining))
    };
    let previous = before.duration.map_or("there was no limit".into(), |it| {
        format!("the limit was {}", format_exact_nowrap(round_down(it)))
    });
    let is_visible =
        before.duration.is_err() || before.duration.is_ok_and(|it| remaining < round_down(it));
    (after.rank() < before.rank() && is_visible)
        .then(|| format!("{subject} of {limit} can now cost you the lock. Before, {previous}."))
}

fn drift(current: &Diagnosis, proposed: &Diagnosis) -> Option<String> {
    let [before, after] = [current, proposed].map(|it| drift_tolerance(it.query.run().setup()));
    let (before, after) = before.zip(after).filter(|(before, after)| after < before)?;
    Some(format!(
        "There is less room for clock drift: the lease exceeds {} by {after}% instead of {before}%.",
        step_down_timeout_name(proposed.query.run().setup())
    ))
}

fn more_renewals(current: &Diagnosis, proposed: &Diagnosis) -> Option<String> {
    let interval = |it: &Diagnosis| {
        let setup = *it.query.run().setup();
        (setup.has_renewals() && setup.profile().has_lease())
            .then(|| round_up(setup.renewal_interval()))
    };
    let (before, after) =
        interval(current).zip(interval(proposed)).filter(|(before, after)| after < before)?;
    let [before, after] = [before, after].map(format_exact_nowrap);
    Some(format!("A holder renews its lease about every {after} instead of every {before}."))
}

/// Returns the choices that avoid the cost of the proposal, each with the query that checks it.
pub fn alternatives(advice: &Advice) -> Vec<LinkedText> {
    let (current, Some(_)) = (&advice.current, &advice.proposed) else { return Vec::new() };
    let query = current.query;
    let link = |text, query: CheckQuery| LinkedText { text, query: Some(query.print()) };
    let outage = current.finding(FindingId::OutageNotTolerated).and_then(|_| {
        let requirements = query.requirements.with(RequirementKey::Outage, None);
        let text = query.lock.notes_on(NoteTopic::OutageAlternative).next()?;
        Some(link(text.into(), CheckQuery { requirements, symptom: None, ..query }))
    });
    let releases = query.run().setup().releases_at_shutdown;
    let release = current.finding(FindingId::SplitBrain).filter(|_| releases).and_then(|_| {
        let name = query.lock.library_field(&schema::SHUTDOWN)?.name;
        let defaults = default_lock(query.lock.library, query.lock.service);
        Some(link(
            format!("Turn off {name}. A shorter lease will then do, but every rollout waits for it to expire."),
            query.with_value(&schema::SHUTDOWN, defaults.get(&schema::SHUTDOWN)),
        ))
    });
    outage.into_iter().chain(release).collect()
}

fn setting_cost(setting: Setting, current: &Diagnosis, proposed: &Diagnosis) -> Option<String> {
    let lock = proposed.query.lock;
    Some(match setting.key.name {
        name::LEASE if lock.workload.is_scheduled() && lock.lease < lock.every && lock.every <= current.query.lock.lease => {
            "The lock now expires before the next run is due, so a run that takes too long no longer blocks the next one.".into()
        }
        name::HOLD if lock.hold > current.query.lock.hold => format!("The job cannot start again within {}, even if it has failed.", format_exact_nowrap(lock.hold)),
        name::TRIES => "A waiter takes longer to report a stuck lock.".into(),
        name::POOL => "Each holder ties up a connection.".into(),
        name::LOCK_DELAY if lock.lock_delay == Some(Duration::ZERO) => "The next client can start while the previous holder is merely paused.".into(),
        name::STORAGE if proposed.finding(FindingId::LockNotNeeded).is_some() => "The transaction stays open during the work, and PostgreSQL aborts it if it exceeds its timeout.".into(),
        name::STORAGE if lock.storage == StorageCheckKind::Conditional => "A client whose write is rejected must read the data again.".into(),
        _ => return None,
    })
}
