//! The labels in the lanes of the clients.

use locksim_analysis::run::{
    ClientAttempt, ClockSet, DelayedMessage, Interval, Mistake, NEVER, Pursuit,
};
use locksim_model::{ClientId, Duration, ServiceKind, Setup};
use locksim_params::Keyword;

use super::{Forms, forms};
use crate::text::faults::message_name;
use crate::text::names::service_name;
use crate::text::phrases::{about, seconds};

/// A client that never gets the lock.
pub fn stuck(is_cut_off: bool, service: ServiceKind) -> Forms {
    let why = is_cut_off
        .then(|| format!("cut off from {}, and never gets the lock", service_name(service)));
    why.into_iter().chain(forms(["never gets the lock", "never gets it"])).collect()
}

/// A client that waits for the lock, and for how long if that is known yet.
pub fn waiting(length: Option<Duration>) -> Forms {
    length
        .map(|it| format!("waits for {}", about(it)))
        .into_iter()
        .chain(forms(["waits"]))
        .collect()
}

/// A client that is frozen.
pub fn frozen(length: Duration) -> Forms {
    vec![format!("frozen for {}", seconds(length)), "frozen".into()]
}

/// A frozen client whose lock is gone.
pub fn lock_lost() -> Forms {
    forms(["has lost the lock", "lock lost", "no lock"])
}

/// What a client does while it has the lock.
pub fn pursuit(pursuit: Pursuit, service: ServiceKind) -> Forms {
    let service = service_name(service);
    match pursuit {
        Pursuit::Job(period) => vec![format!("job {period}"), period.to_string()],
        Pursuit::Leading => forms(["leads"]),
        Pursuit::CutOff => vec![
            format!("keeps working, cut off from {service}"),
            format!("cut off from {service}"),
            "cut off".into(),
        ],
        Pursuit::AwaitingAnswer => forms(["waits for an answer", "waits"]),
        Pursuit::Working(Some(work)) => {
            vec![format!("works for {}", seconds(work)), "works".into()]
        }
        Pursuit::Working(None) => forms(["works"]),
    }
}

/// A client that goes on without the lock.
pub fn mistake(mistake: Mistake, service: ServiceKind) -> Forms {
    match mistake {
        Mistake::OldServer => {
            forms(["has it only at the old server", "at the old server", "has no lock"])
        }
        Mistake::SharedConnection => forms(["its connection is lent out", "shares it"]),
        Mistake::Knowingly => forms(["knows it, and writes all the same", "writes all the same"]),
        Mistake::Forgotten => vec![
            format!("{} forgot the lock", service_name(service)),
            "forgotten".into(),
            "has no lock".into(),
        ],
        Mistake::Unaware => {
            forms(["only thinks it has the lock", "thinks it has the lock", "has no lock"])
        }
    }
}

/// A message that is held up or lost.
pub fn stray(client: ClientId, delayed: &DelayedMessage, setup: &Setup) -> Forms {
    let message = message_name(client, delayed.route, delayed.topic, setup);
    match delayed.by {
        Some(by) => {
            let late = format!("{} late", seconds(by));
            vec![format!("{message} is {late}"), late, "late".into()]
        }
        None => vec![format!("{message} is lost"), "a message is lost".into()],
    }
}

/// A client’s clock that is set.
pub fn clock_set(client: ClientId, clock: &ClockSet) -> Forms {
    let to = clock.to.word();
    let set = format!("clock set {to}");
    vec![format!("{}’s {set} by {}", client, seconds(clock.by)), set]
}

/// A client that crashes or is shut down.
pub fn end(client: &ClientAttempt) -> Forms {
    let what = if client.crashed.is_some() { "crashes" } else { "shuts down" };
    vec![format!("{} {what}", client.id), what.into()]
}

/// A client whose work hangs.
pub fn hanging(renews: bool) -> Forms {
    match renews {
        true => forms(["hangs, and its library keeps renewing", "hangs, but renews", "hangs"]),
        false => forms(["hangs"]),
    }
}

/// A time in which nobody works.
pub fn idle(idle: Interval) -> Forms {
    match idle.to {
        NEVER => forms(["nobody works, for ever", "nobody works"]),
        _ => vec![format!("no leader for {}", about(idle.length())), "no leader".into()],
    }
}

/// What a client says in a bubble.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Thought {
    /// It is the first to ask for the lock.
    WantsToSave,
    /// It is the first candidate.
    WantsToLead,
    /// It wants the same as the first.
    WantsItToo,
    /// It stops waiting, or leading.
    GivesUp,
    /// It will never get the lock.
    StillWaiting,
    /// It is frozen just now.
    Frozen,
    /// It has got no answer to its write.
    Unanswered,
    /// It takes its lock for lost.
    TooLate,
    /// It is refused though it is not late.
    Wronged,
    /// It has the lock, as far as it knows.
    Mine,
    /// It has heard that its write was refused.
    Refused,
    /// It has heard that its data is saved.
    Saved,
    /// It knows that its lock is gone, and goes on.
    WritesAnyway,
    /// It does not know that its lock is gone.
    StillMine,
}

/// The words of a bubble, from the longest form to the shortest.
pub fn speech(thought: Thought) -> &'static [&'static str] {
    match thought {
        Thought::WantsToSave => &["I want to save."],
        Thought::WantsToLead => &["I want to lead."],
        Thought::WantsItToo => &["Me too."],
        Thought::GivesUp => &["I give up."],
        Thought::StillWaiting => &["Still waiting!"],
        Thought::Frozen => &["Zzz"],
        Thought::Unanswered => &["Is it saved?", "Saved?"],
        Thought::TooLate => &["Too late. I stop.", "I stop."],
        Thought::Wronged => &["But it is my turn!", "My turn!"],
        Thought::Mine => &["Mine!"],
        Thought::Refused => &["I must start over.", "Refused!"],
        Thought::Saved => &["Saved!"],
        Thought::WritesAnyway => &["I write anyway!", "Anyway!"],
        Thought::StillMine => &["Still mine!"],
    }
}

/// A client whose library keeps a lock that it could not release.
pub fn leaking() -> Forms {
    forms(["its release failed, its library keeps the lock", "its release failed", "no release"])
}

/// A client that looks at its lease before it writes, and finds it good.
pub fn check_passed(client: ClientId) -> Forms {
    vec![
        format!("{client} checks its lease: still good"),
        "lease still good".into(),
        "checked".into(),
    ]
}
