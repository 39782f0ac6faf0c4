//! The quiz: a question about one moment of a run.

use locksim_model::Duration;

use crate::keyword_enum;

keyword_enum! {
    /// What is asked.
    QuizSubject {
        /// Whose value the storage has.
        Stored = "stored",
        /// Who holds the lock, according to the service.
        Holder = "holder",
    }
}

/// A question, as a link has it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Quiz {
    /// What is asked.
    pub subject: QuizSubject,
    /// The moment that it is about, counted from the start of the run. `None`: the page chooses
    /// one.
    pub at: Option<Duration>,
}
