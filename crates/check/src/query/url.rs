//! Parses and prints the checker's query string.

use locksim_model::{ServiceKind, StorageCheckKind};
use locksim_params::alias::Scope;
use locksim_params::library::{LibraryId, SymptomId};
use locksim_params::schema;
use locksim_params::{
    Key, Keyword, MAX_QUERY_LEN, Notice, Params, Query, QueryParser, ThemeChoice, Value, ValueKind,
};

use super::{
    CheckQuery, KeySet, PROTECTS_KEY, RequirementKey, Requirements, STORE_KEY, Store, default_lock,
    lock_keys,
};

/// The name of the URL parameter for [`CheckQuery::longest_gap`].
pub const LONGEST_GAP_KEY: &str = "longest-gap";

/// The value of a lock setting that is not known.
pub const UNKNOWN: &str = "unknown";

/// The name of the URL parameter for [`CheckQuery::symptom`].
const SYMPTOM_KEY: &str = "symptom";

/// Returns the name that the checker uses for a URL parameter, which may be an older alias.
fn canonical(name: &str) -> &str {
    Scope::Requirement.canonical(Scope::Key.canonical(name))
}

/// Returns the lock settings that a query string mentions.
pub fn keys_in(text: &str) -> KeySet {
    let pairs = form_urlencoded::parse(text.trim_start_matches('?').as_bytes());
    pairs.filter_map(|(name, _)| lock_keys().find(|it| it.name == canonical(&name))).collect()
}

/// Parses a URL parameter that is not in the schema and has one of the keywords of `T`.
fn parse_keyword<T: Keyword>(parser: &mut QueryParser, key: &'static str, text: &str) -> Option<T> {
    T::from_keyword(parser.parse_extra_key(key, &ValueKind::Choice(T::KEYWORDS), text)?.keyword()?)
}

impl CheckQuery {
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
        let last = |key: &Key| pairs().filter(|(name, _)| name == key.name).last().map(|it| it.1);
        let library = last(&schema::LIBRARY).and_then(|keyword| LibraryId::from_keyword(&keyword));
        let service = (last(&schema::SERVICE)
            .and_then(|keyword| ServiceKind::from_keyword(&keyword)))
        .or(library.map(|it| it.spec().service));
        let mut parser = QueryParser::new(
            default_lock(library, service.unwrap_or(Params::default().service)).into(),
        );
        let (mut requirements, mut symptom) = (Requirements::default(), None);
        let (mut unknown, mut longest_gap) = (KeySet::default(), None);
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            let current = canonical(&name);
            let is_named = |key: &&Key| key.name == current;
            let setting = lock_keys().find(is_named);
            if let Some(key) = setting.filter(|it| value == UNKNOWN && *it != &schema::SERVICE) {
                parser.mark_seen(key.name);
                unknown = unknown.with(key);
            } else if let Some(key) =
                setting.or([&schema::LIBRARY, &schema::THEME].into_iter().find(is_named))
            {
                parser.parse_key(key, &value);
            } else if let Some(key) = RequirementKey::from_keyword(current) {
                let parsed = parser.parse_extra_key(key.keyword(), &RequirementKey::KIND, &value);
                requirements = requirements.with(key, parsed.and_then(Value::duration));
            } else if current == LONGEST_GAP_KEY {
                let parsed = parser.parse_extra_key(LONGEST_GAP_KEY, &RequirementKey::KIND, &value);
                longest_gap = parsed.and_then(Value::duration);
            } else if current == PROTECTS_KEY {
                requirements.protects = parse_keyword(&mut parser, PROTECTS_KEY, &value);
            } else if current == STORE_KEY {
                requirements.store = parse_keyword(&mut parser, STORE_KEY, &value);
            } else if current == SYMPTOM_KEY {
                symptom = parse_keyword(&mut parser, SYMPTOM_KEY, &value);
            } else {
                parser.notices.push(Notice::unknown_key(&name));
            }
        }
        let implied = requirements.store.and_then(|it| it.resources().first().copied());
        if let Some((store, protects)) = requirements.store.zip(requirements.protects)
            && !store.resources().contains(&protects)
        {
            let stores = Store::ALL.iter().filter(|it| it.resources().contains(&protects));
            let stores: Vec<&str> = stores.map(|it| it.keyword()).collect();
            let allowed = if stores.is_empty() { "no store".into() } else { stores.join(" or ") };
            let allowed = format!("{allowed} with {PROTECTS_KEY}={}", protects.keyword());
            let notice = Notice::invalid_value(STORE_KEY, store.keyword(), allowed, String::new());
            parser.notices.push(notice);
        }
        let requirements = requirements.protecting(requirements.protects.or(implied));
        if let Some(library) = library.map(LibraryId::spec).filter(|it| Some(it.service) != service)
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
        let mut check = CheckQuery {
            lock: *query.params.resolve().params(),
            unknown,
            longest_gap: longest_gap
                .filter(|it| *it > query.params.every && query.params.workload.is_scheduled()),
            requirements,
            symptom,
            theme: query.view.theme,
        };
        match check.supports_storage_check(storage) {
            true => check.lock.storage = storage,
            false => notices
                .push(Notice::UnsupportedStorageCheck { storage, service: check.lock.service }),
        }
        (check, notices)
    }

    /// Returns the shortest equivalent query string, without a leading question mark.
    pub fn print(&self) -> String {
        let library = self.lock.library().map(|it| it.id);
        let [current, defaults] =
            [self.lock, default_lock(library, self.lock.service)].map(Query::from);
        let pair = |name: &str, value: &str| [name, "=", value].concat();
        let lock = match library {
            Some(library) => pair(schema::LIBRARY.name, library.keyword()),
            None => pair(schema::SERVICE.name, self.lock.service.keyword()),
        };
        let settings = lock_keys().filter_map(|key| match (key.get)(&current) {
            _ if self.unknown.contains(key) => Some(pair(key.name, UNKNOWN)),
            value => {
                (value != (key.get)(&defaults)).then(|| pair(key.name, &key.kind.print(value)))
            }
        });
        let gap = self
            .longest_gap
            .map(|it| pair(LONGEST_GAP_KEY, &RequirementKey::KIND.print(Value::Duration(it))));
        let keywords = [
            (SYMPTOM_KEY, self.symptom.map(SymptomId::keyword)),
            (schema::THEME.name, (self.theme != ThemeChoice::Auto).then(|| self.theme.keyword())),
        ];
        let keywords =
            keywords.into_iter().filter_map(|(name, keyword)| Some(pair(name, keyword?)));
        [lock]
            .into_iter()
            .chain(settings)
            .chain(gap)
            .chain(self.requirements.pairs())
            .chain(keywords)
            .collect::<Vec<_>>()
            .join("&")
    }
}
