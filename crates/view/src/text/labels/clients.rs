//! Labels for the client lanes.

use locksim_analysis::Run;
use locksim_analysis::run::{
    ClientAttempt, ClockChange, DelayedMessage, HolderActivity, Interval, NEVER, StaleHolderReason,
};
use locksim_model::event::{AbortReason, LockEndReason, MessageTopic};
use locksim_model::fault::ClockDirection;
use locksim_model::{ClientId, Duration, Setup};
use locksim_params::{Keyword, PauseMeaning};

use super::{LabelVariants, label_variants};
use crate::text::faults::message_name;
use crate::text::phrases::{format_approx, format_duration};

/// Labels a client that never acquires the lock.
pub fn blocked_client() -> LabelVariants {
    label_variants(["never acquires the lock", "blocked"])
}

/// Labels a waiting client. The label says how long the client waits if `duration` is known.
pub fn waiting_client(duration: Option<Duration>) -> LabelVariants {
    match duration {
        Some(duration) => vec![format!("waits for {}", format_approx(duration)), "waits".into()],
        None => label_variants(["waits"]),
    }
}

/// Labels a restarted client that waits for the lock of its previous process.
pub fn waiting_for_old_lock() -> String {
    "waits for its old lock".into()
}

/// Labels a job's timer that fires `skew` after that of the first client.
pub fn late_timer(skew: Duration) -> LabelVariants {
    let skew = format_duration(skew);
    vec![
        format!("its timer fires {skew} late"),
        format!("timer {skew} late"),
        format!("{skew} late"),
    ]
}

/// Labels a paused client, with the duration if that is known.
pub fn paused_client(duration: Option<Duration>) -> LabelVariants {
    let mut variants = Vec::new();
    if let Some(duration) = duration {
        variants.push(format!("paused for {}", format_duration(duration)));
    }
    variants.extend(label_variants(["paused", "pause"]));
    variants
}

/// Labels what a client is doing while it holds the lock.
pub fn holder_activity(activity: HolderActivity) -> LabelVariants {
    match activity {
        HolderActivity::Job(period) => vec![format!("job {period}")],
        HolderActivity::Leading => label_variants(["leads"]),
        HolderActivity::AwaitingReply => label_variants(["waits for a reply", "waits"]),
        HolderActivity::Working(Some(work)) => {
            vec![format!("works for {}", format_duration(work)), "works".into()]
        }
        HolderActivity::Working(None) => label_variants(["works"]),
    }
}

/// Labels a client that has lost the lock with what it believes.
pub fn stale_holder(reason: StaleHolderReason) -> LabelVariants {
    match reason {
        StaleHolderReason::OldPrimary => {
            label_variants(["holds it only on the old primary", "on old primary"])
        }
        StaleHolderReason::SharedConnection => {
            label_variants(["its connection is shared", "shared"])
        }
        StaleHolderReason::IgnoresLoss => {
            label_variants(["lost the lock, but writes anyway", "writes anyway"])
        }
        StaleHolderReason::Unaware => label_variants([
            "thinks it still holds the lock",
            "thinks it holds the lock",
            "thinks it holds it",
        ]),
    }
}

/// Returns the variants of [`stale_holder`] for a label outside the client's bar.
pub fn stale_holder_with_subject(client: ClientId, reason: StaleHolderReason) -> LabelVariants {
    if reason == StaleHolderReason::SharedConnection {
        return vec![format!("{client}’s connection is shared")];
    }
    stale_holder(reason).iter().map(|belief| format!("{client} {belief}")).collect()
}

/// Labels a client that has lost the lock, if there is no room for what it believes.
pub fn lock_lost() -> LabelVariants {
    label_variants(["lock lost", "no lock"])
}

/// Labels a delayed or lost message.
pub fn delayed_message(client: ClientId, delayed: &DelayedMessage, setup: &Setup) -> LabelVariants {
    let message = message_name(client, delayed.route, delayed.topic, setup);
    match delayed.delay {
        Some(by) => {
            let late = format!("{} late", format_duration(by));
            vec![format!("{message} is {late}"), late, "late".into()]
        }
        None => vec![format!("{message} is lost"), "message lost".into()],
    }
}

/// Labels a renewal that a paused holder cannot send.
pub fn missed_renewal() -> LabelVariants {
    label_variants(["missed renewal", "no renewal"])
}

/// Labels a change to a client's clock.
pub fn clock_change(client: ClientId, clock: &ClockChange) -> LabelVariants {
    let direction = clock.direction.keyword();
    let by = format_duration(clock.by);
    let sign = if clock.direction == ClockDirection::Forward { '+' } else { '-' };
    vec![
        format!("{client}’s clock is set {direction} by {by}"),
        format!("{client}’s clock: {sign}{by}"),
        format!("clock {sign}{by}"),
        format!("{sign}{by}"),
    ]
}

/// Labels a client that crashes or shuts down.
pub fn client_exit(run: &Run, client: &ClientAttempt) -> LabelVariants {
    let what = if client.crashed_at.is_some() { "crashes" } else { "shuts down" };
    let exit = format!("{} {what}", client.id);
    let keeps_lock = client.shut_down_at.is_some()
        && client.released_at.or(client.lock_lost_at).is_none()
        && client
            .tenure
            .is_some_and(|index| run.tenures[index].end_reason == Some(LockEndReason::Expired));

    let mut variants = Vec::new();
    if keeps_lock {
        variants.push(format!("{exit} without releasing the lock"));
        variants.push(format!("{exit}, no release"));
    }
    variants.extend([exit, what.into()]);
    variants
}

/// Labels the start of a client's new process.
pub fn client_restart(client: ClientId) -> LabelVariants {
    vec![format!("{client} restarts"), "restarts".into()]
}

/// Labels the point at which a client stops its work, or stops waiting for the lock.
pub fn abort(run: &Run, client: &ClientAttempt, reason: AbortReason) -> LabelVariants {
    let confirmed_at = client.renewals.last().copied().or(client.acquired_at);
    let cannot_renew = run.setup().profile().has_lease()
        && client.lock_lost_at.is_none()
        && run.lost_messages(client.id).any(|streak| {
            (streak.header.attempt, streak.header.topic) == (client.number, MessageTopic::Renewal)
                && Some(streak.last) >= confirmed_at
        });
    match reason {
        AbortReason::SteppedDown if cannot_renew => {
            label_variants(["cannot renew, so steps down", "steps down"])
        }
        AbortReason::SteppedDown => label_variants(["steps down"]),
        _ if reason.was_waiting() => label_variants(["gives up"]),
        _ => label_variants(["aborts"]),
    }
}

/// Labels the handle of the scenario's fault until the user has dragged a handle.
pub fn drag_hint(meaning: Option<PauseMeaning>) -> LabelVariants {
    let mut variants = Vec::new();
    if meaning == Some(PauseMeaning::Pause) {
        variants.push("drag to change the pause".into());
    }
    variants.extend(label_variants(["drag to change", "drag"]));
    variants
}

/// Labels a client whose work hangs, and whose `renewer` keeps renewing, if it has one.
pub fn hung_client(renewer: Option<&str>) -> LabelVariants {
    let mut variants = Vec::new();
    if let Some(name) = renewer {
        variants.push(format!("hangs, but its {name} keeps renewing"));
        variants.push("hangs, but renews".into());
    }
    variants.push("hangs".into());
    variants
}

/// Labels an interval of downtime, which counts only from the start of a `late_candidate`.
pub fn downtime(idle: Interval, late_candidate: Option<ClientId>) -> LabelVariants {
    if idle.to == NEVER {
        return label_variants(["no further progress", "no progress"]);
    }
    let subject = late_candidate.map_or("no leader".into(), |client| format!("{client} waits"));
    vec![format!("{subject} for {}", format_approx(idle.duration())), "no leader".into()]
}

/// The situation that a client's speech bubble expresses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BubbleKind {
    /// The client is the first to request the lock.
    WantsToWrite,
    /// The client is the first to campaign for leadership.
    WantsToLead,
    /// The client requests the lock after another client has.
    AlsoWantsLock,
    /// The client stops waiting for the lock.
    StopsWaiting,
    /// The leader steps down.
    StepsDown,
    /// The client will never acquire the lock.
    StillWaiting,
    /// The client is paused.
    Paused,
    /// The client has received no reply to its write.
    WriteUnacknowledged,
    /// The client considers its lock lost and aborts.
    Aborts,
    /// The client's write is rejected even though it is not late.
    RejectedWhileHolding,
    /// The client believes that it holds the lock.
    HoldsLock,
    /// The client has learned that its write was rejected.
    WriteRejected,
    /// The client has learned that its write was accepted.
    WriteAccepted,
    /// The client knows that it has lost the lock, but writes anyway.
    WritesAnyway,
    /// The client does not know that it has lost the lock.
    UnawareOfLoss,
}

/// Returns the variants of a speech bubble's text, from longest to shortest.
pub fn bubble_text(kind: BubbleKind) -> &'static [&'static str] {
    match kind {
        BubbleKind::WantsToWrite => &["I want to write.", "Lock, please."],
        BubbleKind::WantsToLead => &["I want to lead."],
        BubbleKind::AlsoWantsLock => &["Me too."],
        BubbleKind::StopsWaiting => &["I give up."],
        BubbleKind::StepsDown => &["Stepping down.", "I resign."],
        BubbleKind::StillWaiting => &["Still waiting!"],
        BubbleKind::Paused => &["Zzz"],
        BubbleKind::WriteUnacknowledged => &["Did it work?", "Done?"],
        BubbleKind::Aborts => &["Too late. Abort.", "Abort."],
        BubbleKind::RejectedWhileHolding => &["But it’s my lock!", "My lock!"],
        BubbleKind::HoldsLock => &["Mine!"],
        BubbleKind::WriteRejected => &["I have to retry.", "Rejected!", "Failed!"],
        BubbleKind::WriteAccepted => &["Done!"],
        BubbleKind::WritesAnyway => &["Writing anyway!", "Anyway!"],
        BubbleKind::UnawareOfLoss => &["Still mine!"],
    }
}

/// Labels a client whose `renewer` keeps holding the lock after a failed release.
pub fn leaked_lock(renewer: &str) -> LabelVariants {
    let full = format!("release failed, so its {renewer} keeps the lock");
    vec![full, "release failed".into(), "no release".into()]
}

/// Labels a successful check of the lock before a write.
pub fn check_passed(client: ClientId, setup: &Setup) -> LabelVariants {
    let what = if setup.profile().has_lease() { "lease" } else { "lock" };
    vec![
        format!("{client} checks its {what}: still valid"),
        format!("{what} still valid"),
        "checked".into(),
    ]
}
