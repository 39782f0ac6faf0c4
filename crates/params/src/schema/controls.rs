//! Which controls an embedded figure has, as a list of names.

use super::{KEYS, Key};
use crate::alias::Scope;

/// The parts that a figure can have besides the controls for keys.
pub const EXTRA_CONTROLS: [&str; 2] = ["steps", "tools"];

/// The controls of a figure whose link does not list any.
const DEFAULT_CONTROLS: [&str; 2] = ["lease", "pause"];

/// Follows the name of a control that readers see but cannot change.
const LOCKED_SUFFIX: &str = ":locked";

/// The word for a list without any controls.
const NONE_KEYWORD: &str = "none";

/// Which controls a figure has; by default, the usual ones.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Controls(Option<ControlSet>);

/// A list of controls, each of them a bit, in the order of [`names`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct ControlSet {
    shown: u64,
    locked: u64,
}

/// The names of all that can be listed: the keys with a control on the page, then [`PARTS`].
pub fn names() -> impl Iterator<Item = &'static str> {
    let keys = KEYS.iter().copied().filter(|key| key.has_control()).map(|key: &Key| key.name);
    keys.chain(EXTRA_CONTROLS)
}

fn control_bit(name: &str) -> Option<u64> {
    names().position(|known| known == name).map(|place| 1 << place)
}

impl ControlSet {
    const EMPTY: ControlSet = ControlSet { shown: 0, locked: 0 };

    fn default_set() -> ControlSet {
        let usual = DEFAULT_CONTROLS.into_iter().filter_map(control_bit);
        ControlSet { shown: usual.fold(0, |all, bit| all | bit), locked: 0 }
    }
}

impl Controls {
    /// No controls at all.
    pub const NONE: Controls = Controls(Some(ControlSet::EMPTY));

    /// Whether a figure has a control.
    pub fn has(self, name: &str) -> bool {
        control_bit(name).is_some_and(|bit| self.control_set().shown & bit != 0)
    }

    /// Whether a control cannot be changed.
    pub fn is_locked(self, name: &str) -> bool {
        control_bit(name).is_some_and(|bit| self.control_set().locked & bit != 0)
    }

    /// The same list with one more control. `None`: there is no control of this name, or it should
    /// be locked and cannot be.
    pub fn with(self, name: &str, locked: bool) -> Option<Controls> {
        let (bit, list) = (control_bit(name)?, self.control_set());
        let lock = if locked { bit } else { 0 };
        let can_be = !locked || !EXTRA_CONTROLS.contains(&name);
        let list = ControlSet { shown: list.shown | bit, locked: list.locked & !bit | lock };
        can_be.then_some(Controls((list != ControlSet::default_set()).then_some(list)))
    }

    fn control_set(self) -> ControlSet {
        self.0.unwrap_or_else(ControlSet::default_set)
    }

    /// Reads a list. Returns the controls, and the entries that name none. Controls that are not in
    /// the list are not shown, so a list with only wrong entries shows none.
    pub fn parse(text: &str) -> (Controls, Vec<&str>) {
        let (mut controls, mut wrong) = (Controls::NONE, Vec::new());
        if text == NONE_KEYWORD {
            return (controls, wrong);
        }
        for entry in text.split(',').map(str::trim) {
            let (name, locked) = match entry.strip_suffix(LOCKED_SUFFIX) {
                Some(name) => (name, true),
                None => (entry, false),
            };
            match controls.with(Scope::Key.canonical(name), locked) {
                Some(more) => controls = more,
                None => wrong.push(entry),
            }
        }
        (controls, wrong)
    }

    /// Writes the list in the way [`Controls::parse`] reads it.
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
    fn every_name_has_a_bit_of_its_own() {
        assert!(names().count() <= 64);
        for name in names() {
            let controls = Controls::NONE.with(name, false).expect("a name");
            assert_eq!(controls.print(), name);
            assert_eq!(Controls::parse(name), (controls, Vec::new()));
        }
    }

    #[test]
    fn a_list_says_what_is_shown_and_what_is_locked() {
        let (controls, wrong) = Controls::parse("pause, service:locked");
        assert!(wrong.is_empty());
        assert!(controls.has("service") && controls.is_locked("service"));
        assert!(controls.has("pause") && !controls.is_locked("pause"));
        assert!(!controls.has("steps") && !controls.has("lease"));
        assert_eq!(controls.print(), "service:locked,pause");
        assert_eq!(Controls::parse("none"), (Controls::NONE, Vec::new()));
        assert_eq!(Controls::NONE.print(), "none");
    }

    #[test]
    fn the_usual_controls_are_the_default_however_they_are_listed() {
        assert_eq!(Controls::parse("pause,lease").0, Controls::default());
        assert!(Controls::default().has("pause") && !Controls::default().has("seed"));
    }

    #[test]
    fn what_is_no_control_is_told_and_the_others_stand() {
        for wrong in ["", "foo", "pause;lease", "t", "embed", "steps:locked", "pause:lock"] {
            assert_eq!(Controls::parse(wrong), (Controls::NONE, vec![wrong]), "{wrong}");
        }
        let (controls, wrong) = Controls::parse("foo,pause:locked,,bar");
        assert_eq!((controls.print().as_str(), wrong), ("pause:locked", vec!["foo", "", "bar"]));
    }
}
