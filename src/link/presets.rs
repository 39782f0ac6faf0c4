//! The list of scenarios, in a group for each workload, and the values that tell each story.

use super::Query;
use super::choices::Scenario;
use super::params::Params;
use super::schema::KEYS;
use crate::sim::{Duration, ServiceKind, WorkloadKind};

/// An entry of the list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    /// Its group.
    pub workload: WorkloadKind,
    /// What happens.
    pub scenario: Scenario,
}

impl Entry {
    /// The entry of a run.
    pub fn of(params: &Params) -> Entry {
        Entry { workload: params.workload, scenario: params.scenario }
    }

    /// The entries of a group. The present run is always among them.
    pub fn group(workload: WorkloadKind, present: Entry) -> impl Iterator<Item = Entry> {
        let is_extra =
            present.workload == workload && !Scenario::of(workload).contains(&present.scenario);
        Entry::listed(workload).chain(is_extra.then_some(present))
    }

    fn listed(workload: WorkloadKind) -> impl Iterator<Item = Entry> {
        Scenario::of(workload).iter().map(move |&scenario| Entry { workload, scenario })
    }

    /// Its value in the list: `crash`, `cron:crash`.
    pub fn word(self) -> String {
        match self.workload {
            WorkloadKind::Update => self.scenario.word().into(),
            WorkloadKind::Cron | WorkloadKind::Leader => {
                [self.workload.word(), self.scenario.word()].join(":")
            }
        }
    }

    /// Reads what [`Entry::word`] writes.
    pub fn from_word(word: &str) -> Option<Entry> {
        let (workload, scenario) =
            word.split_once(':').unwrap_or((WorkloadKind::Update.word(), word));
        Some(Entry {
            workload: WorkloadKind::from_word(workload)?,
            scenario: Scenario::from_word(scenario)?,
        })
    }

    /// Switches a run to this entry and its values. Values that the reader has changed stay.
    pub fn apply(self, params: &Params) -> Params {
        self.apply_with(params, params.service)
    }

    fn apply_with(self, params: &Params, service: ServiceKind) -> Params {
        let (old, new) = (Entry::of(params).values(params.service), self.values(service));
        let mut query = Query::from(*params);
        for key in KEYS {
            if (key.get)(&query) == (key.get)(&old) {
                (key.set)(&mut query, (key.get)(&new));
            }
        }
        let mut params =
            Params { service, workload: self.workload, scenario: self.scenario, ..query.params };
        params.resolve_conflicts();
        params
    }

    fn values(self, service: ServiceKind) -> Query {
        const VALUES: [(WorkloadKind, Scenario, &str); 4] = [
            (WorkloadKind::Cron, Scenario::Late, "pause=2&lease=30"),
            (WorkloadKind::Cron, Scenario::Crash, "every=10m&lease=24h"),
            (WorkloadKind::Cron, Scenario::Hang, "renew=on&lease=30"),
            (WorkloadKind::Leader, Scenario::Outage, "lease=15&deadline=2"),
        ];
        let found = VALUES.iter().find(|(workload, scenario, _)| {
            (*workload, *scenario) == (self.workload, self.scenario)
        });
        let usual = usual(service);
        if self.scenario == Scenario::Outage && usual.profile().is_timed_by_waiters() {
            // client-go's own deadline tells this story.
            return Params { pause: Duration::from_secs(14), ..usual }.into();
        }
        found.map_or(usual.into(), |(.., link)| Query::parse(link).0)
    }
}

/// The run of the next entry in the list, with the same service.
pub fn following(params: &Params) -> Option<Params> {
    let all = WorkloadKind::ALL.iter().flat_map(|&workload| Entry::listed(workload));
    let next = all.skip_while(|entry| *entry != Entry::of(params)).nth(1)?;
    Some(next.apply_with(&Params::default(), params.service))
}

/// The usual workload and values of a service.
pub(super) fn usual(service: ServiceKind) -> Params {
    let link = match service {
        ServiceKind::Consul => "lease=15&pause=60",
        ServiceKind::Kubernetes => "workload=leader&lease=15&pause=30",
        ServiceKind::ShedLock => "workload=cron&scenario=late",
        ServiceKind::Etcd
        | ServiceKind::ZooKeeper
        | ServiceKind::Redis
        | ServiceKind::Redlock
        | ServiceKind::Chubby
        | ServiceKind::Postgres => "",
    };
    Params { service, ..Query::parse(link).0.params }
}

/// Switches a run to a service, with its usual workload and values. A scenario and values that the
/// reader has chosen stay.
pub fn with_service(params: &Params, service: ServiceKind) -> Params {
    let [old, new] = [params.service, service].map(|it| Entry::of(&usual(it)));
    let keeps_workload = new.workload == WorkloadKind::default() && params.workload != old.workload;
    let entry = Entry {
        workload: if keeps_workload { params.workload } else { new.workload },
        scenario: if Entry::of(params) == old { new.scenario } else { params.scenario },
    };
    entry.apply_with(params, service)
}

/// The same, but workload and scenario always stay.
pub fn with_lengths_of(params: &Params, service: ServiceKind) -> Params {
    Entry::of(params).apply_with(params, service)
}
