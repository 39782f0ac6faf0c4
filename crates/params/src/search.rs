//! Sets up the fault search for a run, and parses and prints the search bounds.

use locksim_model::search::{Bounds, FaultKinds, SearchSpace};
use locksim_model::{FaultKind, Property, Setup};

use crate::choices::Scenario;
use crate::keyword::Keyword;
use crate::ranges;
use crate::resolved::Resolved;

/// The keyword for the empty set of fault kinds.
const NONE_KEYWORD: &str = "none";

impl Resolved {
    /// Returns the setup to which a search adds faults. It keeps the faults of a `custom` scenario,
    /// but not those of any other scenario.
    pub fn search_base(&self) -> Setup {
        if self.params().scenario == Scenario::Custom {
            *self.setup()
        } else {
            self.setup().with_faults([])
        }
    }

    /// Returns the space of fault schedules to search for this run. Its faults can last at least as
    /// long as the scenario's longest fault, but never longer than a URL can express.
    pub fn search_space(&self, bounds: Bounds) -> SearchSpace {
        let longest = self.setup().faults.iter().map(|fault| fault.duration()).max();
        SearchSpace::new(self.search_base(), bounds)
            .covering(longest.unwrap_or_default())
            .with_horizon(*ranges::FAULT.end())
    }
}

/// Parses a list of fault kind keywords separated by `separator`, or `none`.
///
/// # Errors
///
/// Returns a message that names the unknown keyword and lists the allowed ones.
pub fn parse_kinds(text: &str, separator: char) -> Result<FaultKinds, String> {
    let mut kinds = FaultKinds::NONE;
    if text == NONE_KEYWORD {
        return Ok(kinds);
    }
    for keyword in text.split(separator) {
        let kind = FaultKind::from_keyword(keyword).ok_or_else(|| {
            let allowed = FaultKind::KEYWORDS.join(&separator.to_string());
            let problem = match keyword {
                "" => "Missing fault kind".into(),
                _ => format!("Unknown fault kind: {keyword}"),
            };
            format!("{problem}. Expected any of {allowed}, or {NONE_KEYWORD}.")
        })?;
        kinds = kinds.with(kind, true);
    }
    Ok(kinds)
}

/// Parses the keyword of a property that a search can look for.
///
/// # Errors
///
/// Returns a message that names the keyword and lists the allowed ones.
pub fn parse_property(keyword: &str) -> Result<Property, String> {
    let found = Property::SEARCHABLE.iter().copied().find(|property| property.keyword() == keyword);
    found.ok_or_else(|| {
        let allowed: Vec<&str> =
            Property::SEARCHABLE.iter().map(|property| property.keyword()).collect();
        format!("Invalid property: {keyword}. Expected one of {}.", allowed.join(", "))
    })
}

/// Parses a number of faults from 0 to [`Bounds::MAX_FAULTS`].
///
/// # Errors
///
/// Returns a message that quotes the text and gives the allowed range.
pub fn parse_max_faults(text: &str) -> Result<u8, String> {
    const MAX: u8 = Bounds::MAX_FAULTS;
    let number = text.parse().ok().filter(|number| *number <= MAX);
    number.ok_or_else(|| format!("Invalid number of faults: {text}. Expected 0 to {MAX}."))
}

/// Parses bounds that are written as `property:max-faults:kinds`, such as
/// `overwritten:2:pause.delay`. Omitted trailing parts take their defaults.
///
/// # Errors
///
/// Returns a message that names the invalid part and what is allowed.
pub fn parse_bounds(text: &str) -> Result<Bounds, String> {
    let mut bounds = Bounds::default();
    let mut parts = text.split(':').filter(|part| !part.is_empty());
    if let Some(property) = parts.next() {
        bounds = Bounds::new(parse_property(property)?);
    }
    if let Some(number) = parts.next() {
        bounds.max_faults = parse_max_faults(number)?;
    }
    if let Some(kinds) = parts.next() {
        bounds.kinds = parse_kinds(kinds, '.')?;
    }
    match parts.next() {
        Some(part) => Err(format!("Unexpected extra option: {part}.")),
        None => Ok(bounds),
    }
}

/// Prints bounds in the format that [`parse_bounds`] accepts.
pub fn print_bounds(bounds: Bounds) -> String {
    let mut text = format!("{}:{}", bounds.property.keyword(), bounds.max_faults);
    if bounds.kinds != FaultKinds::default_for(bounds.property) {
        let kinds: Vec<&str> = bounds.kinds.iter().map(FaultKind::keyword).collect();
        let kinds = if kinds.is_empty() { NONE_KEYWORD.into() } else { kinds.join(".") };
        text = format!("{text}:{kinds}");
    }
    text
}
