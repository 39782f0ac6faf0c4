//! The words around the controls of the sentence that describes a run. The preview and the app both
//! use them, so that the sentence wraps alike in both.

use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::{Key, Keyword, Resolved, Scenario, schema};

use super::names::{service_name, workload_name};
use super::settings::granted_lease_suffix;
use super::summary::{
    describe_storage_check, duration_preposition, scenario_option_label, scenario_suffix,
    workload_clause,
};

/// A setting that a sentence lets the user edit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Field {
    /// The menu of lock services.
    Service,
    /// The menu of workloads.
    Workload,
    /// The interval of a scheduled job.
    Interval,
    /// The menu of scenarios.
    Scenario,
    /// The duration of the scenario's fault.
    Fault,
    /// The duration of the lease.
    Lease,
}

/// One entry of a menu.
pub struct MenuOption {
    /// The value in a URL.
    pub keyword: &'static str,
    /// The text that the user sees.
    pub label: String,
}

impl MenuOption {
    /// The keyword of the entry in the scenario menu that starts a played run. No URL has it.
    pub const BREAK_THINGS: &str = "break";
}

/// Returns the entries of the scenario menu where the reader can act, and the keyword of the current one.
/// `is_played` says that the reader is adding faults to `run`, which lacks them.
pub fn scenario_options_with_actions(
    run: &Resolved,
    is_played: bool,
) -> (Vec<MenuOption>, &'static str) {
    let mut options = Field::Scenario.options(run).unwrap_or_default();
    let mut current = run.params().scenario.keyword();
    if run.params().awaits_faults() || (is_played && run.params().pause_meaning().is_none()) {
        options.retain(|option| option.keyword != current);
        current = MenuOption::BREAK_THINGS;
    }
    options
        .push(MenuOption { keyword: MenuOption::BREAK_THINGS, label: "you break things".into() });
    (options, current)
}

/// The words that go with a field.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Clause {
    /// The text since the previous clause, which may wrap.
    pub lead: String,
    /// The words before the field that stay on its line.
    pub prefix: &'static str,
    /// The punctuation after the field.
    pub suffix: &'static str,
}

impl Field {
    /// The fields of the full sentence, in order.
    pub const SENTENCE: [Field; 5] =
        [Field::Service, Field::Interval, Field::Scenario, Field::Fault, Field::Lease];

    /// Returns the URL key that the field edits.
    pub fn key(self) -> &'static Key {
        match self {
            Field::Service => &schema::SERVICE,
            Field::Workload => &schema::WORKLOAD,
            Field::Interval => &schema::EVERY,
            Field::Scenario => &schema::SCENARIO,
            Field::Fault => &schema::PAUSE,
            Field::Lease => &schema::LEASE,
        }
    }

    /// Returns the accessible name of the field's control.
    pub fn label(self) -> &'static str {
        match self {
            Field::Service => "Lock service",
            Field::Workload => "Workload",
            Field::Interval => "Job interval in seconds",
            Field::Scenario => "Scenario",
            Field::Fault => "Fault duration in seconds",
            Field::Lease => "Lease duration in seconds",
        }
    }

    /// Returns the entries of a menu, which include the current one, or `None` for a duration.
    pub fn options(self, run: &Resolved) -> Option<Vec<MenuOption>> {
        fn list<T: Keyword>(values: &[T], label: impl Fn(T) -> String) -> Option<Vec<MenuOption>> {
            let option = |&value: &T| MenuOption { keyword: value.keyword(), label: label(value) };
            Some(values.iter().map(option).collect())
        }
        match self {
            Field::Service => list(ServiceKind::ALL, |service| service_name(service).into()),
            Field::Workload => list(WorkloadKind::ALL, |workload| workload_name(workload).into()),
            Field::Scenario => {
                let mut offered = Scenario::for_workload(run.params().workload);
                if !offered.contains(&run.params().scenario) {
                    offered.push(run.params().scenario);
                }
                list(&offered, |scenario| scenario_option_label(scenario, run))
            }
            Field::Interval | Field::Fault | Field::Lease => None,
        }
    }

    /// Returns the field's part of the full sentence, or `None` if that does not have the field.
    pub fn clause(self, run: &Resolved) -> Option<Clause> {
        let params = run.params();
        let workload = run.setup().workload.kind();
        let (lead, prefix, suffix) = match self {
            Field::Service => ("With ".into(), "", ","),
            Field::Interval if workload.is_scheduled() => {
                (format!(" {}", workload_clause(workload)?), "", ",")
            }
            Field::Scenario => {
                let lead = match workload_clause(workload) {
                    None => " ".into(),
                    Some(_) if workload.is_scheduled() => " and ".into(),
                    Some(clause) => format!(" {clause}, and "),
                };
                (lead, "", if scenario_ending(run).is_empty() { "." } else { "" })
            }
            Field::Fault if (schema::PAUSE.is_relevant)(params) => {
                (" ".into(), duration_preposition(params).trim_start(), "")
            }
            Field::Lease if run.setup().profile().has_lease() => {
                (scenario_ending(run) + " ", "The lease is ", "")
            }
            Field::Workload | Field::Interval | Field::Fault | Field::Lease => return None,
        };
        Some(Clause { lead, prefix, suffix })
    }
}

/// Returns the text after the scenario and its duration. A period right after the menu belongs to
/// the menu's clause instead, because it could wrap onto a line of its own.
fn scenario_ending(run: &Resolved) -> String {
    let suffix = scenario_suffix(run);
    let follows_menu = suffix.is_empty() && !(schema::PAUSE.is_relevant)(run.params());
    if follows_menu { suffix } else { suffix + "." }
}

/// Returns the text after the last field. It does not name the storage checks in `implied`.
pub fn ending(run: &Resolved, implied: &[StorageCheckKind]) -> String {
    let profile = run.setup().profile();
    let ending = match (profile.has_lease(), profile.expires()) {
        (false, _) => scenario_ending(run),
        (true, false) => " (it never expires).".into(),
        (true, true) => granted_lease_suffix(run) + ".",
    };
    ending + &describe_storage_check(run.params(), implied)
}
