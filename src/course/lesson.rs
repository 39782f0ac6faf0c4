//! The lesson: the runs to which the next button leads from the first one, and what each teaches.

use crate::link::{Params, Query};

/// One run of the lesson.
pub struct Stop {
    /// Its query.
    pub link: &'static str,
    /// What it teaches, in one line.
    pub point: &'static str,
}

const fn stop(link: &'static str, point: &'static str) -> Stop {
    Stop { link, point }
}

/// The stops, in order. A test checks that [`next_step`](crate::analysis::next_step()) leads from each to the following.
pub const STOPS: [Stop; 9] = [
    stop("", "Any client can freeze, for example in a long garbage collection."),
    stop("storage=fencing", "The storage can refuse a client whose turn is over."),
    stop("storage=fencing&pause=3", "Both lines stay if B reads after A has saved."),
    stop("storage=fencing&pause=5.2", "A is told “saved”, and its line still gets lost."),
    stop(
        "storage=fencing&mark=on&pause=5.2",
        "This time A is told “refused”, so it can add its line again.",
    ),
    stop("service=redlock", "More servers do not help against a freeze. Redlock has no tokens."),
    stop(
        "service=redlock&storage=conditional",
        "The storage can refuse a write if the file has changed since the read.",
    ),
    stop(
        "service=redlock&scenario=clock-jump",
        "A clock that jumps ends A’s lease early. A still counts on it.",
    ),
    stop(
        "service=redlock&scenario=clock-jump&storage=conditional",
        "Versions protect the data. The lock only makes retries rare.",
    ),
];

/// What to remember after the last stop: a claim, and its reason.
pub const TAKEAWAYS: [(&str, &str); 3] = [
    ("A lease can end without its holder knowing.", "A frozen client wakes up and carries on."),
    ("A write from an old read loses data.", "It replaces lines that its client never saw."),
    ("The storage has to check.", "Use versions, or fencing tokens on both reads and writes."),
];

impl Stop {
    /// The settings of its run.
    pub fn params(&self) -> Params {
        Query::parse(self.link).0.params
    }
}

/// The index of a run in [`STOPS`], if it is part of the lesson.
pub fn position(params: &Params) -> Option<usize> {
    STOPS.iter().position(|stop| stop.params() == *params)
}
