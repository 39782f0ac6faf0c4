//! Finds what a met requirement presumes about the user's client, although nobody has stated it.

use locksim_model::OutageMode;
use locksim_model::limits::LimitValue;
use locksim_params::library::{ConnectionProfile, Renewer};
use locksim_params::{CONNECTION_KEYS, Key, Params, schema};

use super::Evaluation;
use crate::adviser::requirement::Requirement;

impl Evaluation {
    /// Returns the settings of the connection and of the user's own renewal loop that are left open or
    /// may be another client's, and with whose other values the met `requirement` may be missed.
    pub(super) fn client_guesses(&self, requirement: Requirement) -> Vec<&'static Key> {
        let lock = &self.query.lock;
        let is_unlimited = self.has_value(requirement, LimitValue::Unbounded);
        if is_unlimited || !self.query.run().setup().has_renewals() {
            return Vec::new();
        }

        let mut guesses = Vec::new();
        let is_fault = matches!(requirement, Requirement::Pause | Requirement::Outage);
        if is_fault && lock.renewer() == Renewer::Application && lock.interval.is_none() {
            guesses.push(&schema::INTERVAL);
        }

        let matters = |key: &&Key| {
            let has_effect = *key != &schema::SILENCE_TIMEOUT
                || self.required.outage_modes.contains(OutageMode::Drop);
            has_effect && self.depends_on(requirement, key)
        };
        let (open, set): (Vec<&Key>, Vec<&Key>) = CONNECTION_KEYS
            .into_iter()
            .filter(matters)
            .partition(|key| lock.connection.get(key).is_none());
        guesses.extend(set.into_iter().filter(|key| self.provenance.guesses.contains(key)));

        let profiles = lock.connection_spec().map_or(&[][..], |spec| spec.profiles);
        let failing: Vec<&ConnectionProfile> = profiles
            .iter()
            .filter(|profile| open.iter().any(|key| profile.defaults.get(key).is_some()))
            .filter(|profile| self.fails_with(profile, requirement))
            .collect();
        guesses.extend(open.into_iter().filter(|key| {
            lock.library.is_none()
                || self.provenance.guesses.contains(key)
                || failing.iter().any(|profile| profile.defaults.get(key).is_some())
        }));
        guesses
    }

    /// Returns whether `requirement` is missed if the settings that are left open are those of `profile`.
    fn fails_with(&self, profile: &ConnectionProfile, requirement: Requirement) -> bool {
        let run = self.query.run();
        let connection = run.params().connection.or(profile.defaults);
        self.required
            .measure(requirement, &Params { connection, ..*run.params() }.resolve())
            .fails()
    }
}
