//! What a search looks for, and how far it goes.

use locksim_model::{FaultKind, Frequency, Property};

use super::inquiry::{Details, Inquiry};
use super::params::Params;
use crate::Keyword;

/// The word for no kind at all.
const NO_KIND: &str = "none";

/// Some kinds of faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Kinds(u32);

impl Kinds {
    /// Every kind of fault.
    pub const ALL: Kinds = Kinds(u32::MAX >> (u32::BITS as usize - FaultKind::ALL.len()));
    /// The kinds that are tried by default in a search for a property.
    pub fn usual(property: Property) -> Kinds {
        let rarest =
            if property.is_liveness() { Frequency::AgainstProgress } else { Frequency::Common };
        Kinds::those(|kind| kind.rules().frequency <= rarest)
    }

    fn those(are: impl Fn(FaultKind) -> bool) -> Kinds {
        FaultKind::ALL.iter().fold(Kinds::NONE, |kinds, &kind| kinds.with(kind, are(kind)))
    }
    /// The empty set.
    pub const NONE: Kinds = Kinds(0);

    /// The set of some kinds.
    pub const fn of(kinds: &[FaultKind]) -> Kinds {
        match kinds {
            [] => Kinds::NONE,
            [first, others @ ..] => Kinds(1 << *first as u8 | Kinds::of(others).0),
        }
    }

    /// Whether one is among them.
    pub fn contains(self, kind: FaultKind) -> bool {
        self.0 & 1 << kind as u8 != 0
    }

    /// The same with or without one of them.
    #[must_use]
    pub fn with(self, kind: FaultKind, is_in: bool) -> Kinds {
        let bit = 1 << kind as u8;
        Kinds(if is_in { self.0 | bit } else { self.0 & !bit })
    }

    /// Those that are among them, in their order.
    pub fn iter(self) -> impl Iterator<Item = FaultKind> {
        FaultKind::ALL.iter().copied().filter(move |kind| self.contains(*kind))
    }

    /// The kinds that are in both sets.
    #[must_use]
    pub fn both(self, others: Kinds) -> Kinds {
        Kinds(self.0 & others.0)
    }

    /// Those that can happen in the runs of a link, and can matter there.
    pub fn possible(params: &Params) -> Kinds {
        let setup = params.setup();
        Kinds::those(|kind| !setup.tried_targets(kind).is_empty())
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
            let kind = FaultKind::from_word(word).ok_or_else(|| {
                let allowed = FaultKind::WORDS.join(&separator.to_string());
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
/// kinds to those of the link.
///
/// - A fault can begin before any step of the run. Some faults of a client can also begin between
///   its decision to write and its write.
/// - A pause or a cut ends at any later step of the same run, after `Scope::longest` at the
///   latest. A cut can also last until the run ends. A delayed write arrives at any later step
///   within the same time, so before or after each other message. Other messages are not delayed,
///   but can be lost.
/// - A server's clock is set forward by `Scope::jumps`, and a client's clock back by as much. A
///   server is down for `Scope::downs`. An old server lives on until the run ends.
/// - Random values come from the seed of the link.
/// - Of two faults of one kind at one place the second does not begin before the first is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// What is looked for.
    pub property: Property,
    /// How many faults are added at the most, up to [`Bounds::MOST`].
    pub max_faults: u8,
    /// Of which kinds.
    pub kinds: Kinds,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds::usual(Property::LostUpdate)
    }
}

impl Bounds {
    /// How many faults can be added at the most.
    pub const MOST: u8 = 4;

    /// The same for another property. Kinds of faults that were not chosen by hand follow it.
    #[must_use]
    pub fn looking_for(self, property: Property) -> Bounds {
        let is_usual = self.kinds == Kinds::usual(self.property);
        Bounds {
            property,
            kinds: if is_usual { Kinds::usual(property) } else { self.kinds },
            ..self
        }
    }

    /// One fault of the usual kinds.
    pub fn usual(property: Property) -> Bounds {
        Bounds { property, max_faults: 1, kinds: Kinds::usual(property) }
    }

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
            bounds = Bounds::usual(Bounds::read_property(word)?);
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
    pub fn read_property(word: &str) -> Result<Property, String> {
        Property::SEARCHABLE.iter().copied().find(|it| it.word() == word).ok_or_else(|| {
            let words: Vec<&str> = Property::SEARCHABLE.iter().map(|it| it.word()).collect();
            format!("{word} is not possible: it takes one of {}.", words.join(", "))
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
        let mut text = format!("{}:{}", self.property.word(), self.max_faults);
        if self.kinds != Kinds::usual(self.property) {
            let kinds: Vec<&str> = self.kinds.iter().map(FaultKind::word).collect();
            let kinds = if kinds.is_empty() { NO_KIND.into() } else { kinds.join(".") };
            text = format!("{text}:{kinds}");
        }
        text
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
