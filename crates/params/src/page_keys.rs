//! Tells a page's own URL parameters from those that other sites add to a link.

use std::borrow::Cow;

use crate::Query;
use crate::notice::Notice;
use crate::schema::{COMPARE, FENCING_ALIAS, KEYS, THEME, TIME};

/// The length of the shortest key that can have a typo. A shorter one resembles too many foreign
/// keys, as `lag` does `lang`.
const MIN_TYPO_LEN: usize = 4;

/// The keys that one page reads.
///
/// Any other key is either a likely typo, which gets a notice, or *foreign*, such as the
/// `utm_source` of a newsletter. A likely typo resembles one of the page's keys, and has a value that
/// this key accepts, so `feed=rss` is not a typo for `seed`.
#[derive(Clone, Debug)]
pub struct PageKeys {
    names: Vec<&'static str>,
    /// Returns whether the page accepts a query string that has one of its keys.
    accepts: fn(&str) -> bool,
}

impl PageKeys {
    /// Creates the set of these `names`. `accepts` gets a query string with one of them, and returns
    /// whether its value is valid.
    pub fn new(names: Vec<&'static str>, accepts: fn(&str) -> bool) -> PageKeys {
        PageKeys { names, accepts }
    }

    /// Returns the keys of the pages and figures that show the run of a [`Query`].
    pub fn of_run() -> PageKeys {
        let names = KEYS.iter().map(|key| key.name).chain([FENCING_ALIAS, COMPARE]);
        let accepts = |pair: &str| !Query::parse(pair).1.iter().any(Notice::is_malformed_value);
        PageKeys::new(names.collect(), accepts)
    }

    /// Returns the keys that say what the page shows, which are all but `theme`.
    pub fn content_keys(&self) -> impl Iterator<Item = &'static str> {
        self.names.iter().copied().filter(|name| *name != THEME.name)
    }

    /// Returns whether a query string has one of the [`content_keys`](Self::content_keys).
    pub fn has_content_key(&self, query: &str) -> bool {
        pairs(query).any(|pair| self.content_keys().any(|key| key == pair.name))
    }

    /// Returns a query string without its foreign keys, and without a leading question mark.
    pub fn drop_foreign(&self, query: &str) -> String {
        let kept = pairs(query).filter(|pair| !self.is_foreign(pair));
        kept.map(|pair| pair.text).collect::<Vec<&str>>().join("&")
    }

    /// Returns the notice for a key that the page does not have. It names the key that was meant,
    /// if this is a likely typo.
    pub fn unknown_key(&self, name: &str, value: &str) -> Notice {
        Notice::unknown_key(name, self.intended(name, value))
    }

    fn is_foreign(&self, pair: &Pair<'_>) -> bool {
        if !self.names.contains(&&*pair.name) {
            return self.intended(&pair.name, &pair.value).is_none();
        }
        // Other sites use this key too, for a timestamp or a tracking code.
        pair.name == TIME.name && !(self.accepts)(pair.text)
    }

    /// Returns the key of which `name` is a likely typo. The prefix `amp;` remains of an ampersand
    /// that was escaped for HTML once too often.
    fn intended(&self, name: &str, value: &str) -> Option<&'static str> {
        let typed = normalize(name);
        let distance = |key: &&str| match normalize(key) {
            _ if name.strip_suffix(key).is_some_and(|rest| rest.ends_with("amp;")) => 0,
            key if key.len() < MIN_TYPO_LEN => usize::MAX,
            // The distance from a very long name takes long to compute.
            key if typed.chars().nth(key.len() + 1).is_some() => usize::MAX,
            key => strsim::osa_distance(&key, &typed),
        };
        let accepts_value = |key: &&str| {
            let encoded: String = form_urlencoded::byte_serialize(value.as_bytes()).collect();
            (self.accepts)(&[key, "=", &encoded].concat())
        };
        let similar = self.names.iter().copied().filter(|key| distance(key) <= 1);
        similar.filter(accepts_value).min_by_key(distance)
    }
}

/// A key with its value in a query string.
struct Pair<'a> {
    name: Cow<'a, str>,
    value: Cow<'a, str>,
    /// Both as they are written in the URL, without decoding.
    text: &'a str,
}

fn pairs(query: &str) -> impl Iterator<Item = Pair<'_>> {
    query.strip_prefix('?').unwrap_or(query).split('&').filter_map(|text| {
        let (name, value) = form_urlencoded::parse(text.as_bytes()).next()?;
        Some(Pair { name, value, text })
    })
}

/// Returns a key in lowercase, without hyphens and underscores.
fn normalize(key: &str) -> String {
    key.chars()
        .filter(|letter| !matches!(letter, '-' | '_'))
        .map(|letter| letter.to_ascii_lowercase())
        .collect()
}
