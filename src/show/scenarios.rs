//! The list of scenarios, in a group for each workload, and the values that tell each story.

use crate::link::{KEYS, Query};
use crate::sim::{Params, Scenario, Workload};

/// An entry of the list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    /// Its group.
    pub workload: Workload,
    /// What happens.
    pub scenario: Scenario,
}

impl Entry {
    /// The entry of a run.
    pub fn of(params: &Params) -> Entry {
        Entry { workload: params.workload, scenario: params.scenario }
    }

    /// The entries of a group. The present run is always among them.
    pub fn group(workload: Workload, present: Entry) -> impl Iterator<Item = Entry> {
        let is_extra =
            present.workload == workload && !workload.scenarios().contains(&present.scenario);
        Entry::listed(workload).chain(is_extra.then_some(present))
    }

    fn listed(workload: Workload) -> impl Iterator<Item = Entry> {
        workload.scenarios().iter().map(move |&scenario| Entry { workload, scenario })
    }

    /// Its value in the list: `crash`, `cron:crash`.
    pub fn word(self) -> String {
        match self.workload {
            Workload::Update => self.scenario.word().into(),
            Workload::Cron | Workload::Leader => {
                [self.workload.word(), self.scenario.word()].join(":")
            }
        }
    }

    /// Reads what [`Entry::word`] writes.
    pub fn from_word(word: &str) -> Option<Entry> {
        let (workload, scenario) = word.split_once(':').unwrap_or((Workload::Update.word(), word));
        Some(Entry {
            workload: Workload::from_word(workload)?,
            scenario: Scenario::from_word(scenario)?,
        })
    }

    /// Switches a run to this entry and its values. Values that the reader has changed stay.
    pub fn apply(self, params: &Params) -> Params {
        let (old, new, mut query) =
            (Entry::of(params).values(), self.values(), Query::from(*params));
        for key in KEYS {
            if (key.get)(&query) == (key.get)(&old) {
                (key.set)(&mut query, (key.get)(&new));
            }
        }
        let mut params =
            Params { workload: self.workload, scenario: self.scenario, ..query.params };
        params.resolve_conflicts();
        params
    }

    fn values(self) -> Query {
        const VALUES: [(Workload, Scenario, &str); 4] = [
            (Workload::Cron, Scenario::Late, "pause=2&lease=30"),
            (Workload::Cron, Scenario::Crash, "every=10m&lease=24h"),
            (Workload::Cron, Scenario::Hang, "renew=on&lease=30"),
            (Workload::Leader, Scenario::Outage, "lease=15&deadline=2"),
        ];
        let found = VALUES.iter().find(|(workload, scenario, _)| {
            (*workload, *scenario) == (self.workload, self.scenario)
        });
        Query::parse(found.map_or("", |(.., link)| link)).0
    }
}

/// The run of the next entry in the list, with the same service.
pub(super) fn following(params: &Params) -> Option<Params> {
    let all = Workload::ALL.iter().flat_map(|&workload| Entry::listed(workload));
    let next = all.skip_while(|entry| *entry != Entry::of(params)).nth(1)?;
    Some(next.apply(&Params { service: params.service, ..Params::default() }))
}
