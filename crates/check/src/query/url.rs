//! Parses and prints the checker's query string.

use std::borrow::Cow;

use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::library::LibraryId;
use locksim_params::schema;
use locksim_params::{
    Key, Keyword, MAX_QUERY_LEN, Notice, PageKeys, Params, Query, QueryParser, ThemeChoice, Value,
    ValueKind,
};

use super::{
    CheckQuery, KeySet, KeywordSet, PROTECTS_KEY, RequirementKey, Requirements, STORE_KEY, Setting,
    Store, default_lock, lock_keys,
};

/// The name of the URL parameter for [`CheckQuery::longest_gap`].
pub const LONGEST_GAP_KEY: &str = "longest-gap";

/// The value of a lock setting that is not known.
pub const UNKNOWN: &str = "unknown";

/// The value of a lock setting in [`CheckQuery::assumed`].
pub const ASSUMED: &str = "assumed";

/// The value of a requirement that is not stated, which withdraws the one in a comment.
pub const UNSTATED: &str = "unstated";

/// The name of the URL parameter for [`CheckQuery::unmodeled`].
pub const UNMODELED_KEY: &str = "unmodeled";

/// The name of the URL parameter for [`CheckQuery::allowed`].
pub const ALLOW_KEY: &str = "allow";

/// The name of the URL parameter for [`CheckQuery::symptom`].
pub const SYMPTOM_KEY: &str = "symptom";

/// Returns the lock settings that a query string mentions.
pub fn keys_in(text: &str) -> KeySet {
    let pairs = form_urlencoded::parse(text.trim_start_matches('?').as_bytes());
    pairs.filter_map(|(name, _)| lock_keys().find(|key| key.name == name)).collect()
}

/// Returns the last value that a query string has for `key`.
pub fn value_in<'a>(text: &'a str, key: &Key) -> Option<Cow<'a, str>> {
    let pairs = form_urlencoded::parse(text.as_bytes());
    pairs.filter(|(name, _)| name == key.name).last().map(|(_, value)| value)
}

/// Parses a URL parameter that is not in the schema and has one of the keywords of `T`.
fn parse_keyword<T: Keyword>(parser: &mut QueryParser, key: &'static str, text: &str) -> Option<T> {
    T::from_keyword(parser.parse_extra_key(key, &ValueKind::Choice(T::KEYWORDS), text)?.keyword()?)
}

/// Parses the items of a list of the keywords of `T`.
fn parse_keywords<'a, T: Keyword>(
    parser: &mut QueryParser,
    key: &'static str,
    words: impl Iterator<Item = &'a str>,
) -> Vec<T> {
    let parse = |word| {
        let allowed = || ValueKind::Choice(T::KEYWORDS).describe_allowed();
        let notice = || Notice::invalid_value(key, word, allowed(), String::new());
        T::from_keyword(word).ok_or_else(|| parser.notices.push(notice())).ok()
    };
    words.filter_map(parse).collect()
}

impl CheckQuery {
    /// Returns the keys of the checker's page.
    pub fn keys() -> PageKeys {
        let mut names = vec![
            schema::LIBRARY.name,
            schema::THEME.name,
            LONGEST_GAP_KEY,
            schema::OUTAGE_MODE.name,
            PROTECTS_KEY,
            STORE_KEY,
            SYMPTOM_KEY,
            ALLOW_KEY,
            UNMODELED_KEY,
        ];
        names.extend(RequirementKey::KEYWORDS);
        names.extend(lock_keys().map(|key| key.name));
        PageKeys::new(names, CheckQuery::accepts)
    }

    /// Returns whether each value in a query string is valid for its key, whatever the lock is.
    pub(crate) fn accepts(text: &str) -> bool {
        let mut parser = QueryParser::new(Query::default());
        let mut check = CheckQuery::of_lock(parser.query.params);
        for (name, value) in form_urlencoded::parse(text.as_bytes()) {
            check.parse_pair(&mut parser, &name, &value);
        }
        parser.notices.is_empty()
    }

    /// Returns the keys in the query string `stated` that make no difference to this lock.
    pub fn ignored_keys(&self, stated: &str) -> Vec<&'static str> {
        let is_ignored = |key: &&Key| {
            !(self.uses(key) || self.unknown.contains(key) || self.assumed.contains(key))
        };
        let mut ignored: Vec<&str> =
            keys_in(stated).keys().filter(is_ignored).map(|key| key.name).collect();
        if self.longest_gap.is_none() && stated.contains(LONGEST_GAP_KEY) {
            ignored.push(LONGEST_GAP_KEY);
        }
        ignored
    }

    /// Parses one `name=value` pair, into `parser` if it is the value of a lock setting.
    fn parse_pair(&mut self, parser: &mut QueryParser, name: &str, value: &str) {
        let is_named = |key: &&Key| key.name == name;
        let setting = lock_keys().find(is_named);
        let is_open = |key: &&Key| [UNKNOWN, ASSUMED].contains(&value) && *key != &schema::SERVICE;
        if let Some(key) = setting.filter(is_open) {
            parser.mark_seen(key.name);
            let set = if value == UNKNOWN { &mut self.unknown } else { &mut self.assumed };
            *set = set.with(key);
        } else if let Some(key) =
            setting.or([&schema::LIBRARY, &schema::THEME].into_iter().find(is_named))
        {
            parser.parse_key(key, value);
        } else if value == UNSTATED
            && let Some(name) = Requirements::names().find(|known| *known == name)
        {
            parser.mark_seen(name);
        } else if let Some(key) = RequirementKey::from_keyword(name) {
            let parsed = parser.parse_extra_key(key.keyword(), &RequirementKey::KIND, value);
            self.requirements = self.requirements.with(key, parsed.and_then(Value::duration));
        } else {
            match name {
                LONGEST_GAP_KEY => {
                    let gap = parser.parse_extra_key(LONGEST_GAP_KEY, &RequirementKey::KIND, value);
                    self.longest_gap = gap.and_then(Value::duration);
                }
                PROTECTS_KEY => {
                    self.requirements.protects = parse_keyword(parser, PROTECTS_KEY, value)
                }
                schema::name::OUTAGE_MODE => {
                    let modes = parse_keywords(parser, schema::name::OUTAGE_MODE, value.split(','));
                    self.requirements.outage_modes = KeywordSet::EMPTY.with(modes);
                }
                STORE_KEY => self.requirements.store = parse_keyword(parser, STORE_KEY, value),
                SYMPTOM_KEY => self.symptom = parse_keyword(parser, SYMPTOM_KEY, value),
                ALLOW_KEY => {
                    self.allowed =
                        self.allowed.with(parse_keywords(parser, ALLOW_KEY, value.split(',')))
                }
                UNMODELED_KEY => self.parse_unmodeled(parser, value),
                _ => parser.notices.push(CheckQuery::keys().unknown_key(name, value)),
            }
        }
    }

    /// Parses the list of what the model lacks. Two words of format 1 now stand for an unknown setting.
    fn parse_unmodeled(&mut self, parser: &mut QueryParser, text: &str) {
        let is_timeout = |word: &&str| ["timeouts", "own-client"].contains(word);
        if text.split(',').any(|word| is_timeout(&word)) {
            self.unknown = self.unknown.with(&schema::REQUEST_TIMEOUT);
            if parser.query.params.library == Some(LibraryId::Redisson) {
                self.unknown = self.unknown.with(&schema::RENEW_RETRY);
            }
        }
        let features = text.split(',').filter(|word| !is_timeout(word));
        self.unmodeled = self.unmodeled.with(parse_keywords(parser, UNMODELED_KEY, features));
    }

    /// Returns whether a query string must have the setting `key`, because it has no default.
    fn requires(&self, key: &'static Key) -> bool {
        (key.is_relevant)(&self.lock) && !Setting::of(key, &self.lock).has_default()
    }

    /// Parses a query string. A parameter with an invalid value keeps its default and produces a
    /// notice.
    pub fn parse(text: &str) -> (CheckQuery, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > MAX_QUERY_LEN {
            return (CheckQuery::parse("").0, vec![Notice::TooLong]);
        }
        let pairs = || form_urlencoded::parse(text.as_bytes());
        // Find the library and service first. They determine the defaults, which the other
        // parameters override regardless of their order.
        let library =
            value_in(text, &schema::LIBRARY).and_then(|keyword| LibraryId::from_keyword(&keyword));
        let service = value_in(text, &schema::SERVICE)
            .and_then(|keyword| ServiceKind::from_keyword(&keyword))
            .or(library.map(|library| library.spec().service));

        let mut parser = QueryParser::new(
            default_lock(library, service.unwrap_or(Params::default().service)).into(),
        );
        let mut check = CheckQuery::of_lock(parser.query.params);
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            check.parse_pair(&mut parser, &name, &value);
        }

        check.reconcile_store(&mut parser.notices);
        if let Some(library) = library.map(LibraryId::spec)
            && Some(library.service) != service
        {
            let allowed =
                format!("{} with library={}", library.service.keyword(), library.id.keyword());
            parser.notices.push(Notice::invalid_value(
                schema::SERVICE.name,
                parser.query.params.service.keyword(),
                allowed,
                String::new(),
            ));
        }

        // The checker allows any storage check with any workload, but the service must support it.
        let storage =
            std::mem::replace(&mut parser.query.params.storage, StorageCheckKind::Unchecked);
        parser.validate();
        let QueryParser { query, mut notices, .. } = parser;
        let lock = *query.params.resolve().params();
        check.lock = lock;
        check.theme = query.view.theme;
        check.longest_gap.take_if(|gap| *gap <= lock.every || !lock.workload.is_scheduled());
        if check.supports_storage_check(storage) {
            check.lock.storage = storage;
        } else {
            notices.push(Notice::UnsupportedStorageCheck { storage, service: lock.service });
        }

        for key in [&schema::LEASE, &schema::EVERY, &schema::RECHECK] {
            if check.requires(key) && (check.assumed.contains(key) || !keys_in(text).contains(key))
            {
                check.unknown = check.unknown.with(key);
                check.assumed = check.assumed.without(key);
            }
        }
        (check, notices)
    }

    /// Adds a notice if the store cannot hold the protected resource, and infers the resource from
    /// the store if it is not stated.
    fn reconcile_store(&mut self, notices: &mut Vec<Notice>) {
        let requirements = self.requirements;
        if let Some(store) = requirements.store
            && let Some(protects) = requirements.protects
            && !store.resources().contains(&protects)
        {
            let stores = Store::ALL.iter().filter(|other| other.resources().contains(&protects));
            let stores: Vec<&str> = stores.map(|other| other.keyword()).collect();
            let allowed = if stores.is_empty() { "no store".into() } else { stores.join(" or ") };
            let allowed = format!("{allowed} with {PROTECTS_KEY}={}", protects.keyword());
            notices.push(Notice::invalid_value(STORE_KEY, store.keyword(), allowed, String::new()));
        }

        let implied = requirements.store.and_then(|store| store.resources().first().copied());
        self.requirements = requirements.protecting(requirements.protects.or(implied));
    }

    /// Returns the `key=value` pair for a setting, whose value may be [`UNKNOWN`] or [`ASSUMED`].
    pub fn setting_pair(&self, key: &Key) -> String {
        let value = if self.unknown.contains(key) {
            UNKNOWN.into()
        } else if self.assumed.contains(key) {
            ASSUMED.into()
        } else {
            key.kind.print(self.lock.get(key))
        };
        [key.name, "=", &value].concat()
    }

    /// Returns the shortest equivalent query string, without a leading question mark.
    pub fn print(&self) -> String {
        let library = self.lock.library().map(|library| library.id);
        let current = Query::from(self.lock);
        let defaults = Query::from(default_lock(library, self.lock.service));
        let pair = |name: &str, value: &str| [name, "=", value].concat();

        let lock = match library {
            Some(library) => pair(schema::LIBRARY.name, library.keyword()),
            None => pair(schema::SERVICE.name, self.lock.service.keyword()),
        };
        let mut pairs = vec![lock];
        for key in lock_keys() {
            let is_open = self.unknown.contains(key) || self.assumed.contains(key);
            if is_open || (key.get)(&current) != (key.get)(&defaults) || self.requires(key) {
                pairs.push(self.setting_pair(key));
            }
        }
        if let Some(gap) = self.longest_gap {
            pairs.push(pair(LONGEST_GAP_KEY, &RequirementKey::KIND.print(Value::Duration(gap))));
        }

        if let Some(unmodeled) = self.unmodeled.pair(UNMODELED_KEY) {
            pairs.push(unmodeled);
        }
        pairs.extend(self.requirements.pairs());
        if let Some(allowed) = self.allowed.pair(ALLOW_KEY) {
            pairs.push(allowed);
        }
        if let Some(symptom) = self.symptom {
            pairs.push(pair(SYMPTOM_KEY, symptom.keyword()));
        }
        if self.theme != ThemeChoice::Auto {
            pairs.push(pair(schema::THEME.name, self.theme.keyword()));
        }
        pairs.join("&")
    }
}
