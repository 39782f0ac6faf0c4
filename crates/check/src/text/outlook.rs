//! What follows from an answer: its price, what can still happen, and the ways out of a conflict.

use locksim_model::limits::covers;
use locksim_model::{Duration, Policy, Setup};
use locksim_params::Resolved;
use locksim_params::library::Topic;
use locksim_params::schema::{self, name};
use locksim_view::text::limits::{ceiling, floor, length_of};
use locksim_view::text::{capital, list, program_name};

use super::Remark;
use super::form::shown;
use super::headline::NO_ROOM;
use super::steps::action;
use crate::adviser::{Advice, Need, Risk, Verdict, WayOut, changes};
use crate::query::Length;

pub fn price(advice: &Advice) -> Vec<String> {
    let Some(lock) = advice.proposed.map(|it| it.lock) else { return Vec::new() };
    let setup = *advice.proposed.unwrap_or(advice.query).run().setup();
    let limits = |need| {
        advice
            .row(need)
            .and_then(|it| Some((it.now.limit.duration, it.proposed?.limit.duration.ok()?)))
    };
    let what =
        if setup.workload.kind().is_scheduled() { "the job does not run" } else { "nobody works" };
    let wait = limits(Need::Wait).and_then(|(now, then)| {
        let [now, then] = [now.ok()?, then].map(ceiling);
        let [before, after] = [now, then].map(length_of);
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
                let work = limits(Need::Work).map(|(_, it)| ("Work", it));
                let (what, limit) = work.or(limits(Need::Freeze).map(|(_, it)| ("A freeze", it)))?;
                let overlap = match lock.workload.is_scheduled() && lock.lease < lock.every {
                    true => " The lock is always over when the next job is due, so a job that is still running does not stop it.",
                    false => "",
                };
                format!(
                    "{what} of more than {} now costs the lock.{overlap}",
                    length_of(floor(limit))
                )
            }
            name::HOLD if !lock.hold.is_zero() => {
                format!("The job cannot run again within {}.", length_of(lock.hold))
            }
            name::TRIES => "A waiter needs longer to report a lock that is stuck.".into(),
            name::POOL => "Each holder takes up a connection.".into(),
            name::LOCK_DELAY => {
                "Nothing holds the next client back from a holder that was only frozen.".into()
            }
            name::STORAGE if lock.storage == Policy::Conditional => {
                "A client that is refused has to read again.".into()
            }
            name::STORAGE if lock.storage == Policy::Transaction => {
                "The transaction stays open during the work.".into()
            }
            _ => return None,
        })
    });
    // Renewal depends on the service, and a lease that covers the work does not.
    let outage = limits(Need::Outage)
        .filter(|(now, then)| covers(*now, *then + Duration::from_secs(1)))
        .map(|(_, it)| match it.is_zero() {
            true => "Any outage during a renewal now costs the lock.".into(),
            false => format!("An outage of more than {} now costs the lock.", length_of(floor(it))),
        });
    let room = (!advice.has_margin && advice.verdict() == Verdict::Change).then(|| NO_ROOM.into());
    wait.into_iter().chain(rollout).chain(of_change).chain(outage).chain(room).collect()
}

pub fn risks(advice: &Advice) -> Vec<Remark> {
    let Some(lock) = advice.proposed.map(|it| it.lock) else { return Vec::new() };
    let shown = advice.risks.iter().map(|(risk, run)| Remark {
        text: risk_words(*risk, run.setup()),
        query: run.linked().map(Resolved::print_minimal),
    });
    let notes = lock.notes_on(Topic::Risk).map(String::from);
    let (safest, settings) = advice.free_remedies();
    let unsafe_settings = settings.iter().map(|it| {
        format!(
            "One of your settings makes some faults worse. It costs nothing to {}.",
            action(it.key, safest.params())
        )
    });
    unsafe_settings.chain(notes).map(|text| Remark { text, query: None }).chain(shown).collect()
}

/// What can happen, and what helps.
pub fn risk_words(risk: Risk, lock: &Setup) -> String {
    let service = program_name(lock.service.kind());
    match risk {
        Risk::Hang if lock.workload.kind().is_leader() => "A leader that hangs keeps the lock, since its library still renews. Let a health check restart it.".into(),
        Risk::Hang => "Work that hangs keeps the lock for as long as its process lives. Give the work a time limit.".into(),
        Risk::WorksOn => "A holder that is cut off for longer works on without the lock. Stop the work when no renewal has got through for a lease.".into(),
        Risk::LateStop(length) => format!(
            "A leader that is cut off can stop {} after its lock is free. Stop by your own timer, and let the storage check.",
            length_of(ceiling(length))
        ),
        Risk::Disconnect => "The leader stops within seconds if the service refuses its requests. Let it compete again afterwards.".into(),
        Risk::Restart => format!("A restart or a failover of {service} can lose the lock. Only a check at the storage or the receiver makes that harmless."),

        Risk::SkippedJobs => "Your work takes longer than its period, so some jobs are skipped.".into(),
    }
}

pub fn ways_out(advice: &Advice) -> Vec<Remark> {
    let ways = advice.conflict.iter().flat_map(|it| &it.ways_out);
    ways.map(|way| Remark { text: way_out(advice, way), query: Some(way.query.print()) }).collect()
}

fn way_out(advice: &Advice, way: &WayOut) -> String {
    let (own, milder) = (&advice.query, &way.query);
    let lengths = Length::ALL
        .iter()
        .filter(|&&it| own.needs.get(it) != milder.needs.get(it))
        .filter_map(|&length| {
            let value = length_of(milder.length(length)?);
            Some(match length {
                Length::Wait => format!("wait up to {value} after a crash"),
                Length::Work => format!("keep the work below {value}"),
                Length::Freeze => format!("survive a freeze of only {value}"),
                Length::Skew => format!("keep the timers within {value}"),
                Length::Outage => format!("survive an outage of only {value}"),
            })
        });
    let period = (own.lock.every != milder.lock.every)
        .then(|| format!("run the job only every {}", length_of(milder.lock.every)));
    let settings = changes(milder.run().params(), way.lock.params())
        .into_iter()
        .filter(|it| it.value(way.lock.params()).length().is_some());
    let settings: Vec<String> =
        settings.map(|it| format!("{}: {}", it.name(), shown(&it, way.lock.params()))).collect();
    let settings =
        if settings.is_empty() { String::new() } else { format!(" {}.", settings.join(", ")) };
    format!(
        "{}.{settings}",
        capital(&list(&period.into_iter().chain(lengths).collect::<Vec<String>>()))
    )
}
