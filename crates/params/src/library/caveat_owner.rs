//! Looks up the caveats of a lock. They are not fields of a spec, so that a page downloads only those
//! that it shows.

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, ServiceKind};

use super::caveat::{Condition, LimitKind, Omission};
use super::services;
use crate::library_id::LibraryId;
use crate::{Keyword as _, Params, Resolved};

/// A library or a service that has conditions and omissions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaveatOwner {
    /// A library, and its service unless that has caveats of its own.
    Library(LibraryId),
    /// Redis, also as one of Redlock's servers.
    Redis,
    /// Consul, with its Go client and its command.
    Consul,
    /// PostgreSQL's advisory locks.
    Postgres,
    /// Chubby.
    Chubby,
}

impl CaveatOwner {
    /// Returns all of them, in the order of the conformance page.
    pub fn all() -> impl Iterator<Item = CaveatOwner> {
        use CaveatOwner::*;
        LibraryId::ALL.iter().copied().map(Library).chain([Redis, Consul, Postgres, Chubby])
    }

    /// Returns the lock's library, or else what covers its service.
    pub fn of(lock: &Params) -> CaveatOwner {
        lock.library.map_or(CaveatOwner::of_service(lock.service), CaveatOwner::Library)
    }

    /// Returns what covers a service.
    pub fn of_service(service: ServiceKind) -> CaveatOwner {
        match service {
            ServiceKind::Etcd => CaveatOwner::Library(LibraryId::Etcd),
            ServiceKind::ZooKeeper => CaveatOwner::Library(LibraryId::Curator),
            ServiceKind::Kubernetes => CaveatOwner::Library(LibraryId::ClientGo),
            ServiceKind::ShedLock => CaveatOwner::Library(LibraryId::ShedLock),
            ServiceKind::Redis | ServiceKind::Redlock => CaveatOwner::Redis,
            ServiceKind::Consul => CaveatOwner::Consul,
            ServiceKind::Postgres => CaveatOwner::Postgres,
            ServiceKind::Chubby => CaveatOwner::Chubby,
        }
    }

    /// Returns the service, which for a library is the one that it uses.
    pub fn service(self) -> ServiceKind {
        match self {
            CaveatOwner::Library(id) => id.spec().service,
            CaveatOwner::Redis => ServiceKind::Redis,
            CaveatOwner::Consul => ServiceKind::Consul,
            CaveatOwner::Postgres => ServiceKind::Postgres,
            CaveatOwner::Chubby => ServiceKind::Chubby,
        }
    }

    /// Returns the `id` of its heading on the conformance page, such as `omissions-redis-py`.
    pub fn anchor(self) -> String {
        let keyword = match self {
            CaveatOwner::Library(id) => id.keyword(),
            _ => self.service().keyword(),
        };
        format!("omissions-{keyword}")
    }

    /// Returns the address of its omissions, relative to the site.
    pub fn url(self) -> String {
        format!("conformance.html#{}", self.anchor())
    }

    /// Returns what its limits can rely on.
    pub fn conditions(self) -> &'static [Condition] {
        match self {
            CaveatOwner::Library(LibraryId::ClientGo) => super::client_go::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::Etcd) => super::etcd::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::Patroni) => super::patroni::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::ShedLock) => super::shedlock::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::Redisson) => super::redisson::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::RedisPy) => super::redis_py::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::NodeRedlock) => {
                super::node_redlock::caveats::CONDITIONS
            }
            CaveatOwner::Library(LibraryId::Redsync) => super::redsync::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::Laravel) => super::laravel::caveats::CONDITIONS,
            CaveatOwner::Library(LibraryId::Curator) => super::curator::caveats::CONDITIONS,
            CaveatOwner::Redis => services::redis::CONDITIONS,
            CaveatOwner::Consul => services::consul::CONDITIONS,
            CaveatOwner::Postgres => services::postgres::CONDITIONS,
            CaveatOwner::Chubby => services::chubby::CONDITIONS,
        }
    }

    /// Returns what the model leaves out.
    pub fn omissions(self) -> &'static [Omission] {
        match self {
            CaveatOwner::Library(LibraryId::ClientGo) => super::client_go::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Etcd) => super::etcd::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Patroni) => super::patroni::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::ShedLock) => super::shedlock::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Redisson) => super::redisson::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::RedisPy) => super::redis_py::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::NodeRedlock) => super::node_redlock::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Redsync) => super::redsync::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Laravel) => super::laravel::caveats::OMISSIONS,
            CaveatOwner::Library(LibraryId::Curator) => super::curator::caveats::OMISSIONS,
            CaveatOwner::Redis => services::redis::OMISSIONS,
            CaveatOwner::Consul => services::consul::OMISSIONS,
            CaveatOwner::Postgres => services::postgres::OMISSIONS,
            CaveatOwner::Chubby => services::chubby::OMISSIONS,
        }
    }
}

impl Resolved {
    /// Returns what must be true for a limit of this lock to have this `value`.
    pub fn conditions(&self, kind: LimitKind, value: LimitValue) -> Vec<&'static Condition> {
        // No condition can lower a tolerance of zero.
        let is_tolerance = !matches!(kind, LimitKind::Failover | LimitKind::LeaderOverlap);
        if is_tolerance && !value.covers(Duration::from_millis(1)) {
            return Vec::new();
        }

        let all = CaveatOwner::of(self.params()).conditions().iter();
        all.filter(|row| row.limits.contains(&kind) && (row.applies)(self.setup())).collect()
    }
}
