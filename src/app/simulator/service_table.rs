//! The table of outcomes for every lock service and scenario, with and without a storage check.

use std::time::Duration;

use leptos::prelude::*;
use locksim_analysis::table::{
    self, BatchClassifier, best_storage_check, column_params, has_default_durations, rows,
};
use locksim_model::{OutcomeClass, ServiceKind, Setup, StorageCheckKind};
use locksim_params::{Keyword, Params, Resolved, Scenario};
use locksim_view::text::{
    capitalize, format_duration, outcome_description, outcome_label, scenario_name, service_name,
    storage_check_short_name,
};

use crate::app::browser;
use crate::app::components::inline_figure::InlineFigure;
use crate::app::context::use_url;
use crate::app::tasks::slices::run_in_slices;

/// The storage checks that the user can select for each service's second column.
const POLICY_OPTIONS: [(Option<StorageCheckKind>, &str); 4] = [
    (None, "the best fit per service"),
    (Some(StorageCheckKind::Fencing), "fencing tokens"),
    (Some(StorageCheckKind::Conditional), "compare-and-set"),
    (Some(StorageCheckKind::LockValue), "lock values"),
];

/// The maximum number of services that fit side by side on a phone. The rest go in a second table.
const SERVICES_PER_TABLE: usize = 5;

/// The number of simulation steps to run before the table is first displayed. With the default
/// settings, this is enough to fill the whole table.
const INITIAL_STEP_BUDGET: u64 = 100_000;

/// The outcomes that have been computed so far, in the order of the table's cells.
type CellOutcomes = RwSignal<Vec<OutcomeClass>>;

/// The position of a cell in the table.
#[derive(Clone, Copy, PartialEq)]
struct Cell {
    service: ServiceKind,
    scenario: Scenario,
    /// Whether the cell is in its service's second column.
    has_storage_check: bool,
}

/// The table that compares the lock services. All settings other than the service, scenario,
/// storage check and faults come from the current run.
#[component]
pub fn ServiceTable() -> impl IntoView {
    let url = use_url();
    // The user may have changed the selection before the component loaded.
    let chosen = browser::selected_value("check").and_then(|index| index.parse().ok());
    let check = RwSignal::new(chosen.unwrap_or(0_usize));
    // Ignore the parameters that the table sets itself, so that changing them does not recompute
    // the table.
    let params = Memo::new(move |_| {
        let Params { service, scenario, storage, fence_reads, pause_at, faults, .. } =
            Params::default();
        Params { service, scenario, storage, fence_reads, pause_at, faults, ..url.query().params }
    });
    let shown = RwSignal::new(None);
    let table = move || {
        render_tables(
            &params.get(),
            POLICY_OPTIONS[check.get().min(POLICY_OPTIONS.len() - 1)].0,
            shown,
        )
    };
    let option = |(index, (_, label)): (usize, (Option<StorageCheckKind>, &'static str))| {
        view! { <option value=index.to_string() selected=move || check.get() == index>{label}</option> }
    };
    let checks = move || match params.get().workload.is_scheduled() {
        true => "checks each email’s idempotency key.",
        false => {
            "checks the fencing token of reads and writes or, if there is none, uses compare-and-set (CAS). A lock in a SQL database is checked at commit."
        }
    };
    view! {
        <p class="lead">
            "Each cell is one run, with a lease of "{move || format_duration(params.get().lease)}" and a fault of "
            {move || format_duration(params.get().pause)}
            {move || has_default_durations(&params.get()).then_some(" (longer for Kubernetes and Consul)")}
            ". In the left column, storage checks nothing. In the right column, it " {checks}
        </p>
        {table}
        <p class="small">
            "Select a cell to see its run. In the right column, storage uses "
            <select
                name="check"
                data-id="check"
                class="inline-select"
                aria-label="Storage check in the right column"
                on:change:target=move |event| check.set(event.target().value().parse().unwrap_or_default())
            >
                {POLICY_OPTIONS.into_iter().enumerate().map(option).collect_view()}
            </select>
            "."
        </p>
    }
}

impl Cell {
    fn storage(self, params: &Params, check: Option<StorageCheckKind>) -> StorageCheckKind {
        if self.has_storage_check {
            second_column_policy(self.service, params, check)
        } else {
            StorageCheckKind::Unchecked
        }
    }

    fn run(self, params: &Params, check: Option<StorageCheckKind>) -> Resolved {
        table::run_for_cell(
            &column_params(params, self.service),
            self.service,
            self.scenario,
            self.storage(params, check),
        )
    }
}

/// Returns the storage check for a service's second column.
fn second_column_policy(
    service: ServiceKind,
    params: &Params,
    check: Option<StorageCheckKind>,
) -> StorageCheckKind {
    check.unwrap_or_else(|| best_storage_check(&Params { service, ..*params }))
}

fn render_tables(
    params: &Params,
    check: Option<StorageCheckKind>,
    shown: RwSignal<Option<Cell>>,
) -> impl IntoView + use<> {
    let (outcomes, mut runs) = (CellOutcomes::default(), Vec::new());
    let tables = ServiceKind::ALL
        .chunks(SERVICES_PER_TABLE)
        .map(|services| render_table(services, params, check, shown, outcomes, &mut runs))
        .collect_view();
    simulate(runs, outcomes);
    let legend = move || {
        let is_used = |class: &OutcomeClass| outcomes.read().contains(class);
        let entry = |class| view! { <li><i class=outcome_label(class)></i>{capitalize(outcome_description(class))}</li> };
        OutcomeClass::ALL.into_iter().filter(is_used).map(entry).collect_view()
    };
    view! { {tables} <ul class="key">{legend}</ul> }
}

/// Computes the outcomes of the runs. The first [`INITIAL_STEP_BUDGET`] steps run immediately, and
/// the rest run in time slices. Replacing the table cancels the remaining work.
fn simulate(runs: Vec<Setup>, outcomes: CellOutcomes) {
    let mut classes = BatchClassifier::new(runs);
    let has_more = classes.advance(INITIAL_STEP_BUDGET);
    outcomes.set(classes.results().into());
    if has_more {
        run_in_slices(Duration::ZERO, classes, BatchClassifier::advance, move |classes, _| {
            if classes.results().len() > outcomes.read_untracked().len() {
                outcomes.set(classes.results().into());
            }
        });
    }
}

/// Renders one table, and appends the setup to simulate for each table cell to `runs`.
fn render_table(
    services: &'static [ServiceKind],
    params: &Params,
    check: Option<StorageCheckKind>,
    shown: RwSignal<Option<Cell>>,
    outcomes: CellOutcomes,
    runs: &mut Vec<Setup>,
) -> impl IntoView + use<> {
    let mut render_cell = |cell: Cell| {
        let Cell { service, .. } = cell;
        let (column, storage, run) =
            (column_params(params, service), cell.storage(params, check), cell.run(params, check));
        let policy = storage_check_short_name(storage);
        if run.params().storage != storage {
            return view! { <td><span class="none">"no "{policy}</span></td> }.into_any();
        }
        if run.params().lease != column.lease {
            return view! { <td><span class="none">"needs a lease"</span></td> }.into_any();
        }
        let index = runs.len();
        runs.push(*run.setup());
        let class = Memo::new(move |_| outcomes.read().get(index).copied().map(outcome_label));
        let name = move || class.get().unwrap_or("simulating");
        let with: String = if storage == StorageCheckKind::Unchecked {
            policy.into()
        } else {
            format!("with {policy}")
        };
        let label = move || format!("{}, {with}: {}", service_name(service), name());
        let href = ["?", &run.print()].concat();
        let on_click = move |event: web_sys::MouseEvent| {
            if browser::is_plain_click(&event) {
                event.prevent_default();
                shown.update(|shown| *shown = (*shown != Some(cell)).then_some(cell));
            }
        };
        let id = [service.keyword(), cell.scenario.keyword(), storage.keyword()].join("-");
        let current = move || (shown.get() == Some(cell)).then_some("true");
        view! {
            <td>
                <a class=move || class.get().unwrap_or("pending") href=href data-id=id aria-label=label aria-current=current on:click=on_click>
                    <span>{class}</span>
                </a>
            </td>
        }
        .into_any()
    };
    let body: Vec<_> = rows(params.workload)
        .map(|scenario| {
            let pair = |&service: &ServiceKind| {
                [false, true].map(|has_storage_check| render_cell(Cell { service, scenario, has_storage_check }))
            };
            let cells = services.iter().map(pair).collect_view();
            let (params, is_here) = (*params, move |it: &Cell| it.scenario == scenario && services.contains(&it.service));
            let run = move || shown.get().filter(is_here).map(|cell| {
                let run = Signal::stored(cell.run(&params, check).into());
                view! { <tr class="shown"><td colspan=1 + 2 * services.len()><figure class="live"><InlineFigure query=run /></figure></td></tr> }
            });
            view! { <tr><th scope="row">{scenario_name(scenario)}</th>{cells}</tr> {run} }
        })
        .collect();
    let names = services.iter().map(|&service| {
        view! { <th class="s" colspan="2" scope="colgroup">{service_name(service)}</th> }
    });
    let checks = services.iter().map(|&service| {
        let with = storage_check_short_name(second_column_policy(service, params, check));
        view! { <th class="k" scope="col">"no check"</th> <th class="k" scope="col">{with}</th> }
    });
    view! {
        <table class="grid">
            <thead>
                <tr><td class="first" rowspan="2"></td>{names.collect_view()}</tr>
                <tr>{checks.collect_view()}</tr>
            </thead>
            <tbody>{body}</tbody>
        </table>
    }
}
