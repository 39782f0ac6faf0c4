//! What the owner of a lock needs, as the link says it.

use locksim_model::Duration;
use locksim_params::{Kind, keyword_enum, ranges};
use locksim_view::Resource;

keyword_enum! {
    /// A need that is a length of time. Its word is its key.
    Length {
        /// The longest work under the lock.
        Work = "work",
        /// The longest stall of the process.
        Freeze = "freeze",
        /// How far the timers of a job can differ.
        Skew = "skew",
        /// How long the lock service can be away.
        Outage = "outage",
        /// How long nobody may work after a crash.
        Wait = "wait",
    }
}

impl Length {
    /// The values that each of them can have.
    pub const KIND: Kind = Kind::Seconds(ranges::FAULT);

    /// Our guess for the freeze and the skew.
    pub const GUESS: Duration = Duration::from_secs(5);
}

/// The needs that a link gives. [`CheckQuery`](super::CheckQuery) knows what counts for the others.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Needs {
    /// What the lock is for.
    pub guards: Option<Resource>,
    /// See [`Length::Work`].
    pub work: Option<Duration>,
    /// See [`Length::Freeze`].
    pub freeze: Option<Duration>,
    /// See [`Length::Skew`].
    pub skew: Option<Duration>,
    /// See [`Length::Outage`].
    pub outage: Option<Duration>,
    /// See [`Length::Wait`].
    pub wait: Option<Duration>,
}

impl Needs {
    /// One of the lengths, if it is given.
    pub fn get(mut self, length: Length) -> Option<Duration> {
        *self.place(length)
    }

    /// The same with another value for one length.
    #[must_use]
    pub fn with(mut self, length: Length, value: Option<Duration>) -> Needs {
        *self.place(length) = value;
        self
    }

    fn place(&mut self, length: Length) -> &mut Option<Duration> {
        match length {
            Length::Work => &mut self.work,
            Length::Freeze => &mut self.freeze,
            Length::Skew => &mut self.skew,
            Length::Outage => &mut self.outage,
            Length::Wait => &mut self.wait,
        }
    }
}
