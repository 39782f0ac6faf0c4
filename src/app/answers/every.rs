//! The same search for every lock with every check.

use leptos::prelude::*;

use super::search::SearchInput;
use crate::app::background::{Background, Bar, TaskState};
use crate::app::page::Page;
use crate::explore::search::{Bounds, Cell, Counterexample, SearchAnswer, SearchTable, in_short};
use crate::show::words::{policy_name, service_name};
use crate::sim::{Policy, ServiceKind};

/// The button, and the table below it.
#[component]
pub fn Every(page: Page, bounds: RwSignal<Bounds>, is_open: Memo<bool>) -> impl IntoView {
    let search_input = RwSignal::new(None::<SearchInput>);
    let all = Background::<SearchTable>::new(search_input.into(), is_open.into());
    let is_searching = Memo::new(move |_| {
        search_input.get().is_some()
            && matches!(all.state.get(), TaskState::Begun | TaskState::Running(_))
    });
    let press = move |_| {
        if is_searching.get_untracked() {
            return all.stop();
        }
        search_input.set(Some((untrack(|| page.query.get().setup()), bounds.get_untracked())));
        all.resume();
    };
    let bad = move || search_input.get().map(|(_, bounds)| bounds.violation.in_words());
    let policies = move || search_input.get().unwrap_or_default().0.params().workload.policies();
    let column = |&policy: &Policy| view! { <th scope="col">{policy_name(policy)}</th> };
    let rows = move || {
        let is_over = !is_searching.get();
        let cells = all.with(|table| table.cells().to_vec()).unwrap_or_default();
        let row = move |&service: &ServiceKind| row(service, policies(), &cells, is_over);
        ServiceKind::ALL.iter().map(row).collect_view()
    };
    view! {
        <p class="row">
            <button class="txt line" on:click=press>
                {move || if is_searching.get() { "Stop" } else { "Search with every lock and every check" }}
            </button>
            <Show when=move || is_searching.get()><Bar state=all.state label="How much of it is searched" /></Show>
        </p>
        <Show when=move || search_input.get().is_some()>
            <div class="wrap" tabindex="0" role="region" aria-label="Every lock with every check">
                <table class="reference">
                    <caption>"Can it happen that " {bad} "?"</caption>
                    <thead>
                        <tr>
                            <th scope="col">"The storage checks"</th>
                            {move || policies().iter().map(column).collect_view()}
                        </tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
        </Show>
    }
}

fn row(
    service: ServiceKind,
    policies: &[Policy],
    cells: &[Cell],
    is_over: bool,
) -> impl IntoView + use<> {
    let cells = policies.iter().map(|&policy| {
        let found = cells.iter().find(|cell| {
            let params = cell.setup.params();
            (params.service, params.storage) == (service, policy)
        });
        view! { <td>{cell(found, is_over)}</td> }
    });
    view! { <tr><th scope="row">{service_name(service)}</th>{cells.collect_view()}</tr> }
}

/// The smallest run that goes wrong, as a link; or in how many runs there is none.
fn cell(cell: Option<&Cell>, is_over: bool) -> AnyView {
    let Some(Cell { setup, findings }) = cell else {
        return "not possible".into_any();
    };
    let Some(findings) = findings else {
        return if is_over { "not searched" } else { "…" }.into_any();
    };
    match in_short(setup, findings) {
        (words, Some(Counterexample { query, .. })) => {
            view! { <a href=["?", &query].concat()>{words}</a> }.into_any()
        }
        (words, None) if findings.answer() != SearchAnswer::No => words.into_any(),
        (words, None) => view! { <b>{words}</b> }.into_any(),
    }
}
