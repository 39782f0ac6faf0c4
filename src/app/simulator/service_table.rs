//! Every lock in every scenario: what becomes of the data without a check, and with one.

use std::time::Duration;

use leptos::prelude::*;
use locksim_analysis::table::{
    self, BatchClassifier, best_storage_check, column_params, has_default_durations, rows,
};
use locksim_model::{OutcomeClass, ServiceKind, Setup, StorageCheckKind};
use locksim_params::{Keyword, Params, Resolved, Scenario};
use locksim_view::text::{
    capitalize, class_description, class_name, format_duration, policy_short_name, scenario_name,
    service_name,
};

use super::inline_figure::InlineFigure;
use crate::app::browser;
use crate::app::context::use_url;
use crate::app::tasks::slices::run_in_slices;

/// What the storage can check in the second column of each service.
const POLICY_OPTIONS: [(Option<StorageCheckKind>, &str); 4] = [
    (None, "what suits the service"),
    (Some(StorageCheckKind::Fencing), "fencing tokens"),
    (Some(StorageCheckKind::Conditional), "versions"),
    (Some(StorageCheckKind::LockValue), "lock values"),
];

/// More services side by side would not fit a phone, so the others get a second table.
const SERVICES_PER_TABLE: usize = 5;

/// How many steps are simulated before the table is shown. That is enough for a table of usual runs.
const INITIAL_STEP_BUDGET: u64 = 100_000;

/// The classes of the runs that are over, in the order of the cells.
type CellOutcomes = RwSignal<Vec<OutcomeClass>>;

/// A cell of the table.
#[derive(Clone, Copy, PartialEq)]
struct Cell {
    service: ServiceKind,
    scenario: Scenario,
    /// Whether it is in the second column of its service.
    has_storage_check: bool,
}

/// The table, with the other settings of the run above.
#[component]
pub fn ServiceTable() -> impl IntoView {
    let url = use_url();
    // Somebody may have chosen before the program was there.
    let chosen = browser::selected_value("check").and_then(|place| place.parse().ok());
    let check = RwSignal::new(chosen.unwrap_or(0_usize));
    // What the table itself goes through makes no difference to it.
    let params = Memo::new(move |_| {
        let Params { service, scenario, storage, faults, .. } = Params::default();
        Params { service, scenario, storage, faults, ..url.query().params }
    });
    let shown = RwSignal::new(None);
    let table = move || {
        render_tables(
            &params.get(),
            POLICY_OPTIONS[check.get().min(POLICY_OPTIONS.len() - 1)].0,
            shown,
        )
    };
    let option = |(place, (_, says)): (usize, (Option<StorageCheckKind>, &'static str))| {
        view! { <option value=place.to_string() selected=move || check.get() == place>{says}</option> }
    };
    let checks = move || match params.get().workload.is_scheduled() {
        true => "the idempotency key of each e-mail.",
        false => {
            "the fencing token, or else the version. A lock in an SQL database is checked at the commit."
        }
    };
    view! {
        <p class="lead">"Left: the storage checks nothing. Right: it checks " {checks}</p>
        {table}
        <p class="small">
            "Press a cell to see its run. Lease "{move || format_duration(params.get().lease)}", and "
            {move || format_duration(params.get().pause)} " of trouble"
            {move || has_default_durations(&params.get()).then_some(" (more with Kubernetes and Consul)")}
            ". In the second column, the storage checks "
            <select
                name="check"
                data-id="check"
                class="word"
                aria-label="What the storage checks in the second column"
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
        table::cell_run(
            &column_params(params, self.service),
            self.service,
            self.scenario,
            self.storage(params, check),
        )
    }
}

/// The check in the second column of a service.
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
    let (found, mut runs) = (CellOutcomes::default(), Vec::new());
    let tables = ServiceKind::ALL
        .chunks(SERVICES_PER_TABLE)
        .map(|services| render_table(services, params, check, shown, found, &mut runs))
        .collect_view();
    simulate(runs, found);
    let key = move || {
        let is_used = |class: &OutcomeClass| found.read().contains(class);
        let entry = |class| view! { <li><i class=class_name(class)></i>{capitalize(class_description(class))}</li> };
        OutcomeClass::ALL.into_iter().filter(is_used).map(entry).collect_view()
    };
    view! { {tables} <ul class="key">{key}</ul> }
}

/// Fills in how the runs end: short ones at once, and the rest in slices, until the table is replaced.
fn simulate(runs: Vec<Setup>, found: CellOutcomes) {
    let mut classes = BatchClassifier::new(runs);
    let is_more = classes.advance(INITIAL_STEP_BUDGET);
    found.set(classes.results().into());
    if is_more {
        run_in_slices(Duration::ZERO, classes, BatchClassifier::advance, move |classes, _| {
            if classes.results().len() > found.read_untracked().len() {
                found.set(classes.results().into());
            }
        });
    }
}

/// Adds the runs of its cells to `runs`.
fn render_table(
    services: &'static [ServiceKind],
    params: &Params,
    check: Option<StorageCheckKind>,
    shown: RwSignal<Option<Cell>>,
    found: CellOutcomes,
    runs: &mut Vec<Setup>,
) -> impl IntoView + use<> {
    let mut field = |cell: Cell| {
        let Cell { service, .. } = cell;
        let (column, storage, run) =
            (column_params(params, service), cell.storage(params, check), cell.run(params, check));
        let word = policy_short_name(storage);
        if run.params().storage != storage {
            return view! { <td><span class="none">"no "{word}</span></td> }.into_any();
        }
        if run.params().lease != column.lease {
            return view! { <td><span class="none">"needs a lease"</span></td> }.into_any();
        }
        let place = runs.len();
        runs.push(*run.setup());
        let class = Memo::new(move |_| found.read().get(place).copied().map(class_name));
        let name = move || class.get().unwrap_or("working it out");
        let with: String = if storage == StorageCheckKind::Unchecked {
            word.into()
        } else {
            format!("with {word}")
        };
        let label = move || format!("{}, {with}: {}", service_name(service), name());
        let link = ["?", &run.print()].concat();
        let press = move |event: web_sys::MouseEvent| {
            if browser::is_plain_click(&event) {
                event.prevent_default();
                shown.update(|shown| *shown = (*shown != Some(cell)).then_some(cell));
            }
        };
        let id = [service.keyword(), cell.scenario.keyword(), storage.keyword()].join("-");
        let current = move || (shown.get() == Some(cell)).then_some("true");
        view! {
            <td>
                <a class=move || class.get().unwrap_or("pending") href=link data-id=id aria-label=label aria-current=current on:click=press>
                    <span>{class}</span>
                </a>
            </td>
        }
        .into_any()
    };
    let lines: Vec<_> = rows(params.workload)
        .map(|scenario| {
            let pair = |&service: &ServiceKind| {
                [false, true].map(|has_storage_check| field(Cell { service, scenario, has_storage_check }))
            };
            let fields = services.iter().map(pair).collect_view();
            let (params, is_here) = (*params, move |it: &Cell| it.scenario == scenario && services.contains(&it.service));
            let run = move || shown.get().filter(is_here).map(|cell| {
                let run = Signal::stored(cell.run(&params, check).into());
                view! { <tr class="shown"><td colspan=1 + 2 * services.len()><figure class="live"><InlineFigure query=run /></figure></td></tr> }
            });
            view! { <tr><th scope="row">{scenario_name(scenario)}</th>{fields}</tr> {run} }
        })
        .collect();
    let names = services.iter().map(|&service| {
        view! { <th class="s" colspan="2" scope="colgroup">{service_name(service)}</th> }
    });
    let checks = services.iter().map(|&service| {
        let with = policy_short_name(second_column_policy(service, params, check));
        view! { <th class="k" scope="col">"no check"</th> <th class="k" scope="col">{with}</th> }
    });
    view! {
        <table class="grid">
            <thead>
                <tr><td class="first" rowspan="2"></td>{names.collect_view()}</tr>
                <tr>{checks.collect_view()}</tr>
            </thead>
            <tbody>{lines}</tbody>
        </table>
    }
}
