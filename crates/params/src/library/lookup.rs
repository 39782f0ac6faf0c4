//! Looks up a library's defaults, fields, notes and rules in its spec.

use locksim_model::{Duration, ServiceKind, Setup};

use super::settings::Rule;
use super::{Field, LibraryId, LibrarySpec, NoteTopic, Relation, Renewer};
use crate::{Key, Keyword, Params, Query, UsingMode, schema};

impl LibraryId {
    /// Returns the parameters for this library with its defaults.
    pub fn default_params(self) -> Params {
        let library = self.spec();
        let params = Params { library: Some(self), service: library.service, ..Params::default() };
        let mut query = Query::from(params);
        for (key, text) in library.defaults {
            if let Some(value) = key.kind.parse(text) {
                (key.set)(&mut query, value);
            }
        }
        query.params
    }

    /// Returns the library's default parameters, overridden by the query string `overrides`.
    pub fn params_with(self, overrides: &str) -> Params {
        Query::parse(&["library=", self.keyword(), "&", overrides].concat()).0.params
    }
}

impl LibrarySpec {
    /// Returns the library's setting for the URL parameter `key`, or `None` if the library uses no
    /// such setting in this run.
    pub fn field(&self, key: &Key, params: &Params) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.key == key && field.applies(params))
    }
}

/// A setting that a library does not accept.
#[derive(Clone, Copy, Debug)]
pub struct RuleViolation {
    /// The library that has the rule.
    pub library: &'static LibrarySpec,
    /// The setting that violates the rule.
    pub field: &'static Field,
    /// How the value must compare with the bound.
    pub relation: Relation,
    /// The value of the setting.
    pub value: Duration,
    /// The value of the rule's bound.
    pub bound: Duration,
    /// The library's name for the bound, such as `LeaseDuration`, or `None` if the bound is a
    /// constant.
    pub bound_name: Option<&'static str>,
}

impl Params {
    /// Returns the selected library, or `None` if there is none or it uses a different service.
    pub fn library(&self) -> Option<&'static LibrarySpec> {
        self.library.map(LibraryId::spec).filter(|library| library.service == self.service)
    }

    /// Returns the selected library's setting for the URL parameter `key`, or `None` if it uses no
    /// such setting in this run.
    pub fn library_field(&self, key: &Key) -> Option<&'static Field> {
        self.library()?.field(key, self)
    }

    /// Returns the selected library's notes on a topic.
    pub fn notes_on(&self, topic: NoteTopic) -> impl Iterator<Item = &'static str> + use<> {
        let notes = self.library().map_or(&[][..], |library| library.guide().notes);
        notes.iter().filter(move |note| note.topic == topic).map(|note| note.text)
    }

    /// Returns the code that renews the lease, if any does. A Redis lock without a library is
    /// written by hand.
    pub fn renewer(&self) -> Renewer {
        use ServiceKind::*;
        self.library().map_or_else(
            || match self.service {
                Redis | Redlock => Renewer::Application,
                ShedLock => LibraryId::ShedLock.spec().renewer,
                Etcd | ZooKeeper | Chubby | Kubernetes | Postgres | Consul => Renewer::Library,
            },
            |library| match (library.id, self.using) {
                (LibraryId::NodeRedlock, UsingMode::Off) => Renewer::Application,
                _ => library.renewer,
            },
        )
    }

    /// Returns whether the client library never reports a lost lock, so that only the application can
    /// stop a leader.
    pub fn needs_own_lease_timer(&self) -> bool {
        self.service == ServiceKind::ShedLock
            || self.library().is_some_and(|library| {
                !library.reports_loss || self.renewer() == Renewer::Application
            })
    }

    /// Returns whether the library measures a lease that it renews from its first attempt to acquire the
    /// lock, so that a wait uses it up.
    pub fn counts_wait_against_lease(&self) -> bool {
        (schema::USING.is_relevant)(self) && self.using != UsingMode::Retried
    }

    /// Returns whether the clients run a job with a library that can wait for the lock, although a job
    /// in the model of its service makes a single attempt.
    pub fn has_unmodeled_job_wait(&self) -> bool {
        self.workload.is_scheduled()
            && matches!(self.library, Some(LibraryId::Curator | LibraryId::Etcd))
    }

    /// Applies the settings and the client behavior of the selected library, if any, to `setup`.
    pub(crate) fn configure_library(&self, setup: &mut Setup) {
        if let Some(library) = self.library() {
            (library.configure)(&self.adjusted(), setup);
        }
    }

    /// Returns the settings that the library really uses, if it adjusts invalid ones.
    #[must_use]
    pub fn adjusted(&self) -> Params {
        let mut params = *self;
        if let Some(adjust) = self.library().and_then(|library| library.adjust)
            && self.rule_violation().is_some()
        {
            adjust(&mut params);
            params = params.normalized();
        }
        params
    }

    /// Returns the first library rule that these settings violate. A violation does not prevent the
    /// model from simulating the run.
    ///
    /// If the catalog has only one library for the service, as for Kubernetes and ShedLock, its
    /// rules apply even when no library is selected.
    pub fn rule_violation(&self) -> Option<RuleViolation> {
        let library = self.library().or(only_library_for(self.service))?;
        (library.rules)(&self.with_auto_resolved()).into_iter().find_map(|rule| {
            let Rule { key, value, relation, bound, bound_name } = rule;
            let value = value.filter(|&value| !relation.holds(value, bound))?;
            let field = library.field(key, self)?;
            Some(RuleViolation { library, field, relation, value, bound, bound_name })
        })
    }
}

/// Returns the catalog's library for `service`, or `None` if it has none or several.
fn only_library_for(service: ServiceKind) -> Option<&'static LibrarySpec> {
    let mut candidates = LibrarySpec::all().filter(|library| library.service == service);
    let first = candidates.next()?;
    if candidates.next().is_some() {
        return None;
    }
    Some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_refers_to_field_of_its_library() {
        for library in LibrarySpec::all() {
            for Rule { key, .. } in (library.rules)(&library.id.default_params()) {
                assert!(library.fields.iter().any(|field| field.key == key), "{}", key.name);
            }
        }
    }
}
