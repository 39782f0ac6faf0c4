//! Changes an input in the ways that the checker's page offers.
//!
//! The page edits a whole query, while the command line has a text and pairs that override it. Every
//! edit therefore ends by reducing the query to such pairs, and by combining those with the text as
//! the command line does. The two cannot disagree about a lock that way.

use locksim_params::{Key, Keyword as _, Notice, schema};

use super::{Input, pair_name, retain_pairs};
use crate::query::{
    ALLOW_KEY, CheckQuery, KeySet, SYMPTOM_KEY, UNSTATED, guessed_value, keys_in, lock_keys,
};
use crate::reader::FoundLock;

impl Input {
    /// Returns the input for a query that was not typed in field by field, such as that of a link.
    /// A setting counts as stated if the query string has it, and the text does not say the same.
    pub fn of_url(found: Option<FoundLock>, query_string: &str) -> (Input, Vec<Notice>) {
        let (Input { query, .. }, notices) = Input::new(None, query_string.trim_start_matches('?'));
        let found = found.filter(|lock| lock.kind.describes(&query.lock));
        let read = found.as_ref().map(|lock| Input::new(Some(lock.clone()), "").0);
        let url_keys = keys_in(query_string);
        let is_stated = |key: &&Key| {
            let is_in_url = url_keys.contains(key);
            let Some(read) = &read else { return is_in_url };
            let differs = read.query.setting_pair(key) != query.setting_pair(key);
            differs || (is_in_url && read.reading(key).is_none())
        };
        let stated = lock_keys().filter(is_stated).collect();
        (Input { query, stated, found }.normalized(), notices)
    }

    /// Returns the input after the user has changed its query, by editing the setting `key` if any.
    #[must_use]
    pub fn edited(self, query: CheckQuery, key: Option<&Key>) -> Input {
        let mut stated = key.into_iter().fold(self.stated, KeySet::with);
        if query.lock.storage != self.query.lock.storage {
            stated = stated.with(&schema::STORAGE);
        }
        let had_moved = self.has_moved_lease();
        let mut next = Input { query, stated, ..self };

        // The lease is back in the option that the text sets, so the text applies again.
        if let Some(lock) = &next.found
            && had_moved
            && !next.has_moved_lease()
        {
            let pairs = retain_pairs(&next.overrides(), |name| name != schema::LEASE.name);
            return next.with_overrides(lock, &pairs).0;
        }
        next = next.without_moved_lease();
        next.normalized()
    }

    /// Returns the input after the user has confirmed the guessed values of the settings `keys`.
    #[must_use]
    pub fn confirmed(self, keys: KeySet) -> Input {
        keys.keys().fold(self, |input, key| {
            let query = input.query.with_value(key, guessed_value(key, &input.query.lock));
            input.edited(query, Some(key))
        })
    }

    /// Returns the input without its text, and without the requirements of its comment.
    #[must_use]
    pub fn without_text(&self) -> Input {
        let requirements = CheckQuery::parse(&self.overrides()).0.requirements;
        Input {
            query: CheckQuery { requirements, ..self.query },
            stated: self.given(),
            found: None,
        }
    }

    /// Returns the input for another lock that was read. The requirements that apply to it and the
    /// storage check are kept, and so are the user's answers for whatever the text leaves open.
    #[must_use]
    pub fn with_found(&self, lock: FoundLock) -> Input {
        // What a comment states belongs to that lock alone.
        let entered = self.overrides();
        let Input { query: read, stated: commented, .. } = Input::new(Some(lock.clone()), "").0;

        let is_same = self.found.as_ref().is_some_and(|old| {
            old.kind == lock.kind && old.ordinal == lock.ordinal && old.signature == lock.signature
        });
        let is_open = |key: &Key| read.unknown.contains(key) || lock.reading(key).is_none();
        let is_answer = |key: &Key| is_same && is_open(key) && !self.query.unknown.contains(key);
        let is_kept =
            |key: &&Key| !commented.contains(key) && (*key == &schema::STORAGE || is_answer(key));
        let stated: KeySet = keys_in(&entered).keys().filter(is_kept).collect();
        let mut query =
            stated.keys().fold(read, |query, key| query.with_value(key, self.query.lock.get(key)));

        let carried = query.applicable(CheckQuery::parse(&entered).0.requirements);
        let carried = carried.pairs().collect::<Vec<String>>().join("&");
        let own = read.requirements.pairs().collect::<Vec<String>>().join("&");
        query.requirements = CheckQuery::parse(&Input::merge_pairs(&carried, &own)).0.requirements;
        if self.query.lock.library == read.lock.library {
            query.symptom = read.symptom.or(self.query.symptom);
        }
        query.theme = self.query.theme;
        Input { query, stated, found: Some(lock) }.without_moved_lease().normalized()
    }

    /// Returns the pairs that make this input of its text, as a query string. It has no pair that the
    /// text makes unnecessary. Without a text, it is the whole query.
    pub fn overrides(&self) -> String {
        let Some(lock) = &self.found else {
            let pairs = self.query.print();
            let ignored = self.query.ignored_keys(&pairs);
            return retain_pairs(&pairs, |name| {
                !ignored.contains(&name) && name != schema::THEME.name
            });
        };

        let mut pairs = self.differences_from(&Input::new(Some(lock.clone()), "").0);
        let meaning = |pairs: &[String]| {
            let (input, notices) = self.with_overrides(lock, &pairs.join("&"));
            (input.query, input.provenance(), notices)
        };
        let ignored = meaning(&pairs).0.ignored_keys(&pairs.join("&"));
        pairs.retain(|pair| !ignored.contains(&pair_name(pair)));

        let expected = meaning(&pairs);
        for index in (0..pairs.len()).rev() {
            let pair = pairs.remove(index);
            if meaning(&pairs) != expected {
                pairs.insert(index, pair);
            }
        }
        pairs.join("&")
    }

    /// Returns the reasons for which the command line would reject this input.
    pub fn mistakes(&self) -> Vec<Notice> {
        Input::new(self.found.clone(), &self.overrides()).1
    }

    /// Returns a pair for everything that is stated, unless the comment of `read` says the same.
    fn differences_from(&self, read: &Input) -> Vec<String> {
        let query = &self.query;
        let differs = |key: &&Key| {
            let is_commented = read.stated.contains(key)
                && query.setting_pair(key) == read.query.setting_pair(key);
            self.stated.contains(key) && !is_commented
        };
        let mut pairs: Vec<String> =
            lock_keys().filter(differs).map(|key| query.setting_pair(key)).collect();

        pairs.extend(query.requirements.pairs());
        for commented in read.query.requirements.pairs() {
            let name = pair_name(&commented);
            if !pairs.iter().any(|pair| pair_name(pair) == name) {
                pairs.push([name, "=", UNSTATED].concat());
            }
        }

        pairs.extend(query.allowed.pair(ALLOW_KEY));
        pairs.extend(query.symptom.map(|symptom| [SYMPTOM_KEY, "=", symptom.keyword()].concat()));
        pairs
    }

    /// Combines `lock` with `pairs` as the command line does, and keeps the page's theme.
    fn with_overrides(&self, lock: &FoundLock, pairs: &str) -> (Input, Vec<Notice>) {
        let (mut input, notices) = Input::new(Some(lock.clone()), pairs);
        input.query.theme = self.query.theme;
        (input, notices)
    }

    /// Returns the input that the command line makes of the text and the [`overrides`](Self::overrides).
    fn normalized(self) -> Input {
        match &self.found {
            Some(lock) => self.with_overrides(lock, &self.overrides()).0,
            None => self,
        }
    }
}
