//! The fault search for a URL's run, and the text form of its bounds.

use locksim_model::search::{Bounds, FaultKinds, SearchSpace};
use locksim_model::{FaultKind, Property, Setup};

use crate::alias::Scope;
use crate::analysis_request::{AnalysisKind, AnalysisOptions};
use crate::choices::Scenario;
use crate::keyword::Keyword;
use crate::ranges;
use crate::resolved::Resolved;

/// The keyword for the empty set of fault kinds.
const NONE_KEYWORD: &str = "none";

impl Resolved {
    /// Returns the run to which a search adds faults. It keeps the faults of the scenario `custom`, but
    /// not those of any other scenario.
    pub fn search_base(&self) -> Setup {
        match self.params().scenario == Scenario::Custom {
            true => *self.setup(),
            false => self.setup().with_faults([]),
        }
    }

    /// Returns the schedules that a search of this run tries. They include faults as long as those of
    /// the scenario, and only faults that a URL can express.
    pub fn search_space(&self, bounds: Bounds) -> SearchSpace {
        let longest = self.setup().faults.iter().map(|fault| fault.duration()).max();
        SearchSpace::new(self.search_base(), bounds)
            .covering(longest.unwrap_or_default())
            .with_horizon(*ranges::FAULT.end())
    }
}

/// Parses the keywords of fault kinds with `separator` between them, or `none`.
///
/// # Errors
///
/// Names the word that is not a fault kind, and lists those that are.
pub fn parse_kinds(text: &str, separator: char) -> Result<FaultKinds, String> {
    let mut kinds = FaultKinds::NONE;
    if text == NONE_KEYWORD {
        return Ok(kinds);
    }
    for word in text.split(separator) {
        let kind = FaultKind::from_keyword(Scope::Fault.canonical(word)).ok_or_else(|| {
            let allowed = FaultKind::KEYWORDS.join(&separator.to_string());
            let what = match word {
                "" => "needs a value".into(),
                _ => format!("{word} is no kind of fault"),
            };
            format!("{what}: it takes some of {allowed}, or {NONE_KEYWORD}.")
        })?;
        kinds = kinds.with(kind, true);
    }
    Ok(kinds)
}

/// Parses the keyword of a property that a search can look for.
///
/// # Errors
///
/// Names the word, and lists those that are allowed.
pub fn parse_property(word: &str) -> Result<Property, String> {
    Property::SEARCHABLE.iter().copied().find(|it| it.keyword() == word).ok_or_else(|| {
        let words: Vec<&str> = Property::SEARCHABLE.iter().map(|it| it.keyword()).collect();
        format!("{word} is not possible: it takes one of {}.", words.join(", "))
    })
}

/// Parses a number of faults from 0 to [`Bounds::MAX_FAULTS`].
///
/// # Errors
///
/// Names the text and the allowed range.
pub fn parse_max_faults(text: &str) -> Result<u8, String> {
    const MAX: u8 = Bounds::MAX_FAULTS;
    let number = text.parse().ok().filter(|number| *number <= MAX);
    number.ok_or_else(|| {
        format!("{text} is not possible: it takes a number of faults from 0 to {MAX}.")
    })
}

/// The text form is `overwritten:2:pause.delay`. Parts that are missing at the end have their defaults.
impl AnalysisOptions for Bounds {
    const KIND: AnalysisKind = AnalysisKind::Search;

    fn parse(text: &str) -> Result<Bounds, String> {
        let mut bounds = Bounds::default();
        let mut parts = text.split(':').filter(|part| !part.is_empty());
        if let Some(word) = parts.next() {
            bounds = Bounds::new(parse_property(word)?);
        }
        if let Some(number) = parts.next() {
            bounds.max_faults = parse_max_faults(number)?;
        }
        if let Some(words) = parts.next() {
            bounds.kinds = parse_kinds(words, '.')?;
        }
        match parts.next() {
            Some(part) => Err(format!("{part} is one part too many.")),
            None => Ok(bounds),
        }
    }

    fn print(&self) -> String {
        let mut text = format!("{}:{}", self.property.keyword(), self.max_faults);
        if self.kinds != FaultKinds::default_for(self.property) {
            let kinds: Vec<&str> = self.kinds.iter().map(FaultKind::keyword).collect();
            let kinds = if kinds.is_empty() { NONE_KEYWORD.into() } else { kinds.join(".") };
            text = format!("{text}:{kinds}");
        }
        text
    }
}
