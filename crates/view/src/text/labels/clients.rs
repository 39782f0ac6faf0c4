//! The labels in the lanes of the clients.

use locksim_analysis::run::{
    ClientAttempt, ClockChange, DelayedMessage, HolderActivity, Interval, NEVER, StaleHolderReason,
};
use locksim_model::{ClientId, Duration, ServiceKind, Setup};
use locksim_params::Keyword;

use super::{LabelVariants, label_variants};
use crate::text::faults::message_name;
use crate::text::names::service_name;
use crate::text::phrases::{format_approx, format_duration};

/// A client that never gets the lock.
pub fn blocked_client(is_cut_off: bool, service: ServiceKind) -> LabelVariants {
    let why = is_cut_off
        .then(|| format!("cut off from {}, and never gets the lock", service_name(service)));
    why.into_iter().chain(label_variants(["never gets the lock", "never gets it"])).collect()
}

/// A client that waits for the lock, and for how long if that is known yet.
pub fn waiting_client(length: Option<Duration>) -> LabelVariants {
    length
        .map(|it| format!("waits for {}", format_approx(it)))
        .into_iter()
        .chain(label_variants(["waits"]))
        .collect()
}

/// A client that is frozen.
pub fn paused_client(length: Duration) -> LabelVariants {
    vec![format!("frozen for {}", format_duration(length)), "frozen".into()]
}

/// A frozen client whose lock is gone.
pub fn lock_lost() -> LabelVariants {
    label_variants(["has lost the lock", "lock lost", "no lock"])
}

/// What a client does while it has the lock.
pub fn holder_activity(pursuit: HolderActivity, service: ServiceKind) -> LabelVariants {
    let service = service_name(service);
    match pursuit {
        HolderActivity::Job(period) => vec![format!("job {period}"), period.to_string()],
        HolderActivity::Leading => label_variants(["leads"]),
        HolderActivity::Partitioned => vec![
            format!("keeps working, cut off from {service}"),
            format!("cut off from {service}"),
            "cut off".into(),
        ],
        HolderActivity::AwaitingReply => label_variants(["waits for an answer", "waits"]),
        HolderActivity::Working(Some(work)) => {
            vec![format!("works for {}", format_duration(work)), "works".into()]
        }
        HolderActivity::Working(None) => label_variants(["works"]),
    }
}

/// A client that goes on without the lock.
pub fn stale_holder(mistake: StaleHolderReason, service: ServiceKind) -> LabelVariants {
    match mistake {
        StaleHolderReason::OldPrimary => {
            label_variants(["has it only at the old server", "at the old server", "has no lock"])
        }
        StaleHolderReason::SharedConnection => {
            label_variants(["its connection is lent out", "shares it"])
        }
        StaleHolderReason::IgnoresLoss => {
            label_variants(["knows it, and writes all the same", "writes all the same"])
        }
        StaleHolderReason::ServiceLostLock => vec![
            format!("{} forgot the lock", service_name(service)),
            "forgotten".into(),
            "has no lock".into(),
        ],
        StaleHolderReason::Unaware => {
            label_variants(["only thinks it has the lock", "thinks it has the lock", "has no lock"])
        }
    }
}

/// A message that is held up or lost.
pub fn delayed_message(client: ClientId, delayed: &DelayedMessage, setup: &Setup) -> LabelVariants {
    let message = message_name(client, delayed.route, delayed.topic, setup);
    match delayed.delay {
        Some(by) => {
            let late = format!("{} late", format_duration(by));
            vec![format!("{message} is {late}"), late, "late".into()]
        }
        None => vec![format!("{message} is lost"), "a message is lost".into()],
    }
}

/// A client’s clock that is set.
pub fn clock_change(client: ClientId, clock: &ClockChange) -> LabelVariants {
    let to = clock.direction.keyword();
    let set = format!("clock set {to}");
    vec![format!("{}’s {set} by {}", client, format_duration(clock.by)), set]
}

/// A client that crashes or is shut down.
pub fn client_exit(client: &ClientAttempt) -> LabelVariants {
    let what = if client.crashed_at.is_some() { "crashes" } else { "shuts down" };
    vec![format!("{} {what}", client.id), what.into()]
}

/// A client whose work hangs.
pub fn hung_client(renews: bool) -> LabelVariants {
    match renews {
        true => {
            label_variants(["hangs, and its library keeps renewing", "hangs, but renews", "hangs"])
        }
        false => label_variants(["hangs"]),
    }
}

/// A time in which nobody works.
pub fn downtime(idle: Interval) -> LabelVariants {
    match idle.to {
        NEVER => label_variants(["nobody works, for ever", "nobody works"]),
        _ => vec![format!("no leader for {}", format_approx(idle.duration())), "no leader".into()],
    }
}

/// What a client says in a bubble.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BubbleKind {
    /// It is the first to ask for the lock.
    WantsToWrite,
    /// It is the first candidate.
    WantsToLead,
    /// It wants the same as the first.
    AlsoWantsLock,
    /// It stops waiting, or leading.
    GivesUp,
    /// It will never get the lock.
    StillWaiting,
    /// It is frozen just now.
    Paused,
    /// It has got no answer to its write.
    WriteUnacknowledged,
    /// It takes its lock for lost.
    Aborts,
    /// It is refused though it is not late.
    RejectedWhileHolding,
    /// It has the lock, as far as it knows.
    HoldsLock,
    /// It has heard that its write was refused.
    WriteRejected,
    /// It has heard that its data is saved.
    WriteAccepted,
    /// It knows that its lock is gone, and goes on.
    WritesAnyway,
    /// It does not know that its lock is gone.
    UnawareOfLoss,
}

/// The words of a bubble, from the longest form to the shortest.
pub fn bubble_text(thought: BubbleKind) -> &'static [&'static str] {
    match thought {
        BubbleKind::WantsToWrite => &["I want to save."],
        BubbleKind::WantsToLead => &["I want to lead."],
        BubbleKind::AlsoWantsLock => &["Me too."],
        BubbleKind::GivesUp => &["I give up."],
        BubbleKind::StillWaiting => &["Still waiting!"],
        BubbleKind::Paused => &["Zzz"],
        BubbleKind::WriteUnacknowledged => &["Is it saved?", "Saved?"],
        BubbleKind::Aborts => &["Too late. I stop.", "I stop."],
        BubbleKind::RejectedWhileHolding => &["But it is my turn!", "My turn!"],
        BubbleKind::HoldsLock => &["Mine!"],
        BubbleKind::WriteRejected => &["I must start over.", "Refused!"],
        BubbleKind::WriteAccepted => &["Saved!"],
        BubbleKind::WritesAnyway => &["I write anyway!", "Anyway!"],
        BubbleKind::UnawareOfLoss => &["Still mine!"],
    }
}

/// A client whose library keeps a lock that it could not release.
pub fn leaked_lock() -> LabelVariants {
    label_variants([
        "its release failed, its library keeps the lock",
        "its release failed",
        "no release",
    ])
}

/// A client that looks at its lease before it writes, and finds it good.
pub fn check_passed(client: ClientId) -> LabelVariants {
    vec![
        format!("{client} checks its lease: still good"),
        "lease still good".into(),
        "checked".into(),
    ]
}
