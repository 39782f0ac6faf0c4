//! Client libraries: the settings of a run in their words. Each has a folder. Their defaults belong
//! to the link: see [`LibraryId`].

mod client_go;
mod curator;
mod laravel;
mod node_redlock;
mod redis_py;
mod redisson;
mod redsync;
mod shedlock;

mod field;

pub use field::{Field, Unit};

use crate::link::{Key, LibraryId, Params, in_units, schema};
use crate::sim::{Duration, RecordRules};

/// A library that takes locks.
#[derive(Debug)]
pub struct Library {
    /// What a link calls it.
    pub id: LibraryId,
    /// Its name on the page.
    pub name: &'static str,
    /// The version that the entry describes.
    pub version: &'static str,
    /// The address of its source code.
    pub source: &'static str,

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
        self.id == other.id
    }
}

impl Eq for Library {}

impl Library {
    /// The library that a link names.
    pub fn get(id: LibraryId) -> &'static Library {
        match id {
            LibraryId::ClientGo => &client_go::LIBRARY,
            LibraryId::ShedLock => &shedlock::LIBRARY,
            LibraryId::Redisson => &redisson::LIBRARY,
            LibraryId::RedisPy => &redis_py::LIBRARY,
            LibraryId::NodeRedlock => &node_redlock::LIBRARY,
            LibraryId::Redsync => &redsync::LIBRARY,
            LibraryId::Laravel => &laravel::LIBRARY,
            LibraryId::Curator => &curator::LIBRARY,
        }
    }

    /// All libraries, in the order in which they are offered.
    pub fn all() -> impl Iterator<Item = &'static Library> {
        LibraryId::ALL.iter().map(|&id| Library::get(id))
    }

    /// Its field for a key in a run, if it has one.
    pub fn field(&self, key: &Key, params: &Params) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.key == key && (field.applies)(params))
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
            && (!self.id.params().has_renewals()
                || params.interval.is_some() && lacks(&schema::INTERVAL));
        let holds = !params.hold.is_zero() && lacks(&schema::HOLD);
        let interval = || Duration::from_millis(params.interval_for(params.lease).as_millis());
        let renewal = renews.then(|| format!("renew the lock every {}", in_units(interval())));
        renewal
            .into_iter()
            .chain(holds.then(|| format!("keep the lock for at least {}", in_units(params.hold))))
    }
}

/// A rule by which the library of a service refuses settings.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BrokenRule {
    /// client-go: the deadline has to be below the lease.
    DeadlineAboveLease {
        /// The deadline of the run.
        deadline: Duration,
    },
    /// client-go: the deadline has to be above the longest time between two tries.
    DeadlineBelowRetry {
        /// The deadline of the run.
        deadline: Duration,
        /// That time, which is 1.2 times the interval.
        retry: Duration,
    },
    /// ShedLock: the minimum hold must not be above the lease.
    HoldAboveLease,
}

/// The rule by which the library of a service would refuse these settings. The model still runs them.
///
/// The sources are `NewLeaderElector` of client-go, and `LockConfiguration` of ShedLock.
pub fn refusal(params: &Params) -> Option<BrokenRule> {
    let setup = params.setup();
    let (profile, retry) = (setup.profile(), RecordRules::jitter(setup.renewal_interval()));
    match setup.renewal_deadline().filter(|_| profile.is_timed_by_waiters()) {
        Some(deadline) if deadline >= params.lease => {
            Some(BrokenRule::DeadlineAboveLease { deadline })
        }
        Some(deadline) if deadline <= retry => {
            Some(BrokenRule::DeadlineBelowRetry { deadline, retry })
        }
        None if profile.keeps_hold() && params.hold > params.lease => {
            Some(BrokenRule::HoldAboveLease)
        }
        Some(_) | None => None,
    }
}
