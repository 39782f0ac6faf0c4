//! Describes the consequences of the advice: trade-offs, residual risks, and ways to resolve a
//! conflict.

use locksim_model::limits::covers;
use locksim_model::{Duration, Setup, StorageCheckKind};
use locksim_params::Resolved;
use locksim_params::library::NoteTopic;
use locksim_params::schema::{self, name};
use locksim_view::text::library::child_process_caveat;
use locksim_view::text::limits::{format_exact_nowrap, round_down, round_up};
use locksim_view::text::{capitalize, join_with_and, server_software_name};

use super::LinkedText;
use super::form::format_setting_for_prose;
use super::headline::NO_MARGIN_TEXT;
use super::recommendations::describe_change;
use crate::adviser::{Advice, Relaxation, Requirement, Risk, Verdict, changed_settings};
use crate::query::RequirementKey;

pub fn describe_tradeoffs(advice: &Advice) -> Vec<String> {
    let Some(lock) = advice.proposed.map(|it| it.lock) else { return Vec::new() };
    let setup = *advice.proposed.unwrap_or(advice.query).run().setup();
    let limits = |requirement| {
        advice
            .assessment(requirement)
            .and_then(|it| Some((it.current.limit.duration, it.proposed?.limit.duration.ok()?)))
    };
    let effect =
        if setup.workload.kind().is_scheduled() { "the job does not run" } else { "work stops" };
    let failover = limits(Requirement::FailoverTime).and_then(|(current, proposed)| {
        let [current, proposed] = [current.ok()?, proposed].map(round_up);
        let [before, after] = [current, proposed].map(format_exact_nowrap);
        (current < proposed)
            .then(|| format!("After a crash, {effect} for up to {after} instead of {before}."))
    });
    let leaves_lock =
        failover.is_some() && setup.workload.kind().is_leader() && !setup.releases_at_shutdown;
    let rollout = lock.library_field(&schema::SHUTDOWN).filter(|_| leaves_lock).map(|field| {
        format!("Every rollout causes the same delay unless you set {}. That option needs a longer lease, so select it in the form first.", field.name)
    });
    let per_setting = advice.changes().into_iter().filter_map(|setting| {
        Some(match setting.key.name {
            name::LEASE if lock.lease < advice.query.lock.lease => {
                let work = limits(Requirement::Work).map(|(_, it)| ("Working", it));
                let (subject, limit) = work.or(limits(Requirement::Pause).map(|(_, it)| ("Pausing", it)))?;
                let overlap = match lock.workload.is_scheduled() && lock.lease < lock.every {
                    true => " The lock always expires before the next job is due, so a job that is still running does not block the next one.",
                    false => "",
                };
                format!(
                    "{subject} for more than {} now costs you the lock.{overlap}",
                    format_exact_nowrap(round_down(limit))
                )
            }
            name::HOLD if !lock.hold.is_zero() => {
                format!("The job cannot run again within {}.", format_exact_nowrap(lock.hold))
            }
            name::TRIES => "A waiter takes longer to report a stuck lock.".into(),
            name::POOL => "Each holder ties up a connection.".into(),
            name::LOCK_DELAY => {
                "The next client can start while the previous holder is merely paused.".into()
            }
            name::STORAGE if lock.storage == StorageCheckKind::Conditional => {
                "A client whose write is rejected must read the data again.".into()
            }
            name::STORAGE if lock.storage == StorageCheckKind::Transaction => {
                "The transaction stays open during the work.".into()
            }
            _ => return None,
        })
    });
    // Enabling renewal can lower the outage tolerance, because renewals need the service to be
    // available. A lease that outlasts the work does not.
    let outage = limits(Requirement::Outage)
        .filter(|(current, proposed)| covers(*current, *proposed + Duration::from_secs(1)))
        .map(|(_, it)| match it.is_zero() {
            true => "Any outage during a renewal now costs you the lock.".into(),
            false => format!(
                "An outage of more than {} now costs you the lock.",
                format_exact_nowrap(round_down(it))
            ),
        });
    let no_margin =
        (!advice.has_margin && advice.verdict() == Verdict::Change).then(|| NO_MARGIN_TEXT.into());
    failover.into_iter().chain(rollout).chain(per_setting).chain(outage).chain(no_margin).collect()
}

pub fn describe_risks(advice: &Advice) -> Vec<LinkedText> {
    let Some(lock) = advice.proposed.map(|it| it.lock) else { return Vec::new() };
    let shown = advice.risks.iter().map(|(risk, run)| LinkedText {
        text: describe_risk(*risk, run.setup()),
        query: run.resolved().map(Resolved::print_minimal),
    });
    // A library states this risk in its own notes, together with the remedy.
    let child_process = child_process_caveat(&lock).filter(|_| lock.library().is_none());
    let notes = lock.notes_on(NoteTopic::ResidualRisk).chain(child_process).map(String::from);
    let (safest, settings) = advice.free_remedies();
    let unsafe_settings = settings.iter().map(|it| {
        format!(
            "One of your settings makes some faults worse. The fix costs nothing: {}.",
            describe_change(it.key, safest.params())
        )
    });
    unsafe_settings.chain(notes).map(|text| LinkedText { text, query: None }).chain(shown).collect()
}

/// Describes a residual risk and how to mitigate it.
pub fn describe_risk(risk: Risk, lock: &Setup) -> String {
    let service = server_software_name(lock.service.kind());
    match risk {
        Risk::Hang if lock.workload.kind().is_leader() => "A hung leader keeps the lock because its library keeps renewing it. Add a health check that restarts the leader.".into(),
        Risk::Hang => "If the work hangs, the lock stays held for as long as the process lives. Put a timeout on the work.".into(),
        Risk::WorkAfterLeaseLoss => "In a longer partition, the holder keeps working without the lock. Abort if renewals fail for a full lease period.".into(),
        Risk::LateStepDown(duration) => format!(
            "A partitioned leader can step down {} after its lock becomes available. Step down on a local timer, and add a storage check.",
            format_exact_nowrap(round_up(duration))
        ),
        Risk::StepDownOnDisconnect => "The leader steps down within seconds if the service refuses its requests. Have it campaign again afterward.".into(),
        Risk::LockLostOnRestart => format!("The lock can be lost when {service} restarts or fails over. Only a check in storage or at the receiver makes that safe."),

        Risk::SkippedJobs => "Your job takes longer than the interval between runs, so some runs are skipped.".into(),
    }
}

pub fn describe_relaxations(advice: &Advice) -> Vec<LinkedText> {
    let relaxations = advice.conflict.iter().flat_map(|it| &it.relaxations);
    relaxations
        .map(|relaxation| LinkedText {
            text: describe_relaxation(advice, relaxation),
            query: Some(relaxation.query.print()),
        })
        .collect()
}

fn describe_relaxation(advice: &Advice, relaxation: &Relaxation) -> String {
    let (current, relaxed) = (&advice.query, &relaxation.query);
    let durations = RequirementKey::ALL
        .iter()
        .filter(|&&it| current.requirements.get(it) != relaxed.requirements.get(it))
        .filter_map(|&key| {
            let value = format_exact_nowrap(relaxed.required_value(key)?);
            Some(match key {
                RequirementKey::FailoverTime => format!("accept a failover time of up to {value}"),
                RequirementKey::Work => format!("keep the work under {value}"),
                RequirementKey::Pause => format!("tolerate pauses of only {value}"),
                RequirementKey::Skew => format!("keep scheduler skew within {value}"),
                RequirementKey::Outage => format!("tolerate outages of only {value}"),
            })
        });
    let period = (current.lock.every != relaxed.lock.every)
        .then(|| format!("run the job only every {}", format_exact_nowrap(relaxed.lock.every)));
    let settings = changed_settings(relaxed.run().params(), relaxation.lock.params())
        .into_iter()
        .filter(|it| it.value(relaxation.lock.params()).duration().is_some());
    let settings: Vec<String> = settings
        .map(|it| {
            format!("{}: {}", it.name(), format_setting_for_prose(&it, relaxation.lock.params()))
        })
        .collect();
    let settings =
        if settings.is_empty() { String::new() } else { format!(" {}.", settings.join(", ")) };
    format!(
        "{}.{settings}",
        capitalize(&join_with_and(&period.into_iter().chain(durations).collect::<Vec<String>>()))
    )
}
