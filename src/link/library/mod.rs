//! Client libraries: their defaults, and the settings of a run in their words.

mod entries;
mod field;

pub use entries::LIBRARIES;
pub use field::{Field, Unit};

use super::params::Params;
use super::{Key, Query, schema};
use crate::sim::{Duration, RecordRules};

/// The values of the key `library`.
pub(super) static WORDS: [&str; LIBRARIES.len() + 1] = {
    let mut words = [NONE; LIBRARIES.len() + 1];
    let mut index = 0;
    while index < LIBRARIES.len() {
        words[index + 1] = LIBRARIES[index].word;
        index += 1;
    }
    words
};

/// The value of the key `library` for a bare service.
pub(super) const NONE: &str = "none";

/// A library that takes locks.
#[derive(Debug)]
pub struct Library {
    /// Its value in a link.
    pub word: &'static str,
    /// Its name on the page.
    pub name: &'static str,
    /// The version that the entry describes.
    pub version: &'static str,
    /// The address of its source code.
    pub source: &'static str,
    /// Its service and its defaults, as a query.
    pub defaults: &'static str,
    /// What it does, and where the model differs.
    pub behaviour: &'static str,
    /// Its settings.
    pub fields: &'static [Field],
    /// The settings in its syntax. `{name}` stands for the value of a field. A line is left out if
    /// its field does not apply.
    pub code: &'static str,
    /// What begins a comment in its language.
    pub comment: &'static str,
    /// What it logs or throws when it has lost a lock, without the parts that vary.
    pub messages: &'static [&'static str],
}

impl PartialEq for Library {
    fn eq(&self, other: &Library) -> bool {
        self.word == other.word
    }
}

impl Eq for Library {}

impl Library {
    /// The library with this value in a link.
    pub fn from_word(word: &str) -> Option<&'static Library> {
        LIBRARIES.iter().find(|library| library.word == word)
    }

    /// The run with its defaults.
    pub fn params(&self) -> Params {
        Query::parse(self.defaults).0.params
    }

    /// Its field for a key in a run, if it has one.
    pub fn field(&self, key: &Key, params: &Params) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.key == key.name && (field.applies)(params))
    }

    /// The settings of a run in its syntax.
    pub fn code(&self, params: &Params) -> String {
        let fill = |line: &str| {
            self.fields.iter().try_fold(line.to_string(), |line, field| {
                let gap = ["{", field.name, "}"].concat();
                ((field.applies)(params) || !line.contains(&gap))
                    .then(|| line.replace(&gap, &field.expression(params)))
            })
        };
        let duties =
            self.duties(params).map(|it| format!("{} Your own code must {it}.", self.comment));
        duties.chain(self.code.lines().filter_map(fill)).collect::<Vec<String>>().join("\n")
    }

    /// What the clients of a run do, though no setting makes the library do it.
    fn duties(&self, params: &Params) -> impl Iterator<Item = String> {
        let lacks = |key| self.field(key, params).is_none();
        let renews = params.has_renewals()
            && (!self.params().has_renewals()
                || params.interval.is_some() && lacks(&schema::INTERVAL));
        let holds = !params.hold.is_zero() && lacks(&schema::HOLD);
        let interval = || Duration::from_millis(params.interval_for(params.lease).as_millis());
        let renewal = renews.then(|| format!("renew the lock every {} s", interval()));
        renewal
            .into_iter()
            .chain(holds.then(|| format!("keep the lock for at least {} s", params.hold)))
    }
}

/// The rule by which the library of a service would refuse these settings. The model still runs them.
///
/// The sources are `NewLeaderElector` of client-go, and `LockConfiguration` of ShedLock.
pub fn refusal(params: &Params) -> Option<String> {
    let lease = params.lease;
    let setup = params.setup();
    let (profile, jitter) = (setup.profile(), RecordRules::jitter(setup.renewal_interval()));
    match setup.renewal_deadline().filter(|_| profile.is_timed_by_waiters()) {
        Some(deadline) if deadline >= lease => Some(format!(
            "client-go refuses deadline={deadline}: RenewDeadline must be below LeaseDuration, {lease} s."
        )),
        Some(deadline) if deadline <= jitter => Some(format!(
            "client-go refuses deadline={deadline}: RenewDeadline must be above 1.2 times RetryPeriod, {jitter} s."
        )),
        None if profile.keeps_hold() && params.hold > lease => Some(format!(
            "ShedLock refuses hold={}: lockAtLeastFor must not be above lockAtMostFor, {lease} s.",
            params.hold
        )),
        Some(_) | None => None,
    }
}
