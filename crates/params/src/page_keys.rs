//! Tells a page's own URL parameters from those that other sites add to a link.

use std::borrow::Cow;

use crate::alias::Scope;
use crate::notice::Notice;
use crate::schema::{COMPARE, FENCING_ALIAS, KEYS, THEME};

/// The length of the shortest key that can have a typo. A shorter one resembles too many foreign
/// keys, as `lag` does `lang`.
const MIN_TYPO_LEN: usize = 4;

/// The keys that one page reads, with their old spellings.
///
/// Any other key is either a likely typo, which gets a notice, or *foreign*, such as the
/// `utm_source` of a newsletter.
#[derive(Clone, Debug)]
pub struct PageKeys(Vec<&'static str>);

impl PageKeys {
    /// Creates the set of the `current` keys, and of their old spellings in `scopes`.
    pub fn new(current: &[&'static str], scopes: &[Scope]) -> PageKeys {
        let mut keys = current.to_vec();
        for scope in scopes {
            current.iter().for_each(|key| keys.extend(scope.aliases_of(key)));
        }
        PageKeys(keys)
    }

    /// Returns the keys of the pages and figures that show the run of a [`Query`](crate::Query).
    pub fn of_run() -> PageKeys {
        let names = KEYS.iter().map(|key| key.name).chain([FENCING_ALIAS, COMPARE]);
        PageKeys::new(&names.collect::<Vec<&str>>(), &[Scope::Key])
    }

    /// Returns the keys that say what the page shows, which are all but `theme`.
    pub fn content_keys(&self) -> impl Iterator<Item = &'static str> {
        self.0.iter().copied().filter(|name| *name != THEME.name)
    }

    /// Returns whether a query string has one of the [`content_keys`](Self::content_keys).
    pub fn has_content_key(&self, query: &str) -> bool {
        pairs(query).any(|(name, _)| self.content_keys().any(|key| key == name))
    }

    /// Returns a query string without its foreign keys, and without a leading question mark.
    pub fn drop_foreign(&self, query: &str) -> String {
        let is_kept = |name: &str| self.0.contains(&name) || self.intended(name).is_some();
        let kept = pairs(query).filter(|(name, _)| is_kept(name)).map(|(_, pair)| pair);
        kept.collect::<Vec<&str>>().join("&")
    }

    /// Returns the notice for a key that the page does not have. It names the key that was meant,
    /// if this is a likely typo.
    pub fn unknown_key(&self, name: &str) -> Notice {
        let current = |key| Scope::Requirement.canonical(Scope::Key.canonical(key));
        Notice::unknown_key(name, self.intended(name).map(current))
    }

    /// Returns the key of which `name` is a likely typo. The prefix `amp;` remains of an ampersand
    /// that was escaped for HTML once too often.
    fn intended(&self, name: &str) -> Option<&'static str> {
        let (keys, typed) = (self.0.iter().copied(), normalize(name));
        let distance = |key: &&str| match normalize(key) {
            _ if name.strip_suffix(key).is_some_and(|rest| rest.ends_with("amp;")) => 0,
            key if key.len() < MIN_TYPO_LEN => usize::MAX,
            // The distance from a very long name takes long to compute.
            key if typed.chars().nth(key.len() + 1).is_some() => usize::MAX,
            key => strsim::osa_distance(&key, &typed),
        };
        keys.min_by_key(distance).filter(|key| distance(key) <= 1)
    }
}

/// Returns the decoded key and the original text of each pair of a query string.
fn pairs(query: &str) -> impl Iterator<Item = (Cow<'_, str>, &str)> {
    let pairs = query.strip_prefix('?').unwrap_or(query).split('&');
    pairs.filter_map(|pair| Some((form_urlencoded::parse(pair.as_bytes()).next()?.0, pair)))
}

/// Returns a key in lowercase, without hyphens and underscores.
fn normalize(key: &str) -> String {
    key.chars()
        .filter(|letter| !matches!(letter, '-' | '_'))
        .map(|letter| letter.to_ascii_lowercase())
        .collect()
}
