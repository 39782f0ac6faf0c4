//! The values that come with a service, a workload, a scenario or a library, and that leave with it.

use locksim_model::{Duration, ServiceKind, WorkloadKind};

use super::choices::Scenario;
use super::params::Params;
use super::schema::{self, KEYS, Key};
use super::{Query, Value, default_query, options};
use crate::library::LibraryId;

/// A choice that a reader makes.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "one choice at a time, and never stored")]
pub enum UserChoice {
    /// A lock service, with its usual workload.
    Service(ServiceKind),
    /// A workload, with the scenario that shows its typical harm.
    Workload(WorkloadKind),
    /// A scenario of the same workload.
    Scenario(Scenario),
    /// A value for any other key of the run.
    Value(&'static Key, Value),
}

/// A series of choices. It remembers what the reader has set, since a run does not tell: a choice
/// can bring the same value, or rule it out for a while.
#[derive(Default)]
pub struct ChoiceTracker {
    user_values: Vec<(&'static Key, Value)>,
    /// The run after the last choice.
    last_query: Option<Query>,
}

impl ChoiceTracker {
    /// The run after a choice. A value stays for good if the reader has set it. One from a link or
    /// a button stays while it makes a difference, but an option only with its workload. All others
    /// are those of the choice.
    pub fn apply(&mut self, params: &Params, pick: UserChoice) -> Params {
        let (before, last) = (Query::from(*params), self.last_query);
        self.user_values
            .retain(|(key, _)| last.is_some_and(|last| (key.get)(&last) == (key.get)(&before)));
        if let UserChoice::Value(key, value) = pick {
            self.user_values.retain(|(other, _)| *other != key);
            self.user_values.push((key, value));
        }
        let preset = preset_after(params, pick);
        let stays = |key: &Key| preset.workload == params.workload || options().all(|it| it != key);
        let inherited = non_preset_values(params).filter(|(key, _)| stays(key));
        let after = with_values(preset, params, inherited.chain(self.user_values.iter().copied()));

        let is_typed = |key: &Key| self.user_values.iter().any(|(typed, _)| *typed == key);
        // An exercise keeps a length in a key that its scenario does not use.
        let was_idle = |key: &Key| {
            !(key.is_relevant)(params) && (key.get)(&before) == (key.get)(&after.into())
        };
        let after = reset_irrelevant(after, |key| is_typed(key) || was_idle(key));
        self.last_query = Some(after.into());
        after
    }
}

/// A run without the values that make no difference to it, unless they are to be kept. They would be
/// in its link, and nowhere on the page.
fn reset_irrelevant(params: Params, is_kept: impl Fn(&Key) -> bool) -> Params {
    let (mut query, defaults) = (Query::from(params), default_query(params.library));
    let settled = params.normalized();
    for key in KEYS.iter().filter(|key| !(key.is_relevant)(&settled) && !is_kept(key)) {
        (key.set)(&mut query, (key.get)(&defaults));
    }
    query.params
}

/// What a run is about. Each has values that tell its story.
#[derive(Clone, Copy)]
struct Preset {
    library: Option<LibraryId>,
    service: ServiceKind,
    workload: WorkloadKind,
    scenario: Scenario,
}

impl Preset {
    fn of(params: &Params) -> Preset {
        let Params { service, workload, scenario, .. } = *params;
        Preset { library: params.library().map(|it| it.id), service, workload, scenario }
    }

    /// Its run, if the reader has set nothing.
    fn params(self) -> Params {
        let Preset { library, service, workload, scenario } = self;
        if let Some(library) = library {
            return Params { workload, scenario, ..library.default_params() };
        }
        Params { service, workload, scenario, ..self.timing_params() }
    }

    fn timing_params(self) -> Params {
        const OVERRIDES: [(WorkloadKind, Scenario, &str); 4] = [
            (WorkloadKind::Cron, Scenario::SchedulerSkew, "pause=2&lease=30"),
            (WorkloadKind::Cron, Scenario::Crash, "every=10m&lease=24h"),
            (WorkloadKind::Cron, Scenario::Hang, "renew=on&lease=30"),
            (WorkloadKind::Leader, Scenario::Outage, "lease=15&deadline=2"),
        ];
        let usual = service_defaults(self.service);
        if self.scenario == Scenario::Outage && usual.profile().is_timed_by_waiters() {
            // client-go's own deadline tells this story.
            return Params { pause: Duration::from_secs(14), ..usual };
        }
        let found = OVERRIDES.iter().find(|it| (it.0, it.1) == (self.workload, self.scenario));
        found.map_or(usual, |(.., link)| Query::parse_unresolved(link).0.params)
    }
}

/// The preset after a choice. A library belongs to its service and its workload.
fn preset_after(params: &Params, pick: UserChoice) -> Preset {
    let preset = Preset::of(params);
    match pick {
        UserChoice::Value(..) => preset,
        UserChoice::Scenario(scenario) => Preset { scenario, ..preset },
        UserChoice::Workload(workload) => {
            let scenario = match workload {
                WorkloadKind::Update => Scenario::Pause,
                WorkloadKind::Cron => Scenario::SchedulerSkew,
                WorkloadKind::Leader => Scenario::Outage,
            };
            Preset { library: None, workload, scenario, ..preset }
        }
        UserChoice::Service(service) => {
            // A workload and a scenario that the reader has chosen stay.
            let [old, new] = [params.service, service].map(service_defaults);
            let has_usual_workload = params.workload == old.workload;
            let keeps_workload = new.workload == WorkloadKind::default() && !has_usual_workload;
            let has_usual_scenario = has_usual_workload && params.scenario == old.scenario;
            Preset {
                library: None,
                service,
                workload: if keeps_workload { params.workload } else { new.workload },
                scenario: if has_usual_scenario { new.scenario } else { params.scenario },
            }
        }
    }
}

/// The values of a run that did not come with its preset. The faults belong to their scenario.
fn non_preset_values(params: &Params) -> impl Iterator<Item = (&'static Key, Value)> + use<> {
    let (run, preset) = (Query::from(*params), Query::from(Preset::of(params).params()));
    let is_own = move |key: &&Key| {
        let is_unset = !(key.is_relevant)(&run.params) && (key.get)(&run) == key.default_value();
        let is_of_scenario = [&schema::FAULTS, &schema::CLIENT_A].contains(key);
        key.affects_run() && !is_of_scenario && !is_unset && (key.get)(&run) != (key.get)(&preset)
    };
    KEYS.iter().copied().filter(is_own).map(move |key| (key, (key.get)(&run)))
}

/// The run of a preset with some values. A custom run keeps the faults that it had `before`.
fn with_values(
    preset: Preset,
    before: &Params,
    values: impl Iterator<Item = (&'static Key, Value)>,
) -> Params {
    let mut query = Query::from(preset.params());
    values.for_each(|(key, value)| (key.set)(&mut query, value));
    if preset.scenario == Scenario::Custom {
        (query.params.faults, query.params.client_a) = (before.faults, before.client_a);
    }
    query.params.resolve_conflicts();
    query.params
}

/// The run of the next scenario that is offered, with the same service.
pub fn next_scenario(params: &Params) -> Option<Params> {
    let of = |&workload: &WorkloadKind| {
        Scenario::for_workload(workload).iter().map(move |&it| (workload, it))
    };
    let all = WorkloadKind::ALL.iter().flat_map(of);
    let (workload, scenario) =
        all.skip_while(|it| *it != (params.workload, params.scenario)).nth(1)?;
    let preset = Preset { library: None, service: params.service, workload, scenario };
    Some(reset_irrelevant(preset.params().normalized(), |_| false))
}

/// The usual workload and values of a service.
pub fn service_defaults(service: ServiceKind) -> Params {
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
    Params { service, ..Query::parse_unresolved(link).0.params }
}

/// Switches a run to a service and its usual values. Workload, scenario and the run's own values stay.
pub fn with_service_defaults(params: &Params, service: ServiceKind) -> Params {
    with_values(
        Preset { library: None, service, ..Preset::of(params) },
        params,
        non_preset_values(params),
    )
}
