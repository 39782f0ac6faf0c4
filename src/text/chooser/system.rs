//! What readers say about their system.

use crate::sim::choice::choices;
use crate::sim::{ServiceKind, WorkloadKind};

choices! {
    /// What happens if two clients work at once.
    Stake {
        /// Data or payments go wrong.
        Data = "data",
        /// Harmless work is repeated.
        Time = "time",
    }
}

choices! {
    /// What somebody runs already.
    Have {
        /// A cluster of etcd.
        Etcd = "etcd",
        /// An ensemble of ZooKeeper.
        ZooKeeper = "zookeeper",
        /// One Redis server, or several.
        Redis = "redis",
        /// A PostgreSQL database.
        Postgres = "postgres",
        /// A Kubernetes cluster, with its leases.
        Kubernetes = "kubernetes",
        /// A cluster of Consul.
        Consul = "consul",
        /// None of them.
        None = "none",
    }
}

choices! {
    /// Where the data is.
    Store {
        /// An SQL database.
        Sql = "sql",
        /// A table of DynamoDB.
        Dynamo = "dynamo",
        /// S3, or anything that speaks like it.
        S3 = "s3",
        /// etcd itself.
        Etcd = "etcd",
        /// Something that cannot refuse a write.
        Other = "other",
    }
}

impl Stake {
    /// What happens, at the end of a sentence.
    pub fn says(self) -> &'static str {
        match self {
            Stake::Data => "data or payments go wrong",
            Stake::Time => "harmless work is repeated",
        }
    }
}

impl Have {
    /// Its name.
    pub fn says(self) -> &'static str {
        match self {
            Have::Etcd => "etcd",
            Have::ZooKeeper => "ZooKeeper",
            Have::Redis => "Redis",
            Have::Postgres => "PostgreSQL",
            Have::Kubernetes => "Kubernetes",
            Have::Consul => "Consul",
            Have::None => "no lock service yet",
        }
    }

    /// What somebody runs who looks at this lock service, if that can be chosen.
    pub fn of(service: ServiceKind) -> Option<Have> {
        match service {
            ServiceKind::Etcd => Some(Have::Etcd),
            ServiceKind::ZooKeeper => Some(Have::ZooKeeper),
            ServiceKind::Redis | ServiceKind::Redlock => Some(Have::Redis),
            ServiceKind::Postgres | ServiceKind::ShedLock => Some(Have::Postgres),
            ServiceKind::Kubernetes => Some(Have::Kubernetes),
            ServiceKind::Consul => Some(Have::Consul),
            ServiceKind::Chubby => None,
        }
    }

    /// The lock service that a run shows for it.
    pub(super) fn service(self) -> Option<ServiceKind> {
        match self {
            Have::Etcd => Some(ServiceKind::Etcd),
            Have::ZooKeeper => Some(ServiceKind::ZooKeeper),
            Have::Redis => Some(ServiceKind::Redis),
            Have::Postgres => Some(ServiceKind::Postgres),
            Have::Kubernetes => Some(ServiceKind::Kubernetes),
            Have::Consul => Some(ServiceKind::Consul),
            Have::None => None,
        }
    }
}

impl Store {
    /// Where a workload most likely writes. No receiver of an e-mail checks a token or a version.
    pub fn of(workload: WorkloadKind) -> Store {
        match workload {
            WorkloadKind::Update | WorkloadKind::Leader => Store::Sql,
            WorkloadKind::Cron => Store::Other,
        }
    }

    /// Its name.
    pub fn says(self) -> &'static str {
        match self {
            Store::Sql => "an SQL database",
            Store::Dynamo => "DynamoDB",
            Store::S3 => "S3",
            Store::Etcd => "etcd",
            Store::Other => "something that cannot check",
        }
    }
}

/// What somebody says about their system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct System {
    /// What happens if two clients work at once.
    pub harm: Stake,
    /// What runs already.
    pub have: Have,
    /// Where the data is.
    pub target: Store,
}

impl Default for System {
    fn default() -> System {
        System { harm: Stake::Data, have: Have::Etcd, target: Store::Sql }
    }
}
