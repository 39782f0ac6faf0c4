//! A set of the simulator's URL parameters.

use locksim_params::{KEYS, Key};

/// A set of URL parameters that is as cheap to copy as the query that contains it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct KeySet(u64);

const _: () = assert!(KEYS.len() <= u64::BITS as usize);

impl KeySet {
    fn bit(key: &Key) -> u64 {
        KEYS.iter().position(|it| *it == key).map_or(0, |index| 1 << index)
    }

    /// Returns whether `key` is in the set.
    pub fn contains(self, key: &Key) -> bool {
        self.0 & KeySet::bit(key) != 0
    }

    /// Returns the set with `key` added.
    #[must_use]
    pub fn with(self, key: &Key) -> KeySet {
        KeySet(self.0 | KeySet::bit(key))
    }

    /// Returns the set with `key` removed.
    #[must_use]
    pub fn without(self, key: &Key) -> KeySet {
        KeySet(self.0 & !KeySet::bit(key))
    }

    /// Returns the parameters in the order in which they appear in a URL.
    pub fn keys(self) -> impl Iterator<Item = &'static Key> {
        let all = KEYS.iter().enumerate();
        all.filter(move |(index, _)| self.0 >> index & 1 == 1).map(|(_, key)| *key)
    }
}

impl<'a> FromIterator<&'a Key> for KeySet {
    fn from_iter<I: IntoIterator<Item = &'a Key>>(keys: I) -> KeySet {
        keys.into_iter().fold(KeySet::default(), KeySet::with)
    }
}
