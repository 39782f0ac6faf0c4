//! What follows from an answer: its price, what can still happen, and the ways out of a conflict.

use locksim_model::limits::covers;
use locksim_model::{Duration, Setup, StorageCheckKind};
use locksim_params::Resolved;
use locksim_params::library::NoteTopic;
use locksim_params::schema::{self, name};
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
    let limits = |need| {
        advice
            .assessment(need)
            .and_then(|it| Some((it.current.limit.duration, it.proposed?.limit.duration.ok()?)))
    };
    let what =
        if setup.workload.kind().is_scheduled() { "the job does not run" } else { "nobody works" };
    let wait = limits(Requirement::FailoverTime).and_then(|(now, then)| {
        let [now, then] = [now.ok()?, then].map(round_up);
        let [before, after] = [now, then].map(format_exact_nowrap);
        (now < then)
            .then(|| format!("After a crash, {what} for up to {after}. Now it is {before}."))
    });
    let leaves_lock =
        wait.is_some() && setup.workload.kind().is_leader() && !setup.releases_at_shutdown;
    let rollout = lock.library_field(&schema::SHUTDOWN).filter(|_| leaves_lock).map(|field| {
        format!("Each rollout costs that wait too, unless you set {}. Choose that in the form, since it needs a longer lease.", field.name)
    });
    let of_change = advice.changes().into_iter().filter_map(|setting| {
        Some(match setting.key.name {
            name::LEASE if lock.lease < advice.query.lock.lease => {
                let work = limits(Requirement::Work).map(|(_, it)| ("Work", it));
                let (what, limit) = work.or(limits(Requirement::Pause).map(|(_, it)| ("A freeze", it)))?;
                let overlap = match lock.workload.is_scheduled() && lock.lease < lock.every {
                    true => " The lock is always over when the next job is due, so a job that is still running does not stop it.",
                    false => "",
                };
                format!(
                    "{what} of more than {} now costs the lock.{overlap}",
                    format_exact_nowrap(round_down(limit))
                )
            }
            name::HOLD if !lock.hold.is_zero() => {
                format!("The job cannot run again within {}.", format_exact_nowrap(lock.hold))
            }
            name::TRIES => "A waiter needs longer to report a lock that is stuck.".into(),
            name::POOL => "Each holder takes up a connection.".into(),
            name::LOCK_DELAY => {
                "Nothing holds the next client back from a holder that was only frozen.".into()
            }
            name::STORAGE if lock.storage == StorageCheckKind::Conditional => {
                "A client that is refused has to read again.".into()
            }
            name::STORAGE if lock.storage == StorageCheckKind::Transaction => {
                "The transaction stays open during the work.".into()
            }
            _ => return None,
        })
    });
    // Renewal depends on the service, and a lease that covers the work does not.
    let outage = limits(Requirement::Outage)
        .filter(|(now, then)| covers(*now, *then + Duration::from_secs(1)))
        .map(|(_, it)| match it.is_zero() {
            true => "Any outage during a renewal now costs the lock.".into(),
            false => format!(
                "An outage of more than {} now costs the lock.",
                format_exact_nowrap(round_down(it))
            ),
        });
    let room =
        (!advice.has_margin && advice.verdict() == Verdict::Change).then(|| NO_MARGIN_TEXT.into());
    wait.into_iter().chain(rollout).chain(of_change).chain(outage).chain(room).collect()
}

pub fn describe_risks(advice: &Advice) -> Vec<LinkedText> {
    let Some(lock) = advice.proposed.map(|it| it.lock) else { return Vec::new() };
    let shown = advice.risks.iter().map(|(risk, run)| LinkedText {
        text: describe_risk(*risk, run.setup()),
        query: run.resolved().map(Resolved::print_minimal),
    });
    let notes = lock.notes_on(NoteTopic::ResidualRisk).map(String::from);
    let (safest, settings) = advice.free_remedies();
    let unsafe_settings = settings.iter().map(|it| {
        format!(
            "One of your settings makes some faults worse. It costs nothing to {}.",
            describe_change(it.key, safest.params())
        )
    });
    unsafe_settings.chain(notes).map(|text| LinkedText { text, query: None }).chain(shown).collect()
}

/// What can happen, and what helps.
pub fn describe_risk(risk: Risk, lock: &Setup) -> String {
    let service = server_software_name(lock.service.kind());
    match risk {
        Risk::Hang if lock.workload.kind().is_leader() => "A leader that hangs keeps the lock, since its library still renews. Let a health check restart it.".into(),
        Risk::Hang => "Work that hangs keeps the lock for as long as its process lives. Give the work a time limit.".into(),
        Risk::WorkAfterLeaseLoss => "A holder that is cut off for longer works on without the lock. Stop the work when no renewal has got through for a lease.".into(),
        Risk::LateStepDown(length) => format!(
            "A leader that is cut off can stop {} after its lock is free. Stop by your own timer, and let the storage check.",
            format_exact_nowrap(round_up(length))
        ),
        Risk::StepDownOnDisconnect => "The leader stops within seconds if the service refuses its requests. Let it compete again afterwards.".into(),
        Risk::LockLostOnRestart => format!("A restart or a failover of {service} can lose the lock. Only a check at the storage or the receiver makes that harmless."),

        Risk::SkippedJobs => "Your work takes longer than its period, so some jobs are skipped.".into(),
    }
}

pub fn describe_relaxations(advice: &Advice) -> Vec<LinkedText> {
    let ways = advice.conflict.iter().flat_map(|it| &it.relaxations);
    ways.map(|way| LinkedText {
        text: describe_relaxation(advice, way),
        query: Some(way.query.print()),
    })
    .collect()
}

fn describe_relaxation(advice: &Advice, way: &Relaxation) -> String {
    let (own, milder) = (&advice.query, &way.query);
    let lengths = RequirementKey::ALL
        .iter()
        .filter(|&&it| own.requirements.get(it) != milder.requirements.get(it))
        .filter_map(|&length| {
            let value = format_exact_nowrap(milder.required_value(length)?);
            Some(match length {
                RequirementKey::FailoverTime => format!("wait up to {value} after a crash"),
                RequirementKey::Work => format!("keep the work below {value}"),
                RequirementKey::Pause => format!("survive a freeze of only {value}"),
                RequirementKey::Skew => format!("keep the timers within {value}"),
                RequirementKey::Outage => format!("survive an outage of only {value}"),
            })
        });
    let period = (own.lock.every != milder.lock.every)
        .then(|| format!("run the job only every {}", format_exact_nowrap(milder.lock.every)));
    let settings = changed_settings(milder.run().params(), way.lock.params())
        .into_iter()
        .filter(|it| it.value(way.lock.params()).duration().is_some());
    let settings: Vec<String> = settings
        .map(|it| format!("{}: {}", it.name(), format_setting_for_prose(&it, way.lock.params())))
        .collect();
    let settings =
        if settings.is_empty() { String::new() } else { format!(" {}.", settings.join(", ")) };
    format!(
        "{}.{settings}",
        capitalize(&join_with_and(&period.into_iter().chain(lengths).collect::<Vec<String>>()))
    )
}
