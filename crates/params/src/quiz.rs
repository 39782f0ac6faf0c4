//! The quiz: a question about the state of a run at a given time.

use locksim_model::Duration;

use crate::keyword_enum;

keyword_enum! {
    /// The subject of a quiz question.
    QuizSubject {
        /// Which client's value is in storage.
        Stored = "stored",
        /// Which client holds the lock, according to the service.
        Holder = "holder",
        /// Whether an update is lost.
        Loss = "loss",
    }
}

/// A quiz question, as specified in a URL.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Quiz {
    /// The subject of the question.
    pub subject: QuizSubject,
    /// The time that the question refers to, as an offset from the start of the run. With `None`,
    /// the page chooses a time.
    pub at: Option<Duration>,
}
