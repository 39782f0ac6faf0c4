//! Sets of URL parameters and of keywords.

use std::marker::PhantomData;

use locksim_params::{KEYS, Key, Keyword};
use serde::{Deserialize, Serialize};

/// A set of URL parameters that is as cheap to copy as the query that contains it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct KeySet(u128);

const _: () = assert!(KEYS.len() <= u128::BITS as usize);

impl KeySet {
    fn bit(key: &Key) -> u128 {
        KEYS.iter().position(|known| *known == key).map_or(0, |index| 1 << index)
    }

    /// Returns whether `key` is in the set.
    pub fn contains(self, key: &Key) -> bool {
        self.0 & KeySet::bit(key) != 0
    }

    /// Returns whether the set has no key.
    pub fn is_empty(self) -> bool {
        self.0 == 0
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

/// A set of the variants of an enum that has at most 64.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KeywordSet<T>(u64, PhantomData<T>);

impl<T: Keyword> Default for KeywordSet<T> {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl<T: Keyword> KeywordSet<T> {
    /// The set without any member.
    pub const EMPTY: Self = KeywordSet(0, PhantomData);

    fn bit(member: T) -> u64 {
        let index = T::KEYWORDS.iter().position(|keyword| *keyword == member.keyword());
        index.map_or(0, |index| 1 << index)
    }

    /// Returns whether `member` is in the set.
    pub fn contains(self, member: T) -> bool {
        self.0 != 0 && self.0 & Self::bit(member) != 0
    }

    /// Returns the set with `members` added.
    #[must_use]
    pub fn with(self, members: impl IntoIterator<Item = T>) -> Self {
        let bits = members.into_iter().fold(self.0, |bits, member| bits | Self::bit(member));
        KeywordSet(bits, PhantomData)
    }

    /// Returns the set with `member` removed.
    #[must_use]
    pub fn without(self, member: T) -> Self {
        KeywordSet(self.0 & !Self::bit(member), PhantomData)
    }

    /// Returns the members in the order of their declaration.
    pub fn iter(self) -> impl Iterator<Item = T> {
        let all = T::KEYWORDS.iter().copied().filter_map(T::from_keyword);
        all.filter(move |member| self.contains(*member))
    }

    /// Returns the pair `key=a,b`, or `None` if the set is empty.
    pub fn pair(self, key: &str) -> Option<String> {
        if self.0 == 0 {
            return None;
        }
        let keywords: Vec<&str> = self.iter().map(T::keyword).collect();
        Some(format!("{key}={}", keywords.join(",")))
    }
}
