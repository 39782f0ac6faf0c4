//! The report's headline and explanation, and the caption of its timelines.

use locksim_model::limits::NoLimit;
use locksim_model::{ClientId, Duration, FaultKind, OutageMode, Setup, StorageCheckKind};
use locksim_view::Resource;
use locksim_view::text::library::validation_error;
use locksim_view::text::limits::{format_exact_nowrap, outage_condition, round_down, round_up};
use locksim_view::text::{capitalize, format_approx, server_software_name};

use crate::adviser::{Advice, Assessment, Conflict, Reason, Requirement};
use crate::query::CheckQuery;

pub const NO_MARGIN_TEXT: &str = "There is no room for the usual 50% margin.";

/// A headline and its explanation.
type Headline = (String, String);

pub fn headline(advice: &Advice) -> Headline {
    if let Some(conflict) = &advice.conflict {
        return conflict_headline(advice, conflict);
    }
    match advice.reason {
        Reason::Unmet(requirement) => advice
            .assessment(requirement)
            .map(|assessment| unmet_headline(advice, assessment))
            .unwrap_or_default(),
        Reason::Unprotected => unprotected_headline(&advice.query),
        Reason::LowMargin(requirement) => (
            "Your settings work, but the margin is too small.".into(),
            format!(
                "They tolerate {}, with less than a 50% margin.",
                describe_requirement(advice, requirement)
            ),
        ),
        Reason::AllMet if advice.has_margin => (
            "Your settings work.".into(),
            "They meet all your requirements with a 50% margin.".into(),
        ),
        Reason::AllMet => (
            "Your settings work.".into(),
            format!("They meet all your requirements. {NO_MARGIN_TEXT}"),
        ),
    }
}

/// Describes a requirement and its value for use in a sentence, for example "a pause of 5 s".
pub fn describe_requirement(advice: &Advice, requirement: Requirement) -> String {
    let duration = format_exact_nowrap(
        advice.assessment(requirement).and_then(|it| it.current.required).unwrap_or_default(),
    );
    match requirement {
        Requirement::LibraryRules => "the library’s rules".into(),
        Requirement::Work => format!("{duration} of work"),
        Requirement::Attempts => format!("a wait of {duration} for the lock"),
        Requirement::Period => {
            format!("a period of {}", format_exact_nowrap(advice.query.lock.every))
        }
        Requirement::Skew => format!("a scheduler skew of {duration}"),
        Requirement::Pause => format!("a pause of {duration}"),
        Requirement::Outage => format!("an outage of {duration}"),
        Requirement::FailoverTime => format!("failover within {duration}"),
        Requirement::Partition => "a partitioned leader".into(),
    }
}

fn conflict_headline(advice: &Advice, conflict: &Conflict) -> Headline {
    let requirement = describe_requirement(advice, conflict.requirement);
    match conflict.conflicts_with {
        Some(other) => (
            format!("No settings allow both {requirement} and {}.", describe_requirement(advice, other)),
            match other {
                Requirement::Period => "Holding the lock long enough to stop a late client would also block the next job.",
                _ => "Other clients cannot tell a slow holder from a dead one, so they wait just as long in both cases.",
            }
            .into(),
        ),
        None if conflict.requirement == Requirement::FailoverTime => {
            (format!("We found no settings that achieve {requirement}."), "Failover is too slow even with the shortest lease that meets your other requirements.".into())
        }
        None => (format!("No settings we tried can handle {requirement}."), "Neither a longer lease nor any other option of this lock helps.".into()),
    }
}

/// Describes the consequence of two clients working at the same time.
fn describe_violation(query: &CheckQuery) -> &'static str {
    match query.protected_resource() {
        Resource::Data if !query.is_protected() => "a write is lost",
        Resource::Effect if !query.is_protected() => "a payment is made twice",
        Resource::Data | Resource::Effect | Resource::Work => "the work is done twice",
    }
}

fn unprotected_headline(query: &CheckQuery) -> Headline {
    let (title, explanation) = match query.protected_resource() {
        Resource::Effect => (
            "Your settings work, but a payment can still be made twice.",
            "No lease can outlast every pause or delay, so the receiver must detect the duplicate request.",
        ),
        Resource::Data | Resource::Work if !query.run().setup().profile().has_lease() => (
            "If your data is in this database, you don’t need a separate lock.",
            "An advisory lock is lost when its session ends, but the holder can keep writing. A row lock is part of the same transaction as the write.",
        ),
        Resource::Data | Resource::Work if query.lock.storage == StorageCheckKind::Fencing => (
            "Your settings work, but you can lose data despite fencing.",
            match query.lock.fence_reads {
                true => "After a failover, this service can issue the same token to two clients.",
                false => "Storage accepts a late write until it has seen a newer token.",
            },
        ),
        Resource::Data | Resource::Work => (
            "Your settings work, but a single fault can still cause data loss.",
            "No lease can outlast every pause or delay, so storage must reject the late write.",
        ),
    };
    (title.into(), explanation.into())
}

fn unmet_headline(advice: &Advice, assessment: &Assessment) -> Headline {
    let (query, run) = (&advice.query, advice.query.run());
    let lock = run.setup();
    let (subject, limit) = (
        capitalize(&describe_requirement(advice, assessment.requirement)),
        assessment.current.limit,
    );
    let tolerated = format_exact_nowrap(round_down(limit.duration.unwrap_or_default()));
    let (title, explanation): Headline = match assessment.requirement {
        _ if limit.duration == Err(NoLimit::Unknown) => (
            "We cannot verify these settings.".into(),
            "Either they cause too many renewals to simulate, or a release can free another client’s lock.".into(),
        ),
        Requirement::LibraryRules => ("Your library rejects these settings.".into(), validation_error(&run).unwrap_or_default()),
        Requirement::Work => work_headline(query, lock),
        Requirement::Attempts => (
            format!("A waiter gives up after {tolerated}."),
            format!("If the holder crashes, acquiring the lock can take {}, given your work duration.", format_exact_nowrap(assessment.current.required.unwrap_or_default())),
        ),
        Requirement::Period => (
            "Your minimum hold blocks the next job.".into(),
            format!("It lasts {}, but the job runs every {}.", format_exact_nowrap(lock.workload.min_hold()), format_exact_nowrap(lock.workload.period().unwrap_or_default())),
        ),
        Requirement::Skew => ("Your job can run twice.".into(), format!("A short job releases the lock early. {subject} then lets another instance run the same job.")),
        Requirement::Pause if is_timer_paused(advice.evidence.setup()) => (
            format!("{subject} can make your job run twice."),
            "A client that is paused when its timer fires starts late and finds the lock free.".into(),
        ),
        Requirement::Pause if limit.duration.is_err() => (
            "You can lose the lock even without a fault.".into(),
            "Your renewals do not complete in time.".into(),
        ),
        Requirement::Pause => (format!("{subject} can cost you the lock."), format!("In the worst case, your settings tolerate only {tolerated}.")),
        Requirement::Outage => {
            let mode = limit.witness.faults.first().and_then(|it| OutageMode::from_kind(it.kind));
            let mode = mode.map(|it| format!(" {}", outage_condition(it))).unwrap_or_default();
            let effect = if lock.workload.kind().is_leader() { "makes your leader step down" } else { "can cost you the lock" };
            (format!("{subject} {effect}."), format!("In the worst case, your settings tolerate only {tolerated}{mode}."))
        }
        Requirement::FailoverTime => failover_time_headline(lock, assessment),
        Requirement::Partition => (
            "Two leaders can be active at the same time.".into(),
            match limit.duration {
                Ok(overlap) => format!("A partitioned leader keeps working for up to {} after its lock becomes available.", format_exact_nowrap(round_up(overlap))),
                Err(_) => "A partitioned leader never steps down.".into(),
            },
        ),
    };
    let granted = lock.profile().granted_lease;
    let cap = lock.service.requested_lease().is_some_and(|lease| granted < lease).then(|| {
        format!(
            " {} caps your session timeout at {}.",
            server_software_name(lock.service.kind()),
            format_exact_nowrap(granted)
        )
    });
    (title, explanation + &cap.unwrap_or_default())
}

fn is_timer_paused(setup: &Setup) -> bool {
    setup.faults.first().is_none_or(|it| it.target.client() != Some(ClientId::A))
        && setup.workload.kind().is_scheduled()
}

fn work_headline(query: &CheckQuery, lock: &Setup) -> Headline {
    let lease = lock.profile().granted_lease;
    let (title, cause) = if lock.profile().is_pooled() {
        (
            "Two clients can hold your lock at the same time.".into(),
            "Behind PgBouncer, they share the connection that holds the lock.".into(),
        )
    } else if lock.has_renewals() {
        (
            "You can lose the lock even without a fault.".into(),
            "Your renewals do not complete in time.".into(),
        )
    } else {
        let title = match lock.max_work_duration().saturating_sub(lease) {
            Duration::ZERO => "Your lock can expire before your work is done.".into(),
            shortfall => format!(
                "Your lock expires {} before your work is done.",
                format_exact_nowrap(shortfall)
            ),
        };
        (title, format!("The {} lease is never renewed.", format_exact_nowrap(lease)))
    };
    // The next scheduled run may start after the work has finished, so the violation is not
    // certain.
    match lock.workload.period().is_some_and(|period| lock.max_work_duration() < period)
        && !lock.profile().is_pooled()
    {
        true => (
            title,
            format!(
                "{cause} If another client starts the job after that, {}.",
                describe_violation(query)
            ),
        ),
        false => (
            title,
            format!("{cause} As a result, {} even without a fault.", describe_violation(query)),
        ),
    }
}

fn failover_time_headline(lock: &Setup, assessment: &Assessment) -> Headline {
    let Ok(failover_time) = assessment.current.limit.duration else {
        return (
            "After a crash, your lock is stuck forever.".into(),
            "The lock never expires, and a crashed client cannot release it.".into(),
        );
    };
    let effect =
        if lock.workload.kind().is_scheduled() { "your job does not run" } else { "work stops" };
    let cause = match lock.profile().has_lease() {
        true => format!(
            "A client that crashes or is killed during a deployment keeps the lock for {}.",
            format_exact_nowrap(lock.profile().granted_lease)
        ),
        false => "Only TCP keepalive can detect that the host is gone.".into(),
    };
    (
        format!("After a crash, {effect} for {}.", format_exact_nowrap(round_up(failover_time))),
        format!(
            "{cause} Your limit is {}.",
            format_exact_nowrap(assessment.current.required.unwrap_or_default())
        ),
    )
}

/// Returns the caption for the report's timelines.
pub fn caption(advice: &Advice, setup: &Setup) -> String {
    let fault = setup.faults.first().map(|fault| {
        let (client, duration) =
            (fault.target.client().unwrap_or(ClientId::A), format_approx(fault.duration()));
        match fault.kind {
            FaultKind::Pause => format!("Client {client} pauses for {duration}."),
            FaultKind::Crash => format!("Client {client} crashes while holding the lock."),
            FaultKind::Partition => {
                format!("Client {client} is partitioned from the lock service.")
            }
            FaultKind::Delay => format!("Client {client}’s request is delayed by {duration}."),
            FaultKind::Failover => "The lock service fails over.".into(),
            FaultKind::Restart => "A lock server restarts.".into(),
            kind if OutageMode::from_kind(kind).is_some() => {
                format!("The lock service is unavailable for {duration}.")
            }
            _ => "A single fault occurs.".into(),
        }
    });
    let skew = setup.last_start().since(setup.first_start());
    let timer = (setup.workload.kind().is_scheduled() && skew >= Duration::from_secs(1))
        .then(|| format!("Client B’s timer fires {} late.", format_approx(skew)));
    let events: Vec<String> = timer.into_iter().chain(fault).collect();
    let events = if events.is_empty() { "Nothing fails.".into() } else { events.join(" ") };
    let has_invoices =
        advice.query.protected_resource() == Resource::Effect && !setup.workload.kind().is_leader();
    let invoices = if has_invoices { " Each payment shows its invoice number." } else { "" };
    let end = if setup.workload.kind().is_scheduled() {
        " Each timeline ends once the pattern repeats."
    } else {
        ""
    };
    format!("Clients A and B are two of your processes. {events}{invoices}{end}")
}
