//! Finds what a met requirement presumes about the user's client and deployment, although nobody has stated it.
//!
//! Two kinds of guess need no confirmation. One is a setting that is `on` or `off`, if the
//! requirement is met with both values. The other is the lease and the renewal threshold
//! (node-redlock’s `automaticExtensionThreshold`) for the requirement `work`, as long as the lock
//! is renewed. If a leader meets a stated requirement, it must also be established without a guess
//! that it steps down in time when it is partitioned.

use locksim_model::limits::LimitValue;
use locksim_model::service::ZooKeeper;
use locksim_model::{OutageMode, ServiceKind};
use locksim_params::library::{ConnectionProfile, Renewer};
use locksim_params::{CONNECTION_KEYS, Key, Params, schema};

use super::Evaluation;
use crate::adviser::requirement::Requirement;

impl Evaluation {
    /// Returns the fact about the deployment or the user's own code that is left open, and without which the
    /// met `requirement` may be missed.
    pub(super) fn deployment_guess(&self, requirement: Requirement) -> Option<&'static Key> {
        let lock = &self.query.lock;
        let deployment = lock.deployment;
        let fails_with_built_in_tick = || {
            let run = self.query.run().edit(|params| params.tick = Some(ZooKeeper::BUILT_IN_TICK));
            self.required.measure(requirement, &run).fails()
        };

        let (key, is_guess) = match (lock.service, requirement) {
            (ServiceKind::Kubernetes, Requirement::FailoverTime) => {
                (&schema::STANDBY, deployment.has_standby.is_none())
            }
            (ServiceKind::ShedLock, Requirement::Skew) => (
                &schema::SCHEDULED_JOBS,
                deployment.scheduled_jobs.is_none() && deployment.scheduler_threads == 1,
            ),
            // Nothing but the user's own code can make a hand-written leader step down.
            (ServiceKind::Redis | ServiceKind::Redlock, Requirement::Partition) => {
                (&schema::ABORT, lock.library.is_none() && !lock.abort_on_lease_loss)
            }
            (ServiceKind::ZooKeeper, _) => {
                (&schema::TICK, lock.tick.is_none() && fails_with_built_in_tick())
            }
            _ => return None,
        };
        if is_guess && (key.is_relevant)(lock) { Some(key) } else { None }
    }

    /// Returns the settings of the connection and of the user's own renewal loop that are left open or
    /// may be another client's, and with whose other values the met `requirement` may be missed.
    pub(super) fn client_guesses(&self, requirement: Requirement) -> Vec<&'static Key> {
        let lock = &self.query.lock;
        let is_unlimited = self.has_value(requirement, LimitValue::Unbounded);
        // Only ShedLock's connection can matter without a renewal, because a request can use up its lease.
        if is_unlimited && lock.service != ServiceKind::ShedLock {
            return Vec::new();
        }

        let mut guesses = Vec::new();
        let is_fault = matches!(requirement, Requirement::Pause | Requirement::Outage);
        let has_own_loop =
            self.query.run().setup().has_renewals() && lock.renewer() == Renewer::Application;
        if is_fault && has_own_loop && lock.interval.is_none() {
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
