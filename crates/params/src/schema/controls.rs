//! The controls that an embedded simulator shows. A URL lists them by name, as in
//! `controls=lease,pause`.

use super::{CONNECTION_KEYS, KEYS, Key};

/// The names of the controls that do not correspond to a URL parameter.
pub const EXTRA_CONTROLS: [&str; 4] = ["steps", "tools", "next", "act"];

/// The controls that are shown if the URL has no `controls` parameter.
const DEFAULT_CONTROLS: [&str; 2] = ["lease", "pause"];

/// The suffix that marks a control as visible but read-only.
const LOCKED_SUFFIX: &str = ":locked";

/// The keyword for an empty list of controls.
const NONE_KEYWORD: &str = "none";

/// The set of controls that an embedded simulator shows. The default is `lease` and `pause`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Controls(Option<ControlSet>);

/// The controls that are shown and the controls that are read-only. Each field has one bit per
/// control, in the order of [`names`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct ControlSet {
    shown: u64,
    locked: u64,
}

/// Returns the names of all controls: first the URL parameters that have a control, then
/// [`EXTRA_CONTROLS`]. Those of the connection are only in the options panel.
pub fn names() -> impl Iterator<Item = &'static str> {
    let keys = KEYS
        .iter()
        .copied()
        .filter(|key| key.has_control() && !CONNECTION_KEYS.contains(key))
        .map(|key: &Key| key.name);
    keys.chain(EXTRA_CONTROLS)
}

fn control_bit(name: &str) -> Option<u64> {
    names().position(|known| known == name).map(|index| 1 << index)
}

impl ControlSet {
    const EMPTY: ControlSet = ControlSet { shown: 0, locked: 0 };

    fn default_set() -> ControlSet {
        let bits = DEFAULT_CONTROLS.into_iter().filter_map(control_bit);
        ControlSet { shown: bits.fold(0, |all, bit| all | bit), locked: 0 }
    }
}

impl Controls {
    /// The empty set of controls.
    pub const NONE: Controls = Controls(Some(ControlSet::EMPTY));

    /// Returns whether the named control is shown.
    pub fn has(self, name: &str) -> bool {
        control_bit(name).is_some_and(|bit| self.control_set().shown & bit != 0)
    }

    /// Returns whether the named control is shown and not read-only.
    pub fn offers(self, name: &str) -> bool {
        self.has(name) && !self.is_locked(name)
    }

    /// Returns whether the named control is read-only.
    pub fn is_locked(self, name: &str) -> bool {
        control_bit(name).is_some_and(|bit| self.control_set().locked & bit != 0)
    }

    /// Returns this set with the named control added, or `None` if the name is unknown or if
    /// `locked` is set for a control that cannot be locked.
    pub fn with(self, name: &str, locked: bool) -> Option<Controls> {
        let bit = control_bit(name)?;
        if locked && EXTRA_CONTROLS.contains(&name) {
            return None;
        }

        let mut set = self.control_set();
        set.shown |= bit;
        if locked {
            set.locked |= bit;
        } else {
            set.locked &= !bit;
        }

        // The default set has a single representation, so that it equals `Controls::default()`.
        if set == ControlSet::default_set() {
            return Some(Controls::default());
        }
        Some(Controls(Some(set)))
    }

    fn control_set(self) -> ControlSet {
        self.0.unwrap_or_else(ControlSet::default_set)
    }

    /// Parses a comma-separated list and returns the controls and the invalid entries. Only listed
    /// controls are shown, so a list without valid entries shows none.
    pub fn parse(text: &str) -> (Controls, Vec<&str>) {
        if text == NONE_KEYWORD {
            return (Controls::NONE, Vec::new());
        }

        let mut controls = Controls::NONE;
        let mut invalid = Vec::new();
        for entry in text.split(',').map(str::trim) {
            let (name, locked) = match entry.strip_suffix(LOCKED_SUFFIX) {
                Some(name) => (name, true),
                None => (entry, false),
            };
            match controls.with(name, locked) {
                Some(extended) => controls = extended,
                None => invalid.push(entry),
            }
        }
        (controls, invalid)
    }

    /// Prints the list in the format that [`Controls::parse`] accepts.
    pub fn print(self) -> String {
        let mut list = String::new();
        for name in names().filter(|name| self.has(name)) {
            if !list.is_empty() {
                list += ",";
            }
            list += name;
            if self.is_locked(name) {
                list += LOCKED_SUFFIX;
            }
        }
        if list.is_empty() { NONE_KEYWORD.into() } else { list }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_control_has_distinct_bit() {
        assert!(names().count() <= 64);
        for name in names() {
            let controls = Controls::NONE.with(name, false).expect("name is a control");
            assert_eq!(controls.print(), name);
            assert_eq!(Controls::parse(name), (controls, Vec::new()));
        }
    }

    #[test]
    fn parses_shown_and_locked_controls() {
        let (controls, invalid) = Controls::parse("pause, service:locked");
        assert!(invalid.is_empty());
        assert!(controls.has("service") && controls.is_locked("service"));
        assert!(controls.has("pause") && !controls.is_locked("pause"));
        assert!(!controls.has("steps") && !controls.has("lease"));
        assert_eq!(controls.print(), "service:locked,pause");
        assert_eq!(Controls::parse("none"), (Controls::NONE, Vec::new()));
        assert_eq!(Controls::NONE.print(), "none");
    }

    #[test]
    fn default_controls_in_any_order_equal_default() {
        assert_eq!(Controls::parse("pause,lease").0, Controls::default());
        assert!(Controls::default().has("pause") && !Controls::default().has("seed"));
    }

    #[test]
    fn invalid_entries_are_reported_and_valid_entries_kept() {
        for invalid in ["", "foo", "pause;lease", "t", "theme", "steps:locked", "pause:lock"] {
            assert_eq!(Controls::parse(invalid), (Controls::NONE, vec![invalid]), "{invalid}");
        }
        let (controls, invalid) = Controls::parse("foo,pause:locked,,bar");
        assert_eq!((controls.print().as_str(), invalid), ("pause:locked", vec!["foo", "", "bar"]));
    }
}
