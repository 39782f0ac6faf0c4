//! Preset values for each service, workload, scenario and library. They are applied when the user
//! selects one, and removed when the user switches to another.

use locksim_model::{Duration, FaultList, ServiceKind, WorkloadKind};

use super::choices::{ClientABehavior, Scenario};
use super::params::Params;
use super::schema::{self, KEYS, Key};
use super::{Query, Value, default_query, options};
use crate::library::{LibraryId, LibrarySpec};

/// The work in a run that the user plays, which is long enough to interrupt.
const PLAYED_WORK: Duration = Duration::from_secs(3);

/// The number of candidates in a leader election that the user plays, so that two leaders can fail.
const PLAYED_CANDIDATES: u8 = 3;

/// A selection that the user makes in the UI.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "choices are short-lived and never stored")]
pub enum UserChoice {
    /// A lock service, with its default workload.
    Service(ServiceKind),
    /// A workload, with the scenario that demonstrates its typical failure, unless the scenario is custom.
    Workload(WorkloadKind),
    /// A client library with its service, or none.
    Library(Option<LibraryId>),
    /// A scenario of the same workload.
    Scenario(Scenario),
    /// A custom run without faults, which the user adds while it plays.
    BreakThings,
    /// A value for any other run parameter.
    Value(&'static Key, Value),
}

impl Params {
    /// Returns whether this is the run of [`UserChoice::BreakThings`], before any fault. Another custom run
    /// without faults, such as the witness of a limit, is about its outcome.
    pub fn awaits_faults(&self) -> bool {
        (self.scenario, self.work) == (Scenario::Custom, PLAYED_WORK)
            && self.faults.is_empty()
            && self.client_a == ClientABehavior::Normal
    }
}

/// Tracks which values the user has set explicitly over a series of choices. The parameters alone
/// do not show this: a preset may happen to have the same value, or may conflict with the user's
/// value and replace it for a while.
#[derive(Default)]
pub struct ChoiceTracker {
    user_values: Vec<(&'static Key, Value)>,
    /// The query that resulted from the last choice.
    last_query: Option<Query>,
}

impl ChoiceTracker {
    /// Returns the parameters after applying `choice`.
    ///
    /// Values that the user has set are always kept. Values from a URL or a button are kept while
    /// they are relevant, except that options are reset when the workload changes. All other values
    /// come from the new preset.
    pub fn apply(&mut self, params: &Params, choice: UserChoice) -> Params {
        let before = Query::from(*params);
        match &self.last_query {
            Some(last) => self.user_values.retain(|(key, _)| (key.get)(last) == (key.get)(&before)),
            None => self.user_values.clear(),
        }
        if let UserChoice::Value(key, value) = choice {
            self.user_values.retain(|(other, _)| *other != key);
            self.user_values.push((key, value));
        }

        let preset = preset_after(params, choice);
        let keeps_workload = preset.workload == params.workload;
        let is_kept = |key: &Key| keeps_workload || options().all(|option| option != key);
        let inherited = non_preset_values(params).filter(|(key, _)| is_kept(key));
        let source =
            if choice == UserChoice::BreakThings { &without_faults(params) } else { params };
        let mut after =
            with_values(preset, source, inherited.chain(self.user_values.iter().copied()));
        if choice == UserChoice::BreakThings {
            after.work = PLAYED_WORK;
        }

        let is_user_set = |key: &Key| self.user_values.iter().any(|(other, _)| *other == key);
        // Keep a value that already had no effect before this choice, because an exercise may store
        // a duration in a parameter that its scenario does not use.
        let was_irrelevant = |key: &Key| {
            !(key.is_relevant)(params) && (key.get)(&before) == (key.get)(&after.into())
        };
        let after = reset_irrelevant(after, |key| is_user_set(key) || was_irrelevant(key));
        self.last_query = Some(after.into());
        after
    }
}

fn without_faults(params: &Params) -> Params {
    Params { faults: FaultList::default(), client_a: ClientABehavior::Normal, ..*params }
}

/// Resets the URL parameters that have no effect on the run, because they would appear in the URL
/// without being visible on the page. Parameters for which `is_kept` returns true are left alone.
fn reset_irrelevant(params: Params, is_kept: impl Fn(&Key) -> bool) -> Params {
    let mut query = Query::from(params);
    let defaults = default_query(params.library);
    let normalized = params.normalized();
    for key in KEYS.iter().filter(|key| !(key.is_relevant)(&normalized) && !is_kept(key)) {
        (key.set)(&mut query, (key.get)(&defaults));
    }
    query.params
}

/// A combination of library, service, workload and scenario. It determines timing values that make
/// the scenario's effect visible.
#[derive(Clone, Copy)]
struct Preset {
    library: Option<LibraryId>,
    service: ServiceKind,
    workload: WorkloadKind,
    scenario: Scenario,
    /// Whether a custom scenario has the values of [`UserChoice::BreakThings`].
    is_played: bool,
}

impl Preset {
    fn of(params: &Params) -> Preset {
        let Params { service, workload, scenario, .. } = *params;
        let library = params.library().map(|library| library.id);
        Preset { library, service, workload, scenario, is_played: params.work == PLAYED_WORK }
    }

    /// Returns the preset for a workload, with the scenario that demonstrates its typical failure. The
    /// user's own faults stay.
    fn with_workload(self, workload: WorkloadKind) -> Preset {
        let scenario = match workload {
            _ if self.scenario == Scenario::Custom => Scenario::Custom,
            WorkloadKind::Update => Scenario::Pause,
            WorkloadKind::Cron => Scenario::SchedulerSkew,
            WorkloadKind::Leader => Scenario::Outage,
        };
        Preset { workload, scenario, ..self }
    }

    /// Returns the preset's parameters, without any user overrides.
    fn params(self) -> Params {
        let Preset { library, service, workload, scenario, is_played } = self;
        let defaults = library.map_or_else(|| service_defaults(service), LibraryId::default_params);
        let preset =
            scenario.menu_entry(workload).map_or(defaults, |entry| (entry.preset)(defaults));
        let mut params = Params { service, workload, scenario, ..preset };
        if scenario == Scenario::Custom && is_played {
            params.work = PLAYED_WORK;
            if workload.is_leader() {
                params.clients = PLAYED_CANDIDATES;
                params.retry_work = true;
            }
        }
        params
    }
}

/// Returns the preset that applies after the user's choice. The library stays unless the new service or
/// workload rules it out.
fn preset_after(params: &Params, choice: UserChoice) -> Preset {
    let preset = Preset::of(params);
    match choice {
        UserChoice::Value(..) => preset,
        UserChoice::Scenario(scenario) => Preset { scenario, ..preset },
        UserChoice::BreakThings => Preset { scenario: Scenario::Custom, is_played: true, ..preset },
        UserChoice::Workload(workload) => {
            let library =
                preset.library.filter(|library| library.spec().workloads.contains(&workload));
            Preset { library, ..preset.with_workload(workload) }
        }
        UserChoice::Library(None) => Preset { library: None, ..preset },
        UserChoice::Library(library @ Some(id)) => {
            let LibrarySpec { service, workloads, .. } = *id.spec();
            if workloads.contains(&preset.workload) {
                Preset { library, service, ..preset }
            } else if preset.scenario == Scenario::Custom {
                let Preset { workload, .. } = Preset::of(&id.default_params());
                Preset { library, service, workload, ..preset }
            } else {
                Preset::of(&id.default_params())
            }
        }
        UserChoice::Service(service) if service == preset.service => preset,
        UserChoice::Service(service) => {
            // Keep a workload or scenario that differs from the old service's default.
            let [old, new] = [params.service, service].map(service_defaults);
            let has_default_workload = params.workload == old.workload;
            let keeps_workload = new.workload == WorkloadKind::default() && !has_default_workload;
            let has_default_scenario = has_default_workload && params.scenario == old.scenario;
            Preset {
                library: None,
                service,
                workload: if keeps_workload { params.workload } else { new.workload },
                scenario: if has_default_scenario { new.scenario } else { params.scenario },
                ..preset
            }
        }
    }
}

/// Returns the values that differ from the run's preset. `faults` and `client-a` are excluded
/// because they belong to the scenario.
fn non_preset_values(params: &Params) -> impl Iterator<Item = (&'static Key, Value)> + use<> {
    let run = Query::from(*params);
    let preset = Query::from(Preset::of(params).params());
    let is_override = move |key: &&Key| {
        let is_unset = !(key.is_relevant)(&run.params) && (key.get)(&run) == key.default_value();
        let is_scenario_key = [&schema::FAULTS, &schema::CLIENT_A].contains(key);
        key.affects_run() && !is_scenario_key && !is_unset && (key.get)(&run) != (key.get)(&preset)
    };
    KEYS.iter().copied().filter(is_override).map(move |key| (key, (key.get)(&run)))
}

/// Returns the preset's parameters with `values` applied. If the preset's scenario is `custom`, the
/// faults are copied from `before`.
fn with_values(
    preset: Preset,
    before: &Params,
    values: impl Iterator<Item = (&'static Key, Value)>,
) -> Params {
    let mut query = Query::from(preset.params());
    for (key, value) in values {
        (key.set)(&mut query, value);
    }
    if preset.scenario == Scenario::Custom {
        query.params.faults = before.faults;
        query.params.client_a = before.client_a;
    }
    query.params.resolve_conflicts();
    query.params
}

/// Returns the preset parameters for the next scenario in the menu, keeping the same service.
/// Returns `None` if there is no next scenario.
pub fn next_scenario(params: &Params) -> Option<Params> {
    let scenarios_of = |&workload: &WorkloadKind| {
        Scenario::for_workload(workload).into_iter().map(move |scenario| (workload, scenario))
    };
    let all = WorkloadKind::ALL.iter().flat_map(scenarios_of);
    let current = (params.workload, params.scenario);
    let (workload, scenario) = all.skip_while(|entry| *entry != current).nth(1)?;

    let preset = Preset { library: None, workload, scenario, ..Preset::of(params) };
    Some(reset_irrelevant(preset.params().normalized(), |_| false))
}

/// Returns the default workload and timing values for a service.
pub fn service_defaults(service: ServiceKind) -> Params {
    let query = match service {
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
    Params { service, ..Query::parse_unresolved(query).0.params }
}

/// Switches to `service` and its defaults, keeping the workload, the scenario and any values that
/// differ from the old preset.
pub fn with_service_defaults(params: &Params, service: ServiceKind) -> Params {
    with_values(
        Preset { library: None, service, ..Preset::of(params) },
        params,
        non_preset_values(params),
    )
}
