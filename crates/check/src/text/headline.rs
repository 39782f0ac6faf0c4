//! The first two lines of an answer, and the caption of its pictures.

use locksim_model::limits::NoLimit;
use locksim_model::{ClientId, Duration, FaultKind, OutageMode, Setup, StorageCheckKind};
use locksim_view::Resource;
use locksim_view::text::library::validation_error;
use locksim_view::text::limits::{format_exact_nowrap, outage_condition, round_down, round_up};
use locksim_view::text::{capitalize, format_approx, server_software_name};

use crate::adviser::{Advice, Assessment, Conflict, Reason, Requirement};
use crate::query::CheckQuery;

pub const NO_MARGIN_TEXT: &str = "There is no room for our usual margin of 50\u{a0}%.";

/// What is so, and why.
type Headline = (String, String);

pub fn headline(advice: &Advice) -> Headline {
    if let Some(conflict) = &advice.conflict {
        return conflict_headline(advice, conflict);
    }
    match advice.reason {
        Reason::Unmet(need) => {
            advice.assessment(need).map(|row| unmet_headline(advice, row)).unwrap_or_default()
        }
        Reason::Unprotected => unprotected_headline(&advice.query),
        Reason::LowMargin(need) => (
            "Your settings hold, with too little margin.".into(),
            format!("They cover {}, but not 50\u{a0}% more.", describe_requirement(advice, need)),
        ),
        Reason::AllMet if advice.has_margin => (
            "Your settings hold.".into(),
            "They cover all that you entered, with a margin of 50\u{a0}%.".into(),
        ),
        Reason::AllMet => (
            "Your settings hold.".into(),
            format!("They cover all that you entered. {NO_MARGIN_TEXT}"),
        ),
    }
}

/// A need with its length, as a noun.
pub fn describe_requirement(advice: &Advice, need: Requirement) -> String {
    let length = format_exact_nowrap(
        advice.assessment(need).and_then(|it| it.current.required).unwrap_or_default(),
    );
    match need {
        Requirement::LibraryRules => "the rules of the library".into(),
        Requirement::Work => format!("work of {length}"),
        Requirement::Attempts => format!("a wait of {length} for one’s turn"),
        Requirement::Period => {
            format!("a period of {}", format_exact_nowrap(advice.query.lock.every))
        }
        Requirement::Skew => format!("a timer that is {length} late"),
        Requirement::Pause => format!("a freeze of {length}"),
        Requirement::Outage => format!("an outage of {length}"),
        Requirement::FailoverTime => format!("a takeover within {length}"),
        Requirement::Partition => "a leader that is cut off".into(),
    }
}

fn conflict_headline(advice: &Advice, conflict: &Conflict) -> Headline {
    let need = describe_requirement(advice, conflict.requirement);
    match conflict.conflicts_with {
        Some(against) => (
            format!("You cannot have both: {need}, and {}.", describe_requirement(advice, against)),
            match against {
                Requirement::Period => "A lock that is still held for a late client also blocks the next job.",
                _ => "The others cannot tell a holder that is slow from one that is dead. They wait for both equally long.",
            }
            .into(),
        ),
        None if conflict.requirement == Requirement::FailoverTime => {
            (format!("We found no settings for {need}."), "Even the shortest lease that covers your other needs takes longer.".into())
        }
        None => (format!("We found no settings that cover {need}."), "Neither a longer lease nor another remedy of this lock helps.".into()),
    }
}

/// What happens if two work at once.
fn describe_violation(query: &CheckQuery) -> &'static str {
    match query.protected_resource() {
        Resource::Data if !query.is_protected() => "data is lost",
        Resource::Effect if !query.is_protected() => "a payment is made twice",
        Resource::Data | Resource::Effect | Resource::Work => "the work is done twice",
    }
}

fn unprotected_headline(query: &CheckQuery) -> Headline {
    let (title, why) = match query.protected_resource() {
        Resource::Effect => (
            "Your settings hold, but a payment can still be made twice.",
            "No lease outlasts every freeze or delay. The receiver has to notice the second request.",
        ),
        Resource::Data | Resource::Work if !query.run().setup().profile().has_lease() => (
            "If your data is in this database, you need no lock.",
            "An advisory lock can end with its session, and its holder writes on. A row lock ends together with the write.",
        ),
        Resource::Data | Resource::Work if query.lock.storage == StorageCheckKind::Fencing => (
            "Your settings hold, but your tokens can still lose data.",
            match query.lock.fence_reads {
                true => "After a failover, this service can give the same token to two clients.",
                false => "A late write gets through until the storage has seen the next token.",
            },
        ),
        Resource::Data | Resource::Work => (
            "Your settings hold, but one fault can still lose data.",
            "No lease outlasts every freeze or delay. The storage has to refuse the late write.",
        ),
    };
    (title.into(), why.into())
}

fn unmet_headline(advice: &Advice, row: &Assessment) -> Headline {
    let (query, run) = (&advice.query, advice.query.run());
    let lock = run.setup();
    let (needed, limit) =
        (capitalize(&describe_requirement(advice, row.requirement)), row.current.limit);
    let survived = format_exact_nowrap(round_down(limit.duration.unwrap_or_default()));
    let (title, why): Headline = match row.requirement {
        _ if limit.duration == Err(NoLimit::Unknown) => (
            "We cannot vouch for these settings.".into(),
            "They have too many renewals to try, or a release that frees the lock of another client.".into(),
        ),
        Requirement::LibraryRules => ("Your library does not accept these settings.".into(), validation_error(&run).unwrap_or_default()),
        Requirement::Work => work_headline(query, lock),
        Requirement::Attempts => (
            format!("A waiter gives up after {survived}."),
            format!("With your work and a crash of the holder, its turn can take {}.", format_exact_nowrap(row.current.required.unwrap_or_default())),
        ),
        Requirement::Period => (
            "Your minimum hold blocks the next job.".into(),
            format!("It lasts {}, and the job is due every {}.", format_exact_nowrap(lock.workload.min_hold()), format_exact_nowrap(lock.workload.period().unwrap_or_default())),
        ),
        Requirement::Skew => ("Your job can run twice.".into(), format!("After a short job, the lock is free again. {needed} starts the same job anew.")),
        Requirement::Pause if is_timer_paused(advice.evidence.setup()) => (
            format!("{needed} can make your job run twice."),
            "A client that is frozen when its timer fires comes late, and finds the lock free.".into(),
        ),
        Requirement::Pause if limit.duration.is_err() => (
            "You can lose the lock without any fault.".into(),
            "Your renewals do not get through in time.".into(),
        ),
        Requirement::Pause => (format!("{needed} can cost you the lock."), format!("At the worst moment, it survives only {survived}.")),
        Requirement::Outage => {
            let form = limit.witness.faults.first().and_then(|it| OutageMode::from_kind(it.kind));
            let form = form.map(|it| format!(", {}", outage_condition(it))).unwrap_or_default();
            let what = if lock.workload.kind().is_leader() { "stops your leader" } else { "can cost you the lock" };
            (format!("{needed} {what}."), format!("At the worst moment, it survives only {survived}{form}."))
        }
        Requirement::FailoverTime => failover_time_headline(lock, row),
        Requirement::Partition => (
            "Two leaders can work at once.".into(),
            match limit.duration {
                Ok(overlap) => format!("A leader that is cut off goes on for up to {} after its lock is free.", format_exact_nowrap(round_up(overlap))),
                Err(_) => "A leader that is cut off never stops.".into(),
            },
        ),
    };
    let granted = lock.profile().granted_lease;
    let cap = lock.service.requested_lease().is_some_and(|lease| granted < lease).then(|| {
        format!(
            " {} cuts your session to {}.",
            server_software_name(lock.service.kind()),
            format_exact_nowrap(granted)
        )
    });
    (title, why + &cap.unwrap_or_default())
}

fn is_timer_paused(trial: &Setup) -> bool {
    trial.faults.first().is_none_or(|it| it.target.client() != Some(ClientId::A))
        && trial.workload.kind().is_scheduled()
}

fn work_headline(query: &CheckQuery, lock: &Setup) -> Headline {
    let lease = lock.profile().granted_lease;
    let (title, cause) = if lock.profile().is_pooled() {
        (
            "Two clients can have your lock at once.".into(),
            "Behind PgBouncer, they share the connection that has it.".into(),
        )
    } else if lock.has_renewals() {
        (
            "You can lose the lock without any fault.".into(),
            "Your renewals do not get through in time.".into(),
        )
    } else {
        let title = match lock.max_work_duration().saturating_sub(lease) {
            Duration::ZERO => "Your lock can end before your work does.".into(),
            rest => format!("Your lock ends {} before your work does.", format_exact_nowrap(rest)),
        };
        (title, format!("Nothing renews its {}.", format_exact_nowrap(lease)))
    };
    // The next try of a job can be far off.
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
        false => (title, format!("{cause} Then {}, without any fault.", describe_violation(query))),
    }
}

fn failover_time_headline(lock: &Setup, row: &Assessment) -> Headline {
    let Ok(wait) = row.current.limit.duration else {
        return (
            "After a crash, your lock is stuck for ever.".into(),
            "It does not expire, and a dead client releases nothing.".into(),
        );
    };
    let what =
        if lock.workload.kind().is_scheduled() { "your job does not run" } else { "nobody works" };
    let cause = match lock.profile().has_lease() {
        true => format!(
            "A client that dies, or is killed by a deployment, keeps the lock for {}.",
            format_exact_nowrap(lock.profile().granted_lease)
        ),
        false => "Only TCP keepalive notices a host that has vanished.".into(),
    };
    (
        format!("After a crash, {what} for {}.", format_exact_nowrap(round_up(wait))),
        format!(
            "{cause} You can wait {}.",
            format_exact_nowrap(row.current.required.unwrap_or_default())
        ),
    )
}

/// What happens in the pictures.
pub fn caption(advice: &Advice, setup: &Setup) -> String {
    let fault = setup.faults.first().map(|fault| {
        let (who, length) =
            (fault.target.client().unwrap_or(ClientId::A), format_approx(fault.duration()));
        match fault.kind {
            FaultKind::Pause => format!("{who} freezes for {length}."),
            FaultKind::Crash => format!("{who} crashes while it has the lock."),
            FaultKind::Partition => format!("{who} is cut off from the lock service."),
            FaultKind::Delay => format!("{who}’s request is {length} late."),
            FaultKind::Failover => "The lock service fails over.".into(),
            FaultKind::Restart => "A lock server restarts.".into(),
            kind if OutageMode::from_kind(kind).is_some() => {
                format!("The lock service is away for {length}.")
            }
            _ => "One thing fails.".into(),
        }
    });
    let late = setup.last_start().since(setup.first_start());
    let timer = (setup.workload.kind().is_scheduled() && late >= Duration::from_secs(1))
        .then(|| format!("B’s timer is {} late.", format_approx(late)));
    let events: Vec<String> = timer.into_iter().chain(fault).collect();
    let events = if events.is_empty() { "Nothing fails.".into() } else { events.join(" ") };
    let has_invoices =
        advice.query.protected_resource() == Resource::Effect && !setup.workload.kind().is_leader();
    let invoices = if has_invoices { " Each payment shows the number of its invoice." } else { "" };
    let end = if setup.workload.kind().is_scheduled() {
        " A picture ends when the jobs only repeat."
    } else {
        ""
    };
    format!("A and B are two of your processes. {events}{invoices}{end}")
}
