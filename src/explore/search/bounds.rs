//! What a search looks for, and how far it goes.

use super::scope::Scope;
use crate::link::{Details, Inquiry};
use crate::sim::choice::choices;
use crate::sim::{ClockSetting, Failover, FaultKind, LeaseClock, Outcome, Route, Setup};

choices! {
    /// What can go wrong in a run.
    Violation {
        /// Two clients believe at once that they hold the lock.
        BeliefOverlap = "overlap",
        /// Two clients may rely on the lock at once.
        LeaseOverlap = "double",
        /// The storage accepts a late write.
        Late = "late",
        /// A late write replaces the value of a later holder.
        Overwritten = "overwritten",
        /// An accepted write is based on an older value than the stored one.
        LostUpdate = "lost-update",
    }
}

impl Violation {
    /// Whether it happened in a run.
    pub fn is_in(self, outcome: &Outcome) -> bool {
        match self {
            Violation::BeliefOverlap => !outcome.belief_overlap.is_zero(),
            Violation::LeaseOverlap => !outcome.lease_overlap.is_zero(),
            Violation::Late => outcome.late_accepted > 0,
            Violation::Overwritten => outcome.overwritten > 0,
            Violation::LostUpdate => outcome.lost_updates > 0,
        }
    }

    /// What is looked for, as in "a run in which …".
    pub fn in_words(self) -> &'static str {
        match self {
            Violation::BeliefOverlap => "two clients think at once that they have the lock",
            Violation::LeaseOverlap => "two clients may rely on the lock at once",
            Violation::Late => "a late write is accepted",
            Violation::Overwritten => "a late write replaces newer data",
            Violation::LostUpdate => "data is lost",
        }
    }
}

choices! {
    /// The kinds of faults that a search can add.
    SearchedFault {
        /// A client stops for a while.
        Pause = "pause",
        /// A client dies.
        Crash = "crash",
        /// A write takes longer on its way.
        Delay = "delay",
        /// A client and the lock service, or one of its servers, cannot talk.
        Partition = "cut",
        /// The clock of a lock server is set forward.
        Jump = "jump",
        /// A lock server dies and comes back without its memory.
        Restart = "restart",
        /// The lock service loses its leader or its primary.
        Failover = "failover",
        /// A message never arrives.
        Lose = "lose",
        /// The clock of a client is set back.
        Back = "back",
        /// The lock service fails over, and a client still talks to the old server.
        Split = "split",
    }
}

impl SearchedFault {
    /// The kind that a fault counts as. Any trouble with a message but a late write counts as a loss.
    pub fn of(fault: &FaultKind) -> SearchedFault {
        match fault {
            FaultKind::Pause { .. } => SearchedFault::Pause,
            FaultKind::Crash { .. } => SearchedFault::Crash,
            FaultKind::Delay { route: Route::ToStorage, by: Some(_), .. } => SearchedFault::Delay,
            FaultKind::Delay { .. } => SearchedFault::Lose,
            FaultKind::Partition { .. } => SearchedFault::Partition,
            FaultKind::Jump { .. } => SearchedFault::Jump,
            FaultKind::SetClock { .. } => SearchedFault::Back,
            FaultKind::ServerCrash { .. } => SearchedFault::Restart,
            FaultKind::Failover => SearchedFault::Failover,
            FaultKind::Split { .. } => SearchedFault::Split,
        }
    }

    /// One of its kind in words.
    pub fn name(self) -> &'static str {
        match self {
            SearchedFault::Pause => "a freeze of a client",
            SearchedFault::Crash => "a crash of a client",
            SearchedFault::Delay => "a late write",
            SearchedFault::Partition => "a lost connection to the lock service",
            SearchedFault::Jump => "a jump of a lock server’s clock",
            SearchedFault::Restart => "a lock server that forgets everything",
            SearchedFault::Failover => "a failover of the lock service",
            SearchedFault::Lose => "a lost message",
            SearchedFault::Back => "a client’s clock that is set back",
            SearchedFault::Split => "an old server that lives on",
        }
    }
}

/// The word for no kind at all.
const NO_KIND: &str = "none";

/// Some kinds of faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Kinds(u16);

impl Kinds {
    /// All of them.
    pub const ALL: Kinds = Kinds(u16::MAX >> (u16::BITS as usize - SearchedFault::ALL.len()));
    /// The kinds that are tried by default. Lost messages are not, because there are so many of
    /// them, and the last two kinds are rare.
    pub(crate) const USUAL: Kinds = Kinds((1 << SearchedFault::Lose as u8) - 1);
    /// None of them.
    pub const NONE: Kinds = Kinds(0);

    /// The set of some kinds.
    pub const fn of(kinds: &[SearchedFault]) -> Kinds {
        match kinds {
            [] => Kinds::NONE,
            [first, others @ ..] => Kinds(1 << *first as u8 | Kinds::of(others).0),
        }
    }

    /// Whether one is among them.
    pub fn contains(self, kind: SearchedFault) -> bool {
        self.0 & 1 << kind as u8 != 0
    }

    /// The same with or without one of them.
    #[must_use]
    pub fn with(self, kind: SearchedFault, is_in: bool) -> Kinds {
        let bit = 1 << kind as u8;
        Kinds(if is_in { self.0 | bit } else { self.0 & !bit })
    }

    /// Those that are among them, in their order.
    pub fn iter(self) -> impl Iterator<Item = SearchedFault> {
        SearchedFault::ALL.iter().copied().filter(move |kind| self.contains(*kind))
    }

    /// The kinds that are in both sets.
    #[must_use]
    pub fn both(self, others: Kinds) -> Kinds {
        Kinds(self.0 & others.0)
    }

    /// Those that can happen in the runs of a setup, and can matter there.
    pub fn possible(setup: &Setup) -> Kinds {
        let all = SearchedFault::ALL.iter().filter(|kind| has_place_for(**kind, setup));
        all.fold(Kinds::NONE, |kinds, kind| kinds.with(*kind, true))
    }

    /// Reads words with a separator between them, or the word for none.
    ///
    /// # Errors
    ///
    /// Names what is no kind of fault, and what is.
    pub fn read(text: &str, separator: char) -> Result<Kinds, String> {
        let mut kinds = Kinds::NONE;
        if text == NO_KIND {
            return Ok(kinds);
        }
        for word in text.split(separator) {
            let kind = SearchedFault::from_word(word).ok_or_else(|| {
                let allowed = SearchedFault::WORDS.join(&separator.to_string());
                let what = match word {
                    "" => "needs a value".into(),
                    _ => format!("{word} is no kind of fault"),
                };
                format!("{what}: it takes some of {allowed}, or {NO_KIND}.")
            })?;
            kinds = kinds.with(kind, true);
        }
        Ok(kinds)
    }
}

/// What a search looks for, and in which runs. It adds at most [`Bounds::max_faults`] faults of some
/// kinds to those of the setup.
///
/// - A fault can begin before any step of the run. Some faults of a client can also begin between
///   its decision to write and its write.
/// - A pause or a cut ends at any later step of the same run, after [`Scope::longest`] at the
///   latest. A cut can also last until the run ends. A delayed write arrives at any later step
///   within the same time, so before or after each other message. Other messages are not delayed,
///   but can be lost.
/// - A server's clock is set forward by [`Scope::jumps`], and a client's clock back by as much. A
///   server is down for [`Scope::downs`]. An old server lives on until the run ends.
/// - Random values come from the seed of the setup.
/// - Of two faults of one kind at one place the second does not begin before the first is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// What is looked for.
    pub violation: Violation,
    /// How many faults are added at the most, up to [`Bounds::MOST`].
    pub max_faults: u8,
    /// Of which kinds.
    pub kinds: Kinds,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds { violation: Violation::LostUpdate, max_faults: 1, kinds: Kinds::USUAL }
    }
}

impl Bounds {
    /// How many faults can be added at the most.
    pub const MOST: u8 = 4;

    /// Reads what [`Bounds::print`] writes: `overwritten:2:pause.delay`. What is missing at the end
    /// is as by default.
    ///
    /// # Errors
    ///
    /// Names what is not possible, and what is.
    pub fn read(text: &str) -> Result<Bounds, String> {
        let mut bounds = Bounds::default();
        let mut parts = text.split(':').filter(|part| !part.is_empty());
        if let Some(word) = parts.next() {
            bounds.violation = Bounds::read_violation(word)?;
        }
        if let Some(number) = parts.next() {
            bounds.max_faults = Bounds::read_max_faults(number)?;
        }
        if let Some(words) = parts.next() {
            bounds.kinds = Kinds::read(words, '.')?;
        }
        match parts.next() {
            Some(part) => Err(format!("{part} is one part too many.")),
            None => Ok(bounds),
        }
    }

    /// Reads the word for what is looked for.
    ///
    /// # Errors
    ///
    /// Names it, and what is allowed.
    pub fn read_violation(word: &str) -> Result<Violation, String> {
        Violation::from_word(word).ok_or_else(|| {
            format!("{word} is not possible: it takes one of {}.", Violation::WORDS.join(", "))
        })
    }

    /// Reads a number of faults.
    ///
    /// # Errors
    ///
    /// Names it, and what is allowed.
    pub fn read_max_faults(text: &str) -> Result<u8, String> {
        let number = text.parse().ok().filter(|number| *number <= Bounds::MOST);
        number.ok_or_else(|| {
            format!(
                "{text} is not possible: it takes a number of faults from 0 to {}.",
                Bounds::MOST
            )
        })
    }

    /// Writes the bounds for a link.
    pub fn print(&self) -> String {
        let mut text = format!("{}:{}", self.violation.word(), self.max_faults);
        if self.kinds != Kinds::USUAL {
            let kinds: Vec<&str> = self.kinds.iter().map(SearchedFault::word).collect();
            let kinds = if kinds.is_empty() { NO_KIND.into() } else { kinds.join(".") };
            text = format!("{text}:{kinds}");
        }
        text
    }

    /// The bounds in a few sentences, as far as they go in the runs of a setup.
    pub fn in_words(&self, setup: &Setup) -> String {
        Scope::new(setup, *self).in_words()
    }
}

impl Details for Bounds {
    const INQUIRY: Inquiry = Inquiry::Search;

    fn read(text: &str) -> Result<Bounds, String> {
        Bounds::read(text)
    }

    fn print(&self) -> String {
        Bounds::print(self)
    }
}

/// Whether faults of a kind can happen in the runs of a setup, and can matter: a monotonic clock
/// cannot jump, but it can be slewed.
fn has_place_for(kind: SearchedFault, setup: &Setup) -> bool {
    let profile = setup.params().profile();
    let is_slewed = setup.params().clock == ClockSetting::Slew;
    match kind {
        SearchedFault::Pause
        | SearchedFault::Crash
        | SearchedFault::Delay
        | SearchedFault::Partition
        | SearchedFault::Lose => true,
        SearchedFault::Jump => is_slewed || profile.lease_clock == LeaseClock::Wall,
        // Most clients never look at their clock.
        SearchedFault::Back => {
            let looks = setup.clients().map(|client| setup.job(client));
            (is_slewed || profile.client_clock == LeaseClock::Wall)
                && looks.into_iter().any(|job| job.check || job.abort_on_lease_loss)
        }
        SearchedFault::Restart => profile.forgets,
        SearchedFault::Failover | SearchedFault::Split => match profile.failover {
            Failover::Election | Failover::Promotion => true,
            Failover::Restart => false,
        },
    }
}
